import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { clientOf, listAll } from '../../api/client';
import { type Enquiry, EnquiryService, EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import { groupIdOf } from './parts';

const POLL_MS = 10_000;

export const enquiryService = clientOf(EnquiryService);

function listEnquiries(): Promise<Enquiry[]> {
  return listAll(
    (page) => enquiryService.listEnquiries({ page }),
    (response) => response.enquiries,
  );
}

async function getEnquiry(enquiryId: string): Promise<Enquiry> {
  return (await enquiryService.getEnquiry({ enquiryId })).enquiry!;
}

/** The list leaves the answers out. */
async function withAnswers(listed: Enquiry): Promise<Enquiry> {
  const isAnswered = listed.plants.some(
    ({ stage }) => stage === EnquiryStage.ANSWERED || stage === EnquiryStage.BOOKED,
  );
  return isAnswered ? getEnquiry(listed.id) : listed;
}

async function getGroup(enquiryId: string): Promise<Enquiry[]> {
  const groupId = groupIdOf(await getEnquiry(enquiryId));
  const all = await listEnquiries();
  return Promise.all(all.filter((enquiry) => groupIdOf(enquiry) === groupId).map(withAnswers));
}

/** The company's records, newest first. */
export function useEnquiries(): UseQueryResult<Enquiry[]> {
  return useQuery({ queryKey: ['plant-enquiries'], queryFn: listEnquiries, refetchInterval: POLL_MS });
}

/** A record and the others of its purchase, newest first. */
export function useGroup(enquiryId: string): UseQueryResult<Enquiry[]> {
  return useQuery({
    queryKey: ['plant-enquiry', enquiryId],
    queryFn: () => getGroup(enquiryId),
    refetchInterval: POLL_MS,
  });
}
