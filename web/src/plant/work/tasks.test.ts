import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DispatchNotice } from '../../gen/millpool/v1/agent_pb';
import { MachineSchema } from '../../gen/millpool/v1/capacity_pb';
import { GetDispatchListResponseSchema } from '../../gen/millpool/v1/shopfloor_pb';
import { isProvisional, isTask, pauseOf, queuesOf, taskToStart, titleOf } from './tasks';

test('a queue has overtaken work first, and changeovers at their time', () => {
  const item = (bookingId: string, startS: bigint) => ({ machineId: 'busy', bookingId, startS });
  const response = create(GetDispatchListResponseSchema, {
    list: {
      items: [item('b1', 100n), { ...item('b2', 200n), running: true }, item('b3', 900n)],
      overtaken: [{ ...item('b4', 150n), overtaken: true }],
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

test('an own step that pauses for pool work overtakes nothing, and is not overtaken', () => {
  const running = { machineId: 'mill', running: true, startS: 1n, endS: 9n };
  const own = { ...running, bookingId: 'w1', own: { reference: 'MO-1' } };
  for (const items of [
    [own, { ...running, bookingId: 'b1' }],
    [{ ...running, bookingId: 'b1' }, own],
  ]) {
    const [queue] = queuesOf(
      [create(MachineSchema, { id: 'mill' })],
      create(GetDispatchListResponseSchema, { list: { items } }),
    );
    expect(queue.entries.filter(isTask).map((task) => task.item.overtaken || titleOf(task))).toEqual(['b1', 'MO-1']);
    expect(queue.entries.filter(isTask).map((task) => pauseOf(task, queue)?.item.bookingId)).toEqual([undefined, 'b1']);
  }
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
