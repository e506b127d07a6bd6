import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OwnOutsideStatus } from '../../gen/millpool/v1/own_order_pb';
import { BoardMachineSchema, OwnOrderViewSchema, OwnStepStatus } from '../../gen/millpool/v1/own_work_pb';
import { suggest } from './suggest';

function kindsFor(wait: string, { status = OwnStepStatus.WAITING, down = false } = {}) {
  const outside = { status: wait === 'own-wait-outside' ? OwnOutsideStatus.SENT : OwnOutsideStatus.RETURNED };
  const view = create(OwnOrderViewSchema, {
    order: { reference: 'A' },
    steps: [
      { status: OwnStepStatus.DONE, outside },
      { status, machineId: 'm' },
    ],
    delays: [
      {
        reference: 'A',
        step: 1,
        typedText: { id: 'own-delay', args: [{ name: 'what', value: { case: 'message', value: { id: wait } } }] },
      },
    ],
  });
  const row = create(BoardMachineSchema, {
    machine: { id: 'm' },
    down,
    bars: [{ reference: 'B', isOwn: true, running: true }],
  });
  return suggest(view, [row]).map(({ kind }) => kind);
}

test('the remedies fit what the order waits for', () => {
  expect(kindsFor('own-wait-outside')).toEqual(['outside']);
  expect(kindsFor('own-wait-pin')).toEqual(['unpin']);
  expect(kindsFor('own-wait-machine')).toEqual(['priority', 'machine', 'interruptOther', 'overtime', 'buy']);
});

test('a lot on a broken machine can move, and overtime does not help it', () => {
  expect(kindsFor('', { status: OwnStepStatus.RUNNING, down: true })).toEqual(['standIn', 'moveRest', 'buy']);
});
