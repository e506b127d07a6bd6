//! Pareto dominance among placements by cost, charge and carbon.

use crate::model::Fen;

/// A Pareto filter for candidates that arrive in order of time.
#[derive(Debug, Default)]
pub(crate) struct Front {
    /// The cost, charge and carbon of the non-dominated candidates, sorted by cost.
    kept: Vec<(Fen, Fen, i64)>,
}

impl Front {
    pub(crate) fn clear(&mut self) {
        self.kept.clear();
    }

    /// Adds a candidate unless an earlier one dominates it, and returns whether it was added. Charge and carbon count only
    /// if their flags are set. The test is linear if both count, and otherwise logarithmic.
    pub(crate) fn admits(
        &mut self,
        cost: Fen,
        (by_charge, charge): (bool, Fen),
        (by_carbon, carbon): (bool, i64),
    ) -> bool {
        if !by_charge && !by_carbon {
            let cheaper = self.kept.first().is_none_or(|k| cost < k.0);
            if cheaper {
                self.kept.clear();
                self.kept.push((cost, 0, 0));
            }
            return cheaper;
        }
        let both = by_charge && by_carbon;
        let charge = if by_charge { charge } else { 0 };
        let carbon = if by_carbon { carbon } else { 0 };
        let at = self.kept.partition_point(|k| k.0 <= cost);
        let as_good = |k: &(Fen, Fen, i64)| k.1 <= charge && k.2 <= carbon;
        // With one measure besides cost, the most expensive of the cheaper entries is the best in that measure.
        let dominated = match both {
            true => self.kept[..at].iter().any(as_good),
            false => at.checked_sub(1).is_some_and(|i| as_good(&self.kept[i])),
        };
        if !dominated {
            let worse = |k: &&(Fen, Fen, i64)| charge <= k.1 && carbon <= k.2;
            let first =
                at - self.kept[..at].iter().rev().take_while(|k| k.0 == cost).take_while(worse).count();
            let beats = if both { 0 } else { self.kept[at..].iter().take_while(worse).count() };
            self.kept.splice(first..at + beats, [(cost, charge, carbon)]);
        }
        !dominated
    }
}
