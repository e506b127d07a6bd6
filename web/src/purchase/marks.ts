/** Where a purchase stands, in a few words. */

import { OrderStage } from '../gen/millpool/v1/booking_pb';
import { type PurchaseSummary, RowStage } from '../gen/millpool/v1/purchase_pb';
import type { Translate } from '../i18n';
import { lateText } from '../orders/late';
import type { Tone } from '../ui/Pill';

export interface Mark {
  tone: Tone;
  text: string;
}

export function bookedMark(count: number, of: number, t: Translate): Mark {
  if (count === 0) return { tone: 'neutral', text: t('Not booked', '未下单') };
  if (count < of) return { tone: 'info', text: t('Partly booked', '部分下单') };
  return { tone: 'good', text: t('Booked', '已下单') };
}

function buyingMark({ stages }: PurchaseSummary, t: Translate): Mark {
  const answered = stages.filter((stage) => stage === RowStage.ANSWERED).length;
  const open = stages.filter((stage) => stage !== RowStage.BOOKED).length;

  if (answered > 0 && answered < open)
    return { tone: 'warning', text: t(`${answered} of ${open} answered`, `已报价 ${answered}/${open} 项`) };
  if (answered > 0) return { tone: 'warning', text: t('Answered', '工厂已报价') };
  if (stages.includes(RowStage.ASKED)) return { tone: 'info', text: t('Waiting for plants', '等待工厂报价') };
  return bookedMark(stages.length - open, stages.length, t);
}

/** What the buyer must act on comes first. */
function progressMark({ orderStages }: PurchaseSummary, t: Translate): Mark | undefined {
  const known = orderStages.filter((stage) => stage !== OrderStage.UNSPECIFIED);
  const standing = known.filter((stage) => stage !== OrderStage.CANCELLED);
  if (known.length === 0) return undefined;
  if (standing.length === 0) return { tone: 'neutral', text: t('Cancelled', '已取消') };

  if (standing.includes(OrderStage.TO_RESOLVE)) return { tone: 'warning', text: t('To resolve', '待处理') };
  if (standing.includes(OrderStage.TO_INSPECT)) return { tone: 'warning', text: t('To inspect', '待验收') };

  const all = standing.length;
  const made = standing.filter((stage) => stage === OrderStage.IN_DELIVERY || stage === OrderStage.ACCEPTED).length;
  if (made < all) return { tone: 'info', text: t(`${made} of ${all} made`, `已完工 ${made}/${all} 项`) };
  if (standing.includes(OrderStage.IN_DELIVERY)) return { tone: 'info', text: t('In delivery', '交付中') };
  return { tone: 'good', text: t('Completed', '已完成') };
}

export function purchaseMarks(purchase: PurchaseSummary, t: Translate): Mark[] {
  const { stages, expiredRows, lateS, atRisk } = purchase;
  const progress = progressMark(purchase, t);
  const marks: Mark[] = [];

  if (!progress || stages.some((stage) => stage !== RowStage.BOOKED)) marks.push(buyingMark(purchase, t));
  if (expiredRows > 0) marks.push({ tone: 'warning', text: t(`${expiredRows} expired`, `${expiredRows} 项报价过期`) });
  if (progress) marks.push(progress);
  if (lateS > 0n || atRisk)
    marks.push({ tone: 'bad', text: lateS > 0n ? lateText(lateS, t) : t('At risk', '交期有风险') });
  return marks;
}
