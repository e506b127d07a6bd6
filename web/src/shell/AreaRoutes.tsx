import { lazy, type ReactNode } from 'react';
import { Navigate, Route, Routes } from 'react-router';
import { useMay, useMayEditCompany } from '../auth/rights';
import { Duty } from '../gen/millpool/v1/people_pb';
import { NotFound } from './NotFound';

const Account = lazy(() => import('../auth/Account'));
const TeamPage = lazy(() => import('../access/TeamPage'));
const CompanyPage = lazy(() => import('../company/CompanyPage'));
const DeliveryNotePage = lazy(() => import('../fulfilment/DeliveryNotePage'));
const ReceiptPage = lazy(() => import('../fulfilment/ReceiptPage'));

/** A person who only does the accounts starts at the bills. */
function Home({ otherwise }: { otherwise: string }): ReactNode {
  return <Navigate to={useMay(Duty.PLANNER, Duty.SHOP_FLOOR) ? otherwise : '/billing'} replace />;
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
