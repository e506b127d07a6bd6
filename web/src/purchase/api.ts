import { clientOf } from '../api/client';
import { PurchaseService } from '../gen/millpool/v1/purchase_pb';

export const purchaseService = clientOf(PurchaseService);
