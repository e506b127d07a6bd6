//! Machine history: state changes, the current operation, downtime and data gaps.
//!
//! All adapters share this logic. A [`History`] does no I/O and is part of the checkpoint, so it resumes after a restart.
//!
//! Events carry the time of their observation, which never decreases.

use crate::alarms::{Alarms, Blockage, Readings};
use crate::dispatch::Changeover;
use crate::downtime::Downtime;
use crate::event::{MachineEvent, Power, Time};
use crate::fault::Fault;
use crate::health::Over;
use crate::job::by_hand::{ManualFinish, ManualPause};
use crate::job::{self, JobTracker, Listed, Observation};
use crate::manual_report::{ManualReport, ReportError};
use crate::text::cut;
use crate::timestamps::Timestamps;
use millpool_messages::Message;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{DispatchItem, EvidenceGap, MachineState, StateChanged};
use serde::{Deserialize, Serialize};

/// Longest reason of a gap, bytes.
const REASON_BYTES_MAX: usize = 200;

/// Values closer together than this belong to one moment, ms: a machine's parts are read or written one by one.
pub(crate) const MOMENT_MS: i64 = 20;
/// No clock that has been set shows an earlier time: the beginning of 2026.
const CLOCKS_ARE_SET_MS: i64 = 1_767_225_600_000;

/// Sorts values by time and groups them into moments, so that no state is derived between two that belong together.
pub fn moments<S>(seen: &mut [S], stamp: impl Fn(&S) -> i64) -> Vec<(i64, &[S])> {
    seen.sort_by_key(&stamp);
    let mut moments = Vec::new();
    let mut rest = &*seen;
    while let Some(first) = rest.first() {
        let until_ms = stamp(first).saturating_add(MOMENT_MS);
        let (moment, later) = rest.split_at(rest.partition_point(|seen| stamp(seen) <= until_ms));
        moments.push((moment.last().map_or(until_ms, &stamp), moment));
        rest = later;
    }
    moments
}

/// The plant's settings for event derivation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rules {
    /// Whether activity is attributed to the dispatch list. Otherwise only manual reports start and end operations.
    pub follow_dispatch: bool,
    /// Interval between progress events, s.
    pub progress_s: u32,
    /// How long a machine is blocked before it is reported down, s.
    pub down_after_s: u32,
    /// The power model for unmeasured energy; the registry's by default.
    pub power: Option<Power>,
}

impl Default for Rules {
    fn default() -> Self {
        Self { follow_dispatch: true, progress_s: 900, down_after_s: 300, power: None }
    }
}

/// One machine's history.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct History {
    /// Not stored, so that a changed configuration applies after a restart.
    #[serde(skip)]
    pub rules: Rules,
    /// The last reported state.
    state: i32,
    /// The one before it was blocked last.
    #[serde(default)]
    before_blocked: i32,
    /// The time of the last observation or state change, ms since the Unix epoch.
    told_ms: i64,
    /// Until when the machine was seen; 0 before it ever was.
    seen_ms: i64,
    /// The connection to the machine is lost.
    lost: bool,
    /// Since when data has arrived without a usable state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unreadable_since_ms: Option<i64>,
    follower: JobTracker,
    downtime: Downtime,
    #[serde(default)]
    alarms: Alarms,
    #[serde(skip)]
    timestamps: Timestamps,
}

impl History {
    /// Whether the machine was ever seen.
    pub fn begun(&self) -> bool {
        self.seen_ms > 0
    }

    /// The last reported state.
    pub fn state(&self) -> MachineState {
        MachineState::try_from(self.state).unwrap_or(MachineState::Unknown)
    }

    /// The state before the machine was last blocked.
    pub(crate) fn state_before_blocked(&self) -> MachineState {
        MachineState::try_from(self.before_blocked).unwrap_or(MachineState::Unknown)
    }

    /// Whether the machine has been reported down.
    pub(crate) fn is_down(&self) -> bool {
        self.downtime.is_down()
    }

    /// The time of the last observation or state change, ms since the Unix epoch.
    pub fn last_event_ms(&self) -> i64 {
        self.told_ms
    }

    /// The current operation.
    pub fn operation(&self) -> Option<(&str, u32)> {
        self.follower.operation()
    }

    /// Operations of its list that are over.
    pub fn over(&self) -> &[Over] {
        self.follower.over()
    }

    /// The last implausible count, if it is recent.
    pub(crate) fn count_fault(&self) -> Option<Fault> {
        self.follower.count_fault()
    }

    /// What a person must know or decide about the current operation.
    pub(crate) fn operation_fault(&self) -> Option<Fault> {
        self.follower.operation_fault()
    }

