//! Machine calendars: open windows.
//!
//! A calendar stores prefix sums of open time, so binary search finds the end of an occupation however many breaks it spans.

use super::pause::{PER_TICK_MAX, Pause, Pieces};
use super::{TICK_MAX, Tick};
use std::sync::Arc;

/// Sorted, disjoint, non-touching open windows `[open, close)` and the open time before each. Clones share them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Calendar {
    windows: Arc<[(Tick, Tick)]>,
    /// `open_before[i]`: open ticks before window `i`; one entry more than there are windows.
    open_before: Arc<[Tick]>,
    /// For each bucket of `1 << shift` ticks: the first window that closes after its start. This narrows the binary search.
    index: Arc<[u32]>,
    shift: u32,
    teardowns: Arc<[Tick]>,
}

/// Entries of the index for each window.
const INDEX_PER_WINDOW: Tick = 4;

impl Calendar {
    /// Builds a calendar; the error says which window is wrong and why.
    pub fn new(windows: Vec<(Tick, Tick)>) -> Result<Calendar, String> {
        let mut open_before = Vec::with_capacity(windows.len() + 1);
        open_before.push(0);
        let mut total: Tick = 0;
        for (i, &(open, close)) in windows.iter().enumerate() {
            if open < 0 || close > TICK_MAX {
                return Err(format!("window {i} [{open}, {close}) lies outside 0 to {}", TICK_MAX));
            }
            if close <= open {
                return Err(format!("window {i} [{open}, {close}) closes before it opens"));
            }
            if i > 0 && windows[i - 1].1 >= open {
                let (a, b) = windows[i - 1];
                return Err(format!("window {i} [{open}, {close}) overlaps or touches [{a}, {b})"));
            }
            total += close - open;
            open_before.push(total);
        }
        Ok(Calendar::indexed(windows, open_before))
    }

    fn indexed(windows: Vec<(Tick, Tick)>, open_before: Vec<Tick>) -> Calendar {
        let end = windows.last().map_or(0, |w| w.1);
        let wide = end / (INDEX_PER_WINDOW * windows.len().max(1) as Tick);
        let shift = wide.max(1).ilog2();

        let mut first = 0;
        let first_of = |bucket: Tick| {
            while windows.get(first).is_some_and(|window| window.1 <= bucket << shift) {
                first += 1;
            }
            first as u32
        };
        let index = (0..(end >> shift) + 1).map(first_of).collect();

        Calendar {
            windows: windows.into(),
            open_before: open_before.into(),
            index,
            shift,
            teardowns: Arc::default(),
        }
    }

    /// The calendar with ticks at which the machine loses its setup, for example to its owner's work. No occupation pauses
    /// across one. The error names a tick that is out of order or inside a window.
    pub fn with_teardowns(self, teardowns: Vec<Tick>) -> Result<Calendar, String> {
        if let Some(pair) = teardowns.windows(2).find(|pair| pair[0] >= pair[1]) {
            return Err(format!("{} follows {}, expected ascending ticks", pair[1], pair[0]));
        }
        for &tick in &teardowns {
            if let Some((open, close)) = self.windows.get(self.window_from(tick)).filter(|w| w.0 < tick) {
                return Err(format!(
                    "{tick} lies inside the window [{open}, {close}), expected a tick between windows"
                ));
            }
        }
        Ok(Calendar { teardowns: teardowns.into(), ..self })
    }

    /// The ticks at which the machine loses its setup, in order.
    pub fn teardowns(&self) -> &[Tick] {
        &self.teardowns
    }

    /// The first teardown after `start`, by which work that starts then must end; `Tick::MAX` if there is none.
    #[inline]
    pub(crate) fn next_teardown(&self, start: Tick) -> Tick {
        self.teardowns
            .get(self.teardowns.partition_point(|&tick| tick <= start))
            .copied()
            .unwrap_or(Tick::MAX)
    }

    /// A calendar that is open throughout `[0, horizon)`.
    pub fn always(horizon: Tick) -> Calendar {
        Calendar::indexed(vec![(0, horizon)], vec![0, horizon])
    }

