//! Job tracking: matches machine activity to items of the dispatch list.
//!
//! A controller knows programs and part counts, but not bookings. A reported finish is final and frees the machine's time
//! for sale, so the tracker prefers reporting late to reporting early.
//!
//! - **Work** is producing time, pauses of up to half an hour, and unobserved time of a machine that was working.
//! - An operation **starts** with activity when it is due (`start.rs`).
//! - A signalled piece **counts** if production lies behind it (`cycles.rs`).
//! - It **finishes** with its last piece, or when the machine is idle after its time is up (`completion.rs`).
//!
//! Otherwise it stays in progress until a person reports its end (`attention.rs`).
//!
//! Where the machine itself lists jobs, that list decides: `listed.rs`. The plant's own orders give way to pool work: `own.rs`.
//!
//! A job can be taken off the machine and resumed later: `pause.rs`.
//!
//! Manual reports ([`by_hand`]) override all of this. While a machine is reported down, its activity is the plant's own
//! work: the current operation waits, and none starts.
//!
//! A finished operation can start again once the list shows that its pieces were lost.
//!
//! Events use the observations' times, so a recording gives the same history at any playback speed.

mod attention;
pub mod by_hand;
mod changeover;
mod completion;
mod counting;
mod cycles;
mod energy;
mod evidence;
mod listed;
mod own;
mod pause;
mod start;
mod target;
mod uncounted;

use crate::dispatch;
use crate::event::{MachineEvent, Power};
use crate::health::Over;
use cycles::Cycles;
pub(crate) use cycles::PROMPT_MS;
use energy::Energy;
pub use listed::{Listed, Standing};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{DispatchItem, MachineState, OperationFinished, OperationProgress};
use pause::PausedJob;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use uncounted::Uncounted;

/// Activity closer together than this is one job.
pub(crate) const MERGED_GAP_MS: i64 = 15 * 60_000;
/// Longest pause that counts as planned work, such as reclamping a piece, ms.
const PAUSE_MAX_MS: i64 = 30 * 60_000;
/// Maximum delay between a program's stop and the fault that caused it, ms.
const FAULT_SHOWN_MS: i64 = 10_000;
/// Highest plausible power, W. Higher readings are errors and could overflow the sum.
const POWER_MAX_W: f64 = 100_000_000.0;
/// Maximum finished items remembered while they are listed.
const OVER_MAX: usize = 1024;
/// Maximum finished items remembered after they leave the list.
const DONE_MAX: usize = 32;
/// Maximum displaced items remembered.
const DISPLACED_MAX: usize = 64;

/// Job tracking options.
#[derive(Clone, Debug, PartialEq)]
pub struct Options {
    /// Whether activity is matched to the list. If not, only manual reports start and finish operations.
    pub bind: bool,
    /// A person says that the machine is down.
    pub down: bool,
    /// The progress interval in seconds.
    pub progress_s: u32,
    /// The power model for unmeasured energy. Without one, the dispatch list's is used.
    pub power: Option<Power>,
}

