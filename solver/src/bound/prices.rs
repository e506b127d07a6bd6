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
    use std::time::Duration;

    use super::*;
    use crate::format::read_instance;
    use crate::runtime::Options;
    use crate::solve::solve;

    /// Twenty one-hour jobs compete for a machine with ten hours, and rejecting the n-th costs n x 1000 fen. Another class
    /// is open all day for one hour of work.
    #[test]
    fn an_hour_is_worth_what_the_next_job_would_save() {
        let job = |id: usize, machine: usize, out: i64| {
            format!(
                r#"{{"id": "J{id}", "release": 0, "due": 1440, "deadline": null, "tardiness_weight": 0,
                    "rejection_cost": {out}, "ops": [{{"family": 0, "splittable": false, "modes":
                    [{{"machine": {machine}, "duration": 60, "cost": 0}}], "fixed": null}}]}}"#
            )
        };
        let jobs: Vec<String> =
            (1..=20).map(|n| job(n, 0, 1000 * n as i64)).chain([job(21, 1, 5000)]).collect();
        let machine = |id: &str, class: &str, open: &str| {
            format!(
                r#"{{"id": "{id}", "class": "{class}", "plant": 0, "open": {open}, "setup_cost_per_tick": 0,
                    "initial_family": 0}}"#
            )
        };
        let text = format!(
            r#"{{"format": "alliance-instance/1", "name": "prices", "tick_seconds": 60, "horizon": 2880,
                "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0]],
                "machines": [{}, {}], "jobs": [{}]}}"#,
            machine("M1", "mill", "[[0, 600]]"),
            machine("M2", "lathe", "[[0, 1440], [1500, 2880]]"),
            jobs.join(", ")
        );
        let instance = read_instance("prices", &text).unwrap();
        for threads in [1, 2] {
            let time_limit = Duration::from_secs(3600);
            let options = Options { iterations: Some(100_000), time_limit, threads, ..Options::default() };
            let solution = solve(&instance, &options, |_| ()).unwrap();
            assert_eq!(solution.cost, 55_000);
            let [lathe, mill] = &solution.prices.classes[..] else { panic!("{:?}", solution.prices) };
            assert_eq!((lathe.class.as_str(), mill.class.as_str()), ("lathe", "mill"));
            assert_eq!(lathe.hourly, [Some(0), Some(0)]);
            let [Some(scarce), None] = mill.hourly[..] else { panic!("{mill:?}") };
            // Any price between the tenth and the eleventh job's rejection cost is optimal. The ascent comes within 20 % of
            // that range.
            assert!((8_000..=13_200).contains(&scarce), "threads {threads}: {scarce} fen an hour");
        }
    }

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
