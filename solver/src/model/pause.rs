//! Pause rules: where an operation may be interrupted while its machine is closed.

use super::Tick;

/// The finest subdivision of a tick. With it, any time in units still fits in 64 bits.
pub(crate) const PER_TICK_MAX: u32 = 1 << 20;

/// Work that ends in equal pieces, none of which may be interrupted.
///
/// Time is counted in units of `1 / per_tick` of a tick. An occupation of `work` ticks, changeover included, begins with
/// a head of `work * per_tick - slack - count * each` units, which may pause anywhere. The pieces follow, each whole
/// inside one open window. The occupation ends with the last piece, rounded up to a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pieces {
    /// Number of pieces, at least 1.
    pub count: u32,
    /// Units that one piece takes, at least 1.
    pub each: u32,
    /// Units in a tick, 1 to 2^20.
    pub per_tick: u32,
    /// Units that were added to round the work up to whole ticks; less than `per_tick`.
    pub slack: u32,
}

impl Pieces {
    /// Units before the first piece in an occupation of `work` ticks; negative if the pieces do not fit in it.
    pub(crate) fn head(self, work: Tick) -> i128 {
        let pieces = i128::from(self.count) * i128::from(self.each);
        i128::from(work) * i128::from(self.per_tick) - i128::from(self.slack) - pieces
    }
}

/// Where an occupation may pause. Under every rule, a later start or more work never gives an earlier end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pause {
    /// Nowhere: it lies inside one open window.
    Never,
    /// At any time.
    Anywhere,
    /// Before the first piece and between pieces. It never ends earlier than with [`Pause::Anywhere`].
    Between(Pieces),
}

impl Pause {
    /// The rule for work with these two fields; pieces count only where it is splittable.
    #[inline]
    pub fn new(splittable: bool, pieces: Option<Pieces>) -> Pause {
        match (splittable, pieces) {
            (false, _) => Pause::Never,
            (true, None) => Pause::Anywhere,
            (true, Some(pieces)) => Pause::Between(pieces),
        }
    }
}

impl From<bool> for Pause {
    #[inline]
    fn from(splittable: bool) -> Pause {
        Pause::new(splittable, None)
    }
}
