/** Outside steps as rows of the board. */

import { type Bar, type Row, spanOf } from '../../gantt/model';
import { OwnOutsideStatus } from '../../gen/millpool/v1/own_order_pb';
import type { OwnOutsideView } from '../../gen/millpool/v1/own_work_pb';
import { joined } from '../../lib/text';

export function outsideKey({ reference, step }: OwnOutsideView): string {
  return `outside/${step}/${reference}`;
}

/** A vendor has several lots at once, so it gets as many lanes as keep them apart. */
function lanesOf(steps: OwnOutsideView[]): OwnOutsideView[][] {
  const { compare } = new Intl.Collator('zh', { numeric: true });
  const planned = steps.filter(({ window }) => window);
  planned.sort((a, b) => compare(a.name, b.name) || Number(a.window!.startS - b.window!.startS));

  const lanes: OwnOutsideView[][] = [];
  for (const step of planned) {
    const free = lanes.find((lane) => lane[0]!.name === step.name && lane.at(-1)!.window!.endS <= step.window!.startS);
    if (free) free.push(step);
    else lanes.push([step]);
  }
  return lanes;
}

function barOf(step: OwnOutsideView, row: number, orderId = `outside/${step.reference}`): Bar {
  const state = step.status === OwnOutsideStatus.RETURNED ? 'finished' : 'outside';
  return {
    ...spanOf(step.window),
    key: outsideKey(step),
    row,
    state: step.isOverdue ? 'atRisk' : state,
    bookingId: orderId,
    // Between the step that it follows and the next one.
    operation: step.step + 1.5,
    subLot: 0,
    changeoverS: 0,
    labels: [joined(step.reference, step.part), step.reference],
    isTentative: step.isAssumed && step.status !== OwnOutsideStatus.OPEN,
  };
}

/** `orderIds` gives the id for a reference, so that an outside step is highlighted with the rest of its order. */
export function vendorRows(
  steps: OwnOutsideView[],
  firstRow: number,
  detail: string,
  orderIds: Map<string, string>,
): Row[] {
  return lanesOf(steps).map((lane, index) => ({
    name: lane[0]!.name,
    detail,
    plantName: '',
    machines: 0,
    open: [{ start: 0, end: Infinity }],
    changeovers: [],
    bars: lane.map((step) => barOf(step, firstRow + index, orderIds.get(step.reference))),
  }));
}
