/** The clients and lists that the operator's pages share. */

import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../api/client';
import { usePerson } from '../auth/session';
import { AdminService, Role } from '../gen/millpool/v1/admin_pb';
import { type Booking, BookingService, type BookingStatus } from '../gen/millpool/v1/booking_pb';
import { CapacityService, type Machine, type Member, type Plant } from '../gen/millpool/v1/capacity_pb';
import { type Buyer, PeopleService, type Person } from '../gen/millpool/v1/people_pb';

export const adminService = clientOf(AdminService);
export const bookingService = clientOf(BookingService, 'binary');
export const capacityService = clientOf(CapacityService, 'binary');
export const peopleService = clientOf(PeopleService);

/** An auditor sees everything and changes nothing. */
export function useCanWrite(): boolean {
  return usePerson().role === Role.OPERATOR;
}

function useList<R extends { nextPageToken: string }, T>(
  name: string,
  list: (request: { page: { size: number; token: string } }) => Promise<R>,
  items: (response: R) => T[],
  refetchInterval = 60_000,
): UseQueryResult<T[]> {
  const queryFn = (): Promise<T[]> => listAll((page) => list({ page }), items);
  return useQuery({ queryKey: ['operator', name], queryFn, refetchInterval });
}

export function useMembers(): UseQueryResult<Member[]> {
  return useList('members', capacityService.listMembers, (response) => response.members);
}

export function usePlants(): UseQueryResult<Plant[]> {
  return useList('plants', capacityService.listPlants, (response) => response.plants);
}

export function useMachines(): UseQueryResult<Machine[]> {
  return useList('machines', capacityService.listMachines, (response) => response.machines);
}

export function useBuyers(): UseQueryResult<Buyer[]> {
  return useList('buyers', peopleService.listBuyers, (response) => response.buyers);
}

export function usePeople(): UseQueryResult<Person[]> {
  return useList('people', peopleService.listPeople, (response) => response.people, 15_000);
}

export function listBookings(filter: {
  status?: BookingStatus;
  atRiskOnly?: boolean;
  withCharges?: boolean;
}): Promise<Booking[]> {
  return listAll(
    (page) => bookingService.listBookings({ ...filter, page }),
    (response) => response.bookings,
  );
}

/** Looks up names; an id without one stands for itself. */
export function namer(named: { id: string; name: string }[] = []): (id: string) => string {
  const names = new Map(named.map(({ id, name }) => [id, name]));
  return (id) => names.get(id) || id;
}
