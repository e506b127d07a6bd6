//! Whole-state invariant checks for tests and audits. They use the tables alone and are slow on purpose.

use crate::base::window::{LATEST, TICK_S, Window};
use crate::orders::booking::{Progress, Status};
use crate::orders::pieces::Pieces;
use crate::orders::{eligibility, price};
use crate::schedule::line::{Phase, Station, Use};
use crate::shopfloor::remote::{OVERTIME_S, Session};
use crate::shopfloor::usage::Counted;
use crate::state::State;
use std::collections::BTreeSet;

/// Every rule that the state breaks, in words; empty when all hold.
pub fn violations(state: &State) -> Vec<String> {
    let mut found = Vec::new();
    for station in state.stations().values() {
        check_line(state, station, &mut found);
        check_lent(state, station, &mut found);
    }
    for booking in state.bookings().values() {
        check_booking(state, booking, &mut found);
        check_lot(state, booking, &mut found);
    }
    for session in state.sessions().values() {
        check_session(state, session, &mut found);
    }
    check_time(state, &mut found);
    crate::ledger::check(state, &mut found);
    crate::fulfilment::check(state, &mut found);
    crate::own::check(state, &mut found);
    for (plant, since) in state.silences().iter() {
        if state.agents().get(plant).is_none() || *since > state.now() {
            found.push(format!("{plant}: is silent since {since}, and has no agent, or that is to come"));
        }
    }
    crate::overtime::check(state, &mut found);
    check_derived(state, &mut found);
    found
}

/// The lots of a booking are numbered without gaps, and share buyer, work and hold.
fn check_lot(state: &State, lot: &crate::orders::booking::Booking, found: &mut Vec<String>) {
    let id = lot.id;
    let at = |index: Option<u8>| index.and_then(|index| state.bookings().get(&id.with_lot(index)));
    let (before, after) = (at(id.lot().checked_sub(1)), at(id.lot().checked_add(1)));
    if lot.is_split != (before.is_some() || after.is_some()) || (id.lot() > 0 && before.is_none()) {
        found.push(format!("{id}: its booking's lots are not complete"));
    }
    let Some(before) = before else { return };
    if (&before.buyer, before.hold_expires_at) != (&lot.buyer, lot.hold_expires_at)
        // A counter changes the times of one lot.
|| (before.order.route != lot.order.route && state.traveller(id).is_none())
        || (!lot.is_remake && before.promise.by != lot.promise.by)
    {
        found.push(format!("{id}: differs from {} in buyer, hold, route or promised time", before.id));
    }
}

/// Blocked time is never open, and each offer is stored under an id that is its own.
fn check_lent(state: &State, station: &Station, found: &mut Vec<String>) {
    let id = station.id();
    for (at, block) in station.blocks.iter().enumerate() {
        let Window { start, end } = block.window;
        if station.open.between(start, end).next().is_some() {
            found.push(format!("{id}: is open during its block at {start}"));
        }
        if start >= end || station.blocks[..at].iter().any(|before| before.window.end > start) {
            found.push(format!("{id}: its block at {start} is empty or out of order"));
        }
    }
    for offer in state.offers().values().filter(|offer| offer.machine == *id) {
        if offer.id.plain() != offer.id.as_str() && offer.id != offer.id.qualified(id) {
            found.push(format!("{id}: its offer is stored as {}", offer.id));
        }
        let next = offer
            .open
            .between(state.now(), LATEST)
            .next()
            .filter(|_| !offer.withdrawn && state.overtime_terms(&offer.id).is_none());
        if next.is_some_and(|window| station.notice_for_s(window) < offer.notice_s) {
            found.push(format!("{id}: needs less notice than its offer {} asks for", offer.id));
        }
    }
}

/// No second is counted twice, and none of those that nobody has lived.
fn check_time(state: &State, found: &mut Vec<String>) {
    for ((machine, grain, start), Counted { end, tally }) in state.tallies().iter().map(|(k, v)| (k, &**v)) {
        let Some(account) = state.accounts().get(machine) else {
            found.push(format!("{machine}: its time is counted, and it has no account"));
            continue;
        };
        let lived = (account.until.min(*end) - account.since.max(*start)).max(0);
        let counted: i64 = tally.seconds().map(|(_, seconds)| seconds).sum();
        if counted > lived || counted > end - start || tally.seconds().any(|(_, seconds)| seconds <= 0) {
            found.push(format!(
                "{machine}: {counted} s are counted of the {grain:?} from {start}, of {lived}"
            ));
        }
    }
    for account in state.accounts().values().filter(|a| a.since > a.until || a.until > state.now()) {
        found.push(format!("{}: its time is counted to {}", account.machine, account.until));
    }
}

