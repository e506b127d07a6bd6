/** What a line of a to-do list says and offers. */

import {
  Action,
  Cargo,
  type Fulfilment,
  JobStage,
  Remedy,
  type Todo,
  TodoKind,
} from '../gen/millpool/v1/fulfilment_pb';
import type { Translate } from '../i18n';
import { isContested, type Subject, targetOf } from './steps';
import { cargoName, finishByText, hasLapsed } from './words';

/** The actions that settle each kind of line, the usual one first. */
const ANSWERS: Partial<Record<TodoKind, Action[]>> = {
  [TodoKind.REVIEW_JOB]: [Action.ACCEPT_JOB, Action.COUNTER, Action.DECLINE_JOB],
  [TodoKind.ANSWER_COUNTER]: [Action.APPROVE_COUNTER, Action.REFUSE_COUNTER],
  [TodoKind.START]: [Action.REPORT_MATERIAL_MISSING],
  [TodoKind.FINISH]: [Action.FINISH_REST],
  [TodoKind.SEND]: [Action.SEND],
  [TodoKind.RECEIVE]: [Action.RECEIVE],
  [TodoKind.ACKNOWLEDGE_DRAWING]: [Action.ACKNOWLEDGE],
  [TodoKind.ACKNOWLEDGE_END]: [Action.ACKNOWLEDGE, Action.CORRECT_COUNT],
  [TodoKind.SUBMIT_FIRST_ARTICLE]: [Action.SUBMIT_FIRST_ARTICLE, Action.OBJECT],
  [TodoKind.APPROVE_FIRST_ARTICLE]: [Action.APPROVE_FIRST_ARTICLE, Action.REJECT_FIRST_ARTICLE],
  [TodoKind.DECIDE_UNPLACED]: [Action.PAY_MORE, Action.COVER, Action.WAIT, Action.DROP_REMAKE],
  [TodoKind.INSPECT_PARTS]: [Action.ACCEPT_PARTS, Action.REJECT_PARTS],
  [TodoKind.ANSWER_REJECTION]: [Action.REMAKE, Action.CREDIT, Action.OBJECT],
  [TodoKind.CONFIRM_REPORT]: [Action.CONFIRM_REPORT, Action.DISCARD_REPORT],
  [TodoKind.ANSWER_DISAGREEMENT]: [Action.CONCEDE],
  [TodoKind.RULE_DISAGREEMENT]: [Action.RULE],
  [TodoKind.RESOLVE_DISPUTE]: [Action.RULE, Action.CONCEDE],
  [TodoKind.DECIDE_STOP]: [Action.STOP_JOB, Action.WAIT],
};

/** Actions that an ordinary job never needs. They are offered in a menu, unless they answer a line. */
const RARE = [
  Action.REPORT_NOT_RECEIVED,
  Action.CORRECT_COUNT,
  Action.REPORT_LOST,
  Action.NAME_PROCESSOR,
  Action.REQUEST_RETURN,
  Action.CONCEDE,
  Action.RULE,
  Action.STOP_JOB,
  Action.DROP_REMAKE,
  Action.CLAIM_DAMAGES,
  Action.BACKDATE_SENDING,
];

/** Actions as they are offered: as buttons, and in the menu. */
export interface Choices {
  actions: Action[];
  more: Action[];
}

/** All of a subject's actions. */
export function choicesOf(subject: Subject): Choices {
  const all = targetOf(subject).actions;
  const isClaim = subject.job?.stage === JobStage.ENDED && !subject.transfer;
  const expected = isContested(subject) ? [Action.CONCEDE, Action.RULE] : isClaim ? [Action.CORRECT_COUNT] : [];
  const more = RARE.filter((action) => all.includes(action) && !expected.includes(action));
  // Declining a running job is the same as stopping it.
  const hidden = all.includes(Action.STOP_JOB) ? [...more, Action.DECLINE_JOB] : more;
  return { actions: all.filter((action) => !hidden.includes(action)), more };
}

export function isDisagreement({ kind, rejection }: Todo): boolean {
  if (kind === TodoKind.RESOLVE_DISPUTE) return rejection?.disagreement?.settledAtS === 0n;
  return kind === TodoKind.ANSWER_DISAGREEMENT || kind === TodoKind.RULE_DISAGREEMENT;
}

