//! Opening a store from the settings.

use crate::config::{Config, Drawings};
use crate::failed::{Failed, secret, unread};
use millpool_scheduler_service::drawings::{Bucket, DrawingStore, Location};
use std::io;
use std::path::Path;

/// The configured store for drawings.
pub(crate) fn drawing_store(config: &Config) -> Result<DrawingStore, Failed> {
    let (location, place) = location("drawings", &config.drawings, config)?;
    DrawingStore::open(&location, config.data_dir.clone())
        .map_err(|cause| unread("drawings", place, io::Error::other(cause)))
}

/// The cluster's folder in a store for backups.
pub(crate) fn cluster_folder(config: &Config) -> String {
    object_store::path::Path::from(config.cluster_id.as_str()).into()
}

/// The object store that a setting names, with its credentials, and its name for messages.
pub(crate) fn location<'a>(
    setting: &str,
    place: &'a Drawings,
    config: &'a Config,
) -> Result<(Location, &'a Path), Failed> {
    Ok(match place {
        Drawings::Own => (Location::Folder(config.data_dir.join(setting)), config.data_dir.as_path()),
        Drawings::Folder(folder) => (Location::Folder(folder.clone()), folder.as_path()),
        Drawings::S3 { bucket, prefix, endpoint, region, credentials_file } => {
            let keys = secret("s3_credentials_file", credentials_file)?;
            let (access_key, secret_key) = keys.split_once(':').ok_or_else(|| {
                unread(
                    "s3_credentials_file",
                    credentials_file,
                    io::Error::other("it must hold ACCESS_KEY_ID:SECRET_ACCESS_KEY"),
                )
            })?;
            let bucket = Bucket {
                name: bucket.clone(),
                prefix: prefix.clone(),
                endpoint: endpoint.clone(),
                region: region.clone(),
                access_key: access_key.trim().to_owned(),
                secret_key: secret_key.trim().to_owned(),
            };
            (Location::S3(bucket), Path::new(endpoint))
        }
    })
}
