import { create } from '@bufbuild/protobuf';
import { useQuery } from '@tanstack/react-query';
import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { useWrite } from '../api/useWrite';
import {
  type Assignment,
  type Booking,
  Objective,
  type Option,
  type Order,
  OrderSchema,
  PauseRule,
} from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { bookingService } from '../operator/data';
import { DAY_S } from '../plant/common/time';
import { Comparison } from '../ui/Comparison';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { ProblemAlert } from '../ui/ProblemAlert';
import { onTime, useOrdersAfter, useOrdersBefore } from './orders';

/** The visitor's company orders while the operator watches. Only a development node accepts this token. */
const AS_BUYER = { headers: { authorization: 'Bearer buyer:visitor' } };

function housings(days: number, machinesMax: number): Order {
  return create(OrderSchema, {
    reference: `JJ-${nowS() % 100_000}`,
    quantity: 120,
    material: '6061',
    size: { xMm: 120, yMm: 120, zMm: 50 },
    massG: 1950n,
    route: [{ className: 'mill', setupS: 1800, runSPerPiece: 900, pause: PauseRule.BETWEEN_PIECES }],
    dueS: BigInt(nowS() + days * DAY_S),
    machinesMax,
    details: { part: '电机壳体 KT-120' },
  });
}

/** The order's quotes on one machine. */
interface Ordinary {
  fastest: Option;
  cheapest: Option;
}

async function quoteOrdinary(): Promise<Ordinary | null> {
  const { options } = await bookingService.quote({ order: housings(14, 1) }, AS_BUYER);
  const fastest = options.find(({ bestFor }) => bestFor.includes(Objective.FASTEST));
  const cheapest = options.find(({ bestFor }) => bestFor.includes(Objective.CHEAPEST));

  return fastest && cheapest ? { fastest, cheapest } : null;
}

function machineCount(assignments: Assignment[]): string {
  return `${new Set(assignments.map(({ machineId }) => machineId)).size}`;
}

/** Says why the fastest machine can cost more than several others. */
function Rates({ cheapest }: { cheapest: Option }): ReactNode {
  const t = useT();
  const format = useFormat();
  const price = format.money(cheapest.price!.totalFen);
  const date = format.dateTime(cheapest.promisedByS);

  return (
    <div className="small-print">
      {t(
        `Machines differ in rate and speed, so a split can cost more or less. The cheapest single machine asks ${price}, by ${date}.`,
        `各台设备的单价和速度不同，拆单可能更贵，也可能更便宜。最便宜的单台设备报价 ${price}，交期 ${date}。`,
      )}
    </div>
  );
}

function Scene({ others, ordinary }: { others: Booking[]; ordinary: Ordinary }): ReactNode {
  const { fastest, cheapest } = ordinary;
  const t = useT();
  const format = useFormat();
  const [order] = useState(() => housings(3, 8));
  const [rushed, setRushed] = useState<Booking>();

  const after = useOrdersAfter(others, rushed !== undefined);
  const rush = useWrite(async (order: Order, requestId) => {
    const terms = { objective: Objective.FASTEST };
    setRushed((await bookingService.book({ requestId, order, terms }, AS_BUYER)).booking);
  });

  return (
    <div className="stack">
      <div>
        {t(
          'A buyer wants 120 housings within three days. That is 30 hours of milling, in a pool that already has its orders.',
          '需求方 3 天内就要 120 件壳体，共需铣削 30 小时，而联盟已经排有其他订单。',
        )}
      </div>
      <Comparison
        titles={[t('Fastest on one machine', '单台设备最快'), t('Rush order', '急单')]}
        rows={[
          [
            t('Promised by', '承诺交期'),
            format.dateTime(fastest.promisedByS),
            rushed ? format.dateTime(rushed.promise!.byS) : '–',
          ],
          [
            t('Price', '价格'),
            format.money(fastest.price!.totalFen),
            rushed ? format.money(rushed.promise!.price!.totalFen) : '–',
          ],
          [
            t('Machines', '设备台数'),
            machineCount(fastest.assignments),
            rushed ? machineCount(rushed.assignments) : '–',
          ],
          [t('Other orders on time', '其他订单可按期'), onTime(others), after ? onTime(after) : '–'],
        ]}
      />
      <Rates cheapest={cheapest} />
      <ProblemAlert problem={rush.problem} />
      {rushed ? (
        <LinkButton to={`/plan?booking=${rushed.id}`}>{t('Show it on the plan', '在排产图中查看')}</LinkButton>
      ) : (
        <Button type="primary" loading={rush.pending} onClick={() => void rush.run(order)}>
          {t('Book it as a rush order', '按急单下单')}
        </Button>
      )}
    </div>
  );
}

/** Books a large order at short notice, and compares it with the fastest quote on one machine. */
export default function RushOrder({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const before = useOrdersBefore();
  const quote = useQuery({ queryKey: ['demo', 'ordinary'], queryFn: quoteOrdinary, staleTime: 'static', gcTime: 0 });

  return (
    <Modal open title={t('Add a rush order', '插入急单')} width={600} footer={null} onCancel={onClose}>
      <Loaded query={quote}>
        {(ordinary) =>
          ordinary ? (
            <Loaded query={before}>{(bookings) => <Scene others={bookings} ordinary={ordinary} />}</Loaded>
          ) : (
            t('No mill is lent.', '目前没有共享的铣床。')
          )
        }
      </Loaded>
    </Modal>
  );
}
