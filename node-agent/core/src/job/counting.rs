//! Piece counting from a part counter's readings.
//!
//! A reading is believed if the elapsed time can explain it: each piece of a step after the first
//! needs 40 % of its planned time, out of the time that earlier pieces have not used up. A leap is
//! dropped and flagged, and counting goes on from the new reading. `cycles.rs` decides how many
//! pieces of a believed step are credited.

use super::cycles::{Cycles, JITTER_MS, ROUNDING_PIECES, Signal};
use super::uncounted::Uncounted;
use super::{JobTracker, Observation, Options, active, counter_increase};
use crate::event::MachineEvent;
use crate::fault::Fault;
use millpool_messages::msg;
use serde::{Deserialize, Serialize};

/// How many times faster than planned a machine is believed to make pieces.
const SPEED_MAX: f64 = 2.5;
/// A fall is a wrap, not a reset, if the step across zero is at most this share of the counter's range.
const WRAP_STEP_MAX: f64 = 1.0 / 16.0;
/// How long a leap is shown, ms.
const SHOWN_MS: i64 = 24 * 3_600_000;

/// A step of the counter that was not credited.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Leap {
    job_id: String,
    from: f64,
    to: f64,
    elapsed_s: i64,
    at_ms: i64,
}

impl JobTracker {
    /// The last implausible count, for a day.
    pub(crate) fn count_fault(&self) -> Option<Fault> {
        let Leap { job_id, from, to, elapsed_s, .. } =
            self.leap.as_ref().filter(|leap| self.at_ms - leap.at_ms < SHOWN_MS)?;
        Some(Fault::new(
            "implausible_count",
            msg!(
                "agent-count-leap",
                "the part counter went from {from} to {to} in {elapsed_s} s during {job_id}; that \
                 step was not credited",
                from,
                to,
                elapsed_s = *elapsed_s,
                job_id = crate::text::job(job_id)
            ),
            msg!(
                "agent-count-leap-remedy",
                "count the pieces and report them with `console count` or `console finish \
                 --good`; if it recurs, check signals.part_count and its scale"
            ),
        ))
    }

    /// If the counter has wrapped, moves the previous reading below zero, so that the step counts like any other.
    pub(crate) fn allow_wrap(&mut self, reading: Observation, range: f64) {
        let (last, now) = match reading {
            // A return from an implausible reading, such as 0xFFFF, is not a wrap.
            Observation::Count(count) if self.before_leap.is_some_and(|before| count >= before) => return,
            Observation::Count(count) => (&mut self.last_count, count),
            Observation::Meter(meter_wh) => (&mut self.last_meter_wh, meter_wh),
            _ => return,
        };
        if let Some(last) =
            last.as_mut().filter(|last| (0.0..=range * WRAP_STEP_MAX).contains(&(now + range - **last)))
        {
            *last -= range;
        }
    }

