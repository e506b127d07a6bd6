import { Alert, Form, Input, Radio } from 'antd';
import { type ReactNode, useState } from 'react';
import { ConnectionFacts } from '../../access/ConnectionFacts';
import { type Principal, type PutPrincipalResponse, Role } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { FormDialog } from '../../ui/FormDialog';
import { adminService, useBuyers, useMembers, usePlants } from '../data';
import { ChoiceField, RoleField } from './fields';
import { idRules } from './ids';
import { SecretDialog } from './SecretDialog';

interface Values {
  role: Role;
  id?: string;
  days: number;
}

export function TokenDialog({ principals, onClose }: { principals: Principal[]; onClose: () => void }): ReactNode {
  const [t, [form]] = [useT(), Form.useForm<Values>()];
  const [role, id] = [Form.useWatch('role', form) ?? Role.AGENT, Form.useWatch('id', form)];
  // Fixed, so that a repeated request has the same body.
  const [openedAt] = useState(nowS);
  const [created, setCreated] = useState<PutPrincipalResponse>();
  const owners: Partial<Record<Role, { id: string; name: string }[]>> = {
    [Role.AGENT]: usePlants().data ?? [],
    [Role.MEMBER]: useMembers().data ?? [],
    [Role.BUYER]: useBuyers().data ?? [],
  };
  if (created) {
    return (
      <SecretDialog
        title={t('Copy the token now', '请立即复制令牌')}
        label={t('Token', '令牌')}
        secret={created.token}
        advice={t('It is not shown again. Keep it as secret as a password.', '关闭后不再显示，请像密码一样妥善保管。')}
        remedy={t('Create the token again.', '请重新创建令牌。')}
        onClose={onClose}
      >
        <ConnectionFacts />
      </SecretDialog>
    );
  }
  const [choices, validFor] = [owners[role], t('Valid for', '有效期')];
  const replaced = principals.find((principal) => principal.role === role && principal.id === id);
  const warning = replaced?.revoked
    ? t('This restores the access that was revoked.', '此操作将恢复已吊销的访问权限。')
    : t('This replaces the present token, which stops working at once.', '现有令牌将被替换并立即失效。');
  return (
    <FormDialog<Values, PutPrincipalResponse>
      title={t('New token', '创建令牌')}
      action={t('Create token', '创建')}
      form={form}
      initialValues={{ role: Role.AGENT, days: 365 }}
      onValuesChange={(changed) => changed.role && form.setFieldValue('id', undefined)}
      send={({ days, ...principal }, requestId) =>
        adminService.putPrincipal({
          requestId,
          principal: { ...principal, expiresAtS: BigInt(openedAt + days * 86_400) },
        })
      }
      fieldOf={({ field }) => (field.endsWith('id') && field !== 'request_id' ? 'id' : undefined)}
      onDone={setCreated}
      onClose={onClose}
    >
      <RoleField roles={[Role.AGENT, Role.BUYER, Role.MEMBER, Role.OPERATOR, Role.AUDITOR]} role={role} />
      {choices ? (
        <ChoiceField
          name="id"
          label={role === Role.AGENT ? t('Plant', '工厂') : t('Company', '企业')}
          choices={choices}
        />
      ) : (
        <Form.Item name="id" label={t('Token name', '令牌名称')} rules={idRules(t)}>
          <Input autoComplete="off" placeholder="nightly-backup" />
        </Form.Item>
      )}
      <Form.Item name="days" label={validFor}>
        <Radio.Group
          aria-label={validFor}
          options={[30, 90, 365].map((value) => ({ value, label: t(`${value} days`, `${value} 天`) }))}
        />
      </Form.Item>
      {replaced && <Alert type="warning" showIcon title={warning} style={{ marginBottom: 16 }} />}
    </FormDialog>
  );
}
