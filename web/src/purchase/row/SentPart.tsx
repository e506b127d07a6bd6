import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { Files } from '../../fulfilment/Files';
import type { Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useLineWords } from '../../quotations/line';
import { useEditor } from '../context';
import '../../fulfilment/fulfilment.css';

/** A row that plants have, in place of its fields. */
export default function SentPart({ order, isChanging }: { order: Order; isChanging: boolean }): ReactNode {
  const t = useT();
  const words = useLineWords();
  const purchaseId = useEditor().get().purchase!.id;

  if (isChanging) {
    const warning = t(
      'A change to the part, or a quantity beyond an answer’s range, needs a new answer.',
      '修改零件，或数量超出报价的适用范围，需要重新询价。',
    );
    return <Alert role="note" type="info" title={warning} />;
  }

  return (
    <div>
      <div>{words.specification(order)}</div>
      <div className="muted row-note">{order.details?.note}</div>
      <Files bookingId={purchaseId} files={order.details?.drawings ?? []} />
    </div>
  );
}
