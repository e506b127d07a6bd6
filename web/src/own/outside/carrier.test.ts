import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OwnOrderViewSchema } from '../../gen/millpool/v1/own_work_pb';
import { isCarrier } from './carrier';

test('a carrier is known by its flag, until it gets a time', () => {
  const steps = [{ name: '调质', isCarrier: true }, { name: '调质 →' }, { isCarrier: true, cycleMs: 1000 }];
  const view = create(OwnOrderViewSchema, { order: { steps }, steps: steps.map(() => ({ outside: {} })) });
  expect(steps.map((_, index) => isCarrier(view, index))).toEqual([true, false, false]);
});
