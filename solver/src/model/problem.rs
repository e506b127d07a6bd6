//! Problems: an instance with links between its operations and overlapping operations.

use std::collections::HashSet;

use super::check::{index, within};
use super::instance::{Instance, Op};
use super::overlap::Overlap;
use super::{Malformed, TICK_MAX, Tick};

/// Most transfer batches of an operation.
const BATCHES_MAX: i64 = 1000;

/// An [`Instance`] with links and overlaps.
#[derive(Clone, Debug)]
pub struct Problem {
    /// The shop and its jobs.
    pub instance: Instance,
    /// Precedence constraints besides those of the routes. Together they must not form a cycle of operations.
    pub links: Vec<Link>,
    /// The operations that hand on transfer batches, each at most once.
    pub overlaps: Vec<Overlap>,
    /// Whether written plans also number the operations through all jobs, as an assembly shop's file does.
    pub(crate) numbers_operations: bool,
}

impl From<Instance> for Problem {
    fn from(instance: Instance) -> Problem {
        Problem { instance, links: Vec::new(), overlaps: Vec::new(), numbers_operations: false }
    }
}

/// A finish-to-start constraint between two operations. If the job of `from` is rejected, so is the job of `to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// The job and operation that comes first.
    pub from: (usize, usize),
    /// The job and operation that waits.
    pub to: (usize, usize),
    /// Ticks between the end of `from` and the start of `to`. No wait or trip is added.
    pub lag: Tick,
}

impl Problem {
    /// Whether it has no link and no overlap, so that its instance describes it fully.
    pub fn is_plain(&self) -> bool {
        self.links.is_empty() && self.overlaps.is_empty()
    }

    /// The instance, for readers whose callers cannot receive links or overlaps.
    pub(crate) fn into_plain(self) -> Result<Instance, Malformed> {
        let reason = "it has links or overlaps, which an Instance cannot hold; read it as a Problem";
        if self.is_plain() { Ok(self.instance) } else { Err(Malformed::new("file", reason)) }
    }

    /// Checks the indices and magnitudes of the links and overlaps.
    pub(crate) fn check_ranges(&self) -> Result<(), Malformed> {
        for (i, link) in self.links.iter().enumerate() {
            self.check_key(format_args!("links[{i}].from"), link.from)?;
            self.check_key(format_args!("links[{i}].to"), link.to)?;
            within(format_args!("links[{i}]"), "lag", link.lag, 0, TICK_MAX)?;
        }
        let mut seen = HashSet::new();
        for (i, overlap) in self.overlaps.iter().enumerate() {
            let place = format!("overlaps[{i}]");
            self.check_overlap(&place, overlap)?;
            if !seen.insert(overlap.from) {
                let (id, op) = (&self.instance.jobs[overlap.from.0].id, overlap.from.1);
                return Err(Malformed::new(place, format!("{id}/{op} has two overlaps, expected one")));
            }
        }
        Ok(())
    }

    fn check_key(&self, place: std::fmt::Arguments<'_>, (job, op): (usize, usize)) -> Result<(), Malformed> {
        index(place, "job", job, self.instance.jobs.len())?;
        index(place, "operation", op, self.instance.jobs[job].ops.len())
    }

    /// Whether an operation can pause while its machine is open.
    fn may_idle(&self, op: &Op) -> bool {
        let Instance { shop, horizon, .. } = &self.instance;
        let mut resources =
            shop.needs_of(op.needs).iter().filter_map(|need| shop.resources.get(need.resource));
        let waits_for_resource = resources.any(|resource| resource.calendar.open_until(*horizon) < *horizon);

        op.splittable && (waits_for_resource || op.modes.iter().any(|mode| mode.pieces.is_some()))
    }

    fn check_overlap(&self, place: &str, overlap: &Overlap) -> Result<(), Malformed> {
        self.check_key(format_args!("{place}.from"), overlap.from)?;
        within(place, "pieces", overlap.pieces.into(), 1, u32::MAX.into())?;
        within(place, "batch", overlap.batch.into(), 1, u32::MAX.into())?;
        within(place, "the number of batches", overlap.batches().into(), 1, BATCHES_MAX)?;
        within(place, "lead", overlap.lead, 0, TICK_MAX)?;
        within(place, "next_lead", overlap.next_lead, 0, TICK_MAX)?;
        let (job, k) = (&self.instance.jobs[overlap.from.0], overlap.from.1);
        let fault = match job.ops.get(k..k + 2) {
            None => "is the job's last operation; name the one that hands on the batches",
            Some(pair) if pair.iter().any(|op| self.may_idle(op)) => {
                "or the next operation pauses for pieces or needs; remove those, or the overlap"
            }
            Some(_) => return Ok(()),
        };
        Err(Malformed::new(place, format!("{}/{k} {fault}", job.id)))
    }
}
