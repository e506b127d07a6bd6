import { AccountBookOutlined, ClockCircleOutlined, ShoppingCartOutlined } from '@ant-design/icons';
import { lazy, type ReactNode } from 'react';
import { Navigate, Route, useParams } from 'react-router';
import { useMay } from '../auth/rights';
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
const HourlyPage = lazy(() => import('../hourly/HourlyPage'));
const OrderPage = lazy(() => import('../orders/OrderPage'));
const PlantProfilePage = lazy(() => import('../profile/PlantProfilePage'));
const PurchaseList = lazy(() => import('./list/PurchaseList'));
const PurchasePage = lazy(() => import('../purchase/PurchasePage'));
const SessionsPage = lazy(() => import('./SessionsPage'));
const SessionPage = lazy(() => import('../remote/SessionPage'));
const TimesPage = lazy(() => import('../learning/TimesPage'));
const TodoPage = lazy(() => import('./TodoPage'));

const NAV: NavItem[] = [
  { to: '/purchases', label: (t) => t('Purchases', '采购'), icon: <ShoppingCartOutlined /> },
  { to: '/hourly', label: (t) => t('Hourly', '租机时'), icon: <ClockCircleOutlined />, duties: [Duty.PLANNER] },
  {
    to: '/billing',
    label: (t) => t('Billing', '对账'),
    icon: <AccountBookOutlined />,
    duties: [Duty.PLANNER, Duty.FINANCE],
  },
];

/** Notifications and to-do lists link to the enquiry, which a buyer sees among its purchases. */
function EnquiryAsPurchase(): ReactNode {
  return <Navigate to={`/purchases/${encodeURIComponent(useParams().id ?? '')}`} replace />;
}

export default function Area(): ReactNode {
  const mayPlan = useMay(Duty.PLANNER);
  useBookingWatch('');

  return (
    <Frame nav={useNavWithTodos([...NAV, useRemoteNav()])} banner={<RiskBanner />}>
      <AreaRoutes home="/todo">
        <Route path="/todo" element={<TodoPage />} />
        <Route path="/purchases" element={<PurchaseList />} />
        {mayPlan && <Route path="/purchases/:id" element={<PurchasePage />} />}
        <Route path="/plants/:plantId" element={<PlantProfilePage />} />
        <Route path="/hourly" element={<HourlyPage />} />
        <Route path="/orders/:id" element={<OrderPage />} />
        <Route path="/times" element={<TimesPage />} />
        <Route path="/billing" element={<BillingPage />} />
        <Route path="/sessions" element={<SessionsPage />} />
        <Route path="/sessions/:id" element={<SessionPage />} />
        <Route path="/planning" element={<OnMemberSide />} />
        <Route path="/enquiries/:id" element={<EnquiryAsPurchase />} />
      </AreaRoutes>
    </Frame>
  );
}