/// The fields of a dispatch item that tracking uses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Item {
    booking_id: String,
    operation: u32,
    start_ms: i64,
    end_ms: i64,
    #[serde(default)]
    setup_s: u32,
    run_s: u32,
    /// Pieces that come to it.
    quantity: u32,
    /// Pieces of its booking; 0 where a previous version has not kept them.
    #[serde(default)]
    ordered: u32,
    /// It may pause while the machine is closed.
    #[serde(default)]
    splittable: bool,
    /// It has begun and is not paused, as far as the coordinator knows.
    #[serde(default)]
    begun: bool,
    /// It was started and then taken off the machine, as far as the coordinator knows.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    paused: bool,
    /// The good pieces that the coordinator knows of.
    #[serde(default)]
    pieces_made: u32,
    /// It is paused after all its planned time, so activity does not resume it.
    #[serde(default)]
    overtaken: bool,
    /// Its part has probably not arrived, so activity does not start it.
    #[serde(default)]
    waits_for_part: bool,
    /// When its pieces were lost last, seconds since the Unix epoch; 0: never.
    #[serde(default)]
    lost_s: i64,
    /// The buyer has the machine by the hour, so only the clock or a person ends it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_slot: bool,
    /// It is a step of the plant's own order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_own: bool,
    /// It is own work that is assumed to run as planned, and is not reported.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_assumed: bool,
    /// What the machine draws, if the list says.
    #[serde(default)]
    power: Option<Power>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Running {
    /// As it is listed now.
    item: Item,
    /// The planned end when it started. The currently listed end may come from an overestimate.
    #[serde(default)]
    planned_end_ms: i64,
    /// Its start, moved later by the length of its pauses.
    started_ms: i64,
    /// When it last resumed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    resumed_ms: Option<i64>,
    /// It ran before this agent tracked it, so its whole time is unknown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_untracked_runs: bool,
    /// The count in its last progress report.
    #[serde(default)]
    reported_pieces: u32,
    /// Time spent producing, with short pauses, and unseen.
    #[serde(alias = "producing_ms")]
    worked_ms: i64,
    /// End of the last of it; 0 before the first.
    #[serde(default)]
    worked_until_ms: i64,
    /// The unobserved part of that time, unless the machine was still working afterwards.
    #[serde(default)]
    unseen_ms: i64,
    /// End of the last activity, or now while there is some.
    active_until_ms: i64,
    counted: u32,
    /// The fraction of the next piece, for machines that count each of a piece's programs.
    #[serde(default)]
    counted_part: f64,
    /// The work time at the last count.
    #[serde(default)]
    counted_worked_ms: i64,
    /// Up to when the counted pieces have used the elapsed time; its start, if none.
    #[serde(default)]
    explained_ms: Option<i64>,
    /// What it has cut beside the pieces that are counted.
    #[serde(default)]
    uncounted: Uncounted,
    /// The machine counts by itself, and so says when it is done.
    #[serde(default)]
    counts: bool,
    /// The count reached the quantity too early, perhaps by counting programs, and is ignored for this item.
    #[serde(default)]
    miscounts: bool,
    /// The counter went on after that, so it does not count pieces.
    #[serde(default)]
    overcounts: bool,
    /// When a person expects it to end.
    #[serde(default)]
    said_end_ms: Option<i64>,
    completions: u32,
    /// The production behind the counter's steps.
    #[serde(default)]
    counted_cycles: Cycles,
    /// The production behind the program ends.
    #[serde(default)]
    ended_cycles: Cycles,
    #[serde(default)]
    runs: evidence::Runs,
    #[serde(default)]
    last_step: target::Step,
    /// Its time is up and the machine has stopped, but the evidence does not finish it.
    #[serde(default)]
    awaits_count: bool,
    /// A count was requested at some time, so later activity may be another job's.
    #[serde(default)]
    was_asked: bool,
    /// Its machine is monitored, so observations can contradict the plan.
    #[serde(default)]
    is_monitored: bool,
    #[serde(default)]
    counter: target::Counter,
    /// The machine's own list says that it is at work.
    #[serde(default)]
    by_job: bool,
    /// Its job ended before it was complete, and the next run continues it.
    #[serde(default)]
    in_parts: bool,
    /// Its job left the machine's list without finishing.
    #[serde(default)]
    gone: bool,
    /// It left the dispatch list, for example cancelled before the coordinator knew of its start.
    #[serde(default)]
    is_unlisted: bool,
    /// It started unobserved, and is credited with the work done meanwhile.
    #[serde(default)]
    begun_unseen: bool,
    /// When a program was completed last, once there was one for each piece.
    #[serde(default)]
    all_completed_ms: Option<i64>,
    /// The energy used.
    #[serde(flatten)]
    energy: Energy,
    next_progress_ms: i64,
}

