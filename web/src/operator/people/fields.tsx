import { Form, Input, Radio, Select } from 'antd';
import type { ReactNode } from 'react';
import type { Role } from '../../gen/millpool/v1/admin_pb';
import { useT } from '../../i18n';
import { idRules } from './ids';
import { roleHint, roleName } from './roles';

export function RoleField({ roles, role }: { roles: Role[]; role: Role }): ReactNode {
  const t = useT();
  const label = t('Role', '角色');
  return (
    <Form.Item name="role" label={label} extra={roleHint(role, t)}>
      <Radio.Group aria-label={label} options={roles.map((value) => ({ value, label: roleName(value, t) }))} />
    </Form.Item>
  );
}

export function NewIdField({
  name,
  taken,
  disabled,
}: {
  name: string;
  taken: string[];
  disabled?: boolean;
}): ReactNode {
  const t = useT();
  return (
    <Form.Item
      name={name}
      label={t('Company id', '企业编号')}
      extra={t('Used in the API and in exports. It cannot be changed later.', '用于接口和导出文件，创建后不能修改。')}
      rules={idRules(t, taken)}
      normalize={(typed: string) => typed.normalize('NFKC').toLowerCase()}
    >
      <Input autoComplete="off" disabled={disabled} />
    </Form.Item>
  );
}

interface ChoiceProps {
  name: string;
  label: string;
  choices: { id: string; name: string }[];
  extra?: ReactNode;
}

/** A choice among companies or plants. */
export function ChoiceField({ name, label, choices, extra }: ChoiceProps): ReactNode {
  const t = useT();
  return (
    <Form.Item
      name={name}
      label={label}
      extra={extra}
      rules={[{ required: true, message: t('Choose one.', '请选择。') }]}
    >
      <Select
        showSearch={{ optionFilterProp: 'label' }}
        options={choices.map(({ id, name }) => ({ value: id, label: name ? `${name} (${id})` : id }))}
      />
    </Form.Item>
  );
}

export function NewOrExistingField(): ReactNode {
  const t = useT();
  return (
    <Form.Item name="isNew">
      <Radio.Group
        aria-label={t('New or existing', '新建或加入')}
        options={[
          { value: true, label: t('New company', '新建企业') },
          { value: false, label: t('Existing company', '加入已有企业') },
        ]}
      />
    </Form.Item>
  );
}
