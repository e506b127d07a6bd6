//! Manual reports on the current operation or a finished one.
//!
//! Time is advanced first ([`JobTracker::record`]), so an operation that has ended by itself is no longer in progress.

use super::own::first_in_turn;
use super::{Done, Item, JobTracker, Options};
use crate::event::MachineEvent;
use crate::manual_report::{AHEAD_MAX_MS, Named, ReportError, checked_reason, checked_time, stamp};
use millpool_proto::v1::CountSource;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{MachineState, OperationScrapped};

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

impl JobTracker {
    /// Starts an operation, or only its setup. One that the coordinator knows as started is resumed without a second event.
    pub(crate) fn start_by_hand(
        &mut self,
        now_ms: i64,
        named: Option<&Named>,
        setup: bool,
        at_ms: Option<i64>,
        options: &Options,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        if let Some(running) = self.running.as_ref().filter(|running| !running.is_unlisted) {
            let is_pool_work = self.named(named, now_ms).is_ok_and(|item| !item.is_own);
            if !(running.item.is_own && is_pool_work) {
                return Err(ReportError::AtHand(running.item.job_id()));
            }
        }
        let started_ms = checked_time(at_ms, i64::MIN, now_ms)?;
        let item = self.named(named, started_ms)?.clone();
        let (name, begun) = (item.job_id(), item.begun);
        self.pause_own_work(started_ms, options.bind, events);
        let mut started = Vec::new();
        self.start(item, started_ms, false, options, &mut started);
        if let Some(running) = &mut self.running {
            // For the backdated time, the power model assumes the present state.
            let state = if setup { MachineState::Setup } else { MachineState::Producing };
            let power = options.power.or(running.item.power).unwrap_or_default();
            running.energy.draw(now_ms - started_ms, power.at(state), None);
            running.energy.keep();
            // On a monitored machine, observations decide when it finishes.
            if !options.bind && !setup {
                (running.worked_ms, running.worked_until_ms) = (now_ms - running.started_ms, now_ms);
            }
        }
        events.extend(started.into_iter().filter(|_| !begun));
        Ok(format!("{name} started"))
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
        if let Some(end_ms) = end_ms.filter(|end_ms| *end_ms < now_ms || *end_ms > now_ms + AHEAD_MAX_MS) {
            return Err(ReportError::field("end", stamp(end_ms), "a future time within 90 days"));
        }
        running.note_count(good);
        running.counted_part = running.counted_part.fract();
        running.counter.is_doubtful = false;
        running.counted_cycles.forget();
        running.ended_cycles.forget();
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
        let at_ms = checked_time(done.at_ms, running.started_ms, now_ms)?;
        // A manual count is only an interim figure, whereas a machine counts to the end.
        let rest = running.item.quantity.saturating_sub(done.scrapped);
        let counted = Some(running.counted.min(rest)).filter(|counted| running.counts && *counted > 0);
        let is_supported = running.is_count_supported();
        let is_plan_contradicted = running.is_monitored && (running.counts || !is_supported);
        let source = match (done.good, counted) {
            (None, _) if (running.awaits_count || running.needs_standstill()) && !is_supported => {
                let accepted =
                    "the number of good pieces, because the machine's work does not match the quantity";
                return Err(ReportError::field("good", "none", accepted));
            }
            (None, Some(_)) => CountSource::Measured,
            (None, None) if is_plan_contradicted => CountSource::Assumed,
            _ => CountSource::Entered,
        };

        let good = done.good.or(counted).unwrap_or(rest);
        running.item.check_pieces("good", good)?;
        running.item.check_pieces("scrapped", done.scrapped)?;
        if good == 0 {
            return Err(ReportError::field("good", good, "at least 1; if no piece is good, use `scrap`"));
        }
        let mut finished = running.finished(at_ms);
        finished.by_hand = true;
        finished.set_count_source(source);
        (finished.pieces_good, finished.pieces_scrapped) = (good, done.scrapped);
        if let Some(energy_wh) = done.energy_wh {
            (finished.energy_wh, finished.energy_measured) = (energy_wh, true);
        }

        let response = running.confirm(format!("{} finished: {good} good", running.item.job_id()));
        self.end(None);
        events.push(MachineEvent { at_ms, what: What::OperationFinished(finished) });
        Ok(response)
    }

    /// All pieces of an operation are lost: of the current one, or of one that is named and was done here lately.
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
        let (lost, earliest_ms, is_at_hand) = match at_hand {
            Some(running) => (running.item.done(), running.started_ms, true),
            None => (self.recently_finished(named)?, i64::MIN, false),
        };
        let at_ms = checked_time(at_ms, earliest_ms, now_ms)?;
        let name = format!("{}/{}", lost.0, lost.1);
        let answer = if is_at_hand {
            self.end(Some(now_ms));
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

impl Item {
    fn check_pieces(&self, field: &'static str, pieces: u32) -> Result<(), ReportError> {
        if pieces <= self.ordered() {
            return Ok(());
        }
        Err(ReportError::field(field, pieces, format!("at most {}, the booking's quantity", self.ordered())))
    }
}
