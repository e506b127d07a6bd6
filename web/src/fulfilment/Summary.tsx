/** The facts of a subject, as lists, pages and dialogs show them. */

import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import {
  type Counter,
  FirstArticle,
  JobStage,
  type LotStatus,
  type PartTransfer,
  type PlantJob,
  type Rejection,
  Remedy,
} from '../gen/millpool/v1/fulfilment_pb';
import { hoursOf, slotText } from '../hourly/words';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { joined, withCompany } from '../lib/text';
import { usePermissions } from '../orders/permissions';
import { fixedPriceText } from '../orders/priceLines';
import { Pill } from '../ui/Pill';
import { DisagreementNote } from './DisagreementNote';
import { Place } from './Place';
import type { Subject } from './steps';
import { SuppliesNote } from './Supplies';
import {
  arrangerName,
  cargoName,
  destinationOf,
  operationsName,
  piecesText,
  stageOf,
  stopName,
  transferState,
} from './words';

export function CounterSummary({ counter }: { counter: Counter }): ReactNode {
  const [t, format] = [useT(), useFormat()];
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
      {counter.fenPerPiece > 0 && <div>{fixedPriceText(counter.fenPerPiece, t, format)}</div>}
      <div>{counter.reason || t('The first pieces took longer than planned.', '前几件的实际工时超出定额。')}</div>
    </div>
  );
}

export function RemakeMark({ of }: { of: { isRemake: boolean; promisedByS: bigint } }): ReactNode {
  const [t, by] = [useT(), useFormat().dateTime(of.promisedByS)];
  return (
    of.isRemake && (
      <Pill tone="warning">
        {of.promisedByS > 0 ? t(`Remake, by ${by}`, `补做，${by} 前完工`) : t('Remake', '补做')}
      </Pill>
    )
  );
}

export function FirstArticleMark({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const firstArticle = {
    [FirstArticle.UNSPECIFIED]: null,
    [FirstArticle.REQUIRED]: <Pill tone="warning">{t('First article required', '需首件确认')}</Pill>,
    [FirstArticle.SUBMITTED]: <Pill tone="warning">{t('First article submitted', '首件已提交')}</Pill>,
    [FirstArticle.APPROVED]: <Pill tone="good">{t('First article approved', '首件已确认')}</Pill>,
  }[job.firstArticle];
  return job.stage !== JobStage.ENDED && firstArticle;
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

/** The plant's pay, and a fixed price, which the buyer sees too. */
export function Pay({ job }: { job: PlantJob }): ReactNode {
  const t = useT();
  const format = useFormat();
  const isFixed = job.fenPerPiece > 0 && job.stage !== JobStage.ENDED;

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

function JobSummary({ job, withDisagreement }: { job: PlantJob; withDisagreement: boolean }): ReactNode {
  const [t, format, names, { isBuyer }] = [useT(), useFormat(), useCatalogue(), usePermissions()];
  const [tone, stage] = stageOf(job, t);
  const isEnded = job.stage === JobStage.ENDED;
  const start = job.stage < JobStage.RUNNING && job.assignments[0]?.startS;
  return (
    <>
      <div className="row">
        <Pill tone={tone}>{stage}</Pill>
        <FirstArticleMark job={job} />
        {!isEnded && <RemakeMark of={job} />}
        <span>
          {joined(
            isBuyer ? withCompany(job.plantName, job.memberName) : job.plantName,
            operationsName(job.operations, t),
          )}
        </span>
      </div>
      <div className="muted">
        {job.slot
          ? joined(!isBuyer && job.buyerName, slotText(hoursOf(job.slot, job.assignments), t, format))
          : joined(
              !isBuyer && job.buyerName,
              names.materialName(job.material),
              piecesText(isEnded ? job.quantity : job.piecesArriving, job.quantity, t),
              job.workS > 0 && format.duration(job.workS),
              !!start && t(`starts ${format.dateTime(start)}`, `${format.dateTime(start)} 开工`),
            )}
      </div>
      <Pay job={job} />
      <SuppliesNote job={job} />
      <ProvisionalNote job={job} />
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

function TransferSummary({ transfer }: { transfer: PartTransfer }): ReactNode {
  return (
    <>
      <div className="row">
        <TransferHead transfer={transfer} />
      </div>
      <TransferFacts transfer={transfer} />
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
}

export function Summary({ subject, withDisagreement = false }: Props): ReactNode {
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
    <TransferSummary transfer={transfer} />
  ) : (
    job && <JobSummary job={job} withDisagreement={withDisagreement} />
  );
}
