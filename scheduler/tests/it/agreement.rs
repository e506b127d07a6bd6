//! The planner and the state machine agree to the second and to the fen, though they share no code: what
//! the one proposes the other accepts, at the times, the price and the cost that were said.
//!
//! Random alliances live through random days (`world.rs`). `MILLPOOL_SEEDS` is how many (50 by default),
//! `MILLPOOL_SEED` runs a single one again.

use crate::world::{World, operator};
use millpool_alliance::arrange::Layout;
use millpool_alliance::fulfilment::{
    Act, Action, Company, Fulfil, MaterialSupply, OrderOptions, ReviewRule, Rules, Site,
};
use millpool_alliance::line::{Phase, Use};
use millpool_alliance::lots::Whole;
use millpool_alliance::{
    Command, Entry, Format, MachineId, Move, Objective, Order, PlanFigures, PlanKind, PlantId, PrincipalId,
    Reply, State, Terms, invariants,
};
use millpool_scheduler_planner::optimise::{Improvement, Optimiser, Problem};
use millpool_scheduler_planner::pool::Pool;
use millpool_scheduler_planner::{BookingRequest, amendment, quote, remake, repair};
use millpool_solver as solver;
use std::sync::Arc;
use std::time::Duration;

fn seeds() -> Vec<u64> {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse().ok());
    match number("MILLPOOL_SEED") {
        Some(seed) => vec![seed],
        None => (0..number("MILLPOOL_SEEDS").unwrap_or(50)).collect(),
    }
}

/// A world with the pool that the planner keeps beside it.
struct Planned {
    seed: u64,
    world: World,
    pool: Pool,
    /// What was tried, to see that the test tests something.
    tally: Tally,
}

#[derive(Default, Debug)]
struct Tally {
    candidates: usize,
    booked: usize,
    repaired: usize,
    rescued: usize,
    unplaced: usize,
    optimised: usize,
    tooling: usize,
    /// Moves that were found before something else was booked, and those of them that were kept.
    found: usize,
    kept: usize,
    moved: usize,
    split: usize,
    rushed: usize,
    amended: usize,
    remade: usize,
}

impl Planned {
    fn new(seed: u64) -> Planned {
        let world = World::new(seed);
        let pool = Pool::build(&world.state, world.now);
        Planned { seed, world, pool, tally: Tally::default() }
    }

    fn entry(&self, command: Command) -> Entry {
        self.world.entry(operator(), command)
    }

    fn apply(&mut self, command: Command) -> Result<Reply, millpool_alliance::Refusal> {
        let outcome = self.world.apply(self.entry(command));
        for machine in &outcome.changes.machines {
            self.pool.refresh(&self.world.state, machine);
        }
        let broken = invariants::violations(&self.world.state);
        assert_eq!(broken, Vec::<String>::new(), "seed {}", self.seed);
        outcome.result
    }

