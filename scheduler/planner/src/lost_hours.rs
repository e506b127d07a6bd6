//! Why each member did not get the work that was just booked. The leader reviews new bookings in the background, so booking
//! waits for none of this.

use crate::view::View;
use millpool_alliance::learning::{MemberHours, ReviewCursor};
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::totals::Grain;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, BookingId, MemberId, State, Status, Window, eligibility, price};
use std::collections::BTreeMap;

/// A review ends after this many pairs of a lot and a machine, or 500 lots, so that it blocks a thread only briefly.
const PAIRS_MAX: usize = 50_000;
/// Most rows of a review, so that it fits a log entry. It takes no further booking once it has half of them.
const ROWS_MAX: usize = 1500;
/// Most holds that are followed until they are confirmed.
const HELD_MAX: usize = 1000;
/// An older booking is skipped, because the calendars that it met are gone; seconds.
const AGE_MAX_S: i64 = 2 * 86_400;
/// Most gaps in a machine's schedule that are tried.
const GAPS_MAX: usize = 32;

/// How far a machine came, worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Capability(&'static str),
    OpeningTimes,
    FullyBooked,
    Price,
    Transport,
    Other,
    Won,
}

impl Outcome {
    /// Its code in the API, and the unmet requirement.
    fn codes(self) -> (&'static str, &'static str) {
        match self {
            Outcome::Capability(requirement) => ("capability", requirement),
            Outcome::OpeningTimes => ("opening_times", ""),
            Outcome::FullyBooked => ("fully_booked", ""),
            Outcome::Price => ("price", ""),
            Outcome::Transport => ("transport", ""),
            Outcome::Other => ("other", ""),
            Outcome::Won => ("won", ""),
        }
    }
}

/// Reviews the next bookings after `cursor`, and advances it.
pub fn review(state: &State, cursor: &mut ReviewCursor) -> Vec<MemberHours> {
    let state = View::of(state);
    let held = std::mem::take(&mut cursor.held);
    let new = state.bookings().from(BookingId::numbered(cursor.last_booking + 1)).map(|(_, lot)| lot);
    let (mut rows, mut pairs) = (BTreeMap::<_, (i64, i64)>::new(), 0);
    for first in
        held.iter().filter_map(|id| state.bookings().get(id)).chain(new.filter(|lot| lot.id.lot() == 0))
    {
        let is_full = pairs >= PAIRS_MAX || rows.len() >= ROWS_MAX / 2;
        if is_full && first.id.number() > cursor.last_booking {
            break;
        }
        cursor.last_booking = cursor.last_booking.max(first.id.number());
        if is_full || first.status == Status::Held {
            cursor.held.push(first.id);
            continue;
        }
        let is_ordered = matches!(first.status, Status::Confirmed | Status::Completed);
        if !is_ordered || first.order.is_slot() || first.created_at < state.now() - AGE_MAX_S {
            continue;
        }
        let day = state.policy().span(Grain::Day, first.created_at).0;
        let lots = state.lots(&first.id);
        // How much later the work could have been, with the same reserve.
        let spare_s =
            state.forecast(&lots).map_or(0, |forecast| (first.promise.by - forecast.safe_at).max(0));
        for lot in lots.iter().filter(|lot| !lot.is_remake) {
            pairs += state.stations().len().max(100);
            for (k, operation) in lot.order.route.iter().enumerate() {
                for (member, outcome) in outcomes(state, lot, k, spare_s).unwrap_or_default() {
                    let (operations, work_s) =
                        rows.entry((day, member, operation.class.name(), outcome)).or_default();
                    *operations += 1;
                    *work_s += operation.stated_s(lot.order.quantity);
                }
            }
        }
    }
    cursor.held.truncate(HELD_MAX);
    let rows =
        rows.into_iter().take(ROWS_MAX).map(|((day, member, class, outcome), (operations, work_s))| {
            MemberHours {
                day,
                member: MemberId::clone(member),
                class: class.to_owned(),
                outcome: outcome.codes().0.to_owned(),
                requirement: outcome.codes().1.to_owned(),
                operations,
                work_s,
            }
        });
    rows.collect()
}

