//! One large plant's own orders, in process: the time to plan them, and what they add to quotes and to the state machine's work.

use crate::args::OwnOrders;
use crate::direct::{self, START_S, apply, apply_as};
use crate::report::Results;
use crate::targets;
use anyhow::{Context as _, ensure};
use millpool_alliance::command::Happening;
use millpool_alliance::own::{
    HORIZON_S, Link, MachineSettings, OwnChange, OwnOrder, OwnStatus, OwnStep, PlantSettings, Stated,
};
use millpool_alliance::{Command, MachineId, MemberId, PlantId, PrincipalId, State, Terms, invariants};
use millpool_demo::alliance::{Alliance, Blueprint, DAY_S, wishes};
use millpool_demo::small::Orders;
use millpool_scheduler_planner::list::Control;
use millpool_scheduler_planner::own::{self, Effort, OwnRequest};
use millpool_scheduler_planner::{pool::Pool, quote};
use millpool_scheduler_store::wire::booking::read_order;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::sync::Arc;
use std::time::Instant;

/// The id of the large plant, and of its member.
const PLANT: &str = "alder";
/// Its machines, which are all lent. The alliance has `--machines` more.
const MACHINES: usize = 50;
const GROUPS: usize = 10;
const STEPS: usize = 4;
/// For each order of one product, the orders that it waits for. They form six levels.
const PRODUCT: [&[usize]; 10] = [&[], &[0], &[], &[1, 2], &[], &[3, 4], &[], &[5, 6], &[], &[7, 8]];
/// Mean time between two products' due dates. It is about what the plant needs for one, so some are late.
const PRODUCT_EVERY_S: i64 = 4500;
/// Iterations of each solve.
const ITERATIONS_PER_ORDER: usize = 2;
const MORNING_ORDERS: usize = 1000;
const DELIVERY_DATES: usize = 20;
const QUOTES_MAX: usize = 500;
const BOOKINGS_MAX: usize = 50;

/// Times of one kind of work, ms.
#[derive(Default)]
struct Times(Vec<f64>);

impl Times {
    fn measure<T>(&mut self, work: impl FnOnce() -> T) -> T {
        let began = Instant::now();
        let result = work();
        let ms = began.elapsed().as_secs_f64() * 1000.0;
        self.0.insert(self.0.partition_point(|other| *other < ms), ms);
        result
    }

    fn percentile(&self, percent: usize) -> f64 {
        self.0[(self.0.len() * percent).div_ceil(100) - 1]
    }

    fn summary(&self) -> String {
        format!(
            "p50 {:.2} ms, p99 {:.2} ms, {} samples",
            self.percentile(50),
            self.percentile(99),
            self.0.len()
        )
    }
}

/// This process's peak resident memory so far.
fn peak_mb() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let kb = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?.split_whitespace().next()?;
    Some(kb.parse::<f64>().ok()? / 1000.0)
}

struct Bench {
    alliance: Alliance,
    /// The state without own orders.
    empty: State,
    member: MemberId,
    results: Results,
}

pub(crate) fn run(args: &OwnOrders) -> anyhow::Result<Results> {
    let count = args.orders;
    let mut bench = Bench::new(args)?;
    bench.next_morning(MORNING_ORDERS.min(5 * count))?;

    let ((_, small_s), (_, took_s)) = (bench.plan(count / 10)?, bench.plan(count)?);
    bench.plan(5 * count)?;
    let (mut full, _) = bench.plan(10 * count / STEPS)?;
    let mut p99_ms = 0.0;
    for (state, operations) in [(bench.empty.clone(), 0), (full.clone(), 10 * count)] {
        let quotes = bench.quotes(&state, count.min(QUOTES_MAX))?;
        bench.results.note(format!("quote among {operations} own operations: {}", quotes.summary()));
        p99_ms = quotes.percentile(99);
        for (is_there, place) in [(true, "their"), (false, "another")] {
            let times = bench.bookings(state.clone(), is_there, (count / 4).min(BOOKINGS_MAX))?.summary();
            bench
                .results
                .note(format!("{operations} own operations, applying a booking at {place} plant: {times}"));
        }
    }
    let (mut tenth, _) = bench.plan(count / STEPS)?;
    let few = bench.reports(&mut tenth)?;
    let many = bench.reports(&mut full)?;
    bench.results.note(format!("applying a report on one of them: {}", many.summary()));
    bench.results.note(format!("applying a report among {count} own operations: {}", few.summary()));
    bench.results.check(&targets::OWN_REPORT_GROWTH, many.percentile(50) / few.percentile(50));
    bench.results.check(&targets::OWN_PLAN, took_s);
    bench.results.check(&targets::OWN_PLAN_GROWTH, took_s / small_s);
    bench.results.check(&targets::OWN_QUOTE, p99_ms);
    Ok(bench.results)
}

