import { clientOf } from '../api/client';
import { IndicationService } from '../gen/millpool/v1/indication_pb';

export const indicationService = clientOf(IndicationService);
