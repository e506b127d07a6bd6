//! A quick first bound: the Lagrangian relaxation of machine capacity, without changeovers.
//!
//! Open time is cut into blocks, each with a price per tick. Every job takes its cheapest schedule at those prices, and the
//! prices follow the overload by subgradient steps. They are also where the decomposition's multipliers start.

use super::prices::Prices;
use super::semiring::PER_FEN;
use crate::format::DAY;
use crate::model::{Calendar, Fen, Instance, Job, Mode, Op, Tick, Window, windows};
use crate::search::{Guide, Likelihood};

/// Long windows are cut into blocks of about this many average operations.
const BLOCK_OPS: f64 = 4.0;
/// The first and the last step length.
const STEPS: (f64, f64) = (0.3, 0.02);
/// Most blocks of a machine, apart from one for each window.
const BLOCKS_MAX: Tick = 2000;
/// Limit on a job's cost, so that sums in sixteenths of a fen cannot overflow. Capping a cost only lowers the bound.
const COST_MAX: Fen = 1 << 40;
/// Most schedules of each job that are kept for the guide.
const SAMPLES: usize = 24;

#[derive(Clone, Copy)]
struct Block {
    from: Tick,
    until: Tick,
    /// Where its window closes.
    close: Tick,
    /// Sixteenths of a fen per tick.
    price: i64,
    used: Tick,
}

/// A partial schedule of a job.
#[derive(Clone, Copy, Default)]
struct Label {
    start: Tick,
    end: Tick,
    cost: i64,
    mode: usize,
    plant: usize,
    /// The block that it pays for.
    block: usize,
    parent: usize,
}

/// What does not depend on the prices, for one operation.
struct Limits {
    /// By mode.
    windows: Vec<Option<Window>>,
    /// The least time and cost of the later operations.
    rest: (Tick, i64),
}

/// The capacity relaxation, between passes.
pub struct Capacity<'a> {
    instance: &'a Instance,
    /// By machine.
    blocks: Vec<Vec<Block>>,
    /// By job and operation.
    limits: Vec<Vec<Limits>>,
    /// By job: its cost at the last prices.
    costs: Vec<i64>,
    /// A typical price.
    scale: f64,
    /// By job: mode and start of each operation in the latest passes; empty where it was rejected.
    samples: Vec<[Vec<(u32, u32)>; SAMPLES]>,
    passes: usize,
    labels: Vec<Label>,
    arrivals: Vec<Label>,
}

fn scaled(fen: Fen) -> i64 {
    fen.min(COST_MAX) * PER_FEN
}

