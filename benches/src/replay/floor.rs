//! The simulated shop floor. Machines start operations as planned, unless they are down or busy or the part is missing. An
//! own step is interrupted only if the plan says so. An operation takes the time that its [`Fate`](super::reality::Fate) gives it.

use super::own_floor::OwnFloor;
use super::running::Running;
use super::scenario::{Scenario, standard_s};
use super::shipping;
use crate::direct::apply;
use anyhow::Context as _;
use millpool_alliance::arrange::Layout;
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::family::Family;
use millpool_alliance::fulfilment::{Act, Action, DatedReport, Fulfil, JobStage};
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{Booking, BookingId, Command, MachineId, State, Step, Window, price};
use std::collections::{BTreeMap, BTreeSet};

/// What the machines have completed so far.
#[derive(Clone, Default)]
pub(super) struct Floor {
    /// Work at nominal speed by the time of its finish, seconds.
    standard_s_by_end: BTreeMap<i64, i64>,
    /// Machine time with changeovers, seconds.
    pub(super) busy_s: i64,
    /// Cost of changeovers beyond those in each booking, fen: a displaced operation can leave its changeover behind.
    pub(super) extra_changeovers_fen: BTreeMap<BookingId, i64>,
    /// The times at which finished operations held their machines.
    pub(super) worked: Vec<(MachineId, Window)>,
    /// The family of each machine's last operation.
    families: BTreeMap<MachineId, Family>,
    runs: BTreeMap<(BookingId, u32), Run>,
    declined: BTreeSet<(BookingId, u32)>,
}

/// An operation in progress.
#[derive(Clone)]
struct Run {
    start: i64,
    real: Running,
}

impl Floor {
    /// The work that was finished in a period, at nominal speed.
    pub(super) fn standard_s_in(&self, period: Window) -> i64 {
        self.standard_s_by_end.range(period.start..=period.end).map(|(_, seconds)| seconds).sum()
    }

    /// Adjusts running operations to their machines' open time. Call it after a change of the
    /// state, before time passes.
    pub(super) fn reconcile(&mut self, state: &State) {
        for run in self.runs.values_mut() {
            run.real.reconcile(state);
        }
    }

    /// Makes the next report, if one is due by `until`. Returns whether it did.
    pub(super) fn report_next(
        &mut self,
        scenario: &Scenario,
        state: &mut State,
        own_floor: &OwnFloor<'_>,
        until: i64,
    ) -> anyhow::Result<bool> {
        let due =
            state.stations().values().filter_map(|station| self.next_report(scenario, state, station, until));
        let due =
            due.filter(|(_, station, o)| o.phase == Phase::Running || own_floor.gives_way(state, station, o));
        let Some((at, station, o)) = due.min_by_key(|(at, _, o)| (*at, o.phase == Phase::Planned)) else {
            return Ok(false);
        };
        let at = at.max(state.now());
        let command = self.report(scenario, state, station, o, at).context("an occupation has no booking")?;
        apply(state, at, command).context("reporting work")?;
        Ok(true)
    }

    /// Declines the offered jobs that are fated to be.
    pub(super) fn decline(&mut self, scenario: &Scenario, state: &mut State) -> anyhow::Result<()> {
        let mut commands = Vec::new();
        for lot in state.open_bookings() {
            let fate = scenario.fate(&lot.order);
            for job in state.traveller(lot.id).into_iter().flat_map(|traveller| &traveller.jobs) {
                let is_fated = job.lot == lot.id
                    && job.stage == JobStage::Accepted
                    && fate.declines[job.first() as usize];
                if is_fated && self.declined.insert((lot.id, job.first())) {
                    commands.push(act(lot.id, Action::DeclineJob, job.id));
                }
            }
        }
        for command in commands {
            apply(state, state.now(), command).context("declining a job")?;
        }
        Ok(())
    }

