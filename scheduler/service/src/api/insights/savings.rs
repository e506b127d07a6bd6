//! What was saved on finished work. A saving in the plan can still be lost, so only bills count.

use millpool_alliance::ledger::LotBill;
use millpool_alliance::{Booking, State, Status};
use millpool_proto::v1;

/// Bills are kept for longer than this, unless their bookings are purged.
const PERIOD_S: i64 = 30 * 86_400;

/// The sum over the orders that were finished in the period before `now_s`.
pub(super) fn on_finished_work(state: &State, now_s: i64) -> v1::FinishedSavings {
    let mut total = v1::FinishedSavings::default();

    for (id, bill) in state.ledger().bills().iter() {
        let lots = state.lots(id);
        let is_finished = lots.iter().all(|lot| lot.status == Status::Completed && !lot.order.is_slot());
        let is_recent = lots.iter().any(|lot| lot.over_at > now_s - PERIOD_S);
        if !is_finished || !is_recent {
            continue;
        }

        let ordered = lots.iter().zip(&bill.lots).filter(|(lot, _)| !lot.is_remake);
        let promised_fen: i64 = ordered.clone().map(|(lot, _)| lot.promise.price.total_fen()).sum();
        let billed_fen: i64 = ordered.map(|(lot, bill)| billed_fen(state, lot, bill)).sum();

        total.orders += 1;
        total.promised_fen += promised_fen;
        total.saved_fen += (promised_fen - billed_fen).max(0);
    }
    total
}

/// A lot's work, trips and supplies, as if all of its pieces were delivered.
fn billed_fen(state: &State, lot: &Booking, bill: &LotBill) -> i64 {
    // Without price lines, the charges for machining include the supplies.
    let has_lines = state.agreement(lot.id).is_some_and(|agreement| agreement.price_lines.is_some());
    let mut fen = 0;

    for (k, work) in bill.works.iter().enumerate() {
        fen += work.machining.full_fen.unwrap_or(work.machining.quoted_fen);
        fen += work.trip.full_fen.unwrap_or(work.trip.quoted_fen);

        let station = work.rates.as_ref().and_then(|rates| state.stations().get(&rates.owner.machine));
        fen += station
            .filter(|_| has_lines)
            .and_then(|it| state.supplies_fen_at(lot, k, &it.machine.plant))
            .unwrap_or(0);
    }
    fen
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::registry::{Machine, MachineClass::Mill};
    use millpool_alliance::sample::*;
    use millpool_alliance::{Command, Move, PlanKind};

    #[test]
    fn a_move_to_a_cheaper_machine_counts_once_the_work_is_finished() {
        let start = EIGHT + DAY;
        let mut alliance = Alliance::with(Vec::new());
        for (id, rate_fen_per_hour) in [("dear", 36_000), ("cheap", 30_000)] {
            alliance
                .lend(Machine { rate_fen_per_hour, ..machine(id, "ya-1", Mill) }, &[(start, start + DAY)]);
        }
        let booking = alliance.book_mill("a", 120, "dear", start);
        let promised_fen = alliance.state.bookings().get(&booking).unwrap().promise.price.total_fen();

        let machine = machine_id("cheap");
        let moved = Move { booking, operation: 0, machine: machine.clone(), start };
        alliance.plan(PlanKind::Optimisation, vec![moved]).unwrap();
        assert_eq!(on_finished_work(&alliance.state, alliance.now), v1::FinishedSavings::default());

        alliance.tick(start + 2 * HOUR);
        alliance.ok(operator(), Command::ReportManually { machine, what: finished(&booking, 0) });
        let billed_fen = alliance.state.ledger().charged_fen(&booking).unwrap();

        let savings = on_finished_work(&alliance.state, alliance.now);
        assert_eq!(
            savings,
            v1::FinishedSavings { orders: 1, promised_fen, saved_fen: promised_fen - billed_fen }
        );
        assert!(savings.saved_fen >= 12_000, "{savings:?}");
        assert_eq!(on_finished_work(&alliance.state, alliance.now + PERIOD_S).orders, 0);
    }
}
