import type { ReactNode } from 'react';
import { type EntryDetail, EntryKind, type LedgerItem, UsageSource } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Pill } from '../../ui/Pill';
import { usePartName } from '../accounts';
import { entryName, operationName, sourceName, suppliesText } from './describe';

/** Entries whose note is a person's own words, which no precise kind replaces. */
const WRITTEN = [EntryKind.MACHINING, EntryKind.DISPUTE_CREDIT, EntryKind.CREDIT_REVERSAL];

/** What an entry is for, with flags for anything that deserves a second look. `children` are further flags. */
export function ItemSummary({
  item,
  detail,
  company,
  children,
}: {
  item: LedgerItem;
  detail: EntryDetail | undefined;
  company?: string;
  children?: ReactNode;
}): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const part = usePartName()(item.bookingId);
  const note = (!detail?.kind || WRITTEN.includes(item.kind)) && (detail ?? item).note;
  const supplies = suppliesText(detail, t, format);
  const evidence = item.kind === EntryKind.MACHINING && !detail?.fixedPrice ? item.evidence : undefined;
  const refersTo = item.refersTo > 0 && t(`see entry ${item.refersTo}`, `原凭证 ${item.refersTo}`);
  return (
    <div className="billing-text">
      <div className="row" style={{ rowGap: 2 }}>
        <span>{entryName(item.kind, detail, t)}</span>
        {detail?.fixedPrice && <Pill tone="neutral">{t('Fixed price', '按件计价')}</Pill>}
        {evidence && (
          <Pill tone={evidence.source === UsageSource.PLANNED ? 'warning' : 'neutral'}>
            {sourceName(evidence.source, t)}
          </Pill>
        )}
        {evidence?.capped && <Pill tone="info">{t('Capped', '按承诺价封顶')}</Pill>}
        {children}
      </div>
      {supplies && <div className="muted">{supplies}</div>}
      {note && <div className="muted">{note}</div>}
      <div className="small-print">
        {joined(item.reference, item.valueDate, part, operationName(item, t), company, refersTo)}
      </div>
    </div>
  );
}
