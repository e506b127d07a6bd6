/** An answer's lead time, range and open steps, in words. */

import { useCatalogue } from '../api/catalogue';
import type { AskedPlant, WholeAnswer } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';

type Holding = Pick<WholeAnswer, 'quantityMin' | 'quantityMax' | 'validUntilS'>;

interface AnswerWords {
  /** Empty if the plants stated none. */
  leadTime(answer: WholeAnswer): string;
  holds(answer: Holding): string;
  /** Empty if every step has a price. */
  awaited(plants: AskedPlant[]): string;
}

export function useAnswerWords(): AnswerWords {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();

  function leadTime({ leadDays }: WholeAnswer): string {
    if (leadDays === 0) return '';
    return t(`Lead time ${leadDays} ${leadDays === 1 ? 'day' : 'days'}`, `工期 ${leadDays} 天`);
  }

  function holds({ quantityMin, quantityMax, validUntilS }: Holding): string {
    const until = format.dateTime(validUntilS);
    if (quantityMin === quantityMax) return t(`Holds until ${until}`, `有效至 ${until}`);

    const range = `${format.number(quantityMin)}–${format.number(quantityMax)}`;
    return t(`Holds for ${range} pcs until ${until}`, `${range} 件同价，有效至 ${until}`);
  }

  function awaited(plants: AskedPlant[]): string {
    const classIds = new Set(plants.flatMap(({ awaitedClassIds }) => awaitedClassIds));
    const steps = [...classIds].map((id) => names.className(id)).join(t(', ', '、'));
    return steps && t(`No price yet: ${steps}`, `${steps}工序待报价`);
  }

  return { leadTime, holds, awaited };
}
