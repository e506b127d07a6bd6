import { useTodos } from '../../fulfilment/api';
import type { IncompletePlant } from '../../gen/millpool/v1/company_pb';

/** What a plant lacks, if anything. It shares the query of the menu's badge. */
export function useIncomplete(id: string | undefined): IncompletePlant | undefined {
  return useTodos(1).data?.incompletePlants.find(({ plantId }) => plantId === id);
}
