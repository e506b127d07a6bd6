import { Alert, Radio } from 'antd';
import type { ReactNode } from 'react';
import { useFulfilmentRules, usePolicy } from '../../api/policy';
import { useT } from '../../i18n';
import { emptyDraft } from '../../orders/form/draft';
import { DraftContext, TextField } from '../../orders/form/Field';
import type { Terms } from './form';
import type { Part } from './parts';
import { type Context, lacks } from './read';
import { SupplyField } from './SupplyField';

interface Props {
  typed: Terms;
  parts: Part[];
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

/** How the plant is paid, for how long that holds, and its price for delivery. */
export function TermsFields({ typed, parts, context, isChecked, onChange }: Props): ReactNode {
  const t = useT();
  const { faults } = context.terms;
  const mayFix = useFulfilmentRules()?.fairOutcomes;
  const rule = typed.isFixed
    ? t(
        'Prices include VAT. You get the piece price for each good piece, however long setup and machining take. Supplies come on top, and parts that travel together pay one delivery. After an hour, you can no longer raise or withdraw a price. If the buyer books, you have accepted the job.',
        '价格均含税。加工单价含调机，按合格数结算，与实际用时无关；材料、外协和送货另计，一起送的零件只收一次送货费。报价发出一小时后不能再涨价或撤回，需求方下单即视为本厂接单。',
      )
    : t(
        'You are paid for the time used, up to the minutes that you state. Supplies must be on your price list. If the buyer books, you have accepted the job.',
        '按实际工时计费，以所报工时为上限；材料、外协和送货须已列入价目表。需求方下单即视为本厂接单。',
      );

  return (
    <DraftContext
      value={{ draft: emptyDraft(), missing: faults.missing, errors: faults.shown(isChecked), change: () => undefined }}
    >
      {mayFix && (
        <Radio.Group
          aria-label={t('Pay', '计价方式')}
          value={typed.isFixed}
          options={[
            { value: true, label: t('Fixed price', '固定单价') },
            { value: false, label: t('Pay by use', '按实际工时') },
          ]}
          onChange={({ target }) => onChange({ ...typed, isFixed: target.value as boolean })}
        />
      )}
      {typed.isFixed && (
        <div className="draft-grid">
          <TextField
            name="validDays"
            label={t('Prices hold for', '报价有效期')}
            kind="number"
            unit={t('days', '天')}
            value={typed.validDays}
            onChange={(validDays) => onChange({ ...typed, validDays })}
          />
          {parts.some(({ order }) => order.supplies?.delivery) && (
            <SupplyField
              name="delivery"
              label={t('Price of a delivery', '每次送货费')}
              value={typed.delivery}
              isUnlisted={parts.some((part) => lacks(part, 'delivery'))}
              listed={context.priceList.delivery}
              onChange={(delivery) => onChange({ ...typed, delivery })}
            />
          )}
        </div>
      )}
      <div className="muted">{rule}</div>
      <VatWarning parts={parts} />
    </DraftContext>
  );
}
