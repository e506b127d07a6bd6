import { expect, test } from 'vitest';
import { translators } from '../../i18n';
import { paste, type Pasted, rateOf } from './rates';

const LISTED = [rateOf({ name: '45 号钢', fenPerKg: '5', leadDays: '3', minimumFen: '50' })];
const pasted = (text: string): Pasted => paste(text, LISTED, 'materials', translators.en);

test('pasted rows add rates, and change only the given cells of listed ones', () => {
  expect(pasted('材料\t单价\t天数\r\n40Cr\t¥6.50\t2天\t\t1,000\r\n\r\n45号钢\t５．２\r\n6061 28 现货\n')).toMatchObject(
    {
      faults: [],
      rates: [
        { name: '45号钢', fenPerKg: 520n, leadDays: 3, minimumFen: 5000n },
        { name: '40Cr', fenPerKg: 650n, leadDays: 2, fenPerPiece: 0n, minimumFen: 100_000n },
        { name: '6061', fenPerKg: 2800n, leadDays: 0 },
      ],
    },
  );
});

test.each([
  ['黄铜\t面议', 'Row 1. Per kg'],
  ['40Cr\t6500元/吨', 'without “元/吨”'],
  ['40Cr\t\t2', 'Row 1. Per kg'],
  ['40Cr\t6\t1.5', 'Row 1. Lead time'],
  ['\t6', 'Give a name'],
  ['40Cr 1 2 3 4 5', '1 to 4 numbers'],
  ['40Cr\t6\n40CR\t7', 'Row 2. It repeats 40Cr'],
])('%j is refused', (text, fault) => {
  expect(pasted(text).faults).toEqual([expect.stringContaining(fault)]);
});

test('one kind of plating does not replace another', () => {
  const { rates } = paste('镀铬 20', [rateOf({ name: '镀锌', fenPerKg: '2' })], 'outsideSteps', translators.en);
  expect(rates.map(({ fenPerKg }) => fenPerKg)).toEqual([200n, 2000n]);
});
