import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Action, type Fulfilment, JobStage, type TimelineEvent } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { usePermissions } from '../orders/permissions';
import { Section } from '../ui/Section';
import { Actions } from './Actions';
import { Files } from './Files';

const ALWAYS_SHOWN = [Action.MESSAGE, Action.ATTACH_INSPECTION];

export function Events({ bookingId, events }: { bookingId: string; events: TimelineEvent[] }): ReactNode {
  const [format, server] = [useFormat(), useServerText()];
  if (events.length === 0) return null;
  return (
    <ol className="timeline">
      {events.map((event) => (
        <li key={event.number} className="subject">
          <div className="small-print">{joined(format.dateTime(event.atS), event.authorName)}</div>
          <div>{server.text(event.summary, event.typedSummary)}</div>
          {event.text && <div className="quoted">{event.text}</div>}
          <Files bookingId={bookingId} files={event.files} hasPreviews />
        </li>
      ))}
    </ol>
  );
}

interface Props {
  fulfilment: Fulfilment;
  /** How many of the newest events are shown at first. */
  latest?: number;
}

/** An order's events and messages, the newest first. Messages, inspection reports and the last note stay unfolded. */
export function Timeline({ fulfilment: { bookingId, timeline, jobs }, latest = 1 }: Props): ReactNode {
  const [t, { isBuyer }] = [useT(), usePermissions()];
  const [limit, setLimit] = useState(latest);
  const lastNote = timeline.findLast(({ text, files }) => text || files.length > 0);
  const events = [...timeline]
    .reverse()
    .filter((event, index) => index < limit || event === lastNote || ALWAYS_SHOWN.includes(event.action));
  // One button for each correspondent. The map keeps the last job, so ended ones go first.
  const reachable = jobs
    .filter(({ actions }) => actions.includes(Action.MESSAGE))
    .sort((a, b) => Number(b.stage === JobStage.ENDED) - Number(a.stage === JobStage.ENDED));
  const buttons = [...new Map(reachable.map((job) => [isBuyer && job.plantId, job])).values()].map((job) => {
    const name = isBuyer ? job.plantName : t('the buyer', '需求方');
    return (
      <Actions
        key={job.id}
        subject={{ bookingId: job.bookingId, job }}
        actions={[Action.MESSAGE]}
        label={t(`Write to ${name}`, `给${name}留言`)}
      />
    );
  });
  return (
    <Section
      title={t('Timeline and messages', '动态与留言')}
      actions={<div className="subject-actions">{buttons}</div>}
    >
      <Events bookingId={bookingId} events={events} />
      {events.length < timeline.length && (
        <Button type="link" onClick={() => setLimit(Infinity)}>
          {t(`Show all ${timeline.length} events`, `显示全部 ${timeline.length} 条`)}
        </Button>
      )}
    </Section>
  );
}
