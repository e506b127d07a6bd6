//! Groups, conflicts and the export.

use super::*;
use millpool_alliance::registry::{Machine, MachineClass};
use millpool_alliance::sample::*;
use millpool_alliance::{Objective, Order, PlanKind};

const TUESDAY: i64 = EIGHT + DAY;
/// What an hour saves on a cheap machine, fen.
const SAVING: i64 = 30_000;

fn limits(iterations: u64) -> solver::Options {
    solver::Options { iterations: Some(iterations), ..Default::default() }
}

/// An hour on an expensive mill and one on an expensive lathe. A cheap lathe is open for an hour on Tuesday, and a cheap mill
/// for `hours` from eight on Monday. The search moves both bookings.
fn searched(hours: i64) -> (Alliance, [BookingId; 2], Pending) {
    let mut alliance = Alliance::with(Vec::new());
    let cases = [
        ("mill", MachineClass::Mill, (EIGHT, EIGHT + hours * HOUR)),
        ("lathe", MachineClass::Lathe, (TUESDAY, TUESDAY + HOUR)),
    ];
    let ids = cases.map(|(name, class, open)| {
        alliance.lend(machine(name, "ya-1", class), &[(TUESDAY, TUESDAY + DAY)]);
        alliance.lend(
            Machine { rate_fen_per_hour: 6000, ..machine(&format!("cheap-{name}"), "ya-1", class) },
            &[open],
        );
        let order = order(vec![operation(class, "a", 60)]);
        alliance.try_book_on(order, terms(Objective::Cheapest), &[(name, TUESDAY)], 0).unwrap()
    });
    let pending = Optimiser::default().search(&Problem::of(&alliance.state).unwrap(), limits(500)).unwrap();
    (alliance, ids, pending)
}

/// Commits every proposal, and returns the published cost and bound.
fn commit(alliance: &mut Alliance, mut pending: Pending) -> (i64, i64) {
    while let Some(proposal) = pending.propose(&alliance.state, 0) {
        alliance.plan(PlanKind::Optimisation, proposal.moves).unwrap();
        pending.committed(proposal.figures);
    }
    let figures = pending.figures_only().figures;
    (figures.cost_fen, figures.bound_fen)
}

fn machines(alliance: &Alliance, ids: [BookingId; 2]) -> [String; 2] {
    ids.map(|id| alliance.place(&id, 0).unwrap().0)
}

fn book_the_cheap_mill(alliance: &mut Alliance) {
    alliance.book_mill("a", 60, "cheap-mill", EIGHT);
}

fn freeze_the_cheap_mill(alliance: &mut Alliance) {
    alliance.tick(EIGHT - 2 * HOUR + 3);
}

#[test]
fn a_conflict_loses_one_group_and_keeps_the_bound() {
    for conflict in [book_the_cheap_mill, freeze_the_cheap_mill] {
        let (mut alliance, ids, pending) = searched(1);
        conflict(&mut alliance);
        assert_eq!(commit(&mut alliance, pending), (12_000 + SAVING, 12_000));
        assert_eq!(machines(&alliance, ids), ["mill", "cheap-lathe"]);
    }
}

#[test]
fn a_conflicting_group_is_rebased_where_there_is_room() {
    for conflict in [book_the_cheap_mill, freeze_the_cheap_mill] {
        let (mut alliance, ids, pending) = searched(2);
        conflict(&mut alliance);
        assert_eq!(commit(&mut alliance, pending), (12_000, 12_000));
        assert_eq!(machines(&alliance, ids), ["cheap-mill", "cheap-lathe"]);
    }
}

#[test]
fn a_refused_proposal_is_tried_again() {
    let (mut alliance, ids, mut pending) = searched(2);
    let proposal = pending.propose(&alliance.state, 0).unwrap();
    book_the_cheap_mill(&mut alliance);
    assert!(alliance.plan(PlanKind::Optimisation, proposal.moves).is_err());
    commit(&mut alliance, pending);
    assert_eq!(machines(&alliance, ids), ["cheap-mill", "cheap-lathe"]);
}

#[test]
fn nothing_moves_at_a_plant_that_went_offline_during_the_search() {
    let (alliance, _, mut pending) = searched(2);
    let offline = alliance
        .state
        .without_word_of(&alliance.state.plants().iter().map(|(plant, _)| plant.clone()).collect());
    assert!(pending.propose(&offline, 0).is_none());
}

#[test]
fn each_group_is_feasible_alone_and_the_savings_add_up() {
    let mut split = 0;
    for seed in 0..20 {
        let mut instance = solver::generate::alliance(24, seed, 7, 25);
        let rejected = solver::first_come(&instance).rejected;
        rejected.iter().rev().for_each(|&job| drop(instance.jobs.remove(job)));
        instance.jobs.iter_mut().for_each(|job| job.rejection_cost = None);
        let current = solver::first_come(&instance);
        let mut partial = current.clone();
        partial.assignments.retain(|a| a.job % 8 != 0);
        // Reinsertion without a search changes the plan in a few separate places.
        let options = solver::Options {
            incumbent: Some(partial),
            iterations: Some(0),
            without: Some(solver::Part::Bound),
            ..Default::default()
        };
        let target = solver::solve(&instance, &options, |_| ()).map(|solution| solution.plan);
        let target = target.unwrap_or_else(|_| {
            solver::rebase(&instance, &current, options.incumbent.as_ref().unwrap()).unwrap()
        });
        let cost = |plan: &solver::Plan| solver::verify(&instance, plan).unwrap().total();
        let saving = |group: &Vec<solver::Assignment>| {
            let mut plan = current.clone();
            for a in &mut plan.assignments {
                *a = *group.iter().find(|new| (new.job, new.op) == (a.job, a.op)).unwrap_or(a);
            }
            cost(&current) - cost(&plan)
        };
        let groups = groups::independent(instance.jobs.len(), &current, &target);
        assert_eq!(groups.iter().map(saving).sum::<i64>(), cost(&current) - cost(&target), "seed {seed}");
        split += usize::from(groups.len() > 1);
    }
    assert!(split >= 10, "{split}");
}

