//! A plant's planning board.

use super::orders::{eligible, outside, pin, totals};
use super::scope::Scope;
use super::{RESPONSE_BYTES_MAX, WEEK_S, purchase, respond};
use crate::api::Core;
use crate::api::plant::check_visible;
use crate::api::shop_floor::order_for_plant;
use crate::wire::{Mapped as _, registry::window};
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::own::{Held, OrderView, OwnChange, OwnPlan, OwnStatus, PlantSettings, Stage};
use millpool_alliance::refusal::within;
use millpool_alliance::window::LATEST;
use millpool_alliance::{Caller, PlantId, Refusal, State, Status as BookingStatus, Window, Windows};
use millpool_proto::v1;
use prost::Message as _;
use tonic::Status;

const PERIOD_MAX_S: i64 = 31 * 86_400;
const BARS_MAX: usize = 5000;
const OUTSIDE_MAX: usize = 1000;
/// Later bars go without their orders' notes, so that long notes do not shorten the board.
const NOTES_BYTES_MAX: usize = 512 << 10;
const PINS_MAX: usize = 100;

enum Work<'a> {
    Own(&'a Held),
    Pool(&'a Occupation),
}

pub(in crate::api) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetPlanningBoardRequest,
) -> Result<v1::GetPlanningBoardResponse, Status> {
    respond(&core, caller, request.consistency, move |state, caller, header| {
        let plant = PlantId::parse(&request.plant_id)?;
        check_visible(state, caller, "plant_id", &plant)?;
        let period = read_period(request.window, state.now())?;
        let scope = Scope { plant: Some(plant.clone()), ..Scope::of(caller, state.viewer()) };
        let state = &with_plant(state, &scope, &plant)?;
        let own = state.own_plan(&scope.member).ok_or_else(|| Refusal::unknown("plant_id", &plant))?;
        let (orders, (period, machines)) =
            (scope.orders(Some(&own)), rows(state, caller, &own, &plant, period));
        let steps = orders.iter().flat_map(|of| (0..of.route.len()).map(move |k| (*of, k)));
        let broken = steps.filter(|(of, k)| of.route[*k].pin_is_broken());
        Ok(v1::GetPlanningBoardResponse {
            header,
            plant: Some(v1::OwnPlant {
                plant_id: request.plant_id,
                reports_progress: !own.book.assumes_progress(&plant),
            }),
            machines,
            totals: Some(totals(Some(&own), &orders)),
            outside_steps: outside_steps(&own, &orders, period),
            stand_ins: stand_ins(state, &scope, &own, &plant),
            now_s: state.now(),
            window: Some(window(&period)),
            uses_default_shifts: state.calendar(&plant).shifts.is_empty(),
            can_buy: state.viewer().cover(None) && purchase::buyer_of(state, &scope.member).is_ok(),
            broken_pins: broken.filter_map(|(of, k)| pin(&own, of, k)).take(PINS_MAX).collect(),
            resources: own
                .book
                .tools
                .iter()
                .filter(|tool| tool.plant == plant)
                .map(|tool| tool.wire())
                .collect(),
            overtime: overtime(state, &scope, &own, &plant),
        })
    })
    .await
}

fn outside_steps(own: &OwnPlan<'_>, orders: &[OrderView<'_>], period: Window) -> Vec<v1::OwnOutsideView> {
    let open = orders.iter().filter(|of| of.status != OwnStatus::Done);
    let mut all: Vec<_> =
        open.flat_map(|of| (0..of.route.len()).filter_map(|k| outside(own, *of, k))).collect();

    all.retain(|it| {
        it.is_overdue || it.window.is_some_and(|time| time.start_s < period.end && period.start < time.end_s)
    });
    all.sort_by_key(|it| (!it.is_overdue, it.expected_at_s));
    all.truncate(OUTSIDE_MAX);
    all
}

fn stand_ins(state: &State, scope: &Scope, own: &OwnPlan<'_>, plant: &PlantId) -> Vec<v1::OwnStandIn> {
    let mut all = Vec::new();
    for stand_in in own.book.machines.iter().filter(|machine| scope.covers_machine(state, &machine.id)) {
        all.extend(stand_in.replaces.iter().map(|machine| v1::OwnStandIn {
            plant_id: plant.to_string(),
            machine: machine.clone(),
            stand_in: stand_in.id.to_string(),
            remove: false,
        }));
    }
    all
}

