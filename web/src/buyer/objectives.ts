import { Objective, type Option } from '../gen/millpool/v1/booking_pb';
import type { Translate } from '../i18n';

export const OBJECTIVES: Objective[] = [Objective.FASTEST, Objective.CHEAPEST, Objective.GREENEST];

export function objectiveName(objective: Objective, t: Translate): string {
  if (objective === Objective.FASTEST) return t('Fastest', '最快');
  return objective === Objective.GREENEST ? t('Greenest', '最低碳') : t('Cheapest', '最省');
}

function measure(option: Option, objective: Objective): number {
  if (objective === Objective.FASTEST) return Number(option.completesAtS);
  return Number(objective === Objective.GREENEST ? option.carbon?.totalG : option.price?.totalFen);
}

/** The option that Book chooses by itself: the best of those that are on time, or else the soonest. */
export function bestOption(options: Option[], objective: Objective, dueS: bigint): Option | undefined {
  const onTime = options.filter(({ completesAtS }) => completesAtS <= dueS);
  return onTime.sort((a, b) => measure(a, objective) - measure(b, objective))[0] ?? options[0];
}
