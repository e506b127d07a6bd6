import { Alert, Form, Select } from 'antd';
import { type ReactNode, useState } from 'react';
import { clientOf } from '../api/client';
import { isTransient } from '../api/problem';
import { Previewed } from '../fulfilment/Consequences';
import { useStepPreview } from '../fulfilment/preview';
import { SlotExtensionService } from '../gen/millpool/v1/slot_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Facts } from '../ui/Facts';
import { FormDialog } from '../ui/FormDialog';
import { notify } from '../ui/Notice';
import { ProblemAlert } from '../ui/ProblemAlert';

const STEP_S = 1800;

const extensionService = clientOf(SlotExtensionService);

/** Adds free time to the end of a slot, at no more than the previewed price. */
export function ExtendDialog({ bookingId, onClose }: { bookingId: string; onClose(): void }): ReactNode {
  const [t, format, [chosenS, choose]] = [useT(), useFormat(), useState(STEP_S)];
  const ask = (request: { bookingId: string; extraS: bigint }) =>
    extensionService.extendSlot({ ...request, preview: true });
  const free = useStepPreview({ bookingId, extraS: 0n }, ask);
  const steps = Math.floor(Number(free.result?.extraMaxS ?? 0) / STEP_S);
  const extraS = BigInt(chosenS);
  const preview = useStepPreview(steps > 0 ? { bookingId, extraS } : undefined, ask);
  const options = Array.from({ length: steps }, (_, index) => (index + 1) * STEP_S);
  return (
    <FormDialog
      title={t('Extend the slot', '延长时段')}
      action={t('Extend', '确认延长')}
      disabled={steps === 0 || preview.blocks}
      initialValues={{ extraS: STEP_S }}
      send={(_, requestId) =>
        extensionService.extendSlot({ requestId, bookingId, extraS, priceMaxFen: preview.result?.addedFen || 1n })
      }
      fieldOf={(problem) => void (isTransient(problem) || free.retry())}
      onDone={() => {
        notify(t('The slot is extended', '时段已延长'));
        onClose();
      }}
      onClose={onClose}
    >
      <ProblemAlert problem={free.problem} onRetry={free.retry} />
      {free.result && steps === 0 && (
        <Alert
          type="warning"
          showIcon
          style={{ marginBottom: 16 }}
          title={t(
            'The machine is not free after this slot. Book another one instead.',
            '该时段之后设备没有空闲，请另订时段。',
          )}
        />
      )}
      {steps > 0 && (
        <Form.Item
          name="extraS"
          label={t('Extra time', '延长时长')}
          extra={t('There is no second changeover.', '不再收取换型准备费。')}
        >
          <Select options={options.map((value) => ({ value, label: format.duration(value) }))} onChange={choose} />
        </Form.Item>
      )}
      <Previewed preview={preview}>
        {({ endS, addedFen }) => (
          <Facts
            items={[
              [t('New end', '新的结束时间'), format.dateTime(endS)],
              [t('Added to the price', '增加费用'), <b>{format.money(addedFen)}</b>],
            ]}
          />
        )}
      </Previewed>
    </FormDialog>
  );
}