/// Tracks one machine's jobs. It is stored in the checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct JobTracker {
    #[serde(skip)]
    items: Vec<Item>,
    /// Start and end of the listed changeovers.
    #[serde(skip)]
    changeovers: Vec<(i64, i64)>,
    /// The machine's own list of jobs.
    #[serde(skip)]
    listed: Vec<Listed>,
    /// Jobs whose end is ignored, because they were stopped or belong to a finished attempt. They stay here until they are
    /// stored again or their items are gone.
    #[serde(default)]
    broken_off: BTreeSet<String>,
    /// Items of the list that are done, or lost.
    over: Vec<Over>,
    /// Those that were lost, as a previous version kept them.
    #[serde(default, skip_serializing)]
    scrapped: Vec<Over>,
    /// Items skipped because their parts had probably not arrived, by job id.
    #[serde(default)]
    passed_over: BTreeMap<String, SkippedItem>,
    /// Recently finished items, whose pieces may still be reported as scrap.
    #[serde(default)]
    done: Vec<Done>,
    /// Items displaced while due, with the time. A person may later report that they were made.
    #[serde(default)]
    displaced: Vec<(Item, i64)>,
    running: Option<Running>,
    /// Own work that has given way to pool work.
    #[serde(default, rename = "paused", skip_serializing_if = "Option::is_none")]
    interrupted_own: Option<Box<Running>>,
    /// Other work that is paused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    paused_jobs: Vec<PausedJob>,
    state: i32,
    /// The machine is blocked, although `state` may say held.
    #[serde(default)]
    is_blocked: bool,
    /// Its program runs nevertheless, or nothing says that it does not.
    #[serde(default)]
    may_cut_while_blocked: bool,
    /// Everything up to then is accounted for.
    at_ms: i64,
    /// When the activity that goes on now began.
    active_since_ms: Option<i64>,
    /// The end of the plant's own last activity.
    #[serde(default)]
    own_until_ms: Option<i64>,
    /// Listed end of the item that was done last.
    #[serde(default)]
    booked_until_ms: i64,
    /// Since when the machine has run on after that item's last piece, and the extra count at that time.
    #[serde(default)]
    goes_on: Option<(i64, f64)>,
    /// Since when an idle machine has been unobserved.
    #[serde(default)]
    unseen_since_ms: Option<i64>,
    last_count: Option<f64>,
    /// The reading before a leap, until the counter changes again.
    #[serde(default)]
    before_leap: Option<f64>,
    #[serde(default)]
    leap: Option<counting::Leap>,
    last_meter_wh: Option<f64>,
    /// The counter's and the meter's readings before a drop, until they change again.
    #[serde(default)]
    before_fall: (Option<f64>, Option<f64>),
    power_w: Option<f64>,
}

/// A skipped item that may have been made anyway.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct SkippedItem {
    /// Its end, if the observed activity was this item.
    done_ms: i64,
    /// For how long the machine has worked since, with nothing in progress.
    worked_ms: i64,
}

/// Work that began while the machine was taken to be blocked.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct HiddenWork {
    pub since_ms: i64,
    /// The part counter at that time.
    pub count: Option<f64>,
}

/// Booking, operation and ordered pieces of what is done.
type Done = (String, u32, u32);

/// An input to job tracking.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Observation {
    /// The machine's state from now on.
    State(MachineState),
    /// The part counter.
    Count(f64),
    /// A program was completed.
    Completed,
    /// Power now, W; none if unknown.
    Power(Option<f64>),
    /// An energy meter, Wh.
    Meter(f64),
    /// The counter and meter sources changed, so earlier readings are not comparable.
    OtherMeters,
    /// Nothing but the time.
    Time,
}

impl JobTracker {
    /// Replaces the machine's items. The current operation continues with its new times.
    pub fn set_items(&mut self, items: Vec<DispatchItem>) {
        self.over.append(&mut self.scrapped);
        let mut due = std::mem::take(&mut self.items);
        let at_hand = self.running.as_ref().map(|running| running.item.job_id());
        let is_untold = |item: &Item| !self.is_over(item) && at_hand.as_ref() != Some(&item.job_id());
        due.retain(|item| !item.is_own && item.is_due(self.at_ms) && is_untold(item));
        self.over.retain(|over| items.iter().any(|item| over.is(item)));
        self.items = items.into_iter().map(Item::from).collect();
        self.items.sort_by_key(|item| (item.start_ms, item.booking_id.clone(), item.operation));
        // A postponed item was not made.
        let Self { items, passed_over, .. } = self;
        let stands = |id: &String, done_ms: i64| {
            items.iter().any(|item| item.job_id() == *id && item.start_ms < done_ms)
        };
        passed_over.retain(|id, passed| stands(id, passed.done_ms));
        self.remember_displaced(due);

        self.drop_withdrawn_own_work();
        self.pause_as_listed();
        self.follow_paused_jobs();
        if let Some(running) = &mut self.running {
            let listed = self.items.iter().find(|item| item.job_id() == running.item.job_id());
            running.is_unlisted = listed.is_none();
            running.item = listed.unwrap_or(&running.item).clone();
        }
    }

