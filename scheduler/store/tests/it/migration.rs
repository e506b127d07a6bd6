//! The raise to format 21, from many points of every recorded log.

use crate::logs::{Log, recorded_logs};
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{DatedReport, Fulfil};
use millpool_alliance::ledger::{Account, Totals};
use millpool_alliance::lots::Whole;
use millpool_alliance::sample::operator;
use millpool_alliance::{Booking, BookingId, Command, Entry, Feature, Format, Promise, State, Status};
use millpool_alliance::{internals, invariants};
use millpool_scheduler_consensus::StateMachine as _;
use millpool_scheduler_store::replica::Replica;
use millpool_scheduler_store::wire::booking::whole_by;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

const DAY: i64 = 86_400;
/// Each log is raised at its end, and at about this many points before.
const POINTS: usize = 2;

fn apply(state: &mut State, at: i64, command: Command) -> bool {
    let entry = Entry { at, caller: operator(), request: None, command };
    state.apply(state.revision() + 1, &entry).result.is_ok()
}

/// Each account's number of lines and amounts.
fn totals(state: &State) -> Vec<Totals> {
    state.ledger().all_totals(state.open_month()).collect()
}

fn balances(state: &State) -> BTreeMap<Account, i64> {
    totals(state)
        .into_iter()
        .map(|it| (it.account.clone(), it.closing_fen()))
        .filter(|(_, fen)| *fen != 0)
        .collect()
}

/// Whether today's rules bill something at another time or on another base: supplies, or the VAT of a credit.
fn is_billed_otherwise(old: &State) -> bool {
    let has_supplies = |lot: &Arc<Booking>| lot.order.supplies.any() && old.price_lines(lot.id).is_none();
    !old.has(Feature::ExactCreditVat) || old.bookings().values().any(has_supplies)
}

fn promises(state: &State) -> BTreeMap<BookingId, Promise> {
    state.bookings().values().map(|lot| (lot.id, lot.promise.clone())).collect()
}

fn maximum_prices(state: &State) -> BTreeMap<BookingId, i64> {
    let maximum = |id: BookingId| state.maximum_fen(Whole::of(&state.lots(&id)).unwrap());
    state.bookings().values().map(|lot| (lot.id.whole(), maximum(lot.id.whole()))).collect()
}

/// The bookings with delivery that were made before promises of arrival, which came with price lines.
fn promised_ex_works(old: &State) -> BTreeSet<BookingId> {
    let delivered = old.bookings().values().filter(|lot| lot.order.supplies.delivery);
    delivered.map(|lot| lot.id.whole()).filter(|id| old.price_lines(*id).is_none()).collect()
}

/// The bookings with delivery whose buyers are shown a promise for when the parts can leave.
fn shown_ex_works(state: &State) -> BTreeSet<BookingId> {
    let is_ex_works = |id: &BookingId| whole_by(state, Whole::of(&state.lots(id)).unwrap(), 0).is_ex_works;
    state.bookings().values().map(|lot| lot.id.whole()).filter(is_ex_works).collect()
}

fn assert_sound(state: &State) {
    assert_eq!(invariants::violations(state), Vec::<String>::new());
}

/// The next report on a lot that has a place for it.
fn next_report(lot: &Booking, now: i64) -> Option<Event> {
    let k = lot.steps.iter().position(|step| !step.is_finished())?;
    let (booking, operation, place) = (lot.id, k as u32, lot.steps[k].place.as_ref()?);

    let finish = Happening::Finished {
        booking,
        operation,
        pieces_good: lot.pieces_for(operation) as u32,
        pieces_scrapped: 0,
        measured_s: 0,
        energy_wh: 0,
        energy_measured: false,
        by_hand: true,
    };
    let (at, what) = match lot.steps[k].is_planned() {
        true => (place.start, Happening::Started { booking, operation }),
        false => (place.end, finish),
    };
    Some(Event { seq: 0, at: at.max(now), machine: place.machine.clone(), what })
}

/// Makes the placed work in time order, and returns the lots for which a report was refused.
fn finish_work(state: &mut State) -> BTreeSet<BookingId> {
    let open: Vec<BookingId> =
        state.open_bookings().filter(|it| it.status == Status::Confirmed).map(|it| it.id).collect();
    let mut stuck = BTreeSet::new();

    loop {
        let lots = open.iter().filter(|id| !stuck.contains(*id)).filter_map(|id| state.bookings().get(id));
        let reports = lots.filter(|lot| lot.is_open()).filter_map(|lot| next_report(lot, state.now()));
        let Some(event) = reports.min_by_key(|event| event.at) else { break };

        let id = event.what.booking().unwrap();
        let steps = state.bookings().get(&id).unwrap().steps.clone();
        let report =
            DatedReport { event: Event { at: 0, ..event.clone() }, started_at: 0, is_confirmed: true };
        apply(state, event.at, Command::Fulfil(Fulfil::Report(report).into()));
        if state.bookings().get(&id).is_none_or(|lot| lot.steps == steps) {
            stuck.insert(id);
        }
    }
    stuck
}

fn let_time_pass(state: &mut State, days: i64) {
    let end = state.now() + days * DAY;
    for _ in 0..20 {
        let Some(due) = state.next_due().filter(|due| *due <= end) else { return };
        apply(state, due, Command::Tick);
    }
}

fn check_raise(old: &State) {
    let mut old = old.clone();
    let now = old.now();
    apply(&mut old, now, Command::Tick);

    let mut state = old.clone();
    assert!(apply(&mut state, old.now(), Command::RaiseFormat { to: Format::NEWEST }));

    assert_sound(&state);
    assert_eq!(promises(&state), promises(&old));
    assert_eq!(maximum_prices(&state), maximum_prices(&old));
    assert_eq!(shown_ex_works(&state), promised_ex_works(&old));
    if old.has(Feature::Ledger) {
        assert_eq!(totals(&state), totals(&old), "nothing is posted");
    }
    let reloaded = Replica::default().decode(&Replica(state.clone(), Format::NEWEST).encode()).unwrap();
    assert_eq!(reloaded.hash(), state.hash());

    let mut settled = state.clone();
    internals::settle_all(&mut settled);
    assert_sound(&settled);
    if !is_billed_otherwise(&old) {
        assert_eq!(
            balances(&settled),
            balances(&state),
            "the next change of a booking moves no money either"
        );
    }

    // A rule of an earlier format would panic.
    let refused = finish_work(&mut state);
    assert_sound(&state);
    let_time_pass(&mut state, 60);
    assert_sound(&state);

    if old.has(Feature::Fulfilment) {
        assert!(refused.is_subset(&finish_work(&mut old.clone())), "work that could be reported still can");
    }
}

fn failures(log: &Log) -> Vec<String> {
    let every = log.entries.len().div_ceil(POINTS + 1);
    let mut state = State::default();
    let mut found = Vec::new();

    for (recorded, revision) in log.entries.iter().zip(1..) {
        state.apply(revision as u64, &recorded.entry);

        let is_point = revision % every == 0 || revision == log.entries.len();
        if is_point && !state.bookings().is_empty() && invariants::violations(&state).is_empty() {
            let checked = catch_unwind(AssertUnwindSafe(|| check_raise(&state)));
            found.extend(checked.err().map(|_| format!("{}, entry {revision}", log.name)));
        }
    }
    found
}

#[test]
fn the_raise_moves_no_money_keeps_every_promise_and_leaves_the_earlier_rules() {
    let found: Vec<String> = recorded_logs().iter().flat_map(failures).collect();
    assert!(found.is_empty(), "{} raises failed: {found:#?}", found.len());
}
