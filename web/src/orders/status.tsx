import type { ReactNode } from 'react';
import { type Booking, BookingStatus, OperationState, OrderStage } from '../gen/millpool/v1/booking_pb';
import { type Translate, useT } from '../i18n';
import { Pill, type Tone } from '../ui/Pill';
import { lateText } from './late';

export function isOpen({ status }: Booking): boolean {
  return status === BookingStatus.HELD || status === BookingStatus.CONFIRMED;
}

export function hasBegun(booking: Booking): boolean {
  return booking.assignments.some(({ state }) => state !== OperationState.PLANNED);
}

/** A short delivery that the buyer has neither accepted nor had remade. */
export function isShort({ status, delivery, order }: Booking): boolean {
  if (status !== BookingStatus.COMPLETED || !delivery || !order) return false;
  return !delivery.acceptedShort && delivery.piecesGood < order.quantity;
}

/** The date that a list shows: the promise, unless the order was called off. */
export function promisedDateOf(booking: Booking): bigint | undefined {
  return isOpen(booking) || booking.status === BookingStatus.COMPLETED ? booking.promise?.byS : undefined;
}

/** Production is over, and the parts are not accepted yet. */
export function isClosing({ stage }: Booking): boolean {
  return stage === OrderStage.IN_DELIVERY || stage === OrderStage.TO_INSPECT || stage === OrderStage.TO_RESOLVE;
}

function standing(booking: Booking, t: Translate): [Tone, string] {
  const stages: Partial<Record<OrderStage, [Tone, string]>> = {
    [OrderStage.IN_DELIVERY]: ['info', t('In delivery', '交付中')],
    [OrderStage.TO_INSPECT]: ['warning', t('To inspect', '待验收')],
    [OrderStage.TO_RESOLVE]: ['warning', t('To resolve', '待处理')],
    [OrderStage.REMAKING]: ['info', t('Remaking', '补做中')],
    [OrderStage.ACCEPTED]: ['good', t('Completed', '已完成')],
  };
  const stage = stages[booking.stage];
  if (stage) return stage;
  switch (booking.status) {
    case BookingStatus.HELD:
      return ['warning', t('On hold', '预留中')];
    case BookingStatus.CONFIRMED:
      return ['info', hasBegun(booking) ? t('In production', '生产中') : t('Confirmed', '已确认')];
    case BookingStatus.COMPLETED:
      return isShort(booking) ? ['warning', t('Short delivery', '数量不足')] : ['good', t('Completed', '已完成')];
    case BookingStatus.EXPIRED:
      return ['neutral', t('Hold expired', '预留已过期')];
    default:
      return ['neutral', t('Cancelled', '已取消')];
  }
}

type Risk = Pick<Booking, 'atRisk' | 'lateS'>;

export const NO_RISK: Risk = { atRisk: false, lateS: 0n };

/** A watched booking does not follow the clock, so a live list passes its `risk` separately. */
export function OrderStatus({ booking, risk = booking }: { booking: Booking; risk?: Risk }): ReactNode {
  const t = useT();
  const [tone, label] = standing(booking, t);
  const alarm = risk.lateS > 0n ? lateText(risk.lateS, t) : risk.atRisk && t('At risk', '交期有风险');
  const isAwaited = isOpen(booking) || booking.stage === OrderStage.IN_DELIVERY;
  const wasLate = booking.status === BookingStatus.COMPLETED && booking.lateS > 0n;

  return (
    <span className="row" style={{ display: 'inline-flex', gap: 4 }}>
      <Pill tone={tone}>{label}</Pill>
      {isAwaited && alarm && <Pill tone="bad">{alarm}</Pill>}
      {!isAwaited && wasLate && <Pill tone="warning">{lateText(booking.lateS, t)}</Pill>}
    </span>
  );
}
