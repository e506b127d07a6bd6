//! Manual adapter: a machine without an interface, driven by console reports.
//!
//! The state follows the last report: setup or producing after a start, idle after a pause or finish, and blocked while down, after
//! which any current operation resumes. Before the first report it is unknown. Nothing is inferred from the time: an overdue
//! operation continues until a person ends it, and the overrun is reported.

use crate::context::{AdapterContext, Monitor, Running, Visibility, Watched};
use crate::event::{MachineEvent, Power};
use crate::history::{History, Rules};
use crate::manual_report::{ManualReport, Named, ReportError};
use crate::protocol::{Host, Protocol, StartError};
use crate::samples::{Reading, Readings};
use crate::settings::Problems;
use crate::versioned;
use millpool_proto::v1::MachineState;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Interval of progress checks.
const TICK: Duration = Duration::from_secs(1);

/// How a machine is followed.
#[derive(Clone, Debug, PartialEq)]
pub struct Options {
    /// The progress interval in seconds.
    pub progress_s: u32,
    /// The power model; the registry's by default.
    pub power: Option<Power>,
}

/// The manual adapter has no settings.
#[derive(Clone, Debug, Default, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {}

impl Protocol for Options {
    type Settings = Settings;

    fn configure(_: &str, _: &Settings, _: &str, power: Option<Power>, _: &mut Problems) -> Option<Self> {
        Some(Self { progress_s: Rules::default().progress_s, power })
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        for (id, options) in machines {
            let context = host.context(&[&id], false);
            host.spawn(run(id, options, context, host.stop()));
        }
        Ok(())
    }
}

/// One machine's history.
pub struct Watch(History, Readings);

impl Watch {
    /// Resumes from a checkpoint. An unreadable one is ignored here; the runtime checks it first.
    pub fn new(options: &Options, memory: Option<&[u8]>) -> Self {
        let mut history: History =
            memory.and_then(|memory| versioned::from_json(memory).ok()).unwrap_or_default();
        let Options { progress_s, power } = *options;
        history.rules = Rules { follow_dispatch: false, progress_s, power, ..Rules::default() };
        Self(history, Readings::default())
    }

    /// The confirmation if this start moves the current operation from setup or held to producing.
    fn cuts_on(&self, named: Option<&Named>) -> Option<String> {
        let (booking_id, operation) = self.0.operation()?;
        let meant = named.is_none_or(|named| named.means(booking_id, operation));
        let answer = match self.0.state() {
            MachineState::Setup => "is set up and producing",
            // A previous version left it so after `up`.
            MachineState::Held => "is producing again",
            _ => return None,
        };
        meant.then(|| format!("{booking_id}/{operation} {answer}"))
    }

    /// Changes the state when the dispatch list has withdrawn, paused or resumed the machine's work.
    fn follow_list(&mut self, now_ms: i64, events: &mut Vec<MachineEvent>) {
        let state = match (self.0.operation(), self.0.state()) {
            (None, MachineState::Setup | MachineState::Producing) => MachineState::Idle,
            (Some(_), MachineState::Idle) => MachineState::Producing,
            _ => return,
        };
        self.0.turn_to(now_ms, state, events);
    }

    /// The state after an accepted report.
    fn state_after(&self, word: &ManualReport) -> MachineState {
        match word {
            _ if self.0.is_down() => MachineState::Blocked,
            ManualReport::Start { setup: true, .. } => MachineState::Setup,
            ManualReport::Start { .. } => MachineState::Producing,
            // The current operation continues, even if another is finished or scrapped.
            ManualReport::Count { .. } | ManualReport::Finish { .. } | ManualReport::Scrap { .. }
                if self.0.operation().is_some() =>
            {
                self.0.state()
            }
            ManualReport::Count { .. }
            | ManualReport::Pause { .. }
            | ManualReport::Finish { .. }
            | ManualReport::Scrap { .. } => MachineState::Idle,
            // The current operation resumes without another report.
            ManualReport::Up if self.0.operation().is_some() => match self.0.state_before_blocked() {
                MachineState::Setup => MachineState::Setup,
                _ => MachineState::Producing,
            },
            ManualReport::Down { .. } | ManualReport::Up => MachineState::Idle,
        }
    }
}

