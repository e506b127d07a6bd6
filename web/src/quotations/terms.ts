import type { PricedLine } from '../gen/millpool/v1/quotation_pb';
import type { CommercialTerms } from '../gen/millpool/v1/terms_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { lineTerms, termFacts } from '../orders/termFacts';

type Term = [label: string, text: string];

/** The terms that apply to these lines. The alliance's fee is the plant's affair. */
export function useLineTerms(terms: CommercialTerms | undefined, lines: PricedLine[]): Term[] {
  const t = useT();
  const format = useFormat();
  const fixed: Term = [t('Fixed price', '固定单价'), t('You pay for the good pieces.', '按合格件数结算。')];
  const byUse: Term = [
    t('Pay by use', '按用量计费'),
    t(
      'The time used is charged, up to the amount shown. The plant may propose a higher price, which you can refuse.',
      '按实际工时结算，不超过所列金额。工厂可能提出加价，您可以拒绝。',
    ),
  ];
  const hasSupplies = lines.some(({ order }) => order?.supplies);

  return [
    lines.some(({ confirmedUntilS }) => confirmedUntilS) && fixed,
    lines.some(({ confirmedUntilS }) => !confirmedUntilS) && byUse,
    ...termFacts(terms && { ...terms, feeBp: 0 }, t, format),
    hasSupplies && lineTerms(t),
  ].filter((term) => term !== false);
}
