//! Validated options of an OPC UA server and its machines.

use crate::signals::Signal;
use crate::user_certificate::UserCertificate;
use millpool_agent_core::event::Time;
use millpool_agent_core::history::Rules;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::mapping::SignalTable;
use millpool_agent_core::state_rules::StateRules;
use std::collections::BTreeMap;
use std::time::Duration;

/// Default interval between renewals of a secure channel's keys.
pub const CHANNEL_LIFETIME: Duration = Duration::from_secs(600);

/// How messages are secured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Security {
    /// Not at all: for a control that can do nothing else, on a network of its own.
    None,
    /// A policy and mode of the plant's choice.
    Chosen {
        /// The policy.
        policy: Policy,
        /// Messages are signed, and not encrypted.
        sign_only: bool,
        /// A certificate among the trusted ones is enough; its names and dates are not looked at.
        pinned: bool,
    },
    /// Signed and encrypted with Basic256Sha256 or, if the server lacks that, with one of the newer AES policies.
    Basic256Sha256 {
        /// A certificate among the trusted ones is enough; its names and dates are not looked at.
        pinned: bool,
    },
}

/// A security policy of OPC UA.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// Basic256Sha256, or else one of the AES policies.
    Any,
    /// Aes128_Sha256_RsaOaep.
    Aes128,
    /// Aes256_Sha256_RsaPss.
    Aes256,
}

/// A server, and how it is spoken to. Machines behind equal ones share a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    /// E.g. `opc.tcp://10.1.2.3:4840`.
    pub url: String,
    /// How messages are secured.
    pub security: Security,
    /// Basic256 and Basic128Rsa15 are accepted if the server offers nothing better.
    pub allow_deprecated: bool,
    /// The agent's credentials.
    pub identity: Identity,
    /// The certificate that an anonymous identity presents in place of a password.
    pub user_certificate: Option<UserCertificate>,
    /// Values are sampled and sent this often.
    pub interval: Duration,
    /// The secure channel's keys are renewed this often.
    pub channel_lifetime: Duration,
}

/// How one machine is read.
#[derive(Clone, Debug)]
pub struct MachineOptions {
    /// Its browse name among the server's machines, or `nsu=URI;...`; may be left out where there is but one.
    pub machine: Option<String>,
    /// The source of event timestamps.
    pub time: Time,
    /// Nodes of signals that the companion specifications do not have, or that are elsewhere.
    pub signals: BTreeMap<Signal, SignalTable>,
    /// Settings for event derivation.
    pub rules: Rules,
    /// The plant's rules for the state; the machine's own signals decide if there are none.
    pub state_rules: StateRules,
}

/// A machine behind a server.
#[derive(Clone, Debug)]
pub struct Options {
    /// Its server.
    pub server: Server,
    /// Itself.
    pub machine: MachineOptions,
    /// The plant accepts programs for it, but no commands.
    pub programs_only: bool,
}

impl Options {
    /// Whether remote operation is ruled out: by weak security, or by rules, whose held values are unfit for interlocks.
    pub fn is_read_only(&self) -> bool {
        match self.server.security {
            _ if self.server.allow_deprecated || !self.machine.state_rules.is_empty() => true,
            Security::None => self.server.identity != Identity::Anonymous,
            Security::Chosen { sign_only, .. } => sign_only,
            Security::Basic256Sha256 { .. } => false,
        }
    }
}
