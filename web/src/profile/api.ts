import { clientOf } from '../api/client';
import { PlantProfileService } from '../gen/millpool/v1/plant_profile_pb';

export const profileService = clientOf(PlantProfileService);