/// A session that is open stands on its ground, alone on its machine.
fn check_session(state: &State, session: &Session, found: &mut Vec<String>) {
    let Session { id, booking, operation, machine, closes_at, .. } = session;
    let Some(known) = state.bookings().get(booking) else {
        return found.push(format!("{id}: is of {booking}, which nobody knows"));
    };
    if !session.is_open() {
        return;
    }
    let step = known.steps.get(*operation as usize).filter(|step| !step.is_finished());
    let place = step.and_then(|step| step.place.as_ref());
    let stands = place.is_some_and(|place| place.machine == *machine && *closes_at <= place.end + OVERTIME_S);
    if !stands
        || known.status != Status::Confirmed
        || known.buyer != session.holder
        || *closes_at <= state.now()
    {
        found.push(format!("{id}: is open, and its ground is gone"));
    }
    let others = state.sessions().values().filter(|other| other.is_open() && other.machine == *machine);
    if others.count() != 1 {
        found.push(format!("{id}: is not the only open session of {machine}"));
    }
}

/// Occupations do not overlap, planned ones obey the rule, and each is known to its booking.
fn check_line(state: &State, station: &Station, found: &mut Vec<String>) {
    let id = station.id();
    let mut seen = BTreeSet::new();
    let mut family = station.family.as_deref();
    for (at, o) in station.line.iter().enumerate() {
        if o.phase == Phase::Planned {
            if station
                .line
                .iter()
                .enumerate()
                .any(|(k, other)| k != at && o.window().overlaps(&other.window()))
            {
                found.push(format!("{id}: the occupation at {} overlaps another", o.start));
            }
            let changeover_s = station.machine.changeover_s(family, &o.family);
            if station.teardowns().iter().any(|own| own.overlaps(&o.window())) {
                found.push(format!("{id}: the occupation at {} spans a teardown", o.start));
            }
            let end = o.end_in(&station.open, changeover_s);
            if changeover_s != o.changeover_s || end != Some(o.end) || o.start % TICK_S != 0 {
                found.push(format!(
                    "{id}: the occupation at {} ends at {}, by the rule at {end:?}",
                    o.start, o.end
                ));
            }
        }
        if let Use::Work { booking, operation } = &o.purpose {
            if !seen.insert((*booking, *operation)) {
                found.push(format!("{id}: operation {operation} of {booking} stands twice"));
            }
            let step = state.bookings().get(booking).and_then(|b| b.steps.get(*operation as usize));
            let place = step.and_then(|s| s.place.as_ref());
            let known =
                place.is_some_and(|p| p.machine == *id && (o.phase != Phase::Planned || p.start == o.start));
            if !known {
                found.push(format!(
                    "{id}: operation {operation} of {booking} stands here and does not know it"
                ));
            }
            let is_its_rest = place.is_some_and(|place| (place.start, place.end) == (o.start, o.end));
            if step.is_some_and(|step| step.pause().is_some()) != (o.phase == Phase::Paused)
                || o.phase == Phase::Paused && !is_its_rest
            {
                found.push(format!("{id}: operation {operation} of {booking} disagrees about its pause"));
            }
        }
        family = Some(&o.family);
    }
}

