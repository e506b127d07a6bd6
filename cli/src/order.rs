//! Order input: flags, a file, or a file with flags that override it.

use crate::failure::Failure;
use crate::{json, route};
use clap::Args;
use millpool_proto::v1::{Operation, Order, OrderDetails, PauseRule, Size};
use millpool_tables::values::{self, Clock, When, flag};
use serde_json::Value;
use std::path::{Path, PathBuf};

use crate::route::operation;

/// What a buyer wants made, as flags.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Order")]
pub(crate) struct OrderArgs {
    /// Read the order from a JSON or TOML file ('-' reads JSON from standard input); the flags below override it
    #[arg(long, value_name = "FILE")]
    pub(crate) order: Option<PathBuf>,
    /// Your reference, e.g. a purchase order number
    #[arg(long, value_name = "TEXT")]
    pub(crate) reference: Option<String>,
    /// Number of pieces
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    pub(crate) quantity: Option<u32>,
    /// Material, e.g. aluminium, 6061-T6, 45钢
    #[arg(long, value_name = "NAME")]
    pub(crate) material: Option<String>,
    /// Outer size of the raw workpiece, mm, e.g. 200x120x60.5, Φ50x200
    #[arg(long, value_name = "XxYxZ", value_parser = flag(values::workpiece))]
    pub(crate) size: Option<Size>,
    /// Mass of the raw workpiece, e.g. 3kg, 800g
    #[arg(long, value_name = "MASS", value_parser = flag(values::mass_g))]
    pub(crate) mass: Option<u64>,
    /// One step of the route; repeat in sequence. Give a class, then run=6m (per piece) or lot=2h (per lot), and as needed
    /// setup=20m family=F1 wait=2d pause=never|pieces|anywhere tol=20 (µm) axes=5 cert=AS9100. An outside step is a name and
    /// a wait: 'heat-treatment wait=2d'. Replaces the whole route
    #[arg(long = "op", value_name = "STEP", value_parser = operation)]
    pub(crate) operations: Vec<Operation>,
    /// When every operation may pause, for closed hours or other work: never, pieces, anywhere, or
    /// auto (between pieces only if the lot fits no open window) [default: pieces]
    #[arg(long, value_name = "RULE", value_parser = flag(values::pause_rule))]
    pub(crate) pause: Option<PauseRule>,
    /// Split the order into at most this many sub-lots if that meets the due date: 1 to 32, or auto [default: 1]
    #[arg(long, value_name = "N", value_parser = flag(route::machines_max))]
    pub(crate) machines_max: Option<u32>,
    /// Earliest start [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    pub(crate) release: Option<When>,
    /// Due date: +5d, 'fri 17:00' or 2026-11-28 (00:00). Later completion is allowed but penalised
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    pub(crate) due: Option<When>,
    /// Hard deadline; a date alone means 00:00
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    pub(crate) deadline: Option<When>,
    /// Maximum price, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
    pub(crate) budget: Option<i64>,
    /// A plant that must not see or make the order, in addition to those in the file; repeatable
    #[arg(long, value_name = "PLANT")]
    pub(crate) exclude: Vec<String>,
}

impl OrderArgs {
    /// The order.
    pub(crate) fn read(&self, clock: &Clock) -> Result<Order, Failure> {
        let mut order = match &self.order {
            Some(path) => from_file(path, clock)?,
            None => self.complete()?,
        };
        self.change(&mut order, clock)?;
        Ok(order)
    }

    /// A booked order with these flags applied, or replaced by the file. A file without `details` keeps the booked
    /// ones.
    pub(crate) fn amend(&self, mut order: Order, clock: &Clock) -> Result<Order, Failure> {
        if self.order.is_some() {
            let mut replacement = self.read(clock)?;
            // A diameter alone comes from the file's size.
            let diameter_mm = replacement.details.as_ref().map_or(0, |details| details.diameter_mm);
            if diameter_mm > 0
                && replacement.details == Some(OrderDetails { diameter_mm, ..Default::default() })
            {
                replacement.details = Some(OrderDetails { diameter_mm, ..order.details.unwrap_or_default() });
            } else {
                replacement.details = replacement.details.or(order.details);
            }
            drop_outdated_diameter(&mut replacement);
            return Ok(replacement);
        }
        self.change(&mut order, clock)?;
        // A repeated command starts from the amended order, and must send the same request.
        order.material_ids.clear();
        order.excluded_plants.sort();
        order.excluded_plants.dedup();
        Ok(order)
    }

