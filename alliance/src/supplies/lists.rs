//! Storing price lists, and checking an order's choice of supplies.

use super::types::{PlantPrices, PriceList, SupplyRate};
use crate::base::features::Feature;
use crate::base::id::PlantId;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::capacity::catalogue;
use crate::capacity::lending::mismatch;
use crate::command::{Caller, Reply};
use crate::orders::options::Handover;
use crate::orders::order::Order;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// Most materials, and most outside steps, of one list.
const RATES_MAX: i64 = 200;
const UNIT_MAX_FEN: i64 = 10_000_000;
const MINIMUM_MAX_FEN: i64 = 100_000_000;
const LEAD_MAX_DAYS: i64 = 90;

fn check_rate(field: &str, rate: &SupplyRate, least_fen_per_kg: i64, most_days: i64) -> Result<(), Refusal> {
    within(format_args!("{field}.fen_per_kg"), rate.fen_per_kg, least_fen_per_kg, UNIT_MAX_FEN)?;
    within(format_args!("{field}.fen_per_piece"), rate.fen_per_piece, 0, UNIT_MAX_FEN)?;
    within(format_args!("{field}.minimum_fen"), rate.minimum_fen, 0, MINIMUM_MAX_FEN)?;
    within(format_args!("{field}.lead_days"), rate.lead_days.into(), 0, most_days)
}

/// Checks named rates, and sets their ids.
fn resolve(
    field: &str,
    rates: &mut [SupplyRate],
    least_fen_per_kg: i64,
    id_of: impl Fn(&str) -> String,
) -> Result<(), Refusal> {
    within(format_args!("{field} (count)"), rates.len() as i64, 0, RATES_MAX)?;
    for index in 0..rates.len() {
        let (field, name) = (format!("{field}[{index}]"), rates[index].name.trim().to_owned());
        text(format_args!("{field}.name"), &name, 1, 40)?;
        check_rate(&field, &rates[index], least_fen_per_kg, LEAD_MAX_DAYS)?;
        let id = id_of(&name);
        if let Some(other) =
            rates[..index].iter().find(|other| catalogue::key(&other.name) == catalogue::key(&name))
        {
            let accepted = msg!(
                "accepted-rate-once",
                "a name that the list has once; this one means the same as {other}",
                other = other.name
            );
            return Err(Refusal::of_field(Reason::InvalidField, &format!("{field}.name"), name, accepted));
        }
        (rates[index].name, rates[index].id) = (name, id);
    }
    Ok(())
}

impl State {
    /// A plant's price list, if it has stored one.
    pub fn price_list(&self, plant: &PlantId) -> Option<&PriceList> {
        self.supplies.lists.get(plant).map(|prices| &prices.list)
    }

    pub(crate) fn put_prices(&mut self, caller: &Caller, prices: &PlantPrices) -> Result<Reply, Refusal> {
        self.require(Feature::Supplies, "a price list")?;
        let list = self.checked_prices(caller, prices)?;
        self.store_prices(prices.plant.clone(), PriceList { revision: self.revision, ..list });
        // Work without a place may have a plant now.
        (self.changes.plan, self.plan_revision) = (true, self.revision);
        Ok(Reply::Stored)
    }

    fn store_prices(&mut self, plant: PlantId, list: PriceList) {
        self.supplies.lists.put(plant.clone(), Arc::new(PlantPrices { plant, list }));
    }

    /// A new list with its ids, if the caller may store it.
    pub(crate) fn checked_prices(&self, caller: &Caller, prices: &PlantPrices) -> Result<PriceList, Refusal> {
        self.owns_plant(caller, &prices.plant, "plant_id", &prices.plant)?;
        let revision = self.price_list(&prices.plant).map_or(0, |old| old.revision);
        if prices.list.revision != revision {
            return Err(mismatch("price list", revision, prices.list.revision));
        }

        self.checked_rates("price_list", prices.list.clone(), 1)
    }

    /// Valid rates with their ids.
    pub(crate) fn checked_rates(
        &self,
        field: &str,
        mut list: PriceList,
        least_fen_per_kg: i64,
    ) -> Result<PriceList, Refusal> {
        resolve(&format!("{field}.materials"), &mut list.materials, least_fen_per_kg, |name| {
            self.material_id(name)
        })?;
        resolve(&format!("{field}.outside_steps"), &mut list.outside_steps, 0, |name| self.step_id(name))?;
        if let Some(delivery) = &mut list.delivery {
            text(format_args!("{field}.delivery.name"), &delivery.name, 0, 40)?;
            check_rate(&format!("{field}.delivery"), delivery, 0, 0)?;
            delivery.id.clear();
        }
        Ok(list)
    }

    /// Gives the lists the ids of a new catalogue.
    pub(crate) fn resolve_price_lists(&mut self) {
        for old in self.supplies.lists.values().cloned().collect::<Vec<_>>() {
            let mut list = old.list.clone();
            list.materials.iter_mut().for_each(|rate| rate.id = self.material_id(&rate.name));
            list.outside_steps.iter_mut().for_each(|rate| rate.id = self.step_id(&rate.name));
            self.store_prices(old.plant.clone(), list);
        }
    }

    fn material_id(&self, name: &str) -> String {
        self.material_ids(name).into_iter().next().unwrap_or_default()
    }

    pub(super) fn step_id(&self, name: &str) -> String {
        self.catalogue().outside_steps.find(name).map_or_else(|| catalogue::key(name), |item| item.id.clone())
    }

    /// Refuses supplies that the policy or the order's other options rule out.
    pub(crate) fn check_supplies(&self, order: &Order) -> Result<(), Refusal> {
        let (chosen, options) = (order.supplies, order.options.as_deref());
        let (field, accepted) = match () {
            () if !chosen.any() => return Ok(()),
            () if !self.has_fair_policy() => (
                "order.supplies",
                msg!("accepted-no-supplies", "none, until the operator turns on fair outcomes"),
            ),
            () if chosen.material && options.is_some_and(|options| options.material_supply.is_some()) => (
                "order.supplies.material",
                msg!("accepted-one-material-source", "either the plant's material or your own, not both"),
            ),
            () if chosen.delivery
                && options.and_then(|options| options.handover) != Some(Handover::Deliver) =>
            {
                (
                    "order.supplies.delivery",
                    msg!(
                        "accepted-delivery-handover",
                        "priced delivery only for parts that are delivered, not collected"
                    ),
                )
            }
            () => return Ok(()),
        };
        Err(Refusal::of_field(Reason::InvalidField, field, true, accepted))
    }
}
