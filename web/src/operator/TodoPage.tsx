import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useDisputes } from '../billing/api';
import { TODO_PAGE_SIZE, useTodos } from '../fulfilment/api';
import { TodoPage } from '../fulfilment/TodoPage';
import { useT } from '../i18n';
import { useBookingsAtRisk } from '../orders/live';
import { IncompletePlants } from '../profile/IncompletePlants';
import { useFindings } from './cluster/findings';
import { Warnings } from './cluster/Warnings';
import { useMachines } from './data';
import { UnansweredEnquiries } from './orders/UnansweredEnquiries';
import { FirstSteps } from './plan/FirstSteps';

export default function OperatorTodoPage(): ReactNode {
  const [t, machines, atRisk] = [useT(), useMachines().data, useBookingsAtRisk().data?.length];
  const disputes = useDisputes().data?.filter(({ resolvedAtS }) => !resolvedAtS).length;
  const alert = (to: string, text: string): ReactNode => (
    <Alert type="warning" showIcon title={<Link to={to}>{text}</Link>} />
  );
  const { incompletePlants = [], unansweredEnquiries = [] } = useTodos(TODO_PAGE_SIZE).data ?? {};
  const notice = (
    <>
      {!!atRisk && alert('/orders', t(`Promises at risk: ${atRisk}`, `${atRisk} 个订单交期有风险`))}
      {!!disputes && alert('/billing?tab=disputes', t(`Open disputes: ${disputes}`, `${disputes} 项异议待裁定`))}
      <UnansweredEnquiries enquiries={unansweredEnquiries} />
      <Warnings />
    </>
  );
  const hasNotices = Boolean(useFindings().data?.findings.length || atRisk || disputes || unansweredEnquiries.length);
  return (
    <TodoPage notice={notice} hasNotices={hasNotices} empty={machines?.length === 0 && <FirstSteps />}>
      <IncompletePlants plants={incompletePlants} />
    </TodoPage>
  );
}
