//! Orders and bookings as the solver's jobs: each operation's eligible machines and earliest starts, and which operations are
//! fixed.

use super::{Pool, in_ticks};
use crate::notes::wording::requirement;
use crate::view::View;
use millpool_alliance::line::{Down, Phase, Station, Use};
use millpool_alliance::pieces::Pieces;
use millpool_alliance::price::{self, Reckoned};
use millpool_alliance::window::{LATEST, ceil_tick};
use millpool_alliance::{
    Booking, Operation, Order, Reason, Refusal, State, Status, Step, TICK_S, Terms, Window, eligibility,
};
use millpool_messages::{List, msg};
use millpool_solver as solver;

/// What the remaining steps of a booking may do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Freedom {
    /// Frozen steps stay; others go where new work may go.
    Unfrozen,
    /// After a disturbance, every step may go anywhere from now on. A step that is still scheduled may also be delayed on its
    /// machine.
    All,
}

/// A step that stays where it is while its booking waits for a repair.
pub(crate) struct Kept {
    /// Its index in the route.
    pub operation: usize,
    /// A job with this step alone, fixed.
    pub job: solver::Job,
    /// Its assignment, as operation 0 of job 0.
    pub assignment: solver::Assignment,
    /// Its cost as scheduled, fen.
    pub cost_fen: i64,
}

impl Pool {
    /// A new order as a job. Refused if no machine can do one of its operations.
    pub fn job_of_order(&self, state: &State, order: &Order, terms: &Terms) -> Result<solver::Job, Refusal> {
        self.order_job(View::of(state), order, terms)
    }

    pub(crate) fn order_job(
        &self,
        state: View<'_>,
        order: &Order,
        terms: &Terms,
    ) -> Result<solver::Job, Refusal> {
        let ops: Result<Vec<solver::Op>, Refusal> = order
            .route
            .iter()
            .enumerate()
            .map(|(k, operation)| {
                let mut modes = self.modes(order, k, |s| new_work_from(state, s));
                if modes.is_empty() {
                    return Err(no_eligible_machine(state, order, k));
                }
                self.restrict_new(state, order, k, &mut modes)?;
                self.supply_new(state, order, k, &mut modes)?;
                Ok(self.op(operation, modes, None))
            })
            .collect();
        let ops = ops?;
        if order.quantity > order.lot_size_max() {
            let most = order.lot_size_max();
            let message = msg!(
                "capacity-lot-too-large",
                "one lot can have at most {most} of these pieces, because an operation may take at most 30 days",
                most
            );
            return Err(Refusal::new(Reason::NoCapacity, message));
        }
        let arrives = state.material_arrives(order, state.now());
        let latest = [order.deadline, terms.promised_by].into_iter().flatten().min();
        Ok(solver::Job {
            id: String::new(),
            release: self.tick_from(order.ready_at(arrives).max(arrives)),
            due: self.work_by(order, order.due),
            deadline: latest.map(|by| self.work_by(order, state.ready_by(order, None, by))),
            tardiness_weight: state.policy().tardiness_fen_per_minute,
            rejection_cost: None,
            budget: [order.budget_fen, terms.price_max_fen].into_iter().flatten().min(),
            ops,
            ..solver::Job::default()
        })
    }

