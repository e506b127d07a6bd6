import type { ReactNode } from 'react';
import type { Carbon, Price } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { type Fact, Facts } from '../ui/Facts';
import { isKnown } from './carbon';
import { type Line, lineName, linesOf } from './priceLines';

interface Props {
  price?: Price;
  /** A booking's own lines, if it has any. */
  lines?: Line[];
  carbon?: Carbon;
}

/** What a price consists of, and the carbon that goes with it. */
export function PriceFacts({ price, lines, carbon }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!price) return null;

  const shown = lines?.length ? lines : linesOf(price);
  return (
    <Facts
      items={[
        ...shown.map(({ kind, fen }): Fact => [lineName(kind, t), format.money(fen)]),
        [t('Carbon', '碳排放'), isKnown(carbon) && format.carbon(carbon.totalG)],
      ]}
    />
  );
}
