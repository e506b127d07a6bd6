//! `ImportMappingService`.

use super::path;
use super::plant_limit::outside;
use super::status::refused;
use super::{Core, key, operator};
use millpool_alliance::command::Caller;
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::{Command, PlantId, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use tonic::Status;

/// Largest mapping, bytes.
const MAPPING_BYTES_MAX: i64 = 200 << 10;

/// A mapping that a caller may read and change.
struct Layout<'a> {
    owner: Caller,
    kind: &'a str,
    /// None for the company's default.
    plant: Option<PlantId>,
}

impl<'a> Layout<'a> {
    fn named(
        core: &Core,
        caller: &Caller,
        kind: &'a str,
        company: &str,
        plant_id: &str,
    ) -> Result<Self, Refusal> {
        let owner = owner(caller, kind, company)?;
        let named = Some(plant_id).filter(|id| !id.is_empty()).map(PlantId::parse).transpose()?;

        match core.rights().plant {
            Some(limit) if named.as_ref().is_some_and(|plant| *plant != limit) => Err(outside(&limit)),
            limit => Ok(Self { owner, kind, plant: limit.or(named) }),
        }
    }

    /// The layout's plant must be one of the company's.
    fn check_plant(&self, state: &State) -> Result<(), Refusal> {
        let Some(id) = &self.plant else { return Ok(()) };

        let is_own = state.plants().get(id).is_some_and(|plant| {
            self.owner.role == Role::Member && plant.member.as_str() == self.owner.id.as_str()
        });
        if is_own { Ok(()) } else { Err(Refusal::unknown("plant_id", id)) }
    }

    fn key(&self, plant: Option<&PlantId>) -> DocumentKey {
        let name = plant.map_or_else(|| self.kind.to_owned(), |plant| format!("{}/{plant}", self.kind));
        DocumentKey::new(DocumentKind::ImportMapping, self.owner.clone(), name, 0)
    }

    /// The plant's text, or else the company's.
    fn read(&self, state: &State) -> Result<String, Refusal> {
        self.check_plant(state)?;

        let saved =
            [self.plant.as_ref(), None].into_iter().find_map(|plant| state.documents().get(&self.key(plant)));
        Ok(saved.map(|saved| String::from_utf8_lossy(&saved.content).into_owned()).unwrap_or_default())
    }

    fn key_to_write(&self, state: &State) -> Result<DocumentKey, Refusal> {
        self.check_plant(state)?;
        Ok(self.key(self.plant.as_ref()))
    }
}

/// The company that a request names.
fn owner(caller: &Caller, kind: &str, company: &str) -> Result<Caller, Refusal> {
    let role = match kind {
        "orders" => Role::Buyer,
        "machines" | "calendar" | "own" => Role::Member,
        _ => {
            let accepted = msg!("accepted-mapping-kinds", "orders, machines, calendar or own");
            return Err(Refusal::of_field(Reason::InvalidField, "kind", kind, accepted));
        }
    };
    let owner = match caller.role {
        Role::Operator if company.is_empty() => operator(),
        // Its answers quote cells of the member's export.
        Role::Operator if kind == "own" => {
            let message = msg!(
                "mapping-own-private",
                "only the member can read or change the mapping of its own work; ask one of its planners"
            );
            return Err(Refusal::new(Reason::NotAllowed, message));
        }
        Role::Operator => {
            let id = PrincipalId::parse(company).map_err(|_| Refusal::unknown("company_id", company))?;
            Caller { role, id }
        }
        _ if company.is_empty() || company == caller.id.as_str() => caller.clone(),
        _ => return Err(Refusal::unknown("company_id", company)),
    };
    Ok(owner)
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetImportMappingRequest,
) -> Result<v1::GetImportMappingResponse, Status> {
    let layout = Layout::named(&core, &caller, &request.kind, &request.company_id, &request.plant_id)
        .map_err(|refusal| refused(&refusal))?;
    let view = core.read(request.consistency).await?;
    let mapping_json = layout.read(&view.state.0).map_err(|refusal| refused(&refusal))?;

    Ok(v1::GetImportMappingResponse { header: Some(core.header(view.revision)), mapping_json })
}

pub(super) async fn put(
    core: Core,
    caller: Caller,
    request: v1::PutImportMappingRequest,
) -> Result<v1::PutImportMappingResponse, Status> {
    let body = v1::PutImportMappingRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::PutImportMapping, &request.request_id, &body)?;
    let command = within("mapping_json (bytes)", body.mapping_json.len() as i64, 0, MAPPING_BYTES_MAX)
        .and_then(|()| Layout::named(&core, &caller, &request.kind, &request.company_id, &request.plant_id))
        .and_then(|layout| layout.key_to_write(&core.applied()))
        .map(|key| Command::PutDocument(Document::new(key, body.mapping_json.into_bytes())));
    let outcome = core.execute_if(caller, key, command).await?;
    Ok(v1::PutImportMappingResponse { header: Some(core.header(outcome.revision)) })
}
