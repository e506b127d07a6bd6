//! Label extension: one operation in every gap of one machine.

use super::{Label, Placer, merged_history};
use crate::model::{Fen, Op, Tick};
use crate::place::Query;
use crate::schedule::{Key, Occupation, Span};

/// A blinking placer skips one gap in this many, and delays the start in another. This varies its choices and leaves space
/// for later insertions.
const BLINK_ONE_IN: usize = 40;

/// A gap on a machine, with the setups that inserting the operation would cause.
struct Gap {
    index: usize,
    open: Tick,
    close: Tick,
    setup: Tick,
    /// The follower's setup, if there is a follower, minus its setup as the plan has it.
    follower_change: Tick,
    /// Whether the follower would end later with that setup.
    delays: bool,
    /// Whether the follower may be shifted right.
    yields: bool,
}

/// The index of the first occupation that starts after a time. The search gallops from the front, where most work is placed,
/// because a binary search of the whole line would touch cold memory.
fn first_behind(line: &[Occupation], time: Tick) -> usize {
    let mut end = 1;
    while line.get(end - 1).is_some_and(|o| o.start <= time) {
        end *= 2;
    }
    let from = end / 2;
    from + line[from..line.len().min(end)].partition_point(|o| o.start <= time)
}

impl Placer {
    /// Labels for operation `k` in every gap of one machine.
    pub(super) fn extend(&mut self, query: &Query<'_>, k: usize, mode_index: usize) {
        let op = &query.job.ops[k];
        let mode = &op.modes[mode_index];
        let line = query.lines.on(mode.machine);
        let affords =
            |budget| self.arrivals.iter().any(|a| a.charge + mode.charge + self.ahead.charge <= budget);
        if !query.job.budget.is_none_or(affords) {
            return;
        }
        let Some(first) = self.arrivals.first().map(|a| a.at.max(mode.earliest)) else { return };
        self.placed.clear();
        self.placed.resize(self.arrivals.len(), false);
        let last = k + 1 == query.job.ops.len();
        if !query.is_coarse && (self.merged || (last && !self.histories.is_empty())) {
            self.overlook_dominated(query, mode.machine, last);
        }
        let least_cost = self.arrivals.iter().map(|a| a.cost).min().unwrap_or(0) + query.least(op, mode);
        if self.can_prune(query, first + mode.duration, least_cost) {
            return;
        }
        // Work of zero duration also fits before what starts at that very tick.
        let mut next = first_behind(line, first - Tick::from(mode.duration == 0));
        let mut earliest = Tick::MIN;
        loop {
            let gap = match query.shifter {
                None => query.lines.gap_from(mode.machine, next, mode.duration),
                Some(_) => next,
            };
            if gap > line.len() {
                return;
            }
            next = gap + 1;
            let open = gap.checked_sub(1).map_or(0, |i| line[i].end);
            let close = line.get(gap).map_or(Tick::MAX, |o| o.start);
            let from = open.max(first);
            if self.can_prune(query, from + mode.duration, least_cost) {
                return;
            }
            // The calendar rules out most gaps, and is cheaper to look at than their followers.
            if query.shifter.is_some() && !op.splittable && earliest < from {
                let calendar = &query.shop.machines[mode.machine].calendar;
                let Some((start, _)) = calendar.earliest(from, mode.duration, false, Tick::MAX) else {
                    return;
                };
                earliest = start;
            }
            let until = from.max(earliest) + mode.duration;
            if close < earliest
                || close < until && !self.may_shift(query, (mode.machine, gap), until, least_cost)
            {
                continue;
            }
            let Some(delay) = self.blink(mode.duration) else { continue };
            let open = if delay == 0 { open } else { from + delay };
            if self.extend_gap(query, k, mode_index, gap, open) {
                return;
            }
        }
    }

    /// Skips arrivals for the last operation, or with merged histories. Unless the job already uses this machine, an arrival
    /// is skipped if it is dominated, or if this is the last operation and it still delays a follower elsewhere.
    fn overlook_dominated(&mut self, query: &Query<'_>, machine: usize, last: bool) {
        let (by_charge, by_carbon) = (query.by_charge(), query.by_carbon);
        self.front.clear();
        for (i, a) in self.arrivals.iter().enumerate() {
            let stands_here =
                self.chain(a.parent).any(|at| self.labels[at as usize].machine as usize == machine);
            if stands_here {
                continue;
            }
            self.placed[i] = match a.pending {
                0 => !self.front.admits(a.cost, (by_charge, a.charge), (by_carbon, a.carbon)),
                _ => last,
            };
        }
    }

    /// A random delay for the start in the current gap, or `None` to skip the gap. Always 0 unless the placer blinks.
    fn blink(&mut self, duration: Tick) -> Option<Tick> {
        let Some(random) = &mut self.blinks else { return Some(0) };
        match random.below(BLINK_ONE_IN) {
            0 => None,
            1 => Some(1 + random.below(3 * duration as usize) as Tick),
            _ => Some(0),
        }
    }

