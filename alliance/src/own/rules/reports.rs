//! Reports on own work. They set a task's progress, and the pass after the command derives the times.

use super::machines::PAST_S;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, MemberId, PlantId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{ceil_tick, floor_tick};
use crate::capacity::registry::Role;
use crate::command::{Caller, Event, Happening};
use crate::own::book::Book;
use crate::own::hours::Hours;
use crate::own::plan::{HORIZON_S, Plan, Stage, Task};
use crate::own::positions::Positions;
use crate::own::rows::Rows;
use crate::own::timing::pace_of;
use crate::own::view::pool_time;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::shopfloor::pace::{Pace, implausible, question};
use crate::shopfloor::reports::CountSource;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::sync::Arc;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Reporter {
    Agent,
    Person { is_confirmed: bool },
}

impl State {
    /// A person's report. To anybody but its member, an own order does not exist.
    pub(crate) fn report_own_work(
        &mut self,
        caller: &Caller,
        plant: &PlantId,
        event: &Event,
        is_confirmed: bool,
    ) -> Result<(), Refusal> {
        self.require(Feature::OwnWork, "own work")?;
        if let Some(id) = event.what.booking().filter(|_| caller.role != Role::Member) {
            return Err(Refusal::unknown_booking(&id));
        }

        if self.has(Feature::OwnAssumedProgress) {
            let member = self.plant(plant)?.member.clone();
            self.assume_until_report(&member);
        }
        self.apply_own_event(plant, event, Reporter::Person { is_confirmed }, CountSource::Entered)
    }

    /// A report can arrive before a tick that is due. A step that was assumed only after the report would start on the machine
    /// that the report has taken.
    fn assume_until_report(&mut self, member: &MemberId) {
        let Some(book) = self.own.books.get(member).cloned() else { return };
        let Some(mut plan) = self.own.plans.take(member) else { return };

        self.assume_own_progress(&book, Arc::make_mut(&mut plan));
        self.own.plans.put(member.clone(), plan);
    }

