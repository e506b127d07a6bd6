/** Reports on one operation. They move the plan and money, so each is confirmed in a dialog that names the work. */

import { Alert, Form } from 'antd';
import { type ComponentType, type ReactNode, useRef } from 'react';
import { Place } from '../../fulfilment/Place';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { Facts } from '../../ui/Facts';
import { useConfirmation } from '../../ui/useConfirmation';
import { shopFloorService } from '../common/data';
import { Dialog } from '../common/Dialog';
import { HOUR_S, secondsOf } from '../common/time';
import { parseNumber } from '../../lib/number';
import { useValues, WriteForm } from '../common/WriteForm';
import { useZone } from '../plants/chosen';
import { CountField, ReasonField, UntilField, untilS } from './inputs';
import { Overrun } from './Overrun';
import { PauseWarning } from './PauseWarning';
import { PayRule } from './PayRule';
import { ReportPay, type ReportRequest, usePay } from './ReportPay';
import { ReportTimes, TIME_FIELDS, type Times, useDoubt } from './ReportTimes';
import {
  assignmentOf,
  forbidsPauses,
  hasNewDrawing,
  isSameOperation,
  jobOf,
  listedItem,
  nextTask,
  type Queue,
  runningTask,
  startsFromOwnBlanks,
  type Task,
  titleOf,
} from './tasks';
import './work.css';

export interface TaskProps {
  task: Task;
  /** Undefined while it loads. */
  queue: Queue | undefined;
  onClose(): void;
}

/** A shorter overrun is not worth a counter. */
const OVERRUN_MIN_S = 300;

type Report = ReportRequest['report'];

function requestOf({ item }: Task, report: Report, times: Times = {}, zone = ''): ReportRequest {
  return { machineId: item.machineId, report, atS: untilS(times.at, zone), startedAtS: untilS(times.startedAt, zone) };
}

function report(task: Task, requestId: string, what: Report, times: Times = {}, zone = ''): Promise<unknown> {
  return shopFloorService.reportWork({ ...requestOf(task, what, times, zone), requestId, confirmed: times.confirmed });
}

function isCount(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}

function operationOf({ item }: Task): { bookingId: string; operation: number } {
  return { bookingId: item.bookingId, operation: item.operation };
}

/** Starts a task, or resumes a paused one. */
export function reportStart(task: Task, requestId: string, times?: Times, zone?: string): Promise<unknown> {
  return report(task, requestId, { case: 'started', value: operationOf(task) }, times, zone);
}

function TaskDialog({
  title,
  task,
  queue,
  onClose,
  children,
}: TaskProps & { title: string; children: ReactNode }): ReactNode {
  const t = useT();
  const { operation, pieces, own } = task.item;
  const step = own?.stepLabel || operation + 1;
  return (
    <Dialog title={title} width={460} onClose={onClose}>
      <p className="work-subject">
        <b>{titleOf(task)}</b>
        <br />
        {queue?.machine.name ?? task.item.machineId} ·{' '}
        {t(`operation ${step} · ${pieces} pcs`, `工序 ${step} · ${pieces} 件`)}
      </p>
      {children}
    </Dialog>
  );
}

