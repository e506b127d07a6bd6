import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OperationState } from '../gen/millpool/v1/booking_pb';
import {
  Action,
  ActionSchema,
  Cargo,
  FulfilmentSchema,
  PartTransferSchema,
  TodoKind,
  TodoKindSchema,
  TodoSchema,
} from '../gen/millpool/v1/fulfilment_pb';
import { translators } from '../i18n';
import { initialValues, previewOf, requestOf } from './request';
import { stepOf } from './steps';
import { answersTo, choicesOf, choicesOn, deadlineOf, headingOf } from './todos';

const fulfilment = create(FulfilmentSchema, {
  order: { route: [{}, { runSPerPiece: 480 }, { runSPerPiece: 480 }] },
  jobs: [
    {
      id: 3,
      times: [{}, { operation: 1, setupS: 1001, runMsPerPiece: 7001 }, { operation: 2, setupS: 1800 }],
      assignments: [{ state: OperationState.FINISHED }, { operation: 1 }, { operation: 2 }],
    },
  ],
});
const subject = { bookingId: 'b000001', job: fulfilment.jobs[0] };

test('a counter starts from its own lot’s times, and keeps unedited ones exactly', () => {
  const { times } = initialValues(subject, fulfilment);
  times[1].run = '７.５分钟';
  expect(requestOf(Action.COUNTER, subject, fulfilment, { times, amount: '120元' })).toMatchObject({
    subjectId: 3,
    amountFen: 12_000n,
    times: [
      { operation: 1, setupS: 1001, runMsPerPiece: 7001 },
      { operation: 2, setupS: 1800, runMsPerPiece: 450_000 },
    ],
  });
});

test('a start offers its job’s actions, not those of the leg that follows', () => {
  const job = { id: 3, actions: [Action.REPORT_MATERIAL_MISSING, Action.MESSAGE] };
  const todo = create(TodoSchema, {
    kind: TodoKind.START,
    subjectId: 3,
    job,
    transfer: { id: 4, actions: [Action.SEND] },
  });
  expect(answersTo(todo)).toEqual([Action.REPORT_MATERIAL_MISSING]);
});

const leg = (cargo: Cargo, actions: Action[] = []) => ({
  bookingId: 'b000001',
  transfer: create(PartTransferSchema, { id: 4, cargo, pieces: 10, actions }),
});

test('a receipt of no pieces is never sent as 0, which means all', () => {
  const arriving = leg(Cargo.WORKPIECES, [Action.RECEIVE, Action.REPORT_NOT_RECEIVED]);
  expect(requestOf(Action.RECEIVE, arriving, fulfilment, { pieces: '０件' }).action).toBe(Action.REPORT_NOT_RECEIVED);
  expect(requestOf(Action.RECEIVE, arriving, fulfilment, { pieces: '1' })).toMatchObject({
    action: Action.RECEIVE,
    pieces: 1,
  });
  expect(
    previewOf(Action.RECEIVE, leg(Cargo.WORKPIECES, [Action.RECEIVE]), fulfilment, { pieces: '0' }),
  ).toBeUndefined();
});

test('a count of 0 is sent, and a missing count is not', () => {
  expect(requestOf(Action.CORRECT_COUNT, leg(Cargo.PARTS), fulfilment, { count: '0' }).count).toBe(0);
  expect(requestOf(Action.STOP_JOB, subject, fulfilment, { text: '停机' }).count).toBeUndefined();
});

test.each(['', 'ten', '1.5', '-1', '11'])('a wrong count of parts, "%s", is not previewed', (pieces) => {
  expect(previewOf(Action.SEND, leg(Cargo.PARTS), fulfilment, { pieces })).toBeUndefined();
});

test('material can be sent in part or with spares', () => {
  for (const pieces of [4, 12])
    expect(previewOf(Action.SEND, leg(Cargo.MATERIAL), fulfilment, { pieces: `${pieces}` })).toMatchObject({ pieces });
});

test('rare actions are in the menu, unless they answer the line or an open disagreement', () => {
  const job = { id: 3, actions: [Action.DECLINE_JOB, Action.STOP_JOB] };
  const line = (kind: TodoKind) => create(TodoSchema, { kind, subjectId: 3, job });
  expect(choicesOn(line(TodoKind.FINISH))).toEqual({ actions: [], more: [Action.STOP_JOB] });
  expect(choicesOn(line(TodoKind.DECIDE_STOP))).toEqual({ actions: [Action.STOP_JOB], more: [] });
  const ruled = (settledAtS: bigint) => {
    const transfer = create(PartTransferSchema, { actions: [Action.RULE], disagreement: { settledAtS } });
    return choicesOf({ bookingId: 'b000001', transfer });
  };
  expect(ruled(0n)).toEqual({ actions: [Action.RULE], more: [] });
  expect(ruled(1n)).toEqual({ actions: [], more: [Action.RULE] });
});

test('an objection to a rejection is ruled on or conceded from its line', () => {
  const line = (...actions: Action[]) =>
    create(TodoSchema, {
      kind: TodoKind.RESOLVE_DISPUTE,
      subjectId: 5,
      rejection: { id: 5, actions, disagreement: {} },
    });
  expect(choicesOn(line(Action.RULE))).toEqual({ actions: [Action.RULE], more: [] });
  expect(choicesOn(line(Action.CREDIT, Action.CONCEDE))).toEqual({ actions: [Action.CONCEDE], more: [Action.CREDIT] });
});

test('a stop that the buyer has asked for says what silence does', () => {
  const todo = create(TodoSchema, { kind: TodoKind.DECIDE_STOP, dueS: 1n });
  expect(headingOf(todo, translators.en)).toContain('state your finished pieces');
  expect(deadlineOf(todo, '13:00', translators.en)).toBe('After 13:00, the last progress report counts');
});

test.each(Object.values(translators))('every action and kind of line is named', (t) => {
  const unnamed = ActionSchema.values.map(({ number }) => number).filter((action) => !stepOf(action, t));
  expect(unnamed).toEqual([Action.UNSPECIFIED, Action.OPEN_DRAWING]);
  const headings = TodoKindSchema.values.map(({ number: kind }) => headingOf(create(TodoSchema, { kind }), t));
  expect(new Set(headings).size).toBe(headings.length);
});
