import { Button, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import type { OwnOvertime } from '../../gen/millpool/v1/own_order_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../plant/common/data';
import { MachinesField, required, rule } from '../../plant/common/fields';
import { period } from '../../plant/common/period';
import { isDate, wallDate } from '../../plant/common/time';
import { usePlant, useZone } from '../../plant/plants/chosen';
import { useOpenDialog } from '../../ui/DialogHost';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { ChangeDialog, ChangeForm } from '../draft/dialogs';
import { overtimeWindow } from './overtimeWindow';

export function OvertimeForm({ machineId, onClose }: { machineId?: string; onClose(): void }): ReactNode {
  const t = useT();
  const { id: plantId, timeZone } = usePlant();
  const today = wallDate(nowS(), timeZone);

  return (
    <ChangeForm
      title={t('Add overtime', '安排加班')}
      action={t('Save', '保存')}
      done={t('Overtime added', '加班已安排')}
      initial={{ machineIds: machineId ? [machineId] : [], date: today, start: '18:00', end: '21:00' }}
      changeOf={({ machineIds, date, start, end }) => ({
        overtime: machineIds.map((machine) => ({
          plantId,
          machine,
          window: overtimeWindow(date, start, end, timeZone),
        })),
      })}
      onClose={onClose}
    >
      <MachinesField />
      <div className="own-fields">
        <Form.Item
          name="date"
          className="wide"
          label={t('Date', '日期')}
          rules={[rule((text) => !isDate(text) && t('Enter a date.', '请填写日期。'))]}
        >
          <Input type="date" min={today} max="2199-12-31" />
        </Form.Item>
        <Form.Item name="start" label={t('Starts', '开始时间')} rules={[required(t)]}>
          <Input type="time" />
        </Form.Item>
        <Form.Item name="end" label={t('Ends', '结束时间')} rules={[required(t)]}>
          <Input type="time" />
        </Form.Item>
      </div>
      <p className="plant-help">
        {t('An end at or before the start is on the next day.', '结束时间不晚于开始时间的，按次日计。')}
      </p>
    </ChangeForm>
  );
}

function RemoveDialog({ of, onClose }: { of: OwnOvertime; onClose(): void }): ReactNode {
  const t = useT();
  const machineName = useMachineName();
  const time = period(useFormat(), of.window!, useZone());

  return (
    <ChangeDialog
      title={t('Remove overtime', '删除加班')}
      action={t('Remove', '删除')}
      done={t('Overtime removed', '加班已删除')}
      change={{ overtime: [{ ...of, remove: true }] }}
      isDangerous
      onClose={onClose}
    >
      <p>{joined(machineName(of.machine), time)}</p>
    </ChangeDialog>
  );
}

export function Overtime({ overtime }: { overtime: OwnOvertime[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const zone = useZone();
  const machineName = useMachineName();
  const open = useOpenDialog();

  const title = t('Overtime for own orders', '自有订单加班');
  const remove = (row: OwnOvertime): void => open((close) => <RemoveDialog of={row} onClose={close} />);

  return (
    <Section
      title={title}
      hint={t('Working time beyond a machine’s shifts. It is not lent.', '班次之外的工作时间，不对联盟共享。')}
      actions={
        <Button onClick={() => open((close) => <OvertimeForm onClose={close} />)}>
          {t('Add overtime', '安排加班')}
        </Button>
      }
    >
      {overtime.length > 0 && (
        <PlainTable
          label={title}
          rows={[...overtime].sort((a, b) => Number(a.window!.startS - b.window!.startS))}
          columns={[
            { title: t('Machine', '设备'), cell: ({ machine }) => <b>{machineName(machine)}</b> },
            { title: t('Time', '加班时段'), cell: ({ window }) => period(format, window!, zone) },
            {
              title: t('Actions', '操作'),
              isFigure: true,
              cell: (row) => <Button onClick={() => remove(row)}>{t('Remove', '删除')}</Button>,
            },
          ]}
        />
      )}
    </Section>
  );
}
