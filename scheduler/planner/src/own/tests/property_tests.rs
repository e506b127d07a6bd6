//! Seeded days of own orders, pins, bookings, optimisation, breakdowns and reports, checked against "who gives way".

use super::*;
use crate::optimise::{Optimiser, Problem};
use crate::wire::snapshot;
use millpool_alliance::encoding::checksum;
use millpool_alliance::{DisturbanceKind, Format, PlanKind, internals};

const MACHINES: [&str; 4] = ["m1", "m2", "锯床", "mill"];

struct Run {
    alliance: Alliance,
    seed: u64,
    orders: i64,
    /// Steps may share setups, be split, need tools and have whole cycles.
    has_constraints: bool,
    /// Own steps that pool work has delayed, and pool operations that own work has moved.
    moved: [usize; 2],
}

impl Run {
    fn below(&mut self, count: i64) -> i64 {
        self.seed = checksum(&(self.seed, 1_u64));
        (self.seed >> 33) as i64 % count
    }

    fn new(seed: u64) -> Run {
        let mut run = Run {
            alliance: Alliance::with(Vec::new()),
            seed,
            orders: 0,
            has_constraints: false,
            moved: [0; 2],
        };
        for (id, rate_fen_per_hour) in [("m1", 12_000), ("m2", 36_000)] {
            let (from, hours) = (MONDAY + run.below(6) * HOUR, 8 + run.below(10));
            let lent: Vec<_> =
                (0..20).map(|day| (from + day * DAY, from + day * DAY + hours * HOUR)).collect();
            let mill = millpool_alliance::registry::Machine {
                rate_fen_per_hour,
                ..machine(id, "ya-1", MachineClass::Mill)
            };
            run.alliance.lend(mill, &lent);
        }
        let plants = vec![PlantSettings { plant: site(), reports_progress: seed.is_multiple_of(2) }];
        apply(&mut run.alliance, OwnChange { plants, machines: vec![always("锯床")], ..Default::default() })
            .unwrap();
        run
    }

    fn own_order(&mut self) -> OwnChange {
        let steps = (0..=self.below(3)).map(|_| OwnStep {
            transfer_batch: [0, 7, 20][self.below(3) as usize],
            wait_s: 1700 * self.below(2) as u32,
            progress: (self.below(8) == 0).then(|| Stated {
                pieces_done: 20 * self.below(4) as u32,
                is_running: self.below(2) == 0,
                ..Default::default()
            }),
            ..OwnStep::on(
                &[MACHINES[self.below(4) as usize]],
                700 * self.below(3) as u32,
                20_000 + self.below(200_000) as u32,
            )
        });
        let mut steps: Vec<OwnStep> = steps.collect();
        if self.has_constraints {
            steps.iter_mut().for_each(|step| self.constrain(step));
        }
        let order = OwnOrder::new(
            &self.orders.to_string(),
            site(),
            60,
            self.alliance.now + self.below(5 * DAY),
            steps,
        );
        self.orders += 1;
        let other = self.below(2 * self.orders);
        adding([if other < self.orders - 1 { after(&other.to_string(), 500, order) } else { order }])
    }

    fn constrain(&mut self, step: &mut OwnStep) {
        step.setup_family = ["", "a", "a", "b"][self.below(4) as usize].into();
        step.machines_max = self.below(4) as u32;
        step.choices
            .extend((self.below(2) == 0).then(|| Choice { name: "mill".into(), ..Choice::default() }));
        step.needs.extend((self.below(6) == 0).then(|| need("fixture", false)));
        step.needs.extend((self.below(6) == 0).then(|| need("setter", true)));
        if self.below(8) == 0 {
            step.whole_cycles = true;
            step.pieces_per_cycle = 20;
            step.cycle_ms *= 20;
        }
    }

    /// Imports an order again, with other progress or another quantity.
    fn import_again(&mut self) {
        let reference = self.below(self.orders + 1).to_string();
        let Some(mut order) = own(&self.alliance).find(&reference).map(|of| of.order.clone()) else { return };
        order.quantity += 10 * self.below(2) as u32;
        for step in &mut order.steps {
            step.progress = (self.below(2) == 0).then(|| Stated {
                pieces_done: 20 * self.below(4) as u32,
                is_running: self.below(2) == 0,
                ..Default::default()
            });
        }
        apply(&mut self.alliance, OwnChange { is_import: true, ..adding([order]) }).unwrap();
    }

