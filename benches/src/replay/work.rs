//! The real work that remains of a running operation, laid out over its machine's open time as that changes.

use millpool_alliance::window::{STAYS_S, ceil_tick};
use millpool_alliance::{Window, Windows};

/// Unpaid work beyond the first closing time from `planned_end` on. It is used only if it finishes the operation.
#[derive(Clone, Copy, Default)]
pub(super) struct FreeOverrun {
    pub(super) planned_end: i64,
    pub(super) limit_s: i64,
}

#[derive(Clone)]
pub(super) struct Work {
    /// None while the machine is down or has other work.
    open: Option<Windows>,
    overrun: FreeOverrun,
    /// The work that remained at the last change, seconds.
    left_s: i64,
    /// When that work is done; empty while it is stopped.
    stretches: Vec<Window>,
}

impl Work {
    pub(super) fn start(at: i64, work_s: i64, open: &Windows, overrun: FreeOverrun) -> Work {
        let mut work = Work { open: Some(open.clone()), overrun, left_s: work_s, stretches: Vec::new() };
        work.lay_out(at, work_s);
        work
    }

    /// Continues in `open` from `now` on, or stops if that is None. Returns whether this is a change.
    pub(super) fn reconcile(&mut self, now: i64, open: Option<&Windows>) -> bool {
        let is_same = match [self.open.as_ref(), open].map(|open| open.map(|open| open.ending_after(now))) {
            [Some(old), Some(new)] => std::ptr::eq(old, new) || old == new,
            [old, new] => old == new,
        };
        self.open = open.cloned();
        if !is_same {
            self.lay_out(now, self.left_s(now));
        }
        !is_same
    }

    /// Adds work, or removes it if `work_s` is negative.
    pub(super) fn add(&mut self, now: i64, work_s: i64) {
        self.lay_out(now, (self.left_s(now) + work_s).max(0));
    }

    /// The work that remains at `now`, seconds.
    pub(super) fn left_s(&self, now: i64) -> i64 {
        self.left_s - self.stretches.iter().map(|it| (it.end.min(now) - it.start).max(0)).sum::<i64>()
    }

    /// The first working time at which at most `left_s` remains; None while it is stopped.
    pub(super) fn reaches(&self, left_s: i64) -> Option<i64> {
        let mut needed_s = (self.left_s - left_s).max(0);
        for stretch in &self.stretches {
            if needed_s <= stretch.length() {
                return Some(stretch.start + needed_s);
            }
            needed_s -= stretch.length();
        }
        None
    }

    /// The tick at which it is finished; None while it is stopped.
    pub(super) fn end(&self) -> Option<i64> {
        self.stretches.last().map(|last| ceil_tick(last.end))
    }

    /// When it would end if this much were left at `now`; None while it is stopped.
    pub(super) fn end_of(&self, now: i64, left_s: i64) -> Option<i64> {
        Some(self.open.as_ref()?.go_on(now, left_s))
    }

    /// Follows the rule of [`Windows::go_on`], with the free overrun.
    fn lay_out(&mut self, mut at: i64, mut left_s: i64) {
        self.left_s = left_s;
        self.stretches.clear();
        let Some(open) = &self.open else { return };
        let overrun_s = self.overrun.limit_s.max(STAYS_S);
        let planned = open.ending_after(self.overrun.planned_end - 1).first();
        for window in open.ending_after(at - overrun_s) {
            if left_s == 0 {
                break;
            }
            at = at.max(window.start);
            let stays_s = if Some(window) == planned { overrun_s } else { STAYS_S };
            if at + left_s <= window.end + stays_s {
                break;
            }
            if at < window.end {
                self.stretches.push(Window::new(at, window.end));
                left_s -= window.end - at;
                at = window.end;
            }
        }
        self.stretches.push(Window::new(at, at + left_s));
    }
}

#[cfg(test)]
mod tests {
    use super::{FreeOverrun, Window, Windows, Work};

    const HOUR: i64 = 3600;

    /// Two days that start at 08:00. The first ends at this hour.
    fn open_until(hour: i64) -> Windows {
        Windows::union([Window::new(8 * HOUR, hour * HOUR), Window::new(32 * HOUR, 40 * HOUR)])
    }

    #[test]
    fn the_end_follows_overtime_and_breakdowns() {
        let mut work = Work::start(8 * HOUR, 9 * HOUR, &open_until(16), FreeOverrun::default());
        assert!(!work.reconcile(9 * HOUR, Some(&open_until(16))));
        for (now, closes, end) in
            [(10, Some(18), Some(17)), (11, Some(16), Some(33)), (12, None, None), (15, Some(16), Some(36))]
        {
            assert!(work.reconcile(now * HOUR, closes.map(open_until).as_ref()));
            assert_eq!(work.end(), end.map(|hour: i64| hour * HOUR), "at {now}:00");
        }
        assert_eq!(work.reaches(HOUR), Some(35 * HOUR));
    }

    #[test]
    fn a_breakdown_during_the_free_overrun_keeps_the_work_done() {
        let overrun = FreeOverrun { planned_end: 16 * HOUR, limit_s: 2 * HOUR };
        let mut work = Work::start(8 * HOUR, 10 * HOUR, &open_until(16), overrun);
        assert_eq!(work.end(), Some(18 * HOUR));
        work.reconcile(17 * HOUR, None);
        work.reconcile(20 * HOUR, Some(&open_until(16)));
        assert_eq!(work.end(), Some(33 * HOUR));
    }
}
