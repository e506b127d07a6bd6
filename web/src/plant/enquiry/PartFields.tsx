/** The fields of one part's answer. */

import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { problemOf } from '../../api/problem';
import { DraftSource } from '../../gen/millpool/v1/parts_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { joined } from '../../lib/text';
import { DraftContext, More, TextField, useDraftForm } from '../../orders/form/Field';
import { StockFields } from '../../orders/form/PartFields';
import { fieldOf } from '../../orders/form/read';
import { MachineStepFields, OutsideStepFields } from '../../orders/form/StepFields';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { completesRoute, type PartForm, type TextName } from './form';
import { hasBlank, type Part, suggestionOf } from './parts';
import { QuantityFields } from './QuantityFields';
import { type Context, lacks, listedRate } from './read';
import { StepList, stepName } from './StepList';
import { type AnswerStep, type AnswerWork, begins, buysMaterial, hasTimes, operationsOf, pricedSteps } from './steps';
import { SupplyField } from './SupplyField';
import type { PricedPart } from './usePriced';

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

/** Neither the buyer nor an earlier answer has given a blank. */
function needsBlank(part: Part): boolean {
  return !hasBlank(part.order) && !suggestionOf(part)?.answer?.size?.xMm;
}

function MaterialField(props: Props): ReactNode {
  const t = useT();
  const { part } = props.priced;

  return (
    <SupplyField
      {...bind(props, 'blankPrice')}
      label={t('Material per piece', '每件材料费')}
      isUnlisted={lacks(part, 'material')}
      listed={listedRate('materials', part.order.material, props.context)}
    />
  );
}

/** The supplies that need a price, and all outside steps. */
function SupplyFields(props: Props): ReactNode {
  const t = useT();
  const { outsideStepName } = useCatalogue();
  const { part, form } = props.priced;
  const withMaterial = buysMaterial(form.draft) && lacks(part, 'material');
  const outside = pricedSteps(form.draft);
  if (!withMaterial && outside.length === 0) return null;

  function outsideField(name: string): ReactNode {
    const listed = listedRate('outsideSteps', name, props.context);
    const label = t(`${outsideStepName(name)} per piece`, `每件${outsideStepName(name)}费`);
    return (
      <SupplyField key={name} {...bind(props, `outside.${name}`)} label={label} isUnlisted={!listed} listed={listed} />
    );
  }

  return (
    <div className="draft-grid enquiry-pair">
      {withMaterial && <MaterialField {...props} />}
      {outside.map(outsideField)}
    </div>
  );
}

/** Minutes and requirements by step. Those of a plant that has answered already are not for this one to change. */
function StepDetails({ priced: { part, form }, classIds }: Props): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const { change } = useDraftForm();
  const { steps } = form.draft;
  const isCompleting = completesRoute(part, form);

  function fields(step: AnswerStep, index: number): ReactNode {
    if (isCompleting && (step.isOpen || step.kind === 'outside')) return null;

    const title = `${index + 1}. ${stepName(step, names, t)}`;
    const replace = (next: AnswerStep): void => {
      const isOpen = next.kind === 'machine' && (next.isOpen || !classIds.includes(next.className));
      const changed = { ...next, isOpen };
      change({ steps: steps.map((one) => (one === step ? changed : one)) });
    };
    const common = { at: `steps.${index}`, onChange: replace };

    return (
      <div key={index} role="group" aria-label={title} className={`draft-step enquiry-wide ${step.kind}`}>
        {steps.length > 1 && <strong>{title}</strong>}
        {step.kind === 'machine' ? (
          <MachineStepFields {...common} step={step} />
        ) : (
          <OutsideStepFields {...common} step={step} />
        )}
      </div>
    );
  }

  return steps.map(fields);
}

