//! What adaptive reserves have learned. Since format 18.

mod rules;

use crate::base::declare::tables;
use crate::base::id::MachineId;
use crate::base::window::Window;
use std::sync::Arc;

/// The key of the pool's row.
const POOL: u8 = 0;

/// Statistics of the whole pool. They are updated when something is reported, so that a forecast only reads them.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct PoolRisks {
    /// Since when outages are counted.
    pub since: i64,
    /// How many machines were lent at the last outage.
    pub machines: i64,
    /// How many outages they had.
    pub outages: i64,
    /// Their mean length, seconds.
    pub outage_s: i64,
    /// How many operations are behind the next field.
    pub samples: i64,
    /// Quantiles of actual over planned time.
    pub overruns_permille: Vec<i64>,
    /// The logarithm of the factor on the forecast's odds of a miss, millionths.
    pub correction_ppm: i64,
}

/// A machine's latest outages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outages {
    /// The machine.
    pub machine: MachineId,
    /// Oldest first.
    pub windows: Vec<Window>,
}

/// A summary for operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LearnedRisks {
    /// Actual over planned time that 2.3 % of operations exceed.
    pub tail_permille: i64,
    /// The mean time between one machine's breakdowns, seconds; 0 without any.
    pub breakdown_interval_s: i64,
    /// Their mean length, seconds.
    pub breakdown_s: i64,
    /// The factor on the forecast's odds of a miss.
    pub correction_permille: i64,
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct RiskImage;
    pub(crate) struct Tables {
        /// The pool's statistics, once anything was observed.
        pool: Table<u8, Arc<PoolRisks>> = single(POOL),
        /// The machines that had outages.
        outages: Table<MachineId, Arc<Outages>> = key(|row| row.machine.clone()),
    }
}
