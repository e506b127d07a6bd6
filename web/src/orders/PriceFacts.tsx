import type { ReactNode } from 'react';
import type { Carbon, Price } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { type Fact, Facts } from '../ui/Facts';
import { isKnown } from './carbon';
import { lineName, linesOf } from './priceLines';

interface Props {
  price?: Price;
  carbon?: Carbon;
}

/** What a price consists of, and the carbon that goes with it. */
export function PriceFacts({ price, carbon }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!price) return null;

  return (
    <Facts
      items={[
        ...linesOf(price).map(({ kind, fen }): Fact => [lineName(kind, t), format.money(fen)]),
        [t('Carbon', '碳排放'), isKnown(carbon) && format.carbon(carbon.totalG)],
      ]}
    />
  );
}
