import { useMay } from '../auth/rights';
import { Duty } from '../gen/millpool/v1/people_pb';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { Order } from '../gen/millpool/v1/booking_pb';

/** What the order page offers. The server enforces the same. */
export function usePermissions(): { isBuyer: boolean; mayAct: boolean } {
  const { role } = usePerson();
  return {
    isBuyer: role === Role.BUYER,
    mayAct: useMay(Duty.PLANNER) && (role === Role.BUYER || role === Role.OPERATOR),
  };
}

/** The minutes behind a plant's answer stay with the plant. */
export function useHidesTimes(order: Order | undefined): boolean {
  return usePerson().role === Role.BUYER && order?.options?.answer !== undefined;
}
