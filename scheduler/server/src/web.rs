//! Setting up the web listener from the configuration.

use crate::acme::Acme;
use crate::api::{Core, ResetMail};
use crate::config::Web;
use crate::failed::{Failed, secret};
use crate::mail::Mailer;
use crate::tls::Renewable;
use crate::{connections, health};
use axum::routing::get;
use futures::StreamExt as _;
use futures::future::BoxFuture;
use millpool_scheduler_http::{self as http, Accepted, Assets, OidcSettings, Settings};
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
                options: oidc.options.clone(),
            })
        });
        let settings = Settings {
            is_https: web.is_https(),
            session_lifetime: Duration::from_secs(web.session_hours * 3600),
            oidc: oidc.transpose()?,
            assets: web.root.clone().map_or(Assets::Embedded(files), Assets::Folder),
            trusted_proxies: web.trusted_proxies.clone(),
            web_url: web.url.clone(),
            is_demo: web.is_demo,
        };
        Ok(Prepared { settings, tls: tls.transpose()? })
    }

    /// Prefers the certificate from an ACME authority to that of the files.
    pub(crate) fn with_acme(mut self, acme: Option<&Acme>) -> Self {
        if let (Some((tls, own)), Some(acme)) = (&mut self.tls, acme) {
            Arc::make_mut(tls).cert_resolver = acme.resolver(own.clone());
        }
        self
    }

    /// The certificate of the files.
    pub(crate) fn certificate(&self) -> Option<Arc<Renewable>> {
        self.tls.as_ref().map(|(_, own)| own.clone())
    }

    pub(crate) async fn serve(
        self,
        core: Core,
        services: Routes,
        mailer: Option<Mailer>,
        incoming: TcpIncoming,
        stop: watch::Receiver<bool>,
    ) {
        let incoming = connections::limited(incoming, connections::WEB).filter_map(|accepted| async {
            let Ok(connection) = accepted else {
                tokio::time::sleep(ACCEPT_PAUSE).await;
                return None;
            };
            let peer = connection.connect_info().remote_addr()?.ip();
            let busy = connection.busy();
            Some(Accepted::new(Box::new(connection.kept_alive_by_writes()), peer, busy))
        });
        let health = get(health::brief).with_state(core.clone());
        let resets = mailer
            .zip(self.settings.web_url.clone())
            .map(|(mailer, url)| Arc::new(Resets { mailer, url }) as Arc<dyn http::ResetMailer>);
        let router = http::router(core, services, self.settings, resets).route("/health", health);
        let (tls, own) = self.tls.unzip();
        if let Some(own) = own {
            tokio::spawn(own.reload_on_change(|_| Ok(())));
        }
        http::serve(router, incoming.boxed(), tls, stop).await;
    }
}

struct Resets {
    mailer: Mailer,
    url: String,
}

impl http::ResetMailer for Resets {
    fn web_url(&self) -> &str {
        &self.url
    }

    fn send(&self, mail: ResetMail) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if let Err(error) = self.mailer.send(&mail.to, &mail.subject, &mail.text).await {
                tracing::warn!(cause = %error.cause, "cannot email a password reset");
            }
        })
    }
}