/// The outcome of each member's best machine for one operation. A member that the buyer excluded learns nothing of the work.
fn outcomes<'a>(
    state: View<'a>,
    lot: &Booking,
    k: usize,
    spare_s: i64,
) -> Option<BTreeMap<&'a MemberId, Outcome>> {
    let (order, operation) = (&lot.order, &lot.order.route[k]);
    let place_of = |k: usize| lot.steps.get(k)?.place.as_ref();
    let (place, before) = (place_of(k)?, k.checked_sub(1).and_then(place_of));
    let ready = match before {
        Some(before) => before.end + order.route[k - 1].wait_after_s(),
        None => lot.ready_at().max(state.material_arrives(order, lot.created_at)),
    };
    let charge = |station: &Station| {
        let costed = price::reckon(operation, order.quantity, &station.machine);
        let beside = before.into_iter().chain(place_of(k + 1));
        let trips_fen: i64 = beside.map(|other| state.trip(&other.machine, station.id()).fen).sum();
        (costed.processing_fen + costed.setup_fen, trips_fen)
    };
    let (paid_fen, paid_trips_fen) = charge(state.stations().get(&place.machine)?);
    let judge = |station: &Station| {
        if *station.id() == place.machine {
            return Outcome::Won;
        }
        if let Some(requirement) = eligibility::unmet(order, operation, &station.machine) {
            return Outcome::Capability(requirement);
        }
        let review_s = state.review_ends(order, &station.machine).map_or(0, |end| end - state.now());
        let notified = lot.created_at + state.policy().lead_s.max(station.notice_s).max(review_s);
        let useful = Window::new(ready.max(notified), place.end + spare_s);
        lack_of_time(station, lot, k, useful).unwrap_or_else(|| match charge(station) {
            (fen, trips_fen) if fen + trips_fen <= paid_fen + paid_trips_fen => Outcome::Other,
            (fen, _) if fen > paid_fen => Outcome::Price,
            _ => Outcome::Transport,
        })
    };
    let holder =
        order.options.as_ref().and_then(|options| options.material_plant.as_ref()).filter(|_| k == 0);
    let mut best = BTreeMap::new();
    for station in state.stations().values().filter(|station| station.machine.class == operation.class) {
        let plant = &station.machine.plant;
        if !order.excluded_plants.contains(plant)
            && state.order_admits(order, plant)
            && holder.is_none_or(|id| id == plant)
        {
            let outcome = judge(station);
            let known = best.entry(&state.plants().get(plant)?.member).or_insert(outcome);
            *known = outcome.max(*known);
        }
    }
    Some(best)
}

/// Why a machine had no time for an operation within `useful`; None if it had. Only earlier bookings count as in the way.
fn lack_of_time(station: &Station, lot: &Booking, k: usize, useful: Window) -> Option<Outcome> {
    let work =
        Occupation::of((lot.id, k as u32), &lot.order.planned(k), lot.order.quantity, &station.machine, 0);
    let fits = |from: i64, until: i64| {
        let ends_in_time = |open: Window| {
            Occupation { start: open.start, ..work }
                .end_in(&station.open, 0)
                .is_some_and(|end| end <= until && !station.spans_teardown(Window::new(open.start, end)))
        };
        until - from >= work.work_s && station.open.between(ceil_tick(from), until).any(ends_in_time)
    };
    if !fits(useful.start, useful.end) {
        return Some(Outcome::OpeningTimes);
    }
    // From the end, where a schedule is emptiest.
    let line = station.line[..station.line.partition_point(|o| o.start < useful.end)].iter().rev();
    let mut until = useful.end;
    for (tried, taken) in line.filter(|o| o.operation().is_some_and(|(id, _)| id < lot.id)).enumerate() {
        if fits(taken.end.max(useful.start), until) {
            return None;
        }
        if tried == GAPS_MAX {
            return Some(Outcome::FullyBooked);
        }
        until = taken.start;
    }
    (!fits(useful.start, until)).then_some(Outcome::FullyBooked)
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::registry::{Machine, MachineClass::Mill};
    use millpool_alliance::sample::*;
    use millpool_alliance::{Command, Order, PlantId};

    #[test]
    fn each_member_is_told_its_own_cause_once_a_hold_is_confirmed() {
        let mut alliance = Alliance::empty();
        for id in ["barred", "busy", "closed", "dear", "small", "twin", "winner"] {
            alliance.ok(operator(), Command::PutMember { member: member(id), expected_revision: 0 });
            alliance.plant(plant(id, id));
            let mill = Machine {
                rate_fen_per_hour: if id == "dear" { 10_300 } else { 10_000 },
                mass_max_g: if id == "small" { 1 } else { 5000 },
                ..machine(id, id, Mill)
            };
            let opens = MONDAY + if id == "closed" { 20 * DAY } else { 8 * HOUR };
            alliance.lend(mill, &[(opens, opens + 3 * HOUR)]);
        }
        let last_booking = alliance.book_mill("a", 120, "busy", MONDAY + 8 * HOUR).number();
        let mut cursor = ReviewCursor { last_booking, ..ReviewCursor::default() };
        let wanted = Order {
            excluded_plants: [PlantId::trusted("barred")].into(),
            ..order(vec![operation(Mill, "a", 90)])
        };
        let booking = alliance.hold(wanted, &[("winner", MONDAY + 8 * HOUR)], HOUR);
        assert!(review(&alliance.state, &mut cursor).is_empty());
        alliance.ok(operator(), Command::Confirm { booking });
        let rows = review(&alliance.state, &mut cursor);
        let told: Vec<_> =
            rows.iter().map(|row| [row.member.as_str(), &row.outcome, &row.requirement]).collect();
        let expected = [
            ["busy", "fully_booked", ""],
            ["closed", "opening_times", ""],
            ["dear", "price", ""],
            ["small", "capability", "mass_g"],
            ["twin", "other", ""],
            ["winner", "won", ""],
        ];
        assert_eq!(told, expected);
        assert!(rows.iter().all(|row| (row.operations, row.work_s) == (1, 5400)));
        assert!(review(&alliance.state, &mut cursor).is_empty());
    }
}
