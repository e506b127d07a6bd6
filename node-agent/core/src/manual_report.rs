//! Manual reports from the console, and their validation.

use crate::text::cut;
use crate::when::instant;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;

/// Longest reason that is taken, characters; as in the API.
pub(crate) const REASON_LENGTH_MAX: usize = 200;
/// Furthest back that something may have happened, ms: a week.
pub(crate) const PAST_MAX_MS: i64 = 7 * 24 * 3_600_000;
/// Furthest ahead that something may be expected, ms: 90 days.
pub(crate) const AHEAD_MAX_MS: i64 = 90 * 24 * 3_600_000;

/// One statement about a machine. Times are plant time, ms since the Unix epoch; now, where none is given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "word", rename_all = "snake_case", deny_unknown_fields)]
pub enum ManualReport {
    /// An operation began or resumed, which pauses the current one.
    Start {
        /// Which; the next on the machine's list where none is named.
        operation: Option<Named>,
        /// It is being set up, and cuts from the next `Start` on.
        setup: bool,
        /// The time.
        at_ms: Option<i64>,
    },
    /// Progress of the current operation.
    Count {
        /// The expected operation, as a guard against mistakes.
        operation: Option<Named>,
        /// Good pieces so far.
        good: u32,
        /// When it is expected to end.
        end_ms: Option<i64>,
    },
    /// The current operation was taken off the machine.
    Pause {
        /// The expected operation, as a guard against mistakes.
        operation: Option<Named>,
        /// Good pieces so far; by default the last count.
        good: Option<u32>,
        /// When it is expected to resume; by default as soon as the machine is free.
        until_ms: Option<i64>,
        /// The time.
        at_ms: Option<i64>,
    },
    /// An operation is done.
    Finish {
        /// The operation; the current one by default. A paused one must be named.
        operation: Option<Named>,
        /// Good pieces; by default the machine's count, or else all that are not scrapped.
        good: Option<u32>,
        /// Pieces scrapped.
        scrapped: u32,
        /// What a meter says, Wh.
        energy_wh: Option<u64>,
        /// The time.
        at_ms: Option<i64>,
    },
    /// All pieces of an operation are lost, and have to be made again.
    Scrap {
        /// The operation; the current one by default. A paused or finished one must be named.
        operation: Option<Named>,
        /// The description.
        reason: String,
        /// The time.
        at_ms: Option<i64>,
    },
    /// The machine takes no work.
    Down {
        /// The description.
        reason: String,
        /// When it is expected back; unknown without.
        until_ms: Option<i64>,
    },
    /// The machine takes work again.
    Up,
}

impl ManualReport {
    /// The report's times, with their labels.
    pub fn times(&self) -> impl Iterator<Item = (&'static str, i64)> {
        let times = match *self {
            Self::Start { at_ms, .. } | Self::Finish { at_ms, .. } | Self::Scrap { at_ms, .. } => {
                vec![("at", at_ms)]
            }
            Self::Pause { at_ms, until_ms, .. } => vec![("at", at_ms), ("until", until_ms)],
            Self::Count { end_ms, .. } => vec![("end", end_ms)],
            Self::Down { until_ms, .. } => vec![("until", until_ms)],
            Self::Up => Vec::new(),
        };
        times.into_iter().filter_map(|(field, at_ms)| Some((field, at_ms?)))
    }
}

/// An operation, as `BOOKING/OPERATION`, or `BOOKING` where a machine has but one of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Named {
    /// The booking.
    pub booking_id: String,
    /// Index in the route, from 0.
    pub operation: Option<u32>,
}

impl Named {
    /// Whether this operation is meant.
    pub fn means(&self, booking_id: &str, operation: u32) -> bool {
        self.booking_id == booking_id && self.operation.is_none_or(|own| own == operation)
    }
}

impl std::str::FromStr for Named {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (booking_id, operation) = match text.split_once('/') {
            None => (text, None),
            Some((booking_id, operation)) => {
                let number = operation.parse().map_err(|_| {
                    format!("operation = {operation:?}: expected its index in the route, starting at 0")
                })?;
                (booking_id, Some(number))
            }
        };
        if booking_id.is_empty() {
            return Err("expected BOOKING/OPERATION or BOOKING".to_owned());
        }
        Ok(Self { booking_id: booking_id.to_owned(), operation })
    }
}

impl std::fmt::Display for Named {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.operation {
            Some(operation) => write!(f, "{}/{operation}", self.booking_id),
            None => f.write_str(&self.booking_id),
        }
    }
}

