import type { ReactNode } from 'react';
import { EntryKind, type LedgerItem, UsageSource } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Pill } from '../../ui/Pill';
import { causeOf } from './cause';
import { itemName, operationName, sourceName, suppliesText } from './describe';
import { suppliesIn } from './supplies';

/** Entries whose note is a person's own words. */
const WRITTEN = [EntryKind.PAYMENT, EntryKind.PAYMENT_REVERSAL, EntryKind.DISPUTE_CREDIT, EntryKind.CREDIT_REVERSAL];

/** What an entry is for, with flags for anything that deserves a second look. `children` are further flags. */
export function ItemSummary({
  item,
  company,
  children,
}: {
  item: LedgerItem;
  company?: string;
  children?: ReactNode;
}): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { amounts, rest: note } = suppliesIn(item);
  const evidence = item.kind === EntryKind.MACHINING ? item.evidence : undefined;
  const refersTo = item.refersTo > 0 && t(`see entry ${item.refersTo}`, `原凭证 ${item.refersTo}`);
  return (
    <div className="billing-text">
      <div className="row" style={{ rowGap: 2 }}>
        <span>{itemName(item, t)}</span>
        {evidence && (
          <Pill tone={evidence.source === UsageSource.PLANNED ? 'warning' : 'neutral'}>
            {sourceName(evidence.source, t)}
          </Pill>
        )}
        {evidence?.capped && <Pill tone="info">{t('Capped', '按承诺价封顶')}</Pill>}
        {children}
      </div>
      {amounts && <div className="muted">{suppliesText(item, t, format)}</div>}
      {note && <div className="muted">{WRITTEN.includes(item.kind) ? note : causeOf(note, t)}</div>}
      <div className="small-print">
        {joined(item.reference, item.valueDate, item.bookingId, operationName(item, t), company, refersTo)}
      </div>
    </div>
  );
}
