/** Conversions of the values in server texts to what people read. Each gives undefined for a text of another kind. */

import type { Format } from '../../lib/format';
import type { Translate } from '..';
import { CLASSES, TERMS } from './catalogue/terms';

export interface Locale {
  t: Translate;
  format: Format;
}

type Conversion = (text: string, locale: Locale) => string | undefined;

function numeric(show: (value: number, locale: Locale) => string): Conversion {
  return (text, locale) => (/^-?\d+$/.test(text) ? show(Number(text), locale) : undefined);
}

function scaled(divisor: number, unit: string): Conversion {
  return numeric((value, { format }) => `${format.number(value / divisor, 4)}${unit}`);
}

// `Format` shows time 0 as "none", but here it is a real limit.
const time = numeric((seconds, { format }) => format.dateTime(seconds || 1));
const duration = (seconds: number, { format }: Locale): string =>
  `${seconds < 0 ? '-' : ''}${format.duration(seconds)}`;

/** Undoes Rust's `{:?}` of a string, without its quotation marks. */
export function unescape(text: string): string {
  const controls: Record<string, string> = { n: ' ', r: ' ', t: ' ', '0': ' ' };
  return text.replace(/\\(?:u\{([0-9a-f]{1,5})\}|(.))/g, (_, code: string | undefined, plain: string) =>
    code ? String.fromCodePoint(parseInt(code, 16)) : (controls[plain] ?? plain),
  );
}

function term(table: keyof typeof TERMS): Conversion {
  return (text, { t }) => {
    const terms: Record<string, readonly [string, string]> = TERMS[table];
    const key = text.toLowerCase();
    return Object.hasOwn(terms, key) ? t(...terms[key]!) : undefined;
  };
}

export const CONVERSIONS = {
  raw: (text) => text,
  id: (text) => (/^\S+$/.test(text) ? text : undefined),
  quoted: (text) => (/^".*"$/s.test(text) ? `“${unescape(text.slice(1, -1))}”` : undefined),
  /** Ids separated by commas. */
  ids: (text, { t }) => (/^[a-z0-9-]+(, [a-z0-9-]+)*$/.test(text) ? text.replaceAll(', ', t(', ', '、')) : undefined),
  /** Suggestions, such as `"a" or "b"`. */
  choices: (text, { t }) => text.replace(/"([^"]*)"/g, '“$1”').replaceAll(' or ', t(' or ', ' 或 ')),
  n: scaled(1, ''),
  /** A year or another number without thousands separators. */
  digits: numeric(String),
  /** An operation's index. */
  op: numeric((index) => String(index + 1)),
  time,
  /** A window as `[start, end)`. */
  window: (text, locale) => {
    const ends = /^\[(-?\d+), (-?\d+)\)$/.exec(text)?.slice(1);
    return ends?.map((end) => time(end, locale)).join(' – ');
  },
  /** Minutes after midnight. */
  clock: numeric((minutes) => `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}`),
  seconds: numeric(duration),
  ms: numeric((ms, locale) => duration(ms / 1000, locale)),
  /** The planner's durations, such as "2 d 3 h". */
  span: (text, { t }) => {
    if (!/^(\d+ d \d+ h|(\d+ h )?\d+ min)$/.test(text)) return;
    const english = text.replace(/ 0 (h|min)$/, '');
    return t(english, english.replace('d', '天').replace('h', '小时').replace('min', '分钟'));
  },
  fen: numeric((fen, { format }) => format.money(fen)),
  fenPerHour: numeric((fen, { t, format }) => `${format.money(fen)}${t('/h', '/小时')}`),
  bytes: numeric((bytes, { format }) =>
    bytes < 2 ** 20 ? `${format.number(bytes / 1024, 1)} KB` : `${format.number(bytes / 2 ** 20, 1)} MB`,
  ),
  grams: scaled(1000, ' kg'),
  mm: scaled(1, ' mm'),
  um: scaled(1000, ' mm'),
  metres: scaled(1000, ' km'),
  watts: scaled(1000, ' kW'),
  permille: scaled(10, '%'),
  mgPerKwh: scaled(1_000_000, ' kg/kWh'),
  class: (text, { t }) => (text ? t(text, CLASSES.get(text) ?? text) : undefined),
  status: term('status'),
  disturbance: term('disturbance'),
  role: term('role'),
  state: term('state'),
  standing: term('standing'),
  table: term('table'),
  requirement: term('requirement'),
} satisfies Record<string, Conversion>;

export type Unit = keyof typeof CONVERSIONS;
