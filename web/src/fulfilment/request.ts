/** From an action's form to its request. */

import { create } from '@bufbuild/protobuf';
import { OperationState } from '../gen/millpool/v1/booking_pb';
import {
  Action,
  type ActRequest,
  ActRequestSchema,
  Arranger,
  Cargo,
  type Fulfilment,
  JobStage,
  type OperationTimes,
  type PlantJob,
  Remedy,
} from '../gen/millpool/v1/fulfilment_pb';
import { DisagreementKind, type Processor } from '../gen/millpool/v1/outcome_pb';
import { parseNumber, SYMBOLS } from '../lib/number';
import { MONEY, scaled, typedFen } from '../lib/units';
import { disagreementOf, type Subject, targetOf } from './steps';
import { outsideStop } from './words';

export const SETUP_MINUTES = scaled('min', 60, SYMBOLS.minutes);
export const RUN_MINUTES = scaled('min', 60_000, SYMBOLS.minutes);
/** The API's limit for an order. The server applies any lower one. */
const PIECES_MAX = 1_000_000;

/** A dialog has only the fields of its action. */
export interface Values {
  text?: string;
  pieces?: string;
  count?: string;
  amount?: string;
  piecePrice?: string;
  award?: string;
  /** Seconds since the Unix epoch; NaN while it is incomplete. */
  sentAtS?: number;
  wantedRemedy?: Remedy;
  /** In the order of `openTimes`. */
  times?: { setup: string; run: string }[];
  jobId?: number;
  carrier?: string;
  trackingNumber?: string;
  arrangedBy?: Arranger;
  liable?: Arranger;
  processor?: Partial<Pick<Processor, 'name' | 'address' | 'contactName' | 'contactPhone'>>;
}

/** The agreed times of a job's unfinished operations. The order's may be another lot's. */
export function openTimes(job: PlantJob | undefined): OperationTimes[] {
  const finished = job?.assignments.filter(({ state }) => state === OperationState.FINISHED) ?? [];
  return job?.times.filter(({ operation }) => !finished.some((done) => done.operation === operation)) ?? [];
}

/** The jobs that made a lot. */
export function makersOf({ bookingId }: Subject, { jobs }: Fulfilment): PlantJob[] {
  return jobs.filter((job) => job.bookingId === bookingId && job.stage === JobStage.FINISHED);
}

/** The least and the most that an action's `pieces` or `count` can be. */
export function rangeOf(action: Action, subject: Subject): [min: number, max: number] {
  const { transfer, lot, job, rejection } = subject;
  const listed = rejection?.pieces ?? transfer?.pieces ?? job?.piecesArriving ?? 0;
  // Only raw material can come with spares.
  const most = transfer?.cargo === Cargo.MATERIAL ? PIECES_MAX : listed;
  switch (action) {
    case Action.SEND:
      return [1, most];
    case Action.RECEIVE:
      return [transfer?.actions.includes(Action.REPORT_NOT_RECEIVED) ? 0 : 1, most];
    case Action.REJECT_PARTS:
      return [1, (lot?.piecesThere ?? 0) + (lot?.piecesInTransit ?? 0)];
    case Action.REPORT_LOST:
      return [1, listed];
    case Action.STOP_JOB:
      return [0, listed];
    case Action.FINISH_REST:
      return [1, job?.piecesLate ?? 0];
    case Action.RULE: {
      if (disagreementOf(subject)?.kind === DisagreementKind.SENT_EARLIER) return [0, 1];

      const { supplierPieces = listed, objectorPieces = 0 } = disagreementOf(subject) ?? {};
      return [0, Math.max(supplierPieces, objectorPieces)];
    }
    default:
      return transfer ? [0, PIECES_MAX] : [1, job?.quantity ?? PIECES_MAX];
  }
}

