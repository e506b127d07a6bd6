//! What a draft would change, from the states without and with it.

use super::WEEK_S;
use super::orders::{machine_id, note, sentence, totals};
use super::scope::Scope;
use crate::api::impact;
use crate::planner::own::Preview;
use crate::wire::{Mapped as _, registry::window};
use millpool_alliance::own::{
    Edit, HORIZON_S, OrderView, OwnPlan, OwnStatus, PoolMove, Stage, Stop, Task, matching,
};
use millpool_alliance::{BookingId, Caller, Command, MachineId, Place, State, Status};
use millpool_proto::v1;

const ORDERS_MAX: usize = 500;
const LATE_MAX: usize = 200;
const MOVES_MAX: usize = 200;

/// An order without and with the draft.
type Pair<'a> = (Option<OrderView<'a>>, OrderView<'a>);

pub(super) fn shown(scope: &Scope, planned: &Preview) -> v1::OwnDraft {
    let Preview { draft, before, after } = planned;
    let (old, Some(new)) = (before.own_plan(&scope.member), after.own_plan(&scope.member)) else {
        return v1::OwnDraft::default();
    };
    let orders = scope.orders(Some(&new));
    let earlier = |of: &OrderView<'_>| old.as_ref()?.numbered(of.record.number);
    let pairs: Vec<Pair<'_>> = orders.iter().map(|of| (earlier(of), *of)).collect();
    let count =
        |is_counted: fn(&Pair<'_>) -> bool| pairs.iter().filter(|pair| is_counted(pair)).count() as u32;
    let moved = old.as_ref().map(|old| moved_steps(old, &new, &pairs)).unwrap_or_default();
    let interrupted = moved.iter().filter(|it| {
        it.old.stage == Stage::Running
            && (!it.old.is_assumed || !draft.edit.change.is_import || it.new.pieces_assumed > 0)
    });
    let cut_short = old.iter().flat_map(|old| cut_short(old, &new, &draft.edit));
    let disruption = old.as_ref().map(|old| new.disruption_since(old)).unwrap_or_default();
    let is_shown = |number: &&u32| new.numbered(**number).is_some_and(|of| scope.covers(of.order));
    let changed_lists = disruption.lists.iter().filter_map(|machine| new.station(*machine));
    let changed_lists = changed_lists.filter(|station| scope.covers_machine(after, station.id()));

    let imported = old.as_ref().filter(|_| draft.edit.change.is_import);
    let overruled =
        pairs.iter().filter_map(|(was, now)| Some(new.overruled(imported.and(*was)?, *now))).flatten();
    let kept = new.quantities_kept(&draft.edit.change).into_iter().map(|text| note("QUANTITY_KEPT", text));

    v1::OwnDraft {
        before: Some(totals(old.as_ref(), &scope.orders(old.as_ref()))),
        after: Some(totals(Some(&new), &orders)),
        orders_added: count(|(was, _)| was.is_none()),
        orders_updated: count(is_updated) + draft.edit.change.remove.len() as u32,
        orders_newly_late: count(is_newly_late),
        machines_added: (after.stations().len() - before.stations().len()) as u32,
        machines_changed: changed_machines(scope, planned),
        steps_moved: moved.len() as u32,
        moves: moved.iter().take(MOVES_MAX).map(|it| it.shown(&new)).collect(),
        interrupted: interrupted.copied().chain(cut_short).take(MOVES_MAX).map(|it| it.shown(&new)).collect(),
        lists_changed: changed_lists.map(|station| station.machine.name.clone()).collect(),
        orders_moved: disruption.orders.iter().filter(is_shown).count() as u32,
        overruled: kept.chain(overruled.map(|text| note("OVERRULED", text))).take(MOVES_MAX).collect(),
        doubts: imported
            .filter(|_| !draft.changes_nothing)
            .and_then(|old| old.looks_older(&draft.edit.change))
            .map(|text| note("OLDER_EXPORT", text))
            .into_iter()
            .collect(),
        orders: effects(&new, &pairs),
        pool_moves: pool_moves(scope, planned),
        taken_back: taken_back(scope, planned),
        take_back_would_help: draft.take_back_would_help,
        gap_bp: draft.gap_bp,
        changes_nothing: draft.changes_nothing,
        demand: demand(scope, after, &new),
        ..Default::default()
    }
}

/// The names of the known machines that get another name, other groups or other shifts.
fn changed_machines(scope: &Scope, Preview { before, after, .. }: &Preview) -> Vec<String> {
    let settings = |state: &State, id: &MachineId| {
        let own = state.own_plan(&scope.member);
        let machine = own.and_then(|own| own.book.machines.iter().find(|it| it.id == *id));
        machine.map(|it| (it.groups.clone(), it.shifts.clone())).unwrap_or_default()
    };

    let known = before.stations().iter().filter(|(id, _)| scope.covers_machine(before, id));
    let changed = known.filter(|(id, old)| {
        settings(before, id) != settings(after, id)
            || after.stations().get(*id).is_some_and(|new| new.machine.name != old.machine.name)
    });
    changed.map(|(_, station)| station.machine.name.clone()).collect()
}

pub(super) fn is_updated((was, now): &Pair<'_>) -> bool {
    was.is_some_and(|was| {
        let mut tasks = was.route.iter().zip(now.route);
        (was.order, was.record.closed_at) != (now.order, now.record.closed_at)
            || tasks.any(|(old, new)| {
                !new.is_assumed && (old.stage, old.pieces_done()) != (new.stage, new.pieces_done())
            })
    })
}

fn is_newly_late((was, now): &Pair<'_>) -> bool {
    was.is_some_and(|was| was.status == OwnStatus::OnTime) && now.status < OwnStatus::OnTime
}

fn effects(own: &OwnPlan<'_>, pairs: &[Pair<'_>]) -> Vec<v1::OwnOrderEffect> {
    let outlook = |of: &OrderView<'_>| (of.status, of.outlook.completes_at);
    let mut changed: Vec<_> =
        pairs.iter().filter(|(was, now)| was.as_ref().map(outlook) != Some(outlook(now))).collect();
    changed.sort_by_key(|pair| (!is_newly_late(pair), pair.1.status, pair.1.order.due));
    changed.into_iter().take(ORDERS_MAX).map(|pair| effect(own, pair)).collect()
}

