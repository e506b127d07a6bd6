import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DispatchNotice } from '../../gen/millpool/v1/agent_pb';
import { MachineSchema } from '../../gen/millpool/v1/capacity_pb';
import { JobStage, TodoKind, TodoSchema } from '../../gen/millpool/v1/fulfilment_pb';
import { GetDispatchListResponseSchema } from '../../gen/millpool/v1/shopfloor_pb';
import { firstTodos, nowAndNext } from './folding';
import { isTask, queuesOf, titleOf } from './tasks';

const OFFER = create(TodoSchema, { job: { bookingId: 'offer', stage: JobStage.OFFERED, operations: [0] } });
const PROVISIONAL = { notices: [DispatchNotice.PROVISIONAL] };
const ASSUMED = { own: { isAssumed: true } };

test.each([
  [{ a: { running: true }, b: {}, c: {} }, ['a', 'b']],
  [{ a: {}, b: {}, c: { canStartNow: true } }, ['a', 'c']],
  [{ offer: {}, a: {}, b: {}, c: {} }, ['a', 'b']],
  [{ a: PROVISIONAL, b: PROVISIONAL, c: {} }, ['a', 'c']],
  [{ a: { running: true }, b: {}, c: {}, d: { paused: true } }, ['a', 'b', 'd']],
  [{ a: { ...ASSUMED, running: true }, b: ASSUMED, c: {} }, ['a', 'b']],
  [{ a: ASSUMED, b: ASSUMED, c: {} }, ['a', 'c']],
])('a queue of %j shows %j', (states, shown) => {
  const items = Object.entries(states).map(([bookingId, state], index) => ({
    ...state,
    bookingId,
    machineId: 'mill',
    startS: BigInt(100 + index),
  }));
  const list = create(GetDispatchListResponseSchema, { list: { items } });
  const [queue] = queuesOf([create(MachineSchema, { id: 'mill' })], list, [OFFER]);

  expect(nowAndNext(queue).filter(isTask).map(titleOf)).toEqual(shown);
});

test('shipments hide neither a review nor a notice', () => {
  const lines = (kind: TodoKind, ...references: string[]) =>
    references.map((reference) => create(TodoSchema, { kind, reference }));
  const todos = [
    ...lines(TodoKind.SEND, 'a', 'b', 'c'),
    ...lines(TodoKind.REVIEW_JOB, 'd', 'e'),
    ...lines(TodoKind.ACKNOWLEDGE_END, 'f', 'g', 'h'),
  ];

  expect(firstTodos(todos).map(({ reference }) => reference)).toEqual(['f', 'g', 'h', 'a', 'd']);
});
