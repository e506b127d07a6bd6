import { Form, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { isTransient, type Problem } from '../api/problem';
import { Action, type ActResponse, type Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import type { UnreadMessages } from '../gen/millpool/v1/inbox_pb';
import { DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import { useT } from '../i18n';
import { Store, useStore } from '../lib/store';
import { joined } from '../lib/text';
import type { DraftDrawing } from '../orders/form/draft';
import { useUploads } from '../orders/form/uploads';
import { usePermissions } from '../orders/permissions';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { notify } from '../ui/Notice';
import { useConfirmation } from '../ui/useConfirmation';
import { ActFields } from './ActFields';
import { ActOutcome, PROMISING, useActPreview } from './ActOutcome';
import { fulfilmentService, useFulfilment } from './api';
import { Events } from './Events';
import { FILES_MAX, filesOf, PhotoFields, TextField } from './EvidenceFields';
import { initialValues, previewOf, requestOf, type Values } from './request';
import { disagreementOf, stepOf, type Subject, targetOf } from './steps';
import { Summary } from './Summary';
import { lotTitle, operationsName } from './words';

const FIELDS: Record<string, keyof Values> = {
  text: 'text',
  pieces: 'pieces',
  count: 'count',
  amount_fen: 'amount',
  job_id: 'jobId',
  fen_per_piece: 'piecePrice',
  award_fen: 'award',
  sent_at_s: 'sentAtS',
};

/** Actions on a job that do not depend on its terms, so their dialogs only name it. */
const PLAIN_ACTIONS = [
  Action.MESSAGE,
  Action.ATTACH_INSPECTION,
  Action.SUBMIT_FIRST_ARTICLE,
  Action.APPROVE_FIRST_ARTICLE,
  Action.REJECT_FIRST_ARTICLE,
  Action.WITHDRAW_REPORT,
  Action.FINISH_REST,
];

interface Props {
  action: Action;
  subject: Subject;
  onClose(): void;
}

/** The job's unread messages, which a reply marks as read. */
function Unread({
  jobId,
  fulfilment: { bookingId, unread, timeline },
}: {
  jobId?: number;
  fulfilment: Fulfilment;
}): ReactNode {
  const count = unread.find((messages) => messages.jobId === jobId)?.count ?? 0;
  const messages = timeline.filter(({ action, subjectId }) => action === Action.MESSAGE && subjectId === jobId);
  return count > 0 && <Events bookingId={bookingId} events={messages.slice(-count)} />;
}

function ActForm({ action, subject, loaded, onClose }: Props & { loaded: Fulfilment }): ReactNode {
  const [t, { isBuyer }] = [useT(), usePermissions()];
  // A poll must not change what the person agrees to.
  const [fulfilment] = useState(loaded);
  const [attached] = useState(() => new Store({ drawings: [] as DraftDrawing[] }));
  const [{ drawings }, uploads] = [useStore(attached), useUploads(attached, FILES_MAX)];
  const [form] = Form.useForm<Values>();
  const [confirmable, question] = useConfirmation();
  const typed = Form.useWatch([], form) as Values | undefined;
  const request = previewOf(action, subject, fulfilment, typed);
  const preview = useActPreview(request);
  const step = stepOf(action, t, subject, isBuyer)!;
  // A receipt of nothing is another action.
  const submit = (request && request.action !== action && stepOf(request.action, t)) || step;

  function send(values: Values, requestId: string): Promise<ActResponse> {
    const files = filesOf(drawings);
    const promisedByS = PROMISING.includes(action) ? preview.result?.fulfilment?.promisedByS : 0n;
    return confirmable(requestId, (attempt) =>
      fulfilmentService.act({
        ...requestOf(action, subject, fulfilment, values),
        ...attempt,
        files,
        promisedByS: promisedByS ?? 0n,
      }),
    );
  }

  function onRefusal(problem: Problem, values: Values): string | undefined {
    if (PROMISING.includes(action) && !isTransient(problem)) preview.retry();
    const name = FIELDS[problem.field];
    return name && name in values ? name : undefined;
  }

  return (
    <FormDialog
      title={step.label}
      form={form}
      action={submit.label}
      danger={submit.isDangerous}
      disabled={
        !typed || uploads.list.length > 0 || (step.files === 'required' && drawings.length === 0) || preview.blocks
      }
      initialValues={initialValues(subject, fulfilment, action)}
      send={send}
      fieldOf={onRefusal}
      onDone={() => {
        notify(t('Recorded', '已提交'));
        onClose();
      }}
      onClose={onClose}
    >
      <div className="act-form">
        <div className="subject">
          <b>
            {lotTitle({
              reference: fulfilment.order?.reference,
              part: fulfilment.order?.details?.part,
              bookingId: subject.bookingId,
            })}
          </b>
          {subject.job && PLAIN_ACTIONS.includes(action) ? (
            joined(subject.job.plantName, operationsName(subject.job.operations, t))
          ) : (
            <Summary subject={subject} withDisagreement={action === Action.CONCEDE || action === Action.RULE} />
          )}
        </div>
        {action === Action.MESSAGE && <Unread jobId={subject.job?.id} fulfilment={fulfilment} />}
        {step.hint && <p>{step.hint}</p>}
        {action === Action.REMAKE && fulfilment.order?.supplies?.material && (
          <p>
            {t(
              'The plant of the first operation provides new blanks. The buyer sends no material.',
              '本单包工包料，补做的毛坯由首道工序的工厂重新备料，需求方不发料。',
            )}
          </p>
        )}
        <ActFields action={action} subject={subject} fulfilment={fulfilment} />
        {request && <ActOutcome request={request} preview={preview} subject={subject} before={fulfilment} />}
        <TextField name="text" step={step} hasFiles={drawings.length > 0} />
        {step.files && (
          <PhotoFields drawings={drawings} uploads={uploads} onKeep={(kept) => attached.set({ drawings: kept })} />
        )}
      </div>
      {question}
    </FormDialog>
  );
}

/** A ruling on a subject without a disagreement corrects its last damages. */
function withRuledClaim({ action, subject }: Props, { claims }: Fulfilment): Subject {
  if (action !== Action.RULE || disagreementOf(subject)) return subject;

  const { id } = targetOf(subject);
  return {
    ...subject,
    claim: claims.findLast(({ subjectId, kind }) => subjectId === id && kind === DisagreementKind.DAMAGES),
  };
}

/** Takes one action, after showing its subject and its consequence. */
export default function ActDialog(props: Props): ReactNode {
  const [t, query] = [useT(), useFulfilment(props.subject.bookingId)];
  if (query.data) return <ActForm {...props} subject={withRuledClaim(props, query.data)} loaded={query.data} />;
  return (
    <Modal open title={stepOf(props.action, t, props.subject)?.label} footer={null} onCancel={props.onClose}>
      <Loaded query={query}>{() => null}</Loaded>
    </Modal>
  );
}

export function ReplyDialog({
  unread: { bookingId, jobId },
  onClose,
}: {
  unread: UnreadMessages;
  onClose(): void;
}): ReactNode {
  const job = useFulfilment(bookingId).data?.jobs.find(({ id }) => id === jobId);
  return <ActDialog action={Action.MESSAGE} subject={{ bookingId, job }} onClose={onClose} />;
}
