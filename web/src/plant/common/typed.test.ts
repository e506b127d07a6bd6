import { expect, test } from 'vitest';
import { idOf, numberOf, scaled } from './typed';

test('numbers may be full-width or grouped', () => {
  expect(['１２０', '０。５', ' 1,200 ', '-3.5', '.5'].map(numberOf)).toEqual([120, 0.5, 1200, -3.5, 0.5]);
});

test.each(['', '1,5', '12件', '1e3', '0x10'])('"%s" is no number', (text) => {
  expect(numberOf(text)).toBeNaN();
});

test('scaling leaves no binary fraction', () => {
  expect([scaled('1.15', 100), scaled('0.007', 1000)]).toEqual([115, 7]);
});

test('ids are stored in lower case with dashes', () => {
  expect(idOf(' ＦＸ_01 ')).toBe('fx-01');
});
