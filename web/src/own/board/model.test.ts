import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { GetPlanningBoardResponseSchema } from '../../gen/millpool/v1/own_work_pb';
import { buildModel } from './model';

const DETAILS = { ofMachine: () => '', ofVendor: '', unnamed: '' };

function modelOf(reportsProgress: boolean) {
  const own = { isOwn: true, eligibleMachineIds: ['ten', 'gone', 'two'] };
  const bars = [{ ...own, id: 'w1', running: true }, { ...own, id: 'w2', late: true }, { id: 'b1' }, {}, {}].map(
    (bar, index) => ({ ...bar, window: { startS: BigInt(index), endS: BigInt(index + 1) } }),
  );
  const machines = [{ machine: { id: 'ten', name: 'Mill 10' }, bars }, { machine: { id: 'two', name: 'Mill 2' } }];
  return buildModel(create(GetPlanningBoardResponseSchema, { machines, plant: { reportsProgress } }), DETAILS);
}

test('rows are in natural order, and every bar has its own key', () => {
  const { machineIds, bars, sources } = modelOf(true);
  expect([machineIds, sources.size]).toEqual([['two', 'ten'], 5]);
  expect(bars.map(({ state }) => state)).toEqual(['running', 'atRisk', 'pool', 'pool', 'pool']);
  expect(bars.map(({ isTentative }) => isTentative)).toEqual([false, false, false, true, true]);
});

test('only own steps move, and a running one only if its start is assumed', () => {
  expect(modelOf(true).bars.map(({ targets }) => targets)).toEqual([[], [0, 1], [], [], []]);
  expect(modelOf(false).bars[0].targets).toEqual([0, 1]);
});

test('an own step that pauses does not cover the pool work', () => {
  const bar = (id: string, startS: bigint, endS: bigint) => ({ id, isOwn: id === 'w1', window: { startS, endS } });
  const machines = [{ machine: {}, bars: [bar('w1', 1n, 9n), bar('b1', 2n, 4n), bar('b2', 4n, 6n)] }];
  const { bars, sources } = buildModel(create(GetPlanningBoardResponseSchema, { machines }), DETAILS);
  expect(bars.map(({ bookingId, start, end }) => `${bookingId} ${start}-${end}`)).toEqual([
    'w1 1-2',
    'b1 2-4',
    'b2 4-6',
    'w1 6-9',
  ]);
  expect(sources.size).toBe(4);
});

test('each run of a split step has a key that outlasts a move, and overtime is on its machine’s row', () => {
  const window = { startS: 1n, endS: 2n };
  const machines = [2, 1].map((run) => ({
    machine: { id: `m${run}` },
    bars: [{ id: 'w1', isOwn: true, run, window }],
  }));
  const board = create(GetPlanningBoardResponseSchema, { machines, overtime: [{ machine: 'm1', window }] });

  const { bars, rows } = buildModel(board, DETAILS);

  expect(bars.map(({ key }) => key)).toEqual(['w1/0/2', 'w1/0/1']);
  expect(rows.map(({ overtime }) => overtime)).toEqual([[], [{ start: 1, end: 2 }]]);
});

const between = (start: number, end: number) => ({ startS: BigInt(start), endS: BigInt(end) });
const running = { isOwn: true, running: true, isAssumed: true, window: between(1, 9) };
const shop = create(GetPlanningBoardResponseSchema, {
  window: between(0, 24),
  machines: [
    {
      machine: { id: 'lathe', name: 'Lathe' },
      working: [between(0, 3), between(6, 12)],
      bars: [
        { ...running, id: 'w1', reference: '60144', eligibleMachineIds: ['lathe'] },
        { isOwn: true, id: 'w2', reference: '60200', window: between(9, 12) },
      ],
    },
    { machine: { id: 'mill', name: 'Mill' }, down: true, bars: [{ ...running, id: 'w3' }] },
  ],
  outsideSteps: [
    { name: 'Plater', reference: '60144', window: between(9, 20) },
    { name: 'Plater', reference: 'A', window: between(0, 9), isOverdue: true },
    { name: 'Plater', reference: 'B', window: between(2, 5) },
    { name: 'Plater', reference: 'unplanned' },
  ],
});

test('a bar shows its pauses and its whole reference, and can move to any machine', () => {
  const [first, second, broken] = buildModel(shop, DETAILS).bars;

  expect(first).toMatchObject({ state: 'assumed', pauses: [{ start: 3, end: 6 }], targets: [0, 1], eligible: [0] });
  expect(first.labels.at(-1)).toBe('60144');
  expect(second.pauses).toEqual([]);
  expect(broken.state).toBe('stopped');
});

test('a vendor’s lots do not cover each other', () => {
  const lanes = buildModel(shop, DETAILS).rows.slice(2);
  expect(lanes.map(({ bars }) => bars.map(({ labels, state }) => `${labels[0]} ${state}`))).toEqual([
    ['A atRisk', '60144 outside'],
    ['B outside'],
  ]);
});

test('a search keeps the rows of an order, and a filter keeps its machines', () => {
  const found = buildModel(shop, DETAILS, { search: '６０１４４', machineIds: [] });
  expect(found.rows.map(({ name }) => name)).toEqual(['Lathe', 'Plater']);
  expect(found.bars.filter(({ isFaded }) => !isFaded).map(({ bookingId }) => bookingId)).toEqual(['w1', 'w1']);

  expect(buildModel(shop, DETAILS, { search: '', machineIds: ['mill'] }).rows).toMatchObject([{ name: 'Mill' }]);
});
