import { Button, Radio } from 'antd';
import type { ReactNode } from 'react';
import type { BoardMachine } from '../../gen/millpool/v1/own_work_pb';
import { type Translate, useT } from '../../i18n';
import { shiftsText } from '../../plant/calendar/shifts';
import { usePlant } from '../../plant/plants/chosen';
import { useOpenDialog } from '../../ui/DialogHost';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import type { Board } from '../api';
import { byName } from '../board/model';
import { ChangeDialog } from '../draft/dialogs';
import { MachineForm } from './MachineForm';
import { Overtime } from './Overtime';
import { Resources } from './Resources';
import { StandIns } from './StandIns';

function progressText(isReported: boolean, t: Translate): string {
  return isReported
    ? t(
        'Reported: machinists or the agent report each start and finish.',
        '按报工：由操作工或采集代理上报每道工序的开工和完工。',
      )
    : t(
        'Assumed: work runs as planned until you or an import correct it.',
        '按计划推定：无需报工，视为按计划进行，可手工更正或通过导入更新。',
      );
}

function ProgressDialog({ reportsProgress, onClose }: { reportsProgress: boolean; onClose(): void }): ReactNode {
  const [t, plantId] = [useT(), usePlant().id];
  return (
    <ChangeDialog
      title={t('Progress of own orders', '自有订单的进度')}
      action={t('Save', '保存')}
      done={t('Setting saved', '设置已保存')}
      change={{ plants: [{ plantId, reportsProgress }] }}
      onClose={onClose}
    >
      <p>{progressText(reportsProgress, t)}</p>
    </ChangeDialog>
  );
}

export function SettingsTab({ board }: { board: Board }): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  const edit = (row?: BoardMachine): void => open((close) => <MachineForm board={board} row={row} onClose={close} />);
  const title = t('Machines’ groups and shifts', '设备组与班次');
  return (
    <div className="stack">
      <Section title={t('Progress of own orders', '自有订单的进度')}>
        <Radio.Group
          className="own-options"
          value={board.plant?.reportsProgress ?? false}
          options={[false, true].map((value) => ({ value, label: progressText(value, t) }))}
          onChange={({ target }) =>
            open((close) => <ProgressDialog reportsProgress={Boolean(target.value)} onClose={close} />)
          }
        />
      </Section>
      <Section
        title={title}
        hint={t(
          'A step that names a group can run on any of its machines.',
          '工序指定设备组后，可排到组内任意一台设备。',
        )}
        actions={<Button onClick={() => edit()}>{t('Add a machine', '添加设备')}</Button>}
      >
        <PlainTable
          label={title}
          rows={byName(board.machines)}
          columns={[
            { title: t('Machine', '设备'), cell: ({ machine }) => <b>{machine!.name}</b> },
            { title: t('Groups', '设备组'), cell: ({ machine }) => machine!.groups.join(t(', ', '、')) || '–' },
            {
              title: t('Shifts', '班次'),
              cell: ({ machine }) => shiftsText(t, machine!.shifts) || t('The plant’s', '按工厂班次'),
            },
            {
              title: t('Actions', '操作'),
              isFigure: true,
              cell: (row) => <Button onClick={() => edit(row)}>{t('Edit', '编辑')}</Button>,
            },
          ]}
        />
      </Section>
      <StandIns standIns={board.standIns} />
      <Resources resources={board.resources} />
      <Overtime overtime={board.overtime} />
    </div>
  );
}
