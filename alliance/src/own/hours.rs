//! One machine's working time and pool work, and where a step fits between them.
//!
//! An *offset* is the working time before an instant, so work is added to offsets.

use crate::base::window::{Window, Windows};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

/// How many windows a search steps through before it bisects.
const NEARBY: usize = 6;

pub(super) struct Hours {
    working: Windows,
    totals: OnceLock<Vec<i64>>,
    /// Pool work, including its pauses.
    pool: Windows,
    /// The window that the last search found. No result depends on it.
    last_found: AtomicUsize,
}

impl Hours {
    pub(super) fn new(working: &Windows, pool: Windows) -> Hours {
        Hours { totals: OnceLock::new(), working: working.clone(), pool, last_found: AtomicUsize::new(0) }
    }

    /// The same pool work in other working time.
    pub(super) fn during(&self, working: &Windows) -> Hours {
        Hours::new(working, self.pool.clone())
    }

    /// The offset at the end of each window. Many readers of a plan need none.
    fn totals(&self) -> &[i64] {
        let add = |total: &mut i64, window: &Window| {
            *total += window.length();
            Some(*total)
        };
        self.totals.get_or_init(|| self.working.iter().scan(0, add).collect())
    }

    /// The `partition_point` of a list by window. A pass follows each machine's queue, so it is
    /// mostly near the last one.
    fn search<T>(&self, by_window: &[T], is_before: impl Fn(&T) -> bool) -> usize {
        let mut k = self.last_found.load(Ordering::Relaxed);
        let mut steps = 0;

        while steps < NEARBY {
            if k < by_window.len() && is_before(&by_window[k]) {
                k += 1;
            } else if k > 0 && !is_before(&by_window[k - 1]) {
                k -= 1;
            } else {
                break;
            }
            steps += 1;
        }
        if steps == NEARBY {
            k = by_window.partition_point(is_before);
        }

        self.last_found.store(k, Ordering::Relaxed);
        k
    }

    pub(super) fn offset(&self, at: i64) -> i64 {
        let k = self.search(&self.working.0, |window| window.end <= at);
        match self.working.0.get(k) {
            Some(window) => self.totals()[k] - (window.end - at.max(window.start)),
            None => self.totals().last().copied().unwrap_or(0),
        }
    }

    /// When work that begins at an offset starts; None beyond the horizon.
    pub(super) fn start_at(&self, offset: i64) -> Option<i64> {
        self.instant(offset, |total| *total <= offset)
    }

    /// When work that reaches an offset ends; None beyond the horizon.
    pub(super) fn end_at(&self, offset: i64) -> Option<i64> {
        self.instant(offset, |total| *total < offset)
    }

    /// A negative offset gives a time before the first window.
    fn instant(&self, offset: i64, is_before: impl Fn(&i64) -> bool) -> Option<i64> {
        let totals = self.totals();
        let k = self.search(totals, is_before);
        Some(self.working.0.get(k)?.end - (totals[k] - offset))
    }

    /// The place of work that starts as soon as the machine works from `at` on, whatever pool work is there.
    pub(super) fn span(&self, at: i64, work_s: i64) -> Option<Window> {
        let offset = self.offset(at);
        Some(Window::new(self.start_at(offset)?, self.end_at(offset + work_s)?))
    }

    /// The working time in a period that pool work leaves free.
    pub(super) fn free_s(&self, from: i64, until: i64) -> i64 {
        let pool = self.pool.between(from, until).map(|pool| self.offset(pool.end) - self.offset(pool.start));
        (self.offset(until) - self.offset(from) - pool.sum::<i64>()).max(0)
    }

    /// The first pool work that overlaps a place.
    pub(super) fn obstacle(&self, place: Window) -> Option<Window> {
        self.pool.ending_after(place.start).first().copied().filter(|pool| pool.start < place.end)
    }

    /// The last free place that ends by `by`, and starts after `after`.
    pub(super) fn last_fit(&self, after: i64, mut by: i64, work_s: i64) -> Option<Window> {
        loop {
            let offset = self.offset(by);
            let start = self.start_at(offset - work_s).filter(|start| *start > after)?;
            let place = Window::new(start, self.end_at(offset)?);
            match self.obstacle(place) {
                Some(pool) => by = pool.start,
                None => return Some(place),
            }
        }
    }

    /// Follows work that pauses for the pool work before `until`, and repeats its setup after each pause. Returns when it last
    /// resumes, and the work that is left then. A gap shorter than the setup stays unused, so less pool work never delays it.
    fn resume(&self, mut at: i64, mut left_s: i64, setup_s: i64, until: i64) -> (i64, i64) {
        for pool in self.pool.ending_after(at).iter().take_while(|pool| pool.start <= until) {
            let room_s = (self.offset(pool.start) - self.offset(at)).max(0);
            if left_s <= room_s {
                break;
            }
            (at, left_s) = (pool.end, left_s - (room_s - setup_s).max(0));
        }
        (at, left_s)
    }

    /// The end of such work. The machine counts as always working beyond the horizon.
    pub(super) fn end_with_pauses(&self, at: i64, left_s: i64, setup_s: i64) -> i64 {
        let (at, left_s) = self.resume(at, left_s, setup_s, i64::MAX);
        let offset = self.offset(at) + left_s;
        let horizon = self.working.0.last().map_or(at, |last| last.end.max(at));
        self.end_at(offset).unwrap_or_else(|| horizon + offset - self.offset(horizon))
    }

    /// What is left of such work at `now`. The next setup is counted just before its pause, so time alone never moves the end.
    pub(super) fn left_at(&self, at: i64, left_s: i64, setup_s: i64, now: i64) -> i64 {
        let (at, left_s) = self.resume(at, left_s, setup_s, now);
        let room_s = self.pool.ending_after(at).first().map(|pool| self.offset(pool.start) - self.offset(at));
        let most_s = room_s.filter(|room_s| *room_s < left_s).map_or(left_s, |room_s| room_s - setup_s);
        (left_s - (self.offset(now) - self.offset(at)).min(most_s).max(0)).max(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::encoding::checksum;

    #[test]
    fn a_search_from_the_last_window_agrees_with_bisection() {
        for count in [0, 1, 2, 7, 60] {
            let working = Windows::union((0..count).map(|k| Window::new(k * 600, k * 600 + 240)));
            let hours = Hours::new(&working, Windows::default());
            let mut at = 0;

            for seed in 0..2000_u64 {
                let random = (checksum(&(seed, 1_u64)) >> 33) as i64;
                let stride = if seed % 5 == 0 { 600 } else { 90 };
                at = (at + (random % stride - stride / 2) * 60).clamp(-600, count * 600 + 600);

                let is_before = |window: &Window| window.end <= at;
                assert_eq!(hours.search(&working.0, is_before), working.0.partition_point(is_before));
            }
        }
    }
}
