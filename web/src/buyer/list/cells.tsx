/** What each kind of line shows in the list's columns. */

import type { ReactNode } from 'react';
import { EnquiryStatus } from '../../enquiries/status';
import { type Booking, BookingStatus, OrderStage } from '../../gen/millpool/v1/booking_pb';
import type { Enquiry } from '../../gen/millpool/v1/parts_pb';
import { RowStage, type RowSummary } from '../../gen/millpool/v1/purchase_pb';
import type { QuotationSummary } from '../../gen/millpool/v1/quotation_pb';
import { hoursOf, slotText } from '../../hourly/words';
import type { Translate } from '../../i18n';
import type { Format } from '../../lib/format';
import { amountOf } from '../../orders/amountColumn';
import { piecesGoodOf } from '../../orders/amounts';
import { lateText } from '../../orders/late';
import { isClosing, isOpen, isShort, NO_RISK, OrderStatus, promisedDateOf } from '../../orders/status';
import { unitPriceFen } from '../../orders/unitPrice';
import { partName } from '../../parts/name';
import { buyAgainPath } from '../../purchase/paths';
import { Pill, type Tone } from '../../ui/Pill';
import type { Line } from './groups';

/** The values of the list's `?status=`. */
export type Filter = 'decide' | 'unbooked' | 'confirmed' | 'at-risk' | 'completed' | 'cancelled';

export interface Cells {
  /** The line's own page. */
  path: string;
  part: string;
  /** Shown beside the part, if that is not named after it. */
  material?: string;
  /** Further texts that find it. */
  keywords?: string[];
  quantity?: number;
  /** The good pieces of a short delivery. */
  piecesGood?: number;
  unitFen?: bigint;
  /** With freight and credits. */
  amountFen?: number;
  /** An order of parts, whose amount is shown by kind. */
  order?: Booking;
  /** When it is promised, or else is wanted. */
  dateS?: bigint;
  isWanted?: boolean;
  state: ReactNode;
  filters: (Filter | false)[];
  againPath?: string;
}

export interface Context {
  t: Translate;
  format: Format;
  materialName: (id: string) => string;
  /** The bookings that are late or at risk now, by id. */
  risks: Map<string, Booking>;
}

function orderFilters(booking: Booking, isAtRisk: boolean): Cells['filters'] {
  const { status, stage } = booking;
  return [
    (status === BookingStatus.HELD || stage === OrderStage.TO_INSPECT || isShort(booking)) && 'decide',
    (status === BookingStatus.CONFIRMED || isClosing(booking)) && 'confirmed',
    isAtRisk && 'at-risk',
    status === BookingStatus.COMPLETED && !isClosing(booking) && 'completed',
    (status === BookingStatus.CANCELLED || status === BookingStatus.EXPIRED) && 'cancelled',
  ];
}

function orderState(booking: Booking, risk: Booking | undefined, t: Translate): ReactNode {
  if (!risk) return <OrderStatus booking={booking} risk={NO_RISK} />;
  return <Pill tone="bad">{risk.lateS > 0n ? lateText(risk.lateS, t) : t('At risk', '交期有风险')}</Pill>;
}

function orderCells(booking: Booking, { t, format, materialName, risks }: Context): Cells {
  const { id, assignments, promise } = booking;
  const { reference, details, options, material, quantity } = booking.order!;
  const price = promise?.price;

  const isAwaited = isOpen(booking) || booking.stage === OrderStage.IN_DELIVERY;
  const risk = isAwaited ? risks.get(id) : undefined;
  const common = {
    path: `/orders/${id}`,
    keywords: [id, reference, material],
    amountFen: amountOf(booking),
    dateS: promisedDateOf(booking),
    state: orderState(booking, risk, t),
    filters: orderFilters(booking, Boolean(risk)),
  };
  if (options?.slot) return { ...common, part: slotText(hoursOf(options.slot, assignments), t, format) };

  return {
    ...common,
    part: partName(details),
    material: materialName(material),
    quantity,
    piecesGood: piecesGoodOf(booking),
    unitFen: price && unitPriceFen(price, quantity),
    order: booking,
    againPath: buyAgainPath(id),
  };
}

function rowState({ stage, hasQuestion, hasExpired }: RowSummary, t: Translate): [Tone, string] {
  if (stage === RowStage.BOOKED) return ['good', t('Booked', '已下单')];
  if (hasQuestion) return ['warning', t('Reply to the plant', '待回复工厂')];
  if (stage === RowStage.ANSWERED) return ['warning', t('Ready to book', '可下单')];
  if (stage === RowStage.ASKED) return ['info', t('Waiting for a price', '待报价')];
  if (hasExpired) return ['warning', t('Price expired', '报价已过期')];
  return ['neutral', stage === RowStage.TIMED ? t('Not booked', '未下单') : t('No price', '暂无报价')];
}

function rowCells(purchaseId: string, row: RowSummary | undefined, { t }: Context): Cells {
  const path = `/purchases/${purchaseId}`;
  if (!row) return { path, part: t('No parts yet', '尚无零件'), state: undefined, filters: ['unbooked'] };

  const { part, quantity, dueS, booking } = row;
  const [tone, label] = rowState(row, t);
  return {
    path,
    part,
    quantity,
    amountFen: booking && Number(booking.totalFen),
    dateS: booking?.promisedByS ?? dueS,
    isWanted: !booking,
    state: <Pill tone={tone}>{label}</Pill>,
    filters: [!booking && 'unbooked', tone === 'warning' && 'decide'],
  };
}

function quotationCells({ number, parts, lines, bookedLines, totalFen }: QuotationSummary, { t }: Context): Cells {
  const more = lines > parts.length ? t(` and ${lines - parts.length} more`, ` 等 ${lines} 项`) : '';
  return {
    path: `/purchases/${number}`,
    part: parts.join(t(', ', '、')) + more,
    amountFen: bookedLines === 0 ? Number(totalFen) : undefined,
    state: <Pill>{bookedLines === 0 ? t('Not booked', '未下单') : t('Partly booked', '部分下单')}</Pill>,
    filters: ['unbooked'],
  };
}

function enquiryCells(enquiry: Enquiry, { materialName }: Context): Cells {
  const { details, material, quantity, dueS } = enquiry.order!;
  return {
    path: `/purchases/${enquiry.id}`,
    part: partName(details),
    material: materialName(material),
    keywords: [enquiry.id],
    quantity,
    dateS: dueS,
    isWanted: true,
    state: <EnquiryStatus enquiry={enquiry} />,
    filters: [enquiry.isOpen ? 'unbooked' : 'cancelled', enquiry.isYourTurn && 'decide'],
  };
}

export function cellsOf(line: Line, context: Context): Cells {
  switch (line.kind) {
    case 'order':
      return orderCells(line.booking, context);
    case 'row':
      return rowCells(line.purchaseId, line.row, context);
    case 'quotation':
      return quotationCells(line.quotation, context);
    case 'enquiry':
      return enquiryCells(line.enquiry, context);
  }
}