    /// What is still to be planned of a booking, as a job, with the index of its first operation in the
    /// route. None if there is nothing.
    pub(crate) fn booking_job(
        &self,
        state: View<'_>,
        booking: &Booking,
        freedom: Freedom,
    ) -> Option<(usize, solver::Job)> {
        let begun = |s: &Step| !s.is_planned() || s.place.as_ref().is_some_and(|p| p.start < self.from);
        let first = booking.steps.iter().rposition(begun).map_or(0, |last| last + 1);
        // A slot never moves, so it is one of the kept steps.
        if first == booking.steps.len() || booking.order.is_slot() {
            return None;
        }
        let before = first.checked_sub(1).and_then(|k| booking.steps[k].place.as_ref());
        let ops: Option<Vec<solver::Op>> =
            (first..booking.steps.len()).map(|k| self.op_of_step(state, booking, k, freedom)).collect();
        let mut ops = ops?;
        (first..).zip(&mut ops).for_each(|(k, op)| self.supply_booked(state, booking, k, &mut op.modes));
        if freedom == Freedom::Unfrozen {
            self.keep_paid(state, booking, first, &mut ops);
        }
        // A part in transit arrives one trip after it left, however long ago that was.
        let release = match before {
            Some(place) => {
                self.tick_at((place.end + state.actual_wait_s(booking, first - 1)).max(booking.ready_at()))
            }
            None => self.tick_from(booking.ready_at()),
        };
        let origin = before.and_then(|p| Some(self.station(self.index(&p.machine)?)));
        Some((
            first,
            solver::Job {
                id: booking.id.to_string(),
                release,
                due: self.work_by(&booking.order, booking.order.due),
                deadline: latest_end(state, booking).map(|by| self.work_by(&booking.order, by)),
                tardiness_weight: state.policy().tardiness_fen_per_minute,
                rejection_cost: None,
                budget: self.budget_from(state, booking, first),
                origin: origin.and_then(|s| self.registry.plants.get(&s.machine.plant)).copied(),
                ops,
                ..solver::Job::default()
            },
        ))
    }

    /// The planned steps among a booking's first `count`, which belong to no job, each as a fixed job.
    pub(crate) fn fixed_steps(&self, state: View<'_>, booking: &Booking, count: usize) -> Vec<Kept> {
        let kept = |k: usize| {
            let step = &booking.steps[k];
            let place = step.place.as_ref().filter(|p| step.is_planned() && p.start >= self.from)?;
            let m = *self.registry.index.get(&place.machine)?;
            let operation = &booking.order.route[k];
            let machine = &self.station(m).machine;
            let costed = price::reckon(operation, booking.order.quantity, machine);
            let (start, end) = (self.tick(place.start), self.tick(place.end));
            let fixed = solver::Fixed { machine: m, start };
            let job = solver::Job {
                id: format!("{} {k}", booking.id),
                release: 0,
                due: end,
                // The next step may depend on its end.
                deadline: Some(end),
                tardiness_weight: state.policy().tardiness_fen_per_minute,
                ops: vec![self.op(
                    operation,
                    vec![self.mode(m, &booking.order, &booking.order.planned(k), &costed)],
                    Some(fixed),
                )],
                ..solver::Job::default()
            };
            let changeover_fen = self.station(m).changeover_fen(place.changeover_s);
            let assignment = solver::Assignment { job: 0, op: 0, machine: m, start, end };
            Some(Kept { operation: k, job, assignment, cost_fen: costed.cost_fen + changeover_fen })
        };
        (0..count).filter_map(kept).collect()
    }

    /// Changeovers without work, each as a fixed job, because the next operation depends on its family.
    pub(crate) fn tooling(&self) -> Vec<Kept> {
        let lines = self.sources.iter().map(|source| &source.station).enumerate();
        let all = lines.flat_map(|(m, station)| station.line.iter().map(move |o| (m, station, o)));
        all.filter(|(_, _, o)| o.purpose == Use::Tooling && o.phase == Phase::Planned && o.start >= self.from)
            .map(|(m, station, o)| {
                let (start, end) = (self.tick(o.start), self.tick(o.end));
                let work = o.work_s / TICK_S;
                let op = solver::Op {
                    family: self.registry.families.get(&*o.family).copied().unwrap_or(0),
                    splittable: o.splittable,
                    modes: vec![solver::Mode { machine: m, duration: work, ..solver::Mode::default() }],
                    fixed: Some(solver::Fixed { machine: m, start }),
                    ..solver::Op::default()
                };
                let job = solver::Job {
                    id: format!("tooling on {} at {}", station.id(), o.start),
                    may_go: true,
                    release: 0,
                    due: end,
                    ops: vec![op],
                    ..solver::Job::default()
                };
                let assignment = solver::Assignment { job: 0, op: 0, machine: m, start, end };
                Kept { operation: 0, job, assignment, cost_fen: station.changeover_fen(o.changeover_s) }
            })
            .collect()
    }

