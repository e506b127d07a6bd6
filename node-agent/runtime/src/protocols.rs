//! The protocol registry. To add a protocol, implement [`Protocol`] in a crate and add a line at the end of this file.

use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::event::Power;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::probe::{Report, Request};
use millpool_agent_core::protocol::{Host, Protocol, StartError};
use millpool_agent_core::replay::Player;
use millpool_agent_core::settings::{PowerFile, Problems};
use millpool_agent_core::versioned::Unreadable;
use millpool_agent_remote::consent::Rule;
use serde::Deserialize;
use std::path::PathBuf;

/// A configured machine.
#[derive(Clone, Debug)]
pub struct Machine {
    /// Its id in the registry.
    pub id: String,
    /// How it is read.
    pub adapter: Adapter,
    /// What the plant allows of remote operation; `None` allows nothing.
    pub remote: Option<Rule>,
}

/// `[agent.machine.remote]`
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RemoteFile {
    /// Buyers with standing consent to machine motion; others need a person's consent.
    pub standing: Vec<String>,
    /// `remote_approval`: whether the plant's member may give consent and release programs through the API. Otherwise only the
    /// console can.
    #[serde(rename = "remote_approval", alias = "from_afar")]
    pub from_afar: bool,
    /// The folder from which the machine reads its programs. Without it, uploads are refused.
    pub programs: Option<PathBuf>,
}

/// `[agent.machine.programs]`
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProgramsFile {
    /// Where approved programs are put, for a person to load.
    pub folder: PathBuf,
    /// Whether the plant's member may release programs through the API. Otherwise only the console can.
    #[serde(default)]
    pub remote_approval: bool,
}

impl Adapter {
    /// Whether remote commands may reach the machine. Their guards have not been tested on Windows.
    pub(crate) fn takes_commands(&self) -> bool {
        match self {
            _ if cfg!(windows) => false,
            Self::Opcua(own) => !own.programs_only,
            Self::SimulatedControl(own) => !own.programs_only,
            _ => false,
        }
    }

    pub(crate) fn refuse_commands(&mut self) {
        match self {
            Self::Opcua(own) => own.programs_only = true,
            Self::SimulatedControl(own) => own.programs_only = true,
            _ => {}
        }
    }
}

/// Joins alternatives as `a, b or c`.
pub(crate) fn one_of(names: impl IntoIterator<Item = String>) -> String {
    let mut names: Vec<_> = names.into_iter().collect();
    let last = names.pop().unwrap_or_default();
    format!("{} or {last}", names.join(", "))
}

fn configure<P: Protocol>(
    field: &str,
    table: Option<&P::Settings>,
    plant: &str,
    power: Option<Power>,
    problems: &mut Problems,
) -> Option<Box<P>> {
    if let (None, Some(required)) = (table, P::REQUIRED) {
        return problems.wrong(field, "none", &format!("a table with at least {required}"));
    }
    P::configure(field, table.unwrap_or(&P::Settings::default()), plant, power, problems).map(Box::new)
}

/// Generates the machine's section, with one table per protocol, and the dispatch to each [`Protocol`].
macro_rules! protocols {
    ($($name:ident => $variant:ident($protocol:ty),)*) => {
        /// `[[agent.machine]]`
        #[derive(Clone, Debug, Default, Deserialize)]
        #[serde(deny_unknown_fields, default)]
        pub struct MachineSection {
            /// The machine's id in the registry.
            pub id: String,
            /// The protocol's name.
            pub adapter: String,
            /// The power model.
            pub power: Option<PowerFile>,
            /// What the plant allows of remote operation; nothing by default.
            pub remote: Option<RemoteFile>,
            /// Delivery of programs without remote operation.
            pub(crate) programs: Option<ProgramsFile>,
            $(
                /// The table of the protocol with this name.
                pub $name: Option<<$protocol as Protocol>::Settings>,
            )*
        }

        /// A machine's protocol with its validated configuration.
        #[derive(Clone, Debug)]
        pub enum Adapter {
            $(
                #[doc = concat!("The adapter `", stringify!($name), "`.")]
                $variant(Box<$protocol>),
            )*
        }

        impl Adapter {
            /// Its name in the configuration.
            pub fn name(&self) -> &'static str {
                match self { $(Self::$variant(_) => stringify!($name),)* }
            }

            /// One fault for each setting that has no effect.
            pub fn ignored_settings(&self) -> Vec<Fault> {
                match self { $(Self::$variant(own) => own.ignored_settings(),)* }
            }

            pub(crate) fn check_checkpoint(&self, checkpoint: &[u8]) -> Result<(), Unreadable> {
                match self { $(Self::$variant(_) => <$protocol>::check_checkpoint(checkpoint),)* }
            }

            pub(crate) async fn replay(self, context: AdapterContext, player: &mut Player) -> Result<(), StartError> {
                match self { $(Self::$variant(own) => own.replay(context, player).await,)* }
            }

            pub(crate) fn configure(
                field: &str,
                section: &MachineSection,
                plant: &str,
                power: Option<Power>,
                problems: &mut Problems,
            ) -> Option<Self> {
                let name = section.adapter.as_str();
                $(if section.$name.is_some() && name != stringify!($name) {
                    let accepted = format!("no such table with adapter = {name:?}");
                    problems.wrong::<()>(&format!("{field}.{}", stringify!($name)), "a table", &accepted);
                })*
                let table = format!("{field}.{name}");
                $(if name == stringify!($name) {
                    return configure(&table, section.$name.as_ref(), plant, power, problems).map(Self::$variant);
                })*
                problems.wrong(&format!("{field}.adapter"), name, &one_of([$(stringify!($name).to_owned()),*]))
            }
        }

        /// Starts the adapters of these machines.
        pub(crate) fn start(machines: &[&Machine], host: &mut dyn Host) -> Result<(), StartError> {
            $(
                let own = machines.iter().filter_map(|machine| match &machine.adapter {
                    Adapter::$variant(own) => Some((machine.id.clone(), (**own).clone())),
                    _ => None,
                });
                let own: Vec<_> = own.collect();
                if !own.is_empty() {
                    <$protocol>::start(own, host)?;
                }
            )*
            Ok(())
        }

        /// Every URL scheme with its default port.
        pub(crate) fn schemes() -> impl Iterator<Item = (&'static str, Option<u16>)> {
            [$(<$protocol>::SCHEMES),*].concat().into_iter()
        }

        /// Probes with the protocol that has this scheme, if there is one.
        pub(crate) async fn probe(scheme: &str, request: &Request, report: &mut Report) -> Option<Result<(), String>> {
            $(if <$protocol>::SCHEMES.iter().any(|(own, _)| *own == scheme) {
                return Some(<$protocol>::probe(request, report).await);
            })*
            None
        }
    };
}

protocols! {
    manual => Manual(millpool_agent_core::manual::Options),
    simulated => Simulated(millpool_agent_simulator::Options),
    simulated_control => SimulatedControl(millpool_agent_simulator::SimulatedControl),
    mtconnect => Mtconnect(millpool_agent_mtconnect::Options),
    opcua => Opcua(millpool_agent_opcua::Options),
    sparkplug => Mqtt(millpool_agent_mqtt::Options),
    modbus => Modbus(millpool_agent_modbus::Modbus),
    s7 => S7(millpool_agent_s7::S7),
    http => Http(millpool_agent_http::Http),
}
