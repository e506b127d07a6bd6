//! What applies to every request: credentials, cookies, CSRF protection and security headers.

use crate::error::{Error, Result};
use crate::proxies::{Client, Peer};
use crate::{App, Shared, throttle};
use axum::extract::Request;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Redirect, Response};
use cookie::{Cookie, SameSite};
use millpool_alliance::{Reason, Refusal};
use millpool_messages::{Message, msg};
use millpool_scheduler_service::api::{Exchange, IN_DOUBT, SIDE, failed_with, reasons};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::time::Duration;
use tonic::Code;
use tonic::metadata::MetadataMap;
use url::Host;

pub(crate) const SESSION: &str = "millpool_session";

/// Styles may be inline, because the component library injects them. Scripts may not.
const POLICY: &str = "default-src 'self'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
                      font-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

pub(crate) async fn guard(app: Shared, mut request: Request, next: Next) -> Response {
    if let Some(&Peer(peer)) = request.extensions().get() {
        let client = throttle::network(app.settings.trusted_proxies.client(peer, request.headers()));
        request.extensions_mut().insert(Client(client));
    }
    let exchange = Exchange::begin(&app.core, &request);
    request.extensions_mut().insert(exchange.clone());

    let mut response = match check_host(&app, &request).and_then(|()| check_site(&app, &request)) {
        Ok(()) => route(request, next).await,
        Err(error) => error.into_response(),
    };
    exchange.identify(response.headers_mut());
    if let Some(translated) = response.extensions().get().and_then(|status| exchange.report(status)) {
        response.headers_mut().remove(header::CONTENT_LENGTH);
        *response.body_mut() = crate::error::to_json(&translated).to_string().into();
    }

    let defaults = [
        ("content-security-policy", POLICY),
        ("x-content-type-options", "nosniff"),
        ("referrer-policy", "no-referrer"),
        ("cross-origin-opener-policy", "same-origin"),
        ("cross-origin-resource-policy", "same-origin"),
        ("cache-control", "no-store"),
    ];
    let https_only = app.settings.is_https.then_some(("strict-transport-security", "max-age=15552000"));
    for (name, value) in defaults.into_iter().chain(https_only) {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}

async fn route(request: Request, next: Next) -> Response {
    let (uri, is_page) = (request.uri().clone(), is_navigation(&request));
    let target = uri.path_and_query().map_or("/", |target| target.as_str());
    let response = next.run(request).await;
    match response.status() {
        // WeChat hands a download to another browser, which has no session.
        StatusCode::UNAUTHORIZED if is_page => {
            Redirect::to(&format!("/sign-in?next={}", utf8_percent_encode(target, NON_ALPHANUMERIC)))
                .into_response()
        }
        // The router refuses a malformed path or query in plain text.
        StatusCode::BAD_REQUEST if text(response.headers(), "content-type") != Some("application/json") => {
            Error::of_field(
                "url",
                target,
                msg!(
                    "accepted-http-url",
                    "a path and query in UTF-8, with each parameter once and of its type"
                ),
            )
            .into_response()
        }
        _ => response,
    }
}

/// Whether a browser will show the response as a page. Old browsers send no `Sec-Fetch-Dest`.
fn is_navigation(request: &Request) -> bool {
    let headers = request.headers();
    request.method() == Method::GET
        && !headers.contains_key(header::AUTHORIZATION)
        && text(headers, "accept").is_some_and(|accepted| accepted.contains("text/html"))
        && text(headers, "sec-fetch-dest").is_none_or(|destination| destination == "document")
}

/// Whether the host of a URL is this machine.
pub fn is_loopback(host: &str) -> bool {
    match Host::parse(host) {
        Ok(Host::Domain(name)) => name == "localhost",
        Ok(Host::Ipv4(address)) => address.is_loopback(),
        Ok(Host::Ipv6(address)) => address.is_loopback(),
        Err(_) => false,
    }
}

/// A development node believes any token, so a site that points its own name at this machine must not reach it.
fn check_host(app: &App, request: &Request) -> Result<()> {
    let named = request
        .uri()
        .authority()
        .map(|authority| authority.as_str())
        .or_else(|| text(request.headers(), "host"));
    let named = named.unwrap_or_default();
    let is_local = named
        .parse::<Authority>()
        .is_ok_and(|named| is_loopback(named.host()) || named.host().ends_with(".localhost"));
    match is_local || !app.core.access.insecure_dev {
        true => Ok(()),
        false => Err(not_allowed(
            "host",
            named,
            msg!("accepted-http-local-host", "localhost or a loopback address, because insecure_dev is on"),
        )),
    }
}

/// CSRF protection. Another site cannot send a custom header, because no response allows cross-origin requests.
fn check_site(app: &App, request: &Request) -> Result<()> {
    let headers = request.headers();
    let uses_cookie = request.uri().path().starts_with("/auth/") || cookie(app, headers, SESSION).is_some();
    if matches!(*request.method(), Method::GET | Method::HEAD)
        || headers.contains_key(header::AUTHORIZATION)
        || !uses_cookie
    {
        return Ok(());
    }
    if let Some(site) = text(headers, "sec-fetch-site").filter(|site| *site != "same-origin") {
        return Err(not_allowed(
            "sec-fetch-site",
            site,
            msg!("accepted-http-same-origin", "a request from Millpool's own pages"),
        ));
    }
    match headers.contains_key("x-requested-with") {
        true => Ok(()),
        false => Err(not_allowed(
            "x-requested-with",
            "absent",
            msg!(
                "accepted-http-requested-with",
                "any value; requests that use the session cookie need this header"
            ),
        )),
    }
}

fn not_allowed(field: &str, value: &str, accepted: Message) -> Error {
    Refusal::of_field(Reason::NotAllowed, field, value, accepted).into()
}

pub(crate) fn text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

/// The request's bearer token or session as gRPC metadata. Unlike gRPC, HTTP needs one in development too.
pub(crate) fn credentials(app: &App, headers: &HeaderMap) -> Result<MetadataMap> {
    let token = text(headers, "authorization").map(str::to_owned);
    let token = token.or_else(|| cookie(app, headers, SESSION).map(|session| format!("Bearer {session}")));
    let token = token.filter(|token| token.starts_with("Bearer ") || token.starts_with("bearer "));
    let missing = || {
        failed_with(
            Code::Unauthenticated,
            reasons::UNAUTHENTICATED,
            msg!("http-no-credentials", "sign in, or send a bearer token"),
            &[],
        )
    };
    let mut metadata = MetadataMap::new();
    metadata.insert("authorization", token.and_then(|token| token.parse().ok()).ok_or_else(missing)?);
    if headers.contains_key(IN_DOUBT) {
        metadata.insert(IN_DOUBT, 1_u32.into());
    }
    if let Ok(side) = side(headers).parse() {
        metadata.insert(SIDE, side);
    }
    Ok(metadata)
}

/// The side that a person has chosen. A link cannot send the header, so the web app also sets a cookie.
pub(crate) fn side(headers: &HeaderMap) -> String {
    text(headers, SIDE)
        .map(str::to_owned)
        .or_else(|| named_cookie(headers, "millpool_side"))
        .unwrap_or_default()
}

/// Over HTTPS the prefix keeps other hosts of the domain from setting the cookie.
fn cookie_name(app: &App, name: &str) -> String {
    format!("{}{name}", if app.settings.is_https { "__Host-" } else { "" })
}

pub(crate) fn cookie(app: &App, headers: &HeaderMap, name: &str) -> Option<String> {
    named_cookie(headers, &cookie_name(app, name))
}

fn named_cookie(headers: &HeaderMap, name: &str) -> Option<String> {
    let lines = headers.get_all(header::COOKIE).iter().map(|line| String::from_utf8_lossy(line.as_bytes()));
    let found = lines.flat_map(Cookie::split_parse).flatten().find(|cookie| cookie.name() == name);
    found.map(|cookie| cookie.value().to_owned())
}

/// Sets an HttpOnly cookie; a lifetime of zero deletes it.
pub(crate) fn set_cookie(
    app: &App,
    response: &mut Response,
    (name, value): (&str, &str),
    lifetime: Duration,
) {
    let cookie = Cookie::build((cookie_name(app, name), value))
        .path("/")
        .http_only(true)
        .secure(app.settings.is_https)
        .same_site(SameSite::Lax)
        .max_age(cookie::time::Duration::seconds(lifetime.as_secs() as i64));
    if let Ok(line) = HeaderValue::try_from(cookie.to_string()) {
        response.headers_mut().append(header::SET_COOKIE, line);
    }
}

/// The Content-Disposition of a download. The name is encoded, so it stays text whatever it contains.
pub(crate) fn attachment(name: &str) -> String {
    let plain: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() || ".-".contains(c) { c } else { '_' }).collect();
    format!(
        "attachment; filename=\"{plain}\"; filename*=UTF-8''{}",
        utf8_percent_encode(name, NON_ALPHANUMERIC)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_name_cannot_leave_its_header() {
        let header = attachment("轴\";\r\n.pdf");
        assert_eq!(
            header,
            "attachment; filename=\"_____.pdf\"; filename*=UTF-8''%E8%BD%B4%22%3B%0D%0A%2Epdf"
        );
    }
}