impl Bench {
    fn new(args: &OwnOrders) -> anyhow::Result<Bench> {
        let (machines, demo) = (MACHINES + args.machines, Blueprint::demo(args.seed, START_S));
        let mut alliance = Alliance::new(Blueprint { machines, days: 92, own_permille: 0, ..demo });
        alliance.machines[..MACHINES].iter_mut().for_each(|machine| machine.plant_id = PLANT.into());
        let empty = direct::register(&alliance)?;
        Ok(Bench { alliance, empty, member: MemberId::trusted(PLANT), results: Results::new(args.machines) })
    }

    /// Orders of four steps of about an hour, each on a group of five machines. Every fourth step hands on transfer batches.
    fn change(&self, count: usize) -> OwnChange {
        let (plant, mut random) =
            (PlantId::trusted(PLANT), StdRng::seed_from_u64(self.alliance.blueprint.seed));
        let machines = self.alliance.machines_of(PLANT).enumerate().map(|(m, machine)| MachineSettings {
            id: Some(MachineId::trusted(&machine.id)),
            plant: plant.clone(),
            name: String::new(),
            groups: [format!("group {}", m % GROUPS)].into(),
            shifts: Vec::new(),
        });
        let (span_s, mut due) = ((count / PRODUCT.len()) as i64 * PRODUCT_EVERY_S, 0);
        let order = |n: usize| {
            let part = n % PRODUCT.len();
            if part == 0 {
                due = START_S + DAY_S + random.random_range(0..=span_s);
            }
            let step = |_| {
                let group = format!("group {}", random.random_range(0..GROUPS));
                let transfer_batch = if random.random_ratio(1, 4) { 5 } else { 0 };
                OwnStep {
                    transfer_batch,
                    ..OwnStep::on(&[&group], 900, random.random_range(30_000..240_000))
                }
            };
            let link = |other: &usize| Link { reference: (n - part + other).to_string(), ..Link::default() };
            let order = OwnOrder::new(&n.to_string(), plant.clone(), 20, due, (0..STEPS).map(step).collect());
            Arc::new(OwnOrder { links: PRODUCT[part].iter().map(link).collect(), ..order })
        };
        let plants = vec![PlantSettings { plant: plant.clone(), reports_progress: true }];
        OwnChange {
            plants,
            machines: machines.collect(),
            orders: (0..count).map(order).collect(),
            ..OwnChange::default()
        }
    }

    /// Plans and applies this many orders. Returns the state with them, and the planning time in seconds.
    fn plan(&mut self, count: usize) -> anyhow::Result<(State, f64)> {
        let request = OwnRequest {
            member: self.member.clone(),
            change: self.change(count),
            take_back: false,
            replans: false,
        };
        let (effort, began) = (Effort::Iterations((ITERATIONS_PER_ORDER * count) as u64), Instant::now());
        let draft = own::plan(&self.empty, &request, effort, &Control::default())?;
        let (took_s, mut state, mut entries) =
            (began.elapsed().as_secs_f64(), self.empty.clone(), Times::default());
        ensure!(!draft.edit.seats.is_empty(), "the search found no better plan than the orders in a row");
        for part in draft.edit.into_parts() {
            entries.measure(|| apply_as(&mut state, &self.member, START_S, Command::OwnEdit(part.into())))?;
        }
        let violations = invariants::violations(&state);
        ensure!(violations.is_empty(), "the plan is invalid: {violations:?}");
        let own = state.own_plan(&self.member).context("the member has no plan")?;
        let [late, unplanned] = [OwnStatus::Late, OwnStatus::Unplanned]
            .map(|status| own.orders().filter(|of| of.status == status).count());
        self.results.note(format!(
            "{count} own orders: planned in {took_s:.2} s, {late} late, {unplanned} unplanned; applied as {} entries, the slowest in {:.1} ms",
            entries.0.len(),
            entries.percentile(100)
        ));
        Ok((state, took_s))
    }

