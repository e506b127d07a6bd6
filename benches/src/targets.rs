//! Performance targets. A run that misses one exits with code 1.

use Limit::{Least, Most};
use serde::Serialize;

/// A limit on a measured value.
pub(crate) struct Target {
    /// The printed name.
    label: &'static str,
    /// The name in `--json` output, which scripts match on.
    json_name: &'static str,
    limit: Limit,
    unit: &'static str,
}

enum Limit {
    Least(f64),
    Most(f64),
}

pub(crate) const RATE_OF_PUTS: Target = Target {
    label: "booking throughput relative to etcd puts, worst case",
    json_name: "bookings a second, of etcd's puts, at worst",
    limit: Least(0.6),
    unit: "times",
};
pub(crate) const P99_OF_PUTS: Target = Target {
    label: "p99 booking latency relative to an etcd put, worst case",
    json_name: "p99 of a booking, of a put's, at worst",
    limit: Most(1.0),
    unit: "times",
};
pub(crate) const BESIDE_SOLVER: Target = Target {
    label: "p99 booking latency with the solver always running, relative to without",
    json_name: "p99 of a booking while the solver never rests, of p99 without it",
    limit: Most(1.5),
    unit: "times",
};
pub(crate) const BESIDE_SNAPSHOTS: Target = Target {
    label: "p99 booking latency during continuous snapshots, relative to without",
    json_name: "p99 of a booking beside one snapshot after the other, of p99 without",
    limit: Most(2.0),
    unit: "times",
};
pub(crate) const ARRIVED: Target = Target {
    label: "share of the planned overload actually sent, worst round",
    json_name: "what this machine could send of the overload that was due, at worst",
    limit: Least(95.0),
    unit: "%",
};
pub(crate) const GOODPUT: Target = Target {
    label: "goodput under overload, relative to the peak",
    json_name: "bookings made under overload, of the peak",
    limit: Least(80.0),
    unit: "%",
};
pub(crate) const ANSWERED: Target = Target {
    label: "requests under overload that were booked, or refused with a retry delay",
    json_name: "what arrived under overload and was booked, or refused with a delay",
    limit: Least(99.0),
    unit: "%",
};
pub(crate) const BYSTANDER: Target = Target {
    label: "another buyer's success rate under overload, no retries, worst round",
    json_name: "bookings that another buyer asked for meanwhile, once each, and got, at worst",
    limit: Least(99.0),
    unit: "%",
};
pub(crate) const RECOVERY: Target = Target {
    label: "time for latency to recover after the overload",
    json_name: "from the last arrival until a lone client is as fast as before",
    limit: Most(5.0),
    unit: "s",
};
pub(crate) const FAILOVER: Target = Target {
    label: "p99 leader failover time",
    json_name: "without a booking, in 99 of 100 deaths of a leader",
    limit: Most(1.5),
    unit: "s",
};
pub(crate) const ONE_START: Target = Target {
    label: "time for one restarted node to catch up",
    json_name: "one node killed and started, until it is level",
    limit: Most(10.0),
    unit: "s",
};
pub(crate) const FEED_LATENCY: Target = Target {
    label: "p99 from a booking's request to its event",
    json_name: "p99 from a booking's request to its event",
    limit: Most(1000.0),
    unit: "ms",
};
pub(crate) const FEED_MEMORY: Target = Target {
    label: "memory that the feeds add to all nodes",
    json_name: "memory that the feeds add to all nodes",
    limit: Most(100.0),
    unit: "MB",
};
pub(crate) const TODO_LIST: Target = Target {
    label: "p99 latency of a to-do page, slowest role",
    json_name: "p99 of a to-do page",
    limit: Most(100.0),
    unit: "ms",
};
pub(crate) const STATEMENT: Target =
    Target { label: "slowest statement", json_name: "slowest statement", limit: Most(1.0), unit: "s" };
pub(crate) const MONTH_CLOSE: Target =
    Target { label: "closing a month", json_name: "closing a month", limit: Most(5.0), unit: "s" };
