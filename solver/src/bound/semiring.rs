//! The two ways in which the dynamic programs combine alternatives: the maximum, and its smooth approximation.

use std::sync::LazyLock;

/// A profit in fixed point. Costs are negative.
pub(super) type Score = i64;

/// The score of an infeasible path. Three of them can be added without overflow.
pub(super) const INFEASIBLE: Score = -(1 << 61);
/// Limit of a single term, so that no feasible path comes near [`INFEASIBLE`]. Capping a cost only lowers the bound.
const TERM_MAX: f64 = (1u64 << 41) as f64;
/// Score units per temperature in [`Smooth`].
pub(super) const NAT: Score = 1 << 16;
/// Score units per fen in [`Exact`].
pub(super) const PER_FEN: Score = 16;

pub(super) fn is_feasible(score: Score) -> bool {
    score > INFEASIBLE / 2
}

pub(super) trait Semiring: Copy {
    /// Score units per fen.
    fn scale(self) -> f64;
    /// The score of the union of two sets of paths.
    fn join(self, a: Score, b: Score) -> Score;
    /// The score of `all` without `part`, which must not score more than the remainder.
    fn without(self, all: Score, part: Score) -> Score;

    #[inline]
    fn score(self, fen: f64) -> Score {
        (fen * self.scale()).clamp(-TERM_MAX, TERM_MAX) as Score
    }
}

/// The maximum, in exact integer arithmetic. Only this proves a bound.
#[derive(Clone, Copy)]
pub(super) struct Exact;

impl Semiring for Exact {
    fn scale(self) -> f64 {
        PER_FEN as f64
    }

    #[inline]
    fn join(self, a: Score, b: Score) -> Score {
        a.max(b)
    }

    #[inline]
    fn without(self, all: Score, _: Score) -> Score {
        all
    }
}

const TABLE: usize = 3072;
const TABLE_SHIFT: u32 = 8;

/// `ln(1 + e^-d)` and `-ln(1 - e^-d)` for `d` up to 12.
static TABLES: LazyLock<[[u16; TABLE]; 2]> = LazyLock::new(|| {
    let ratio = |i: usize| (-(i as f64 + 0.5) * f64::from(1 << TABLE_SHIFT) / NAT as f64).exp();
    let units = |nats: f64| (nats * NAT as f64).round() as u16;
    [
        std::array::from_fn(|i| units(ratio(i).ln_1p())),
        std::array::from_fn(|i| units(-(-ratio(i).min(0.5)).ln_1p())),
    ]
});

/// Log-sum-exp at a temperature, by table lookup. It gives every path a probability.
#[derive(Clone, Copy)]
pub(super) struct Smooth {
    scale: f64,
    tables: &'static [[u16; TABLE]; 2],
}

impl Smooth {
    pub(super) fn at(temperature: f64) -> Smooth {
        Smooth { scale: NAT as f64 / temperature, tables: &TABLES }
    }

    #[inline]
    fn lookup(self, table: usize, a: Score, b: Score) -> Score {
        self.tables[table][((a.abs_diff(b) >> TABLE_SHIFT) as usize).min(TABLE - 1)].into()
    }
}

impl Semiring for Smooth {
    fn scale(self) -> f64 {
        self.scale
    }

    #[inline]
    fn join(self, a: Score, b: Score) -> Score {
        a.max(b).wrapping_add(self.lookup(0, a, b))
    }

    #[inline]
    fn without(self, all: Score, part: Score) -> Score {
        all.wrapping_sub(self.lookup(1, all, part))
    }
}
