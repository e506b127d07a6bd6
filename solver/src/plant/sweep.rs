//! The kernel of pricing: an operation slides through time on one lane, and leaves a label wherever it gets
//! cheaper. Its price is linear between the positions at which its start or its end enters another bucket.

use super::capacity::{ENDLESS, Lane};
use super::model::Alternative;
use crate::model::{Pause, TICK_MAX, Tick};

/// Costs that differ by less than this are equal.
pub(super) const TOLERANCE: f64 = 1e-6;

/// A schedule of an operation and all that it waits for.
#[derive(Clone, Copy)]
pub(super) struct Label {
    pub(super) start: Tick,
    pub(super) end: Tick,
    /// When its first batch is ready.
    pub(super) first_batch: Tick,
    pub(super) cost: f64,
    /// `None` if its job is bought.
    pub(super) alternative: Option<u32>,
}

/// From this position on, what an operation waits for is cheaper by `amount`.
#[derive(Clone, Copy)]
pub(super) struct Saving {
    pub(super) position: Tick,
    pub(super) amount: f64,
}

/// The cost of what an operation waits for, by the operation's position.
#[derive(Default)]
pub(super) struct Inputs {
    /// The first possible position.
    pub(super) from: Tick,
    /// The cost without any of the savings, and with all of them.
    pub(super) dearest: f64,
    pub(super) cheapest: f64,
    /// In the order of their positions.
    pub(super) savings: Vec<Saving>,
}

pub(super) struct Sweep<'a> {
    pub(super) lane: &'a Lane,
    pub(super) alternative: &'a Alternative,
    pub(super) alternative_index: u32,
    pub(super) prices: &'a [f64],
    pub(super) latest_end: Tick,
    /// Labels that cost this much are of no use.
    pub(super) cutoff: f64,
    /// For a bound: a label stands for up to this many starts, with their first end and their least cost.
    pub(super) stride: Option<Tick>,
}

impl Sweep<'_> {
    /// Appends labels with rising ends and falling costs.
    pub(super) fn run(&self, inputs: &Inputs, labels: &mut Vec<Label>) {
        let calendar = &self.lane.calendar;
        let last = calendar.open_until(self.latest_end) - self.alternative.work;
        let floor = inputs.cheapest + self.alternative.cost;
        let mut slide = Slide::new(self, inputs.from);
        let mut savings = inputs.savings.as_slice();
        let mut base = inputs.dearest + self.alternative.cost;
        let mut to_beat = self.cutoff;
        let mut window = 0;

        while slide.position <= last && to_beat > floor {
            while let [saving, later @ ..] = savings
                && saving.position <= slide.position
            {
                base -= saving.amount;
                savings = later;
            }

            let mut next = slide.turn.min(savings.first().map_or(ENDLESS, |saving| saving.position));
            let mut cost = base + slide.price + slide.setter_price;
            if let Some(stride) = self.stride
                && slide.slope < 0.0
                && cost + slide.change_before(next) < to_beat
            {
                next = next.min(slide.position + stride);
                cost += slide.change_before(next);
            }

            if cost < to_beat {
                let wanted = calendar.open_tick(slide.position, &mut window);
                let Some((start, end)) = self.times(slide.position, wanted, window) else { return };
                if start == wanted {
                    let first_batch = self
                        .alternative
                        .until_first_batch
                        .map_or(end, |work| self.finish(slide.position, start, work, window));
                    labels.push(Label {
                        start,
                        end,
                        first_batch,
                        cost,
                        alternative: Some(self.alternative_index),
                    });
                    to_beat = cost - TOLERANCE;
                } else {
                    next = calendar.open_until(start);
                }
            }

            if next > last {
                return;
            }
            slide.advance(self, next);
        }
    }

    /// The first start and end from the tick `wanted` on, which has this position and lies in this window.
    #[inline]
    fn times(&self, position: Tick, wanted: Tick, window: usize) -> Option<(Tick, Tick)> {
        let Alternative { work, pause, .. } = *self.alternative;
        let calendar = &self.lane.calendar;
        let end = self.finish(position, wanted, work, window);
        if end == wanted + work || pause == Pause::Anywhere && end <= calendar.next_teardown(wanted) {
            return Some((wanted, end));
        }
        calendar.earliest(wanted, work, pause, TICK_MAX)
    }

    /// The end of work that may pause anywhere.
    #[inline]
    fn finish(&self, position: Tick, start: Tick, work: Tick, mut window: usize) -> Tick {
        if work == 0 { start } else { self.lane.calendar.open_tick(position + work - 1, &mut window) + 1 }
    }
}

/// The price of the operation's work at a position.
#[derive(Default)]
struct Slide {
    position: Tick,
    price: f64,
    setter_price: f64,
    /// What the price changes with each tick, until the position `turn`.
    slope: f64,
    turn: Tick,
    start_bucket: usize,
    end_bucket: usize,
}

impl Slide {
    fn new(sweep: &Sweep<'_>, position: Tick) -> Slide {
        let Sweep { lane, alternative, prices, .. } = sweep;
        let parts = lane.spread(position, alternative.work);
        let price = parts.map(|(bucket, ticks)| ticks as f64 * lane.price(prices, bucket)).sum();
        let bucket = lane.bucket_at(position);

        let mut slide =
            Slide { position, price, start_bucket: bucket, end_bucket: bucket, ..Slide::default() };
        slide.enter_buckets(sweep);
        slide
    }

    /// The change in price up to the last position before `next`, which is at most `turn`.
    fn change_before(&self, next: Tick) -> f64 {
        self.slope * (next - 1 - self.position) as f64
    }

    #[inline]
    fn advance(&mut self, sweep: &Sweep<'_>, to: Tick) {
        while self.position < to {
            let next = to.min(self.turn);
            self.price += self.slope * (next - self.position) as f64;
            self.position = next;
            if next == self.turn {
                self.enter_buckets(sweep);
            }
        }
    }

    #[inline(always)]
    fn enter_buckets(&mut self, &Sweep { lane, alternative, prices, .. }: &Sweep<'_>) {
        while lane.ends[self.start_bucket] <= self.position {
            self.start_bucket += 1;
        }
        while lane.ends[self.end_bucket] <= self.position + alternative.work {
            self.end_bucket += 1;
        }

        self.turn = lane.ends[self.start_bucket].min(lane.ends[self.end_bucket] - alternative.work);
        self.slope = lane.price(prices, self.end_bucket) - lane.price(prices, self.start_bucket);
        self.setter_price = alternative
            .setter_rows
            .iter()
            .map(|row| alternative.setup as f64 * prices[row + self.start_bucket])
            .sum();
    }
}
