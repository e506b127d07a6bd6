import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { OperationState } from '../../gen/millpool/v1/booking_pb';
import { MachineSchema, MachineState } from '../../gen/millpool/v1/capacity_pb';
import { GetPlanResponseSchema } from '../../gen/millpool/v1/plan_pb';
import { buildModel, loadsOf, type Outages, outagesOf } from './model';

const open = [{ startS: 0n, endS: 900n }];
const plan = create(GetPlanResponseSchema, {
  rows: [
    { plantId: 'a', machineId: 'lathe', open },
    { plantId: 'a', machineId: 'saw' },
    { plantId: 'b', machineId: 'grinder', open },
    { plantId: 'b', machineId: 'mill', open },
  ],
  entries: [
    { machineId: 'lathe', assignment: { endS: 60n } },
    { machineId: 'mill', assignment: { endS: 600n } },
  ],
});

function modelOf(plant: string, shown = plan, outages: Outages = new Map()) {
  const data = { plan: shown, fromS: 0, atRisk: new Set<string>(), held: new Set<string>() };
  const names = { plant: String, machine: String, machineClass: String };

  return buildModel(data, { plant, machineClass: '', booking: '' }, names, loadsOf(shown, 0), outages);
}

const rowsOf = (plant: string) => modelOf(plant).rows.map(({ name }) => name);

test('busy machines come first, and an unlent one shows only with its plant', () => {
  expect(rowsOf('')).toEqual(['b', 'mill', 'grinder', 'a', 'lathe']);
  expect(rowsOf('a')).toEqual(['a', 'lathe', 'saw']);
});

test('a bar is named by its part, its reference or its id, and pauses while its machine is closed', () => {
  const named = create(GetPlanResponseSchema, {
    rows: [{ machineId: 'mill', open: [...open, { startS: 2000n, endS: 3000n }] }],
    entries: ['b1', 'b2', 'b3'].map((bookingId) => ({ machineId: 'mill', bookingId, assignment: { endS: 2100n } })),
    labels: [
      { bookingId: 'b1', part: '输入轴 127-01', reference: 'PO-7' },
      { bookingId: 'b2', reference: 'P-8' },
    ],
  });

  const [withPart, withReference, withNeither] = modelOf('', named).bars;

  expect(withPart.labels).toEqual(['输入轴 127-01 · PO-7', '输入轴 127-01', '输入轴…', '输入…']);
  expect([withReference.labels[0], withNeither.labels[0]]).toEqual(['P-8', 'b3']);
  expect(withPart.pauses).toEqual([{ start: 900, end: 2000 }]);
});

test('the rest of a paused operation is not drawn as running', () => {
  const entries = [0n, 50n].map((pausedAtS) => ({
    machineId: 'mill',
    assignment: { state: OperationState.RUNNING, pausedAtS },
  }));
  const { bars } = modelOf('', create(GetPlanResponseSchema, { rows: [{ machineId: 'mill', open }], entries }));

  expect(bars.map(({ state }) => state)).toEqual(['running', 'paused']);
});

test('a broken machine is marked until its repair, or until now if that is overdue', () => {
  const broken = { down: true, state: MachineState.MAINTENANCE, stateSinceS: 100n };
  const machines = [
    create(MachineSchema, { id: 'mill', ...broken, downUntilS: 800n }),
    create(MachineSchema, { id: 'grinder', ...broken, downUntilS: 200n }),
    create(MachineSchema, { id: 'lathe' }),
  ];

  const marked = modelOf('', plan, outagesOf(machines, 300)).rows.filter(({ outage }) => outage);

  expect(marked.map(({ name, outage }) => [name, outage])).toEqual([
    ['mill', { start: 100, end: 800 }],
    ['grinder', { start: 100, end: 300 }],
  ]);
});

test('work that runs over the end of a shift is not a pause', () => {
  const entries = [{ machineId: 'mill', assignment: { endS: 1000n } }];
  const overrun = create(GetPlanResponseSchema, { rows: [{ machineId: 'mill', open }], entries });

  expect(modelOf('', overrun).bars[0].pauses).toEqual([]);
});