    /// Remembers due items that the new list drops or postpones.
    fn remember_displaced(&mut self, due: Vec<Item>) {
        let Self { items, displaced, at_ms, .. } = self;
        let is_new = |item: &Item| displaced.iter().all(|(known, _)| known.job_id() != item.job_id());
        let new: Vec<_> = due.into_iter().filter(is_new).map(|item| (item, *at_ms)).collect();
        displaced.extend(new);
        displaced.retain(|(item, _)| {
            let listed = items.iter().find(|listed| listed.job_id() == item.job_id());
            listed.is_none_or(|listed| !listed.has_started() && !listed.is_due(*at_ms))
        });
        displaced.drain(..displaced.len().saturating_sub(DISPLACED_MAX));
    }

    /// An item as it is listed now.
    fn listed_item(&self, known: &Item) -> Option<&Item> {
        self.items.iter().find(|item| item.is(known))
    }

    /// The current operation.
    pub fn operation(&self) -> Option<(&str, u32)> {
        let item = &self.running.as_ref()?.item;
        Some((&item.booking_id, item.operation))
    }

    /// Operations of the list that are over.
    pub fn over(&self) -> &[Over] {
        &self.over
    }

    /// Processes an observation and returns the resulting events. Time never goes back.
    pub fn record(&mut self, at_ms: i64, observation: Observation, options: &Options) -> Vec<MachineEvent> {
        let mut events = Vec::new();
        let at_ms = at_ms.max(self.at_ms);
        let options = &Options { down: options.down || self.waits_for_assumed_work(at_ms), ..*options };
        self.pass_time(at_ms, options, &mut events);
        self.leave_changeover(false);
        match observation {
            Observation::State(state) => self.change_state(at_ms, state),
            // Pieces and energy during a reported outage are the plant's own.
            Observation::Count(count) if options.down => self.last_count = Some(count),
            Observation::Meter(meter_wh) if options.down => self.last_meter_wh = Some(meter_wh),
            Observation::Completed if options.down => {}
            Observation::Count(count) => self.count(at_ms, count, options, &mut events),
            Observation::Completed => {
                if let Some(running) = &mut self.running {
                    running.complete(at_ms);
                }
            }
            Observation::Power(power_w) => {
                self.power_w = power_w.filter(|power_w| (0.0..=POWER_MAX_W).contains(power_w));
            }
            Observation::Meter(meter_wh) => self.meter(at_ms, meter_wh),
            Observation::OtherMeters => {
                (self.last_count, self.last_meter_wh, self.power_w) = (None, None, None);
                (self.before_fall, self.before_leap) = ((None, None), None);
            }
            Observation::Time => {}
        }
        self.begin(options, &mut events);
        if self.state() != MachineState::Unknown {
            self.unseen_since_ms = None;
        }
        events
    }

    /// The part counter's last reading.
    pub(crate) fn last_count(&self) -> Option<f64> {
        self.last_count
    }

    /// Records whether a blocked machine may be cutting from now on.
    pub(crate) fn set_may_cut_while_blocked(&mut self, may_cut: bool) {
        self.may_cut_while_blocked = may_cut;
    }

    /// Starts the operation, if any, whose beginning an alarm has hidden.
    pub(crate) fn catch_up(&mut self, at_ms: i64, work: HiddenWork, options: &Options) -> Vec<MachineEvent> {
        let mut events = self.record(at_ms, Observation::Time, options);
        if self.running.is_some() || options.down {
            return events;
        }

        self.change_state(self.at_ms, MachineState::Producing);
        self.active_since_ms = Some(work.since_ms.min(self.at_ms));
        self.begin(options, &mut events);

        // The next reading then includes the pieces since.
        self.last_count = work.count.or(self.last_count);
        events
    }

