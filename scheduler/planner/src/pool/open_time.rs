//! An operation against the open time of the machines that can do it, whatever is booked there: whether it needs pauses, and why
//! it does not fit.

use crate::notes::wording::duration;
use crate::pool::new_work_from;
use crate::view::View;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::order::LOTS_MAX;
use millpool_alliance::window::{LATEST, ceil_tick};
use millpool_alliance::{BookingId, Order, State, Window, eligibility, price};
use millpool_messages::{Message, msg};

fn eligible<'a>(state: View<'a>, order: &'a Order, k: usize) -> impl Iterator<Item = &'a Station> {
    let stations = state.stations().values().map(|station| &**station);
    stations.filter(move |station| eligibility::eligible(order, &order.route[k], &station.machine))
}

/// The windows in which a machine can take the order, up to `until`.
fn windows<'a>(
    state: View<'_>,
    station: &'a Station,
    order: &Order,
    until: i64,
) -> impl Iterator<Item = Window> + 'a {
    let from = new_work_from(state, station).max(order.ready_at(state.now()));
    station.open.between(ceil_tick(from), until)
}

/// Whether operation `k` of a checked order, with the longest changeover before it, fits no open window before the due date.
pub fn needs_pauses(state: &State, order: &Order, k: usize) -> bool {
    let state = View::of(state);
    let operation = &*order.planned(k);
    let fits_by = |until: i64| {
        eligible(state, order, k).any(|station| {
            let machine = &station.machine;
            let work_s = price::reckon(operation, order.quantity, machine).work_s;
            let needed_s = work_s + machine.longest_changeover_s(&operation.setup_family);
            windows(state, station, order, LATEST)
                .take_while(|w| w.start < until)
                .any(|w| w.length() >= needed_s)
        })
    };
    // With nothing open before the due date it is late anyway, and any window counts.
    let opens_in_time =
        eligible(state, order, k).any(|station| windows(state, station, order, order.due).next().is_some());
    !fits_by(if opens_in_time { order.due } else { LATEST })
}

/// Why an operation fits on no machine even if nothing else is booked, and what would help; None if each operation fits.
pub(crate) fn shortage(state: View<'_>, order: &Order) -> Option<Message> {
    (0..order.route.len()).find_map(|k| {
        let cause = shortage_of(state, order, k)?;
        Some(msg!(
            "capacity-operation",
            "operation {k} ({class}) {cause}",
            k,
            class = order.route[k].class.name(),
            cause
        ))
    })
}

fn shortage_of(state: View<'_>, order: &Order, k: usize) -> Option<Message> {
    let operation = &*order.planned(k);
    let (mut work_s, mut piece_s, mut longest_s, mut total_s) = (i64::MAX, i64::MAX, 0, 0);
    let mut meets_own_work = false;
    for station in eligible(state, order, k) {
        let at = |quantity, start| {
            Occupation::of((BookingId::numbered(0), 0), operation, quantity, &station.machine, start)
        };
        let open: Vec<Window> = windows(state, station, order, LATEST).collect();
        for window in &open {
            let Some(end) = at(order.quantity, window.start).end_in(&station.open, 0) else { continue };
            if !station.spans_teardown(Window::new(window.start, end)) {
                return None;
            }
            meets_own_work = true;
        }
        work_s = work_s.min(at(order.quantity, 0).work_s);
        piece_s = piece_s.min(price::reckon(operation, 1, &station.machine).run_s);
        longest_s = open.iter().map(Window::length).fold(longest_s, i64::max);
        total_s = total_s.max(open.iter().map(Window::length).sum());
    }
    let (work, longest) = (duration(work_s.min(LATEST)), duration(longest_s));
    let may_split = match order.lots_max() < order.quantity.min(LOTS_MAX.into()) {
        true => msg!(
            "capacity-remedy",
            "split it across machines (--machines-max), order fewer pieces, or ask the plants to lend more time"
        ),
        false => msg!("capacity-remedy-lend", "ask the plants to lend more time"),
    };
    Some(if total_s == 0 {
        msg!(
            "capacity-no-open-time",
            "has no machine with open time left after the release; a plant has to lend more time, or come back online"
        )
    } else if meets_own_work {
        msg!(
            "capacity-own-work",
            "takes {work}, and on every machine the plant's own work would break its setup; {may_split}",
            work,
            may_split
        )
    } else if work_s > total_s {
        msg!(
            "capacity-too-little-time",
            "takes {work}, and no machine that can do it has more than {total} of open time; {may_split}",
            work,
            total = duration(total_s),
            may_split
        )
    } else if piece_s > longest_s {
        let piece = duration(piece_s);
        msg!(
            "capacity-piece-too-long",
            "takes {piece} for one piece, and the longest open window is {longest}; let it pause anywhere (pause=anywhere)",
            piece,
            longest
        )
    } else if !operation.splittable {
        msg!(
            "capacity-may-not-pause",
            "takes {work} and may not pause, and the longest open window is {longest}; let it pause between pieces (pause=pieces)",
            work,
            longest
        )
    } else {
        msg!(
            "capacity-whole-pieces",
            "takes {work}, and no machine has that much open time in whole pieces; {may_split}",
            work,
            may_split
        )
    })
}
