/** The clients, queries and addresses that the billing pages share. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../api/client';
import { usePolicy } from '../api/policy';
import { usePerson } from '../auth/session';
import { AccountingService } from '../gen/millpool/v1/accounting_pb';
import { Role } from '../gen/millpool/v1/admin_pb';
import {
  AccountKind,
  type BillingProfile,
  BillingService,
  type Dispute,
  type GetChargesResponse,
  type ListMonthsResponse,
} from '../gen/millpool/v1/billing_pb';
import type { CommercialRules } from '../gen/millpool/v1/terms_pb';
import type { AccountRef } from './accounts';

export const billingService = clientOf(BillingService, 'binary');
export const accountingService = clientOf(AccountingService, 'binary');

/** The caller's account. Operators and auditors have none. */
export function useOwnAccount(): AccountRef | undefined {
  const { role, companyId: id } = usePerson();
  if (role === Role.BUYER) return { kind: AccountKind.BUYER, id };
  return role === Role.MEMBER ? { kind: AccountKind.MEMBER, id } : undefined;
}

export function useMonths(): UseQueryResult<ListMonthsResponse> {
  return useQuery({ queryKey: ['billing', 'months'], queryFn: () => billingService.listMonths({}) });
}

/** The clearing account, whose profile is that of the statements' issuer. */
export const ISSUER: AccountRef = { kind: AccountKind.BANK, id: '' };

export function useProfile(account: AccountRef): UseQueryResult<BillingProfile> {
  return useQuery({
    queryKey: ['billing', 'profile', account.kind, account.id],
    queryFn: async () => (await accountingService.getBillingProfile({ account })).profile!,
  });
}

export function useCharges(bookingId: string): UseQueryResult<GetChargesResponse> {
  return useQuery({
    queryKey: ['billing', 'charges', bookingId],
    queryFn: () => billingService.getCharges({ bookingId }),
    enabled: bookingId !== '',
  });
}

export function useDisputes(): UseQueryResult<Dispute[]> {
  return useQuery({
    queryKey: ['billing', 'disputes'],
    queryFn: () =>
      listAll(
        (page) => billingService.listDisputes({ page }),
        (response) => response.disputes,
      ),
  });
}

/** Today's rules; undefined while they load or are all off. */
export function useCommercialRules(): CommercialRules | undefined {
  return usePolicy().data?.commercial;
}
