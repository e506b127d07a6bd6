import { CheckOutlined } from '@ant-design/icons';
import { lazy, type ReactNode, Suspense } from 'react';
import { Link } from 'react-router';
import { usePolicy } from '../../api/policy';
import { ISSUER, useProfile } from '../../billing/api';
import { missingFields } from '../../billing/profileFields';
import { Role } from '../../gen/millpool/v1/admin_pb';
import { PersonStatus } from '../../gen/millpool/v1/people_pb';
import { useHolidays } from '../../holidays/api';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import { Section } from '../../ui/Section';
import { useCanWrite, useMembers, usePeople } from '../data';
import { hasTerms } from '../settings/commercialFields';

const TermsDialog = lazy(() => import('../settings/TermsDialog'));

/** Takes the place of the chart while the pool has no machines. */
export function FirstSteps(): ReactNode {
  const [t, canWrite, members, people] = [useT(), useCanWrite(), useMembers().data, usePeople().data];
  const has = (role: Role): boolean =>
    people?.some((person) => person.role === role && person.status !== PersonStatus.APPLIED) ?? false;
  const holidays = useHolidays('').data?.holidays;
  const issuer = useProfile(ISSUER).data;
  const policy = usePolicy().data;
  const [dialog, setDialog] = useParam('dialog');
  const steps = [
    {
      title: t('Enter the holidays', '设置节假日'),
      text: t(
        'Enter them once for the alliance. Every plant and buyer inherits them.',
        '全联盟只需设置一次，各工厂和需求方自动沿用。',
      ),
      to: '/settings?tab=holidays',
      isDone: Boolean(holidays?.revision),
    },
    {
      title: t('Enter bank and tax details', '填写开户及税务信息'),
      text: t(
        'The alliance issues the statements. Buyers need its name, tax number and account to pay them.',
        '对账单由联盟出具，需求方凭联盟的名称、税号和账号付款。',
      ),
      to: '/billing?tab=bank',
      isDone: issuer && missingFields(issuer, t).length === 0,
    },
    {
      title: t('Set the commercial terms', '设置商务条款'),
      text: t(
        'VAT, the fee, late credits and cancellation fees. An order keeps the terms that it was booked with.',
        '确认税率、服务费、延期赔偿和取消费。订单始终按下单时的条款执行。',
      ),
      to: '?dialog=terms',
      isDone: policy && hasTerms(policy),
    },
    {
      title: t('Add a member', '添加成员企业'),
      text: t('A member is a company that lends machine time to the pool.', '成员企业向联盟共享设备的空闲时段。'),
      to: '/people?tab=companies&add=member',
      isDone: Boolean(members?.length),
    },
    {
      title: t('Invite a planner', '邀请计划员'),
      text: t(
        "The member's planner creates its plant and imports its machines from Excel.",
        '由成员企业的计划员建立工厂，并从 Excel 导入设备。',
      ),
      to: '/people?invite=member',
      isDone: has(Role.MEMBER),
    },
    {
      title: t('Invite a buyer', '邀请需求方'),
      text: t(
        'Buyers get quotes and book. They can also apply from the sign-in page.',
        '需求方可以询价、下单，也可以在登录页自行申请账号。',
      ),
      to: '/people?invite=buyer',
      isDone: has(Role.BUYER),
    },
  ];
  return (
    <Section
      title={t('First steps', '开始使用')}
      hint={t('The plan appears here when the first plant has machines.', '第一家工厂导入设备后，这里将显示排产计划。')}
    >
      <ol className="first-steps">
        {steps.map(({ title, text, to, isDone }, index) => (
          <li key={to} className={isDone ? 'done' : undefined}>
            <span>{isDone ? <CheckOutlined aria-label={t('Done', '已完成')} /> : index + 1}</span>
            <h3>{canWrite ? <Link to={to}>{title}</Link> : title}</h3>
            <p className="muted">{text}</p>
          </li>
        ))}
      </ol>
      <Suspense>{canWrite && dialog === 'terms' && <TermsDialog onClose={() => setDialog()} />}</Suspense>
    </Section>
  );
}
