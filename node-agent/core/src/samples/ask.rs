//! Sample queries: rows and summaries.
//!
//! A thread scans the store and sends batches of rows through a small channel, so any query uses little memory and follows
//! the client's pace.

use super::Samples;
use super::reading::{Quality, REPEAT_MS, Signal, Unit, Value};
use super::run::Run;
use super::store::{Days, SampleStoreError};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;
use tokio::sync::mpsc;

/// Rows in a bundle.
const ROWS_MAX: usize = 1_000;
/// Bundles that wait for the terminal.
const BUNDLES_MAX: usize = 2;
/// Samples between keep-alives when only a summary is requested.
const QUIET_MAX: usize = 200_000;
/// How long a value is valid without a successor, ms. After that it would have been repeated.
const HOLDS_MS: i64 = REPEAT_MS + 60_000;

/// A sample query. Times are ms since the Unix epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The machine's id.
    pub machine: String,
    /// One of its signals; all without.
    pub signal: Option<Signal>,
    /// From this time on,
    pub from_ms: i64,
    /// and before this one.
    pub until_ms: i64,
    /// Each sample, beside the summary.
    pub rows: bool,
}

/// One sample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    /// When, ms since the Unix epoch.
    pub at_ms: i64,
    /// The signal.
    pub signal: Signal,
    /// Its value.
    pub value: Value,
    /// The value's unit.
    pub unit: Unit,
    /// Where it comes from, where that is known.
    pub quality: Option<Quality>,
}

/// A signal's summary.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignalSummary {
    /// The signal.
    pub signal: Signal,
    /// The values' unit.
    pub unit: Unit,
    /// Where the last one comes from, where that is known.
    pub quality: Option<Quality>,
    /// Samples.
    pub count: u64,
    /// The least number, also of the value that stood when the span began.
    pub min: Option<f64>,
    /// The mean over the time in which there was a number.
    pub mean: Option<f64>,
    /// The greatest number.
    pub max: Option<f64>,
    /// The last value, and when.
    pub last: (i64, Value),
}

/// One part of a response. The last is a summary or an error.
#[derive(Clone, Debug, PartialEq)]
pub enum Part {
    /// Rows, by signal and time; none as a heartbeat.
    Rows(Vec<Row>),
    /// Every signal that has samples, summarised.
    Summary(Vec<SignalSummary>),
    /// The query failed.
    Broken(String),
}

impl Samples {
    /// Starts a query, which includes all samples submitted before it.
    pub async fn ask(&self, question: Question) -> Result<mpsc::Receiver<Part>, String> {
        let place = self.place().await.ok_or_else(|| match self.keep_days() {
            None => {
                "samples are not stored here: keep_days = 0, or the store could not be created".to_owned()
            }
            Some(_) => "too many sample queries are running; try again in a moment".to_owned(),
        })?;
        self.settle().await;
        let closed =
            || "the sample store is closed; see /health and the agent's log for the cause".to_owned();
        let days = self.days().ok_or_else(closed)?;
        let (sender, parts) = mpsc::channel(BUNDLES_MAX);
        tokio::task::spawn_blocking(move || {
            let _place = place;
            let last = match answer(&days, &question, &sender) {
                Ok(Some(tallies)) => Part::Summary(tallies),
                // Nobody listens any more.
                Ok(None) => return,
                Err(error) => {
                    tracing::error!(machine = question.machine, %error, "cannot read samples");
                    Part::Broken(format!("reading the samples failed before the end: {error}"))
                }
            };
            // The caller may have gone.
            let _ = sender.blocking_send(last);
        });
        Ok(parts)
    }
}

/// Sends the rows and returns the summary, or `None` if the client has gone.
fn answer(
    days: &Days,
    question: &Question,
    sender: &mpsc::Sender<Part>,
) -> Result<Option<Vec<SignalSummary>>, SampleStoreError> {
    let Question { machine, from_ms, until_ms, .. } = question;
    let mut tallies = Vec::new();
    let mut out = Out { sender, wanted: question.rows, rows: Vec::new(), quiet: 0 };
    for (signal, _) in Signal::NAMED {
        if question.signal.is_some_and(|own| own != signal) {
            continue;
        }
        let mut sum = Sum::new(signal, *from_ms);
        // The value at the span's start was stored earlier.
        let before_ms = from_ms.saturating_sub(HOLDS_MS);
        let flow = days.read(machine, signal, before_ms, *until_ms, &mut |run, at_ms, value| {
            sum.add(run, at_ms, value);
            if at_ms < *from_ms {
                return ControlFlow::Continue(());
            }
            out.add(|| Row { at_ms, signal, value, unit: run.unit, quality: run.quality })
        })?;
        if flow.is_break() || out.flush().is_break() {
            return Ok(None);
        }
        let tally = sum.end(*until_ms);
        if tally.count > 0 {
            tallies.push(tally);
        }
    }
    Ok(Some(tallies))
}

/// The outgoing batch.
struct Out<'a> {
    sender: &'a mpsc::Sender<Part>,
    wanted: bool,
    rows: Vec<Row>,
    quiet: usize,
}

impl Out<'_> {
    fn add(&mut self, row: impl FnOnce() -> Row) -> ControlFlow<()> {
        if self.wanted {
            self.rows.push(row());
        } else {
            self.quiet += 1;
        }
        if self.rows.len() >= ROWS_MAX || self.quiet >= QUIET_MAX {
            return self.send();
        }
        ControlFlow::Continue(())
    }

    fn flush(&mut self) -> ControlFlow<()> {
        if self.rows.is_empty() { ControlFlow::Continue(()) } else { self.send() }
    }

    fn send(&mut self) -> ControlFlow<()> {
        self.quiet = 0;
        match self.sender.blocking_send(Part::Rows(std::mem::take(&mut self.rows))) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    }
}

