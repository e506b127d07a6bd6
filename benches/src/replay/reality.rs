//! What really happens to each order. It is drawn before the replay, so every policy meets the same, and none can see it.

use super::time_errors::{TimeErrors, normal};
use crate::args::Condition;
use millpool_alliance::details::Details;
use millpool_alliance::fulfilment::{MaterialSupply, OrderOptions};
use millpool_alliance::{Order, PrincipalId};
use millpool_demo::alliance::BUYERS;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::collections::BTreeMap;
use std::f64::consts::FRAC_1_SQRT_2;
use std::ops::Range;
use std::sync::Arc;

/// How much longer than stated the average biased buyer's work takes.
const BIAS: f64 = 0.15;
/// The share of a shop's orders that repeat a part.
const REPEATS: f64 = 0.5;
/// The share of its jobs that their first plant declines.
const DECLINES: f64 = 0.03;
/// The share of its orders whose material misses the planned start.
const LATE_MATERIAL: f64 = 0.05;
/// How long a buyer takes to send material that is not urgent, seconds.
const PACKING_S: Range<i64> = 0..8 * 3600;
/// How much longer than the policy allows the material travels, seconds.
const MATERIAL_DELAY_S: Range<i64> = -3 * 3600..1200;

/// What happens to one order.
pub(super) struct Fate {
    pub(super) buyer: PrincipalId,
    /// By operation: actual over stated time.
    pub(super) factors: Vec<f64>,
    /// By operation: the first job that begins with it is declined.
    pub(super) declines: Vec<bool>,
    pub(super) has_late_material: bool,
    pub(super) packing_s: i64,
    pub(super) material_delay_s: i64,
}

/// By order reference.
pub(super) type Fates = BTreeMap<String, Fate>;

/// Draws the fates of `orders`, and turns some into repeats. Half the variance of a log-normal error belongs to the part, and repeats
/// with it.
pub(super) fn draw(
    orders: &mut [(i64, Arc<Order>)],
    condition: Condition,
    times: &TimeErrors,
    seed: u64,
) -> Fates {
    let random = &mut StdRng::seed_from_u64(seed ^ 0x66_6174_6573);
    let is_shop = condition == Condition::Shop;
    let (mut fates, mut parts) = (Fates::new(), Vec::<(usize, Vec<f64>)>::new());
    let material_supply = Some(MaterialSupply::BuyerSends);
    let options = Arc::new(OrderOptions { material_supply, ..OrderOptions::default() });

    for index in 0..orders.len() {
        let (first, errors) = if is_shop && index > 0 && random.random_bool(REPEATS) {
            parts[random.random_range(0..parts.len())].clone()
        } else {
            parts.push((index, orders[index].1.route.iter().map(|_| normal(random)).collect()));
            parts[parts.len() - 1].clone()
        };
        let (model, later_s) = (&orders[first].1, orders[index].0 - orders[first].0);
        let order = Order {
            reference: orders[index].1.reference.clone(),
            due: model.due + later_s,
            deadline: model.deadline.map(|deadline| deadline + later_s),
            details: Some(Details { part: format!("part {first}"), ..Details::default() }.into()),
            // The default of the CLI and the web app.
            machines_max: millpool_alliance::order::LOTS_MAX,
            options: Some(options.clone()),
            ..Order::clone(model)
        };
        let buyer = first % BUYERS.len();
        let bias = match condition {
            Condition::Exact | Condition::Errors | Condition::StudentT | Condition::Empirical => 0.0,
            Condition::Biased => BIAS,
            Condition::Shop => 2.0 * BIAS * buyer as f64 / (BUYERS.len() - 1) as f64,
        };
        let fate = Fate {
            buyer: PrincipalId::trusted(BUYERS[buyer]),
            factors: errors
                .iter()
                .map(|error| match times {
                    TimeErrors::LogNormal { sigma } => {
                        (sigma * FRAC_1_SQRT_2 * (error + normal(random))).exp()
                    }
                    TimeErrors::HeavyTailed(_) => times.draw(random),
                })
                .map(|ratio| (1.0 + bias) * ratio)
                .collect(),
            declines: errors.iter().map(|_| is_shop && random.random_bool(DECLINES)).collect(),
            has_late_material: is_shop && random.random_bool(LATE_MATERIAL),
            packing_s: random.random_range(PACKING_S),
            material_delay_s: match condition {
                Condition::Exact => 0,
                _ => random.random_range(MATERIAL_DELAY_S),
            },
        };
        fates.insert(order.reference.clone(), fate);
        orders[index].1 = Arc::new(order);
    }
    fates
}