    /// Clamps stored times to now. Times from a fast clock would delay all later events.
    pub(crate) fn limit_times(&mut self, now_ms: i64, options: &Options) {
        self.at_ms = self.at_ms.min(now_ms);
        self.active_since_ms = self.active_since_ms.map(|since_ms| since_ms.min(now_ms));
        self.own_until_ms = self.own_until_ms.map(|until_ms| until_ms.min(now_ms));
        self.goes_on = self.goes_on.map(|(since_ms, more)| (since_ms.min(now_ms), more));
        let scrapped = self.over.iter_mut().filter_map(|over| over.scrapped_ms.as_mut());
        scrapped.for_each(|scrapped_ms| *scrapped_ms = now_ms.min(*scrapped_ms));
        self.paused_jobs.iter_mut().for_each(|job| job.since_ms = job.since_ms.min(now_ms));
        if let Some(running) = &mut self.running {
            running.started_ms = running.started_ms.min(now_ms);
            running.resumed_ms = running.resumed_ms.map(|resumed_ms| resumed_ms.min(now_ms));
            running.active_until_ms = running.active_until_ms.min(now_ms);
            running.worked_until_ms = running.worked_until_ms.min(now_ms);
            let next_ms = now_ms + i64::from(options.progress_s) * 1000;
            running.next_progress_ms = running.next_progress_ms.min(next_ms);
        }
    }

    /// Accounts for the time since the last call, and finds the ends and progress that lie in it.
    fn pass_time(&mut self, at_ms: i64, options: &Options, events: &mut Vec<MachineEvent>) {
        let gone_ms = at_ms - std::mem::replace(&mut self.at_ms, at_ms).min(at_ms);
        // During a reported outage the current operation waits, unless it was practically finished.
        let is_at_rest =
            |r: &Running| r.left_ms() * 5 <= r.item.run_ms() && r.active_until_ms < at_ms - gone_ms;
        let state = match &self.running {
            Some(running) if options.down && is_at_rest(running) => MachineState::Idle,
            _ if options.down => MachineState::Held,
            // Then a job of another item has the machine, or takes it.
            Some(running) if active(self.state()) && !running.by_job && self.has_other_job(running) => {
                MachineState::Idle
            }
            _ => self.state(),
        };
        let Some(running) = &mut self.running else {
            let worked_ms = if state == MachineState::Producing { gone_ms } else { 0 };
            self.passed_over.values_mut().for_each(|passed| passed.worked_ms += worked_ms);
            return;
        };
        let gone_ms = gone_ms.min(at_ms - running.run_started_ms()).max(0);
        let modelled_w = options.power.or(running.item.power).unwrap_or_default().at(state);
        // The last reading does not apply to unobserved time.
        let measured_w = self.power_w.filter(|_| state != MachineState::Unknown && !options.down);
        running.energy.draw(gone_ms, modelled_w, measured_w);

        // Only a counter can show that the machine went on cutting under an alarm.
        let is_blocked = self.is_blocked && !options.down;
        let shown = if is_blocked { MachineState::Blocked } else { state };
        let possible = if is_blocked && self.may_cut_while_blocked { MachineState::Unknown } else { shown };
        running.counted_cycles.pass_time(possible, gone_ms);
        running.ended_cycles.pass_time(shown, gone_ms);

        if state == MachineState::Producing {
            let paused_ms = running.paused_ms(at_ms - gone_ms);
            running.worked_ms += gone_ms + paused_ms;
            running.runs.add_pause(paused_ms);
            running.uncounted.cut(gone_ms);
            (running.worked_until_ms, running.unseen_ms) = (at_ms, 0);
        } else if options.down {
            // This pause does not count as work.
            running.worked_until_ms = at_ms;
        }
        if occupied(state) {
            running.active_until_ms = at_ms;
            running.energy.keep();
        } else if state == MachineState::Unknown && self.unseen_since_ms.is_none() {
            // Contact was lost during work, so assume that it ran for up to its planned time. A counter will show the pieces
            // once contact returns.
            let planned_ms = running.active_until_ms + running.left_ms();
            let latest_ms = if running.counts { at_ms } else { planned_ms };
            let until_ms = (running.active_until_ms + gone_ms).min(at_ms).min(latest_ms);
            let unseen_ms = (until_ms - running.active_until_ms).max(0);
            running.worked_ms += unseen_ms;
            running.unseen_ms += unseen_ms;
            running.uncounted.add_unobserved(unseen_ms);
            running.active_until_ms += unseen_ms;
            running.worked_until_ms = running.active_until_ms;
        }

        running.was_asked |= running.awaits_count;
        running.is_monitored = options.bind;

        let is_in_setup = options.bind && state == MachineState::Setup;
        if let Some(end_ms) = running.ended_by_setup(at_ms).filter(|_| is_in_setup) {
            // The setup may start the next item, but not before this one ends.
            let since_ms = self.active_since_ms.map(|since_ms| since_ms.max(end_ms));
            self.finish(end_ms, at_ms, events);
            self.active_since_ms = since_ms;
            return;
        }

        // After losing contact during work, idleness is known only once contact returns.
        let may_rest = state != MachineState::Unknown || self.unseen_since_ms.is_some();
        if let Some(end_ms) = running.ended(at_ms).filter(|_| options.bind && may_rest) {
            return self.finish(end_ms, at_ms, events);
        }
        running.awaits_count = options.bind && may_rest && running.has_stopped_short(at_ms);
        if at_ms >= running.next_progress_ms {
            running.next_progress_ms = at_ms + i64::from(options.progress_s) * 1000;
            events.push(running.progress(at_ms, options.bind));
        }
    }

