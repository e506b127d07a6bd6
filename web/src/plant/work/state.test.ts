import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { DispatchItemSchema } from '../../gen/millpool/v1/agent_pb';
import type { Translate } from '../../i18n';
import { stateOf } from './state';

const NOW = 1000;
const WEEK_S = 7n * 86_400n;
const t = ((english: string) => english) as Translate;

test.each([
  ['7 days late', { canStartNow: true, lateS: WEEK_S }, 0n],
  ['Due to start', { canStartNow: true }, 0n],
  ['Can start now', { lateS: WEEK_S }, 1001n],
  ['7 days late', { lateS: WEEK_S }, 999n],
  ['Past its planned end', { running: true }, 0n],
  ['Paused, 2 of 8 made', { paused: true, piecesMade: 2, pieces: 8, lateS: WEEK_S }, 0n],
  ['Not reported as finished', { paused: true, overtaken: true }, 0n],
  ['Running', { running: true }, 1001n],
])('work whose planned time has passed is %s (%#)', (state, fields, finishByS) => {
  const item = create(DispatchItemSchema, { startS: 100n, endS: 200n, frozen: true, ...fields });

  expect(stateOf({ item, job: undefined, finishByS }, false, NOW, t)?.[1]).toBe(state);
});
