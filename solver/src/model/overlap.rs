//! Overlap: an operation hands transfer batches to the next one of its job.

use super::Tick;
use super::calendar::Calendar;

/// Transfer batches between two consecutive operations, each of which has one setup and never idles in open time.
///
/// A batch is ready once its share of the first operation's run is done, and arrives after that operation's wait and trip. The
/// second operation starts after the first batch arrives, and late enough to begin no batch before it arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overlap {
    /// The job and operation that hands on the batches.
    pub from: (usize, usize),
    /// Pieces in the lot.
    pub pieces: u32,
    /// Pieces in each batch but the last.
    pub batch: u32,
    /// Ticks of the first operation's duration that are setup. At most the whole duration counts.
    pub lead: Tick,
    /// The same for the second operation.
    pub next_lead: Tick,
}

/// An operation in one mode, after a changeover.
#[derive(Clone, Copy)]
pub(crate) struct Run<'a> {
    pub(crate) calendar: &'a Calendar,
    pub(crate) setup: Tick,
    pub(crate) duration: Tick,
}

impl Overlap {
    /// An overlap of `from` with the next operation, whose durations include no setup.
    pub fn new(from: (usize, usize), pieces: u32, batch: u32) -> Overlap {
        Overlap { from, pieces, batch, lead: 0, next_lead: 0 }
    }

    /// The overlap for durations that begin with these ticks of setup.
    pub fn with_setups(self, lead: Tick, next_lead: Tick) -> Overlap {
        Overlap { lead, next_lead, ..self }
    }

    pub(crate) fn batches(&self) -> u32 {
        self.pieces.div_ceil(self.batch)
    }

    /// Ticks of the first operation's duration until a batch, counted from 0, is ready.
    pub(crate) fn ready_after(&self, batch: u32, duration: Tick) -> Tick {
        self.progress(batch + 1, self.lead, duration, self.pieces - 1)
    }

    /// Ticks of the second operation's duration before it begins a batch.
    pub(crate) fn needed_after(&self, batch: u32, duration: Tick) -> Tick {
        self.progress(batch, self.next_lead, duration, 0)
    }

    fn progress(&self, batches: u32, lead: Tick, duration: Tick, rounding: u32) -> Tick {
        let (lead, pieces) = (lead.min(duration), u128::from(self.pieces));
        let made = (u128::from(batches) * u128::from(self.batch)).min(pieces);
        lead + (((duration - lead) as u128 * made + u128::from(rounding)) / pieces) as Tick
    }

    /// When each batch is ready, if the first operation starts at `start`.
    pub(crate) fn ready_times(self, first: Run<'_>, start: Tick) -> impl Iterator<Item = Tick> {
        let (before, mut window) = (first.calendar.open_until(start), first.calendar.window_from(start));
        (0..self.batches()).map(move |batch| match first.setup + self.ready_after(batch, first.duration) {
            0 => start,
            ticks => first.calendar.open_tick(before + ticks - 1, &mut window) + 1,
        })
    }

    /// The tick from which the second operation may start, given when each batch arrives.
    pub(crate) fn earliest_start(&self, second: Run<'_>, mut arrivals: impl Iterator<Item = Tick>) -> Tick {
        let Run { calendar, setup, duration } = second;
        let first = arrivals.next().unwrap_or(0);
        let (mut open, mut last) = (calendar.open_until(first), first);
        for (batch, arrival) in (1..).zip(arrivals) {
            open = open.max(calendar.open_until(arrival) - setup - self.needed_after(batch, duration));
            last = arrival;
        }
        // An operation without run time must still not end before its last batch arrives.
        if setup + duration > 0 {
            open = open.max(calendar.open_until(last - 1) + 1 - setup - duration);
        }
        calendar.open_tick(open, &mut calendar.window_from(first))
    }
}
