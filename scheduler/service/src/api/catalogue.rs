//! `CatalogueService`, and the resolution of the names in clients' machines and orders.

use super::path;
use super::status::refused;
use super::{Core, key};
use crate::wire::{catalogue as wire, registry, required};
use millpool_alliance::command::Caller;
use millpool_alliance::registry::Machine;
use millpool_alliance::{Command, Refusal, Reply, State};
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

pub(super) async fn get(
    core: Core,
    _caller: Caller,
    request: v1::GetCatalogueRequest,
) -> Result<v1::GetCatalogueResponse, Status> {
    let view = core.read(request.consistency).await?;
    Ok(v1::GetCatalogueResponse {
        header: Some(core.header(view.revision)),
        catalogue: Some(wire::catalogue(view.state.0.catalogue())),
    })
}

pub(super) async fn put(
    core: Core,
    caller: Caller,
    request: v1::PutCatalogueRequest,
) -> Result<v1::PutCatalogueResponse, Status> {
    let body = v1::PutCatalogueRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutCatalogue, &request.request_id, &body)?;
    let catalogue = required("catalogue", request.catalogue).map_err(|r| refused(&r))?;
    let catalogue = Arc::new(wire::read_catalogue(catalogue));
    let command = Command::PutCatalogue { catalogue, expected_revision: request.expected_revision };
    let outcome = core.execute(caller, key, command).await?;
    let catalogue = match &outcome.result {
        Ok(Reply::Catalogue(catalogue)) => Some(wire::catalogue(catalogue)),
        _ => None,
    };
    Ok(v1::PutCatalogueResponse { header: Some(core.header(outcome.revision)), catalogue })
}

/// Reads a client's machine, whose class may be any name in the catalogue. The state machine fills in the material ids.
pub(super) fn read_machine(state: &State, mut machine: v1::Machine) -> Result<Machine, Refusal> {
    if !machine.class_name.is_empty() {
        let class = state.catalogue().class("machine.class_name", &machine.class_name)?;
        (machine.class, machine.class_name) = (registry::class(class).into(), wire::class_name(class));
    }
    machine.material_ids.clear();
    registry::read_machine(machine)
}

/// Replaces the class names in a client's order by catalogue ids, and sets its material ids.
pub(super) fn resolve_order(state: &State, order: &mut v1::Order) -> Result<(), Refusal> {
    for (k, operation) in order.route.iter_mut().enumerate().filter(|(_, op)| !op.class_name.is_empty()) {
        let class =
            state.catalogue().class(&format!("order.route[{k}].class_name"), &operation.class_name)?;
        (operation.class, operation.class_name) = (registry::class(class).into(), wire::class_name(class));
    }
    order.material_ids = state.material_ids(&order.material);
    if order.supplies.is_some_and(|supplies| supplies.delivery) {
        let options = order.options.get_or_insert_default();
        if options.handover == 0 {
            options.set_handover(v1::Handover::Deliver);
        }
    }
    if let Some(options) = &mut order.options {
        options.first_article_s =
            if options.first_article { state.fulfilment_rules().first_article_s } else { 0 };
    }
    Ok(())
}
