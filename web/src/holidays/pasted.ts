/** Reads holidays from the State Council's yearly notice, or from rows that were typed or copied from a spreadsheet. */

import type { DayRange } from '../plant/calendar/days';
import { addDays, dayCount, isDate, weekdayOf } from '../plant/common/time';

export type Fault = 'date' | 'weekday' | 'range' | 'count' | 'kind' | 'conflict';

export interface Pasted {
  ranges: DayRange[];
  faults: { text: string; fault: Fault }[];
  /** Remarks and date stamps, which declare no holiday or workday. */
  skipped: string[];
}

export interface Defaults {
  /** For dates without a year, unless a heading names one. */
  year: number;
  /** The weekday whose shifts a make-up workday has. */
  worksAsWeekday: number;
}

type Span = Pick<DayRange, 'first' | 'last'>;

export const RANGE_DAYS_MAX = 60;

/** 2027-02-05, 2027年2月5日, 2月5日 or 5日, and a remark in brackets. */
const DATE = /(?:(?:(\d{4})[年/.-](\d\d?)[月/.-]|(\d\d?)月)(\d\d?)(?!\d)[日号]?|(\d\d?)日)(?: ?\(([^)]*)\))?/g;
const UNTIL = /^\s*([至到~〜–—-]+|\.\.|to|\t)\s*$/;
const AND = /^ *([、和]|and) *$/;
const DAY_COUNT = /共?(\d+) ?(?:天|days?)/;
const HEADING_YEAR = /(20\d\d)年(?!\d)|^(20\d\d)(?: \D*)?$/;
const NOTICE_ITEM = /^(?:[一二三四五六七八九十]+、)?([^\d:]+):(.*放假.*)$/;
const EXPORT_STAMP = /^#|导出|制表|打印|发布|更新|exported|printed|updated/i;
const WORKDAY = /(?:调休)?(?:上班|补班)日?|工作日|(?:make-?up )?work(?:ing )?days?/i;
const HOLIDAY = /放假(?:调休)?|休息日?|holidays?/i;
/** Words that deny or limit a kind of day, or can mean both kinds. */
const UNCLEAR = /调休|[不非否班半]|[上下]午|[开复]工|\b(?:no[nt]?|half|work\w*|make-?up)\b/i;

function dateOf(match: RegExpMatchArray, previous: string | undefined, defaultYear: number): string {
  const [, year, monthAfterYear, bareMonth, dayAfterMonth, bareDay] = match;
  const month = monthAfterYear ?? bareMonth ?? previous?.slice(5, 7) ?? '';
  const day = dayAfterMonth ?? bareDay!;
  return [year ?? previous?.slice(0, 4) ?? defaultYear, month.padStart(2, '0'), day.padStart(2, '0')].join('-');
}

function fitsWeekday(date: string, remark = ''): boolean {
  const named = /^(?:.*[、,])?(?:周|星期)([一二三四五六日])/.exec(remark)?.[1];
  return !named || '一二三四五六日'[weekdayOf(date) - 1] === named;
}

/** A sentence's dates, checked against the weekdays and the number of days that it states. */
function readSpans(text: string, year: number): Span[] | Fault {
  const spans: Span[] = [];
  let end = 0;
  for (const match of text.matchAll(DATE)) {
    const open = spans.at(-1);
    const date = dateOf(match, open?.last, year);
    if (!isDate(date) || addDays(date, 0) !== date) return 'date';
    if (!fitsWeekday(date, match[6])) return 'weekday';

    const between = text.slice(end, match.index);
    if (!open || AND.test(between)) spans.push({ first: date, last: date });
    else if (UNTIL.test(between) && open.first === open.last) open.last = date;
    else return 'range';
    end = match.index + match[0].length;
  }

  const rest = text.replace(DATE, ' ');
  if (spans.length === 0 || /\d/.test(rest.replace(DAY_COUNT, ''))) return 'date';

  const lengths = spans.map(({ first, last }) => dayCount(first, last));
  if (lengths.some((days) => days < 1 || days > RANGE_DAYS_MAX)) return 'range';

  const stated = DAY_COUNT.exec(rest)?.[1];
  return stated && Number(stated) !== lengths.reduce((sum, days) => sum + days) ? 'count' : spans;
}

