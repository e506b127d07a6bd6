//! The enquiries of a purchase's rows. An enquiry counts for its row while both describe the same work, so nothing links them but
//! the row's key, which is the line of the enquiry's order.

use crate::api::Core;
use crate::api::status::failure;
use crate::planner::Failure;
use crate::wire::booking as wire;
use millpool_alliance::command::Caller;
use millpool_alliance::ledger::Account;
use millpool_alliance::parts::{AskedPlant, Enquiry, PartCommand, nearby_quantities};
use millpool_alliance::{Command, State};
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::sync::Arc;
use tonic::Status;

/// What a plant's price depends on, besides the quantity.
#[derive(PartialEq)]
pub(super) struct Work {
    material: String,
    size: v1::Size,
    mass_g: u64,
    diameter_mm: u32,
    files: BTreeSet<String>,
    note: String,
    supplies: v1::Supplies,
    first_article: bool,
    handover: v1::Handover,
    material_plant_id: String,
}

impl Work {
    pub(super) fn of(order: &v1::Order) -> Work {
        let details = order.details.clone().unwrap_or_default();
        let options = order.options.clone().unwrap_or_default();
        let mut supplies = order.supplies.unwrap_or_default();
        supplies.outside_steps &= has_outside_steps(order);

        Work {
            material: order.material.clone(),
            size: order.size.unwrap_or_default(),
            mass_g: order.mass_g,
            diameter_mm: details.diameter_mm,
            files: details.drawings.into_iter().map(|file| file.sha256).collect(),
            note: details.note,
            supplies,
            first_article: options.first_article,
            handover: if supplies.delivery { v1::Handover::Deliver } else { options.handover() },
            material_plant_id: options.material_plant_id,
        }
    }
}

pub(in crate::api) fn has_outside_steps(order: &v1::Order) -> bool {
    !order.outside_step_before.is_empty() || order.route.iter().any(|step| !step.outside_step.is_empty())
}

/// A row's quantities, with the chosen one.
pub(in crate::api) fn quantities(row: &v1::PurchaseRow) -> BTreeSet<u32> {
    row.quantities.iter().copied().chain(row.order.as_ref().map(|order| order.quantity)).collect()
}

fn line(enquiry: &Enquiry) -> &str {
    enquiry.order.details.as_ref().map_or("", |details| &details.line)
}

/// A purchase's stored enquiries, newest first.
pub(in crate::api) fn with_ended(state: &State, owner: &Caller, id: &str) -> Vec<Arc<Enquiry>> {
    let prefix = format!("{id}/");
    let all = state.enquiries_of(&Account::Buyer(owner.id.clone())).into_iter();

    all.filter(|it| line(it).starts_with(&prefix)).cloned().collect()
}

pub(in crate::api) fn is_open_or_booked(state: &State, enquiry: &Enquiry) -> bool {
    enquiry.is_open(state.now()) || enquiry.booking.is_some()
}

/// A purchase's open and booked enquiries, newest first.
pub(super) fn of_purchase(state: &State, owner: &Caller, id: &str) -> Vec<Arc<Enquiry>> {
    with_ended(state, owner, id).into_iter().filter(|it| is_open_or_booked(state, it)).collect()
}

/// Whether an enquiry of a row's purchase was opened for this row.
pub(in crate::api) fn is_of(enquiry: &Enquiry, row: &v1::PurchaseRow) -> bool {
    line(enquiry).split_once('/').is_some_and(|(_, row_id)| row_id.parse() == Ok(row.id))
}

/// Whether a plant's answer holds for a quantity, or will when it comes.
pub(in crate::api) fn is_for_quantity(
    state: &State,
    enquiry: &Enquiry,
    asked: &AskedPlant,
    quantity: u32,
) -> bool {
    let quantities = match asked.order {
        None => nearby_quantities(enquiry.order.quantity),
        Some(_) => state.answered_quantities(enquiry, &asked.plant),
    };
    quantities.contains(&quantity.into())
}

/// Whether it also asks for what the row says now.
pub(in crate::api) fn counts_for(state: &State, enquiry: &Enquiry, row: &v1::PurchaseRow) -> bool {
    let is_asked =
        |quantity: u32| enquiry.plants.iter().any(|asked| is_for_quantity(state, enquiry, asked, quantity));

    is_of(enquiry, row)
        && quantities(row).into_iter().any(is_asked)
        && row.order.as_ref().is_some_and(|order| Work::of(order) == Work::of(&wire::order(&enquiry.order)))
}

/// The buyer's order with everything that a plant has stated.
pub(in crate::api) fn with_answer(own: v1::Order, answered: v1::Order) -> v1::Order {
    let v1::OrderDetails { drawings, diameter_mm, .. } = answered.details.unwrap_or_default();
    let v1::OrderOptions { excluded_members, allowed_members, material_supply, .. } =
        own.options.unwrap_or_default();

    v1::Order {
        quantity: answered.quantity,
        size: answered.size,
        mass_g: answered.mass_g,
        supplies: answered.supplies,
        route: answered.route,
        wait_before_s: answered.wait_before_s,
        outside_step_before: answered.outside_step_before,
        details: Some(v1::OrderDetails { drawings, diameter_mm, ..own.details.unwrap_or_default() }),
        options: Some(v1::OrderOptions {
            excluded_members,
            allowed_members,
            material_supply,
            ..answered.options.unwrap_or_default()
        }),
        ..own
    }
}

/// Closes an enquiry, unless it has ended already.
pub(in crate::api) async fn close(core: &Core, owner: &Caller, enquiry: &Enquiry) -> Result<(), Status> {
    if enquiry.is_closed {
        return Ok(());
    }

    let command = Command::Parts(Box::new(PartCommand::Close(enquiry.id.clone())));
    match core.planner.execute(owner.clone(), None, command).await {
        Ok(_) | Err(Failure::Refused(_)) => Ok(()),
        Err(other) => Err(failure(other)),
    }
}
