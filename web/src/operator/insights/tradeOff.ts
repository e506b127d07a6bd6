import type { PlanMeasures } from '../../gen/millpool/v1/results_pb';
import type { Translate } from '../../i18n';
import { HOUR_S } from '../../plant/common/time';

/** Rounded as the bars above the sentence are. */
function changeoverHours({ changeoverS }: PlanMeasures): number {
  return Math.round(Number(changeoverS) / HOUR_S);
}

/** What the plan's extra changeovers and cost buy, in a sentence. Empty if it has neither. */
export function tradeOff(planned: PlanMeasures, firstCome: PlanMeasures, orders: number, t: Translate): string {
  const extraHours = changeoverHours(planned) - changeoverHours(firstCome);
  const extraPercent =
    Math.round((1000 * Number(planned.costFen - firstCome.costFen)) / Number(firstCome.costFen)) / 10;
  const extras = [
    extraHours > 0 && t(`${extraHours} h more of changeovers`, `换型多用 ${extraHours} 小时`),
    extraPercent > 0 && t(`${extraPercent}% more cost`, `成本增加 ${extraPercent}%`),
  ].filter(Boolean);
  if (extras.length === 0) return '';

  const fewerLate = firstCome.ordersAfterDue - planned.ordersAfterDue;
  const hoursSooner = Math.round(Number(firstCome.flowS - planned.flowS) / orders / HOUR_S);
  const gains = [
    fewerLate > 0 && t(`late orders fall by ${fewerLate}`, `延期订单减少 ${fewerLate} 个`),
    hoursSooner > 0 && t(`the average order is ready ${hoursSooner} h sooner`, `平均提前 ${hoursSooner} 小时完工`),
    extraPercent < 0 && t(`the cost falls by ${-extraPercent}%`, `成本降低 ${-extraPercent}%`),
  ].filter(Boolean);

  return t(
    `For ${extras.join(' and ')}, ${gains.join(' and ') || 'none of these figures improves'}.`,
    `${extras.join('，')}，${gains.length > 0 ? `换来${gains.join('，')}` : '上述指标并无改善'}。`,
  );
}