/** A line that a report answers. Late pieces are finished with an action instead. */
export function isWork({ kind, job }: Todo): boolean {
  return kind === TodoKind.START || (kind === TodoKind.FINISH && !job?.piecesLate);
}

/** A change that the plant must know of at once. Its time is when it happened. */
export function isNotice({ kind }: Todo): boolean {
  return kind === TodoKind.ACKNOWLEDGE_END || kind === TodoKind.ACKNOWLEDGE_DRAWING;
}

export function subjectOf(todo: Todo): Subject {
  return todo.job?.id === todo.subjectId ? { bookingId: todo.bookingId, job: todo.job } : todo;
}

export function answersTo(todo: Todo): Action[] {
  const { actions } = targetOf(subjectOf(todo));
  return ANSWERS[todo.kind]?.filter((action) => actions.includes(action)) ?? [];
}

/** A line's answers, and its subject's rare actions. */
export function choicesOn(todo: Todo): Choices {
  const [answers, { actions, more }] = [answersTo(todo), choicesOf(subjectOf(todo))];
  // A late receipt, a late dispatch, a remake or a credit also ends a disagreement.
  const others = isDisagreement(todo) && (todo.transfer ?? todo.rejection) ? [...actions, ...more] : more;
  return { actions: answers, more: others.filter((action) => !answers.includes(action)) };
}

/** The lines at the top of an order's or a job's page. The order page has its own notice for a short delivery. */
export function nextSteps({ todos }: Fulfilment): Todo[] {
  return todos.filter(
    (todo) => (!todo.isWaiting || isWork(todo) || isDisagreement(todo)) && todo.kind !== TodoKind.RESOLVE_SHORT,
  );
}

/** A subject's actions that neither its `lines` nor the timeline offer. */
export function choicesBeside(subject: Subject, lines: Todo[]): Choices {
  const offered = lines.map(choicesOn).flatMap(({ actions, more }) => [...actions, ...more]);
  const isLeft = (action: Action): boolean => action !== Action.MESSAGE && !offered.includes(action);
  const { actions, more } = choicesOf(subject);
  return { actions: actions.filter(isLeft), more: more.filter(isLeft) };
}

