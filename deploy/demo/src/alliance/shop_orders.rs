//! The orders for the machine shops: mostly turning and milling, with the mixed due dates of the
//! main benchmark (`benches/src/replay/due_dates.rs`).

use super::orders::{finish, tolerance_um};
use super::{Alliance, BUYERS, DAY_S, FAMILIES, Intent, MATERIALS, Wish, happens, pick};
use millpool_proto::v1::MachineClass::{self, Cmm, FiveAxis, Grinder, Lathe, Mill};
use millpool_proto::v1::{Objective, Operation, Order, PauseRule, Size};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

const HOUR_S: i64 = 3600;
/// Weights, and routes. Each class gets about its share of the shops' hours.
const ROUTES: [(u32, &[MachineClass]); 8] = [
    (24, &[Lathe]),
    (22, &[Mill]),
    (22, &[Lathe, Mill]),
    (14, &[FiveAxis]),
    (8, &[Lathe, Grinder]),
    (4, &[Mill, Grinder]),
    (3, &[Mill, Cmm]),
    (5, &[FiveAxis, Cmm]),
];
/// Weights, and the hours from the material to the due date.
const LEAD_HOURS: [(u32, (i64, i64)); 3] = [(20, (32, 48)), (50, (5 * 24, 9 * 24)), (30, (10 * 24, 16 * 24))];
/// An order that allows no more than this is in a rush.
const RUSH_S: i64 = 2 * DAY_S;
/// The delay that a buyer accepts.
const PATIENCE_S: i64 = 3 * DAY_S;
/// Weights, and how buyers book. Most name no objective, as in the benchmark.
const INTENTS: [(u32, Intent); 6] = [
    (82, Intent::Direct(Objective::Unspecified)),
    (5, Intent::Quoted(Objective::Cheapest)),
    (5, Intent::Quoted(Objective::Fastest)),
    (4, Intent::HeldAndConfirmed),
    (2, Intent::HeldAndForgotten),
    (2, Intent::Cancelled),
];

/// An order that is released when its material is ready.
#[derive(Clone, Debug)]
pub struct ShopWish {
    /// The order, and how it is booked.
    pub wish: Wish,
    /// Its stated setup and run time, seconds.
    pub work_s: i64,
    /// It is wanted within two days.
    pub is_rush: bool,
}

/// The orders for [`Alliance::of_shops`], without end. About one in thirty cannot be met by anybody.
pub fn shop_wishes(alliance: &Alliance) -> impl Iterator<Item = ShopWish> {
    let mut random = StdRng::seed_from_u64(alliance.blueprint.seed ^ 0x73_686f_7073);
    (0..).map(move |index| draw(&mut random, alliance, index))
}

fn draw(random: &mut StdRng, alliance: &Alliance, index: usize) -> ShopWish {
    let (least_h, most_h) = pick(random, &LEAD_HOURS);
    let slack_s = HOUR_S * random.random_range(least_h..=most_h);
    let is_rush = slack_s <= RUSH_S;

    let quantity = match is_rush {
        true => pick(random, &[(30, 2), (40, 5), (30, 10)]),
        false => pick(random, &[(20, 20), (30, 40), (30, 60), (20, 100)]),
    };
    let classes = pick(random, &ROUTES);
    let route: Vec<Operation> =
        classes.iter().map(|class| operation(random, *class, quantity, is_rush)).collect();
    let work_s = route.iter().map(|step| i64::from(step.setup_s + step.run_s_per_piece * quantity)).sum();

    let size = Size {
        x_mm: random.random_range(40..=300),
        y_mm: random.random_range(30..=160),
        z_mm: random.random_range(10..=80),
    };
    let material = pick(random, &[(38, 0), (40, 1), (12, 2), (3, 3), (7, 4)]);
    let order = Order {
        quantity,
        material: MATERIALS[material].to_owned(),
        mass_g: u64::from(size.x_mm * size.y_mm * size.z_mm) / 250,
        size: Some(size),
        route,
        ..Order::default()
    };

    let wish = Wish {
        buyer: BUYERS[index % BUYERS.len()],
        intent: pick(random, &INTENTS),
        order,
        release_s: 0,
        slack_s,
        deadline_s: Some(PATIENCE_S),
    };
    ShopWish { wish: finish(random, alliance, wish, work_s), work_s, is_rush }
}

fn operation(random: &mut StdRng, class: MachineClass, quantity: u32, is_rush: bool) -> Operation {
    let minutes = if is_rush { random.random_range(60..=240) } else { random.random_range(360..=1080) };

    Operation {
        class: class.into(),
        axes_min: if class == FiveAxis { 5 } else { 0 },
        tolerance_um: tolerance_um(random, class),
        certificates: happens(random, 150).then(|| "ISO9001".to_owned()).into_iter().collect(),
        setup_family: FAMILIES[random.random_range(0..FAMILIES.len())].to_owned(),
        setup_s: 60 * random.random_range(10..=30),
        run_s_per_piece: 60 * minutes / quantity,
        pause: PauseRule::BetweenPieces.into(),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::alliance::Blueprint;

    #[test]
    fn a_fifth_are_in_a_rush_half_allow_a_week_and_the_rest_two() {
        let alliance = Alliance::of_shops(Blueprint::demo(1, 1_764_540_000));

        let mut counts = [0_usize; 3];
        for drawn in shop_wishes(&alliance).take(2000) {
            match drawn.wish.order(0, 0).due_s / DAY_S {
                0..=2 => counts[0] += 1,
                5..=9 => counts[1] += 1,
                10..=16 => counts[2] += 1,
                days => panic!("an order is due in {days} days"),
            }
        }

        for (count, percent) in counts.into_iter().zip([20, 50, 30]) {
            assert!((count / 20).abs_diff(percent) <= 3, "{counts:?}");
        }
    }
}
