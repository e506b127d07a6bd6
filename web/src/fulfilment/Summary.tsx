/** The facts of a subject, as lists, pages and dialogs show them. */

import { type ReactNode, use } from 'react';
import { useCatalogue } from '../api/catalogue';
import {
  Action,
  Arranger,
  type Counter,
  FirstArticle,
  JobStage,
  type LotStatus,
  type PartTransfer,
  type PlantJob,
  type Rejection,
  Remedy,
  TodoKind,
} from '../gen/millpool/v1/fulfilment_pb';
import { hoursOf, slotText } from '../hourly/words';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Notes } from '../orders/Notes';
import { usePermissions } from '../orders/permissions';
import { fixedPriceText } from '../orders/priceLines';
import { Pill } from '../ui/Pill';
import { BuyerPrice } from './BuyerPrice';
import { DisagreementNote } from './DisagreementNote';
import { OwnPlant } from './ownPlant';
import { Place } from './Place';
import type { Subject } from './steps';
import { SuppliesNote } from './Supplies';
import {
  arrangerName,
  cargoName,
  destinationOf,
  firstArticleText,
  operationsName,
  piecesText,
  stageOf,
  stopName,
  transferState,
} from './words';

export function CounterSummary({ counter }: { counter: Counter }): ReactNode {
  const [t, format, { isBuyer }] = [useT(), useFormat(), usePermissions()];
  const fixedPrice = isBuyer
    ? t('This plant’s price is then fixed, however long the work takes.', '该厂改为按件计价，与用时无关。')
    : fixedPriceText(counter.fenPerPiece, t, format);

  return (
    <div className="quoted">
      <b>
        {t('Change in price: ', '价格变动：')}
        {counter.extraFen > 0 && '+'}
        {format.money(counter.extraFen)}
      </b>
      {counter.oneOffFen > 0 &&
        t(
          `, including ${format.money(counter.oneOffFen)} one-off`,
          `，含一次性费用 ${format.money(counter.oneOffFen)}`,
        )}
      {counter.fenPerPiece > 0 && <div>{fixedPrice}</div>}
      <div>{counter.reason || t('The first pieces took longer than planned.', '前几件的实际工时超出定额。')}</div>
    </div>
  );
}

export function RemakeMark({ of }: { of: { isRemake: boolean; promisedByS: bigint } }): ReactNode {
  const [t, by] = [useT(), useFormat().dateTime(of.promisedByS)];
  return (
    of.isRemake && (
      <Pill tone="warning">{of.promisedByS > 0 ? t(`Remake, by ${by}`, `补做，交期 ${by}`) : t('Remake', '补做')}</Pill>
    )
  );
}

export function FirstArticleMark({ job }: { job: PlantJob }): ReactNode {
  const text = firstArticleText(job, useT());
  if (!text || job.stage === JobStage.ENDED) return null;

  return <Pill tone={job.firstArticle === FirstArticle.APPROVED ? 'good' : 'warning'}>{text}</Pill>;
}

function PlannedPay({ job: { payFen, netPayFen, ownCostFen, stage } }: { job: PlantJob }): ReactNode {
  const [t, { money }] = [useT(), useFormat()];
  if (payFen <= 0 || stage === JobStage.ENDED) return null;
  const [net, own] = [money(netPayFen), money(ownCostFen)];
  const note = ownCostFen
    ? t(` (${net} for the work, less ${own} that you bear)`, `（加工净收入 ${net}，减本企业承担 ${own}）`)
    : netPayFen !== payFen && t(` (${net} after VAT and fee)`, `（扣除税费后 ${net}）`);
  return (
    <div>
      {ownCostFen ? t('Real pay', '实际所得') : t('Planned pay', '预计收入')}{' '}
      <b className="figure">{money(ownCostFen ? netPayFen - ownCostFen : payFen)}</b>
      {note && <span className="muted">{note}</span>}
    </div>
  );
}

