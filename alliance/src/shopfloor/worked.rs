//! How long a pool operation was worked: its staffed time, without breakdowns, pauses and repeated setups. Since format 21.
//!
//! Lent time is staffed, and so is any time in which an agent saw the machine work. Other hours inside a run are the
//! plant's. Only those at a run's edges can count, where a reported start, pause or finish shows that somebody was there:
//!
//! - The plant's shift in which the report falls counts.
//! - The other hours count if the machinist may have stayed on, and else only as far as the pieces needed them.

use super::usage::joined;
use crate::base::window::Window;
use crate::orders::booking::Booking;
use crate::orders::price;
use crate::orders::runs::Run;
use crate::schedule::line::{MachineState, Station};
use crate::shopfloor::totals::DAY_S;
use crate::state::State;

/// A machinist may work this long outside the shifts, beyond what the stated time needs; seconds.
const STAYS_ON_S: i64 = 4 * 3600;

/// Where a count of worked time ends.
#[derive(Clone, Copy)]
pub(crate) struct Cutoff {
    at: i64,
    /// The pieces that are made by then, if the operation's count does not say.
    pieces: Option<i64>,
    /// The plant reports the finish, so somebody is at the machine.
    is_reported: bool,
    /// A person often reports because the agent is away, and its last state is then stale.
    is_by_hand: bool,
}

impl Cutoff {
    /// A time at which the operation is not finished.
    pub(crate) fn count(at: i64) -> Cutoff {
        Cutoff { at, pieces: None, is_reported: false, is_by_hand: false }
    }

    pub(crate) fn finish(at: i64, pieces: i64, is_by_hand: bool) -> Cutoff {
        Cutoff { at, pieces: Some(pieces), is_reported: true, is_by_hand }
    }

    pub(crate) fn cancellation(at: i64, pieces: i64) -> Cutoff {
        Cutoff { pieces: Some(pieces), ..Cutoff::count(at) }
    }
}

/// The breakdowns during an operation.
#[derive(Default)]
pub(crate) struct Outages {
    pub(crate) windows: Vec<Window>,
    /// The working time of those whose windows are not kept.
    pub(crate) earlier_s: i64,
}

/// What is known of a machine's time, as sorted and disjoint windows.
struct MachineTime {
    staffed: Vec<Window>,
    /// Breakdowns and other work.
    lost: Vec<Window>,
    /// Its agent's states before this are forgotten; 0 if they do not count.
    remembered_from: i64,
}

impl MachineTime {
    /// The seconds of some disjoint windows that were not lost.
    fn seconds(&self, windows: impl IntoIterator<Item = Window>) -> i64 {
        let kept_s = |window: Window| window.length() - total_s(window.parts_in(&self.lost));
        windows.into_iter().map(kept_s).sum()
    }
}

/// Time outside the staffed hours in which the work may have gone on.
struct Doubtful {
    seconds: i64,
    /// It counts in full if it exceeds what the pieces needed by no more than this.
    tolerance_s: i64,
}

#[derive(Default)]
struct RunTime {
    staffed_s: i64,
    doubtful: Vec<Doubtful>,
}

/// Unlent time at the start or the end of a run, or a whole run in such time.
struct Edge {
    window: Window,
    starts_by_report: bool,
    ends_by_report: bool,
}

impl State {
    /// The time for which an operation was worked, seconds. Pay, expected ends, overrun warnings and learned times all use it.
    pub(crate) fn worked_s(&self, lot: &Booking, k: usize, cutoff: Cutoff) -> i64 {
        let step = &lot.steps[k];
        let Some(station) = step.place.as_ref().and_then(|place| self.stations().get(&place.machine)) else {
            return 0;
        };
        let outages = self.ask_outages(lot.id, k as u32);
        let runs = step.runs(cutoff.at);
        let mut lost = outages.windows;
        lost.extend(self.pool_time(station.id(), Some((lot.id, k as u32))));
        lost.extend(self.own_work_during(station, &runs));
        let machine = self.machine_time(station, lost, cutoff);

        let mut worked_s = -outages.earlier_s;
        let mut doubtful = Vec::new();
        for run in runs {
            let ends_by_report = run.ends_in_pause || cutoff.is_reported;
            let time = self.run_time(station, &machine, &run, ends_by_report);
            let most_s = time.staffed_s + time.doubtful.iter().map(|it| it.seconds).sum::<i64>();

            worked_s += time.staffed_s - run.setup_s.min(most_s);
            doubtful.extend(time.doubtful);
        }

        let pieces = cutoff.pieces.unwrap_or(step.pieces_so_far().into());
        let stated_s = if pieces > 0 { self.stated_s(lot, k, pieces) } else { 0 };
        for Doubtful { seconds, tolerance_s } in doubtful {
            let needed_s = (stated_s - worked_s).max(0);
            worked_s += if seconds <= needed_s + tolerance_s { seconds } else { needed_s };
        }
        worked_s.max(0)
    }

