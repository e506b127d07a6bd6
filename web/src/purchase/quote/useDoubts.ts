import { useRef, useState } from 'react';
import type { Note, Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { bookingService } from '../../orders/api';

export interface Doubts {
  /** What the buyer has yet to confirm. */
  open: string[];
  isChecking: boolean;
  /** Whether the order can be booked without a further question. */
  check(): Promise<boolean>;
  confirm(): void;
}

/** Asks about a missing drawing and a repeated order number, once for each number. */
export function useDoubts(order: Order): Doubts {
  const [t, server] = [useT(), useServerText()];
  const [asked, setAsked] = useState<{ reference: string; notes: Note[] }>();
  const [isChecking, setChecking] = useState(false);
  const cleared = useRef<string>(undefined);
  const { reference } = order;
  const noDrawing = order.details?.drawings.length
    ? []
    : [t('No drawing is attached, so a plant may decline the job.', '尚未上传图纸，工厂可能因此拒单。')];

  function confirm(): void {
    cleared.current = reference;
    setAsked(undefined);
  }

  async function check(): Promise<boolean> {
    if (cleared.current === reference) return true;
    setChecking(true);
    // The page's quote leaves the number out. If this one fails, the booking fails too and says why.
    const quote = reference ? await bookingService.quote({ order }).catch(() => undefined) : undefined;
    setChecking(false);
    const notes = quote?.notes.filter(({ code }) => code === 'REPEATED_REFERENCE') ?? [];
    const isClear = notes.length + noDrawing.length === 0;
    if (isClear) confirm();
    else setAsked({ reference, notes });
    return isClear;
  }

  const open =
    asked?.reference === reference
      ? [...noDrawing, ...asked.notes.map((note) => server.text(note.text, note.typedText))]
      : [];
  return { open, isChecking, check, confirm };
}
