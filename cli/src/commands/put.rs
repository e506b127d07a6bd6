//! Options shared by the `put` commands: input file, expected revision and request id.
//!
//! Flags change what is there and create what is not. A file is the whole of it: it creates, unless it
//! carries the revision that it replaces.

use super::repeat::RepeatArgs;
use crate::failure::Failure;
use crate::json;
use clap::Args;
use millpool_tables::values::Clock;
use prost::Message;
use std::path::{Path, PathBuf};

/// Flags of every put.
#[derive(Args, Clone, Debug)]
pub(crate) struct PutArgs {
    /// Read the whole record from a JSON or TOML file that uses the API's field names ('-' reads JSON from standard input)
    #[arg(long, value_name = "FILE")]
    pub(crate) file: Option<PathBuf>,
    /// Update only if the stored revision is this one [default: the file's revision, or the current one]
    #[arg(long, value_name = "N")]
    pub(crate) expected_revision: Option<u64>,
    /// Whether it is repeated
    #[command(flatten)]
    pub(crate) repeat: RepeatArgs,
}

impl PutArgs {
    /// The revision that shall be replaced.
    pub(crate) fn expected(&self, seen: u64) -> u64 {
        self.expected_revision.unwrap_or(seen)
    }

    /// Whether an earlier try has done it: all that the flags say is there. Sent again, it would name another revision
    /// than the first time, and be refused.
    pub(crate) fn was_done<T: PartialEq>(&self, there: &Option<T>, wanted: &T) -> bool {
        self.repeat.is_repeated() && there.as_ref() == Some(wanted)
    }
}

/// A message of the contract from a file.
pub(crate) fn from_file<M: Message + Default>(name: &str, path: &Path, clock: &Clock) -> Result<M, Failure> {
    from_full_file(name, path, clock, &[])
}

/// The same, where it must have these fields: what is left out of the others is nothing, or 0.
pub(crate) fn from_full_file<M: Message + Default>(
    name: &str,
    path: &Path,
    clock: &Clock,
    needed: &[&str],
) -> Result<M, Failure> {
    let refused = |told: String| Failure::Usage(format!("--file {}: {told}", path.display()));
    let value = json::file(path)?;
    if let Some(field) = json::left_out(name, &value, needed) {
        return Err(refused(format!("{field} is missing; give a value, even if it is 0")));
    }
    json::read(name, value, clock).map_err(refused)
}

/// Sets what a flag says.
pub(crate) fn set<T>(to: &mut T, from: &Option<impl Clone + Into<T>>) {
    if let Some(from) = from {
        *to = from.clone().into();
    }
}

/// Sets a list that a flag names as a whole.
pub(crate) fn set_all<T: Clone>(to: &mut Vec<T>, from: &[T]) {
    if !from.is_empty() {
        *to = from.to_vec();
    }
}

/// Checks that something new got all that it needs.
pub(crate) fn lacks(what: &str, id: &str, flags: &[(&str, bool)]) -> Result<(), Failure> {
    let missing: Vec<&str> = flags.iter().filter_map(|(flag, missing)| missing.then_some(*flag)).collect();
    if missing.is_empty() {
        return Ok(());
    }
    Err(Failure::Usage(format!("there is no {what} '{id}' yet; to create it, give {}", missing.join(", "))))
}
