import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { GetPlanResponseSchema } from '../../gen/millpool/v1/plan_pb';
import { buildModel, loadsOf } from './model';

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

function rowsOf(plant: string): string[] {
  const data = { plan, atRisk: new Set<string>(), held: new Set<string>() };
  const names = { plant: String, machine: String, machineClass: String };

  return buildModel(data, { plant, machineClass: '', booking: '' }, names, loadsOf(plan)).rows.map(({ name }) => name);
}

test('busy machines come first, and an unlent one shows only with its plant', () => {
  expect(rowsOf('')).toEqual(['b', 'mill', 'grinder', 'a', 'lathe']);
  expect(rowsOf('a')).toEqual(['a', 'lathe', 'saw']);
});
