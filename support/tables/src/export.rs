//! Lists as tables. Times are local to the zone given.

use crate::catalogue::class_text;
use crate::machines::{NO_SHIFTS, PLANT_SHIFTS, changeover_list, imported_offer};
use crate::values::{round_stock, shifts_text};
use crate::write::{Language, Table, Value, bilingual};
use jiff::{Timestamp, tz::TimeZone};
use millpool_messages::msg;
use millpool_proto::v1::{
    Account, AccountKind, Booking, DispatchNotice, GetCompanyResponse, GetDispatchListResponse,
    GetPlanResponse, ListTodosRequest, Machine, Offer, PlanEntry, Size, Stop, Todo,
};
use std::collections::HashMap;

fn time(seconds: i64, zone: &TimeZone) -> Value {
    let at = Timestamp::from_second(seconds).ok().filter(|_| seconds != 0);
    at.map_or_else(blank, |at| Value::Time(at.to_zoned_datetime(zone.clone()).datetime()))
}

pub(crate) fn blank() -> Value {
    Value::Text(String::new())
}

pub(crate) fn ratio(number: impl TryInto<i64>, unit: u32) -> Value {
    number.try_into().map_or_else(|_| blank(), |number: i64| Value::Number(number as f64 / f64::from(unit)))
}

fn size(size: Option<Size>) -> Value {
    size.map_or_else(blank, |size| format!("{}x{}x{}", size.x_mm, size.y_mm, size.z_mm).into())
}

/// The last word of an enum value's name, in lower case.
fn word(name: &str) -> Value {
    name.rsplit('_').next().unwrap_or(name).to_lowercase().into()
}

/// Machines, in the form that [`crate::machines::read`] reads back unchanged. Withheld prices and power are blank.
pub fn machines(machines: &[Machine], offers: &[Offer], language: Language) -> Table {
    let columns = [
        bilingual(msg!("label-export-id", "id")),
        bilingual(msg!("label-export-plant", "plant")),
        bilingual(msg!("label-export-name", "name")),
        bilingual(msg!("label-export-class", "class")),
        bilingual(msg!("label-export-axes", "axes")),
        bilingual(msg!("label-export-envelope-mm", "envelope (mm)")),
        bilingual(msg!("label-export-max-mass-kg", "max mass (kg)")),
        bilingual(msg!("label-export-tolerance-mm", "tolerance (mm)")),
        bilingual(msg!("label-export-materials", "materials")),
        bilingual(msg!("label-export-certificates", "certificates")),
        bilingual(msg!("label-export-rate-cny-h", "rate (CNY/h)")),
        bilingual(msg!("label-export-setup-rate-cny-h", "setup rate (CNY/h)")),
        bilingual(msg!("label-export-shifts", "shifts")),
        bilingual(msg!("label-export-notice-min", "notice (min)")),
        bilingual(msg!("label-export-setup-families", "setup families")),
        bilingual(msg!("label-export-changeover-min", "changeover (min)")),
        bilingual(msg!("label-export-changeovers", "changeovers")),
        bilingual(msg!("label-export-initial-family", "initial family")),
        bilingual(msg!("label-export-speed-factor", "speed factor")),
        bilingual(msg!("label-export-idle-power-kw", "idle power (kW)")),
        bilingual(msg!("label-export-setup-power-kw", "setup power (kW)")),
        bilingual(msg!("label-export-cutting-power-kw", "cutting power (kW)")),
    ];
    let mut table = Table::new(bilingual(msg!("label-export-machines", "Machines")), &columns, language);
    // A machine that has only a name belongs to own work, and could not be read back.
    for machine in machines.iter().filter(|machine| !has_only_a_name(machine)) {
        let offer = imported_offer(offers, &machine.id);
        let shifts = match offer {
            None => NO_SHIFTS.to_owned(),
            Some(offer) if offer.shifts.is_empty() => PLANT_SHIFTS.to_owned(),
            Some(offer) => shifts_text(&offer.shifts),
        };
        let private = |value: Value| if machine.redacted { blank() } else { value };
        let power = machine.power.unwrap_or_default();
        table.rows.push(vec![
            machine.id.as_str().into(),
            machine.plant_id.as_str().into(),
            machine.name.as_str().into(),
            class_text(machine.class(), &machine.class_name).into(),
            machine.axes.into(),
            size(machine.envelope),
            ratio(machine.mass_max_g, 1000),
            ratio(machine.tolerance_um, 1000),
            machine.materials.join(", ").into(),
            machine.certificates.join(", ").into(),
            private(ratio(machine.rate_fen_per_hour, 100)),
            private(ratio(machine.setup_rate_fen_per_hour, 100)),
            shifts.into(),
            offer.map_or_else(blank, |offer| ratio(offer.notice_s, 60)),
            machine.setup_families.join(", ").into(),
            ratio(machine.changeover_default_s, 60),
            changeover_list(machine).join(", ").into(),
            machine.initial_family.as_str().into(),
            ratio(machine.speed_permille, 1000),
            private(ratio(power.idle_w, 1000)),
            private(ratio(power.setup_w, 1000)),
            private(ratio(power.cutting_w, 1000)),
        ]);
    }
    table
}

