import { Objective, type Option } from '../../gen/millpool/v1/booking_pb';
import type { Translate } from '../../i18n';
import { isKnown } from '../../orders/carbon';

export const OBJECTIVES: Objective[] = [Objective.FASTEST, Objective.CHEAPEST, Objective.GREENEST];

/** What an option is best for. It is the greenest only if its carbon is known. */
export function winsOf({ bestFor, carbon }: Option): Objective[] {
  return OBJECTIVES.filter(
    (objective) => bestFor.includes(objective) && (objective !== Objective.GREENEST || isKnown(carbon)),
  );
}

export function objectiveName(objective: Objective, t: Translate): string {
  if (objective === Objective.FASTEST) return t('Fastest', '最快');
  return objective === Objective.GREENEST ? t('Greenest', '最低碳') : t('Cheapest', '最省');
}

export function objectiveOf({ bestFor }: Option): Objective {
  return bestFor.includes(Objective.CHEAPEST) ? Objective.CHEAPEST : (bestFor[0] ?? Objective.CHEAPEST);
}

/** What a row gets unless the buyer chooses. It differs from the cheapest option if that one is late. */
export function cheapestOnTime(options: Option[], dueS: bigint): Option | undefined {
  const onTime = options.filter(({ promisedByS }) => promisedByS <= dueS);
  const cheapest = onTime.find(({ bestFor }) => bestFor.includes(Objective.CHEAPEST));
  return cheapest ?? onTime.sort((a, b) => Number(a.price!.totalFen - b.price!.totalFen))[0];
}