    /// An agent's report.
    pub(crate) fn take_own_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        source: CountSource,
    ) -> Result<(), Refusal> {
        self.apply_own_event(plant, event, Reporter::Agent, source)
    }

    fn apply_own_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        reporter: Reporter,
        source: CountSource,
    ) -> Result<(), Refusal> {
        let by_hand = reporter != Reporter::Agent;
        let (Happening::Started { booking: id, operation }
        | Happening::Progress { booking: id, operation, .. }
        | Happening::Paused { booking: id, operation, .. }
        | Happening::Finished { booking: id, operation, .. }
        | Happening::Scrapped { booking: id, operation, .. }) = event.what
        else {
            return Ok(());
        };
        let (member, k, unknown) =
            (self.plant(plant)?.member.clone(), operation as usize, || Refusal::unknown_booking(&id));
        let (book, plan) =
            self.own.books.get(&member).zip(self.own.plans.get(&member)).ok_or_else(unknown)?;
        if !by_hand && book.assumes_progress(plant) {
            return Ok(());
        }
        let book = book.clone();
        let positions = self.own.positions_of(&book);
        let is_here = |o: &usize| book.orders[*o].order.plant == *plant && k < positions.route(*o).len();
        let o =
            id.own_number().and_then(|number| book.position(number)).filter(is_here).ok_or_else(unknown)?;
        let m = book
            .machine_index(&event.machine)
            .filter(|_| self.station(&event.machine).is_ok_and(|it| it.machine.plant == *plant));
        let m = m.ok_or_else(|| Refusal::unknown("machine_id", &event.machine))?;
        let (t, at) = (positions.route(o).start + k, floor_tick(self.plausible(event.at, self.now - PAST_S)));
        let first_run = positions.whole_task(t);
        let others = positions.runs(first_run).filter(|run| *run != t).map(|run| &plan.tasks[run]);
        let spare: u32 =
            others.filter(|run| run.is_open()).map(|run| run.pieces.saturating_sub(run.pieces_made)).sum();
        if self.is_outdated_own_progress(&plan.tasks[t], event) {
            return Ok(());
        }
        if self.resumes_own_step(&plan.tasks[t], m, event) {
            self.note_own_occupant(event, at);
            return self.pause_pool_work(&event.machine, at);
        }
        check_report(&plan.tasks[t], spare, &event.what, by_hand)?;

        let hours = Hours::new(&plan.working[m as usize].windows, pool_time(self.station(&event.machine)?));
        let running = Some(&plan.tasks[t]).filter(|task| task.stage == Stage::Running && self.tracks_floor());
        let pace = running.map(|task| pace_of(task, &book.orders[o].order.steps[k], &hours, at));
        if let (Some(pace), Happening::Progress { pieces_good, .. }) = (pace, &event.what) {
            let known_s = hours.free_s(at, plan.tasks[t].end);
            check_pace(
                pace.doubt((*pieces_good).into(), named_left_s(&event.what, at, &hours), known_s),
                reporter,
            )?;
        }

        let is_in_hand = event.what.in_hand().is_some();
        let is_start = is_in_hand
            && (plan.tasks[t].stage == Stage::Waiting || matches!(event.what, Happening::Started { .. }));
        let interrupts_step = matches!(event.what, Happening::Paused { .. })
            || is_start && plan.tasks.iter().any(|it| (it.stage, it.machine) == (Stage::Running, Some(m)));

        self.watch_due_slots(&event.machine);
        self.note_own_occupant(event, at);
        if is_start {
            self.pause_pool_work(&event.machine, at)?;
        }
        // An interrupted step loses its times.
        if interrupts_step {
            self.count_own_time(&event.machine, at);
        }

        // Taking the row out lets a batch of events share one copy of the plan.
        let mut plan = Arc::unwrap_or_clone(self.own.plans.take(&member).ok_or_else(unknown)?);
        let fleet = self.own_fleet(&book);
        let resize = |plan: &mut Plan, o: usize| {
            fleet.seat(
                &book.orders[o].order,
                &mut plan.tasks[positions.route(o)],
                &mut vec![0; book.machines.len()],
            )
        };
        if is_start {
            if let Some(other) =
                plan.tasks.iter().position(|it| (it.stage, it.machine) == (Stage::Running, Some(m)))
            {
                plan.tasks[other].interrupt();
                resize(&mut plan, positions.locate(other).0);
            }
            if !is_next_on(&plan, t, m) {
                plan.tasks[t].set_up_since = None;
            }
            (plan.tasks[t].machine, plan.tasks[t].stage) = (Some(m), Stage::Running);
            resize(&mut plan, o);
            plan.tasks[t].begin(at);
        }

        let was = plan.tasks[t];
        let mut leaves_rest = false;
        if let Happening::Finished { pieces_good, pieces_scrapped, .. } = event.what
            && let counted @ 1.. = pieces_good.saturating_add(pieces_scrapped)
        {
            // The pieces that it lacks have not reached it yet.
            leaves_rest = spare == 0
                && counted < was.pieces
                && self.follows_own_pieces()
                && awaits_pieces(&plan, &positions, first_run);
            if spare > 0 || leaves_rest {
                plan.tasks[t].pieces = counted.min(was.pieces + spare);
            }
        }
        record(&mut plan.tasks[t], &event.what, at, &hours, pace);
        plan.tasks[t].is_reported = self.has(Feature::OwnImportsMerge);
        if positions.locate(first_run).1 > 0 {
            let count = positions.runs(first_run).map(|run| plan.tasks[run].pieces_counted()).sum();
            positions
                .runs(first_run - 1)
                .for_each(|earlier| note_return(&mut plan.tasks[earlier], count, at));
        }
        if matches!(event.what, Happening::Finished { .. }) {
            plan.tasks[t].pieces_assumed = 0;
            plan.tasks[t].count_source = self.reported_count_source(event, source);
        }
        resize(&mut plan, o);

        if first_run != t {
            plan.tasks[first_run].scrapped_elsewhere =
                positions.runs(first_run).skip(1).map(|run| plan.tasks[run].pieces_scrapped).sum();
            resize(&mut plan, positions.whole_order(o));
        }

        let rest = hours.span(plan.tasks[t].left_at, plan.tasks[t].left_s).filter(|_| is_in_hand);
        if is_in_hand && self.has(Feature::OwnAssumedProgress) {
            // The end is derived after this command. Until then, a backdated start must not look finished.
            plan.tasks[t].end = plan.tasks[t].end.max(ceil_tick(self.now + 1));
        }

        let whole = positions.whole_order(o);
        let has_other_pieces =
            (was.pieces, was.pieces_scrapped) != (plan.tasks[t].pieces, plan.tasks[t].pieces_scrapped);
        if leaves_rest || has_other_pieces && positions.sub_lots(positions.route(whole)).next().is_some() {
            let with_rest = leaves_rest.then(|| positions.locate(first_run).1);
            self.balance_runs(Book::clone(&book), &mut plan, whole, with_rest);
        }

        self.own.plans.put(member, Arc::new(plan));
        self.changes.machines.insert(event.machine.clone());
        if let Some(rest) = rest.filter(|_| !self.has(Feature::OwnStepsFinish)) {
            self.let_own_step_finish(&event.machine, rest);
        }
        Ok(())
    }

    /// Whether an agent still reports on a step whose machine a person has given to a pool job.
    fn is_outdated_own_progress(&self, task: &Task, event: &Event) -> bool {
        task.stage == Stage::Waiting
            && event.is_from_agent()
            && matches!(event.what, Happening::Progress { .. })
            && self.stations().get(&event.machine).is_some_and(|station| self.runs_pool_job(station))
            && self.has(Feature::JobPauses)
    }

    /// Whether a report starts a step again that pool work has interrupted.
    fn resumes_own_step(&self, task: &Task, machine: u32, event: &Event) -> bool {
        let is_running =
            (task.stage, task.machine, task.is_assumed) == (Stage::Running, Some(machine), false);

        is_running
            && matches!(event.what, Happening::Started { .. })
            && self.stations().get(&event.machine).is_some_and(|station| self.runs_pool_job(station))
            && self.has(Feature::JobPauses)
    }

    /// Whether a machine is reported to run pool work other than a slot. An own step that has started there is paused.
    pub fn runs_pool_job(&self, station: &Station) -> bool {
        let running = station.line.iter().filter(|work| work.phase == Phase::Running);
        running.filter_map(Occupation::operation).any(|(id, _)| !self.is_slot(&id))
    }

    fn pause_pool_work(&mut self, machine: &MachineId, at: i64) -> Result<(), Refusal> {
        let was_running = self.runs_pool_job(self.station(machine)?);
        self.pause_running_work(machine, at);

        match was_running && !self.runs_pool_job(self.station(machine)?) {
            true => self.derive_state(machine),
            false => Ok(()),
        }
    }

    /// Divides an order's pieces again. The step `with_rest` first gets a further run.
    fn balance_runs(&mut self, mut book: Book, plan: &mut Plan, order: usize, with_rest: Option<usize>) {
        let mut rows = Rows::of(&book, plan);
        if let Some(k) = with_rest {
            rows.add_to_rest(order, k, 1, &mut book.numbers_given);
        }
        rows.balance(order, self.now);
        rows.sync_sub_lots(self.now);
        rows.seat(&self.own_fleet(&book), self.now);

        rows.store(&mut book, plan);
        self.own.put_book(Arc::new(book));
    }

    /// The step that is reported to be running on a machine, with its start.
    pub(crate) fn own_step_running(&self, machine: &MachineId) -> Option<(BookingId, u32, i64)> {
        let member = self.owner_of_station(self.stations().get(machine)?)?;
        let (book, plan) = self.own.books.get(member).zip(self.own.plans.get(member))?;
        let running = (Stage::Running, Some(book.machine_index(machine)?), false);
        let t = plan.tasks.iter().position(|it| (it.stage, it.machine, it.is_assumed) == running)?;
        let (o, k) = self.own.positions_of(book).locate(t);
        Some((BookingId::of_own_order(book.orders[o].number), k as u32, plan.tasks[t].window()?.start))
    }

    /// The last reported start of own work on a machine.
    pub(crate) fn last_own_start(&self, station: &Station) -> Option<i64> {
        let here = self.own_tasks_on(station);
        here.filter(|task| task.stage != Stage::Waiting && !task.is_assumed).map(|task| task.start).max()
    }
}

