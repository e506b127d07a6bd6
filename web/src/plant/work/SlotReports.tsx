import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { FormDialog } from '../../ui/FormDialog';
import { shopFloorService } from '../common/data';
import { PauseWarning } from './PauseWarning';
import { ReportPay, usePayPreview } from './ReportPay';
import type { Task } from './tasks';

interface Props {
  of: { bookingId: string; machineId: string };
  isInUse: boolean;
  /** What runs on its machine. */
  running: Task | undefined;
}

function SlotDialog({
  of: { bookingId, machineId },
  isInUse,
  running,
  label,
  onClose,
}: Props & { label: string; onClose(): void }): ReactNode {
  const t = useT();
  const report = isInUse
    ? ({ case: 'finished', value: { bookingId, piecesGood: 1 } } as const)
    : ({ case: 'started', value: { bookingId } } as const);
  const pay = usePayPreview(isInUse ? { machineId, report } : undefined);
  return (
    <FormDialog
      title={`${label} · ${bookingId}`}
      action={label}
      danger={isInUse}
      disabled={pay.blocks}
      send={(_, requestId) => shopFloorService.reportWork({ requestId, machineId, report })}
      onClose={onClose}
    >
      <p>
        {isInUse
          ? t(
              'You get the machine back, and are not paid for the rest of the slot. Otherwise the slot ends by itself, and is paid in full.',
              '设备将被收回，剩余时间不再计费。如不操作，时段到时自动结束并全额计费。',
            )
          : t(
              'This records that the buyer has the machine. The slot ends by itself.',
              '登记设备已交给需求方使用。时段到时自动结束，无需报完工。',
            )}
      </p>
      {!isInUse && running && <PauseWarning running={running} />}
      <ReportPay pay={pay} isFinish />
    </FormDialog>
  );
}

/** The two reports that an hourly slot takes: the handover, and an early end. */
export function SlotReports(props: Props): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  const label = props.isInUse ? t('End early', '提前结束') : t('Hand over', '交机');
  return (
    <Button onClick={() => open((close) => <SlotDialog {...props} label={label} onClose={close} />)}>{label}</Button>
  );
}
