//! An operation against the open time of the machines that can do it, whatever is booked there: whether it needs pauses, and why
//! it does not fit.

use super::notes::duration;
use super::pool::takes_work_from;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::window::{LATEST, ceil_tick};
use millpool_alliance::{BookingId, Order, State, Window, eligibility, price};

fn eligible<'a>(state: &'a State, order: &'a Order, k: usize) -> impl Iterator<Item = &'a Station> {
    let stations = state.stations().values().map(|station| &**station);
    stations.filter(move |station| eligibility::eligible(order, &order.route[k], &station.machine))
}

/// The windows in which a machine can take the order, up to `until`.
fn windows<'a>(
    state: &State,
    station: &'a Station,
    order: &Order,
    until: i64,
) -> impl Iterator<Item = Window> + 'a {
    let from = takes_work_from(state, station).max(order.ready_at(state.now()));
    station.open.between(ceil_tick(from), until)
}

/// Whether operation `k` of a checked order, with the longest changeover before it, fits no open window before the due date.
pub fn needs_pauses(state: &State, order: &Order, k: usize) -> bool {
    let operation = &order.route[k];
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
pub(super) fn shortage(state: &State, order: &Order) -> Option<String> {
    (0..order.route.len()).find_map(|k| {
        let cause = shortage_of(state, order, k)?;
        Some(format!("operation {k} ({}) {cause}", order.route[k].class.name()))
    })
}

fn shortage_of(state: &State, order: &Order, k: usize) -> Option<String> {
    let operation = &order.route[k];
    let (mut work_s, mut piece_s, mut longest_s, mut total_s) = (i64::MAX, i64::MAX, 0, 0);
    for station in eligible(state, order, k) {
        let at = |quantity, start| {
            Occupation::of((BookingId::numbered(0), 0), operation, quantity, &station.machine, start)
        };
        let open: Vec<Window> = windows(state, station, order, LATEST).collect();
        if open.iter().any(|w| at(order.quantity, w.start).end_in(&station.open, 0).is_some()) {
            return None;
        }
        work_s = work_s.min(at(order.quantity, 0).work_s);
        piece_s = piece_s.min(price::reckon(operation, 1, &station.machine).run_s);
        longest_s = open.iter().map(Window::length).fold(longest_s, i64::max);
        total_s = total_s.max(open.iter().map(Window::length).sum());
    }
    let (work, longest) = (duration(work_s.min(LATEST)), duration(longest_s));
    let may_split =
        "split it across machines (--machines-max), order fewer pieces, or ask the plants to lend more time";
    Some(if total_s == 0 {
        "has no machine with open time left after the release; a plant has to lend more time, or come back online".to_owned()
    } else if work_s > total_s {
        format!(
            "takes {work}, and no machine that can do it has more than {} of open time; {may_split}",
            duration(total_s)
        )
    } else if piece_s > longest_s {
        let piece = duration(piece_s);
        format!(
            "takes {piece} for one piece, and the longest open window is {longest}; let it pause anywhere (pause=anywhere)"
        )
    } else if !operation.splittable {
        format!(
            "takes {work} and may not pause, and the longest open window is {longest}; let it pause between pieces (pause=pieces)"
        )
    } else {
        format!("takes {work}, and no machine has that much open time in whole pieces; {may_split}")
    })
}
