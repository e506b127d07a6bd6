/** The route of an answer, in which some operations may be left to other plants. */

import type { Draft, MachineStep, Step } from '../../orders/form/draft';

/** An open operation is left to another plant. */
export type AnswerStep = Step & { isOpen?: boolean };
export type AnswerOperation = MachineStep & AnswerStep;

/** The blank and the route. */
export interface AnswerWork extends Draft {
  steps: AnswerStep[];
}

export function operationsOf({ steps }: AnswerWork): AnswerOperation[] {
  return steps.filter((step) => step.kind === 'machine');
}

export function isTimed({ runMin, lotMin }: MachineStep): boolean {
  return (runMin + lotMin).trim() !== '';
}

/** Each of the plant's own operations has minutes. */
export function hasTimes(work: AnswerWork): boolean {
  return operationsOf(work).every((step) => step.isOpen || isTimed(step));
}

export function isShared(work: AnswerWork): boolean {
  return work.steps.some(({ isOpen }) => isOpen);
}

/** The plant has the first operation. */
export function begins(work: AnswerWork): boolean {
  return !operationsOf(work)[0]?.isOpen;
}

export function buysMaterial(work: AnswerWork): boolean {
  return Boolean(work.supplies.material) && begins(work);
}

export function delivers(work: AnswerWork): boolean {
  return Boolean(work.supplies.delivery) && !operationsOf(work).at(-1)?.isOpen;
}

/** The outside steps that the price must include. Each goes with the operation before it, or else with the material. */
export function pricedSteps(work: AnswerWork): string[] {
  if (!work.supplies.outsideSteps) return [];

  const names: string[] = [];
  let isOwn = buysMaterial(work);
  for (const step of work.steps) {
    if (step.kind === 'machine') isOwn = !step.isOpen;
    else if (isOwn) names.push(...step.name.split(' + '));
  }

  return [...new Set(names.map((name) => name.trim()).filter(Boolean))];
}
