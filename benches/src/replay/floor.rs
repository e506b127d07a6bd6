//! The simulated shop floor: machines start and finish operations as planned, unless they are down or the part is missing.

use super::scenario::{apply, standard_s};
use anyhow::Context as _;
use millpool_alliance::command::Happening;
use millpool_alliance::family::Family;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{Command, MachineId, State, Step, price};
use std::collections::BTreeMap;
use std::sync::Arc;

/// What the machines have completed so far.
#[derive(Clone, Default)]
pub(super) struct Floor {
    /// Work at nominal speed, seconds.
    pub(super) standard_s: i64,
    /// Machine time with changeovers, seconds.
    pub(super) busy_s: i64,
    /// Cost of changeovers beyond those in the bookings, fen: a displaced operation can leave its changeover behind.
    pub(super) extra_changeovers_fen: i64,
    /// The family of each machine's last operation.
    families: BTreeMap<MachineId, Family>,
}

impl Floor {
    /// Reports every start and finish up to and including `until`, in order.
    pub(super) fn work_until(&mut self, state: &mut State, until: i64) -> anyhow::Result<()> {
        loop {
            let due = state.stations().values().filter_map(|station| next_report(state, station, until));
            let Some((at, station, o)) = due.min_by_key(|(at, _, o)| (*at, o.phase == Phase::Planned)) else {
                return Ok(());
            };
            let what = self.report(state, station, o).context("an occupation has no booking")?;
            let command = Command::ReportManually { machine: station.id().clone(), what };
            apply(state, at.max(state.now()), command).context("reporting work")?;
        }
    }

    /// The report that starts or finishes an occupation. A finish is counted.
    fn report(&mut self, state: &State, station: &Station, o: &Occupation) -> Option<Happening> {
        let (booking, operation) = o.operation()?;
        if o.phase == Phase::Planned {
            return Some(Happening::Started { booking, operation });
        }
        let (order, machine) = (&state.bookings().get(&booking)?.order, &station.machine);
        let previous = self.families.insert(station.id().clone(), o.family);
        let changeover_s =
            machine.changeover_s(previous.as_deref().or(machine.initial_family.as_deref()), &o.family);
        let measured_s =
            changeover_s + price::reckon(&order.route[operation as usize], order.quantity, machine).work_s;
        self.standard_s += standard_s(order, operation as usize);
        self.busy_s += measured_s;
        self.extra_changeovers_fen +=
            station.changeover_fen(changeover_s) - station.changeover_fen(o.changeover_s);
        Some(Happening::Finished {
            booking,
            operation,
            pieces_good: order.quantity as u32,
            pieces_scrapped: 0,
            measured_s,
            energy_wh: 0,
            energy_measured: false,
            by_hand: true,
        })
    }
}

/// The occupation that a machine finishes or starts next, and when, if that is by `until`.
fn next_report<'a>(
    state: &State,
    station: &'a Arc<Station>,
    until: i64,
) -> Option<(i64, &'a Station, &'a Occupation)> {
    if station.down.is_some() {
        return None;
    }
    let near = || station.line.iter().take_while(|o| o.start <= until);
    if let Some(running) = near().find(|o| o.phase == Phase::Running) {
        return (running.end <= until).then_some((running.end, station, running));
    }
    let has_part = |o: &Occupation| {
        let (id, operation) = o.operation()?;
        Some(state.bookings().get(&id)?.steps[..operation as usize].iter().all(Step::is_finished))
    };
    let next = near().find(|o| o.phase == Phase::Planned && has_part(o) == Some(true))?;
    Some((next.start, station, next))
}