fn next_place(own: &OwnPlan<'_>, of: OrderView<'_>, k: usize) -> Option<String> {
    let vendor = of.order.steps[k].outside_step_left();
    if !vendor.is_empty() {
        return Some(vendor.to_owned());
    }

    let next = of.route.get(k + 1)?;
    match next.stage {
        Stage::Bought => Some(of.record.purchase?.booking.to_string()),
        _ => Some(own.station(next.machine?)?.machine.name.clone()),
    }
}

fn overtime(state: &State, scope: &Scope, own: &OwnPlan<'_>, plant: &PlantId) -> Vec<v1::OwnOvertime> {
    let mut all = Vec::new();
    for machine in own.book.machines.iter().filter(|machine| scope.covers_machine(state, &machine.id)) {
        all.extend(machine.extra_time.ending_after(state.now()).iter().map(|time| v1::OwnOvertime {
            plant_id: plant.to_string(),
            machine: machine.id.to_string(),
            window: Some(window(time)),
            remove: false,
        }));
    }

    all.sort_by_key(|it| it.window.map(|time| time.start_s));
    all
}

fn read_period(asked: Option<v1::Window>, now: i64) -> Result<Window, Refusal> {
    let Some(v1::Window { start_s, end_s }) = asked else { return Ok(Window::new(now, now + WEEK_S)) };
    within("window.start_s", start_s, 0, LATEST)?;
    within("window.end_s", end_s, start_s + 1, start_s + PERIOD_MAX_S)?;
    Ok(Window::new(start_s, end_s))
}

/// The state as if the plant planned own work already, so that its first board shows its working time.
fn with_plant(state: &State, scope: &Scope, plant: &PlantId) -> Result<State, Refusal> {
    if state.own_plan(&scope.member).is_some_and(|own| own.book.site(plant).is_some()) {
        return Ok(state.clone());
    }
    let plants = vec![PlantSettings { plant: plant.clone(), reports_progress: false }];
    state.with_own_edit(&state.own_edit(&scope.member, OwnChange { plants, ..OwnChange::default() })?)
}

/// The part of `period` whose bars fit a response, and the plant's machines in it.
fn rows(
    state: &State,
    caller: &Caller,
    own: &OwnPlan<'_>,
    plant: &PlantId,
    mut period: Window,
) -> (Window, Vec<v1::BoardMachine>) {
    let machines = (0..own.book.machines.len()).filter_map(|m| Some((m, own.station(m as u32)?)));
    let machines: Vec<_> = machines.filter(|(_, station)| station.machine.plant == *plant).collect();
    let mut work = Vec::new();
    for (row, (_, station)) in machines.iter().enumerate() {
        let line = state.own_line(station).into_iter().flat_map(|line| line.iter());
        work.extend(line.map(|held| (held.planned, row, Work::Own(held))));
        work.extend(station.line.iter().map(|o| (o.window(), row, Work::Pool(o))));
    }
    work.retain(|(time, ..)| time.length() > 0 && time.overlaps(&period));
    work.sort_by_key(|(time, ..)| *time);
    let (mut bars, mut bytes) = (vec![Vec::new(); machines.len()], 0);
    let mut notes_bytes = 0;
    for (count, (time, row, work)) in work.into_iter().enumerate() {
        if (count >= BARS_MAX || bytes > RESPONSE_BYTES_MAX) && time.start > period.start {
            period.end = time.start;
            break;
        }
        let mut bar = match work {
            Work::Own(held) => own_bar(state, own, held),
            Work::Pool(occupation) => pool_bar(state, caller, occupation).unwrap_or_default(),
        };

        notes_bytes += bar.note.len();
        if notes_bytes > NOTES_BYTES_MAX {
            bar.note.clear();
        }
        bytes += bar.encoded_len();
        bars[row].push(v1::BoardBar { window: Some(window(&time)), ..bar });
    }
    let rows = machines.into_iter().zip(bars).map(|((m, station), bars)| row(own, m, station, period, bars));
    (period, rows.collect())
}

