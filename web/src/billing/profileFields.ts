import type { BillingProfile } from '../gen/millpool/v1/billing_pb';
import type { Translate } from '../i18n';

export type TextField = 'legalName' | 'taxNumber' | 'address' | 'bankName' | 'bankAccount';

export function profileFields(t: Translate): [TextField, string][] {
  return [
    ['legalName', t('Registered name', '单位名称')],
    ['taxNumber', t('Tax number', '纳税人识别号')],
    ['address', t('Address and phone', '地址、电话')],
    ['bankName', t('Bank', '开户银行')],
    ['bankAccount', t('Account number', '银行账号')],
  ];
}

/** The labels of the issuer's empty fields. Statements and quotations need them all. */
export function missingFields(profile: BillingProfile, t: Translate): string[] {
  return profileFields(t)
    .filter(([name]) => !profile[name])
    .map(([, label]) => label);
}
