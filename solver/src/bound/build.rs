//! Builds the network of an instance, with the shortest cells that a size budget allows.

use std::collections::BTreeSet;

use super::changeovers::{Changeovers, Groups, members};
use super::network::{Edge, Lane, MachineGraph, Network, Slot, order_by};
use crate::model::{Calendar, Instance, Job, Mode, Op, Tick, Window, tails, windows};

/// Limit on slots, of about 100 bytes each.
const SLOTS_MAX: usize = 12_000_000;
/// Cell lengths that divide the usual shift and changeover times. Longer ones double the last.
const CELLS: [Tick; 6] = [1, 3, 5, 10, 15, 30];
/// Cells up to this length resolve changeovers well enough to give them lanes of their own.
const SPLIT_CELL_MAX: Tick = 5;
/// With fewer cells in an average operation, the network proves no more than the capacity relaxation.
const CELLS_PER_OP_MIN: f64 = 4.0;

/// `None` if the instance is too large, or on `stop`.
pub(super) fn network(instance: &Instance, cell: Tick, stop: &dyn Fn() -> bool) -> Option<Network> {
    u32::try_from(instance.horizon).ok()?;
    let grids = instance.shop.machines.iter().map(|m| Grid::new(&m.calendar, cell)).collect();
    let network = Network { cell, graphs: empty_graphs(instance, cell), ..Network::default() };
    let mut builder = Builder { instance, network, grids };
    for job in &instance.jobs {
        (!stop()).then(|| builder.add_job(job))??;
    }
    for graph in &mut builder.network.graphs {
        (!stop()).then_some(())?;
        let groups = graph.changeovers.groups;
        let order = order_by(&graph.edges, |e| {
            2 * (usize::from(e.from) * groups + usize::from(e.group)) + usize::from(e.follows >> e.group & 1)
        });
        graph.edges = order.into_iter().map(|i| graph.edges[i as usize]).collect();
        graph.by_end = order_by(&graph.edges, |edge| edge.to.into());
    }
    Some(builder.network)
}

/// The shortest cell that gives about `slots` slots at most. `None` if that is too long to be useful, or on `stop`.
pub(crate) fn cell_length(instance: &Instance, slots: usize, stop: &dyn Fn() -> bool) -> Option<Tick> {
    let (mut ticks, mut longest, mut work, mut modes) = (0.0, 0, 0.0, 0.0);
    for job in &instance.jobs {
        (!stop()).then_some(())?;
        let last = instance.latest_end(job);
        for (op, spans) in job.ops.iter().zip(windows(&instance.shop, job, last)) {
            for (mode, span) in op.modes.iter().zip(spans) {
                let Some(Window { start: first, latest_end: last, .. }) = span else { continue };
                let calendar = &instance.shop.machines[mode.machine].calendar;
                (work, modes) = (work + mode.duration as f64, modes + 1.0);
                longest = longest.max(calendar.open_until(last));
                let windows = calendar.windows()[calendar.window_from(first)..].iter();
                let whole = if op.splittable { 0 } else { mode.duration };
                let starts = |w: &(Tick, Tick)| (w.1.min(last) - w.0.max(first) - whole).max(0) as f64;
                ticks += windows.take_while(|w| w.0 < last && op.fixed.is_none()).map(starts).sum::<f64>();
            }
        }
    }
    let fits = |&cell: &Tick| {
        let lanes = if cell <= SPLIT_CELL_MAX { 1.5 } else { 1.0 };
        lanes * ticks / cell as f64 <= slots.min(SLOTS_MAX / 2) as f64
            && longest / cell < Tick::from(u16::MAX / 2)
    };
    let doubled = (1..32).map(|k| CELLS[CELLS.len() - 1] << k);
    CELLS
        .into_iter()
        .chain(doubled)
        .find(fits)
        .filter(|&cell| cell == 1 || cell as f64 * CELLS_PER_OP_MIN <= work / modes)
}

fn empty_graphs(instance: &Instance, cell: Tick) -> Vec<MachineGraph> {
    let mut families = vec![(BTreeSet::new(), BTreeSet::new()); instance.shop.machines.len()];
    for job in &instance.jobs {
        for op in &job.ops {
            for mode in &op.modes {
                let (used, hidden) = &mut families[mode.machine];
                used.insert(op.family);
                if mode.duration < cell {
                    hidden.insert(op.family);
                }
            }
        }
    }
    let graph = |(m, (used, hidden))| MachineGraph {
        changeovers: Changeovers::new(&instance.shop, m, &used, &hidden),
        ops: 0,
        edges: Vec::new(),
        by_end: Vec::new(),
    };
    families.into_iter().enumerate().map(graph).collect()
}

/// A machine's open time in cells. Each window starts a new cell.
struct Grid<'a> {
    calendar: &'a Calendar,
    cell: Tick,
    first_cells: Vec<Tick>,
}

