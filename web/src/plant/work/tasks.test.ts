import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DispatchNotice } from '../../gen/millpool/v1/agent_pb';
import { MachineSchema } from '../../gen/millpool/v1/capacity_pb';
import { TodoSchema } from '../../gen/millpool/v1/fulfilment_pb';
import { GetDispatchListResponseSchema } from '../../gen/millpool/v1/shopfloor_pb';
import {
  isProvisional,
  isTask,
  pauseOf,
  type Queue,
  queuesOf,
  runningTask,
  taskOf,
  taskToStart,
  titleOf,
} from './tasks';

function queueOf(...fields: object[]): Queue {
  const items = fields.map((item) => ({ machineId: 'mill', ...item }));
  const response = create(GetDispatchListResponseSchema, { list: { items } });
  return queuesOf([create(MachineSchema, { id: 'mill' })], response)[0];
}

test('a queue has overtaken work first, and changeovers at their time', () => {
  const item = (bookingId: string, startS: bigint) => ({ machineId: 'busy', bookingId, startS });
  const response = create(GetDispatchListResponseSchema, {
    list: {
      items: [item('b1', 100n), { ...item('b2', 200n), running: true }, item('b3', 900n)],
      overtaken: [{ ...item('b4', 150n), overtaken: true, paused: true }],
      changeovers: [{ machineId: 'busy', window: { startS: 800n, endS: 900n } }],
    },
    jobs: [{ bookingId: 'b3', order: { reference: 'PO-3' } }],
  });
  const machines = [{ id: 'idle' }, { id: 'busy' }, { id: 'down', down: true }].map((of) => create(MachineSchema, of));
  const queues = queuesOf(machines, response);
  expect(queues.map(({ machine }) => machine.id)).toEqual(['busy', 'down', 'idle']);
  const titles = queues[0].entries.map((entry) => (isTask(entry) ? titleOf(entry) : 'changeover'));
  expect(titles).toEqual(['b4', 'b2', 'b1', 'changeover', 'PO-3']);
});

test('an own step is told of the pool work that interrupts it, until it is paused', () => {
  const own = { bookingId: 'w1', own: { reference: 'MO-1' }, startS: 3n, endS: 9n };
  const pool = { bookingId: 'b1', startS: 5n, endS: 7n };
  const pauses = (queue: Queue) =>
    queue.entries.filter(isTask).map((task) => [titleOf(task), pauseOf(task, queue)?.item.bookingId]);

  const before = queueOf({ ...own, running: true }, pool);
  expect(pauses(before)).toEqual([
    ['MO-1', 'b1'],
    ['b1', undefined],
  ]);

  const after = queueOf({ ...own, paused: true }, { ...pool, running: true });
  expect(pauses(after)).toEqual([
    ['b1', undefined],
    ['MO-1', undefined],
  ]);
  expect(titleOf(runningTask(after)!)).toBe('b1');
});

test('pool work is not offered before an own step whose progress is assumed', () => {
  const own = { bookingId: 'w1', own: { reference: 'MO-1', isAssumed: true }, startS: 3n };
  const pool = { bookingId: 'b1', startS: 5n };
  expect(titleOf(taskToStart(queueOf(own, pool))!)).toBe('MO-1');

  const begun = queueOf({ ...own, running: true }, pool);
  expect([titleOf(taskToStart(begun)!), runningTask(begun)]).toEqual(['b1', undefined]);
});

test('a to-do line knows that its operation is paused, and its count', () => {
  const assignments = [{ piecesGood: 8 }, { operation: 1, piecesGood: 2, pausedAtS: 100n }];
  const { item } = taskOf(create(TodoSchema, { operation: 1, job: { assignments } }));

  expect(item).toMatchObject({ paused: true, piecesMade: 2 });
});

test('a ready own step starts before provisional work that is planned earlier', () => {
  const items = [
    { machineId: 'mill', bookingId: 'b1', startS: 100n, notices: [DispatchNotice.PROVISIONAL] },
    { machineId: 'mill', bookingId: 'w1', startS: 200n, canStartNow: true, own: { reference: 'MO-1' } },
  ];
  const jobs = [{ bookingId: 'b1', order: { details: { part: 'Flange' } } }];
  const response = create(GetDispatchListResponseSchema, { list: { items }, jobs });
  const [queue] = queuesOf([create(MachineSchema, { id: 'mill' })], response);

  expect(queue.entries.filter(isTask).filter(isProvisional).map(titleOf)).toEqual(['Flange']);
  expect(titleOf(taskToStart(queue)!)).toBe('MO-1');
});