/// How many of some `orders` are late that were on time `before`, and the late ones with those first.
pub(super) fn late_orders(
    before: &State,
    own: &OwnPlan<'_>,
    orders: &[OrderView<'_>],
) -> (u32, Vec<v1::OwnOrderEffect>) {
    let old = before.own_plan(&own.book.member);
    let earlier = |of: &OrderView<'_>| old.as_ref()?.numbered(of.record.number);
    let mut late: Vec<Pair<'_>> =
        orders.iter().filter(|of| of.status < OwnStatus::OnTime).map(|of| (earlier(of), *of)).collect();
    late.sort_by_key(|pair| (!is_newly_late(pair), pair.1.order.due));

    let newly_late = late.iter().filter(|pair| is_newly_late(pair)).count() as u32;
    (newly_late, late.iter().take(LATE_MAX).map(|pair| effect(own, pair)).collect())
}

fn effect(own: &OwnPlan<'_>, (was, now): &Pair<'_>) -> v1::OwnOrderEffect {
    let (cause, typed_cause) = sentence(own.cause(*now));
    v1::OwnOrderEffect {
        reference: now.order.reference.clone(),
        part: now.order.part.clone(),
        due_s: now.order.due,
        status_before: was.map_or(0, |was| was.status.wire()),
        status: now.status.wire(),
        completed_before_s: was.and_then(|was| was.outlook.completes_at).unwrap_or(0),
        completes_at_s: now.outlook.completes_at.unwrap_or(0),
        cause,
        typed_cause,
    }
}

/// A planned run of a step that gets another machine or start.
#[derive(Clone, Copy)]
struct Moved<'a> {
    of: OrderView<'a>,
    k: usize,
    old: &'a Task,
    new: &'a Task,
}

impl Moved<'_> {
    /// A machine keeps its index, so `own` names the old one too.
    fn shown(&self, own: &OwnPlan<'_>) -> v1::OwnMove {
        let new = self.new;
        v1::OwnMove {
            reference: self.of.order.reference.clone(),
            step: self.k as u32,
            step_label: self.of.order.step_label(self.k),
            from_machine_id: machine_id(own, self.old.machine),
            from: self.old.window().as_ref().map(window),
            to_machine_id: machine_id(own, new.machine),
            to: new.window().as_ref().map(window),
        }
    }
}

/// The running steps that an edit ends early, each with the place of its rest.
fn cut_short<'a>(before: &OwnPlan<'a>, after: &OwnPlan<'a>, edit: &Edit) -> Vec<Moved<'a>> {
    let moved = |stop: &Stop| {
        let of = after.numbered(stop.number)?;
        let k = stop.step as usize;
        let (rest, _) = after.runs(of, k).filter(|(run, at)| run.route[*at].is_rest).last()?;
        let old = after.tasks_before(before, of)[k]?;

        Some(Moved { of, k, old, new: &rest.route[0] })
    };
    edit.stops.iter().filter(|stop| stop.rest > 0).filter_map(moved).collect()
}

