//! Ten mornings of a plant. Its `floor` works the printed lists and writes the next `export`, which the `office` imports.
//! On some mornings, the planner makes `decisions`. If the floor has `departures` from the plan, the `truth` checks what is shown.

mod decisions;
mod departures;
mod export;
mod floor;
mod office;
mod truth;

use super::HOUR;
use decisions::Decisions;
use export::{Detail, Export};
use floor::{Floor, Job, Lists};
use millpool_proto::v1::{
    OwnChoice, OwnOrder, OwnOrderStatus, OwnOrderView, OwnOutsideStatus, OwnPriority, OwnStep, OwnStepStatus,
};
use office::{Office, Orders};

const DAY: i64 = 24 * HOUR;
const MORNINGS: i64 = 10;
/// Monday, 2025-08-18, at 07:00 in China.
const FIRST_MORNING_S: i64 = 1_755_471_600;

fn morning_s(day: i64) -> i64 {
    FIRST_MORNING_S + day * DAY
}

async fn work_to_plan(export: Export) {
    let mut floor = Floor::new(export.jobs(), export.detail);
    let office = Office::open(&export, &floor).await;
    let open_at_first = floor.open_jobs();
    let mut faults = Vec::new();

    for day in 1..MORNINGS {
        let promised = office.orders().await;
        let announced = office.lists(day).await;
        floor.work(day - 1, office.lists(day - 1).await);

        office.wait_for(day).await;
        office.import(&export.write(&floor)).await;

        let orders = office.orders().await;
        let found = [
            newly_late(&promised, &orders),
            resequenced(&announced, &office.lists(day).await),
            misreported(&floor, &orders),
        ];
        faults.extend(found.concat().iter().map(|fault| format!("day {day}: {fault}")));
    }

    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert!(floor.open_jobs() + 5 <= open_at_first, "the floor finishes orders");
}

async fn meet_trouble(mut export: Export) {
    let mut floor = Floor::new(export.jobs(), export.detail);
    let office = Office::open(&export, &floor).await;
    let mut decisions = Decisions::default();
    let mut faults = Vec::new();
    let mut saw_overdue_vendor = false;
    floor.slow_down();

    for day in 1..MORNINGS {
        floor.work(day - 1, office.lists(day - 1).await);
        if day == 3 {
            floor.jobs.insert(export::RUSH.into(), export.add_rush_order());
        }

        office.wait_for(day).await;
        office.import(&export.write(&floor)).await;
        match day {
            1 => decisions.hold_an_order(&office, &mut floor, day).await,
            2 => decisions.move_off_a_broken_machine(&office, &mut floor, day).await,
            3 => decisions.expedite(&office, export::RUSH, morning_s(day + 2)).await,
            5 => office.report_up(&floor.broken.take().unwrap()).await,
            8 => decisions.resume(&office).await,
            _ => {}
        }

        let orders = office.orders().await;
        let found = [misreported(&floor, &orders), decisions.undone(&orders, &office.lists(day).await)];
        faults.extend(found.concat().iter().map(|fault| format!("day {day}: {fault}")));
        saw_overdue_vendor |= office.board(day).await.outside_steps.iter().any(|step| step.is_overdue);
    }

    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert!(floor.jobs[export::RUSH].steps[0].is_done, "the rush order reaches the floor");
    assert!(saw_overdue_vendor || export.detail == Detail::OpenOrders, "a late vendor is listed");
}

#[tokio::test(start_paused = true)]
#[ignore = "needs public data: make conformance"]
async fn conformance_of_a_rush_order_that_stays_local() {
    add_rush_orders(|_| {}, Reach { lists: 7, over_a_twentieth: 2 }).await;
}

#[tokio::test(start_paused = true)]
#[ignore = "needs public data: make conformance"]
async fn conformance_of_a_rush_order_that_stays_local_with_flat_reserves() {
    let flat = |policy: &mut millpool_proto::v1::Policy| {
        policy.fulfilment.as_mut().unwrap().service_level_bp = 0;
    };
    add_rush_orders(flat, Reach { lists: 5, over_a_twentieth: 1 }).await;
}

/// The most that rush orders may disturb.
struct Reach {
    /// Lists that one order changes.
    lists: usize,
    /// Orders that move a twentieth of all dates or more.
    over_a_twentieth: usize,
}

