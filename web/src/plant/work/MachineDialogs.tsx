import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { Machine } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { shopFloorService } from '../common/data';
import { Dialog } from '../common/Dialog';
import { WriteForm } from '../common/WriteForm';
import { useZone } from '../plants/chosen';
import { ReasonField, UntilField, untilS } from './inputs';

interface Props {
  machine: Machine;
  onClose(): void;
}

export function DownDialog({ machine, onClose }: Props): ReactNode {
  const [t, zone] = [useT(), useZone()];
  return (
    <Dialog title={t(`${machine.name} is down`, `${machine.name} 报停机`)} width={460} onClose={onClose}>
      <WriteForm
        initial={{ reason: '', until: '' }}
        fields={{ 'down.expected_until_s': 'until' }}
        action={t('Report as down', '确认停机')}
        isDangerous
        done={t('Machine reported as down', '已报停机')}
        send={({ reason, until }, requestId) => {
          const value = { reason: reason.trim(), expectedUntilS: untilS(until, zone) };
          return shopFloorService.reportWork({ requestId, machineId: machine.id, report: { case: 'down', value } });
        }}
        onClose={onClose}
      >
        <ReasonField
          common={[t('Spindle fault', '主轴故障'), t('Control alarm', '系统报警'), t('Power cut', '停电')]}
        />
        <UntilField label={t('Expected back', '预计恢复时间')} />
        <Alert
          type="warning"
          showIcon
          title={t(
            'Its work is rescheduled at once, possibly at another plant. Without a time, the plan assumes 8 hours.',
            '该设备的任务将立即重排，可能转到其他工厂。不填恢复时间则按 8 小时计。',
          )}
        />
      </WriteForm>
    </Dialog>
  );
}

export function UpDialog({ machine, onClose }: Props): ReactNode {
  const t = useT();
  return (
    <Dialog title={t(`Is ${machine.name} working again?`, `${machine.name} 已恢复？`)} width={460} onClose={onClose}>
      <WriteForm
        action={t('It works again', '确认恢复')}
        done={t('Machine back in service', '设备已恢复')}
        send={(_, requestId) =>
          shopFloorService.reportWork({ requestId, machineId: machine.id, report: { case: 'up', value: {} } })
        }
        onClose={onClose}
      >
        <p>{t('It can be given work from now on.', '确认后，该设备即可继续接收任务。')}</p>
      </WriteForm>
    </Dialog>
  );
}