    /// A step with its allowed modes; None if it has none.
    fn op_of_step(
        &self,
        state: View<'_>,
        booking: &Booking,
        k: usize,
        freedom: Freedom,
    ) -> Option<solver::Op> {
        let (operation, step) = (&booking.order.route[k], &booking.steps[k]);
        // A hold can be confirmed until it expires, so its plants may learn of it only then.
        let hold_left_s = (booking.hold_expires_at - state.now()).max(0);
        let movable_from = |s: &Station| {
            let notified = state
                .frozen_until(s)
                .max(state.first_start(s) + hold_left_s)
                .max(s.notice_ends(state.now() + hold_left_s));
            notified.max(available_from(state, s))
        };
        if let (Freedom::Unfrozen, Some(place)) = (freedom, &step.place) {
            let m = *self.registry.index.get(&place.machine)?;
            let station = self.station(m);
            // New work cannot start this early, so the step could not return if it moved. This also fixes work at an offline
            // plant, which works from its last dispatch list.
            if place.start < movable_from(station)
                || self.is_in_overtime(m, Window::new(place.start, place.end))
            {
                let costed = price::reckon(operation, booking.order.quantity, &station.machine);
                let fixed = solver::Fixed { machine: m, start: self.tick(place.start) };
                return Some(self.op(
                    operation,
                    vec![self.mode(m, &booking.order, &booking.order.planned(k), &costed)],
                    Some(fixed),
                ));
            }
        }
        // Notice periods apply, except to work that the plant already knows.
        let is_known = |s: &Station| booking.status != Status::Held && step.left.contains(&s.machine.plant);
        let mut modes = self.modes(&booking.order, k, |s| match (freedom, &step.place) {
            (Freedom::All, Some(place)) if place.machine == *s.id() => place.start,
            (Freedom::Unfrozen, _) => movable_from(s),
            _ if is_known(s) => state.now().max(available_from(state, s)),
            _ => s.notice_ends(state.now() + hold_left_s).max(available_from(state, s)),
        });
        modes.retain(|mode| mode.earliest < self.tick_from(LATEST));
        if freedom == Freedom::Unfrozen && booking.is_greenest {
            self.keep_green(step, &mut modes);
        }
        self.restrict_to_part_location(state, booking, k, freedom, &mut modes);
        self.restrict_booked(state, booking, k, freedom == Freedom::Unfrozen, &mut modes);
        (!modes.is_empty()).then(|| self.op(operation, modes, None))
    }

    /// Restricts a step to where its part can be. The part left for this step's plant when the previous step finished.
    /// Optimisation does not redirect it. A repair allows for a trip from either plant, because it may not have left yet.
    /// `agreements` does the same for the material of a first step.
    fn restrict_to_part_location(
        &self,
        state: View<'_>,
        booking: &Booking,
        k: usize,
        freedom: Freedom,
        modes: &mut Vec<solver::Mode>,
    ) {
        let before = k.checked_sub(1).map(|before| &booking.steps[before]).filter(|step| step.is_finished());
        let made_in = before.and_then(|step| self.plant_of(step));
        let (Some(made_in), Some(sent_to)) = (made_in, self.plant_of(&booking.steps[k])) else { return };
        let plant = |machine: usize| self.shop.machines[machine].plant;
        if freedom == Freedom::Unfrozen {
            return modes.retain(|mode| plant(mode.machine) == sent_to);
        }

        let now = self.tick_from(state.now());
        let arrives =
            state.on_the_road_until(booking.id, k as u32).map_or(now, |at| self.tick_from(at).max(now));
        let trips = &self.shop.transport;
        for mode in modes.iter_mut().filter(|mode| plant(mode.machine) != sent_to) {
            let to = plant(mode.machine);
            mode.earliest = mode.earliest.max(now + trips[made_in][to]).max(arrives + trips[sent_to][to]);
            mode.cost += self.shop.transport_cost[sent_to][to];
        }
    }

