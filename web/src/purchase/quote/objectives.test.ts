import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { Objective, OptionSchema } from '../../gen/millpool/v1/booking_pb';
import { cheapestOnTime, winsOf } from './objectives';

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

test('the cheapest option on time can lie between the fastest and the cheapest', () => {
  const options = [
    { promisedByS: 1n, price: { totalFen: 300n }, bestFor: [Objective.FASTEST] },
    { promisedByS: 2n, price: { totalFen: 200n } },
    { promisedByS: 3n, price: { totalFen: 100n }, bestFor: [Objective.CHEAPEST] },
  ].map((option) => create(OptionSchema, option));

  expect([0n, 2n, 3n].map((dueS) => cheapestOnTime(options, dueS))).toEqual([undefined, options[1], options[2]]);
});
