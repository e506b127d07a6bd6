/** Between typed rows and the API's. What was typed travels in `form`, so that unfinished input comes back as it was. */

import { create, fromJsonString, toJsonString } from '@bufbuild/protobuf';
import { Objective, OptionSchema, type Order, OrderSchema } from '../../gen/millpool/v1/booking_pb';
import { type Purchase, type PurchaseRow, PurchaseRowSchema } from '../../gen/millpool/v1/purchase_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { translators } from '../../i18n';
import { type Draft, draftOf, machineStep } from '../../orders/form/draft';
import { isSame } from './merge';
import { type Alliance, readRow } from './reading';
import { comparedOf, type Content, newRow, type Row, type RowSeed } from './row';

const FORM_VERSION = 1;

interface Form {
  version: number;
  row: RowSeed;
  /** `checksumOf` what it was read as. */
  checksum: number;
}

/** The draft of an order that may lack its route and blank. A plant's answer is not carried over. */
export function openDraftOf(order: Order): Draft {
  const draft = draftOf(order);
  return {
    ...draft,
    reference: '',
    line: '',
    massKg: draft.massKg || null,
    steps: order.route.length > 0 ? draft.steps : [...draft.steps, machineStep()],
    options: { ...draft.options, answer: undefined, slot: undefined },
  };
}

/** Changes when another client edits the order and leaves the form. It skips what the server fills in or respells. */
function checksumOf(order: Order, quantities: number[]): number {
  const { quantity, material, dueS, releaseS, deadlineS, budgetFen, massG, size, supplies, details } = order;
  const values = [
    [quantity, material, dueS, releaseS, deadlineS, budgetFen, massG, order.excludedPlants],
    [size?.xMm, size?.yMm, size?.zMm, !!supplies?.material, !!supplies?.delivery, details?.note],
    details?.drawings.map(({ sha256 }) => sha256),
    order.route.map((step) => [step.setupS, step.runMsPerPiece || step.runSPerPiece * 1000, step.runSPerLot]),
    quantities.filter((other) => other !== quantity).sort((a, b) => a - b),
  ];
  return [...values.join()].reduce((sum, letter) => (Math.imul(sum, 31) + letter.codePointAt(0)!) | 0, 0);
}

/** Undefined if the form is outdated, or another client's. */
function typedRowOf({ id, form, quantities }: PurchaseRow, order: Order): Row | undefined {
  try {
    const { version, row, checksum } = JSON.parse(form) as Form;
    if (version !== FORM_VERSION || checksum !== checksumOf(order, quantities)) return undefined;

    const typed = newRow(id, row);
    // Throws if the form is damaged.
    readRow(typed, { materials: [] }, translators.en);
    return typed;
  } catch {
    return undefined;
  }
}

function rowOf(stored: PurchaseRow): Row {
  const order = stored.order ?? create(OrderSchema);
  const typed = typedRowOf(stored, order) ?? {
    key: `${stored.id}`,
    draft: openDraftOf(order),
    compared: comparedOf(stored.quantities, order.quantity),
    suggestsRoute: order.route.length > 0,
  };

  return newRow(stored.id, {
    ...typed,
    timesSource: stored.timesSource || TimesSource.BUYER,
    objective: stored.objective || Objective.CHEAPEST,
    option: stored.chosenOption ? toJsonString(OptionSchema, stored.chosenOption) : '',
    plantId: stored.chosenPlantId,
  });
}

export function contentOf({ number, note, rows }: Purchase): Content {
  return { number, note, rows: rows.map(rowOf) };
}

/** An unchanged row is sent back as it is stored, because any change to its order can close its enquiries. */
export function storedRowOf(row: Row, alliance: Alliance, before?: PurchaseRow): PurchaseRow {
  if (before && isSame(rowOf(before), row)) return { ...before, enquiries: [] };

  const { id, timesSource, objective, option, plantId, ...typed } = row;
  const { asTyped: order, quantities } = readRow(row, alliance, translators.en);
  const form: Form = { version: FORM_VERSION, row: typed, checksum: checksumOf(order, quantities) };
  return create(PurchaseRowSchema, {
    id,
    order,
    quantities,
    timesSource,
    objective,
    chosenOption: option ? fromJsonString(OptionSchema, option, { ignoreUnknownFields: true }) : undefined,
    chosenPlantId: plantId,
    form: JSON.stringify(form),
  });
}