/** What an ordinary answer leaves as it is. */
function RareFields(props: Props): ReactNode {
  const t = useT();
  const { errors } = useDraftForm();
  const { part, form } = props.priced;
  const { isFixed } = props.context.terms;
  const withBlank = !needsBlank(part) && begins(form.draft);
  const withMaterial = isFixed && buysMaterial(form.draft);
  const isListed = !lacks(part, 'material');

  const title = joined(isFixed && t('Minutes', '工时'), withBlank && t('Blank', '毛坯'), t('Remark', '说明'));
  const names = [
    'oneOff',
    'remark',
    'leadDays',
    ...(isFixed ? Object.keys(errors).filter((name) => name.startsWith('steps.')) : []),
    ...(withBlank ? [...SIZE_FIELDS, 'massKg'] : []),
    ...(isListed ? ['blankPrice'] : []),
  ];

  return (
    <More title={t(`More: ${title}`, `更多：${title}`)} names={names}>
      {isFixed && (
        <>
          <div className="enquiry-wide small-print">
            {t('Minutes are optional. The buyer does not see them.', '工时可不填，需求方看不到。')}
          </div>
          <StepDetails {...props} />
        </>
      )}
      {withBlank && (
        <div className="enquiry-wide">
          <StockFields />
        </div>
      )}
      {withMaterial && isListed && <MaterialField {...props} />}
      {withMaterial && form.texts.blankPrice && (
        <TextField
          {...bind(props, 'leadDays')}
          label={t('Time to get the material', '备料时间')}
          kind="number"
          unit={t('workdays', '工作日')}
          placeholder="0"
        />
      )}
      <TextField
        {...bind(props, 'oneOff')}
        label={t('One-off cost', '一次性费用')}
        kind="number"
        unit={t('yuan', '元')}
        hint={t('Such as a fixture. Name it below.', '如工装夹具，请在说明中注明')}
      />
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

/** What the plant must know about the form that it was given. */
function DraftNote({ part, form }: PricedPart): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const { source, hasChanged, answer } = suggestionOf(part) ?? {};
  const own = operationsOf(form.draft).filter(({ isOpen }) => !isOpen);
  const ownNames = own.map(({ className }) => names.className(className)).join(t(', ', '、'));

  function text(): string | undefined {
    if (completesRoute(part, form))
      return t(
        `Another plant does the rest. Price only: ${ownNames}.`,
        `其余工序由他厂完成，本厂只需报：${ownNames}。`,
      );
    if (hasChanged)
      return t('The drawings or the note have changed since your last answer.', '图纸或要求在上次报价后有改动。');

    const hasBuyerTimes = answer?.route.some((step) => step.runSPerPiece || step.runMsPerPiece || step.runSPerLot);
    if (source === DraftSource.ORDER && hasBuyerTimes && hasTimes(form.draft))
      return t('The price follows minutes that the buyer gave. Check them.', '单价按需求方所填工时算出，请核对。');
    return undefined;
  }

  const note = text();
  return note && <div className="quoted">{note}</div>;
}

export function PartFields(props: Props): ReactNode {
  const server = useServerText();
  const { priced, context, classIds, isChecked, onChange } = props;
  const { part, form, faults, quantities } = priced;
  const { isFixed } = context.terms;

  const failed = quantities.find(({ preview }) => preview.error)?.preview;
  const problem = failed && problemOf(failed.error);
  const field = problem?.field.startsWith('order.route') && fieldOf(problem.field, form.draft);
  const errors = faults.shown(isChecked);

  // A step that cannot be made is corrected in the list of steps, without unfolding its minutes.
  const fault = problem && field && server.problem(problem, { atField: true });
  const isStepFault = field && field.endsWith('.className');
  if (fault && !isStepFault) errors[field] = fault;

  function change(changes: Partial<AnswerWork>): void {
    // The mass of the old blank says nothing about a new one.
    const massKg = SIZE_FIELDS.some((name) => name in changes) ? null : form.draft.massKg;
    onChange({ ...form, draft: { ...form.draft, massKg, ...changes } });
  }

  // A class that is chosen among the minutes is one of the plant's, or one that the route has already.
  const routeClassIds = operationsOf(form.draft).map(({ className }) => className);
  const draftForm = { draft: form.draft, missing: faults.missing, errors, change };

  return (
    <DraftContext value={{ ...draftForm, classIds: [...classIds, ...routeClassIds] }}>
      <DraftNote {...priced} />
      <StepList
        steps={form.draft.steps}
        classIds={classIds}
        isFixed={completesRoute(part, form)}
        onChange={(steps) => change({ steps })}
      />
      {isStepFault && <Alert type="error" showIcon title={fault} />}
      {needsBlank(part) && <StockFields />}
      {isFixed ? <SupplyFields {...props} /> : <StepDetails {...props} />}
      {quantities.map((one) => (
        <QuantityFields
          key={one.question.quantity}
          priced={one}
          form={form}
          isFixed={isFixed}
          isOneOfMany={quantities.length > 1}
          isComplete={faults.isEmpty}
          onChange={(name, text) => bind(props, name).onChange(text)}
        />
      ))}
      <RareFields {...props} />
      {!field && <ProblemAlert problem={problem} onRetry={() => void failed?.refetch()} />}
    </DraftContext>
  );
}