    fn outside(&mut self) -> StatedOutside {
        let stage = [OutsideStage::Open, OutsideStage::Sent, OutsideStage::Returned][self.below(3) as usize];
        StatedOutside {
            stage,
            sent_at: 0,
            back_at: self.below(2) * (self.alliance.now - DAY + self.below(3 * DAY)),
            is_unsent: self.below(2) == 0,
            pieces_back: 20 * self.below(3) as u32,
            passed_s: 600 * self.below(2) as u32,
        }
    }

    fn untidy_progress(&mut self) -> Stated {
        Stated {
            pieces_done: 15 * self.below(4) as u32,
            pieces_scrapped: 5 * self.below(2) as u32,
            is_running: self.below(3) == 0,
            is_done: self.below(4) == 0,
            is_counted: Some(self.below(2) == 0),
            may_be_running: self.below(3) == 0,
            outside: (self.below(2) == 0).then(|| self.outside()),
            run_left_s: (self.below(4) == 0).then(|| self.below(3 * HOUR) as u32),
            ..Stated::default()
        }
    }

    /// An export or a remedy. Returns whether it was accepted.
    fn remedy(&mut self) -> bool {
        let reference = self.below(self.orders).to_string();
        let mut order = view(&self.alliance, &reference).order.clone();
        let step = self.below(order.steps.len() as i64) as u32;
        order.steps.iter_mut().for_each(|step| step.progress = None);

        let mut change = OwnChange::default();
        match self.below(6) {
            0 => change = adding([OwnOrder { hold: Some(!order.is_held()), ..order }]),
            1 => change.interruptions.push(Interruption { reference, step, ..Default::default() }),
            2 => change.outside_reports.push(OutsideReport { reference, step, progress: self.outside() }),
            3 => {
                change.pins.push(Pin { reference, step, machine: "m2".into(), start: 0, adds_machine: true })
            }
            _ => {
                order.steps.iter_mut().for_each(|step| step.progress = Some(self.untidy_progress()));
                change = OwnChange { is_import: true, ..adding([order]) };
            }
        }
        apply(&mut self.alliance, change).is_ok()
    }

    fn step(&mut self) {
        let before = self.alliance.state.clone();
        match self.below(10) {
            0..=2 => {
                let change = self.own_order();
                let edit = apply(&mut self.alliance, change).unwrap().edit;
                self.moved[1] += edit.moves.len() + edit.waits.len();
                self.check_promises(&before);
            }
            3 => {
                let change = pinning(
                    &self.below(self.orders + 1).to_string(),
                    0,
                    "m1",
                    self.alliance.now + self.below(DAY),
                );
                if let Ok(draft) = drafted(&self.alliance, change, false) {
                    assert_eq!(commit(&mut self.alliance, draft.edit).err(), draft.refusal);
                }
                self.check_promises(&before);
            }
            4..=6 => {
                let mut order = Order {
                    due: self.alliance.now + HOUR + self.below(4 * DAY),
                    ..milling(1 + self.below(5))
                };
                order.route[0].splittable = self.below(2) == 0;
                order.route[0].setup_family = ["a", "b"][self.below(2) as usize].into();
                let objective = [Objective::Fastest, Objective::Cheapest][self.below(2) as usize];
                book_best(&mut self.alliance, order, objective);
                self.check_own_work(&before);
            }
            7 => self.optimise(),
            _ => self.events(),
        }
    }

    fn optimise(&mut self) {
        // A refused report advances the clock without retiming own work. The leader's tick does that.
        self.alliance.tick(self.alliance.now);

        let Some(problem) = Problem::of(&self.alliance.state) else { return };
        assert_eq!(problem.flaws(), Vec::<String>::new());
        let limits = millpool_solver::Options {
            iterations: Some(30),
            without: Some(millpool_solver::Part::Bound),
            ..Default::default()
        };
        let mut pending = Optimiser::default().search(&problem, limits).unwrap();
        while let Some(proposal) = pending.propose(&self.alliance.state, 0) {
            let before = self.alliance.state.clone();
            self.alliance.plan(PlanKind::Optimisation, proposal.moves).unwrap();
            pending.committed(proposal.figures);
            self.check_own_work(&before);
        }
    }