export function headingOf(todo: Todo, t: Translate): string {
  const { kind, slot, isWaiting, dueS, operation, transfer, drawingRevision, job } = todo;
  if (slot && kind === TodoKind.START) return t('Hand over the machine', '按时租用，待交机');
  if (slot && kind === TodoKind.FINISH) return t('The buyer has the machine', '设备租用中');
  if (slot && kind === TodoKind.DECIDE_UNPLACED) return t('The slot cannot be kept', '预订时段无法保留');
  const [cargo, step] = [cargoName(transfer?.cargo ?? Cargo.UNSPECIFIED, t), operation + 1];
  const travelling = transfer?.sentAtS
    ? t(`${cargo} in transit`, `${cargo}运输中`)
    : t(`${cargo} not sent yet`, `${cargo}尚未发出`);
  const headings: Partial<Record<TodoKind, [due: string, waiting?: string]>> = {
    [TodoKind.REVIEW_JOB]: [t('Review a new job', '新任务待接单'), t('The plant is reviewing the job', '等待工厂接单')],
    [TodoKind.ANSWER_COUNTER]: [
      t('Answer a counter', '工厂议价待答复'),
      t('The buyer has the counter', '等待需求方答复议价'),
    ],
    [TodoKind.START]: [
      t(`Start operation ${step}`, `工序 ${step} 待开工`),
      t(`Operation ${step} comes later`, `工序 ${step} 尚未就绪`),
    ],
    [TodoKind.FINISH]: [t(`Finish operation ${step}`, `工序 ${step} 待完工`)],
    [TodoKind.SEND]: [t(`Send ${cargo.toLowerCase()}`, `${cargo}待发货`), travelling],
    [TodoKind.RECEIVE]: [t(`Receive ${cargo.toLowerCase()}`, `${cargo}待签收`), travelling],
    [TodoKind.ACKNOWLEDGE_DRAWING]: [
      t(`New drawing: revision ${drawingRevision}`, `图纸已更新至第 ${drawingRevision} 版`),
      t('The plant has not acknowledged the new drawing', '等待工厂确认新图纸'),
    ],
    [TodoKind.ACKNOWLEDGE_END]: [
      hasLapsed(job) ? t('The offer has lapsed', '派单已失效') : t('Stop work on this job', '任务已终止，请停止加工'),
      t('The plant has not acknowledged the end', '等待工厂确认停工'),
    ],
    [TodoKind.SUBMIT_FIRST_ARTICLE]: [
      t('Submit the first article', '首件待提交'),
      t('The first article is not ready', '等待首件'),
    ],
    [TodoKind.APPROVE_FIRST_ARTICLE]: [
      t('Check the first article', '首件待确认'),
      t('The buyer has the first article', '等待需求方确认首件'),
    ],
    [TodoKind.DECIDE_UNPLACED]: [t('No plant takes it at this price', '暂无工厂按原价承接')],
    [TodoKind.INSPECT_PARTS]: [t('Inspect the parts', '零件待验收'), t('Inspection comes later', '等待验收')],
    [TodoKind.ANSWER_REJECTION]: [
      t('Answer a rejection', '拒收待处理'),
      t('The plant has the rejection', '等待工厂处理拒收'),
    ],
    [TodoKind.RESOLVE_SHORT]: [
      t('Decide on a short delivery', '数量不足待处理'),
      t('The remake waits for a machine', '补做等待排产'),
    ],
    [TodoKind.CONFIRM_REPORT]: [t('Check a held report', '报工存疑待核实'), t('A report is held', '报工暂未生效')],
    [TodoKind.ANSWER_DISPUTE]: [
      t('Answer a dispute', '异议待答复'),
      t('The member has the dispute', '等待成员企业答复'),
    ],
    [TodoKind.ANSWER_DISAGREEMENT]: [
      t('Answer a disagreement', '分歧待答复'),
      t('A disagreement is open', '分歧待解决'),
    ],
    [TodoKind.RULE_DISAGREEMENT]: [
      t('Rule on a disagreement', '分歧待裁定'),
      t('A disagreement is open', '分歧待解决'),
    ],
    [TodoKind.DECIDE_STOP]:
      dueS > 0
        ? [
            t('The buyer has stopped the job: state your finished pieces', '需求方已中止任务，请填报已完成数量'),
            t('The plant is counting its finished pieces', '等待工厂填报已完成数量'),
          ]
        : [
            job?.stage === JobStage.RUNNING
              ? t('The job is held up: stop it or wait', '加工停滞，可中止或继续等待')
              : t('The plant has not started: stop the job or wait', '工厂未开工，可中止或继续等待'),
          ],
    [TodoKind.RESOLVE_DISPUTE]: [
      t('Decide a dispute', '异议待裁定'),
      t('The operator has the dispute', '等待运营方裁定'),
    ],
  };
  const [due, waiting = due] = headings[kind] ?? [t('Open the order', '请查看订单')];
  return isWaiting ? waiting : due;
}

/** When a line is due. A plant that has stated a lead time owes that date, and not the plan's. */
export function dueOf(todo: Todo): bigint {
  return (isWork(todo) && todo.job?.finishByS) || todo.dueS;
}

/** When the line is due, with what happens then if nobody acts. */
export function deadlineOf(todo: Todo, time: string, t: Translate): string {
  if (isNotice(todo)) return time;
  if (isWork(todo) && todo.job?.finishByS) return finishByText(time, t);
  if (todo.slot && todo.kind === TodoKind.FINISH) return t(`Ends by itself on ${time}`, `${time} 自动结束`);
  if (todo.kind === TodoKind.DECIDE_STOP)
    return t(`After ${time}, the last progress report counts`, `${time} 前未填报，以最近一次进度为准`);
  const outcomes: Partial<Record<TodoKind, string>> = {
    [TodoKind.REVIEW_JOB]: t('declined', '拒单'),
    [TodoKind.ANSWER_COUNTER]: t('refused', '不同意'),
    [TodoKind.APPROVE_FIRST_ARTICLE]: t('approved', '首件合格'),
    [TodoKind.RESOLVE_SHORT]: t('accepted', '接受短交'),
    [TodoKind.INSPECT_PARTS]: t('accepted', '验收合格'),
    [TodoKind.ANSWER_REJECTION]:
      todo.rejection?.wantedRemedy === Remedy.REMAKE ? t('an agreed remake', '同意补做') : t('credited', '同意退款'),
  };
  const outcome = outcomes[todo.kind];
  return outcome
    ? t(`Counts as ${outcome} after ${time}`, `${time} 前未答复视为${outcome}`)
    : t(`Due ${time}`, `应于 ${time} 前处理`);
}
