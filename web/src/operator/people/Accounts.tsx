import { EllipsisOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Dropdown } from 'antd';
import { type ReactNode, useState } from 'react';
import { usePerson } from '../../auth/session';
import { Role } from '../../gen/millpool/v1/admin_pb';
import { type Person, type PersonAction, PersonStatus } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { useParam } from '../../lib/useParam';
import { Pill } from '../../ui/Pill';
import { SearchBox } from '../../ui/SearchBox';
import { Section } from '../../ui/Section';
import { useCanWrite } from '../data';
import { DataTable, TwoLines } from '../parts/DataTable';
import { ActionDialog, actionsFor } from './ActionDialog';
import { InviteDialog } from './InviteDialog';
import { PersonCell } from './PersonCell';
import { roleName } from './roles';

function Status({ person: { status, invitationExpiresAtS } }: { person: Person }): ReactNode {
  const t = useT();
  if (status === PersonStatus.ACTIVE) return <Pill tone="good">{t('Active', '正常')}</Pill>;
  if (status === PersonStatus.DISABLED) return <Pill tone="neutral">{t('Disabled', '已停用')}</Pill>;
  if (invitationExpiresAtS > nowS()) return <Pill tone="info">{t('Invited', '待激活')}</Pill>;
  return <Pill tone="warning">{t('Link expired', '邀请已失效')}</Pill>;
}

export function Accounts({ people }: { people: Person[] }): ReactNode {
  const [t, format, canWrite, me] = [useT(), useFormat(), useCanWrite(), usePerson()];
  const [search, setSearch] = useState('');
  const [inviting, setInviting] = useParam('invite');
  const [chosen, setChosen] = useState<{ person: Person; action: PersonAction }>();
  const title = t('Accounts', '账号');

  function menuOf(person: Person): ReactNode {
    if (person.login === me.login) return <span className="muted">{t('You', '本人')}</span>;
    const items = actionsFor(person, t).map(({ action, label, danger }) => ({
      key: action,
      label,
      danger,
      onClick: () => setChosen({ person, action }),
    }));
    return (
      <Dropdown menu={{ items }} trigger={['click']} placement="bottomRight" autoFocus destroyOnHidden>
        <Button
          size="small"
          icon={<EllipsisOutlined />}
          aria-label={t(`Manage ${person.login}`, `管理 ${person.login}`)}
        />
      </Dropdown>
    );
  }

  const actions = (
    <>
      <SearchBox label={t('Search people', '搜索人员')} value={search} onChange={setSearch} />
      {canWrite && (
        <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setInviting('member')}>
          {t('Invite', '邀请人员')}
        </Button>
      )}
    </>
  );
  return (
    <Section title={title} actions={actions}>
      <DataTable<Person>
        label={title}
        rows={people.filter(({ name, login, companyName }) => matches(search, name, login, companyName))}
        rowKey={({ login }) => login}
        empty={t('Nobody matches.', '没有符合条件的人员。')}
        columns={[
          { title: t('Person', '人员'), render: (_, person) => <PersonCell person={person} /> },
          {
            title: t('Role', '角色'),
            render: (_, { role, companyName }) => <TwoLines first={roleName(role, t)} second={companyName} />,
          },
          { title: t('Status', '状态'), render: (_, person) => <Status person={person} /> },
          {
            title: t('Last sign-in', '最近登录'),
            responsive: ['md'],
            render: (_, { signedInAtS }) => format.dateTime(signedInAtS),
          },
          { title: t('Actions', '操作'), align: 'right', hidden: !canWrite, render: (_, person) => menuOf(person) },
        ]}
      />
      {canWrite && inviting && (
        <InviteDialog firstRole={inviting === 'buyer' ? Role.BUYER : Role.MEMBER} onClose={() => setInviting()} />
      )}
      {chosen && <ActionDialog {...chosen} onClose={() => setChosen(undefined)} />}
    </Section>
  );
}