    /// The calendar without its time from `end` on.
    pub(crate) fn clipped(&self, end: Tick) -> Calendar {
        let windows = self.windows.iter().take_while(|w| w.0 < end).map(|w| (w.0, w.1.min(end)));
        let clipped = Calendar::new(windows.collect()).expect("clipping keeps windows valid");
        Calendar { teardowns: self.teardowns.clone(), ..clipped }
    }

    /// The open windows, in order.
    pub fn windows(&self) -> &[(Tick, Tick)] {
        &self.windows
    }

    /// Open time over the whole calendar.
    pub(crate) fn open_total(&self) -> Tick {
        *self.open_before.last().unwrap_or(&0)
    }

    /// Open time before `t`.
    pub fn open_until(&self, t: Tick) -> Tick {
        let i = self.window_from(t);
        match self.windows.get(i) {
            Some(&(open, _)) => self.open_before[i] + (t - open).max(0),
            None => self.open_total(),
        }
    }

    /// The open tick that has `number` open ticks before it; a tick past any horizon if there is none. `window` is a cursor
    /// for ascending calls, and must not lie past that tick.
    pub(crate) fn open_tick(&self, number: Tick, window: &mut usize) -> Tick {
        while self.open_before.get(*window + 1).is_some_and(|&before| before <= number) {
            *window += 1;
        }
        self.windows.get(*window).map_or(TICK_MAX, |w| w.0 + number - self.open_before[*window])
    }

    /// Whether it is open at tick `t`.
    #[cfg(test)]
    pub(crate) fn is_open(&self, t: Tick) -> bool {
        self.windows.iter().any(|w| (w.0..w.1).contains(&t))
    }

    /// Index of the first window that closes after `t` (the one that holds `t`, or the next).
    pub(crate) fn window_from(&self, t: Tick) -> usize {
        let bucket = (t.max(0) >> self.shift) as usize;
        let Some(&first) = self.index.get(bucket) else { return self.windows.len() };
        let last = self.index.get(bucket + 1).map_or(self.windows.len(), |&last| last as usize);
        let first = first as usize;
        first + self.windows[first..last].partition_point(|w| w.1 <= t)
    }

    /// The end of an occupation of `work` open ticks from `start`. `None` if the machine is closed then, closes too early
    /// for work that may not pause, or a teardown or the calendar's end comes first. For `pause`, `true` means anywhere and
    /// `false` never.
    pub fn finish(&self, start: Tick, work: Tick, pause: impl Into<Pause>) -> Option<Tick> {
        let i = self.window_from(start);
        let &(open, close) = self.windows.get(i)?;
        if start < open {
            return None;
        }
        if work <= close - start {
            return Some(start + work);
        }
        let end = match pause.into() {
            Pause::Never => None,
            Pause::Anywhere => self.finish_anywhere(i, start, work),
            Pause::Between(pieces) => self.finish_pieces(i, start, work, pieces, Tick::MAX),
        };
        end.filter(|&end| end <= self.next_teardown(start))
    }

    /// The end of work that begins in window `i` and pauses between pieces. The cost is linear in the windows
    /// crossed, so it gives up at the first window that opens at `end_max` or later.
    fn finish_pieces(
        &self,
        i: usize,
        start: Tick,
        work: Tick,
        pieces: Pieces,
        end_max: Tick,
    ) -> Option<Tick> {
        let windows = self.windows[i..].iter().take_while(|w| w.0 < end_max);
        finish_pieces(windows.map(|&(open, close)| (open.max(start), close)), work, pieces)
    }

    /// The end of work that begins in window `i` and pauses anywhere.
    fn finish_anywhere(&self, i: usize, start: Tick, work: Tick) -> Option<Tick> {
        let target = self.open_before[i] + (start - self.windows[i].0) + work;
        let j = self.open_before.partition_point(|&before| before < target);
        // `open_before[j] >= target` for the first time: the work ends in window `j - 1`.
        let window = self.windows.get(j.checked_sub(1)?)?;
        (j < self.open_before.len()).then(|| window.0 + target - self.open_before[j - 1])
    }

