import { expect, test } from 'vitest';
import { machineStep } from '../orders/form/draft';
import { pieceS, stockOf, withProgram } from './fill';
import type { Model, Program } from './findings';

const program = {
  machine: 'lathe',
  cycle_low_s: 90,
  cycle_s: 100,
  cycle_high_s: 119,
  axes: 2,
  travel_mm: [20.2, 0, 80],
} as Program;

test('stock has the allowance on each side', () => {
  const model = { box_mm: [100.001, 40.2, 40], bar: { diameter_mm: 41, length_mm: 100 } } as Model;
  expect(stockOf(model, 'block', 2)).toMatchObject({ length: '104', width: '45', height: '44', massKg: null });
  expect(stockOf(model, 'round', 0.5)).toMatchObject({ diameter: '42', length: '101' });
});

test('the quoted time is the top of the range with loading, until finished work calibrates it', () => {
  expect([undefined, 1.31, 0.2, 9].map((ratio) => pieceS(program, 30, ratio))).toEqual([150, 132, 120, 210]);
});

test('a program takes a blank step, keeps it, and overwrites nothing typed', () => {
  const typed = [machineStep({ runMin: '7' }), machineStep({ className: 'grinder' })];
  const steps = withProgram([...typed, machineStep()], 'O1', program, 150);
  const travel = { xMm: 21, yMm: 0, zMm: 80 };
  expect(steps).toMatchObject([
    ...typed,
    { className: 'lathe', axes: '2', runMin: '2.5', program: { cycleMs: 100_000, travel } },
  ]);
  expect(withProgram(steps, 'O1', program, 180)).toMatchObject([...typed, { runMin: '3' }]);
  expect(withProgram(steps, 'O2', { ...program, incomplete: true }, 180)[3]).toMatchObject({
    runMin: '',
    program: { cycleMs: 0 },
  });
});

test('an incomplete estimate only raises requirements', () => {
  const partial: Program = { ...program, machine: 'mill', axes: 3, incomplete: true };
  const typed = { className: 'five-axis', axes: '5轴' };
  expect(withProgram([machineStep(typed)], 'O1', partial, 60)).toMatchObject([typed]);
  const steps = withProgram([machineStep()], 'O1', partial, 60);
  expect(withProgram(steps, 'O1', { ...partial, axes: 5, travel_mm: [5, 9, 5] }, 60)).toMatchObject([
    { className: 'five-axis', axes: '5', program: { travel: { xMm: 21, yMm: 9, zMm: 80 } } },
  ]);
  expect(withProgram(steps, 'O1', { ...partial, travel_mm: [9000, 0, 0], travel_implausible: true }, 60)).toEqual(
    steps,
  );
});
