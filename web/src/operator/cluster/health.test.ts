import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { GetStatusResponseSchema } from '../../gen/millpool/v1/admin_pb';
import { translators } from '../../i18n';
import { lagOf, verdictOf } from './health';

function status(nodeId: bigint, matched: bigint[]) {
  const nodes = matched.map((matchedIndex, index) => ({ id: BigInt(index + 1), voter: true, matchedIndex }));
  return create(GetStatusResponseSchema, { header: { nodeId }, leaderId: 1n, lastLogIndex: 500n, nodes });
}

test('the leader reports a node that is far behind', () => {
  const seen = status(1n, [500n, 498n, 20n]);
  expect(seen.nodes.map((node) => lagOf(node, seen))).toEqual([0, 2, 480]);
  expect(verdictOf(seen, true, translators.en).type).toBe('warning');
});

test('a follower does not mistake unknown indices for lag', () => {
  const seen = status(2n, [0n, 0n, 0n]);
  expect(lagOf(seen.nodes[2], seen)).toBeUndefined();
  expect(verdictOf(seen, true, translators.en).type).toBe('success');
});

test('a leader without a majority is not healthy', () => {
  expect(verdictOf(status(1n, [500n, 500n, 500n]), false, translators.en).type).toBe('error');
});
