import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useLocation, useParams } from 'react-router';
import { useCharges } from '../billing/api';
import { BookingCharges } from '../billing/BookingCharges';
import { useFulfilment } from '../fulfilment/api';
import { EnquiryMessages } from '../fulfilment/EnquiryMessages';
import { Story } from '../fulfilment/story/Story';
import { Timeline } from '../fulfilment/Timeline';
import { TodoList } from '../fulfilment/TodoList';
import { nextSteps } from '../fulfilment/todos';
import { lotTitle } from '../fulfilment/words';
import { type Booking, BookingStatus, type Note } from '../gen/millpool/v1/booking_pb';
import { type Fulfilment, JobStage } from '../gen/millpool/v1/fulfilment_pb';
import { SlotDetails } from '../hourly/SlotDetails';
import { useT } from '../i18n';
import { useForecast } from '../learning/api';
import { confidenceText } from '../learning/confidence';
import { useFormat } from '../lib/format';
import { useSessions } from '../remote/api';
import SessionList from '../remote/SessionList';
import { Facts } from '../ui/Facts';
import { Loaded, Loading } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Section } from '../ui/Section';
import { arrivalOf } from './arrival';
import { AskPlant, useOverdueAssignment } from './AskPlant';
import { BookingOvertime } from './BookingOvertime';
import { Disturbances } from './Disturbances';
import Explanation from './Explanation';
import { HoldNotice } from './HoldNotice';
import { LateDispatch } from './LateDispatch';
import { useBooking, useBookingWatch } from './live';
import { Notes } from './Notes';
import { OrderActions } from './OrderActions';
import { OrderFacts } from './OrderFacts';
import { usePermissions } from './permissions';
import { RouteProgress } from './RouteProgress';
import { ShortDelivery } from './ShortDelivery';
import { isClosing, isOpen, isShort, OrderStatus } from './status';
import { promiseName, promisesArrival } from './supplies';
import { unitPriceFen } from './unitPrice';
import './orders.css';

/** The navigation state with which the quote page opens a new order. */
export interface JustBooked {
  revision: string;
  notes: Note[];
}

function Notices({ booking }: { booking: Booking }): ReactNode {
  const t = useT();
  const booked = useLocation().state as Partial<JustBooked> | null;
  const isNew = booked?.revision === `${booking.revision}`;
  return (
    <>
      {isNew && booking.status === BookingStatus.CONFIRMED && (
        <Alert
          type="success"
          showIcon
          title={t('Your order is booked. This page follows its progress.', '下单成功，本页将实时更新生产进度。')}
        />
      )}
      {booking.status === BookingStatus.HELD && <HoldNotice booking={booking} />}
      {isNew && <Notes notes={booked.notes ?? []} />}
      {isShort(booking) && <ShortDelivery booking={booking} />}
    </>
  );
}

/** Some bookings from before release 0.5.0 have one-off costs on top of their promise. */
function oneOffOf({ priceFen }: Fulfilment, { promise }: Booking): bigint {
  return priceFen - (promise?.price?.totalFen ?? 0n);
}

function Summary({ booking, fulfilment }: { booking: Booking; fulfilment?: Fulfilment }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const oneOffFen = fulfilment?.isTracked ? oneOffOf(fulfilment, booking) : 0n;
  const remake = fulfilment?.lots.filter(({ isRemake, acceptedAtS }) => isRemake && !acceptedAtS).at(-1);
  const { promise, delivery, completesAtS, order } = booking;
  const charges = useCharges(booking.id).data;
  const { likelyByS = 0n, confidenceBp = 0 } = useForecast(booking) ?? {};
  // Within a plant's lead time, the plan's times are only offered to it, and forecast nothing.
  const isForecast =
    booking.atRisk || !fulfilment?.jobs.some(({ finishByS, stage }) => finishByS > 0 && stage < JobStage.RUNNING);
  const isCompleted = booking.status === BookingStatus.COMPLETED;
  const isArrival = promisesArrival(booking);
  const arrival = isArrival && isCompleted ? arrivalOf(fulfilment) : undefined;
  const likely = isArrival ? t('Can arrive from', '预计最早到货') : t('Likely completion', '预计完工');
  const planned = completesAtS ? format.dateTime(completesAtS) : t('To be replanned', '待重新排产');
  return (
    <section className="panel" aria-label={t('Summary', '概要')}>
      <Facts
        large
        items={[
          [promiseName(isArrival, t), (isOpen(booking) || isCompleted) && format.dateTime(promise?.byS ?? 0)],
          [t('Remake promised by', '补做承诺交期'), isOpen(booking) && remake && format.dateTime(remake.promisedByS)],
          [t('Chance of being on time', '按期概率'), isForecast && confidenceBp > 0 && confidenceText(confidenceBp)],
          likelyByS > 0
            ? [likely, isForecast && format.dateTime(likelyByS)]
            : [t('Planned completion', '预计完工'), isForecast && isOpen(booking) && planned],
          [t('Completed on', '完工时间'), isCompleted && !arrival && planned],
          [
            arrival?.isReceived ? t('Arrived on', '到货时间') : t('Expected to arrive', '预计到货'),
            arrival && format.dateTime(arrival.atS),
          ],
          [t('Good pieces', '合格数量'), isCompleted && delivery?.piecesGood],
          [t('Unit price', '单价'), promise?.price && format.money(unitPriceFen(promise.price, order!.quantity))],
          [t('Price at most', '价格上限'), format.money(promise?.price?.totalFen ?? 0)],
          [t('Plus one-off costs', '另加一次性费用'), oneOffFen > 0 && format.money(oneOffFen)],
          [
            isOpen(booking) || isClosing(booking) ? t('Charged so far', '已计费') : t('Charged', '结算金额'),
            charges?.lines[0] && format.money(charges.totalFen),
          ],
        ]}
      />
    </section>
  );
}

