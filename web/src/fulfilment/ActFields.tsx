/** The fields and evidence that particular actions need. */

import { Alert, Form, Input, Radio } from 'antd';
import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../api/catalogue';
import {
  Action,
  Arranger,
  Cargo,
  type Fulfilment,
  JobStage,
  type PartTransfer,
  type PlantJob,
  Remedy,
} from '../gen/millpool/v1/fulfilment_pb';
import { DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import { useT } from '../i18n';
import { parseNumber, SYMBOLS } from '../lib/number';
import { joined } from '../lib/text';
import { scaled } from '../lib/units';
import { usePermissions } from '../orders/permissions';
import { NumberField } from '../ui/NumberField';
import { ClaimAnswerFields, DamagesField, Grounds, SentAtField } from './ClaimFields';
import { claimText } from './DisagreementNote';
import { Files } from './Files';
import { FixedPriceField } from './FixedPriceField';
import { OneOffField } from './OneOffField';
import { makersOf, openTimes, rangeOf, RUN_MINUTES, SETUP_MINUTES } from './request';
import { disagreementOf, isClaim, type Subject } from './steps';
import { Events } from './Events';
import { arrangerName, hasLapsed, operationsName } from './words';

const OPERATION_MAX_S = 30 * 86_400;

interface Props {
  action: Action;
  subject: Subject;
  fulfilment: Fulfilment;
}

function CounterFields({ subject, fulfilment }: Props): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  const name = t('min', '分钟');
  const setup = { label: t('Setup time', '调机时间'), unit: { ...SETUP_MINUTES, name }, max: OPERATION_MAX_S };
  const run = { label: t('Time per piece', '单件工时'), unit: { ...RUN_MINUTES, name }, max: OPERATION_MAX_S * 1000 };
  return (
    <>
      {openTimes(subject.job).map(({ operation }, index) => {
        const booked = fulfilment.order?.route[operation];
        return (
          <fieldset key={operation} className="field-pair">
            <legend>{joined(operationsName([operation], t), booked && names.className(classId(booked)))}</legend>
            <NumberField name={['times', index, 'setup']} field={setup} />
            <NumberField name={['times', index, 'run']} field={run} />
          </fieldset>
        );
      })}
      {!subject.job?.isRemake && (
        <FixedPriceField
          ifEmpty={subject.job?.fenPerPiece ? t('Keep the agreed price', '不填则维持原单价') : undefined}
        />
      )}
      <OneOffField />
    </>
  );
}

export function CarrierFields({ transfer }: { transfer: PartTransfer }): ReactNode {
  const t = useT();
  const isPriced = transfer.priceFen > 0;
  const arrangers = [Arranger.SENDER, Arranger.RECEIVER, ...(isPriced ? [Arranger.ALLIANCE] : [])];
  return (
    <details className="draft-more">
      <summary>{t('Carrier and tracking (optional)', '承运信息（选填）')}</summary>
      <Form.Item
        name="arrangedBy"
        label={t('Transport', '运输方式')}
        extra={isPriced && t('Whoever arranges it is paid the carriage.', '运费付给安排运输的一方。')}
      >
        <Radio.Group options={arrangers.map((value) => ({ value, label: arrangerName(value, t) }))} />
      </Form.Item>
      <div className="field-pair">
        <Form.Item name="carrier" label={t('Carrier', '承运方')}>
          <Input maxLength={100} />
        </Form.Item>
        <Form.Item name="trackingNumber" label={t('Tracking number', '运单号')}>
          <Input maxLength={100} autoComplete="off" />
        </Form.Item>
      </div>
    </details>
  );
}

function PiecesField({
  name = 'pieces',
  label,
  help,
  action,
  subject,
}: Props & { name?: 'pieces' | 'count'; label: string; help?: string }): ReactNode {
  const [t, [min, max]] = [useT(), rangeOf(action, subject)];
  const unit = scaled(t('pcs', '件'), 1, SYMBOLS.pieces);
  return <NumberField name={name} isRequired field={{ label, help, unit, min, max }} />;
}

/** How many fewer pieces are typed than the transfer lists. */
function useMissing({ pieces }: PartTransfer): number {
  return pieces - parseNumber(Form.useWatch<string>('pieces'), SYMBOLS.pieces);
}

function SendFields(props: Props): ReactNode {
  const [t, transfer] = [useT(), props.subject.transfer!];
  const missing = useMissing(transfer);
  const help =
    missing > 0
      ? t(`The other ${missing} stay on your to-do list.`, `其余 ${missing} 件仍列入待发货事项。`)
      : missing < 0 && transfer.cargo === Cargo.MATERIAL
        ? t(`This includes ${-missing} spare.`, `含备料 ${-missing} 件。`)
        : undefined;
  return (
    <>
      <PiecesField {...props} label={t('Pieces sent', '发货数量')} help={help} />
      <CarrierFields transfer={transfer} />
    </>
  );
}

