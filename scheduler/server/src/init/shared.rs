//! The settings that `init` gives to every node.

use crate::config::{Flags, Settings};
use anyhow::{Result, ensure};
use std::path::Path;

const CHOSEN: &[&str] = &[
    "node_id",
    "initial_cluster",
    "single",
    "insecure_dev",
    "tls_cert",
    "tls_key",
    "peer_ca",
    "operator_token_file",
];
const FROM_HOST: &[&str] = &["public_listen", "peer_listen", "public_address", "peer_address"];
/// Paths, besides the settings whose names end in `_file`.
const PATHS: &[&str] =
    &["data_dir", "drawings", "backups", "web_tls_cert", "web_tls_key", "web_root", "otlp_ca", "acme_ca"];
/// The value of `backups` that is not a path.
pub(super) const BACKUPS_ON_NODES: &str = "nodes";

/// The settings of the flags and of `--config`, with paths that do not depend on a node's working directory.
pub(super) fn settings(flags: Flags, in_place: bool) -> Result<Settings> {
    let mut given = toml::Table::try_from(flags.merged()?)?;
    for (name, value) in &mut given {
        let name = name.as_str();
        ensure!(
            !CHOSEN.contains(&name),
            "{name} is chosen by this command; omit it, and edit the node's file if you must"
        );
        ensure!(!FROM_HOST.contains(&name), "{name} follows from each node's HOST:PORT; set that instead");
        if let toml::Value::String(path) = value
            && (PATHS.contains(&name) || name.ends_with("_file"))
            && !path.contains("://")
            && (name, path.as_str()) != ("backups", BACKUPS_ON_NODES)
            && Path::new(path).is_relative()
        {
            ensure!(in_place, "{name} is {path:?}; accepted: an absolute path on the nodes");
            *path = std::path::absolute(&*path)?.display().to_string();
        }
    }
    Ok(given.try_into()?)
}
