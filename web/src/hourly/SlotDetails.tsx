import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { classId } from '../api/catalogue';
import { BookingCharges } from '../billing/BookingCharges';
import { useFulfilment } from '../fulfilment/api';
import { Files } from '../fulfilment/Files';
import { Place } from '../fulfilment/Place';
import { Timeline } from '../fulfilment/Timeline';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import type { HourlySlot } from '../gen/millpool/v1/fulfilment_terms_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useNow } from '../lib/clock';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { useBuyerName, useMachineName } from '../orders/api';
import { usePermissions } from '../orders/permissions';
import { hasBegun, isOpen } from '../orders/status';
import { Terms } from '../orders/Terms';
import { useSessions } from '../remote/api';
import { OpenSessionButton } from '../remote/OpenSessionButton';
import SessionList from '../remote/SessionList';
import { useOpenDialog } from '../ui/DialogHost';
import { Facts } from '../ui/Facts';
import { LinkButton } from '../ui/LinkButton';
import { Section } from '../ui/Section';
import { ExtendDialog } from './ExtendDialog';
import { SlotCalendar } from './SlotCalendar';
import { accessText, hoursOf, hoursText } from './words';

function Disturbed({ booking, mayChange }: { booking: Booking; mayChange: boolean }): ReactNode {
  const [t, server, last] = [useT(), useServerText(), booking.disturbances.at(-1)];
  if (!last || !isOpen(booking)) return null;
  const advice = booking.assignments[0]
    ? t('The slot is delayed. Keep it, choose another, or cancel free.', '时段已顺延，可保留、改选或免费取消。')
    : t('The slot cannot be kept. Choose another, or cancel free.', '该时段无法保留，请改选或免费取消。');
  const inUse = t(
    'The slot was disturbed. Time without the machine is not charged.',
    '租用出现异常，设备不可用的时间不计费。',
  );
  return (
    <Alert
      type="warning"
      showIcon
      title={mayChange ? advice : inUse}
      description={server.text(last.reason, last.typedReason)}
    />
  );
}

/** The order page of a booking by the hour. */
export function SlotDetails({ booking, slot }: { booking: Booking; slot: HourlySlot }): ReactNode {
  const [t, format, now, machineName, { isBuyer, mayAct }] = [
    useT(),
    useFormat(),
    useNow(1000),
    useMachineName(),
    usePermissions(),
  ];
  const [fulfilment, sessions = []] = [useFulfilment(booking.id).data, useSessions(booking.id, 1).data];
  const buyer = useBuyerName(isBuyer ? undefined : booking.buyer);
  const [[isChanging, setChanging], open] = [useState(false), useOpenDialog()];
  const [placed, hours, { details, route }] = [
    booking.assignments[0],
    hoursOf(slot, booking.assignments),
    booking.order!,
  ];
  const mayChange = isOpen(booking) && !hasBegun(booking) && (!placed || now < placed.startS);
  const showsCalendar = mayAct && mayChange && (isChanging || booking.atRisk);
  const again = new URLSearchParams({ class: classId(route[0]!), minutes: `${(slot.endS - slot.startS) / 60n}` });
  const opens = format.dateTime(placed?.startS ?? 0);
  return (
    <div className="stack">
      <Disturbed booking={booking} mayChange={mayChange} />
      <section className="panel stack" aria-label={t('Summary', '概要')}>
        <Facts
          large
          items={[
            [t('Machine', '设备'), machineName(slot.machineId)],
            [t('Time', '时段'), hoursText(hours, format)],
            [t('Price', '价格'), format.money(booking.promise?.price?.totalFen ?? 0)],
          ]}
        />
        <div className="row">
          {isBuyer &&
            slot.allowsRemote &&
            isOpen(booking) &&
            placed &&
            (now < placed.startS ? (
              <span>{t(`Remote operation opens here on ${opens}.`, `${opens} 起可在此进入远程操作。`)}</span>
            ) : (
              <OpenSessionButton bookingId={booking.id} assignment={placed} isMain />
            ))}
          {mayAct && mayChange && !showsCalendar && (
            <Button onClick={() => setChanging(true)}>{t('Change the slot', '改订时段')}</Button>
          )}
          {mayAct && isOpen(booking) && placed && now < placed.endS && (
            <Button onClick={() => open((close) => <ExtendDialog bookingId={booking.id} onClose={close} />)}>
              {t('Extend the slot', '延长时段')}
            </Button>
          )}
          {isBuyer && mayAct && <LinkButton to={`/hourly?${again}`}>{t('Book more time', '再订一个时段')}</LinkButton>}
        </div>
      </section>
      {showsCalendar && (
        <SlotCalendar
          title={t('Other slots', '其他时段')}
          search={{ replacesBookingId: booking.id }}
          near={slot.startS}
        />
      )}
      <div className="order-columns">
        <div className="stack">
          {fulfilment && <Timeline fulfilment={fulfilment} latest={8} />}
          {!isOpen(booking) && <BookingCharges booking={booking} lastEvent={fulfilment?.timeline.at(-1)?.number} />}
          {sessions.length > 0 && (
            <Section title={t('Remote sessions', '远程操作记录')}>
              <SessionList bookingId={booking.id} />
            </Section>
          )}
        </div>
        <Section title={t('Booked by the hour', '按时租用')}>
          <div className="stack">
            <Facts
              items={[
                [t('Buyer', '需求方'), buyer],
                [t('Plant', '工厂'), fulfilment && <Place stop={fulfilment.lots[0]?.location} />],
                [t('Use', '使用方式'), accessText(slot.allowsRemote, t)],
                [t('As booked', '原订时段'), hours.endS !== slot.endS && hoursText(slot, format)],
                [t('Contact', '联系人'), joined(details?.contactName, details?.contactPhone)],
                [t('Note', '备注'), details?.note],
              ]}
            />
            <Files bookingId={booking.id} files={details?.drawings ?? []} />
            <Terms terms={booking.commercialTerms} isHourly />
          </div>
        </Section>
      </div>
    </div>
  );
}
