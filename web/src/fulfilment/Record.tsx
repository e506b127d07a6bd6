/** What is recorded about a booking: whom it waits for, its delays and its pieces. */

import type { ReactNode } from 'react';
import { AccountKind } from '../gen/millpool/v1/billing_pb';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { type LotDelay, type LotWait, MovementKind, WaitReason } from '../gen/millpool/v1/outcome_pb';
import { type Translate, useT } from '../i18n';
import { useNow } from '../lib/clock';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Facts } from '../ui/Facts';
import { Fold } from '../ui/Fold';
import { PlainTable } from '../ui/PlainTable';
import { lotName } from './words';

function reasonName(reason: WaitReason, t: Translate): string {
  return {
    [WaitReason.UNSPECIFIED]: '',
    [WaitReason.MATERIAL]: t('material', '来料'),
    [WaitReason.ANSWER]: t('an answer', '答复'),
    [WaitReason.NEW_PLACE]: t('a new plant or time', '重新排产'),
    [WaitReason.START]: t('the start', '开工'),
    [WaitReason.FINISH]: t('the finish', '完工'),
    [WaitReason.TRIP]: t('transport', '转运'),
    [WaitReason.OUTSIDE_STEP]: t('an outside step', '外协'),
    [WaitReason.DELIVERY]: t('dispatch', '发货'),
    [WaitReason.DISAGREEMENT]: t('a settled disagreement', '解决分歧'),
  }[reason];
}

function movementName(kind: MovementKind, t: Translate): string {
  return {
    [MovementKind.UNSPECIFIED]: '',
    [MovementKind.SENT]: t('Sent', '发出'),
    [MovementKind.RECEIVED]: t('Received', '收到'),
    [MovementKind.MADE]: t('Made', '完工'),
    [MovementKind.SCRAPPED]: t('Scrapped', '报废'),
    [MovementKind.LOST]: t('Lost', '丢失'),
    [MovementKind.REJECTED]: t('Rejected', '拒收'),
    [MovementKind.RETURNED]: t('Returned', '退回'),
  }[kind];
}

/** Empty while a disagreement leaves it open. */
function ownerName({ account, name, reason }: LotWait | LotDelay, t: Translate): string {
  if (reason === WaitReason.DISAGREEMENT && (!name || account?.kind === AccountKind.FEE)) return '';
  return account?.kind === AccountKind.FEE ? t('the alliance', '联盟') : name || t('another company', '其他企业');
}

/** Names a lot, unless it is the booking's only one. */
function lotNamer({ bookingId, jobs }: Fulfilment, t: Translate): (lotId: string) => string | false {
  const hasLots = jobs.some((job) => job.bookingId !== bookingId);
  return (lotId) => hasLots && lotName(lotId, t);
}

/** Whom a lot waits for, and until when. */
export function Waits({ waits }: { waits: LotWait[] }): ReactNode {
  const [t, format, now] = [useT(), useFormat(), useNow(30_000)];
  return waits.map((wait, index) => {
    const [who, what] = [ownerName(wait, t), reasonName(wait.reason, t)];
    const [until, isOver] = [format.dateTime(wait.allowedUntilS), wait.allowedUntilS < now];
    const allowance = isOver
      ? t(`late since ${until}`, `自 ${until} 起计为延误`)
      : t(`until ${until}`, `时限 ${until}`);
    return (
      <div key={index} className={wait.allowedUntilS > 0 && isOver ? 'overdue' : undefined}>
        {joined(
          who ? t(`Waiting for ${who}: ${what}`, `等待${who}${what}`) : t(`Waiting for ${what}`, `等待${what}`),
          wait.allowedUntilS > 0 && allowance,
        )}
      </div>
    );
  });
}

export function Delays({ fulfilment }: { fulfilment: Fulfilment }): ReactNode {
  const [t, format, { delays }] = [useT(), useFormat(), fulfilment];
  const nameOf = lotNamer(fulfilment, t);
  if (delays.length === 0) return null;
  return (
    <Fold title={t(`Recorded delays (${delays.length})`, `延误记录（${delays.length}）`)}>
      <Facts
        items={delays.map((delay) => [
          joined(nameOf(delay.bookingId), ownerName(delay, t), reasonName(delay.reason, t)),
          format.duration(delay.seconds),
        ])}
      />
      <div className="small-print">
        {t('A credit for late delivery is shared out by these times.', '延期赔偿按以上时长分摊。')}
      </div>
    </Fold>
  );
}

export function Movements({ fulfilment }: { fulfilment: Fulfilment }): ReactNode {
  const [t, format, { movements }] = [useT(), useFormat(), fulfilment];
  const nameOf = lotNamer(fulfilment, t);
  if (movements.length === 0) return null;
  const title = t('Account of pieces', '工件台账');
  return (
    <Fold title={title}>
      <PlainTable
        label={title}
        rows={movements}
        columns={[
          {
            title: t('Where and when', '单位与时间'),
            cell: ({ placeName, atS, bookingId }) => (
              <>
                {placeName}
                <div className="small-print">{joined(format.dateTime(atS), nameOf(bookingId))}</div>
              </>
            ),
          },
          {
            title: t('Movement', '事项'),
            cell: ({ kind, pieces }) => joined(movementName(kind, t), pieces < 0 && t('correction', '更正')),
          },
          { title: t('Pieces', '件数'), isFigure: true, cell: ({ pieces }) => format.number(pieces) },
        ]}
      />
    </Fold>
  );
}
