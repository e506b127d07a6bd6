//! Performance targets. A run that misses one exits with code 1.

use Limit::{Least, Most};
use serde::Serialize;

/// A limit on a measured value.
pub(crate) struct Target {
    label: &'static str,
    limit: Limit,
    unit: &'static str,
}

enum Limit {
    Least(f64),
    Most(f64),
}

pub(crate) const RATE_OF_PUTS: Target = Target {
    label: "booking throughput relative to etcd puts, worst case",
    limit: Least(0.6),
    unit: "times",
};
pub(crate) const P99_OF_PUTS: Target = Target {
    label: "p99 booking latency relative to an etcd put, worst case",
    limit: Most(1.0),
    unit: "times",
};
pub(crate) const BESIDE_SOLVER: Target = Target {
    label: "p99 booking latency with the solver always running, relative to without",
    limit: Most(1.5),
    unit: "times",
};
pub(crate) const ARRIVED: Target = Target {
    label: "share of the planned overload actually sent, worst round",
    limit: Least(95.0),
    unit: "%",
};
pub(crate) const GOODPUT: Target =
    Target { label: "goodput under overload, relative to the peak", limit: Least(80.0), unit: "%" };
pub(crate) const ANSWERED: Target = Target {
    label: "requests under overload that were booked, or refused with a retry delay",
    limit: Least(99.0),
    unit: "%",
};
pub(crate) const BYSTANDER: Target = Target {
    label: "another buyer's success rate under overload, no retries, worst round",
    limit: Least(99.0),
    unit: "%",
};
pub(crate) const RECOVERY: Target =
    Target { label: "time for latency to recover after the overload", limit: Most(5.0), unit: "s" };
pub(crate) const FAILOVER: Target = Target { label: "p99 leader failover time", limit: Most(1.5), unit: "s" };
pub(crate) const STATEMENT: Target = Target { label: "slowest statement", limit: Most(1.0), unit: "s" };
pub(crate) const MONTH_CLOSE: Target = Target { label: "closing a month", limit: Most(5.0), unit: "s" };
pub(crate) const BESIDE_CLOSE: Target =
    Target { label: "slowest booking while a month closes", limit: Most(500.0), unit: "ms" };
pub(crate) const LEDGER_MEMORY: Target =
    Target { label: "memory that the ledger adds to a node", limit: Most(100.0), unit: "MB" };
pub(crate) const IN_VAIN: Target = Target { label: "failed requests", limit: Most(0.0), unit: "bookings" };
pub(crate) const MEMORY: Target =
    Target { label: "memory growth per booking of the smallest node", limit: Most(0.1), unit: "KiB" };
/// A node can hold some 30 MiB more for minutes, and one such step adds up to 45 MiB to a fitted line.
pub(crate) const NODE_GROWTH: Target =
    Target { label: "largest memory growth of any node", limit: Most(45.0), unit: "MiB" };
pub(crate) const CHANGES: Target =
    Target { label: "p99 latency from a machine state change to the leader", limit: Most(1.0), unit: "s" };
pub(crate) const CORES: Target =
    Target { label: "total CPU use of the coordinators", limit: Most(1.0), unit: "cores" };
pub(crate) const LIST: Target =
    Target { label: "planning and booking a list, slowest row order", limit: Most(30.0), unit: "s" };
pub(crate) const LIST_GROWTH: Target =
    Target { label: "time of a list relative to a tenth of it", limit: Most(12.0), unit: "times" };
pub(crate) const LIST_SPREAD: Target =
    Target { label: "difference in orders on time between row orders", limit: Most(0.0), unit: "orders" };
pub(crate) const OWN_PLAN: Target = Target { label: "planning own orders", limit: Most(30.0), unit: "s" };
pub(crate) const OWN_PLAN_GROWTH: Target =
    Target { label: "time of own orders relative to a tenth of them", limit: Most(12.0), unit: "times" };
pub(crate) const OWN_REPORT_GROWTH: Target = Target {
    label: "time of a report relative to one among a tenth of the own steps",
    limit: Most(2.0),
    unit: "times",
};
pub(crate) const OWN_REIMPORT: Target =
    Target { label: "preview of a second import", limit: Most(10.0), unit: "s" };
pub(crate) const OWN_REIMPORT_MEMORY: Target =
    Target { label: "peak memory of that preview", limit: Most(300.0), unit: "MB" };
