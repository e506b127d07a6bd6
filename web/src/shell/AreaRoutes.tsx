import { lazy, type ReactNode } from 'react';
import { Navigate, Route, Routes } from 'react-router';
import { useMay, useMayEditCompany } from '../auth/rights';
import { Duty } from '../gen/millpool/v1/people_pb';
import { usePolicy } from '../api/policy';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import { Loading } from '../ui/Loaded';
import { NotFound } from './NotFound';

const Account = lazy(() => import('../auth/Account'));
const TeamPage = lazy(() => import('../access/TeamPage'));
const CompanyPage = lazy(() => import('../company/CompanyPage'));
const DeliveryNotePage = lazy(() => import('../fulfilment/DeliveryNotePage'));
const ReceiptPage = lazy(() => import('../fulfilment/ReceiptPage'));

/** A buyer starts at its to-do list, which only the fulfilment rules fill. */
function Home({ otherwise }: { otherwise: string }): ReactNode {
  const [policy, { role }] = [usePolicy(), usePerson()];
  if (!useMay(Duty.PLANNER, Duty.SHOP_FLOOR)) return <Navigate to="/billing" replace />;
  if (role !== Role.BUYER) return <Navigate to={otherwise} replace />;
  if (policy.isPending) return <Loading />;
  return <Navigate to={policy.data?.fulfilment?.enabled ? '/todo' : otherwise} replace />;
}

/** An area's own routes, with those that every area has. */
export function AreaRoutes({ home, children }: { home: string; children: ReactNode }): ReactNode {
  const [isAdmin, mayEdit] = [useMay(Duty.ADMINISTRATOR), useMayEditCompany()];
  return (
    <Routes>
      <Route path="/" element={<Home otherwise={home} />} />
      <Route path="/account" element={<Account />} />
      {mayEdit && <Route path="/company" element={<CompanyPage />} />}
      {isAdmin && <Route path="/team" element={<TeamPage />} />}
      <Route path="/delivery-notes/:booking/:id" element={<DeliveryNotePage />} />
      <Route path="/receipts/:booking/:id" element={<ReceiptPage />} />
      {children}
      <Route path="*" element={<NotFound />} />
    </Routes>
  );
}