/// Bookings, one per row.
pub fn bookings(bookings: &[Booking], zone: &TimeZone, language: Language) -> Table {
    let columns = [
        bilingual(msg!("label-export-booking", "booking")),
        bilingual(msg!("label-export-order", "order")),
        bilingual(msg!("label-export-buyer", "buyer")),
        bilingual(msg!("label-export-status", "status")),
        bilingual(msg!("label-export-quantity", "quantity")),
        bilingual(msg!("label-export-material", "material")),
        bilingual(msg!("label-export-size-mm", "size (mm)")),
        bilingual(msg!("label-export-route", "route")),
        bilingual(msg!("label-export-due", "due")),
        bilingual(msg!("label-export-promised", "promised")),
        bilingual(msg!("label-export-planned-completion", "planned completion")),
        bilingual(msg!("label-export-late-h", "late (h)")),
        bilingual(msg!("label-export-at-risk", "at risk")),
        bilingual(msg!("label-export-price-cny", "price (CNY)")),
        bilingual(msg!("label-export-good-pieces", "good pieces")),
        bilingual(msg!("label-export-due-at-most-cny", "due at most (CNY)")),
        bilingual(msg!("label-export-charged-cny", "charged (CNY)")),
    ];
    let mut table = Table::new(bilingual(msg!("label-export-bookings", "Bookings")), &columns, language);
    for booking in bookings {
        let (order, promise) =
            (booking.order.clone().unwrap_or_default(), booking.promise.clone().unwrap_or_default());
        let steps = order
            .route
            .iter()
            .flat_map(|step| [class_text(step.class(), &step.class_name), &step.outside_step]);
        let steps: Vec<&str> = [order.outside_step_before.as_str()]
            .into_iter()
            .chain(steps)
            .filter(|name| !name.is_empty())
            .collect();
        let late_s = booking.completes_at_s - order.due_s;
        table.rows.push(vec![
            booking.id.as_str().into(),
            order.reference.as_str().into(),
            booking.buyer.as_str().into(),
            word(booking.status().as_str_name()),
            order.quantity.into(),
            order.material.as_str().into(),
            round_stock(&order).map_or_else(
                || size(order.size),
                |(diameter, length)| format!("Φ{diameter}x{length}").into(),
            ),
            steps.join(" > ").into(),
            time(order.due_s, zone),
            time(promise.by_s, zone),
            time(booking.completes_at_s, zone),
            if late_s > 0 { ratio((late_s + 359) / 360, 10) } else { blank() },
            language
                .choose(if booking.at_risk { bilingual(msg!("label-export-yes", "yes")) } else { "" })
                .into(),
            promise.price.map_or_else(blank, |price| ratio(price.total_fen, 100)),
            booking.delivery.map_or_else(blank, |delivery| delivery.pieces_good.into()),
            booking.delivery.map_or_else(blank, |delivery| ratio(delivery.amount_due_fen, 100)),
            booking.charged_fen.map_or_else(blank, |fen| ratio(fen, 100)),
        ]);
    }
    table
}

