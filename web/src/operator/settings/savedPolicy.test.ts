import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { PolicySchema } from '../../gen/millpool/v1/admin_pb';
import { readPolicy, writePolicy } from './savedPolicy';

test('settings that were off are restored as off, and the others as saved', () => {
  const text = writePolicy(create(PolicySchema, { fulfilment: { enabled: true, reviewS: 7200 } }));

  for (const file of [text, `{"header": {}, "policy": ${text}}`])
    expect(readPolicy(file)).toMatchObject({
      commercial: { creditLimitFen: 0n },
      operatorsNeedTotp: false,
      fulfilment: { enabled: true, reviewS: 7200, overtimeLimitFen: 0 },
    });
});

test('a restored file never asks to turn the rules off', () => {
  const { fairOutcomes, adaptiveReserves } = readPolicy(
    '{"revision": 1, "fulfilment": {"enabled": true}}',
  )!.fulfilment!;

  expect([fairOutcomes, adaptiveReserves]).toEqual([undefined, undefined]);
  expect(readPolicy('{"revision": 1}')!.fulfilment).toBeUndefined();
});

test.each(['', '{}', '[]', 'null', '7', '{"revision": 1, "machines": []}'])('"%s" is no saved policy', (text) => {
  expect(readPolicy(text)).toBeUndefined();
});
