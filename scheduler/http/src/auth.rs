//! The routes under `/auth`. All but `/auth/totp` respond with the session as it is afterwards.

use crate::error::{Error, Result};
use crate::guard::{SESSION, cookie, set_cookie, side};
use crate::proxies::Client;
use crate::throttle::Counter;
use crate::{App, Shared, json};
use axum::Extension;
use axum::body::Body;
use axum::http::HeaderMap;
use axum::response::IntoResponse as _;
use futures::future::BoxFuture;
use millpool_alliance::people::login;
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::web::v1 as web;
use millpool_scheduler_service::api::{NewSession, ResetMail};
use std::time::Duration;

/// Sends password resets.
pub trait ResetMailer: Send + Sync {
    /// The web app's configured address. A request's Host header must never decide where a link leads.
    fn web_url(&self) -> &str;
    /// Sends the email, and logs a failure.
    fn send(&self, mail: ResetMail) -> BoxFuture<'_, ()>;
}

fn respond(app: &App, request: &HeaderMap, known: Option<web::Session>) -> Result {
    let session = web::Session {
        can_reset_password: app.mailer.is_some(),
        now_ms: app.core.clock.now_ms(),
        clock_scale: app.core.clock.stretch_s(Duration::from_secs(1)) as u32,
        setup_needed: app.core.needs_first_operator(),
        oidc_name: app.oidc.as_ref().map(|oidc| oidc.settings.name.clone()).unwrap_or_default(),
        is_demo: app.settings.is_demo,
        is_drill: app.core.is_drill(),
        web_url: app.settings.web_url.clone().unwrap_or_default(),
        ..known.unwrap_or_default()
    };
    json::respond("web.v1.Session", &session, request)
}

async fn current(app: &App, request: &HeaderMap, token: &str) -> Result {
    respond(app, request, Some(app.core.describe_session(token, &side(request)).await?))
}

async fn opened(app: &App, request: &HeaderMap, session: NewSession) -> Result {
    let mut response = current(app, request, &session.token).await?;
    set_cookie(app, &mut response, (SESSION, &session.token), app.settings.session_lifetime);
    Ok(response)
}

fn password_counters(typed_login: &str, client: Client) -> [Counter; 3] {
    let login = login("login", typed_login).unwrap_or_default();
    [Counter::LoginFrom(login.clone(), client.0), Counter::Login(login), Counter::Address(client.0)]
}

pub(crate) async fn session(app: Shared, headers: HeaderMap) -> Result {
    match cookie(&app, &headers, SESSION) {
        Some(token) => current(&app, &headers, &token).await,
        None => respond(&app, &headers, None),
    }
}

pub(crate) async fn sign_in(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request: web::SignInRequest = json::read("web.v1.SignInRequest", &headers, body).await?;
    let attempt = app.core.sign_in(&request.login, &request.password, app.settings.session_lifetime);
    opened(&app, &headers, app.throttle.guess(&password_counters(&request.login, client), attempt).await?)
        .await
}

pub(crate) async fn sign_out(app: Shared, headers: HeaderMap) -> Result {
    let ended = match cookie(&app, &headers, SESSION) {
        Some(token) => app.core.sign_out(&token).await,
        None => Ok(()),
    };
    // The browser forgets the session even if the cluster cannot end it now.
    let mut response =
        ended.map_err(Error::from).and_then(|()| respond(&app, &headers, None)).into_response();
    set_cookie(&app, &mut response, (SESSION, ""), Duration::ZERO);
    Ok(response)
}

pub(crate) async fn invitation(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request: web::InvitationRequest = json::read("web.v1.InvitationRequest", &headers, body).await?;
    let person =
        app.throttle.guess(&[Counter::Address(client.0)], app.core.invited(&request.invitation)).await?;
    respond(&app, &headers, Some(web::Session { person: Some(person), ..Default::default() }))
}

pub(crate) async fn accept(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request: web::InvitationRequest = json::read("web.v1.InvitationRequest", &headers, body).await?;
    let attempt =
        app.core.accept_invitation(&request.invitation, &request.password, app.settings.session_lifetime);
    opened(&app, &headers, app.throttle.guess(&[Counter::Address(client.0)], attempt).await?).await
}

pub(crate) async fn apply(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request = json::read("web.v1.ApplyRequest", &headers, body).await?;
    app.throttle.attempt(&[Counter::Applications(client.0)])?;
    app.core.apply(request).await?;
    respond(&app, &headers, None)
}

pub(crate) async fn change_password(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request = json::read("web.v1.ChangePasswordRequest", &headers, body).await?;
    let token = cookie(&app, &headers, SESSION).unwrap_or_default();
    let login = app.core.signed_in(&token).await?.map(|person| person.login).unwrap_or_default();
    app.throttle
        .guess(&password_counters(&login, client), app.core.change_password(&token, &request))
        .await?;
    current(&app, &headers, &token).await
}

pub(crate) async fn totp(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request = json::read("web.v1.TotpRequest", &headers, body).await?;
    let token = cookie(&app, &headers, SESSION).unwrap_or_default();
    let counter = app
        .core
        .signed_in(&token)
        .await?
        .map_or(Counter::Address(client.0), |person| Counter::Codes(person.login));
    let response = app.throttle.guess(&[counter], app.core.second_factor(&token, &request)).await?;
    json::respond("web.v1.TotpResponse", &response, &headers)
}

pub(crate) async fn forgot(
    app: Shared,
    Extension(client): Extension<Client>,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let request: web::ForgotPasswordRequest =
        json::read("web.v1.ForgotPasswordRequest", &headers, body).await?;
    let mailer = app.mailer.clone().ok_or_else(|| {
        Refusal::new(
            Reason::WrongStatus,
            msg!(
                "reset-needs-email",
                "this alliance sends no email; ask your company's administrator to reset your password"
            ),
        )
    })?;
    app.throttle.attempt(&[Counter::Resets(login("login", &request.login)?), Counter::Address(client.0)])?;
    // In the background, so that neither the response nor its time reveals who has an account.
    let core = app.core.clone();
    tokio::spawn(async move {
        match core.begin_reset(&request, mailer.web_url()).await {
            Ok(Some(mail)) => mailer.send(mail).await,
            Ok(None) => {}
            Err(status) => tracing::warn!(%status, "cannot begin a password reset"),
        }
    });
    respond(&app, &headers, None)
}