export function initialValues(subject: Subject, fulfilment: Fulfilment, action = Action.UNSPECIFIED): Values {
  const running = subject.job?.assignments.find(({ state }) => state === OperationState.RUNNING);
  const outside = subject.transfer && outsideStop(subject.transfer);
  const { pieces = 1, carrier, trackingNumber, arrangedBy } = subject.transfer ?? {};
  const times = openTimes(subject.job).map(({ setupS, runMsPerPiece }) => ({
    setup: SETUP_MINUTES.show(setupS),
    run: RUN_MINUTES.show(runMsPerPiece),
  }));
  const counts: Partial<Record<Action, number>> = {
    [Action.STOP_JOB]: running?.piecesGood ?? 0,
    [Action.FINISH_REST]: subject.job?.piecesLate,
  };
  return {
    pieces: `${pieces}`,
    count: `${counts[action] ?? ''}`,
    amount: action === Action.CLAIM_DAMAGES ? '' : '0',
    award: '',
    wantedRemedy: Remedy.REMAKE,
    times,
    jobId: makersOf(subject, fulfilment).at(-1)?.id,
    carrier,
    trackingNumber,
    arrangedBy,
    liable: Arranger.UNSPECIFIED,
    // Until a processor is named, the stop has the contact of the company that answers for it.
    processor: outside?.processorName ? { ...outside, name: outside.processorName } : undefined,
  };
}

/** Amounts and the drawing revision are those that the dialog showed, so the server refuses any that changed since. */
export function requestOf(action: Action, subject: Subject, fulfilment: Fulfilment, values: Values): ActRequest {
  const { bookingId, job, lot } = subject;
  const amounts: Partial<Record<Action, bigint>> = {
    [Action.COUNTER]: typedFen(values.amount),
    [Action.CLAIM_DAMAGES]: typedFen(values.amount),
    [Action.APPROVE_COUNTER]: job?.counter?.extraFen,
    [Action.PAY_MORE]: lot?.standInExtraFen,
    [Action.COVER]: lot?.standInExtraFen,
  };
  const times = values.times?.map(({ setup, run }, index) => ({
    operation: openTimes(job)[index]!.operation,
    setupS: SETUP_MINUTES.read(setup),
    runMsPerPiece: RUN_MINUTES.read(run),
  }));
  const pieces = parseNumber(values.pieces ?? '0', SYMBOLS.pieces);
  const { processor } = values;
  return create(ActRequestSchema, {
    bookingId,
    // To the API, a receipt of 0 pieces would mean all of them.
    action:
      action === Action.RECEIVE && values.pieces !== undefined && pieces === 0 ? Action.REPORT_NOT_RECEIVED : action,
    subjectId: targetOf(subject).id,
    text: values.text?.trim(),
    pieces,
    count: values.count === undefined ? undefined : parseNumber(values.count, SYMBOLS.pieces),
    amountFen: amounts[action],
    fenPerPiece: typedFen(values.piecePrice),
    awardFen: values.award === undefined ? undefined : typedFen(values.award),
    sentAtS: BigInt(values.sentAtS || 0),
    wantedRemedy: values.wantedRemedy,
    times,
    drawingRevision: action === Action.ACKNOWLEDGE ? fulfilment.drawingRevisions.at(-1)?.number : 0,
    jobId: values.jobId,
    carrier: values.carrier?.trim(),
    trackingNumber: values.trackingNumber?.trim(),
    arrangedBy: values.arrangedBy,
    liable: values.liable,
    processor: processor && {
      name: processor.name?.trim(),
      address: processor.address?.trim(),
      contactName: processor.contactName?.trim(),
      contactPhone: processor.contactPhone?.trim(),
    },
  });
}

/** The request that previews a form: only what can change an amount. Undefined while a count is missing or wrong. */
export function previewOf(
  action: Action,
  subject: Subject,
  fulfilment: Fulfilment,
  values: Values | undefined,
): ActRequest | undefined {
  if (!values) return undefined;
  const { pieces, count, jobId, arrangedBy, liable, award, wantedRemedy } = values;
  const [min, max] = rangeOf(action, subject);
  const counts = [pieces, count].flatMap((text) => (text === undefined ? [] : parseNumber(text, SYMBOLS.pieces)));
  if (!counts.every((value) => Number.isInteger(value) && value >= min && value <= max)) return undefined;
  if (award !== undefined && !(MONEY.read(award) <= (disagreementOf(subject)?.claimedFen ?? 0))) return undefined;
  // Some steps are refused without a reason, which is typed last.
  return requestOf(action, subject, fulfilment, {
    pieces,
    count,
    jobId,
    arrangedBy,
    liable,
    award,
    wantedRemedy,
    text: '…',
  });
}
