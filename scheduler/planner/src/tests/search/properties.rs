//! Seeded properties, on small busy pools with own work, overtime and supplies. `MILLPOOL_PROPTEST_CASES` plays more seeds.

use super::*;
use crate::list::{self, Item};
use crate::search::{PlacementRequest, Proposed};
use millpool_alliance::command::Request;
use millpool_alliance::encoding::checksum;
use millpool_alliance::own::{OwnChange, OwnOrder, OwnStep};
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, MemberId, PrincipalId};

const SEEDS: u64 = 12;
const ORDERS_PER_POOL: usize = 3;

struct Dice {
    seed: u64,
    rolls: u64,
}

impl Dice {
    fn below(&mut self, limit: i64) -> i64 {
        self.rolls += 1;
        (checksum(&(self.seed, self.rolls)) % limit as u64) as i64
    }

    /// An order that is due within this many days.
    fn order(&mut self, days: i64) -> Order {
        let mut order = pieces(2 + self.below(20), time(self.below(days), 9 + self.below(14)));
        order.route[0].setup_family = ["a", "b"][self.below(2) as usize].into();
        if self.below(3) == 0 {
            order.route.push(Operation { run_s_per_piece: 1200, ..hourly(Lathe, "a") });
        }
        order.machines_max = [0, 0, 3, 32][self.below(4) as usize];
        supplied(order, self.below(4) == 0, self.below(5) == 0)
    }
}

/// Three mills and a lathe that are booked for about a week, with urgent and patient work. Every fourth has flat reserves.
fn busy_pool(dice: &mut Dice) -> Alliance {
    let mut alliance = plants();
    if dice.seed % 4 == 3 {
        let flat = Rules { service_level_bp: 0, ..Rules::recommended() };
        set_rules(&mut alliance, flat);
    }
    for (id, plant, class) in
        [("m", "ya-1", Mill), ("n", "ya-1", Mill), ("o", "yb-1", Mill), ("l", "yb-1", Lathe)]
    {
        alliance.lend(rated(id, plant, class, 100 + 20 * dice.below(4)), &weekdays(8, 17));
        if id != "n" {
            offer_evenings(&mut alliance, id);
        }
    }
    list_supplies(&mut alliance, "ya-1");
    list_supplies(&mut alliance, "yb-1");

    let own = ["m", "m", "n"].into_iter().enumerate().map(|(number, machine)| {
        let steps = vec![OwnStep::on(&[machine], 0, 3_600_000)];
        let due = time(2 + dice.below(14), 17);
        OwnOrder::new(&format!("W{number}"), PlantId::trusted("ya-1"), 3 + dice.below(8) as u32, due, steps)
            .into()
    });
    let change = OwnChange { orders: own.collect(), ..Default::default() };
    let edit = alliance.state.own_edit(&MemberId::trusted("ya"), change).unwrap();
    alliance.ok(Caller { role: Role::Member, id: PrincipalId::trusted("ya") }, Command::OwnEdit(edit.into()));

    for _ in 0..12 {
        place(&mut alliance, &dice.order(28), Objective::Cheapest);
    }
    alliance
}

/// Checks a property for urgent orders in each pool.
fn for_all(property: impl Fn(&Alliance, &Order, &str)) {
    let seeds = std::env::var("MILLPOOL_PROPTEST_CASES").map_or(SEEDS, |count| count.parse().unwrap());

    for seed in 0..seeds {
        let mut dice = Dice { seed, rolls: 0 };
        let alliance = busy_pool(&mut dice);
        for number in 0..ORDERS_PER_POOL {
            property(&alliance, &dice.order(10), &format!("seed {seed}, order {number}"));
        }
        if seed % 3 == 0 {
            let large = Order { machines_max: 3, ..pieces(30, time(2, 17)) };
            property(&alliance, &large, &format!("seed {seed}, the large order"));
        }
    }
}

fn quote(alliance: &Alliance, order: &Order) -> Vec<PlacementOption> {
    orders::offers(View::of(&alliance.state), &buyer("bo"), order, AllowedMoves::of(order)).unwrap().options
}

#[test]
fn the_pools_need_every_means() {
    let used = std::cell::RefCell::new(std::collections::BTreeSet::new());
    for_all(|alliance, order, _| {
        for option in quote(alliance, order) {
            used.borrow_mut().insert([
                option.layout.lots.len() > 1,
                !option.layout.moves.is_empty(),
                !option.claims.is_empty(),
            ]);
        }
    });

    let used = used.into_inner();
    assert!(used.len() >= 5 && used.contains(&[true; 3]) && used.contains(&[false; 3]), "{used:?}");
}

