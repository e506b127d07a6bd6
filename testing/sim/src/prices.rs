//! Checks of bookings with price lines. The ledger's auditor checks that their charges stay within the maximum.

use millpool_alliance::agreement::LineKind;
use millpool_alliance::lots::Whole;
use millpool_alliance::registry::Role;
use millpool_alliance::{Booking, Command, Entry, Outcome, State};
use millpool_scheduler_store::wire;

/// The rules that an entry has broken.
pub fn faults(before: &State, entry: &Entry, outcome: &Outcome, state: &State) -> Vec<String> {
    let mut found = Vec::new();

    for id in outcome.changes.bookings.keys().filter(|id| id.lot() == 0 && state.price_lines(**id).is_some())
    {
        let lots = state.lots(id);
        let Some(whole) = Whole::of(&lots) else { continue };
        let faults =
            [other_maximum(state, whole), credit_on_supplies(state, whole), repeated_line(state, whole)];
        found.extend(faults.into_iter().flatten().map(|fault| format!("{id} {fault}")));
    }

    if outcome.result.is_ok() {
        found.extend(other_preview(before, entry, state));
    }
    found
}

/// The purchaser books each of its purchase orders in two ways.
fn repeated_line(state: &State, whole: Whole<'_>) -> Option<String> {
    let Booking { buyer, order, .. } = whole.first;
    let bookings = state.bookings_by_reference(&order.reference).filter(|other| other.id.lot() == 0);
    let count = bookings.filter(|other| other.buyer == *buyer).count();

    (buyer.as_str() == crate::purchaser::BUYER && count > 1)
        .then(|| format!("books {} again", order.reference))
}

fn other_maximum(state: &State, whole: Whole<'_>) -> Option<String> {
    let shown = wire::booking::whole_by(state, whole, 0);
    let signed_fen = state.ledger().bills().get(&whole.first.id)?.promise.price_fen;
    let maxima = [shown.price_lines.iter().map(|line| line.fen).sum(), shown.promise?.price?.total_fen];

    (maxima != [signed_fen; 2]).then(|| format!("is signed at {signed_fen}, and shown at {maxima:?}"))
}

/// A late plant pays the credit, so that must not grow with another's supplies.
fn credit_on_supplies(state: &State, whole: Whole<'_>) -> Option<String> {
    let bill = state.ledger().bills().get(&whole.first.id)?;
    let credit_fen = -bill.late_credit?.split.gross_fen;
    let most_bp = Some(bill.promise.terms.late_credit_max_bp).filter(|bp| *bp > 0).map_or(10_000, i64::from);

    let mut most_fen = 0;
    for line in &state.price_lines(whole.first.id)?.lines {
        if line.kind == LineKind::Overtime {
            most_fen += line.most_fen;
        } else if line.kind.is_work() {
            most_fen += line.most_fen.max(line.pay_fen) * most_bp / 10_000 + 1;
        }
    }
    (credit_fen > most_fen).then(|| format!("has a late credit of {credit_fen}, above {most_fen}"))
}

fn other_preview(before: &State, entry: &Entry, state: &State) -> Option<String> {
    let Command::Cancel { booking, .. } = &entry.command else { return None };
    if entry.caller.role != Role::Buyer || state.price_lines(*booking).is_none() {
        return None;
    }

    let mut seen = before.clone();
    seen.apply(seen.revision() + 1, &Entry { command: Command::Tick, request: None, ..entry.clone() });
    let previewed_fen = seen.cancellation_fee_fen(booking);
    let posted_fen = state.ledger().charged_fen(booking)? - seen.ledger().charged_fen(booking).unwrap_or(0);

    (previewed_fen != posted_fen.max(0))
        .then(|| format!("cancelling {booking} cost {posted_fen}, not {previewed_fen}"))
}
