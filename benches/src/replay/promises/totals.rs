//! The measures of one case, pooled over its seeds.

use super::calibration::Dates;
use super::causes::{self, Cause};
use crate::replay::money::{self, Stage};
use crate::replay::numeric::standard_error;
use crate::replay::scenario::{Scenario, order_standard_s};
use crate::replay::simulation::Simulation;
use crate::replay::{cny_per_hour, percent};
use anyhow::Context as _;
use millpool_alliance::{Booking, State, Status, Window};
use millpool_demo::alliance::DAY_S;
use millpool_scheduler_planner::optimise::{Proofs, Tally};
use millpool_solver::ProofStatus;
use serde::Serialize;
use std::collections::BTreeMap;

/// A long route has at least this many steps.
const LONG_STEPS: usize = 3;

/// Sums over the measured orders of all seeds.
#[derive(Debug, Default, Serialize)]
pub(super) struct Totals {
    pub(super) orders: i64,
    accepted: i64,
    /// An order that is never completed has broken its promise. Late material gets a new promise, as the rules say.
    kept: i64,
    /// Percent.
    kept_by_seed: Vec<f64>,
    /// Promises that the reserve has set, after the due date. The others have time to spare.
    tight: i64,
    tight_kept: i64,
    /// Promises for routes of three or more steps.
    long: i64,
    long_kept: i64,
    stated_bp: i64,
    lots: i64,
    lots_completed: i64,
    operations: i64,
    changed_plant: i64,
    /// Changes of an operation's machine, or of its start by half an hour or more.
    moves: i64,
    /// Changes of an operation's machine, or of its position among that machine's pool work.
    new_turns: i64,
    /// Orders that ended in several lots.
    split: i64,
    promised_lead_s: i64,
    /// The completed orders, and their time from the booking to the last finish.
    completed: i64,
    completed_lead_s: i64,
    missed_by_cause: BTreeMap<Cause, i64>,
    /// The time spent on repairs, warm-up included.
    repair_s: f64,
    /// Processing and setups by their stated times, changeovers, transport and tardiness of the completed orders, and all premiums.
    cost_fen: i64,
    /// The tardiness in that cost. Nobody pays it.
    penalty_fen: i64,
    /// The money for the completed lots, by what has added it.
    paid_fen_by_stage: BTreeMap<Stage, i64>,
    /// Their changeovers, and their trips between plants.
    changeovers_fen: i64,
    trips_fen: i64,
    /// The solver's lower bound on that money, with `--bound`.
    pub(super) bound_fen: Option<i64>,
    standard_s: i64,
    /// The machines' staffed time in the measured weeks.
    staffed_s: i64,
    /// The own work of those weeks and the pool work that was finished in them, at stated times.
    utilised_s: i64,
    /// Percent, of each round with a bound, sorted.
    gaps: Vec<f64>,
    plant_solves: Solves,
    repair_solves: Solves,
    plant_days: i64,
    plant_days_proven: i64,
    /// CNY per standard hour.
    cost_by_seed: Vec<f64>,
    /// How often a plant's new own work displaced a lot.
    taken_back: usize,
    /// The own orders whose material arrives in the measured weeks.
    own_orders: i64,
    own_on_time: i64,
    /// Percent.
    own_on_time_by_seed: Vec<f64>,
    own_late_by_cause: BTreeMap<Cause, i64>,
    /// Overtime that buyers booked.
    bought_overtime: Overtime,
    /// Overtime that repairs added.
    rescue_overtime: Overtime,
    /// At the end of each run; empty without learned risks.
    correction_permille_by_seed: Vec<f64>,
    #[serde(skip)]
    pub(super) dates: Vec<Dates>,
}

/// Paid overtime that was not dropped.
#[derive(Debug, Default, Serialize)]
struct Overtime {
    seconds: i64,
    premium_fen: i64,
}

/// The rounds' integer programs of one kind.
#[derive(Debug, Default, Serialize)]
struct Solves {
    count: u64,
    improvements: u64,
    saved_fen: i64,
    seconds: f64,
}

impl Solves {
    fn add(&mut self, tally: Tally) {
        self.count += tally.solves;
        self.improvements += tally.improvements;
        self.saved_fen += tally.saved_fen;
        self.seconds += tally.elapsed.as_secs_f64();
    }

    fn summary(&self) -> String {
        let Solves { count, improvements, saved_fen, seconds } = self;
        let saved_cny = saved_fen / 100;

        format!("{improvements} of {count} changed the plan, by {saved_cny} CNY of score, in {seconds:.0} s")
    }
}

