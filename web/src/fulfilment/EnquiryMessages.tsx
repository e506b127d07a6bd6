import type { ReactNode } from 'react';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { Section } from '../ui/Section';
import { Events } from './Events';

/** What the buyer and the order's plants wrote to each other before the booking. It often clarifies the drawing. */
export function EnquiryMessages({ fulfilment: { bookingId, enquiryMessages } }: { fulfilment: Fulfilment }): ReactNode {
  const t = useT();
  if (enquiryMessages.length === 0) return null;

  return (
    <Section title={t('Messages before the order', '询价时的留言')}>
      <Events bookingId={bookingId} events={enquiryMessages} />
    </Section>
  );
}
