/** A priced part, as the purchase, the sheet and the booking dialog show it. */

import { Fragment, type ReactNode } from 'react';
import { classId, useCatalogue } from '../api/catalogue';
import { LineKind, type Note, type Operation, type Order } from '../gen/millpool/v1/booking_pb';
import type { QuantityPrice, QuotedPlant } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Notes, PLANT_NOTES } from '../orders/Notes';
import { lineName, linesOf } from '../orders/priceLines';
import { stockText } from '../orders/stock';
import { scopeOf } from '../orders/supplies';
import { priceParts, unitPriceFen } from '../orders/unitPrice';
import { partName } from '../parts/name';
import { PlantLink } from '../profile/PlantLink';
import { purchaseIdOf } from '../purchase/paths';

export function useLineWords(): Record<'name' | 'making' | 'specification' | 'times', (order: Order) => string> {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const outside = (steps: string): string[] => (steps ? steps.split(' + ').map(names.outsideStepName) : []);
  const route = (order: Order): string[] => [
    ...outside(order.outsideStepBefore),
    ...order.route.flatMap((step) => [names.className(classId(step)), ...outside(step.outsideStep)]),
  ];

  function name(order: Order): string {
    // A purchase's rows all have its number as their reference.
    const own = joined(!purchaseIdOf(order) && order.reference, partName(order.details));
    return own || order.details?.drawings[0]?.name || names.materialName(order.material);
  }

  function making(order: Order): string {
    return joined(order.size && `${t('Blank', '毛坯')} ${stockText(order)}`, route(order).join(' → '));
  }

  function stepTimes(step: Operation): string {
    const seconds = [step.runMsPerPiece / 1000 || step.runSPerPiece, step.runSPerLot, step.setupS];
    const [piece, lot, setup] = seconds.map((value) => value > 0 && format.number(value / 60, 2));
    const times = [
      piece && t(`${piece} min each`, `每件 ${piece} 分钟`),
      lot && t(`${lot} min per lot`, `整批 ${lot} 分钟`),
      setup && t(`setup ${setup} min`, `调机 ${setup} 分钟`),
    ];
    return `${names.className(classId(step))} ${times.filter(Boolean).join(t(', ', '，'))}`;
  }

  return {
    name,
    making,
    specification: (order) =>
      joined(
        names.materialName(order.material),
        making(order),
        order.options?.firstArticle && t('With first-article approval', '含首件确认'),
      ),
    times: (order) => order.route.map(stepTimes).join(t('; ', '；')),
  };
}

/** The pieces at the one unit price. */
export function PartsAmount({ tier: { price, quantity } }: { tier: QuantityPrice }): ReactNode {
  const format = useFormat();
  if (!price) return null;

  const unitFen = unitPriceFen(price, quantity);
  const { partsFen } = priceParts(price);
  const sign = unitFen * BigInt(quantity) === partsFen ? '=' : '≈';

  return (
    <span className="figure">
      {format.number(quantity)} × {format.money(unitFen)} {sign} <strong>{format.money(partsFen)}</strong>
    </span>
  );
}

const IN_UNIT_PRICE = [LineKind.MACHINING, LineKind.SETUP, LineKind.MATERIAL, LineKind.OUTSIDE_STEP];

/** What a part's amount consists of, and what is left to the buyer. */
export function Included({
  order,
  tier: { price, firstArticleFen },
}: {
  order: Order;
  tier: QuantityPrice;
}): ReactNode {
  const t = useT();
  const format = useFormat();
  if (!price) return null;

  const all = linesOf({ ...price, setupFen: price.setupFen - firstArticleFen });
  const lines = all.filter(({ kind }) => IN_UNIT_PRICE.includes(kind));
  const parts = lines.map(({ kind, fen }) => `${lineName(kind, t)}\u00a0${format.money(fen)}`);
  if (firstArticleFen > 0n) parts.push(`${t('First article', '首件确认费')}\u00a0${format.money(firstArticleFen)}`);

  const left = scopeOf(order, t).excluded.join(t(', ', '、'));
  return <div>{joined(...parts, left && t(`Not included: ${left}`, `不含${left}`))}</div>;
}

export function QuotedPlants({ plants }: { plants: QuotedPlant[] }): ReactNode {
  const t = useT();
  return (
    <div>
      {t('Made at ', '承制工厂：')}
      {plants.map(({ id, name }, index) => (
        <Fragment key={id}>
          {index > 0 && t(', ', '、')}
          <PlantLink id={id} name={name || id} />
        </Fragment>
      ))}
    </div>
  );
}

const SHOWN_NOTES = [
  ...PLANT_NOTES.filter((code) => code !== 'DELIVERY_AREA'),
  'LATE',
  'TIMES_TOO_SHORT',
  'REPEATED_REFERENCE',
];

/** Only the notes that could change a decision, because a purchase has many lines. */
export function LineNotes({ tier }: { tier: QuantityPrice | undefined }): ReactNode {
  return <Notes notes={tier?.notes.filter(({ code }) => SHOWN_NOTES.includes(code)) ?? []} />;
}

/** Each plant's delivery area, once for all lines. */
export function deliveryAreas(tiers: QuantityPrice[]): Note[] {
  const notes = tiers.flatMap((tier) => tier.notes).filter(({ code }) => code === 'DELIVERY_AREA');
  return [...new Map(notes.map((note) => [note.text, note])).values()];
}
