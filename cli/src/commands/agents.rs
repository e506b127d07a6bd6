//! The plants' agents, for `plants list` and the support archive.

use super::findings::text;
use super::pages::{LimitArgs, gather};
use crate::client::Client;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Tone};
use millpool_locales::Translator;
use millpool_proto::v1::{AgentState, ListAgentsRequest, PlantAgent};
use millpool_tables::values::Clock;
use std::time::Duration;

/// Only the leader knows the agents, and a node waits 5 s for one.
const PATIENCE: Duration = Duration::from_secs(8);

/// The columns that [`cells`] fills.
pub(super) const COLUMNS: [&str; 4] = ["AGENT", "LAST CONTACT", "VERSION", "FAULTS"];

/// The agents of the plants that the caller sees; of one member's, if it is named.
pub(super) async fn list(client: &Client, member: &str) -> Result<Vec<PlantAgent>, Failure> {
    let client = client.within(PATIENCE);
    let (_, agents, _) = gather(LimitArgs { limit: 0 }, async |page| {
        let request = ListAgentsRequest { member_id: member.to_owned(), page: Some(page) };
        let response = client.list_agents(request).await?;
        Ok((response.header, response.agents, response.next_page_token))
    })
    .await?;
    Ok(agents)
}

pub(super) fn cells(agent: &PlantAgent, clock: &Clock) -> [(Tone, String); 4] {
    let (tone, state) = match agent.state() {
        AgentState::Connected => (Tone::Good, "connected"),
        AgentState::Offline => (Tone::Bad, "offline"),
        AgentState::None | AgentState::Unspecified => (Tone::Faint, "none"),
    };
    let heard = (agent.last_contact_s != 0).then(|| display::time(agent.last_contact_s, clock));
    let faults = (!agent.faults.is_empty()).then(|| agent.faults.len().to_string());
    [
        (tone, state.to_owned()),
        (Tone::Plain, heard.unwrap_or_default()),
        (Tone::Plain, agent.version.clone()),
        (Tone::Warn, faults.unwrap_or_default()),
    ]
}

pub(super) fn print_faults(
    agents: &[PlantAgent],
    translator: &Translator,
    output: &mut Output,
) -> Result<(), Failure> {
    for agent in agents {
        for fault in &agent.faults {
            let source =
                output.paint(Tone::Warn, format!("{} {}", agent.plant_id, fault.machine_id).trim_end());
            output.line(format!(
                "\n{source}: {}",
                text(&fault.message, fault.typed_message.as_ref(), translator)
            ))?;
            output.line(format!("    → {}", text(&fault.remedy, fault.typed_remedy.as_ref(), translator)))?;
        }
    }
    Ok(())
}
