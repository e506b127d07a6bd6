//! Completion detection for the current operation.
//!
//! - **By the last piece:** all pieces are counted or, without a counter, that many programs have
//!   completed and the machine is idle. Most of the planned work must be done; otherwise a piece
//!   takes several programs, and the count is ignored.
//! - **By idleness,** dated at the last activity: its time is up, and the machine has been idle for longer than both
//!   [`MERGED_GAP_MS`] and the remaining planned work. Without a counter, ten minutes suffice if the next item starts and
//!   little work remains. A fault during a program is not idleness; a fault while idle, such as the evening's emergency
//!   stop, is. Work that ran to its planned end with much remaining was interrupted, for example overnight.
//! - **An assumed count** finishes it only if the observed work supports it (`evidence.rs`).
//! - **After a request for a count or a doubtful signal,** only a matching total finishes it.
//! - **Missing pieces,** one or up to a tenth, let it finish short if all the work was done and their cutting was observed
//!   (`uncounted.rs`). Otherwise they are still to be made, as is usual after a break.
//! - **Its time is up** from one gap before its listed or manually reported end. An item that spans closed hours never
//!   finishes earlier, because the counted pieces may be the plant's own.
//! - **An hourly slot** ends at its listed end, or when it leaves the list, and by none of these rules.

use super::cycles::Signal;
use super::{Item, MERGED_GAP_MS, Running};

/// Idle time after the last program that is longer than a piece change, ms.
const SETTLED_MS: i64 = 2 * 60_000;
/// Idle time needed when the only other evidence is that the next item is due, ms. A turning centre pauses for over two
/// minutes three times an hour, and for this long every third hour.
const CHANGED_OVER_MS: i64 = 10 * 60_000;
/// Minimum share of the planned work for a full count to be believed. Plans are generous, but with two programs per piece
/// the count is reached at half the work.
const COUNTED_PERMILLE: i64 = 600;
/// The same for one piece or two, which a long program and a short one are enough to count.
const FEW_COUNTED_PERMILLE: i64 = 800;
/// Minimum observed share of the planned work for idleness to end an operation.
const IDLE_END_PERMILLE: i64 = 500;
/// The same where all pieces were counted, though too soon to be believed at once.
const EARLY_COUNT_PERMILLE: i64 = 400;
/// Remaining share at the planned end from which the work counts as interrupted, for example overnight.
const LEFT_PERMILLE: i64 = 200;

impl Running {
    /// A program was completed.
    pub(super) fn complete(&mut self, at_ms: i64) {
        self.runs.ends = self.runs.ends.saturating_add(1);
        let credited = self.ended_cycles.judge(Signal::End, self.item.piece_ms());
        self.completions = self.completions.saturating_add_signed(credited as i32);

        let is_last = credited > 0.0
            && self.completions == self.item.pieces()
            && self.is_last_piece(at_ms)
            && (self.begun_unseen || self.are_ends_pieces());
        self.all_completed_ms = match self.all_completed_ms {
            _ if self.completions < self.item.pieces() => None,
            Some(before_ms) if credited <= 0.0 => Some(before_ms.max(self.worked_until_ms)),
            Some(_) => Some(at_ms),
            None => is_last.then_some(at_ms),
        };
    }

    /// Whether all pieces are done, now that the machine has counted so many.
    pub(super) fn is_last_piece(&self, at_ms: i64) -> bool {
        let is_few = self.item.pieces() <= 2;
        let least_permille = if is_few { FEW_COUNTED_PERMILLE } else { COUNTED_PERMILLE };
        (self.is_time_up(at_ms) || !self.item.pauses()) && self.has_worked(least_permille)
    }

    /// Whether the end of its job finishes it. If an earlier run did not, each run may make one piece.
    pub(super) fn is_done_with_its_job(&self) -> bool {
        let scrapped_max = if self.in_parts || self.is_in_doubt() { 0 } else { self.scrapped_max() };
        !self.item.is_slot
            && (self.counts || !self.in_parts)
            && self.missing() <= scrapped_max
            && self.has_worked(COUNTED_PERMILLE)
    }

    /// When it ended, if by now it has.
    pub(super) fn ended(&self, at_ms: i64) -> Option<i64> {
        if self.item.is_slot {
            return (at_ms >= self.item.end_ms || self.is_unlisted).then_some(at_ms.min(self.item.end_ms));
        }

        self.ended_by_total(at_ms - self.active_until_ms)
            .or_else(|| self.ended_by_idleness(at_ms, MERGED_GAP_MS.max(self.left_ms())))
    }

    /// Its end, if all pieces are made and the present setup is therefore for other work.
    pub(super) fn ended_by_setup(&self, at_ms: i64) -> Option<i64> {
        self.ended_by_total(at_ms - self.worked_until_ms).filter(|_| !self.item.is_slot)
    }

