import {
  AccountBookOutlined,
  BarChartOutlined,
  CalendarOutlined,
  ProfileOutlined,
  ScheduleOutlined,
  ToolOutlined,
} from '@ant-design/icons';
import { lazy, type ReactNode } from 'react';
import { Navigate, Route, useParams } from 'react-router';
import { Duty } from '../gen/millpool/v1/people_pb';
import { useTodos } from '../fulfilment/api';
import { DefaultZone } from '../lib/format';
import { useRemoteNav } from '../remote/nav';
import type { NavItem } from '../shell/area';
import { AreaRoutes } from '../shell/AreaRoutes';
import { Frame } from '../shell/Frame';
import { useZone } from './plants/chosen';
import { NeedsPlant } from './plants/NeedsPlant';
import { PlantBar } from './plants/PlantBar';
import { SessionAlert } from './SessionAlert';
import './plant.css';

const BillingPage = lazy(() => import('../access/OwnBilling'));
const CalendarPage = lazy(() => import('./calendar/CalendarPage'));
const EnquiryPage = lazy(() => import('./enquiry/EnquiryPage'));
const JobPage = lazy(() => import('./job/JobPage'));
const MachinesPage = lazy(() => import('./machines/MachinesPage'));
const OwnImportPage = lazy(async () => ({ default: (await import('../own/import/OwnImportPage')).OwnImportPage }));
const PlanningPage = lazy(() => import('../own/PlanningPage'));
const PlantProfilePage = lazy(() => import('../profile/PlantProfilePage'));
const PlantsPage = lazy(() => import('./plants/PlantsPage'));
const PriceListPage = lazy(() => import('./prices/PriceListPage'));
const ReportsPage = lazy(() => import('./reports/ReportsPage'));
const SessionPage = lazy(() => import('../remote/SessionPage'));
const SessionsPage = lazy(() => import('./SessionsPage'));
const SheetsPage = lazy(() => import('../own/sheets/SheetsPage'));
const WorkPage = lazy(() => import('./work/WorkPage'));

const WORK: NavItem = { to: '/work', label: (t) => t('Work', '任务'), icon: <ProfileOutlined /> };
const NAV: NavItem[] = [
  { to: '/planning', label: (t) => t('Plan', '排产'), icon: <ScheduleOutlined />, duties: [Duty.PLANNER] },
  { to: '/calendar', label: (t) => t('Calendar', '日历'), icon: <CalendarOutlined />, duties: [Duty.PLANNER] },
  { to: '/machines', label: (t) => t('Machines', '设备'), icon: <ToolOutlined />, duties: [Duty.PLANNER] },
  { to: '/reports', label: (t) => t('Reports', '报表'), icon: <BarChartOutlined /> },
  {
    to: '/billing',
    label: (t) => t('Billing', '对账'),
    icon: <AccountBookOutlined />,
    duties: [Duty.PLANNER, Duty.FINANCE],
  },
  { to: '/enquiries', label: (t) => t('Enquiries', '询价'), icon: null, duties: [Duty.PLANNER], hidden: true },
  { to: '/plants', label: (t) => t('Plants', '工厂'), icon: null, duties: [Duty.PLANNER], hidden: true },
];

/** Notifications link to the order, which a plant sees as its job. */
function OrderAsJob(): ReactNode {
  return <Navigate to={`/jobs/${encodeURIComponent(useParams().id ?? '')}`} replace />;
}

export default function Area(): ReactNode {
  const count = useTodos(1).data?.dueCount;
  const banner = (
    <>
      <PlantBar />
      <SessionAlert />
    </>
  );
  return (
    <DefaultZone value={useZone()}>
      <Frame nav={[{ ...WORK, count }, ...NAV, useRemoteNav()]} banner={banner}>
        <AreaRoutes home="/work">
          <Route element={<NeedsPlant />}>
            <Route path="/work" element={<WorkPage />} />
            <Route path="/work/sheets" element={<SheetsPage />} />
            <Route path="/orders/:id" element={<OrderAsJob />} />
            <Route path="/jobs/:id" element={<JobPage />} />
            <Route path="/enquiries/:id" element={<EnquiryPage />} />
            <Route path="/planning" element={<PlanningPage />} />
            <Route path="/planning/import" element={<OwnImportPage />} />
            <Route path="/calendar" element={<CalendarPage />} />
            <Route path="/machines" element={<MachinesPage />} />
            <Route path="/reports" element={<ReportsPage />} />
            <Route path="/plants" element={<PlantsPage />} />
            <Route path="/plants/:plantId" element={<PlantProfilePage />} />
            <Route path="/plants/:plantId/prices" element={<PriceListPage />} />
          </Route>
          <Route path="/billing" element={<BillingPage />} />
          <Route path="/sessions" element={<SessionsPage />} />
          <Route path="/sessions/:id" element={<SessionPage />} />
        </AreaRoutes>
      </Frame>
    </DefaultZone>
  );
}
