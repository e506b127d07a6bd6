//! The signals that stop a coordinator.

use tokio::signal::unix::{SignalKind, signal};

/// Resolves on SIGTERM or SIGINT. In a terminal it also resolves on SIGHUP, which means that the terminal was
/// closed. Elsewhere SIGHUP asks for a reload, which is not supported, so it only logs a warning.
pub(crate) async fn signalled(in_terminal: bool) {
    let (Ok(mut term), Ok(mut int), Ok(mut hangup)) =
        (signal(SignalKind::terminate()), signal(SignalKind::interrupt()), signal(SignalKind::hangup()))
    else {
        tracing::error!("cannot install signal handlers; stop this process with SIGKILL, which is safe");
        return std::future::pending().await;
    };

    loop {
        tokio::select! {
            _ = term.recv() => return,
            _ = int.recv() => return,
            _ = hangup.recv() => {
                if in_terminal {
                    return;
                }
                tracing::warn!("SIGHUP is ignored: settings are read only at start-up");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[tokio::test]
    async fn a_hangup_stops_a_node_only_in_its_terminal() {
        for (in_terminal, signal, stops) in
            [(false, "-HUP", false), (false, "-TERM", true), (true, "-HUP", true)]
        {
            let mut signalled = Box::pin(signalled(in_terminal));
            let within = Duration::from_millis;
            assert!(tokio::time::timeout(within(10), &mut signalled).await.is_err(), "it listens");
            let own = std::process::id().to_string();
            assert!(std::process::Command::new("kill").args([signal, &own]).status().unwrap().success());
            let patience = within(if stops { 10_000 } else { 200 });
            let stopped = tokio::time::timeout(patience, signalled).await.is_ok();
            assert_eq!(stopped, stops, "{signal}, in a terminal: {in_terminal}");
        }
    }
}
