//! Who supplies an order's material, and whether its parts are delivered.

use super::grouping::Rows;
use crate::columns::Field;
use crate::words::{plant_delivers, plant_supplies};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Handover, MaterialSupply, Order};

/// What a line's price is to include; None where the table does not say.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Choice {
    pub material: Option<bool>,
    pub delivery: Option<bool>,
}

pub(super) fn read(rows: &Rows) -> Choice {
    Choice {
        material: rows
            .agreed(&[Field::MaterialSupply], |record| record.parse(Field::MaterialSupply, material)),
        delivery: rows.agreed(&[Field::Handover], |record| record.parse(Field::Handover, delivery)),
    }
}

fn delivery(text: &str) -> Result<bool, Message> {
    plant_delivers(text).ok_or_else(|| {
        msg!("table-expected-handover", "how the parts reach you: deliver (送货) or collect (自提)")
    })
}

fn material(text: &str) -> Result<bool, Message> {
    plant_supplies(text).ok_or_else(|| {
        msg!("table-expected-supply", "who supplies the material: plant (包工包料) or buyer (来料加工)")
    })
}

/// Applies a table's choice, if it has one. Material from the plant replaces the buyer's way of sending it.
pub(crate) fn apply(order: &mut Order, choice: Choice) {
    if let Some(delivery) = choice.delivery.filter(|delivery| *delivery != has_delivery(order)) {
        order.supplies.get_or_insert_default().delivery = delivery;
    }
    if let Some(delivery) = choice.delivery {
        let handover = if delivery { Handover::Deliver } else { Handover::Collect };
        order.options.get_or_insert_default().set_handover(handover);
    }

    if let Some(material) = choice.material.filter(|material| *material != has_material(order)) {
        order.supplies.get_or_insert_default().material = material;
    }
    if has_material(order)
        && let Some(options) = &mut order.options
    {
        options.set_material_supply(MaterialSupply::Unspecified);
        options.material_plant_id.clear();
    }
}

/// Whether the plant supplies the material.
pub(crate) fn has_material(order: &Order) -> bool {
    order.supplies.is_some_and(|supplies| supplies.material)
}

/// Whether a booked order agrees with a table's choice of delivery.
pub(crate) fn is_handed_over(order: &Order, delivery: bool) -> bool {
    let is_sent = order.options.as_ref().is_some_and(|options| options.handover() == Handover::Deliver);
    if delivery { has_delivery(order) } else { !is_sent }
}

/// Whether the price includes delivery.
fn has_delivery(order: &Order) -> bool {
    order.supplies.is_some_and(|supplies| supplies.delivery)
}

/// Whether the price includes anything that depends on the mass.
pub(crate) fn has_any(order: &Order) -> bool {
    order.supplies.is_some_and(|supplies| supplies != Default::default())
}

/// The mass of a booked blank at another size, for a table without masses.
pub(crate) fn resized_mass_g(booked: &Order, new: &Order) -> u64 {
    let volume = |order: &Order| {
        order
            .size
            .map_or(1, |size| [size.x_mm, size.y_mm, size.z_mm].map(u128::from).iter().product::<u128>())
    };
    (u128::from(booked.mass_g) * volume(new)).div_ceil(volume(booked).max(1)).try_into().unwrap_or(u64::MAX)
}