    /// Imports this many orders, and a day later the same with 2 % more. No step has started, so the search runs in full.
    fn next_morning(&mut self, count: usize) -> anyhow::Result<()> {
        let mut change = OwnChange { is_import: true, plants: Vec::new(), ..self.change(count + count / 50) };
        for step in change.orders.iter_mut().flat_map(|order| &mut Arc::make_mut(order).steps) {
            step.progress = Some(Stated::default());
        }
        let second = OwnRequest { member: self.member.clone(), change, take_back: false, replans: false };
        let mut first = second.clone();
        first.change.orders.truncate(count);

        let mut state = self.empty.clone();
        let draft = own::plan(&state, &first, Effort::Iterations(count as u64), &Control::default())?;
        for part in draft.edit.into_parts() {
            apply_as(&mut state, &self.member, START_S, Command::OwnEdit(part.into()))?;
        }
        apply(&mut state, START_S + DAY_S, Command::Tick)?;

        let began = Instant::now();
        own::plan(&state, &second, Effort::Time(own::search_time(&second, 0)), &Control::default())?;
        self.results.check(&targets::OWN_REIMPORT, began.elapsed().as_secs_f64());
        self.results.check(&targets::OWN_REIMPORT_MEMORY, peak_mb().context("the peak memory is unknown")?);

        let mut dates = Times::default();
        for model in first.change.orders.iter().take(DELIVERY_DATES) {
            let order =
                OwnOrder::new("new", model.plant.clone(), 50, START_S + HORIZON_S, model.steps.clone());
            dates.measure(|| own::delivery::estimate(&state, &self.member, order))?;
        }
        self.results.note(format!("a delivery date among {count} own orders: {}", dates.summary()));
        self.results.check(&targets::OWN_DELIVERY_DATE, dates.percentile(100));
        Ok(())
    }

    /// Quotes the demo's orders, which have one to four operations. A few are impossible, and their refusals count too.
    fn quotes(&self, state: &State, count: usize) -> anyhow::Result<Times> {
        let (pool, mut times, mut offered) = (Pool::build(state, START_S), Times::default(), 0);
        for wish in wishes(&self.alliance, count) {
            let order = read_order(wish.order(0, START_S))?;
            offered += usize::from(times.measure(|| quote::offers(state, &pool, &order, START_S)).is_ok());
        }
        ensure!(offered > count / 2, "only {offered} of {count} orders got a quote");
        Ok(times)
    }

    fn bookings(&self, mut state: State, is_there: bool, count: usize) -> anyhow::Result<Times> {
        let (mut pool, mut times) = (Pool::build(&state, START_S), Times::default());
        let mut source = Orders::new(self.alliance.blueprint.seed, 0, START_S, "own");
        for _ in 0..count {
            let (mut order, plants) =
                (source.order(), self.alliance.plants.iter().map(|plant| plant.id.clone()));
            order.excluded_plants = plants.filter(|id| (id == PLANT) != is_there).collect();
            let (order, terms) = (Arc::new(read_order(order)?), Terms::default());
            pool.catch_up(&state);
            let Ok(best) = quote::best(&state, &pool, &order, &terms) else { continue };
            let command = Command::Book {
                buyer: PrincipalId::trusted("buyer"),
                order,
                terms,
                placement: best.seats,
                hold_s: 0,
            };
            times.measure(|| apply(&mut state, START_S, command))?;
        }
        ensure!(!times.0.is_empty(), "no order could be booked");
        Ok(times)
    }

    /// Starts each machine's first step.
    fn reports(&self, state: &mut State) -> anyhow::Result<Times> {
        let (before, mut times) = (state.clone(), Times::default());
        let own = before.own_plan(&self.member).context("the member has no plan")?;
        for station in before.stations().values() {
            let Some(first) = before.own_line(station).and_then(|line| line.first()) else { continue };
            let (of, k) = own.step_of(first.task);
            let what = Happening::Started { booking: of.record.id(), operation: k as u32 };
            let command = Command::ReportManually { machine: station.id().clone(), what };
            times.measure(|| apply_as(state, &self.member, START_S, command))?;
        }
        Ok(times)
    }
}
