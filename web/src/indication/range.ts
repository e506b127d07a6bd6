import type { UseQueryOptions } from '@tanstack/react-query';
import type { GetIndicationResponse } from '../gen/millpool/v1/indication_pb';
import type { Format } from '../lib/format';
import { indicationService } from './api';
import type { Blank } from './blank';

export interface Lot {
  material: string;
  /** Anything but a valid quantity asks for one. */
  quantity: number;
  withMaterial?: boolean;
}

/** A row and the purchase's total share it. */
export function indicationQuery(lot: Lot, { size, isRound, massG }: Blank): UseQueryOptions<GetIndicationResponse> {
  const { material, quantity, withMaterial } = lot;

  return {
    queryKey: ['indication', material, quantity, withMaterial, size, isRound, `${massG}`],
    queryFn: ({ signal }) =>
      indicationService.getIndication({ material, quantity, withMaterial, size, isRound, massG }, { signal }),
  };
}

export function rangeText(lowFen: bigint, highFen: bigint, format: Format): string {
  const yuan = (fen: bigint): string => format.number(Number(fen) / 100, 2);
  return `¥${yuan(lowFen)}–${yuan(highFen)}`;
}
