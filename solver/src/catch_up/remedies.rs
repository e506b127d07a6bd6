//! What a plant can buy to catch up.

use crate::model::{FEN_MAX, Fen, Instance, Malformed, TICK_MAX, Tick, index, within};
use crate::plant::Supply;

/// Overtime on one machine, which is worked and paid whole. It lies in closed time, and may adjoin open windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExtraShift {
    /// Index of the machine.
    pub machine: usize,
    /// Its first tick.
    pub from: Tick,
    /// The tick after its last.
    pub until: Tick,
    /// Its price.
    pub cost: Fen,
}

/// A quote for making some jobs elsewhere.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subcontract {
    /// Indices of the jobs, which then need no machine and wait for no other job.
    pub jobs: Vec<usize>,
    /// When they are complete, for their own lateness and for the jobs that wait for them.
    pub arrives: Tick,
    /// Its price.
    pub cost: Fen,
}

/// The shifts and subcontracts to choose from. Packages refer to them by their indices.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Remedies {
    /// The possible overtime.
    pub shifts: Vec<ExtraShift>,
    /// The possible purchases.
    pub subcontracts: Vec<Subcontract>,
}

/// A shift or a subcontract, within the horizon.
pub(super) struct Remedy {
    /// Its index among those of its kind.
    pub(super) index: usize,
    pub(super) supply: Supply,
    pub(super) cost: Fen,
}

impl Remedy {
    pub(super) fn is_shift(&self) -> bool {
        matches!(self.supply, Supply::Shift { .. })
    }
}

impl Remedies {
    pub(super) fn check(&self, instance: &Instance) -> Result<(), Malformed> {
        for (i, shift) in self.shifts.iter().enumerate() {
            let place = format_args!("shifts[{i}]");
            index(place, "machine", shift.machine, instance.shop.machines.len())?;
            within(place, "from", shift.from, 0, TICK_MAX)?;
            within(place, "until", shift.until, shift.from + 1, TICK_MAX)?;
            within(place, "cost", shift.cost, 0, FEN_MAX)?;
        }

        for (i, subcontract) in self.subcontracts.iter().enumerate() {
            let place = format_args!("subcontracts[{i}]");
            subcontract.jobs.iter().try_for_each(|&job| index(place, "job", job, instance.jobs.len()))?;
            within(place, "arrives", subcontract.arrives, 0, TICK_MAX)?;
            within(place, "cost", subcontract.cost, 0, FEN_MAX)?;
        }
        Ok(())
    }

    /// The remedies that begin or arrive before the last due date. No other puts a job on time.
    pub(super) fn timely(&self, instance: &Instance) -> Vec<Remedy> {
        let dated = instance.jobs.iter().filter(|job| job.can_be_late());
        let last_due = dated.map(|job| job.due).max().unwrap_or(0).min(instance.horizon - 1);
        let mut timely = Vec::new();

        for (index, &ExtraShift { machine, from, until, cost }) in self.shifts.iter().enumerate() {
            if from < last_due {
                let supply = Supply::Shift { machine, from, until: until.min(instance.horizon) };
                timely.push(Remedy { index, supply, cost });
            }
        }
        for (index, Subcontract { jobs, arrives, cost }) in self.subcontracts.iter().cloned().enumerate() {
            if arrives <= last_due && !jobs.is_empty() {
                timely.push(Remedy { index, supply: Supply::Jobs { jobs, arrives }, cost });
            }
        }
        timely
    }
}