#[test]
fn one_order_gets_the_same_date_and_price_by_every_way_in() {
    for_all(|alliance, order, case| {
        let mut booked = copy(alliance);
        let id = place(&mut booked, order, Objective::Cheapest);
        let expected = deal(&booked, id);

        let flexible =
            |option: &PlacementOption| Deal { by: option.promised_by.max(order.due), ..Deal::of(option) };
        let options = quote(alliance, order);
        let beats = |option: &&PlacementOption| {
            flexible(option).by <= expected.by && option.price_fen() < expected.fen
        };
        let better: Vec<&PlacementOption> = options.iter().filter(beats).collect();

        // Other work moves for an order that is on time only if its buyer chooses the speed.
        let is_rushed =
            |option: &&PlacementOption| !option.layout.moves.is_empty() && expected.by == order.due;
        assert!(better.iter().all(is_rushed), "{case}: {better:?} beat {expected:?}");
        assert!(
            !better.is_empty() || options.iter().any(|it| flexible(it) == expected),
            "{case}: {expected:?}"
        );

        let request = Request { id: "row".into(), method: String::new(), fingerprint: 0 };
        let item = Item::new(0, request, Arc::new(order.clone()), Terms::default(), Vec::new());
        assert_eq!(
            Deal::of(&list::tests::previewed(alliance, vec![item]).planned[0].placement),
            expected,
            "{case}: list"
        );

        let mut amended = copy(alliance);
        let far = Order { release: time(52, 8), ..pieces(1, time(55, 17)) };
        let id = place(&mut amended, &far, Objective::Cheapest);
        assert_eq!(amend(&mut amended, id, order), expected, "{case}: amendment");
    });
}

#[test]
fn every_option_of_a_quote_can_be_booked() {
    for_all(|alliance, order, case| {
        for option in quote(alliance, order) {
            let terms = Terms {
                promised_by: Some(option.promised_by),
                price_max_fen: Some(option.price_fen()),
                ..Terms::default()
            };
            let wanted = BookingRequest { terms, ..wanted(order, Objective::Cheapest) };
            let proposed = Proposed { lots: option.layout.lots.clone(), claims: option.claims.clone() };
            let request = PlacementRequest {
                proposed: Some(&proposed),
                ..wanted.placement_request(AllowedMoves::of(order))
            };

            let planned = orders::plan_booking(
                View::of(&alliance.state),
                &pool(alliance),
                &buyer("bo"),
                &wanted,
                request,
            );
            let found = planned.options.unwrap_or_else(|refusal| panic!("{case}: {refusal}")).remove(0);
            assert_eq!(
                found.forecast.confidence_bp(option.promised_by),
                option.forecast.confidence_bp(option.promised_by),
                "{case}"
            );
            copy(alliance).ok(buyer("bo"), wanted.command(found.layout, found.claims));
        }
    });
}

#[test]
fn if_any_due_date_gets_a_promise_by_a_time_so_does_that_due_date() {
    for_all(|alliance, order, case| {
        let promise = |due| best(alliance, &Order { due, ..order.clone() }).promised_by;
        let dues = [time(0, 9), time(1, 17), time(3, 12), time(4, 17), time(8, 17), order.due];
        let soonest = dues.map(promise).into_iter().min().unwrap();

        for due in dues.into_iter().chain([soonest, soonest + HOUR]).filter(|due| *due >= soonest) {
            assert_eq!(promise(due), due, "{case}: the soonest promise is {soonest}");
        }
    });
}

#[test]
fn the_fastest_option_is_the_fastest_whatever_the_due_date() {
    for_all(|alliance, order, case| {
        let options = |due| quote(alliance, &Order { due, ..order.clone() });
        let soonest = |options: &[PlacementOption]| options.iter().map(|it| it.promised_by).min().unwrap();
        let (urgent, patient) = (options(time(0, 9)), options(time(40, 17)));
        assert!(soonest(&patient) <= soonest(&urgent) + 1800, "{case}");

        for (option, other) in patient.iter().flat_map(|it| patient.iter().map(move |other| (it, other))) {
            let has_advantage = option.promised_by < other.promised_by
                || option.price_fen() <= other.price_fen()
                || option.candidate.carbon.total_g() < other.candidate.carbon.total_g();
            assert!(has_advantage, "{case}");
        }
    });
}

#[test]
fn less_work_is_never_later_or_more_expensive() {
    for_all(|alliance, order, case| {
        for objective in [Objective::Cheapest, Objective::Fastest] {
            let mut alliance = copy(alliance);
            let id = place(&mut alliance, order, objective);
            place(&mut alliance, &pieces(5, time(3, 17)), Objective::Cheapest);

            let mut before = deal(&alliance, id);
            for quantity in [order.quantity - 1, order.quantity / 2, 1] {
                let after = amend(&mut alliance, id, &order.lot_of(quantity));
                assert!(
                    after.by <= before.by && after.fen <= before.fen,
                    "{case}: {before:?} became {after:?}"
                );
                before = after;
            }
        }
    });
}

#[test]
fn allowing_sub_lots_or_overtime_never_makes_the_best_option_worse() {
    for_all(|alliance, order, case| {
        let deal = |machines_max, overtime| {
            let order = Order { machines_max, ..order.clone() };
            let option = best_with(alliance, &order, AllowedMoves { overtime, ..AllowedMoves::of(&order) });
            let Deal { by, fen } = Deal::of(&option.unwrap());

            let late_minutes = (by - order.due) / 60;
            (late_minutes > 0, fen + late_minutes * alliance.state.policy().tardiness_fen_per_minute)
        };
        let [neither, split, overtime, both] =
            [deal(1, false), deal(32, false), deal(1, true), deal(32, true)];

        for (more, less) in [(split, neither), (overtime, neither), (both, split), (both, overtime)] {
            assert!(more <= less, "{case}: {more:?} is worse than {less:?}");
        }
    });
}
