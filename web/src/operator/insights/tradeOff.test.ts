import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { PlanMeasuresSchema } from '../../gen/millpool/v1/results_pb';
import { translators } from '../../i18n';
import { tradeOff } from './tradeOff';

const FIRST_COME = { ordersAfterDue: 5, changeoverS: 36_000n, flowS: 720_000n, costFen: 900_000n };

test.each<[MessageInitShape<typeof PlanMeasuresSchema>, string]>([
  [{ ordersAfterDue: 1 }, ''],
  [{ changeoverS: 43_200n, ordersAfterDue: 2 }, 'For 2 h more of changeovers, late orders fall by 3.'],
  [
    { changeoverS: 43_200n, flowS: 540_000n, costFen: 800_000n },
    'For 2 h more of changeovers, the average order is ready 5 h sooner and the cost falls by 11.1%.',
  ],
  [
    { changeoverS: 43_200n, ordersAfterDue: 6, costFen: 918_000n },
    'For 2 h more of changeovers and 2% more cost, none of these figures improves.',
  ],
])('%o reads "%s"', (differences, sentence) => {
  const firstCome = create(PlanMeasuresSchema, FIRST_COME);
  const planned = Object.assign(create(PlanMeasuresSchema, FIRST_COME), differences);

  expect(tradeOff(planned, firstCome, 10, translators.en)).toBe(sentence);
});
