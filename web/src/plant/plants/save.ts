import { equals } from '@bufbuild/protobuf';
import { problemOf } from '../../api/problem';
import { fulfilmentService } from '../../fulfilment/api';
import { type Plant, PlantSchema } from '../../gen/millpool/v1/capacity_pb';
import type { Company, Site } from '../../gen/millpool/v1/company_pb';
import { profileService } from '../../profile/api';
import { capacityService } from '../common/data';

interface Change {
  requestId: string;
  plant: Plant;
  site: Site;
  /** The plant as it was read; undefined for a new one. */
  before: Plant | undefined;
  company: Company;
}

/** Before storage format 18, a plant and its site are two writes, and there are no drafts. */
async function saveSeparately({ requestId, plant, site, before, company }: Change): Promise<string> {
  const id = plant.id || `${plant.memberId.slice(0, 36)}-${company.sites.length + 1}`;
  if (!before || !equals(PlantSchema, plant, before))
    await capacityService.putPlant({
      requestId: `${requestId}-plant`,
      plant: { ...plant, id },
      expectedRevision: plant.revision,
    });
  const sites = [...company.sites.filter(({ plantId }) => plantId !== id), { ...site, plantId: id }];
  await fulfilmentService.putCompany({ requestId: `${requestId}-site`, company: { ...company, sites } });
  return id;
}

/** Stores a plant with its site, and returns its id. */
export async function savePlant(change: Change): Promise<string> {
  const { requestId, plant, site } = change;
  try {
    return (await profileService.savePlant({ requestId, plant, site, expectedRevision: plant.revision })).plant!.id;
  } catch (error) {
    // An older storage format refuses it like this. The separate writes repeat any other such refusal.
    const { reason, field } = problemOf(error);
    if (reason !== 'WRONG_STATUS' || field) throw error;
    return saveSeparately(change);
  }
}
