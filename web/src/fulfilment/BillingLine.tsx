import type { ReactNode } from 'react';
import { monthName } from '../billing/dates';
import { type BillingTodo, BillingTodoKind } from '../gen/millpool/v1/billing_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { LinkButton } from '../ui/LinkButton';

/** A month to close or to pay, on a to-do list. */
export default function BillingLine({
  todo: { kind, month, amountFen, dueDate, isOverdue },
}: {
  todo: BillingTodo;
}): ReactNode {
  const t = useT();
  const amount = useFormat().money(amountFen);
  const name = monthName(month, t);
  const isClose = kind === BillingTodoKind.CLOSE_MONTH;
  const heading = isClose
    ? t(`Close ${name}`, `${name}待结账`)
    : t(`Pay the statement for ${name}`, `${name}对账单待付款`);
  const due = isOverdue
    ? t(`Overdue: it was due on ${dueDate}`, `已逾期，付款截止日为 ${dueDate}`)
    : t(`Due ${dueDate}`, `付款截止日 ${dueDate}`);

  return (
    <li aria-label={heading}>
      <div className="subject">
        <h3>{heading}</h3>
        <div>
          {isClose ? t('Charged to buyers', '本期应收需求方') : t('Unpaid', '未付金额')}{' '}
          <b className="figure">{amount}</b>
        </div>
        {dueDate && <div className={isOverdue ? 'overdue' : 'muted'}>{due}</div>}
        {!isClose && (
          <div className="muted">
            {t('This stays until the operator has recorded your payment.', '运营方登记收款后，本事项自动消除。')}
          </div>
        )}
      </div>
      <div className="subject-actions">
        <LinkButton type="primary" to={`/billing?month=${month}`}>
          {isClose ? t('Review and close', '去结账') : t('Open the statement', '查看对账单')}
        </LinkButton>
      </div>
    </li>
  );
}