    /// Every candidate could be booked as it is; one is.
    fn book(&mut self) {
        let (order, terms) = (self.world.order(), self.world.terms());
        let state = self.world.state.as_of(self.world.now);
        let Ok(found) = quote::candidates(&state, &self.pool, &order, &terms) else { return };
        // The pool that was kept is as good as a new one.
        let anew = Pool::build(&state, self.world.now);
        let anew = quote::candidates(&state, &anew, &order, &terms).unwrap();
        let of = |all: &[quote::Candidate]| -> Vec<_> {
            all.iter().map(|c| (c.seats.clone(), c.ends.clone(), c.price)).collect()
        };
        assert_eq!(of(&found), of(&anew), "seed {}", self.seed);
        self.best_is_among(&found, &order, &terms);
        self.all_that_can_are_asked(&order, &terms);
        let order = Arc::new(order);
        let mut commands = Vec::new();
        for candidate in &found {
            let command = Command::Book {
                buyer: PrincipalId::trusted("bo"),
                order: order.clone(),
                terms: terms.clone(),
                placement: candidate.seats.clone(),
                hold_s: if self.world.rng.chance(20) { 900 } else { 0 },
            };
            let (_, outcome) = self.world.trial(&self.entry(command.clone()));
            let booking = match outcome.result {
                Ok(Reply::Booking(booking)) => booking,
                other => match other {
                    Err(refusal) if refusal.reason == millpool_alliance::Reason::TooManyHolds => continue,
                    other => panic!("seed {}: {candidate:?}: {other:?}", self.seed),
                },
            };
            let places: Vec<_> = booking.steps.iter().map(|s| s.place.clone().unwrap()).collect();
            assert_eq!(
                places.iter().map(|p| p.end).collect::<Vec<_>>(),
                candidate.ends,
                "seed {}",
                self.seed
            );
            let changeovers: Vec<i64> = places.iter().map(|p| p.changeover_s).collect();
            assert_eq!(changeovers, candidate.changeovers_s, "seed {}", self.seed);
            assert_eq!(booking.completes_at(), Some(candidate.completes_at));
            assert_eq!(
                (&booking.promise.price, &booking.promise.carbon),
                (&candidate.price, &candidate.carbon)
            );
            commands.push(command);
            self.tally.candidates += 1;
        }
        if !commands.is_empty() {
            let command = self.world.rng.one(&commands).clone();
            self.apply(command).unwrap_or_else(|e| panic!("seed {}: {e}", self.seed));
            self.tally.booked += 1;
        }
    }

    /// A large or urgent order is split or moves other work. It gets the date and price that the search said, and no other
    /// booking is later or more expensive than it may be.
    fn arrange(&mut self) {
        let (order, terms) = (self.world.order(), self.world.terms());
        let r = &mut self.world.rng;
        let due = order.release.max(self.world.now) + r.within(2 * 3600, 20 * 3600);
        let (quantity, machines_max) = (r.within(1, 40), *r.one(&[0, 2, 32]));
        let order = Arc::new(Order { quantity, machines_max, due, deadline: None, ..order });
        let wish =
            BookingRequest { buyer: PrincipalId::trusted("bo"), order, terms, quoted: None, hold_s: 0 };
        self.apply(Command::Tick).unwrap();
        let before = self.world.state.clone();
        let Ok(fit) = wish.best_option(&before, &self.pool, true) else { return };
        let unchecked = quote::best_layout(&before, &self.pool, &wish.order, &wish.terms);
        self.tally.found += 1;
        self.tally.kept += usize::from(unchecked.unwrap().layout == fit.layout);
        let BookingRequest { buyer, order, terms, hold_s, .. } = wish;
        let change = millpool_alliance::arrange::Change::Book { buyer, order, terms, hold_s };
        let reply = self.apply(Command::Arrange { change, layout: fit.layout.clone() });
        let reply = reply.unwrap_or_else(|e| panic!("seed {}: {fit:?}: {e}", self.seed));
        let whole = Whole::of(reply.lots()).unwrap();
        let booked = (whole.quantity(), whole.completes_at(), whole.promise().price.total_fen());
        assert_eq!(
            booked,
            (quantity, Some(fit.candidate.completes_at), fit.price_fen()),
            "seed {}",
            self.seed
        );
        self.nobody_else_suffers(&before, whole);
        self.tally.split += usize::from(whole.lots.len() > 1);
        self.tally.rushed += usize::from(!fit.layout.moves.is_empty());
    }

    fn nobody_else_suffers(&self, before: &State, own: Whole<'_>) {
        for was in before.open_bookings().filter(|was| was.id.whole() != own.first.id) {
            let is = self.world.state.bookings().get(&was.id).unwrap();
            let allowed = before.price_as_placed(was).map(|fen| fen.max(was.promise.price.total_fen()));
            assert_eq!(is.promise, was.promise, "seed {}", self.seed);
            assert!(is.lateness_s() <= was.lateness_s(), "seed {}: {}", self.seed, was.id);
            assert!(self.world.state.price_as_placed(is) <= allowed, "seed {}: {}", self.seed, was.id);
        }
    }

