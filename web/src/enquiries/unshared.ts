/** What a buyer has told one plant about a part, and another plant of the same route has not seen. */

import { type AskedPlant, type Enquiry, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import type { Response } from './answers';

/** Whether `a` has answered together with `b`, or is asked while `b` leaves steps open. */
function sharesRoute({ plants }: Enquiry, a: AskedPlant, b: AskedPlant): boolean {
  const isJoint = plants.some(({ whole }) => [a, b].every(({ plantId }) => whole?.plantIds.includes(plantId)));
  const mayContinue = a.stage === EnquiryStage.ASKED && b.openSteps.length > 0;
  return isJoint || mayContinue;
}

/** Each of the buyer's replies, after the question that it answers. */
function exchangesOf({ messages }: AskedPlant): string[][] {
  return messages.flatMap(({ isFromBuyer, text }, index) => {
    const before = messages[index - 1];
    if (!isFromBuyer) return [];
    return [before && !before.isFromBuyer ? [before.text, text] : [text]];
  });
}

/** The exchanges with its partners whose reply `plant` has not been sent. */
export function unsharedWith(enquiry: Enquiry, plant: AskedPlant): string[][] {
  const partners = enquiry.plants.filter((other) => other !== plant && sharesRoute(enquiry, plant, other));
  const sent = plant.messages.filter(({ isFromBuyer }) => isFromBuyer).map(({ text }) => text);

  // A text that was passed on ends with the reply, so it is not offered back to the plant that asked.
  const isKnown = (reply: string): boolean => sent.some((text) => text.includes(reply) || reply.endsWith(text));
  return partners.flatMap(exchangesOf).filter((exchange) => !isKnown(exchange.at(-1)!));
}

/** As many exchanges as fit into one message. The rest is offered once that is sent. */
export function passedText(exchanges: string[][], charsMax: number): string {
  const [first = '', ...others] = exchanges.map((exchange) => exchange.join('\n'));
  let text = first.slice(-charsMax);

  for (const other of others) if (text.length + other.length < charsMax) text += `\n${other}`;
  return text;
}

export function hasUnshared({ enquiry, plant }: Response): boolean {
  return enquiry.isOpen && plant.stage !== EnquiryStage.DECLINED && unsharedWith(enquiry, plant).length > 0;
}