    /// An empty order, where the flags say all that an order needs.
    fn complete(&self) -> Result<Order, Failure> {
        let missing: Vec<&str> = [
            ("--quantity", self.quantity.is_none()),
            ("--material", self.material.is_none()),
            ("--size", self.size.is_none()),
            ("--mass", self.mass.is_none()),
            ("--op", self.operations.is_empty()),
            ("--due", self.due.is_none()),
        ]
        .into_iter()
        .filter_map(|(flag, missing)| missing.then_some(flag))
        .collect();
        if missing.is_empty() {
            return Ok(Order::default());
        }
        Err(Failure::Usage(format!(
            "the order is missing {}; add these flags, or give a file with --order\n\
             For example: --quantity 20 --material aluminium --size 200x120x60 --mass 3kg \
             --op 'mill setup=20m run=6m' --due +30d",
            missing.join(", ")
        )))
    }

    fn change(&self, order: &mut Order, clock: &Clock) -> Result<(), Failure> {
        let time = |flag: &str, when: &Option<When>| -> Result<Option<i64>, Failure> {
            let resolved = when.as_ref().map(|when| when.resolve_s(clock)).transpose();
            Ok(resolved.map_err(|error| format!("{flag}: {error}"))?)
        };
        fn set<T>(to: &mut T, from: Option<T>) {
            if let Some(from) = from {
                *to = from;
            }
        }
        set(&mut order.reference, self.reference.clone());
        set(&mut order.quantity, self.quantity);
        set(&mut order.material, self.material.clone());
        set(&mut order.size, self.size.map(Some));
        drop_outdated_diameter(order);
        set(&mut order.mass_g, self.mass);
        self.change_route(order)?;
        set(&mut order.machines_max, self.machines_max);
        set(&mut order.release_s, time("--release", &self.release)?);
        set(&mut order.due_s, time("--due", &self.due)?);
        set(&mut order.deadline_s, time("--deadline", &self.deadline)?);
        set(&mut order.budget_fen, self.budget);
        order.excluded_plants.extend(values::list(&self.exclude.join(",")));
        Ok(())
    }

    fn change_route(&self, order: &mut Order) -> Result<(), String> {
        if !self.operations.is_empty() {
            (order.wait_before_s, order.outside_step_before) = (0, String::new());
            order.route = self.operations.clone();
        }
        route::fold_outside_steps(order)?;
        if let Some(rule) = self.pause {
            order.route.iter_mut().for_each(|step| step.set_pause(rule));
        }
        Ok(())
    }
}

/// Clears a diameter that belongs to an earlier size.
fn drop_outdated_diameter(order: &mut Order) {
    if let (None, Some(details)) = (values::round_stock(order), &mut order.details) {
        details.diameter_mm = 0;
    }
}

