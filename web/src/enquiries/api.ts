import { clientOf } from '../api/client';
import { EnquiryMessageService, EnquiryService } from '../gen/millpool/v1/parts_pb';

export const enquiryService = clientOf(EnquiryService);
export const messageService = clientOf(EnquiryMessageService);
