//! Finding an order's rates in a plant's list.

use super::choice::Supplies;
use super::types::{PriceList, PricedSupplies, SupplyRate};
use crate::base::id::PlantId;
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::catalogue;
use crate::orders::order::Order;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;

impl State {
    /// The first rate that `find` accepts: among those that the order has booked at a plant before, then in
    /// the plant's answer, and then in today's list.
    fn rate<'a>(
        &'a self,
        order: &Order,
        plant: &PlantId,
        find: impl FnMut(&'a PriceList) -> Option<&'a SupplyRate>,
    ) -> Option<&'a SupplyRate> {
        let agreed = self.earlier_for(order).into_iter().flat_map(|earlier| &earlier.agreed);
        agreed
            .filter(|it| it.plant == *plant)
            .map(|it| &it.rates)
            .chain(self.answered_rates(order, plant))
            .chain(self.price_list(plant))
            .find_map(find)
    }

    /// The rates in the answer that an order books, unless its blank has changed.
    fn answered_rates(&self, order: &Order, plant: &PlantId) -> Option<&PriceList> {
        let answer = order.options.as_ref()?.answer.as_ref()?;
        let terms = self.offer_terms(&answer.enquiry, plant)?;

        // The first plant of a joint answer chooses the blank.
        let holds = match answer.plant == *plant {
            true => terms.mass_g == order.mass_g,
            false => {
                self.ask_answers_in_part(&answer.enquiry, plant) && self.ask_has_plant_times(order, plant)
            }
        };
        holds.then_some(&terms.rates)
    }

    /// The rates that price a whole order at one plant.
    pub(crate) fn rates_of_route(&self, order: &Order, plant: &PlantId) -> PriceList {
        let mut all = PriceList::default();
        for k in 0..order.route.len() {
            let mut used = self.used_rates(order, k, plant);
            used.outside_steps.retain(|rate| !all.outside_steps.contains(rate));

            all.materials.extend(used.materials);
            all.outside_steps.extend(used.outside_steps);
            all.delivery = used.delivery;
        }
        all
    }

    /// The material and delivery that an order wants, and a plant has no price for.
    pub fn unlisted_supplies(&self, order: &Order, plant: &PlantId) -> Supplies {
        Supplies {
            material: order.supplies.material && self.material_rate(order, plant).is_none(),
            outside_steps: false,
            delivery: order.supplies.delivery && self.delivery_rate(order, plant).is_none(),
        }
    }

    /// The rate of the same name; else the highest of the order's grade, or of its nearest group.
    pub(super) fn material_rate(&self, order: &Order, plant: &PlantId) -> Option<&SupplyRate> {
        let name = catalogue::key(&order.material);
        self.rate(order, plant, |list| {
            order.material_ids.iter().find_map(|id| {
                let alike = list.materials.iter().filter(|rate| rate.id == *id);
                alike.max_by_key(|rate| (catalogue::key(&rate.name) == name, rate.fen_per_kg))
            })
        })
    }

    /// One catalogue entry can cover processes with very different prices, such as zinc and chrome plating. So its other names
    /// match only its id, and not each other.
    fn step_rate(&self, order: &Order, name: &str, plant: &PlantId) -> Option<&SupplyRate> {
        let id = self.step_id(name);
        let (wanted, general) = (catalogue::key(name), catalogue::key(&id));
        self.rate(order, plant, |list| {
            let mut alike = list.outside_steps.iter().filter(|rate| rate.id == id);
            let named = |key: &str| alike.clone().find(|rate| catalogue::key(&rate.name) == key);
            let found = named(&wanted).or_else(|| named(&general));
            found.or_else(|| alike.next().filter(|_| wanted == general && alike.next().is_none()))
        })
    }

    /// Forms and imports join consecutive steps into one name.
    fn step_rates(&self, order: &Order, name: &str, plant: &PlantId) -> Option<Vec<&SupplyRate>> {
        match self.step_rate(order, name, plant) {
            Some(rate) => Some(vec![rate]),
            None => name
                .split(['+', ',', '＋', '，', '、'])
                .map(|part| self.step_rate(order, part, plant))
                .collect(),
        }
    }

    /// The price and the days of an outside step.
    fn step_terms(&self, order: &Order, name: &str, plant: &PlantId) -> Option<(i64, u32)> {
        let rates = self.step_rates(order, name, plant)?;
        rates
            .iter()
            .try_fold((0, 0), |(fen, days), rate| Some((fen + rate.fen(order)?, days + rate.lead_days)))
    }

    fn delivery_rate(&self, order: &Order, plant: &PlantId) -> Option<&SupplyRate> {
        self.rate(order, plant, |list| list.delivery.as_ref())
    }

    /// The rates that price the supplies of operation `k`.
    pub(super) fn used_rates(&self, order: &Order, k: usize, plant: &PlantId) -> PriceList {
        let (needed, steps) = (order.supplies_of(&[k as u32]), order.priced_steps(k).into_iter().flatten());
        PriceList {
            materials: self
                .material_rate(order, plant)
                .filter(|_| needed.material)
                .into_iter()
                .cloned()
                .collect(),
            outside_steps: steps
                .filter_map(|(name, _)| self.step_rates(order, name, plant))
                .flatten()
                .cloned()
                .collect(),
            delivery: self.delivery_rate(order, plant).filter(|_| needed.delivery).cloned(),
            revision: 0,
        }
    }

    /// What a plant's list asks for the supplies of operation `k`; None if it lacks one of them.
    pub fn listed_supplies(&self, order: &Order, k: usize, plant: &PlantId) -> Option<PricedSupplies> {
        let needed = order.supplies_of(&[k as u32]);
        let [before, after] = order.priced_steps(k).map(|step| match step {
            Some((name, wait_s)) => {
                Some(self.step_terms(order, name, plant).filter(|(_, days)| fits(*days, wait_s))?.0)
            }
            None => Some(0),
        });
        Some(PricedSupplies {
            quantity: order.quantity,
            material_fen: if needed.material { self.material_rate(order, plant)?.fen(order)? } else { 0 },
            step_before_fen: before?,
            step_after_fen: after?,
            delivery_fen: if needed.delivery { self.delivery_rate(order, plant)?.fen(order)? } else { 0 },
        })
    }

    /// The refusal when none of the `plants` that can do operation `k` lists its supplies.
    pub fn unsupplied(&self, order: &Order, k: usize, mut plants: BTreeSet<&PlantId>) -> Refusal {
        let refuse = |field: &str, message| Refusal {
            field: field.into(),
            ..Refusal::new(Reason::InvalidField, message)
        };
        if k == 0 && order.supplies.material {
            plants
                .retain(|plant| self.material_rate(order, plant).and_then(|rate| rate.fen(order)).is_some());
            if plants.is_empty() {
                let message = msg!(
                    "supplies-no-material",
                    "no plant that can do the first operation lists a price for {material}; send your own material, or ask a plant to list it",
                    material = order.material
                );
                return refuse("order.supplies.material", message);
            }
        }
        for (step, wait_s) in order.priced_steps(k).into_iter().flatten() {
            let shortest =
                plants.iter().filter_map(|plant| Some(self.step_terms(order, step, plant)?.1)).min();
            plants.retain(|plant| {
                self.step_terms(order, step, plant).is_some_and(|(_, days)| fits(days, wait_s))
            });
            let message = match shortest {
                _ if !plants.is_empty() => continue,
                Some(days) => msg!(
                    "supplies-step-too-short",
                    "the plants need at least {days} days for {step}; allow that long for it",
                    days,
                    step
                ),
                None => msg!(
                    "supplies-no-step",
                    "no suitable plant lists a price for {step}; use the name from a plant's page, or leave outside steps out of the price",
                    step
                ),
            };
            return refuse("order.supplies.outside_steps", message);
        }
        let message = msg!(
            "supplies-no-delivery",
            "no suitable plant for the last operation lists a price for delivery; leave delivery out of the price"
        );
        refuse("order.supplies.delivery", message)
    }
}

/// Whether a wait leaves a plant the time that it needs for an outside step.
fn fits(days: u32, wait_s: i64) -> bool {
    i64::from(days) * DAY_S <= wait_s
}
