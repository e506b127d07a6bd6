//! The plant form and the plant's page of `PlantProfileService`.

use super::price_lists::{visible_plant, without_prices};
use super::status::failure;
use super::{Core, key, path};
use crate::planner::Work;
use crate::wire::{Mapped, registry as wire, required};
use millpool_alliance::fulfilment::reminders::SavePlant;
use millpool_alliance::fulfilment::{PlantRecord, Site};
use millpool_alliance::ledger::Account;
use millpool_alliance::registry::{Plant, Role};
use millpool_alliance::{Caller, Command, MemberId, PlantId, Refusal, Reply, State};
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::mem::take;
use tonic::Status;

/// What a plant lacks; None if it is complete.
pub(super) fn incomplete(state: &State, plant: &Plant) -> Option<v1::IncompletePlant> {
    let missing: Vec<String> = state.missing_of_site(&plant.id).into_iter().map(str::to_owned).collect();
    (!missing.is_empty()).then(|| v1::IncompletePlant {
        plant_id: plant.id.to_string(),
        name: plant.name.clone(),
        missing,
        is_draft: state.is_draft(&plant.id),
    })
}

/// Reads the form, and fills in what it leaves out.
fn read_form(state: &State, caller: &Caller, request: v1::SavePlantRequest) -> Result<SavePlant, Refusal> {
    let mut plant = required("plant", request.plant)?;
    let find = |id: &str| state.plants().get(&PlantId::parse(id).ok()?);
    let own = if caller.role == Role::Member { caller.id.as_str() } else { "" };
    let defaults = find(&plant.id).map_or([own, "Asia/Shanghai", "CN-CQ"], |old| {
        [old.member.as_str(), &old.time_zone, &old.grid_region]
    });
    for (field, default) in
        [&mut plant.member_id, &mut plant.time_zone, &mut plant.grid_region].into_iter().zip(defaults)
    {
        if field.is_empty() {
            *field = default.to_owned();
        }
    }
    if plant.id.is_empty() {
        let member = MemberId::parse(&plant.member_id)?;
        let mut ids = (1..u32::MAX).map(|number| format!("{:.32}-{number}", member.as_str()));
        plant.id = ids.find(|id| find(id).is_none()).unwrap_or_default();
    }
    let plant = Plant { revision: request.expected_revision, ..wire::read_plant(plant)? };
    State::check_time_zone(&plant.time_zone)?;
    super::capacity::keeps_its_shifts(state, caller, &plant)?;
    let site = Site::read(v1::Site { plant_id: String::new(), ..required("site", request.site)? })?;
    Ok(SavePlant { plant, site })
}

pub(super) async fn save(
    core: Core,
    caller: Caller,
    mut request: v1::SavePlantRequest,
) -> Result<v1::SavePlantResponse, Status> {
    let key = key(path::SavePlant, &take(&mut request.request_id), &request)?;
    let form = read_form(&core.applied(), &caller, request);
    let command = form.map(|form| Command::SavePlant(form.into()));
    let outcome = core.execute_if(caller, key, command).await?;
    let plant = match &outcome.result {
        Ok(Reply::Plant(plant)) => Some(plant),
        _ => None,
    };
    Ok(v1::SavePlantResponse {
        header: Some(core.header(outcome.revision)),
        plant: plant.map(|plant| wire::plant(plant)),
        incomplete: plant.and_then(|plant| incomplete(&core.applied(), plant)),
    })
}

/// The record scans every booking, so it runs off the network's threads.
pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetPlantProfileRequest,
) -> Result<v1::GetPlantProfileResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = view.state.0.as_of(core.clock.now_s());
    let plant = visible_plant(&state, &caller, &request.plant_id)?.clone();
    let profile = core
        .planner
        .turns
        .run(Work::Report, caller, move || profile(&state, &plant))
        .await
        .map_err(failure)?;
    Ok(v1::GetPlantProfileResponse { header: Some(core.header(view.revision)), profile: Some(profile) })
}

fn profile(state: &State, plant: &Plant) -> v1::PlantProfile {
    let account = Account::Member(plant.member.clone());
    let lent = state
        .stations()
        .values()
        .filter(|station| station.machine.plant == plant.id && !station.open.is_empty());
    let machines: Vec<v1::ProfileMachine> = lent
        .map(|station| {
            let v1::Machine { name, axes, envelope, tolerance_um, materials, certificates, .. } =
                wire::machine(&station.machine);
            let class_name = station.machine.class.name().to_owned();
            v1::ProfileMachine { name, class_name, axes, envelope, tolerance_um, materials, certificates }
        })
        .collect();
    let certificates: BTreeSet<String> =
        machines.iter().flat_map(|machine| &machine.certificates).cloned().collect();
    let record = Some(state.plant_record(plant)).filter(PlantRecord::is_meaningful);
    v1::PlantProfile {
        plant_id: plant.id.to_string(),
        name: plant.name.clone(),
        member_name: state.company_name(&account),
        address: state.site(&account, Some(&plant.id)).map(|site| site.address.clone()).unwrap_or_default(),
        machines,
        certificates: certificates.into_iter().collect(),
        supplies: Some(without_prices(state.price_list(&plant.id).as_slice())),
        record: record.map(
            |PlantRecord { jobs, jobs_on_time, pieces, pieces_rejected, jobs_given_back, .. }| {
                v1::PlantRecord { jobs, jobs_on_time, pieces, pieces_rejected, jobs_given_back }
            },
        ),
        record_jobs_min: PlantRecord::JOBS_MIN,
        record_buyers_min: PlantRecord::BUYERS_MIN,
        is_draft: state.is_draft(&plant.id),
    }
}
