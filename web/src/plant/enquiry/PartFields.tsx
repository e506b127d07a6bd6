/** The fields of one part's answer. */

import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useFulfilmentRules } from '../../api/policy';
import { problemOf } from '../../api/problem';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { type Draft, draftOf } from '../../orders/form/draft';
import { DraftContext, More, TextField } from '../../orders/form/Field';
import { StockFields } from '../../orders/form/PartFields';
import { fieldOf } from '../../orders/form/read';
import { RouteFields } from '../../orders/form/RouteFields';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { hasTimes, type PartForm, pricedSteps, type TextName } from './form';
import { answerOf, hasBlank } from './parts';
import { type Context, lacks, listedRate } from './read';
import { SupplyField } from './SupplyField';
import { useTotalText } from './total';
import type { PricedPart, PricedQuantity } from './usePriced';

const SIZE_FIELDS = ['shape', 'length', 'width', 'height', 'diameter'];

interface Props {
  priced: PricedPart;
  context: Context;
  classIds: string[];
  /** Sending was tried, so empty fields are marked too. */
  isChecked: boolean;
  onChange(form: PartForm): void;
}

interface Binding {
  name: string;
  value: string;
  onChange(value: string): void;
}

function bind({ priced: { form }, onChange }: Props, name: TextName): Binding {
  return {
    name,
    value: form.texts[name] ?? '',
    onChange: (value) => onChange({ ...form, texts: { ...form.texts, [name]: value } }),
  };
}

function MaterialFields(props: Props): ReactNode {
  const t = useT();
  const { part, form } = props.priced;
  const isUnlisted = lacks(part, 'material');

  return (
    <>
      <SupplyField
        {...bind(props, 'blankPrice')}
        label={t('Material per piece', '每件材料费')}
        isUnlisted={isUnlisted}
        listed={listedRate('materials', part.order.material, props.context)}
      />
      {(isUnlisted || form.texts.blankPrice) && (
        <TextField
          {...bind(props, 'leadDays')}
          label={t('Lead time', '备料时间')}
          kind="number"
          unit={t('workdays', '工作日')}
          hint={t('0 if it is in stock', '有现货填 0')}
        />
      )}
    </>
  );
}

function OutsideFields(props: Props): ReactNode {
  const t = useT();
  const { outsideStepName } = useCatalogue();

  return pricedSteps(props.priced.form.draft).map((name) => {
    const listed = listedRate('outsideSteps', name, props.context);
    const label = t(`${outsideStepName(name)} per piece`, `每件${outsideStepName(name)}费`);
    return (
      <SupplyField key={name} {...bind(props, `outside.${name}`)} label={label} isUnlisted={!listed} listed={listed} />
    );
  });
}

function PriceField({
  of: { quantity, preview, priceText, totalFen },
  ...props
}: Props & { of: PricedQuantity }): ReactNode {
  const t = useT();
  const format = useFormat();
  const totalText = useTotalText(props.priced.part);
  const { terms } = props.context;
  const pieces = format.number(quantity);
  const isKnown = totalFen !== undefined && props.priced.faults.isEmpty && terms.faults.isEmpty;
  const total = isKnown && totalText(totalFen);
  const byUse = preview.data && format.money(preview.data.byUseFen);

  if (!terms.isFixed)
    return total && <b>{t(`${pieces} pcs at your rates: about ${total}`, `${pieces} 件按本厂费率估算：${total}`)}</b>;
  return (
    <TextField
      {...bind(props, `price.${quantity}`)}
      value={priceText}
      label={t(`Price per piece at ${pieces} pcs`, `${pieces} 件的加工单价`)}
      kind="number"
      unit={t('yuan', '元')}
      hint={
        <>
          <div>
            {byUse
              ? t(`${byUse} at your rates`, `按本厂费率 ${byUse}`)
              : t('Follows your minutes', '填写工时后自动算出')}
          </div>
          {total && <b>{total}</b>}
        </>
      }
    />
  );
}

/** What an ordinary answer leaves as it is. */
function RareFields(props: Props): ReactNode {
  const t = useT();
  const rules = useFulfilmentRules();
  const { part } = props.priced;
  const withBlank = hasBlank(part.order);
  const withMaterial = props.context.terms.isFixed && part.order.supplies?.material && !lacks(part, 'material');

  const title = joined(
    withBlank && t('Other blank', '改毛坯'),
    withMaterial && t('Material price', '改材料费'),
    rules && t('One-off cost', '一次性费用'),
    t('Remark', '说明'),
  );
  const names = [
    'oneOff',
    'remark',
    ...(withBlank ? [...SIZE_FIELDS, 'massKg'] : []),
    ...(withMaterial ? ['blankPrice', 'leadDays'] : []),
  ];
  return (
    <More title={title} names={names}>
      {withBlank && (
        <div className="enquiry-wide">
          <StockFields />
        </div>
      )}
      {withMaterial && <MaterialFields {...props} />}
      {rules && (
        <TextField
          {...bind(props, 'oneOff')}
          label={t('One-off cost', '一次性费用')}
          kind="number"
          unit={t('yuan', '元')}
          hint={t('Such as a fixture. Name it below.', '如工装夹具，请在说明中注明')}
        />
      )}
      <TextField
        {...bind(props, 'remark')}
        wide
        label={t('Remark for the buyer', '给需求方的说明')}
        kind="lines"
        maxLength={500}
      />
    </More>
  );
}

export function PartFields(props: Props): ReactNode {
  const t = useT();
  const server = useServerText();
  const { priced, context, classIds, isChecked, onChange } = props;
  const { part, form, faults, quantities } = priced;
  const hasBuyerTimes = !answerOf(part) && part.earlier.length === 0 && hasTimes(draftOf(part.order));

  const failed = quantities.find(({ preview }) => preview.error)?.preview;
  const problem = failed && problemOf(failed.error);
  const field = problem?.field.startsWith('order.route') && fieldOf(problem.field, form.draft);
  const errors = faults.shown(isChecked);
  if (problem && field) errors[field] = server.problem(problem, { atField: true });

  function change(changes: Partial<Draft>): void {
    // The mass of the old blank says nothing about a new one.
    const massKg = SIZE_FIELDS.some((name) => name in changes) ? null : form.draft.massKg;
    onChange({ ...form, draft: { ...form.draft, massKg, ...changes } });
  }

  return (
    <DraftContext value={{ draft: form.draft, missing: faults.missing, errors, change, classIds }}>
      {!hasBlank(part.order) && <StockFields />}
      {hasBuyerTimes && (
        <div className="quoted">
          {t('The buyer has suggested times. Check them.', '以下工时原为需求方所填，请核对。')}
        </div>
      )}
      {!answerOf(part) && part.earlier.length > 0 && (
        <div className="quoted">
          {t(
            'Filled in from your last answer. Check it, as the drawings or the note may have changed.',
            '已按上次报价填写。图纸或要求可能有改动，请核对。',
          )}
        </div>
      )}
      <RouteFields isForPlant />
      <div className="draft-grid">
        {context.terms.isFixed && lacks(part, 'material') && <MaterialFields {...props} />}
        {context.terms.isFixed && <OutsideFields {...props} />}
        {quantities.map((one) => (
          <PriceField key={one.quantity} {...props} of={one} />
        ))}
      </div>
      <RareFields {...props} />
      {!field && <ProblemAlert problem={problem} onRetry={() => void failed?.refetch()} />}
    </DraftContext>
  );
}
