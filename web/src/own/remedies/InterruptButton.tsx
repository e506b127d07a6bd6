import { Button, Form } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { joined } from '../../lib/text';
import { useOpenDialog } from '../../ui/DialogHost';
import { ChangeForm } from '../draft/dialogs';
import type { Change } from '../draft/runner';
import { Amount } from '../form/fields';
import { MachineSelect } from '../form/MachineSelect';
import { UNITS } from '../form/units';
import { stepTitle } from '../status';
import type { RunningLot } from './lot';

interface Values {
  done: string;
  machine?: string;
}

function changeOf(lot: RunningLot, { done, machine }: Values): Change {
  const { reference, step } = lot;
  const piecesDone = done.trim() ? UNITS.pieces.read(done) : undefined;
  return {
    interruptions: [{ reference, step, piecesDone, machine: lot.isOneRun ? lot.machineId : '' }],
    pins: machine ? [{ reference, step, machine, addsMachine: !lot.eligibleMachineIds.includes(machine) }] : [],
  };
}

function InterruptForm({ of, onClose }: { of: RunningLot; onClose(): void }): ReactNode {
  const t = useT();
  const action = t('Interrupt', '中断加工');

  return (
    <ChangeForm<Values>
      title={`${action} ${joined(of.reference, stepTitle(t, of.step, of.label))}`}
      action={action}
      done={t('Step interrupted', '工序已中断')}
      initial={{ done: '' }}
      changeOf={(values) => changeOf(of, values)}
      onClose={onClose}
    >
      <p>
        {t(
          `The rest is planned again, with a new setup. Without a count, the ${of.piecesMade} pieces that are reported or assumed apply.`,
          `剩余部分将重新排产，并重新调机。不填数量，则按已报工或推定的 ${of.piecesMade} 件计算。`,
        )}
      </p>
      <div className="plant-fields">
        <Amount name="done" unit="pieces" label={t('Pieces done', '已完成数量')} placeholder={`${of.piecesMade}`} />
        <Form.Item name="machine" label={t('Move the rest to', '剩余件转到')}>
          <MachineSelect
            allowClear
            eligible={of.eligibleMachineIds}
            placeholder={t('Any machine of its routing', '按工艺路线自动安排')}
          />
        </Form.Item>
      </div>
    </ChangeForm>
  );
}

export function InterruptButton({ of, label }: { of: RunningLot; label?: string }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  return (
    <Button onClick={() => open((close) => <InterruptForm of={of} onClose={close} />)}>
      {label ?? t('Interrupt or move the rest', '中断或转机')}
    </Button>
  );
}
