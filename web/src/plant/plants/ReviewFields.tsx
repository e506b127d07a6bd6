import { Form, Radio } from 'antd';
import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../../api/policy';
import { ReviewRule } from '../../gen/millpool/v1/company_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { AMOUNT_MAX_FEN, yuan } from '../../lib/units';
import { NumberField } from '../../ui/NumberField';

export function reviewRules(t: Translate): { value: ReviewRule; label: string }[] {
  return [
    { value: ReviewRule.UNSPECIFIED, label: t('Accept automatically', '自动接单') },
    { value: ReviewRule.ALL, label: t('Review every job', '每单人工确认') },
    { value: ReviewRule.NEW_PARTS, label: t('Review new parts only', '仅新零件人工确认') },
    { value: ReviewRule.ABOVE_AMOUNT, label: t('Review above an amount', '超过金额时人工确认') },
  ];
}

export function ReviewFields({ review }: { review: ReviewRule }): ReactNode {
  const [t, rules] = [useT(), useFulfilmentRules()];
  const time = useFormat().duration(rules?.reviewS ?? 0);
  const effect =
    rules && t(`${time} of working time without an answer count as declining.`, `工作时间内 ${time}未答复视为拒单。`);
  const risk = t(
    'You then accept the buyer’s minutes unseen, and they limit your pay.',
    '自动接单即认可需求方填写的工时，加工费以该工时为上限。',
  );
  return (
    <>
      <Form.Item name="review" label={t('New jobs', '接单方式')} extra={review ? effect : risk}>
        <Radio.Group vertical options={reviewRules(t)} />
      </Form.Item>
      {review === ReviewRule.ABOVE_AMOUNT && (
        <NumberField
          name="reviewAbove"
          field={{ label: t('Pay above', '加工费超过'), unit: yuan(t), max: AMOUNT_MAX_FEN }}
        />
      )}
    </>
  );
}
