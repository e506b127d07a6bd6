import { type ReactNode, useRef } from 'react';
import type { TimelineEvent } from '../gen/millpool/v1/fulfilment_pb';
import type { UnreadMessages } from '../gen/millpool/v1/inbox_pb';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Files } from './Files';
import { useReadWhenSeen } from './inbox';

interface Props {
  bookingId: string;
  /** Each is marked as read once its last message is on the screen. */
  unread?: UnreadMessages[];
}

function EventLine({ bookingId, event, unread }: Props & { event: TimelineEvent }): ReactNode {
  const [format, server] = [useFormat(), useServerText()];
  const line = useRef<HTMLLIElement>(null);
  useReadWhenSeen(
    line,
    unread?.find(({ lastEvent }) => lastEvent === event.number),
  );
  return (
    <li ref={line} className="subject">
      <div className="small-print">{joined(format.dateTime(event.atS), event.authorName)}</div>
      {event.summary && <div>{server.text(event.summary, event.typedSummary)}</div>}
      {event.text && <div className="quoted">{event.text}</div>}
      <Files bookingId={bookingId} files={event.files} hasPreviews />
    </li>
  );
}

export function Events({ events, ...props }: Props & { events: TimelineEvent[] }): ReactNode {
  if (events.length === 0) return null;
  return (
    <ol className="timeline">
      {events.map((event, index) => (
        <EventLine key={event.number || index} {...props} event={event} />
      ))}
    </ol>
  );
}
