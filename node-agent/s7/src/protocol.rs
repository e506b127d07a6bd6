//! The S7 protocol, as the agent sees it.

use crate::connection::Connection;
use crate::options::{S7, Settings};
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::polling;
use millpool_agent_core::probe::{Report, Request};
use millpool_agent_core::protocol::{Host, Protocol, StartError, by_connection, ids};
use millpool_agent_core::replay::Player;
use millpool_agent_core::settings::Problems;
use millpool_agent_core::versioned::Unreadable;

impl Protocol for S7 {
    type Settings = Settings;
    const REQUIRED: Option<&'static str> = Some("`url`, and `preset`, `signals.state` or `rules`");
    const SCHEMES: &'static [(&'static str, Option<u16>)] = &[("s7", Some(crate::options::PORT))];

    fn configure(
        field: &str,
        own: &Settings,
        _plant: &str,
        power: Option<Power>,
        problems: &mut Problems,
    ) -> Option<Self> {
        own.resolve(field, power, problems)
    }

    fn start(machines: Vec<(String, Self)>, host: &mut dyn Host) -> Result<(), StartError> {
        let machines = machines.into_iter().map(|(id, own)| (own.endpoint, (id, (own.mapping, own.query))));
        for (endpoint, machines) in by_connection(machines) {
            let context = host.context(&ids(&machines), false);
            host.spawn(polling::run(Connection::new(endpoint), machines, context, host.stop()));
        }
        Ok(())
    }

    fn ignored_settings(&self) -> Vec<Fault> {
        self.mapping.warnings()
    }

    fn check_checkpoint(checkpoint: &[u8]) -> Result<(), Unreadable> {
        polling::check_checkpoint(checkpoint)
    }

    async fn replay(self, context: AdapterContext, player: &mut Player) -> Result<(), StartError> {
        polling::replay(self.mapping, context, player).await
    }

    async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
        crate::probe::probe(request, report).await
    }
}
