//! Manual reports on the current operation, a paused one or a finished one.
//!
//! Time is advanced first ([`JobTracker::record`]), so an operation that has ended by itself is no longer in progress.

use super::own::first_in_turn;
use super::pause::Origin;
use super::{Done, Item, JobTracker, Options, Running};
use crate::event::MachineEvent;
use crate::manual_report::{AHEAD_MAX_MS, Named, ReportError, checked_reason, checked_time, stamp};
use millpool_proto::v1::CountSource;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{MachineState, OperationFinished, OperationPaused, OperationScrapped};

/// Maximum items named in an error.
const NAMED_MAX: usize = 8;

/// The details of a manual finish.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ManualFinish {
    /// Good pieces; by default all that are not scrapped.
    pub good: Option<u32>,
    /// Pieces scrapped.
    pub scrapped: u32,
    /// What a meter says, Wh.
    pub energy_wh: Option<u64>,
    /// When, ms since the Unix epoch.
    pub at_ms: Option<i64>,
}

/// The details of a manual pause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ManualPause {
    /// Good pieces so far; by default the last count.
    pub good: Option<u32>,
    /// When it is expected to resume, ms since the Unix epoch.
    pub until_ms: Option<i64>,
    /// When, ms since the Unix epoch.
    pub at_ms: Option<i64>,
}

impl JobTracker {
    /// Starts or resumes an operation, or only its setup, and pauses the current one. One that the
    /// coordinator knows as running is taken up without a second event.
    pub(crate) fn start_by_hand(
        &mut self,
        now_ms: i64,
        named: Option<&Named>,
        setup: bool,
        at_ms: Option<i64>,
        options: &Options,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let item = self.named(named, checked_time(at_ms, i64::MIN, now_ms)?)?.clone();
        let current = self.running.as_ref().filter(|running| !running.is_unlisted);
        if let Some(current) = current {
            current.check_gives_way(&item, named.is_some())?;
        }

        let paused_ms = self.paused_job(&item).map(|job| job.since_ms);
        let current_ms = current.filter(|work| !work.item.is_own).map(Running::run_started_ms);
        let started_ms = checked_time(at_ms, paused_ms.max(current_ms).unwrap_or(i64::MIN), now_ms)?;

        let is_known = item.begun && current.is_none() && paused_ms.is_none();
        let verb = if self.is_paused(&item) { "resumed" } else { "started" };
        let response = match current {
            Some(current) => format!("{} {verb}; {} is paused", item.job_id(), current.item.job_id()),
            None => format!("{} {verb}", item.job_id()),
        };

        let mut started = Vec::new();
        self.start(item, started_ms, false, options, &mut started);
        events.extend(started.into_iter().filter(|_| !is_known));
        self.add_backdated_time(started_ms, now_ms, setup, options);
        Ok(response)
    }

    /// Credits the current operation with the time since its reported start.
    fn add_backdated_time(&mut self, started_ms: i64, now_ms: i64, setup: bool, options: &Options) {
        let is_credited = self.state() == MachineState::Producing;
        let Some(running) = &mut self.running else { return };

        // The power model assumes the present state.
        let state = if setup { MachineState::Setup } else { MachineState::Producing };
        let power = options.power.or(running.item.power).unwrap_or_default();
        running.energy.draw(now_ms - started_ms, power.at(state), None);
        running.energy.keep();

        // On a monitored machine, observations decide when it finishes.
        if !options.bind && !setup && !is_credited {
            running.worked_ms += now_ms - started_ms;
            running.worked_until_ms = now_ms;
        }
    }

