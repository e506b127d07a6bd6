import { Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { capacityService, peopleService } from '../data';
import { NewIdField } from './fields';
import { nameRules, suggestId } from './ids';

interface Values {
  id: string;
  name: string;
}

interface Props {
  kind: 'member' | 'buyer';
  companies: (Values & { revision?: bigint })[];
  /** The company to rename; absent to add one. */
  id?: string;
  onClose: () => void;
}

export function CompanyDialog({ kind, companies, id, onClose }: Props): ReactNode {
  const [t, [form]] = [useT(), Form.useForm<Values>()];
  const [existing, taken] = [companies.find((company) => company.id === id), companies.map((company) => company.id)];
  const add = kind === 'member' ? t('Add member', '添加成员企业') : t('Add buyer', '添加需求方');
  function send(values: Values, requestId: string): Promise<object> {
    const company = { id: id ?? values.id, name: values.name.trim() };
    return kind === 'member'
      ? capacityService.putMember({ requestId, member: company, expectedRevision: existing?.revision })
      : peopleService.putBuyer({ requestId, buyer: company });
  }
  return (
    <FormDialog<Values, object>
      title={id ? t('Rename company', '修改企业名称') : add}
      action={id ? t('Save', '保存') : t('Add', '添加')}
      form={form}
      initialValues={{ name: existing?.name }}
      onValuesChange={({ name }) => {
        if (name === undefined || form.isFieldTouched('id')) return;
        form.setFields([{ name: 'id', value: suggestId(name, taken), touched: false, errors: [] }]);
      }}
      send={send}
      fieldOf={({ field }) => (field.endsWith('name') ? 'name' : !id && field.endsWith('id') ? 'id' : undefined)}
      onClose={onClose}
    >
      <Form.Item name="name" label={t('Company name', '企业名称')} rules={nameRules(t)}>
        <Input autoFocus autoComplete="off" />
      </Form.Item>
      {!id && <NewIdField name="id" taken={taken} />}
    </FormDialog>
  );
}