    /// Whether a label that ends at `end` or later and costs at least `cost` can be pruned.
    fn can_prune(&self, query: &Query<'_>, end: Tick, cost: Fen) -> bool {
        let done = end + self.ahead.time;
        let total = cost + self.ahead.cost + query.tardiness(done);
        total >= query.limit
            || query.aim.is_some_and(|aim| aim.of(done, total) > self.cutoff)
            || query.job.deadline.is_some_and(|deadline| done > deadline)
    }

    /// Whether a gap's follower could be delayed to `until`, at a cost that is not pruned.
    fn may_shift(&self, query: &Query<'_>, (machine, gap): (usize, usize), until: Tick, cost: Fen) -> bool {
        let follower = query.shifter.zip(query.lines.on(machine).get(gap));
        let way = follower.and_then(|(shifter, o)| shifter.min_shift_cost(machine, o, until));
        way.is_some_and(|way| !self.can_prune(query, until, cost + way))
    }

    fn gap(&self, query: &Query<'_>, op: &Op, machine: usize, index: usize, own: Option<u32>) -> Gap {
        let line = query.lines.on(machine);
        let before: Option<&Occupation> = index.checked_sub(1).map(|i| &line[i]);
        let family = own.or(before.map(|o| o.family)).map(|f| f as usize);
        let after = line.get(index);
        let follower =
            after.map(|o| (o, query.shop.setup_ticks(machine, Some(op.family), o.family as usize)));
        Gap {
            index,
            open: before.map_or(0, |o| o.end),
            close: after.map_or(Tick::MAX, |o| o.start),
            setup: query.shop.setup_ticks(machine, family, op.family),
            follower_change: follower.map_or(0, |(o, setup)| setup - o.setup),
            delays: follower.is_some_and(|(o, setup)| !o.tolerates(query.shop, machine, setup)),
            yields: false,
        }
    }

    /// Labels in one gap. Says whether later gaps of the machine have nothing to add.
    fn extend_gap(
        &mut self,
        query: &Query<'_>,
        k: usize,
        mode_index: usize,
        index: usize,
        open: Tick,
    ) -> bool {
        let op = &query.job.ops[k];
        let machine = op.modes[mode_index].machine;
        let mode_base: usize = query.job.ops[..k].iter().map(|o| o.modes.len()).sum();
        let revisited = self.revisited[mode_base + mode_index];
        let alone = !revisited && self.histories.is_empty() && op.fixed.is_none();
        let yields = alone && query.shifter.is_some() && index < query.lines.on(machine).len();
        let gap = Gap { open, yields, ..self.gap(query, op, machine, index, None) };
        let last_start = gap.close - op.modes[mode_index].duration.min(1);
        if self.histories.is_empty() {
            if gap.delays && !revisited && !gap.yields {
                return false;
            }
            // What a buyer is charged does not depend on the gap: the first that takes an arrival is the best for it.
            let first_is_best = alone && !yields && query.pays_by_machine();
            // All arrivals before the gap opens start at the same time, and the last of them is the cheapest.
            let ready = self.arrivals.partition_point(|a| a.at <= gap.open);
            let skip = if query.is_plain() { ready.saturating_sub(1) } else { 0 };
            for i in skip..self.arrivals.len() {
                if self.arrivals[i].at > last_start {
                    return false;
                }
                if self.placed[i] {
                    continue;
                }
                let fits = self.push(query, k, mode_index, &gap, i, gap.follower_change, revisited, 0);
                self.placed[i] = first_is_best && fits;
            }
            return first_is_best && self.placed[skip..].iter().all(|placed| *placed);
        }
        let compared = self.merged || k + 1 == query.job.ops.len();
        let first_is_best = compared && op.fixed.is_none() && query.pays_by_machine();
        for i in 0..self.arrivals.len() {
            if self.arrivals[i].at > last_start {
                return false;
            }
            if self.placed[i] {
                continue;
            }
            let fits = match self.own_in(self.arrivals[i].parent, machine, index) {
                None => self.push(query, k, mode_index, &gap, i, gap.follower_change, revisited, 0),
                Some(own) => {
                    let (family, delays, change) = self.own_follower(query, own, machine, index);
                    let behind = self.gap(query, op, machine, index, Some(family));
                    let step = behind.follower_change - change;
                    self.push(query, k, mode_index, &behind, i, step, revisited, u16::from(delays))
                }
            };
            self.placed[i] = first_is_best && fits;
        }
        first_is_best && self.placed.iter().all(|placed| *placed)
    }

