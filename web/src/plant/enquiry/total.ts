import { create } from '@bufbuild/protobuf';
import { usePolicy } from '../../api/policy';
import { PriceSchema } from '../../gen/millpool/v1/booking_pb';
import type { CommercialTerms } from '../../gen/millpool/v1/terms_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { unitPriceFen } from '../../orders/unitPrice';

const WHOLE_BP = 10_000n;

/** A member's income from a price. As in the ledger, VAT is rounded half up, and the fee down. */
export function netFen(grossFen: bigint, { vatBp, feeBp }: Pick<CommercialTerms, 'vatBp' | 'feeBp'>): bigint {
  const vatFen = ((2n * grossFen * BigInt(vatBp)) / (WHOLE_BP + BigInt(vatBp)) + 1n) / 2n;
  const feeFen = ((grossFen - vatFen) * BigInt(feeBp)) / WHOLE_BP;
  return grossFen - vatFen - feeFen;
}

/** A lot's price, without the delivery that the parts share. */
export interface LotPrice {
  quantity: number;
  /** Machining, material and outside steps. */
  partsFen: bigint;
  oneOffFen: bigint;
  /** Other plants add their prices to it. */
  isShare: boolean;
}

/** Words the unit price that the buyer sees, and the lot's total. */
export function usePriceTexts(): (price: LotPrice) => [unit: string, total: string] {
  const t = useT();
  const format = useFormat();
  const { vatBp = 0, feeBp = 0 } = usePolicy().data?.commercial?.terms ?? {};

  return ({ quantity, partsFen, oneOffFen, isShare }) => {
    const unit = format.money(unitPriceFen(create(PriceSchema, { totalFen: partsFen }), quantity));
    const total = format.money(partsFen + oneOffFen);
    const net = format.money(netFen(partsFen + oneOffFen, { vatBp, feeBp }));

    return [
      isShare
        ? t(`Your share is ${unit} each`, `本厂部分 ${unit}/件`)
        : t(`The buyer sees ${unit} each`, `需求方看到的单价 ${unit}`),
      joined(
        t(`${total} in all`, `合计 ${total}`),
        feeBp > 0
          ? t(`${net} net of VAT and fee`, `扣除税费后 ${net}`)
          : vatBp > 0 && t(`${net} net of VAT`, `不含税 ${net}`),
      ),
    ];
  };
}