/// Why a report was refused. Nothing has changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReportError {
    /// The machine is held because of a fault.
    #[error("{0}")]
    Held(String),
    /// The start names no other operation than the current one.
    #[error("{0} is in progress; finish it first, or name the operation that you start instead")]
    AtHand(String),
    /// The current operation cannot be paused.
    #[error("{0} is an hourly slot, which is never paused; finish it first")]
    Slot(String),
    /// Nothing is in progress.
    #[error("no operation is in progress on this machine; start one first")]
    NothingAtHand,
    /// Nothing is in progress any more.
    #[error(
        "no operation is in progress on this machine: {0} is already reported as finished; if you mean \
         another one, start it first"
    )]
    Done(String),
    /// No operation is in progress, so the report must name a finished one.
    #[error("no operation is in progress on this machine; name one of the recently finished operations: {0}")]
    IsOver(String),
    /// The named operation is not the current one.
    #[error("operation = {named}: the operation in progress is {at_hand}")]
    AnotherAtHand {
        /// As it was named.
        named: String,
        /// The current operation.
        at_hand: String,
    },
    /// Nothing can be started.
    #[error("this machine's list has no open operation")]
    NothingListed,
    /// The named operation is not on the list.
    #[error("operation = {named}: expected one from this machine's list: {listed}")]
    NotListed {
        /// As it was named.
        named: String,
        /// The listed operations.
        listed: String,
    },
    /// An invalid value.
    #[error("{field} = {value}: expected {accepted}")]
    Field {
        /// The field.
        field: &'static str,
        /// The value given.
        value: String,
        /// The accepted values.
        accepted: String,
    },
    /// It is not down.
    #[error(
        "this agent has not reported the machine as down; if it is still shown as down, run `down` and then \
         `up`"
    )]
    NotDown,
    /// A simulated machine takes no reports.
    #[error("this machine is simulated: it follows its dispatch list and accepts no manual reports")]
    Simulated,
}

impl ReportError {
    /// A field's value that is not taken.
    pub fn field(field: &'static str, value: impl ToString, accepted: impl Into<String>) -> Self {
        Self::Field { field, value: value.to_string(), accepted: accepted.into() }
    }
}

/// A report for a machine's adapter.
#[derive(Debug)]
pub struct ReportRequest {
    /// The machine.
    pub machine_id: String,
    /// The report.
    pub word: ManualReport,
    /// Receives the confirmation once the report is durable.
    pub answer: oneshot::Sender<Result<String, ReportError>>,
}

/// Validates a reported time: within the last week, from `earliest_ms`, and not in the future.
pub(crate) fn checked_time(at_ms: Option<i64>, earliest_ms: i64, now_ms: i64) -> Result<i64, ReportError> {
    let Some(at_ms) = at_ms else { return Ok(now_ms) };
    let earliest_ms = earliest_ms.max(now_ms - PAST_MAX_MS);
    if (earliest_ms..=now_ms).contains(&at_ms) {
        return Ok(at_ms);
    }
    Err(ReportError::field("at", stamp(at_ms), format!("{} to {}", stamp(earliest_ms), stamp(now_ms))))
}

/// Validates a reason.
pub(crate) fn checked_reason(reason: &str) -> Result<String, ReportError> {
    let words: String = reason.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    let words = words.trim();
    if words.is_empty() || words.chars().count() > REASON_LENGTH_MAX {
        let accepted = format!("1 to {REASON_LENGTH_MAX} characters");
        return Err(ReportError::field("reason", format!("{:?}", cut(words, 80)), accepted));
    }
    Ok(words.to_owned())
}

/// A time as this computer's clock has it, with its date.
pub fn stamp(at_ms: i64) -> String {
    instant(at_ms, &TimeZone::system())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_is_named_by_its_booking_and_index() {
        let named = |text: &str| text.parse::<Named>();
        assert_eq!(named("b-1/2").unwrap().to_string(), "b-1/2");
        assert_eq!(named("b-1").unwrap().operation, None);
        assert!(named("b-1/two").unwrap_err().contains("\"two\""));
        assert!(named("/2").is_err() && named("").is_err());
    }

    #[test]
    fn a_time_is_neither_to_come_nor_long_ago() {
        let now_ms = 1_800_000_000_000;
        assert_eq!(checked_time(None, 0, now_ms), Ok(now_ms));
        assert_eq!(checked_time(Some(now_ms - 5), 0, now_ms), Ok(now_ms - 5));
        for wrong in [now_ms + 1, now_ms - PAST_MAX_MS - 1, i64::MIN, i64::MAX] {
            assert!(checked_time(Some(wrong), 0, now_ms).is_err());
        }
        let error = checked_time(Some(now_ms - 3), now_ms - 2, now_ms).unwrap_err().to_string();
        assert!(error.starts_with("at = 2027-01-15T"), "{error}");
    }

    #[test]
    fn a_reason_is_some_words_on_one_line() {
        assert_eq!(checked_reason(" spindle\nbearing ").unwrap(), "spindle bearing");
        assert!(checked_reason("  ").is_err() && checked_reason(&"x".repeat(201)).is_err());
    }
}
