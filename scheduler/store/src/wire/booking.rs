//! Terms, bookings, prices and refusals' obstacles.

use super::convert::{optional, or_default, present, span, tolerant};
use super::stored_order::lot_order;
use super::{Mapped, narrow, unknown_enum};
use millpool_alliance::agreement::{Line, by_kind};
use millpool_alliance::disturbance::DisturbanceCause;
use millpool_alliance::lots::Whole;
use millpool_alliance::order::{Objective, Terms};
use millpool_alliance::overtime::Payer;
use millpool_alliance::pause::Pause;
use millpool_alliance::price::{Carbon, Price};
use millpool_alliance::supplies::PricedSupplies;
use millpool_alliance::{
    Booking, Disturbance, DisturbanceKind, MachineId, Obstacle, Place, Progress, Promise, Refusal, State,
    Status, Step,
};
use millpool_messages::Message;
use millpool_proto::{state::v1 as pb, v1};

pub use super::order::{drawing, order, read_client_order, read_order};
pub use millpool_proto::own_line;

structs! {
    Terms => v1::Terms { objective, promised_by: promised_by_s as optional, price_max_fen as optional }
    Price => v1::Price { processing_fen, setup_fen, transport_fen; total_fen = Price::total_fen, overtime_fen, supplies, one_off_fen }
    Carbon => v1::Carbon { machine_g, transport_g, energy_wh, grid_factors; total_g = Carbon::total_g, is_estimated }
    Promise => v1::Promise { by: by_s, price as present("promise.price"), carbon as present("promise.carbon") }
    Disturbance => v1::Disturbance {
        kind, at: at_s, machine: machine_id as unchecked, operation, reason,
        typed_reason & cause: typed_reason as with_cause; cause,
    }
    Place => pb::Place { start & end: window as span("place.window"), machine: machine_id, changeover_s }
    Step => pb::Step {
        progress: state & started_at_s & finished_at_s & pieces_good & measured_s & energy_wh & energy_measured
            as progress,
        place, pieces_scrapped, left: left_plant_ids, listed_at: listed_at_s, unlisted, pauses,
    }
    Pause => pb::Pause {
        since: since_s, resumed_at: resumed_at_s as maybe, expected_until: expected_until_s, left_s, setup_s,
        is_overtaken, count_before_finish as maybe_count,
    }
    Booking => pb::Booking {
        id, buyer, order as lot_order, status, steps, promise as present("booking.promise"),
        hold_expires_at: hold_expires_at_s, disturbances, created_at: created_at_s, revision, over_at: over_at_s,
        is_split, is_remake, accepted_short, amended_at: amended_at_s, terms, is_greenest,
    }
}

variants! {
    Objective => v1::Objective { Cheapest, Fastest, Greenest },
    |other| match other {
        0 => Ok(Objective::Cheapest),
        _ => Err(unknown_enum("terms.objective", other, "cheapest, fastest or greenest")),
    }
}
variants! {
    Status => v1::BookingStatus { Held, Confirmed, Completed, Cancelled, Expired },
    |other| Err(unknown_enum("status", other, "held, confirmed, completed, cancelled or expired"))
}
variants! {
    DisturbanceKind => v1::DisturbanceKind { Breakdown, Overrun, Scrap, OfferWithdrawn, LatePart },
    |other| Err(unknown_enum("disturbance.kind", other, "a known kind"))
}
variants! {
    DisturbanceCause => v1::DisturbanceCause {
        OfferWithdrawn, ShiftsChanged, CalendarChanged, TimeBlocked, AllianceHolidays, MemberInactive,
        PlantOffline, JobDeclined, JobTakenBack, JobStopped, EarlierJobStopped, NewTimes, MaterialMissing,
        ReportWithdrawn, OvertimeDropped, Overrun, LateStart, LateFinish, MachineBack, NoGoodPiece,
        PiecesLost, JobPaused,
    }
}

