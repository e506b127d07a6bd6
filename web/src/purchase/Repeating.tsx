import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Navigate } from 'react-router';
import { Loaded } from '../ui/Loaded';
import { repeatOfBooking } from './model/repeat';
import { NEW_PURCHASE } from './paths';
import type { Start } from './start';

/** Leads to a new purchase with a booking's part. */
export default function Repeating({ bookingId }: { bookingId: string }): ReactNode {
  const query = useQuery({
    queryKey: ['repeat', bookingId],
    queryFn: async (): Promise<Start> => ({ rows: [await repeatOfBooking(bookingId)] }),
    gcTime: 0,
  });

  return <Loaded query={query}>{(start) => <Navigate to={NEW_PURCHASE} state={start} replace />}</Loaded>;
}
