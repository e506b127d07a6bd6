import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { clientOf } from '../api/client';
import { useWrite } from '../api/useWrite';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { ShopFloorService } from '../gen/millpool/v1/shopfloor_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { DAY_S } from '../plant/common/time';
import { Figures } from '../ui/Figures';
import { Loaded } from '../ui/Loaded';
import { Pill } from '../ui/Pill';
import { type Column, PlainTable } from '../ui/PlainTable';
import { ProblemAlert } from '../ui/ProblemAlert';
import {
  keepsPromise,
  longestQueue,
  onTime,
  type Queued,
  useOrdersAfter,
  useOrdersBefore,
  usePlaceName,
} from './orders';

const shopFloor = clientOf(ShopFloorService);

const OUTAGE_S = DAY_S;

/** Where `booking` has the queued operation, and whether it keeps its promise. */
function Place({ booking, step }: Queued): ReactNode {
  const t = useT();
  const format = useFormat();
  const placeName = usePlaceName();

  const at = booking.assignments.find((it) => it.operation === step.operation && it.subLot === step.subLot);
  if (!at || !booking.completesAtS) return <Pill tone="warning">{t('Waiting for a machine', '等待重新安排')}</Pill>;

  const late = format.duration(booking.completesAtS - booking.promise!.byS);
  return (
    <>
      <div>{at.machineId === step.machineId ? placeName(at) : <b>{placeName(at)}</b>}</div>
      <span className="muted">{format.dateTime(at.startS)} </span>
      {keepsPromise(booking) ? (
        <Pill tone="good">{t('On time', '按期')}</Pill>
      ) : (
        <Pill tone="warning">{t(`${late} late`, `延期 ${late}`)}</Pill>
      )}
    </>
  );
}

function Moves({ queue, after }: { queue: Queued[]; after: Booking[] | undefined }): ReactNode {
  const t = useT();
  const columns: Column<Queued>[] = [
    {
      title: t('Order', '订单'),
      cell: ({ booking: { id, order } }) => <Link to={`/orders/${id}`}>{order?.details?.part || id}</Link>,
    },
    { title: t('Before', '故障前'), cell: (queued) => <Place {...queued} /> },
  ];
  if (after) {
    columns.push({
      title: t('After', '重排后'),
      cell: ({ booking, step }) => <Place booking={after.find(({ id }) => id === booking.id) ?? booking} step={step} />,
    });
  }

  return <PlainTable label={t('Orders on the machine', '该设备上的订单')} columns={columns} rows={queue} />;
}

function Scene({ queue }: { queue: Queued[] }): ReactNode {
  const t = useT();
  const placeName = usePlaceName();
  const [isDown, setDown] = useState(false);

  const before = queue.map(({ booking }) => booking);
  const after = useOrdersAfter(before, isDown);
  const breakDown = useWrite(async (machineId: string, requestId) => {
    const value = { reason: t('Spindle fault', '主轴故障'), expectedUntilS: BigInt(nowS() + OUTAGE_S) };
    await shopFloor.reportWork({ requestId, machineId, report: { case: 'down', value } });
    setDown(true);
  });

  const step = queue[0]?.step;
  if (!step)
    return t(
      'No free machine has pool work in the next 24 hours. Try again in a minute.',
      '空闲设备在未来 24 小时内没有联盟任务，请稍后再试。',
    );

  const machine = placeName(step);
  return (
    <div className="stack">
      <div>
        {isDown
          ? t(
              `${machine} is down for 24 hours. Its orders are replanned automatically.`,
              `${machine}停机 24 小时，其订单由系统自动重排。`,
            )
          : t(
              `These orders are to start on ${machine} in the next 24 hours.`,
              `未来 24 小时内，以下订单将在${machine}上开工。`,
            )}
      </div>
      {!isDown && (
        <Button type="primary" danger loading={breakDown.pending} onClick={() => void breakDown.run(step.machineId)}>
          {t('Stop it for 24 hours', '让它停机 24 小时')}
        </Button>
      )}
      <ProblemAlert problem={breakDown.problem} />
      {after && (
        <Figures
          figures={[
            { label: t('On time before', '故障前可按期'), value: onTime(before) },
            { label: t('On time after', '重排后可按期'), value: onTime(after) },
          ]}
        />
      )}
      <Moves queue={queue} after={after} />
    </div>
  );
}

/** Reports a machine with a long queue as down, and follows its orders. */
export default function Breakdown({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const query = useOrdersBefore();

  return (
    <Modal open title={t('Break a machine', '模拟设备故障')} width={760} footer={null} onCancel={onClose}>
      <Loaded query={query}>{({ bookings, atS }) => <Scene queue={longestQueue(bookings, atS + OUTAGE_S)} />}</Loaded>
    </Modal>
  );
}
