import { Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { PERSON_FIELDS, PersonFields, type PersonValues, RightsFields } from '../../access/fields';
import { Role } from '../../gen/millpool/v1/admin_pb';
import type { Member } from '../../gen/millpool/v1/capacity_pb';
import { Duty, type InvitePersonResponse } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { capacityService, peopleService, useBuyers, useMembers } from '../data';
import { ChoiceField, NewIdField, NewOrExistingField, RoleField } from './fields';
import { nameRules, suggestId } from './ids';
import { InvitationDialog } from './SecretDialog';

interface Values extends PersonValues {
  role: Role;
  memberId?: string;
  isNew?: boolean;
  buyerId?: string;
  newId?: string;
  companyName?: string;
}

const FIELDS: Record<string, keyof Values> = {
  ...PERSON_FIELDS,
  'person.company_name': 'companyName',
  'member.name': 'companyName',
  'member.id': 'newId',
};

function invite(values: Values, requestId: string): Promise<InvitePersonResponse> {
  const { role, name, login, companyName, password, email, duties, plantId } = values;
  const companyId = values.memberId ?? values.buyerId ?? values.newId;
  return peopleService.invitePerson({
    requestId,
    person: { role, name, login, companyId, companyName, email, rights: duties && { duties, plantId } },
    password,
  });
}

export function InviteDialog({ firstRole, onClose }: { firstRole: Role; onClose: () => void }): ReactNode {
  const [t, [form], members, buyers] = [useT(), Form.useForm<Values>(), useMembers().data, useBuyers().data ?? []];
  const role = Form.useWatch('role', form) ?? firstRole;
  const memberId = Form.useWatch('memberId', form);
  const isNew = Form.useWatch('isNew', form) ?? true;
  const hasPassword = Form.useWatch('hasPassword', { form, preserve: true });
  const [invited, setInvited] = useState<InvitePersonResponse>();
  // A new member stays if its invitation is refused, so the next attempt uses it.
  const [created, setCreated] = useState<Member>();
  if (invited) {
    return <InvitationDialog login={invited.person?.login ?? ''} invitation={invited.invitation} onClose={onClose} />;
  }

  const isMember = role === Role.MEMBER;
  const hasCompany = isMember || role === Role.BUYER;
  const companies = isMember ? (members ?? []) : buyers;
  const fixedId = isMember ? created?.id : undefined;
  const taken = companies.map(({ id }) => id).filter((id) => id !== fixedId);

  async function send(values: Values, requestId: string): Promise<InvitePersonResponse> {
    if (!isMember || !values.newId) return invite(values, requestId);

    const member = { id: fixedId ?? values.newId, name: values.companyName!.trim() };
    if (member.name !== created?.name) {
      const request = { requestId: `${requestId}-member`, member, expectedRevision: created?.revision };
      setCreated((await capacityService.putMember(request)).member);
    }

    return invite({ ...values, memberId: member.id, companyName: undefined }, requestId);
  }

  return (
    <FormDialog<Values, InvitePersonResponse>
      title={t('Invite a person', '邀请人员')}
      action={hasPassword ? t('Create account', '创建账号') : t('Create invitation', '生成邀请链接')}
      form={form}
      initialValues={{ role: firstRole, isNew: true, duties: [Duty.ADMINISTRATOR], plantId: '' }}
      onValuesChange={({ companyName, ...changed }) => {
        if (changed.role) form.setFieldValue('isNew', true);
        if (changed.role || changed.isNew || changed.memberId) form.setFieldValue('plantId', '');
        if (companyName === undefined || fixedId || form.isFieldTouched('newId')) return;
        form.setFields([{ name: 'newId', value: suggestId(companyName, taken), touched: false, errors: [] }]);
      }}
      send={send}
      fieldOf={({ field }, { newId }) => (field === 'person.company_id' && newId ? 'newId' : FIELDS[field])}
      onDone={hasPassword ? onClose : setInvited}
      onClose={onClose}
    >
      <RoleField roles={[Role.MEMBER, Role.BUYER, Role.OPERATOR, Role.AUDITOR]} role={role} />
      {hasCompany && companies.length > 0 && <NewOrExistingField />}
      {hasCompany && !isNew && (
        <ChoiceField name={isMember ? 'memberId' : 'buyerId'} label={t('Company', '所属企业')} choices={companies} />
      )}
      {hasCompany && isNew && (
        <>
          <Form.Item name="companyName" label={t('Company name', '企业名称')} rules={nameRules(t)}>
            <Input autoComplete="off" />
          </Form.Item>
          <NewIdField name="newId" taken={taken} disabled={Boolean(fixedId)} />
        </>
      )}
      <PersonFields hasPassword={hasPassword} />
      <RightsFields role={role} companyId={memberId} />
    </FormDialog>
  );
}