    /// Takes the current operation off the machine.
    pub(crate) fn pause_by_hand(
        &mut self,
        now_ms: i64,
        pause: &ManualPause,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let mut work = self.running.clone().ok_or(ReportError::NothingAtHand)?;
        work.check_pause(pause, now_ms)?;
        let at_ms = checked_time(pause.at_ms, work.run_started_ms(), now_ms)?;

        if let Some(good) = pause.good {
            work.enter_count(good);
        }
        // The coordinator takes an own step with all its pieces to be finished.
        let good = work.pieces_so_far().min(work.item.pieces() - u32::from(work.item.is_own));
        let paused = OperationPaused {
            booking_id: work.item.booking_id.clone(),
            operation: work.item.operation,
            pieces_good: good,
            resumes_at_s: pause.until_ms.map_or(0, |until_ms| until_ms / 1000),
        };
        events.push(MachineEvent { at_ms, what: What::OperationPaused(paused) });
        let response = work.confirm(format!("{} is paused, {good} good so far", work.item.job_id()));

        self.running = None;
        self.leave_activity_unattributed();
        self.set_aside(work, at_ms, Origin::Console { until_ms: pause.until_ms });
        Ok(response)
    }

    /// The paused pool job that a report names, unless it may mean the current operation.
    fn named_paused_work(&self, named: Option<&Named>) -> Option<Running> {
        let named = named.filter(|_| self.must_be_at_hand(named).is_err())?;
        let mut meant = self.items.iter().filter(|item| {
            let is_open = !item.is_own && !self.is_over(item);
            is_open && self.is_paused(item) && named.means(&item.booking_id, item.operation)
        });
        let item = meant.next().filter(|_| meant.next().is_none())?;

        let untracked = || Running { item: item.clone(), ..Running::default() };
        Some(self.paused_job(item).map_or_else(untracked, |job| job.work.clone()))
    }

    /// The named item, or the first open one, on the list as it was at its start. When a day is entered in the evening, each
    /// reported delay can displace later work that was in fact made.
    fn named(&self, named: Option<&Named>, started_ms: i64) -> Result<&Item, ReportError> {
        let was_listed = self.displaced.iter().filter(|(_, left_ms)| started_ms < *left_ms);
        let mut open: Vec<_> = was_listed.map(|(item, _)| item).collect();
        let displaced: Vec<_> = open.iter().map(|item| item.job_id()).collect();
        let is_open = |item: &&Item| !self.is_over(item) && !displaced.contains(&item.job_id());
        open.extend(self.items.iter().filter(is_open));
        open.sort_by_key(|item| item.start_ms);
        let Some(named) = named else {
            let reported = open.iter().copied().filter(|item| !item.overtaken && !item.is_assumed);
            return first_in_turn(reported, started_ms).ok_or(ReportError::NothingListed);
        };
        let meant: Vec<_> =
            open.iter().filter(|item| named.means(&item.booking_id, item.operation)).collect();
        match meant[..] {
            [only] if only.is_assumed => Err(ReportError::field(
                "operation",
                named,
                "pool work, because this plant does not report its own orders",
            )),
            [only] => Ok(only),
            _ if open.is_empty() => Err(ReportError::NothingListed),
            _ => {
                let names: Vec<_> = open.iter().take(NAMED_MAX).map(|item| item.job_id()).collect();
                Err(ReportError::NotListed { named: named.to_string(), listed: names.join(", ") })
            }
        }
    }

    /// Refuses a report that names another operation than the current one.
    pub(crate) fn must_be_at_hand(&self, named: Option<&Named>) -> Result<(), ReportError> {
        let item = &self.running.as_ref().ok_or_else(|| self.no_operation_error(named))?.item;
        match named {
            Some(named) if !named.means(&item.booking_id, item.operation) => {
                Err(ReportError::AnotherAtHand { named: named.to_string(), at_hand: item.job_id() })
            }
            _ => Ok(()),
        }
    }

    /// The error when no operation is in progress. If one has just finished by itself, advising `start` would lead the user
    /// to start and finish the next one.
    fn no_operation_error(&self, named: Option<&Named>) -> ReportError {
        let is_meant = |done: &&Done| named.is_none_or(|named| named.means(&done.0, done.1));
        match self.done.last().filter(is_meant) {
            Some((booking_id, operation, _)) => ReportError::Done(format!("{booking_id}/{operation}")),
            None => ReportError::NothingAtHand,
        }
    }

