import { expect, test } from 'vitest';
import { inCapitals } from './money';

test.each([
  [0n, '零元整'],
  [5n, '伍分'],
  [1000n, '壹拾元整'],
  [32_504n, '叁佰贰拾伍元零肆分'],
  [140_950n, '壹仟肆佰零玖元伍角'],
  [600_714n, '陆仟零柒元壹角肆分'],
  [10_700_053n, '壹拾万柒仟元伍角叁分'],
  [10_000_000_100n, '壹亿零壹元整'],
  [10_010_001_000n, '壹亿零壹拾万零壹拾元整'],
  [-1250n, '负壹拾贰元伍角'],
])('%s fen is %s', (fen, capitals) => {
  expect(inCapitals(fen)).toBe(capitals);
});