export function StartDialog(props: TaskProps): ReactNode {
  const [t, format, zone] = [useT(), useFormat(), useZone()];
  const { task, queue, onClose } = props;
  const { item } = task;
  const first = (queue && nextTask(queue)) ?? task;
  const [other, planned] = [titleOf(first), format.dateTime(item.startS, zone)];
  const [doubt, onRefusal] = useDoubt();
  const canStartNow = listedItem(task, queue)?.canStartNow;
  const running = runningTask(queue);
  const warnings = [
    hasNewDrawing(task) && t('The drawing has a new revision. Acknowledge it first.', '图纸已升版，请先确认新图纸。'),
    task.todo?.isWaiting &&
      !item.paused &&
      !item.waitsForPart &&
      !startsFromOwnBlanks(task) &&
      t(
        'An earlier step has not been reported. Start only if the pieces are here.',
        '前序环节尚未完成，请确认工件已到再开工。',
      ),
    queue?.machine.down && t('This machine is reported as down.', '该设备目前处于停机状态。'),
    item.waitsForPart &&
      t(
        'The previous operation has not been reported as started. Check that the parts are here.',
        '上道工序尚未报开工，请确认工件已到。',
      ),
    !running &&
      !isSameOperation(first.item, item) &&
      t(`${other} is planned before this one, and may be moved.`, `${other} 排在本任务之前，可能因此被调整。`),
    !item.paused &&
      Number(item.startS) > nowS() + HOUR_S &&
      t(`It is not planned until ${planned}.`, `计划开工时间为 ${planned}，现在属于提前开工。`),
  ];
  const [title, action, done] = item.paused
    ? [t('Resume this operation?', '继续加工？'), t('Resume now', '确认继续'), t('Resumed', '已继续加工')]
    : [t('Start this operation?', '确认开工？'), t('Start now', '确认开工'), t('Start reported', '已报开工')];
  return (
    <TaskDialog {...props} title={title}>
      <WriteForm
        action={action}
        done={done}
        fields={{ at_s: 'at' }}
        send={(times: Times, id) => reportStart(task, id, times, zone)}
        onRefusal={onRefusal}
        onClose={onClose}
      >
        {running && !isSameOperation(running.item, item) && <PauseWarning running={running} />}
        {(!canStartNow || item.paused) &&
          warnings.map((warning) => warning && <Alert key={warning} type="warning" showIcon title={warning} />)}
        <ReportTimes atLabel={item.paused ? t('Resumed at', '实际继续时间') : undefined} doubt={doubt} />
      </WriteForm>
    </TaskDialog>
  );
}

export function PauseDialog(props: TaskProps): ReactNode {
  const [t, zone, [doubt, onRefusal]] = [useT(), useZone(), useDoubt()];
  const { task, queue, onClose } = props;
  const { own, pieces, piecesMade } = task.item;
  const initial: Times & { good: string; until?: string } = { good: `${piecesMade}` };
  const listed = listedItem(task, queue);

  function send({ good, until, ...times }: typeof initial, requestId: string): Promise<unknown> {
    const value = { ...operationOf(task), piecesGood: parseNumber(good), resumesAtS: untilS(until, zone) };
    return report(task, requestId, { case: 'paused', value }, times, zone);
  }

  return (
    <TaskDialog {...props} title={t('Pause this operation', '暂停加工')}>
      <WriteForm
        initial={initial}
        fields={{ at_s: 'at', 'paused.pieces_good': 'good', 'paused.resumes_at_s': 'until' }}
        action={t('Pause now', '确认暂停')}
        done={t('Pause reported', '已报暂停')}
        send={send}
        onRefusal={onRefusal}
        onClose={onClose}
      >
        {listed && forbidsPauses(listed) && !doubt && (
          <Alert type="warning" showIcon title={t('Its order does not allow a pause.', '该订单不允许暂停。')} />
        )}
        {/* The server takes 0 to mean the last count. */}
        <CountField
          name="good"
          label={t('Good pieces so far', '累计合格数')}
          min={Math.min(1, piecesMade)}
          max={pieces}
        />
        {!own && <UntilField label={t('Resume at (optional)', '预计继续时间（选填）')} />}
        <p className="muted plant-help">
          {own
            ? t('The step returns to the queue, and keeps its count.', '该工序将重新排队，已做件数保留。')
            : t(
                'The job keeps its price, and neither the pause nor the second setup is paid.',
                '任务价格不变，暂停时间和再次调机不计费。',
              )}
        </p>
        <ReportTimes atLabel={t('Paused at', '实际暂停时间')} doubt={doubt} />
      </WriteForm>
    </TaskDialog>
  );
}

