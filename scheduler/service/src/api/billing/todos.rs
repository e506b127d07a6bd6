//! The to-do lines of month end.

use super::*;
use millpool_alliance::calendar::format_day;

/// The month that the operators should close, or those that a company should pay.
pub(crate) fn of(state: &State, account: &Account) -> Vec<v1::BillingTodo> {
    if *account == Account::Fee {
        return Vec::from_iter(month_to_close(state));
    }

    let payments = state.unpaid_months(account).into_iter().map(|unpaid| v1::BillingTodo {
        kind: v1::BillingTodoKind::Pay.into(),
        month: unpaid.month.to_string(),
        amount_fen: receivables::owed_fen(account, unpaid.fen),
        due_date: state.due_day(unpaid.month).map(format_day).unwrap_or_default(),
        is_overdue: unpaid.overdue_days > 0,
    });
    payments.filter(|todo| todo.amount_fen > 0).collect()
}

fn month_to_close(state: &State) -> Option<v1::BillingTodo> {
    let ledger = state.ledger();
    let month = ledger
        .periods()
        .values()
        .map(|period| period.month)
        .filter(|month| *month < state.current_month() && ledger.closed_at(*month).is_none())
        .find(|month| ledger.all_totals(*month).any(|totals| totals.lines > 0))?;

    Some(v1::BillingTodo {
        kind: v1::BillingTodoKind::CloseMonth.into(),
        month: month.to_string(),
        amount_fen: months::buyers_fen(ledger, month),
        ..Default::default()
    })
}