    /// Some booking is amended, or remade if it was delivered short. What is committed is what the preview showed.
    fn amend(&mut self) {
        self.apply(Command::Tick).unwrap();
        let before = self.world.state.clone();
        let ids: Vec<_> = before.bookings().values().map(|lot| lot.id.whole()).collect();
        if ids.is_empty() {
            return;
        }
        let id = *self.world.rng.one(&ids);
        let (lots, other) = (before.lots(&id), self.world.order());
        let old = Whole::of(&lots).unwrap().order();
        let order = match self.world.rng.within(0, 2) {
            0 => Order { quantity: self.world.rng.within(1, 30), ..old },
            1 => Order { due: other.due.max(old.release + 60), deadline: None, ..old },
            _ => other,
        };
        let amended = amendment(&before, &operator(), id, Arc::new(order.clone()), &Terms::default());
        let is_amended = amended.is_ok();
        let Ok(preview) = amended.or_else(|_| remake(&before, &operator(), id)) else { return };
        let reply = self.apply(preview.command).unwrap_or_else(|e| panic!("seed {}: {e}", self.seed));
        assert_eq!(reply.lots(), preview.lots, "seed {}", self.seed);
        let whole = Whole::of(reply.lots()).unwrap();
        if is_amended {
            assert_eq!(whole.order(), order, "seed {}", self.seed);
        }
        self.nobody_else_suffers(&before, whole);
        *if is_amended { &mut self.tally.amended } else { &mut self.tally.remade } += 1;
    }

    /// The pool's indexes come to the machines that the rules would, and the search to their prices and carbon.
    fn all_that_can_are_asked(&self, order: &Order, terms: &Terms) {
        let (state, pool) = (self.world.state.as_of(self.world.now), &self.pool);
        let job = pool.job_of_order(&state, order, terms).unwrap();
        for (operation, op) in order.route.iter().zip(&job.ops) {
            let lent = state.stations().values().filter(|s| !s.open.is_empty());
            let can = lent.filter(|s| millpool_alliance::eligibility::eligible(order, operation, &s.machine));
            let asked: Vec<_> = op.modes.iter().map(|mode| pool.machine(mode.machine)).collect();
            assert_eq!(asked, can.map(|s| s.id()).collect::<Vec<_>>(), "seed {}", self.seed);
        }
        for way in solver::place(&pool.shop, &pool.lines, &job, solver::Cost::Charge) {
            let machines: Vec<_> = pool.seats(&way).into_iter().map(|(machine, _)| machine).collect();
            let (price, carbon) = state.price(order, &machines).unwrap();
            assert_eq!((way.charge, way.carbon), (price.total_fen(), carbon.total_g()), "seed {}", self.seed);
        }
    }

    /// What is booked without a quote, for which less is searched, is as good as the best of a quote that is promised on time;
    /// or else that keeps to the promise that is asked for; or else by the sum of its price and its delay.
    fn best_is_among(&self, found: &[quote::Candidate], order: &Order, terms: &Terms) {
        let by = |objective, c: &quote::Candidate| match objective {
            Objective::Fastest => (c.completes_at, c.price.total_fen()),
            Objective::Cheapest => (c.price.total_fen(), c.completes_at),
            Objective::Greenest => (c.carbon.total_g(), c.price.total_fen()),
        };
        let state = self.world.state.as_of(self.world.now);
        for objective in [Objective::Fastest, Objective::Cheapest, Objective::Greenest] {
            let best = quote::best(&state, &self.pool, order, &Terms { objective, ..terms.clone() }).unwrap();
            let is_on_time =
                |c: &&quote::Candidate| state.promise_by(order, terms, c.completes_at) <= order.due;
            let mut in_time: Vec<_> = found.iter().filter(is_on_time).collect();
            if in_time.is_empty() && terms.promised_by.is_some() {
                in_time = found.iter().filter(|c| c.completes_at <= order.due).collect();
            }

            if in_time.is_empty() && terms.promised_by.is_none() && objective != Objective::Fastest {
                let late_fen = |c: &quote::Candidate| {
                    let promise = state.promise_by(order, terms, c.completes_at);
                    c.price.total_fen() + (promise - order.due) * state.policy().tardiness_fen_per_minute / 60
                };
                assert!(
                    found.iter().all(|c| late_fen(&best) <= late_fen(c)),
                    "seed {}, {objective:?}",
                    self.seed
                );
                continue;
            }

            let options = if in_time.is_empty() { found.iter().collect() } else { in_time };
            let quoted = options.into_iter().map(|c| by(objective, c)).min();
            assert_eq!(Some(by(objective, &best)), quoted, "seed {}, {objective:?}", self.seed);
        }
    }

