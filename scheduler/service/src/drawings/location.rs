//! Where drawings are kept: a folder, or a bucket of an S3-compatible server.

use super::transport::Connector;
use object_store::aws::AmazonS3Builder;
use object_store::local::LocalFileSystem;
use object_store::path::Path as Key;
use object_store::prefix::PrefixStore;
use object_store::{ClientOptions, ObjectStore, RetryConfig};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use url::Url;

/// Where drawings are kept.
#[derive(Clone)]
pub enum Location {
    /// A folder, which is created with the first upload.
    Folder(PathBuf),
    /// A bucket.
    S3(Bucket),
}

/// A bucket of an S3-compatible server. Credentials are always explicit: no instance metadata service is asked.
#[derive(Clone)]
pub struct Bucket {
    /// Its name.
    pub name: String,
    /// What every key begins with; may be empty.
    pub prefix: String,
    /// The server's URL. If its host begins with the bucket's name, virtual-hosted requests are used.
    pub endpoint: String,
    /// The region that requests are signed for.
    pub region: String,
    /// The access key id.
    pub access_key: String,
    /// The secret access key.
    pub secret_key: String,
}

impl Location {
    /// Opens the object store without contacting it.
    pub fn open(&self) -> Result<Arc<dyn ObjectStore>, Box<dyn std::error::Error + Send + Sync>> {
        match self {
            Location::Folder(folder) => {
                let mut root = PathBuf::new();
                // An object key has no `..`.
                for part in std::path::absolute(folder)?.components() {
                    root.push(part);
                    root = root.canonicalize().unwrap_or(root);
                }
                Ok(Arc::new(PrefixStore::new(
                    LocalFileSystem::new().with_fsync(true),
                    Key::from_absolute_path(root)?,
                )))
            }
            Location::S3(bucket) => {
                millpool_tls::install_provider();
                let endpoint = Url::parse(&bucket.endpoint)?;
                let host = endpoint.host_str().unwrap_or_default();
                let options = ClientOptions::new().with_allow_http(endpoint.scheme() == "http");
                let store = AmazonS3Builder::new()
                    .with_client_options(options)
                    .with_http_connector(Connector)
                    // Not every server has the bulk API, and we delete one object at a time.
                    .with_disable_bulk_delete(true)
                    .with_retry(RetryConfig {
                        max_retries: 3,
                        // A retry reuses the request's signature, which is valid for 15 minutes.
                        retry_timeout: Duration::from_secs(600),
                        ..Default::default()
                    })
                    .with_bucket_name(&bucket.name)
                    .with_endpoint(&bucket.endpoint)
                    .with_virtual_hosted_style_request(host.starts_with(&format!("{}.", bucket.name)))
                    .with_region(&bucket.region)
                    .with_access_key_id(&bucket.access_key)
                    .with_secret_access_key(&bucket.secret_key)
                    .build()?;
                Ok(Arc::new(PrefixStore::new(store, bucket.prefix.as_str())))
            }
        }
    }
}
