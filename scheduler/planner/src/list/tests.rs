use super::*;
use crate::quote;
use millpool_alliance::registry::MachineClass::{Lathe, Mill};
use millpool_alliance::registry::{Machine, Policy};
use millpool_alliance::sample::*;
use millpool_alliance::{Objective, Reason};

fn with_reserve(mut alliance: Alliance) -> Alliance {
    let (policy, expected_revision) =
        (Policy { promise_slack_s: 4 * HOUR, ..policy() }, alliance.state.policy().revision);
    alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
    alliance
}

fn search(alliance: &Alliance, is_exact: bool) -> Search {
    Search {
        state: Base::new(alliance.state.clone()),
        caller: buyer("bo"),
        booked: Booked::new(),
        control: Control::default(),
        is_exact,
    }
}

fn items(orders: &[Order], objective: Objective) -> Vec<Item> {
    let item = |(row, order): (usize, &Order)| {
        let request = Request { id: row.to_string(), method: "list".into(), fingerprint: 0 };
        Item::new(row, request, Arc::new(order.clone()), terms(objective), Vec::new())
    };
    orders.iter().enumerate().map(item).collect()
}

pub(crate) fn preview(alliance: &Alliance, orders: &[Order]) -> ListPlan {
    search(alliance, false).preview(items(orders, Objective::Cheapest))
}

pub(crate) fn preview_as_quoted(alliance: &Alliance, orders: &[Order]) -> ListPlan {
    search(alliance, false).plan_as_quoted(&items(orders, Objective::Cheapest))
}

/// Hours on a mill, due this many hours after the machines open.
fn milled(hours: i64, due_h: i64) -> Order {
    Order { due: EIGHT + due_h * HOUR, ..order(vec![operation(Mill, "a", 60 * hours)]) }
}

/// Promise and price by row.
pub(crate) fn promises(plan: &ListPlan) -> BTreeMap<usize, (i64, i64)> {
    plan.planned.iter().map(|p| (p.item.row, (p.promised_by, p.option.price.total_fen()))).collect()
}

/// Books a preview as `commit` does, and returns what was promised.
pub(crate) fn commit(alliance: &mut Alliance, plan: &ListPlan) -> BTreeMap<usize, (i64, i64)> {
    let plan = search(alliance, false).refresh(plan.planned.iter().map(|p| p.item.clone()).collect());
    let (mut booked, mut promised) = (Booked::new(), BTreeMap::new());
    for Planned { item, .. } in &plan.planned {
        let reply = alliance.ok(buyer("bo"), item.command(&buyer("bo"), item.layout_after(&booked).unwrap()));
        let promise = millpool_alliance::lots::Whole::of(reply.lots()).unwrap().promise();
        booked.insert(item.row, reply.lots()[0].id);
        promised.insert(item.row, (promise.by, promise.price.total_fen()));
    }
    promised
}

/// An overloaded job shop with changeovers, waits and some booked work.
fn job_shop(seed: u64) -> (Alliance, Vec<Order>) {
    let cheap = Machine { rate_fen_per_hour: 30_000, ..machine("m2", "ya-1", Mill) };
    let mut alliance =
        with_reserve(Alliance::with(vec![machine("m1", "ya-1", Mill), cheap, machine("l1", "ya-1", Lathe)]));
    alliance.book(milled(2, 20), &[("m2", EIGHT + 5 * HOUR)]);
    let orders = (0..24_u64).map(|n| {
        let draw = |salt: u64, below: u64| (checksum(&(seed << 32 | n << 16 | salt)) % below) as i64;
        let step = |k: u64| millpool_alliance::Operation {
            wait_s: draw(k, 3) * 600,
            ..operation(
                [Mill, Mill, Lathe][draw(10 + k, 3) as usize],
                ["a", "b", "c"][draw(20 + k, 3) as usize],
                20 + draw(30 + k, 100),
            )
        };
        let route = (0..=draw(40, 3) as u64).map(step).collect();
        Order { reference: n.to_string(), due: EIGHT + (4 + draw(41, 24)) * HOUR, ..order(route) }
    });
    (alliance, orders.collect())
}

#[test]
fn booking_gives_the_previewed_promises_in_any_row_order() {
    for (seed, objective) in
        (0..6).zip([Objective::Cheapest, Objective::Fastest, Objective::Greenest].into_iter().cycle())
    {
        let (mut alliance, mut orders) = job_shop(seed);
        let forwards = search(&alliance, false).preview(items(&orders, objective));
        orders.reverse();
        let backwards = search(&alliance, false).preview(items(&orders, objective));
        assert_eq!(forwards.planned.len(), orders.len(), "seed {seed}");
        assert!(promises(&forwards).values().eq(promises(&backwards).values().rev()), "seed {seed}");
        assert_eq!(commit(&mut alliance, &forwards), promises(&forwards), "seed {seed}");
    }
}

