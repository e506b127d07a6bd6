/** An answer as it is typed. It is plain JSON, so that it survives a reload. Fields that a release adds are optional. */

import { create } from '@bufbuild/protobuf';
import { type Order, OrderDetailsSchema } from '../../gen/millpool/v1/booking_pb';
import { type AnswerEnquiryRequest, AnswerEnquiryRequestSchema, DraftSource } from '../../gen/millpool/v1/parts_pb';
import type { SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { MONEY } from '../../lib/units';
import { draftOf, machineStep } from '../../orders/form/draft';
import { answerOf, hasBlank, type Part, suggestionOf } from './parts';
import { type AnswerWork, isTimed, operationsOf } from './steps';

export const VALID_DAYS_MAX = 14;
export const DAY_S = 86_400;
const VALID_DAYS = 7;

/** `leadDays` is the material's lead time. The answer's own, like its price, is named after the quantity. */
export type TextName =
  'blankPrice' | 'leadDays' | 'oneOff' | 'remark' | `price.${number}` | `lead.${number}` | `outside.${string}`;

export interface PartForm {
  draft: AnswerWork;
  /** A price or a lead time that is absent follows the suggestion. */
  texts: Partial<Record<TextName, string>>;
  /** It is left for later. */
  isDeferred?: boolean;
}

/** What all parts share. */
export interface Terms {
  isFixed: boolean;
  validDays: string;
  delivery: string;
}

/** The buyer's order with an answer's route and blank. */
function answeredOrder(order: Order, answer: AnswerEnquiryRequest): Order {
  const { route, waitBeforeS, outsideStepBefore, size, massG, diameterMm } = answer;
  const details = create(OrderDetailsSchema, order.details);
  const blank = size?.xMm ? { size, details: { ...details, diameterMm } } : {};

  return { ...order, ...blank, massG: massG || order.massG, route, waitBeforeS, outsideStepBefore, options: undefined };
}

function workOf(order: Order, openSteps: number[]): AnswerWork {
  const work: AnswerWork = draftOf(order);
  if (order.route.length === 0) work.steps.push(machineStep());

  // The usual setup time counts once a time per piece is typed.
  const operations = operationsOf(work);
  for (const [index, step] of operations.entries()) {
    step.isOpen = openSteps.includes(index);
    if (!isTimed(step)) step.setupMin ||= machineStep().setupMin;
  }

  if (hasBlank(order)) return { ...work, massKg: work.massKg || null };
  const shape = operations[0]!.className === 'lathe' ? 'round' : 'block';
  return { ...work, shape, length: '', width: '', height: '', massKg: work.massKg || null };
}

/** A rate of only this amount can be typed. Any other came from the price list. */
function rateText(rate: SupplyRate | undefined, amount: 'fenPerPiece' | 'minimumFen'): string {
  const isPlain = rate && rate.fenPerKg + rate.fenPerPiece + rate.minimumFen === rate[amount];
  return isPlain ? MONEY.show(Number(rate[amount])) : '';
}

export function initialForm(part: Part): PartForm {
  // Only a plant that may still answer gets a draft.
  const { route, waitBeforeS, outsideStepBefore } = answerOf(part)?.order ?? part.order;
  const answer =
    suggestionOf(part)?.answer ?? create(AnswerEnquiryRequestSchema, { route, waitBeforeS, outsideStepBefore });

  const material = answer.prices?.materials[0];
  const texts: PartForm['texts'] = {
    blankPrice: rateText(material, 'fenPerPiece'),
    leadDays: `${material?.leadDays || ''}`,
    oneOff: answer.oneOffFen ? MONEY.show(Number(answer.oneOffFen)) : '',
    remark: answer.text,
  };
  for (const rate of answer.prices?.outsideSteps ?? []) texts[`outside.${rate.name}`] = rateText(rate, 'fenPerPiece');

  return { draft: workOf(answeredOrder(part.order, answer), answer.openSteps), texts };
}

export function initialTerms(parts: Part[], nowS: number): Terms {
  const drafts = parts.flatMap((part) => suggestionOf(part) ?? []);
  const stated = drafts.find(({ source }) => [DraftSource.PRESENT_ANSWER, DraftSource.LAST_ANSWER].includes(source));
  const delivery = drafts.find(({ answer }) => answer?.prices?.delivery)?.answer?.prices?.delivery;

  // A minute's allowance keeps a slow clock from adding a day.
  const present = parts.map(answerOf).find(Boolean);
  const daysLeft = Math.ceil((Number(present?.validUntilS) - nowS - 60) / DAY_S);

  return {
    isFixed: stated?.answer?.fenPerPiece !== 0n,
    validDays: `${daysLeft > 0 ? Math.min(daysLeft, VALID_DAYS_MAX) : VALID_DAYS}`,
    delivery: rateText(delivery, 'minimumFen'),
  };
}

/** The form completes another plant's route, whose operations must then stay as they are. */
export function completesRoute(part: Part, { draft }: PartForm): boolean {
  if (suggestionOf(part)?.source !== DraftSource.OTHER_PLANT) return false;

  const classesOf = (work: AnswerWork): string => JSON.stringify(operationsOf(work).map(({ className }) => className));
  return classesOf(draft) === classesOf(initialForm(part).draft);
}
