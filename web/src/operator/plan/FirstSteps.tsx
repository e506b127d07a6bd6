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
import { useCanWrite, usePeople } from '../data';
import { hasTerms } from '../settings/commercialFields';

const TermsDialog = lazy(() => import('../settings/TermsDialog'));

/** Takes the place of the chart while the pool has no machines. */
export function FirstSteps(): ReactNode {
  const t = useT();
  const canWrite = useCanWrite();
  const people = usePeople().data;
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
        'Paste the year’s notice once. Every plant and buyer inherits its days.',
        '粘贴全年放假通知即可，各工厂和需求方自动沿用。',
      ),
      to: '/settings?tab=holidays',
      isDone: Boolean(holidays?.revision),
    },
    {
      title: t('Enter bank and tax details', '填写开户及税务信息'),
      text: t(
        'Quotations and statements need the alliance’s name, tax number, address, phone and account.',
        '报价单和对账单由联盟出具，需填写名称、税号、地址、电话和账号。',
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
      title: t('Invite a member', '邀请成员企业'),
      text: t(
        'A member lends machine time. Its planner creates the plant and imports the machines from Excel.',
        '成员企业共享设备的空闲时段，由其计划员建立工厂、从 Excel 导入设备。',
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
      actions={<Link to="/help/operators/guide#first-steps">{t('Read the guide', '查看指南')}</Link>}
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
