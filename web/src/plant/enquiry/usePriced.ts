/** Prices the typed answers through the server's preview. */

import { toJson } from '@bufbuild/protobuf';
import { useQueries, type UseQueryOptions, type UseQueryResult } from '@tanstack/react-query';
import { type AnswerEnquiryRequest, AnswerEnquiryRequestSchema } from '../../gen/millpool/v1/parts_pb';
import { MONEY } from '../../lib/units';
import { enquiryService } from './api';
import type { PartForm } from './form';
import { answerable, type Part, type Question } from './parts';
import { type Context, type Faults, type ReadPart, readPart } from './read';

/** A preview has this fixed price, so that typing the real one needs no request. */
const STAND_IN_FEN = 100n;

interface Estimate {
  /** Setup and machining of one piece at the plant's rates. */
  byUseFen: bigint;
  /** The lot's price without the fixed price, the one-off cost and the delivery. */
  restFen: bigint;
}

export interface PricedQuantity {
  quantity: number;
  preview: UseQueryResult<Estimate>;
  /** As typed, or else as suggested. */
  priceText: string;
  totalFen?: bigint;
  request?: AnswerEnquiryRequest;
}

export interface PricedPart {
  part: Part;
  form: PartForm;
  faults: Faults;
  quantities: PricedQuantity[];
}

function requestOf(
  { work }: ReadPart,
  { enquiry, plant }: Question,
  fenPerPiece: bigint,
): AnswerEnquiryRequest | undefined {
  return work && { ...work, enquiryId: enquiry.id, plantId: plant.plantId, fenPerPiece };
}

function previewOf(read: ReadPart, question: Question, isFixed: boolean): UseQueryOptions<Estimate> {
  // A firm price cannot be raised, even in a preview.
  const { fenPerPiece } = question.plant;
  const lowestFen = fenPerPiece > 0n && fenPerPiece < STAND_IN_FEN ? fenPerPiece : STAND_IN_FEN;
  const standInFen = isFixed ? lowestFen : 0n;
  const request = requestOf(read, question, standInFen);

  async function estimate({ signal }: { signal: AbortSignal }): Promise<Estimate> {
    const { enquiry, byUseFenPerPiece } = await enquiryService.answerEnquiry(
      { ...request!, preview: true },
      { signal },
    );
    const { estimateFen, deliveryFen } = enquiry!.plants.find(({ plantId }) => plantId === question.plant.plantId)!;
    return { byUseFen: byUseFenPerPiece, restFen: estimateFen - deliveryFen - standInFen * BigInt(question.quantity) };
  }

  return {
    queryKey: ['answer-preview', question.enquiry.id, request && toJson(AnswerEnquiryRequestSchema, request)],
    queryFn: estimate,
    enabled: request !== undefined,
    // A suggestion must not change between reading and sending it.
    staleTime: 'static',
    gcTime: 0,
  };
}

export function usePriced(parts: Part[], formOf: (part: Part) => PartForm, context: Context): PricedPart[] {
  const { isFixed } = context.terms;
  const rows = parts.map((part) => ({ part, form: formOf(part), read: readPart(part, formOf(part), context) }));
  const questions = parts.flatMap(answerable);
  const previews = useQueries({
    queries: rows.flatMap(({ part, read }) => answerable(part).map((question) => previewOf(read, question, isFixed))),
  });

  function priced(question: Question, form: PartForm, read: ReadPart): PricedQuantity {
    const { quantity } = question;
    const preview = previews[questions.indexOf(question)]!;
    const suggestion = preview.data ? MONEY.show(Number(preview.data.byUseFen)) : '';
    const priceText = form.texts[`price.${quantity}`] ?? suggestion;

    const fen = isFixed ? read.faults.amount(`price.${quantity}`, priceText, true) : 0n;
    const request = requestOf(read, question, fen);
    return {
      quantity,
      preview,
      priceText,
      totalFen: preview.data && preview.data.restFen + fen * BigInt(quantity) + read.oneOffFen,
      request: request && { ...request, oneOffFen: read.oneOffFen, text: read.remark },
    };
  }

  return rows.map(({ part, form, read }) => ({
    part,
    form,
    faults: read.faults,
    quantities: answerable(part).map((question) => priced(question, form, read)),
  }));
}
