import { useQuery } from '@tanstack/react-query';
import { clientOf } from '../api/client';
import type { Draft } from '../orders/form/draft';

async function offeredSupplies(): Promise<Draft['supplies']> {
  const { PlantProfileService } = await import('../gen/millpool/v1/plant_profile_pb');
  const { supplies } = await clientOf(PlantProfileService).listSupplies({});

  return { material: !!supplies?.materials.length, delivery: !!supplies?.deliveries.length };
}

/** Whether any plant lists material and delivery; undefined while that loads. It is only a default, so it cannot fail. */
export function useOfferedSupplies(): Draft['supplies'] | undefined {
  const query = useQuery({
    queryKey: ['default-supplies'],
    queryFn: () => offeredSupplies().catch(() => ({})),
    gcTime: 0,
  });

  return query.data;
}