fn row(
    own: &OwnPlan<'_>,
    m: usize,
    station: &Station,
    period: Window,
    mut bars: Vec<v1::BoardBar>,
) -> v1::BoardMachine {
    let (machine, settings) = (&station.machine, &own.book.machines[m]);
    let during =
        |windows: &Windows| windows.between(period.start, period.end).map(|it| window(&it)).collect();
    bars.retain(|bar| bar.window.is_some_and(|time| time.start_s < period.end));
    v1::BoardMachine {
        machine: Some(v1::OwnMachine {
            id: machine.id.to_string(),
            plant_id: machine.plant.to_string(),
            name: machine.name.clone(),
            groups: settings.groups.wire(),
            shifts: settings.shifts.wire(),
        }),
        class_name: if machine.has_only_a_name() { "" } else { machine.class.name() }.to_owned(),
        working: during(&own.plan.working[m].windows),
        lent: during(&station.open),
        bars,
        down: station.down.is_some(),
        former_names: settings.names.iter().filter(|name| **name != machine.name).cloned().collect(),
        outage: station.down.as_ref().map(|down| v1::Window { start_s: down.since, end_s: down.until }),
    }
}

fn own_bar(state: &State, own: &OwnPlan<'_>, held: &Held) -> v1::BoardBar {
    let (lot, at) = own.step_of(held.task);
    let task = &lot.route[at];
    let (of, k) = own.whole_step(lot, at);
    let run = own
        .runs(of, k)
        .position(|(run, _)| run.index == lot.index)
        .filter(|_| of.route[k].pieces_elsewhere > 0);
    let station = task.machine.and_then(|m| own.station(m));
    let is_paused =
        task.stage == Stage::Running && station.is_some_and(|station| state.runs_pool_job(station));

    v1::BoardBar {
        id: of.record.id().to_string(),
        step: k as u32,
        is_own: true,
        reference: of.order.reference.clone(),
        part: of.order.part.clone(),
        step_name: of.order.steps[k].name.clone(),
        running: task.stage == Stage::Running && !is_paused,
        paused: is_paused,
        late: of.status < OwnStatus::OnTime,
        pinned: pin(own, of, k).is_some(),
        pin_is_broken: task.pin_is_broken(),
        eligible_machine_ids: eligible(own, of, k),
        run: run.map_or(0, |index| index as u32 + 1),
        pieces: task.pieces,
        keeps_setup: task.set_up_since.is_some(),
        needs: of.order.steps[k].needs.wire(),
        whole_cycles: of.order.steps[k].whole_cycles,
        step_label: of.order.step_label(k),
        due_s: of.order.due,
        is_assumed: task.is_assumed,
        note: of.order.note.clone(),
        quantity: of.order.quantity,
        next_place: next_place(own, of, k).unwrap_or_default(),
        pieces_made: pieces_made(own, lot, at),
        pieces_uncounted: task.pieces_assumed,
        material: of.order.material.clone(),
        window: None,
    }
}

/// The pieces of a run that are reported or assumed as made, of those that its step has received.
fn pieces_made(own: &OwnPlan<'_>, lot: OrderView<'_>, at: usize) -> u32 {
    let task = &lot.route[at];
    if task.stage != Stage::Running {
        return 0;
    }

    let (of, k) = own.whole_step(lot, at);
    own.pieces_by_now(lot, at).min(own.pieces(of)[k].done).saturating_sub(task.pieces_before)
}

/// None for a hold or a changeover, of which the plant sees only the time.
fn pool_bar(state: &State, caller: &Caller, occupation: &Occupation) -> Option<v1::BoardBar> {
    let (id, step) = occupation.operation()?;
    let lot = state.bookings().get(&id).filter(|lot| lot.status != BookingStatus::Held)?;
    let order = order_for_plant(state, caller, id, &lot.order);
    Some(v1::BoardBar {
        id: id.to_string(),
        step,
        reference: order.reference,
        part: order.details.unwrap_or_default().part,
        running: occupation.phase == Phase::Running,
        paused: occupation.phase == Phase::Paused,
        due_s: lot.promise.by,
        quantity: order.quantity,
        late: state.is_in_doubt(lot, state.now()),
        ..Default::default()
    })
}
