//! Shadow prices of machine time by class and day, from the bound's multipliers.

use std::collections::BTreeMap;
use std::fmt::{Display, Formatter, Result};

use crate::format::{DAY, Money};
use crate::model::{Fen, Instance, Tick};

/// Days per row of the printed table.
const DAYS_PER_ROW: usize = 7;

/// The longest horizon that is priced: a century.
const DAYS_MAX: usize = 36_525;

/// The marginal value of an hour of machine time, by machine class and day.
///
/// Each price is the mean of the Lagrangian multipliers of machine time over a class's open hours on a day. One more hour
/// would save about that much, and one less would cost as much. A class with spare hours has a price of 0. The prices are
/// rough until the bound has converged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Prices {
    /// The prices by class, sorted by name. Empty for a flexible job shop, or if the time ran out.
    pub classes: Vec<ClassPrices>,
}

/// The prices of one class of machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClassPrices {
    /// The name of the machine class.
    pub class: String,
    /// By day: fen, or units of the objective, per hour. `None` if no machine of the class is open.
    pub hourly: Vec<Option<Fen>>,
}

impl Prices {
    /// Averages `offers`, each a machine, a time, a number of open ticks and their price per tick.
    pub(crate) fn new(instance: &Instance, offers: impl Iterator<Item = (usize, Tick, f64, f64)>) -> Prices {
        let day = |tick: Tick| (tick * instance.tick_seconds / DAY) as usize;
        let days = day((instance.horizon - 1).max(0)) + 1;
        if days > DAYS_MAX {
            return Prices::default();
        }
        let mut sums: BTreeMap<&str, Vec<(f64, f64)>> = BTreeMap::new();
        for (machine, tick, ticks, price) in offers.filter(|offer| offer.2 > 0.0) {
            let class = instance.shop.machines[machine].class.as_str();
            let sum = &mut sums.entry(class).or_insert_with(|| vec![(0.0, 0.0); days])[day(tick)];
            *sum = (sum.0 + ticks, sum.1 + ticks * price);
        }
        let hour = 3600.0 / instance.tick_seconds as f64;
        let hourly =
            |&(ticks, worth): &(f64, f64)| (ticks > 0.0).then(|| (worth / ticks * hour).round() as Fen);
        let of_class = |(class, sums): (&str, Vec<(f64, f64)>)| ClassPrices {
            class: class.to_owned(),
            hourly: sums.iter().map(hourly).collect(),
        };
        Prices { classes: sums.into_iter().map(of_class).collect() }
    }

    /// The prices of the selected classes.
    pub fn of(&self, class: impl Fn(&str) -> bool) -> Prices {
        Prices { classes: self.classes.iter().filter(|c| class(&c.class)).cloned().collect() }
    }
}

/// A table for each week, with a row per class and a column per day.
impl Display for Prices {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let width = self.classes.iter().map(|c| c.class.len()).max().unwrap_or(0).max("day".len());
        let days = self.classes.iter().map(|c| c.hourly.len()).max().unwrap_or(0);
        for first in (0..days).step_by(DAYS_PER_ROW) {
            let row = first..(first + DAYS_PER_ROW).min(days);
            write!(f, "{:width$}", "day")?;
            row.clone().try_for_each(|day| write!(f, " {:>10}", day + 1))?;
            writeln!(f)?;
            for ClassPrices { class, hourly } in &self.classes {
                write!(f, "{class:width$}")?;
                for day in row.clone() {
                    let cell =
                        hourly.get(day).copied().flatten().map_or("-".into(), |fen| Money(fen).number());
                    write!(f, " {cell:>10}")?;
                }
                writeln!(f)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_week_stands_in_a_row() {
        let hourly = (0..9).map(|day| (day != 1).then_some(12_345 * day)).collect();
        let prices = Prices { classes: vec![ClassPrices { class: "mill".into(), hourly }] };
        assert_eq!(
            prices.to_string(),
            "day           1          2          3          4          5          6          7\n\
             mill       0.00          -     246.90     370.35     493.80     617.25     740.70\n\
             day           8          9\n\
             mill     864.15     987.60\n"
        );
        assert_eq!(prices.of(|class| class == "lathe").to_string(), "");
    }
}
