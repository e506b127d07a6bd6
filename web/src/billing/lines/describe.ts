/** Ledger items in words. */

import type { GridFactor } from '../../gen/millpool/v1/admin_pb';
import {
  ChargeKind,
  type EntryDetail,
  EntryKind,
  type LedgerItem,
  UsageSource,
} from '../../gen/millpool/v1/billing_pb';
import { LineKind } from '../../gen/millpool/v1/booking_pb';
import type { Translate } from '../../i18n';
import type { Format } from '../../lib/format';
import { joined } from '../../lib/text';
import { lineName, linesText } from '../../orders/priceLines';

export function kindName(kind: EntryKind, t: Translate): string {
  return {
    [EntryKind.UNSPECIFIED]: '',
    [EntryKind.MACHINING]: t('Machining', '加工费'),
    [EntryKind.TRANSPORT]: t('Transport', '厂间运费'),
    [EntryKind.REVERSAL]: t('Reversal', '红字冲销'),
    [EntryKind.CANCELLATION_FEE]: t('Cancellation fee', '取消费'),
    [EntryKind.CANCELLATION_REFUND]: t('Cancellation fee returned', '取消费退还'),
    [EntryKind.LATE_CREDIT]: t('Credit for late delivery', '延期赔偿'),
    [EntryKind.DISPUTE_CREDIT]: t('Dispute credit', '异议调整'),
    [EntryKind.SCRAP_CREDIT]: t('Credit for scrap', '报废赔偿'),
    [EntryKind.LOST_LOT_CREDIT]: t('Credit for a lost lot', '整批报废赔偿'),
    [EntryKind.AMENDMENT_FEE]: t('Amendment fee', '改单费'),
    [EntryKind.COMPENSATION]: t('Compensation', '差价补偿'),
    [EntryKind.CARRIAGE]: t('Carriage', '承运费'),
    [EntryKind.ONE_OFF_COST]: t('One-off cost', '一次性费用'),
    [EntryKind.CREDIT_REVERSAL]: t('Credit reversed', '异议调整冲销'),
    [EntryKind.SET_OFF]: t('Set-off', '应收应付抵销'),
    [EntryKind.INPUT_VAT]: t('Member’s VAT', '成员开票税额'),
    [EntryKind.PAYMENT]: t('Payment', '收付款'),
    [EntryKind.PAYMENT_REVERSAL]: t('Payment reversed', '收付款冲销'),
  }[kind];
}

function chargeName(kind: ChargeKind, t: Translate): string | undefined {
  return {
    [ChargeKind.UNSPECIFIED]: undefined,
    [ChargeKind.MACHINING]: lineName(LineKind.MACHINING, t),
    [ChargeKind.SETUP]: lineName(LineKind.SETUP, t),
    [ChargeKind.TRIP]: lineName(LineKind.TRIP, t),
    [ChargeKind.MATERIAL]: lineName(LineKind.MATERIAL, t),
    [ChargeKind.OUTSIDE_STEP]: lineName(LineKind.OUTSIDE_STEP, t),
    [ChargeKind.DELIVERY]: lineName(LineKind.DELIVERY, t),
    [ChargeKind.OVERTIME]: lineName(LineKind.OVERTIME, t),
    [ChargeKind.ONE_OFF]: lineName(LineKind.ONE_OFF, t),
    [ChargeKind.MATERIAL_FEE]: t('Cancellation fee for material', '备料取消费'),
    [ChargeKind.BOUGHT_BLANKS]: t('Bought blanks', '已购毛坯'),
    [ChargeKind.FINISHED_PIECES]: t('Pieces finished before cancelling', '取消前已完成工件'),
    [ChargeKind.UNRETURNED_PIECES]: t('Pieces not returned', '未退回工件'),
    [ChargeKind.RESCUE_OVERTIME]: t('Overtime to keep the promise', '保交期加班费'),
    [ChargeKind.MISSED_OVERTIME]: t('Overtime lost to a delay', '因延误落空的加班费'),
    [ChargeKind.OWN_RATES]: t('Top-up to own rates', '补足至本厂费率'),
    [ChargeKind.STAND_IN]: t('Extra cost of a stand-in', '替代方差价'),
    [ChargeKind.REMAKE]: t('Extra cost of a remake', '补做差价'),
    [ChargeKind.DETOUR]: t('Extra trip', '改厂转运费'),
    [ChargeKind.LOST_PIECES]: t('Lost or rejected pieces', '丢失或不合格工件'),
    [ChargeKind.LATE_SHARE]: t('Share of the late credit', '分摊延期赔偿'),
    [ChargeKind.DAMAGES]: t('Damages', '损失赔偿'),
  }[kind];
}

