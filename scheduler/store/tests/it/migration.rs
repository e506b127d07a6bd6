//! The raise to format 21, from many points of every recorded log.

use crate::logs::{Log, recorded_logs};
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{DatedReport, Fulfil};
use millpool_alliance::ledger::Account;
use millpool_alliance::sample::operator;
use millpool_alliance::{Booking, BookingId, Command, Entry, Feature, Format, Promise, State, Status};
use millpool_alliance::{internals, invariants};
use millpool_scheduler_consensus::StateMachine as _;
use millpool_scheduler_store::replica::Replica;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

const DAY: i64 = 86_400;
/// Each log is raised at its end, and at about this many points before.
const POINTS: usize = 2;

fn apply(state: &mut State, at: i64, command: Command) -> bool {
    let entry = Entry { at, caller: operator(), request: None, command };
    state.apply(state.revision() + 1, &entry).result.is_ok()
}

fn balances(state: &State) -> BTreeMap<Account, i64> {
    let totals = state.ledger().all_totals(state.open_month());
    totals.map(|it| (it.account.clone(), it.closing_fen())).filter(|(_, fen)| *fen != 0).collect()
}

fn promises(state: &State) -> BTreeMap<BookingId, Promise> {
    state.bookings().values().map(|lot| (lot.id, lot.promise.clone())).collect()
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

/// Makes the placed work in time order, and returns how many bookings that completes.
fn finish_work(state: &mut State) -> usize {
    let open: Vec<BookingId> =
        state.open_bookings().filter(|it| it.status == Status::Confirmed).map(|it| it.id).collect();
    let mut stuck = Vec::new();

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
            stuck.push(id);
        }
    }
    open.iter().filter(|id| state.bookings().get(id).is_some_and(|it| it.status == Status::Completed)).count()
}

fn let_time_pass(state: &mut State, days: i64) {
    let end = state.now() + days * DAY;
    for _ in 0..20 {
        let Some(due) = state.next_due().filter(|due| *due <= end) else { return };
        apply(state, due, Command::Tick);
    }
}

fn check_raise(old: &State) {
    let mut state = old.clone();
    assert!(apply(&mut state, old.now(), Command::RaiseFormat { to: Format::NEWEST }));

    assert_sound(&state);
    assert_eq!(promises(&state), promises(old));
    if old.has(Feature::Ledger) {
        assert_eq!(state.ledger().head(), old.ledger().head(), "nothing is posted or logged");
    }
    let reloaded = Replica::default().decode(&Replica(state.clone(), Format::NEWEST).encode()).unwrap();
    assert_eq!(reloaded.hash(), state.hash());

    let mut settled = state.clone();
    internals::settle_all(&mut settled);
    assert_eq!(balances(&settled), balances(&state), "the next change of a booking moves no money either");

    // A rule of an earlier format would panic.
    let finished = finish_work(&mut state);
    assert_sound(&state);
    let_time_pass(&mut state, 60);
    assert_sound(&state);

    if old.has(Feature::Fulfilment) {
        assert!(finished >= finish_work(&mut old.clone()), "work that could be finished still can");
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
            if checked.is_err() {
                eprintln!("@@ {}, entry {revision}", log.name);
            }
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
