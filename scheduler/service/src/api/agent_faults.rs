//! The faults that agents report, kept in the leader's memory for the plant's web page.

use super::Core;
use super::plant::check_visible;
use super::status::refused;
use millpool_alliance::{Caller, PlantId, State};
use millpool_proto::v1;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

/// A list that its agent has not repeated for this long is stale.
const KEPT: Duration = Duration::from_secs(60);
const FAULTS_MAX: usize = 200;
const TEXT_LENGTH_MAX: usize = 500;
const TYPED_SIZE_MAX: usize = 4096;

type Reported = BTreeMap<PlantId, (Instant, Vec<v1::AgentFault>)>;

/// Each plant's last list, and when it came.
#[derive(Default)]
pub(super) struct AgentFaults(Mutex<Reported>);

impl AgentFaults {
    /// A plant's current faults.
    pub(super) fn of(&self, plant: &PlantId) -> Vec<v1::AgentFault> {
        let reported = self.lock();
        reported
            .get(plant)
            .filter(|(at, _)| at.elapsed() < KEPT)
            .map(|(_, faults)| faults.clone())
            .unwrap_or_default()
    }

    fn lock(&self) -> MutexGuard<'_, Reported> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Core {
    /// Whether a plant's agent is connected; only the leader knows.
    pub(super) fn agent_state(&self, state: &State, plant: &PlantId) -> v1::AgentState {
        match state.agents().get(plant) {
            None => v1::AgentState::None,
            Some(_) if self.seats.is_connected(plant) => v1::AgentState::Connected,
            Some(_) => v1::AgentState::Offline,
        }
    }
}

fn visible_plant(core: &Core, caller: &Caller, id: &str) -> Result<PlantId, Status> {
    let plant = PlantId::parse(id).map_err(|r| refused(&r))?;
    core.consensus
        .with_view(|view| check_visible(&view.state.0, caller, "plant_id", &plant))
        .map_err(|r| refused(&r))?;
    Ok(plant)
}

pub(super) async fn report(
    core: Core,
    caller: Caller,
    request: v1::ReportAgentFaultsRequest,
) -> Result<v1::ReportAgentFaultsResponse, Status> {
    let plant = visible_plant(&core, &caller, &request.plant_id)?;
    let cut = |text: &str| {
        text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(TEXT_LENGTH_MAX).collect()
    };
    let bounded = |typed: &Option<v1::TypedMessage>| {
        typed
            .as_ref()?
            .to_message()
            .filter(|message| message.size() <= TYPED_SIZE_MAX)
            .as_ref()
            .map(Into::into)
    };
    let faults = request.faults.iter().take(FAULTS_MAX).map(|fault| v1::AgentFault {
        machine_id: cut(&fault.machine_id),
        code: cut(&fault.code),
        message: cut(&fault.message),
        remedy: cut(&fault.remedy),
        typed_message: bounded(&fault.typed_message),
        typed_remedy: bounded(&fault.typed_remedy),
    });
    core.agent_faults.lock().insert(plant, (Instant::now(), faults.collect()));
    Ok(v1::ReportAgentFaultsResponse {})
}

pub(super) async fn get_status(
    core: Core,
    caller: Caller,
    request: v1::GetAgentStatusRequest,
) -> Result<v1::GetAgentStatusResponse, Status> {
    let plant = visible_plant(&core, &caller, &request.plant_id)?;
    let state = core.applied();
    let agent = state.agents().get(&plant);
    Ok(v1::GetAgentStatusResponse {
        header: Some(core.header(state.revision())),
        state: core.agent_state(&state, &plant).into(),
        agent_id: agent.map(|agent| agent.agent.clone()).unwrap_or_default(),
        offline_since_s: state.silences().get(&plant).copied().unwrap_or(0),
        faults: core.agent_faults.of(&plant),
    })
}
