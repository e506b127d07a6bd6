import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { PartTransfer } from '../gen/millpool/v1/fulfilment_pb';

/** Opens a lot's page at its messages. */
export const MESSAGES_HASH = '#messages';

/** The order to which a lot such as b000001-2 belongs. */
export function orderIdOf(lotId: string): string {
  return lotId.split('-')[0]!;
}

/** The page of a lot: its job for a plant, and its whole order for everyone else. */
export function useLotPath(): (lotId: string) => string {
  const isPlant = usePerson().role === Role.MEMBER;
  return (lotId) => (isPlant ? `/jobs/${lotId}` : `/orders/${orderIdOf(lotId)}`);
}

export function notePath({ bookingId, id }: PartTransfer): string {
  return `/delivery-notes/${bookingId}/${id}`;
}

/** Printed QR codes hold this path, so it must keep working. */
export function receiptPath({ bookingId, id }: PartTransfer): string {
  return `/receipts/${bookingId}/${id}`;
}
