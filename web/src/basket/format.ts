/**
 * The stored form of a basket.
 *
 * During an upgrade, pages of two releases share it. Every release keeps the fields of a basket that it does not know, so an
 * optional one needs no new version. Release 0.2.0 ignores `version`, and its own baskets, which have none, are version 1.
 */

import { Objective } from '../gen/millpool/v1/booking_pb';
import { translators } from '../i18n';
import { type Draft, emptyDraft } from '../orders/form/draft';
import { readDraft } from '../orders/form/read';

export const VERSION = 1;

export interface Line {
  key: string;
  draft: Draft;
  /** The quantities to compare, with the draft's own. */
  quantities: number[];
}

export interface SavedBasket {
  /** It changes with the content, so one basket becomes one purchase, even after a lost response and a reload. */
  requestId: string;
  lines: Line[];
  objective: Objective;
  title: string;
  note: string;
}

export interface Unreadable {
  reason: 'newer' | 'damaged';
  /** The stored text, unchanged. */
  text: string;
}

/** A basket as read. An unreadable one has no lines. */
export interface OpenedBasket extends SavedBasket {
  unreadable?: Unreadable;
}

export const EMPTY: SavedBasket = { requestId: '', lines: [], objective: Objective.CHEAPEST, title: '', note: '' };

export function decode(text: string | undefined): OpenedBasket {
  if (text === undefined) return EMPTY;

  const { version = 1, ...content } = parseObject(text) ?? {};
  if (version === VERSION && isBasket(content)) return content;

  const isNewer = typeof version === 'number' && version > VERSION;
  return { ...EMPTY, unreadable: { reason: isNewer ? 'newer' : 'damaged', text } };
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isBasket(value: unknown): value is SavedBasket {
  return (
    isObject(value) &&
    [value.requestId, value.title, value.note].every((text) => typeof text === 'string') &&
    Number.isInteger(value.objective) &&
    Array.isArray(value.lines) &&
    value.lines.every(isLine)
  );
}

function isLine(value: unknown): value is Line {
  return (
    isObject(value) &&
    typeof value.key === 'string' &&
    Array.isArray(value.quantities) &&
    value.quantities.every(Number.isInteger) &&
    isDraft(value.draft)
  );
}

/** Whether the order form can read it. A missing field has its default, and the buyer can correct a wrong value. */
function isDraft(value: unknown): boolean {
  if (!isObject(value)) return false;

  try {
    readDraft({ ...emptyDraft(), ...value }, [], translators.en);
    return true;
  } catch {
    return false;
  }
}
