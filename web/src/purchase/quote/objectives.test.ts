import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { Objective, OptionSchema } from '../../gen/millpool/v1/booking_pb';
import { winsOf } from './objectives';

test('an option with estimated carbon is not the greenest', () => {
  const wins = (isEstimated: boolean) =>
    winsOf(
      create(OptionSchema, {
        bestFor: [Objective.GREENEST],
        carbon: { totalG: 5n, gridFactors: ['CN-CQ/2022'], isEstimated },
      }),
    );
  expect([wins(false), wins(true)]).toEqual([[Objective.GREENEST], []]);
});
