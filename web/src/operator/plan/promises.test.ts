import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { PlanSummarySchema } from '../../gen/millpool/v1/plan_pb';
import { translators } from '../../i18n';
import { promisesNote } from './promises';

test.each([
  [{}, 'Every promise is on track'],
  [{ bookingsInDoubt: 1 }, ''],
  [{ bookingsAtRisk: 3, bookingsLate: 2 }, '2 late · See the causes'],
])('%o reads "%s"', (counts, note) => {
  expect(promisesNote(create(PlanSummarySchema, counts), translators.en)).toBe(note);
});
