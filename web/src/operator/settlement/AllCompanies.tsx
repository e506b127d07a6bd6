import type { ReactNode } from 'react';
import { CompanyNames } from '../../billing/accounts';
import { useBuyers, useMembers } from '../data';

function byId(companies: { id: string; name: string }[] = []): Record<string, string> {
  return Object.fromEntries(companies.map(({ id, name }) => [id, name]));
}

/** Provides the name of every buyer and member. */
export function AllCompanies({ children }: { children: ReactNode }): ReactNode {
  const names = { buyerNames: byId(useBuyers().data), memberNames: byId(useMembers().data) };
  return <CompanyNames value={names}>{children}</CompanyNames>;
}
