/** The price and the lead time for one quantity, with where their suggestions come from. */

import type { ReactNode } from 'react';
import { DraftSource } from '../../gen/millpool/v1/parts_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { TextField } from '../../orders/form/Field';
import { DAY_S, type PartForm, type TextName } from './form';
import { begins, hasTimes, isShared } from './steps';
import { usePriceTexts } from './total';
import type { PricedQuantity } from './usePriced';

interface Props {
  priced: PricedQuantity;
  form: PartForm;
  isFixed: boolean;
  /** The part has several quantities, so the labels name this one. */
  isOneOfMany: boolean;
  /** The prices of all supplies are known. */
  isComplete: boolean;
  onChange(name: TextName, text: string): void;
}

function Caution({ children }: { children: string }): ReactNode {
  return <div className="enquiry-caution">{children}</div>;
}

function PriceHint({ priced: { question, preview }, form }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const { draft } = question.plant;

  if (draft?.source === DraftSource.LAST_ANSWER && draft.answer?.fenPerPiece) {
    const last = format.money(draft.answer.fenPerPiece);
    const pieces = format.number(draft.lastQuantity);
    const text = t(`Last time: ${last} for ${pieces} pcs`, `上次 ${pieces} 件报 ${last}`);
    return preview.data?.isRough ? <Caution>{text + t('. Check it.', '，请核对')}</Caution> : text;
  }

  if (!preview.data) return null;
  const { byUseFen, suggestedFen, isRough } = preview.data;
  if (hasTimes(form.draft)) {
    const byUse = format.money(byUseFen);
    return t(`${byUse} at your rates`, `按本厂费率 ${byUse}`);
  }

  if (!suggestedFen || draft?.answer?.fenPerPiece) return null;
  const suggested = format.money(suggestedFen);
  if (!isRough) return t(`${suggested} at your rates`, `按本厂费率 ${suggested}`);

  const isTyped = form.texts[`price.${question.quantity}`] !== undefined;
  if (isTyped) return t(`Rough guess: ${suggested}`, `粗估 ${suggested}`);
  return <Caution>{t('A rough guess from the blank', '仅按毛坯粗估，请核对')}</Caution>;
}

function LeadHint({ priced: { question, leadDays, planDays }, form }: Props): ReactNode {
  const t = useT();
  const format = useFormat();

  // The buyer gets the later of the plant's date and its plan's.
  const readyS = useNow() + Math.max(leadDays, planDays ?? 0) * DAY_S;
  const date = format.date(readyS);
  const dueS = Number(question.enquiry.order!.dueS);
  const isLate = readyS > dueS && date !== format.date(dueS);

  function effect(): ReactNode {
    if (!begins(form.draft)) return t('From when the pieces reach you', '从工件到厂算起');
    if (!leadDays) return null;

    const text = isShared(form.draft)
      ? t(`Your steps by ${date}, if booked today`, `今天下单，本厂 ${date} 完成`)
      : t(`${date}, if booked today`, `今天下单，${date} 交货`);
    return isLate ? <Caution>{text + t(': later than wanted', '，晚于期望交期')}</Caution> : text;
  }

  function plan(): ReactNode {
    if (planDays === undefined) return null;
    if (planDays === 0) return <Caution>{t('Your plan has no room for it', '本厂排产暂无空档')}</Caution>;

    const text = t(`Your plan needs ${planDays} d`, `按本厂排产最快 ${planDays} 天`);
    return leadDays > 0 && leadDays < planDays ? <Caution>{text}</Caution> : <div>{text}</div>;
  }

  return (
    <>
      {effect()}
      {plan()}
    </>
  );
}

export function QuantityFields(props: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const priceTexts = usePriceTexts();
  const { priced, isFixed, isOneOfMany, isComplete, onChange } = props;
  const { quantity } = priced.question;

  const pieces = format.number(quantity);
  const labelled = (label: string): string =>
    isOneOfMany ? t(`${label} at ${pieces} pcs`, `${pieces} 件的${label}`) : label;
  const [unit, total] = isComplete && priced.price ? priceTexts(priced.price) : [];

  return (
    <div className="draft-grid enquiry-pair">
      {isFixed && (
        <TextField
          name={`price.${quantity}`}
          label={labelled(t('Price per piece', '加工单价'))}
          kind="number"
          unit={t('yuan', '元')}
          hint={<PriceHint {...props} />}
          value={priced.priceText}
          onChange={(text) => onChange(`price.${quantity}`, text)}
        />
      )}
      <TextField
        name={`lead.${quantity}`}
        label={labelled(t('Lead time', '交期'))}
        kind="number"
        unit={t('days', '天')}
        hint={<LeadHint {...props} />}
        value={priced.leadText}
        onChange={(text) => onChange(`lead.${quantity}`, text)}
      />
      {unit && (
        <div className="enquiry-wide">
          <b>{isFixed ? unit : t(`${unit}, at most`, `${unit}（上限）`)}</b>
          <div className="small-print">{total}</div>
        </div>
      )}
    </div>
  );
}
