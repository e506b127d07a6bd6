import { Button, Checkbox, Modal } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { isTransient, type Problem, problemOf } from '../../api/problem';
import { newRequestId, useWrite } from '../../api/useWrite';
import type { AmendBookingResponse } from '../../gen/millpool/v1/amendment_pb';
import type { Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { amendmentService, bookingService } from '../../orders/api';
import { Pill } from '../../ui/Pill';
import { PlainTable } from '../../ui/PlainTable';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { uploadAll, withDrawings } from './drawings';
import { Differences } from './LineDetails';
import { type Line, nameOf } from './lines';

interface Change {
  offer?: { requestId: string; order: Order; response: AmendBookingResponse };
  /** Beside an offer: why an earlier offer could not be kept. */
  problem?: Problem;
  isDone?: boolean;
  isDeclined?: boolean;
}

async function preview({ row, booking, drawings }: Line, signal: AbortSignal): Promise<Change> {
  try {
    await uploadAll(drawings, signal);
    const order = withDrawings(row.amended ?? booking!.order!, drawings);
    const response = await amendmentService.amendBooking(
      { bookingId: row.bookingId, order, baseOrder: booking?.order, preview: true },
      { signal },
    );
    return { offer: { requestId: newRequestId(), order, response } };
  } catch (error) {
    return { problem: problemOf(error) };
  }
}

/** Amends no worse than the offer. Another change may have taken its time; the line then gets a new offer. */
async function commit(line: Line, offer: NonNullable<Change['offer']>, signal: AbortSignal): Promise<Change> {
  const { requestId, order, response } = offer;
  const promise = response.booking?.promise;
  const terms = { promisedByS: promise?.byS, priceMaxFen: promise?.price?.totalFen };
  try {
    const { booking } = await amendmentService.amendBooking({
      requestId,
      bookingId: line.row.bookingId,
      order,
      baseOrder: line.booking?.order,
      terms,
      feeMaxFen: response.feeFen,
    });
    return { offer: { ...offer, response: { ...response, booking } }, isDone: true };
  } catch (error) {
    const problem = problemOf(error);
    if (isTransient(problem)) throw error;
    return { problem, ...(await preview(line, signal)) };
  }
}

/** A later amendment can lower an earlier one's share of a delivery. */
async function refreshed({ row }: Line, change: Change): Promise<Change> {
  const { offer, isDone } = change;
  if (!offer || !isDone) return change;

  const { booking } = await bookingService.getBooking({ bookingId: row.bookingId });
  return { ...change, offer: { ...offer, response: { ...offer.response, booking } } };
}

function hasDelivery({ row, booking }: Line): boolean {
  return [row.amended, booking?.order].some((order) => order?.supplies?.delivery);
}

function Result({ line, change: { offer, problem, isDone } = {} }: { line: Line; change?: Change }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  if (!offer) return problem ? <span className="import-error">{server.problem(problem)}</span> : '…';
  const promises = [line.booking!.promise!, offer.response.booking!.promise!] as const;
  const compared = (texts: string[]): string => [...new Set(texts)].join(' → ');
  const { feeFen } = offer.response;
  return (
    <>
      <div>{compared(promises.map(({ byS }) => format.dateTime(byS)))}</div>
      <div>{compared(promises.map(({ price }) => format.money(price?.totalFen ?? 0)))}</div>
      <div className="row">
        {feeFen > 0 && (
          <Pill tone="warning">
            {t('Fee', '改单费')} {format.money(feeFen)}
          </Pill>
        )}
        {promises[1].byS > offer.order.dueS && <Pill tone="warning">{t('After the due date', '晚于期望交期')}</Pill>}
        {isDone && <Pill tone="good">{t('Amended', '已修改')}</Pill>}
      </div>
      {problem && (
        <div className="import-error">
          {t(
            'Not amended: the offer has changed. Check it and confirm again.',
            '尚未修改：交期或价格已变化，请核对后再次确认。',
          )}
        </div>
      )}
    </>
  );
}

/** Shows the new promise and fee of each changed line, and amends the bookings one by one. */
export function AmendLines({
  lines,
  saveMapping,
  onClose,
}: {
  lines: Line[];
  saveMapping(): Promise<void>;
  onClose(): void;
}): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const [changes, setChanges] = useState<ReadonlyMap<Line, Change>>(new Map());
  const update = (line: Line, change: Change): void => setChanges((all) => new Map(all).set(line, change));
  const stop = useRef<AbortController>(undefined);
  useEffect(() => {
    const controller = (stop.current = new AbortController());
    async function previewAll(): Promise<void> {
      for (const line of lines) {
        const change = await preview(line, controller.signal);
        if (controller.signal.aborted) return;
        update(line, change);
      }
    }
    void previewAll();
    return () => controller.abort();
  }, [lines]);
  const accepted = [...changes].flatMap(([line, { offer, isDone, isDeclined }]) =>
    offer && !isDone && !isDeclined ? { line, offer } : [],
  );
  const amend = useWrite<void, void>(async () => {
    const { signal } = stop.current!;
    await saveMapping();

    const delivered = new Map<Line, Change>();
    for (const { line, offer } of accepted) {
      if (signal.aborted) return;
      const change = await commit(line, offer, signal);
      update(line, change);
      if (hasDelivery(line)) delivered.set(line, change);
    }

    for (const [line, change] of delivered) update(line, await refreshed(line, change));
  });
  const feeFen = accepted.reduce((sum, { offer }) => sum + offer.response.feeFen, 0n);
  const [done, waiting] = [[...changes.values()].filter(({ isDone }) => isDone).length, lines.length - changes.size];
  const status = [
    waiting > 0 && t(`Quoting, ${waiting} to go…`, `正在报价，还剩 ${waiting} 个…`),
    done > 0 && t(`Orders amended: ${done}`, `已修改 ${done} 个订单`),
    amend.pending && t('Keep this page open', '请勿关闭本页'),
    feeFen > 0 && t(`Fees: ${format.money(feeFen)}`, `改单费合计 ${format.money(feeFen)}`),
  ];
  const choice = (line: Line): ReactNode => {
    const change = changes.get(line) ?? {};
    return (
      <>
        <Checkbox
          checked={change.offer && !change.isDeclined}
          disabled={!change.offer || change.isDone || amend.pending}
          onChange={({ target }) => update(line, { ...change, isDeclined: !target.checked })}
        >
          {nameOf(line, t)}
        </Checkbox>
        <Differences line={line} />
      </>
    );
  };
  return (
    <Modal
      open
      title={t('Amend changed orders', '修改有变更的订单')}
      width={820}
      footer={null}
      mask={{ closable: false }}
      onCancel={onClose}
    >
      <PlainTable
        label={t('Changes', '变更列表')}
        rows={lines}
        columns={[
          { title: t('Order', '订单'), cell: choice },
          {
            title: t('Promise and price', '承诺交期与价格'),
            cell: (line) => <Result line={line} change={changes.get(line)} />,
          },
        ]}
      />
      {accepted.filter(({ line }) => hasDelivery(line)).length > 1 && (
        <p className="small-print">
          {t(
            'Each change is priced alone. Orders that end up in one delivery pay its minimum once.',
            '以上为逐单报价；修改后同车送货的订单只收一次起步运费。',
          )}
        </p>
      )}
      <ProblemAlert problem={amend.problem} />
      <div className="import-actions">
        <span role="status">{status.filter(Boolean).join(' · ')}</span>
        <Button onClick={onClose}>{amend.pending ? t('Stop', '停止') : t('Back', '返回')}</Button>
        <Button
          type="primary"
          disabled={waiting > 0 || accepted.length === 0}
          loading={amend.pending}
          onClick={() => void amend.run()}
        >
          {t(`Amend (${accepted.length})`, `确认修改（${accepted.length} 个）`)}
        </Button>
      </div>
    </Modal>
  );
}