    fn change_state(&mut self, at_ms: i64, state: MachineState) {
        if state == MachineState::Unknown {
            if !occupied(self.state()) {
                self.unseen_since_ms.get_or_insert(at_ms);
            }
            // A paused job may resume unobserved.
            let waiting = self.listed.iter_mut().filter(|job| job.standing == Standing::Interrupted);
            waiting.for_each(|job| job.standing = Standing::AtWork);
        }
        self.is_blocked = state == MachineState::Blocked;
        // A fault during a program is an interruption; a fault while idle counts as idle time.
        let is_within = |running: &Running| at_ms - running.active_until_ms <= FAULT_SHOWN_MS;
        let holds_up = state == MachineState::Blocked
            && self.state() != MachineState::Setup
            && self.running.as_ref().is_some_and(is_within);
        let state = if holds_up { MachineState::Held } else { state };
        self.leave_changeover(self.state() == MachineState::Setup && state == MachineState::Producing);
        self.state = state.into();
        if let Some(running) =
            self.running.as_mut().filter(|_| matches!(state, MachineState::Idle | MachineState::Off))
        {
            running.end_run();
        }
        if !active(state) {
            self.goes_on = None;
            let was_own = self.active_since_ms.take().is_some() && self.running.is_none();
            self.own_until_ms = if was_own { Some(at_ms) } else { self.own_until_ms };
        } else if self.active_since_ms.is_none() {
            self.active_since_ms = Some(at_ms);
        }
    }

    fn meter(&mut self, at_ms: i64, meter_wh: f64) {
        let Some(last_wh) = self.last_meter_wh.replace(meter_wh) else { return };
        let more_wh = counter_increase(last_wh, meter_wh, &mut self.before_fall.1);
        if let Some(running) = self.running.as_mut().filter(|running| running.owns_until(at_ms)) {
            running.energy.meter(more_wh);
        }
    }

    fn finish(&mut self, end_ms: i64, at_ms: i64, events: &mut Vec<MachineEvent>) {
        let Some(running) = self.end(None) else { return };
        let at_ms = end_ms.min(at_ms);
        let finished = running.finished(end_ms);
        events.push(MachineEvent { at_ms, what: What::OperationFinished(finished) });
    }

    /// Ends the current operation as finished, or as scrapped at `scrapped_ms`.
    fn end(&mut self, scrapped_ms: Option<i64>) -> Option<Running> {
        let running = self.running.take()?;
        self.close(&running, scrapped_ms);

        if scrapped_ms.is_none() {
            // A pausable item's span includes the plant's own hours.
            self.booked_until_ms = if running.item.pauses() { 0 } else { running.item.end_ms };
        }
        // The next item begins with activity of its own.
        self.active_since_ms = None;
        Some(running)
    }

