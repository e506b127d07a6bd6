//! The time of an alliance whose clock is simulated, as the demo's is.
//!
//! It replaces this computer's time before a command runs, so that every relative date follows it:
//! "+5d" and "tomorrow" in the input, and "in 2 h" or "overdue" in the output.

use crate::args::Command;
use crate::client::{Client, ClientOptions};
use crate::connection::{ConnectionArgs, Environment};
use jiff::Timestamp;
use millpool_proto::v1::GetStatusRequest;
use std::time::Duration;

/// The longest wait for one node.
const NODE_WAIT: Duration = Duration::from_secs(3);

/// False for the commands that never use the cluster's time.
pub(crate) fn matters_to(command: &Command) -> bool {
    !matches!(
        command,
        Command::Login
            | Command::Logout
            | Command::Inspect(_)
            | Command::Template(_)
            | Command::Restore { .. }
            | Command::Completions { .. }
    )
}

/// None if the cluster keeps real time, or does not respond. The command itself reports a failure.
pub(crate) async fn simulated_now(
    connection: &ConnectionArgs,
    environment: &Environment,
) -> Option<Timestamp> {
    // Only development nodes can simulate time, and they have no TLS.
    let options = connection.options(environment).ok().filter(|options| options.tls.is_none())?;

    let once_each = ClientOptions {
        attempts_max: options.endpoints.len() as u32,
        attempt_timeout: options.attempt_timeout.min(NODE_WAIT),
        ..options
    };
    let status = Client::new(once_each).ok()?.get_status(GetStatusRequest {}).await.ok()?;

    Timestamp::from_second(status.simulated_now_s).ok().filter(|_| status.simulated_now_s > 0)
}