impl Watched for Watch {
    fn history(&self) -> &History {
        &self.0
    }

    fn history_mut(&mut self) -> &mut History {
        &mut self.0
    }

    fn memory(&self) -> Vec<u8> {
        versioned::to_json(&self.0)
    }

    fn read(&self) -> Vec<Reading> {
        vec![Reading::state(self.0.state(), None)]
    }

    fn readings_mut(&mut self) -> &mut Readings {
        &mut self.1
    }

    fn hear(
        &mut self,
        now_ms: i64,
        word: &ManualReport,
        events: &mut Vec<MachineEvent>,
    ) -> Result<String, ReportError> {
        let cuts_on = match word {
            ManualReport::Start { operation, setup: false, .. } => self.cuts_on(operation.as_ref()),
            _ => None,
        };
        let answer = match cuts_on {
            Some(answer) => answer,
            None => self.0.apply_report(now_ms, word, events)?,
        };
        // A backdated report also backdates the state.
        let said_ms = word.times().find(|(what, _)| *what == "at").map(|(_, at_ms)| at_ms);
        self.0.turn_to(said_ms.map_or(now_ms, |at_ms| at_ms.min(now_ms)), self.state_after(word), events);
        self.note(now_ms);
        Ok(answer)
    }
}

/// Follows one machine until `stop`.
pub fn run(
    machine_id: String,
    options: Options,
    mut context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let memory = context.outbox.mark(&machine_id);
        let mut monitor = Monitor::new(machine_id, Watch::new(&options, memory.as_deref()));
        let mut tick = tokio::time::interval(TICK);
        loop {
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                said = context.next_report() => {
                    take_list(&mut monitor, &mut context);
                    monitor.apply_report(said, Visibility::Told, &context).await?;
                }
                _ = tick.tick() => {
                    take_list(&mut monitor, &mut context);
                    let (now_ms, mut events) = (context.clock.now_ms(), Vec::new());
                    monitor.watch.0.limit_times(now_ms);
                    monitor.watch.0.pass_time(now_ms, None, &mut events);
                    monitor.watch.follow_list(now_ms, &mut events);
                    monitor.watch.note(now_ms);
                    monitor.record(events, Visibility::Told, &context).await?;
                }
            }
        }
    })
}

