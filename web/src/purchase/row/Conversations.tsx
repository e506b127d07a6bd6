import type { ReactNode } from 'react';
import { type Response, responsesFor, responsesIn } from '../../enquiries/answers';
import { Conversation } from '../../enquiries/Conversation';
import type { PurchaseRow } from '../../gen/millpool/v1/purchase_pb';
import { useEditor } from '../context';

/** Every conversation of a row's enquiries, and a way to begin one with each other plant. */
export default function Conversations({ stored: { enquiries, order, booking } }: { stored: PurchaseRow }): ReactNode {
  const editor = useEditor();
  const begun = responsesIn(enquiries).filter(({ plant }) => plant.messages.length > 0);
  const isNew = ({ plant }: Response): boolean => begun.every((other) => other.plant.plantId !== plant.plantId);
  const fresh = booking ? [] : responsesFor(enquiries, order!.quantity).filter(isNew);

  // The page's next poll makes up for a failed read.
  const refresh = (): void => void editor.refresh().catch(() => undefined);

  return [...begun, ...fresh].map(({ enquiry, plant }) => (
    <div key={`${enquiry.id} ${plant.plantId}`} role="group" aria-label={plant.plantName}>
      <Conversation enquiry={enquiry} plant={plant} isBuyer onSent={refresh} />
    </div>
  ));
}
