//! Settings of the web listener and of the store for drawings. Secrets stay in their files.

use super::{BadSetting, Settings, bad, web_options};
use axum::http::uri::{Authority, Uri};
use millpool_scheduler_http::{OidcOptions, TrustedProxies, is_loopback};
use std::net::SocketAddr;
use std::path::PathBuf;
use url::Host;

/// The web listener.
#[derive(Clone, Debug)]
pub(crate) struct Web {
    /// Its address.
    pub(crate) listen: SocketAddr,
    /// Where browsers reach it, without a final slash.
    pub(crate) url: Option<String>,
    /// Its certificate chain and private key; None for plain HTTP.
    pub(crate) tls: Option<(PathBuf, PathBuf)>,
    /// How long a session lasts, hours.
    pub(crate) session_hours: u64,
    /// A folder that replaces the embedded web app.
    pub(crate) root: Option<PathBuf>,
    /// The OpenID Connect provider.
    pub(crate) oidc: Option<Oidc>,
    /// The proxies that may state a client's address.
    pub(crate) trusted_proxies: TrustedProxies,
    /// Whether the web app shows the banner of `millpool-demo`.
    pub(crate) is_demo: bool,
}

/// An OpenID Connect provider.
#[derive(Clone, Debug)]
pub(crate) struct Oidc {
    /// Its name on the sign-in page.
    pub(crate) name: String,
    /// Its issuer URL.
    pub(crate) issuer: String,
    /// Millpool's client id there.
    pub(crate) client_id: String,
    /// The file with the client secret.
    pub(crate) client_secret_file: Option<PathBuf>,
    /// How the provider differs from the defaults.
    pub(crate) options: OidcOptions,
}

/// Where drawings are kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Drawings {
    /// In the node's data folder.
    Own,
    /// In this folder.
    Folder(PathBuf),
    /// In a bucket.
    S3 {
        /// The bucket's name.
        bucket: String,
        /// What every key begins with.
        prefix: String,
        /// The server's URL.
        endpoint: String,
        /// Its region.
        region: String,
        /// The file with the keys.
        credentials_file: PathBuf,
    },
}

impl Web {
    pub(super) fn of(s: &Settings) -> Result<Option<Web>, BadSetting> {
        let trusted_proxies = web_options::trusted_proxies(s)?;
        let oidc_options = web_options::oidc(s)?;
        let is_demo = web_options::is_demo(s)?;

        let Some(listen) = s.web_listen else {
            return match s.web_url.is_some() || s.oidc_issuer.is_some() || s.web_tls_cert.is_some() {
                true => Err(bad(
                    "web_listen",
                    "",
                    "an address; the other web and oidc settings have no effect without it",
                )),
                false => Ok(None),
            };
        };
        let url = s.web_url.as_deref().map(|url| url.trim_end_matches('/').to_owned());
        if let Some(url) = url
            .as_ref()
            .filter(|url| http_url(url).is_none_or(|uri| uri.path() != "/" || uri.query().is_some()))
        {
            return Err(bad("web_url", url, "https://HOST or https://HOST:PORT, without a path"));
        }
        let tls = match (s.web_tls_cert.clone(), s.web_tls_key.clone()) {
            (Some(_), None) => return Err(bad("web_tls_key", "", "the key of web_tls_cert")),
            (None, Some(_)) => return Err(bad("web_tls_cert", "", "the certificate of web_tls_key")),
            (cert, key) => cert.zip(key).or(s.tls_cert.clone().zip(s.tls_key.clone())),
        };
        let tls = match s.web_tls {
            Some(true) if tls.is_none() => {
                return Err(bad("web_tls_cert", "", "a certificate, because web_tls is on"));
            }
            Some(false) => None,
            _ => tls,
        };
        let session_hours = s.web_session_hours.unwrap_or(168);
        if !(1..=8760).contains(&session_hours) {
            return Err(bad("web_session_hours", session_hours, "1 to 8760"));
        }
        let (root, oidc) = (s.web_root.clone(), Oidc::of(s, oidc_options)?);
        let web = Web { listen, url, tls, session_hours, root, oidc, trusted_proxies, is_demo };
        match (listen.ip().is_loopback(), s.insecure_dev.unwrap_or(false), web.is_https()) {
            (false, true, _) => {
                Err(bad("web_listen", listen, "a loopback address, because insecure_dev is on"))
            }
            (false, _, false) => Err(bad(
                "web_listen",
                listen,
                "a loopback address, unless you set web_tls_cert, or an https web_url behind a proxy",
            )),
            _ => Ok(Some(web)),
        }
    }

    /// Whether browsers use HTTPS, to this node or to a proxy.
    pub(crate) fn is_https(&self) -> bool {
        self.tls.is_some() || self.url.as_ref().is_some_and(|url| url.starts_with("https://"))
    }
}