    fn events(&mut self) {
        let (now, machine) = (self.alliance.now + self.below(3 * HOUR), MACHINES[self.below(2) as usize]);
        let before = self.alliance.state.clone();
        self.alliance.tick(now);
        self.check_only_running_steps_move_bookings(&before);

        let (id, k) = (BookingId::of_own_order(1 + self.below(self.orders + 1) as u32), self.below(2) as u32);
        let until = now + 1 + self.below(8 * HOUR);
        let what = [started(&id, k), progress(&id, k, until), finished(&id, k), down(until)]
            [self.below(4) as usize]
            .clone();
        self.alliance.happens(machine, what);
        for id in crate::repair::backlog(&self.alliance.state) {
            let before = self.alliance.state.clone();
            if let Some(moves) =
                crate::repair::moves(&before, &mut Pool::build(&before, now), self.alliance.booking(&id))
            {
                self.alliance.plan(PlanKind::Repair, moves).unwrap();
                let is_saved = causes(&self.alliance, &id).contains(&DisturbanceKind::Breakdown)
                    && !self.alliance.booking(&id).at_risk();
                if !is_saved {
                    self.check_own_work(&before);
                }
            }
        }
    }

    /// A person's report after some time without a tick. Returns whether it was accepted.
    fn report_by_hand(&mut self) -> bool {
        self.alliance.now += self.below(2 * HOUR);
        let id = BookingId::of_own_order(1 + self.below(self.orders) as u32);
        let step = self.below(2) as u32;
        let machine = machine_id(MACHINES[self.below(2) as usize]);

        let what = match self.below(4) {
            0 => progress(&id, step, self.alliance.now + HOUR),
            1 => finished(&id, step),
            _ => started(&id, step),
        };
        self.alliance.try_do(owner(), Command::ReportManually { machine, what }).is_ok()
    }

    /// As time passes, a booking waits for a step that is known to run on its machine, and for no other own work.
    fn check_only_running_steps_move_bookings(&self, before: &State) {
        let own = before.own_plan(&ya()).unwrap();
        let running = own.plan.tasks.iter().filter(|task| task.stage == Stage::Running && !task.is_assumed);
        let busy: Vec<_> =
            running.filter_map(|task| Some(&own.book.machines[task.machine? as usize].id)).collect();

        assert_eq!(before.bookings().len(), self.alliance.state.bookings().len());
        for (old, new) in before.bookings().values().zip(self.alliance.state.bookings().values()) {
            if old.steps[0].place.as_ref().is_none_or(|place| !busy.contains(&&place.machine)) {
                assert_eq!(old, new, "unreported own work moved a booking");
            }
        }
    }

    fn check_own_work(&mut self, before: &State) {
        for (old, new) in before.own_plan(&ya()).unwrap().orders().zip(own(&self.alliance).orders()) {
            let end = |of: OrderView<'_>| of.outlook.completes_at.unwrap_or(i64::MAX);
            assert!(end(new) <= end(old).max(old.order.due));
            for (was, is) in old.route.iter().zip(new.route).filter(|(was, is)| was.start != is.start) {
                assert!(was.start > before.now() + before.policy().freeze_s && was.pinned_start == 0);
                self.moved[0] += usize::from(is.start > was.start);
            }
        }
    }

    /// No open step ends before the one that feeds it, unless people have started it out of sequence.
    fn check_pieces(&self) {
        let own = own(&self.alliance);

        for of in own.orders().filter(|of| of.outlook.completes_at.is_some()) {
            let route = own.whole_route(of);
            for k in 1..route.len() {
                let is_reported = own.runs(of, k).any(|(run, at)| run.route[at].is_reported);
                let is_fed = route[k].is_open() && route[k - 1].is_open() && !is_reported;
                let has_all = route[k - 1].pieces_made >= route[k - 1].pieces;
                assert!(!is_fed || has_all || route[k - 1].end <= route[k].end, "step {k} of {route:#?}");
            }
            for (pieces, k) in own.pieces(of).iter().zip(1..) {
                let lost: u32 = of.route[..k].iter().map(Task::pieces_lost).sum();
                let sum = pieces.upstream + pieces.waiting + pieces.running + pieces.done;
                assert_eq!(sum, of.order.quantity.saturating_sub(lost));
            }
        }
    }

    fn check_promises(&self, before: &State) {
        for (old, new) in before.bookings().values().zip(self.alliance.state.bookings().values()) {
            assert!(old.promise == new.promise && old.disturbances == new.disturbances);
            assert!(new.lateness_s().unwrap_or(i64::MAX) <= old.lateness_s().unwrap_or(i64::MAX));
        }
    }
}