    /// The job's own latest operation in a gap, in the chain that ends at `label`.
    fn own_in(&self, label: u32, machine: usize, gap: usize) -> Option<u32> {
        let stands_there = |&at: &u32| {
            let l = &self.labels[at as usize];
            (l.machine as usize, l.gap as usize) == (machine, gap)
        };
        self.chain(label).find(stands_there)
    }

    /// For the job's own operation in a gap: its family, whether it delays the follower, and its change to the follower's
    /// setup.
    fn own_follower(&self, query: &Query<'_>, own: u32, machine: usize, gap: usize) -> (u32, bool, Tick) {
        let op = &query.job.ops[self.chain(own).count() - 1];
        let change = self.gap(query, op, machine, gap, None).follower_change;
        (op.family as u32, self.labels[own as usize].delays, change)
    }

    /// Extends one arrival into one gap. Returns whether it fits, even if its label is pruned.
    #[allow(clippy::too_many_arguments)]
    fn push(
        &mut self,
        query: &Query<'_>,
        k: usize,
        mode_index: usize,
        gap: &Gap,
        arrival: usize,
        follower_step: Tick,
        revisited: bool,
        relieved: u16,
    ) -> bool {
        let (op, arrival) = (&query.job.ops[k], self.arrivals[arrival]);
        let mode = &op.modes[mode_index];
        let machine = &query.shop.machines[mode.machine];
        let delays = gap.delays;
        if delays && !revisited && !gap.yields {
            return false;
        }
        let mut from = arrival.at.max(gap.open).max(mode.earliest);
        if mode.duration == 0 {
            from = from.max(self.free_for_zero(query, k, mode.machine, gap.index, arrival.parent));
        }
        let (shop, usage) = (query.shop, query.lines.usage());
        let work = mode.duration;
        let rate = query.setup_rate(mode.machine);
        let cost = arrival.cost + query.mode_cost(mode) + (gap.setup + follower_step) * rate;
        if self.can_prune(query, from + work, cost) {
            return true;
        }
        if self.can_prune(query, from + gap.setup + work, cost) {
            return false;
        }
        let pending = arrival.pending + u16::from(delays) - relieved;
        let label = Label {
            end: from + gap.setup + work,
            cost,
            charge: arrival.charge + mode.charge,
            carbon: arrival.carbon
                + mode.carbon
                + (gap.setup + follower_step) * query.setup_carbon(mode.machine),
            start: 0,
            setup: gap.setup,
            machine: mode.machine as u32,
            plant: machine.plant as u32,
            gap: gap.index as u32,
            parent: arrival.parent,
            history: if self.merged { merged_history(pending) } else { arrival.history },
            pending,
            delays,
        };
        let last = k + 1 == query.job.ops.len();
        let comparable = last || (!revisited && label.history == 0);
        if comparable && !gap.yields && query.anchor.is_none() && op.fixed.is_none() {
            // If it is dominated even without a setup or a pause, so is every later gap of the machine.
            let tardiness = if last { query.tardiness(from + work) } else { 0 };
            if self.is_dominated(query, &Label { end: from + work, cost: cost + tardiness, ..label }) {
                return true;
            }
        }
        let wanted = Span::of(op, mode, gap.setup);
        let at = |start| match start >= from {
            true => usage.end_at(shop, &wanted, start).map(|end| (start, end)),
            false => None,
        };
        let latest = match (gap.yields, op.splittable) {
            (false, _) => gap.close,
            (true, false) => gap.close + gap.setup + work,
            (true, true) => Tick::MAX,
        };
        let span = match op.fixed {
            None => usage.earliest(shop, &wanted, from, latest),
            Some(fixed) => at(fixed.start),
        };
        let anchor = query.anchor.and_then(|(anchors, weight)| anchors[k].map(|anchor| (anchor, weight)));
        let Some((anchor, weight)) = anchor else {
            return self.add_label(query, k, label, span, gap, revisited);
        };
        let moved = span.filter(|s| (mode.machine, s.0) != (anchor.machine, anchor.start));
        let fits =
            self.add_label(query, k, Label { cost: label.cost + weight, ..label }, moved, gap, revisited);
        if anchor.machine == mode.machine {
            return self.add_label(query, k, label, at(anchor.start), gap, revisited) || fits;
        }
        fits
    }

    /// The earliest start in a gap for operation `k` with zero duration, after the gap's predecessor and the job's own operations.
    #[cold]
    fn free_for_zero(&self, query: &Query<'_>, k: usize, machine: usize, gap: usize, parent: u32) -> Tick {
        let ops = &query.job.ops;
        let own =
            self.steps_reversed(parent).zip(ops[..k].iter().rev()).find(|(step, _)| step.machine == machine);
        let own = own.map(|(step, op)| Occupation::of(op, Key::default(), step));
        let before = query.lines.on(machine)[..gap].last().into_iter().chain(&own);
        before.map(|o| o.free_for(query.shop, machine, ops[k].family, 0)).max().unwrap_or(0)
    }