    /// If a booking now costs more than promised, after a rate increase or a forced repair, optimisation moves its work only to
    /// where it is paid in full. No member should get less than its rate because of another's price.
    fn keep_paid(&self, state: View<'_>, booking: &Booking, first: usize, ops: &mut [solver::Op]) {
        let unpaid = state.price_as_placed(booking).map_or(0, |now| now - booking.promise.price.total_fen());
        if unpaid <= 0 {
            return;
        }
        let machine_of = |k: usize| self.index(&booking.steps.get(k)?.place.as_ref()?.machine);
        let plant = |machine: usize| self.shop.machines[machine].plant;
        for (k, op) in (first..).zip(ops) {
            let Some(here) = machine_of(k) else { continue };
            let beside = [k.checked_sub(1).and_then(machine_of), machine_of(k + 1)];
            let charge = |mode: &solver::Mode| {
                let trip = |other: &usize| self.shop.transport_cost[plant(*other)][plant(mode.machine)];
                mode.charge + beside.iter().flatten().map(trip).sum::<i64>()
            };
            let most = op.modes.iter().find(|mode| mode.machine == here).map_or(0, charge) - unpaid;
            op.modes.retain(|mode| mode.machine == here || charge(mode) <= most);
        }
    }

    /// Restricts a step to its machine, or a greener one in the same plant, so that the route's emissions cannot rise.
    fn keep_green(&self, step: &Step, modes: &mut Vec<solver::Mode>) {
        let Some(here) = step.place.as_ref().and_then(|place| self.index(&place.machine)) else { return };
        let plant = |machine: usize| self.shop.machines[machine].plant;
        let emitted = modes.iter().find(|mode| mode.machine == here).map_or(0, |mode| mode.carbon);
        let is_greener = |mode: &solver::Mode| plant(mode.machine) == plant(here) && mode.carbon < emitted;
        modes.retain(|mode| mode.machine == here || is_greener(mode));
    }

    /// The plant where a step is scheduled, or was last.
    fn plant_of(&self, step: &Step) -> Option<usize> {
        let machine_of = step.place.as_ref().and_then(|place| self.index(&place.machine));
        match machine_of {
            Some(machine) => Some(self.shop.machines[machine].plant),
            None => self.plant(step.left.last()?),
        }
    }

    fn op(
        &self,
        operation: &Operation,
        modes: Vec<solver::Mode>,
        fixed: Option<solver::Fixed>,
    ) -> solver::Op {
        let family = self.registry.families.get(&operation.setup_family).copied().unwrap_or(0);
        let wait = operation.wait_after_s() / TICK_S;
        solver::Op { family, splittable: operation.splittable, wait, modes, fixed, ..solver::Op::default() }
    }

    /// An operation on machine `m`, from the first tick on. `operation` has the planned times, and `costed` the stated ones.
    fn mode(&self, m: usize, order: &Order, operation: &Operation, costed: &Reckoned) -> solver::Mode {
        let work_s = match order.options {
            Some(_) => price::reckon_given(operation, order.quantity, &self.station(m).machine, 0).work_s,
            None => costed.work_s,
        };
        let pieces = Pieces::of(operation, order.quantity, &self.station(m).machine);
        solver::Mode {
            machine: m,
            duration: work_s / TICK_S,
            cost: costed.cost_fen,
            charge: charge(costed),
            pieces: pieces.map(|pieces| in_ticks(&pieces, work_s)),
            ..solver::Mode::default()
        }
    }

