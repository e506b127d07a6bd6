//! Reasons why a job cannot be scheduled even in an empty shop.

use std::collections::{BTreeMap, BTreeSet};

use super::span::Span;
use super::usage::Usage;
use crate::model::{Fen, Instance, Job, Mode, Op, Plan, Problem, Shop, Tick};

impl Plan {
    /// The rejected jobs that would not fit in an empty shop either, by id, each with the reason.
    pub fn rejection_reasons(&self, instance: &Instance) -> BTreeMap<String, String> {
        let (shop, usage) = (&instance.shop, &Usage::new(&instance.shop));
        let reason = |job| {
            let obstacle = |with_setups| EmptyShop { shop, usage, job, with_setups }.check().err();
            obstacle(false).or_else(|| obstacle(true).map(|reason| format!("with changeovers, {reason}")))
        };
        let jobs = self.rejected.iter().filter_map(|&j| instance.jobs.get(j));
        jobs.filter_map(|job| Some((job.id.clone(), reason(job)?))).collect()
    }
}

impl Problem {
    /// [`Plan::rejection_reasons`] for the jobs without overlap, and the jobs that wait for a rejected one.
    pub fn rejection_reasons(&self, plan: &Plan) -> BTreeMap<String, String> {
        let (mut reasons, id) =
            (plan.rejection_reasons(&self.instance), |j: usize| &self.instance.jobs[j].id);
        self.overlaps.iter().for_each(|overlap| _ = reasons.remove(id(overlap.from.0)));
        let rejected: BTreeSet<usize> = plan.rejected.iter().copied().collect();
        for link in
            self.links.iter().filter(|link| link.from.0 != link.to.0 && rejected.contains(&link.from.0))
        {
            let reason = || format!("it waits for {}, which is rejected", id(link.from.0));
            reasons.entry(id(link.to.0).clone()).or_insert_with(reason);
        }
        reasons
    }
}

/// One job in an empty shop.
struct EmptyShop<'a> {
    shop: &'a Shop,
    usage: &'a Usage,
    job: &'a Job,
    /// Whether changeovers from the machines' initial families count.
    with_setups: bool,
}

/// Lower bounds on a time and a charge. They may come from different routes.
type Least = (Tick, Fen);

fn least(a: Least, b: Least) -> Least {
    (a.0.min(b.0), a.1.min(b.1))
}

impl EmptyShop<'_> {
    /// Follows the route forwards, in O(modes x plants), and reports the first constraint that no choice of machines meets.
    fn check(&self) -> Result<(), String> {
        let EmptyShop { shop, job, .. } = *self;
        let mut by_plant = BTreeMap::from([(job.origin, (job.release, 0))]);
        let mut visited = vec![false; shop.machines.len()];
        for (k, op) in job.ops.iter().enumerate() {
            let span = |mode: &Mode| {
                let counts = self.with_setups && !visited[mode.machine];
                Span::of(op, mode, if counts { shop.setup_ticks(mode.machine, None, op.family) } else { 0 })
            };
            let (mut next, mut ready) = (BTreeMap::new(), Tick::MAX);
            for mode in &op.modes {
                let to = shop.machines[mode.machine].plant;
                let arrivals = by_plant.iter().map(|(plant, &(end, charge))| match *plant {
                    Some(from) => {
                        (end + shop.transport[from][to], shop.trip_charge(from, to).saturating_add(charge))
                    }
                    None => (end, charge),
                });
                let (arrival, charge) = arrivals.reduce(least).unwrap_or_default();
                let from = (arrival + job.wait_before(k)).max(mode.earliest);
                ready = ready.min(from);
                if let Some(end) = self.end(op, &span(mode), from) {
                    let done = (end, charge.saturating_add(mode.charge));
                    next.entry(Some(to)).and_modify(|best| *best = least(*best, done)).or_insert(done);
                }
            }
            if next.is_empty() {
                let spans: Vec<Span> = op.modes.iter().map(span).collect();
                return Err(format!("ops[{k}] {}", self.infeasibility(op, &spans, ready)));
            }
            op.modes.iter().for_each(|mode| visited[mode.machine] = true);
            by_plant = next;
        }
        let (end, charge) = by_plant.into_values().reduce(least).unwrap_or_default();
        if let Some(deadline) = job.deadline.filter(|&deadline| end > deadline) {
            return Err(format!("it cannot end before tick {end}, and its deadline is {deadline}"));
        }
        if let Some(budget) = job.budget.filter(|&budget| charge > budget) {
            return Err(format!("it is charged at least {charge} fen, and its budget is {budget}"));
        }
        Ok(())
    }

    fn end(&self, op: &Op, span: &Span, from: Tick) -> Option<Tick> {
        match op.fixed {
            None => self.usage.earliest(self.shop, span, from, Tick::MAX).map(|found| found.1),
            Some(fixed) if fixed.machine != span.machine || fixed.start < from => None,
            Some(fixed) => self.usage.end_at(self.shop, span, fixed.start),
        }
    }

    /// Why an operation that is ready at a tick runs on none of its machines.
    fn infeasibility(&self, op: &Op, spans: &[Span], ready: Tick) -> String {
        if let Some(fixed) = op.fixed {
            return format!("cannot run where it is fixed, from tick {}", fixed.start);
        }
        let fits = |needs| spans.iter().any(|span| self.end(op, &Span { needs, ..*span }, 0).is_some());
        let condition = if fits(op.needs) {
            format!(" after it is ready, at tick {ready} or later")
        } else if fits(0) {
            let needs = self.shop.needs_of(op.needs).iter();
            let ids: Vec<&str> = needs.map(|need| self.shop.resources[need.resource].id.as_str()).collect();
            format!(" within the hours of {}", ids.join(" and "))
        } else {
            String::new()
        };
        let ticks = spans.iter().map(|span| span.setup + span.work).min().unwrap_or(0);
        let fault = if op.splittable { "does not fit the open windows" } else { "fits no open window" };
        format!("takes at least {ticks} ticks and {fault} of any of its machines{condition}")
    }
}