/// Steps stand where they say, in order, on machines that may; promises are kept or a disturbance is on
/// record.
fn check_booking(state: &State, booking: &crate::orders::booking::Booking, found: &mut Vec<String>) {
    let id = &booking.id;
    if booking.steps.len() != booking.order.route.len() {
        found.push(format!(
            "{id}: {} steps for {} operations",
            booking.steps.len(),
            booking.order.route.len()
        ));
        return;
    }
    let mut arrived: Option<(i64, crate::base::id::MachineId)> = None;
    for (k, step) in booking.steps.iter().enumerate() {
        let Some(place) = &step.place else {
            if booking.is_open() && booking.disturbances.is_empty() {
                found.push(format!("{id}: operation {k} has no place and nothing has disturbed it"));
            }
            arrived = None;
            continue;
        };
        if !booking.is_open() && step.is_planned() {
            found.push(format!("{id}: is {:?} and operation {k} still has a place", booking.status));
        }
        check_step(state, booking, k, arrived.take(), found);
        arrived = Some((
            place.end + booking.order.route[k].wait_s.min(state.actual_wait_s(booking, k)),
            place.machine.clone(),
        ));
    }
    let all_done = booking.steps.iter().all(|s| s.is_finished());
    // An operator may cancel what is in hand, and what was made by then stays.
    if all_done != (booking.status == Status::Completed) && !(all_done && booking.status == Status::Cancelled)
    {
        found.push(format!("{id}: is {:?}, all operations finished: {all_done}", booking.status));
    }
    let late = booking.lateness_s().is_some_and(|late| late > 0);
    if late && booking.status != Status::Cancelled && booking.disturbances.is_empty() {
        found.push(format!("{id}: completes after its promise and nothing has disturbed it"));
    }
    if (booking.status == Status::Held) != (booking.hold_expires_at != 0) {
        found.push(format!(
            "{id}: is {:?} and its hold expires at {}",
            booking.status, booking.hold_expires_at
        ));
    }
}

fn check_step(
    state: &State,
    booking: &crate::orders::booking::Booking,
    k: usize,
    arrived: Option<(i64, crate::base::id::MachineId)>,
    found: &mut Vec<String>,
) {
    let (id, step) = (&booking.id, &booking.steps[k]);
    let Some(place) = &step.place else { return };
    let Some(station) = state.stations().get(&place.machine) else {
        found.push(format!("{id}: operation {k} stands on {}, which nobody has", place.machine));
        return;
    };
    match (&step.progress, station.find(id, k as u32).map(|at| &station.line[at])) {
        (Progress::Planned, Some(o)) => {
            if (o.start, o.end, o.changeover_s) != (place.start, place.end, place.changeover_s) {
                found
                    .push(format!("{id}: operation {k} is at {}, its machine says {}", place.start, o.start));
            }
            let (quantity, machine) = (booking.order.quantity, &station.machine);
            let wanted = &*booking.order.planned(k);
            let work_s = price::reckon(wanted, quantity, machine).work_s;
            if (o.work_s, o.pieces) != (work_s, Pieces::of(wanted, quantity, machine)) {
                found.push(format!("{id}: operation {k} has the wrong length"));
            }
            if !eligibility::eligible(&booking.order, wanted, &station.machine) {
                found.push(format!("{id}: operation {k} may not run on {}", place.machine));
            }
            if place.start < booking.ready_at() {
                found.push(format!("{id}: operation {k} starts before its release"));
            }
            if let Some((end, from)) = arrived
                && place.start < end + state.trip(&from, &place.machine).seconds
            {
                found.push(format!("{id}: operation {k} starts before its part arrives"));
            }
        }
        (Progress::Planned, None) => found.push(format!("{id}: operation {k} is planned and stands nowhere")),
        // Work in hand stands nowhere once other work was begun after it: its end was never reported.
        _ => {}
    }
}

/// Indexes and cached row hashes equal those of a reloaded copy, which computes them all from the rows.
fn check_derived(state: &State, found: &mut Vec<String>) {
    let again = State::from_image(state.image());
    let stale = [
        state.orders.stale_indexes(&again.orders),
        state.shopfloor.stale_indexes(&again.shopfloor),
        state.ledger.stale_indexes(&again.ledger),
        state.people.stale_indexes(&again.people),
        state.fulfilment.stale_indexes(&again.fulfilment),
        state.feeds.stale_indexes(&again.feeds),
        state.parts.stale_indexes(&again.parts),
        state.own.stale_indexes(&again.own),
        state.overtime.stale_indexes(&again.overtime),
        state.idempotency.stale_indexes(&again.idempotency),
    ];
    for what in stale.into_iter().flatten().chain((again.hash() != state.hash()).then_some("hash")) {
        found.push(format!("{what}: what is kept differs from what the tables say"));
    }
}
