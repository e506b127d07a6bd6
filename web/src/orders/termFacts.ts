import type { CommercialTerms } from '../gen/millpool/v1/terms_pb';
import type { Translate } from '../i18n';
import type { Format } from '../lib/format';

/** How the terms differ for a booking with price lines. */
export function lineTerms(t: Translate): [label: string, text: string] {
  return [
    t('Other costs', '其他费用'),
    t(
      'Material that a plant has bought is paid if you cancel, and is yours. A late credit covers only machining, setup and transport.',
      '取消订单时，工厂已购的材料照常计费并归需求方所有。延期赔偿仅按加工费、调机费和厂间运费计算。',
    ),
  ];
}

/** Each commercial term that is on, in words. */
export function termFacts(
  terms: CommercialTerms | undefined,
  t: Translate,
  format: Format,
): [label: string, text: string][] {
  if (!terms) return [];
  const percent = (bp: number): string => `${format.number(bp / 100, 2)}%`;
  const [vat, fee, cancellation] = [terms.vatBp, terms.feeBp, terms.cancellationFeeBp].map(percent);
  const [daily, most] = [terms.lateCreditBpPerDay, terms.lateCreditMaxBp || 10_000].map(percent);
  const hours = format.number(terms.cancellationWindowS / 3600, 2);
  const operations = terms.cancellationWindowS
    ? t(`operations that start within ${hours} h`, `距开工 ${hours} 小时以内的工序`)
    : t('the cancelled operations', '被取消的工序');
  const all: [number, string, string][] = [
    [terms.vatBp, t('VAT', '增值税'), t(`Prices include ${vat}.`, `价格已含 ${vat} 增值税。`)],
    [
      terms.cancellationFeeBp,
      t('Cancellation fee', '取消费'),
      t(
        `${cancellation} of the price of ${operations}, returned as far as the time is booked again. It also applies to time that an amendment frees. Holds and orders at risk are free to cancel.`,
        `${operations}按其价格的 ${cancellation} 收取；时段再次售出的部分予以退还。修改订单所释放的时段同样适用。预留订单和交期有风险的订单可免费取消。`,
      ),
    ],
    [
      terms.lateCreditBpPerDay,
      t('Late delivery', '延期赔偿'),
      t(
        `${daily} of the charges is credited for each started day, up to ${most}.`,
        `每延期一天（不足一天按一天计）减免费用的 ${daily}，最多 ${most}。`,
      ),
    ],
    [
      terms.feeBp,
      t('Alliance fee', '联盟服务费'),
      t(`${fee}, paid by the plant and not added to the price.`, `${fee}，由承制企业承担，不另向需求方收取。`),
    ],
  ];
  return all.filter(([rate]) => rate > 0).map(([, label, text]) => [label, text]);
}