impl Totals {
    /// Adds a finished simulation.
    pub(super) fn add(&mut self, scenario: &Scenario, simulation: &Simulation<'_>) -> anyhow::Result<()> {
        self.orders += scenario.orders.iter().filter(|(at, _)| *at >= scenario.measured.start).count() as i64;
        self.correction_permille_by_seed
            .extend(simulation.state.learned_risks().map(|risks| risks.correction_permille as f64));
        self.repair_s += simulation.repair_time.as_secs_f64();
        self.plant_solves.add(simulation.optimiser.tallies().plants);
        self.repair_solves.add(simulation.optimiser.tallies().repairs);
        self.add_utilisation(scenario, simulation);
        self.add_own_work(scenario, simulation);
        self.add_bookings(simulation, scenario.measured)
    }

    pub(super) fn add_proofs(&mut self, state: &State) {
        let plants = Proofs::of_plants(state).plants;
        self.plant_days += plants.len() as i64;
        self.plant_days_proven +=
            plants.iter().filter(|proof| proof.status == ProofStatus::Optimal).count() as i64;
    }

    fn add_utilisation(&mut self, scenario: &Scenario, simulation: &Simulation<'_>) {
        let hours = scenario.hours_in(scenario.measured);

        self.staffed_s += hours.staffed_s;
        self.utilised_s += hours.own_s + simulation.floor.standard_s_in(scenario.measured);
    }

    fn add_own_work(&mut self, scenario: &Scenario, simulation: &Simulation<'_>) {
        self.taken_back += simulation.taken_back;
        let mut orders = 0;
        let mut on_time = 0;

        for (index, job) in scenario.measured_own_orders() {
            orders += 1;
            if simulation.own_floor.finished.get(&index).is_some_and(|at| *at <= job.due()) {
                on_time += 1;
            } else {
                let cause = causes::of_own_order(scenario, simulation, index);
                *self.own_late_by_cause.entry(cause).or_default() += 1;
            }
        }

        self.own_orders += orders;
        self.own_on_time += on_time;
        self.own_on_time_by_seed.extend(share(on_time, orders));
    }

    /// Adds what became of all lots of a booking.
    fn add_outcome(&mut self, state: &State, first: &Booking, is_kept: bool) {
        let lots = state.lots(&first.id);
        self.split += i64::from(lots.len() > 1);

        if lots.iter().all(|lot| lot.status == Status::Completed) {
            let end = lots.iter().filter_map(|lot| lot.completes_at()).fold(first.created_at, i64::max);
            self.completed += 1;
            self.completed_lead_s += end - first.created_at;
        }
        if !is_kept {
            *self.missed_by_cause.entry(causes::of_promise(&lots)).or_default() += 1;
        }
    }

    fn add_overtime(&mut self, state: &State, booking: &Booking) {
        for call in state.overtime_of(booking.id) {
            let sum = if call.is_rescue { &mut self.rescue_overtime } else { &mut self.bought_overtime };
            sum.seconds += call.window.length();
            sum.premium_fen += call.fen;
            self.cost_fen += call.fen;
        }
    }

    fn add_cost(&mut self, simulation: &Simulation<'_>, lot: &Booking) {
        if lot.status != Status::Completed {
            return;
        }
        let state = &simulation.state;
        let legs = state.traveller(lot.id).into_iter().flat_map(|traveller| traveller.route(lot.id));
        let detours_fen: i64 = legs.filter(|leg| leg.payer.is_some()).map(|leg| leg.price_fen).sum();
        let changeovers_fen = simulation.floor.extra_changeovers_fen.get(&lot.id).unwrap_or(&0);

        self.cost_fen += state.cost_of(lot, 0) + detours_fen + changeovers_fen;
        // After the last step, only the tardiness is left.
        self.penalty_fen += state.cost_of(lot, lot.steps.len());
        self.standard_s += order_standard_s(&lot.order);

        let paid_fen =
            money::work_fen(state, lot) + money::premiums_fen(state, lot) + detours_fen + changeovers_fen;
        for (stage, fen) in simulation.money.of(lot.id, paid_fen) {
            *self.paid_fen_by_stage.entry(stage).or_default() += fen;
        }
        self.changeovers_fen += money::changeovers_fen(state, lot) + changeovers_fen;
        self.trips_fen += money::trips_fen(state, lot) + detours_fen;
    }