    /// Whatever has lost its place gets one that is accepted, or there is none.
    fn repair(&mut self) {
        for id in repair::backlog(&self.world.state) {
            let state = self.world.state.as_of(self.world.now);
            let booking = state.bookings().get(&id).unwrap().clone();
            let Some(moves) = repair::moves(&state, &mut self.pool, &booking) else {
                self.tally.unplaced += 1;
                continue;
            };
            let command = Command::CommitPlan {
                kind: PlanKind::Repair,
                base_revision: self.world.state.revision(),
                moves: moves.clone(),
                figures: PlanFigures::default(),
            };
            let before = self.told();
            self.apply(command)
                .unwrap_or_else(|e| panic!("seed {}: {id} to {moves:?}: {e}\n{before}", self.seed));
            let now = self.world.state.bookings().get(&id).unwrap();
            let begun = now.steps.iter().rposition(|s| !s.is_planned()).map_or(0, |last| last + 1);
            let placed = now.steps[begun..].iter().all(|s| s.place.is_some());
            assert!(placed, "seed {}: {id} has its places", self.seed);
            let is_stranded = booking.steps.iter().any(|step| state.stranded_by(&booking, step).is_some());
            let late_before = booking.lateness_s().filter(|late| *late > 0 && !is_stranded);
            if let Some(late_before) = late_before {
                let late = now.lateness_s().unwrap();
                let is_worth_it = late <= 0 || late + repair::LESS_LATE_S <= late_before;
                assert!(is_worth_it, "seed {}: {id} was {late_before} s late, and is {late} s", self.seed);
                self.tally.rescued += 1;
            }
            self.tally.repaired += 1;
        }
    }

    /// What the solver makes of the plan is accepted, costs what it says, and not less than it proves.
    fn optimise(&mut self, iterations: u64) {
        let ready_in_s = 120;
        let state = self.world.state.as_of(self.world.now + ready_in_s);
        let Some(problem) = Problem::of(&state) else { return };
        let options = solver::Options {
            iterations: Some(iterations),
            time_limit: Duration::from_secs(3600),
            threads: 1,
            seed: self.seed,
            ..Default::default()
        };
        let flaws = problem.flaws();
        assert!(flaws.is_empty(), "seed {}: {flaws:#?}\n{}", self.seed, self.told());
        let solved = problem.solve(&options, |_| {});
        let solved = solved.unwrap_or_else(|e| {
            panic!("seed {}: the plan as it stands is one: {e}\n{}", self.seed, self.told())
        });
        let mut improvement =
            solved.unwrap_or_else(|| panic!("seed {}: the plan as it stands is never worse", self.seed));
        if self.world.rng.chance(50) {
            improvement = self.fit(&improvement, options, ready_in_s);
        }
        let f = improvement.figures;
        assert!(f.bound_fen <= f.cost_fen && f.cost_fen <= f.cost_before_fen, "seed {}: {f:?}", self.seed);
        let stood = self.told();
        let before = self.world.state.cost_fen();
        let tooling = self.tooling();
        self.world.now += ready_in_s;
        let command = Command::CommitPlan {
            kind: PlanKind::Optimisation,
            base_revision: self.world.state.revision(),
            moves: improvement.moves.clone(),
            figures: f,
        };
        let (after, outcome) = self.world.trial(&self.entry(command.clone()));
        let by_changes = after.saved_fen(&self.world.state, &outcome.changes);
        assert_eq!(by_changes, before - after.cost_fen(), "seed {}", self.seed);
        // A hold may have expired meanwhile; then the plan is another.
        let expired = |s: &State| s.open_bookings().count();
        let mut later = self.world.state.clone();
        later.apply(self.world.revision + 1, &self.entry(Command::Tick));
        if expired(&later) != expired(&self.world.state) {
            return;
        }
        if let Err(refusal) = self.apply(command) {
            panic!("seed {}: {refusal}: {:?}\n{stood}", self.seed, improvement.moves);
        }
        let saved = before - self.world.state.cost_fen();
        let said = f.cost_before_fen - f.cost_fen;
        // A changeover that nothing needs any more goes, and what it cost with it.
        let as_said = if self.tooling() < tooling { saved >= said } else { saved == said };
        assert!(as_said, "seed {}: saved {saved}: {f:?}\n{stood}", self.seed);
        assert!(
            f.bound_fen <= f.cost_before_fen - saved,
            "seed {}: saved {saved}: {f:?}\n{stood}",
            self.seed
        );
        self.tally.optimised += 1;
        self.tally.tooling += tooling;
        self.tally.moved += improvement.moves.len();
    }