/// Whether the step before a first run has yet to hand on some pieces.
fn awaits_pieces(plan: &Plan, positions: &Positions, first_run: usize) -> bool {
    let is_pending = |task: &Task| task.is_open() || task.outside.is_away() && task.outside.pieces_back > 0;
    positions.locate(first_run).1 > 0 && positions.runs(first_run - 1).any(|t| is_pending(&plan.tasks[t]))
}

/// A report on the next step shows that a task's pieces are back from the vendor.
fn note_return(task: &mut Task, next_count: u32, at: i64) {
    if task.stage == Stage::Done && task.outside.is_away() && !task.outside.explains(next_count) {
        task.outside.come_back(at);
        task.outside.is_reported = true;
    }
}

/// Whether a task is the first that waits for a machine.
fn is_next_on(plan: &Plan, t: usize, machine: u32) -> bool {
    let task = &plan.tasks[t];
    let mut waiting = plan.tasks.iter().filter(|it| it.stage == Stage::Waiting && it.machine == task.machine);

    task.machine == Some(machine) && !waiting.any(|other| (1..task.start).contains(&other.start))
}

/// A run may also make the `spare` pieces of its step's other runs.
fn check_report(task: &Task, spare: u32, what: &Happening, by_hand: bool) -> Result<(), Refusal> {
    let fits_stage = match (what, task.stage) {
        (Happening::Scrapped { .. }, stage) => matches!(stage, Stage::Running | Stage::Done),
        (Happening::Paused { .. }, stage) => stage == Stage::Running,
        (Happening::Started { .. }, Stage::Running) | (Happening::Finished { .. }, Stage::Done) => {
            task.is_assumed
        }
        _ => task.is_open(),
    };
    if !fits_stage {
        let message = msg!(
            "own-report-stage",
            "this report does not fit the step's progress; reload the list, or correct the progress in the own order"
        );
        return Err(Refusal::new(Reason::WrongStatus, message));
    }
    let all = i64::from(task.pieces + spare);
    match *what {
        _ if !by_hand => Ok(()),
        Happening::Finished { pieces_good, pieces_scrapped, .. } => {
            let lost = i64::from(pieces_scrapped);
            within("finished.pieces_scrapped", lost, 0, all)?;
            within("finished.pieces_good", pieces_good.into(), (lost < task.pieces.into()).into(), all - lost)
        }
        Happening::Progress { pieces_good, .. } => within("progress.pieces_good", pieces_good.into(), 0, all),
        // With all its pieces, it is finished.
        Happening::Paused { pieces_good, .. } => {
            within("paused.pieces_good", pieces_good.into(), 0, (i64::from(task.pieces) - 1).max(0))
        }
        Happening::Scrapped { pieces_scrapped, .. } => {
            within("scrapped.pieces_scrapped", pieces_scrapped.into(), 1, all)
        }
        _ => Ok(()),
    }
}

