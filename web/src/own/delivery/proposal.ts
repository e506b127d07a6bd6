import { create } from '@bufbuild/protobuf';
import { type OwnOrder, type OwnOvertime, OwnOvertimeSchema, OwnPriority } from '../../gen/millpool/v1/own_order_pb';
import { OwnOrderViewSchema, type OwnSoonerDelivery } from '../../gen/millpool/v1/own_work_pb';
import { NEW_ORDER, type OrderValues, valuesOf } from '../form/values';

export interface Proposal {
  values: OrderValues;
  overtime: OwnOvertime[];
}

/** An estimated order, ready for the order form. */
export function proposalOf(tried: OwnOrder, zone: string, sooner?: OwnSoonerDelivery): Proposal {
  const dueS = sooner?.completesAtS ?? tried.dueS;
  const priority = sooner?.delays?.total ? OwnPriority.HIGH : tried.priority || OwnPriority.NORMAL;
  const order = { ...tried, reference: '', dueS, priority };
  const view = create(OwnOrderViewSchema, { order, steps: order.steps.map(() => ({})) });

  return {
    // It is due at the end of that day, because the exact minute may be missed by the time that the form is saved.
    values: { ...valuesOf(view, zone), dueTime: NEW_ORDER.dueTime },
    overtime: (sooner?.overtime ?? []).map(({ machineId, window }) =>
      create(OwnOvertimeSchema, { plantId: order.plantId, machine: machineId, window }),
    ),
  };
}
