//! The flags that say what catching up may use.

use crate::commands::own::keyed;
use clap::{ArgGroup, Args};
use millpool_messages::Message;
use millpool_proto::v1::{OwnCatchUpOptions, OwnPurchase, Size};
use millpool_tables::text::fold;
use millpool_tables::values::{self, flag};

const KEYS: &str = "size=, mass=, material=, delivery=, from-step= or classes=";

#[derive(Args, Debug, Default)]
#[command(next_help_heading = "Overtime and purchases")]
#[command(group(ArgGroup::new("buying").args(["buy", "buy_late"]).multiple(true)))]
pub(super) struct OptionArgs {
    /// The most overtime after a machine's last shift of a day, from 0h to 8h [default: 3h]
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s))]
    evening: Option<u32>,
    /// Machines may also work a shift on weekends and holidays
    #[arg(long)]
    days_off: bool,
    /// What an hour of overtime on one machine costs you; it only ranks the choices [default: 60]
    #[arg(long, value_name = "CNY", value_parser = flag(rate_fen))]
    overtime_rate: Option<u32>,
    /// Only these machines may work overtime [default: all]
    #[arg(long, value_name = "NAME,...")]
    machines: Vec<String>,
    /// An order that may be bought from the pool; repeatable. After its reference, give as needed size=Φ40x120
    /// mass=1.2kg material=steel delivery=1d from-step=2 classes=lathe,mill
    #[arg(long, value_name = "ORDER")]
    buy: Vec<String>,
    /// Any late order may be bought
    #[arg(long, requires_all = ["size", "mass"])]
    buy_late: bool,
    /// Outer size of the raw workpiece, mm, unless --buy gives one
    #[arg(long, value_name = "XxYxZ", requires = "buying", value_parser = flag(values::workpiece))]
    size: Option<Size>,
    /// Mass of the raw workpiece, unless --buy gives one
    #[arg(long, requires = "buying", value_parser = flag(values::mass_g))]
    mass: Option<u64>,
    /// Material of the orders of --buy, and of late orders that have none
    #[arg(long, value_name = "NAME", requires = "buying")]
    material: Option<String>,
    /// Time from completion until bought parts are at your plant [default: 0s]
    #[arg(long, value_name = "DURATION", requires = "buying", value_parser = flag(values::duration_s))]
    delivery: Option<u32>,
}

impl OptionArgs {
    pub(super) fn read(&self, plant_id: String) -> Result<OwnCatchUpOptions, String> {
        let defaults = OwnPurchase {
            size: self.size,
            mass_g: self.mass.unwrap_or(0),
            material: self.material.clone().unwrap_or_default(),
            delivery_s: self.delivery.unwrap_or(0),
            ..Default::default()
        };
        let named = |text: &String| purchase(text, &defaults).map_err(|why| format!("--buy '{text}': {why}"));

        Ok(OwnCatchUpOptions {
            plant_id,
            evening_s: self.evening,
            uses_days_off: self.days_off,
            overtime_fen_per_hour: self.overtime_rate,
            machines: values::list(&self.machines.join(",")),
            purchases: self.buy.iter().map(named).collect::<Result<_, _>>()?,
            any_late_order: self.buy_late.then_some(defaults),
        })
    }
}

fn rate_fen(text: &str) -> Result<u32, Message> {
    u32::try_from(values::money_fen(text)?).map_err(|_| Message::verbatim("an hourly cost in CNY, e.g. 60"))
}

fn purchase(text: &str, defaults: &OwnPurchase) -> Result<OwnPurchase, String> {
    let (reference, settings) = keyed::split(text);
    if reference.is_empty() {
        return Err("begin with the order's reference".to_owned());
    }

    let mut purchase = OwnPurchase { reference, ..defaults.clone() };
    settings.iter().try_for_each(|setting| set(&mut purchase, setting))?;

    if purchase.size.is_none() || purchase.mass_g == 0 {
        return Err("a quote needs the raw workpiece; add size= and mass=, or --size and --mass".to_owned());
    }
    Ok(purchase)
}

fn set(purchase: &mut OwnPurchase, setting: &str) -> Result<(), String> {
    let (key, value) = setting.split_once('=').unwrap_or((setting, ""));
    let bad = |accepted: Message| format!("{key} '{value}' is not {accepted}");

    match fold(key).as_str() {
        "size" => purchase.size = Some(values::workpiece(value).map_err(bad)?),
        "mass" => purchase.mass_g = values::mass_g(value).map_err(bad)?,
        "material" => purchase.material = value.to_owned(),
        "delivery" => purchase.delivery_s = values::duration_s(value).map_err(bad)?,
        "from-step" => purchase.from_step = step_index(value).map_err(bad)?,
        // A class may be empty or repeat, because its position is its step.
        "classes" => {
            purchase.class_names = value.split([',', '，']).map(|name| name.trim().to_owned()).collect()
        }
        _ => return Err(format!("'{setting}' is not {KEYS}")),
    }
    Ok(())
}

fn step_index(text: &str) -> Result<u32, Message> {
    let index = values::count(text).ok().and_then(|number| number.checked_sub(1));
    index.ok_or_else(|| Message::verbatim("a step's number, from 1"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn buying(text: &str) -> Result<OwnCatchUpOptions, String> {
        let buy = vec![text.to_owned()];
        OptionArgs { buy, mass: Some(500), delivery: Some(60), ..Default::default() }.read("hall".into())
    }

    #[test]
    fn a_purchase_overrides_the_shared_flags() {
        let options = buying("WO 17 size=10x20x30 delivery=1h from-step=2 classes=,mill,mill").unwrap();

        let expected = OwnPurchase {
            reference: "WO 17".into(),
            from_step: 1,
            size: values::workpiece("10x20x30").ok(),
            mass_g: 500,
            class_names: ["", "mill", "mill"].map(String::from).into(),
            delivery_s: 3600,
            ..Default::default()
        };
        assert_eq!(options.purchases, [expected]);
        assert_eq!(options.any_late_order, None);
    }

    #[test]
    fn a_mistake_in_a_purchase_is_named() {
        for (text, named) in [
            ("size=1x1x1", "the order's reference"),
            ("A", "add size="),
            ("A from-step=0", "from-step '0'"),
            ("A colour=red", "'colour=red' is not size="),
        ] {
            assert!(buying(text).unwrap_err().contains(named), "{text}");
        }
    }
}
