import { Button, Checkbox, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { fulfilmentService } from '../../fulfilment/api';
import type { Policy } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { FormDialog } from '../../ui/FormDialog';
import { NumberField } from '../../ui/NumberField';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';
import { fairOutcomesText } from './FairOutcomes';
import { fulfilmentFields } from './fulfilmentFields';

interface Props {
  policy: Policy;
  onSwitched(policy: Policy): void;
}

function PresetButton({ onSwitched }: Pick<Props, 'onSwitched'>): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const label = t('Use the recommended rules', '采用推荐规则');
  const dialog = (close: () => void): ReactNode => (
    <FormDialog
      title={label}
      action={label}
      send={(_, requestId) => fulfilmentService.applyPreset({ requestId, name: 'recommended' })}
      onDone={(response) => {
        onSwitched(response.policy!);
        close();
      }}
      onClose={close}
    >
      <p>
        {t(
          'This sets the fulfilment rules and working hours to their recommended values, and changes nothing else. They include fair outcomes, to which open bookings are carried over. Ask plants to add their addresses.',
          '将履约规则和工作时间设为推荐值，其他规则不变。其中包含公平处理规则，进行中的订单将一并转入。请提醒各工厂填写收发货地址。',
        )}
      </p>
    </FormDialog>
  );

  return <Button onClick={() => open(dialog)}>{label}</Button>;
}

/** The policy form's fulfilment rules. The preset takes effect at once, without a save. */
export function FulfilmentRules({ policy, onSwitched }: Props): ReactNode {
  const t = useT();
  const canWrite = useCanWrite();
  const isOn = Boolean(policy.fulfilment?.enabled);
  const hint = isOn
    ? t(
        'On: plants agree to jobs, parts travel with delivery notes, and buyers accept them.',
        '已启用：工厂接单、凭送货单收发货、需求方验收。',
      )
    : t(
        'Off: work is assigned without asking the plant, and nobody signs for parts.',
        '未启用：任务直接派给工厂，没有签收和验收环节。',
      );
  return (
    <Section
      title={t('Fulfilment rules', '履约规则')}
      hint={hint}
      actions={canWrite && <PresetButton onSwitched={onSwitched} />}
    >
      {isOn && (
        <>
          {!policy.fulfilment?.fairOutcomes && (
            <Form.Item name="fairOutcomes" valuePropName="checked" extra={fairOutcomesText(t)}>
              <Checkbox disabled={!canWrite}>{t('Fair outcomes', '公平处理规则')}</Checkbox>
            </Form.Item>
          )}
          <div className="op-fields">
            {fulfilmentFields(t).map((field) => (
              <NumberField key={field.path} name={['numbers', field.path]} field={field} readOnly={!canWrite} />
            ))}
          </div>
          <Form.Item
            name="learnTimes"
            valuePropName="checked"
            extra={t(
              'Work that has taken longer is planned longer. Prices use the stated times.',
              '以往超时的工序将预留更长时间，价格仍按填报工时计算。',
            )}
          >
            <Checkbox disabled={!canWrite}>{t('Plan with learned times', '参考实际工时排产')}</Checkbox>
          </Form.Item>
          <Form.Item
            name="adaptiveReserves"
            valuePropName="checked"
            extra={t(
              'Reserves follow long overruns, breakdowns, and the promises kept and missed.',
              '根据严重超时、设备故障和实际按期情况调整交期余量。',
            )}
          >
            <Checkbox disabled={!canWrite}>{t('Adaptive reserves', '自动调整交期余量')}</Checkbox>
          </Form.Item>
          <Form.Item
            name="ownWorkBreaksSetup"
            valuePropName="checked"
            extra={t(
              'No lot is planned across time that a plant has blocked. Nights, breaks and holidays keep the setup.',
              '同一批次不跨越工厂的占用时段；夜间、午休和节假日不影响已完成的调机。',
            )}
          >
            <Checkbox disabled={!canWrite}>{t('A block breaks a setup', '占用时段后需重新调机')}</Checkbox>
          </Form.Item>
          <Form.Item
            name="origins"
            label={t('Allowed webhook hosts', '允许的 Webhook 地址')}
            extra={t(
              'One per line, as https://HOST. Companies can send notifications only there.',
              '每行一个，格式为 https://主机名。企业只能向这些地址发送通知。',
            )}
          >
            <Input.TextArea rows={3} readOnly={!canWrite} />
          </Form.Item>
        </>
      )}
    </Section>
  );
}