    /// Something is booked while the solver works, and what it found is fitted to that.
    fn fit(&mut self, found: &Improvement, options: solver::Options, ready_in_s: i64) -> Improvement {
        self.book();
        let state = self.world.state.as_of(self.world.now + ready_in_s);
        let problem = Problem::of(&state).unwrap();
        let options = solver::Options { iterations: Some(0), ..options };
        let fitted = problem.solve_with(&found.moves, &options).unwrap().unwrap();
        let kept = |m: &&Move| found.moves.contains(m);
        self.tally.found += found.moves.len();
        self.tally.kept += fitted.moves.iter().filter(kept).count();
        fitted
    }

    /// The plan as it stands, for people.
    fn told(&self) -> String {
        let mut text = format!("now {}\n", self.world.now);
        for station in self.world.state.stations().values() {
            let windows: Vec<_> = station.open.iter().map(|w| (w.start, w.end)).collect();
            text += &format!("{} set up for {:?}, open {windows:?}\n", station.id(), station.family);
            for o in &station.line {
                let split = if o.splittable { "splittable" } else { "" };
                let (start, end, change, work) = (o.start, o.end, o.changeover_s, o.work_s);
                text += &format!(
                    "  [{start}, {end}) {} {:?} {:?} changeover {change} work {work} {split}\n",
                    o.family, o.phase, o.purpose
                );
            }
        }
        for b in self.world.state.open_bookings() {
            let steps: Vec<_> = b.steps.iter().map(|s| (&s.place, &s.progress)).collect();
            text += &format!("{} {:?} promised by {}: {steps:?}\n", b.id, b.status, b.promise.by);
        }
        text
    }

    /// How many changeovers there are whose work was taken away.
    fn tooling(&self) -> usize {
        let lines = self.world.state.stations().values().flat_map(|s| &s.line);
        lines.filter(|o| o.purpose == Use::Tooling && o.phase == Phase::Planned).count()
    }

    fn apply_random_event(&mut self) {
        self.world.apply_random_event();
        self.pool.catch_up(&self.world.state);
    }
}

