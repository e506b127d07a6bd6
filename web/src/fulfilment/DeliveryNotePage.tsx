import { PrinterOutlined } from '@ant-design/icons';
import { Alert, Button, QRCode } from 'antd';
import { type ReactNode, use } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { session } from '../auth/session';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { Action, type PartTransfer } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { DefaultZone, useFormat } from '../lib/format';
import { partName } from '../parts/name';
import { useStore } from '../lib/store';
import { joined } from '../lib/text';
import { stockText } from '../orders/stock';
import { Page } from '../ui/Page';
import { sheetFact as fact } from '../ui/SheetFact';
import { Actions, MoreActions } from './Actions';
import { awaitsBuyer, type Line, noteNumber } from './delivery/lines';
import { NoteLines } from './delivery/NoteLines';
import { ReceiveButton } from './delivery/ReceiveButton';
import { LoadedTransfer } from './LoadedTransfer';
import { receiptPath } from './paths';
import { Place } from './Place';
import { choicesOf } from './todos';
import { arrangerName, cargoName, destinationOf, outsideStop } from './words';

interface Props {
  transfer: PartTransfer;
  order: Order;
  /** Empty unless it carries finished parts. */
  lines: Line[];
}

/** Material, workpieces or a return, which are known by their blanks. */
function CargoFacts({ transfer: { cargo, pieces }, order }: Omit<Props, 'lines'>): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const kg = format.number((Number(order.massG) * pieces) / 1000, 2);

  return (
    <>
      {fact(t('Part', '零件'), partName(order.details), true)}
      {fact(t('Goods', '货物'), joined(cargoName(cargo, t), names.materialName(order.material)))}
      {fact(t('Stock', '毛坯规格'), stockText(order))}
      {fact(t('Quantity', '数量'), <b>{t(`${pieces} pcs`, `${pieces} 件`)}</b>)}
      {fact(t('Mass as stock', '毛坯总重'), `${kg} kg`)}
    </>
  );
}

/** It shows no prices, because drivers and other companies read it. */
function Note({ transfer, order, lines, number }: Props & { number: string }): ReactNode {
  const t = useT();
  const timeZone = use(DefaultZone);
  const { sentAtS, receivedAtS, piecesReceived } = transfer;
  // The address in this browser may be one that only the sender's network reaches.
  const url = (useStore(session)?.webUrl || location.origin) + receiptPath(transfer);
  // A filed paper needs the year.
  const time = (at: bigint): string | false =>
    at > 0 &&
    new Date(Number(at) * 1000).toLocaleString(t('en-GB', 'zh-CN'), {
      dateStyle: 'medium',
      timeStyle: 'short',
      timeZone,
    });
  const blank = <div className="job-box" />;
  return (
    <article className="job-sheet">
      <header>
        <div>
          <h2>{t('Delivery note 送货单', '送货单')}</h2>
          <div>
            {t('No.', '单号')} {noteNumber(lines[0]?.transfer ?? transfer)}
          </div>
          <div className="small-print">{t('Scan the code to sign for it.', '收货方扫码即可签收。')}</div>
        </div>
        <Link to={receiptPath(transfer)} aria-label={t('Receipt page', '签收页面')}>
          <QRCode type="svg" value={url} size={116} color="#000" bordered={false} aria-label={url} />
        </Link>
      </header>
      {transfer.isTentative && (
        <Alert
          type="warning"
          showIcon
          title={t(
            'The receiver has not accepted the job, so the destination may change.',
            '收货工厂尚未接单，收货地点仍可能变更。',
          )}
        />
      )}
      <dl>
        {fact(
          t('From', '发货单位'),
          <Place isFormal stop={transfer.from} isDestination={destinationOf(transfer) === 'from'} />,
          true,
        )}
        {fact(
          t('To', '收货单位'),
          <Place isFormal stop={transfer.to} isDestination={destinationOf(transfer) === 'to'} />,
          true,
        )}
        {fact(t('Purchase number', '采购单号'), number, true)}
        {lines.length === 0 && <CargoFacts transfer={transfer} order={order} />}
        {fact(sentAtS ? t('Left', '发货时间') : t('Leave by', '应发时间'), time(sentAtS || transfer.sendByS))}
        {fact(receivedAtS ? t('Arrived', '到货时间') : t('Arrive by', '应到时间'), time(receivedAtS || transfer.dueS))}
        {fact(
          t('Transport', '运输方式'),
          joined(arrangerName(transfer.arrangedBy, t), transfer.carrier, transfer.trackingNumber),
          true,
        )}
      </dl>
      {lines.length > 0 && <NoteLines lines={lines} />}
      <dl className="note-lines">
        {fact(t('Sender’s signature', '发货人签字'), blank)}
        {fact(t('Driver’s signature', '送货人签字'), blank)}
        {lines.length === 0 && fact(t('Pieces received', '实收数量'), (!transfer.isImplied && piecesReceived) || blank)}
        {fact(t('Receiver’s signature, date', '收货人签章及日期'), blank, lines.length > 0)}
      </dl>
    </article>
  );
}

function NoteActions({ transfer, lines }: Omit<Props, 'order'>): ReactNode {
  if (lines.some(awaitsBuyer))
    return <ReceiveButton anchors={[transfer]} isReceived={transfer.receivedAtS > 0} isDue={false} />;

  const subject = { bookingId: transfer.bookingId, transfer };
  const { actions, more } = choicesOf(subject);
  // The note is incomplete until it names the processor.
  const isNeeded = (action: Action): boolean =>
    action === Action.NAME_PROCESSOR && !outsideStop(transfer)?.processorName;
  return (
    <>
      <Actions subject={subject} actions={[...actions, ...more.filter(isNeeded)]} />
      <MoreActions subject={subject} actions={more.filter((action) => !isNeeded(action))} />
    </>
  );
}

export default function DeliveryNotePage(): ReactNode {
  const t = useT();
  return (
    <div className="job-page">
      <Page title={t('Delivery note', '送货单')}>
        <LoadedTransfer>
          {(transfer, { order, purchaseNumber }, lines) => (
            <div className="job">
              <div className="subject-actions no-print">
                <Button type="primary" icon={<PrinterOutlined aria-hidden />} data-prints onClick={() => print()}>
                  {t('Print', '打印')}
                </Button>
                <NoteActions transfer={transfer} lines={lines} />
              </div>
              <p className="muted no-print">
                {t(
                  'WeChat opens the code only if this site has a publicly trusted certificate. Otherwise the receiver signs for it under To do.',
                  '本站使用公共可信证书时，微信才能扫码打开；否则请收货方在“待办”中签收。',
                )}
              </p>
              <Note transfer={transfer} order={order!} lines={lines} number={purchaseNumber || order!.reference} />
            </div>
          )}
        </LoadedTransfer>
      </Page>
    </div>
  );
}
