import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { AccountKind, type Dispute } from '../gen/millpool/v1/billing_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { Loaded } from '../ui/Loaded';
import { Pill } from '../ui/Pill';
import { Section } from '../ui/Section';
import { accountKey, useAccountName } from './accounts';
import { Amount } from './Amount';
import { useDisputes, useOwnAccount } from './api';
import { monthName, useStamp } from './dates';
import { AnswerForm, RulingReversalForm } from './DisputeForms';
import { ItemSummary } from './lines/ItemSummary';

const PAGE_SIZE = 50;

export function DisputeStatus({ dispute }: { dispute: Dispute | undefined }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!dispute) return null;
  if (!dispute.resolvedAtS) return <Pill tone="warning">{t('In dispute', '异议待处理')}</Pill>;
  if (!dispute.creditFen) return <Pill>{t('Dispute rejected', '异议已驳回')}</Pill>;
  return (
    <Pill tone="good">
      {t('Credited', '已调整')} {format.money(dispute.creditFen)}
    </Pill>
  );
}

/** The member's side of a dispute against its charge. */
export function Answer({ dispute }: { dispute: Dispute }): ReactNode {
  const [t, stamp] = [useT(), useStamp()];
  const { respondentName: name, answeredAtS, answerByS, resolvedAtS } = dispute;
  if (!name) return null;
  const silence = resolvedAtS
    ? t('no answer before the ruling', '裁定前未答复')
    : t(`answer due ${stamp(answerByS)}`, `应于 ${stamp(answerByS)} 前答复`);
  return (
    <div className="billing-text" style={{ margin: '8px 0' }}>
      <div className="small-print">
        {joined(name, answeredAtS ? `${t('answered', '答复')} ${stamp(answeredAtS)}` : silence)}
      </div>
      {dispute.answer}
    </div>
  );
}

interface Props {
  onResolve?: (dispute: Dispute) => void;
}

function DisputeItem({ dispute, onResolve }: Props & { dispute: Dispute }): ReactNode {
  const [t, stamp, accountName, own] = [useT(), useStamp(), useAccountName(), useOwnAccount()];
  const [account, line] = [dispute.account!, dispute.line!];
  const [form, setForm] = useState<'answer' | 'reverse'>();
  const isRespondent = own?.kind === AccountKind.MEMBER && own.id === dispute.respondentId;
  return (
    <li>
      <div>
        <Link to={`/billing${own ? '' : `/${accountKey(account)}`}?month=${line.month}`}>
          {joined(
            !own && accountName(account),
            isRespondent && dispute.name,
            monthName(line.month, t),
            t(`entry ${line.entryId}`, `凭证号 ${line.entryId}`),
          )}
        </Link>
        <ItemSummary item={line.item!} detail={line.detail}>
          <Amount fen={line.amountFen || line.paidFen} />
        </ItemSummary>
      </div>
      <div className="billing-text">
        <div className="small-print">
          {t('Disputed', '提出异议')} {stamp(dispute.openedAtS)}
        </div>
        {dispute.reason}
        <Answer dispute={dispute} />
      </div>
      <div className="billing-text">
        <div className="row">
          <DisputeStatus dispute={dispute} />
          <span className="small-print">{stamp(dispute.resolvedAtS)}</span>
          {onResolve && !dispute.resolvedAtS && (
            <Button size="small" onClick={() => onResolve(dispute)}>
              {t('Resolve', '处理')}
            </Button>
          )}
          {onResolve && dispute.resolvedAtS > 0 && (
            <Button size="small" onClick={() => setForm('reverse')}>
              {t('Take back', '撤销裁定')}
            </Button>
          )}
          {isRespondent && !dispute.resolvedAtS && (
            <Button size="small" onClick={() => setForm('answer')}>
              {dispute.answer ? t('Change answer', '修改答复') : t('Answer', '答复')}
            </Button>
          )}
        </div>
        {dispute.resolution}
        {form === 'answer' && <AnswerForm dispute={dispute} onClose={() => setForm(undefined)} />}
        {form === 'reverse' && <RulingReversalForm dispute={dispute} onClose={() => setForm(undefined)} />}
      </div>
    </li>
  );
}

function openFirst(a: Dispute, b: Dispute): number {
  return Number(a.resolvedAtS > 0) - Number(b.resolvedAtS > 0) || Number(b.openedAtS - a.openedAtS);
}

/** The disputes that the caller may see. */
export function Disputes({ onResolve }: Props): ReactNode {
  const [t, query] = [useT(), useDisputes()];
  const [limit, setLimit] = useState(PAGE_SIZE);
  return (
    <Section
      title={t('Disputes of all months', '全部账期的异议')}
      hint={t('A dispute starts from a line’s details in a statement.', '可在对账单明细的“详情”中提出异议。')}
    >
      <Loaded query={query}>
        {(disputes) => (
          <>
            {disputes.length === 0 && <div className="empty-note">{t('No disputes.', '暂无异议。')}</div>}
            <ul className="billing-list">
              {disputes
                .slice()
                .sort(openFirst)
                .slice(0, limit)
                .map((dispute) => (
                  <DisputeItem
                    key={`${dispute.line!.entryId} ${dispute.account!.kind}`}
                    dispute={dispute}
                    onResolve={onResolve}
                  />
                ))}
            </ul>
            {disputes.length > limit && (
              <Button onClick={() => setLimit(limit + PAGE_SIZE)}>{t('Show more', '显示更多')}</Button>
            )}
          </>
        )}
      </Loaded>
    </Section>
  );
}
