import type { ReactNode } from 'react';
import { Place } from '../fulfilment/Place';
import { type Assignment, type Booking, OperationState } from '../gen/millpool/v1/booking_pb';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';

/** The first operation whose planned time has passed without a reported start. */
export function useOverdueAssignment({ assignments, atRisk }: Booking): Assignment | undefined {
  const now = useNow();
  return assignments.find(({ state, endS }) => atRisk && state === OperationState.PLANNED && endS <= now);
}

/** The one remedy for work that has not started: its plant's contact. */
export function AskPlant({ plantId, fulfilment }: { plantId: string; fulfilment?: Fulfilment }): ReactNode {
  const t = useT();
  const stops = fulfilment?.transfers.flatMap(({ from, to }) => [from, to]) ?? [];
  const stop = stops.find((it) => it?.plantId === plantId && !it.isOutside);

  return (
    <>
      <p>{t('Ask the plant when it will start.', '请联系工厂，确认何时开工。')}</p>
      {stop && <Place stop={stop} />}
    </>
  );
}