/** Explain is costly, so an order that is on time asks only on request. */
function Why({ booking, fulfilment }: { booking: Booking; fulfilment?: Fulfilment }): ReactNode {
  const [t, { mayAct }] = [useT(), usePermissions()];
  const [isAsked, setAsked] = useState(false);
  const overdue = useOverdueAssignment(booking);
  const isLate = [booking.completesAtS, booking.promise?.byS ?? 0n].some((time) => time > booking.order!.dueS);
  const isUnsent = booking.atRisk && booking.status === BookingStatus.COMPLETED;
  const arrival = isUnsent && arrivalOf(fulfilment);
  if (arrival) return <LateDispatch sentAtS={arrival.sentAtS} />;

  // A plant's answer has settled the price and the date.
  const isSettled = booking.order?.options?.answer && !booking.atRisk;
  if (!(isOpen(booking) || isUnsent) || isSettled || !mayAct) return null;

  const late = isLate
    ? t('Why it is later than the due date', '为何晚于期望交期')
    : t('Could it be sooner or cheaper?', '能否更快或更省？');
  const risk = booking.lateS > 0n ? t('Why it is late', '为何延期') : t('Why the promise is at risk', '交期为何有风险');
  return (
    <section className={booking.atRisk ? 'panel at-risk' : 'panel'}>
      <h2>{booking.atRisk ? risk : late}</h2>
      {booking.atRisk || isLate || isAsked ? (
        <Explanation
          about={{ bookingId: booking.id }}
          version={`${booking.id} ${booking.revision} ${booking.atRisk}`}
          remedy={overdue && <AskPlant assignment={overdue} fulfilment={fulfilment} />}
        />
      ) : (
        <Button onClick={() => setAsked(true)}>{t('Analyse the schedule', '分析排产')}</Button>
      )}
    </section>
  );
}

function Details({ booking, fulfilment }: { booking: Booking; fulfilment?: Fulfilment }): ReactNode {
  const t = useT();
  const subLots = Math.max(1, ...booking.assignments.map(({ subLot }) => subLot));
  const sessions = useSessions(booking.id, subLots).data ?? [];
  return (
    <div className="stack">
      <Notices booking={booking} />
      <Summary booking={booking} fulfilment={fulfilment} />
      <div className="order-columns">
        <div className="stack">
          {fulfilment && (
            <TodoList title={t('Next steps', '下一步')} todos={nextSteps(fulfilment)} within={booking.id} />
          )}
          {booking.atRisk && <Why booking={booking} fulfilment={fulfilment} />}
          {fulfilment?.isTracked ? (
            <Story fulfilment={fulfilment} />
          ) : (
            <Section title={t('Progress', '生产进度')}>
              <RouteProgress booking={booking} />
            </Section>
          )}
          {fulfilment && <EnquiryMessages fulfilment={fulfilment} />}
          <BookingOvertime bookingId={booking.id} />
          <BookingCharges booking={booking} lastEvent={fulfilment?.timeline.at(-1)?.number} />
          {sessions.length > 0 && (
            <section className="panel">
              <h2>{t('Remote sessions', '远程操作记录')}</h2>
              <SessionList bookingId={booking.id} subLots={subLots} />
            </section>
          )}
        </div>
        <div className="stack">
          {fulfilment?.isTracked && <Timeline fulfilment={fulfilment} />}
          <OrderFacts booking={booking} fulfilment={fulfilment} />
          {!booking.atRisk && <Why booking={booking} />}
          <Disturbances disturbances={booking.disturbances} />
        </div>
      </div>
    </div>
  );
}

/** One order, for its buyer, an operator or, read-only, an auditor. */
export default function OrderPage(): ReactNode {
  const [t, { id = '' }, { isBuyer }] = [useT(), useParams(), usePermissions()];
  const query = useBooking(id);
  const { data: fulfilment, dataUpdatedAt, isFetched } = useFulfilment(id, Boolean(query.data));
  // The stage comes from the later response: it changes without the booking, but the watch can overtake the poll.
  const newerStage = dataUpdatedAt >= query.dataUpdatedAt ? fulfilment?.stage : undefined;
  const booking = query.data && { ...query.data, stage: newerStage || query.data.stage };
  // The buyer's area follows all of its orders already.
  useBookingWatch(isBuyer || !booking ? undefined : id);
  const name = lotTitle({ reference: booking?.order?.reference, part: booking?.order?.details?.part, bookingId: id });
  const hint = booking && (
    <div className="row" style={{ marginTop: 4 }}>
      <OrderStatus booking={booking} />
    </div>
  );
  return (
    <Page
      title={name === id ? t(`Order ${id}`, `订单 ${id}`) : name}
      hint={hint}
      actions={booking && <OrderActions booking={booking} fulfilment={fulfilment} />}
    >
      <Loaded query={query}>
        {(loaded) =>
          loaded.order?.options?.slot ? (
            <SlotDetails key={loaded.id} booking={loaded} slot={loaded.order.options.slot} />
          ) : !isFetched ? (
            <Loading />
          ) : (
            <Details booking={booking!} fulfilment={fulfilment} />
          )
        }
      </Loaded>
    </Page>
  );
}
