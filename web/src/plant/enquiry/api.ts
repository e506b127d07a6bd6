import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../../api/client';
import { type Enquiry, EnquiryService } from '../../gen/millpool/v1/parts_pb';

const POLL_MS = 10_000;

export const enquiryService = clientOf(EnquiryService);

function listEnquiries(groupId = ''): Promise<Enquiry[]> {
  return listAll(
    (page) => enquiryService.listEnquiries({ page, groupId }),
    (response) => response.enquiries,
  );
}

async function getGroup(enquiryId: string): Promise<Enquiry[]> {
  const { enquiry } = await enquiryService.getEnquiry({ enquiryId });
  return listEnquiries(enquiry!.groupId);
}

/** The company's records, newest first. */
export function useEnquiries(): UseQueryResult<Enquiry[]> {
  return useQuery({ queryKey: ['plant-enquiries'], queryFn: () => listEnquiries(), refetchInterval: POLL_MS });
}

/** A record and the others of its purchase, newest first. */
export function useGroup(enquiryId: string): UseQueryResult<Enquiry[]> {
  return useQuery({
    queryKey: ['plant-enquiry', enquiryId],
    queryFn: () => getGroup(enquiryId),
    refetchInterval: POLL_MS,
  });
}
