import {
  AccountBookOutlined,
  ClusterOutlined,
  LineChartOutlined,
  ProfileOutlined,
  ScheduleOutlined,
  SettingOutlined,
  TeamOutlined,
} from '@ant-design/icons';
import { lazy, type ReactNode } from 'react';
import { Route } from 'react-router';
import { session } from '../auth/session';
import { useNavWithTodos } from '../fulfilment/nav';
import type { NavItem } from '../shell/area';
import { AreaRoutes } from '../shell/AreaRoutes';
import { Frame } from '../shell/Frame';
import { useFindings } from './cluster/findings';
import './operator.css';
import { ApplicationsBanner } from './people/ApplicationsBanner';
// The plan's page is not lazy, which saves a round trip before the plan is requested.
import PlanPage from './plan/PlanPage';

const EnquiryView = lazy(() => import('../enquiries/EnquiryView'));
const OrdersPage = lazy(() => import('./orders/OrdersPage'));
const OrderPage = lazy(() => import('../orders/OrderPage'));
const PlantProfilePage = lazy(() => import('../profile/PlantProfilePage'));
const SessionPage = lazy(() => import('../remote/SessionPage'));
const SettlementPage = lazy(() => import('./settlement/SettlementPage'));
const AccountPage = lazy(() => import('./settlement/AccountPage'));
const ResultsPage = lazy(() => import('./insights/ResultsPage'));
const PeoplePage = lazy(() => import('./people/PeoplePage'));
const SettingsPage = lazy(() => import('./settings/SettingsPage'));
const ClusterPage = lazy(() => import('./cluster/ClusterPage'));
const TodoPage = lazy(() => import('./TodoPage'));

const NAV: NavItem[] = [
  { to: '/plan', label: (t) => t('Plan', '排产'), icon: <ScheduleOutlined /> },
  { to: '/orders', label: (t) => t('Bookings', '订单'), icon: <ProfileOutlined /> },
  { to: '/billing', label: (t) => t('Billing', '结算'), icon: <AccountBookOutlined /> },
  { to: '/insights', label: (t) => t('Results', '成效'), icon: <LineChartOutlined /> },
  { to: '/people', label: (t) => t('People', '人员'), icon: <TeamOutlined /> },
  { to: '/settings', label: (t) => t('Settings', '设置'), icon: <SettingOutlined /> },
  { to: '/cluster', label: (t) => t('Cluster', '集群'), icon: <ClusterOutlined /> },
];

/** The area of operators and auditors. */
export default function Area(): ReactNode {
  const warnings = useFindings().data?.findings.length ?? 0;
  return (
    <Frame nav={useNavWithTodos(NAV, warnings)} banner={<ApplicationsBanner />}>
      <AreaRoutes home={session.get()?.isDemo ? '/insights' : '/plan'}>
        <Route path="/todo" element={<TodoPage />} />
        <Route path="/plan" element={<PlanPage />} />
        <Route path="/orders" element={<OrdersPage />} />
        <Route path="/orders/:id" element={<OrderPage />} />
        <Route path="/enquiries/:id" element={<EnquiryView />} />
        <Route path="/plants/:plantId" element={<PlantProfilePage />} />
        <Route path="/sessions/:id" element={<SessionPage />} />
        <Route path="/billing" element={<SettlementPage />} />
        <Route path="/billing/:account" element={<AccountPage />} />
        <Route path="/insights" element={<ResultsPage />} />
        <Route path="/people" element={<PeoplePage />} />
        <Route path="/settings" element={<SettingsPage />} />
        <Route path="/cluster" element={<ClusterPage />} />
      </AreaRoutes>
    </Frame>
  );
}
