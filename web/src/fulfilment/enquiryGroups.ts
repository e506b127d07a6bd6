/** A purchase's enquiry is stored as one record for each part and quantity. Pages show them as one. */

import type { EnquiryTodo } from '../gen/millpool/v1/fulfilment_pb';

/** The groups keep the order of their first items. */
export function groupedBy<T>(items: T[], keyOf: (item: T) => string): T[][] {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return [...groups.values()];
}

/** The parts whose answers have expired need another step, and so are a group of their own. */
export function byEnquiry(todos: EnquiryTodo[]): EnquiryTodo[][] {
  return groupedBy(todos, ({ groupId, enquiryId, hasExpired }) => `${groupId || enquiryId} ${hasExpired}`);
}

export function byPart(todos: EnquiryTodo[]): EnquiryTodo[][] {
  return groupedBy(todos, ({ part, material }) => JSON.stringify([part, material]));
}

/** An answer for several quantities of a part counts once. */
export function answerCount(todos: EnquiryTodo[]): number {
  return byPart(todos).reduce((sum, records) => sum + Math.max(...records.map(({ answers }) => answers)), 0);
}

/** An enquiry waits only if all of its records do. */
export function enquiriesOfTurn(todos: EnquiryTodo[], isWaiting: boolean): EnquiryTodo[] {
  return byEnquiry(todos)
    .filter((group) => group.every((todo) => todo.isWaiting) === isWaiting)
    .flat();
}
