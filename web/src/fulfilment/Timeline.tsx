import { Button } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useLocation } from 'react-router';
import { Action, type Fulfilment, JobStage } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { usePermissions } from '../orders/permissions';
import { Section } from '../ui/Section';
import { Actions } from './Actions';
import { Events } from './Events';
import { MESSAGES_HASH } from './paths';

const ALWAYS_SHOWN = [Action.MESSAGE, Action.ATTACH_INSPECTION];

interface Props {
  fulfilment: Fulfilment;
  /** How many of the newest events are shown at first. */
  latest?: number;
}

/** An order's events and messages, the newest first. Messages, inspection reports and the last note stay unfolded. */
export function Timeline({ fulfilment: { bookingId, timeline, jobs, unread }, latest = 1 }: Props): ReactNode {
  const [t, { isBuyer }] = [useT(), usePermissions()];
  const [limit, setLimit] = useState(latest);
  const { hash, key } = useLocation();
  const start = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (hash === MESSAGES_HASH) start.current?.scrollIntoView({ block: 'center' });
  }, [hash, key]);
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
      <div ref={start} />
      <Events bookingId={bookingId} events={events} unread={unread} />
      {events.length < timeline.length && (
        <Button type="link" onClick={() => setLimit(Infinity)}>
          {t(`Show all ${timeline.length} events`, `显示全部 ${timeline.length} 条`)}
        </Button>
      )}
    </Section>
  );
}
