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
import { fulfilmentFields } from './fulfilmentFields';

interface Props {
  onRestored(policy: Policy): void;
}

function PresetButton({ onRestored }: Props): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const label = t('Restore the recommended settings', '恢复推荐设置');
  const dialog = (close: () => void): ReactNode => (
    <FormDialog
      title={label}
      action={label}
      send={(_, requestId) => fulfilmentService.applyPreset({ requestId, name: 'recommended' })}
      onDone={(response) => {
        onRestored(response.policy!);
        close();
      }}
      onClose={close}
    >
      <p>
        {t(
          'This sets the fulfilment rules and working hours to their recommended values, and changes nothing else.',
          '将履约规则和工作时间设为推荐值，其他规则不变。',
        )}
      </p>
    </FormDialog>
  );

  return <Button onClick={() => open(dialog)}>{label}</Button>;
}

/** The policy form's fulfilment rules. The preset takes effect at once, without a save. */
export function FulfilmentRules({ onRestored }: Props): ReactNode {
  const t = useT();
  const canWrite = useCanWrite();
  const hint = t(
    'Plants agree to jobs, parts travel with delivery notes, and buyers accept them.',
    '工厂接单、凭送货单收发货、需求方验收。',
  );

  return (
    <Section
      title={t('Fulfilment rules', '履约规则')}
      hint={hint}
      actions={canWrite && <PresetButton onRestored={onRestored} />}
    >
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
    </Section>
  );
}
