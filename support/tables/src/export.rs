//! Lists as tables. Times are local to the zone given.

mod own_orders;
mod whole_plan;

pub use {own_orders::own_orders, whole_plan::WholePlan};

use crate::catalogue::class_text;
use crate::machines::{NO_SHIFTS, PLANT_SHIFTS, changeover_list, imported_offer};
use crate::values::{round_stock, shifts_text};
use crate::write::{Language, Table, Value, bilingual};
use jiff::{Timestamp, tz::TimeZone};
use millpool_messages::msg;
use millpool_proto::v1::{
    Account, AccountKind, Booking, DispatchNotice, GetCompanyResponse, GetPlanResponse, ListTodosRequest,
    Machine, Offer, Order, OwnPieces, OwnStep, OwnStepView, Size, Todo,
};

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

fn yes_if(is_so: bool, language: Language) -> Value {
    language.choose(if is_so { bilingual(msg!("label-export-yes", "yes")) } else { "" }).into()
}

/// A count; blank for 0.
fn count(number: u32) -> Value {
    if number == 0 { blank() } else { number.into() }
}

/// The pieces that a step has made, and what is assumed of them.
fn pieces_of(step: &OwnStepView) -> OwnPieces {
    step.pieces.unwrap_or_default()
}

/// The pieces that only the plan has made.
fn uncounted(pieces: OwnPieces) -> u32 {
    pieces.done.saturating_sub(pieces.done_known)
}

/// Hours, rounded up to a tenth; blank if it is not late.
fn hours_late(late_s: i64) -> Value {
    if late_s > 0 { ratio((late_s + 359) / 360, 10) } else { blank() }
}

fn size(size: Option<Size>) -> Value {
    size.map_or_else(blank, |size| format!("{}x{}x{}", size.x_mm, size.y_mm, size.z_mm).into())
}

/// The last word of an enum value's name, in lower case.
fn word(name: &str) -> Value {
    name.rsplit('_').next().unwrap_or(name).to_lowercase().into()
}

/// Machines, in the form that [`crate::machines::review`] reads back unchanged. Withheld prices and power are blank.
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

/// The promised price of a piece without freight, one-off costs and overtime; None for an hourly slot.
fn unit_price_fen(booking: &Booking) -> Option<i64> {
    let is_for_pieces = |order: &&Order| order.options.iter().all(|options| options.slot.is_none());
    let pieces = i64::from(booking.order.as_ref().filter(is_for_pieces)?.quantity);
    let price = booking.promise.as_ref()?.price?;

    let freight_fen = price.transport_fen + price.supplies.map_or(0, |supplies| supplies.delivery_fen);
    let work_fen = price.total_fen - freight_fen - price.one_off_fen - price.overtime_fen;
    (work_fen + pieces / 2).checked_div(pieces)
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
        bilingual(msg!("label-export-part", "part")),
        bilingual(msg!("label-export-unit-price-cny", "unit price (CNY)")),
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
            hours_late(late_s),
            yes_if(booking.at_risk, language),
            promise.price.map_or_else(blank, |price| ratio(price.total_fen, 100)),
            booking.delivery.map_or_else(blank, |delivery| delivery.pieces_good.into()),
            booking.delivery.map_or_else(blank, |delivery| ratio(delivery.amount_due_fen, 100)),
            booking.charged_fen.map_or_else(blank, |fen| ratio(fen, 100)),
            order.details.as_ref().map_or("", |details| details.part.as_str()).into(),
            unit_price_fen(booking).map_or_else(blank, |fen| ratio(fen, 100)),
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
    let mut table = Table::new(bilingual(msg!("label-export-offers", "Offers")), &columns, language);
    for offer in offers {
        let open_s: i64 = offer.open.iter().map(|window| window.end_s - window.start_s).sum();
        let follows_plant = offer.standing && offer.shifts.is_empty();
        let mut row = vec![
            offer.id.as_str().into(),
            offer.machine_id.as_str().into(),
            if follows_plant { PLANT_SHIFTS.into() } else { shifts_text(&offer.shifts).into() },
            yes_if(offer.standing, language),
            time(offer.open.first().map_or(offer.from_s, |window| window.start_s), zone),
            time(offer.open.last().map_or(offer.until_s, |window| window.end_s), zone),
            ratio(offer.notice_s, 60),
            ratio(open_s / 36, 100),
            offer.overtime.map_or_else(blank, |terms| ratio(terms.premium_bp, 100)),
            yes_if(offer.overtime.is_some_and(|terms| terms.for_own_orders), language),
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
pub fn has_only_a_name(machine: &Machine) -> bool {
    machine.class_name == "unclassified" && machine.materials.is_empty()
}

/// A machine's id, or its name if it has only a name: its id was then generated, and means nothing to people.
pub fn machine_label<'a>(machines: &'a [Machine], id: &'a str) -> &'a str {
    machines.iter().find(|it| it.id == id && has_only_a_name(it)).map_or(id, |it| &it.name)
}

/// An own step's name without its number, which an import puts before it.
pub fn step_name(step: &OwnStep) -> &str {
    let (first, rest) = step.name.split_once(' ').unwrap_or((&step.name, ""));
    if first == step.number { rest } else { &step.name }
}

/// The open steps of a job in words, for a dispatch list.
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

/// [`plan`], with three more columns for the destinations of accepted jobs if the plants' `todos` have any. Either has a
/// column for notices if the plan has any, and one for the count if a job is paused.
pub fn dispatch_list(
    plan: &GetPlanResponse,
    bookings: &[Booking],
    todos: &[Todo],
    zone: &TimeZone,
    language: Language,
) -> Table {
    let whole = WholePlan {
        plan: plan.clone(),
        bookings: bookings.to_vec(),
        todos: todos.to_vec(),
        ..Default::default()
    };
    whole.table(zone, language)
}