    /// The alarms that the part counter has refuted.
    pub(crate) fn alarm_fault(&self) -> Option<Fault> {
        self.alarms.fault()
    }

    /// The last timestamp that was too old, if it came recently.
    pub(crate) fn timestamp_fault(&self, now_ms: i64) -> Option<Fault> {
        self.timestamps.fault(now_ms)
    }

    /// Sets how fast the plant's clock runs, which stretches the time that values are in transit.
    pub(crate) fn set_clock_scale(&mut self, scale: f64) {
        self.timestamps.clock_scale = scale;
    }

    /// The time of a signal's change that arrives now; none if its timestamp is too old to be true.
    pub fn time_of_change(
        &mut self,
        signal: &str,
        time: Time,
        at_ms: Option<i64>,
        now_ms: i64,
    ) -> Option<i64> {
        let at_ms = time.of(at_ms, now_ms);
        self.timestamps.check(signal, at_ms, self.seen_ms, now_ms).then_some(at_ms)
    }

    /// Notes that the signals give a state other than blocked.
    pub(crate) fn clear_alarms(&mut self, state: MachineState) {
        self.alarms.clear(state);
    }

    /// The state of a machine whose signals say blocked, in view of this moment's measurements.
    pub(crate) fn judge_alarms(
        &mut self,
        at_ms: i64,
        blockage: Blockage,
        observed: &[Observation],
        events: &mut Vec<MachineEvent>,
    ) -> MachineState {
        let at_ms = at_ms.max(self.told_ms);
        let now = observed.iter().rev().find_map(|observed| match observed {
            Observation::Count(count) => Some(*count),
            _ => None,
        });
        let counter = Readings { before: self.follower.last_count(), now };

        let (state, work) = self.alarms.judge(at_ms, blockage, counter);
        if let Some(work) = work {
            // The machine is reported up before its operation starts.
            events.extend(self.downtime.record(
                at_ms,
                MachineState::Producing,
                None,
                self.rules.down_after_s,
            ));

            let options = self.options();
            events.extend(self.follower.catch_up(at_ms, work, &options));
        }
        state
    }

    /// The machine's items on the dispatch list.
    pub fn set_items(&mut self, items: Vec<DispatchItem>) {
        self.follower.set_items(items);
    }

    /// The machine's changeovers on the dispatch list.
    pub fn set_changeovers(&mut self, changeovers: &[Changeover]) {
        self.follower.set_changeovers(changeovers);
    }

    /// The machine is not seen any more: its state is unknown from when it was seen last.
    pub fn lose(&mut self) -> Vec<MachineEvent> {
        let mut events = Vec::new();
        if self.begun() && !std::mem::replace(&mut self.lost, true) {
            self.set_machine_state(self.seen_ms, MachineState::Unknown, &mut events);
            self.alarms.clear(MachineState::Unknown);
            let after_s = self.rules.down_after_s;
            events.extend(self.downtime.record(self.seen_ms, MachineState::Unknown, None, after_s));
        }
        events
    }

    /// The machine is not seen, and time passes: it may still be down.
    pub(crate) fn stay_down(&mut self, now_ms: i64) -> Option<MachineEvent> {
        self.downtime.go_on(now_ms)
    }

    /// Marks the machine as connected, and returns whether it was lost.
    pub fn find(&mut self) -> bool {
        std::mem::take(&mut self.lost)
    }

    /// Applies one instant: its state, its measurements and the text of the active alarms.
    pub fn settle(
        &mut self,
        at_ms: i64,
        state: MachineState,
        observed: &[Observation],
        alarms: Option<&Message>,
        events: &mut Vec<MachineEvent>,
    ) {
        let at_ms = at_ms.max(self.told_ms);
        self.set_machine_state(at_ms, state, events);
        for observed in observed {
            self.record(at_ms, *observed, events);
        }
        self.told_ms = at_ms;
        self.pass_time(at_ms, alarms, events);
        self.follower.set_may_cut_while_blocked(self.alarms.may_hide_production());
    }

    /// As [`History::settle`], with the machine's new job list, if given. The list is set first, because the activity may
    /// belong to one of its jobs, and followed last, so that the last piece is counted before its job ends.
    pub(crate) fn settle_jobs(
        &mut self,
        at_ms: i64,
        state: MachineState,
        observed: &[Observation],
        jobs: Option<&[Listed]>,
        events: &mut Vec<MachineEvent>,
    ) {
        let jobs = jobs.filter(|_| self.rules.follow_dispatch);
        if let Some(jobs) = jobs {
            self.follower.set_jobs(jobs);
        }
        self.settle(at_ms, state, observed, None, events);
        if jobs.is_some() {
            let options = self.options();
            events.extend(self.follower.follow_jobs(self.told_ms, &options));
        }
    }

