import type { ReactNode } from 'react';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { Section } from '../ui/Section';
import { Events } from './Events';

/** What the buyer and the order's plants wrote to each other before the booking. It often clarifies the drawing. */
export function EnquiryMessages({ fulfilment }: { fulfilment: Fulfilment }): ReactNode {
  const t = useT();
  const { bookingId, enquiryMessages, jobs } = fulfilment;
  if (enquiryMessages.length === 0) return null;

  // A message is about the job of the plant that it was exchanged with.
  const events = enquiryMessages.map((message) => {
    const plantName = jobs.find(({ id }) => id === message.subjectId)?.plantName;
    const isToPlant = plantName && plantName !== message.authorName;
    return isToPlant ? { ...message, authorName: `${message.authorName} → ${plantName}` } : message;
  });

  return (
    <Section title={t('Messages before the order', '询价时的留言')}>
      <Events bookingId={bookingId} events={events} />
    </Section>
  );
}