/// It works on from the list that it has, and hears of nothing else.
#[test]
fn a_silent_plant_keeps_its_work_and_gets_no_other() {
    let (mut quoted, mut moved) = (0, 0);
    for seed in seeds() {
        let mut planned = Planned::new(seed);
        (0..12).for_each(|_| planned.book());
        let (plant, since) = (PlantId::trusted("p-0"), Some(planned.world.now));
        planned.apply(Command::NoteSilence { plant: plant.clone(), since }).unwrap();
        let state = planned.world.state.as_of(planned.world.now + 120);
        let is_silent =
            |machine: &MachineId| state.stations().get(machine).is_some_and(|s| s.machine.plant == plant);
        let (order, terms) = (planned.world.order(), planned.world.terms());
        let found = quote::candidates(&state, &Pool::build(&state, state.now()), &order, &terms);
        for (machine, _) in found.iter().flatten().flat_map(|candidate| &candidate.seats) {
            assert!(!is_silent(machine), "seed {seed}");
            quoted += 1;
        }
        let Some(problem) = Problem::of(&state) else { continue };
        let options = solver::Options { iterations: Some(2000), threads: 1, seed, ..Default::default() };
        for found in problem.solve(&options, |_| {}).unwrap().iter().flat_map(|better| &better.moves) {
            let booking = &state.bookings().get(&found.booking).unwrap();
            let stood = booking.steps[found.operation as usize].place.as_ref().unwrap();
            assert!(!is_silent(&found.machine) && !is_silent(&stood.machine), "seed {seed}: {found:?}");
            moved += 1;
        }
    }
    assert!(quoted > 0 && moved > 0, "{quoted} quoted, {moved} moved");
}

#[test]
fn what_is_quoted_can_be_booked_and_what_is_displaced_is_placed() {
    let mut total = Tally::default();
    for seed in seeds() {
        let mut planned = Planned::new(seed);
        for _ in 0..60 {
            match planned.world.rng.within(0, 9) {
                0..=4 => planned.book(),
                _ => planned.apply_random_event(),
            }
            if planned.world.rng.chance(70) {
                planned.repair();
            }
        }
        total.candidates += planned.tally.candidates;
        total.booked += planned.tally.booked;
        total.repaired += planned.tally.repaired;
        total.unplaced += planned.tally.unplaced;
        total.rescued += planned.tally.rescued;
    }
    println!("{total:?}");
    if seeds().len() >= 50 {
        assert!(total.candidates > 300 && total.booked > 250 && total.repaired > 50, "{total:?}");
        assert!(total.rescued > 0, "{total:?}");
    }
}

#[test]
fn an_optimised_plan_is_accepted_and_costs_what_the_solver_says() {
    let mut total = Tally::default();
    for seed in seeds() {
        let mut planned = Planned::new(seed);
        for round in 1..=40 {
            match planned.world.rng.within(0, 9) {
                0..=5 => planned.book(),
                _ => planned.apply_random_event(),
            }
            if planned.world.rng.chance(50) {
                planned.repair();
            }
            if round % 10 == 0 {
                planned.optimise(300);
            }
        }
        total.optimised += planned.tally.optimised;
        total.moved += planned.tally.moved;
        total.tooling += planned.tally.tooling;
        total.found += planned.tally.found;
        total.kept += planned.tally.kept;
    }
    println!("{total:?}");
    if seeds().len() >= 50 {
        assert!(total.optimised > 80 && total.moved > 50 && total.tooling > 0, "{total:?}");
        assert!(2 * total.kept > total.found, "{total:?}");
    }
}

