//! News from the floor changes the plan as little as it can. In order of preference, it keeps the whole sequence, keeps the
//! next day's, or gives the best plan that the search finds.

use super::search::{Candidate, Search};
use super::sequence::{self, QueuedStep};
use millpool_alliance::own::{OrderView, OwnChange, OwnPlan, OwnStatus, Task};
use std::collections::BTreeMap;

/// How far ahead the floor relies on its lists.
const FIRM_S: i64 = 86_400;
/// A machine waits this long for a step's parts before it takes other work.
const PATIENCE_S: i64 = 3600;

/// Whether a change reports what has happened, and asks for nothing.
pub(super) fn is_news(change: &OwnChange) -> bool {
    change.pins.is_empty() && (change.is_import || !change.outside_reports.is_empty())
}

pub(super) struct Steady<'a> {
    search: &'a Search<'a>,
    before: OwnPlan<'a>,
    /// The present sequence, with new orders at its end.
    kept: Candidate,
}

impl<'a> Steady<'a> {
    /// None if there is no plan to keep.
    pub(super) fn of(search: &'a Search<'a>, appended: &Candidate) -> Option<Steady<'a>> {
        let before = search.state.own_plan(&appended.edit.member)?;
        let plants = appended.edit.plants(before.book);
        if !before.orders().any(|of| plants.contains(&of.order.plant) && of.route.iter().any(Task::is_open)) {
            return None;
        }

        let mut steady = Steady { search, before, kept: appended.clone() };
        if let Some(busier) = steady.without_waiting_for_parts().filter(|it| it.score <= appended.score) {
            steady.kept = busier;
        }
        Some(steady)
    }

    /// The present sequence, if there is nothing to search for.
    pub(super) fn unchanged(&self) -> Option<Candidate> {
        let is_known = |of: &OrderView<'_>| {
            self.before.numbered(of.record.number).is_some_and(|was| was.status != OwnStatus::Held)
        };
        let has_new_work = self.kept.own().orders().any(|of| of.status < OwnStatus::Held && !is_known(&of));

        (!has_new_work && self.is_harmless(&self.kept)).then(|| self.kept.clone())
    }

    /// The steadiest plan that harms no order, or else that `searched` does not clearly beat.
    pub(super) fn choose(self, searched: Candidate) -> Candidate {
        let firm = self.with_firm_start(&searched);
        let steadiest =
            firm.into_iter().chain([self.kept.clone()]).min_by_key(|it| (!self.is_harmless(it), it.score));
        let is_beaten = |it: &Candidate| {
            searched.score.without_reserves().is_clearly_below(it.score.without_reserves())
                || self.is_harmless(&searched)
        };

        steadiest.filter(|it| self.is_harmless(it) || !is_beaten(it)).unwrap_or(searched)
    }

    /// Whether every order that is late was as late before, on the same terms, and no pin breaks.
    fn is_harmless(&self, candidate: &Candidate) -> bool {
        let broken_pins =
            |own: &OwnPlan<'_>| own.plan.tasks.iter().filter(|task| task.pin_is_broken()).count();
        let is_as_before = |of: OrderView<'_>| {
            self.before.numbered(of.record.number).is_some_and(|was| {
                was.status == of.status
                    && of.outlook.completes_at <= was.outlook.completes_at
                    && (of.order.due, of.order.priority) == (was.order.due, was.order.priority)
            })
        };

        let own = candidate.own();
        let mut late =
            own.orders().filter(|of| of.status < OwnStatus::OnTime && of.route.iter().any(Task::is_open));
        broken_pins(&own) <= broken_pins(&self.before) && late.all(is_as_before)
    }

    /// A step's start before the change. Exports drop steps from the front of a route, so it is counted from the end.
    fn old_start(&self, step: &QueuedStep<'_>) -> Option<i64> {
        let was = self.before.numbered(step.of.record.number)?;
        let k = (was.route.len() + step.k).checked_sub(step.of.route.len())?;
        was.route[k].window().map(|place| place.start)
    }

    /// Lets other work go ahead of the orders whose parts are now late; None if there are none.
    fn without_waiting_for_parts(&self) -> Option<Candidate> {
        let own = self.kept.own();
        let mut sequence = sequence::of(&own);
        let mut delays: BTreeMap<usize, i64> = BTreeMap::new();

        for step in &sequence {
            if !delays.contains_key(&step.of.index) {
                let linked =
                    own.book.predecessors(step.of.index).filter_map(|(other, _)| delays.get(&other).copied());
                let delay_s = linked.fold(self.parts_delay_s(&own, step).unwrap_or(0), i64::max);
                delays.insert(step.of.index, delay_s);
            }
        }
        if delays.values().all(|delay_s| *delay_s == 0) {
            return None;
        }

        sequence.sort_by_cached_key(|step| {
            self.old_start(step).map_or(i64::MAX, |start| start + delays[&step.of.index])
        });
        self.search.with_sequence(&self.kept, &sequence)
    }

    fn parts_delay_s(&self, own: &OwnPlan<'_>, step: &QueuedStep<'_>) -> Option<i64> {
        let ready = own.supplied_at(step.of).max(own.after_started_step(step.of, step.k, step.task()))?;
        let start = self.old_start(step)?;

        (ready > start.max(self.kept.edit.from) + PATIENCE_S).then_some(ready - start)
    }

    /// The `searched` plan after the next day's steps, which stay as they are.
    fn with_firm_start(&self, searched: &Candidate) -> Option<Candidate> {
        let until = self.search.state.now() + FIRM_S;
        let mut sequence = sequence::of(&self.kept.own());
        sequence.retain(|step| self.old_start(step).is_some() && (1..until).contains(&step.task().start));

        let is_firm = |later: &QueuedStep<'_>| {
            sequence.iter().any(|it| it.of.record.number == later.of.record.number && it.k == later.k)
        };
        let later: Vec<_> = sequence::of(&searched.own()).into_iter().filter(|step| !is_firm(step)).collect();
        sequence.extend(later);

        let mut base = searched.clone();
        base.edit.stops.clear();
        self.search.with_sequence(&base, &sequence)
    }
}
