//! What plants' planners do with a new own job, and the leader's repairs of own plans.

use super::scenario::Scenario;
use crate::args::OwnWork;
use crate::direct::{apply, apply_as};
use millpool_alliance::own::{MachineSettings, OwnChange, PlantSettings};
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::{Command, MemberId, Move, PlantId, Refusal, State};
use millpool_scheduler_planner::list::Control;
use millpool_scheduler_planner::own::{self, Effort, OwnRequest, REPAIR_EVERY_S};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// The effort of the leader's automatic repairs, which drafts get too.
const EFFORT: Effort = Effort::Iterations(200);

/// What a change did to pool work.
#[derive(Default)]
pub(super) struct Effect {
    pub(super) moves: Vec<Move>,
    /// Lots that lost a place, or became late.
    pub(super) disturbed: usize,
}

/// Enters one plant's new jobs. Blocks displace any pool work in their way, and orders only what would make them late.
pub(super) fn enter(scenario: &Scenario, state: &mut State, jobs: Range<usize>) -> Result<Effect, Refusal> {
    let (first, before, mut moves) = (&scenario.own_jobs[jobs.start], state.clone(), Vec::new());
    let commands: Vec<_> = if scenario.own_work == OwnWork::Blocks {
        let blocks = scenario.own_jobs[jobs].iter().flat_map(|job| &job.steps).map(|step| Blocking {
            machines: [step.machine.clone()].into(),
            windows: vec![step.block],
            reason: String::new(),
            unblock: false,
            accept_disturbance: true,
        });
        blocks.map(|block| Command::Planning(Box::new(Planning::Block(block)))).collect()
    } else {
        let orders = jobs.map(|index| Arc::new(scenario.own_jobs[index].order(index))).collect();
        let is_new = state.own_plans().get(&first.member).is_none();
        let change = OwnChange {
            orders,
            ..if is_new { settings(scenario, &first.plant) } else { OwnChange::default() }
        };
        let request = OwnRequest { member: first.member.clone(), change, take_back: true, replans: true };
        let edit = own::plan(state, &request, EFFORT, &Control::default())?.edit;
        moves = edit.pool_moves();
        edit.into_parts().into_iter().map(|part| Command::OwnEdit(part.into())).collect()
    };
    let mut disturbed = 0;
    for command in commands {
        let lots = apply_as(state, &first.member, before.now(), command)?.changes.bookings;
        let is_worse =
            |id| before.bookings().get(id).is_some_and(|was| was.completes_at() != lots[id].completes_at());
        disturbed += lots.iter().filter(|(id, lot)| lot.at_risk() && is_worse(*id)).count();
    }
    Ok(Effect { moves, disturbed })
}

/// The plant reports its progress, and works exactly the shifts that it lends.
fn settings(scenario: &Scenario, plant: &PlantId) -> OwnChange {
    let stations = scenario.empty.stations().values().filter(|station| station.machine.plant == *plant);
    let machines = stations.map(|station| MachineSettings {
        id: Some(station.id().clone()),
        plant: plant.clone(),
        name: String::new(),
        groups: Default::default(),
        shifts: scenario.shifts[station.id()].shifts.clone(),
    });
    let plants = vec![PlantSettings { plant: plant.clone(), reports_progress: true }];
    OwnChange { plants, machines: machines.collect(), ..OwnChange::default() }
}

/// By member: the disturbance that was last repaired, and when.
#[derive(Default)]
pub(super) struct Repairs(BTreeMap<MemberId, (u64, i64)>);

impl Repairs {
    /// When the leader would next repair a plan, and whose.
    pub(super) fn next(&self, state: &State) -> Option<(i64, MemberId)> {
        let due = state.own_plans().values().filter_map(|plan| {
            let (revision, at) = self.0.get(&plan.member).copied().unwrap_or_default();
            (plan.disturbed_revision > revision).then(|| (at + REPAIR_EVERY_S, plan.member.clone()))
        });
        due.min()
    }

    /// Repairs a member's plan, and returns the pool work that has moved.
    pub(super) fn run(
        &mut self,
        state: &mut State,
        member: &MemberId,
        at: i64,
    ) -> Result<Vec<Move>, Refusal> {
        self.0.insert(member.clone(), (state.revision(), at));
        let Some(edit) = own::repair(&state.as_of(at), member, EFFORT) else { return Ok(Vec::new()) };
        let moves = edit.pool_moves();
        apply(state, at, Command::OwnEdit(edit.into()))?;
        Ok(moves)
    }
}
