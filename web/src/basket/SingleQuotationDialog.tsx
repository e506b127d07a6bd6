import { type ReactNode, useState } from 'react';
import { useNavigate } from 'react-router';
import { Objective } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import type { Draft } from '../orders/form/draft';
import { quotationService } from '../quotations/api';
import { ItemDialog } from './ItemDialog';
import { ObjectiveChoice } from './ObjectiveChoice';

/** A quotation for one part. It leaves the basket as it is. */
export default function SingleQuotationDialog({ draft, onClose }: { draft: Draft; onClose: () => void }): ReactNode {
  const [t, navigate, [objective, setObjective]] = [useT(), useNavigate(), useState(Objective.CHEAPEST)];
  const title = t('Create quotation', '生成报价单');
  return (
    <ItemDialog
      title={title}
      action={title}
      initial={{ draft, quantities: [] }}
      send={({ quantities }, order, requestId) =>
        quotationService.saveQuotation({ requestId, basket: { objective, lines: [{ order, quantities }] } })
      }
      onDone={({ quotation }) => void navigate(`/quotations/${quotation!.number}`)}
      onClose={onClose}
    >
      <ObjectiveChoice value={objective} onChange={setObjective} />
    </ItemDialog>
  );
}