    /// The earliest `(start, end)` at or after `not_before` that ends by `end_max`.
    pub fn earliest(
        &self,
        not_before: Tick,
        work: Tick,
        pause: impl Into<Pause>,
        end_max: Tick,
    ) -> Option<(Tick, Tick)> {
        let pause = pause.into();
        if not_before + work > end_max {
            return None;
        }
        for i in self.window_from(not_before)..self.windows.len() {
            let (open, close) = self.windows[i];
            let start = open.max(not_before);
            if start + work > end_max {
                return None;
            }
            if work <= close - start {
                return Some((start, start + work));
            }
            // Work that may pause takes the first possible start, because no later start ends sooner.
            let end = match pause {
                Pause::Never => continue,
                Pause::Anywhere => self.finish_anywhere(i, start, work)?,
                Pause::Between(pieces) => self.finish_pieces(i, start, work, pieces, end_max)?,
            };
            if end <= self.next_teardown(start) {
                return (end <= end_max).then_some((start, end));
            }
        }
        None
    }

    /// The latest `(start, end)` that ends by `end_max`, by bisection: an end grows with its start.
    pub(crate) fn latest(&self, work: Tick, pause: Pause, end_max: Tick) -> Option<(Tick, Tick)> {
        let mut found = self.earliest(0, work, pause, end_max)?;
        let mut beyond = end_max + 1;
        while beyond - found.0 > 1 {
            let middle = found.0 + (beyond - found.0) / 2;
            match self.earliest(middle, work, pause, end_max) {
                Some(later) => found = later,
                None => beyond = middle,
            }
        }
        Some(found)
    }
}

