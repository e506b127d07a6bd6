import {
  AccountBookOutlined,
  AppstoreOutlined,
  ClockCircleOutlined,
  ProfileOutlined,
  ShoppingCartOutlined,
  ThunderboltOutlined,
} from '@ant-design/icons';
import { lazy, type ReactNode } from 'react';
import { Route } from 'react-router';
import { useMay } from '../auth/rights';
import { useBasket } from '../basket/store';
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

const BasketPage = lazy(() => import('../basket/BasketPage'));
const BillingPage = lazy(() => import('../access/OwnBilling'));
const QuotePage = lazy(() => import('./quote/QuotePage'));
const HourlyPage = lazy(() => import('../hourly/HourlyPage'));
const ImportPage = lazy(() => import('./import/ImportPage'));
const LibraryPage = lazy(() => import('../parts/LibraryPage'));
const OrdersPage = lazy(() => import('./OrdersPage'));
const OrderPage = lazy(() => import('../orders/OrderPage'));
const PlantProfilePage = lazy(() => import('../profile/PlantProfilePage'));
const QuotationPage = lazy(() => import('../quotations/QuotationPage'));
const QuotationsPage = lazy(() => import('../quotations/QuotationsPage'));
const SessionsPage = lazy(() => import('./SessionsPage'));
const SessionPage = lazy(() => import('../remote/SessionPage'));
const TimesPage = lazy(() => import('../learning/TimesPage'));
const TodoPage = lazy(() => import('./TodoPage'));

const NAV: NavItem[] = [
  { to: '/quote', label: (t) => t('Quote', '在线报价'), icon: <ThunderboltOutlined />, duties: [Duty.PLANNER] },
  { to: '/basket', label: (t) => t('Basket', '采购清单'), icon: <ShoppingCartOutlined />, duties: [Duty.PLANNER] },
  { to: '/quotations', label: (t) => t('Quotations', '报价单'), icon: null, duties: [Duty.PLANNER], hidden: true },
  ENQUIRIES,
  { to: '/hourly', label: (t) => t('Hourly', '租机时'), icon: <ClockCircleOutlined />, duties: [Duty.PLANNER] },
  { to: '/orders', label: (t) => t('Orders', '我的订单'), icon: <ProfileOutlined /> },
  { to: '/parts', label: (t) => t('Parts', '零件库'), icon: <AppstoreOutlined />, duties: [Duty.PLANNER] },
  { to: '/import', label: (t) => t('Import', '批量导入'), icon: null, duties: [Duty.PLANNER], hidden: true },
  {
    to: '/billing',
    label: (t) => t('Billing', '对账'),
    icon: <AccountBookOutlined />,
    duties: [Duty.PLANNER, Duty.FINANCE],
  },
];

export default function Area(): ReactNode {
  useBookingWatch('');
  const [{ lines }] = useBasket();
  const nav = NAV.map((item) => (item.to === '/basket' ? { ...item, count: lines.length } : item));
  return (
    <Frame nav={useNavWithTodos([...nav, useRemoteNav()])} banner={<RiskBanner />}>
      <AreaRoutes home={useMay(Duty.PLANNER) ? '/quote' : '/orders'}>
        <Route path="/todo" element={<TodoPage />} />
        <Route path="/quote" element={<QuotePage />} />
        <Route path="/basket" element={<BasketPage />} />
        <Route path="/quotations" element={<QuotationsPage />} />
        <Route path="/quotations/:number" element={<QuotationPage />} />
        <Route path="/plants/:plantId" element={<PlantProfilePage />} />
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