function ReceiveFields(props: Props): ReactNode {
  const [t, transfer] = [useT(), props.subject.transfer!];
  const missing = useMissing(transfer);
  const outcome = t(
    `${missing} missing. The sender is asked to agree; otherwise the operator rules.`,
    `短缺 ${missing} 件，将请发货方确认；双方不一致时由运营方裁定。`,
  );
  return (
    <>
      <PiecesField {...props} label={t('Pieces received', '实收数量')} />
      {missing > 0 && <Alert type="warning" showIcon title={outcome} />}
    </>
  );
}

interface RemedyProps {
  /** Of the rejection's values in the form. */
  path: (string | number)[];
  makers: PlantJob[];
}

export function RemedyFields({ path, makers }: RemedyProps): ReactNode {
  const t = useT();
  const options = makers.map((job) => ({
    value: job.id,
    label: joined(job.plantName, operationsName(job.operations, t)),
  }));
  return (
    <>
      <Form.Item name={[...path, 'wantedRemedy']} label={t('Do you still need them?', '是否仍需要这些零件')}>
        <Radio.Group
          options={[
            { value: Remedy.REMAKE, label: t('Yes, remake them', '需要，请补做') },
            { value: Remedy.CREDIT, label: t('No, credit them', '不需要，请退款') },
            { value: Remedy.UNSPECIFIED, label: t('The plant may choose', '由工厂决定') },
          ]}
        />
      </Form.Item>
      {options.length > 1 && (
        <Form.Item
          name={[...path, 'jobId']}
          rules={[{ required: true, message: t('Choose one.', '请选择。') }]}
          label={t('Whose work is at fault', '责任工序')}
        >
          <Radio.Group options={options} />
        </Form.Item>
      )}
    </>
  );
}

function RejectFields(props: Props): ReactNode {
  const t = useT();
  return (
    <>
      <PiecesField {...props} label={t('Rejected pieces', '拒收数量')} />
      <RemedyFields path={[]} makers={makersOf(props.subject, props.fulfilment)} />
    </>
  );
}

function RuleFields(props: Props): ReactNode {
  const [t, { transfer }, kind] = [useT(), props.subject, disagreementOf(props.subject)?.kind];
  if (kind === DisagreementKind.FIRST_ARTICLE)
    return (
      <Form.Item
        name="count"
        label={t('Your ruling', '裁定结果')}
        rules={[{ required: true, message: t('Choose one.', '请选择。') }]}
      >
        <Radio.Group options={[1, 0].map((good) => ({ value: `${good}`, label: claimText(kind, good, t) }))} />
      </Form.Item>
    );
  if (kind === DisagreementKind.FINISHED)
    return <PiecesField {...props} name="count" label={t('Pieces that were finished', '实际完成数量')} />;
  if (!transfer)
    return <PiecesField {...props} name="count" label={t('Rejected pieces that are good', '拒收件中的合格数')} />;
  const parties = [
    { value: Arranger.UNSPECIFIED, label: t('By the count', '按数量判定') },
    { value: Arranger.SENDER, label: t('The sender', '发货方') },
    { value: Arranger.RECEIVER, label: t('The receiver', '收货方') },
    { value: Arranger.ALLIANCE, label: t('The alliance', '联盟') },
  ];
  return (
    <>
      <PiecesField {...props} name="count" label={t('Pieces that arrived', '实际到货数量')} />
      <Form.Item
        name="liable"
        label={t('Who bears the loss and the delay', '损失和延误的责任方')}
        extra={t(
          'By the count: the sender if pieces are missing, and otherwise the receiver.',
          '按数量判定：有短缺时为发货方，否则为收货方。',
        )}
      >
        <Radio.Group options={parties} />
      </Form.Item>
    </>
  );
}

function ProcessorFields(): ReactNode {
  const t = useT();
  const rules = [{ required: true, whitespace: true, message: t('Fill this in.', '请填写此项。') }];
  return (
    <>
      <Form.Item name={['processor', 'name']} label={t('Company', '外协厂名称')} rules={rules}>
        <Input maxLength={100} />
      </Form.Item>
      <Form.Item name={['processor', 'address']} label={t('Address', '地址')}>
        <Input maxLength={300} />
      </Form.Item>
      <div className="field-pair">
        <Form.Item name={['processor', 'contactName']} label={t('Contact', '联系人')}>
          <Input maxLength={100} />
        </Form.Item>
        <Form.Item name={['processor', 'contactPhone']} label={t('Phone', '电话')}>
          <Input maxLength={100} />
        </Form.Item>
      </div>
    </>
  );
}

