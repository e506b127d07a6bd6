/** The previewed result of an action: a new promise, and the money that moves. */

import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { useSeesMoney } from '../auth/rights';
import { useOwnAccount } from '../billing/api';
import type { LineKind } from '../gen/millpool/v1/booking_pb';
import {
  Action,
  type ActRequest,
  type ActResponse,
  type Fulfilment,
  type PlantJob,
} from '../gen/millpool/v1/fulfilment_pb';
import { type Translate, useT } from '../i18n';
import { type Format, useFormat } from '../lib/format';
import { lineName } from '../orders/priceLines';
import { type Compared, Comparison } from '../ui/Comparison';
import { fulfilmentService } from './api';
import { Alternatives, Consequences, Previewed } from './Consequences';
import { plannedAfterPromise } from './lateness';
import { type Preview, useStepPreview } from './preview';
import { stepOf, type Subject } from './steps';

/** Actions that change the promise. */
export const PROMISING: Action[] = [Action.APPROVE_COUNTER, Action.PAY_MORE, Action.COVER];
const REMEDIES: Action[] = [Action.REMAKE, Action.CREDIT];

/** Actions that never move money, and so need no preview. */
const FREE_ACTIONS: Action[] = [
  Action.ACCEPT_JOB,
  Action.COUNTER,
  Action.FIX_PLANT,
  Action.ACKNOWLEDGE,
  Action.WAIT,
  Action.MESSAGE,
  Action.ATTACH_INSPECTION,
  Action.SUBMIT_FIRST_ARTICLE,
  Action.APPROVE_FIRST_ARTICLE,
  Action.REJECT_FIRST_ARTICLE,
  Action.NAME_PROCESSOR,
  Action.CLAIM_DAMAGES,
  Action.BACKDATE_SENDING,
];

/** Steps of an ordinary job. Their dialogs mention money only if some moves. */
const ROUTINE_ACTIONS: Action[] = [Action.SEND, Action.RECEIVE, Action.ACCEPT_PARTS];

function ask(request: ActRequest): Promise<ActResponse> {
  return fulfilmentService.act({ ...request, preview: true });
}

/** `request` is undefined while the form is incomplete. */
export function useActPreview(request: ActRequest | undefined): Preview<ActResponse> {
  const mayCost = useSeesMoney();
  const isNeeded =
    request && (PROMISING.includes(request.action) || (mayCost && !FREE_ACTIONS.includes(request.action)));
  return useStepPreview(isNeeded ? request : undefined, ask);
}

/** A promise never passes the deadline, so the plan can end after it. */
function LateWarning({ after, isCounter }: { after: Fulfilment; isCounter: boolean }): ReactNode {
  const t = useT();
  const format = useFormat();
  const plannedS = plannedAfterPromise(after);
  if (plannedS === undefined) return null;

  const end = format.dateTime(plannedS);
  const title = t(`It would be ready only on ${end}, after the promise`, `预计 ${end} 才能完工，晚于承诺时间`);
  const credit = t('A delay that you approve earns no late credit.', '同意变更造成的延期，不计延期赔偿。');
  return <Alert type="warning" showIcon title={title} description={isCounter ? credit : undefined} />;
}

function changedLines(before: Fulfilment, after: Fulfilment, t: Translate, format: Format): Compared[] {
  const kinds = new Set([...before.priceLines, ...after.priceLines].map(({ kind }) => kind));
  const amount = ({ priceLines }: Fulfilment, kind: LineKind): string =>
    format.money(priceLines.find((line) => line.kind === kind)?.fen ?? 0);

  return [...kinds]
    .filter((kind) => amount(before, kind) !== amount(after, kind))
    .map((kind) => [lineName(kind, t), amount(before, kind), amount(after, kind)]);
}

function NewPromise({ before, after, job }: { before: Fulfilment; after: Fulfilment; job?: PlantJob }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const minutes = (ms: number): string => `${format.number(ms / 60_000, 3)} ${t('min', '分钟')}`;
  const times = (job?.counter?.times ?? []).flatMap(({ operation, setupS, runMsPerPiece }): Compared[] => {
    const [booked, step] = [job?.times.find((agreed) => agreed.operation === operation), operation + 1];
    if (!booked) return [];
    return [
      [t(`Operation ${step}, setup`, `工序 ${step} 调机`), minutes(booked.setupS * 1000), minutes(setupS * 1000)],
      [t(`Operation ${step}, per piece`, `工序 ${step} 单件`), minutes(booked.runMsPerPiece), minutes(runMsPerPiece)],
    ];
  });
  return (
    <>
      <Comparison
        rows={[
          ...times,
          [t('Promised by', '承诺交期'), format.dateTime(before.promisedByS), format.dateTime(after.promisedByS)],
          ...changedLines(before, after, t, format),
          [t('Price', '总价'), format.money(before.priceFen), format.money(after.priceFen)],
        ]}
      />
      <LateWarning after={after} isCounter={job?.counter !== undefined} />
    </>
  );
}

interface Props {
  request: ActRequest;
  preview: Preview<ActResponse>;
  subject: Subject;
  before: Fulfilment;
}

/** A remake beside a credit, whichever of the two is being chosen. */
function Remedies({ request, subject, before, chosen }: Props & { chosen: ActResponse }): ReactNode {
  const [t, format, isRemake] = [useT(), useFormat(), request.action === Action.REMAKE];
  const action = isRemake ? Action.CREDIT : Action.REMAKE;
  const other = useStepPreview(
    subject.rejection?.actions.includes(action) ? { ...request, action } : undefined,
    ask,
  ).result;
  const [remake, credit] = isRemake ? [chosen, other] : [other, chosen];
  if (!remake || !credit) return <Consequences consequences={chosen.consequences} />;
  const job = remake.fulfilment?.jobs.find(({ id, isRemake }) => isRemake && !before.jobs.some((old) => old.id === id));
  const by = job && job.promisedByS > 0 && format.dateTime(job.promisedByS);
  return (
    <>
      <Alternatives
        choices={[
          [stepOf(Action.REMAKE, t)!.label, remake.consequences],
          [stepOf(Action.CREDIT, t)!.label, credit.consequences],
        ]}
      />
      {by && <div className="muted">{t(`A remake is promised by ${by}.`, `补做的承诺交期为 ${by}。`)}</div>}
    </>
  );
}

export function ActOutcome(props: Props): ReactNode {
  const [{ request, preview, subject, before }, isCompany] = [props, Boolean(useOwnAccount())];
  const { action } = request;

  function show(response: ActResponse): ReactNode {
    const { consequences, fulfilment } = response;
    if (PROMISING.includes(action))
      return (
        <>
          <NewPromise before={before} after={fulfilment!} job={subject.job} />
          {!isCompany && consequences.length > 0 && <Consequences consequences={consequences} />}
        </>
      );
    if (REMEDIES.includes(action) && isCompany) return <Remedies {...props} chosen={response} />;
    return <Consequences consequences={consequences} />;
  }

  if (ROUTINE_ACTIONS.includes(action) && !preview.problem && !preview.result?.consequences.length) return null;
  return <Previewed preview={preview}>{show}</Previewed>;
}
