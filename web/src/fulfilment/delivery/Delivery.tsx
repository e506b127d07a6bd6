import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { Action, type PartTransfer } from '../../gen/millpool/v1/fulfilment_pb';
import { type Translate, useT } from '../../i18n';
import { type Format, useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { LinkButton } from '../../ui/LinkButton';
import { Pill } from '../../ui/Pill';
import { Actions } from '../Actions';
import { notePath, useLotPath } from '../paths';
import { stopName, transferState } from '../words';
import { awaitsBuyer, type Line, lineName, noteNumber } from './lines';
import { ReceiveButton } from './ReceiveButton';
import '../fulfilment.css';

function timeText({ sentAtS, receivedAtS, dueS }: PartTransfer, t: Translate, { dateTime }: Format): string | false {
  if (receivedAtS) return t(`Arrived ${dateTime(receivedAtS)}`, `${dateTime(receivedAtS)} 到货`);
  if (sentAtS) return t(`Left ${dateTime(sentAtS)}`, `${dateTime(sentAtS)} 发出`);
  return dueS > 0 && t(`Arrives by ${dateTime(dueS)}`, `${dateTime(dueS)} 前到货`);
}

function countsText({ transfer: { pieces, piecesReceived, receivedAtS }, lot }: Line, t: Translate): string {
  return joined(
    t(`${pieces} pcs`, `${pieces} 件`),
    receivedAtS > 0 && piecesReceived < pieces && t(`${piecesReceived} received`, `实收 ${piecesReceived} 件`),
    lot && lot.piecesRejected > 0 && t(`${lot.piecesRejected} rejected`, `拒收 ${lot.piecesRejected} 件`),
    lot?.isRemake && t('remake', '补做'),
  );
}

/** One trip with its lines, as an item of a list of subjects. */
export function Delivery({ lines }: { lines: Line[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const pathOf = useLotPath();

  const unsigned = lines.find((line) => line.isReady && !line.transfer.receivedAtS);
  const { transfer, isReady } = unsigned ?? lines[0]!;
  const [tone, state] = transferState(transfer, t);
  const from = stopName(transfer.from, t, names.outsideStepName);
  const heading = t(`Delivery from ${from}`, `${from}发货`);
  const open = lines.filter(awaitsBuyer).map((line) => line.transfer);

  return (
    <li aria-label={heading}>
      <div className="subject">
        <div className="row">
          <b>{heading}</b>
          <Pill tone={tone}>{state}</Pill>
        </div>
        {lines.map((line) => (
          <div key={noteNumber(line.transfer)}>
            <Link to={pathOf(line.transfer.bookingId)}>{lineName(line)}</Link> · {countsText(line, t)}
          </div>
        ))}
        <div className="muted">{joined(timeText(transfer, t, format), transfer.carrier, transfer.trackingNumber)}</div>
      </div>
      <div className="subject-actions">
        {open.length > 0 && <ReceiveButton anchors={open} isReceived={!unsigned} isDue={transfer.sentAtS > 0} />}
        {!transfer.sentAtS && transfer.actions.includes(Action.SEND) && (
          <Actions subject={{ bookingId: transfer.bookingId, transfer }} actions={[Action.SEND]} isDue />
        )}
        {isReady && <LinkButton to={notePath(transfer)}>{t('Delivery note', '送货单')}</LinkButton>}
      </div>
    </li>
  );
}
