//! The signals that cancel a solve.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use anyhow::Context;
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::exit::{Failure, KILLED};

/// Installs the signal handlers: the first signal cancels the solve, and the second ends the process.
pub(crate) fn install(cancel: &Arc<AtomicBool>) -> Result<(), Failure> {
    let installed = [SIGINT, SIGTERM].into_iter().try_for_each(|signal| register(signal, cancel));
    installed.context("cannot install signal handlers").map_err(Failure::Solver)
}

fn register(signal: i32, cancel: &Arc<AtomicBool>) -> std::io::Result<()> {
    flag::register_conditional_shutdown(signal, KILLED, cancel.clone())?;
    flag::register(signal, cancel.clone())?;
    Ok(())
}