    /// Records the good pieces and the expected end of the current operation.
    pub(crate) fn count_by_hand(
        &mut self,
        now_ms: i64,
        good: u32,
        end_ms: Option<i64>,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let running = self.running.as_mut().ok_or(ReportError::NothingAtHand)?;
        running.item.check_pieces("good", good)?;
        check_ahead("end", end_ms, now_ms)?;

        running.enter_count(good);
        running.said_end_ms = end_ms.or(running.said_end_ms);
        events.push(running.progress(now_ms, false));
        Ok(running.confirm(format!("{} is in progress, {good} good so far", running.item.job_id())))
    }

    /// Finishes the current operation with the reported pieces and energy.
    pub(crate) fn finish_by_hand(
        &mut self,
        now_ms: i64,
        done: &ManualFinish,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let running = self.running.as_ref().ok_or(ReportError::NothingAtHand)?;
        let at_ms = checked_time(done.at_ms, running.run_started_ms(), now_ms)?;
        let finished = running.finished_by_hand(done, at_ms)?;

        let response = running.confirm_finish(&finished);
        self.end(None);
        events.push(MachineEvent { at_ms, what: What::OperationFinished(finished) });
        Ok(response)
    }

    /// Finishes the current operation, or a paused one that is named.
    pub(crate) fn finish_named(
        &mut self,
        now_ms: i64,
        named: Option<&Named>,
        done: &ManualFinish,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let Some(work) = self.named_paused_work(named) else {
            self.must_be_at_hand(named)?;
            return self.finish_by_hand(now_ms, done, events);
        };

        // Work after the pause was not tracked, so the time is left to the coordinator.
        let at_ms = checked_time(done.at_ms, work.run_started_ms(), now_ms)?;
        let finished = work.finished_by_hand(done, at_ms.min(work.active_until_ms))?;
        let finished = OperationFinished { measured_s: 0, ..finished };

        let response = work.confirm_finish(&finished);
        self.close(&work, None);
        events.push(MachineEvent { at_ms, what: What::OperationFinished(finished) });
        Ok(response)
    }

    /// All pieces of an operation are lost: of the current one, or of a named one that is paused
    /// or was done here lately.
    pub(crate) fn scrap_by_hand(
        &mut self,
        now_ms: i64,
        named: Option<&Named>,
        reason: &str,
        at_ms: Option<i64>,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let reason = checked_reason(reason)?;
        let at_hand = self.running.as_ref().filter(|_| self.must_be_at_hand(named).is_ok());
        let paused = self.named_paused_work(named);
        let (lost, earliest_ms, is_open) = match at_hand.or(paused.as_ref()) {
            Some(work) => (work.item.done(), work.run_started_ms(), true),
            None => (self.recently_finished(named)?, i64::MIN, false),
        };
        let at_ms = checked_time(at_ms, earliest_ms, now_ms)?;
        let name = format!("{}/{}", lost.0, lost.1);
        let answer = if is_open {
            if let Some(work) = paused {
                self.close(&work, Some(now_ms));
            } else {
                self.end(Some(now_ms));
            }
            format!("{name} is scrapped and must be made again")
        } else {
            self.done.retain(|done| *done != lost);
            format!(
                "all {} pieces of {name} are reported as scrapped after it finished; they will be made \
                 again if possible",
                lost.2
            )
        };
        let (booking_id, operation, pieces_scrapped) = lost;
        let scrapped = OperationScrapped { booking_id, operation, pieces_scrapped, reason };
        events.push(MachineEvent { at_ms, what: What::OperationScrapped(scrapped) });
        Ok(answer)
    }

    /// The recently finished operation that `named` refers to.
    fn recently_finished(&self, named: Option<&Named>) -> Result<Done, ReportError> {
        let means = |done: &&Done| named.is_some_and(|named| named.means(&done.0, done.1));
        let meant: Vec<_> = self.done.iter().filter(means).collect();
        let at_hand = self.running.iter().map(|running| running.item.job_id());
        let done =
            self.done.iter().rev().map(|(booking_id, operation, _)| format!("{booking_id}/{operation}"));
        let names: Vec<_> = at_hand.chain(done).take(NAMED_MAX).collect();
        match (&meant[..], named) {
            ([only], _) => Ok((*only).clone()),
            (_, Some(named)) if !names.is_empty() => {
                let accepted = format!(
                    "an operation that is in progress or recently finished on this machine: {}",
                    names.join(", ")
                );
                Err(ReportError::field("operation", named, accepted))
            }
            _ if !names.is_empty() => Err(ReportError::IsOver(names.join(", "))),
            _ => Err(ReportError::NothingAtHand),
        }
    }
}

