import type { ReactNode } from 'react';
import { Place } from '../fulfilment/Place';
import { type Assignment, type Booking, BookingStatus, OperationState } from '../gen/millpool/v1/booking_pb';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';

/** The operation whose plant owes a report: the first that is past its planned time, or the last one of unsent parts. */
export function useOverdueAssignment({ assignments, atRisk, status }: Booking): Assignment | undefined {
  const now = useNow();
  if (!atRisk) return undefined;
  if (status === BookingStatus.COMPLETED) return assignments.at(-1);

  return assignments.find(({ state, endS }) => state !== OperationState.FINISHED && endS <= now);
}

/** The one remedy for an overdue report: its plant's contact. */
export function AskPlant({ assignment, fulfilment }: { assignment: Assignment; fulfilment?: Fulfilment }): ReactNode {
  const t = useT();
  const stops = fulfilment?.transfers.flatMap(({ from, to }) => [from, to]) ?? [];
  const stop = stops.find((it) => it?.plantId === assignment.plantId && !it.isOutside);
  const advice = {
    [OperationState.PLANNED]: t('Ask the plant when it will start.', '请联系工厂，确认何时开工。'),
    [OperationState.RUNNING]: t('Ask the plant when it will finish.', '请联系工厂，确认何时完工。'),
    [OperationState.FINISHED]: t('Ask the plant when it will send them.', '请联系工厂，确认何时发货。'),
  }[assignment.state];

  return (
    <>
      <p>{advice}</p>
      {stop && <Place stop={stop} />}
    </>
  );
}
