import { Button, Checkbox, Form } from 'antd';
import type { ReactNode } from 'react';
import type { OwnStandIn } from '../../gen/millpool/v1/own_order_pb';
import { useT } from '../../i18n';
import { useMachineName } from '../../plant/common/data';
import { required } from '../../plant/common/fields';
import { useValues } from '../../plant/common/WriteForm';
import { usePlant } from '../../plant/plants/chosen';
import { useOpenDialog } from '../../ui/DialogHost';
import { Section } from '../../ui/Section';
import { ChangeDialog, ChangeForm } from '../draft/dialogs';
import type { Change } from '../draft/runner';
import { MachineSelect } from '../form/MachineSelect';

interface Values {
  machine?: string;
  standIn?: string;
  isMutual: boolean;
}

function changeOf({ machine, standIn, isMutual }: Values, plantId: string): Change {
  const standIns = [{ plantId, machine, standIn }];
  if (isMutual) standIns.push({ plantId, machine: standIn, standIn: machine });
  return { standIns };
}

function StandInForm({ machineId, onClose }: { machineId?: string; onClose(): void }): ReactNode {
  const t = useT();
  const plantId = usePlant().id;
  const initial: Values = { machine: machineId, isMutual: false };
  const [form] = Form.useForm<Values>();
  const { machine, standIn } = useValues(form, initial);

  return (
    <ChangeForm
      form={form}
      title={t('Name a stand-in', '指定替代设备')}
      action={t('Save', '保存')}
      done={t('Stand-in saved', '替代设备已保存')}
      initial={initial}
      changeOf={(values) => changeOf(values, plantId)}
      onClose={onClose}
    >
      <p>
        {t(
          'Own work moves to the stand-in where that helps, including the rest of a lot on a broken machine. This applies until you remove it under Settings.',
          '对交期有利时，自有订单会改排到替代设备，包括停机设备上未做完的部分。该设置长期有效，可在“排产设置”中删除。',
        )}
      </p>
      <div className="plant-fields">
        <Form.Item name="machine" label={t('Machine in the routing', '原设备')} rules={[required(t)]}>
          <MachineSelect except={standIn} />
        </Form.Item>
        <Form.Item name="standIn" label={t('Stand-in', '替代设备')} rules={[required(t)]}>
          <MachineSelect except={machine} />
        </Form.Item>
      </div>
      <Form.Item name="isMutual" valuePropName="checked">
        <Checkbox>{t('They can replace each other', '两台设备可互相替代')}</Checkbox>
      </Form.Item>
    </ChangeForm>
  );
}

export function StandInButton({ machineId }: { machineId?: string }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  return (
    <Button onClick={() => open((close) => <StandInForm machineId={machineId} onClose={close} />)}>
      {t('Name a stand-in', '指定替代设备')}
    </Button>
  );
}

function StandInRow({ of }: { of: OwnStandIn }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const machineName = useMachineName();
  const text = `${machineName(of.standIn)} ${t('can replace', '可替代')} ${machineName(of.machine)}`;

  const removal = (close: () => void): ReactNode => (
    <ChangeDialog
      title={t('Remove stand-in', '删除替代设备')}
      action={t('Remove', '删除')}
      done={t('Stand-in removed', '替代设备已删除')}
      change={{ standIns: [{ ...of, remove: true }] }}
      isDangerous
      onClose={close}
    >
      <p>{text}</p>
    </ChangeDialog>
  );

  return (
    <li className="row">
      {text}
      <span className="own-buttons">
        <Button onClick={() => open(removal)}>{t('Remove', '删除')}</Button>
      </span>
    </li>
  );
}

export function StandIns({ standIns }: { standIns: OwnStandIn[] }): ReactNode {
  const t = useT();
  return (
    <Section
      title={t('Stand-in machines', '替代设备')}
      hint={t(
        'A stand-in can do every step that names the other machine, in the same time.',
        '指定给原设备的工序，都可以按相同工时排到替代设备。',
      )}
      actions={<StandInButton />}
    >
      <ul className="own-list">
        {standIns.map((pair) => (
          <StandInRow key={`${pair.machine}/${pair.standIn}`} of={pair} />
        ))}
      </ul>
    </Section>
  );
}