    /// When the last piece was made, if the total matches and has stood for long enough.
    fn ended_by_total(&self, stopped_ms: i64) -> Option<i64> {
        // A piece change in the next job must not pass for the end of this one.
        let change_ms = if self.needs_standstill() { self.runs.longest_change_ms } else { 0 };
        let is_settled = stopped_ms >= SETTLED_MS + change_ms;

        let completed_ms = if self.counts { self.counter.reached_ms } else { self.all_completed_ms };
        completed_ms
            .filter(|_| is_settled && self.missing() == 0 && !self.by_job && self.is_count_supported())
    }

    /// Its end, if the activity that begins now is the next item's. With pieces or programs missing, the activity more
    /// likely belongs to this one.
    pub(super) fn ended_by_next_item(&self, at_ms: i64) -> Option<i64> {
        let tells_of_more = self.counts || (1..self.item.pieces()).contains(&self.completions);
        let least_ms = if self.left_ms() <= self.half_piece_ms() { SETTLED_MS } else { CHANGED_OVER_MS };
        let rest_ms = least_ms.max(self.left_ms() - MERGED_GAP_MS);
        self.ended_by_idleness(at_ms, rest_ms).filter(|_| !tells_of_more)
    }

    /// When it ended, now that another item's job is at work.
    pub(super) fn overtaken(&self, at_ms: i64) -> Option<i64> {
        let is_over = !self.by_job && !self.item.is_slot && self.is_time_up(at_ms) && self.may_be_done();
        is_over.then_some(self.active_until_ms)
    }

    /// Its end, if idleness longer than `rest_ms` finishes it.
    fn ended_by_idleness(&self, at_ms: i64, rest_ms: i64) -> Option<i64> {
        self.overtaken(at_ms).filter(|ended_ms| at_ms - ended_ms > rest_ms)
    }

    /// Whether the machine has stopped after the planned end, with too little done to finish it.
    pub(super) fn has_stopped_short(&self, at_ms: i64) -> bool {
        let has_stopped = at_ms - self.active_until_ms > MERGED_GAP_MS;
        has_stopped && !self.item.is_slot && self.is_time_up(at_ms) && !self.may_be_done()
    }

    fn is_time_up(&self, at_ms: i64) -> bool {
        let Item { start_ms, end_ms, begun, splittable, .. } = self.item;
        // An item that starts early keeps its later listed time until the coordinator learns of it, possibly after its end.
        // Only the coordinator knows the span of a pausable item.
        let is_early = self.started_ms < start_ms && !begun && !splittable;
        let end_ms = if is_early { self.planned_end_ms } else { end_ms };
        self.said_end_ms.unwrap_or(end_ms) <= at_ms + MERGED_GAP_MS
    }

    fn may_be_done(&self) -> bool {
        if !self.is_count_supported() {
            return false;
        }

        if self.missing() == 0 {
            let least_permille = if self.miscounts { EARLY_COUNT_PERMILLE } else { IDLE_END_PERMILLE };
            let seen_ms = self.worked_ms - self.unseen_ms;
            let is_broken_off = self.left_ms() > i64::from(self.item.run_s) * LEFT_PERMILLE
                && self.active_until_ms + MERGED_GAP_MS >= self.planned_end_ms;
            return self.begun_unseen
                || (seen_ms >= i64::from(self.item.run_s) * least_permille && !is_broken_off);
        }
        // The missing pieces were cut, to within half a piece, so they were scrapped or not counted.
        !self.was_asked
            && self.missing() <= self.scrapped_max().min(self.uncounted.pieces())
            && self.left_ms() + self.uncounted.unseen_ms() <= self.half_piece_ms()
    }

    /// The tolerance within which the planned work counts as done.
    fn half_piece_ms(&self) -> i64 {
        let run_ms = self.item.run_ms();
        (run_ms / (2 * i64::from(self.item.pieces()))).min(run_ms / 10)
    }

    /// Pieces that the machine should have counted by the end, and has not.
    fn missing(&self) -> u32 {
        if self.counts { self.item.pieces().saturating_sub(self.counted) } else { 0 }
    }

    /// If more are missing, they are still to be made.
    fn scrapped_max(&self) -> u32 {
        (self.item.pieces() / 10).max(1)
    }

    /// Whether this share of the planned work may be done, including unobserved time.
    fn has_worked(&self, least_permille: i64) -> bool {
        self.begun_unseen || self.worked_ms >= i64::from(self.item.run_s) * least_permille
    }

    /// What is left of the planned work; below 0 where it took longer.
    pub(super) fn left_ms(&self) -> i64 {
        self.item.run_ms() - self.worked_ms
    }
}