    /// The occupation that a machine reports on next, and when, if that is by `until`.
    fn next_report<'a>(
        &self,
        scenario: &Scenario,
        state: &State,
        station: &'a Station,
        until: i64,
    ) -> Option<(i64, &'a Station, &'a Occupation)> {
        if station.down.is_some() || station.line.first()?.start > until {
            return None;
        }
        let near = || station.line.iter().take_while(|o| o.start <= until);
        if let Some(running) = near().find(|o| o.phase == Phase::Running) {
            let run = self.runs.get(&running.operation()?)?;
            let at = run.real.reports_at()?;
            return (at <= until).then_some((at, station, running));
        }
        let has_part = |o: &Occupation| {
            let (id, operation) = o.operation()?;
            let lot = state.bookings().get(&id)?;
            let is_next = lot.steps[..operation as usize].iter().all(Step::is_finished);
            Some(
                is_next
                    && (shipping::has_arrived(state, id, operation) || shipping::is_forgotten(scenario, lot)),
            )
        };
        let next = near().find(|o| o.phase == Phase::Planned && has_part(o) == Some(true))?;
        Some((next.start, station, next))
    }

    /// The next report on an occupation. A finish is counted.
    fn report(
        &mut self,
        scenario: &Scenario,
        state: &State,
        station: &Station,
        o: &Occupation,
        at: i64,
    ) -> Option<Command> {
        let (booking, operation) = o.operation()?;
        let lot = state.bookings().get(&booking)?;
        let what = if o.phase == Phase::Planned {
            if shipping::is_forgotten(scenario, lot) {
                let job = state.traveller(booking)?.job_of(booking, 0)?;
                return Some(act(booking, Action::ReportMaterialMissing, job.id));
            }
            let run = self.start(scenario, station, o, lot, operation as usize, at);
            self.runs.insert((booking, operation), run);
            Happening::Started { booking, operation }
        } else if let Some(expected_end) =
            self.runs.get_mut(&(booking, operation))?.real.take_warning(station, at)
        {
            Happening::Progress { booking, operation, pieces_good: 0, expected_end, left: None }
        } else {
            let Run { start, real } = self.runs.remove(&(booking, operation))?;
            let measured_s = real.measured_s();
            self.worked.push((station.id().clone(), Window::new(start, at)));
            *self.standard_s_by_end.entry(at).or_default() += standard_s(&lot.order, operation as usize);
            self.busy_s += measured_s;
            Happening::Finished {
                booking,
                operation,
                pieces_good: lot.order.quantity as u32,
                pieces_scrapped: 0,
                measured_s,
                energy_wh: 0,
                energy_measured: false,
                by_hand: true,
            }
        };
        let event = Event { seq: 0, at, machine: station.id().clone(), what };
        Some(Command::Fulfil(Box::new(Fulfil::Report(DatedReport {
            event,
            started_at: 0,
            is_confirmed: true,
        }))))
    }

    fn start(
        &mut self,
        scenario: &Scenario,
        station: &Station,
        o: &Occupation,
        lot: &Booking,
        k: usize,
        at: i64,
    ) -> Run {
        let (operation, machine) = (&lot.order.route[k], &station.machine);
        let previous = self.families.insert(station.id().clone(), o.family);
        let changeover_s =
            machine.changeover_s(previous.as_deref().or(machine.initial_family.as_deref()), &o.family);
        *self.extra_changeovers_fen.entry(lot.id).or_default() +=
            station.changeover_fen(changeover_s) - station.changeover_fen(o.changeover_s);
        let stated_s = price::reckon(operation, lot.order.quantity, machine).work_s;
        let work_s = o.changeover_s + (stated_s as f64 * scenario.fate(&lot.order).factors[k]).ceil() as i64;
        Run { start: at, real: Running::start(station, o, at, work_s, operation.setup_s, scenario) }
    }
}

fn act(booking: BookingId, action: Action, job: u32) -> Command {
    let act = Act { text: "replay".into(), ..Act::new(booking, action, job) };
    Command::Fulfil(Box::new(Fulfil::Act(act, Layout::default())))
}