map!(mod maybe, Option<i64> => Option<i64>, |own| *own, |wire| Ok(wire));
map!(mod maybe_count, Option<u32> => Option<u32>, |own| *own, |wire| Ok(wire));
map!(mod unchecked, MachineId => String, |own| own.wire(), |text| Ok(MachineId::trusted(&text)));
map! {
    mod progress, Progress => (i32, i64, i64, u32, i64, u64, bool),
    |own| {
        let state = operation_state(own).into();
        match *own {
            Progress::Planned => (state, 0, 0, 0, 0, 0, false),
            Progress::Running { started_at, pieces_good } => (state, started_at, 0, pieces_good, 0, 0, false),
            Progress::Finished { started_at, finished_at, pieces_good, measured_s, energy_wh, energy_measured } => {
                (state, started_at, finished_at, pieces_good, measured_s, energy_wh, energy_measured)
            }
        }
    },
    |(state, started_at, finished_at, pieces_good, measured_s, energy_wh, energy_measured)| match state.try_into() {
        Ok(v1::OperationState::Planned) => Ok(Progress::Planned),
        Ok(v1::OperationState::Running) => Ok(Progress::Running { started_at, pieces_good }),
        Ok(v1::OperationState::Finished) => {
            Ok(Progress::Finished { started_at, finished_at, pieces_good, measured_s, energy_wh, energy_measured })
        }
        Err(_) => Err(unknown_enum("step.state", state, "planned, running or finished")),
    }
}

functions! {
    /// An objective on the wire.
    pub fn objective(Objective) -> v1::Objective;
    /// Terms on the wire.
    pub fn terms(&Terms) -> v1::Terms;
    /// A price on the wire.
    pub fn price(&Price) -> v1::Price;
    /// Carbon on the wire.
    pub fn carbon(&Carbon) -> v1::Carbon;
    /// A promise on the wire.
    pub fn promise(&Promise) -> v1::Promise;
    /// A booking's status on the wire.
    pub fn status(Status) -> v1::BookingStatus;
    /// Reads a status that must be one.
    pub fn read_status(i32) -> Result<Status, Refusal>;
}

/// Reads terms; none are the cheapest at any price.
pub fn read_terms(t: Option<v1::Terms>) -> Result<Terms, Refusal> {
    or_default::read(t)
}

/// How far a step is, on the wire.
pub fn operation_state(p: &Progress) -> v1::OperationState {
    match p {
        Progress::Planned => v1::OperationState::Planned,
        Progress::Running { .. } => v1::OperationState::Running,
        Progress::Finished { .. } => v1::OperationState::Finished,
    }
}

/// A step with its place; None while it has none.
pub fn assignment(state: &State, index: usize, step: &Step) -> Option<v1::Assignment> {
    let place = step.place.as_ref()?;
    let mut shown = v1::Assignment {
        operation: index as u32,
        machine_id: place.machine.to_string(),
        plant_id: plant_of(state, &place.machine),
        start_s: place.start,
        end_s: place.end,
        changeover_s: narrow(place.changeover_s),
        state: operation_state(&step.progress).into(),
        pieces_scrapped: step.pieces_scrapped,
        paused_at_s: step.pause().map_or(0, |pause| pause.since),
        ..v1::Assignment::default()
    };
    match &step.progress {
        Progress::Planned => {}
        Progress::Running { started_at, pieces_good } => {
            shown.started_at_s = *started_at;
            shown.pieces_good = *pieces_good;
        }
        Progress::Finished { started_at, finished_at, pieces_good, energy_wh, energy_measured, .. } => {
            shown.started_at_s = *started_at;
            shown.finished_at_s = *finished_at;
            shown.pieces_good = *pieces_good;
            shown.energy_wh = *energy_wh;
            shown.energy_measured = *energy_measured;
        }
    }
    Some(shown)
}

/// [`assignment`] with the sub-lot that the step belongs to, and the source of its count.
pub fn lot_assignment(state: &State, lot: &Booking, index: usize) -> Option<v1::Assignment> {
    let count_source = state.count_source(lot, index as u32).wire();
    Some(v1::Assignment { count_source, ..changed_assignment(state, lot, index)? })
}

