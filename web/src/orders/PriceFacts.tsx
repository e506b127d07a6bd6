import type { ReactNode } from 'react';
import type { Carbon, Price } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { type Fact, Facts } from '../ui/Facts';
import { isKnown } from './carbon';
import { suppliesFen, supplyCharges } from './supplies';

/** What a price consists of, and the carbon that goes with it. */
export function PriceFacts({ price, carbon }: { price?: Price; carbon?: Carbon }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!price) return null;
  return (
    <Facts
      items={[
        [t('Machining', '加工费'), format.money(price.processingFen - price.overtimeFen - suppliesFen(price.supplies))],
        [t('Overtime premium', '加班费'), price.overtimeFen > 0 && format.money(price.overtimeFen)],
        [t('Setup', '调机费'), format.money(price.setupFen)],
        ...supplyCharges(price.supplies, t).map(([name, fen]): Fact => [name, format.money(fen)]),
        [t('Transport', '厂间运费'), format.money(price.transportFen)],
        [t('Carbon', '碳排放'), isKnown(carbon) && format.carbon(carbon.totalG)],
      ]}
    />
  );
}