    /// Adds a label with its start and end, and prices a right shift of the followers if it needs one.
    fn add_label(
        &mut self,
        query: &Query<'_>,
        k: usize,
        label: Label,
        span: Option<(Tick, Tick)>,
        gap: &Gap,
        revisited: bool,
    ) -> bool {
        let Some((start, end)) = span else { return false };
        let (op, machine) = (&query.job.ops[k], label.machine as usize);
        if start == gap.close {
            // A follower of zero duration comes first at a shared start, unless the order makes no difference.
            let next = &query.lines.on(machine)[gap.index];
            if next.work == 0
                && (end > start || !query.shop.interchangeable(machine, op.family, next.family as usize))
            {
                return false;
            }
        }
        let Some(shifter) = query.shifter.filter(|_| gap.yields && (label.delays || end > gap.close)) else {
            return self.push_label(query, k, label, (start, end), gap, revisited);
        };
        let cost = label.cost - gap.follower_change * query.setup_rate(machine);
        if start > gap.close || self.can_prune(query, end, cost) {
            return false;
        }
        let Some(way) = shifter.shift_right(machine, gap.index, op.family, end, |_| ()) else { return false };
        let label = Label { cost: cost + way, pending: 0, delays: false, ..label };
        self.push_label(query, k, label, (start, end), &Gap { close: Tick::MAX, ..*gap }, false)
    }

    /// Adds a label with its start and end, unless it is pruned. Returns whether it fits the gap.
    fn push_label(
        &mut self,
        query: &Query<'_>,
        k: usize,
        mut label: Label,
        (start, end): (Tick, Tick),
        gap: &Gap,
        revisited: bool,
    ) -> bool {
        if end > gap.close {
            return false;
        }
        (label.start, label.end) = (start, end);
        if let Some(prices) = &query.time_prices {
            let machine = label.machine as usize;
            let duration = query.job.ops[k].mode_on(machine).map_or(0, |mode| mode.duration);
            label.cost += prices.fen(machine, start, label.setup + duration);
        }

        let over = query.job.budget.is_some_and(|budget| label.charge + self.ahead.charge > budget);
        if over || self.can_prune(query, end, label.cost) {
            return true;
        }
        let last = k + 1 == query.job.ops.len();
        if last {
            if label.pending > 0 {
                return false;
            }
            label.cost += query.tardiness(end);
        }
        let comes_back = revisited && self.may_come_back(query, k, label.machine as usize, gap.close - end);
        if label.delays && !comes_back {
            return false;
        }
        if comes_back {
            label.history = self.history(label.history, k, label.machine as usize, gap.index);
        } else if last || label.history == 0 {
            if self.is_dominated(query, &label) {
                return true;
            }
            self.note_best(&label);
        }
        self.fresh.push(label);
        if let Some(aim) = query.aim.filter(|_| last) {
            self.cutoff = self.cutoff.min(aim.of(label.end, label.cost));
        }
        true
    }

    /// Whether a later operation of the job fits in what is left of a gap.
    fn may_come_back(&self, query: &Query<'_>, k: usize, machine: usize, left: Tick) -> bool {
        // A right shift may widen the gap.
        let later = query.job.ops[k + 1..].iter().filter_map(|op| op.mode_on(machine));
        query.shifter.is_some() || later.map(|mode| mode.duration).min().is_some_and(|least| least <= left)
    }

    /// Whether one of the best labels so far dominates this one. That holds for most labels, and saves sorting them.
    fn is_dominated(&self, query: &Query<'_>, label: &Label) -> bool {
        let (by_charge, by_carbon) = (query.by_charge(), query.by_carbon);
        // Of equals, the one that sorting would put first.
        let whole = |l: &Label| (l.end, l.cost, l.charge, l.carbon);
        self.best.iter().any(|b| {
            b.end <= label.end
                && b.cost <= label.cost
                && (!by_charge || b.charge <= label.charge)
                && (!by_carbon || b.carbon <= label.carbon)
                && whole(b) <= whole(label)
        })
    }

    fn note_best(&mut self, label: &Label) {
        if self.best.is_empty() {
            return self.best.resize(3, *label);
        }
        let keys = |l: &Label| [(l.end, l.cost), (l.cost, l.end), (l.carbon, l.cost)];
        for (at, best) in self.best.iter_mut().enumerate() {
            if keys(label)[at] < keys(best)[at] {
                *best = *label;
            }
        }
    }

    fn history(&mut self, before: u32, k: usize, machine: usize, gap: usize) -> u32 {
        let next = self.histories.len() as u32 + 1;
        *self.histories.entry((before, k as u32, machine as u32, gap as u32)).or_insert(next)
    }
}
