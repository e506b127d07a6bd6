/** An enquiry's records as the parts that one plant is asked about. */

import { groupedBy } from '../../fulfilment/enquiryGroups';
import type { Order } from '../../gen/millpool/v1/booking_pb';
import { type AnswerDraft, type AskedPlant, type Enquiry, EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import { partName } from '../../parts/name';

/** One quantity of a part, with the plant's answer. */
export interface Question {
  enquiry: Enquiry;
  plant: AskedPlant;
  quantity: number;
}

export interface Part {
  /** Its first record, through which its files are read. A part that is asked about again gets another. */
  id: string;
  name: string;
  order: Order;
  /** By quantity. */
  questions: Question[];
}

/** A client of the API may use one line for different parts, which must not share an answer. */
function lineOf({ enquiry: { id, order } }: Question): string {
  return order?.details?.line ? `${order.details.line} ${order.details.part}` : id;
}

/** A part that the buyer changed has closed records beside its current ones. */
function currentOf(questions: Question[]): Question[] {
  const live = questions.filter(({ enquiry }) => enquiry.isOpen || enquiry.bookingId);
  const current =
    live.length > 0 ? live : groupedBy(questions, ({ quantity }) => `${quantity}`).map(([newest]) => newest!);
  return current.sort((a, b) => a.quantity - b.quantity);
}

function partOf(all: Question[]): Part {
  const questions = currentOf(all);
  const { enquiry } = questions.find(({ plant }) => plant.mayAnswer) ?? questions[0]!;
  const order = enquiry.order!;
  const name = partName(order.details) || order.details?.drawings[0]?.name || order.material;

  return { id: enquiry.id, name, order, questions };
}

/** `records` come newest first. The parts are in the buyer's order. */
export function partsOf(records: Enquiry[], plantId: string): Part[] {
  const questions = records.flatMap((enquiry) =>
    enquiry.plants
      .filter((plant) => plant.plantId === plantId)
      .map((plant) => ({ enquiry, plant, quantity: enquiry.order!.quantity })),
  );

  questions.sort((a, b) => lineOf(a).localeCompare(lineOf(b), 'en', { numeric: true }));
  return groupedBy(questions, lineOf).map(partOf);
}

export function answerable({ questions }: Part): Question[] {
  return questions.filter(({ plant }) => plant.mayAnswer);
}

export function isDue({ plant }: Question): boolean {
  return plant.mayAnswer && plant.stage === EnquiryStage.ASKED;
}

/** The buyer can book its answer. */
export function isOffered({ enquiry, plant }: Question, nowS: number): boolean {
  return enquiry.isOpen && plant.stage === EnquiryStage.ANSWERED && nowS < (plant.validUntilS || enquiry.validUntilS);
}

export function mayDecline(question: Question, nowS: number): boolean {
  const { firmFromS } = question.plant;
  return isDue(question) || (isOffered(question, nowS) && (!firmFromS || nowS < firmFromS));
}

/** The plant's earlier answer, whose route and terms all quantities share. */
export function answerOf({ questions }: Part): AskedPlant | undefined {
  return questions.find(({ plant }) => plant.order)?.plant;
}

/** The server's suggestion for what all quantities share. A present answer comes first. */
export function suggestionOf(part: Part): AnswerDraft | undefined {
  const plants = answerable(part).map(({ plant }) => plant);
  return (plants.find(({ order }) => order) ?? plants[0])?.draft;
}

export function hasBlank({ size }: Order): boolean {
  return Boolean(size?.xMm);
}
