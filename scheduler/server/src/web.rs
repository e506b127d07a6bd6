//! Setting up the web listener and the store for drawings from the configuration.

use crate::api::Core;
use crate::config::{Config, Drawings, Web};
use crate::connections;
use crate::failed::{Failed, unread};
use crate::tls::Renewable;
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
    tls: Option<(Arc<rustls::ServerConfig>, Arc<Renewable>)>,
}

impl Prepared {
    pub(crate) fn of(web: &Web, files: Files) -> Result<Self, Failed> {
        let tls = web.tls.clone().map(|(cert, key)| {
            let (own, _) = Renewable::open([("web_tls_cert", cert), ("web_tls_key", key)])?;
            Ok::<_, Failed>((own.server(&["h2", "http/1.1"], None)?, own))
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
        let (tls, own) = self.tls.unzip();
        if let Some(own) = own {
            tokio::spawn(own.follow(|_| Ok(())));
        }
        http::serve(router, incoming.boxed(), tls, stop).await;
    }
}

/// The configured store for drawings.
pub(crate) fn drawing_store(config: &Config) -> Result<DrawingStore, Failed> {
    let (location, place) = location(&config.drawings, config)?;
    DrawingStore::open(&location, config.data_dir.clone())
        .map_err(|cause| unread("drawings", place, io::Error::other(cause)))
}

/// An object store with its credentials, and its name for messages.
pub(crate) fn location<'a>(place: &'a Drawings, config: &'a Config) -> Result<(Location, &'a Path), Failed> {
    Ok(match place {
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
    })
}

fn secret(setting: &'static str, file: &Path) -> Result<String, Failed> {
    let text = millpool_files::text(file).map_err(|source| unread(setting, file, source))?;
    Ok(text.trim().to_owned())
}
