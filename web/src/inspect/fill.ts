/** Turns findings into the order form's fields. */

import { parseNumber } from '../lib/number';
import { type Draft, type MachineStep, machineStep, type Step } from '../orders/form/draft';
import { decimalOf } from '../orders/form/units';
import type { Model, Program } from './findings';

export const ALLOWANCE_MM = 2;

/** Stock in whole millimetres. The form works out its mass. */
export function stockOf(model: Model, shape: Draft['shape'], allowanceMm: number): Partial<Draft> {
  // A hundredth of a millimetre is noise, and must not cost a whole one.
  const edge = (mm: number): string => `${Math.max(1, Math.ceil(mm + 2 * allowanceMm - 0.01))}`;
  const [length, width, height] = model.box_mm.map(edge);
  return shape === 'round'
    ? { shape, diameter: edge(model.bar.diameter_mm), length: edge(model.bar.length_mm), massKg: null }
    : { shape, length, width, height, massKg: null };
}

/** The time to quote for a piece, rounded up to 0.05 min. A ratio from finished work already includes loading. */
export function pieceS(program: Program, loadingS: number, ratio?: number): number {
  const { cycle_low_s: low, cycle_s: likely, cycle_high_s: high } = program;
  // Loading inflates the ratio of short programs and vanishes in that of long ones, so the result is bounded.
  const seconds = ratio ? Math.min(Math.max(likely * ratio, low + loadingS), 1.5 * high + loadingS) : high + loadingS;
  return 3 * Math.ceil(seconds / 3);
}

const isBlank = (step: Step): boolean => step.kind === 'machine' && !step.runMin && !step.lotMin && !step.program;

/** Whether the buyer has typed no machining time yet. */
export const hasNoTimes = (steps: Step[]): boolean => steps.every((step) => step.kind !== 'machine' || isBlank(step));

export const stepOf = (steps: Step[], name: string): number =>
  steps.findIndex((step) => step.kind === 'machine' && step.program?.name === name);

const classOf = ({ machine, axes }: Program): string =>
  machine === 'lathe' ? 'lathe' : axes >= 5 ? 'five-axis' : 'mill';

/** A step keeps a class that the buyer may have chosen, unless the program now needs another kind of machine. */
function classFor(before: MachineStep, program: Program): string {
  const [had, needed] = [before.className, classOf(program)];
  if (!['mill', 'lathe'].includes(had)) return had;
  if (!before.program || (had === 'mill' && needed === 'five-axis')) return needed;
  return program.incomplete || before.axes === `${program.axes}` ? had : needed;
}

function travelFor(before: MachineStep, program: Program): { xMm: number; yMm: number; zMm: number } {
  const least = program.incomplete ? before.program?.travel : undefined;
  // An implausible travel would rule out every machine.
  const travel = program.travel_implausible ? [] : program.travel_mm;
  const [x = 0, y = 0, z = 0] = travel.map((mm) => Math.min(Math.ceil(mm), 100_000));
  return { xMm: Math.max(x, least?.xMm ?? 0), yMm: Math.max(y, least?.yMm ?? 0), zMm: Math.max(z, least?.zMm ?? 0) };
}

/**
 * The route with a program in its own step, else in a blank one, else in a new one. An incomplete estimate sets no time, and can only
 * raise the step's requirements.
 */
export function withProgram(steps: Step[], name: string, program: Program, seconds: number): Step[] {
  const classes = ['mill', classOf(program), program.machine === 'mill' && 'five-axis'];
  const isFree = (step: Step): boolean => isBlank(step) && classes.includes((step as MachineStep).className);
  const at = [stepOf(steps, name), steps.findIndex(isFree), steps.length].find((index) => index >= 0)!;
  const before = (steps[at] as MachineStep | undefined) ?? machineStep();
  const keepsAxes = program.incomplete && (!program.axes || parseNumber(before.axes.replace('轴', '')) > program.axes);
  const cycleMs = program.incomplete ? 0 : Math.min(Math.round(program.cycle_s * 1000), 2 ** 32 - 1);
  const step: MachineStep = {
    ...before,
    className: classFor(before, program),
    axes: keepsAxes ? before.axes : `${program.axes}`,
    runMin: program.incomplete ? before.runMin : decimalOf(seconds, 60),
    program: { name, cycleMs, travel: travelFor(before, program) },
  };
  return [...steps.slice(0, at), step, ...steps.slice(at + 1)];
}