/// A running summary.
struct Sum {
    tally: SignalSummary,
    /// The span begins.
    from_ms: i64,
    /// The last value, and when it was kept; it may have been before the span.
    stands: (i64, Value),
    /// Numbers, each times how long it held, ms.
    weighed: f64,
    held_ms: i64,
}

impl Sum {
    fn new(signal: Signal, from_ms: i64) -> Self {
        let (unit, stands) = (signal.unit(), (i64::MIN, Value::Gap));
        let (count, quality) = (0, None);
        let tally =
            SignalSummary { signal, unit, quality, count, min: None, mean: None, max: None, last: stands };
        Self { tally, from_ms, stands, weighed: 0.0, held_ms: 0 }
    }

    fn add(&mut self, run: &Run, at_ms: i64, value: Value) {
        self.hold_until(at_ms);
        self.stands = (at_ms, value);
        if at_ms >= self.from_ms {
            let tally = &mut self.tally;
            (tally.unit, tally.quality, tally.last) = (run.unit, run.quality, self.stands);
            tally.count += 1;
            self.meet(value);
        }
    }

    /// Weights the last value by its valid time within the span.
    fn hold_until(&mut self, at_ms: i64) {
        let (since_ms, value) = self.stands;
        let held_ms = at_ms.min(since_ms.saturating_add(HOLDS_MS)).saturating_sub(since_ms.max(self.from_ms));
        if let Some(number) = value.as_number().filter(|_| held_ms > 0) {
            self.weighed += number * held_ms as f64;
            self.held_ms += held_ms;
            self.meet(value);
        }
    }

    fn meet(&mut self, value: Value) {
        let SignalSummary { min, max, .. } = &mut self.tally;
        if let Some(number) = value.as_number() {
            *min = Some(min.map_or(number, |min| min.min(number)));
            *max = Some(max.map_or(number, |max| max.max(number)));
        }
    }

    fn end(mut self, until_ms: i64) -> SignalSummary {
        self.hold_until(until_ms);
        let mean = self.weighed / self.held_ms as f64;
        // A single sample at the very end has no duration.
        let mean = if self.held_ms > 0 { Some(mean) } else { self.tally.last.1.as_number() };
        SignalSummary { mean: mean.filter(|mean| mean.is_finite()), ..self.tally }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tally(samples: &[(i64, Value)], until_ms: i64) -> SignalSummary {
        tally_from(0, samples, until_ms)
    }

    fn tally_from(from_ms: i64, samples: &[(i64, Value)], until_ms: i64) -> SignalSummary {
        let run = Run { unit: Unit::Watt, quality: Some(Quality::Measured), samples: Vec::new() };
        let mut sum = Sum::new(Signal::Power, from_ms);
        samples.iter().for_each(|(at_ms, value)| sum.add(&run, *at_ms, *value));
        sum.end(until_ms)
    }

    use Value::{Gap, Number as N};

    #[test]
    fn the_mean_is_over_time_and_not_over_samples() {
        // A minute at 6 kW in one sample, then a second each at other powers.
        let tally = tally(&[(0, N(6_000.0)), (60_000, N(0.0)), (61_000, N(100.0))], 62_000);
        assert_eq!((tally.count, tally.min, tally.max), (3, Some(0.0), Some(6_000.0)));
        let mean = (6_000.0 * 60.0 + 100.0) / 62.0;
        assert!((tally.mean.unwrap() - mean).abs() < 1e-9, "{tally:?}");
        assert_eq!(tally.last, (61_000, N(100.0)));
        assert_eq!((tally.unit, tally.quality), (Unit::Watt, Some(Quality::Measured)));
    }

    #[test]
    fn what_stands_when_the_span_begins_counts_as_long_as_it_does_and_is_no_sample_of_it() {
        const MINUTE: i64 = 60_000;
        // Asked from the first minute on: eight at 800 W, and one at 6 kW.
        let tally = tally_from(MINUTE, &[(0, N(800.0)), (9 * MINUTE, N(6_000.0))], 10 * MINUTE);
        assert_eq!((tally.count, tally.min, tally.max), (1, Some(800.0), Some(6_000.0)));
        assert!((tally.mean.unwrap() - (8.0 * 800.0 + 6_000.0) / 9.0).abs() < 1e-9, "{tally:?}");
        let replaced = tally_from(MINUTE, &[(0, N(800.0)), (MINUTE, N(6_000.0))], 2 * MINUTE);
        assert_eq!((replaced.min, replaced.mean), (Some(6_000.0), Some(6_000.0)));
    }

    #[test]
    fn nothing_is_known_of_a_gap_nor_of_what_a_silence_hides() {
        let tally_ = tally(&[(0, N(10.0)), (1_000, Gap), (100_000, N(20.0))], 101_000);
        assert_eq!(tally_.mean, Some(15.0), "a second each; nothing between them");
        let silent = tally(&[(0, N(10.0)), (HOLDS_MS * 9, N(0.0))], HOLDS_MS * 10);
        assert_eq!(silent.mean, Some(5.0), "each holds for eleven minutes at most");
        assert_eq!(tally(&[(0, Gap)], 1_000).mean, None);
        assert_eq!(tally(&[(1_000, N(3.0))], 1_000).mean, Some(3.0));
    }
}
