import type { ReactNode } from 'react';
import { type EntryDetail, type Evidence, type LedgerItem, UsageSource } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Facts } from '../../ui/Facts';
import { useStamp } from '../dates';
import { exactDuration, gridFactorText, sourceName } from './describe';

interface Props {
  item: LedgerItem;
  detail: EntryDetail | undefined;
  evidence: Evidence;
}

/** The times, rates and pieces from which a machining charge can be recalculated. */
export function EvidenceFacts({ item, detail, evidence }: Props): ReactNode {
  const [t, format, stamp] = [useT(), useFormat(), useStamp()];
  const { piecesGood, piecesScrapped, piecesCharged, piecesOrdered, gridFactor } = evidence;
  const isFixed = detail?.fixedPrice;
  const priced = (seconds: bigint, rate: bigint): string =>
    `${exactDuration(seconds, t)} × ${format.money(rate)}${t('/h', '/小时')}`;
  const energySource = evidence.energyMeasured ? t(' (measured)', '（实测）') : t(' (modelled)', '（估算）');
  const notes = [
    isFixed &&
      t('The price is fixed per good piece, so the times do not affect it.', '按合格件数和固定单价计费，与用时无关。'),
    detail?.included.length &&
      t(
        'This covers machine time only. Material, outside steps and delivery are added at the plant’s listed prices.',
        '以上仅为加工费的依据；材料、外协和送货按工厂价目另计，已含在本笔金额中。',
      ),
    !isFixed &&
      evidence.source === UsageSource.PLANNED &&
      t(
        'Planned times were used, because telemetry had a gap, no plausible duration was reported, or the machine was booked by the hour.',
        '因采集数据中断、未报告合理用时或属按时租用，按计划工时计费。',
      ),
    !isFixed && evidence.capped && t('The charge is limited by the promised price.', '超出承诺价的部分不收取。'),
    piecesCharged < piecesOrdered && t('Only the good pieces are paid for.', '仅按合格件数计费。'),
    evidence.excludedS > 0 &&
      t('Breakdowns, closed hours and remade scrap are not charged.', '故障停机、非工作时间和报废重做不计费。'),
  ].filter(Boolean);
  return (
    <section className="billing-box">
      <h3>{t('Evidence', '计费依据')}</h3>
      <Facts
        items={[
          [t('Source of the times', '工时来源'), sourceName(evidence.source, t)],
          [t('Started', '开工时间'), stamp(evidence.startedAtS)],
          [t('Finished', '完工时间'), stamp(evidence.finishedAtS)],
          [t('Setup', '调机'), !isFixed && priced(evidence.setupS, evidence.setupRateFenPerHour)],
          [t('Run', '加工'), !isFixed && priced(evidence.runS, evidence.rateFenPerHour)],
          [t('Time × rate', '工时 × 单价'), !isFixed && format.money(evidence.meteredFen)],
          [t('Time not charged', '不计费时长'), evidence.excludedS > 0 && exactDuration(evidence.excludedS, t)],
          [
            t('Pieces', '报工数量'),
            t(`${piecesGood} good, ${piecesScrapped} scrapped`, `合格 ${piecesGood} 件，报废 ${piecesScrapped} 件`),
          ],
          [
            t('Pieces charged', '计费数量'),
            t(`${piecesCharged} of ${piecesOrdered}`, `${piecesCharged} 件（订购 ${piecesOrdered} 件）`),
          ],
          [t('Energy', '用电量'), `${format.number(Number(item.energyWh) / 1000, 3)} kWh${energySource}`],
          [t('Carbon', '碳排放'), gridFactor ? format.carbon(item.carbonG) : t('No data', '暂无数据')],
          [t('Grid factor', '电网排放因子'), gridFactor && gridFactorText(gridFactor, t)],
        ]}
      />
      {notes.length > 0 && <p className="billing-note">{notes.join(t(' ', ''))}</p>}
    </section>
  );
}
