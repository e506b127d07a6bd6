/** A priced part, as the basket, the sheet and the booking dialog show it. */

import { Fragment, type ReactNode } from 'react';
import { classId, useCatalogue } from '../api/catalogue';
import type { Order, Price } from '../gen/millpool/v1/booking_pb';
import type { QuantityPrice, QuotedPlant } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Notes, PLANT_NOTES } from '../orders/Notes';
import { lineName, linesOf } from '../orders/priceLines';
import { stockText } from '../orders/stock';
import { scopeOf } from '../orders/supplies';
import { partName } from '../parts/name';
import { PlantLink } from '../profile/PlantLink';

export function useLineWords(): Record<'name' | 'specification', (order: Order) => string> {
  const names = useCatalogue();
  const outside = (steps: string): string[] => (steps ? steps.split(' + ').map(names.outsideStepName) : []);
  const route = (order: Order): string[] => [
    ...outside(order.outsideStepBefore),
    ...order.route.flatMap((step) => [names.className(classId(step)), ...outside(step.outsideStep)]),
  ];
  return {
    name: ({ reference, details, material }) =>
      joined(reference, partName(details)) || details?.drawings[0]?.name || names.materialName(material),
    specification: (order) => joined(names.materialName(order.material), stockText(order), route(order).join(' → ')),
  };
}

/** What a price consists of, and what it leaves out. */
export function Included({ order, price }: { order: Order; price: Price }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const parts = linesOf(price).map(({ kind, fen }) => `${lineName(kind, t)}\u00a0${format.money(fen)}`);
  const left = scopeOf(order, t).excluded.join(t(', ', '、'));
  return (
    <>
      <div>{joined(...parts)}</div>
      <div>
        {order.supplies?.material &&
          t('The plant supplies the material, so you send nothing. ', '包工包料，无需发料。')}
        {left && t(`Not included: ${left}.`, `不含${left}。`)}
      </div>
    </>
  );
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

const SHOWN_NOTES = [...PLANT_NOTES, 'LATE', 'TIMES_TOO_SHORT', 'REPEATED_REFERENCE'];

/** Only the notes that could change a decision, because a basket has many lines. */
export function LineNotes({ tier }: { tier: QuantityPrice | undefined }): ReactNode {
  return <Notes notes={tier?.notes.filter(({ code }) => SHOWN_NOTES.includes(code)) ?? []} />;
}