    /// Remembers that an operation is finished, or was scrapped at `scrapped_ms`.
    fn close(&mut self, running: &Running, scrapped_ms: Option<i64>) {
        self.take_paused_job(&running.item);
        if scrapped_ms.is_none() {
            let done = running.item.done();
            self.done.retain(|other| (&other.0, other.1) != (&done.0, done.1));
            self.done.push(done);
            self.done.drain(..self.done.len().saturating_sub(DONE_MAX));
        }
        if running.by_job {
            // The machine may show it for long, or go on with it, while the list has the next attempt.
            self.broken_off.insert(running.item.job_id());
        }
        if self.over.len() >= OVER_MAX {
            self.over.remove(0);
        }
        let Item { booking_id, operation, lost_s, .. } = running.item.clone();
        // Work that started before the loss was done on the lost pieces, even if it is reported later.
        let lost_s = if running.started_ms >= lost_s.saturating_mul(1000) { lost_s } else { 0 };
        self.over.push(Over { booking_id, operation, scrapped_ms, lost_s });
    }

    /// Whether an item is over. Where it is listed for another attempt, the last one is forgotten.
    fn is_over(&self, item: &Item) -> bool {
        self.over.iter().any(|over| (&over.booking_id, over.operation) == (&item.booking_id, item.operation))
    }

    fn state(&self) -> MachineState {
        MachineState::try_from(self.state).unwrap_or(MachineState::Unknown)
    }
}

/// A counter's increase. A drop below half is a reset, and counting restarts from zero. A smaller drop is a correction or
/// regenerated energy. A jump back to the earlier value means that there was no reset, as when a restarted gateway had not
/// read it yet. A counter that resets for each piece rises by one.
fn counter_increase(last: f64, now: f64, before_fall: &mut Option<f64>) -> f64 {
    if now == last {
        return 0.0;
    }
    let before = before_fall.take();
    if now < last / 2.0 {
        *before_fall = Some(last);
        return now.max(0.0);
    }
    let from = before.filter(|before| now >= *before && now - last > 1.0).unwrap_or(last);
    (now - from).max(0.0)
}

/// Whether this state is job activity.
fn active(state: MachineState) -> bool {
    matches!(state, MachineState::Producing | MachineState::Setup)
}

/// Whether a job that is in progress goes on in this state.
fn occupied(state: MachineState) -> bool {
    active(state) || state == MachineState::Held
}

impl Running {
    /// Whether the interval that ends at `at_ms` belongs to this operation. One that ends exactly at its start does not.
    fn owns_until(&self, at_ms: i64) -> bool {
        self.run_started_ms() < at_ms || self.begun_unseen
    }

    fn progress(&mut self, at_ms: i64, is_seen: bool) -> MachineEvent {
        self.reported_pieces = self.pieces_so_far();

        let said_ms = self.said_end_ms.filter(|end_ms| *end_ms > at_ms);
        // Only the coordinator knows the closed hours, and it derives the end from the remaining work. A manually reported
        // machine is assumed to work throughout.
        let pauses = self.item.splittable && said_ms.is_none() && is_seen;
        let planned_ms = if pauses { 0 } else { self.planned_end_ms };
        let reckoned_ms = planned_ms.max(self.expected_end_ms()).max(at_ms);
        let left_ms = if pauses { self.expected_end_ms() - self.active_until_ms } else { 0 };
        let progress = OperationProgress {
            booking_id: self.item.booking_id.clone(),
            operation: self.item.operation,
            pieces_good: self.pieces_so_far(),
            expected_end_s: said_ms.unwrap_or(reckoned_ms) / 1000,
            left_s: left_ms / 1000,
            left_at_s: if left_ms > 0 { self.active_until_ms / 1000 } else { 0 },
        };
        MachineEvent { at_ms, what: What::OperationProgress(progress) }
    }

    /// The expected end, from the pieces left at the last count and the work since, because counts can be occasional or per
    /// pallet. It is measured from the last activity: an idle machine may be finished, and must not keep delaying other
    /// work.
    fn expected_end_ms(&self) -> i64 {
        let pieces = i64::from(self.item.pieces());
        let left = (pieces - i64::from(self.counted)).max(0);
        let since_ms = self.worked_ms + self.paused_ms(self.active_until_ms) - self.counted_worked_ms;
        self.active_until_ms + (self.item.run_ms() * left / pieces - since_ms).max(0)
    }

    /// Records the number of good pieces.
    fn note_count(&mut self, pieces: u32) {
        self.uncounted.count(i64::from(pieces) - i64::from(self.counted));
        (self.counted, self.counted_worked_ms) = (pieces, self.worked_ms);
    }

