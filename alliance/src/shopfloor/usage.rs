//! Machine time tracking.
//!
//! Each machine has an [`UsageTracker`] of its time up to the last that was heard of it. What is heard next closes a stretch,
//! in which nothing changed: its seconds are counted by what the machine was reported to do, whether work of the alliance
//! was in hand, and whether it was lent; and they are cut where shifts and days begin. So every second is counted once, and
//! what is heard late, but in order, counts where it belongs. What nobody knows is counted as unknown, never as idle.
//!
//! What was in hand is often told later than what the machine did. So the last stretches are remembered, and where such word
//! comes they are counted again (`usage/hands.rs`).

mod rules;

mod hands;
mod own_time;

pub(crate) use own_time::OwnTime;

use crate::base::id::{BookingId, MachineId};
use crate::base::window::Window;
use crate::capacity::registry::Policy;
use crate::schedule::line::MachineState;
use crate::shopfloor::totals::{DAY_S, Grain, Spent, UsageTotals};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Of more pieces than so many times what was ordered nobody is believed.
pub(crate) const PIECES_TIMES_MAX: i64 = 100;
/// What is told of work in hand changes what was counted so long before at most, seconds: a day's work, written up on the next.
pub const LATE_MAX_S: i64 = 2 * DAY_S;
/// Most stretches of a machine that are remembered for that; above it the oldest go first.
pub const STRETCHES_MAX: usize = 1024;
/// Tallies of a machine that one event forgets at most; the next one goes on.
pub(crate) const FORGOTTEN_MAX: usize = 16;

/// Which tally: a machine's, of the shift or day that begins then.
pub type TallyKey = (MachineId, Grain, i64);

/// A shift or a day of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Counted {
    /// Its end, seconds since the Unix epoch.
    pub end: i64,
    /// What the machine did.
    pub tally: UsageTotals,
}

/// An operation: its booking, and its index in the route.
type Operation = (BookingId, u32);

/// A while in which a machine did one thing, up to the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Stretch {
    /// When it begins, seconds since the Unix epoch.
    pub since: i64,
    /// What the machine was reported to do.
    pub state: MachineState,
    /// The operation in hand.
    pub in_hand: Option<Operation>,
}

/// How far a machine's time is counted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UsageTracker {
    /// The machine.
    pub machine: MachineId,
    /// Since when its time is counted, seconds since the Unix epoch.
    pub since: i64,
    /// Up to when, seconds since the Unix epoch.
    pub until: i64,
    /// The operation in hand since.
    pub in_hand: Option<Operation>,
    /// When it was and is lent, from the first of `lately` on, or before: to the second, sorted, disjoint.
    pub lent: Arc<[Window]>,
    /// What was counted last, without a gap up to `until`, by time. Format 14 does not remember it.
    pub lately: Arc<[Stretch]>,
    /// Up to when its own work is counted, seconds since the Unix epoch. Since format 21.
    pub own_until: i64,
}

impl UsageTracker {
    /// Since when it is known to the second what the machine did.
    pub(super) fn remembers_from(&self) -> i64 {
        self.lately.first().map_or(self.until, |first| first.since)
    }

    /// What is remembered, by time, each stretch with its end, seconds since the Unix epoch.
    pub fn stretches(&self) -> impl Iterator<Item = (Stretch, i64)> {
        let ends = self.lately.iter().skip(1).map(|next| next.since).chain([self.until]);
        self.lately.iter().copied().zip(ends)
    }

    /// What is remembered once the machine has been in this state up to `until`.
    fn remembering(&self, state: MachineState, until: i64) -> Arc<[Stretch]> {
        if until == self.until {
            return self.lately.clone();
        }
        let next = Stretch { since: self.until, state, in_hand: self.in_hand };
        // Own work is counted later, around the pool work that is remembered then.
        let awaits_own_time = self.own_until > until - 2 * LATE_MAX_S;
        let from = (until - LATE_MAX_S).min(if awaits_own_time { self.own_until } else { until });
        let is_late = |(_, end): &(Stretch, i64)| *end <= from;
        let known = self.stretches().skip_while(is_late).map(|(stretch, _)| stretch);
        remembered(known.chain([next]).collect())
    }

    /// The seconds of a stretch that ends at `until`, by shift or day; of these only what is still known.
    fn cut(&self, policy: &Policy, grain: Grain, stretch: Stretch, until: i64) -> BTreeMap<i64, Counted> {
        let Stretch { since, state, in_hand } = stretch;
        let in_hand = in_hand.is_some();
        let mut at = since.max(until - grain.keep_s());
        let mut stretches = BTreeMap::new();
        while at < until {
            let (start, end) = policy.span(grain, at);
            let to = end.min(until);
            let lent_s = between(&self.lent, at, to).map(|window| window.length()).sum();
            let seconds = [(true, lent_s), (false, to - at - lent_s)];
            let seconds = seconds.map(|(lent, seconds)| (Spent { state, in_hand, lent }, seconds));
            stretches.insert(start, Counted { end, tally: UsageTotals::of_seconds(seconds) });
            at = to;
        }
        stretches
    }
}

/// Stretches by time as they are remembered: such as go on as one, and no more than there is room for.
fn remembered(mut lately: Vec<Stretch>) -> Arc<[Stretch]> {
    lately.dedup_by(|next, last| (next.state, next.in_hand) == (last.state, last.in_hand));
    lately.drain(..lately.len().saturating_sub(STRETCHES_MAX));
    lately.into()
}

/// The part of sorted windows from `from` up to `until`.
fn between(windows: &[Window], from: i64, until: i64) -> impl Iterator<Item = Window> {
    let cut = move |w: &Window| Window::new(w.start.max(from), w.end.min(until));
    windows.iter().map(cut).filter(|w| w.start < w.end)
}

/// Sorted windows, those that touch as one: what was lent until now and is lent from now on has no seam.
pub(super) fn joined(windows: impl Iterator<Item = Window>) -> Vec<Window> {
    let mut all: Vec<Window> = Vec::new();
    for window in windows {
        match all.last_mut() {
            Some(last) if window.start <= last.end => last.end = last.end.max(window.end),
            _ => all.push(window),
        }
    }
    all
}
