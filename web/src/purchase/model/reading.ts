/** From a typed row to its order. */

import type { Operation, Order } from '../../gen/millpool/v1/booking_pb';
import type { CatalogueEntry } from '../../gen/millpool/v1/catalogue_pb';
import type { Translate } from '../../i18n';
import { parseNumber } from '../../lib/number';
import { OPERATION } from '../../orders/form/bindings';
import { type Draft, withDefaults } from '../../orders/form/draft';
import { readDraft, type Reading, readQuantities } from '../../orders/form/read';
import { edgesOf } from '../../orders/stock';
import { operationsOf, type Row } from './row';

/** What reading depends on. */
export interface Alliance {
  materials: CatalogueEntry[];
  /** The supplies that a purchase starts with. */
  offered?: Draft['supplies'];
}

export interface RowReading extends Reading {
  quantities: number[];
  hasTimes: boolean;
  /** It has what plants need for an answer. */
  isAskable: boolean;
}

/** The labels have both languages, because the buyer and the plant may read different ones. */
function noteOf({ draft, requirements }: Row): string {
  const stated = Object.entries({
    '表面处理 Finish': requirements.finish,
    '粗糙度 Roughness': requirements.roughness,
    '螺纹 Threads': requirements.threads,
    '公差 Tolerance': requirements.tolerance,
  }).filter(([, text]) => text.trim());
  return [...stated.map(([label, text]) => `${label}: ${text.trim()}`), draft.note].join('\n');
}

/** The last operation must hold a tolerance in millimetres, unless the route states its own. */
function stepsOf({ draft, requirements: { tolerance } }: Row): Draft['steps'] {
  const { min, max, symbols } = OPERATION.toleranceMm.range;
  const mm = parseNumber(tolerance, symbols);
  const operations = operationsOf(draft);
  if (!(mm >= min && mm <= max) || operations.some(({ toleranceMm }) => toleranceMm)) return draft.steps;

  return draft.steps.map((step) => (step === operations.at(-1) ? { ...step, toleranceMm: tolerance } : step));
}

export function hasTime({ runSPerPiece, runMsPerPiece, runSPerLot }: Operation): boolean {
  return runSPerPiece + runMsPerPiece + runSPerLot > 0;
}

function withoutTimes(order: Order, keepsRoute: boolean): Order {
  const none = { setupS: 0, runSPerPiece: 0, runMsPerPiece: 0, runSPerLot: 0 };
  if (keepsRoute) return { ...order, route: order.route.map((operation) => ({ ...operation, ...none })) };
  return { ...order, route: [], options: order.options && { ...order.options, programs: [] } };
}

function withoutSize(order: Order): Order {
  return { ...order, size: undefined, details: order.details && { ...order.details, diameterMm: 0 } };
}

/** `asTyped` leaves out a size and times that are incomplete. */
export function readRow(row: Row, { materials }: Alliance, t: Translate): RowReading {
  const draft = withDefaults({ ...row.draft, note: noteOf(row), steps: stepsOf(row) });
  const reading = readDraft(draft, materials, t);
  const compared = readQuantities(row.compared, t);
  const errors = { ...reading.errors, ...compared.errors };

  const hasTimes = reading.asTyped.route.every(hasTime);
  const sized = edgesOf(reading.asTyped).every(Boolean) ? reading.asTyped : withoutSize(reading.asTyped);
  const lacking = reading.missing.filter((name) => /^(material|quantity|due)/.test(name));

  return {
    order: reading.order,
    asTyped: hasTimes ? sized : withoutTimes(sized, row.suggestsRoute),
    missing: hasTimes ? reading.missing : lacking,
    errors,
    quantities: [...new Set(compared.quantities)].filter((quantity) => quantity !== sized.quantity),
    hasTimes,
    isAskable: lacking.length + Object.keys(errors).length === 0,
  };
}
