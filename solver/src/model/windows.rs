//! Time windows of operations, independent of the rest of the plan.
//!
//! The windows assume an empty shop without changeovers, so every feasible plan lies inside them. They account for
//! calendars, waits, transport, releases, deadlines, budgets, notice periods and frozen operations, but not for resources.

use super::instance::{Job, Mode, Op, Shop};
use super::{Fen, Tick};

/// The limits that the rest of the route puts on an operation in one mode.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Tail {
    /// The latest start that lets the route finish in time; `None` if there is none.
    pub(crate) latest_start: Option<Tick>,
    /// The latest end.
    pub(crate) latest_end: Tick,
    /// A lower bound on the charge of this operation and all later ones.
    pub(crate) charge: Fen,
}

/// When an operation can run on one of its machines.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Window {
    /// The earliest start.
    pub(crate) start: Tick,
    /// The earliest end.
    pub(crate) end: Tick,
    /// The latest end.
    pub(crate) latest_end: Tick,
    /// A lower bound on the charge up to and including this operation.
    pub(crate) charge: Fen,
}

/// The backward pass: the tail of each operation and mode, for a job that must end by `latest`.
pub(crate) fn tails(shop: &Shop, job: &Job, latest: Tick) -> Vec<Vec<Tail>> {
    let mut all: Vec<Vec<Tail>> = vec![Vec::new(); job.ops.len()];
    for (k, op) in job.ops.iter().enumerate().rev() {
        let of_mode = |mode: &Mode| {
            let here = shop.machines[mode.machine].plant;
            let mut tail = Tail { latest_end: latest, charge: mode.charge, ..Tail::default() };
            if let Some(next) = job.ops.get(k + 1) {
                let there = |i: usize| shop.machines[next.modes[i].machine].plant;
                let starts = all[k + 1].iter().enumerate();
                let starts = starts
                    .filter_map(|(i, r)| Some(r.latest_start? - shop.transport[here][there(i)] - op.wait));
                tail.latest_end = starts.max().unwrap_or(-1);
                let charges = all[k + 1].iter().enumerate();
                let charges = charges.map(|(i, r)| r.charge + shop.trip_charge(here, there(i)));
                tail.charge += charges.min().unwrap_or(0);
            }
            tail.latest_start = latest_start(shop, op, mode, tail.latest_end);
            tail
        };
        all[k] = op.modes.iter().map(of_mode).collect();
    }
    all
}

fn latest_start(shop: &Shop, op: &Op, mode: &Mode, end_max: Tick) -> Option<Tick> {
    let calendar = &shop.machines[mode.machine].calendar;
    if let Some(fixed) = op.fixed {
        let end = calendar.finish(fixed.start, mode.duration, op.pause(mode))?;
        return (fixed.machine == mode.machine && end <= end_max).then_some(fixed.start);
    }
    calendar.latest(mode.duration, op.pause(mode), end_max).map(|(start, _)| start)
}

/// The earliest start and end of an operation in a mode, between `from` and `end_max`.
pub(crate) fn earliest_span(
    shop: &Shop,
    op: &Op,
    mode: &Mode,
    from: Tick,
    end_max: Tick,
) -> Option<(Tick, Tick)> {
    let calendar = &shop.machines[mode.machine].calendar;
    let Some(fixed) = op.fixed else {
        return calendar.earliest(from, mode.duration, op.pause(mode), end_max);
    };
    let end = calendar.finish(fixed.start, mode.duration, op.pause(mode))?;
    let fits = fixed.machine == mode.machine && from <= fixed.start && end <= end_max;
    fits.then_some((fixed.start, end))
}

/// Lower bounds on the time and the charge at which the part reaches a machine for operation `k`. `before` has the previous
/// operation's end and charge by mode. `None` if the machine cannot be reached.
pub(crate) fn arrival(
    shop: &Shop,
    job: &Job,
    k: usize,
    machine: usize,
    before: &[Option<(Tick, Fen)>],
) -> Option<(Tick, Fen)> {
    let there = shop.machines[machine].plant;
    if k == 0 {
        let charge = job.origin.map_or(0, |origin| shop.trip_charge(origin, there));
        return Some((job.ready_at(shop, k, None, there), charge));
    }
    let arrivals = job.ops[k - 1].modes.iter().zip(before).filter_map(|(mode, reached)| {
        let (end, charge) = (*reached)?;
        let here = shop.machines[mode.machine].plant;
        Some((job.ready_at(shop, k, Some((end, here)), there), charge + shop.trip_charge(here, there)))
    });
    // The two minima may come from different modes. Each is still a lower bound.
    arrivals.reduce(|a, b| (a.0.min(b.0), a.1.min(b.1)))
}

/// The time window of each operation and mode; `None` for a mode that no feasible plan uses.
pub(crate) fn windows(shop: &Shop, job: &Job, latest: Tick) -> Vec<Vec<Option<Window>>> {
    let tails = tails(shop, job, latest);
    let mut all: Vec<Vec<Option<Window>>> = Vec::with_capacity(job.ops.len());
    for (k, op) in job.ops.iter().enumerate() {
        let before: Vec<_> = all.last().into_iter().flatten().map(|w| w.map(|w| (w.end, w.charge))).collect();
        let of_mode = |(mode, tail): (&Mode, &Tail)| {
            let (arrives, charge) = arrival(shop, job, k, mode.machine, &before)?;
            if job.budget.is_some_and(|budget| charge + tail.charge > budget) {
                return None;
            }
            let from = arrives.max(mode.earliest);
            let (start, end) = earliest_span(shop, op, mode, from, tail.latest_end)?;
            Some(Window { start, end, latest_end: tail.latest_end, charge: charge + mode.charge })
        };
        all.push(op.modes.iter().zip(&tails[k]).map(of_mode).collect());
    }
    all
}