pub(crate) const BESIDE_CLOSE: Target = Target {
    label: "slowest booking while a month closes",
    json_name: "slowest booking while a month closes",
    limit: Most(500.0),
    unit: "ms",
};
pub(crate) const LEDGER_MEMORY: Target = Target {
    label: "memory that the ledger adds to a node",
    json_name: "memory that the ledger adds to a node",
    limit: Most(100.0),
    unit: "MB",
};
pub(crate) const ALL_START: Target = Target {
    label: "time from restarting all three nodes to the first booking",
    json_name: "all three killed and started, until a booking",
    limit: Most(10.0),
    unit: "s",
};
pub(crate) const IN_VAIN: Target = Target {
    label: "failed requests",
    json_name: "asked for and not made",
    limit: Most(0.0),
    unit: "bookings",
};
pub(crate) const MEMORY: Target = Target {
    label: "memory growth per booking of the smallest node",
    json_name: "memory that each booking leaves behind on a node",
    limit: Most(0.1),
    unit: "KiB",
};
/// A node can hold some 30 MiB more for minutes, and one such step adds up to 45 MiB to a fitted line.
pub(crate) const NODE_GROWTH: Target = Target {
    label: "largest memory growth of any node",
    json_name: "largest memory growth of any node",
    limit: Most(45.0),
    unit: "MiB",
};
pub(crate) const CHANGES: Target = Target {
    label: "p99 latency from a machine state change to the leader",
    json_name: "from a machine's change to the leader's view, in 99 of 100",
    limit: Most(1.0),
    unit: "s",
};
pub(crate) const CORES: Target = Target {
    label: "total CPU use of the coordinators",
    json_name: "kept busy by all coordinators",
    limit: Most(1.0),
    unit: "cores",
};
pub(crate) const LIST: Target = Target {
    label: "planning and booking a list, slowest row order",
    json_name: "planning and booking a list, slowest row order",
    limit: Most(30.0),
    unit: "s",
};
pub(crate) const LIST_GROWTH: Target = Target {
    label: "time of a list relative to a tenth of it",
    json_name: "time of a list relative to a tenth of it",
    limit: Most(12.0),
    unit: "times",
};
pub(crate) const LIST_SPREAD: Target = Target {
    label: "difference in orders on time between row orders",
    json_name: "difference in orders on time between row orders",
    limit: Most(0.0),
    unit: "orders",
};
pub(crate) const OWN_PLAN: Target =
    Target { label: "planning own orders", json_name: "planning own orders", limit: Most(30.0), unit: "s" };
pub(crate) const OWN_PLAN_GROWTH: Target = Target {
    label: "time of own orders relative to a tenth of them",
    json_name: "time of own orders relative to a tenth of them",
    limit: Most(12.0),
    unit: "times",
};
pub(crate) const OWN_REPORT_GROWTH: Target = Target {
    label: "time of a report relative to one among a tenth of the own steps",
    json_name: "time of a report relative to one among a tenth of the own steps",
    limit: Most(2.0),
    unit: "times",
};
pub(crate) const OWN_REIMPORT: Target = Target {
    label: "preview of a second import",
    json_name: "preview of a second import",
    limit: Most(10.0),
    unit: "s",
};
pub(crate) const OWN_REIMPORT_MEMORY: Target = Target {
    label: "peak memory of that preview",
    json_name: "peak memory of that preview",
    limit: Most(300.0),
    unit: "MB",
};
pub(crate) const OWN_DELIVERY_DATE: Target = Target {
    label: "slowest delivery date",
    json_name: "slowest delivery date",
    limit: Most(1000.0),
    unit: "ms",
};
pub(crate) const OWN_QUOTE: Target = Target {
    label: "p99 quote time among own operations",
    json_name: "p99 quote time among own operations",
    limit: Most(50.0),
    unit: "ms",
};
pub(crate) const LONG_LIST: Target = Target {
    label: "slowest refusal of a long list",
    json_name: "slowest refusal of a long list",
    limit: Most(1.0),
    unit: "s",
};
pub(crate) const DRAWING_TIME: Target = Target {
    label: "time to acknowledge a drawing, relative to the baseline",
    json_name: "time to acknowledge a drawing, relative to the baseline",
    limit: Most(2.0),
    unit: "times",
};
pub(crate) const DRAWING_MEMORY: Target = Target {
    label: "extra peak memory of a node during uploads",
    json_name: "extra peak memory of a node during uploads",
    limit: Most(64.0),
    unit: "MB",
};
pub(crate) const BESIDE_DRAWING: Target = Target {
    label: "slowest booking during uploads",
    json_name: "slowest booking during uploads",
    limit: Most(500.0),
    unit: "ms",
};
pub(crate) const BASKET: Target = Target {
    label: "pricing ten parts at four quantities, slowest basket",
    json_name: "slowest basket",
    limit: Most(2.0),
    unit: "s",
};
pub(crate) const RUSH: Target = Target {
    label: "p99 latency of a rush order",
    json_name: "p99 of a rush order",
    limit: Most(500.0),
    unit: "ms",
};
pub(crate) const LATE_ORDER: Target = Target {
    label: "p99 latency of an order that cannot be on time",
    json_name: "p99 of a late order",
    limit: Most(500.0),
    unit: "ms",
};
pub(crate) const AVOIDABLY_LATE: Target = Target {
    label: "late quotes that were on time when asked otherwise",
    json_name: "avoidably late quotes",
    limit: Most(1.0),
    unit: "%",
};
pub(crate) const LIVE_COST: Target = Target {
    label: "live plan cost above the offline search's",
    json_name: "live plan cost above the offline search's",
    limit: Most(3.0),
    unit: "%",
};
pub(crate) const LISTS: Target = Target {
    label: "p99 latency from a machine failure to the dispatch lists",
    json_name: "from a failure to the plants' lists, in 99 of 100",
    limit: Most(1.0),
    unit: "s",
};
pub(crate) const PROMISES_KEPT: Target =
    Target { label: "promises kept", json_name: "promises kept", limit: Least(98.0), unit: "%" };
