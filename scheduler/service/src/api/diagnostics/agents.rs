//! The agents as the leader knows them: their list, and findings about them.

use crate::api::capacity::sees_plant;
use crate::api::offline::expected_plants;
use crate::api::{Core, paged, reasons};
use crate::checks::{Depth, Finding, Subject};
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, PlantId, State};
use millpool_messages::{List, Message, msg};
use millpool_proto::v1;
use tonic::Status;

/// A token that expires within this time gets a warning, seconds.
const TOKEN_ENDING_S: i64 = 14 * 86_400;

pub(crate) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListAgentsRequest,
) -> Result<v1::ListAgentsResponse, Status> {
    let state = core.applied();
    let plants = state.plants().values().filter(|plant| {
        (request.member_id.is_empty() || plant.member.as_str() == request.member_id)
            && sees_plant(&state, &caller, &plant.id)
    });
    let (plants, next_page_token) = paged(plants, &request.page, |plant| plant.id.to_string())?;
    Ok(v1::ListAgentsResponse {
        header: Some(core.header(state.revision())),
        agents: plants.iter().map(|plant| agent(&core, &state, &plant.id)).collect(),
        next_page_token,
    })
}

fn agent(core: &Core, state: &State, plant: &PlantId) -> v1::PlantAgent {
    let contact = core.agent_contacts.of(plant);
    let mut faults = core.agent_faults.of(plant);
    faults.extend(contact.refusal().map(|refused| {
        let remedy = refusal_remedy(&refused.reason);
        v1::AgentFault {
            machine_id: String::new(),
            code: "refused".to_owned(),
            message: refused.message.english().to_owned(),
            remedy: remedy.english().to_owned(),
            typed_message: Some((&refused.message).into()),
            typed_remedy: Some((&remedy).into()),
        }
    }));
    v1::PlantAgent {
        plant_id: plant.to_string(),
        state: core.agent_state(state, plant).into(),
        agent_id: state.agents().get(plant).map(|agent| agent.agent.clone()).unwrap_or_default(),
        last_contact_s: contact.heard_s.max(state.silences().get(plant).copied().unwrap_or(0)),
        version: contact.version,
        faults,
    }
}

fn refusal_remedy(reason: &str) -> Message {
    match reason {
        reasons::CLOCK_SKEW => {
            msg!("doctor-agent-clock-remedy", "Run NTP on the agent's computer, and on the nodes")
        }
        _ => msg!(
            "doctor-agent-refused-remedy",
            "Check the agent's configuration, and that the plant runs only one agent"
        ),
    }
}

/// Findings name plants only. An agent's own texts could quote its configuration or its work.
pub(super) fn findings(core: &Core, depth: Depth) -> Vec<Finding> {
    if core.is_drill() {
        return Vec::new();
    }
    let (view, now) = (core.consensus.state(), core.clock.now_s());
    let state = &view.state.0;
    let expected = expected_plants(state, now);
    let mut found = Vec::new();
    let mut warn =
        |subject, concerns: &dyn Fn(&PlantId) -> bool, texts: &dyn Fn(List) -> (Message, Message)| {
            let plants = state.plants().values().filter(|plant| concerns(&plant.id));
            let plants: Vec<String> = plants.map(|plant| plant.id.to_string()).collect();
            if !plants.is_empty() {
                let (what, remedy) = texts(List::new(plants, ", "));
                found.push(Finding::warning(subject, what, remedy));
            }
        };

    // The to-do list ignores an agent that is only reconnecting.
    let is_offline = |plant: &PlantId| {
        core.agent_state(state, plant) == v1::AgentState::Offline
            && expected.contains(plant)
            && (depth == Depth::Probe || state.silences().get(plant).is_some())
    };
    warn(Subject::Agents, &is_offline, &|plants| {
        (
            msg!("doctor-agents-offline", "The agents of these plants are offline: {plants}", plants),
            msg!(
                "doctor-agents-offline-remedy",
                "Ask each plant to check its agent's computer and network, and to run 'systemctl status millpool-node-agent'"
            ),
        )
    });

    let is_skewed =
        |plant: &PlantId| core.agent_contacts.of(plant).refusal().map(|r| r.reason == reasons::CLOCK_SKEW);
    warn(Subject::Clocks, &|plant| is_skewed(plant) == Some(true), &|plants| {
        let what = msg!(
            "doctor-agents-clock",
            "The agents of these plants are refused because their clocks are more than a minute off: {plants}",
            plants
        );
        (what, refusal_remedy(reasons::CLOCK_SKEW))
    });
    warn(Subject::Agents, &|plant| is_skewed(plant) == Some(false), &|plants| {
        (
            msg!("doctor-agents-refused", "An agent of these plants was refused: {plants}", plants),
            refusal_remedy(""),
        )
    });

    warn(Subject::Agents, &|plant| !core.agent_faults.of(plant).is_empty(), &|plants| {
        (
            msg!("doctor-agents-faults", "The agents of these plants report faults: {plants}", plants),
            msg!(
                "doctor-cli-agents-faults-remedy",
                "'millpool plants list' shows each fault with its remedy"
            ),
        )
    });

    let principals = state.principals().values();
    let ending =
        principals.filter(|p| p.role == Role::Agent && !p.revoked && p.expires_at < now + TOKEN_ENDING_S);
    let ending: Vec<&str> = ending.map(|principal| principal.id.as_str()).collect();
    warn(Subject::Agents, &|plant| ending.contains(&plant.as_str()), &|plants| {
        (
            msg!(
                "doctor-agents-tokens",
                "The agent tokens of these plants have expired, or expire within 14 days: {plants}",
                plants
            ),
            msg!(
                "doctor-cli-agents-tokens-remedy",
                "Run 'millpool principals put PLANT --role agent', and put the new token into the agent's token_file at once"
            ),
        )
    });

    // Plants upgrade when it suits them, so only `doctor` mentions it.
    let is_old =
        |plant: &PlantId| depth == Depth::Probe && core.agent_contacts.of(plant).version.starts_with("0.1.");
    warn(Subject::Versions, &is_old, &|plants| {
        (
            msg!(
                "doctor-agents-old",
                "The agents of these plants are too old to learn the coordinators' addresses: {plants}",
                plants
            ),
            msg!(
                "doctor-agents-old-remedy",
                "Upgrade them before you replace the nodes that they are configured with"
            ),
        )
    });

    let (connected, plants) = (core.seats.len(), state.plants().len());
    let what = msg!(
        "doctor-agents-connected",
        "{connected} of {plants} plants have a connected agent",
        connected,
        plants
    );
    found.push(Finding::ok(Subject::Agents, what));
    found
}