/// The end of work that starts with the first of `windows` and pauses between pieces.
pub(crate) fn finish_pieces(
    windows: impl Iterator<Item = (Tick, Tick)>,
    work: Tick,
    pieces: Pieces,
) -> Option<Tick> {
    // Callers may pass pieces that were never checked: those must not divide by zero or overflow.
    let per_tick = i64::from(pieces.per_tick.clamp(1, PER_TICK_MAX));
    let each = i64::from(pieces.each.max(1));
    let mut head = i64::try_from(pieces.head(work).max(0)).ok()?;
    let mut left = i64::from(pieces.count);
    for (from, close) in windows {
        let room = (close - from) * per_tick;
        if head > room {
            head -= room;
            continue;
        }
        let fitting = (room - head) / each;
        if left <= fitting {
            return Some(from + (head + left * each + per_tick - 1) / per_tick);
        }
        (head, left) = (0, left - fitting);
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::Random;

    fn walk(windows: &[(Tick, Tick)], start: Tick, work: Tick, splittable: bool) -> Option<Tick> {
        let mut i = windows.iter().position(|w| w.0 <= start && start < w.1)?;
        let (mut t, mut left) = (start, work);
        loop {
            if left <= windows[i].1 - t {
                return Some(t + left);
            }
            if !splittable || i + 1 == windows.len() {
                return None;
            }
            left -= windows[i].1 - t;
            i += 1;
            t = windows[i].0;
        }
    }

    #[test]
    fn finish_agrees_with_walking_tick_by_tick() {
        let windows = vec![(3, 10), (12, 13), (20, 31), (40, 55)];
        let calendar = Calendar::new(windows.clone()).unwrap();
        for splittable in [false, true] {
            for start in 0..60 {
                for work in 1..40 {
                    let want = walk(&windows, start, work, splittable);
                    assert_eq!(calendar.finish(start, work, splittable), want, "{start} {work} {splittable}");
                    let earliest =
                        (start..60).find_map(|s| walk(&windows, s, work, splittable).map(|e| (s, e)));
                    assert_eq!(calendar.earliest(start, work, splittable, 1000), earliest);
                    // Here `start` is the latest end.
                    let ends = |s: Tick| walk(&windows, s, work, splittable).filter(|&e| e <= start);
                    let latest = (0..60).rev().find_map(|s| ends(s).map(|e| (s, e)));
                    assert_eq!(
                        calendar.latest(work, splittable.into(), start),
                        latest,
                        "{start} {work} {splittable}"
                    );
                }
            }
        }
    }

    /// The rule for pieces, unit by unit.
    fn walk_pieces(calendar: &Calendar, start: Tick, work: Tick, pieces: Pieces) -> Option<Tick> {
        let (per_tick, each) = (Tick::from(pieces.per_tick), Tick::from(pieces.each));
        let head = work * per_tick - Tick::from(pieces.slack) - Tick::from(pieces.count) * each;
        let mut at = start * per_tick;
        for length in (0..head).map(|_| 1).chain((0..pieces.count).map(|_| each)) {
            let fits = |from: &Tick| (*from..from + length).all(|unit| calendar.is_open(unit / per_tick));
            at = (at..60 * per_tick).find(fits)? + length;
        }
        calendar.is_open(start).then_some((at + per_tick - 1) / per_tick)
    }

    #[test]
    fn pieces_agree_with_walking_unit_by_unit() {
        let calendar = Calendar::new(vec![(3, 10), (12, 13), (20, 31), (33, 35), (40, 55)]).unwrap();
        let mut later = 0;
        for seed in 0..300 {
            let r = &mut Random::new(seed);
            let work = 1 + r.below(25) as Tick;
            let pieces = crate::internals::random_pieces(r, work);
            let pause = Pause::Between(pieces);
            let ends: Vec<_> = (0..60).map(|start| walk_pieces(&calendar, start, work, pieces)).collect();
            let spans = || (0..60).filter_map(|start: Tick| Some((start, ends[start as usize]?)));
            assert!(spans().map(|span| span.1).is_sorted(), "seed {seed}");
            for t in 0..60 {
                let (end, anywhere) = (ends[t as usize], calendar.finish(t, work, true));
                assert_eq!(calendar.finish(t, work, pause), end, "seed {seed}, start {t}");
                assert!(end.is_none_or(|end| anywhere.is_some_and(|anywhere| anywhere <= end)));
                later += usize::from(end > anywhere);
                let end_max = t + r.below(60) as Tick;
                let earliest = spans().find(|span| span.0 >= t && span.1 <= end_max);
                assert_eq!(calendar.earliest(t, work, pause, end_max), earliest, "seed {seed}, from {t}");
                let latest = spans().rfind(|span| span.1 <= t);
                assert_eq!(calendar.latest(work, pause, t), latest, "seed {seed}, by {t}");
            }
        }
        assert!(later > 1000, "{later}");
    }

    #[test]
    fn a_piece_waits_for_a_window_that_holds_it() {
        // Three pieces of 150 s in 8 minutes, 30 s of them slack. The windows hold one, none and two.
        let pause = Pause::Between(Pieces { count: 3, each: 150, per_tick: 60, slack: 30 });
        let calendar = Calendar::new(vec![(0, 4), (10, 12), (20, 30)]).unwrap();
        assert_eq!(calendar.finish(0, 8, true), Some(22));
        assert_eq!(calendar.finish(0, 8, pause), Some(25));
        assert_eq!(calendar.finish(20, 8, pause), Some(28));
        assert_eq!(calendar.finish(23, 8, pause), None);
    }

    #[test]
    fn work_pauses_over_a_break_but_not_over_a_teardown() {
        let open = Calendar::new(vec![(0, 4), (10, 14), (20, 24)]).unwrap();
        for tick in [4, 7, 10] {
            let calendar = open.clone().with_teardowns(vec![tick]).unwrap();
            assert_eq!([4, 5].map(|work| calendar.finish(0, work, true)), [Some(4), None]);
            assert_eq!(calendar.earliest(0, 5, true, 99), Some((10, 21)));
            assert_eq!(calendar.earliest(0, 9, true, 99), None);
            assert_eq!(calendar.latest(3, Pause::Anywhere, 12), Some((1, 4)));
        }
        assert!(open.clone().with_teardowns(vec![11]).unwrap_err().contains("inside the window [10, 14)"));
        assert!(open.with_teardowns(vec![7, 5]).unwrap_err().contains("ascending"));
    }

    #[test]
    fn open_time_is_counted_once() {
        let calendar = Calendar::new(vec![(3, 10), (12, 13)]).unwrap();
        let open = |t: Tick| (0..t).filter(|x| (3..10).contains(x) || *x == 12).count() as Tick;
        for t in 0..20 {
            assert_eq!(calendar.open_until(t), open(t));
        }
    }

    #[test]
    fn crooked_windows_are_refused() {
        for windows in [vec![(5, 5)], vec![(5, 4)], vec![(0, 5), (5, 9)], vec![(0, 5), (3, 9)], vec![(-1, 5)]]
        {
            assert!(Calendar::new(windows).is_err());
        }
    }
}
