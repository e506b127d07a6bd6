import { Code, ConnectError } from '@connectrpc/connect';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf } from '../../api/client';
import { DiagnosticsService, type ListFindingsResponse } from '../../gen/millpool/v1/diagnostics_pb';

const diagnosticsService = clientOf(DiagnosticsService);

type Findings = Pick<ListFindingsResponse, 'findings' | 'nodes'>;

/** A node of an earlier release knows no findings. */
function noneIfUnknown(error: unknown): Findings {
  if (ConnectError.from(error).code !== Code.Unimplemented) throw error;
  return { findings: [], nodes: [] };
}

/** The installation's warnings and errors, and each node's version. */
export function useFindings(): UseQueryResult<Findings> {
  return useQuery<Findings>({
    queryKey: ['operator', 'findings'],
    queryFn: () => diagnosticsService.listFindings({}).catch(noneIfUnknown),
    refetchInterval: 15_000,
  });
}
