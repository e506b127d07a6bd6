import { expect, test } from 'vitest';
import { hoursByUse } from './measures';

test('the uses of lent time add up to it', () => {
  const hours = hoursByUse({ plannedBusyS: 28_800n, busyS: 18_000n, productionS: 12_600n, setupS: 3600n });
  expect(hours).toEqual([3.5, 1, 0.5, 3]);
});
