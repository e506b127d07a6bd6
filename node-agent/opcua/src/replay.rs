//! Replays the recorded values of an OPC UA server.

use crate::discover::{Capability, Variable};
use crate::options::MachineOptions;
use crate::watch::{Seen, Step, Watch};
use millpool_agent_core::context::{AdapterContext, Monitor, Visibility};
use millpool_agent_core::event::Time;
use millpool_agent_core::protocol::StartError;
use millpool_agent_core::recording::{Entry, MACHINE};
use millpool_agent_core::replay::{Player, replay_outage};
use millpool_agent_core::state_rules::StateRules;
use opcua_types::NodeId;
use serde::Deserialize as _;

pub(crate) async fn replay(
    options: MachineOptions,
    mut context: AdapterContext,
    player: &mut Player,
) -> Result<(), StartError> {
    let mut monitor = Monitor::new(MACHINE.to_owned(), Watch::new(options.rules, None));
    monitor.watch.state_rules = options.state_rules;
    monitor.take_list(&player.list());

    let mut positions = Vec::new();
    while let Some(entry) = player.next(&mut context).await? {
        let Entry::Decoded(step) = entry else {
            replay_outage(entry, &mut monitor, &context).await?;
            continue;
        };

        let watch = &mut monitor.watch;
        let now_ms = context.clock.now_ms();
        let events = match Step::deserialize(step)? {
            Step::Found { variables, inputs, has_source_time } => {
                positions = present_positions(variables.len(), &inputs, &watch.state_rules);
                let variable =
                    |(signal, facet, scale)| Variable { node: NodeId::null(), signal, facet, scale };
                let variables = variables.into_iter().map(variable).collect();
                let time = if has_source_time { Time::Source } else { Time::Arrival };
                watch.begin(Capability::default(), variables, &options.signals, time);
                continue;
            }
            Step::Initial(seen) => {
                watch.gather(renumber(seen, &positions));
                continue;
            }
            Step::Settled(why) => watch.settle(now_ms, &why),
            Step::Changed(seen) => watch.record(renumber(seen, &positions), now_ms),
        };
        monitor.record(events, Visibility::Seen, &context).await?;
    }
    Ok(())
}

/// The position of each recorded variable and input. The preset may have changed since.
fn present_positions(variables: usize, inputs: &[String], rules: &StateRules) -> Vec<Option<usize>> {
    let position = |input: &String| rules.sources().iter().position(|(name, _)| name == input);
    let inputs = inputs.iter().map(|input| Some(variables + position(input)?));
    (0..variables).map(Some).chain(inputs).collect()
}

fn renumber(seen: Vec<Seen>, positions: &[Option<usize>]) -> Vec<Seen> {
    let renumbered = |seen: Seen| Some(Seen { variable: (*positions.get(seen.variable)?)?, ..seen });
    seen.into_iter().filter_map(renumbered).collect()
}