    /// The tick by which an order's last operation must end for it to be complete at `second`.
    pub(crate) fn work_by(&self, order: &Order, second: i64) -> solver::Tick {
        self.tick(second - order.final_wait_s()).max(0)
    }

    fn modes(&self, order: &Order, k: usize, earliest: impl Fn(&Station) -> i64) -> Vec<solver::Mode> {
        let (operation, planned) = (&order.route[k], order.planned(k));
        let family = self.registry.families.get(&operation.setup_family).copied();
        let Some(capable) = self.registry.capable.get(&(operation.class, family)) else { return Vec::new() };
        let takes_material = self.takes_material(order);
        let can =
            |s: &Station| !s.open.is_empty() && eligibility::eligible_otherwise(order, operation, &s.machine);
        capable
            .iter()
            .filter(|(m, _)| takes_material(m) && can(self.station(*m)))
            .map(|&(m, longest)| {
                let s = self.station(m);
                let costed = price::reckon_given(operation, order.quantity, &s.machine, longest);
                let carbon = price::machine_grams(
                    costed.energy_or_estimate_wh(self.registry.assumed_power_w[m]),
                    self.registry.grid[m],
                );
                solver::Mode {
                    carbon,
                    earliest: self.tick_from(earliest(s)),
                    ..self.mode(m, order, &planned, &costed)
                }
            })
            .collect()
    }

    /// The promised price that is left for the operations from `first` on. A displaced booking has no limit: the pool must
    /// reschedule it, and the buyer pays at most the promised price anyway.
    pub(crate) fn budget_from(&self, state: View<'_>, booking: &Booking, first: usize) -> Option<i64> {
        let most_fen = state.price_as_placed(booking)?.max(booking.promise.price.total_fen());
        self.left_of(state, booking, first, most_fen)
    }

    /// What the operations before `first` leave of a price.
    pub(crate) fn left_of(
        &self,
        state: View<'_>,
        booking: &Booking,
        first: usize,
        price_fen: i64,
    ) -> Option<i64> {
        let mut left = price_fen;
        for (k, operation) in booking.order.route.iter().enumerate().take(first) {
            let machine = &booking.steps[k].place.as_ref()?.machine;
            let station = self.station(*self.registry.index.get(machine)?);
            let costed = price::reckon(operation, booking.order.quantity, &station.machine);
            left -= charge(&costed) + state.supplies_fen_at(booking, k, &station.machine.plant).unwrap_or(0);
            if let Some(Some(before)) = k.checked_sub(1).map(|p| booking.steps[p].place.as_ref()) {
                left -= state.trip(&before.machine, machine).fen;
            }
        }
        Some(left.max(0))
    }

    /// The tick at or after `second`, and not before the start of planning.
    pub(super) fn tick_from(&self, second: i64) -> solver::Tick {
        (ceil_tick(second).max(self.from) - self.epoch) / TICK_S
    }

    /// The tick at or after `second`, and at least 0.
    fn tick_at(&self, second: i64) -> solver::Tick {
        (ceil_tick(second).max(self.epoch) - self.epoch) / TICK_S
    }
}

/// An outage is ignored this long after its expected end, seconds. An agent extends a lasting one every half hour.
const OUTAGE_EXPIRY_S: i64 = 2 * 3600;

/// Whether a machine's plant is offline, and so receives no changes to the plan.
fn is_offline(state: View<'_>, station: &Station) -> bool {
    state.silences().get(&station.machine.plant).is_some()
}

/// When a machine is expected to be available for more work, Unix seconds; never while its plant is offline.
pub(crate) fn available_from(state: View<'_>, station: &Station) -> i64 {
    if is_offline(state, station) { LATEST } else { repaired_by(state, station) }
}

