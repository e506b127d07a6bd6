import { LineKind, type Price, type PriceLine } from '../gen/millpool/v1/booking_pb';
import type { Translate } from '../i18n';
import type { Format } from '../lib/format';

export type Line = Pick<PriceLine, 'kind' | 'fen'>;

export function lineName(kind: LineKind, t: Translate): string {
  const other = t('Other', '其他费用');
  const names: Record<LineKind, string> = {
    [LineKind.UNSPECIFIED]: other,
    [LineKind.MACHINING]: t('Machining', '加工费'),
    [LineKind.SETUP]: t('Setup', '调机费'),
    [LineKind.TRIP]: t('Transport', '厂间运费'),
    [LineKind.MATERIAL]: t('Material', '材料费'),
    [LineKind.OUTSIDE_STEP]: t('Outside steps', '外协费'),
    [LineKind.DELIVERY]: t('Delivery', '送货费'),
    [LineKind.OVERTIME]: t('Overtime premium', '加班费'),
    [LineKind.ONE_OFF]: t('One-off cost', '一次性费用'),
  };
  return names[kind] ?? other;
}

/** The lines of a quote, or of a booking that stores none. They add up to its total. */
export function linesOf({ processingFen, setupFen, transportFen, overtimeFen, oneOffFen, supplies }: Price): Line[] {
  const extras = [
    { kind: LineKind.MATERIAL, fen: supplies?.materialFen ?? 0n },
    { kind: LineKind.OUTSIDE_STEP, fen: supplies?.outsideStepsFen ?? 0n },
    { kind: LineKind.DELIVERY, fen: supplies?.deliveryFen ?? 0n },
    { kind: LineKind.OVERTIME, fen: overtimeFen },
    { kind: LineKind.ONE_OFF, fen: oneOffFen },
  ];

  return [
    { kind: LineKind.MACHINING, fen: extras.reduce((rest, { fen }) => rest - fen, processingFen) },
    { kind: LineKind.SETUP, fen: setupFen },
    { kind: LineKind.TRIP, fen: transportFen },
    ...extras,
  ].filter(({ fen }) => fen !== 0n);
}

/** The lines as part of a sentence. */
export function linesText(lines: Line[], t: Translate, format: Format): string {
  return lines.map(({ kind, fen }) => `${lineName(kind, t).toLowerCase()} ${format.money(fen)}`).join(t(', ', '、'));
}

export function fixedPriceText(fenPerPiece: bigint, t: Translate, format: Format): string {
  const price = format.money(fenPerPiece);
  return t(`Fixed price for machining: ${price} per good piece`, `加工费按件计价：每件合格品 ${price}`);
}
