import type { ReactNode } from 'react';
import { accountKindName, isCompany, useAccountName } from '../../billing/accounts';
import { Amount } from '../../billing/Amount';
import { billingService } from '../../billing/api';
import { useStamp } from '../../billing/dates';
import { Download } from '../../billing/Download';
import { ItemSummary } from '../../billing/lines/ItemSummary';
import { Paged } from '../../billing/Paged';
import type { LedgerEntry } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { joined } from '../../lib/text';
import { Section } from '../../ui/Section';

function Entry({ entry: { id, postedAtS, item, detail, postings } }: { entry: LedgerEntry }): ReactNode {
  const [t, stamp, accountName] = [useT(), useStamp(), useAccountName()];
  const debitsFirst = postings.slice().sort((a, b) => Number(a.amountFen < 0) - Number(b.amountFen < 0));
  return (
    <li>
      <div className="billing-text">
        <strong>{t(`Entry ${id}`, `凭证号 ${id}`)}</strong> <span className="muted">{stamp(postedAtS)}</span>
        <ItemSummary item={item!} detail={detail} />
      </div>
      <div>
        {debitsFirst.map(({ account, amountFen }, index) => (
          <div key={index} className={amountFen < 0 ? 'billing-posting credit' : 'billing-posting'}>
            <span className="muted">{amountFen < 0 ? t('Cr', '贷') : t('Dr', '借')}</span>
            <span className="billing-text">
              {joined(isCompany(account!) && accountKindName(account!.kind, t), accountName(account!))}
            </span>
            <Amount fen={amountFen < 0 ? -amountFen : amountFen} />
          </div>
        ))}
      </div>
    </li>
  );
}

/** A month's entries with their debits and credits. */
export function Journal({ month }: { month: string }): ReactNode {
  const t = useT();
  return (
    <Section
      title={t('Journal', '记账凭证')}
      hint={t(
        'Entries are corrected only by reversal. They are numbered by their place in the audit log, so the numbers have gaps.',
        '凭证不能修改，只能冲销。凭证号即其在审计日志中的序号，因此不连续。',
      )}
      actions={
        <Download file="ledger.journal" query={{ month }}>
          {t('Export for hledger', '导出 hledger 日记账')}
        </Download>
      }
    >
      <Paged name={`journal ${month}`} list={(page) => billingService.listJournal({ month, page })}>
        {({ entries }) =>
          entries.length === 0 ? (
            <div className="empty-note">{t('Nothing was posted in this month.', '本期没有发生额。')}</div>
          ) : (
            <ul className="billing-list">
              {entries.map((entry) => (
                <Entry key={entry.id} entry={entry} />
              ))}
            </ul>
          )
        }
      </Paged>
    </Section>
  );
}
