//! Tests of placement against exhaustive enumeration on small instances.

use millpool_solver::internals::{
    Least, Placer, Query, Random, Rest, Span, State, gap_from, greedy, interchangeable, place_best_with,
    span_of,
};
use millpool_solver::*;

use crate::tiny;

/// Every chain at every tick, one operation after another, judged from the rules alone.
struct Exhaustive<'a> {
    shop: &'a Shop,
    lines: &'a Lines,
    job: &'a Job,
    criterion: Cost,
    horizon: Tick,
    /// The resources that the lines hold, tick by tick.
    taken: &'a [(usize, Tick)],
    found: Vec<(Tick, Fen, i64)>,
}

impl Exhaustive<'_> {
    fn extend(&mut self, chain: &mut Vec<(usize, Tick)>) {
        let k = chain.len();
        if k == self.job.ops.len() {
            self.found.extend(self.price(chain));
            return;
        }
        let from = chain.last().map_or(0, |c| c.1 + self.job.ops[k - 1].mode_on(c.0).unwrap().duration);
        for mode in &self.job.ops[k].modes {
            for start in from..self.horizon {
                chain.push((mode.machine, start));
                self.extend(chain);
                chain.pop();
            }
        }
    }

    fn price(&self, chain: &[(usize, Tick)]) -> Option<(Tick, Fen, i64)> {
        let (mut cost, mut charge, mut carbon, mut carbons) = (0, 0, 0, 0);
        let (mut at, mut ready) = (self.job.origin, self.job.release);
        let mut setups = vec![0; chain.len()];
        let mut ends = vec![0; chain.len()];
        for m in 0..self.lines.machines() {
            let growth = self.price_line(m, chain, &mut ends, &mut setups)?;
            cost += growth * self.shop.machines[m].setup_cost_per_tick;
            carbon += growth * self.shop.machines[m].setup_carbon_per_tick;
        }
        for (k, &(m, start)) in chain.iter().enumerate() {
            let (there, mode) = (self.shop.machines[m].plant, self.job.ops[k].mode_on(m)?);
            let trip = |rows: &[Vec<i64>]| at.map_or(0, |p| rows[p][there]);
            let (time, fare) = (trip(&self.shop.transport), trip(&self.shop.transport_cost));
            let wait = if k > 0 { self.job.ops[k - 1].wait } else { 0 };
            if start < (ready + wait + time).max(mode.earliest) {
                return None;
            }
            cost += mode.cost + fare;
            charge += mode.charge + fare;
            carbons += mode.carbon + at.map_or(0, |p| self.shop.trip_carbon(p, there));
            if !tiny::has_resources(
                self.shop,
                &Span::of(&self.job.ops[k], mode, setups[k]),
                start,
                self.taken,
            ) {
                return None;
            }
            (at, ready) = (Some(there), ends[k]);
        }
        let kept =
            self.job.deadline.is_none_or(|d| ready <= d) && self.job.budget.is_none_or(|b| charge <= b);
        let late = self.job.tardiness(ready);
        kept.then_some(match self.criterion {
            Cost::Plan => (ready, cost + late, carbons + carbon),
            Cost::Charge => (ready, charge, carbons),
        })
    }

    /// What the machine's setups grow by in ticks, if nothing overlaps and no follower ends later.
    fn price_line(
        &self,
        m: usize,
        chain: &[(usize, Tick)],
        ends: &mut [Tick],
        setups: &mut [Tick],
    ) -> Option<Tick> {
        let line = self.lines.on(m);
        let own = chain.iter().enumerate().filter(|(_, c)| c.0 == m).map(|(k, c)| (c.1, Some(k), None));
        let old = line.iter().map(|o| (o.start, None, Some(*o)));
        let mut all: Vec<(Tick, Option<usize>, Option<Occupation>)> = own.chain(old).collect();
        let work = |k: usize| self.job.ops[k].mode_on(m).unwrap().duration;
        all.sort_by_key(|&(start, own, old)| (start, own.map(work).or(old.map(|o| o.work))));
        let mut last_start = -1;
        let (mut family, mut free, mut growth) = (None, 0, 0);
        for (start, own, old) in all {
            let (next, span) = match (own, old) {
                (Some(k), _) => {
                    let op = &self.job.ops[k];
                    let mode = op.mode_on(m)?;
                    (op.family, Span::of(op, mode, 0))
                }
                (_, Some(o)) => (o.family as usize, span_of(&o, m)),
                _ => return None,
            };
            let setup = self.shop.setup_ticks(m, family, next);
            let (was, end) = (span.setup, tiny::walk(self.shop, &Span { setup, ..span }, start)?.end);
            let is_tied = std::mem::replace(&mut last_start, start) == start && span.work == 0;
            if is_tied && !interchangeable(self.shop, m, family?, next) {
                return None;
            }
            if start < free || old.is_some_and(|o| end > o.end) {
                return None;
            }
            // A follower does not hold a resource for longer than it did.
            let needs = old.map_or(&[][..], |o| self.shop.needs_of(o.needs as usize));
            if setup > was && needs.iter().any(|need| need.during == During::Setup) {
                return None;
            }
            // What a follower gives back is not taken within the same placement.
            free = old.map_or(end, |o| o.end);
            if let Some(k) = own {
                (ends[k], setups[k]) = (end, setup);
            }
            growth += setup - was;
            family = Some(next);
        }
        Some(growth)
    }
}