export function ProgressDialog(props: TaskProps): ReactNode {
  const [t, format, zone] = [useT(), useFormat(), useZone()];
  const { task, onClose } = props;
  const { paused, pieces, piecesMade, endS } = task.item;
  const [confirmable, question] = useConfirmation();
  return (
    <TaskDialog {...props} title={t('Report progress', '汇报进度')}>
      <WriteForm
        initial={{ good: `${piecesMade}`, until: '' }}
        fields={{ 'progress.pieces_good': 'good', 'progress.expected_end_s': 'until' }}
        action={t('Report', '提交')}
        done={t('Progress reported', '进度已提交')}
        send={({ good, until }, id) => {
          const value = { ...operationOf(task), piecesGood: parseNumber(good), expectedEndS: untilS(until, zone) };
          return confirmable(id, ({ requestId, confirmed }) =>
            report(task, requestId, { case: 'progress', value }, { confirmed }),
          );
        }}
        onClose={onClose}
      >
        <CountField name="good" label={t('Good pieces so far', '累计合格数')} max={pieces} />
        {!paused && <UntilField label={t('New expected end', '新的预计完工时间')} />}
        {!paused && (
          <p className="muted plant-help">
            {t(
              `Optional: the plan follows your count and the clock. It now expects ${format.dateTime(endS, zone)}.`,
              `可不填，系统会按件数和已用时间推算。目前预计 ${format.dateTime(endS, zone)} 完工。`,
            )}
          </p>
        )}
        {question}
      </WriteForm>
    </TaskDialog>
  );
}

export function FinishDialog(props: TaskProps): ReactNode {
  const [t, zone, [doubt, onRefusal]] = [useT(), useZone(), useDoubt()];
  const { duration } = useFormat();
  const { task, queue, onClose } = props;
  const { pieces } = task.item;
  const initial: Times & { good: string; scrapped: string } = { good: `${pieces}`, scrapped: '0' };
  const [form] = Form.useForm<typeof initial>();
  const values = useValues(form, initial);
  const [good, scrapped] = [parseNumber(values.good), parseNumber(values.scrapped) || 0];
  const missing = pieces - good;
  const finished = (sent: typeof initial): Report => ({
    case: 'finished',
    value: { ...operationOf(task), piecesGood: parseNumber(sent.good), piecesScrapped: parseNumber(sent.scrapped) },
  });
  const isComplete =
    isCount(parseNumber(values.scrapped), 0, pieces) &&
    isCount(good, scrapped < pieces ? 1 : 0, pieces - scrapped) &&
    [values.at, values.startedAt].every((time) => !time || secondsOf(time, zone) <= nowS());
  const pay = usePay(
    task.item.own ? undefined : task.item.bookingId,
    isComplete ? requestOf(task, finished(values), values, zone) : undefined,
  );
  const lastSent = useRef<ReportRequest>(undefined);

  const listed = listedItem(task, queue);
  const plannedS = listed && listed.setupS + listed.runS;
  const workedS = pay.result?.workedS;
  const job = pay.fulfilment && jobOf(task, pay.fulfilment);
  const isPaidByTime = !job?.fenPerPiece && !job?.isRemake;
  const isOverrun = (workedS ?? 0) > (plannedS ?? Infinity) + OVERRUN_MIN_S;
  const workedLabel = isPaidByTime && !isOverrun ? t('Paid time', '计费工时') : t('Time worked', '实际工时');

  function send(sent: typeof initial, requestId: string): Promise<unknown> {
    // A repeated attempt must be the same request, although the preview has moved on.
    if (lastSent.current?.requestId !== requestId) {
      const request = requestOf(task, finished(sent), sent, zone);
      lastSent.current = { ...request, atS: request.atS || pay.result?.atS, requestId, confirmed: sent.confirmed };
    }
    return shopFloorService.reportWork(lastSent.current);
  }

  function lowerGood(changed: Partial<typeof initial>): void {
    const rest = pieces - parseNumber(changed.scrapped);
    // The good count follows the scrapped count for as long as the two add up.
    if (rest >= 0 && good + scrapped === pieces) form.setFields([{ name: 'good', value: `${rest}`, errors: [] }]);
  }

  return (
    <TaskDialog {...props} title={t('Finish this operation', '报完工')}>
      {isOverrun && isPaidByTime && job && <Overrun job={job} />}
      <WriteForm
        form={form}
        initial={initial}
        fields={{ ...TIME_FIELDS, 'finished.pieces_good': 'good', 'finished.pieces_scrapped': 'scrapped' }}
        action={
          missing > 0 ? t(`Finish ${missing} short`, `短缺 ${missing} 件，确认完工`) : t('Finish now', '确认完工')
        }
        isDangerous={missing > 0}
        done={t('Finish reported', '已报完工')}
        disabled={pay.blocks}
        send={send}
        onChange={lowerGood}
        onRefusal={onRefusal}
        onClose={onClose}
      >
        <CountField
          name="good"
          label={t('Good pieces', '合格数')}
          min={scrapped < pieces ? 1 : 0}
          max={Math.max(0, pieces - scrapped)}
        />
        <CountField name="scrapped" label={t('Scrapped pieces', '报废数')} max={pieces} />
        {missing > 0 && (
          <Alert
            type="warning"
            showIcon
            title={
              task.item.own
                ? t(
                    `Only ${good} of ${pieces} pieces are good, and the rest are not made again. Tell your planner. If you are still working, report progress instead.`,
                    `应交 ${pieces} 件，合格仅 ${good} 件，不足部分不会自动补做，请告知计划员。如尚未做完，请改用“报进度”。`,
                  )
                : scrapped === pieces
                  ? t('All pieces are lost, so the whole lot will be made again.', '整批报废，将按工艺路线重新生产。')
                  : t(
                      `Only ${good} of ${pieces} pieces are good. The order goes on short, and the buyer pays for good pieces only or asks for a remake. If you are still working, report progress instead.`,
                      `应交 ${pieces} 件，合格仅 ${good} 件。订单将短缺流转，需求方只按合格数付款或要求补做。如尚未做完，请改用“报进度”。`,
                    )
            }
          />
        )}
        {task.todo?.transfer && (
          <div className="work-subject">
            <Place label={t('Then', '送往')} stop={task.todo.transfer.to} />
          </div>
        )}
        <Facts
          items={[
            [workedLabel, workedS !== undefined && duration(workedS)],
            [t('Planned, with setup', '计划工时（含调机）'), plannedS !== undefined && duration(plannedS)],
          ]}
        />
        {pay.fulfilment && <PayRule task={task} fulfilment={pay.fulfilment} />}
        <ReportPay pay={pay} isFinish />
        <ReportTimes isFinish isOpen={!assignmentOf(task)?.startedAtS} doubt={doubt} />
      </WriteForm>
    </TaskDialog>
  );
}

