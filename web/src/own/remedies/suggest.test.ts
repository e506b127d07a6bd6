import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OwnOutsideStatus } from '../../gen/millpool/v1/own_order_pb';
import { BoardMachineSchema, OwnDelayKind, OwnOrderViewSchema, OwnStepStatus } from '../../gen/millpool/v1/own_work_pb';
import { suggest } from './suggest';

function kindsFor(wait: OwnDelayKind, { status = OwnStepStatus.WAITING, down = false } = {}) {
  const outside = { status: wait === OwnDelayKind.OUTSIDE ? OwnOutsideStatus.SENT : OwnOutsideStatus.RETURNED };
  const view = create(OwnOrderViewSchema, {
    order: { reference: 'A' },
    steps: [
      { status: OwnStepStatus.DONE, outside },
      { status, machineId: 'm' },
    ],
    delays: [{ reference: 'A', step: 1, kind: wait }],
  });
  const row = create(BoardMachineSchema, {
    machine: { id: 'm' },
    down,
    bars: [{ reference: 'B', isOwn: true, running: true }],
  });
  return suggest(view, [row]).map(({ kind }) => kind);
}

test('the remedies fit what the order waits for', () => {
  expect(kindsFor(OwnDelayKind.OUTSIDE)).toEqual(['outside']);
  expect(kindsFor(OwnDelayKind.PIN)).toEqual(['unpin']);
  expect(kindsFor(OwnDelayKind.MACHINE)).toEqual(['priority', 'machine', 'interruptOther', 'overtime', 'buy']);
});

test('a lot on a broken machine can move, and overtime does not help it', () => {
  expect(kindsFor(OwnDelayKind.WORK, { status: OwnStepStatus.RUNNING, down: true })).toEqual([
    'standIn',
    'moveRest',
    'buy',
  ]);
});