#[test]
fn a_preview_can_be_booked_after_its_first_starts_have_passed() {
    for (seed, is_obstructed) in (0..3).flat_map(|seed| [(seed, false), (seed, true)]) {
        let (mut alliance, orders) = job_shop(seed);
        if !is_obstructed {
            alliance
                .ok(operator(), Command::Cancel { booking: BookingId::numbered(1), reason: String::new() });
        }
        // Work that a much older preview moves may be frozen by now, which also gets an order refused.
        alliance.tick(EIGHT);
        let plan = preview(&alliance, &orders);
        alliance.tick(EIGHT + 30 * MINUTE);
        let booked = commit(&mut alliance, &plan);
        for (row, (by, fen)) in promises(&plan) {
            // An order that slips behind other work can lose more than its reserve, and is then refused.
            assert!(
                booked.get(&row).map_or(is_obstructed, |got| got.0 <= by && got.1 <= fen),
                "seed {seed}, row {row}"
            );
        }
    }
}

#[test]
fn a_row_that_has_lost_its_time_is_refused_and_not_promised_later() {
    let mut alliance = Alliance::mills(&["m1"]);
    let plan = preview(&alliance, &[milled(2, 2), milled(2, 20)]);
    alliance.book(milled(3, 3), &[("m1", EIGHT)]);
    assert_eq!(Vec::from_iter(commit(&mut alliance, &plan)), [(1, promises(&plan)[&1])]);
}

#[test]
fn one_long_order_gives_way_to_three_short_ones() {
    let plan = preview(&Alliance::mills(&["m1"]), &[milled(6, 6), milled(2, 7), milled(2, 7), milled(2, 7)]);
    assert_eq!(plan.score(), (0, 1, 6 * HOUR));
}

#[test]
fn an_overdue_order_goes_before_work_that_can_wait() {
    let plan = preview(&Alliance::mills(&["m1"]), &[milled(9, 100), milled(2, -24), milled(9, 100)]);
    assert_eq!(promises(&plan)[&1].0, EIGHT + 2 * HOUR);
}

#[test]
fn the_cheap_machine_is_filled_optimally() {
    let cheap = Machine { rate_fen_per_hour: 18_000, ..machine("m2", "ya-1", Mill) };
    let alliance = Alliance::with(vec![machine("m1", "ya-1", Mill), cheap]);
    let plan = search(&alliance, true)
        .preview(items(&[milled(5, 7), milled(4, 8), milled(4, 8)], Objective::Cheapest));
    let processing_fen: i64 = plan.planned.iter().map(|p| p.option.price.processing_fen).sum();
    assert_eq!((plan.score(), processing_fen), ((0, 0, 0), 8 * 18_000 + 5 * 36_000));
}

#[test]
fn orders_are_split_or_move_other_work_or_are_refused_alone() {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    for machine in ["m1", "m2"] {
        alliance.try_book_on(milled(8, 100), terms(Objective::Cheapest), &[(machine, EIGHT)], 0).unwrap();
    }
    let large = Order { quantity: 20, machines_max: 2, ..milled(1, 14) };
    let plan =
        preview(&alliance, &[milled(2, 2), large, milled(4, 100), order(vec![operation(Lathe, "a", 5)])]);
    assert_eq!(
        (plan.score(), plan.refused[0].0, plan.refused[0].1.reason),
        ((1, 0, 0), 3, Reason::NoEligibleMachine)
    );
    // Another booking takes the id that the preview gave to the first row.
    alliance.book(milled(1, 200), &[("m1", EIGHT + 8 * DAY)]);
    assert_eq!(commit(&mut alliance, &plan), promises(&plan));
}

#[test]
fn the_cheapest_option_leaves_room_for_the_reserve() {
    let slow = Machine { rate_fen_per_hour: 9000, speed_permille: 500, ..machine("slow", "ya-1", Mill) };
    let alliance = with_reserve(Alliance::with(vec![machine("fast", "ya-1", Mill), slow]));
    let capped = Order { deadline: Some(EIGHT + 9 * HOUR), ..milled(4, 9) };
    for (order, expected) in [(milled(4, 9), "fast"), (milled(4, 12), "slow"), (capped, "slow")] {
        let pool = Pool::build(&alliance.state, alliance.now);
        let single = quote::best(&alliance.state, &pool, &order, &Terms::default()).unwrap();
        let listed = preview(&alliance, std::slice::from_ref(&order)).planned.remove(0);
        assert_eq!([&single.seats[0].0, &listed.option.seats[0].0], [&machine_id(expected); 2]);
        assert_eq!(listed.promised_by, order.due);
    }
}

/// The preview of a list or a basket.
pub(crate) fn previewed(alliance: &Alliance, items: Vec<Item>) -> ListPlan {
    let state = Base::new(alliance.state.clone());
    Search { state, caller: buyer("bo"), booked: Booked::new(), control: Control::default(), is_exact: false }
        .preview(items)
}