    /// Records a lot as it was booked. An order's further lots follow its first.
    fn add_dates(&mut self, lot: &Booking) {
        let since_booking = |at: i64| at - lot.created_at;
        let planned_s = lot.completes_at().map_or(0, since_booking);
        if lot.id.lot() == 0 {
            self.dates.push(Dates {
                planned_s,
                promised_s: since_booking(lot.promise.by),
                due_s: since_booking(lot.order.due),
                deadline_s: lot.order.deadline.map(since_booking),
            });
        } else if let Some(order) = self.dates.last_mut() {
            order.planned_s = order.planned_s.max(planned_s);
        }
    }

    fn add_bookings(&mut self, simulation: &Simulation<'_>, measured: Window) -> anyhow::Result<()> {
        let (state, accepted, kept) = (&simulation.state, self.accepted, self.kept);
        let (cost_fen, standard_s) = (self.cost_fen, self.standard_s);
        for (booked, stated_bp) in
            simulation.booked.iter().filter(|(lot, _)| lot.created_at >= measured.start)
        {
            let lot = state.bookings().get(&booked.id).context("a booking is lost")?;
            let is_kept = state
                .lots(&lot.id)
                .iter()
                .all(|lot| lot.status == Status::Completed && lot.lateness_s() == Some(0));
            let is_tight = booked.promise.by > booked.order.due;
            if lot.id.lot() == 0 {
                self.accepted += 1;
                self.kept += i64::from(is_kept);
                self.tight += i64::from(is_tight);
                self.tight_kept += i64::from(is_tight && is_kept);
                self.long += i64::from(lot.steps.len() >= LONG_STEPS);
                self.long_kept += i64::from(lot.steps.len() >= LONG_STEPS && is_kept);
                self.stated_bp += i64::from(*stated_bp);
                self.promised_lead_s += booked.promise.by - booked.created_at;
                self.add_outcome(state, lot, is_kept);
                self.add_overtime(state, lot);
                state.lots(&lot.id).iter().for_each(|lot| self.add_cost(simulation, lot));
            }
            self.add_dates(booked);
            self.lots += 1;
            self.operations += lot.steps.len() as i64;
            self.moves += simulation.moves.of(lot.id);
            self.new_turns += simulation.moves.turns.of(lot.id);
            self.changed_plant +=
                simulation.changed_plant.range((lot.id, 0)..(lot.id, u32::MAX)).count() as i64;
            self.lots_completed += i64::from(lot.status == Status::Completed);
        }
        self.kept_by_seed.push(percent(self.kept - kept, self.accepted - accepted));
        self.cost_by_seed.push(cny_per_hour(self.cost_fen - cost_fen, self.standard_s - standard_s));
        // The plan is still filling on the first day.
        let gaps =
            simulation.gaps.iter().filter(|(at, _)| (measured.start + DAY_S..=measured.end).contains(at));
        self.gaps.extend(gaps.map(|(_, gap)| gap));
        self.gaps.sort_by(f64::total_cmp);
        Ok(())
    }

    /// Promises kept, percent.
    pub(super) fn kept(&self) -> Option<f64> {
        share(self.kept, self.accepted)
    }

    /// The mean stated confidence, percent.
    pub(super) fn stated(&self) -> Option<f64> {
        share(self.stated_bp, 10_000 * self.accepted).filter(|_| self.stated_bp > 0)
    }

    /// Orders promised by their due date, percent of all orders, so that refusing some cannot raise it.
    pub(super) fn by_due(&self) -> Option<f64> {
        share(self.accepted - self.tight, self.orders)
    }

    /// Operations that changed plant, percent.
    pub(super) fn changed_plant(&self) -> Option<f64> {
        share(self.changed_plant, self.operations)
    }

    /// The mean promised lead time.
    pub(super) fn lead_hours(&self) -> Option<f64> {
        (self.accepted > 0).then(|| self.promised_lead_s as f64 / 3600.0 / self.accepted as f64)
    }

    /// The mean time from a booking to its last finish.
    fn finish_hours(&self) -> Option<f64> {
        (self.completed > 0).then(|| self.completed_lead_s as f64 / 3600.0 / self.completed as f64)
    }

    /// The mean number of moves of an operation.
    pub(super) fn moves_each(&self) -> Option<f64> {
        (self.operations > 0).then(|| self.moves as f64 / self.operations as f64)
    }

