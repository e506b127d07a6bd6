import { useQueries } from '@tanstack/react-query';
import type { StatementLine } from '../gen/millpool/v1/billing_pb';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { type Amounts, amountsOf } from './amounts';

async function linesOf(bookingId: string): Promise<StatementLine[]> {
  const { billingService } = await import('../billing/api');
  return (await billingService.getCharges({ bookingId })).lines;
}

/** Reads the ledger only for the orders whose price does not explain their charge. */
export function useAmounts(bookings: Booking[]): Amounts[] {
  const results = useQueries({
    queries: bookings.map((booking) => ({
      queryKey: ['billing', 'lines', booking.id, `${booking.chargedFen}`],
      queryFn: () => linesOf(booking.id),
      enabled: amountsOf(booking).otherFen !== 0n,
    })),
  });

  return bookings.map((booking, index) => amountsOf(booking, results[index]!.data));
}