#[test]
fn most_of_a_saving_survives_bookings_that_arrive_during_the_search() {
    let (mut found_fen, mut kept_fen) = (0, 0);
    for seed in seeds() {
        let (mut planned, mut optimiser) = (Planned::new(seed), Optimiser::default());
        for _ in 0..3 {
            planned.apply_random_event();
            planned.repair();
            (0..8).for_each(|_| planned.book());
            planned.apply(Command::Tick).unwrap();
            let Some(problem) = Problem::of(&planned.world.state) else { continue };
            let limits = solver::Options { iterations: Some(300), ..Default::default() };
            let mut pending = optimiser.search(&problem, limits).unwrap();
            let Some(undisturbed) = pending.propose(&planned.world.state, 0) else { continue };
            found_fen += undisturbed.figures.cost_before_fen - undisturbed.figures.cost_fen;
            (0..3).for_each(|_| planned.book());
            while let Some(Improvement { moves, figures, .. }) = pending.propose(&planned.world.state, 0) {
                let (before, base_revision) =
                    (planned.world.state.cost_fen(), planned.world.state.revision());
                let command =
                    Command::CommitPlan { kind: PlanKind::Optimisation, base_revision, moves, figures };
                planned.apply(command).unwrap_or_else(|e| panic!("seed {seed}: {e}"));
                pending.committed(figures);
                let (saved, published) =
                    (before - planned.world.state.cost_fen(), figures.cost_before_fen - figures.cost_fen);
                assert!(saved > 0 && saved >= published, "seed {seed}: saved {saved}: {figures:?}");
                assert!(figures.bound_fen <= figures.cost_fen, "seed {seed}: {figures:?}");
                assert_eq!(figures.bound_fen, undisturbed.figures.bound_fen, "seed {seed}");
                kept_fen += published;
            }
        }
    }
    println!("{kept_fen} of {found_fen} fen were kept");
    assert!(seeds().len() < 50 || 3 * kept_fen > 2 * found_fen);
}

#[test]
fn sub_lots_rush_orders_and_amendments_keep_every_rule() {
    let mut total = Tally::default();
    for seed in seeds() {
        let mut planned = Planned::new(seed);
        planned.world.has_real_routes = true;
        for _ in 0..80 {
            match planned.world.rng.within(0, 9) {
                0..=2 => planned.book(),
                3..=5 => planned.arrange(),
                6 => planned.amend(),
                _ => planned.apply_random_event(),
            }
            planned.repair();
        }
        total.found += planned.tally.found;
        total.kept += planned.tally.kept;
        total.split += planned.tally.split;
        total.rushed += planned.tally.rushed;
        total.amended += planned.tally.amended;
        total.remade += planned.tally.remade;
        planned.optimise(100);
        crate::wire::assert_replays(&planned.world);
    }
    println!("{total:?}");
    if seeds().len() >= 50 {
        assert!(total.split > 10 && total.rushed > 20 && total.amended > 20 && total.remade > 0, "{total:?}");
        assert!(
            100 * total.kept >= 98 * total.found,
            "the state machine refuses what the search finds: {total:?}"
        );
    }
}

/// Reviews, declines and material restrict the plan, and all of it survives the log and a snapshot.
#[test]
fn plans_are_accepted_with_reviews_declines_and_material() {
    use millpool_scheduler_store::wire::{command, snapshot};
    let (mut repaired, mut moved) = (0, 0);
    for mut planned in seeds().into_iter().map(Planned::new).filter(|planned| planned.world.has_real_routes) {
        let mut policy = planned.world.state.policy().clone();
        // A price on plant changes would be in the solver's cost and not in the plan's.
        let rules = Rules {
            plant_change_fen: 0,
            offer_ahead_s: 3600,
            review_s: 3600,
            material_transit_s: 1800,
            ..Rules::recommended()
        };
        policy.fulfilment = Some(rules.into());
        planned.apply(Command::PutPolicy { expected_revision: policy.revision, policy }).unwrap();
        let mut company = Company::new(millpool_alliance::ledger::Account::Member(
            millpool_alliance::MemberId::trusted("ya"),
        ));
        company.sites.push(Site {
            plant: Some(PlantId::trusted("p-0")),
            review: Some(ReviewRule::All),
            ..Site::default()
        });
        planned.apply(Command::Fulfil(Fulfil::PutCompany(company).into())).unwrap();
        planned.pool = Pool::build(&planned.world.state, planned.world.now);
        for round in 1..=24 {
            let options = OrderOptions {
                material_supply: Some(MaterialSupply::BuyerSends),
                planned_permille: vec![1350, 1000, 1050],
                ..Default::default()
            };
            let (order, terms) =
                (Order { options: Some(options.into()), ..planned.world.order() }, Terms::default());
            if let Ok(best) =
                quote::best(&planned.world.state.as_of(planned.world.now), &planned.pool, &order, &terms)
            {
                planned
                    .apply(Command::Book {
                        buyer: PrincipalId::trusted("bo"),
                        order: order.into(),
                        terms,
                        placement: best.seats,
                        hold_s: 0,
                    })
                    .unwrap();
            }
            for todo in
                planned.world.state.clone().travellers().values().flat_map(|traveller| traveller.todos.last())
            {
                let action = *planned.world.rng.one(&[
                    Action::AcceptJob,
                    Action::AcceptJob,
                    Action::DeclineJob,
                    Action::Receive,
                ]);
                let act = Act { text: "why".into(), ..Act::new(todo.lot, action, todo.subject) };
                let _ = planned.apply(Command::Fulfil(Fulfil::Act(act, Layout::default()).into()));
            }
            planned.apply_random_event();
            planned.apply(Command::Tick).unwrap();
            planned.repair();
            if round % 12 == 0 {
                planned.optimise(200);
            }
        }
        let World { state, entries, .. } = &planned.world;
        assert_eq!(invariants::violations(state), Vec::<String>::new());
        let image = snapshot::decode(&snapshot::encode(&state.image()), state.format()).unwrap();
        assert_eq!(State::from_image(image).hash(), state.hash());
        for entry in entries.iter().filter(|entry| matches!(entry.command, Command::Fulfil(_))) {
            assert_eq!(
                &command::decode(&command::encode(entry, Format::NEWEST), Format::NEWEST).unwrap(),
                entry
            );
        }
        (repaired, moved) = (repaired + planned.tally.repaired, moved + planned.tally.moved);
    }
    assert!(repaired > 0 && moved > 0, "{repaired} repaired, {moved} moved");
}

