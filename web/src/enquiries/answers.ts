/** What plants have said in a part's enquiries. */

import { type AskedPlant, type Enquiry, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import { nowS } from '../lib/clock';

/** A plant in one enquiry. */
export interface Response {
  enquiry: Enquiry;
  plant: AskedPlant;
}

export function responsesIn(enquiries: Enquiry[]): Response[] {
  return enquiries.flatMap((enquiry) => enquiry.plants.map((plant) => ({ enquiry, plant })));
}

/** It can be booked, alone or with the plants that continue its work. */
export function isBookable({ plant: { stage, whole } }: Response): boolean {
  return stage === EnquiryStage.ANSWERED && whole !== undefined && whole.validUntilS > nowS();
}

/** One response for each plant: its bookable answer, or else its newest. One about this very quantity comes first. */
export function responsesFor(enquiries: Enquiry[], quantity: number): Response[] {
  const open = responsesIn(enquiries.filter(({ isOpen }) => isOpen));
  const exact = open.filter(({ enquiry }) => enquiry.order?.quantity === quantity);
  const nearby = open.filter(({ plant }) => plant.quantityMin <= quantity && quantity <= plant.quantityMax);
  const all = [...new Set([...exact, ...nearby])];
  const ranked = [...all.filter(isBookable), ...all];

  return all.filter((response) => response === ranked.find(({ plant }) => plant.plantId === response.plant.plantId));
}

export function hasLastWord({ enquiry, plant }: Response): boolean {
  return enquiry.isOpen && plant.stage !== EnquiryStage.DECLINED && plant.messages.at(-1)?.isFromBuyer === false;
}

/** In a conversation that the buyer began, the plant's last word is a reply. */
export function awaitsReply(response: Response): boolean {
  return hasLastWord(response) && !response.plant.messages[0]!.isFromBuyer;
}

/** The plants that share a route. */
export function jointName(names: string[]): string {
  return names.join(' + ');
}
