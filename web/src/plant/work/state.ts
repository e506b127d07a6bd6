/** The one state that a row of a queue shows. */

import { stageOf } from '../../fulfilment/words';
import type { Translate } from '../../i18n';
import { lateText } from '../../orders/late';
import type { Tone } from '../../ui/Pill';
import { hasNewDrawing, isBegun, isInLeadTime, isProvisional, lateOf, startsFromOwnBlanks, type Task } from './tasks';

type State = [Tone, string] | undefined;

function runningState(task: Task, now: number, t: Translate): State {
  const isOverdue = task.item.endS < now && !isInLeadTime(task, now);

  return isOverdue ? ['warning', t('Past its planned end', '已超计划完工时间')] : ['good', t('Running', '加工中')];
}

function waitingState(task: Task, now: number, t: Translate): State {
  const { item, todo } = task;
  if (item.waitsForPart || (!item.canStartNow && todo?.isWaiting))
    return [
      'warning',
      startsFromOwnBlanks(task) ? t('Prepare the blanks', '本厂备料') : t('Waits for parts', '待来料'),
    ];

  const hasBeenPlanned = item.startS < now;
  if (hasBeenPlanned && !isInLeadTime(task, now)) return ['warning', t('Due to start', '应开工')];
  if (hasBeenPlanned || item.canStartNow) return ['good', t('Can start now', '现在可开工')];
  return item.frozen && !isInLeadTime(task, now) ? ['info', t('Frozen', '已锁定')] : undefined;
}

/** What stops the work comes first, then a missed promise, and then how far the work is. */
export function stateOf(task: Task, isMachineDown: boolean, now: number, t: Translate): State {
  const { item, offered } = task;
  if (offered) return stageOf(offered, t);
  if (isProvisional(task)) return ['neutral', t('Provisional', '暂定')];
  if (item.overtaken) return ['bad', t('Not reported as finished', '未报完工')];
  if (item.own && item.running && isMachineDown) return ['bad', t('Stopped by a breakdown', '因停机中断')];
  if (hasNewDrawing(task)) return ['bad', t('New drawing', '图纸已升版')];

  const { paused, piecesMade, pieces } = item;
  if (paused)
    return ['warning', t(`Paused, ${piecesMade} of ${pieces} made`, `已暂停，已做 ${piecesMade}/${pieces} 件`)];

  const lateS = lateOf(task, now);
  if (lateS > 0n) return ['bad', lateText(lateS, t)];

  if (item.own?.isAssumed) return item.running ? ['good', t('Running, by the plan', '按计划加工中')] : undefined;
  return isBegun(task) ? runningState(task, now, t) : waitingState(task, now, t);
}