/// Offers, one per row. The columns for overtime appear only if there is any.
pub fn offers(offers: &[Offer], zone: &TimeZone, language: Language) -> Table {
    let mut columns = vec![
        bilingual(msg!("label-export-offer", "offer")),
        bilingual(msg!("label-export-machine", "machine")),
        bilingual(msg!("label-export-shifts-plant-time", "shifts (plant time)")),
        bilingual(msg!("label-export-standing", "standing")),
        bilingual(msg!("label-export-from", "from")),
        bilingual(msg!("label-export-until", "until")),
        bilingual(msg!("label-export-notice-min", "notice (min)")),
        bilingual(msg!("label-export-open-h", "open (h)")),
    ];
    if offers.iter().any(|offer| offer.overtime.is_some()) {
        columns.push(bilingual(msg!("label-export-overtime-premium", "overtime premium (%)")));
        columns.push(bilingual(msg!("label-export-overtime-own-orders", "also for own orders")));
    }
    let yes_if = |is_so: bool| -> Value {
        language.choose(if is_so { bilingual(msg!("label-export-yes", "yes")) } else { "" }).into()
    };
    let mut table = Table::new(bilingual(msg!("label-export-offers", "Offers")), &columns, language);
    for offer in offers {
        let open_s: i64 = offer.open.iter().map(|window| window.end_s - window.start_s).sum();
        let follows_plant = offer.standing && offer.shifts.is_empty();
        let mut row = vec![
            offer.id.as_str().into(),
            offer.machine_id.as_str().into(),
            if follows_plant { PLANT_SHIFTS.into() } else { shifts_text(&offer.shifts).into() },
            yes_if(offer.standing),
            time(offer.open.first().map_or(offer.from_s, |window| window.start_s), zone),
            time(offer.open.last().map_or(offer.until_s, |window| window.end_s), zone),
            ratio(offer.notice_s, 60),
            ratio(open_s / 36, 100),
            offer.overtime.map_or_else(blank, |terms| ratio(terms.premium_bp, 100)),
            yes_if(offer.overtime.is_some_and(|terms| terms.for_own_orders)),
        ];
        row.truncate(columns.len());
        table.rows.push(row);
    }
    table
}

/// The plan as a dispatch list: operations and changeovers by machine and start. `bookings` supplies order details.
pub fn plan(plan: &GetPlanResponse, bookings: &[Booking], zone: &TimeZone, language: Language) -> Table {
    dispatch_list(plan, bookings, &[], zone, language)
}

/// The requests for the to-do lists that [`dispatch_list`] needs. `caller` is the caller's own company, and an empty
/// `plant` means all that it may see.
pub fn todo_requests(caller: &GetCompanyResponse, plant: &str) -> Vec<ListTodosRequest> {
    let request = |id: &str| ListTodosRequest {
        account: Some(Account { kind: AccountKind::Member.into(), id: id.into() }),
        plant_id: plant.into(),
        ..Default::default()
    };
    let owners = caller
        .members
        .iter()
        .filter(|member| plant.is_empty() || member.plant_ids.iter().any(|id| id == plant));
    match caller.company.as_ref().and_then(|company| company.account.as_ref()) {
        Some(own) if own.kind() == AccountKind::Member => vec![request(&own.id)],
        Some(own) if own.kind() == AccountKind::Fee => owners.map(|member| request(&member.id)).collect(),
        _ => Vec::new(),
    }
}

