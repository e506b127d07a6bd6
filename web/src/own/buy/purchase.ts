/** What the form for buying an own order holds. */

import { create } from '@bufbuild/protobuf';
import {
  type BoardMachine,
  type OwnOrderView,
  type OwnPurchase,
  OwnPurchaseSchema,
  OwnStepStatus,
} from '../../gen/millpool/v1/own_work_pb';
import { UNITS } from '../form/units';

export const NEW_STOCK = { material: '', x: '', y: '', z: '', mass: '', delivery: '4' };

export type StockValues = typeof NEW_STOCK;

export interface PurchaseValues extends StockValues {
  fromStep: number;
  /** 0 or absent for all to the end. */
  stepCount?: number;
  /** By step; undefined where no eligible machine has a class. */
  classes: (string | undefined)[];
}

/** The step after the last one that has started; the route's length if nothing is left to buy. */
export function firstToBuy({ steps }: OwnOrderView): number {
  // An order has at most one booking.
  if (steps.some(({ status }) => status === OwnStepStatus.BOUGHT)) return steps.length;
  return steps.findLastIndex(({ status }) => status !== OwnStepStatus.WAITING) + 1;
}

export function initialValues(view: OwnOrderView, machines: BoardMachine[], stock = NEW_STOCK): PurchaseValues {
  const classOf = new Map(machines.map(({ machine, className }) => [machine?.id, className]));
  const classes = view.steps.map((step) =>
    [step.machineId, ...step.eligibleMachineIds].map((id) => classOf.get(id)).find(Boolean),
  );
  return {
    ...stock,
    fromStep: firstToBuy(view),
    stepCount: 0,
    classes,
    material: view.order!.material || stock.material,
  };
}

export function purchaseOf(reference: string, values: PurchaseValues): OwnPurchase {
  const { mm, kg, hours } = UNITS;
  return create(OwnPurchaseSchema, {
    reference,
    fromStep: values.fromStep,
    stepCount: values.stepCount,
    material: values.material.trim(),
    size: { xMm: mm.read(values.x), yMm: mm.read(values.y), zMm: mm.read(values.z) },
    massG: BigInt(kg.read(values.mass)),
    classNames: values.classes.map((name) => name ?? ''),
    deliveryS: hours.read(values.delivery),
  });
}
