import type { Policy } from '../../gen/millpool/v1/admin_pb';
import type { Translate } from '../../i18n';
import { AMOUNT_MAX_FEN, CHINA_OFFSET_S, PERCENT, scaled, signed, yuan } from '../../lib/units';
import type { PolicyGroup } from './policyFields';

export function hasTerms({ commercial }: Policy): boolean {
  const { vatBp, feeBp, cancellationFeeBp, lateCreditBpPerDay } = commercial?.terms ?? {};
  return [vatBp, feeBp, cancellationFeeBp, lateCreditBpPerDay].some(Boolean);
}

/** The policy's commercial rules. */
export function commercialGroup(t: Translate): PolicyGroup {
  const hours = scaled(t('h', '小时'), 3600);
  const rate = { unit: PERCENT, max: 10_000 };
  return {
    title: t('Commercial rules', '商务规则'),
    hint: t(
      'A rate of 0 turns its rule off. Existing bookings keep their terms.',
      '费率为 0 表示不启用。已有订单仍按下单时的条款执行。',
    ),
    fields: [
      {
        ...rate,
        path: 'commercial.terms.fee_bp',
        label: t('Alliance fee', '联盟服务费率'),
        help: t('Deducted from a member’s income before VAT.', '按不含税金额从成员企业的收入中扣除。'),
      },
      {
        ...rate,
        path: 'commercial.terms.vat_bp',
        label: t('VAT rate', '增值税税率'),
        help: t('All prices and machine rates include it.', '所有报价和设备单价均为含税价。'),
      },
      {
        ...rate,
        path: 'commercial.terms.cancellation_fee_bp',
        label: t('Cancellation fee', '取消费率'),
        help: t(
          'Of an operation’s price; returned as far as its time is booked again.',
          '按被取消工序的价格计收；时段再次售出的部分退还。',
        ),
      },
      {
        path: 'commercial.terms.cancellation_window_s',
        label: t('Cancellation notice', '免费取消提前期'),
        help: t(
          'Cancelling this long before the start is free. With 0 the fee always applies.',
          '提前这么久取消不收费；0 表示一律收取。',
        ),
        unit: hours,
        max: 366 * 86_400,
      },
      {
        ...rate,
        path: 'commercial.terms.late_credit_bp_per_day',
        label: t('Credit per day late', '每日延期赔偿比例'),
        help: t(
          'Of the charges for machining and transport; the member that caused the delay pays it.',
          '按加工费和厂间运费计算，由造成延期的成员企业承担。',
        ),
      },
      {
        ...rate,
        path: 'commercial.terms.late_credit_max_bp',
        label: t('Highest credit for lateness', '延期赔偿上限'),
        help: t('0 allows up to all of the charges.', '0 表示最多可减免全部费用。'),
      },
      {
        path: 'commercial.credit_limit_fen',
        label: t('Default credit limit', '默认信用额度'),
        help: t(
          'The most that a buyer may owe, with open bookings. 0 means no limit.',
          '每个需求方的欠款与未完工订单之和的上限；0 表示不限。',
        ),
        unit: yuan(t),
        max: AMOUNT_MAX_FEN,
      },
      {
        path: 'commercial.utc_offset_s',
        label: t('Billing time zone', '账期时区'),
        help: t('Hours ahead of UTC; 8 is China time.', '与 UTC 的时差；8 为北京时间。'),
        unit: signed(hours),
        min: -43_200,
        max: 50_400,
        ifAbsent: CHINA_OFFSET_S,
      },
    ],
  };
}
