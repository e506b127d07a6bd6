import { FileTextOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { MoreActions } from '../../fulfilment/Actions';
import { Place } from '../../fulfilment/Place';
import { Pay } from '../../fulfilment/Summary';
import { SuppliesNote } from '../../fulfilment/Supplies';
import { choicesOn, headingOf, subjectOf } from '../../fulfilment/todos';
import { finishByText, firstArticleText, lotTitle } from '../../fulfilment/words';
import type { PlannedChangeover } from '../../gen/millpool/v1/capacity_pb';
import type { Todo } from '../../gen/millpool/v1/fulfilment_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { assumedMadeText } from '../../own/pieces';
import { stepTitle } from '../../own/status';
import { useOpenDialog } from '../../ui/DialogHost';
import { Fold } from '../../ui/Fold';
import { Pill } from '../../ui/Pill';
import { period } from '../common/period';
import { useZone } from '../plants/chosen';
import { ResumeButton } from './ResumeButton';
import { SlotReports } from './SlotReports';
import { stateOf } from './state';
import type { TaskAction } from './TaskDialogs';
import {
  isBegun,
  isInLeadTime,
  isProvisional,
  lateOf,
  pauseOf,
  type Queue,
  runningTask,
  startsFromOwnBlanks,
  type Task,
  titleOf,
} from './tasks';

const OrderSheet = lazy(() => import('../../own/orders/OrderSheet'));

interface Props {
  task: Task;
  queue: Queue;
  /** It is the one to start now, as nothing runs on its machine. */
  isNext: boolean;
  now: number;
  onAction(action: TaskAction): void;
}

/** What sets this work apart from an ordinary job. */
function Demands({ task: { item, todo } }: { task: Task }): ReactNode {
  const t = useT();
  const job = todo?.job;
  const text = joined(
    job && firstArticleText(job, t),
    job?.isRemake && t('Remake', '补做'),
    item.lostS > 0n && t('Redo', '返工'),
  );

  return text && <b>{text}</b>;
}

function OwnTitle({ reference }: { reference: string }): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  return (
    <>
      <button
        type="button"
        className="plant-link"
        onClick={() => open((close) => <OrderSheet reference={reference} onClose={close} />)}
      >
        <FileTextOutlined aria-hidden /> {reference}
      </button>
      <Pill>{t('Own order', '自有订单')}</Pill>
    </>
  );
}

function Pause({ task }: { task: Task }): ReactNode {
  const [t, at, other] = [useT(), useFormat().dateTime(task.item.startS), titleOf(task)];
  return <b>{t(`Pause at ${at} for ${other}, then continue.`, `${at} 暂停，先做联盟任务 ${other}，之后继续。`)}</b>;
}

/** The date that binds the plant: the end of its lead time, or a promise that is missed or is a remake's own. */
function Deadline({ task, now }: { task: Task; now: number }): ReactNode {
  const t = useT();
  const format = useFormat();
  const zone = useZone();
  const { job, todo, finishByS } = task;
  if (finishByS)
    return (
      <div className={finishByS < now ? 'work-late' : 'work-finish-by'}>
        {finishByText(format.dateTime(finishByS, zone), t)}
      </div>
    );

  const isLate = lateOf(task, now) > 0n;
  const promisedByS = todo?.job?.promisedByS || job?.promisedByS;
  if (!promisedByS || !(isLate || todo?.job?.isRemake)) return null;

  const time = format.dateTime(promisedByS, zone);
  return <div className={isLate ? 'work-late' : undefined}>{t(`Promised by ${time}`, `承诺交期 ${time}`)}</div>;
}

/** A job's pay, supplies and destination. */
function Terms({ task }: { task: Task }): ReactNode {
  const t = useT();
  const { job, transfer } = task.todo ?? {};
  if (!job || task.offered) return null;

  const needsBlanks = startsFromOwnBlanks(task) && !isBegun(task);
  return (
    <Fold title={needsBlanks ? t('Material to provide, and details', '备料要求及详情') : t('Details', '详情')}>
      <div className="subject">
        <Pay job={job} />
        <SuppliesNote job={job} order={task.job?.order} />
        {transfer && !job.supplies?.delivery && <Place label={t('Then', '送往')} stop={transfer.to} />}
      </div>
    </Fold>
  );
}