impl<'a> Capacity<'a> {
    /// Given a plan that costs `incumbent`. `None` on `stop`.
    pub fn new(instance: &'a Instance, incumbent: Fen, stop: &dyn Fn() -> bool) -> Option<Capacity<'a>> {
        let least = |op: &Op, of: fn(&Mode) -> i64| op.modes.iter().map(of).min().unwrap_or(0);
        let ops = || instance.jobs.iter().flat_map(|job| &job.ops);
        let work = ops().map(|op| least(op, |mode| mode.duration) as f64).sum::<f64>().max(1.0);
        let length = (BLOCK_OPS * work / ops().count().max(1) as f64) as Tick;
        let blocks = instance.shop.machines.iter().map(|machine| {
            let length = length.max(machine.calendar.open_total() / BLOCKS_MAX) + 1;
            let split = move |&(open, close): &(Tick, Tick)| {
                let count = ((close - open) / length).max(1);
                let at = move |i| open + (close - open) * i / count;
                (0..count).map(move |i| Block { from: at(i), until: at(i + 1), close, price: 0, used: 0 })
            };
            machine.calendar.windows().iter().flat_map(split).collect()
        });
        let limits = |job: &Job| {
            let last = instance.latest_end(job);
            let mut all: Vec<Limits> = windows(&instance.shop, job, last)
                .into_iter()
                .map(|windows| Limits { windows, rest: (0, 0) })
                .collect();
            for (k, op) in job.ops.iter().enumerate().skip(1).rev() {
                let (time, cost) = all[k].rest;
                all[k - 1].rest = (
                    time + job.wait_before(k) + least(op, |mode| mode.duration),
                    cost + scaled(least(op, |mode| mode.cost)),
                );
            }
            (!stop()).then_some(all)
        };
        Some(Capacity {
            instance,
            blocks: blocks.collect(),
            limits: instance.jobs.iter().map(limits).collect::<Option<_>>()?,
            costs: vec![0; instance.jobs.len()],
            scale: scaled((incumbent - super::trivial(instance)).max(1)) as f64 / work,
            samples: vec![Default::default(); instance.jobs.len()],
            passes: 0,
            labels: Vec::new(),
            arrivals: Vec::new(),
        })
    }

    /// Returns the bound at the current prices, and moves them by less as `progress` goes from 0 to 1. `None` on `stop`.
    pub fn pass(&mut self, progress: f64, stop: &dyn Fn() -> bool) -> Option<Fen> {
        let mut value: i128 = 0;
        for (j, job) in self.instance.jobs.iter().enumerate() {
            (j % 16 != 0 || !stop()).then_some(())?;
            let out = scaled(job.relaxed_rejection_cost().unwrap_or(COST_MAX));
            // A limit just above the last cost prunes most labels.
            let guess = (self.costs[j] + self.costs[j] / 8).min(out);
            let mut best =
                self.cheapest(j, guess).or_else(|| (guess < out).then(|| self.cheapest(j, out))?);
            // With a promised job that fits nowhere there is no plan, and any bound is valid.
            self.costs[j] = best.map_or(job.relaxed_rejection_cost().map_or(0, scaled), |label| label.cost);
            value += i128::from(self.costs[j]);
            let sample = &mut self.samples[j][self.passes % SAMPLES];
            sample.clear();
            for op in job.ops.iter().rev() {
                let Some(label) = best else { break };
                self.blocks[op.modes[label.mode].machine][label.block].used += op.modes[label.mode].duration;
                sample.insert(0, (label.mode as u32, label.start as u32));
                best = Some(self.labels[label.parent]);
            }
        }
        self.passes += 1;
        let step = STEPS.0 * (STEPS.1 / STEPS.0).powf(progress.min(1.0));
        for block in self.blocks.iter_mut().flatten() {
            let ticks = block.until - block.from;
            value -= i128::from(block.price) * i128::from(ticks);
            let overload = (std::mem::take(&mut block.used) as f64 / ticks as f64 - 1.0).min(4.0);
            let change = step * overload * (self.scale + block.price as f64) / 2.0;
            block.price =
                (block.price + change.round() as i64).clamp(0, scaled(COST_MAX) / self.instance.horizon);
        }
        Some(
            (value / i128::from(PER_FEN)).clamp(0, (Fen::MAX / 2).into()) as Fen
                + super::makespan_floor(self.instance),
        )
    }

    /// The last label of the job's cheapest schedule, if that costs less than `limit`.
    fn cheapest(&mut self, j: usize, mut limit: i64) -> Option<Label> {
        let (job, shop) = (&self.instance.jobs[j], &self.instance.shop);
        self.labels.clear();
        self.labels.push(Label {
            end: job.release,
            plant: job.origin.unwrap_or(usize::MAX),
            ..Label::default()
        });
        let (mut layer, mut best) = (0..1, None);
        for (k, (op, Limits { windows, rest })) in job.ops.iter().zip(&self.limits[j]).enumerate() {
            for (i, mode) in op.modes.iter().enumerate() {
                let Some(window) = windows[i] else { continue };
                let (machine, blocks) = (&shop.machines[mode.machine], &self.blocks[mode.machine]);
                let at_least = |end: Tick, cost: i64| cost + rest.1 + scaled(job.tardiness(end + rest.0));
                self.arrivals.clear();
                for parent in layer.clone() {
                    let from = &self.labels[parent];
                    let trip = |table: &[Vec<i64>]| table.get(from.plant).map_or(0, |row| row[machine.plant]);
                    let start = window.start.max(from.end + job.wait_before(k) + trip(&shop.transport));
                    let cost = from.cost + scaled(mode.cost + trip(&shop.transport_cost));
                    if at_least(start + mode.duration, cost) < limit {
                        self.arrivals.push(Label {
                            start,
                            cost,
                            mode: i,
                            plant: machine.plant,
                            parent,
                            ..*from
                        });
                    }
                }
                self.arrivals.sort_unstable_by_key(|label| (label.start, label.cost));
                self.arrivals.dedup_by(|later, earlier| later.cost >= earlier.cost);
                // Labels come in order of time, so only one that is cheaper than all before it is kept.
                let mut cheapest = i64::MAX;
                for (a, arrival) in self.arrivals.iter().enumerate() {
                    let until = self.arrivals.get(a + 1).map_or(Tick::MAX, |next| next.start);
                    // Work that pauses keeps its start, so a later arrival may end sooner than the last label.
                    cheapest = if op.splittable { i64::MAX } else { cheapest };
                    for (start, end, block) in placements(blocks, &machine.calendar, op, mode, arrival.start)
                    {
                        let is_allowed =
                            end <= window.latest_end && op.fixed.is_none_or(|fixed| start <= fixed.start);
                        if !is_allowed
                            || start >= until
                            || arrival.cost >= cheapest
                            || at_least(end, arrival.cost) >= limit
                        {
                            break;
                        }
                        let cost = arrival.cost + blocks[block].price * mode.duration;
                        if cost < cheapest && at_least(end, cost) < limit {
                            cheapest = cost;
                            let label = Label { start, end, cost, block, ..*arrival };
                            if k + 1 < job.ops.len() {
                                self.labels.push(label);
                            } else {
                                limit = at_least(end, cost);
                                best = Some(Label { cost: limit, ..label });
                            }
                        }
                    }
                }
            }
            layer = layer.end..self.labels.len();
        }
        best
    }

    /// The price of a machine's time just before a tick, in fen per tick.
    pub(super) fn price(&self, machine: usize, end: Tick) -> f64 {
        let blocks = &self.blocks[machine];
        blocks
            .get(blocks.partition_point(|block| block.until < end))
            .map_or(0.0, |block| block.price as f64 / PER_FEN as f64)
    }

    /// The prices by class and day.
    pub(crate) fn prices(&self) -> Prices {
        let day = (DAY / self.instance.tick_seconds).max(1);
        let blocks =
            self.blocks.iter().enumerate().flat_map(|(m, blocks)| blocks.iter().map(move |block| (m, block)));
        let by_day = blocks.flat_map(|(m, block)| {
            (block.from / day..=(block.until - 1) / day).map(move |d| {
                let (from, until) = (block.from.max(d * day), block.until.min((d + 1) * day));
                (m, from, (until - from) as f64, block.price as f64 / PER_FEN as f64)
            })
        });
        Prices::new(self.instance, by_day)
    }

    /// Where and when the latest passes ran each operation.
    pub(crate) fn guide(&self, unit: f64) -> Guide {
        let probability = 1.0 / self.passes.clamp(1, SAMPLES) as f64;
        Guide::new(self.instance, unit, |j, k, out| {
            let chosen = self.samples[j].iter().filter_map(|sample| sample.get(k));
            out.extend(chosen.map(|&(mode, start)| Likelihood {
                mode: mode as usize,
                start: start.into(),
                probability,
            }));
        })
    }
}

/// For each block, the earliest start and end from `from` on at which the work reaches into it. Work that spans several blocks
/// is charged as if it were all in the cheapest, which never overcharges it.
fn placements<'b>(
    blocks: &'b [Block],
    calendar: &'b Calendar,
    op: &'b Op,
    mode: &'b Mode,
    from: Tick,
) -> impl Iterator<Item = (Tick, Tick, usize)> + 'b {
    let first = blocks.partition_point(|block| block.until <= from);
    let earliest_end = op.splittable.then(|| calendar.earliest(from, mode.duration, true, Tick::MAX));
    let mut open = from;
    (first..blocks.len()).filter_map(move |b| {
        let block = &blocks[b];
        if let Some(span) = earliest_end {
            let (start, end) = span?;
            return Some((start, end.max(block.from), b));
        }
        if b == 0 || blocks[b - 1].until < block.from {
            open = from.max(block.from);
        }
        let start = open.max(block.from - mode.duration);
        (start + mode.duration <= block.close).then_some((start, start + mode.duration, b))
    })
}
