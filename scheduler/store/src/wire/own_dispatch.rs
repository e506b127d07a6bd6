//! A plant's dispatch list with its own orders.

use super::agent::dispatch_list;
use super::narrow;
use super::registry::power;
use millpool_alliance::line::Station;
use millpool_alliance::own::{Held, OwnPlan, Stage};
use millpool_alliance::{PlantId, State};
use millpool_proto::v1;
use std::collections::BTreeSet;

/// Most own items for each machine. The planning board shows the rest.
const ITEMS_PER_MACHINE: usize = 50;
/// Most own items of a plant, so that the list fits a message.
const ITEMS_MAX: usize = 2500;

/// [`dispatch_list`] with the plant's next own steps, and with what can start now. Only its member and its agent may read this.
pub fn combined_dispatch_list(state: &State, plant: &PlantId) -> v1::DispatchList {
    let mut list = dispatch_list(state, plant);
    let own = state.plants().get(plant).and_then(|plant| state.own_plan(&plant.member));
    let stations: Vec<_> =
        state.stations().values().filter(|station| station.machine.plant == *plant).collect();

    let mut startable = BTreeSet::new();
    for station in &stations {
        if let Some((own, line)) = own.as_ref().zip(state.own_line(station)) {
            let next = line.iter().take(ITEMS_PER_MACHINE.min(ITEMS_MAX / stations.len()));
            list.items.extend(next.map(|held| item(state, own, station, held)));
        }
        startable
            .extend(state.startable(station, own.as_ref()).into_iter().map(|(id, k)| (id.to_string(), k)));
    }

    for item in &mut list.items {
        item.can_start_now = startable.contains(&(item.booking_id.clone(), item.operation));
    }
    list.items.sort_by(|a, b| (&a.machine_id, a.start_s).cmp(&(&b.machine_id, b.start_s)));
    list
}

fn item(state: &State, own: &OwnPlan<'_>, station: &Station, held: &Held) -> v1::DispatchItem {
    let (of, k) = own.step_of(held.task);
    let (task, step) = (&of.route[k], &of.order.steps[k]);
    let (whole, position) = own.whole_step(of, k);
    let is_paused = task.stage == Stage::Running && state.runs_pool_job(station);

    v1::DispatchItem {
        machine_id: station.id().to_string(),
        booking_id: of.record.id().to_string(),
        operation: k as u32,
        start_s: task.start,
        end_s: task.end,
        setup_s: narrow(task.first_setup_s()),
        run_s: narrow(task.run_s),
        quantity: whole.order.quantity,
        pieces: task.pieces,
        material: of.order.material.clone(),
        frozen: task.start <= state.now() + state.policy().freeze_s || task.pinned_start != 0,
        running: task.stage == Stage::Running && !is_paused,
        paused: is_paused,
        pieces_made: task.pieces_made,
        splittable: true,
        power: Some(power(&station.machine.power)).filter(|power| *power != v1::PowerModel::default()),
        waits_for_part: own.earlier_runs(of, k).last().is_some_and(|(run, at)| {
            !task.has_pieces && run.route[at].stage == Stage::Waiting && run.route[at].end <= state.now()
        }),
        wait_s: step.wait_s,
        outside_step: step.outside_step.clone(),
        own: Some(v1::OwnItem {
            reference: of.order.reference.clone(),
            part: of.order.part.clone(),
            step_name: step.name.clone(),
            step_label: whole.order.step_label(position),
            pieces_uncounted: task.pieces_assumed,
            is_assumed: own.book.assumes_progress(&of.order.plant),
        }),
        ..v1::DispatchItem::default()
    }
}