/** Pieces that are only assumed to be made stay in the count. */
function Count({ task }: { task: Task }): ReactNode {
  const t = useT();
  const { item } = task;
  const done = item.piecesMade;
  const uncounted = item.own?.piecesUncounted ?? 0;
  const pieces = item.pieces + uncounted;

  return (
    <div className="work-count figure">
      <b>{isBegun(task) && done > 0 ? `${done} / ${pieces}` : pieces}</b> {t('pcs', '件')}
      {uncounted > 0 && <div>{assumedMadeText(uncounted, t)}</div>}
      {pieces !== item.quantity && (
        <div className="muted">{t(`${item.quantity} ordered`, `订单 ${item.quantity} 件`)}</div>
      )}
    </div>
  );
}

function labelOf(task: Task, t: Translate): string | undefined {
  const { todo } = task;
  if (isProvisional(task)) return `${t('Provisional', '暂定')}: ${titleOf(task)}`;
  return todo && `${headingOf(todo, t)}: ${lotTitle(todo)}`;
}

/** What a job offers besides reports. */
function JobActions({ todo }: { todo: Todo }): ReactNode {
  const [subject, { actions, more }] = [subjectOf(todo), choicesOn(todo)];
  return <MoreActions subject={subject} actions={[...actions, ...more]} />;
}

function SlotRow({ task, queue }: Pick<Props, 'task' | 'queue'>): ReactNode {
  const [t, format, zone, { item, job }] = [useT(), useFormat(), useZone(), task];
  const from = format.time(item.startS, zone);
  return (
    <li aria-label={labelOf(task, t)} className={`work-task ${item.running ? 'running' : ''}`}>
      <div className="work-what">
        <div className="row">
          <Link to={`/jobs/${item.bookingId}`}>
            <FileTextOutlined aria-hidden /> {titleOf(task)}
          </Link>
          <Pill tone="info">{t('By the hour', '按时租用')}</Pill>
        </div>
        <div className="muted">{job?.buyerName || job?.buyerId}</div>
      </div>
      <div className="work-when">
        <div>{period(format, { ...item, startS: Number(item.startS) + item.setupS }, zone)}</div>
        <div className="muted">{t(`Prepare from ${from}`, `${from} 开始准备`)}</div>
      </div>
      <div className="work-actions">
        <SlotReports of={item} isInUse={item.running} running={runningTask(queue)} />
        {task.todo && <JobActions todo={task.todo} />}
      </div>
    </li>
  );
}

