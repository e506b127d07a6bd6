/** What a step would do to people's money, shown before they confirm it. */

import type { ReactNode } from 'react';
import { useSeesMoney } from '../auth/rights';
import { accountKey, accountKindName } from '../billing/accounts';
import { useOwnAccount } from '../billing/api';
import { entryName } from '../billing/lines/describe';
import { sum } from '../billing/money';
import { AccountKind } from '../gen/millpool/v1/billing_pb';
import type { Consequence } from '../gen/millpool/v1/outcome_pb';
import { type Translate, useT } from '../i18n';
import { type Format, useFormat } from '../lib/format';
import { Facts } from '../ui/Facts';
import { Fold } from '../ui/Fold';
import { ProblemAlert } from '../ui/ProblemAlert';
import type { Preview } from './preview';
import './fulfilment.css';

function signed(fen: bigint, format: Format): string {
  return (fen > 0 ? '+' : '') + format.money(fen);
}

/** The whole change, as a sentence. `name` is empty for the reader's own company. */
export function changeText(
  { account, postedFen, expectedFen }: Consequence,
  name: string,
  t: Translate,
  format: Format,
): string {
  const fen = postedFen + expectedFen;
  const [amount, isMore] = [format.money(fen < 0 ? -fen : fen), fen > 0];
  const who = name || t('Your company', '本企业');
  if (fen === 0n) return t(`${who}: no change in all`, `${who}总额不变`);
  return account?.kind === AccountKind.BUYER
    ? t(`${who} pays ${amount} ${isMore ? 'more' : 'less'}`, `${who}${isMore ? '多付' : '少付'} ${amount}`)
    : t(`${who} earns ${amount} ${isMore ? 'more' : 'less'}`, `${who}收入${isMore ? '增加' : '减少'} ${amount}`);
}

/** The lines that are posted at once, and optionally the change in what is not charged yet. */
function Breakdown({ consequence, withExpected }: { consequence: Consequence; withExpected: boolean }): ReactNode {
  const [t, format, { lines, expectedFen }] = [useT(), useFormat(), consequence];
  const totals = new Map<string, bigint>();
  for (const { kind, detail, fen } of lines) {
    const label = entryName(kind, detail, t);
    totals.set(label, (totals.get(label) ?? 0n) + fen);
  }
  if (withExpected && expectedFen) totals.set(t('Work that is not charged yet', '尚未计费的部分'), expectedFen);
  if (lines.length === 0)
    return withExpected && <div className="muted">{t('Nothing is posted now.', '现在不产生账目。')}</div>;
  return (
    <Fold title={t('Breakdown', '金额明细')}>
      <Facts items={[...totals].map(([label, fen]) => [label, signed(fen, format)])} />
    </Fold>
  );
}

/** A preview's progress or refusal, or else its result in a box. */
export function Previewed<R>({
  preview,
  children,
}: {
  preview: Preview<R>;
  children(result: R): ReactNode;
}): ReactNode {
  const t = useT();
  if (!preview.isEnabled) return null;
  if (preview.problem) return <ProblemAlert problem={preview.problem} onRetry={preview.retry} />;
  const content = preview.result ? (
    children(preview.result)
  ) : (
    <span className="muted">{t('Working out the amount…', '正在计算金额…')}</span>
  );
  return (
    content && (
      <div className="consequence" role="status" aria-label={t('Amount', '金额')} aria-busy={preview.blocks}>
        {content}
      </div>
    )
  );
}

interface Props {
  consequences: Consequence[];
  /** Leads with what is posted at once, under this label. For a step whose work was expected anyway. */
  posted?: string;
}

/** The reader's company's consequence, or for an operator every company's. */
export function Consequences({ consequences, posted }: Props): ReactNode {
  const [t, format, own, seesMoney] = [useT(), useFormat(), useOwnAccount(), useSeesMoney()];
  if (!seesMoney)
    return <span className="muted">{t('Amounts are shown to planners and finance.', '金额仅计划员和财务可见。')}</span>;
  if (consequences.length === 0) return t('No money moves now.', '此操作暂不产生费用变动。');
  return consequences.map((consequence) => {
    const account = consequence.account!;
    const name =
      own && accountKey(own) === accountKey(account) ? '' : consequence.name || accountKindName(account.kind, t);
    const leadsWithPosted = Boolean(posted) && !name && consequence.postedFen > 0;
    return (
      <div key={accountKey(account)}>
        <b>
          {leadsWithPosted
            ? `${posted} ${format.money(consequence.postedFen)}`
            : changeText(consequence, name, t, format)}
        </b>
        {!(leadsWithPosted && consequence.lines.length === 1) && (
          <Breakdown consequence={consequence} withExpected={!leadsWithPosted} />
        )}
      </div>
    );
  });
}

/** One company's consequences of several choices, side by side. */
export function Alternatives({ choices }: { choices: [label: string, consequences: Consequence[]][] }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const rows: [string, (consequence: Consequence) => bigint][] = [
    [t('Posted now', '现在入账'), ({ postedFen }) => postedFen],
    [t('Expected later', '预计后续'), ({ expectedFen }) => expectedFen],
    [t('Your income in all', '收入变动合计'), ({ postedFen, expectedFen }) => postedFen + expectedFen],
  ];
  return (
    <table className="comparison">
      <thead>
        <tr>
          <td />
          {choices.map(([label]) => (
            <th key={label} scope="col">
              {label}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(([title, fenOf], index) => (
          <tr key={title}>
            <th scope="row">{title}</th>
            {choices.map(([label, consequences]) => {
              const text = signed(sum(consequences, fenOf), format);
              return <td key={label}>{index === rows.length - 1 ? <strong>{text}</strong> : text}</td>;
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
