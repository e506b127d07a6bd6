import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { MachineSchema } from '../../gen/millpool/v1/capacity_pb';
import { MachineClass } from '../../gen/millpool/v1/common_pb';
import { machineOf, NEW_MACHINE, valuesOf } from './machineValues';

const stored = create(MachineSchema, {
  id: 'edm-1',
  plantId: 'hall',
  name: '线切割',
  class: MachineClass.OTHER,
  className: 'wire-edm',
  axes: 4,
  envelope: { xMm: 400, yMm: 300, zMm: 250 },
  massMaxG: 12_345n,
  toleranceUm: 7,
  materials: ['steel'],
  setupFamilies: ['F1', 'F2'],
  changeovers: [{ from: 'F1', to: 'F2', seconds: 300 }],
  initialFamily: 'F2',
  changeoverDefaultS: 900,
  rateFenPerHour: 11_515n,
  setupRateFenPerHour: 0n,
  speedPermille: 1255,
  power: { idleW: 1, setupW: 1100, cuttingW: 9070 },
});

test('saving an untouched form changes nothing', () => {
  expect(machineOf(valuesOf(stored), 'hall', stored)).toEqual(stored);
});

test('a removed family takes its changeovers with it', () => {
  const machine = machineOf({ ...valuesOf(stored), setupFamilies: ['F1'] }, 'hall', stored);
  expect([machine.changeovers, machine.initialFamily]).toEqual([[], '']);
});

test('an empty setup rate is the rate', () => {
  const machine = machineOf({ ...NEW_MACHINE, x: '1', y: '1', z: '1', rate: '１２０．５' }, 'hall');
  expect([machine.rateFenPerHour, machine.setupRateFenPerHour]).toEqual([12_050n, 12_050n]);
});

test('a lathe has a diameter and a length, unless it was stored with three edges', () => {
  const lathe = machineOf({ ...NEW_MACHINE, className: 'lathe', diameter: '320', length: '750', rate: '90' }, 'hall');
  expect(lathe.envelope).toMatchObject({ xMm: 320, yMm: 320, zMm: 750 });
  expect(machineOf(valuesOf(lathe), 'hall', lathe)).toEqual(lathe);

  const withEdges = { ...stored, className: 'lathe' };
  expect(machineOf(valuesOf(withEdges), 'hall', withEdges).envelope).toEqual(stored.envelope);
});
