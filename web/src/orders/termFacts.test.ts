import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { CommercialTermsSchema } from '../gen/millpool/v1/terms_pb';
import { translators } from '../i18n';
import { formatFor } from '../lib/format';
import { termFacts } from './termFacts';

const texts = (terms: object) =>
  termFacts(create(CommercialTermsSchema, terms), translators.en, formatFor(translators.en)).map(([, text]) => text);

test('a term without a rate is not shown', () => {
  expect(texts({ cancellationWindowS: 3600, lateCreditMaxBp: 1000 })).toEqual([]);
});

test('rates keep every basis point, and a limit of 0 is no limit', () => {
  expect(texts({ lateCreditBpPerDay: 5 })).toEqual([
    '0.05% of the charges is credited for each started day, up to 100%.',
  ]);
  expect(texts({ cancellationFeeBp: 2000 })[0]).toContain('20% of the price of the cancelled operations');
  expect(texts({ cancellationFeeBp: 2000, cancellationWindowS: 172_800 })[0]).toContain('start within 48 h');
});