/// Whether a machine was created for own work, and has not been described since.
#[doc(hidden)]
pub fn has_only_a_name(machine: &Machine) -> bool {
    machine.class_name == "unclassified" && machine.materials.is_empty()
}

/// A machine's id, or its name if it has only a name: its id was then generated, and means nothing to people.
#[doc(hidden)]
pub fn machine_label<'a>(machines: &'a [Machine], id: &'a str) -> &'a str {
    machines.iter().find(|it| it.id == id && has_only_a_name(it)).map_or(id, |it| &it.name)
}

/// Replaces the machine ids of a plan's entries by their labels.
#[doc(hidden)]
pub fn label_machines(plan: &mut GetPlanResponse, machines: &[Machine]) {
    for entry in &mut plan.entries {
        entry.machine_id = machine_label(machines, &entry.machine_id).to_owned();
    }
}

/// Adds the own orders of a plant's dispatch list to the inputs of [`dispatch_list`].
#[doc(hidden)]
pub fn add_own_work(
    plan: &mut GetPlanResponse,
    bookings: &mut Vec<Booking>,
    listed: GetDispatchListResponse,
) {
    let jobs: HashMap<&str, _> = listed.jobs.iter().map(|job| (job.booking_id.as_str(), job)).collect();
    for item in listed.list.into_iter().flat_map(|list| list.items).filter(|item| item.own.is_some()) {
        let Some(job) = jobs.get(item.booking_id.as_str()) else { continue };
        let mut assignment = job.assignments.iter().find(|at| at.operation == item.operation).cloned();
        assignment.iter_mut().for_each(|at| at.sub_lot_quantity = item.pieces);
        bookings.push(Booking {
            id: item.booking_id.clone(),
            order: job.order.clone(),
            ..Default::default()
        });
        plan.entries.push(PlanEntry {
            machine_id: item.machine_id,
            booking_id: item.booking_id,
            assignment,
            ..Default::default()
        });
    }
}

/// Where the pieces go when they next leave the plant, by lot and operation.
fn destinations(todos: &[Todo]) -> HashMap<(&str, u32), &Stop> {
    let mut stops = HashMap::new();
    for todo in todos {
        let (Some(job), Some(to)) = (&todo.job, todo.transfer.as_ref().and_then(|leg| leg.to.as_ref()))
        else {
            continue;
        };
        // The job's later operations may come after an outside step.
        let operations =
            job.operations.iter().filter(|k| **k == todo.operation || **k > todo.operation && !to.is_outside);
        stops.extend(operations.map(|k| ((todo.booking_id.as_str(), *k), to)));
    }
    stops
}

/// The open steps of a job in words, for a dispatch list.
#[doc(hidden)]
pub fn notices(notices: impl Iterator<Item = DispatchNotice>, language: Language) -> Vec<&'static str> {
    let label = |notice| {
        Some(match notice {
            DispatchNotice::Unspecified => return None,
            DispatchNotice::Provisional => msg!("label-notice-provisional", "provisional"),
            DispatchNotice::NotAccepted => msg!("label-notice-not-accepted", "not accepted yet"),
            DispatchNotice::DrawingRevised => {
                msg!("label-notice-drawing-revised", "new drawing to acknowledge")
            }
            DispatchNotice::FirstArticleRequired => {
                msg!("label-notice-first-article", "first article needed")
            }
            DispatchNotice::FirstArticleSubmitted => {
                msg!("label-notice-first-article-submitted", "first article awaits approval")
            }
        })
    };
    notices.filter_map(label).map(|label| language.choose(bilingual(label))).collect()
}

