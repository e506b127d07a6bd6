//! The web app's files.

use crate::{Shared, json};
use axum::http::{HeaderMap, HeaderValue, StatusCode, Uri, header};
use axum::response::{IntoResponse as _, Response};
use flate2::read::GzDecoder;
use mime_guess::mime;
use std::io::Read as _;
use std::path::PathBuf;

/// Where the web app comes from.
#[derive(Clone)]
pub enum Assets {
    /// Files by path, compressed with gzip.
    Embedded(&'static [(&'static str, &'static [u8])]),
    /// A folder, read on every request; for development.
    Folder(PathBuf),
}

impl Assets {
    async fn get(&self, path: &str, request: &HeaderMap) -> Option<Response> {
        let media_type = &*media_type(path);
        match self {
            Assets::Embedded(files) => {
                let (_, packed) = files.iter().find(|(name, _)| *name == path)?;
                if json::accepts_gzip(request) {
                    return Some(
                        ([("content-type", media_type), ("content-encoding", "gzip")], *packed)
                            .into_response(),
                    );
                }
                let mut plain = Vec::new();
                GzDecoder::new(*packed).read_to_end(&mut plain).ok()?;
                Some(([("content-type", media_type)], plain).into_response())
            }
            Assets::Folder(_) if path.split('/').any(|part| part.is_empty() || part.starts_with('.')) => None,
            Assets::Folder(root) => Some(json::compressed(
                request,
                media_type,
                tokio::fs::read(root.join(path)).await.ok()?.into(),
            )),
        }
    }
}

/// Any other GET: a file, or else the app's page, which has its own routes.
pub(crate) async fn file(app: Shared, uri: Uri, request: HeaderMap) -> Response {
    let (assets, path) = (&app.settings.assets, uri.path().trim_start_matches('/'));
    // The names in this folder change with their content.
    let is_hashed = path.starts_with("assets/");
    let found = match assets.get(path, &request).await {
        None if path.starts_with("millpool.") => {
            return (StatusCode::METHOD_NOT_ALLOWED, [("allow", "POST")]).into_response();
        }
        None if is_hashed => return StatusCode::NOT_FOUND.into_response(),
        None => assets.get("index.html", &request).await,
        found => found,
    };
    let Some(mut response) = found else {
        let remedy = "This build has no web app. Install Node.js and npm (make setup), and build it again.\n";
        return (StatusCode::NOT_FOUND, remedy).into_response();
    };
    let caching = if is_hashed { "public, max-age=31536000, immutable" } else { "no-cache" };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(caching));
    response.headers_mut().insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    response
}

/// The app's texts are all UTF-8.
fn media_type(path: &str) -> String {
    let media_type = mime_guess::from_path(path).first_or_octet_stream();
    if media_type.type_() == mime::TEXT {
        format!("{media_type}; charset=utf-8")
    } else {
        media_type.to_string()
    }
}