pub(crate) const RUSH_PROMISES_KEPT: Target = Target { limit: Least(95.0), ..PROMISES_KEPT };
pub(crate) const CONFIDENCE_ERROR: Target = Target {
    label: "difference between promises kept and the stated confidence",
    json_name: "difference between promises kept and the stated confidence",
    limit: Most(1.5),
    unit: "points",
};
pub(crate) const KEPT_WITHOUT_GUESSES: Target = Target {
    label: "promises kept with only Start and Finish",
    json_name: "promises kept with only Start and Finish",
    limit: Least(94.0),
    unit: "%",
};
pub(crate) const LONG_ROUTES_KEPT: Target = Target {
    label: "promises kept on routes of three or more steps",
    json_name: "promises kept on routes of three or more steps",
    limit: Least(93.0),
    unit: "%",
};
pub(crate) const OWN_ORDERS_LOST: Target = Target {
    label: "own orders on time, below the plant without a pool",
    json_name: "own orders on time, below the plant without a pool",
    limit: Most(1.5),
    unit: "points",
};
pub(crate) const RUSH_OWN_ORDERS_LOST: Target = Target { limit: Most(2.0), ..OWN_ORDERS_LOST };
pub(crate) const MONEY_SAVED: Target = Target {
    label: "money paid, below first come",
    json_name: "money paid, below first come",
    limit: Least(5.0),
    unit: "%",
};
pub(crate) const CHANGED_PLANT: Target = Target {
    label: "operations that changed plant",
    json_name: "operations that changed plant",
    limit: Most(8.0),
    unit: "%",
};
pub(crate) const RUSH_CHANGED_PLANT: Target = Target { limit: Most(12.0), ..CHANGED_PLANT };
pub(crate) const MOVES: Target = Target {
    label: "moves of each operation",
    json_name: "moves of each operation",
    limit: Most(3.0),
    unit: "moves",
};
pub(crate) const OVERTIME_QUOTE: Target = Target {
    label: "median quote of eight operations with overtime on offer",
    json_name: "median quote of eight operations with overtime on offer",
    limit: Most(10.0),
    unit: "ms",
};

/// A measured value compared with its target.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Outcome {
    #[serde(skip)]
    label: &'static str,
    what: &'static str,
    figure: f64,
    unit: &'static str,
    #[serde(rename = "mark")]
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
        Outcome { label: self.label, what: self.json_name, figure, unit: self.unit, target, is_reached }
    }
}

impl std::fmt::Display for Outcome {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { label, figure, unit, target, is_reached, .. } = self;
        let outcome = if *is_reached { "reached" } else { "MISSED " };
        write!(f, "{outcome}  {label}: {figure:.2} {unit} (target: {target})")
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
            "what": "bookings made under overload, of the peak", "figure": 47.0, "unit": "%", "mark": 80.0, "is_reached": false,
        });
        assert_eq!(serde_json::to_value(GOODPUT.check(47.0)).unwrap(), json);
    }
}
