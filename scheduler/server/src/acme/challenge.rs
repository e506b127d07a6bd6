//! Port 80: responses to http-01 challenges, and a redirect to the web app for everything else.

use axum::Router;
use axum::extract::Path;
use axum::http::{StatusCode, Uri};
use axum::response::Redirect;
use axum::routing::get;
use reqwest::Url;

/// A response is the challenge's token and the account's thumbprint, so every node with the account key can give it.
pub(super) fn router(thumbprint: String, web_url: String) -> Router {
    let respond = move |Path(token): Path<String>| async move {
        let is_token = token.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
        is_token.then(|| format!("{token}.{thumbprint}")).ok_or(StatusCode::NOT_FOUND)
    };
    let redirect = move |uri: Uri| async move { Redirect::temporary(&location(&web_url, &uri)) };
    Router::new().route("/.well-known/acme-challenge/{token}", get(respond)).fallback(redirect)
}

/// The same page in the web app. A header takes only ASCII, so a Chinese name or path is encoded.
fn location(web_url: &str, uri: &Uri) -> String {
    let path = uri.path_and_query().map(|path| path.as_str()).filter(|path| path.starts_with('/'));
    let url = format!("{web_url}{}", path.unwrap_or("/"));

    Url::parse(&url).map_or(url, String::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chinese_name_and_query_are_encoded() {
        let uri = "/orders?q=轴".parse().unwrap();

        assert_eq!(location("https://中国.example", &uri), "https://xn--fiqs8s.example/orders?q=%E8%BD%B4");
    }
}
