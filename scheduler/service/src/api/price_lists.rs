//! The price lists of `PlantProfileService`.

use super::status::refused;
use super::{Core, key, path};
use crate::wire::{Mapped, required};
use millpool_alliance::registry::{Plant, Role};
use millpool_alliance::supplies::{PlantPrices, PriceList, SupplyRate};
use millpool_alliance::{Caller, Command, PlantId, Refusal, State};
use millpool_proto::v1;
use std::mem::take;
use std::sync::Arc;
use tonic::Status;

/// The plant, unless it is another member's, or a draft that a buyer asks for.
pub(super) fn visible_plant<'a>(
    state: &'a State,
    caller: &Caller,
    id: &str,
) -> Result<&'a Arc<Plant>, Status> {
    let plant = PlantId::parse(id).ok().and_then(|id| state.plants().get(&id));
    let plant = plant.filter(|plant| match caller.role {
        Role::Member => plant.member.as_str() == caller.id.as_str(),
        Role::Buyer => !state.is_draft(&plant.id),
        _ => true,
    });
    plant.ok_or_else(|| refused(&Refusal::unknown("plant_id", id)))
}

fn shown(state: &State, plant: &PlantId) -> Option<v1::PriceList> {
    Some(state.price_list(plant).cloned().unwrap_or_default().wire())
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetPriceListRequest,
) -> Result<v1::GetPriceListResponse, Status> {
    let view = core.read(request.consistency).await?;
    let plant = visible_plant(&view.state.0, &caller, &request.plant_id)?;
    Ok(v1::GetPriceListResponse {
        header: Some(core.header(view.revision)),
        price_list: shown(&view.state.0, &plant.id),
    })
}

pub(super) async fn put(
    core: Core,
    caller: Caller,
    mut request: v1::PutPriceListRequest,
) -> Result<v1::PutPriceListResponse, Status> {
    let key = key(path::PutPriceList, &take(&mut request.request_id), &request)?;
    let list =
        required("price_list", request.price_list).and_then(PriceList::read).map_err(|r| refused(&r))?;
    let plant = PlantId::parse(&request.plant_id).map_err(|r| refused(&r))?;
    let prices = PlantPrices { plant: plant.clone(), list };
    let plausible = if request.confirmed { Ok(()) } else { core.applied().question_prices(&caller, &prices) };
    let command = plausible.map(|()| Command::PutPrices(prices.into()));
    let outcome = core.execute_if(caller, key, command).await?;
    Ok(v1::PutPriceListResponse {
        header: Some(core.header(outcome.revision)),
        price_list: shown(&core.applied(), &plant),
    })
}

pub(super) async fn offered(
    core: Core,
    _: Caller,
    request: v1::ListSuppliesRequest,
) -> Result<v1::ListSuppliesResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let plants = state.plants().values().filter(|plant| state.plant_takes_new_work(&plant.id));
    let lists: Vec<_> = plants.filter_map(|plant| state.price_list(&plant.id)).collect();
    Ok(v1::ListSuppliesResponse {
        header: Some(core.header(view.revision)),
        supplies: Some(without_prices(&lists)),
    })
}

/// What these lists provide, each with its shortest lead time.
pub(super) fn without_prices(lists: &[&PriceList]) -> v1::OfferedSupplies {
    let section = |rates: fn(&PriceList) -> &[SupplyRate]| {
        let mut all: Vec<&SupplyRate> = lists.iter().flat_map(|list| rates(list)).collect();
        all.sort_by_key(|&rate| (&rate.id, &rate.name, rate.lead_days));
        all.dedup_by(|a, b| a.name == b.name);
        let shown = |rate: &SupplyRate| v1::OfferedSupply {
            name: rate.name.clone(),
            id: rate.id.clone(),
            lead_days: rate.lead_days,
        };
        all.into_iter().map(shown).collect()
    };
    v1::OfferedSupplies {
        materials: section(|list| &list.materials),
        outside_steps: section(|list| &list.outside_steps),
        deliveries: section(|list| list.delivery.as_slice()),
    }
}