export function ActFields(props: Props): ReactNode {
  const [t, { isBuyer }] = [useT(), usePermissions()];
  const { bookingId, job, transfer, rejection } = props.subject;
  const { timeline, drawingRevisions } = props.fulfilment;
  const eventsOf = (taken: Action, ids: (number | undefined)[]): typeof timeline =>
    timeline.filter(({ action, subjectId }) => action === taken && ids.includes(subjectId));

  const disagreement = disagreementOf(props.subject);
  if (disagreement && isClaim(disagreement) && [Action.CONCEDE, Action.RULE].includes(props.action))
    return <ClaimAnswerFields {...props} claim={disagreement} />;
  if (props.action === Action.CLAIM_DAMAGES) return <DamagesField />;

  if (rejection)
    return (
      <>
        <Files
          bookingId={bookingId}
          files={eventsOf(Action.REJECT_PARTS, [rejection.id]).flatMap(({ files }) => files)}
          hasPreviews
        />
        <Events bookingId={bookingId} events={eventsOf(Action.OBJECT, [rejection.id]).slice(-1)} />
        {props.action === Action.RULE && <RuleFields {...props} />}
      </>
    );
  switch (props.action) {
    case Action.COUNTER:
      return <CounterFields {...props} />;
    case Action.SEND:
      return <SendFields {...props} />;
    case Action.RECEIVE:
      return <ReceiveFields {...props} />;
    case Action.CORRECT_COUNT:
      return (
        <PiecesField
          {...props}
          name="count"
          label={transfer ? t('The right count', '正确数量') : t('Finished but not reported', '已完成但未报工的数量')}
        />
      );
    case Action.BACKDATE_SENDING:
      return <SentAtField transfer={transfer!} />;
    case Action.FINISH_REST:
      return <PiecesField {...props} name="count" label={t('Further good pieces', '补报合格数')} />;
    case Action.REPORT_LOST:
      return <PiecesField {...props} name="count" label={t('Lost pieces', '丢失数量')} />;
    case Action.STOP_JOB:
      return !isBuyer && <PiecesField {...props} name="count" label={t('Finished pieces', '已完成数量')} />;
    case Action.NAME_PROCESSOR:
      return <ProcessorFields />;
    case Action.RULE: {
      const evidence = [Action.SUBMIT_FIRST_ARTICLE, Action.REJECT_FIRST_ARTICLE, Action.OBJECT];
      return (
        <>
          {disagreement?.kind === DisagreementKind.FINISHED ? (
            <Grounds of={disagreement} fulfilment={props.fulfilment} />
          ) : (
            !transfer && (
              <Events
                bookingId={bookingId}
                events={evidence.flatMap((taken) => eventsOf(taken, [job?.id]).slice(-1))}
              />
            )
          )}
          <RuleFields {...props} />
        </>
      );
    }
    case Action.REJECT_PARTS:
      return <RejectFields {...props} />;
    case Action.ACCEPT_PARTS:
      return (
        <Events
          bookingId={bookingId}
          events={eventsOf(
            Action.ATTACH_INSPECTION,
            makersOf(props.subject, props.fulfilment).map(({ id }) => id),
          )}
        />
      );
    case Action.APPROVE_FIRST_ARTICLE:
    case Action.REJECT_FIRST_ARTICLE:
      return <Events bookingId={bookingId} events={eventsOf(Action.SUBMIT_FIRST_ARTICLE, [job?.id]).slice(-1)} />;
    case Action.SUBMIT_FIRST_ARTICLE:
    case Action.OBJECT:
      return <Events bookingId={bookingId} events={eventsOf(Action.REJECT_FIRST_ARTICLE, [job?.id]).slice(-1)} />;
    case Action.ACCEPT_JOB:
    case Action.ACKNOWLEDGE: {
      if (hasLapsed(job)) return <p>{t('You had not accepted this job.', '本厂未接单，无需加工。')}</p>;
      if (job!.stage === JobStage.ENDED)
        return (
          <p>
            {t(
              'Stop work on it. Pieces that you hold are listed for sending.',
              '请停止加工；留在本厂的物料会列入待发货事项。',
            )}
          </p>
        );
      const { number, drawings = [] } = drawingRevisions.at(-1) ?? {};
      if (drawings.length === 0) return <p>{t('The order has no drawing.', '该订单没有图纸。')}</p>;
      return (
        <>
          <p>{t(`Work only to revision ${number} of the drawings:`, `请以第 ${number} 版图纸为准：`)}</p>
          <Files bookingId={bookingId} files={drawings} />
        </>
      );
    }
    default:
      return null;
  }
}
