//! One policy on one scenario. It fails if the state machine refuses a booking, a repair or an optimisation.

use super::floor::Floor;
use super::money::{Money, Stage};
use super::moves::Moves;
use super::own_floor::OwnFloor;
use super::own_planning::{self, Repairs};
use super::scenario::{Scenario, order_standard_s};
use super::shipping::{self, Shipment};
use super::{Measures, cny_per_hour, guesses, percent};
use crate::args::Reports;
use crate::direct::apply;
use anyhow::{Context as _, ensure};
use millpool_alliance::command::Happening;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{
    Booking, BookingId, Command, MachineId, MemberId, Move, Order, PlanFigures, PlanKind, State, Status,
    Terms, Window, invariants,
};
use millpool_scheduler_planner::optimise::{Optimiser, Problem};
use millpool_scheduler_planner::pool::Pool;
use millpool_scheduler_planner::{BookingRequest, bid_prices, repair};
use millpool_solver as solver;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Simulated time between two optimisation rounds.
const ROUND_HOURS: usize = 4;
/// A time limit that the iteration limit always precedes.
pub(super) const UNLIMITED: Duration = Duration::from_secs(86_400);

/// How orders are planned. Both policies reschedule the work that a breakdown displaces, and buy overtime that is on offer.
#[derive(Clone, Copy)]
pub(super) enum Policy {
    /// Each order gets the cheapest free time that meets its due date, or else the soonest, and stays there. It is split if
    /// it allows that and would be late.
    FirstCome,
    /// In addition, late orders move other work, and each round optimises the plan for this many iterations. Every
    /// `prove_every`th round after the warm-up also runs the bound, and the integer program if `uses_milp`. With 0 none does.
    Millpool { iterations: u64, prove_every: usize, uses_milp: bool },
}

pub(super) enum Event<'a> {
    Order(&'a Arc<Order>),
    Machine(&'a MachineId, Box<Happening>),
    /// One plant's new own jobs, by index.
    OwnJobs(Range<usize>),
    Round,
}

/// What follows from the state between two events, besides reports on pool work.
enum Reaction {
    OwnReport(MachineId),
    Shipment(Shipment),
    Tick,
    OwnRepair(MemberId),
}

pub(super) struct Simulation<'a> {
    scenario: &'a Scenario,
    policy: Policy,
    pub(super) state: State,
    pub(super) floor: Floor,
    pub(super) own_floor: OwnFloor<'a>,
    /// How often a plant's new own work displaced a lot.
    pub(super) taken_back: usize,
    /// Each lot as it was made, with the confidence that was stated for it.
    pub(super) booked: Vec<(Arc<Booking>, u32)>,
    /// The operations that were ever planned at another plant than they were booked at.
    pub(super) changed_plant: BTreeSet<(BookingId, u32)>,
    /// The time and the proven gap of each round with a bound, percent of the cost.
    pub(super) gaps: Vec<(i64, f64)>,
    pub(super) moves: Moves,
    pub(super) money: Money,
    /// The time spent on repairs of own and pool work, with their log entries.
    pub(super) repair_time: Duration,
    pool: Pool,
    pub(super) optimiser: Optimiser,
    rounds: usize,
    own_repairs: Repairs,
    lapsed: repair::LapsedOffers,
    ticked_at: i64,
    priced_at: i64,
}

/// Runs the scenario until all work is done. Returns the measures and the final state.
pub(super) fn run(scenario: &Scenario, policy: Policy) -> anyhow::Result<(Measures, State)> {
    let mut simulation = Simulation::new(scenario, scenario.empty.clone(), policy);
    let (during, after) =
        events(scenario, ROUND_HOURS).into_iter().partition(|(at, _)| *at <= scenario.period.end);
    simulation.play(during)?;
    let in_period = simulation.floor.clone();
    simulation.play(after)?;
    simulation.check()?;

    let Simulation { state, floor, booked, .. } = simulation;
    let lead_s: i64 = booked.iter().map(|(lot, _)| lot.promise.by - lot.created_at).sum();
    let orders = || state.bookings().values().filter(|lot| lot.id.lot() == 0);
    let is_on_time = |lot: &Arc<Booking>| lot.status == Status::Completed && lot.lateness_s() == Some(0);
    let accepted = orders().count() as i64;
    let kept = orders().filter(|first| state.lots(&first.id).iter().all(is_on_time)).count();
    let cost_fen: i64 = completed(&state).map(|booking| state.cost_of(booking, 0)).sum();
    let measures = Measures {
        utilisation: scenario.utilisation(in_period.standard_s_in(scenario.period)),
        busy: Some(scenario.utilisation(in_period.busy_s)),
        accepted: percent(accepted, scenario.orders.len() as i64),
        promises_kept: Some(percent(kept as i64, accepted)),
        promised_lead_hours: Some(lead_s as f64 / 3600.0 / booked.len().max(1) as f64),
        cost: per_completed_hour(&state, cost_fen + floor.extra_changeovers_fen.values().sum::<i64>()),
    };
    Ok((measures, state))
}

