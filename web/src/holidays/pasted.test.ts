import { expect, test } from 'vitest';
import { type Pasted, readPasted } from './pasted';

const read = (text: string): Pasted => readPasted(text, { year: 2027, worksAsWeekday: 5 });
const summary = ({ ranges }: Pasted): string[] =>
  ranges.map(({ first, last, worksAsWeekday, name }) => `${first} ${last} ${worksAsWeekday} ${name}`);

/** An invented notice in the official wording. */
const NOTICE = `关于2028年部分节假日安排的通知
发明电〔2027〕7号
一、元旦：2027年12月31日至2028年1月2日放假调休，共3天。
二、春节：1月25日（农历除夕、周二）至2月1日（农历正月初七、周二）放假调休，共8天。1月23日（周日）、2月5日（周六）上班。鼓励安排职工在1月24日休息。
三、清明节：4月4日（星期二）放假1天，不调休。
四、国庆节、中秋节：10月1日至8日放假调休，共8天。
2027年11月4日`;

test.each([NOTICE, NOTICE.replaceAll('\n', '\r\n\u3000'), NOTICE.replace(/。\n(?=.、)/g, '。')])(
  'a notice gives the days of its own year (%#)',
  (notice) => {
    const pasted = read(notice);
    expect(summary(pasted)).toEqual([
      '2027-12-31 2028-01-02 0 元旦',
      '2028-01-25 2028-02-01 0 春节',
      '2028-01-23 2028-01-23 5 春节',
      '2028-02-05 2028-02-05 5 春节',
      '2028-04-04 2028-04-04 0 清明节',
      '2028-10-01 2028-10-08 0 国庆节、中秋节',
    ]);
    expect(pasted).toMatchObject({ faults: [], skipped: ['鼓励安排职工在1月24日休息', '2027年11月4日'] });
  },
);

test.each([
  '序号\t名称\t开始\t结束\r\n1\t春节\t2027/2/5\t2027/2/12\r\n',
  '\ufeff2027-02-05..2027-02-12 春节',
  '春节 2027.2.5 to 2027.2.12 holiday',
  '春节 2月5号到12号',
  '制表日期：2027-01-04\n"春节"\t"2027-02-05"\t"2027-02-12"',
  '春节 ２月５日～１２日',
  '春节 2 月 5-12 日 8天',
])('%j is one holiday', (text) => {
  expect(summary(read(text))).toEqual(['2027-02-05 2027-02-12 0 春节']);
  expect(read(text).faults).toEqual([]);
});

test.each(['2027-02-20 春节 workday', '春节\t2月20日\t调休上班', '春节 2月20日（补班）'])('%j is a workday', (text) => {
  expect(summary(read(text))).toEqual(['2027-02-20 2027-02-20 5 春节']);
});

test.each([
  ['2027-02-29', 'date'],
  ['2027-13-01', 'date'],
  ['5/2/2027', 'date'],
  ['春节\t46423', 'date'],
  ['2027-02-05~12', 'date'],
  ['元旦：1月1日（周四）放假。', 'weekday'],
  ['2月12日至5日', 'range'],
  ['2027-02-05 to 2028-02-12', 'range'],
  ['2027-02-05,2027-02-12', 'range'],
  ['春节\t2月5日至12日\t2月20日', 'range'],
  ['春节 2月5日 8天', 'count'],
  ['2月20日 调休', 'kind'],
  ['2月20日 不上班', 'kind'],
  ['3月8日 下午放假', 'kind'],
  ['2月5日放假，2月20日上班', 'kind'],
  ['名称\t放假日期\t补班日期\n元旦\t1月1日\t1月3日', 'kind'],
  ['2月5日至12日\n2月6日 上班', 'conflict'],
])('%j is refused for its %s', (text, expected) => {
  expect(read(text).faults.map(({ fault }) => fault)).toEqual([expected]);
});
