import { createContext, useContext } from 'react';
import { type Account, AccountKind, type StatementPart } from '../gen/millpool/v1/billing_pb';
import { type Translate, useT } from '../i18n';

export type AccountRef = Pick<Account, 'kind' | 'id'>;

export function isCompany({ kind }: AccountRef): boolean {
  return kind === AccountKind.BUYER || kind === AccountKind.MEMBER;
}

/** An account as it appears in addresses, such as `buyer:acme` or `tax`. */
export function accountKey({ kind, id }: AccountRef): string {
  return AccountKind[kind].toLowerCase() + (id && `:${id}`);
}

export function accountOf(key: string): AccountRef {
  const [name = '', id = ''] = key.split(':');
  const kind: unknown = AccountKind[name.toUpperCase() as keyof typeof AccountKind];
  return { kind: typeof kind === 'number' ? kind : AccountKind.UNSPECIFIED, id };
}

export function accountKindName(kind: AccountKind, t: Translate): string {
  return {
    [AccountKind.UNSPECIFIED]: '',
    [AccountKind.BUYER]: t('Buyer', '需求方'),
    [AccountKind.MEMBER]: t('Member', '成员企业'),
    [AccountKind.TRANSPORT]: t('Transport', '厂间运费'),
    [AccountKind.FEE]: t('Alliance fee', '联盟服务费'),
    [AccountKind.TAX]: t('VAT', '增值税'),
    [AccountKind.BANK]: t('Clearing account', '联盟结算账户'),
  }[kind];
}

export interface Names {
  buyerNames: Record<string, string>;
  memberNames: Record<string, string>;
  parts?: StatementPart[];
}

/** The companies of the response that is being shown. Buyers and members may not list each other. */
export const CompanyNames = createContext<Names>({ buyerNames: {}, memberNames: {} });

export function useAccountName(): (account: AccountRef) => string {
  const [t, { buyerNames, memberNames }] = [useT(), useContext(CompanyNames)];
  return (account) => {
    if (!isCompany(account)) return accountKindName(account.kind, t);
    const names = account.kind === AccountKind.BUYER ? buyerNames : memberNames;
    return (Object.hasOwn(names, account.id) && names[account.id]) || account.id;
  };
}

/** The part that a booking makes, or else its id. */
export function usePartName(): (bookingId: string) => string {
  const { parts } = useContext(CompanyNames);
  return (id) => parts?.find(({ bookingId }) => bookingId === id)?.part || id;
}
