import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { DisturbanceNote } from '../../disturbance/DisturbanceNote';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { usePlant, usePlants } from '../plants/chosen';
import { listMachines, planService, POLL_MS, useDispatchList } from './data';

/** What the last disturbance moved at any of the company's plants. */
export function PlantDisturbance(): ReactNode {
  const t = useT();
  const { id: plantId, timeZone } = usePlant();
  const plantIds = usePlants().data?.map(({ id }) => id) ?? [];

  const last = useQuery({
    queryKey: ['plant-disturbance', plantId],
    // The disturbance does not depend on the period, and a short one keeps the answer small.
    queryFn: () => planService.getPlan({ plantId, fromS: BigInt(nowS()), untilS: BigInt(nowS() + 60) }),
    refetchInterval: POLL_MS,
  }).data?.lastDisturbance;
  const machines = useQuery({
    queryKey: ['plant-disturbance-machines', plantIds],
    queryFn: async () => (await Promise.all(plantIds.map(listMachines))).flat(),
    enabled: last !== undefined,
  }).data;
  const jobs = useDispatchList().data?.jobs;

  function namesOf(lotId: string): { reference?: string; part?: string } {
    const order = jobs?.find(({ bookingId }) => bookingId === lotId)?.order;
    return { reference: order?.reference, part: order?.details?.part };
  }

  return (
    <DisturbanceNote
      last={last}
      zone={timeZone}
      nowhere={t('Not on your machines', '未排在本企业')}
      machineName={(id) => machines?.find((machine) => machine.id === id)?.name || id}
      namesOf={namesOf}
      pathOf={(lotId) => `/jobs/${lotId}`}
    />
  );
}