    /// Marks a job as stopped, so that its end does not count as a finish.
    pub fn break_off(&mut self, job_id: &str) {
        self.follower.break_off(job_id);
    }

    /// Clamps stored times to now; otherwise a plant or machine clock that was ahead would delay all later events. A
    /// clock that has not been set, as after a start without a battery, is ignored.
    pub(crate) fn limit_times(&mut self, now_ms: i64) {
        if now_ms < CLOCKS_ARE_SET_MS && self.told_ms >= CLOCKS_ARE_SET_MS {
            return;
        }
        self.told_ms = self.told_ms.min(now_ms);
        self.seen_ms = self.seen_ms.min(now_ms);
        self.downtime.limit_times(now_ms);
        let options = self.options();
        self.follower.limit_times(now_ms, &options);
    }

    /// Applies a manual report. A rejected report changes nothing.
    pub fn apply_report(
        &mut self,
        now_ms: i64,
        word: &ManualReport,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        self.limit_times(now_ms);
        let options = self.options();
        self.record(now_ms, Observation::Time, events);
        if let ManualReport::Count { operation, .. } | ManualReport::Pause { operation, .. } = word {
            self.follower.must_be_at_hand(operation.as_ref())?;
        }
        match word {
            ManualReport::Start { operation, setup, at_ms } => {
                self.follower.start_by_hand(now_ms, operation.as_ref(), *setup, *at_ms, &options, events)
            }
            ManualReport::Count { good, end_ms, .. } => {
                self.follower.count_by_hand(now_ms, *good, *end_ms, events)
            }
            ManualReport::Pause { good, until_ms, at_ms, .. } => {
                let pause = ManualPause { good: *good, until_ms: *until_ms, at_ms: *at_ms };
                self.follower.pause_by_hand(now_ms, &pause, events)
            }
            ManualReport::Finish { operation, good, scrapped, energy_wh, at_ms } => {
                let done =
                    ManualFinish { good: *good, scrapped: *scrapped, energy_wh: *energy_wh, at_ms: *at_ms };
                self.follower.finish_named(now_ms, operation.as_ref(), &done, events)
            }
            ManualReport::Scrap { operation, reason, at_ms } => {
                self.follower.scrap_by_hand(now_ms, operation.as_ref(), reason, *at_ms, events)
            }
            ManualReport::Down { reason, until_ms } => {
                events.push(self.downtime.take_down(now_ms, reason, *until_ms)?);
                Ok("the machine is down".to_owned())
            }
            ManualReport::Up => {
                events.push(self.downtime.bring_up(now_ms)?);
                Ok("the machine is available again".to_owned())
            }
        }
    }

    /// Sets the state of a manually reported machine.
    pub(crate) fn turn_to(&mut self, now_ms: i64, state: MachineState, events: &mut Vec<MachineEvent>) {
        self.set_machine_state(now_ms, state, events);
        self.seen(now_ms);
    }

    /// Advances time without an observation. Values in transit may be slightly older, and keep their own times.
    pub fn pass_time(&mut self, now_ms: i64, alarms: Option<&Message>, events: &mut Vec<MachineEvent>) {
        self.record(now_ms, Observation::Time, events);

        let state = if self.alarms.is_refuted(now_ms) { MachineState::Producing } else { self.state() };
        events.extend(self.downtime.record(now_ms, state, alarms, self.rules.down_after_s));
    }

    /// Reports a gap from when the machine was last seen until now.
    pub fn gap(&self, now_ms: i64, why: &str, events: &mut Vec<MachineEvent>) {
        let from_ms = self.seen_ms;
        if now_ms > from_ms {
            let reason = cut(why, REASON_BYTES_MAX).to_owned();
            let gap = EvidenceGap { from_ms, until_ms: now_ms, reason };
            events.push(MachineEvent { at_ms: now_ms, what: What::EvidenceGap(gap) });
        }
    }

    /// Until when the machine was seen.
    pub(crate) fn seen_ms(&self) -> i64 {
        self.seen_ms
    }

    /// Begins a period without a usable state, unless one is open.
    pub(crate) fn open_unreadable(&mut self, at_ms: i64) {
        self.unreadable_since_ms.get_or_insert(at_ms);
    }

