/** An answer as it is typed. It is plain JSON, so that it survives a reload. */

import type { Order } from '../../gen/millpool/v1/booking_pb';
import type { SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { MONEY } from '../../lib/units';
import { type Draft, draftOf, machineStep, type Step } from '../../orders/form/draft';
import { answerOf, hasBlank, type Part } from './parts';

export const VALID_DAYS_MAX = 14;
const VALID_DAYS = 7;
const DAY_S = 86_400;

export type TextName = 'blankPrice' | 'leadDays' | 'oneOff' | 'remark' | `price.${number}` | `outside.${string}`;

export interface PartForm {
  /** The blank and the route. */
  draft: Draft;
  /** A price that is absent follows the minutes. */
  texts: Partial<Record<TextName, string>>;
}

/** What all parts share. */
export interface Terms {
  isFixed: boolean;
  validDays: string;
  delivery: string;
}

/** The class that a part's first operation most likely has, among the plant's own. */
function likelyClass(order: Order, classIds: string[]): string {
  const usual = order.details?.diameterMm ? ['lathe', 'mill', 'five-axis'] : ['mill', 'five-axis', 'lathe'];
  return usual.find((id) => classIds.includes(id)) ?? classIds[0] ?? '';
}

function firstDraft(order: Order, classIds: string[]): Draft {
  const given = draftOf(order);
  const usual = machineStep({ className: likelyClass(order, classIds) });

  function adapted(step: Step): Step {
    if (step.kind === 'outside') return step;
    const className = classIds.includes(step.className) ? step.className : usual.className;
    return { ...step, className, setupMin: step.setupMin || usual.setupMin, program: undefined };
  }

  return {
    ...given,
    ...(!hasBlank(order) && {
      length: '',
      width: '',
      height: '',
      shape: usual.className === 'lathe' ? 'round' : 'block',
    }),
    massKg: given.massKg || null,
    steps: order.route.length > 0 ? given.steps.map(adapted) : [...given.steps, usual],
  };
}

function amountText(fen: bigint): string | undefined {
  return fen ? MONEY.show(Number(fen)) : undefined;
}

/** A rate of only this amount can be typed. Any other came from the price list. */
function rateText(rate: SupplyRate | undefined, amount: 'fenPerPiece' | 'minimumFen'): string {
  const isPlain = rate && rate.fenPerKg + rate.fenPerPiece + rate.minimumFen === rate[amount];
  return isPlain ? MONEY.show(Number(rate[amount])) : '';
}

export function initialForm(part: Part, classIds: string[]): PartForm {
  const questions = answerOf(part) ? part.questions : part.earlier;
  const answer = answerOf({ ...part, questions });
  if (!answer) return { draft: { ...firstDraft(part.order, classIds), options: {} }, texts: {} };

  const material = answer.prices?.materials[0];
  const texts: PartForm['texts'] = {
    blankPrice: rateText(material, 'fenPerPiece'),
    leadDays: `${material?.leadDays ?? ''}`,
    oneOff: amountText(answer.oneOffFen),
    remark: answer.text,
  };
  for (const { quantity, plant } of questions) texts[`price.${quantity}`] ??= amountText(plant.fenPerPiece);
  for (const rate of answer.prices?.outsideSteps ?? []) texts[`outside.${rate.name}`] = rateText(rate, 'fenPerPiece');

  return { draft: { ...draftOf(answer.order!), options: {} }, texts };
}

export function initialTerms(parts: Part[], nowS: number): Terms {
  const answers = parts.flatMap((part) => answerOf(part) ?? []);
  const withEarlier = [...answers, ...parts.flatMap(({ earlier }) => earlier.map(({ plant }) => plant))];
  // A minute's allowance keeps a slow clock from adding a day.
  const daysLeft = Math.ceil((Number(answers[0]?.validUntilS) - nowS - 60) / DAY_S);

  return {
    isFixed: withEarlier[0]?.fenPerPiece !== 0n,
    validDays: `${daysLeft > 0 ? Math.min(daysLeft, VALID_DAYS_MAX) : VALID_DAYS}`,
    delivery: rateText(withEarlier.find(({ prices }) => prices?.delivery)?.prices?.delivery, 'minimumFen'),
  };
}

export function hasTimes({ steps }: Draft): boolean {
  return steps.some((step) => step.kind === 'machine' && (step.runMin + step.lotMin).trim() !== '');
}

/** The names of the outside steps that the price must include. */
export function pricedSteps({ steps, supplies }: Draft): string[] {
  if (!supplies.outsideSteps) return [];

  // A step before the first operation is included only with the material.
  const from = supplies.material ? 0 : steps.findIndex(({ kind }) => kind === 'machine');
  const names = steps.slice(from).flatMap((step) => (step.kind === 'outside' ? step.name.split(' + ') : []));
  return [...new Set(names.map((name) => name.trim()).filter(Boolean))];
}