pub(super) fn completed(state: &State) -> impl Iterator<Item = &Arc<Booking>> {
    state.bookings().values().filter(|booking| booking.status == Status::Completed)
}

/// An amount in CNY per standard hour of the completed orders.
pub(super) fn per_completed_hour(state: &State, fen: i64) -> f64 {
    cny_per_hour(fen, completed(state).map(|booking| order_standard_s(&booking.order)).sum())
}

/// All events in order of time. One round falls on the end of the period.
pub(super) fn events(scenario: &Scenario, round_hours: usize) -> Vec<(i64, Event<'_>)> {
    let (mut events, mut first) = (Vec::new(), 0);
    for jobs in scenario.own_jobs.chunk_by(|a, b| (a.known_at, &a.plant) == (b.known_at, &b.plant)) {
        events.push((jobs[0].known_at, Event::OwnJobs(first..first + jobs.len())));
        first += jobs.len();
    }
    events.extend(scenario.orders.iter().map(|(at, order)| (*at, Event::Order(order))));
    for (machine, window) in &scenario.breakdowns {
        let reports = outage_reports(scenario, *window).into_iter();
        events.extend(reports.map(|(at, down)| (at, Event::Machine(machine, Box::new(down)))));
        events.push((window.end, Event::Machine(machine, Box::new(Happening::Up))));
    }
    events.extend(
        (scenario.period.start..=scenario.end_s()).step_by(round_hours * 3600).map(|at| (at, Event::Round)),
    );
    events.sort_by_key(|(at, _)| *at);
    events
}

/// The machines whose own or pool work has changed, or may have become ready.
fn changed_machines(before: &State, after: &State) -> BTreeSet<MachineId> {
    let mut machines = BTreeSet::new();
    for station in after.stations().values() {
        if station.revision > before.revision() || before.own_line(station) != after.own_line(station) {
            machines.insert(station.id().clone());
        }
    }

    let address = |state: &State, lot: &Booking| state.traveller(lot.id).map(Arc::as_ptr);
    for lot in after.open_bookings().filter(|lot| address(before, lot) != address(after, lot)) {
        let next = lot.steps.iter().find(|step| step.is_planned()).and_then(|step| step.place.as_ref());
        machines.extend(next.map(|place| place.machine.clone()));
    }
    machines
}

/// What a plant says during a breakdown, and when.
fn outage_reports(scenario: &Scenario, outage: Window) -> Vec<(i64, Happening)> {
    let down = |expected_until| Happening::Down {
        reason: "breakdown".into(),
        typed_reason: None,
        expected_until,
        is_over: false,
    };
    if scenario.reports == Reports::StartFinish {
        return vec![(outage.start, down(0))];
    }

    let mut reports = Vec::new();
    let mut at = outage.start;
    while at < outage.end {
        // The odd seconds give outages of the same length different guesses.
        let until = at + guesses::of(outage.end - at + at / 60 % 60);
        reports.push((at, down(until)));
        at = until;
    }
    reports
}

impl<'a> Simulation<'a> {
    /// Starts from `state`, which is the scenario's empty state with the rules to simulate.
    pub(super) fn new(scenario: &'a Scenario, state: State, policy: Policy) -> Self {
        let pool = Pool::build(&state, state.now());
        Simulation {
            scenario,
            policy,
            state,
            floor: Floor::default(),
            booked: Vec::new(),
            changed_plant: BTreeSet::new(),
            gaps: Vec::new(),
            moves: Moves::default(),
            money: Money::default(),
            repair_time: Duration::ZERO,
            pool,
            optimiser: Optimiser::default(),
            rounds: 0,
            own_floor: OwnFloor::new(scenario),
            taken_back: 0,
            own_repairs: Repairs::default(),
            lapsed: repair::LapsedOffers::default(),
            ticked_at: 0,
            priced_at: 0,
        }
    }

    pub(super) fn check(&self) -> anyhow::Result<()> {
        let violations = invariants::violations(&self.state);
        ensure!(violations.is_empty(), "the final state is invalid: {violations:?}");
        let mut worked: Vec<_> = self.floor.worked.iter().chain(&self.own_floor.worked).collect();
        worked.sort();
        let clash = worked.windows(2).find(|pair| pair[0].0 == pair[1].0 && pair[1].1.start < pair[0].1.end);
        ensure!(clash.is_none(), "a machine did two jobs at once: {clash:?}");
        Ok(())
    }

