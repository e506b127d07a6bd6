import type { BoardBar, BoardMachine, OwnOrderView } from '../../gen/millpool/v1/own_work_pb';

/** A running step, or one run of a split step. */
export interface RunningLot {
  reference: string;
  step: number;
  label: string;
  machineId: string;
  isOneRun: boolean;
  /** Reported or assumed. */
  piecesMade: number;
  eligibleMachineIds: string[];
}

export function lotOfBar(bar: BoardBar, machineId: string): RunningLot {
  const { reference, step, piecesMade, eligibleMachineIds } = bar;
  return { reference, step, label: bar.stepLabel, machineId, isOneRun: bar.run > 0, piecesMade, eligibleMachineIds };
}

export function lotOfStep({ order, steps }: OwnOrderView, step: number): RunningLot {
  const { label, machineId, piecesDone, piecesAssumed, eligibleMachineIds } = steps[step]!;
  const piecesMade = piecesDone + piecesAssumed;
  return { reference: order!.reference, step, label, machineId, isOneRun: false, piecesMade, eligibleMachineIds };
}

/** The own work that a machine is running. */
export function runningOn({ machine, bars }: BoardMachine): RunningLot | undefined {
  const bar = bars.find(({ isOwn, running }) => isOwn && running);
  return bar && lotOfBar(bar, machine!.id);
}
