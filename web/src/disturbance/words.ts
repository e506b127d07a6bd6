import { type Disturbance, DisturbanceCause, DisturbanceKind } from '../gen/millpool/v1/booking_pb';
import type { LastDisturbance, MovedStep } from '../gen/millpool/v1/plan_pb';
import type { Translate } from '../i18n';
import { joined } from '../lib/text';

function causeName(cause: DisturbanceCause, t: Translate): string | undefined {
  return {
    [DisturbanceCause.UNSPECIFIED]: undefined,
    [DisturbanceCause.OFFER_WITHDRAWN]: t('Machine time withdrawn', '共享时段被收回'),
    [DisturbanceCause.SHIFTS_CHANGED]: t('Shifts changed', '班次调整'),
    [DisturbanceCause.CALENDAR_CHANGED]: t('Plant calendar changed', '工厂日历调整'),
    [DisturbanceCause.TIME_BLOCKED]: t('Machine time blocked', '设备时段被占用'),
    [DisturbanceCause.ALLIANCE_HOLIDAYS]: t('Holidays changed', '联盟节假日调整'),
    [DisturbanceCause.MEMBER_INACTIVE]: t('Plant unavailable', '工厂停止接单'),
    [DisturbanceCause.PLANT_OFFLINE]: t('Plant offline', '工厂离线'),
    [DisturbanceCause.JOB_DECLINED]: t('Job not accepted', '工厂未接单'),
    [DisturbanceCause.JOB_TAKEN_BACK]: t('Job given back', '工厂退单'),
    [DisturbanceCause.JOB_STOPPED]: t('Job stopped', '任务中止'),
    [DisturbanceCause.EARLIER_JOB_STOPPED]: t('Earlier job stopped', '前道任务中止'),
    [DisturbanceCause.NEW_TIMES]: t('New times agreed', '工时已调整'),
    [DisturbanceCause.MATERIAL_MISSING]: t('Material missing', '来料未到'),
    [DisturbanceCause.REPORT_WITHDRAWN]: t('Report withdrawn', '报工已撤回'),
    [DisturbanceCause.OVERTIME_DROPPED]: t('Overtime dropped', '加班已取消'),
    [DisturbanceCause.OVERRUN]: t('Work took longer', '加工超时'),
    [DisturbanceCause.LATE_START]: t('Not started as planned', '未按计划开工'),
    [DisturbanceCause.LATE_FINISH]: t('Finished late', '完工延迟'),
    [DisturbanceCause.MACHINE_BACK]: t('Machine available again', '设备已恢复'),
    [DisturbanceCause.NO_GOOD_PIECE]: t('No good piece', '整批不合格'),
    [DisturbanceCause.PIECES_LOST]: t('Pieces lost', '工件丢失'),
    [DisturbanceCause.JOB_PAUSED]: t('Job paused', '任务暂停'),
  }[cause];
}

export function disturbanceName({ kind, cause }: Pick<Disturbance, 'kind' | 'cause'>, t: Translate): string {
  const names: Partial<Record<DisturbanceKind, string>> = {
    [DisturbanceKind.BREAKDOWN]: t('Machine breakdown', '设备故障'),
    [DisturbanceKind.OVERRUN]: t('Work took longer', '加工超时'),
    [DisturbanceKind.SCRAP]: t('Pieces scrapped', '工件报废'),
    [DisturbanceKind.OFFER_WITHDRAWN]: t('Machine time withdrawn', '共享时段被收回'),
    [DisturbanceKind.LATE_PART]: t('Part arrived late', '工件未按时到位'),
  };
  return causeName(cause, t) ?? names[kind] ?? t('Disturbance', '异常');
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** What a disturbance moved, and what that saved. */
export function effectOf(
  { steps, promisesSaved, ownOrdersSaved, promisesAtRisk }: LastDisturbance,
  t: Translate,
): string {
  return joined(
    t(`${counted(steps.length, 'operation')} moved`, `调整 ${steps.length} 道工序`),
    promisesSaved > 0 && t(`${counted(promisesSaved, 'promise')} saved`, `保住 ${promisesSaved} 个联盟订单的交期`),
    ownOrdersSaved > 0 && t(`${counted(ownOrdersSaved, 'own order')} saved`, `保住 ${ownOrdersSaved} 个自有订单的交期`),
    promisesAtRisk > 0 &&
      t(`${counted(promisesAtRisk, 'promise')} still at risk`, `${promisesAtRisk} 个订单交期仍有风险`),
  );
}

export function outcomeOf({ wasAtRisk, isAtRisk }: MovedStep, t: Translate): string {
  if (isAtRisk) return t('Still at risk', '仍有风险');
  return wasAtRisk ? t('On time again', '恢复按期') : t('On time', '按期');
}
