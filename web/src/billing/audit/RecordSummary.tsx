import type { ReactNode } from 'react';
import type { AuditRecord } from '../../gen/millpool/v1/audit_pb';
import { AccountKind, type LedgerItem } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { termFacts } from '../../orders/termFacts';
import { verdictOf } from '../../remote/Outcome';
import { verbName } from '../../remote/verbs';
import { useAccountName } from '../accounts';
import { monthName, useStamp } from '../dates';
import { kindName } from '../lines/describe';
import { sum } from '../money';
import { actionName, fieldName, valueName } from './changeWords';

/** One record of the audit log in words. A party's own view does not name the party. */
export function RecordSummary({ record: { body, account: viewer } }: { record: AuditRecord }): ReactNode {
  const [t, format, stamp, accountName] = [useT(), useFormat(), useStamp(), useAccountName()];
  const { money } = format;
  const posted = ({ kind, reference, bookingId }: LedgerItem, fen: bigint): [string, string] => [
    kindName(kind, t),
    joined(reference, bookingId, money(fen)),
  ];

  function shown(name: string, value: string): string {
    if (!value) return '–';
    if (name.includes('_fen')) return money(BigInt(value));
    if (name === 'vat_bp') return `${Number(value) / 100}%`;
    if (name === 'extra_s') return format.duration(Number(value));
    if (name !== 'windows' && !name.endsWith('_at')) return valueName(name, value, t);
    return value.replace(/\d{9,12}/g, (seconds) => stamp(BigInt(seconds))).replaceAll('..', ' – ');
  }

  function describe(): [title: string, details: string] {
    switch (body.case) {
      case 'line':
        return posted(body.value.item!, body.value.amountFen || body.value.paidFen);
      case 'entry':
        return posted(
          body.value.item!,
          sum(body.value.postings, ({ amountFen }) => (amountFen > 0 ? amountFen : 0n)),
        );
      case 'seal': {
        const { account, month, closingFen } = body.value;
        const balance = `${t('closing balance', '期末余额')} ${money(closingFen)}`;
        return [t('Month closed', '月末结账'), joined(!viewer && accountName(account!), monthName(month, t), balance)];
      }
      case 'promise': {
        const { bookingId, buyerId, byS, priceFen, quantity } = body.value;
        const promise = t(
          `${quantity} pcs by ${stamp(byS)}, at most ${money(priceFen)}`,
          `${quantity} 件，${stamp(byS)} 前完工，不超过 ${money(priceFen)}`,
        );
        return [
          t('Promise', '订单承诺'),
          joined(!viewer && accountName({ kind: AccountKind.BUYER, id: buyerId }), bookingId, promise),
        ];
      }
      case 'policy': {
        const terms = termFacts(body.value.commercial?.terms, t, format);
        return [t('Policy changed', '规则变更'), terms.map((fact) => fact.join(t(': ', '：'))).join('\n')];
      }
      case 'command': {
        const { sessionId, bookingId, machineId, command } = body.value;
        return [
          t('Remote command', '远程指令'),
          joined(verbName(command!.verb, t), verdictOf(command!, t)[1], machineId, bookingId, sessionId),
        ];
      }
      case 'change': {
        const { action, subject, fields } = body.value;
        const values = fields.map(
          ({ name, before, after }) =>
            fieldName(name, t) + t(': ', '：') + (before && `${shown(name, before)} → `) + shown(name, after),
        );
        return [joined(actionName(action, t), subject), joined(...values)];
      }
      case 'restoration': {
        const { stateAtS, reason } = body.value;
        return [
          t('Restored from a backup', '从备份恢复'),
          joined(t(`State of ${stamp(stateAtS)}`, `恢复至 ${stamp(stateAtS)}`), reason),
        ];
      }
      default:
        return [t('Other record', '其他记录'), ''];
    }
  }

  const [title, details] = describe();
  return (
    <div className="billing-text">
      {title}
      <div className="small-print">{details}</div>
    </div>
  );
}