/// Soonest first.
fn moved_steps<'a>(before: &OwnPlan<'a>, after: &OwnPlan<'a>, pairs: &[Pair<'a>]) -> Vec<Moved<'a>> {
    let mut moved = Vec::new();
    for (was, of) in pairs.iter().filter_map(|(was, of)| Some(((*was)?, *of))) {
        for (k, origin) in matching(&of.order.steps, &was.order.steps).into_iter().enumerate() {
            for (run, at) in origin.into_iter().flat_map(|origin| before.runs(was, origin)) {
                // A sub-lot that is gone has joined the first run, unless it is a rest that is still needed.
                let rest = || {
                    after
                        .runs(of, k)
                        .map(|(it, _)| it)
                        .find(|it| it.route[0].is_rest && run.route[at].is_rest)
                };
                let sub_lot =
                    run.record.sub_lot.and_then(|_| after.numbered(run.record.number).or_else(rest));
                let new = sub_lot.map_or(&of.route[k], |it| &it.route[0]);
                let old = &run.route[at];

                if old.start != 0
                    && new.stage == Stage::Waiting
                    && (old.machine, old.start) != (new.machine, new.start)
                {
                    moved.push(Moved { of, k, old, new });
                }
            }
        }
    }

    moved.sort_by_key(|it| it.new.window().map_or(it.old.start, |to| to.start.min(it.old.start)));
    moved
}

/// What a draft's displaced pool work is expected to cost its member.
pub(super) fn take_back_cost(
    caller: &Caller,
    Preview { draft, before, .. }: &Preview,
) -> Option<v1::DisturbanceCost> {
    draft.edit.taken_back.first()?;
    let after = impact::tried(before, caller.clone(), Command::OwnEdit(draft.edit.clone().into()))?;
    impact::cost(before, after, &draft.edit.member)
}

fn pool_moves(scope: &Scope, Preview { draft, before, after }: &Preview) -> Vec<v1::OwnMove> {
    let Edit { waits, moves, .. } = &draft.edit;
    let is_final = |wait: &&PoolMove| {
        moves.iter().all(|it| (it.booking, it.operation) != (wait.booking, wait.operation))
    };

    let moves = waits.iter().filter(is_final).chain(moves).filter_map(|it| {
        let from = scope.place(before, &it.booking, it.operation)?;
        let to = scope.place(after, &it.booking, it.operation);
        (to != Some(from)).then(|| v1::OwnMove {
            reference: unless_held(before, &it.booking),
            step: it.operation,
            step_label: String::new(),
            from_machine_id: from.machine.to_string(),
            from: Some(time_of(from)),
            to_machine_id: to.map(|to| to.machine.to_string()).unwrap_or_default(),
            to: to.map(time_of),
        })
    });
    moves.collect()
}

fn taken_back(scope: &Scope, Preview { draft, before, .. }: &Preview) -> Vec<v1::DisturbedOperation> {
    let operations = draft.edit.taken_back.iter().filter_map(|it| {
        let place = scope.place(before, &it.booking, it.operation)?;
        Some(v1::DisturbedOperation {
            booking_id: unless_held(before, &it.booking),
            operation: it.operation,
            machine_id: place.machine.to_string(),
            window: Some(time_of(place)),
        })
    });
    operations.collect()
}

fn unless_held(state: &State, id: &BookingId) -> String {
    state
        .bookings()
        .get(id)
        .filter(|lot| lot.status != Status::Held)
        .map(|_| id.to_string())
        .unwrap_or_default()
}

fn time_of(place: &Place) -> v1::Window {
    v1::Window { start_s: place.start, end_s: place.end }
}

fn demand(scope: &Scope, state: &State, own: &OwnPlan<'_>) -> Vec<v1::OwnDemand> {
    let mut work_s = vec![0; own.book.machines.len()];
    for task in own.plan.tasks.iter().filter(|task| task.is_open()) {
        let left_s = if task.stage == Stage::Running { task.left_s } else { task.work_s() };
        task.machine.into_iter().for_each(|m| work_s[m as usize] += left_s);
    }
    let (from, weeks) = (own.plan.rolled_at, HORIZON_S / WEEK_S);
    let machines = (0..).zip(work_s).filter_map(|(m, work_s)| {
        let station = own.station(m).filter(|station| scope.covers_machine(state, station.id()))?;
        let working = own.plan.working[m as usize].windows.between(from, from + weeks * WEEK_S);
        let weekly_s = working.map(|window| window.length()).sum::<i64>() / weeks;
        Some(v1::OwnDemand { machine_name: station.machine.name.clone(), work_s, weekly_s })
    });
    machines.collect()
}
