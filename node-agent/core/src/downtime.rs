//! Downtime detection and reporting.
//!
//! A machine is down when it has been blocked for long, or when a person reports it. The report is repeated while it stays down.
//!
//! A machine that is off, in maintenance or unreachable does not show its fault. It stays down until it is seen ready for
//! work, or a person reports it up.

use crate::event::MachineEvent;
use crate::manual_report::{AHEAD_MAX_MS, ReportError, checked_reason, stamp};
use crate::text::{cut, typed};
use millpool_messages::{Message, msg};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{MachineDown, MachineState, MachineUp};
use serde::{Deserialize, Serialize};

/// Interval at which an outage with an unknown end is reported again, ms. The coordinator assumes eight hours each time.
const AGAIN_MS: i64 = 4 * 3_600_000;
/// Step by which an outage is extended past its reported end, ms. Usually the repair is just unreported, and the next work
/// can wait. It also applies to a shorter fault before the machine was switched off, because many shifts end with the
/// emergency stop.
const LONGER_MS: i64 = 30 * 60_000;
/// Longest reason that is taken from a machine's alarms, bytes.
const REASON_BYTES_MAX: usize = 200;

/// Decides when a blocked machine counts as down. A fault that clears within minutes is not worth replanning for.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Downtime {
    blocked_since_ms: Option<i64>,
    /// Since when the machine has been off, in maintenance or unreachable.
    #[serde(default)]
    silent_since_ms: Option<i64>,
    down: bool,
    /// Reported manually; only a manual report ends it.
    #[serde(default)]
    by_hand: bool,
    /// The reported end has passed.
    #[serde(default)]
    overdue: bool,
    /// Why it is down.
    #[serde(default)]
    reason: String,
    /// The same reason in a form that can be translated, if the agent worded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    typed_reason: Option<Message>,
    /// When that was last reported.
    #[serde(default)]
    told_ms: i64,
    /// When it was expected back, if anybody knew.
    #[serde(default)]
    until_ms: Option<i64>,
}

impl Downtime {
    /// Whether the machine is down, as far as was reported.
    pub(crate) fn is_down(&self) -> bool {
        self.down
    }

    /// Whether a person reported the outage, and its end has not passed.
    pub(crate) fn is_manual(&self) -> bool {
        self.by_hand && !self.overdue
    }

    /// Records the machine's state at a time.
    pub fn record(
        &mut self,
        at_ms: i64,
        state: MachineState,
        why: Option<&Message>,
        after_s: u32,
    ) -> Option<MachineEvent> {
        match state {
            _ if self.by_hand => self.go_on(at_ms),
            MachineState::Blocked => {
                let after_ms = i64::from(after_s) * 1000;
                // An emergency stop left pressed overnight is not a night-long fault.
                let may_be_a_stop = !self.down || self.is_brief(at_ms);
                let was_silent =
                    self.silent_since_ms.take().is_some_and(|silent_ms| at_ms - silent_ms > after_ms);
                if was_silent && may_be_a_stop {
                    self.blocked_since_ms = None;
                }
                let blocked_ms = *self.blocked_since_ms.get_or_insert(at_ms);
                if self.down {
                    return self.go_on(at_ms);
                }
                if at_ms - blocked_ms < after_ms {
                    return None;
                }
                self.set_reason(why);
                Some(self.announce(at_ms, None))
            }
            MachineState::Unknown | MachineState::Off | MachineState::Maintenance => {
                self.silent_since_ms.get_or_insert(at_ms);
                self.go_on(at_ms)
            }
            _ => {
                let was_down = std::mem::take(self).down;
                was_down.then_some(MachineEvent { at_ms, what: What::MachineUp(MachineUp {}) })
            }
        }
    }