    pub(super) fn count(
        &mut self,
        at_ms: i64,
        count: f64,
        options: &Options,
        events: &mut Vec<MachineEvent>,
    ) {
        let Some(mut last) = self.last_count.replace(count).filter(|last| *last != count) else { return };
        // A counter that comes back from a leap goes on from where it was.
        if let Some(before) = self.before_leap.take().filter(|before| (*before..last).contains(&count)) {
            last = before;
        }
        let mut more = counter_increase(last, count, &mut self.before_fall.0);
        if let Some(running) = &mut self.running {
            more = running.pieces_of_step(at_ms, last, count, more);
            running.counter.increase += if running.owns_until(at_ms) { more } else { 0.0 };
            running.overcounts |= running.miscounts && more > 0.0;
        }
        if more <= 0.0 {
            return;
        }
        if let Some((since_ms, before)) = self.goes_on.take() {
            more += before;
            self.active_since_ms = Some(since_ms);
            self.begin(options, events);
            if let Some(running) = self.running.as_mut().filter(|_| before > 0.0) {
                // The extra pieces were cut before this operation's start.
                running.counted_cycles = Cycles::default();
            }
        }
        let running = self
            .running
            .as_mut()
            .filter(|running| !running.miscounts && !running.item.is_slot && running.owns_until(at_ms));
        let Some(running) = running else { return };
        let since_ms = *running.explained_ms.get_or_insert(running.started_ms);
        let piece_ms = running.item.run_ms() as f64 / f64::from(running.item.pieces());
        let elapsed_ms = (at_ms - since_ms).max(0);
        if (more - 1.0) * piece_ms > (elapsed_ms + JITTER_MS) as f64 * SPEED_MAX {
            // Only a credible count, the machine's own job list or a person can now end it with all its pieces.
            running.counts |= !running.by_job;
            self.before_leap = Some(last);
            self.leap = Some(Leap {
                job_id: running.item.job_id(),
                from: last,
                to: count,
                elapsed_s: elapsed_ms / 1000,
                at_ms,
            });
            return;
        }
        running.explained_ms = Some(since_ms + elapsed_ms.min((more * piece_ms) as i64));

        let credited = running.counted_cycles.judge(Signal::Step(more), running.item.piece_ms());
        let counted = (f64::from(running.counted) + running.counted_part + credited).max(0.0);
        running.counts |= credited > 0.0;

        let pieces = running.item.pieces();
        let whole = (counted + ROUNDING_PIECES).min(f64::from(pieces)) as u32;
        if whole != running.counted {
            running.note_count(whole);
        }
        running.counted_part = (counted - f64::from(running.counted)).max(0.0);
        if whole < pieces {
            running.counter.reached_ms = None;
        }

        let may_end = options.bind && !running.by_job;
        if may_end && whole == pieces && running.is_last_piece(at_ms) {
            if running.needs_standstill() {
                running.counter.reached_ms.get_or_insert(at_ms);
                return;
            }
            self.finish(at_ms, at_ms, events);
            self.goes_on = active(self.state()).then_some((at_ms, counted - f64::from(pieces)));
            return;
        }

        // A counter that reaches the quantity too early may count each program of a piece.
        let signalled = counted + running.uncredited_steps().short + ROUNDING_PIECES;
        if may_end && signalled >= f64::from(pieces) && !running.is_last_piece(at_ms) {
            (running.counts, running.miscounts) = (false, true);
            (running.counted, running.counted_part, running.counted_worked_ms) = (0, 0.0, 0);
            running.uncounted = Uncounted::default();
        }
        if at_ms >= running.next_progress_ms - i64::from(options.progress_s) * 1000 + 60_000 {
            running.next_progress_ms = at_ms + i64::from(options.progress_s) * 1000;
            events.push(running.progress(at_ms, options.bind));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Observation;
    use super::*;
    use millpool_proto::v1::agent_event::What;
    use millpool_proto::v1::{DispatchItem, MachineState};

    /// Runs ten pieces of 180 s with a reading after each. Returns the end, the good pieces and whether a leap was flagged.
    fn run(readings: [u32; 10]) -> (Option<(i64, u32)>, bool) {
        let options = Options { bind: true, down: false, progress_s: 900, power: None };
        let mut follower = JobTracker::default();
        let item = DispatchItem {
            booking_id: "b".into(),
            start_s: 300,
            end_s: 2_100,
            run_s: 1_800,
            quantity: 10,
            ..Default::default()
        };
        follower.set_items(vec![item]);
        let mut told = vec![(0, Observation::State(MachineState::Idle)), (0, Observation::Count(2_000.0))];
        for (start_s, reading) in (300..).step_by(180).zip(readings) {
            told.push((start_s, Observation::State(MachineState::Producing)));
            told.extend(
                [Observation::State(MachineState::Idle), Observation::Count(reading.into())]
                    .map(|told| (start_s + 170, told)),
            );
        }
        told.push((4_200, Observation::Time));
        let events: Vec<_> =
            told.into_iter().flat_map(|(at_s, told)| follower.record(at_s * 1000, told, &options)).collect();
        let end = events.into_iter().find_map(|event| match event.what {
            What::OperationFinished(done) => Some((event.at_ms / 1000, done.pieces_good)),
            _ => None,
        });
        (end, follower.count_fault().is_some())
    }

    #[test]
    fn a_step_that_the_time_cannot_explain_is_flagged_and_not_credited() {
        let six =
            |rest: [u32; 4]| [2_001, 2_002, 2_003, 2_004, 2_005, 2_006, rest[0], rest[1], rest[2], rest[3]];
        assert_eq!(run(six([2_007, 2_008, 2_009, 2_010])), (Some((2_090, 10)), false));
        assert_eq!(
            run(six([599_007, 599_008, 599_009, 599_010])),
            (Some((2_090, 9)), true),
            "another counter"
        );
        assert_eq!(run(six([2_011, 2_012, 2_013, 2_014])), (Some((2_090, 9)), true), "a small leap");
        assert_eq!(run(six([65_535, 2_008, 2_009, 2_010])), (Some((2_090, 10)), true), "one bad reading");
        assert_eq!(run(six([500, 501, 502, 503])), (Some((2_090, 9)), true), "a reset to a preset");
        assert_eq!(run([599_007; 10]), (None, true), "no credible count at all");
    }

    #[test]
    fn pallets_and_resets_are_credited() {
        let pallets = [2_000, 2_000, 2_000, 2_000, 2_005, 2_005, 2_005, 2_005, 2_005, 2_010];
        assert_eq!(run(pallets), (Some((2_090, 10)), false));
        assert_eq!(run([2_001, 2_002, 2_003, 1, 2, 3, 4, 5, 6, 7]), (Some((2_090, 10)), false));
    }
}
