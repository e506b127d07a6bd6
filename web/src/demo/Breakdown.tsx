import { useQuery } from '@tanstack/react-query';
import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { clientOf } from '../api/client';
import { useWrite } from '../api/useWrite';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { MachineClass } from '../gen/millpool/v1/common_pb';
import { PlanService } from '../gen/millpool/v1/plan_pb';
import { ShopFloorService } from '../gen/millpool/v1/shopfloor_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { listBookings } from '../operator/data';
import { DAY_S } from '../plant/common/time';
import { Figures } from '../ui/Figures';
import { Loaded } from '../ui/Loaded';
import { Pill } from '../ui/Pill';
import { type Column, PlainTable } from '../ui/PlainTable';
import { ProblemAlert } from '../ui/ProblemAlert';
import { onTime, usePlaceName } from './orders';
import { completionsAfterWaiting, longestQueue, type Queued } from './outage';
import { useReplanned } from './useReplanned';

const planService = clientOf(PlanService, 'binary');
const shopFloor = clientOf(ShopFloorService);

const OUTAGE_S = 3 * DAY_S;
/** How far the machine's calendar is read. */
const HORIZON_S = 21 * DAY_S;
const CLASSES = [MachineClass.LATHE, MachineClass.MILL];

interface Row extends Queued {
  /** Its completion if it waited for the repair. */
  waitingS: number;
}

interface Outage {
  repairedS: number;
  rows: Row[];
}

async function chooseOutage(): Promise<Outage> {
  const atS = nowS();
  const [bookings, plan] = await Promise.all([
    listBookings({ status: BookingStatus.CONFIRMED }),
    planService.getPlan({ fromS: BigInt(atS), untilS: BigInt(atS + HORIZON_S) }),
  ]);

  const repairedS = atS + OUTAGE_S;
  const candidates = plan.rows.filter((row) => CLASSES.includes(row.class));
  const queue = longestQueue(bookings, new Set(candidates.map(({ machineId }) => machineId)), repairedS);
  const open = candidates.find(({ machineId }) => machineId === queue[0]?.step.machineId)?.open ?? [];

  const completions = completionsAfterWaiting(queue, open, repairedS);
  return { repairedS, rows: queue.map((queued, index) => ({ ...queued, waitingS: completions[index]! })) };
}

/** A completion time, and whether it keeps the promise. */
function Completion({ booking, atS }: { booking: Booking; atS: number }): ReactNode {
  const t = useT();
  const format = useFormat();
  if (!atS || !Number.isFinite(atS)) return <Pill tone="warning">{t('No free time', '无空闲时段')}</Pill>;

  const lateS = atS - Number(booking.promise!.byS);
  return (
    <>
      <div>{format.dateTime(atS)}</div>
      {lateS > 0 ? (
        <Pill tone="warning">{t(`${format.duration(lateS)} late`, `延期 ${format.duration(lateS)}`)}</Pill>
      ) : (
        <Pill tone="good">{t('On time', '按期')}</Pill>
      )}
    </>
  );
}

function Replanned({ booking, step }: Queued): ReactNode {
  const t = useT();
  const placeName = usePlaceName();
  const at = booking.assignments.find((it) => it.operation === step.operation && it.subLot === step.subLot);

  return (
    <>
      <Completion booking={booking} atS={Number(booking.completesAtS)} />
      {at && (
        <div className="small-print">
          {at.machineId === step.machineId ? t('Waits for the repair', '等待修复') : placeName(at)}
        </div>
      )}
    </>
  );
}

function Orders({ rows, after }: { rows: Row[]; after: Booking[] | undefined }): ReactNode {
  const t = useT();
  const order: Column<Row> = {
    title: t('Part', '零件'),
    cell: ({ booking: { id, order } }) => (
      <Link to={`/orders/${id}`}>
        {order?.details?.part || order?.reference || `${order?.quantity} × ${order?.material}`}
      </Link>
    ),
  };
  const planned: Column<Row> = {
    title: t('Planned completion', '计划完工'),
    cell: ({ booking }) => <Completion booking={booking} atS={Number(booking.completesAtS)} />,
  };
  const waiting: Column<Row> = {
    title: t('Without replanning, at best', '不重排，最快'),
    cell: ({ booking, waitingS }) => <Completion booking={booking} atS={waitingS} />,
  };
  const replanned: Column<Row> = {
    title: t('Replanned', '重排后'),
    cell: ({ booking, step }) => <Replanned booking={after!.find(({ id }) => id === booking.id)!} step={step} />,
  };

  const columns = after ? [order, waiting, replanned] : [order, planned];
  return (
    <div className="demo-orders">
      <PlainTable label={t('Orders on the machine', '该设备上的订单')} columns={columns} rows={rows} />
    </div>
  );
}

function Scene({ outage: { repairedS, rows } }: { outage: Outage }): ReactNode {
  const t = useT();
  const placeName = usePlaceName();
  const [isDown, setDown] = useState(false);

  const ids = rows.map(({ booking }) => booking.id);
  const after = useReplanned(ids, isDown);
  const breakDown = useWrite(async (machineId: string, requestId) => {
    const value = { reason: t('Spindle fault', '主轴故障'), expectedUntilS: BigInt(repairedS) };
    await shopFloor.reportWork({ requestId, machineId, report: { case: 'down', value } });
    setDown(true);
  });

  const step = rows[0]?.step;
  if (!step) {
    return t(
      'No idle lathe or mill has pool work in the next three days. Try again in a minute.',
      '空闲的车床和铣床在未来 3 天内没有联盟任务，请稍后再试。',
    );
  }

  const machine = placeName(step);
  const keptByWaiting = rows.filter(({ booking, waitingS }) => waitingS <= booking.promise!.byS).length;
  return (
    <div className="stack">
      <div>
        {isDown
          ? t(`${machine} is down for three days.`, `${machine}停机 3 天。`)
          : t(`${machine} has these orders in the next three days.`, `${machine}未来 3 天排有以下订单。`)}
      </div>
      <div role="status">
        {after ? (
          <Figures
            figures={[
              { label: t('On time without replanning', '不重排可按期'), value: `${keptByWaiting} / ${rows.length}` },
              { label: t('On time after replanning', '重排后可按期'), value: onTime(after) },
            ]}
          />
        ) : (
          <Button
            block
            type="primary"
            danger={!isDown}
            loading={breakDown.pending || isDown}
            onClick={() => void breakDown.run(step.machineId)}
          >
            {isDown ? t('Replanning…', '正在重排…') : t('Stop it for three days', '让它停机 3 天')}
          </Button>
        )}
      </div>
      <ProblemAlert problem={breakDown.problem} />
      <Orders rows={rows} after={after} />
    </div>
  );
}

/** Reports a lathe or mill with a long queue as down, and follows its orders. */
export default function Breakdown({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const query = useQuery({ queryKey: ['demo', 'outage'], queryFn: chooseOutage, staleTime: 'static', gcTime: 0 });

  return (
    <Modal open title={t('Break a machine', '模拟设备故障')} width={760} footer={null} onCancel={onClose}>
      <Loaded query={query}>{(outage) => <Scene outage={outage} />}</Loaded>
    </Modal>
  );
}