    /// Ends the open period without a usable state, and returns its gap.
    pub(crate) fn close_unreadable(&mut self, until_ms: i64) -> Option<MachineEvent> {
        let from_ms = self.unreadable_since_ms.take().filter(|from_ms| *from_ms < until_ms)?;
        let gap = EvidenceGap { from_ms, until_ms, reason: "the machine's state was unreadable".to_owned() };
        Some(MachineEvent { at_ms: until_ms.max(self.told_ms), what: What::EvidenceGap(gap) })
    }

    /// Prepares for a reading of a counter that wraps to zero at `range`.
    pub(crate) fn allow_wrap(&mut self, reading: Observation, range: f64) {
        self.follower.allow_wrap(reading, range);
    }

    /// The machine was seen until now.
    pub fn seen(&mut self, now_ms: i64) {
        self.seen_ms = now_ms.max(self.seen_ms);
        self.lost = false;
    }

    fn set_machine_state(&mut self, at_ms: i64, state: MachineState, events: &mut Vec<MachineEvent>) {
        if self.state() == state && self.begun() {
            return;
        }
        let at_ms = at_ms.max(self.told_ms);
        self.told_ms = at_ms;
        if state == MachineState::Blocked {
            self.before_blocked = self.state;
        }
        self.state = state.into();
        events.push(MachineEvent { at_ms, what: What::StateChanged(StateChanged { state: state.into() }) });
        self.record(at_ms, Observation::State(state), events);
    }

    fn record(&mut self, at_ms: i64, observed: Observation, events: &mut Vec<MachineEvent>) {
        let options = self.options();
        events.extend(self.follower.record(at_ms, observed, &options));
    }

    fn options(&self) -> job::Options {
        let Rules { follow_dispatch, progress_s, power, .. } = self.rules;
        job::Options { bind: follow_dispatch, down: self.downtime.is_manual(), progress_s, power }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_urgent_order_of_the_plants_own_is_not_counted_for_the_booking_that_it_interrupts() {
        let at = |minute: i64| CLOCKS_ARE_SET_MS + minute * 60_000;
        let item = |booking: &str, start_min| DispatchItem {
            booking_id: booking.to_owned(),
            start_s: at(start_min) / 1000,
            end_s: at(start_min + 240) / 1000,
            run_s: 240 * 60,
            quantity: 12,
            ..DispatchItem::default()
        };
        let mut history = History::default();
        history.set_items(vec![item("a", 0), item("b", 240)]);
        let mut events = Vec::new();
        let mut see = |history: &mut History, minute, count: f64| {
            let observed = [Observation::Count(count)];
            history.settle(at(minute), MachineState::Producing, &observed, None, &mut events);
        };
        see(&mut history, 0, 0.0);
        see(&mut history, 100, 5.0);
        let down = ManualReport::Down { reason: "an urgent order".to_owned(), until_ms: None };
        history.apply_report(at(101), &down, &mut Vec::new()).unwrap();
        see(&mut history, 250, 45.0);
        history.apply_report(at(260), &ManualReport::Up, &mut Vec::new()).unwrap();
        see(&mut history, 300, 46.0);
        see(&mut history, 330, 46.0);
        let observed = |event: &MachineEvent| match &event.what {
            What::OperationStarted(started) => Some((started.booking_id.clone(), 0)),
            What::OperationProgress(progress) => Some((progress.booking_id.clone(), progress.pieces_good)),
            What::OperationFinished(done) => Some((done.booking_id.clone(), done.pieces_good)),
            _ => None,
        };
        let mut observed: Vec<_> = events.iter().filter_map(observed).collect();
        observed.dedup();
        assert_eq!(observed, [0, 5, 6].map(|good| ("a".to_owned(), good)));
    }

    #[test]
    fn a_stop_that_is_still_pressed_when_the_machine_is_found_in_the_morning_is_no_breakdown() {
        const EVENING_MS: i64 = CLOCKS_ARE_SET_MS;
        const MORNING_MS: i64 = EVENING_MS + 13 * 3_600_000;
        let mut history = History::default();
        let mut events = Vec::new();
        history.settle(EVENING_MS, MachineState::Blocked, &[], Some(&Message::verbatim("stop")), &mut events);
        history.seen(EVENING_MS + 60_000);
        events.extend(history.lose());
        history.find();
        history.settle(MORNING_MS, MachineState::Blocked, &[], Some(&Message::verbatim("stop")), &mut events);
        let is_down = |event: &MachineEvent| matches!(event.what, What::MachineDown(_));
        assert!(!events.iter().any(is_down), "{events:?}");
        history.pass_time(MORNING_MS + 300_000, Some(&Message::verbatim("stop")), &mut events);
        assert!(events.iter().any(is_down), "it has been blocked since");
    }
}