/// The same for a change, which may be older than the source that the state has.
fn changed_assignment(state: &State, lot: &Booking, index: usize) -> Option<v1::Assignment> {
    let mut shown = assignment(state, index, lot.steps.get(index)?)?;
    if lot.is_split {
        (shown.sub_lot, shown.sub_lot_quantity) = (u32::from(lot.id.lot()) + 1, narrow(lot.order.quantity));
    }
    Some(shown)
}

/// A price with a premium for overtime and one-off costs, which count as machine hours.
pub fn price_with_extras(base: &Price, overtime_fen: i64, one_off_fen: i64) -> v1::Price {
    let processing_fen = base.processing_fen + overtime_fen + one_off_fen;
    v1::Price { overtime_fen, one_off_fen, ..price(&Price { processing_fen, ..*base }) }
}

/// One amount of some lines, by kind.
pub fn price_lines<'a>(
    lines: impl Iterator<Item = &'a Line>,
    amount: fn(&Line) -> i64,
) -> Vec<v1::PriceLine> {
    by_kind(lines, amount).into_iter().map(|(kind, fen)| v1::PriceLine { kind: kind.wire(), fen }).collect()
}

/// The sum of some supplies.
pub fn supply_amounts(each: impl Iterator<Item = PricedSupplies>) -> v1::SupplyAmounts {
    let sum: PricedSupplies = each.sum();
    v1::SupplyAmounts {
        material_fen: sum.material_fen,
        outside_steps_fen: sum.outside_steps_fen(),
        delivery_fen: sum.delivery_fen,
    }
}

/// The promise of a lot and `others` with their supplies. The premium and one-off costs go with the first lot.
fn full_promise(
    state: &State,
    lot: &Booking,
    others: &[std::sync::Arc<Booking>],
    base: &Promise,
) -> v1::Promise {
    let overtime_fen = if lot.id.lot() == 0 { state.agreed_overtime_fen(lot.id) } else { 0 };
    let one_off_fen = if lot.id.lot() == 0 { state.promised_one_offs_fen(lot.id) } else { 0 };
    let lots = others.iter().filter(|other| !other.is_remake).map(|other| &**other).chain([lot]);
    let supplies =
        lot.order.supplies.any().then(|| supply_amounts(lots.map(|lot| state.promised_supplies(lot))));
    let mut stations =
        lot.steps.iter().filter_map(|step| state.stations().get(&step.place.as_ref()?.machine));
    let is_estimated = stations.any(|station| state.policy().assumed_power_w(&station.machine) > 0);
    v1::Promise {
        carbon: Some(v1::Carbon { is_estimated, ..carbon(&base.carbon) }),
        price: Some(v1::Price { supplies, ..price_with_extras(&base.price, overtime_fen, one_off_fen) }),
        ..promise(base)
    }
}

/// A booking with all of its lots, as the change that is reported left it.
pub fn whole(state: &State, whole: Whole<'_>) -> v1::Booking {
    let mut shown = booking(state, whole.first);
    let premiums = state.overtime_of(whole.first.id).iter().filter(|call| call.payer == Payer::Buyer);
    shown.delivery = whole.delivery().map(|delivery| v1::Delivery {
        pieces_good: narrow(delivery.pieces_good),
        amount_due_fen: state
            .delivered_fen(whole)
            .unwrap_or_else(|| delivery.amount_due_fen + premiums.map(|call| call.fen).sum::<i64>()),
        accepted_short: whole.first.accepted_short,
    });
    if !whole.first.is_split {
        return shown;
    }
    for lot in &whole.lots[1..] {
        shown.assignments.extend((0..lot.steps.len()).filter_map(|k| changed_assignment(state, lot, k)));
        shown.disturbances.extend(disturbances(lot));
        shown.revision = shown.revision.max(lot.revision);
    }
    shown.disturbances.sort_by_key(|d| d.at_s);
    shown.order.iter_mut().for_each(|order| order.quantity = narrow(whole.quantity()));
    v1::Booking {
        status: status(whole.status()).into(),
        promise: Some(full_promise(
            state,
            whole.first,
            &whole.lots[1..],
            &Promise { by: state.promised_by(whole), ..whole.promise() },
        )),
        completes_at_s: whole.completes_at().unwrap_or(0),
        at_risk: whole.lots.iter().any(|lot| lot.at_risk()),
        ..shown
    }
}

