import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { type Translate, useT } from '../../i18n';
import { type Format, useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import type { Kind } from './rates';

export function priceText({ fenPerKg, fenPerPiece, minimumFen }: SupplyRate, t: Translate, { money }: Format): string {
  const parts = [
    fenPerKg > 0 && money(fenPerKg) + t('/kg', '/公斤'),
    fenPerPiece > 0 && money(fenPerPiece) + t('/piece', '/件'),
  ].filter(Boolean);
  const minimum = parts.length > 0 ? t('at least', '最低') : t('per lot', '每批');
  const price = joined(parts.join(' + '), minimumFen > 0 && `${minimum} ${money(minimumFen)}`);
  return price || t('Free', '免费');
}

export function RateLine({ kind, rate }: { kind: Kind; rate: SupplyRate }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const { name, leadDays } = rate;
  const days = leadDays === 1 ? 'day' : 'days';
  const [title, lead] = {
    materials: [
      names.materialName(name),
      leadDays ? t(`${leadDays} working ${days}`, `备料 ${leadDays} 个工作日`) : t('in stock', '现货'),
    ],
    outsideSteps: [names.outsideStepName(name), leadDays ? t(`${leadDays} ${days}`, `周期 ${leadDays} 天`) : ''],
    delivery: [name || t('Any area', '不限区域')],
  }[kind];
  return (
    <div className="rate-line">
      <b>{title}</b>
      <div>{joined(priceText(rate, t, format), lead)}</div>
    </div>
  );
}
