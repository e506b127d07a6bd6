//! Setting up the web listener and the store for drawings from the configuration.

use crate::api::Core;
use crate::config::{Config, Drawings, Web};
use crate::connections;
use crate::failed::{Failed, unread};
use futures::StreamExt as _;
use millpool_scheduler_http::{self as http, Assets, Io, OidcSettings, Settings};
use millpool_scheduler_service::drawings::{Bucket, DrawingStore, Location};
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tonic::service::Routes;
use tonic::transport::server::{Connected as _, TcpIncoming};

/// The web app's files by path, compressed with gzip.
pub type Files = &'static [(&'static str, &'static [u8])];

/// How long the listener pauses after a connection that could not be accepted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// A web listener whose files have been read.
pub(crate) struct Prepared {
    settings: Settings,
    tls: Option<Arc<rustls::ServerConfig>>,
}

impl Prepared {
    pub(crate) fn of(web: &Web, files: Files) -> Result<Self, Failed> {
        let read =
            |setting, file: &Path| millpool_files::read(file).map_err(|source| unread(setting, file, source));
        let tls = web.tls.as_ref().map(|(cert, key)| {
            let tls = http::tls(&read("web_tls_cert", cert)?, &read("web_tls_key", key)?);
            tls.map_err(|e| {
                Failed::Tls(format!("{} and {}, for the web listener: {e}", cert.display(), key.display()))
            })
        });
        let oidc = web.oidc.as_ref().map(|oidc| {
            let client_secret =
                oidc.client_secret_file.as_ref().map(|file| secret("oidc_client_secret_file", file));
            Ok::<_, Failed>(OidcSettings {
                name: oidc.name.clone(),
                issuer: oidc.issuer.clone(),
                client_id: oidc.client_id.clone(),
                client_secret: client_secret.transpose()?,
                web_url: web.url.clone().unwrap_or_default(),
            })
        });
        let settings = Settings {
            is_https: web.is_https(),
            session_lifetime: Duration::from_secs(web.session_hours * 3600),
            oidc: oidc.transpose()?,
            assets: web.root.clone().map_or(Assets::Embedded(files), Assets::Folder),
        };
        Ok(Prepared { settings, tls: tls.transpose()? })
    }

    pub(crate) async fn serve(
        self,
        core: Core,
        services: Routes,
        incoming: TcpIncoming,
        stop: watch::Receiver<bool>,
    ) {
        let incoming = connections::limited(incoming, connections::WEB).filter_map(|accepted| async {
            let Ok(connection) = accepted else {
                tokio::time::sleep(ACCEPT_PAUSE).await;
                return None;
            };
            let peer = connection.connect_info().remote_addr()?.ip();
            Some((Box::new(connection.kept_alive_by_writes()) as Box<dyn Io>, peer))
        });
        let router = http::router(core, services, self.settings);
        http::serve(router, incoming.boxed(), self.tls, stop).await;
    }
}

/// The configured store for drawings.
pub(crate) fn drawing_store(config: &Config) -> Result<DrawingStore, Failed> {
    let (location, place) = match &config.drawings {
        Drawings::Own => (Location::Folder(config.data_dir.join("drawings")), config.data_dir.as_path()),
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
    };
    DrawingStore::open(&location, config.data_dir.clone())
        .map_err(|cause| unread("drawings", place, io::Error::other(cause)))
}

fn secret(setting: &'static str, file: &Path) -> Result<String, Failed> {
    let text = millpool_files::text(file).map_err(|source| unread(setting, file, source))?;
    Ok(text.trim_start_matches('\u{feff}').trim().to_owned())
}
