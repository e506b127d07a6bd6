//! The signals that interrupt a command.

use signal_hook::consts::SIGINT;
use signal_hook::low_level::emulate_default_handler;
use std::cell::Cell;
use tokio::signal::unix::{SignalKind, signal};

/// Waits for a signal, and remembers whether it was Ctrl-C.
#[derive(Default)]
pub(crate) struct Interrupt {
    by_ctrl_c: Cell<bool>,
}

impl Interrupt {
    /// Resolves on the next SIGTERM or SIGINT. It never resolves if the handlers cannot be installed.
    pub(crate) async fn wait(&self) {
        let (Ok(mut term), Ok(mut int)) = (signal(SignalKind::terminate()), signal(SignalKind::interrupt()))
        else {
            return std::future::pending().await;
        };

        tokio::select! {
            _ = term.recv() => {}
            _ = int.recv() => self.by_ctrl_c.set(true),
        }
    }

    /// After Ctrl-C, ends the process by SIGINT, because only that makes a shell leave its loop.
    pub(crate) fn reraise_ctrl_c(&self) {
        if self.by_ctrl_c.get() {
            // If this fails, the process ends with its exit code instead.
            let _ = emulate_default_handler(SIGINT);
        }
    }
}