    /// [`State::worked_s`] of an unfinished operation until now.
    pub(crate) fn worked_so_far_s(&self, lot: &Booking, k: usize) -> i64 {
        self.worked_s(lot, k, Cutoff::count(self.now))
    }

    /// The stated time of an operation's changeover, its setup and some pieces.
    pub(super) fn stated_s(&self, lot: &Booking, k: usize, pieces: i64) -> i64 {
        let place = lot.steps[k].place.as_ref();
        let station = place.and_then(|place| self.stations().get(&place.machine));
        // An agent's count can be any number.
        let pieces = pieces.min(lot.order.quantity);

        place.zip(station).map_or(0, |(place, station)| {
            place.changeover_s + price::reckon(&lot.order.route[k], pieces, &station.machine).work_s
        })
    }

    /// The own work that began during some runs, which late reports can leave without a pause.
    fn own_work_during(&self, station: &Station, runs: &[Run]) -> Vec<Window> {
        let within_a_run = |own: Window| {
            let run = runs.iter().find(|run| run.window.start < own.start && own.start < run.window.end)?;
            Some(Window::new(own.start, own.end.min(run.window.end)))
        };

        self.ask_reported_own_work(station).into_iter().filter_map(within_a_run).collect()
    }

    fn machine_time(&self, station: &Station, mut lost: Vec<Window>, cutoff: Cutoff) -> MachineTime {
        use MachineState::{Blocked, Maintenance, Off, Producing, Setup};
        let account = self.open_account(station.id());
        let trusts_states = !cutoff.is_by_hand && self.agents().get(&station.machine.plant).is_some();

        let mut staffed = account.lent.to_vec();
        for (stretch, end) in account.stretches() {
            let window = Window::new(stretch.since, end);
            match stretch.state {
                Setup | Producing if trusts_states => staffed.push(window),
                Blocked | Maintenance | Off if trusts_states => lost.push(window),
                _ => {}
            }
        }

        let remembered_from = if trusts_states { account.remembers_from() } else { 0 };
        MachineTime { staffed: merged(staffed), lost: merged(lost), remembered_from }
    }

    fn run_time(&self, station: &Station, machine: &MachineTime, run: &Run, ends_by_report: bool) -> RunTime {
        let Window { start, end } = run.window;
        let staffed: Vec<Window> = run.window.parts_in(&machine.staffed).collect();
        let mut time = RunTime { staffed_s: machine.seconds(staffed.iter().copied()), ..RunTime::default() };

        let Some((first, last)) = staffed.first().zip(staffed.last()) else {
            let whole = Edge { window: run.window, starts_by_report: true, ends_by_report };
            self.add_edge(station, machine, &whole, &mut time);
            return time;
        };

        let head =
            Edge { window: Window::new(start, first.start), starts_by_report: true, ends_by_report: false };
        let tail = Edge { window: Window::new(last.end, end), starts_by_report: false, ends_by_report };
        for edge in [head, tail].iter().filter(|edge| edge.window.length() > 0) {
            self.add_edge(station, machine, edge, &mut time);
        }

        let gaps = staffed.array_windows().map(|[before, after]| Window::new(before.end, after.start));
        let forgotten_s = machine.seconds(gaps.filter(|gap| gap.end <= machine.remembered_from));
        time.doubtful.push(Doubtful { seconds: forgotten_s, tolerance_s: 0 });
        time
    }

    fn add_edge(&self, station: &Station, machine: &MachineTime, edge: &Edge, time: &mut RunTime) {
        let shifts: Vec<Window> = edge.window.parts_in(&self.shifts_around(station, edge.window)).collect();
        let has_start = |shift: &Window| edge.starts_by_report && shift.start == edge.window.start;
        let has_end = |shift: &Window| edge.ends_by_report && shift.end == edge.window.end;
        let staffed_s = machine.seconds(shifts.iter().copied().filter(|it| has_start(it) || has_end(it)));

        let is_reported = edge.starts_by_report || edge.ends_by_report;
        let is_within_shifts = is_reported
            && shifts.iter().any(has_start) == edge.starts_by_report
            && shifts.iter().any(has_end) == edge.ends_by_report;
        let possible_s =
            if is_within_shifts { machine.seconds(shifts) } else { machine.seconds([edge.window]) };

        time.staffed_s += staffed_s;
        time.doubtful.push(Doubtful {
            seconds: possible_s - staffed_s,
            tolerance_s: if is_reported { STAYS_ON_S } else { 0 },
        });
    }

    /// The hours in which a machine's plant works, lent or not.
    fn shifts_around(&self, station: &Station, period: Window) -> Vec<Window> {
        let around = Window::new(period.start - DAY_S, period.end + DAY_S);
        let shifts =
            self.ask_own_shifts(station).unwrap_or_else(|| self.plant_shifts(&station.machine.plant, around));

        shifts.between(around.start, around.end).collect()
    }
}

fn merged(mut windows: Vec<Window>) -> Vec<Window> {
    windows.sort_unstable();
    joined(windows.into_iter())
}

fn total_s(windows: impl Iterator<Item = Window>) -> i64 {
    windows.map(|window| window.length()).sum()
}