    /// Records a person's count, which settles any doubt about the machine's.
    fn enter_count(&mut self, pieces: u32) {
        self.note_count(pieces);
        self.counted_part = self.counted_part.fract();
        self.counter.is_doubtful = false;
        self.counted_cycles.forget();
        self.ended_cycles.forget();
    }

    /// The length of the current pause, if it counts as work: production has started and may resume at any moment.
    fn paused_ms(&self, at_ms: i64) -> i64 {
        let paused_ms = at_ms - self.worked_until_ms;
        if self.worked_ms > 0 && paused_ms <= PAUSE_MAX_MS { paused_ms.max(0) } else { 0 }
    }

    fn finished(&self, end_ms: i64) -> OperationFinished {
        let spent_ms = (end_ms - self.started_ms).max(0);
        // The time caps the pay, so a part of it must not pass for the whole.
        let (measured_ms, (energy_wh, energy_measured)) = if self.has_untracked_runs {
            (0, (self.energy.modelled_wh(), false))
        } else {
            (spent_ms, self.energy.wh(spent_ms, self.active_until_ms - self.started_ms))
        };

        OperationFinished {
            booking_id: self.item.booking_id.clone(),
            operation: self.item.operation,
            pieces_good: if self.counts { self.counted } else { self.item.quantity },
            pieces_scrapped: 0,
            measured_s: u32::try_from(measured_ms / 1000).unwrap_or(u32::MAX),
            energy_wh: energy_wh.round().clamp(0.0, 1e15) as u64,
            energy_measured,
            by_hand: false,
            count_source: self.count_source().into(),
        }
    }
}

impl Item {
    /// The id of its job on the machine's own list.
    fn job_id(&self) -> String {
        format!("{}/{}", self.booking_id, self.operation)
    }

    /// Whether both are the same operation.
    fn is(&self, other: &Item) -> bool {
        (&self.booking_id, self.operation) == (&other.booking_id, other.operation)
    }

    /// Whether the coordinator knows of its start.
    fn has_started(&self) -> bool {
        self.begun || self.paused
    }

    /// Whether its start is due and has not been reported.
    fn is_due(&self, at_ms: i64) -> bool {
        self.start_ms <= at_ms && !self.has_started()
    }

    fn pieces(&self) -> u32 {
        self.quantity.max(1)
    }

    fn ordered(&self) -> u32 {
        self.ordered.max(self.quantity)
    }

    fn done(&self) -> Done {
        (self.booking_id.clone(), self.operation, self.ordered())
    }

    /// The planned work, without its setup.
    fn run_ms(&self) -> i64 {
        i64::from(self.run_s) * 1000
    }

    /// The planned work on one piece.
    fn piece_ms(&self) -> i64 {
        self.run_ms() / i64::from(self.pieces())
    }

    /// The planned work with its setup.
    fn work_ms(&self) -> i64 {
        i64::from(self.setup_s) * 1000 + self.run_ms()
    }

    /// Its end for a given start: the listed end, or the start plus the work if it starts early and does not pause.
    fn end_if_begun_ms(&self, started_ms: i64) -> i64 {
        if started_ms >= self.start_ms || self.pauses() {
            return self.end_ms;
        }
        self.end_ms.min(started_ms + self.work_ms())
    }

    /// Whether it spans closed hours, so that its span exceeds its work.
    fn pauses(&self) -> bool {
        self.splittable && self.end_ms - self.start_ms > self.work_ms() + MERGED_GAP_MS
    }
}

impl From<DispatchItem> for Item {
    fn from(item: DispatchItem) -> Self {
        Self {
            quantity: dispatch::pieces(&item),
            ordered: item.quantity,
            booking_id: item.booking_id,
            operation: item.operation,
            start_ms: item.start_s.saturating_mul(1000),
            end_ms: item.end_s.saturating_mul(1000),
            setup_s: item.setup_s,
            run_s: item.run_s,
            splittable: item.splittable,
            begun: item.running,
            paused: item.paused,
            pieces_made: item.pieces_made,
            overtaken: item.overtaken,
            waits_for_part: item.waits_for_part,
            lost_s: item.lost_s,
            is_slot: item.is_slot,
            is_own: item.own.is_some(),
            is_assumed: item.own.is_some_and(|own| own.is_assumed),
            power: item.power.map(Power::from),
        }
    }
}

#[cfg(test)]
mod tests;
