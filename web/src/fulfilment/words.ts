/** Jobs and transfers in words. */

import {
  Acceptance,
  Arranger,
  Cargo,
  EndCause,
  FirstArticle,
  JobStage,
  type PartTransfer,
  type PlantJob,
  type Stop,
} from '../gen/millpool/v1/fulfilment_pb';
import type { Translate } from '../i18n';
import { joined } from '../lib/text';
import type { Tone } from '../ui/Pill';

function endName(cause: EndCause, t: Translate): string {
  return {
    [EndCause.UNSPECIFIED]: t('Ended', '已终止'),
    [EndCause.REPLANNED]: t('Moved by the plan', '已改排他厂'),
    [EndCause.DECLINED]: t('Declined', '已拒单'),
    [EndCause.UNANSWERED]: t('Not answered in time', '超时未答复'),
    [EndCause.COUNTER_REFUSED]: t('Counter refused', '议价未成'),
    [EndCause.TAKEN_BACK]: t('Stopped or taken back', '任务中止或时段收回'),
    [EndCause.DISTURBED]: t('Moved after a disturbance', '因异常转厂'),
    [EndCause.AMENDED]: t('Order changed', '因改单终止'),
    [EndCause.CANCELLED]: t('Cancelled', '已取消'),
  }[cause];
}

export function stageOf({ stage, counter, endCause, assignments }: PlantJob, t: Translate): [Tone, string] {
  switch (stage) {
    case JobStage.PROVISIONAL:
      return ['neutral', t('Provisional', '暂定')];
    case JobStage.OFFERED:
      return ['warning', counter ? t('Countered', '议价中') : t('Offered', '待接单')];
    case JobStage.ACCEPTED:
      return ['info', t('Accepted', '已接单')];
    case JobStage.RUNNING:
      return assignments.some(({ pausedAtS }) => pausedAtS > 0n)
        ? ['warning', t('Paused', '已暂停')]
        : ['info', t('Running', '加工中')];
    case JobStage.FINISHED:
      return ['good', t('Finished', '已完工')];
    default:
      return ['bad', endName(endCause, t)];
  }
}

export function transferState(transfer: PartTransfer, t: Translate): [Tone, string] {
  if (transfer.disagreement?.settledAtS === 0n) return ['bad', t('In disagreement', '有分歧')];
  if (transfer.receivedAtS)
    return ['good', transfer.isImplied ? t('Counted as received', '视同签收') : t('Received', '已签收')];
  if (transfer.sentAtS) return ['info', t('On its way', '运输中')];
  return ['neutral', t('Not sent yet', '待发货')];
}

export function cargoName(cargo: Cargo, t: Translate): string {
  return {
    [Cargo.UNSPECIFIED]: '',
    [Cargo.MATERIAL]: t('Material', '原材料'),
    [Cargo.WORKPIECES]: t('Workpieces', '半成品'),
    [Cargo.PARTS]: t('Finished parts', '成品'),
    [Cargo.RETURN]: t('Returned pieces', '退料'),
  }[cargo];
}

export function arrangerName(arranger: Arranger, t: Translate): string {
  return {
    [Arranger.UNSPECIFIED]: '',
    [Arranger.SENDER]: t('The sender delivers', '发货方送货'),
    [Arranger.RECEIVER]: t('The receiver collects', '收货方自提'),
    [Arranger.ALLIANCE]: t('The alliance’s carrier', '联盟承运'),
  }[arranger];
}

/** A stop has no name while its reader may not know it yet. */
export function stopName(stop: Stop | undefined, t: Translate, stepName: (id: string) => string): string {
  if (stop?.isOutside)
    return joined(stop.processorName, t('Outside step: ', '外协：') + stop.name.split(' + ').map(stepName).join(' + '));
  return stop?.name || t('To be confirmed', '待定');
}

/** The end that the driver has to find: the sender's if the receiver collects. Undefined after the receipt. */
export function destinationOf({ arrangedBy, receivedAtS }: PartTransfer): 'from' | 'to' | undefined {
  if (receivedAtS) return undefined;
  return arrangedBy === Arranger.RECEIVER ? 'from' : 'to';
}

export function outsideStop({ from, to }: PartTransfer): Stop | undefined {
  return [to, from].find((stop) => stop?.isOutside);
}

export function operationsName(operations: number[], t: Translate): string {
  const numbers = operations.map((index) => index + 1);
  return t(`${numbers.length > 1 ? 'Operations' : 'Operation'} ${numbers.join(', ')}`, `工序 ${numbers.join('、')}`);
}

export function piecesText(arriving: number, ordered: number, t: Translate): string {
  return arriving === ordered
    ? t(`${ordered} pcs`, `${ordered} 件`)
    : t(`${arriving} pcs arriving, of ${ordered}`, `来料 ${arriving} 件（订单 ${ordered} 件）`);
}

/** An order's further lots have ids such as b000001-2, and are told apart by that number. */
export function withLotNumber(name: string, lotId: string): string {
  const number = lotId.split('-')[1];

  return name && number ? `${name} (${number})` : name || lotId;
}

/** A lot among its order's others. */
export function lotName(lotId: string, t: Translate): string {
  const number = lotId.split('-')[1] ?? 1;

  return t(`Lot ${number}`, `第 ${number} 批`);
}

interface Named {
  reference?: string;
  part?: string;
  bookingId: string;
}

/** The buyer's number and the part. Millpool's id names only a lot that has neither. */
export function lotTitle({ reference = '', part = '', bookingId }: Named): string {
  const isInReference = ` ${reference} `.includes(` ${part} `);

  return withLotNumber(joined(reference, !isInReference && part), bookingId);
}

/** It has ended before its plant agreed to it, so there is no work to stop. */
export function hasLapsed(job: PlantJob | undefined): boolean {
  return job?.stage === JobStage.ENDED && job.acceptance === Acceptance.NEVER;
}

export function finishByText(time: string, t: Translate): string {
  return t(`Finish by ${time}`, `${time} 前完工`);
}

export function firstArticleText({ firstArticle }: PlantJob, t: Translate): string {
  return {
    [FirstArticle.UNSPECIFIED]: '',
    [FirstArticle.REQUIRED]: t('First article required', '需首件确认'),
    [FirstArticle.SUBMITTED]: t('First article submitted', '首件已提交'),
    [FirstArticle.APPROVED]: t('First article approved', '首件已确认'),
  }[firstArticle];
}
