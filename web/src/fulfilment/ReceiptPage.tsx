import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useT } from '../i18n';
import { LinkButton } from '../ui/LinkButton';
import { Page } from '../ui/Page';
import { Section } from '../ui/Section';
import { Actions, MoreActions } from './Actions';
import { Delivery } from './delivery/Delivery';
import { LoadedTransfer } from './LoadedTransfer';
import { notePath, useLotPath } from './paths';
import { Summary } from './Summary';
import { choicesOf } from './todos';
import { lotTitle } from './words';

/** The page that a delivery note's QR code opens. */
export default function ReceiptPage(): ReactNode {
  const [t, pathOf] = [useT(), useLotPath()];
  return (
    <Page title={t('Receipt', '收货签收')}>
      <LoadedTransfer>
        {(transfer, { order, purchaseNumber }, lines) => {
          if (lines.length > 0)
            return (
              <Section title={purchaseNumber || order?.reference || transfer.bookingId}>
                <ul className="subjects">
                  <Delivery lines={lines} />
                </ul>
              </Section>
            );

          const { bookingId } = transfer;
          const subject = { bookingId, transfer };
          const { actions, more } = choicesOf(subject);
          return (
            <div className="panel stack">
              <div className="subject">
                <Link to={pathOf(bookingId)}>
                  {lotTitle({ reference: order?.reference, part: order?.details?.part, bookingId })}
                </Link>
                <Summary subject={subject} />
              </div>
              <div className="subject-actions">
                <Actions subject={subject} actions={actions} isDue />
                <LinkButton to={notePath(transfer)}>{t('Delivery note', '送货单')}</LinkButton>
                <MoreActions subject={subject} actions={more} />
              </div>
            </div>
          );
        }}
      </LoadedTransfer>
    </Page>
  );
}
