import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { PolicySchema } from '../../gen/millpool/v1/admin_pb';
import { translators } from '../../i18n';
import { chinaTime, scaled } from '../../lib/units';
import { entryOf, merged } from './catalogueEdit';
import { commercialGroup } from './commercialFields';
import { fulfilmentFields } from './fulfilmentFields';
import { policyGroups } from './policyFields';
import { policyOf, rebased, textsOf } from './policyForm';

const fields = [commercialGroup(translators.en), ...policyGroups(translators.en)].flatMap((group) => group.fields);
const policy = create(PolicySchema, {
  freezeS: 7201,
  leadS: 1800,
  historyKeepS: 61,
  shiftS: 4320,
  dayStartS: 57_600,
  tardinessFenPerMinute: 57n,
  transport: { baseS: 1800, sPerKm: 91, fenPerKm: 351n },
  gridFactors: [{ region: 'CN-CQ', year: 2022, mgPerKwh: 522_701, source: 'MEE' }],
  revision: 9n,
});

test('an unedited policy comes back exactly', () => {
  expect(policyOf(policy, textsOf(policy, fields), fields)).toEqual(policy);
});

test('fields that the form does not show are preserved', () => {
  const shown = fields.filter(({ path }) => path === 'lead_s');
  const texts = { ...textsOf(policy, shown), numbers: { lead_s: '45' } };
  expect(policyOf(policy, texts, shown)).toEqual({ ...policy, leadS: 2700 });
});

test('numbers may be full-width, and anything else is refused', () => {
  const yuan = scaled('yuan', 100);
  expect(['３．５', '1,200', '0.07'].map(yuan.read)).toEqual([350, 120_000, 7]);
  expect(['', '-1', '1e3', '3,5', 'ten'].map(yuan.read)).toEqual(Array(5).fill(NaN));
  expect(scaled('', 1).read('1.5')).toBeNaN();
});

test('the start of the day is in China time', () => {
  const { show, read } = chinaTime(translators.en);
  expect([show(57_600), show(0), read('0：00'), read('24:00')]).toEqual(['00:00', '08:00', 57_600, NaN]);
});

test("a conflict keeps both people's policy edits", () => {
  const texts = (lead: string, freeze: string) => ({ numbers: { lead, freeze }, factors: [], limits: [] });
  expect(rebased(texts('1', '1'), texts('2', '1'), texts('3', '3'))).toEqual(texts('2', '3'));
});

test("a conflict keeps both people's alias edits", () => {
  const entry = (aliases: string, group = '') => entryOf({ id: 'x', aliases, group });
  expect(merged(entry('a, b, c'), entry('b，c、mine'), entry('a\nb\ntheirs', 'g'))).toEqual(
    entry('b, mine, theirs', 'g'),
  );
});

test('commercial rules are set, and turned off by sending them empty', () => {
  const off = textsOf(policy, fields);
  const numbers = { ...off.numbers, 'commercial.terms.vat_bp': '13', 'commercial.utc_offset_s': '0' };
  const on = policyOf(policy, { ...off, numbers, limits: [{ buyer: 'acme', limit: '5万' }] }, fields);
  expect(on.commercial).toMatchObject({
    terms: { vatBp: 1300 },
    utcOffsetS: 0,
    creditLimits: [{ buyerId: 'acme', limitFen: 5_000_000n }],
  });
  expect(policyOf(on, textsOf(on, fields), fields)).toEqual(on);
  expect(policyOf(on, off, fields).commercial).toMatchObject({
    terms: { vatBp: 0 },
    utcOffsetS: 28_800,
    creditLimits: [],
  });
});

test("a conflict keeps both people's credit limits", () => {
  const texts = (limits: Record<string, string>) => ({
    numbers: {},
    factors: [],
    limits: Object.entries(limits).map(([buyer, limit]) => ({ buyer, limit })),
  });
  expect(rebased(texts({ a: '1', b: '1' }), texts({ a: '1', c: '2' }), texts({ a: '3', b: '1', d: '3' }))).toEqual(
    texts({ a: '3', d: '3', c: '2' }),
  );
});

test('the overtime limit stays absent until edited, and is turned off explicitly', () => {
  const rules = fulfilmentFields(translators.en);
  const absent = create(PolicySchema, { fulfilment: { enabled: true } });
  const texts = textsOf(absent, rules);
  expect(policyOf(absent, texts, rules)).toEqual(absent);
  const on = create(PolicySchema, { fulfilment: { enabled: true, overtimeLimitFen: 50_000 } });
  expect(policyOf(on, texts, rules).fulfilment!.overtimeLimitFen).toBe(0);
});
