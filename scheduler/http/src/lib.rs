//! The web listener: the API as JSON, sign-in, drawings, spreadsheets and the web app's files.
//!
//! RPCs are translated and passed to the gRPC services in this process, so they obey the same table of
//! operations, access rules and limits. A session cookie holds a bearer token like any other.

mod api_download;
mod assets;
mod auth;
mod backend;
mod connect;
mod drawings;
mod error;
mod guard;
mod inspections;
mod json;
mod listener;
mod oidc;
mod openapi;
mod proxies;
mod tables;
mod throttle;
mod transcode;

pub use assets::Assets;
pub use auth::ResetMailer;
pub use guard::is_loopback;
pub use listener::{Accepted, Io, serve};
pub use oidc::{OidcOptions, OidcSettings};
pub use proxies::TrustedProxies;
pub use transcode::transcode;

use axum::Router;
use axum::middleware::from_fn_with_state;
use axum::routing::{MethodRouter, get, post};
use millpool_scheduler_service::api::{API_DOWNLOAD, Core, path};
use std::sync::Arc;
use std::time::Duration;
use tonic::service::Routes;

/// How the web listener behaves.
pub struct Settings {
    /// Browsers reach it by HTTPS, directly or through a proxy.
    pub is_https: bool,
    /// How long a session lasts.
    pub session_lifetime: Duration,
    /// The OpenID Connect provider.
    pub oidc: Option<OidcSettings>,
    /// The web app.
    pub assets: Assets,
    /// The proxies that may state a client's address.
    pub trusted_proxies: TrustedProxies,
    /// The web app's configured address, which printed links use.
    pub web_url: Option<String>,
    /// The node belongs to `millpool-demo`, so the web app shows the demo's banner.
    pub is_demo: bool,
}

/// What every handler needs.
struct App {
    core: Core,
    backend: backend::Backend,
    settings: Settings,
    throttle: throttle::Throttle,
    inspections: inspections::Workers,
    oidc: Option<oidc::Provider>,
    mailer: Option<Arc<dyn ResetMailer>>,
}

type Shared = axum::extract::State<Arc<App>>;
type Handler = MethodRouter<Arc<App>>;

/// Every route of the web listener. `services` are the node's gRPC services. With a mailer, people can reset their
/// own passwords.
pub fn router(
    core: Core,
    services: Routes,
    mut settings: Settings,
    mailer: Option<Arc<dyn ResetMailer>>,
) -> Router {
    let app = Arc::new(App {
        mailer,
        core,
        backend: backend::Backend(services),
        oidc: settings.oidc.take().map(oidc::Provider::new),
        settings,
        throttle: throttle::Throttle::default(),
        inspections: inspections::Workers::default(),
    });
    routes()
        .into_iter()
        .fold(Router::new(), |router, (route, _, handler)| router.route(route, handler))
        .layer(from_fn_with_state(app.clone(), guard::guard))
        .with_state(app)
}

/// Each route's path, and the RPC whose rule admits to it.
pub fn route_rules() -> Vec<(&'static str, Option<&'static str>)> {
    routes().into_iter().map(|(route, rule, _)| (route, rule)).collect()
}

/// The routes. One without an RPC is public, or checks a password or session itself. Every RPC that a handler calls is
/// authorised again.
fn routes() -> Vec<(&'static str, Option<&'static str>, Handler)> {
    vec![
        ("/auth/session", None, get(auth::session)),
        ("/auth/sign-in", None, post(auth::sign_in)),
        ("/auth/sign-out", None, post(auth::sign_out)),
        ("/auth/invitation", None, post(auth::invitation)),
        ("/auth/accept", None, post(auth::accept)),
        ("/auth/apply", None, post(auth::apply)),
        ("/auth/password", None, post(auth::change_password)),
        ("/auth/forgot", None, post(auth::forgot)),
        ("/auth/totp", None, post(auth::totp)),
        ("/auth/oidc/start", None, get(oidc::start)),
        ("/auth/oidc/callback", None, get(oidc::callback)),
        ("/drawings", Some(path::UploadDrawing), post(drawings::upload)),
        ("/drawings/{booking}/{sha256}", Some(path::DownloadDrawing), get(drawings::download)),
        ("/inspections", Some(path::UploadDrawing), post(inspections::own)),
        ("/inspections/{booking}/{sha256}", Some(path::DownloadDrawing), get(inspections::attached)),
        ("/tables/machines", Some(path::ImportMachines), post(tables::import::machines)),
        ("/tables/calendar", Some(path::PutCalendar), post(tables::import::calendar)),
        ("/tables/orders", Some(path::Book), post(tables::import::orders)),
        ("/tables/own", Some(path::PlanOwnWork), post(tables::import::own)),
        ("/tables/templates/{file}", None, get(tables::export::template)),
        ("/tables/export/{file}", Some(path::ListMachines), get(tables::export::list)),
        (API_DOWNLOAD, Some(path::GetConnection), get(api_download::download)),
        ("/downloads/{file}", Some(path::GetCheckpoint), get(tables::billing::download)),
        ("/openapi.json", None, get(openapi::document)),
        ("/", None, get(assets::file)),
        ("/{*path}", None, get(assets::file).post(connect::call)),
    ]
}
