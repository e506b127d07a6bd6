import type { Translate } from '../i18n';
import { CHINA_OFFSET_S } from '../lib/units';
import { useCommercialRules } from './api';

/** A month such as "2027-01" in words. */
export function monthName(month: string, t: Translate): string {
  const first = new Date(`${month}-01T00:00Z`);
  return first.toLocaleDateString(t('en-GB', 'zh-CN'), { year: 'numeric', month: 'long', timeZone: 'UTC' });
}

export function useBillingOffset(): number {
  return useCommercialRules()?.utcOffsetS ?? CHINA_OFFSET_S;
}

/** Times as "2027-01-31 23:59" in the billing time zone, so that a date agrees with its month in every browser. */
export function useStamp(): (seconds: bigint) => string {
  const offsetS = useBillingOffset();
  return (seconds) =>
    seconds ? new Date((Number(seconds) + offsetS) * 1000).toISOString().slice(0, 16).replace('T', ' ') : '';
}
