import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { StatementPartSchema } from '../../gen/millpool/v1/billing_pb';
import { titleOf } from './words';

test.each([
  ['PO-2702', '轴套', 'PO-2702 · 轴套'],
  ['PO-2702 轴套', '轴套', 'PO-2702 轴套'],
  ['PO-2702', '27', 'PO-2702 · 27'],
])('a line of %s names %s once', (reference, part, title) => {
  expect(titleOf(create(StatementPartSchema, { reference, part }))).toBe(title);
});
