//! `--check-stores`: every operation that drawings and backups need, on a test object.

use super::{folders, open::location};
use crate::config::{Config, Drawings};
use crate::tokens::random_token;
use anyhow::{Context as _, Result, anyhow, ensure};
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{StreamExt as _, stream};
use millpool_scheduler_service::drawings::write_object;
use object_store::path::Path as Key;
use object_store::{ObjectStore, ObjectStoreExt as _};
use std::os::unix::fs::MetadataExt as _;
use std::time::Instant;

/// Enough for an upload in two parts.
const TEST_BYTES: usize = (5 << 20) + 1024;

const SANDBOX: &str = "This ran outside the service, which under systemd can write only to its data folder and to \
    ReadWritePaths. `millpool doctor` checks from inside it.";

/// An error and its first cause. The stores' errors already quote theirs.
pub(super) fn with_cause(error: &anyhow::Error) -> String {
    let (text, cause) = (error.to_string(), error.source().map(ToString::to_string).unwrap_or_default());
    if text.contains(&cause) { text } else { format!("{text}: {cause}") }
}

/// Writes, reads, lists and deletes a test object in the stores for drawings and backups. Returns what to print.
pub fn check_stores(config: &Config) -> BoxFuture<'_, Result<String>> {
    Box::pin(async move {
        // Root would pass where the service fails, and could leave a folder that the service cannot open.
        ensure!(
            !rustix::process::geteuid().is_root()
                || !config.data_dir.metadata().is_ok_and(|data| data.uid() != 0),
            "{} belongs to another user; run this as the service's user, with sudo -u millpool",
            config.data_dir.display()
        );
        folders::check(config).map_err(|failed| anyhow!("{failed}"))?;
        let mut report = Vec::new();
        for (setting, place) in [
            ("drawings", Some(&config.drawings)),
            ("backups", config.backups.as_ref().map(|backups| &backups.place)),
        ] {
            let Some(place) = place.filter(|place| **place != Drawings::Own) else {
                let is_on_nodes = place.is_some() && setting == "backups";
                report.push(format!("{setting}: {}", if is_on_nodes { "on the nodes" } else { "not set" }));
                continue;
            };
            let (location, name) = location(setting, place, config).map_err(|failed| anyhow!("{failed}"))?;
            let store = location.open().map_err(anyhow::Error::from_boxed)?;
            let remedy = match place {
                Drawings::S3 { .. } => "s3_endpoint, s3_region, s3_addressing and the key's permissions",
                _ => "the folder's owner, mount and free space",
            };
            let mbit_per_s = exercise(&store, TEST_BYTES).await.map_err(|error| {
                anyhow!("{setting} at {}: {}\nCheck {remedy}.", name.display(), with_cause(&error))
            })?;
            report.push(format!(
                "{setting} at {}: written at {mbit_per_s:.1} Mbit/s, read, listed and deleted",
                name.display()
            ));
        }
        report.push(SANDBOX.to_owned());
        Ok(report.join("\n"))
    })
}

/// Returns the upload's speed, Mbit/s.
pub(super) async fn exercise(store: &dyn ObjectStore, bytes: usize) -> Result<f64> {
    let token = random_token()?;
    let key = Key::from(format!("check-{}.tmp", &token[..16]));
    let content = Bytes::from(token.repeat(bytes / token.len()));
    store.put(&key, token.into()).await.context("cannot write")?;
    let checked = async {
        let begun = Instant::now();
        write_object(store, &key, stream::iter([Ok(content.clone())]).boxed())
            .await
            .context("cannot write in parts")?;
        let mbit_per_s = content.len() as f64 * 8e-6 / begun.elapsed().as_secs_f64();
        let read = async { store.get(&key).await?.bytes().await }.await.context("cannot read")?;
        ensure!(read == content, "the content of {key} has changed");
        let listing = store.list_with_delimiter(None).await.context("cannot list")?;
        ensure!(listing.objects.iter().any(|object| object.location == key), "the listing lacks {key}");
        Ok(mbit_per_s)
    };
    let checked = checked.await;
    let deleted = store.delete(&key).await.with_context(|| format!("cannot delete {key}"));
    checked.and_then(|speed| deleted.map(|()| speed))
}