    /// Repeats the report of a continuing outage before the coordinator assumes that it is over.
    pub fn go_on(&mut self, now_ms: i64) -> Option<MachineEvent> {
        // Older checkpoints lack the reason and the end, so repeating the report would change the end.
        if self.by_hand && self.reason.is_empty() {
            return None;
        }
        let again_ms = self.until_ms.unwrap_or(self.told_ms.saturating_add(AGAIN_MS));
        let is_brief = if self.by_hand { self.until_ms.is_some() } else { self.is_brief(now_ms) };
        let longer_ms = is_brief.then_some(now_ms + LONGER_MS);
        self.overdue |= self.by_hand && self.until_ms.is_some_and(|until_ms| now_ms >= until_ms);
        (self.down && now_ms >= again_ms).then(|| self.announce(now_ms, longer_ms))
    }

    /// Whether the fault was seen for so short a time that it may be none.
    fn is_brief(&self, now_ms: i64) -> bool {
        let seen_ms = self.silent_since_ms.unwrap_or(now_ms);
        self.blocked_since_ms.is_some_and(|blocked_ms| seen_ms - blocked_ms < LONGER_MS)
    }

    fn set_reason(&mut self, why: Option<&Message>) {
        self.reason = cut(why.map_or("", Message::english), REASON_BYTES_MAX).to_owned();

        let is_translatable = |why: &&Message| why.english() == self.reason && typed(why).is_some();
        self.typed_reason = why.filter(is_translatable).map(Message::bare);
    }

    fn announce(&mut self, at_ms: i64, until_ms: Option<i64>) -> MachineEvent {
        (self.down, self.told_ms, self.until_ms) = (true, at_ms, until_ms);
        let (reason, typed_reason) = if self.reason.is_empty() {
            let blocked = msg!("agent-blocked", "blocked; the machine reports no reason");
            (blocked.to_string(), typed(&blocked))
        } else {
            (self.reason.clone(), self.typed_reason.as_ref().map(Into::into))
        };
        let expected_until_s = until_ms.map_or(0, |until_ms| until_ms / 1000);
        let down = MachineDown { reason, typed_reason, expected_until_s, ..MachineDown::default() };
        MachineEvent { at_ms, what: What::MachineDown(down) }
    }

    /// Clamps stored times to now.
    pub(crate) fn limit_times(&mut self, now_ms: i64) {
        self.blocked_since_ms = self.blocked_since_ms.map(|since_ms| since_ms.min(now_ms));
        self.silent_since_ms = self.silent_since_ms.map(|since_ms| since_ms.min(now_ms));
        self.told_ms = self.told_ms.min(now_ms);
    }

    /// Records a manual report of an outage, or of its new end.
    pub(crate) fn take_down(
        &mut self,
        now_ms: i64,
        reason: &str,
        until_ms: Option<i64>,
    ) -> Result<MachineEvent, ReportError> {
        let reason = checked_reason(reason)?;
        if let Some(until_ms) =
            until_ms.filter(|until_ms| *until_ms <= now_ms || *until_ms > now_ms + AHEAD_MAX_MS)
        {
            return Err(ReportError::field("until", stamp(until_ms), "a future time within 90 days"));
        }
        (self.by_hand, self.overdue) = (true, false);
        (self.reason, self.typed_reason) = (reason, None);
        Ok(self.announce(now_ms, until_ms))
    }

