//! The objective: a weighted sum of measures.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::Malformed;

/// The weight of each measure. The solver minimises the weighted sum.
///
/// The move penalty is not part of the instance; see [`crate::Options::stability`]. When weights are parsed, omitted ones
/// are 0, except that `rejection` is 1. Otherwise the best plan would reject every job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default = "Objective::none", deny_unknown_fields)]
pub struct Objective {
    /// Weight per fen of processing, setups and transport.
    pub cost: i64,
    /// Weight per fen of tardiness cost.
    pub tardiness: i64,
    /// Weight per fen of rejection cost.
    pub rejection: i64,
    /// Weight per tick until the last scheduled job ends.
    pub makespan: i64,
    /// Weight per tick of setup.
    pub setup: i64,
    /// Weight per late job.
    pub late: i64,
    /// Weight per gram of CO2e.
    pub carbon: i64,
}

impl Objective {
    /// The plan's cost in fen. This is the default.
    pub const COST: Objective =
        Objective { cost: 1, tardiness: 1, rejection: 1, makespan: 0, setup: 0, late: 0, carbon: 0 };
    /// The tick at which the last operation ends: the classical flexible job shop.
    pub const MAKESPAN: Objective = Objective { cost: 0, tardiness: 0, makespan: 1, ..Objective::COST };
    /// No weight is above this.
    pub(crate) const WEIGHT_MAX: i64 = 1 << 20;

    /// The objective that counts only rejections.
    fn none() -> Objective {
        Objective { cost: 0, tardiness: 0, ..Objective::COST }
    }

    /// Whether only the makespan and rejections count.
    pub fn is_makespan(&self) -> bool {
        self.makespan > 0 && Objective { makespan: 1, rejection: 1, ..*self } == Objective::MAKESPAN
    }

    /// The weights with their names, in the order of [`crate::Priced::measures`].
    pub fn weights(&self) -> [(&'static str, i64); 7] {
        [
            ("cost", self.cost),
            ("tardiness", self.tardiness),
            ("rejection", self.rejection),
            ("makespan", self.makespan),
            ("setup", self.setup),
            ("late", self.late),
            ("carbon", self.carbon),
        ]
    }

    pub(crate) fn check(&self) -> Result<(), Malformed> {
        let most = Objective::WEIGHT_MAX;
        match self.weights().into_iter().find(|(_, weight)| !(0..=most).contains(weight)) {
            Some((name, weight)) => {
                let reason = format!("the weight is {weight}, expected 0 to {most}");
                Err(Malformed::new(format!("objective.{name}"), reason))
            }
            None => Ok(()),
        }
    }
}

impl Default for Objective {
    fn default() -> Objective {
        Objective::COST
    }
}

impl fmt::Display for Objective {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let terms = self.weights().into_iter().filter(|w| w.1 != 0);
        let terms: Vec<String> = terms.map(|(name, weight)| format!("{name}={weight}")).collect();
        f.write_str(&terms.join(","))
    }
}

/// Reads `makespan=10,late=500`.
impl FromStr for Objective {
    type Err = String;

    fn from_str(text: &str) -> Result<Objective, String> {
        let (mut read, most) = (Objective::none(), Objective::WEIGHT_MAX);
        let names = read.weights().map(|(name, _)| name).join(", ");
        let accepted = format!("NAME=WEIGHT, with a NAME of {names} and a WEIGHT from 0 to {most}");
        for part in text.split(',') {
            let wrong = || format!("\"{part}\" is not a weight; expected {accepted}");
            let (name, weight) = part.split_once('=').ok_or_else(wrong)?;
            let slot = match name.trim() {
                "cost" => &mut read.cost,
                "tardiness" => &mut read.tardiness,
                "rejection" => &mut read.rejection,
                "makespan" => &mut read.makespan,
                "setup" => &mut read.setup,
                "late" => &mut read.late,
                "carbon" => &mut read.carbon,
                _ => return Err(wrong()),
            };
            let weight: Option<i64> = weight.trim().parse().ok();
            *slot = weight.filter(|w| (0..=most).contains(w)).ok_or_else(wrong)?;
        }
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weights_read_back_and_what_is_no_weight_is_told() {
        for text in
            ["cost=1,tardiness=1,rejection=1", "rejection=1,makespan=10,late=500", "rejection=2,carbon=3"]
        {
            assert_eq!(text.parse::<Objective>().unwrap().to_string(), text);
        }
        assert_eq!("makespan=1".parse(), Ok(Objective::MAKESPAN));
        for wrong in ["", "cost", "cost=-1", "cost=1048577", "price=1", "cost=1;late=2"] {
            let terms = wrong.parse::<Objective>().unwrap_err();
            assert!(terms.contains("is not a weight; expected NAME=WEIGHT, with a NAME of cost,"), "{terms}");
        }
    }
}