    /// The same without drifts.
    fn new_turns_each(&self) -> Option<f64> {
        (self.operations > 0).then(|| self.new_turns as f64 / self.operations as f64)
    }

    /// The counts of late own orders and missed promises, by their main causes.
    pub(super) fn causes(&self) -> String {
        format!("late own orders {:?}; missed promises {:?}", self.own_late_by_cause, self.missed_by_cause)
    }

    /// Where the money has gone, in CNY per standard hour.
    pub(super) fn money(&self) -> Option<String> {
        let amount = |fen: i64| cny_per_hour(fen, self.standard_s);
        let stages =
            self.paid_fen_by_stage.iter().map(|(stage, fen)| format!("{stage:?} {:+.1}", amount(*fen)));
        let bound = self.bound_fen.map(|fen| format!("; lower bound {:.1}", amount(fen)));

        (self.standard_s > 0).then(|| {
            format!(
                "CNY/h by stage: {}; of that changeovers {:.1}, trips {:.1}{}",
                Vec::from_iter(stages).join(", "),
                amount(self.changeovers_fen),
                amount(self.trips_fen),
                bound.unwrap_or_default()
            )
        })
    }

    /// What the integer program has achieved, if it ran.
    pub(super) fn solves(&self) -> Option<String> {
        if self.plant_solves.count + self.repair_solves.count == 0 {
            return None;
        }

        let plants = self.plant_solves.summary();
        let repairs = self.repair_solves.summary();
        Some(format!("integer programs for plants' next days: {plants}; for late bookings: {repairs}"))
    }

    /// The money paid, CNY per standard hour.
    pub(super) fn paid(&self) -> Option<f64> {
        self.per_hour(self.cost_fen - self.penalty_fen)
    }

    fn per_hour(&self, fen: i64) -> Option<f64> {
        (self.standard_s > 0).then(|| cny_per_hour(fen, self.standard_s))
    }

    /// Promises kept on long routes, percent.
    pub(super) fn long_kept(&self) -> Option<f64> {
        share(self.long_kept, self.long)
    }

    /// Own orders on time, percent.
    pub(super) fn own_on_time(&self) -> Option<f64> {
        share(self.own_on_time, self.own_orders)
    }

    /// The table's columns.
    pub(super) fn columns(&self) -> [(&'static str, Option<f64>); 29] {
        let corrections = &self.correction_permille_by_seed;
        let correction =
            (!corrections.is_empty()).then(|| corrections.iter().sum::<f64>() / corrections.len() as f64);
        [
            ("accepted %", share(self.accepted, self.orders)),
            ("kept %", self.kept()),
            ("worst seed", self.kept_by_seed.iter().copied().reduce(f64::min).filter(|_| self.accepted > 0)),
            ("tight kept %", share(self.tight_kept, self.tight)),
            ("long kept %", self.long_kept()),
            ("stated %", self.stated()),
            ("changed plant %", self.changed_plant()),
            ("lead h", self.lead_hours()),
            ("by due %", self.by_due()),
            ("paid CNY/h", self.paid()),
            ("penalty CNY/h", self.per_hour(self.penalty_fen)),
            ("bought h", Some(self.bought_overtime.seconds as f64 / 3600.0)),
            ("bought CNY", Some(self.bought_overtime.premium_fen as f64 / 100.0)),
            ("rescue h", Some(self.rescue_overtime.seconds as f64 / 3600.0)),
            ("rescue CNY", Some(self.rescue_overtime.premium_fen as f64 / 100.0)),
            ("correction", correction),
            ("median gap %", self.gaps.get(self.gaps.len() / 2).copied()),
            ("plants proven %", share(self.plant_days_proven, self.plant_days)),
            ("own on time %", self.own_on_time()),
            ("taken back", Some(self.taken_back as f64)),
            ("finish h", self.finish_hours()),
            ("moves", self.moves_each()),
            ("split %", share(self.split, self.accepted)),
            ("repair s", Some(self.repair_s)),
            ("kept SE", standard_error(&self.kept_by_seed).filter(|_| self.accepted > 0)),
            ("own SE", standard_error(&self.own_on_time_by_seed)),
            ("cost SE", standard_error(&self.cost_by_seed).filter(|_| self.accepted > 0)),
            ("new turns", self.new_turns_each()),
            ("utilisation %", share(self.utilised_s, self.staffed_s)),
        ]
    }
}

fn share(part: i64, whole: i64) -> Option<f64> {
    (whole > 0).then(|| percent(part, whole))
}
