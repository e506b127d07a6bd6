import { expect, test } from 'vitest';
import { localPath } from './paths';

test('a sign-in leads only to this site', () => {
  expect(localPath('/orders/b000001?x=1')).toBe('/orders/b000001?x=1');
  for (const next of [
    null,
    '',
    'orders',
    'https://example.com',
    '//example.com',
    '/\\example.com',
    '/\t/example.com',
  ]) {
    expect(localPath(next)).toBe('/');
  }
});
