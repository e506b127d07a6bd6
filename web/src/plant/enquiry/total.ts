import { usePolicy } from '../../api/policy';
import type { CommercialTerms } from '../../gen/millpool/v1/terms_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import type { Part } from './parts';

const WHOLE_BP = 10_000n;

/** A member's income from a price. As in the ledger, VAT is rounded half up, and the fee down. */
export function netFen(grossFen: bigint, { vatBp, feeBp }: Pick<CommercialTerms, 'vatBp' | 'feeBp'>): bigint {
  const vatFen = ((2n * grossFen * BigInt(vatBp)) / (WHOLE_BP + BigInt(vatBp)) + 1n) / 2n;
  const feeFen = ((grossFen - vatFen) * BigInt(feeBp)) / WHOLE_BP;
  return grossFen - vatFen - feeFen;
}

/** Words a part's total, which leaves out the delivery that the parts share. */
export function useTotalText({ order }: Part): (fen: bigint) => string {
  const t = useT();
  const format = useFormat();
  const { vatBp = 0, feeBp = 0 } = usePolicy().data?.commercial?.terms ?? {};

  return (fen) => {
    const total = format.money(fen);
    const net = format.money(netFen(fen, { vatBp, feeBp }));
    return joined(
      order.supplies?.delivery
        ? t(`${total} without delivery`, `合计 ${total}（送货费另计）`)
        : t(`${total} in all`, `合计 ${total}`),
      feeBp > 0
        ? t(`${net} net of VAT and fee`, `扣除税额和服务费后 ${net}`)
        : vatBp > 0 && t(`${net} net of VAT`, `不含税 ${net}`),
    );
  };
}
