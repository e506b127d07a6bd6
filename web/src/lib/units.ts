/** Conversions between what people type and the API's integers. */

import type { Translate } from '../i18n';
import { parseNumber, symbolFault, SYMBOLS } from './number';

export interface Unit {
  name: string;
  /** Added to the message about a wrong value. */
  advice?: string;
  /** What may be typed beside the number. */
  symbols?: string[];
  show(value: number): string;
  /** NaN if the text is not a value. */
  read(text: string): number;
}

const DAY_S = 86_400;
export const CHINA_OFFSET_S = 8 * 3600;
/** The API's limit for one amount. */
export const AMOUNT_MAX_FEN = 1e12;

/** A decimal number of units, each worth `scale` of the API's. */
export function scaled(name: string, scale: number, symbols = [name.toLowerCase()]): Unit {
  const decimals = Math.ceil(Math.log10(scale));
  return {
    name,
    symbols,
    show: (value) => `${Number((value / scale).toFixed(decimals))}`,
    read: (text) => {
      const value = parseNumber(text, symbols);
      return value >= 0 && (scale !== 1 || Number.isInteger(value)) ? Math.round(value * scale) : NaN;
    },
  };
}

/** A time of day in China, stored as seconds after midnight UTC. */
export function chinaTime(t: Translate): Unit {
  return {
    name: t('China time', '北京时间'),
    show: (value) => new Date((value + CHINA_OFFSET_S) * 1000).toISOString().slice(11, 16),
    read: (text) => {
      const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text.normalize('NFKC').trim()) ?? [];
      return (Number(hours) * 3600 + Number(minutes) * 60 - CHINA_OFFSET_S + DAY_S) % DAY_S;
    },
  };
}

/** Basis points. */
export const PERCENT: Unit = scaled('%', 100);

/** The same unit, with an optional sign. */
export function signed(unit: Unit): Unit {
  return {
    ...unit,
    read: (text) => {
      const plain = text.normalize('NFKC').trim();
      return (plain.startsWith('-') ? -1 : 1) * unit.read(plain.replace(/^[+-]/, ''));
    },
  };
}

/** Fen, as an amount is typed or pasted: "¥1,200.50", "1200.5元" or "30万". A fraction of a fen is refused, not rounded. */
export const MONEY: Unit = {
  name: '',
  symbols: SYMBOLS.yuan,
  show: (fen) => (fen / 100).toLocaleString('en', { minimumFractionDigits: fen % 100 ? 2 : 0 }),
  read: (text) => {
    const fen = parseNumber(text, SYMBOLS.yuan, 2);
    return fen >= 0 && Number.isInteger(fen) ? fen : NaN;
  },
};

/** The fen of an optional field; 0 while it holds no amount. */
export function typedFen(text = ''): bigint {
  const fen = MONEY.read(text);
  return fen <= AMOUNT_MAX_FEN ? BigInt(fen) : 0n;
}

export function yuan(t: Translate, per = ''): Unit {
  return { ...MONEY, name: t('yuan', '元') + per, advice: t(' Use at most two decimals.', '最多两位小数。') };
}

/** A number that a form asks for. */
export interface Quantity {
  label: string;
  help?: string;
  unit: Unit;
  /** In the API's unit. */
  min?: number;
  max: number;
  /** A rule that replaces the range. */
  rule?: { holds: (value: number) => boolean; message: string };
}

/** What is wrong with the text of a field, in its own unit; undefined if nothing is. */
export function faultOf(field: Quantity, text: string, t: Translate): string | undefined {
  const { unit, min = 0, max, rule } = field;
  const value = unit.read(text);
  if (rule) return rule.holds(value) ? undefined : rule.message;
  if (value >= min && value <= max) return undefined;
  const symbol = symbolFault(t, text, unit.symbols);
  if (symbol) return symbol;
  const [least, most] = [unit.show(min), unit.show(max)];
  return t(`Enter a number from ${least} to ${most}.`, `请输入 ${least} 至 ${most} 之间的数字。`) + (unit.advice ?? '');
}