    /// Records a manual report that the machine is up. If it stays blocked, it soon counts as down again.
    pub(crate) fn bring_up(&mut self, now_ms: i64) -> Result<MachineEvent, ReportError> {
        if !self.down {
            return Err(ReportError::NotDown);
        }
        *self = Self::default();
        Ok(MachineEvent { at_ms: now_ms, what: What::MachineUp(MachineUp {}) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use MachineState::{Blocked, Idle, Maintenance, Off, Producing, Unknown};

    #[test]
    fn a_long_fault_is_downtime_and_a_short_one_is_not() {
        let mut downtime = Downtime::default();
        assert_eq!(downtime.record(0, Blocked, Some(&Message::verbatim("70 feed")), 300), None);
        assert_eq!(downtime.record(299_000, Idle, None, 300), None);
        assert_eq!(downtime.record(400_000, Blocked, Some(&Message::verbatim("70 feed")), 300), None);
        let down = downtime.record(700_000, Blocked, Some(&Message::verbatim("70 feed")), 300).unwrap();
        assert!(matches!(down.what, What::MachineDown(MachineDown { reason, .. }) if reason == "70 feed"));
        assert_eq!(downtime.record(800_000, Unknown, None, 300), None);
        assert!(matches!(downtime.record(900_000, Idle, None, 300).unwrap().what, What::MachineUp(_)));
    }

    #[test]
    fn a_machine_that_is_down_is_not_up_again_by_being_switched_off_or_repaired() {
        let mut downtime = Downtime::default();
        downtime.record(0, Blocked, Some(&Message::verbatim("spindle")), 300);
        assert!(downtime.record(300_000, Blocked, Some(&Message::verbatim("spindle")), 300).is_some());
        for (at_ms, state) in
            [(400_000, Maintenance), (500_000, Off), (600_000, Blocked), (700_000, Maintenance)]
        {
            assert_eq!(downtime.record(at_ms, state, None, 300), None, "{state:?}");
        }
        assert!(matches!(downtime.record(800_000, Idle, None, 300).unwrap().what, What::MachineUp(_)));
    }

    #[test]
    fn a_fault_lasts_through_short_drop_outs_and_not_through_a_night() {
        const MORNING_MS: i64 = 13 * 3_600_000;
        for silent in [Unknown, Off] {
            let mut downtime = Downtime::default();
            let told = [(0, Blocked), (100, silent), (200, Blocked), (250, silent), (290, Blocked)];
            for (at_s, state) in told {
                assert_eq!(downtime.record(at_s * 1000, state, None, 300), None, "{silent:?}, {at_s} s");
            }
            assert!(downtime.clone().record(300_000, Blocked, None, 300).is_some(), "{silent:?}");

            assert_eq!(downtime.record(299_000, silent, None, 300), None);
            assert_eq!(downtime.record(MORNING_MS, Blocked, None, 300), None, "{silent:?}");
            assert_eq!(downtime.record(MORNING_MS + 299_000, Blocked, None, 300), None, "{silent:?}");
            assert!(downtime.record(MORNING_MS + 300_000, Blocked, None, 300).is_some(), "{silent:?}");
        }
    }

    #[test]
    fn a_machine_that_stays_down_is_told_again_seen_or_not_and_through_a_restart() {
        const HOUR: i64 = 3_600_000;
        let told = |events: Option<MachineEvent>| match events?.what {
            What::MachineDown(down) => Some((down.reason, down.expected_until_s)),
            other => panic!("{other:?}"),
        };
        let again = |reason: &str| Some((reason.to_owned(), 0));
        let mut downtime = Downtime::default();
        assert_eq!(
            told(downtime.record(0, Blocked, Some(&Message::verbatim("70 feed")), 0)),
            again("70 feed")
        );
        assert_eq!(told(downtime.record(4 * HOUR - 1, Blocked, None, 0)), None);
        let mut downtime: Downtime = serde_json::from_value(serde_json::to_value(downtime).unwrap()).unwrap();
        assert_eq!(told(downtime.record(4 * HOUR, Blocked, None, 0)), again("70 feed"));
        assert_eq!(told(downtime.record(8 * HOUR - 1, Unknown, None, 0)), None);
        assert_eq!(told(downtime.record(8 * HOUR, Unknown, None, 0)), again("70 feed"));

        let mut downtime = Downtime::default();
        downtime.take_down(0, "crash", Some(30 * HOUR)).unwrap();
        assert_eq!(told(downtime.record(30 * HOUR - 1, Idle, None, 0)), None);
        let longer = |end_ms: i64| Some(("crash".to_owned(), end_ms / 1000));
        assert_eq!(told(downtime.record(30 * HOUR, Idle, None, 0)), longer(30 * HOUR + HOUR / 2));
        assert_eq!(told(downtime.record(30 * HOUR + HOUR / 2 - 1, Idle, None, 0)), None);
        assert_eq!(told(downtime.record(30 * HOUR + HOUR / 2, Idle, None, 0)), longer(31 * HOUR));
        downtime.bring_up(35 * HOUR).unwrap();
        assert_eq!(told(downtime.record(99 * HOUR, Idle, None, 0)), None);
    }

    /// When it is reported again, h, and until when; 0: nobody knows.
    #[test]
    fn a_machine_in_repair_is_not_back_in_half_an_hour_and_one_that_was_stopped_for_the_night_may_be() {
        const HOUR: i64 = 3_600_000;
        let stop = [
            (0.1, Off, None),
            (4.0, Off, Some(4.5)),
            (4.5, Off, Some(5.0)),
            (14.0, Blocked, Some(14.5)),
            (14.5, Blocked, Some(0.0)),
        ];
        let repair = [
            (0.5, Off, None),
            (4.0, Off, Some(0.0)),
            (23.0, Blocked, Some(0.0)),
            (23.1, Off, None),
            (27.0, Off, Some(0.0)),
        ];
        for told in [stop, repair] {
            let mut downtime = Downtime::default();
            assert!(downtime.record(0, Blocked, Some(&Message::verbatim("spindle")), 0).is_some());
            for (at_h, state, until_h) in told {
                let until_s =
                    match downtime.record((at_h * HOUR as f64) as i64, state, None, 0).map(|h| h.what) {
                        Some(What::MachineDown(down)) => Some(down.expected_until_s),
                        _ => None,
                    };
                assert_eq!(
                    until_s,
                    until_h.map(|until_h| (until_h * 3_600.0) as i64),
                    "{state:?} at {at_h} h"
                );
            }
        }
    }

    #[test]
    fn a_reason_that_the_agent_worded_is_translatable_after_a_restart() {
        let stop = msg!("agent-emergency-stop", "emergency stop");
        let mut downtime = Downtime::default();
        downtime.record(0, Blocked, Some(&stop), 0).unwrap();

        let mut downtime: Downtime = serde_json::from_value(serde_json::to_value(downtime).unwrap()).unwrap();
        let What::MachineDown(down) = downtime.go_on(AGAIN_MS).unwrap().what else { panic!() };
        assert_eq!((down.reason.as_str(), down.typed_reason), ("emergency stop", Some((&stop).into())));

        let What::MachineDown(down) = downtime.take_down(AGAIN_MS, "crash", None).unwrap().what else {
            panic!()
        };
        assert_eq!(down.typed_reason, None);
    }

    #[test]
    fn what_a_person_told_a_former_version_keeps_its_end() {
        let kept = serde_json::json!({ "blocked_since_ms": null, "down": true, "by_hand": true });
        let mut downtime: Downtime = serde_json::from_value(kept).unwrap();
        assert_eq!(downtime.record(1_800_000_000_000, Idle, None, 300), None);
        assert!(downtime.bring_up(1_800_000_000_001).is_ok());
    }

    #[test]
    fn only_a_persons_word_ends_what_a_person_said() {
        let mut downtime = Downtime::default();
        assert!(downtime.take_down(0, "crash", None).is_ok());
        for (at_ms, state) in [(1, Idle), (2, Producing), (3, Blocked), (900_000, Idle)] {
            assert_eq!(downtime.record(at_ms, state, None, 300), None, "{state:?}");
        }
        assert!(matches!(downtime.bring_up(900_001).unwrap().what, What::MachineUp(_)));
        assert_eq!(downtime.bring_up(900_002), Err(ReportError::NotDown));
        // Blocked still: after its time it is down again by itself.
        assert_eq!(downtime.record(900_003, Blocked, None, 300), None);
        assert!(downtime.record(1_200_003, Blocked, None, 300).is_some());
    }
}
