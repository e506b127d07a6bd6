//! The result of an estimate, its range and its calibration.

use crate::Warning;
use crate::vector::rounded;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A family of controls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Dialect {
    /// Fanuc, Haas and compatible controls.
    #[default]
    Iso,
    /// Sinumerik.
    Siemens,
    /// Any other; a warning names it.
    Unsupported,
    /// GSK, whose threads and taps differ from Fanuc's.
    Gsk,
    /// Huazhong (HNC), which has its own turning cycles.
    Huazhong,
    /// LinuxCNC, Mach and Grbl, which dwell in seconds. It is never guessed.
    LinuxCnc,
    /// Heidenhain's conversational format.
    Heidenhain,
}

impl Dialect {
    pub(super) fn is_chinese(self) -> bool {
        matches!(self, Dialect::Gsk | Dialect::Huazhong)
    }

    /// Whether the blocks have Fanuc's syntax.
    pub(super) fn is_iso(self) -> bool {
        !matches!(self, Dialect::Siemens | Dialect::Heidenhain)
    }
}

/// The kind of machine that a program is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MachineKind {
    /// A mill or machining centre.
    Mill,
    /// A lathe, on which X is a diameter.
    Lathe,
}

/// A tool as the program calls it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Tool {
    /// By number, without a lathe's offset digits.
    Number(u32),
    /// By name.
    Name(String),
}

impl fmt::Display for Tool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Tool::Number(number) => write!(f, "T{number}"),
            Tool::Name(name) => f.write_str(name),
        }
    }
}

/// The parts of an uncalibrated cycle time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct Times {
    /// Length over programmed feed, or the time that the rotary axes need if that is longer.
    pub feed_s: f64,
    /// Programmed dwells.
    pub dwell_s: f64,
    /// What feed moves lose to acceleration, corners and short blocks.
    pub acceleration_s: f64,
    /// Rapid moves.
    pub rapid_s: f64,
    /// Tool changes.
    pub tool_change_s: f64,
    /// Starting, stopping and reversing the spindle.
    pub spindle_s: f64,
}

impl Times {
    pub(super) fn total_s(&self) -> f64 {
        self.full_range()[1]
    }

    /// The low end, the estimate and the high end. Only the time that depends on the machine is uncertain.
    pub(super) fn full_range(&self) -> [f64; 3] {
        let programmed = self.feed_s + self.dwell_s;
        let assumed = self.acceleration_s + self.rapid_s + self.tool_change_s + self.spindle_s;
        [programmed + 0.3 * assumed, programmed + assumed, 1.05 * programmed + 2.0 * assumed]
    }

    /// The full range with its ends cut off.
    pub(super) fn range(&self) -> [f64; 3] {
        /// Each end stays within this factor of the estimate, so the high end is less than 1.5 times the low one.
        const SPREAD_MAX: f64 = 1.22;

        let [low, cycle, high] = self.full_range();
        [low.max(cycle / SPREAD_MAX), cycle, high.min(cycle * SPREAD_MAX)].map(rounded)
    }

    pub(super) fn rounded(mut self) -> Self {
        let Times { feed_s, dwell_s, acceleration_s, rapid_s, tool_change_s, spindle_s } = &mut self;
        for part in [feed_s, dwell_s, acceleration_s, rapid_s, tool_change_s, spindle_s] {
            *part = rounded(*part);
        }
        self
    }
}

/// What one run of a program takes, without loading and setup.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Estimate {
    /// How the program was read.
    pub dialect: Dialect,
    /// The kind of machine.
    pub machine: MachineKind,
    /// The length of all feed moves, without cutter compensation and the repeated strokes of G84.
    pub feed_length_mm: f64,
    /// The likeliest cycle time.
    pub cycle_s: f64,
    /// The low end of its range.
    pub cycle_low_s: f64,
    /// The high end of its range, which is the time to quote.
    pub cycle_high_s: f64,
    /// The parts of the cycle time.
    pub times: Times,
    /// The tools, in order of first use.
    pub tools: Vec<Tool>,
    /// The number of tool changes.
    pub tool_changes: u32,
    /// The axes that a machine needs; a lower bound if the estimate is incomplete, and 0 for an unsupported dialect.
    pub axes: u32,
    /// The extent of the feed moves along X, Y and Z. A lathe's X is radial.
    pub travel_mm: [f64; 3],
    /// That extent suggests a wrong unit.
    pub travel_implausible: bool,
    /// The number of blocks that were run.
    pub blocks: u64,
    /// The other files that it calls.
    pub subprograms: Vec<String>,
    /// Something could not be followed or is implausible, so the figures may be wrong.
    pub incomplete: bool,
    /// What was skipped or assumed.
    pub warnings: Vec<Warning>,
    /// The low end, the estimate and the high end before calibration.
    #[serde(skip)]
    pub(super) uncalibrated_s: [f64; 3],
}

impl Estimate {
    /// Scales the cycle time and its range by a [`calibration`] factor.
    pub fn calibrate(&mut self, factor: f64) {
        [self.cycle_low_s, self.cycle_s, self.cycle_high_s] =
            self.uncalibrated_s.map(|time| rounded(time * factor));
    }
}

/// The median of measured over estimated time, from pairs of an estimate and its measurement in seconds.
pub fn calibration(runs: impl IntoIterator<Item = (f64, f64)>) -> Option<f64> {
    let ratios = runs.into_iter().map(|(estimated, measured)| measured / estimated);
    let mut ratios: Vec<f64> = ratios.filter(|ratio| ratio.is_finite() && *ratio > 0.0).collect();
    ratios.sort_by(f64::total_cmp);
    Some(ratios.get(ratios.len() / 2)?.midpoint(ratios[(ratios.len() - 1) / 2]))
}