pub(crate) const OWN_DELIVERY_DATE: Target =
    Target { label: "slowest delivery date", limit: Most(1000.0), unit: "ms" };
pub(crate) const OWN_QUOTE: Target =
    Target { label: "p99 quote time among own operations", limit: Most(50.0), unit: "ms" };
pub(crate) const RUSH: Target =
    Target { label: "p99 latency of a rush order", limit: Most(500.0), unit: "ms" };
pub(crate) const LATE_ORDER: Target =
    Target { label: "p99 latency of an order that cannot be on time", limit: Most(500.0), unit: "ms" };
pub(crate) const LIVE_COST: Target =
    Target { label: "live plan cost above the offline search's", limit: Most(3.0), unit: "%" };
pub(crate) const LISTS: Target =
    Target { label: "p99 latency from a machine failure to the dispatch lists", limit: Most(1.0), unit: "s" };
pub(crate) const PROMISES_KEPT: Target = Target { label: "promises kept", limit: Least(98.0), unit: "%" };
pub(crate) const RUSH_PROMISES_KEPT: Target = Target { limit: Least(95.0), ..PROMISES_KEPT };
pub(crate) const CONFIDENCE_ERROR: Target = Target {
    label: "difference between promises kept and the stated confidence",
    limit: Most(1.5),
    unit: "points",
};
pub(crate) const KEPT_WITHOUT_GUESSES: Target =
    Target { label: "promises kept with only Start and Finish", limit: Least(94.0), unit: "%" };
pub(crate) const LONG_ROUTES_KEPT: Target =
    Target { label: "promises kept on routes of three or more steps", limit: Least(93.0), unit: "%" };
pub(crate) const OWN_ORDERS_LOST: Target =
    Target { label: "own orders on time, below the plant without a pool", limit: Most(1.5), unit: "points" };
pub(crate) const RUSH_OWN_ORDERS_LOST: Target = Target { limit: Most(2.0), ..OWN_ORDERS_LOST };
pub(crate) const MONEY_SAVED: Target =
    Target { label: "money paid, below first come", limit: Least(5.0), unit: "%" };
pub(crate) const CHANGED_PLANT: Target =
    Target { label: "operations that changed plant", limit: Most(8.0), unit: "%" };
pub(crate) const RUSH_CHANGED_PLANT: Target = Target { limit: Most(12.0), ..CHANGED_PLANT };
pub(crate) const MOVES: Target = Target { label: "moves of each operation", limit: Most(3.0), unit: "moves" };
pub(crate) const OVERTIME_QUOTE: Target = Target {
    label: "median quote of eight operations with overtime on offer",
    limit: Most(10.0),
    unit: "ms",
};

/// A measured value compared with its target.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Outcome {
    what: &'static str,
    figure: f64,
    unit: &'static str,
    target: f64,
    pub(crate) is_reached: bool,
}

impl Target {
    /// Compares a value with the target. NaN misses it.
    pub(crate) fn check(&self, figure: f64) -> Outcome {
        let (target, is_reached) = match self.limit {
            Least(least) => (least, figure >= least),
            Most(most) => (most, figure <= most),
        };
        Outcome { what: self.label, figure, unit: self.unit, target, is_reached }
    }
}

impl std::fmt::Display for Outcome {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { what, figure, unit, target, is_reached } = self;
        let outcome = if *is_reached { "reached" } else { "MISSED " };
        write!(f, "{outcome}  {what}: {figure:.2} {unit} (target: {target})")
    }
}

#[cfg(test)]
mod tests {
    use super::{GOODPUT, RECOVERY};

    #[test]
    fn a_target_is_reached_at_its_limit_and_missed_beyond_it_or_without_a_figure() {
        for (target, reached, missed) in [(GOODPUT, 80.0, 79.9), (RECOVERY, 5.0, 5.1)] {
            assert!(target.check(reached).is_reached);
            assert!(!target.check(missed).is_reached && !target.check(f64::NAN).is_reached);
        }
        let said = "MISSED   goodput under overload, relative to the peak: 47.00 % (target: 80)";
        assert_eq!(GOODPUT.check(47.0).to_string(), said);
        let json = serde_json::json!({
            "what": "goodput under overload, relative to the peak", "figure": 47.0, "unit": "%", "target": 80.0, "is_reached": false,
        });
        assert_eq!(serde_json::to_value(GOODPUT.check(47.0)).unwrap(), json);
    }
}
