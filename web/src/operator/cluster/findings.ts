import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../../api/client';
import { DiagnosticsService, type ListFindingsResponse } from '../../gen/millpool/v1/diagnostics_pb';

const diagnosticsService = clientOf(DiagnosticsService);

/** The installation's warnings and errors, and each node's version. */
export function useFindings(): UseQueryResult<ListFindingsResponse> {
  return useQuery({
    queryKey: ['operator', 'findings'],
    queryFn: () => diagnosticsService.listFindings({}),
    refetchInterval: 15_000,
  });
}
