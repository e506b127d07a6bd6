import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DisturbanceCause, DisturbanceKind } from '../gen/millpool/v1/booking_pb';
import { LastDisturbanceSchema } from '../gen/millpool/v1/plan_pb';
import { translators } from '../i18n';
import { disturbanceName, effectOf, outcomeOf } from './words';

test('a declined job is not called a withdrawn offer', () => {
  const name = (cause: DisturbanceCause) =>
    disturbanceName({ kind: DisturbanceKind.OFFER_WITHDRAWN, cause }, translators.en);

  expect(name(DisturbanceCause.JOB_DECLINED)).toBe('Job not accepted');
  expect(name(DisturbanceCause.UNSPECIFIED)).toBe('Machine time withdrawn');
});

test('a disturbance says what moved and what was saved, without zeros', () => {
  const steps = [{}, { wasAtRisk: true }, { wasAtRisk: true, isAtRisk: true }];
  const last = create(LastDisturbanceSchema, { steps, promisesSaved: 1, promisesAtRisk: 1 });

  expect(effectOf(last, translators.en)).toBe('3 operations moved · 1 promise saved · 1 promise still at risk');
  expect(last.steps.map((step) => outcomeOf(step, translators.en))).toEqual([
    'On time',
    'On time again',
    'Still at risk',
  ]);
});