/// Refuses an implausible count or end, unless a person insists.
fn check_pace(doubt: Option<Message>, reporter: Reporter) -> Result<(), Refusal> {
    match (doubt, reporter) {
        (None, _) | (_, Reporter::Person { is_confirmed: true }) => Ok(()),
        (Some(why), Reporter::Person { .. }) => Err(question(why)),
        (Some(why), Reporter::Agent) => Err(implausible(why)),
    }
}

/// The time that a progress report says is still needed.
fn named_left_s(what: &Happening, at: i64, hours: &Hours) -> Option<i64> {
    let Happening::Progress { expected_end, left, .. } = *what else { return None };
    let by_end = (expected_end > at).then(|| hours.offset(expected_end) - hours.offset(at));

    left.map(|left| left.work_s.clamp(0, HORIZON_S)).or(by_end)
}

fn record(task: &mut Task, what: &Happening, at: i64, hours: &Hours, pace: Option<Pace>) {
    task.is_assumed = false;
    match *what {
        Happening::Progress { pieces_good, expected_end, .. } => {
            task.pieces_made = pieces_good.min(task.pieces);
            let left_s = match pace {
                Some(pace) => pace.left_s(pieces_good.into(), named_left_s(what, at, hours)),
                None => named_left_s(what, at, hours).or((pieces_good > 0).then(|| task.unmade_s())),
            };
            let Some(left_s) = left_s else { return };

            if pace.is_some() && expected_end > at {
                task.named_end = expected_end;
            }
            task.worked_s = pace.map_or(0, |pace| pace.worked_s);
            (task.left_at, task.left_s) = (at, ceil_tick(left_s.clamp(0, HORIZON_S)));
        }
        Happening::Paused { pieces_good, .. } => {
            if pieces_good > 0 {
                task.pieces_made = pieces_good.min(task.pieces.saturating_sub(1));
            }
            task.interrupt();
        }
        Happening::Finished { pieces_good, pieces_scrapped, .. } => {
            (task.pieces_made, task.pieces_scrapped) =
                (pieces_good.min(task.pieces), pieces_scrapped.min(task.pieces));
            task.finish(at);
        }
        Happening::Scrapped { pieces_scrapped, .. } if task.stage == Stage::Done => {
            let lost = pieces_scrapped.min(task.pieces_made);
            (task.pieces_made, task.pieces_scrapped) = (task.pieces_made - lost, task.pieces_scrapped + lost);
        }
        // As with pool work, the run is repeated.
        Happening::Scrapped { .. } => {
            task.pieces_made = 0;
            task.interrupt();
        }
        _ => {}
    }
}
