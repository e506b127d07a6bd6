import { expect, test } from 'vitest';
import { AMOUNT_MAX_FEN, MONEY, scaled, signed } from './units';

test('an amount may be typed with a Chinese input method or pasted from a bank slip', () => {
  const texts = ['1200.5', ' ¥1,200.50\t', '￥１，２００。５', '1200.500元', '0.12005万'];
  expect(texts.map(MONEY.read)).toEqual(texts.map(() => 120_050));
});

test('an amount is never rounded or guessed', () => {
  const texts = ['', '1.005', '-5', '1e3', '12,50', '0,500', '1.200,50', '1 200', '万'];
  expect(texts.map(MONEY.read)).toEqual(texts.map(() => NaN));
});

test('a shown amount reads back to the fen', () => {
  const amounts = Array.from({ length: 1000 }, (_, fen) => [fen, AMOUNT_MAX_FEN - fen]).flat();
  expect(amounts.map(MONEY.show).map(MONEY.read)).toEqual(amounts);
});

test('a signed unit takes one sign', () => {
  expect(['+8', '－3.5', '--1'].map(signed(scaled('h', 3600)).read)).toEqual([28_800, -12_600, NaN]);
});