impl Running {
    /// Refuses a start that may not pause this operation. A repeated `start` must not, so pool work
    /// gives way only to an operation that is named.
    fn check_gives_way(&self, next: &Item, is_named: bool) -> Result<(), ReportError> {
        let is_intended = is_named || self.item.is_own && !next.is_own;
        if self.item.is(next) || !is_intended {
            return Err(ReportError::AtHand(self.item.job_id()));
        }
        self.check_is_no_slot()
    }

    fn check_is_no_slot(&self) -> Result<(), ReportError> {
        if self.item.is_slot { Err(ReportError::Slot(self.item.job_id())) } else { Ok(()) }
    }

    fn check_pause(&self, pause: &ManualPause, now_ms: i64) -> Result<(), ReportError> {
        self.check_is_no_slot()?;
        check_ahead("until", pause.until_ms, now_ms)?;

        let pieces = self.item.pieces();
        match pause.good.filter(|good| *good >= pieces) {
            Some(good) => {
                let accepted = format!("fewer than {pieces}; if all pieces are made, use `finish`");
                Err(ReportError::field("good", good, accepted))
            }
            None => Ok(()),
        }
    }

    /// Its finish at `end_ms`, with the reported pieces and energy.
    fn finished_by_hand(&self, done: &ManualFinish, end_ms: i64) -> Result<OperationFinished, ReportError> {
        // A manual count is only an interim figure, whereas a machine counts to the end.
        let rest = self.item.quantity.saturating_sub(done.scrapped);
        let counted = Some(self.counted.min(rest)).filter(|counted| self.counts && *counted > 0);
        let is_supported = self.is_count_supported();
        let is_plan_contradicted = self.is_monitored && (self.counts || !is_supported);
        let source = match (done.good, counted) {
            (None, _) if (self.awaits_count || self.needs_standstill()) && !is_supported => {
                let accepted =
                    "the number of good pieces, because the machine's work does not match the quantity";
                return Err(ReportError::field("good", "none", accepted));
            }
            (None, Some(_)) => CountSource::Measured,
            (None, None) if is_plan_contradicted => CountSource::Assumed,
            _ => CountSource::Entered,
        };

        let good = done.good.or(counted).unwrap_or(rest);
        self.item.check_pieces("good", good)?;
        self.item.check_pieces("scrapped", done.scrapped)?;
        if good == 0 {
            return Err(ReportError::field("good", good, "at least 1; if no piece is good, use `scrap`"));
        }

        let mut finished = self.finished(end_ms);
        finished.by_hand = true;
        finished.set_count_source(source);
        (finished.pieces_good, finished.pieces_scrapped) = (good, done.scrapped);
        if let Some(energy_wh) = done.energy_wh {
            (finished.energy_wh, finished.energy_measured) = (energy_wh, true);
        }
        Ok(finished)
    }

    fn confirm_finish(&self, finished: &OperationFinished) -> String {
        self.confirm(format!("{} finished: {} good", self.item.job_id(), finished.pieces_good))
    }
}

/// Validates an expected time.
fn check_ahead(field: &'static str, at_ms: Option<i64>, now_ms: i64) -> Result<(), ReportError> {
    match at_ms.filter(|at_ms| !(now_ms..=now_ms + AHEAD_MAX_MS).contains(at_ms)) {
        Some(at_ms) => Err(ReportError::field(field, stamp(at_ms), "a future time within 90 days")),
        None => Ok(()),
    }
}

impl Item {
    fn check_pieces(&self, field: &'static str, pieces: u32) -> Result<(), ReportError> {
        if pieces <= self.ordered() {
            return Ok(());
        }
        Err(ReportError::field(field, pieces, format!("at most {}, the booking's quantity", self.ordered())))
    }
}
