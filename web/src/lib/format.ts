import { createContext, useContext } from 'react';
import { type Translate, useT } from '../i18n';
import { nowS } from './clock';

type Whole = number | bigint;

export const browserZone: string = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Values as people read them. Times are in `zone`, or else the browser's; time 0 means none. */
export interface Format {
  number(value: Whole, decimals?: number): string;
  percent(share: number | undefined): string;
  money(fen: Whole): string;
  carbon(grams: Whole): string;
  duration(seconds: Whole): string;
  date(seconds: Whole, zone?: string): string;
  time(seconds: Whole, zone?: string): string;
  dateTime(seconds: Whole, zone?: string): string;
}

const NONE = '–';

function formatOf(t: Translate, defaultZone: string | undefined): Format {
  const locale = t('en-GB', 'zh-CN');
  const cache = new Map<string, Intl.DateTimeFormat>();
  const at = (seconds: Whole, timeZone: string | undefined, options: Intl.DateTimeFormatOptions): string => {
    const key = JSON.stringify([timeZone, options]);
    if (!cache.has(key))
      cache.set(key, new Intl.DateTimeFormat(locale, { ...options, timeZone: timeZone ?? defaultZone }));
    const date = new Date(Number(seconds) * 1000);
    return Number(seconds) === 0 || Number.isNaN(date.getTime()) ? NONE : cache.get(key)!.format(date);
  };
  const number = (value: Whole, decimals = 0): string =>
    Number(value).toLocaleString(locale, { maximumFractionDigits: decimals });
  const time = (seconds: Whole, zone?: string): string =>
    at(seconds, zone, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  const date = (seconds: Whole, zone?: string): string => {
    const isFar = Math.abs(Number(seconds) - nowS()) > 150 * 86_400;
    return at(seconds, zone, { year: isFar ? 'numeric' : undefined, month: 'short', day: 'numeric', weekday: 'short' });
  };
  return {
    number,
    date,
    time,
    dateTime: (seconds, zone) => (Number(seconds) === 0 ? NONE : `${date(seconds, zone)} ${time(seconds, zone)}`),
    percent: (share) => (share === undefined || !Number.isFinite(share) ? NONE : `${number(share * 100, 1)}%`),
    money: (fen) => {
      const yuan = (Math.abs(Number(fen)) / 100).toLocaleString(locale, { minimumFractionDigits: 2 });
      return `${fen < 0 ? '-' : ''}¥${yuan}`;
    },
    carbon: (grams) => `${number(Number(grams) / 1000, 1)} kg CO₂e`,
    duration: (value) => {
      const seconds = Math.abs(Number(value));
      if (seconds < 60) return t(`${number(seconds, 3)} s`, `${number(seconds, 3)} 秒`);
      const all = Math.round(seconds / 60);
      const [days, hours, minutes] =
        all >= 2880 ? [Math.floor(all / 1440), Math.floor(all / 60) % 24, 0] : [0, Math.floor(all / 60), all % 60];
      const parts = [
        days && t(`${days} d`, `${days} 天`),
        hours && t(`${hours} h`, `${hours} 小时`),
        minutes && t(`${minutes} min`, `${minutes} 分钟`),
      ];
      return parts.filter(Boolean).join(' ');
    },
  };
}

const formats: Record<string, Format> = {};

/** Replaces the browser's time zone for the components under it. */
export const DefaultZone = createContext<string | undefined>(undefined);

export function formatFor(t: Translate, defaultZone?: string): Format {
  return (formats[`${t.language} ${defaultZone}`] ??= formatOf(t, defaultZone));
}

export function useFormat(): Format {
  return formatFor(useT(), useContext(DefaultZone));
}