fn take_list(monitor: &mut Monitor<Watch>, context: &mut AdapterContext) {
    if let Some(kept) = context.new_list() {
        monitor.take_list(&kept);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::DispatchItem;
    use millpool_proto::v1::agent_event::What;

    const MINUTE: i64 = 60_000;
    const HOUR: i64 = 60 * MINUTE;

    fn watch() -> Watch {
        let options = Options { progress_s: 900, power: None };
        let mut watch = Watch::new(&options, None);
        watch.0.set_items(["a", "b"].map(item).into());
        watch
    }

    fn item(booking: &str) -> DispatchItem {
        DispatchItem {
            machine_id: "m".into(),
            booking_id: booking.into(),
            end_s: 3_600,
            run_s: 3_000,
            quantity: 10,
            ..DispatchItem::default()
        }
    }

    fn start(named: &str, setup: bool) -> ManualReport {
        ManualReport::Start { operation: named.parse().ok(), setup, at_ms: None }
    }

    fn finish(good: Option<u32>, scrapped: u32) -> ManualReport {
        ManualReport::Finish { operation: None, good, scrapped, energy_wh: None, at_ms: None }
    }

    fn count(named: &str, good: u32) -> ManualReport {
        ManualReport::Count { operation: named.parse().ok(), good, end_ms: None }
    }

    /// What is answered, and what happened, as text.
    fn hear(watch: &mut Watch, at_ms: i64, word: ManualReport) -> (String, Vec<String>) {
        let mut events = Vec::new();
        let answer = watch.hear(at_ms, &word, &mut events);
        let words = events.iter().map(|event| match &event.what {
            What::StateChanged(changed) => format!("{:?}", changed.state()),
            What::OperationStarted(started) => format!("started {}", started.booking_id),
            What::OperationProgress(progress) => format!("progress {}", progress.pieces_good),
            What::OperationPaused(paused) => format!("paused {}", paused.pieces_good),
            What::OperationFinished(done) => {
                assert!(done.by_hand);
                format!(
                    "finished {} good, {} bad, {} s",
                    done.pieces_good, done.pieces_scrapped, done.measured_s
                )
            }
            What::OperationScrapped(lost) => format!("scrapped {}: {}", lost.pieces_scrapped, lost.reason),
            What::MachineDown(down) => format!("down until {}: {}", down.expected_until_s, down.reason),
            What::MachineUp(_) => "up".to_owned(),
            What::EvidenceGap(_) | What::RemoteAnswered(_) => "another".to_owned(),
        });
        (answer.unwrap_or_else(|error| format!("refused: {error}")), words.collect())
    }

    #[test]
    fn a_shift_is_told_from_its_first_setup_to_its_last_piece() {
        let mut watch = watch();
        let told = [
            (1, start("", true), "a/0 started", "started a, Setup"),
            (2, start("a", false), "a/0 is set up and producing", "Producing"),
            (
                3,
                start("", false),
                "refused: a/0 is in progress; finish it first, or name the operation that you start instead",
                "",
            ),
            (4, count("b", 4), "refused: operation = b: the operation in progress is a/0", ""),
            (4, count("a/0", 4), "a/0 is in progress, 4 good so far", "progress 4"),
            (5, finish(None, 1), "a/0 finished: 9 good", "finished 9 good, 1 bad, 240 s, Idle"),
            (
                6,
                finish(None, 0),
                "refused: no operation is in progress on this machine: a/0 is already reported as finished; if you mean another one, start it first",
                "",
            ),
            (
                7,
                start("a/0", false),
                "refused: operation = a/0: expected one from this machine's list: b/0",
                "",
            ),
            (8, start("", false), "b/0 started", "started b, Producing"),
            (8, finish(Some(11), 0), "refused: good = 11: expected at most 10, the booking's quantity", ""),
            (
                8,
                finish(None, 10),
                "refused: good = 0: expected at least 1; if no piece is good, use `scrap`",
                "",
            ),
            (8, finish(None, 2), "b/0 finished: 8 good", "finished 8 good, 2 bad, 0 s, Idle"),
            (9, start("", false), "refused: this machine's list has no open operation", ""),
        ];
        for (minute, word, answer, events) in told {
            let heard = hear(&mut watch, minute * MINUTE, word);
            assert_eq!((heard.0.as_str(), heard.1.join(", ").as_str()), (answer, events), "at {minute}");
        }
    }

    #[test]
    fn a_job_is_paused_resumed_and_finished_beside_another() {
        let mut watch = watch();
        let pause = ManualReport::Pause { operation: None, good: Some(4), until_ms: None, at_ms: None };
        let finish_b = ManualReport::Finish {
            operation: "b".parse().ok(),
            good: None,
            scrapped: 0,
            energy_wh: None,
            at_ms: None,
        };
        let told = [
            (start("a", false), "a/0 started", "started a, Producing"),
            (pause, "a/0 is paused, 4 good so far", "paused 4, Idle"),
            (start("b", false), "b/0 started", "started b, Producing"),
            (start("a", false), "a/0 resumed; b/0 is paused", "started a"),
            (finish_b, "b/0 finished: 10 good", "progress 4, finished 10 good, 0 bad, 0 s"),
            (finish(None, 0), "a/0 finished: 10 good", "finished 10 good, 0 bad, 180 s, Idle"),
        ];

        for (minute, (word, answer, events)) in (1..).zip(told) {
            let heard = hear(&mut watch, minute * MINUTE, word);
            assert_eq!((heard.0.as_str(), heard.1.join(", ").as_str()), (answer, events), "at {minute}");
        }
    }

    #[test]
    fn the_state_follows_a_pause_in_the_web_app() {
        let mut watch = watch();
        hear(&mut watch, MINUTE, start("a", false));

        for (paused, state) in [(true, MachineState::Idle), (false, MachineState::Producing)] {
            watch.0.set_items(vec![DispatchItem { paused, running: !paused, ..item("a") }]);
            watch.follow_list(2 * MINUTE, &mut Vec::new());
            assert_eq!(watch.0.state(), state);
        }
    }

    #[test]
    fn what_is_scrapped_comes_again_when_it_is_listed_for_later() {
        let mut watch = watch();
        hear(&mut watch, HOUR, start("a", false));
        let scrap = ManualReport::Scrap { operation: None, reason: "chatter".to_owned(), at_ms: None };
        let (_, events) = hear(&mut watch, 2 * HOUR, scrap);
        assert_eq!(events, ["progress 0", "scrapped 10: chatter", "Idle"]);
        let (answer, _) = hear(&mut watch, 2 * HOUR, start("a", false));
        assert!(answer.contains("expected one from this machine's list: b/0"), "{answer}");
        let again = DispatchItem { start_s: 3 * 3_600, end_s: 4 * 3_600, ..item("a") };
        watch.0.set_items(vec![again]);
        assert_eq!(hear(&mut watch, 3 * HOUR, start("a", false)).0, "a/0 started");
    }

    #[test]
    fn what_is_found_to_be_lost_after_its_end_is_told_while_another_goes_on() {
        let scrap = || ManualReport::Scrap {
            operation: "a/0".parse().ok(),
            reason: "a crack".to_owned(),
            at_ms: None,
        };
        // Whether the coordinator knows of the end, and lists it no more.
        for listed in [&["b"][..], &["a", "b"]] {
            let mut watch = watch();
            hear(&mut watch, HOUR, start("a", false));
            hear(&mut watch, 2 * HOUR, finish(None, 0));
            watch.0.set_items(listed.iter().copied().map(item).collect());
            hear(&mut watch, 2 * HOUR, start("b", false));
            let (answer, events) = hear(&mut watch, 2 * HOUR + MINUTE, scrap());
            assert!(answer.starts_with("all 10 pieces of a/0 are reported as scrapped"), "{answer}");
            assert_eq!(events, ["scrapped 10: a crack"]);
            let (answer, events) = hear(&mut watch, 2 * HOUR + MINUTE, scrap());
            let known = "operation = a/0: expected an operation that is in progress or recently finished on this machine: b/0";
            assert_eq!((answer, events), (format!("refused: {known}"), vec![]));
            hear(&mut watch, 3 * HOUR, finish(None, 0));
            assert!(hear(&mut watch, 3 * HOUR, start("a", false)).0.contains("refused"), "{listed:?}");
            watch.0.set_items(vec![DispatchItem { lost_s: 7_260, ..item("a") }]);
            assert_eq!(hear(&mut watch, 3 * HOUR, start("a", false)).0, "a/0 started");
        }
    }

    #[test]
    fn a_person_takes_a_machine_down_and_brings_it_up() {
        let mut watch = watch();
        assert!(hear(&mut watch, HOUR, ManualReport::Up).0.contains("has not reported the machine as down"));
        let down = |reason: &str, until_ms| ManualReport::Down { reason: reason.to_owned(), until_ms };
        assert!(hear(&mut watch, HOUR, down("", None)).0.contains("reason"));
        assert!(hear(&mut watch, HOUR, down("late", Some(HOUR))).0.contains("until"));
        let (_, events) = hear(&mut watch, HOUR, down("spindle bearing", Some(2 * HOUR)));
        assert_eq!(events, ["down until 7200: spindle bearing", "Blocked"]);
        let (_, events) = hear(&mut watch, HOUR, down("spindle bearing", Some(5 * HOUR)));
        assert_eq!(events, ["down until 18000: spindle bearing"]);
        let mut again = Watch::new(&Options { progress_s: 900, power: None }, Some(&watch.memory()));
        assert_eq!(hear(&mut again, 2 * HOUR, ManualReport::Up).1, ["up", "Idle"]);
    }

    #[test]
    fn work_goes_on_after_a_breakdown_and_may_end_within_it() {
        let mut watch = watch();
        let down = || ManualReport::Down { reason: "coolant".to_owned(), until_ms: None };
        let told = [
            (start("a", true), "started a, Setup"),
            (down(), "down until 0: coolant, Blocked"),
            (ManualReport::Up, "up, Setup"),
            (start("", false), "Producing"),
            (down(), "down until 0: coolant, Blocked"),
            (ManualReport::Up, "up, Producing"),
            (down(), "down until 0: coolant, Blocked"),
            (finish(None, 0), "finished 10 good, 0 bad, 420 s"),
            (ManualReport::Up, "up, Idle"),
        ];
        for (minute, (word, events)) in (1..).zip(told) {
            assert_eq!(hear(&mut watch, minute * MINUTE, word).1.join(", "), events, "at {minute}");
        }
    }

    /// Else the machine would have been busy all day.
    #[test]
    fn a_day_that_is_written_up_was_spent_when_it_says() {
        let (mut watch, mut events) = (watch(), Vec::new());
        let start = ManualReport::Start { operation: None, setup: false, at_ms: Some(HOUR) };
        let finish = ManualReport::Finish {
            operation: None,
            good: None,
            scrapped: 0,
            energy_wh: None,
            at_ms: Some(2 * HOUR),
        };
        for word in [start, finish] {
            watch.hear(10 * HOUR, &word, &mut events).unwrap();
        }
        let turned = events.iter().filter_map(|event| match &event.what {
            What::StateChanged(changed) => Some((event.at_ms / HOUR, changed.state())),
            _ => None,
        });
        assert_eq!(turned.collect::<Vec<_>>(), [(1, MachineState::Producing), (2, MachineState::Idle)]);
    }

    /// Fifty minutes of work, an hour late: it ends after them, and not after those that are left when it is told.
    #[test]
    fn work_that_is_told_later_than_it_began_ends_no_later_for_that() {
        for (setup, end_min) in [(false, 110), (true, 155)] {
            let (mut watch, mut events) = (watch(), Vec::new());
            let began = ManualReport::Start { operation: None, setup, at_ms: Some(HOUR) };
            hear(&mut watch, HOUR + 30 * MINUTE, began);
            watch.0.pass_time(HOUR + 45 * MINUTE, None, &mut events);
            let [MachineEvent { what: What::OperationProgress(progress), .. }] = &events[..] else {
                panic!("{events:?}")
            };
            assert_eq!(progress.expected_end_s, end_min * 60, "setup: {setup}");
        }
    }

    #[test]
    fn what_the_coordinator_knows_to_have_begun_is_taken_up_again_and_not_told_twice() {
        let mut watch = watch();
        watch.0.set_items(vec![DispatchItem { running: true, ..item("a") }]);
        let at_ms = Some(HOUR / 2);
        let (_, events) =
            hear(&mut watch, HOUR, ManualReport::Start { operation: None, setup: false, at_ms });
        assert_eq!(events, ["Producing"]);
        let (_, events) = hear(&mut watch, HOUR, finish(None, 0));
        assert_eq!(events, ["finished 10 good, 0 bad, 1800 s", "Idle"]);
    }
}
