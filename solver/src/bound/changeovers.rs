//! A machine's changeovers as the relaxation sees them. No entry is longer than the real one.

use std::collections::BTreeSet;

use crate::model::{Fen, Shop, TICK_MAX, Tick};

/// Families beyond this number share a group, within which changeovers are free.
pub(super) const GROUPS_MAX: usize = 16;

/// A set of groups, one bit each.
pub(super) type Groups = u16;

#[derive(Clone, Debug)]
pub(super) struct Changeovers {
    /// Sorted; `None` is a machine that has not been set up.
    families: Vec<Option<usize>>,
    pub(super) groups: usize,
    pub(super) initial: usize,
    pub(super) rate: Fen,
    /// By group after, then by group before.
    ticks: Vec<Tick>,
    /// By group: the shortest changeover into it after an operation that is not on the machine's path.
    after_hidden: Vec<Tick>,
    /// The longest real changeover.
    pub(super) longest: Tick,
}

impl Changeovers {
    /// `used` has the families of all operations that may run on the machine. Those in `hidden` may also run without
    /// appearing on its path, and change it over on the way.
    pub(super) fn new(
        shop: &Shop,
        m: usize,
        used: &BTreeSet<usize>,
        hidden: &BTreeSet<usize>,
    ) -> Changeovers {
        let machine = &shop.machines[m];
        let families: BTreeSet<_> = used.iter().map(|&f| Some(f)).chain([machine.initial_family]).collect();
        let groups = families.len().min(GROUPS_MAX);
        let mut new = Changeovers {
            families: families.iter().copied().collect(),
            groups,
            initial: 0,
            rate: machine.setup_cost_per_tick,
            ticks: vec![TICK_MAX; groups * groups],
            after_hidden: vec![Tick::MAX; groups],
            longest: 0,
        };
        new.initial = new.group(machine.initial_family);
        for &after in used {
            let g = new.group(Some(after));
            for (i, &before) in families.iter().enumerate() {
                let ticks = shop.setups[machine.setup].ticks(before, after);
                let entry = &mut new.ticks[g * groups + i % groups];
                *entry = ticks.min(*entry);
                new.longest = new.longest.max(ticks);
            }
        }
        let hidden: BTreeSet<usize> = hidden.iter().map(|&f| new.group(Some(f))).collect();
        for via in hidden {
            for g in 0..groups {
                new.after_hidden[g] = new.after_hidden[g].min(new.ticks(via, g));
                for f in 0..groups {
                    new.ticks[g * groups + f] = new.ticks(f, g).min(new.ticks(f, via) + new.ticks(via, g));
                }
            }
        }
        new
    }

    pub(super) fn group(&self, family: Option<usize>) -> usize {
        self.families.partition_point(|&f| f < family) % self.groups
    }

    pub(super) fn ticks(&self, before: usize, after: usize) -> Tick {
        self.ticks[after * self.groups + before]
    }

    /// The least time that an operation of group `after` spends on its own changeover when it follows `before` on the path.
    pub(super) fn own_ticks(&self, before: usize, after: usize) -> Tick {
        self.ticks(before, after).min(self.after_hidden[after])
    }

    /// The groups after which that time is at most `ticks`.
    pub(super) fn within(&self, ticks: Tick, after: usize) -> Groups {
        (0..self.groups).map(|f| Groups::from(self.own_ticks(f, after) <= ticks) << f).sum()
    }
}

/// The members of a set of groups.
pub(super) fn members(mut groups: Groups) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let first = groups.trailing_zeros() as usize;
        groups &= groups.checked_sub(1)?;
        Some(first)
    })
}