impl Grid<'_> {
    fn new(calendar: &Calendar, cell: Tick) -> Grid<'_> {
        let first = |next: &mut Tick, w: &(Tick, Tick)| {
            Some(std::mem::replace(next, *next + (w.1 - w.0 + cell - 1) / cell))
        };
        Grid { calendar, cell, first_cells: calendar.windows().iter().scan(0, first).collect() }
    }

    fn cell_of(&self, window: usize, tick: Tick) -> Option<u16> {
        (self.first_cells[window] + (tick - self.calendar.windows()[window].0) / self.cell).try_into().ok()
    }
}

struct Builder<'a> {
    instance: &'a Instance,
    network: Network,
    grids: Vec<Grid<'a>>,
}

impl Builder<'_> {
    fn add_job(&mut self, job: &Job) -> Option<()> {
        let shop = &self.instance.shop;
        let last = self.instance.latest_end(job);
        let (windows, tails) = (windows(shop, job, last), job.budget.map(|_| tails(shop, job, last)));
        let first_op = self.network.ops.len();
        for (k, op) in job.ops.iter().enumerate() {
            let first_lane = self.network.lanes.len();
            for (i, mode) in op.modes.iter().enumerate() {
                let Some(window) = windows[k][i] else { continue };
                let changeovers = &self.network.graphs[mode.machine].changeovers;
                let group = changeovers.group(Some(op.family));
                let (all, free) = (changeovers.within(Tick::MAX, group), changeovers.within(0, group));
                // With a lane of its own for starts after a changeover, the job sees that the part must be there earlier.
                let is_split =
                    self.network.cell <= SPLIT_CELL_MAX && k > 0 && mode.duration >= self.network.cell;
                for follows in if is_split { [free, all & !free] } else { [all, 0] } {
                    let first_slot = self.network.slots.len();
                    self.add_slots(op, mode, window, follows)?;
                    let slots = first_slot..self.network.slots.len();
                    self.network.lanes.extend((!slots.is_empty()).then(|| Lane {
                        mode: i,
                        plant: shop.machines[mode.machine].plant,
                        cost: mode.cost,
                        charge_until: window.charge,
                        charge_from: tails.as_ref().map_or(0, |tails| tails[k][i].charge),
                        slots,
                    }));
                }
                self.network.graphs[mode.machine].ops += 1;
            }
            self.network.ops.push(first_lane..self.network.lanes.len());
        }
        self.network.jobs.push(first_op..self.network.ops.len());
        Some(())
    }

    /// Adds the slots in which the operation follows one of these groups. `None` past a size limit.
    fn add_slots(&mut self, op: &Op, mode: &Mode, span: Window, follows: Groups) -> Option<()> {
        let grid @ &Grid { calendar, cell, .. } = &self.grids[mode.machine];
        let (graph, slots) = (&mut self.network.graphs[mode.machine], &mut self.network.slots);
        let changeovers = &graph.changeovers;
        let group = changeovers.group(Some(op.family));
        let Some(setup) = members(follows).map(|f| changeovers.own_ticks(f, group)).min() else {
            return Some(());
        };
        let has_edge = mode.duration >= cell;
        let setup = if has_edge { setup } else { 0 };
        for (w, &(open, close)) in
            calendar.windows().iter().enumerate().skip(calendar.window_from(span.start))
        {
            let from = open.max(span.start);
            if from > span.latest_end {
                break;
            }
            let earlier = calendar.open_until(from) - calendar.open_until(span.start);
            // Open time that the changeover has if the work starts at `tick`.
            let lead = |tick: Tick| tick - from + if op.splittable { earlier } else { 0 };
            let last = close - if op.splittable { 1 } else { mode.duration.max(1) };
            let mut start = from + (setup - lead(from)).max(0);
            while start <= last {
                // After a teardown, a later window may still hold it.
                let Some(end) = calendar.finish(start, mode.duration, op.pause(mode)) else { break };
                let is_possible = op.fixed.is_none() || earlier + start - from <= changeovers.longest;
                if !is_possible || end > span.latest_end {
                    return Some(());
                }
                let latest = (start - (start - open) % cell + cell - 1).min(last);
                if has_edge {
                    let fits_any = lead(latest) >= changeovers.longest;
                    graph.edges.push(Edge {
                        slot: slots.len() as u32,
                        op: graph.ops,
                        from: grid.cell_of(w, start)?,
                        to: grid
                            .cell_of(if end <= close { w } else { calendar.window_from(end - 1) }, end)?,
                        group: group as u8,
                        follows: if fits_any {
                            follows
                        } else {
                            follows & changeovers.within(lead(latest), group)
                        },
                    });
                }
                let ready_by = op.fixed.map_or(latest - setup, |fixed| fixed.start);
                slots.push(Slot { ready_by: ready_by as u32, end: end as u32 });
                (slots.len() <= SLOTS_MAX).then_some(())?;
                start = latest + 1;
            }
        }
        Some(())
    }
}