    /// Whether all orders have arrived and all measured work is done.
    fn is_over(&self) -> bool {
        self.state.now() > self.scenario.period.end
            && self.state.open_bookings().next().is_none()
            && self
                .scenario
                .measured_own_orders()
                .all(|(index, _)| self.own_floor.finished.contains_key(&index))
    }

    /// Plays events until the simulation is over.
    pub(super) fn play(&mut self, events: Vec<(i64, Event<'_>)>) -> anyhow::Result<()> {
        for (at, event) in events {
            if self.is_over() {
                break;
            }
            self.advance(at)?;
            let before = self.state.clone();
            apply(&mut self.state, at, Command::Tick)?;

            match event {
                Event::Order(order) => self.book(order).context("booking")?,
                Event::Machine(machine, what) => {
                    let report = Command::ReportManually { machine: machine.clone(), what: *what };
                    apply(&mut self.state, at, report)?;
                    self.repair()?;
                    self.replan(&before)?;
                }
                Event::OwnJobs(jobs) => {
                    self.enter_own_jobs(jobs).context("entering own work")?;
                    self.replan(&before)?;
                }
                Event::Round => {
                    self.floor.decline(self.scenario, &mut self.state)?;
                    self.optimise().context("optimising")?;
                    self.repair()?;
                }
            }
            self.moves.observe(&self.state);
        }
        Ok(())
    }

    /// Runs the shop floor up to and including `until`.
    fn advance(&mut self, until: i64) -> anyhow::Result<()> {
        loop {
            self.floor.reconcile(&self.state);
            self.own_floor.reconcile(&self.state);
            let reaction = self.next_reaction().filter(|(at, _)| *at <= until);
            // An own job that ends when pool work starts is not interrupted.
            let pool_until = match &reaction {
                Some((at, Reaction::OwnReport(_))) => at - 1,
                other => other.as_ref().map_or(until, |(at, _)| *at),
            };

            let before = self.state.clone();
            if !self.floor.report_next(self.scenario, &mut self.state, &self.own_floor, pool_until)? {
                let Some((at, reaction)) = reaction else { return Ok(()) };
                self.react(at, reaction)?;
            }
            self.replan(&before)?;
        }
    }

    /// Does what the leader does after the entries since `before`.
    fn replan(&mut self, before: &State) -> anyhow::Result<()> {
        // Other late lots wait for the next round.
        let mut disturbed = repair::backlog(&self.state);
        disturbed
            .retain(|id| self.state.bookings().get(id).is_some_and(|lot| lot.revision > before.revision()));
        self.repair_lots(disturbed)?;

        let began = Instant::now();
        let changed = changed_machines(before, &self.state);
        if let Some(command) = repair::left_shift(&self.state, &changed, &mut self.lapsed) {
            let now = self.state.now();
            apply(&mut self.state, now, command).context("following the floor")?;
        }
        self.repair_time += began.elapsed();

        self.money.observe(Stage::Queues, &self.state);
        self.moves.observe(&self.state);
        Ok(())
    }

    fn next_reaction(&self) -> Option<(i64, Reaction)> {
        let due = [
            self.own_floor.next(&self.state).map(|(at, machine)| (at, Reaction::OwnReport(machine))),
            shipping::next(self.scenario, &self.state).map(|it| (it.at, Reaction::Shipment(it))),
            self.state.next_due().map(|at| (ceil_tick(at.max(self.ticked_at + 1)), Reaction::Tick)),
            self.own_repairs.next(&self.state).map(|(at, member)| (at, Reaction::OwnRepair(member))),
        ];
        due.into_iter()
            .flatten()
            .map(|(at, reaction)| (at.max(self.state.now()), reaction))
            .min_by_key(|(at, _)| *at)
    }

    fn react(&mut self, at: i64, reaction: Reaction) -> anyhow::Result<()> {
        match reaction {
            Reaction::OwnReport(machine) => {
                self.own_floor.report(&mut self.state, machine, at).context("reporting own work")?
            }
            Reaction::Tick => {
                self.ticked_at = at;
                apply(&mut self.state, at, Command::Tick)?;
            }
            Reaction::Shipment(shipment) => {
                apply(&mut self.state, at, shipment.command()).context("shipping")?;
            }
            Reaction::OwnRepair(member) => {
                let began = Instant::now();
                let moves =
                    self.own_repairs.run(&mut self.state, &member, at).context("repairing own work")?;
                self.repair_time += began.elapsed();
                self.note_plants(&moves);
                self.money.observe(Stage::OwnWork, &self.state);
            }
        }
        Ok(())
    }

    fn enter_own_jobs(&mut self, jobs: Range<usize>) -> anyhow::Result<()> {
        let effect = own_planning::enter(self.scenario, &mut self.state, jobs)?;
        self.note_plants(&effect.moves);
        self.taken_back += effect.disturbed;
        self.money.observe(Stage::OwnWork, &self.state);
        Ok(())
    }

    /// Books an order, unless the planner finds no time for it.
    fn book(&mut self, order: &Arc<Order>) -> anyhow::Result<()> {
        let buyer = self.scenario.fate(order).buyer.clone();
        let (now, mut order) = (self.state.now(), Order::clone(order));
        self.state.add_learned_times(&buyer, &mut order);
        let order = &Arc::new(order);
        self.pool.catch_up(&self.state);

        let wanted =
            BookingRequest { buyer, order: order.clone(), terms: Terms::default(), quoted: None, hold_s: 0 };
        let command = match self.policy {
            Policy::FirstCome => wanted.best_command(&self.state, &self.pool, false),
            Policy::Millpool { .. } => wanted.balanced_command(&self.state, &self.pool),
        };
        let Ok(command) = command else { return Ok(()) };
        if let Command::Arrange { layout, .. } = command.base() {
            self.note_plants(&layout.moves);
        }

        let reply = apply(&mut self.state, now, command)?.result?;
        let stated =
            |lot: &Arc<Booking>| (lot.clone(), self.state.confidence_bp(reply.lots(), lot.promise.by));
        self.booked.extend(reply.lots().iter().map(stated));
        self.money.observe(Stage::Booking, &self.state);
        Ok(())
    }

    fn note_plants(&mut self, moves: &[Move]) {
        let plant = |id: &MachineId| self.state.stations().get(id).map(|station| &station.machine.plant);
        for m in moves {
            // A lot that a repair has split off counts from its booking's last lot.
            let (lot, _) = &self.booked[self.booked.partition_point(|(lot, _)| lot.id <= m.booking) - 1];
            if lot.steps[m.operation as usize]
                .place
                .iter()
                .any(|place| plant(&place.machine) != plant(&m.machine))
            {
                self.changed_plant.insert((lot.id, m.operation));
            }
        }
    }

    fn repair(&mut self) -> anyhow::Result<()> {
        self.repair_lots(repair::backlog(&self.state))
    }

    fn repair_lots(&mut self, lots: Vec<BookingId>) -> anyhow::Result<()> {
        self.money.observe(Stage::Floor, &self.state);
        let began = Instant::now();

        for id in lots {
            self.pool.catch_up(&self.state);
            let booking = self.state.bookings().get(&id);
            if let Some(repair) =
                booking.and_then(|booking| repair::best(&self.state, &mut self.pool, booking))
            {
                self.note_plants(&repair.moves);
                let (now, command) = (self.state.now(), repair.command(id, self.state.revision()));
                apply(&mut self.state, now, command).with_context(|| format!("repairing {id}"))?;
            }
        }

        self.repair_time += began.elapsed();
        self.money.observe(Stage::Repair, &self.state);
        Ok(())
    }

    fn optimise(&mut self) -> anyhow::Result<()> {
        let Policy::Millpool { iterations, prove_every, uses_milp } = self.policy else { return Ok(()) };
        self.rounds += 1;
        self.update_bid_prices()?;

        let proves =
            self.rounds.is_multiple_of(prove_every) && self.state.now() >= self.scenario.measured.start;
        if self.state.open_bookings().next().is_none() {
            return Ok(());
        }
        let Some(problem) = Problem::of(&self.state) else { return Ok(()) };
        let limits = solver::Options {
            iterations: Some(iterations),
            time_limit: UNLIMITED,
            without: if proves {
                (!uses_milp).then_some(solver::Part::Master)
            } else {
                Some(solver::Part::Bound)
            },
            ..solver::Options::default()
        };
        let mut pending = self.optimiser.search(&problem, limits)?;
        while let Some(proposal) = pending.propose(&self.state, 0) {
            self.commit(proposal.moves, proposal.figures)?;
            pending.committed(proposal.figures);
        }
        let PlanFigures { cost_fen, bound_fen, .. } = pending.figures_only().figures;
        self.gaps.extend(proves.then(|| (self.state.now(), percent(cost_fen - bound_fen, cost_fen))));
        Ok(())
    }

    fn update_bid_prices(&mut self) -> anyhow::Result<()> {
        let now = self.state.now();
        if now < self.priced_at + bid_prices::EVERY_S {
            return Ok(());
        }

        self.priced_at = now;
        if let Some(command) = bid_prices::update(&self.state) {
            apply(&mut self.state, now, command).context("storing bid prices")?;
        }
        Ok(())
    }

    fn commit(&mut self, moves: Vec<Move>, figures: PlanFigures) -> anyhow::Result<()> {
        let (kind, now, base_revision) = (PlanKind::Optimisation, self.state.now(), self.state.revision());
        self.note_plants(&moves);
        apply(&mut self.state, now, Command::CommitPlan { kind, base_revision, moves, figures })?;
        self.money.observe(Stage::Optimisation, &self.state);
        Ok(())
    }
}