/// A rush order for three machines of the real shop, on its second morning.
async fn add_rush_orders(change_policy: fn(&mut millpool_proto::v1::Policy), most: Reach) {
    let export = Export::job_shop(Detail::Statuses);
    let mut floor = Floor::new(export.jobs(), export.detail);
    let office = Office::open_under(&export, &floor, change_policy).await;
    floor.work(0, office.lists(0).await);
    office.wait_for(1).await;
    office.import(&export.write(&floor)).await;
    let open = office.orders().await.values().filter(|view| view.status() != OwnOrderStatus::Done).count();

    let mut moved = Vec::new();
    for machine in ["LATHE-001", "LATHE-003", "LATHE-005", "HMC-002", "VMC-001", "VMC-003"] {
        let step = |(name, lot_s): (&str, u32)| OwnStep {
            choices: vec![OwnChoice { name: name.into(), ..Default::default() }],
            lot_s,
            ..Default::default()
        };
        let rush = OwnOrder {
            reference: "rush".into(),
            plant_id: office::PLANT.into(),
            quantity: 20,
            due_s: morning_s(2) + 13 * HOUR,
            priority: OwnPriority::High.into(),
            steps: [("SAW-001", 3600), (machine, 18_000), ("INSPECT-001", 1800)].map(step).into(),
            ..Default::default()
        };

        let draft = office.preview(super::adding([rush])).await;
        println!("{machine}: {} of {open} dates move; lists: {:?}", draft.orders_moved, draft.lists_changed);
        let entered = draft.orders.iter().find(|it| it.reference == "rush").unwrap();
        assert_eq!(entered.status(), OwnOrderStatus::OnTime);
        assert!(draft.lists_changed.len() <= most.lists);
        moved.push(draft.orders_moved as usize);
    }

    // The most loaded machines move more; docs/benchmarks.md has the figures.
    let over_a_twentieth = moved.iter().filter(|count| *count * 20 >= open).count();
    assert!(over_a_twentieth <= most.over_a_twentieth, "{moved:?} of {open}");
    assert!(moved.iter().all(|count| count * 8 < open), "{moved:?} of {open}");
}

fn newly_late(before: &Orders, after: &Orders) -> Vec<String> {
    let mut faults = Vec::new();
    for (reference, was) in before.iter().filter(|(_, view)| view.status() == OwnOrderStatus::OnTime) {
        let now = &after[reference];
        if !matches!(now.status(), OwnOrderStatus::OnTime | OwnOrderStatus::Done) {
            let minutes = (now.completes_at_s - was.completes_at_s) / 60;
            faults.push(format!("{reference} has become {:?}, {minutes} minutes later", now.status()));
        }
    }
    faults
}

fn resequenced(before: &Lists, after: &Lists) -> Vec<String> {
    let mut faults = Vec::new();
    for machine in before.keys() {
        let was = sequence(before, machine);
        let now = sequence(after, machine);
        if was != now {
            faults.push(format!("{machine} was to make {was:?}, and now makes {now:?}"));
        }
    }
    faults
}

fn sequence(lists: &Lists, machine: &str) -> Vec<String> {
    lists[machine]
        .iter()
        .map(|line| format!("{}/{}", line.reference, floor::number(&line.step_label)))
        .collect()
}

/// Where the plan contradicts the export about what is made.
fn misreported(floor: &Floor, orders: &Orders) -> Vec<String> {
    let mut faults = Vec::new();
    for (reference, view) in orders {
        let job = &floor.jobs[reference];
        if job.is_open() == (view.status() == OwnOrderStatus::Done) {
            faults.push(format!("{reference} is {:?}, unlike in the export", view.status()));
        }
        if floor.detail != Detail::OpenOrders {
            faults.extend(
                overstated(job, view, floor.detail).iter().map(|fault| format!("{reference}: {fault}")),
            );
        }
    }
    faults
}

fn overstated(job: &Job, view: &OwnOrderView, detail: Detail) -> Vec<String> {
    let mut faults = Vec::new();
    for shown in &view.steps {
        let index = job.find(&shown.label);
        let step = &job.steps[index];
        let most = if detail == Detail::Counts { step.pieces_done(job.quantity) } else { job.quantity - 1 };
        let pieces = shown.pieces_done + shown.pieces_assumed;
        if !step.is_done && !step.is_outside() && (shown.status() == OwnStepStatus::Done || pieces > most) {
            faults.push(format!("step {} has at most {most} pieces, but is {shown:?}", shown.label));
        }

        // A vendor at the start of a route is shown as the outside step of an empty step.
        let vendor = job.steps[index..].iter().take(2).find(|step| step.is_outside());
        let is_away = vendor.is_some_and(|vendor| !vendor.is_done);
        if is_away && shown.outside.as_ref().is_some_and(|it| it.status() == OwnOutsideStatus::Returned) {
            faults.push(format!("the parts are not back, but are {:?}", shown.outside));
        }
    }
    faults
}

/// Both tests for one kind of export, with a generated shop and with a real one.
macro_rules! mornings {
    ($name:ident, $detail:expr, seed = $seed:literal) => {
        mod $name {
            use super::*;

            #[tokio::test(start_paused = true)]
            async fn a_plan_that_is_followed_stays() {
                work_to_plan(Export::generated($detail, $seed)).await;
            }

            #[tokio::test(start_paused = true)]
            async fn facts_and_decisions_survive_trouble() {
                meet_trouble(Export::generated($detail, $seed)).await;
            }

            #[tokio::test(start_paused = true)]
            #[ignore = "needs public data: make conformance"]
            async fn conformance_of_a_plan_that_is_followed() {
                work_to_plan(Export::job_shop($detail)).await;
            }

            #[tokio::test(start_paused = true)]
            #[ignore = "needs public data: make conformance"]
            async fn conformance_in_trouble() {
                meet_trouble(Export::job_shop($detail)).await;
            }
        }
    };
}

mornings!(with_counts, Detail::Counts, seed = 11);
mornings!(with_statuses, Detail::Statuses, seed = 2);
mornings!(with_open_orders, Detail::OpenOrders, seed = 3);