/** What is left of a row without its dates and its kind. */
function nameOf(row: string): string {
  const rest = row.replace(DATE, ' ').replace(DAY_COUNT, ' ').replace(WORKDAY, ' ').replace(HOLIDAY, ' ');
  const words = rest.split(/[\s,:;。()]+/);
  return words.filter((word) => word && !UNTIL.test(word) && !AND.test(word)).join(' ');
}

function readRanges(text: string, name: string, defaults: Defaults): DayRange[] | Fault {
  const isWorkday = WORKDAY.test(text);
  const rest = text.replace(WORKDAY, '').replace(HOLIDAY, '').replace('不调休', '');
  if ((isWorkday && HOLIDAY.test(text)) || UNCLEAR.test(rest)) return 'kind';

  const spans = readSpans(text, defaults.year);
  if (typeof spans === 'string') return spans;

  return spans.map((span) => ({ ...span, name, worksAsWeekday: isWorkday ? defaults.worksAsWeekday : 0 }));
}

function contradicts(a: DayRange, b: DayRange): boolean {
  return a.worksAsWeekday !== b.worksAsWeekday && a.first <= b.last && b.first <= a.last;
}

function add(pasted: Pasted, text: string, name: string, defaults: Defaults): void {
  const read = readRanges(text, name, defaults);
  if (typeof read === 'string') pasted.faults.push({ text, fault: read });
  else if (read.some((range) => pasted.ranges.some((earlier) => contradicts(range, earlier))))
    pasted.faults.push({ text, fault: 'conflict' });
  else pasted.ranges.push(...read);
}

const hasDate = (text: string): boolean => text.search(DATE) >= 0;

function addNoticeLine(pasted: Pasted, line: string, defaults: Defaults): void {
  const [, name, body = line] = NOTICE_ITEM.exec(line) ?? [];
  for (const sentence of body.split(/[。;]/).filter(hasDate)) {
    if (sentence.includes('放假') || WORKDAY.test(sentence)) add(pasted, sentence, name ?? nameOf(sentence), defaults);
    else pasted.skipped.push(sentence);
  }
}

function addRow(pasted: Pasted, row: string, defaults: Defaults): void {
  const isHeading = !hasDate(row) && (!/\d/.test(row) || HEADING_YEAR.test(row));
  const unnumbered = row.replace(/^\d\d?(\t|、|\. )/, '');
  if (EXPORT_STAMP.test(row)) pasted.skipped.push(row);
  else if (!isHeading) add(pasted, unnumbered, nameOf(unnumbered), defaults);
  // The dates under such a heading would be taken for holidays.
  else if (WORKDAY.test(row) || row.includes('调休')) pasted.faults.push({ text: row, fault: 'kind' });
}

function linesOf(text: string): string[] {
  return text
    .normalize('NFKC')
    .replace(/["\p{Cf}]/gu, '')
    .replace(/(\d) ?([年月]) ?/g, '$1$2')
    .replace(/(\d) 日/g, '$1日')
    .replace(/([至到~、-]\d\d?)号/g, '$1日')
    .replace(/。\s*(?=[一二三四五六七八九十]、)/g, '。\n')
    .split(/[\r\n]+/)
    .map((line) => line.trim());
}

export function readPasted(text: string, defaults: Defaults): Pasted {
  const pasted: Pasted = { ranges: [], faults: [], skipped: [] };
  const lines = linesOf(text);
  const addLine = lines.some((line) => NOTICE_ITEM.test(line)) ? addNoticeLine : addRow;

  let { year } = defaults;
  for (const line of lines) {
    const heading = HEADING_YEAR.exec(line);
    if (heading) year = Number(heading[1] ?? heading[2]);
    addLine(pasted, line, { ...defaults, year });
  }

  return pasted;
}