export function TaskRow({ task, queue, isNext, now, onAction }: Props): ReactNode {
  const [t, format, zone, names] = [useT(), useFormat(), useZone(), useCatalogue()];
  const { item, job } = task;
  if (item.isSlot) return <SlotRow task={task} queue={queue} />;
  const pausesFor = pauseOf(task, queue);
  const [step, steps] = [item.operation + 1, job?.order?.route.length ?? '?'];
  const [setup, run, wait] = [item.setupS, item.runS, item.waitS].map((seconds) => format.duration(seconds));
  const [tone, state] = stateOf(task, queue.machine.down, now, t) ?? [];
  const isPlanVoid = !isBegun(task) && item.endS < now && isInLeadTime(task, now);
  const outside = names.outsideStepName(item.outsideStep);
  const button = (action: TaskAction, label: string, isMain = false): ReactNode => (
    <Button type={isMain ? 'primary' : 'default'} danger={action === 'scrap'} onClick={() => onAction(action)}>
      {label}
    </Button>
  );
  const facts = item.own
    ? [item.own.part, item.material, stepTitle(t, item.operation, item.own.stepLabel)]
    : [
        job?.buyerName || job?.buyerId,
        names.materialName(item.material),
        steps !== 1 && t(`operation ${step} of ${steps}`, `工序 ${step}/${steps}`),
        item.setupFamily && t(`family ${item.setupFamily}`, `换型族 ${item.setupFamily}`),
        titleOf(task) !== item.bookingId && item.bookingId,
      ];
  return (
    <li
      aria-label={labelOf(task, t)}
      className={`work-task ${item.overtaken ? 'overtaken' : item.paused ? 'paused' : item.running ? 'running' : ''}`}
    >
      <div className="work-what">
        <div className="row">
          {item.own ? (
            <OwnTitle reference={item.own.reference} />
          ) : (
            <Link to={`/jobs/${item.bookingId}`} title={t('Job sheet', '工序卡')}>
              <FileTextOutlined aria-hidden /> {titleOf(task)}
            </Link>
          )}
          {state && <Pill tone={tone}>{state}</Pill>}
        </div>
        <div className="muted">{facts.filter(Boolean).join(' · ')}</div>
        <Demands task={task} />
        <Deadline task={task} now={now} />
        {pausesFor && <Pause task={pausesFor} />}
        {(item.waitS > 0 || outside) && (
          <div className="muted">
            {outside
              ? t(`Then outside step: ${outside}, ${wait}`, `完工后外协：${outside}，${wait}`)
              : t(`Then wait ${wait}`, `完工后等待 ${wait}`)}
          </div>
        )}
        {item.overtaken && (
          <div>
            {t(
              'It was paused after all its planned time. Finish it if it is done, or resume it.',
              '该任务暂停时已做满计划工时。如已做完，请补报完工；否则请继续加工。',
            )}
          </div>
        )}
      </div>
      <Count task={task} />
      <div className="work-when">
        {!isPlanVoid && <div>{period(format, item, zone)}</div>}
        <div className="muted">{t(`Setup ${setup} · run ${run}`, `调机 ${setup} · 加工 ${run}`)}</div>
      </div>
      <div className="work-actions">
        {item.own?.isAssumed ? (
          <span className="muted">{t('No report needed', '无需报工')}</span>
        ) : isProvisional(task) ? (
          <span className="muted">{t('Not offered yet, and may still move', '尚未正式派单，仍可能调整')}</span>
        ) : task.offered ? (
          <span className="muted">{t('Starts once the job is agreed', '接单后方可开工')}</span>
        ) : isBegun(task) ? (
          <>
            {!item.own && button('scrap', t('Scrap', '报废'))}
            {!(item.own && item.paused) && button('progress', t('Progress', '报进度'))}
            {item.paused ? (
              <ResumeButton task={task} queue={queue} isMain={isNext} onAsk={() => onAction('start')} />
            ) : (
              button('pause', t('Pause', '暂停'))
            )}
            {button('finish', t('Finish', '完工'), (item.running || item.overtaken) && !task.todo?.isWaiting)}
          </>
        ) : (
          <>
            {item.startS < now && button('finish', t('Already done', '补报完工'))}
            {button('start', t('Start', '开工'), isNext && (item.canStartNow || !task.todo?.isWaiting))}
          </>
        )}
        {task.todo && <JobActions todo={task.todo} />}
      </div>
      <Terms task={task} />
    </li>
  );
}

export function ChangeoverRow({ changeover }: { changeover: PlannedChangeover }): ReactNode {
  const [t, format, zone] = [useT(), useFormat(), useZone()];
  const { setupFamily, window, changeoverS } = changeover;
  return (
    <li className="work-task">
      <div className="work-what">
        <b>{setupFamily ? t(`Change over to ${setupFamily}`, `换型至 ${setupFamily}`) : t('Changeover', '换型')}</b>
        <div className="muted">
          {t('The next job depends on it. No report is needed.', '下一任务需要先完成此换型，无需报工。')}
        </div>
      </div>
      <div className="work-when">
        <div>{window && period(format, window, zone)}</div>
        <div className="muted">{format.duration(changeoverS)}</div>
      </div>
    </li>
  );
}