/// When a machine is expected back from a breakdown, Unix seconds. Outages are extended an hour at a
/// time, so a machine that has been down for a day gets no work for a day after its expected return.
/// An outage that is no longer extended has ended: its agent has lost track of it.
pub(crate) fn repaired_by(state: View<'_>, station: &Station) -> i64 {
    let back = |down: &Down| down.until + (state.now() - down.since);
    let down = station.down.as_ref().filter(|down| state.now() < down.until + OUTAGE_EXPIRY_S);
    down.map_or(0, back)
}

pub(crate) fn new_work_from(state: View<'_>, station: &Station) -> i64 {
    state.earliest_start(station).max(available_from(state, station))
}

/// How long before it starts new work in `window` has to be booked, seconds.
pub fn booked_ahead_s(state: &State, station: &Station, window: Window) -> i64 {
    let state = View::of(state);
    let notice_s = state.policy().lead_s.max(station.notice_for_s(window));
    notice_s.max(available_from(state, station) - state.now())
}

/// The latest end that optimisation may give a booking, or its current end if that is later; None while a step is unscheduled.
/// A quarter of a flat reserve stays unused, or a single tool change would break the promise. Under a service level another place
/// needs another reserve, so this is an estimate, and the moves are checked against their forecast.
/// Keeping all of the reserve unused would make plans cost more.
fn latest_end(state: View<'_>, booking: &Booking) -> Option<i64> {
    let slack_s = state.policy().promise_slack_s;
    let unused_s = match state.service_level_bp() {
        Some(_) => slack_s.midpoint(state.forecast(&[booking.clone().into()])?.reserve_s()),
        None => slack_s / 4,
    };
    let ready_by = state.ready_by(&booking.order, Some(booking.id), booking.promise.by);
    let by = (booking.promise.by - unused_s).min(ready_by);
    booking.completes_at().map(|end| end.max(by))
}

fn charge(costed: &Reckoned) -> i64 {
    costed.processing_fen + costed.setup_fen
}

/// The refusal of an operation that no machine can do: which requirement excludes which machines.
fn no_eligible_machine(state: View<'_>, order: &Order, index: usize) -> Refusal {
    let machines = || state.stations().values().map(|s| &*s.machine);
    // If a machine is eligible, the cause is that it is not lent, whatever excludes the others.
    let is_any_eligible =
        machines().any(|machine| eligibility::eligible(order, &order.route[index], machine));
    let obstacles = if is_any_eligible { Vec::new() } else { state.obstacles(order, index) };
    let alone: Vec<&str> =
        obstacles.iter().filter(|o| o.excluded == o.of_class).map(|o| o.requirement).collect();
    let class = order.route[index].class.name();
    let why = match (obstacles.first(), alone.as_slice()) {
        (Some(first), _) if first.requirement == "class" => {
            msg!("eligible-no-class", "there is no {class} in the alliance", class)
        }
        (None, _) => msg!("eligible-not-lent", "no {class} that can do it has open windows", class),
        (_, []) => msg!("eligible-not-all-at-once", "no machine meets all its requirements at once"),
        (_, names) => {
            msg!(
                "eligible-unmet",
                "no machine meets {requirements}",
                requirements = List::new(names.iter().copied().map(requirement), ", nor ")
            )
        }
    };
    let first = obstacles.first();
    let suggestions: Vec<String> = obstacles.iter().flat_map(|o| o.suggestions.clone()).collect();
    let hint = millpool_alliance::catalogue::suggestion_hint(&suggestions);
    Refusal {
        field: format!("order.route[{index}].{}", first.map_or("class", |o| o.requirement)),
        value: first.map(|o| o.asked.to_string()).unwrap_or_default(),
        accepted: first.map(|o| format!("best available: {}", o.available)).unwrap_or_default(),
        obstacles: obstacles.clone(),
        ..Refusal::new(
            Reason::NoEligibleMachine,
            msg!("eligible-none", "operation {index} ({class}): {why}{hint}", index, class, why, hint),
        )
    }
}
