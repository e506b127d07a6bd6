import { type FocusEvent, useState } from 'react';
import { awaitsReply, responsesIn } from '../../enquiries/answers';
import type { PurchaseRow } from '../../gen/millpool/v1/purchase_pb';

/** How much of a row that plants have is shown. One keystroke could withdraw it, so its fields open only on request. */
export interface Disclosure {
  isExpanded: boolean;
  isChanging: boolean;
  toggle(): void;
  setChanging(isChanging: boolean): void;
  /** For the row's element. */
  onFocus(event: FocusEvent): void;
  onBlur(): void;
}

export function useDisclosure(stored: PurchaseRow | undefined, isSent: boolean): Disclosure {
  const [isExpanded, setExpanded] = useState(false);
  const [isChanging, setChanging] = useState(false);
  const [isInField, setInField] = useState(false);

  // A row folds when it is sent or booked, but not under the buyer's fingers: a typed quantity can find the last price.
  const isBooked = !!stored?.booking;
  const phase = `${isSent} ${isBooked}`;
  const [phaseSeen, setPhaseSeen] = useState(phase);
  if (phase !== phaseSeen) {
    const staysOpen = isInField && !isBooked;
    setPhaseSeen(phase);
    setExpanded(staysOpen);
    setChanging(staysOpen);
  }

  const hasQuestion = responsesIn(stored?.enquiries ?? []).some(awaitsReply);
  const [hadQuestion, setHadQuestion] = useState(false);
  if (hasQuestion !== hadQuestion) {
    setHadQuestion(hasQuestion);
    if (hasQuestion) setExpanded(true);
  }

  return {
    isExpanded,
    isChanging,
    toggle: () => setExpanded(!isExpanded),
    setChanging,
    onFocus: ({ target }) => setInField(target.matches('.draft-grid :is(input, textarea)')),
    onBlur: () => setInField(false),
  };
}