/// [`whole`] for a buyer who asks `now`.
pub fn whole_by(state: &State, all: Whole<'_>, now: i64) -> v1::Booking {
    let stage = state.order_stage(all.first.id).map_or(0, |stage| stage.wire());
    let at_risk = all.lots.iter().any(|lot| state.is_in_doubt(lot, now));
    let late_s = all.lots.iter().map(|lot| state.late_s(lot, now)).max().unwrap_or(0);
    let steps = all.lots.iter().flat_map(|lot| (0..lot.steps.len()).map(move |k| (lot, k)));
    let assignments = steps.filter_map(|(lot, k)| lot_assignment(state, lot, k)).collect();
    // A preview's lots have no lines yet.
    let is_stored = state.lots(&all.first.id) == all.lots;
    let price_lines =
        price_lines(state.promised_lines(all.first.id).filter(|_| is_stored), |line| line.most_fen);

    let order = &all.first.order;
    let purchase_number = Some(state.purchase_number(all.first)).filter(|it| *it != order.reference.trim());
    let purchase_number = purchase_number.unwrap_or_default().to_owned();
    // A bill that was final without price lines is older than promises of arrival.
    let promises_arrival = !price_lines.is_empty() && state.promises_arrival(order, Some(all.first.id));

    v1::Booking {
        at_risk,
        late_s,
        stage,
        assignments,
        price_lines,
        purchase_number,
        is_ex_works: is_stored && order.supplies.delivery && !promises_arrival,
        ..whole(state, all)
    }
}

/// The plant that a machine stands in.
pub fn plant_of(state: &State, machine: &MachineId) -> String {
    state.stations().get(machine).map(|s| s.machine.plant.to_string()).unwrap_or_default()
}

/// One lot, as the change that is reported left it.
pub fn booking(state: &State, b: &Booking) -> v1::Booking {
    v1::Booking {
        id: b.id.to_string(),
        buyer: b.buyer.to_string(),
        commercial_terms: b.terms.wire(),
        order: Some(order(&b.order)),
        status: status(b.status).into(),
        assignments: (0..b.steps.len()).filter_map(|k| changed_assignment(state, b, k)).collect(),
        promise: Some(full_promise(state, b, &[], &b.promise)),
        hold_expires_at_s: b.hold_expires_at,
        completes_at_s: b.completes_at().unwrap_or(0),
        disturbances: disturbances(b),
        at_risk: b.at_risk(),
        created_at_s: b.created_at,
        revision: b.revision,
        delivery: None,
        purchase_number: String::new(),
        charged_fen: None,
        stage: 0,
        late_s: 0,
        price_lines: Vec::new(),
        is_ex_works: false,
    }
}

// The id of the stored reason names the cause.
map! {
    mod with_cause, Option<Message>, Option<DisturbanceCause> => Option<v1::TypedMessage>,
    |reason, _| tolerant::wire(reason),
    |wire| {
        let reason = tolerant::read(wire)?;
        let cause = reason.as_ref().and_then(DisturbanceCause::of_message);
        Ok((reason, cause))
    }
}

/// An obstacle on the wire.
pub fn obstacle(o: &Obstacle) -> v1::Obstacle {
    v1::Obstacle {
        operation: o.operation,
        typed_asked: super::typed(&o.asked),
        typed_available: super::typed(&o.available),
        requirement: o.requirement.to_owned(),
        asked: o.asked.to_string(),
        available: o.available.to_string(),
        machines_excluded: o.excluded,
        machines_of_class: o.of_class,
        suggestions: o.suggestions.clone(),
    }
}

/// A lot's disturbances. Times that the buyer has approved are none.
fn disturbances(lot: &Booking) -> Vec<v1::Disturbance> {
    let is_agreed = |it: &Disturbance| it.cause == Some(DisturbanceCause::NewTimes);
    let shown = |it: &Disturbance| v1::Disturbance {
        cause: it.shown_cause().map_or(0, |cause| cause.wire()),
        ..it.wire()
    };
    lot.disturbances.iter().filter(|it| !is_agreed(it)).map(shown).collect()
}