/** The plant's pay and its fixed price. The buyer sees the order's unit price instead. */
export function Pay({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { isBuyer } = usePermissions();
  const isFixed = !isBuyer && job.fenPerPiece > 0 && job.stage !== JobStage.ENDED;

  return (
    <>
      {isFixed && <div>{fixedPriceText(job.fenPerPiece, t, format)}</div>}
      <PlannedPay job={job} />
    </>
  );
}

export function ProvisionalNote({ job }: { job: PlantJob }): ReactNode {
  const [t, offered] = [useT(), useFormat().dateTime(job.offerAtS)];
  if (job.stage !== JobStage.PROVISIONAL || !job.offerAtS) return null;
  return (
    <div className="muted">
      {t(
        `The plant may change until the offer on ${offered}, which releases the drawings.`,
        `${offered} 正式派单并开放图纸，此前工厂仍可能调整。`,
      )}
    </div>
  );
}

/** The minutes that a plant agrees to, and that limit its pay. */
function StatedTimes({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const minutes = job.times.map(({ runMsPerPiece }) => Number((runMsPerPiece / 60_000).toFixed(2))).join(' + ');
  return minutes && <b>{t(`${minutes} min per piece`, `单件工时 ${minutes} 分钟`)}</b>;
}

function JobSummary({ job, withDisagreement }: { job: PlantJob; withDisagreement: boolean }): ReactNode {
  const [t, format, names, { isBuyer }] = [useT(), useFormat(), useCatalogue(), usePermissions()];
  const [tone, stage] = stageOf(job, t);
  const isOwn = use(OwnPlant) === job.plantId;
  const isEnded = job.stage === JobStage.ENDED;
  const start = job.stage < JobStage.RUNNING && !job.finishByS && job.assignments[0]?.startS;
  return (
    <>
      <div className="row">
        <Pill tone={tone}>{stage}</Pill>
        <FirstArticleMark job={job} />
        {!isEnded && <RemakeMark of={job} />}
        <span>{joined(!isOwn && job.plantName, operationsName(job.operations, t))}</span>
      </div>
      <div className="muted">
        {job.slot
          ? joined(!isBuyer && job.buyerName, slotText(hoursOf(job.slot, job.assignments), t, format))
          : joined(
              !isBuyer && job.buyerName,
              names.materialName(job.material),
              piecesText(isEnded ? job.quantity : job.piecesArriving, job.quantity, t),
              !isBuyer && job.workS > 0 && format.duration(job.workS),
              !!start && start > nowS() && t(`starts ${format.dateTime(start)}`, `${format.dateTime(start)} 开工`),
            )}
      </div>
      {isOwn && job.stage === JobStage.OFFERED && !job.slot && <StatedTimes job={job} />}
      {isBuyer && !isEnded && !job.slot && <BuyerPrice job={job} />}
      <Pay job={job} />
      <SuppliesNote job={job} />
      <ProvisionalNote job={job} />
      {job.reviewNote && !job.counter && <Notes notes={[job.reviewNote]} />}
      {job.counter && <CounterSummary counter={job.counter} />}
      {withDisagreement && <DisagreementNote disagreement={job.disagreement} />}
    </>
  );
}

export function TransferHead({ transfer }: { transfer: PartTransfer }): ReactNode {
  const [t, { pieces, piecesReceived }] = [useT(), transfer];
  const [tone, state] = transferState(transfer, t);
  return (
    <>
      <Pill tone={tone}>{state}</Pill>
      {joined(cargoName(transfer.cargo, t), t(`${pieces} pcs`, `${pieces} 件`))}
      {piecesReceived > 0 && piecesReceived < pieces && !transfer.disagreement && (
        <Pill tone="bad">{t(`Only ${piecesReceived} received`, `实收 ${piecesReceived} 件`)}</Pill>
      )}
      {transfer.isTentative && <Pill tone="warning">{t('The receiver has not accepted yet', '收货工厂尚未接单')}</Pill>}
    </>
  );
}

export function TransferFacts({ transfer }: { transfer: PartTransfer }): ReactNode {
  const [t, format, { sentAtS, receivedAtS, priceFen }] = [useT(), useFormat(), transfer];
  const time = (label: string, at: bigint): string | false => at > 0 && `${label} ${format.dateTime(at)}`;
  return (
    <>
      <Place label={t('From', '发货')} stop={transfer.from} isDestination={destinationOf(transfer) === 'from'} />
      <Place label={t('To', '收货')} stop={transfer.to} isDestination={destinationOf(transfer) === 'to'} />
      <div className="muted">
        {joined(
          arrangerName(transfer.arrangedBy, t),
          priceFen > 0 && `${t('carriage', '运费')} ${format.money(priceFen)}`,
          transfer.carrier,
          transfer.trackingNumber,
          sentAtS ? time(t('left', '发出'), sentAtS) : time(t('leave by', '应发'), transfer.sendByS),
          receivedAtS ? time(t('arrived', '到货'), receivedAtS) : time(t('arrive by', '应到'), transfer.dueS),
        )}
      </div>
    </>
  );
}

/** The end of a transfer that is not the reader's own, and how the goods travel. `kind` is that of its to-do line. */
export function OtherEnd({ transfer, kind }: { transfer: PartTransfer; kind: TodoKind }): ReactNode {
  const t = useT();
  const { actions, sentAtS, arrangedBy, carrier, trackingNumber } = transfer;
  const isSender = kind === TodoKind.SEND || (sentAtS > 0 && !actions.includes(Action.RECEIVE));
  const end = isSender || transfer.to?.isOutside ? 'to' : 'from';
  const transport = joined(arrangedBy !== Arranger.SENDER && arrangerName(arrangedBy, t), carrier, trackingNumber);

  return (
    <>
      <Place
        label={end === 'to' ? t('To', '收货') : t('From', '发货')}
        stop={transfer[end]}
        isDestination={destinationOf(transfer) === end}
      />
      {transport && <div className="muted">{transport}</div>}
    </>
  );
}

function TransferSummary({ transfer, kind }: { transfer: PartTransfer; kind?: TodoKind }): ReactNode {
  return (
    <>
      <div className="row">
        <TransferHead transfer={transfer} />
      </div>
      {kind === TodoKind.SEND || kind === TodoKind.RECEIVE ? (
        <OtherEnd transfer={transfer} kind={kind} />
      ) : (
        <TransferFacts transfer={transfer} />
      )}
      <DisagreementNote disagreement={transfer.disagreement} />
    </>
  );
}

function LotSummary({ lot }: { lot: LotStatus }): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const { piecesThere, piecesInTransit, piecesLost, piecesRejected } = lot;
  const [place, extra] = [stopName(lot.location, t, names.outsideStepName), format.money(lot.standInExtraFen)];
  return (
    <>
      <div className="row">
        {lot.acceptedAtS > 0 && <Pill tone="good">{t('Inspected', '已验收')}</Pill>}
        {lot.acceptedAtS === 0n && <RemakeMark of={lot} />}
        {joined(
          piecesThere > 0 && t(`${piecesThere} pcs at ${place}`, `${piecesThere} 件在${place}`),
          piecesInTransit > 0 &&
            t(`${piecesInTransit} pcs on their way to ${place}`, `${piecesInTransit} 件运往${place}`),
          piecesLost > 0 && t(`${piecesLost} scrapped or missing`, `报废或短缺 ${piecesLost} 件`),
          piecesRejected > 0 && t(`${piecesRejected} rejected`, `拒收 ${piecesRejected} 件`),
        )}
      </div>
      {lot.isUnplaced && (
        <div className="quoted">
          {lot.standInExtraFen > 0
            ? t(`Another plant can make it for ${extra} more.`, `加价 ${extra} 可由其他工厂承制。`)
            : t('No other plant can make it at present.', '目前没有其他工厂可以承制。')}
        </div>
      )}
    </>
  );
}

export function RejectionHead({
  rejection: { pieces, piecesOverruled, remedy, wantedRemedy, isRemakeOwed },
  plant,
}: {
  rejection: Rejection;
  plant?: string;
}): ReactNode {
  const t = useT();
  const answer = {
    [Remedy.UNSPECIFIED]: t('Not answered yet', '待工厂答复'),
    [Remedy.REMAKE]: t('Remake agreed', '同意补做'),
    [Remedy.CREDIT]: t('Credited', '已退款'),
    [Remedy.DISPUTE]: t('Disputed', '工厂有异议'),
  }[remedy];
  const isVoid = piecesOverruled >= pieces;
  return (
    <div className="row">
      <Pill tone={remedy || isVoid ? 'neutral' : 'warning'}>
        {isVoid ? t('Accepted after all', '已改为合格') : answer}
      </Pill>
      {joined(
        t(`${pieces} pcs rejected`, `拒收 ${pieces} 件`),
        plant,
        wantedRemedy === Remedy.REMAKE && t('the buyer needs the pieces', '需求方要求补做'),
        wantedRemedy === Remedy.CREDIT && t('the buyer wants a credit', '需求方要求退款'),
        isRemakeOwed && t('booked as soon as a machine has time', '有空闲设备后自动排产'),
      )}
    </div>
  );
}

interface Props {
  subject: Subject;
  /** A job has several lines and dialogs, and only some are about its disagreement. */
  withDisagreement?: boolean;
  /** Of the to-do line that shows it, which leaves out what the reader knows. */
  kind?: TodoKind;
}

export function Summary({ subject, withDisagreement = false, kind }: Props): ReactNode {
  const { claim, rejection, heldReport, lot, transfer, job } = subject;
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  if (claim) return <DisagreementNote disagreement={claim} />;
  if (rejection) {
    return (
      <>
        <RejectionHead rejection={rejection} plant={job?.plantName} />
        <div className="quoted">{rejection.reason}</div>
        <DisagreementNote disagreement={rejection.disagreement} />
      </>
    );
  }
  if (heldReport) {
    return (
      <>
        <div className="row">
          <Pill tone="warning">{t('Held, not charged', '暂不计费')}</Pill>
          {joined(job?.plantName, operationsName([heldReport.operation], t), format.dateTime(heldReport.atS))}
        </div>
        <div className="quoted">{server.text(heldReport.doubt, heldReport.typedDoubt)}</div>
      </>
    );
  }
  if (lot) return <LotSummary lot={lot} />;
  return transfer ? (
    <TransferSummary transfer={transfer} kind={kind} />
  ) : (
    job && <JobSummary job={job} withDisagreement={withDisagreement} />
  );
}
