//! The marks: what is to be reached, in one table. A run that misses one of its own ends with exit code 1.

use Limit::{Least, Most};
use serde::Serialize;

/// What is measured, the limit that its figure is to keep, and its unit.
pub(crate) struct Mark(&'static str, Limit, &'static str);

enum Limit {
    Least(f64),
    Most(f64),
}

pub(crate) const RATE_OF_PUTS: Mark =
    Mark("bookings a second, of etcd's puts, at worst", Least(1.0), "times");
pub(crate) const P99_OF_PUTS: Mark = Mark("p99 of a booking, of a put's, at worst", Most(1.0), "times");
pub(crate) const BESIDE_SOLVER: Mark =
    Mark("p99 of a booking while the solver never rests, of p99 without it", Most(1.5), "times");
pub(crate) const BESIDE_SNAPSHOTS: Mark =
    Mark("p99 of a booking beside one snapshot after the other, of p99 without", Most(2.0), "times");
pub(crate) const ARRIVED: Mark =
    Mark("what this machine could send of the overload that was due, at worst", Least(95.0), "%");
pub(crate) const GOODPUT: Mark = Mark("bookings made under overload, of the peak", Least(80.0), "%");
pub(crate) const ANSWERED: Mark =
    Mark("what arrived under overload and was booked, or refused with a delay", Least(99.0), "%");
pub(crate) const BYSTANDER: Mark =
    Mark("bookings that another buyer asked for meanwhile, once each, and got, at worst", Least(99.0), "%");
pub(crate) const RECOVERY: Mark =
    Mark("from the last arrival until a lone client is as fast as before", Most(5.0), "s");
pub(crate) const FAILOVER: Mark = Mark("without a booking, in 99 of 100 deaths of a leader", Most(1.5), "s");
pub(crate) const ONE_START: Mark = Mark("one node killed and started, until it is level", Most(10.0), "s");
pub(crate) const ALL_START: Mark = Mark("all three killed and started, until a booking", Most(10.0), "s");
pub(crate) const IN_VAIN: Mark = Mark("asked for and not made", Most(0.0), "bookings");
pub(crate) const MEMORY: Mark = Mark("memory that each booking leaves behind on a node", Most(0.1), "KiB");
pub(crate) const CHANGES: Mark =
    Mark("from a machine's change to the leader's view, in 99 of 100", Most(1.0), "s");
pub(crate) const CORES: Mark = Mark("kept busy by all coordinators", Most(1.0), "cores");
pub(crate) const RUSH: Mark = Mark("p99 of a rush order", Most(500.0), "ms");
pub(crate) const LISTS: Mark = Mark("from a failure to the plants' lists, in 99 of 100", Most(3.0), "s");

/// A figure beside its mark.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Held {
    what: &'static str,
    figure: f64,
    unit: &'static str,
    mark: f64,
    pub(crate) is_reached: bool,
}

impl Mark {
    /// Holds a figure against it. One that is no number misses it.
    pub(crate) fn hold(&self, figure: f64) -> Held {
        let (mark, is_reached) = match self.1 {
            Least(least) => (least, figure >= least),
            Most(most) => (most, figure <= most),
        };
        Held { what: self.0, figure, unit: self.2, mark, is_reached }
    }
}

impl std::fmt::Display for Held {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { what, figure, unit, mark, is_reached } = self;
        let outcome = if *is_reached { "reached" } else { "MISSED " };
        write!(f, "{outcome}  {what}: {figure:.2} {unit} (mark: {mark})")
    }
}

#[cfg(test)]
mod tests {
    use super::{GOODPUT, RECOVERY};

    #[test]
    fn a_mark_is_reached_at_its_limit_and_missed_beyond_it_or_without_a_figure() {
        for (mark, reached, missed) in [(GOODPUT, 80.0, 79.9), (RECOVERY, 5.0, 5.1)] {
            assert!(mark.hold(reached).is_reached);
            assert!(!mark.hold(missed).is_reached && !mark.hold(f64::NAN).is_reached);
        }
        let said = "MISSED   bookings made under overload, of the peak: 47.00 % (mark: 80)";
        assert_eq!(GOODPUT.hold(47.0).to_string(), said);
    }
}
