import {
  AccountBookOutlined,
  AppstoreOutlined,
  ClockCircleOutlined,
  FileExcelOutlined,
  ProfileOutlined,
  ThunderboltOutlined,
} from '@ant-design/icons';
import { lazy, type ReactNode } from 'react';
import { Route } from 'react-router';
import { useMay } from '../auth/rights';
import { ENQUIRIES } from '../enquiries/nav';
import { Duty } from '../gen/millpool/v1/people_pb';
import { useNavWithTodos } from '../fulfilment/nav';
import { useBookingWatch } from '../orders/live';
import { useRemoteNav } from '../remote/nav';
import type { NavItem } from '../shell/area';
import { AreaRoutes } from '../shell/AreaRoutes';
import { OnMemberSide } from '../shell/Company';
import { Frame } from '../shell/Frame';
import { RiskBanner } from './RiskBanner';
import './buyer.css';

const BillingPage = lazy(() => import('../access/OwnBilling'));
const QuotePage = lazy(() => import('./quote/QuotePage'));
const HourlyPage = lazy(() => import('../hourly/HourlyPage'));
const ImportPage = lazy(() => import('./import/ImportPage'));
const LibraryPage = lazy(() => import('../parts/LibraryPage'));
const OrdersPage = lazy(() => import('./OrdersPage'));
const OrderPage = lazy(() => import('../orders/OrderPage'));
const SessionsPage = lazy(() => import('./SessionsPage'));
const SessionPage = lazy(() => import('../remote/SessionPage'));
const TimesPage = lazy(() => import('../learning/TimesPage'));
const TodoPage = lazy(() => import('./TodoPage'));

const NAV: NavItem[] = [
  { to: '/quote', label: (t) => t('Quote', '在线报价'), icon: <ThunderboltOutlined />, duties: [Duty.PLANNER] },
  ENQUIRIES,
  { to: '/hourly', label: (t) => t('Hourly', '租机时'), icon: <ClockCircleOutlined />, duties: [Duty.PLANNER] },
  { to: '/orders', label: (t) => t('Orders', '我的订单'), icon: <ProfileOutlined /> },
  { to: '/parts', label: (t) => t('Parts', '零件库'), icon: <AppstoreOutlined />, duties: [Duty.PLANNER] },
  { to: '/import', label: (t) => t('Import', '批量导入'), icon: <FileExcelOutlined />, duties: [Duty.PLANNER] },
  {
    to: '/billing',
    label: (t) => t('Billing', '对账'),
    icon: <AccountBookOutlined />,
    duties: [Duty.PLANNER, Duty.FINANCE],
  },
];

export default function Area(): ReactNode {
  useBookingWatch('');
  return (
    <Frame nav={useNavWithTodos([...NAV, useRemoteNav()])} banner={<RiskBanner />}>
      <AreaRoutes home={useMay(Duty.PLANNER) ? '/quote' : '/orders'}>
        <Route path="/todo" element={<TodoPage />} />
        <Route path="/quote" element={<QuotePage />} />
        <Route path="/hourly" element={<HourlyPage />} />
        <Route path="/parts" element={<LibraryPage />} />
        <Route path="/import" element={<ImportPage />} />
        <Route path="/orders" element={<OrdersPage />} />
        <Route path="/orders/:id" element={<OrderPage />} />
        <Route path="/times" element={<TimesPage />} />
        <Route path="/billing" element={<BillingPage />} />
        <Route path="/sessions" element={<SessionsPage />} />
        <Route path="/sessions/:id" element={<SessionPage />} />
        <Route path="/planning" element={<OnMemberSide />} />
      </AreaRoutes>
    </Frame>
  );
}