fn front(mut found: Vec<(Tick, Fen, i64)>) -> Vec<(Tick, Fen, i64)> {
    found.sort_unstable();
    found.dedup();
    let beats = |a: &(Tick, Fen, i64), b: &(Tick, Fen, i64)| a != b && a.0 <= b.0 && a.1 <= b.1 && a.2 <= b.2;
    let all = found.clone();
    found.retain(|f| !all.iter().any(|other| beats(other, f)));
    found
}

#[test]
fn placements_are_the_exhaustive_pareto_front() {
    check_fronts(0);
}

#[test]
fn placements_are_the_exhaustive_pareto_front_with_pieces_and_waits() {
    check_fronts(tiny::PIECES_AND_WAITS);
}

#[test]
fn placements_are_the_exhaustive_pareto_front_in_edge_cases() {
    check_fronts(tiny::EDGE_CASES);
}

fn check_fronts(first: u64) {
    let (mut fronts, mut revisits, mut greener) = (0, 0, 0);
    for seed in first..first + 600 {
        let instance = match seed % 2 {
            0 => tiny::instance(seed, 6, 3, 26),
            _ => tiny::rich(seed, 6, 3, 26),
        };
        let mut state = State::empty(&instance);
        let mut order: Vec<usize> = (1..instance.jobs.len()).collect();
        tiny::shuffle(&mut Random::new(seed), &mut order);
        greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
        let (shop, lines, job) = (&instance.shop, &state.lines, &instance.jobs[0]);
        let held = |m| lines.on(m).iter().flat_map(move |o| tiny::held(shop, &span_of(o, m), o.start));
        let taken = &(0..lines.machines()).flat_map(held).collect::<Vec<_>>();
        for criterion in [Cost::Plan, Cost::Charge] {
            let mut all = Exhaustive { shop, lines, job, criterion, horizon: 26, taken, found: Vec::new() };
            all.extend(&mut Vec::new());
            let want = front(all.found);
            let placements = place(shop, lines, job, criterion);
            let got: Vec<_> = placements.iter().map(|p| (p.completion, p.cost, p.carbon)).collect();
            assert_eq!(got, want, "seed {seed}, {criterion:?}");
            if criterion == Cost::Charge {
                best_is_of_the_front(shop, lines, job, &want);
                for option in place_options(shop, lines, job) {
                    lines.clone().insert(shop, 99, job, &option).expect("an option can be carried out");
                }
            }
            fronts += usize::from(want.len() > 1);
            greener += usize::from(want.windows(2).any(|w| w[1].1 >= w[0].1));
            for p in &placements {
                revisits +=
                    usize::from((1..p.steps.len()).any(|k| p.steps[k].machine == p.steps[k - 1].machine));
                lines.clone().insert(shop, 99, job, p).expect("a placement can be carried out");
            }
        }
    }
    assert!(fronts > 100 && revisits > 100 && greener > 50, "{fronts} {revisits} {greener}");
}