/// An order file. An operation that states only `splittable = false` never pauses.
fn from_file(path: &Path, clock: &Clock) -> Result<Order, Failure> {
    let mut value = json::file(path)?;
    let steps = value.get_mut("route").and_then(Value::as_array_mut).into_iter().flatten();
    let unsplittable = steps.filter(|step| step["splittable"] == false);
    for step in unsplittable.filter_map(Value::as_object_mut) {
        step.entry("pause").or_insert(PauseRule::Never.as_str_name().into());
    }

    let diameter_mm = value["size"].as_str().map_or(0, values::diameter_mm);
    let mut order: Order =
        json::read("Order", value, clock).map_err(|told| format!("--order {}: {told}", path.display()))?;
    if diameter_mm > 0 {
        order.details.get_or_insert_default().diameter_mm = diameter_mm;
    }
    Ok(order)
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::MachineClass;

    #[test]
    fn steps_of_a_route() {
        let step =
            operation("five-axis family=F1 setup=20m run=6m tol=20 axes=5 cert=AS9100,ISO9001 splittable");
        let expected = Operation {
            class: MachineClass::FiveAxis.into(),
            axes_min: 5,
            tolerance_um: 20,
            certificates: vec!["AS9100".to_owned(), "ISO9001".to_owned()],
            setup_family: "F1".to_owned(),
            setup_s: 1200,
            run_s_per_piece: 360,
            splittable: true,
            ..Default::default()
        };
        assert_eq!(step, Ok(expected));
        assert_eq!(operation("cmm family=F2 run=90s").unwrap().run_s_per_piece, 90);
    }

    #[test]
    fn bad_steps_say_what_is_accepted() {
        let cases = [
            ("", "five-axis family=F1"),
            ("mill run=6m pause=often", "pause 'often' is not never"),
            ("mill family=F1", "run= missing"),
            ("mill", "run= missing"),
            ("mill family=F1 run=6", "run '6' is not a number with s, m, h"),
            ("mill family=F1 run=6m setup=x", "setup 'x'"),
            ("mill family=F1 run=6m tol=fine", "tol 'fine' is not whole µm"),
            ("mill family=F1 run=6m axes=many", "axes 'many'"),
            ("mill family=F1 run=6m colour=red", "'colour=red' is not family="),
        ];
        for (text, told) in cases {
            let error = operation(text).unwrap_err();
            assert!(error.contains(told), "{text}: {error}");
        }
    }

    #[test]
    fn flags_change_the_order_of_a_file() {
        let clock = Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: jiff::tz::TimeZone::UTC };
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("order.toml");
        let text = "quantity = 20\nmaterial = 'steel'\nsize = '200x120x60'\nmass_g = '3kg'\n\
                    due_s = 2026-11-28T17:00:00Z\nexcluded_plants = ['ya-1']\n\n\
                    [[route]]\nclass = 'mill'\nsetup_family = 'F1'\nrun_s_per_piece = '6m'\n";
        std::fs::write(&path, text).unwrap();
        let exclude = vec!["bo-2".to_owned()];
        let args = OrderArgs { order: Some(path), quantity: Some(30), exclude, ..OrderArgs::default() };
        let order = args.read(&clock).unwrap();
        assert_eq!((order.quantity, order.material.as_str(), order.mass_g), (30, "steel", 3000));
        assert_eq!(order.due_s, clock.now_s() + 3 * 86_400 + 14 * 3600 + 1800);
        assert_eq!(order.route[0].run_s_per_piece, 360);
        assert_eq!(order.excluded_plants, ["ya-1", "bo-2"], "whom the file excludes stays excluded");
    }

    #[test]
    fn an_amendment_keeps_the_pause_rule_unless_it_gives_one() {
        let clock = Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: jiff::tz::TimeZone::UTC };
        let route = |step: &str| vec![operation(step).unwrap()];
        let booked = Order { route: route("mill run=6m pause=never"), ..Order::default() };

        for (args, expected) in [
            (OrderArgs { quantity: Some(30), ..OrderArgs::default() }, "mill, run 6 min, pauses never"),
            (OrderArgs { pause: Some(PauseRule::BetweenPieces), ..OrderArgs::default() }, "mill, run 6 min"),
            (
                OrderArgs { operations: route("mill run=6m splittable"), ..OrderArgs::default() },
                "mill, run 6 min, pauses anywhere",
            ),
        ] {
            assert_eq!(route::in_words(&args.amend(booked.clone(), &clock).unwrap()), expected);
        }
    }

    #[test]
    fn an_order_that_lacks_something_names_it() {
        let clock = Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: jiff::tz::TimeZone::UTC };
        let args =
            OrderArgs { quantity: Some(3), material: Some("steel".to_owned()), ..OrderArgs::default() };
        let told = args.read(&clock).unwrap_err().to_string();
        assert!(told.starts_with("the order is missing --size, --mass, --op, --due"), "{told}");
    }
}
