/** Conversions between what people type and the API's integers. */

import type { Translate } from '../i18n';

export interface Unit {
  name: string;
  show(value: number): string;
  /** NaN if the text is not a value. */
  read(text: string): number;
}

const DAY_S = 86_400;

/** A decimal number of units, each worth `scale` of the API's. */
export function scaled(name: string, scale: number): Unit {
  const decimals = Math.ceil(Math.log10(scale));
  return {
    name,
    show: (value) => `${Number((value / scale).toFixed(decimals))}`,
    read: (text) => {
      const plain = text
        .normalize('NFKC')
        .trim()
        .replace('。', '.')
        .replace(/,(?=\d{3}\b)/g, '');
      const isNumber = (scale === 1 ? /^\d+$/ : /^(\d+\.?\d*|\.\d+)$/).test(plain);
      return isNumber ? Math.round(Number(plain) * scale) : NaN;
    },
  };
}

/** A time of day in China, stored as seconds after midnight UTC. */
export function chinaTime(t: Translate): Unit {
  const offset = 8 * 3600;
  return {
    name: t('China time', '北京时间'),
    show: (value) => new Date((value + offset) * 1000).toISOString().slice(11, 16),
    read: (text) => {
      const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text.normalize('NFKC').trim()) ?? [];
      return (Number(hours) * 3600 + Number(minutes) * 60 - offset + DAY_S) % DAY_S;
    },
  };
}
