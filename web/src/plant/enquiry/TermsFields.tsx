import { Alert, Radio } from 'antd';
import type { ReactNode } from 'react';
import { usePolicy } from '../../api/policy';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { emptyDraft } from '../../orders/form/draft';
import { DraftContext, More, TextField } from '../../orders/form/Field';
import { DAY_S, type Terms } from './form';
import { answerable, type Part } from './parts';
import { type Context, lacks } from './read';
import { SupplyField } from './SupplyField';

interface Props {
  typed: Terms;
  parts: Part[];
  /** The parts that the plant itself takes to the buyer. */
  delivered: Part[];
  context: Context;
  isChecked: boolean;
  onChange(terms: Terms): void;
}

function VatWarning({ parts }: { parts: Part[] }): ReactNode {
  const t = useT();
  const vatBp = usePolicy().data?.commercial?.terms?.vatBp;
  if (!vatBp || !parts[0]?.questions[0]?.plant.lacksVatRate) return null;

  const text = t(
    'Your company has set no VAT rate, so you are paid only the net amounts. Enter it with your bank details.',
    '本企业尚未填写开票税率，联盟只付不含税金额。请在“开户信息”中补填。',
  );
  return <Alert role="note" type="warning" showIcon title={text} />;
}

/** What the plant binds itself to. */
function Rule({ typed, parts, context }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const ends = parts.flatMap(answerable).map(({ enquiry }) => Number(enquiry.validUntilS));
  const until = format.date(Math.min(useNow() + context.terms.validDays * DAY_S, ...ends));

  const rule = typed.isFixed
    ? t(
        `Prices include VAT and hold until ${until}, also for repeat orders and 20% more or fewer pieces. They bind you after an hour. `,
        `价格含税，有效期至 ${until}，返单或数量增减 20% 以内同价。发出一小时后不可涨价或撤回，`,
      )
    : t(
        'You are paid for the time used, up to your minutes. Supplies must be on your price list. ',
        '按实际工时计费，以所报工时为上限；材料、外协和送货须已列入价目表。',
      );
  return <div className="muted">{rule + t('If the buyer books, you have accepted.', '需求方下单即视为接单。')}</div>;
}

/** How the plant is paid, for how long that holds, and its price for delivery. */
export function TermsFields(props: Props): ReactNode {
  const t = useT();
  const { typed, parts, delivered, context, isChecked, onChange } = props;
  const { faults } = context.terms;

  const isUnlisted = delivered.some((part) => lacks(part, 'delivery'));
  const delivery = typed.isFixed && delivered.length > 0 && (
    <SupplyField
      name="delivery"
      label={t('Price of a delivery', '每次送货费')}
      value={typed.delivery}
      isUnlisted={isUnlisted}
      listed={context.priceList.delivery}
      onChange={(text) => onChange({ ...typed, delivery: text })}
    />
  );

  return (
    <DraftContext
      value={{ draft: emptyDraft(), missing: faults.missing, errors: faults.shown(isChecked), change: () => undefined }}
    >
      <div className="draft-fields">
        {isUnlisted && delivery && <div className="draft-grid">{delivery}</div>}
        <Rule {...props} />
        <More title={t('Other terms', '修改条件')} names={isUnlisted ? ['validDays'] : ['validDays', 'delivery']}>
          <Radio.Group
            className="enquiry-wide"
            aria-label={t('Pay', '计价方式')}
            value={typed.isFixed}
            options={[
              { value: true, label: t('Fixed price', '固定单价') },
              { value: false, label: t('Pay by use', '按实际工时') },
            ]}
            onChange={({ target }) => onChange({ ...typed, isFixed: target.value as boolean })}
          />
          {typed.isFixed && (
            <TextField
              name="validDays"
              label={t('Prices hold for', '报价有效期')}
              kind="number"
              unit={t('days', '天')}
              value={typed.validDays}
              onChange={(validDays) => onChange({ ...typed, validDays })}
            />
          )}
          {!isUnlisted && delivery}
        </More>
        <VatWarning parts={parts} />
      </div>
    </DraftContext>
  );
}
