//! Finding the order that a command names.

use super::plant;
use crate::commands::Context;
use crate::failure::Failure;
use millpool_proto::v1::{GetOwnOrderRequest, GetOwnOrderResponse, OwnOrder, OwnOrderStatus, OwnStepView};

/// An order by its reference or id. Times are then in its plant's zone.
pub(super) async fn fetch(
    name: &str,
    context: &mut Context<'_>,
) -> Result<(OwnOrder, GetOwnOrderResponse), Failure> {
    let found = context
        .client()?
        .get_own_order(GetOwnOrderRequest { reference: name.to_owned(), consistency: None })
        .await?;
    let order = found.order.as_ref().and_then(|view| view.order.clone()).unwrap_or_default();
    plant::use_zone(Some(&order.plant_id), context).await?;
    Ok((order, found))
}

/// An order to change, with its steps. One that is known to be complete is refused, because sending it back would start it again.
pub(super) async fn open_order(
    name: &str,
    context: &mut Context<'_>,
) -> Result<(OwnOrder, Vec<OwnStepView>), Failure> {
    let (order, found) = fetch(name, context).await?;
    let view = found.order.unwrap_or_default();
    let is_assumed = view.is_assumed_done || view.steps.last().is_some_and(|step| step.is_assumed);
    if view.status() == OwnOrderStatus::Done && !is_assumed {
        return Err(format!("{name} is complete; to make it again, remove it and add it").into());
    }
    Ok((order, view.steps))
}