/// The invariants also check that pool work stays in lent time, and that nothing overlaps.
#[test]
fn pool_and_own_work_give_way_only_within_their_limits() {
    let mut moved = [0; 2];
    for seed in 0..56 {
        println!("seed {seed}");
        let mut run = Run::new(seed);
        (0..50).for_each(|_| run.step());
        let image = snapshot::decode(&snapshot::encode(&run.alliance.state.image()), Format::NEWEST).unwrap();
        assert_eq!(State::from_image(image).hash(), run.alliance.state.hash());
        moved = [moved[0] + run.moved[0], moved[1] + run.moved[1]];
    }
    assert!(moved[0] > 100 && moved[1] > 10, "{moved:?}");
}

#[test]
fn reports_between_ticks_keep_the_invariants() {
    let mut accepted = 0;

    for seed in 0..20 {
        println!("seed {seed}");
        let mut run = Run::new(seed);
        for _ in 0..8 {
            let change = run.own_order();
            apply(&mut run.alliance, change).unwrap();
        }
        accepted += (0..30).filter(|_| run.report_by_hand()).count();
    }

    assert!(accepted > 100, "{accepted}");
}

#[test]
fn a_report_gives_the_times_of_a_whole_pass() {
    let member = MemberId::trusted("ya");
    let mut compared = 0;

    for seed in 0..20 {
        let mut run = Run::new(seed);
        for _ in 0..16 {
            let change = run.own_order();
            apply(&mut run.alliance, change).unwrap();
        }

        for round in 0..30 {
            if round % 5 == 0 {
                run.step();
            }
            if run.report_by_hand() {
                let whole = internals::retimed_in_full(&run.alliance.state, &member).unwrap();
                let stored = own(&run.alliance).plan;
                assert_eq!((&stored.tasks, &stored.outlooks), (&whole.tasks, &whole.outlooks), "seed {seed}");

                let restored = State::from_image(run.alliance.state.image());
                for station in restored.stations().values() {
                    assert_eq!(
                        run.alliance.state.own_line(station),
                        restored.own_line(station),
                        "seed {seed}"
                    );
                }
                compared += 1;
            }
        }
    }
    assert!(compared > 100, "{compared}");
}

#[test]
fn shared_setups_sub_lots_tools_and_cycles_keep_the_same_limits() {
    let seeds = std::env::var("MILLPOOL_PROPTEST_CASES").map_or(16, |count| count.parse().unwrap());
    let mut shared = 0;
    let mut split = 0;

    for seed in 0..seeds {
        println!("seed {seed}");
        let mut run = Run { has_constraints: true, ..Run::new(seed) };
        let tools =
            vec![tool("fixture", 1 + seed as u32 / 2 % 2, Vec::new()), tool("setter", 1, daily(9, 15))];
        apply(&mut run.alliance, OwnChange { tools, ..Default::default() }).unwrap();
        for _ in 0..8 {
            (0..6).for_each(|_| run.step());
            run.import_again();
        }

        let image = snapshot::decode(&snapshot::encode(&run.alliance.state.image()), Format::NEWEST).unwrap();
        assert_eq!(State::from_image(image).hash(), run.alliance.state.hash());
        let tasks = &own(&run.alliance).plan.tasks;
        shared += tasks.iter().filter(|task| task.set_up_since.is_some()).count();
        split += tasks.iter().filter(|task| task.pieces_elsewhere > 0).count();
    }
    assert!(shared > 20 && split > 5, "{shared} {split}");
}

#[test]
fn untidy_exports_and_remedies_keep_the_invariants() {
    let seeds = std::env::var("MILLPOOL_PROPTEST_CASES").map_or(12, |count| count.parse().unwrap());
    let mut accepted = 0;

    for seed in 0..seeds {
        println!("seed {seed}");
        let mut run = Run { has_constraints: seed % 3 == 2, ..Run::new(seed) };
        for _ in 0..5 {
            let change = run.own_order();
            apply(&mut run.alliance, change).unwrap();
        }
        for _ in 0..20 {
            accepted += u64::from(run.remedy());
            run.check_pieces();
            run.events();
            run.check_pieces();
        }

        let image = snapshot::decode(&snapshot::encode(&run.alliance.state.image()), Format::NEWEST).unwrap();
        assert_eq!(State::from_image(image).hash(), run.alliance.state.hash());
    }
    assert!(accepted > 10 * seeds, "{accepted}");
}
