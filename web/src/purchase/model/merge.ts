/** A three-way merge of this page's edits with a colleague's. Where both have changed one field, this page's value wins. */

import type { Content, Row } from './row';

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Whether two JSON values are equal. */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  return isObject(a) && isObject(b) && Object.keys({ ...a, ...b }).every((key) => isSame(a[key], b[key]));
}

/** Objects merge by field, and arrays as a whole. */
function mergeValue<T>(base: T, mine: T, theirs: T): T {
  if (isSame(base, theirs)) return mine;
  if (isSame(base, mine)) return theirs;
  if (!isObject(base) || !isObject(mine) || !isObject(theirs) || Array.isArray(mine)) return mine;

  const keys = Object.keys({ ...theirs, ...mine });
  return Object.fromEntries(keys.map((key) => [key, mergeValue(base[key], mine[key], theirs[key])])) as T;
}

/** An item that one side has removed stays only if the other has changed it. */
function mergeList<T>(base: T[], mine: T[], theirs: T[], key: keyof T, mergeItem = mergeValue<T>): T[] {
  const keys = new Set([...theirs, ...mine].map((item) => item[key]));

  return [...keys].flatMap((wanted) => {
    const [before, own, other] = [base, mine, theirs].map((list) => list.find((item) => item[key] === wanted));
    if (own && other) return [mergeItem(before ?? other, own, other)];

    const only = (own ?? other)!;
    return isSame(before, only) ? [] : [only];
  });
}

function mergeRow(base: Row, mine: Row, theirs: Row): Row {
  const row = mergeValue(base, mine, theirs);
  const drawings = mergeList(base.draft.drawings, mine.draft.drawings, theirs.draft.drawings, 'sha256');
  return { ...row, id: theirs.id, draft: { ...row.draft, drawings } };
}

export function merge(base: Content, mine: Content, theirs: Content): Content {
  const rows = mergeList(base.rows, mine.rows, theirs.rows, 'key', mergeRow);
  const isTaken = ({ id, key }: Row): boolean => theirs.rows.some((other) => other.id === id && other.key !== key);
  let lastId = Math.max(0, ...[...rows, ...theirs.rows].map(({ id }) => id));

  return {
    number: mergeValue(base.number, mine.number, theirs.number),
    note: mergeValue(base.note, mine.note, theirs.note),
    rows: rows.map((row) => (isTaken(row) ? { ...row, id: ++lastId } : row)),
  };
}
