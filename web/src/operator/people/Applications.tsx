import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { type Person, PersonAction } from '../../gen/millpool/v1/people_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Section } from '../../ui/Section';
import { useBuyers, useCanWrite } from '../data';
import { DataTable, TwoLines } from '../parts/DataTable';
import { ActionDialog } from './ActionDialog';
import { ApproveDialog } from './ApproveDialog';
import { PersonCell } from './PersonCell';

export function Applications({ applicants }: { applicants: Person[] }): ReactNode {
  const [t, format, canWrite, buyers] = [useT(), useFormat(), useCanWrite(), useBuyers().data];
  const [open, setOpen] = useState<{ person: Person; isApproval: boolean }>();
  const [title, close] = [t('Applications', '待审批的申请'), (): void => setOpen(undefined)];
  return (
    <Section title={title}>
      <DataTable<Person>
        label={title}
        rows={applicants}
        rowKey={({ login }) => login}
        pageSize={5}
        empty={null}
        columns={[
          { title: t('Applicant', '申请人'), render: (_, person) => <PersonCell person={person} /> },
          {
            title: t('Company', '企业'),
            render: (_, person) => <TwoLines first={person.companyName} second={person.applicationNote} />,
          },
          {
            title: t('Applied', '申请时间'),
            responsive: ['md'],
            render: (_, person) => format.dateTime(person.createdAtS),
          },
          {
            title: t('Actions', '操作'),
            align: 'right',
            hidden: !canWrite,
            render: (_, person) => (
              <div className="row row-end">
                <Button size="small" type="primary" onClick={() => setOpen({ person, isApproval: true })}>
                  {t('Approve', '批准')}
                </Button>
                <Button size="small" onClick={() => setOpen({ person, isApproval: false })}>
                  {t('Decline', '拒绝')}
                </Button>
              </div>
            ),
          },
        ]}
      />
      {open?.isApproval && buyers && <ApproveDialog person={open.person} buyers={buyers} onClose={close} />}
      {open?.isApproval === false && <ActionDialog person={open.person} action={PersonAction.REMOVE} onClose={close} />}
    </Section>
  );
}