/// [`plan`], with three more columns for the destinations of accepted jobs if the plants' `todos` have any. Either has a last
/// column for notices if the plan has any.
pub fn dispatch_list(
    plan: &GetPlanResponse,
    bookings: &[Booking],
    todos: &[Todo],
    zone: &TimeZone,
    language: Language,
) -> Table {
    let mut columns = vec![
        bilingual(msg!("label-export-machine", "machine")),
        bilingual(msg!("label-export-start", "start")),
        bilingual(msg!("label-export-end", "end")),
        bilingual(msg!("label-export-setup-family", "setup family")),
        bilingual(msg!("label-export-changeover-min", "changeover (min)")),
        bilingual(msg!("label-export-state", "state")),
        bilingual(msg!("label-export-booking", "booking")),
        bilingual(msg!("label-export-order", "order")),
        bilingual(msg!("label-export-operation", "operation")),
        bilingual(msg!("label-export-quantity", "quantity")),
        bilingual(msg!("label-export-material", "material")),
        bilingual(msg!("label-export-then", "then")),
    ];
    let destinations = destinations(todos);
    if !destinations.is_empty() {
        columns.extend([
            bilingual(msg!("label-export-send-to", "send to")),
            bilingual(msg!("label-export-send-address", "address")),
            bilingual(msg!("label-export-send-contact", "contact")),
        ]);
    }
    let has_notices = plan.entries.iter().any(|entry| !entry.notices.is_empty());
    columns.extend(has_notices.then(|| bilingual(msg!("label-export-notices", "notices"))));
    let orders: HashMap<&str, _> =
        bookings.iter().filter_map(|booking| Some((booking.id.as_str(), booking.order.as_ref()?))).collect();
    let mut rows = Vec::new();
    for (entry, at) in plan.entries.iter().filter_map(|entry| Some((entry, entry.assignment.as_ref()?))) {
        let order = orders.get(entry.booking_id.as_str());
        let quantity =
            Some(at.sub_lot_quantity).filter(|pieces| *pieces > 0).or(order.map(|order| order.quantity));
        let step = order.and_then(|order| order.route.get(at.operation as usize));
        let lot = if at.sub_lot > 1 {
            format!("{}-{}", entry.booking_id, at.sub_lot)
        } else {
            entry.booking_id.clone()
        };
        let mut row = vec![
            entry.machine_id.as_str().into(),
            time(at.start_s, zone),
            time(at.end_s, zone),
            entry.setup_family.as_str().into(),
            ratio(at.changeover_s, 60),
            word(at.state().as_str_name()),
            lot.as_str().into(),
            order.map_or("", |order| &order.reference).into(),
            (at.operation + 1).into(),
            quantity.map_or_else(blank, Value::from),
            order.map_or("", |order| &order.material).into(),
            step.map_or("", |step| &step.outside_step).into(),
        ];
        if let Some(to) = destinations.get(&(lot.as_str(), at.operation)) {
            let contact = format!("{} {}", to.contact_name, to.contact_phone);
            let name = format!("{} {}", to.name, to.processor_name);
            row.extend([name.trim_end(), to.address.as_str(), contact.trim()].map(Value::from));
        }
        if has_notices {
            row.resize(columns.len() - 1, blank());
            row.push(notices(entry.notices(), language).join(language.choose("; |；")).as_str().into());
        }
        row.resize(columns.len(), blank());
        rows.push((&entry.machine_id, at.start_s, row));
    }
    for changeover in &plan.changeovers {
        let window = changeover.window.unwrap_or_default();
        let mut row = vec![
            changeover.machine_id.as_str().into(),
            time(window.start_s, zone),
            time(window.end_s, zone),
            changeover.setup_family.as_str().into(),
            ratio(changeover.changeover_s, 60),
            "changeover".into(),
        ];
        row.resize(columns.len(), blank());
        rows.push((&changeover.machine_id, window.start_s, row));
    }
    rows.sort_by_key(|(machine, start_s, _)| (*machine, *start_s));
    Table {
        rows: rows.into_iter().map(|(.., row)| row).collect(),
        ..Table::new(bilingual(msg!("label-export-plan", "Plan")), &columns, language)
    }
}
