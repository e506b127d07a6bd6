import type { ReactNode } from 'react';
import { jointName } from '../enquiries/answers';
import { useAnswerWords } from '../enquiries/words';
import type { LastPrice } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';

export function LastPriceText({ price }: { price: LastPrice }): ReactNode {
  const t = useT();
  const format = useFormat();
  const words = useAnswerWords();
  const each = format.money(price.unitPriceFen);
  const pieces = format.number(price.quantity);

  return joined(
    t(`Last price ${each} each for ${pieces} pcs`, `上次 ${pieces} 件，单价 ${each}`),
    jointName(price.plantNames),
    price.validUntilS > nowS() ? words.holds(price) : t('Needs confirming', '需工厂确认'),
  );
}
