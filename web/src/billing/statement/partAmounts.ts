import type { StatementPart } from '../../gen/millpool/v1/billing_pb';
import type { Translate } from '../../i18n';

export interface PartAmount {
  title: string;
  fenOf: (part: StatementPart) => bigint;
}

/** The amounts beside quantity times unit price that some of these parts have. With it, they add up to the month's. */
export function extrasOf(parts: StatementPart[], t: Translate): PartAmount[] {
  const all: PartAmount[] = [
    { title: t('Freight', '运费'), fenOf: (part) => part.deliveryFen + part.tripsFen },
    { title: t('One-off costs', '一次性费用'), fenOf: (part) => part.oneOffFen },
    { title: t('Overtime', '加班费'), fenOf: (part) => part.overtimeFen },
    { title: t('Late credit', '延期赔偿'), fenOf: (part) => part.lateCreditFen },
    { title: t('Fees and credits', '其他增减'), fenOf: (part) => part.adjustmentsFen },
    { title: t('Difference', '差额'), fenOf: (part) => part.differenceFen },
    { title: t('Less billed earlier', '减往月已计'), fenOf: (part) => -part.earlierFen },
  ];

  return all.filter(({ fenOf }) => parts.some((part) => fenOf(part) !== 0n));
}