/** The kinds that a precise kind replaces. With any other, it says what is reversed or credited. */
const BROAD_KINDS = [
  EntryKind.MACHINING,
  EntryKind.TRANSPORT,
  EntryKind.ONE_OFF_COST,
  EntryKind.COMPENSATION,
  EntryKind.CARRIAGE,
];

export function entryName(kind: EntryKind, detail: EntryDetail | undefined, t: Translate): string {
  const precise = detail && chargeName(detail.kind, t);
  // Damages are stored as a credit for a lost lot, although no lot need be lost.
  const isReplaced = BROAD_KINDS.includes(kind) || detail?.kind === ChargeKind.DAMAGES;
  return precise && isReplaced ? precise : joined(kindName(kind, t), precise);
}

/** The supplies within a charge, with their amounts; empty if it has none. */
export function suppliesText(detail: EntryDetail | undefined, t: Translate, format: Format): string {
  const parts = linesText(detail?.included ?? [], t, format);
  return parts && t(`Includes ${parts} (with VAT)`, `其中${parts}（含税）`);
}

export function sourceName(source: UsageSource, t: Translate): string {
  return {
    [UsageSource.UNSPECIFIED]: '',
    [UsageSource.MEASURED]: t('Measured', '设备实测'),
    [UsageSource.MANUAL]: t('Entered by hand', '人工报工'),
    [UsageSource.PLANNED]: t('Planned time', '按计划工时'),
    [UsageSource.CORRECTED]: t('Corrected', '人工更正'),
    [UsageSource.INTERRUPTED]: t('Until cancelled', '计至取消时'),
  }[source];
}

/** The operation and sub-lot; empty for an item that concerns no machine's work. */
export function operationName({ kind, machineId, operation, lot }: LedgerItem, t: Translate): string {
  if (!machineId || kind === EntryKind.LATE_CREDIT) return '';
  const subLot = lot > 0 ? t(`, sub-lot ${lot + 1}`, `，子批次 ${lot + 1}`) : '';
  return t(`Operation ${operation + 1}`, `工序 ${operation + 1}`) + subLot;
}

/** A time to the second, so that multiplying it by the rate gives the charge. */
export function exactDuration(seconds: bigint, t: Translate): string {
  const [hours, minutes, rest] = [seconds / 3600n, (seconds / 60n) % 60n, seconds % 60n];
  const parts = [
    hours && `${hours} ${t('h', '小时')}`,
    minutes && `${minutes} ${t('min', '分')}`,
    rest && `${rest} ${t('s', '秒')}`,
  ];
  return parts.filter(Boolean).join(' ') || '0';
}

/** The source of the policy's default factor. Any other is the operator's own text. */
const DEFAULT_SOURCE = 'Ministry of Ecology and Environment / National Bureau of Statistics';

export function gridFactorText({ region, year, mgPerKwh, source }: GridFactor, t: Translate): string {
  const publisher = source === DEFAULT_SOURCE ? t(source, '生态环境部、国家统计局') : source;
  return `${mgPerKwh / 1e6} kg CO₂e/kWh (${region}, ${year}, ${publisher})`;
}
