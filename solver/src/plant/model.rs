//! What the LP knows of a problem: its trees, its rows, and the alternatives of each operation.

use super::capacity::{Capacity, Lane, Pace};
use super::forest::{Node, Tree, forest};
use super::grid::Grid;
use super::groups::Groups;
use super::setups::{SetupTimes, Setups};
use crate::bound::Chains;
use crate::list::Setting;
use crate::model::{During, Pause, Step, Tick};

/// An operation on one group of machines.
#[derive(Clone)]
pub(super) struct Alternative {
    pub(super) lane: usize,
    pub(super) earliest: Tick,
    pub(super) setup: Tick,
    /// Changeover and processing.
    pub(super) work: Tick,
    pub(super) pause: Pause,
    pub(super) cost: f64,
    /// The work until its first batch is ready, if it hands on batches.
    pub(super) until_first_batch: Option<Tick>,
    /// The work that it can do before the last batch arrives, if it receives batches.
    pub(super) before_last_batch: Tick,
    /// The first row of each resource that only its changeover holds. All of the changeover counts in the
    /// bucket of its start, which is an estimate, so a model for a bound has none.
    pub(super) setter_rows: Vec<usize>,
}

pub(crate) struct Model<'a> {
    pub(super) setting: &'a Setting<'a>,
    pub(super) chains: &'a Chains<'a>,
    pub(super) capacity: Capacity<'a>,
    pub(super) trees: Vec<Tree>,
    /// By operation.
    pub(super) alternatives: Vec<Vec<Alternative>>,
    pub(super) setups: Setups,
}

impl<'a> Model<'a> {
    /// The model with about `buckets` buckets. `plan` has the steps of a known plan.
    pub(crate) fn new(
        setting: &'a Setting<'a>,
        chains: &'a Chains<'a>,
        groups: &'a Groups,
        plan: &[Step],
        buckets: usize,
        setups: Setups,
    ) -> Model<'a> {
        let shop = &setting.instance.shop;
        let capacity = Capacity::new(shop, groups, Grid::new(shop, plan, buckets));
        let mut model =
            Model { setting, chains, capacity, trees: forest(setting), alternatives: Vec::new(), setups };

        let times = SetupTimes::new(setting, plan, setups);
        for (o, op) in setting.ops.iter().enumerate() {
            let alternatives = groups.of_op(op).map(|group| model.alternative(o, group, &times)).collect();
            model.alternatives.push(alternatives);
        }
        model
    }

    /// Where the group's machines differ, the alternative takes the most favourable value.
    fn alternative(&mut self, o: usize, group: usize, times: &SetupTimes<'_>) -> Alternative {
        let Setting { instance, dag, ops, .. } = self.setting;
        let shop = &instance.shop;
        let op = ops[o];
        let groups = self.capacity.groups;
        let modes = op.modes.iter().filter(|mode| groups.of_machine[mode.machine] == group);
        let mode = modes.clone().min_by_key(|mode| mode.earliest).expect("the group can run the operation");
        let pieces = mode.pieces.filter(|_| modes.clone().all(|other| other.pieces == mode.pieces));

        let assumed = modes.clone().map(|mode| times.assumed(mode.machine, op.family));
        let setup = match self.setups {
            Setups::Least => assumed.min().unwrap_or(0),
            Setups::Usual => assumed.sum::<Tick>() / groups.all[group].machines.len() as Tick,
        };
        let longest_setup = modes.map(|mode| shop.longest_setup(mode.machine, op.family)).max().unwrap_or(0);
        let setters = shop.held_during(op.needs, During::Setup).filter(|_| self.setups == Setups::Usual);

        let work = setup + mode.duration;
        let received = dag.vertices[o].overlap;
        let handed_on = dag.vertices.get(o + 1).and_then(|next| next.overlap);
        Alternative {
            lane: self.capacity.lane(group, if work > 0 { op.needs } else { 0 }, Pace::Regular),
            earliest: mode.earliest.max(instance.jobs[dag.vertices[o].job].release),
            setup,
            work,
            pause: Pause::new(op.splittable, pieces),
            cost: mode.cost as f64,
            until_first_batch: handed_on.map(|overlap| setup + overlap.ready_after(0, mode.duration)),
            before_last_batch: received.map_or(0, |overlap| {
                longest_setup + overlap.needed_after(overlap.batches() - 1, mode.duration)
            }),
            setter_rows: setters.map(|resource| self.capacity.resource_row(resource)).collect(),
        }
    }

    pub(super) fn lane(&self, alternative: &Alternative) -> &Lane {
        &self.capacity.lanes[alternative.lane]
    }

    /// The index of an operation's alternative on one of its machines.
    pub(super) fn alternative_on(&self, o: usize, machine: usize) -> usize {
        let group = self.capacity.groups.of_machine[machine];
        self.alternatives[o]
            .iter()
            .position(|alternative| self.lane(alternative).group == group)
            .expect("each mode has an alternative")
    }

    /// The cost of lateness if a node ends at `end`.
    #[inline]
    pub(super) fn lateness(&self, node: &Node, end: Tick) -> f64 {
        if node.ends_job { self.setting.instance.jobs[node.job].tardiness(end) as f64 } else { 0.0 }
    }
}
