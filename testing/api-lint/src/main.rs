//! Rejects new exhaustive public types, and new fields or variants on released ones.
//!
//! It parses the sources and compiles nothing. Generated protobuf code and types that a macro names are therefore not seen;
//! `make semver` checks the latter.

mod baseline;
mod modules;
#[cfg(test)]
mod tests;
mod visible;

use anyhow::{Context as _, bail};
use std::path::Path;
use workspace_hack as _;

fn main() -> anyhow::Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let types = |workspace| modules::read(Path::new(workspace)).map(|all| visible::exhaustive_types(&all));
    match &arguments[..] {
        [verb, workspace] if verb == "list" => print!("{}", baseline::write(&types(workspace)?)),
        [verb, workspace, file] if verb == "check" => {
            let released = std::fs::read_to_string(file).with_context(|| format!("cannot read {file}"))?;
            let problems = baseline::problems(&released, &types(workspace)?);
            if !problems.is_empty() {
                bail!("see \"Extend a released type\" in CONTRIBUTING.md\n{}", problems.join("\n"));
            }
        }
        _ => bail!("usage: millpool-api-lint check WORKSPACE BASELINE, or millpool-api-lint list WORKSPACE"),
    }
    Ok(())
}
