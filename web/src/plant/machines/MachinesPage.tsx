import { DownloadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { type Machine, MachineState } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { useOpenDialog } from '../../ui/DialogHost';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { PlainTable } from '../../ui/PlainTable';
import { hasOnlyAName, useMachines } from '../common/data';
import { usePlant } from '../plants/chosen';
import { NextStep } from '../setup/NextStep';
import { AgentPanel } from './AgentPanel';
import { HourlyButton } from './HourlyButton';
import MachineButtons from './MachineButtons';
import { MachineDialog } from './MachineDialog';
import { sizeText } from './machineValues';
import { StatePill } from './StatePill';

function MachineTable({ machines, onEdit }: { machines: Machine[]; onEdit(machine: Machine): void }): ReactNode {
  const [t, format, names, zone] = [useT(), useFormat(), useCatalogue(), usePlant().timeZone];
  const when = ({ down, downUntilS, state, stateSinceS }: Machine): string => {
    const at = format.dateTime(down ? downUntilS : stateSinceS, zone);
    if (down) return t(`expected back ${at}`, `预计 ${at} 恢复`);
    return state === MachineState.UNKNOWN ? '' : t(`since ${at}`, `${at} 起`);
  };
  const withNote = (main: ReactNode, note: string): ReactNode => (
    <>
      {main}
      <div className="muted">
        <small>{note}</small>
      </div>
    </>
  );
  const ifDescribed =
    (cell: (machine: Machine) => ReactNode, otherwise = '–') =>
    (machine: Machine): ReactNode =>
      hasOnlyAName(machine) ? <span className="muted">{otherwise}</span> : cell(machine);
  return (
    <PlainTable
      label={t('Machines', '设备')}
      rows={machines}
      columns={[
        { title: t('Machine', '设备'), cell: ({ name, id }) => withNote(<b>{name}</b>, id) },
        { title: t('State', '状态'), cell: (machine) => withNote(<StatePill machine={machine} />, when(machine)) },
        {
          title: t('By the hour', '按时出租'),
          cell: ifDescribed((machine) => <HourlyButton machine={machine} />, t('Own orders only', '仅用于自有订单')),
        },
        { title: t('Class', '类型'), cell: ifDescribed((machine) => names.className(classId(machine))), isExtra: true },
        {
          title: t('Materials', '可加工材料'),
          cell: ifDescribed(({ materials }) => materials.map(names.materialName).join(t(', ', '、'))),
          isExtra: true,
        },
        {
          title: t('Travel (mm)', '行程（mm）'),
          cell: ifDescribed((machine) => sizeText(classId(machine), machine.envelope)),
          isFigure: true,
          isExtra: true,
        },
        {
          title: t('Rate per hour', '每小时单价'),
          cell: ifDescribed((machine) => format.money(machine.rateFenPerHour)),
          isFigure: true,
          isExtra: true,
        },
        {
          title: t('Actions', '操作'),
          isFigure: true,
          cell: (machine) => (
            <Button onClick={() => onEdit(machine)}>
              {hasOnlyAName(machine) ? t('Complete', '完善') : t('Edit', '编辑')}
            </Button>
          ),
        },
      ]}
    />
  );
}

export default function MachinesPage(): ReactNode {
  const [t, plant, machines] = [useT(), usePlant(), useMachines()];
  const open = useOpenDialog();
  const edit = (machine: Machine): void => open((close) => <MachineDialog machine={machine} onClose={close} />);
  const download = (label: string, path: string): ReactNode => (
    <Button
      icon={<DownloadOutlined aria-hidden />}
      href={`/tables/${path}?plant=${plant.id}&lang=${t.language}`}
      download
    >
      {label}
    </Button>
  );
  const empty = (
    <div className="plant-empty">
      <h2>{t('No machines yet', '还没有设备')}</h2>
      {t(
        'Import the machine list that you already have. Each row needs a name, a class, the travel and an hourly rate.',
        '可直接导入现有的设备台账，每行只需设备名称、类型、行程和每小时单价。',
      )}
    </div>
  );
  return (
    <Page
      title={t('Machines', '设备')}
      hint={t('What each machine can do, and what it is doing now.', '各设备的加工能力与实时状态。')}
      actions={
        <>
          <MachineButtons isPrimary />
          {download(t('Template', '模板'), 'templates/machines.xlsx')}
          {Boolean(machines.data?.length) && download(t('Export', '导出'), 'export/machines.xlsx')}
        </>
      }
    >
      <div className="stack">
        <NextStep isShiftsOnly />
        <AgentPanel />
        <div className="panel">
          <Loaded query={machines}>
            {(all) => (all.length > 0 ? <MachineTable machines={all} onEdit={edit} /> : empty)}
          </Loaded>
        </div>
      </div>
    </Page>
  );
}
