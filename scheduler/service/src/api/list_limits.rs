//! The limit of each list in a request, for `list_length`. The rules that own the limits enforce them again, so a row here only
//! makes a refusal earlier: it must not refuse what the handler accepts.

use super::{order_list, path, quotations};
use millpool_alliance::calendar::{BLOCKS_MAX, CALENDAR_DAYS_MAX};
use millpool_alliance::catalogue::{ITEMS_MAX, NAMES_MAX};
use millpool_alliance::details::DRAWINGS_MAX;
use millpool_alliance::import::IMPORT_ROWS_MAX;
use millpool_alliance::lending::{MACHINES_MAX, PLANTS_MAX};
use millpool_alliance::offer::OFFER_WINDOWS_MAX;
use millpool_alliance::order::ROUTE_MAX;
use millpool_alliance::registry::CAPABILITIES_MAX;
use millpool_alliance::{Reason, Refusal, own, parts};
use millpool_messages::msg;
use millpool_proto::v1;

/// The limit of a list that has no row.
const DEFAULT_MAX: usize = 10_000;

/// How many items a list may have.
pub(super) struct Limit {
    least: usize,
    pub(super) most: usize,
    /// Repeated items count once.
    pub(super) is_set: bool,
    wording: Wording,
}

enum Wording {
    /// The field is the list's path and ` (count)`.
    Usual,
    /// The same, as a part of this message.
    Within(&'static str),
    /// The field has this name.
    Field(&'static str),
    Own(fn(usize) -> Refusal),
}

impl Limit {
    fn within(self, outer: &'static str) -> Self {
        Limit { wording: Wording::Within(outer), ..self }
    }

    fn named(self, field: &'static str) -> Self {
        Limit { wording: Wording::Field(field), ..self }
    }

    /// The refusal of `count` items at `path`.
    pub(super) fn refusal(&self, path: &str, count: usize) -> Refusal {
        let field = match self.wording {
            Wording::Usual => format!("{path} (count)"),
            Wording::Within(outer) => format!("{outer}.{path} (count)"),
            Wording::Field(field) => field.to_owned(),
            Wording::Own(refusal) => return refusal(count),
        };
        let accepted = msg!("accepted-range", "{low} to {high}", low = self.least, high = self.most);
        Refusal::of_field(Reason::InvalidField, &field, count, accepted)
    }
}

fn list(least: usize, most: usize) -> Limit {
    Limit { least, most, is_set: false, wording: Wording::Usual }
}

fn set(least: usize, most: usize) -> Limit {
    Limit { is_set: true, ..list(least, most) }
}

/// An order has the same limits wherever it is: an RPC or "" for any, a place, and the place in the table.
const NESTED_ORDERS: [(&str, &str, &str); 3] = [
    ("", "purchase.rows.order.", "order."),
    ("", "basket.lines.order.", "order."),
    (path::SyncOwnOrders, "orders.", "change.orders."),
];

/// The limit of the list at `field`, a path without indices. None leaves a field and everything in it to the handler. `sibling`
/// gives the value of a number beside the field, or the length of a text. It is only for fields that are in no list.
pub(super) fn limit(rpc: &str, field: &str, sibling: impl Fn(&str) -> u64) -> Option<Limit> {
    for (of_rpc, place, in_table) in NESTED_ORDERS {
        if let Some(inner) = field.strip_prefix(place).filter(|_| ["", rpc].contains(&of_rpc)) {
            return row(rpc, &format!("{in_table}{inner}"), sibling).or(Some(list(0, DEFAULT_MAX)));
        }
    }
    row(rpc, field, sibling)
}

fn row(rpc: &str, field: &str, sibling: impl Fn(&str) -> u64) -> Option<Limit> {
    Some(match (rpc, field) {
        // Ignored, overwritten or cut short, and so accepted at any length.
        (_, "order.material_ids" | "order.options.planned_permille" | "machine.material_ids")
        | (_, "rights.duties" | "person.rights.duties")
        | (path::PutPart, "order.options.preferred_plant_ids")
        | (path::Book | path::BuyOwnOrder, "option.best_for" | "option.carbon.grid_factors")
        | (path::CreateOffer, "offer.open")
        | (path::PutCalendar, "calendar.blocks")
        | (path::ListJobs, "stages")
        | (path::ReportWork, "down.typed_reason")
        | (path::ReportAgentFaults, "faults") => return None,
        (path::Explain, "order") if sibling("booking_id") > 0 => return None,
        (path::AnswerEnquiry, "route") if sibling("decline") > 0 => return None,
        (path::Act, "times") if sibling("action") != v1::Action::Counter as u64 => return None,
        // An export also lists the orders that were completed long ago.
        (path::PlanOwnWork, "change.finish") => return None,
        // A row is refused on its own, in a successful response.
        (path::PlanOrderList, "orders.order")
        | (path::ImportMachines, "machines.machine" | "machines.shifts") => {
            return None;
        }
        // Compared with the order, which sets their limits.
        (path::Book | path::BuyOwnOrder, "option.assignments") | (path::AmendBooking, "base_order") => {
            return None;
        }

        (_, "order.route") => list(1, ROUTE_MAX),
        (_, "order.route.certificates") => set(0, 32),
        (_, "order.excluded_plants") => set(0, 1000),
        (_, "order.details.drawings") => list(0, DRAWINGS_MAX),
        (_, "order.options.preferred_plant_ids" | "order.options.programs") => list(0, 16),
        (_, "order.options.excluded_members") => set(0, 400),
        (_, "order.options.allowed_members") => list(0, 200),
        (path::PlanOrderList, "orders") => {
            Limit { wording: Wording::Own(order_list::wrong_size), ..list(1, order_list::ORDERS_MAX) }
        }
        (path::SyncOwnOrders, "orders" | "finish") => list(0, super::own_work::sync::ORDERS_MAX),
        (_, "basket.lines") | (path::BookQuotation, "offers") => list(1, quotations::LINES_MAX),
        (_, "basket.lines.quantities" | "purchase.rows.quantities") => list(0, quotations::QUANTITIES_MAX),
        (path::RepriceQuotation, "choices")
        | (path::SavePurchase, "purchase.rows")
        | (path::AskPlants, "rows") => list(0, quotations::LINES_MAX),
        (path::BookSlot, "slot.details.drawings") => {
            list(0, DRAWINGS_MAX).named("order.details.drawings (count)")
        }
        (path::OpenEnquiry, "plant_ids") => list(1, parts::PLANTS_MAX),
        (path::AnswerEnquiry, "route") => list(1, ROUTE_MAX).within("order"),
        (path::AnswerEnquiry, "open_steps") => list(0, ROUTE_MAX),
        (path::AnswerEnquiry, "route.certificates") => set(0, 32).within("order"),

        (_, "change.orders") => list(0, own::OPEN_ORDERS_MAX),
        (_, "change.orders.steps") => list(1, own::STEPS_MAX),
        (_, "change.orders.steps.choices") => list(1, own::CHOICES_MAX),
        (_, "change.orders.steps.needs") => list(0, 8),
        (_, "change.orders.links") => list(0, own::LINKS_MAX),
        (_, "change.machines") => list(0, MACHINES_MAX as usize),

        (_, "machine.materials") => set(1, CAPABILITIES_MAX),
        (_, "machine.certificates" | "machine.setup_families") => set(0, CAPABILITIES_MAX),
        (_, "machine.changeovers") => list(0, CAPABILITIES_MAX * CAPABILITIES_MAX),
        (path::ImportMachines, "machines") => list(1, IMPORT_ROWS_MAX),
        (_, "offer.windows" | "offer.except") => list(0, OFFER_WINDOWS_MAX),
        (_, "offer.shifts") => list(0, 32),
        (_, "offer.shifts.weekdays") => set(1, 7).named("offer.shifts.weekdays (count)"),
        (_, "calendar.shifts") => list(0, 70).named("calendar.shifts (per week)"),
        (_, "calendar.shifts.weekdays") => set(0, 70).named("calendar.shifts (per week)"),
        (_, "calendar.days" | "holidays.days") => list(0, CALENDAR_DAYS_MAX),
        (path::BlockTime, "machine_ids") => set(1, MACHINES_MAX as usize),
        (path::BlockTime, "windows") => list(1, BLOCKS_MAX),

        (_, "catalogue.classes" | "catalogue.materials" | "catalogue.outside_steps") => list(0, ITEMS_MAX),
        (_, "catalogue.classes.aliases") => {
            list(0, NAMES_MAX).named("catalogue.classes (count of ids and aliases)")
        }
        (_, "catalogue.materials.aliases") => {
            list(0, NAMES_MAX).named("catalogue.materials (count of ids and aliases)")
        }
        (_, "catalogue.outside_steps.aliases") => {
            list(0, NAMES_MAX).named("catalogue.outside_steps (count of ids and aliases)")
        }
        (_, "price_list.materials" | "price_list.outside_steps") => list(0, 200),
        (_, "policy.grid_factors") => list(0, 256),
        (_, "policy.commercial.credit_limits") => list(0, 2000),
        (_, "policy.fulfilment.webhook_origins") => list(0, 32),
        (_, "company.excluded_members" | "company.allowed_members") => list(0, 200),
        (_, "company.sites") => list(0, PLANTS_MAX as usize),
        (_, "company.channels") => list(0, 8),
        (path::Act, "files") => {
            let needs_file =
                [v1::Action::AttachInspection, v1::Action::OpenDrawing].map(|action| action as u64);
            list(needs_file.contains(&sibling("action")).into(), 6)
        }
        (path::Act, "times") => list(0, ROUTE_MAX),
        (path::CompareOwnership, "hours_per_year") => list(0, 200),
        _ => list(0, DEFAULT_MAX),
    })
}
