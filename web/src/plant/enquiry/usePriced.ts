/** Completes the typed answers with the suggestions and totals of the server's preview. */

import { toJson } from '@bufbuild/protobuf';
import { useQueries, type UseQueryOptions, type UseQueryResult } from '@tanstack/react-query';
import { type AnswerEnquiryRequest, AnswerEnquiryRequestSchema } from '../../gen/millpool/v1/parts_pb';
import { MONEY } from '../../lib/units';
import { enquiryService } from './api';
import type { PartForm } from './form';
import { answerable, type Part, type Question } from './parts';
import { type Context, Faults, type ReadPart, readPart } from './read';
import { hasTimes, isShared } from './steps';
import type { LotPrice } from './total';

/** With minutes, a preview has this fixed price, so that typing the real one needs no request. */
const STAND_IN_FEN = 100n;
const LEAD_DAYS_MAX = 180;

export interface Estimate {
  /** False if there was neither a price nor a suggestion to preview. The rest is then 0. */
  isPriced: boolean;
  /** Setup and machining of one piece at the plant's rates. */
  byUseFen: bigint;
  suggestedFen: bigint;
  isRough: boolean;
  /** The lot's price without the fixed price, the one-off cost and the delivery. */
  restFen: bigint;
  /** The shortest lead time that the plan can meet; 0 if it has no room. */
  planDays: number;
  suggestedDays: number;
}

export interface PricedQuantity {
  question: Question;
  preview: UseQueryResult<Estimate>;
  /** A suggestion may still change. */
  isLoading: boolean;
  /** Each as typed, or else as suggested. */
  priceText: string;
  leadText: string;
  /** 0 while it is missing or wrong. */
  leadDays: number;
  planDays?: number;
  price?: LotPrice;
  request?: AnswerEnquiryRequest;
}

export interface PricedPart {
  part: Part;
  form: PartForm;
  faults: Faults;
  /** Its blank and route are complete. */
  isReadable: boolean;
  quantities: PricedQuantity[];
}

/** One quantity of a part, as it is typed. */
interface Typed {
  question: Question;
  form: PartForm;
  read: ReadPart;
}

function requestOf({ question: { enquiry, plant }, read: { work } }: Typed): AnswerEnquiryRequest | undefined {
  return work && { ...work, enquiryId: enquiry.id, plantId: plant.plantId };
}

function previewOf(typed: Typed, fenPerPiece: bigint, isEnabled = true): UseQueryOptions<Estimate> {
  const { enquiry, plant, quantity } = typed.question;
  const work = requestOf(typed);
  const request = work && { ...work, fenPerPiece, leadDays: plant.leadDays, leadDaysConfirmed: true, preview: true };

  async function estimate({ signal }: { signal: AbortSignal }): Promise<Estimate> {
    const response = await enquiryService.answerEnquiry(request!, { signal });
    const answer = response.enquiry!.plants.find(({ plantId }) => plantId === plant.plantId)!;

    return {
      isPriced: fenPerPiece + response.suggestedFenPerPiece > 0n || hasTimes(typed.form.draft),
      byUseFen: response.byUseFenPerPiece,
      suggestedFen: response.suggestedFenPerPiece || response.byUseFenPerPiece,
      isRough: response.isPriceRough,
      restFen: answer.estimateFen - answer.deliveryFen - answer.fenPerPiece * BigInt(quantity),
      planDays: response.planLeadDays,
      suggestedDays: response.suggestedLeadDays,
    };
  }

  return {
    queryKey: ['answer-preview', enquiry.id, isEnabled, request && toJson(AnswerEnquiryRequestSchema, request)],
    queryFn: estimate,
    enabled: isEnabled && request !== undefined,
    // A suggestion must not change between reading and sending it.
    staleTime: 'static',
    gcTime: 0,
  };
}

/** The preview that does not depend on the typed price. A firm price cannot be raised, even in a preview. */
function firstPreview(typed: Typed, { terms }: Context): UseQueryOptions<Estimate> {
  if (!terms.isFixed) return previewOf(typed, 0n);

  const presentFen = typed.question.plant.fenPerPiece;
  return previewOf(typed, presentFen || (hasTimes(typed.form.draft) ? STAND_IN_FEN : 0n));
}

/** Without minutes, the plan reserves the time that the price buys, so a typed price has its own lead time. */
function leadPreview(typed: Typed, { terms, t }: Context): UseQueryOptions<Estimate> {
  const fen = new Faults(t).amount('', typed.form.texts[`price.${typed.question.quantity}`], true);
  return previewOf(typed, fen, terms.isFixed && fen > 0n && !hasTimes(typed.form.draft));
}

function priced(
  typed: Typed,
  first: UseQueryResult<Estimate>,
  atTypedPrice: UseQueryResult<Estimate>,
  { terms }: Context,
): PricedQuantity {
  const { question, form, read } = typed;
  const { quantity, plant } = question;
  const preview = first.data?.isPriced === false && atTypedPrice.isEnabled ? atTypedPrice : first;
  const estimate = [atTypedPrice.data, first.data].find((data) => data?.isPriced);

  // A present answer keeps its price and its lead time, whatever else is changed.
  const suggestedFen = plant.fenPerPiece || first.data?.suggestedFen;
  const priceText = form.texts[`price.${quantity}`] ?? (suggestedFen ? MONEY.show(Number(suggestedFen)) : '');
  const fenPerPiece = terms.isFixed ? read.faults.amount(`price.${quantity}`, priceText, true) : 0n;

  // If the server suggests no lead time, an answer with minutes can leave the date to the plan.
  const days = plant.leadDays || (estimate?.suggestedDays ?? 0);
  const leadText = form.texts[`lead.${quantity}`] ?? `${days || ''}`;
  const needsLead = days > 0 || !hasTimes(form.draft) || isShared(form.draft);
  const leadDays = read.faults.days(`lead.${quantity}`, leadText, LEAD_DAYS_MAX, needsLead);

  const { oneOffFen, remark } = read;
  const work = requestOf(typed);
  const isPriced = estimate && (fenPerPiece > 0n || !terms.isFixed);
  const partsFen = (estimate?.restFen ?? 0n) + fenPerPiece * BigInt(quantity);
  return {
    question,
    preview,
    isLoading: first.isLoading || atTypedPrice.isLoading,
    priceText,
    leadText,
    leadDays,
    planDays: estimate?.planDays,
    price: isPriced ? { quantity, partsFen, oneOffFen, isShare: isShared(form.draft) } : undefined,
    request: work && { ...work, fenPerPiece, leadDays, oneOffFen, text: remark },
  };
}

export function usePriced(parts: Part[], formOf: (part: Part) => PartForm, context: Context): PricedPart[] {
  const rows = parts.map((part) => ({ part, form: formOf(part), read: readPart(part, formOf(part), context) }));
  const all = rows.flatMap(({ part, form, read }) => answerable(part).map((question) => ({ question, form, read })));

  const previews = useQueries({ queries: all.map((typed) => firstPreview(typed, context)) });
  const leads = useQueries({ queries: all.map((typed) => leadPreview(typed, context)) });
  const quantities = all.map((typed, index) => priced(typed, previews[index]!, leads[index]!, context));

  return rows.map(({ part, form, read }) => ({
    part,
    form,
    faults: read.faults,
    isReadable: read.work !== undefined,
    quantities: quantities.filter(({ question }) => part.questions.includes(question)),
  }));
}