impl Oidc {
    fn of(s: &Settings, options: OidcOptions) -> Result<Option<Oidc>, BadSetting> {
        let Some(issuer) = s.oidc_issuer.clone() else { return Ok(None) };
        if !http_url(&issuer)
            .is_some_and(|uri| uri.scheme_str() == Some("https") || uri.host().is_some_and(is_loopback))
        {
            return Err(bad("oidc_issuer", issuer, "an https URL, exactly as the provider states it"));
        }
        let client_id = s
            .oidc_client_id
            .clone()
            .ok_or_else(|| bad("oidc_client_id", "", "Millpool's client id at oidc_issuer"))?;
        if s.web_url.is_none() {
            return Err(bad(
                "web_url",
                "",
                "the URL at which browsers reach the web app, for the provider's redirect",
            ));
        }
        let name = s.oidc_name.clone().filter(|name| !name.is_empty()).unwrap_or_else(|| "SSO".to_owned());
        let client_secret_file = s.oidc_client_secret_file.clone();
        Ok(Some(Oidc { name, issuer, client_id, client_secret_file, options }))
    }
}

impl Drawings {
    pub(super) fn of(s: &Settings) -> Result<Drawings, BadSetting> {
        s.drawings.as_ref().map_or(Ok(Drawings::Own), |place| Drawings::at("drawings", place, s))
    }

    pub(super) fn at(setting: &str, place: &str, s: &Settings) -> Result<Drawings, BadSetting> {
        let rest = match place.split_once("://") {
            None if !place.is_empty() => return Ok(Drawings::Folder(place.into())),
            Some(("s3", rest)) if !rest.is_empty() && !rest.starts_with('/') => rest,
            _ => return Err(bad(setting, place, "a folder, or s3://BUCKET/PREFIX")),
        };
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        let endpoint = s.s3_endpoint.clone().unwrap_or_default();
        if http_url(&endpoint).is_none() {
            return Err(bad("s3_endpoint", endpoint, "the server's URL, e.g. https://s3.example.com"));
        }
        let no_keys = || bad("s3_credentials_file", "", "a file that holds ACCESS_KEY_ID:SECRET_ACCESS_KEY");
        Ok(Drawings::S3 {
            bucket: bucket.to_owned(),
            prefix: prefix.to_owned(),
            endpoint: addressed(
                endpoint.trim_end_matches('/'),
                bucket,
                s.s3_addressing.as_deref().unwrap_or("auto"),
            )?,
            region: s.s3_region.clone().unwrap_or_else(|| "us-east-1".to_owned()),
            credentials_file: s.s3_credentials_file.clone().ok_or_else(no_keys)?,
        })
    }
}

/// The endpoint for one bucket. The store uses a URL whose host begins with the bucket's name as it is, and appends the name to any other.
fn addressed(endpoint: &str, bucket: &str, addressing: &str) -> Result<String, BadSetting> {
    let uri = http_url(endpoint).unwrap_or_default();
    let scheme = uri.scheme_str().unwrap_or_default();
    let authority = uri.authority().map_or("", Authority::as_str);
    let host = uri.host().unwrap_or_default().to_ascii_lowercase();
    // The regional endpoints of Aliyun OSS and Tencent COS refuse a bucket in the path.
    let needs_virtual = match host.split('.').collect::<Vec<_>>()[..] {
        [region, "aliyuncs", "com"] | ["s3", region, "aliyuncs", "com"] => region.starts_with("oss-"),
        ["cos", _, "myqcloud", "com"] => true,
        _ => false,
    };
    let has_bucket = authority.starts_with(&format!("{bucket}."));
    match addressing {
        "virtual" if matches!(Host::parse(&host), Ok(Host::Ipv4(_) | Host::Ipv6(_))) => {
            Err(bad("s3_addressing", addressing, "auto or path, because s3_endpoint is an IP address"))
        }
        "auto" | "virtual" if needs_virtual || addressing == "virtual" && !has_bucket => {
            Ok(format!("{scheme}://{bucket}.{authority}{}", uri.path().trim_end_matches('/')))
        }
        "path" if has_bucket => Ok(format!("{endpoint}/{bucket}")),
        "auto" | "virtual" | "path" => Ok(endpoint.to_owned()),
        _ => Err(bad("s3_addressing", addressing, "auto, virtual or path")),
    }
}

fn http_url(text: &str) -> Option<Uri> {
    text.parse::<Uri>()
        .ok()
        .filter(|uri| matches!(uri.scheme_str(), Some("http" | "https")) && uri.host().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This only compares texts; no store is opened.
    #[test]
    fn the_bucket_goes_where_the_server_expects_it() {
        for (host, addressing, expected) in [
            ("oss-cn-chengdu.aliyuncs.com", "auto", Some("pool.oss-cn-chengdu.aliyuncs.com")),
            (
                "s3.oss-cn-chengdu-internal.aliyuncs.com",
                "auto",
                Some("pool.s3.oss-cn-chengdu-internal.aliyuncs.com"),
            ),
            ("pool.oss-cn-chengdu.aliyuncs.com", "auto", Some("pool.oss-cn-chengdu.aliyuncs.com")),
            ("cos.ap-chongqing.myqcloud.com:443", "auto", Some("pool.cos.ap-chongqing.myqcloud.com:443")),
            ("minio.example:9000", "auto", Some("minio.example:9000")),
            ("s3.example", "virtual", Some("pool.s3.example")),
            ("pool.s3.example", "virtual", Some("pool.s3.example")),
            ("pool.example", "path", Some("pool.example/pool")),
            ("[::1]:9000", "virtual", None),
            ("s3.example", "dns", None),
        ] {
            let endpoint = addressed(&format!("https://{host}"), "pool", addressing).ok();
            assert_eq!(endpoint, expected.map(|host| format!("https://{host}")));
        }
    }
}