#[test]
fn an_export_reads_back_with_the_plans_cost() {
    let (mut busy, ..) = searched(1);
    let late = Order { due: EIGHT, ..order(vec![operation(MachineClass::Mill, "b", 60)]) };
    busy.book(late, &[("mill", TUESDAY + 5 * HOUR)]);
    busy.tick(TUESDAY - HOUR);
    for (alliance, sizes) in [(busy, (3, 1)), (Alliance::mills(&["m1"]), (0, 0))] {
        let export = Export::of(&alliance.state);
        let instance = solver::read_json(&export.instance).unwrap();
        let plan = solver::Plan::read_json(&instance, &export.plan).unwrap();
        assert_eq!(solver::verify(&instance, &plan).unwrap().total(), export.cost_fen);
        assert_eq!(export.cost_fen + export.overdue_fen, alliance.state.cost_fen());
        assert_eq!((export.operations, export.movable), sizes);
    }
}

#[test]
fn the_horizon_ends_with_the_last_promise() {
    let (alliance, ..) = two_in_a_row();
    let problem = Problem::of(&alliance.state).unwrap();
    assert_eq!(problem.pool.second(problem.instance.horizon), TEN);
    assert_eq!((problem.instance.check(), problem.flaws()), (Ok(()), Vec::new()));
}

/// Limits that only the iterations can reach.
fn unhurried(iterations: u64, without: Option<solver::Part>) -> solver::Options {
    solver::Options { time_limit: std::time::Duration::from_secs(86_400), without, ..limits(iterations) }
}

#[test]
fn the_integer_program_alone_improves_a_plants_next_day() {
    let (mut alliance, ids, _) = searched(1);
    alliance.tick(TEN);
    let problem = Problem::of(&alliance.state).unwrap();
    commit(&mut alliance, Optimiser::default().search(&problem, unhurried(0, None)).unwrap());
    assert_eq!(machines(&alliance, ids), ["mill", "cheap-lathe"]);
}

#[test]
fn a_broken_promise_is_restored_without_a_saving() {
    for (without, lateness_s) in [(Some(solver::Part::Master), HOUR), (None, 0)] {
        let mut alliance = Alliance::mills(&["m1", "m2"]);
        let urgent = alliance.book_mill("a", 60, "m1", EIGHT);
        let flexible = order(vec![operation(MachineClass::Mill, "a", 60)]);
        let flexible =
            alliance.try_book_on(flexible, terms(Objective::Cheapest), &[("m2", EIGHT)], 0).unwrap();
        at(&mut alliance, MONDAY, "m1", down(TUESDAY));
        let behind_flexible = move_to(&urgent.to_string(), 0, "m2", EIGHT + HOUR);
        alliance.plan(PlanKind::Repair, vec![behind_flexible]).unwrap();
        // Both are far ahead of their due dates, so swapping them saves nothing.
        let problem = Problem::of(&alliance.state).unwrap();
        commit(&mut alliance, Optimiser::default().search(&problem, unhurried(200, without)).unwrap());
        assert_eq!(
            [urgent, flexible].map(|id| alliance.booking(&id).lateness_s()),
            [Some(lateness_s), Some(0)]
        );
    }
}

#[test]
fn a_descent_saves_in_a_busy_pool_and_leaves_every_reserve() {
    let mut alliance = Alliance::mills(&[]);
    let fulfilment = Some(millpool_alliance::fulfilment::Rules::recommended().into());
    let policy = millpool_alliance::registry::Policy { fulfilment, ..alliance.state.policy().clone() };
    alliance
        .ok(operator(), millpool_alliance::Command::PutPolicy { expected_revision: policy.revision, policy });
    let days = Vec::from_iter((4..12).map(|day| EIGHT + day * DAY));
    // Two jobs fill a day of the cheap mill, and an overrun of the second would then wait for the next day.
    for (id, rate_fen_per_hour, hours) in [("mill", 36_000, 12), ("cheap", 6000, 4)] {
        let open = Vec::from_iter(days.iter().map(|&day| (day, day + hours * HOUR)));
        alliance.lend(Machine { rate_fen_per_hour, ..machine(id, "ya-1", MachineClass::Mill) }, &open);
    }
    let mut ids = Vec::new();
    for (day, hour) in days.iter().flat_map(|&day| [(day, 0), (day, 4)]) {
        let order = Order { due: day + 12 * HOUR, ..order(vec![operation(MachineClass::Mill, "a", 120)]) };
        ids.push(
            alliance
                .try_book_on(order, terms(Objective::Cheapest), &[("mill", day + hour * HOUR)], 0)
                .unwrap(),
        );
    }
    let before = alliance.state.clone();
    for step in descent::steps(&Problem::of(&before).unwrap(), View::of(&before).as_of(before.now()), 1) {
        let cost_fen = alliance.state.cost_fen();
        alliance.plan(PlanKind::Optimisation, step).unwrap();
        assert!(alliance.state.cost_fen() <= cost_fen - SAVING_MIN_FEN);
    }
    let moved = ids.iter().filter(|id| alliance.place(id, 0).unwrap().0 == "cheap").count();
    assert!((4..ids.len()).contains(&moved), "{moved}");
    for id in &ids {
        assert!(
            crate::pool::reserve::confidence(View::of(&alliance.state), id)
                >= crate::pool::reserve::confidence(View::of(&before), id),
            "{id}"
        );
    }
}
