//! The buyers' due dates. The generated orders are all in a rush, and want their parts in about 40 hours.

use millpool_alliance::Order;
use millpool_alliance::window::floor_tick;
use millpool_demo::alliance::DAY_S;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The share of orders that keep their rush date.
const RUSH_SHARE: f64 = 0.2;
/// The share that allow about a week. The others allow about two.
const ONE_WEEK_SHARE: f64 = 0.5;
const ONE_WEEK_S: RangeInclusive<i64> = 5 * DAY_S..=9 * DAY_S;
const TWO_WEEKS_S: RangeInclusive<i64> = 10 * DAY_S..=16 * DAY_S;

/// Gives most orders a later due date. Each keeps the delay that its buyer accepts.
pub(super) fn mix(orders: &mut [(i64, Arc<Order>)], seed: u64) {
    let mut random = StdRng::seed_from_u64(seed ^ 0x64_6174_6573);

    for (arrives_at, order) in orders {
        let Some(lead_s) = draw_lead_s(&mut random) else { continue };
        let order = Arc::make_mut(order);
        let later_s = (floor_tick(*arrives_at + lead_s) - order.due).max(0);

        order.due += later_s;
        order.deadline = order.deadline.map(|deadline| deadline + later_s);
    }
}

/// The time from an order to its due date; None for a rush order.
fn draw_lead_s(random: &mut StdRng) -> Option<i64> {
    let share: f64 = random.random();

    if share < RUSH_SHARE {
        None
    } else if share < RUSH_SHARE + ONE_WEEK_SHARE {
        Some(random.random_range(ONE_WEEK_S))
    } else {
        Some(random.random_range(TWO_WEEKS_S))
    }
}

#[cfg(test)]
mod tests {
    use super::{DAY_S, mix};
    use crate::replay::scenario::Scenario;

    #[test]
    fn a_fifth_of_the_orders_stay_in_a_rush_and_all_keep_their_patience() {
        let rush = Scenario::new(1, 60, 2, 40).unwrap().orders;
        let mut mixed = rush.clone();
        mix(&mut mixed, 1);

        let mut counts = [0; 3];
        for ((at, old), (_, new)) in rush.iter().zip(&mixed) {
            assert_eq!(new.deadline.unwrap() - new.due, old.deadline.unwrap() - old.due);
            match (new.due - at) / DAY_S {
                _ if new.due == old.due => counts[0] += 1,
                5..=9 => counts[1] += 1,
                10..=16 => counts[2] += 1,
                days => panic!("an order is due in {days} days"),
            }
        }

        for (count, percent) in counts.into_iter().zip([20, 50, 30]) {
            assert!((100 * count / mixed.len()).abs_diff(percent) <= 4, "{counts:?}");
        }
    }
}
