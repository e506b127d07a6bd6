import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { Files } from '../../fulfilment/Files';
import type { PurchaseRow } from '../../gen/millpool/v1/purchase_pb';
import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useLineWords } from '../../quotations/line';
import { useEditor } from '../context';
import { bookedAnswerOf } from '../model/stored';

interface Props {
  stored: PurchaseRow;
  line: PricedLine | undefined;
  isChanging: boolean;
  isCancelled: boolean;
}

/** A row that plants have, in place of its fields. */
export default function SentPart({ stored, line, isChanging, isCancelled }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const words = useLineWords();
  const purchaseId = useEditor().get().purchase!.id;

  if (isChanging) {
    const warning = t(
      'Answers hold only for the part and the quantities that you asked about. After a change, ask again.',
      '工厂的报价只对询价时的零件和数量有效，修改后需要重新询价。',
    );
    return <Alert type="warning" showIcon title={warning} />;
  }

  const order = line?.order ?? bookedAnswerOf(stored)?.order ?? stored.order!;
  const { booking } = stored;
  return (
    <div>
      <div>{joined(`${format.number((booking ?? order).quantity)} ${t('pcs', '件')}`, words.specification(order))}</div>
      <div className="muted row-note">{order.details?.note}</div>
      {!booking && <Files bookingId={purchaseId} files={order.details?.drawings ?? []} />}
      {booking && (
        <div className="row">
          {!isCancelled && <strong className="figure">{format.money(booking.totalFen)}</strong>}
          <Link to={`/orders/${booking.bookingId}`}>{t('Open the order', '查看订单')}</Link>
        </div>
      )}
    </div>
  );
}