export function ScrapDialog(props: TaskProps): ReactNode {
  const t = useT();
  const { task, onClose } = props;
  const { pieces } = task.item;
  const initial = { scrapped: '1', reason: '' };
  const [form] = Form.useForm<typeof initial>();
  const count = parseNumber(useValues(form, initial).scrapped);
  const left = pieces - (count || 0);
  const scrap = (piecesScrapped: number, reason: string): Report => ({
    case: 'scrapped',
    value: { ...operationOf(task), piecesScrapped, reason },
  });
  const pay = usePay(task.item.bookingId, isCount(count, 1, pieces) ? requestOf(task, scrap(count, '…')) : undefined);
  return (
    <TaskDialog {...props} title={t('Scrap and redo', '报废并返工')}>
      <WriteForm
        form={form}
        initial={initial}
        fields={{ 'scrapped.pieces_scrapped': 'scrapped' }}
        action={t('Scrap and redo', '确认报废')}
        isDangerous
        done={t('Scrap reported', '已登记报废')}
        disabled={pay.blocks}
        send={({ scrapped, reason }, id) => report(task, id, scrap(parseNumber(scrapped), reason.trim()))}
        onClose={onClose}
      >
        <CountField name="scrapped" label={t('Scrapped pieces', '报废数')} min={1} max={pieces} />
        <ReasonField
          common={[t('Out of tolerance', '尺寸超差'), t('Broken tool', '断刀'), t('Material defect', '材料缺陷')]}
        />
        <Alert
          type="warning"
          showIcon
          title={
            left > 0
              ? t(
                  `The operation stops and is planned again for the other ${left} pieces. If the lot can go on, enter the bad pieces when you finish instead.`,
                  `本工序将中止，剩余 ${left} 件重新排产返工。如果只是个别废品、可以继续加工，请在报完工时填写报废数。`,
                )
              : t('All pieces are lost, so the whole lot will be made again.', '整批报废，将按工艺路线重新生产。')
          }
        />
        <ReportPay pay={pay} />
      </WriteForm>
    </TaskDialog>
  );
}

export type TaskAction = 'start' | 'pause' | 'progress' | 'finish' | 'scrap';

export const DIALOGS: Record<TaskAction, ComponentType<TaskProps>> = {
  start: StartDialog,
  pause: PauseDialog,
  progress: ProgressDialog,
  finish: FinishDialog,
  scrap: ScrapDialog,
};
