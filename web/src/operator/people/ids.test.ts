import { expect, test } from 'vitest';
import { suggestId } from './ids';

test.each([
  ['重庆嘉陵精密机械有限公司', 'cqjljmjx'],
  ['南岸医疗器械', 'naylqx'],
  ['Müller Tools Co., Ltd.', 'muller-tools'],
  ['ＡＢＣ　１２３', 'abc-123'],
  ['<>', ''],
])('%s becomes "%s"', (name, id) => expect(suggestId(name, [])).toBe(id));

test('a suggestion is free and within the limit', () => {
  expect(suggestId('Acme', ['acme', 'acme-2'])).toBe('acme-3');
  expect(suggestId('long '.repeat(30), [])).toMatch(/^[a-z-]{1,40}$/);
});
