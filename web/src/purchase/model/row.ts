/** A purchase as it is typed. It is plain JSON, so that it can be stored. */

import { newRequestId } from '../../api/useWrite';
import { Objective } from '../../gen/millpool/v1/booking_pb';
import { TimesSource } from '../../gen/millpool/v1/quotation_pb';
import { hasNoTimes } from '../../inspect/fill';
import { type Draft, emptyDraft, type MachineStep } from '../../orders/form/draft';

export const ROWS_MAX = 20;

export type Requirements = Record<'finish' | 'roughness' | 'threads' | 'tolerance', string>;

export interface Row {
  /** Tells apart rows to which two colleagues gave the same id. */
  key: string;
  id: number;
  draft: Draft;
  requirements: Requirements;
  /** Three further quantities to compare; each may be empty. */
  compared: string[];
  timesSource: TimesSource;
  objective: Objective;
  /** The chosen card's option as JSON; may be empty. */
  option: string;
  /** The plant whose answer was chosen; may be empty. */
  plantId: string;
  /** Whether steps without times limit which plants are asked. */
  suggestsRoute: boolean;
  isSolid: boolean;
  /** The hash of the model that has had its chance to fill in the blank. */
  measured: string;
}

export interface Content {
  number: string;
  note: string;
  rows: Row[];
}

export type RowSeed = Partial<Omit<Row, 'id'>>;

export function newRow(id: number, seed: RowSeed = {}): Row {
  return {
    key: newRequestId(),
    requirements: { finish: '', roughness: '', threads: '', tolerance: '' },
    compared: ['', '', ''],
    timesSource: TimesSource.BUYER,
    objective: Objective.CHEAPEST,
    option: '',
    plantId: '',
    suggestsRoute: false,
    isSolid: true,
    measured: '',
    ...seed,
    id,
    draft: { ...emptyDraft(), ...seed.draft },
  };
}

export function comparedOf(quantities: number[], chosen: number): string[] {
  const others = quantities.filter((quantity) => quantity !== chosen);
  return [0, 1, 2].map((index) => `${others[index] ?? ''}`);
}

export function isUntouched({ draft, requirements }: Row): boolean {
  const { part, material, quantity, length, note } = draft;
  const texts = [part, material, quantity, length, note, ...Object.values(requirements)];
  return !texts.some(Boolean) && draft.drawings.length === 0 && hasNoTimes(draft.steps);
}

/** A further part. Those of one purchase mostly share their date and supplies. */
export function draftAfter(last: Row | undefined, offered: Draft['supplies'] = {}): Draft {
  if (!last) return { ...emptyDraft(), supplies: offered };

  const { due, supplies, options } = last.draft;
  return { ...emptyDraft(), due, supplies, options: { handover: options.handover } };
}

/** A basket's line was named by its reference, which in a purchase is the number. The name moves to the part or its note. */
export function withoutReference({ reference, ...draft }: Draft): Draft {
  const part = draft.part || reference;
  const note = [part !== reference && reference, draft.note].filter(Boolean).join('\n');
  return { ...draft, reference: '', part, note };
}

export function operationsOf({ steps }: Draft): MachineStep[] {
  return steps.filter((step) => step.kind === 'machine');
}

function timesOf(draft: Draft): string {
  return JSON.stringify(operationsOf(draft).map(({ runMin, lotMin }) => [runMin, lotMin]));
}

export function hasProgramTimes(draft: Draft): boolean {
  return operationsOf(draft).every(({ program }) => program?.cycleMs);
}

/** Reading a program replaces its step's `program`, and typing does not. */
function sourceAfter(row: Row, draft: Draft): TimesSource {
  if (timesOf(draft) === timesOf(row.draft)) return row.timesSource;

  const known = operationsOf(row.draft).map(({ program }) => program);
  const wasRead = operationsOf(draft).some(({ program }) => !known.includes(program));
  return wasRead && hasProgramTimes(draft) ? TimesSource.NC_PROGRAM : TimesSource.BUYER;
}

/** Fields that leave the chosen card valid. */
const UNPRICED = ['part', 'partRevision', 'note', 'contactName', 'contactPhone', 'address'];

export function withDraft(row: Row, changes: Partial<Draft>): Row {
  const draft = { ...row.draft, ...changes };
  return {
    ...row,
    draft,
    timesSource: sourceAfter(row, draft),
    option: Object.keys(changes).every((name) => UNPRICED.includes(name)) ? row.option : '',
    suggestsRoute: row.suggestsRoute || changes.steps !== undefined,
  };
}