/// The invariants fail if a slot moves without a disturbance, and the steps fail if the planner tries to move one.
#[test]
fn plans_go_around_hourly_slots() {
    use millpool_alliance::fulfilment::{Fulfil, HourlyMachine, SlotRequest, SlotSearch};
    use millpool_scheduler_store::wire::snapshot;
    let (mut slots, mut moved) = (0, 0);
    for seed in seeds().into_iter().step_by(4) {
        let mut planned = Planned::new(seed);
        planned.world.has_real_routes = true;
        planned.pool = Pool::build(&planned.world.state, planned.world.now);
        // The solver's cost omits a slot's changeover if a move makes it the first work that its machine ever does.
        for station in
            planned.world.state.clone().stations().values().filter(|station| station.family.is_some())
        {
            let hourly = HourlyMachine {
                machine: station.id().clone(),
                enabled: true,
                allows_remote: false,
                note: "-".into(),
            };
            planned.apply(Command::Fulfil(Fulfil::PutHourly(hourly).into())).unwrap();
        }
        for round in 1..=12 {
            planned.apply(Command::Tick).unwrap();
            let search =
                SlotSearch { length_s: 3600, until: planned.world.now + 86_400, ..Default::default() };
            let found = planned.world.state.free_slots(&operator(), search).unwrap().machines;
            if !found.is_empty() {
                let free = planned.world.rng.one(&found);
                let request =
                    SlotRequest::new(free.hourly.machine.clone(), *planned.world.rng.one(&free.starts), 3600);
                planned
                    .apply(Command::Fulfil(Fulfil::BookSlot(request).into()))
                    .unwrap_or_else(|e| panic!("seed {seed}: {e}"));
                slots += 1;
            }
            planned.book();
            planned.arrange();
            planned.apply_random_event();
            planned.apply(Command::Tick).unwrap();
            planned.repair();
            if round % 6 == 0 {
                planned.optimise(200);
            }
        }
        let state = &planned.world.state;
        let image = snapshot::decode(&snapshot::encode(&state.image()), state.format()).unwrap();
        assert_eq!(State::from_image(image).hash(), state.hash());
        moved += planned.tally.moved + planned.tally.repaired + planned.tally.rushed;
    }
    assert!(slots > 0 && moved > 0, "{slots} slots, {moved} other moves");
}
