import { expect, test } from 'vitest';
import { positionText } from '../lib/position';
import { pastedPosition } from './position';

test.each([
  ['29.563, 106.551', '29.563, 106.551'],
  ['１０６．５５１，29.563', '29.563, 106.551'],
  ['87.6,43.8', '43.8, 87.6'],
  ['经度：106.551 纬度：29.563', '29.563, 106.551'],
  ['29.563°N, 106.551°E', '29.563, 106.551'],
  ['北纬29°33′36″ 东经106°30′', '29.56, 106.5'],
  ['https://map.example/marker?position=106.551%2C29.563&name=1', '29.563, 106.551'],
  ['-33.9, 18.4', '-33.9, 18.4'],
  ['33.9°S 18.4°E', ''],
  ['https://map.example/a1b2', ''],
  ['工业园 8 号 2 栋', ''],
  ['106.5, 129.5', ''],
  ['29.5', ''],
  ['', ''],
])('“%s” is the position “%s”', (text, expected) => {
  expect(positionText(pastedPosition(text))).toBe(expected);
});