#[test]
fn what_is_full_is_passed_by_and_nothing_is_missed() {
    let (mut passed, mut found) = (0, 0);
    for seed in 0..60 {
        let instance = tiny::instance(seed, 150, 3, 400);
        let mut state = State::empty(&instance);
        let order: Vec<usize> = (10..instance.jobs.len()).collect();
        greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
        let (shop, edited) = (&instance.shop, &state.lines);
        let mut set = edited.clone();
        for m in 0..set.machines() {
            set.set(shop, m, edited.on(m).to_vec());
            passed += (0..edited.on(m).len()).filter(|&gap| gap_from(&set, m, gap, 3) > gap).count();
        }
        for job in &instance.jobs[..10] {
            for criterion in [Cost::Plan, Cost::Charge] {
                let placements = place(shop, &set, job, criterion);
                assert_eq!(placements, place(shop, edited, job, criterion), "seed {seed}, {criterion:?}");
                found += placements.len();
            }
            for aim in [Aim::Soonest, Aim::Cheapest, Aim::Greenest] {
                assert_eq!(place_best(shop, &set, job, aim), place_best(shop, edited, job, aim));
            }
        }
    }
    assert!(passed > 1000 && found > 500, "{passed} {found}");
}

/// Whether the best placement by each aim is the best of the whole front.
fn best_is_of_the_front(shop: &Shop, lines: &Lines, job: &Job, front: &[(Tick, Fen, i64)]) {
    for aim in [Aim::Soonest, Aim::Cheapest, Aim::Greenest] {
        let by = |(end, cost, carbon): (Tick, Fen, i64)| match aim {
            Aim::Soonest => (end, cost, 0),
            Aim::Cheapest => (cost, end, 0),
            Aim::Greenest => (carbon, cost, end),
        };
        let best = place_best(shop, lines, job, aim);
        let best = best.map(|p| by((p.completion, p.cost, p.carbon)));
        assert_eq!(best, front.iter().copied().map(by).min(), "{aim:?}");
    }
}

/// A job whose operations each go to any machine of a class, on machines that each do their work in another time, at
/// another price and with other emissions; as the last job of an instance in which other jobs fill the machines.
fn long_way_round(classes: &[usize], route: &[usize], filled: usize) -> Instance {
    const DAY: Tick = 1440;
    let r = &mut Random::new(7);
    let plants = 23;
    let ways: Vec<Vec<i64>> = (0..plants)
        .map(|a| (0..plants).map(|b| if a == b { 0 } else { 30 + 10 * (a + b) as i64 }).collect())
        .collect();
    let setup = |a: usize, b: usize| if a == b { 0 } else { 10 + (a + 2 * b) as Tick };
    let setups: Vec<Vec<Tick>> = (0..4).map(|a| (0..4).map(|b| setup(a, b)).collect()).collect();
    let class_of: Vec<usize> =
        classes.iter().enumerate().flat_map(|(class, &machines)| vec![class; machines]).collect();
    let machine = |(i, class): (usize, &usize)| Machine {
        id: format!("M{i}"),
        class: format!("class {class}"),
        plant: i % plants,
        calendar: Calendar::always(30 * DAY),
        setup_cost_per_tick: 100,
        initial_family: Some(i % 4),
        ..Machine::default()
    };
    let shop = Shop {
        plants: (0..plants).map(|p| format!("P{p}")).collect(),
        transport: ways.clone(),
        transport_cost: ways,
        setups: vec![SetupMatrix::new(&setups).unwrap()],
        machines: class_of.iter().enumerate().map(machine).collect(),
        ..Shop::default()
    };
    let mut mode = |machine: usize, duration: Tick| {
        let duration = duration + r.below(30) as Tick;
        let cost = duration * (150 + r.below(100) as Fen);
        Mode {
            machine,
            duration,
            cost,
            charge: cost,
            carbon: duration * (5 + r.below(10) as i64),
            ..Mode::default()
        }
    };
    let mut jobs = Vec::new();
    for i in 0..filled * class_of.len() {
        let (machine, release) = (i % class_of.len(), (i / class_of.len()) as Tick * 240);
        let op = Op { family: i % 3, modes: vec![mode(machine, 100)], ..Op::default() };
        jobs.push(Job { id: format!("F{i}"), release, due: release + DAY, ops: vec![op], ..Job::default() });
    }
    let ops = route.iter().enumerate().map(|(k, &class)| {
        let able = (0..class_of.len()).filter(|&m| class_of[m] == class);
        let modes = able.map(|m| mode(m, 60)).collect();
        Op { family: k % 4, modes, ..Op::default() }
    });
    let ops = ops.collect();
    jobs.push(Job { id: "asked".into(), due: 5 * DAY, tardiness_weight: 50, ops, ..Job::default() });
    let (name, horizon) = ("long way round".into(), 30 * DAY);
    Instance { name, tick_seconds: 60, horizon, objective: Objective::COST, shop, jobs }
}

