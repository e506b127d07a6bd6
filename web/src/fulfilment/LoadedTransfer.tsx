import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { Link, useParams } from 'react-router';
import { problemOf } from '../api/problem';
import type { Fulfilment, PartTransfer } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { Loaded } from '../ui/Loaded';
import { useFulfilment } from './api';
import { useLines } from './delivery/api';
import { type Line, noteLines } from './delivery/lines';

/** Loads the transfer that the address names. A printed note can outlive it, or be scanned by another company. */
export function LoadedTransfer({
  children,
}: {
  /** `lines` are the finished parts that travel together; none for other cargo. */
  children(transfer: PartTransfer, fulfilment: Fulfilment, lines: Line[]): ReactNode;
}): ReactNode {
  const [t, { booking = '', id }] = [useT(), useParams()];
  const query = useFulfilment(booking);
  const purchase = useLines(booking);
  const unknown = (
    <Alert
      type="warning"
      showIcon
      title={t(
        'This delivery note has been replaced, or is for another company. Ask the sender.',
        '该送货单已作废或不属于本企业，请联系发货方。',
      )}
      description={<Link to="/">{t('Go to your start page', '返回首页')}</Link>}
    />
  );
  if (query.error && problemOf(query.error).reason === 'UNKNOWN_ID') return unknown;
  return (
    <Loaded query={query}>
      {(fulfilment) => {
        const transfer = fulfilment.transfers.find((one) => `${one.id}` === id);
        if (!transfer) return unknown;

        return (
          <Loaded query={purchase}>{(lines) => children(transfer, fulfilment, noteLines(lines, transfer))}</Loaded>
        );
      }}
    </Loaded>
  );
}
