import { Alert, Form, Input, Radio } from 'antd';
import { type ReactNode, useState } from 'react';
import { accessService } from '../../access/api';
import { ConnectionFacts } from '../../access/ConnectionFacts';
import type { Problem } from '../../api/problem';
import { type Principal, Role } from '../../gen/millpool/v1/admin_pb';
import { AccountKind } from '../../gen/millpool/v1/billing_pb';
import { Duty } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { FormDialog } from '../../ui/FormDialog';
import { adminService, useBuyers, useMembers, usePlants } from '../data';
import { ChoiceField, RoleField } from './fields';
import { idRules, nameRules } from './ids';
import { SecretDialog } from './SecretDialog';

interface Values {
  role: Role;
  id?: string;
  days: number;
  /** Only buyers and members have this choice. */
  isErp?: boolean;
  name?: string;
}

interface Created {
  token: string;
}

/** Adds a company token with only the duties that an ERP needs. */
function createErpToken({ role, id, name, days }: Values, requestId: string): Promise<Created> {
  const isBuyer = role === Role.BUYER;

  return accessService.createToken({
    requestId,
    name,
    validDays: days,
    account: { kind: isBuyer ? AccountKind.BUYER : AccountKind.MEMBER, id },
    rights: { duties: isBuyer ? [Duty.PLANNER, Duty.FINANCE] : [Duty.PLANNER] },
  });
}

function fieldOf({ field }: Problem): keyof Values | undefined {
  if (field === 'name') return field;
  return field.endsWith('id') && field !== 'request_id' ? 'id' : undefined;
}

function PurposeFields({ role, isErp }: Pick<Values, 'role' | 'isErp'>): ReactNode {
  const t = useT();
  const label = t('Used by', '用途');
  const erpRights =
    role === Role.BUYER
      ? t('Quotes, books, accepts parts and reads statements.', '可询价、下单、验收和查看对账单。')
      : t('Sends own orders, answers jobs and reports work.', '可同步自有订单、接单和报工。');
  const allRights = t('Everything, including people and tokens.', '全部权限，含人员和令牌管理。');

  return (
    <>
      <Form.Item name="isErp" label={label} extra={isErp ? erpRights : allRights}>
        <Radio.Group
          aria-label={label}
          options={[
            { value: true, label: t('ERP system', 'ERP 系统') },
            { value: false, label: t('Administrator', '管理员') },
          ]}
        />
      </Form.Item>
      {isErp && (
        <Form.Item name="name" label={t('Token name', '令牌名称')} rules={nameRules(t)}>
          <Input autoComplete="off" />
        </Form.Item>
      )}
    </>
  );
}

export function TokenDialog({ principals, onClose }: { principals: Principal[]; onClose: () => void }): ReactNode {
  const [t, [form]] = [useT(), Form.useForm<Values>()];
  const [role, id] = [Form.useWatch('role', form) ?? Role.AGENT, Form.useWatch('id', form)];
  const isCompany = role === Role.BUYER || role === Role.MEMBER;
  const isErp = Form.useWatch('isErp', { form, preserve: true }) && isCompany;
  // Fixed, so that a repeated request has the same body.
  const [openedAt] = useState(nowS);
  const [created, setCreated] = useState<Created>();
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
        remedy={
          isErp
            ? t('Revoke the token and create another.', '请吊销该令牌后重新创建。')
            : t('Create the token again.', '请重新创建令牌。')
        }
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
    <FormDialog<Values, Created>
      title={t('New token', '创建令牌')}
      action={t('Create token', '创建')}
      form={form}
      initialValues={{ role: Role.AGENT, days: 365, isErp: true, name: 'ERP' }}
      onValuesChange={(changed) => changed.role && form.setFieldValue('id', undefined)}
      send={(values, requestId) =>
        isErp
          ? createErpToken(values, requestId)
          : adminService.putPrincipal({
              requestId,
              principal: { role: values.role, id: values.id, expiresAtS: BigInt(openedAt + values.days * 86_400) },
            })
      }
      fieldOf={fieldOf}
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
      {isCompany && <PurposeFields role={role} isErp={isErp} />}
      <Form.Item name="days" label={validFor}>
        <Radio.Group
          aria-label={validFor}
          options={[30, 90, 365].map((value) => ({ value, label: t(`${value} days`, `${value} 天`) }))}
        />
      </Form.Item>
      {replaced && !isErp && <Alert type="warning" showIcon title={warning} style={{ marginBottom: 16 }} />}
    </FormDialog>
  );
}