/// Whether a placement of the last job goes with what stands, and ends when it says.
fn holds(instance: &Instance, shifter: &Plan, placement: &Placement) {
    let asked = instance.jobs.len() - 1;
    let mut plan = shifter.clone();
    plan.rejected.clear();
    plan.assignments.extend(placement.steps.iter().enumerate().map(|(op, s)| Assignment {
        job: asked,
        op,
        machine: s.machine,
        start: s.start,
        end: s.end,
    }));
    // What follows may have another setup now.
    let state = State::from_plan(instance, &plan);
    assert_eq!(state.missing(), 0);
    verify(instance, &state.plan()).unwrap();
    assert_eq!(state.steps_of(asked), placement.steps);
    assert_eq!(state.steps_of(asked).last().unwrap().end, placement.completion);
}

/// The instance's last job, asked for on a plan of the others.
fn asked(instance: &Instance) -> (State<'_>, &Job) {
    instance.check().unwrap();
    let last = instance.jobs.len() - 1;
    let mut state = State::empty(instance);
    let others: Vec<usize> = (0..last).collect();
    greedy::insert_all(&mut state, &mut Placer::default(), &others, &|| false);
    (state, &instance.jobs[last])
}

/// Adds carbon to a query's Pareto criteria.
fn with_carbon(mut query: Query<'_>) -> Query<'_> {
    query.by_carbon = true;
    query
}

fn found(placer: &mut Placer, query: &Query<'_>) -> Vec<Placement> {
    placer.search(query);
    placer.finals.iter().map(|&label| placer.placement(label)).collect()
}

#[test]
fn a_job_that_comes_back_to_its_machines_again_and_again_is_placed_with_few_labels() {
    // The first one would have a million labels, each later one more than there is memory for.
    let scenes: [(&[usize], &[usize], usize); 4] =
        [(&[10], &[0; 7], 0), (&[10], &[0; 16], 0), (&[100], &[0; 16], 0), (&[40, 40], &[0, 1, 0, 1, 0], 18)];
    for (classes, route, filled) in scenes {
        let instance = long_way_round(classes, route, filled);
        let (mut state, job) = asked(&instance);
        let (shop, shifter) = (&instance.shop, state.plan());
        let few =
            |placer: &Placer| assert!(placer.room() < 400_000, "{classes:?} {route:?}: {}", placer.room());
        for criterion in [Cost::Charge, Cost::Plan] {
            let mut placer = Placer::default();
            let query = with_carbon(Query::new(shop, &state.lines, job, criterion));
            let placements = found(&mut placer, &query);
            few(&placer);
            assert!(!placements.is_empty());
            placements.iter().step_by(1 + placements.len() / 5).for_each(|p| holds(&instance, &shifter, p));
        }
        for aim in [Aim::Soonest, Aim::Cheapest, Aim::Greenest] {
            holds(&instance, &shifter, &place_best(shop, &state.lines, job, aim).unwrap());
        }
        let mut placer = Placer::default();
        assert!(state.insert_best(&mut placer, instance.jobs.len() - 1, Fen::MAX.into()));
        few(&placer);
        verify(&instance, &state.plan()).unwrap();
    }
}

#[test]
fn a_long_route_with_much_to_choose_from_is_placed_with_few_labels() {
    let route: Vec<usize> = (0..16).collect();
    let instance = long_way_round(&[100; 16], &route, 0);
    let (state, job) = asked(&instance);
    let query = with_carbon(Query::new(&instance.shop, &state.lines, job, Cost::Charge));
    let mut placer = Placer::default();
    let placements = found(&mut placer, &query);
    assert!(placer.room() < 400_000, "{}", placer.room());
    placements.iter().step_by(1 + placements.len() / 5).for_each(|p| holds(&instance, &state.plan(), p));
}

#[test]
fn who_books_a_long_route_on_full_lines_has_most_chains_given_up_early() {
    let mut instance = long_way_round(&[40; 3], &[0, 1, 2, 0, 1, 2, 0, 1], 18);
    // Work so short that some of it fits into each gap, and so cheap that trips matter.
    for mode in instance.jobs.last_mut().unwrap().ops.iter_mut().flat_map(|op| &mut op.modes) {
        let rate = 10 + mode.machine as Fen * 7 % 40;
        *mode = Mode { duration: 15, cost: 15 * rate, charge: 15 * rate, carbon: rate, ..*mode };
    }
    let (state, job) = asked(&instance);
    for aim in [Aim::Cheapest, Aim::Greenest] {
        let mut placer = Placer::default();
        let placement = place_best_with(&mut placer, &instance.shop, &state.lines, job, aim).unwrap();
        holds(&instance, &state.plan(), &placement);
        assert!(placer.room() < 3000, "{aim:?}: {}", placer.room());
    }
}

#[test]
fn what_the_rest_of_a_route_would_take_over_its_budget_is_given_up_at_once() {
    let instance = long_way_round(&[40; 3], &[0, 1, 2, 0, 1, 2, 0, 1], 18);
    let (state, job) = asked(&instance);
    let least = place_best(&instance.shop, &state.lines, job, Aim::Cheapest).unwrap().charge;
    for (budget, charged) in [(least, Some(least)), (least - 1, None)] {
        let job = Job { budget: Some(budget), ..job.clone() };
        for aim in [Aim::Soonest, Aim::Cheapest, Aim::Greenest] {
            let mut placer = Placer::default();
            let placement = place_best_with(&mut placer, &instance.shop, &state.lines, &job, aim);
            assert_eq!(placement.map(|p| p.charge), charged, "{aim:?}");
            // Ten thousand and more, where only what is charged so far counts.
            assert!(placer.room() < 1000, "{aim:?} within {budget}: {}", placer.room());
        }
    }
}

#[test]
fn the_rest_of_a_route_needs_the_least_of_all_ways_and_its_trips() {
    let instance = long_way_round(&[2, 3, 4], &[0, 1, 2], 0);
    let (state, job) = asked(&instance);
    let mut query = Query::new(&instance.shop, &state.lines, job, Cost::Charge);
    query.aim = Some(Aim::Soonest);
    let mut rest = Rest::default();
    rest.compute(&query);
    // Each machine has a plant of its number, and a trip costs what it takes.
    let trip = |from: usize, to: usize| instance.shop.transport[from][to];
    for plant in 0..2 {
        let pairs = job.ops[1].modes.iter().flat_map(|b| job.ops[2].modes.iter().map(move |c| (b, c)));
        let ways = pairs.map(|(b, c)| {
            let trips = trip(plant, b.machine) + trip(b.machine, c.machine);
            (trips + b.duration + c.duration, trips + b.charge + c.charge)
        });
        let (time, charge) = ways.reduce(|a, b| (a.0.min(b.0), a.1.min(b.1))).unwrap();
        assert_eq!(rest.behind(0, plant), Least { time, cost: charge, charge });
    }
}

#[test]
fn nothing_is_left_out_for_ordinary_jobs() {
    let scenes: [(&[usize], &[usize]); 3] =
        [(&[600; 3], &[0, 1, 2]), (&[50; 6], &[0, 1, 2, 3, 4, 5]), (&[100; 6], &[0, 1, 2, 3, 4, 5])];
    for (classes, route) in scenes {
        let instance = long_way_round(classes, route, 18);
        let (state, job) = asked(&instance);
        for criterion in [Cost::Charge, Cost::Plan] {
            let query = with_carbon(Query::new(&instance.shop, &state.lines, job, criterion));
            let mut unlimited = Placer::default();
            unlimited.unlimited = true;
            let all = found(&mut unlimited, &query);
            assert!(
                all.len() > 30 && found(&mut Placer::default(), &query) == all,
                "{classes:?} {criterion:?}"
            );
            if criterion == Cost::Charge {
                let front: Vec<_> = all.iter().map(|p| (p.completion, p.cost, p.carbon)).collect();
                best_is_of_the_front(&instance.shop, &state.lines, job, &front);
            }
        }
    }
}

#[test]
fn options_have_the_best_of_each_aim_and_trade_offs_between_them() {
    for (route, returns) in [(&[0, 1, 2, 3][..], false), (&[0, 1, 2, 0, 1, 1, 0, 3], true)] {
        let instance = long_way_round(&[20; 4], route, 6);
        let (state, job) = asked(&instance);
        let (shop, lines) = (&instance.shop, &state.lines);
        let options = place_options(shop, lines, job);
        options.iter().for_each(|option| holds(&instance, &state.plan(), option));
        let measures: Vec<_> = options.iter().map(|p| (p.completion, p.cost, p.carbon)).collect();
        assert!(options.len() > 3 && front(measures.clone()) == measures, "{measures:?}");
        best_is_of_the_front(shop, lines, job, &measures);
        let trade_offs = |all: &[Placement]| front(all.iter().map(|p| (p.completion, p.cost, 0)).collect());
        assert!(returns || trade_offs(&options) == trade_offs(&place(shop, lines, job, Cost::Charge)));
    }
}
