//! A client of a node's web listener.

mod edge;

use crate::harness::*;
use reqwest::header::HeaderMap;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};

pub const PASSWORD: &str = "five-axis-2027";

/// A client with fixed headers.
#[derive(Clone)]
pub struct Http {
    client: reqwest::Client,
    url: String,
    headers: Vec<(&'static str, String)>,
}

#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    pub headers: HeaderMap,
    pub bytes: bytes::Bytes,
}

impl Reply {
    pub async fn of(request: RequestBuilder) -> Reply {
        let response = request.send().await.unwrap();
        Reply {
            status: response.status().as_u16(),
            headers: response.headers().clone(),
            bytes: response.bytes().await.unwrap(),
        }
    }

    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.bytes).unwrap_or_else(|_| panic!("{self:?}"))
    }

    /// The body of a success.
    #[track_caller]
    pub fn ok(&self) -> Value {
        assert_eq!(self.status, 200, "{self:?}");
        self.json()
    }

    /// The HTTP status, the reason and the field of an error.
    pub fn refusal(&self) -> String {
        let json = self.json();
        let details = json["details"].as_array().unwrap_or_else(|| panic!("{self:?}"));
        let info = details
            .iter()
            .map(|detail| &detail["debug"])
            .find(|info| info.is_object())
            .unwrap_or(&Value::Null);
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        format!("{} {} {}", self.status, text(&info["reason"]), text(&info["metadata"]["field"]))
            .trim()
            .to_owned()
    }

    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }
}

pub fn client() -> reqwest::ClientBuilder {
    millpool_tls::install_provider();
    reqwest::Client::builder().no_proxy().timeout(PATIENCE)
}

impl Http {
    /// Without credentials.
    pub fn of(cluster: &Cluster, index: usize) -> Http {
        let url = format!("http://127.0.0.1:{}", cluster.web_port(index));
        Http {
            client: client().redirect(reqwest::redirect::Policy::none()).tls_certs_only([]).build().unwrap(),
            url,
            headers: Vec::new(),
        }
    }

    pub fn with(&self, name: &'static str, value: &str) -> Http {
        let mut http = self.clone();
        http.headers.retain(|(known, _)| *known != name);
        http.headers.push((name, value.to_owned()));
        http
    }

    pub fn token(&self, token: &str) -> Http {
        self.with("authorization", &format!("Bearer {token}"))
    }

    /// The same credentials at another node.
    pub fn at(&self, cluster: &Cluster, index: usize) -> Http {
        Http { headers: self.headers.clone(), ..Http::of(cluster, index) }
    }

    /// As the web app's pages, with the session that `reply` has set.
    pub fn session(&self, reply: &Reply) -> Http {
        reply.ok();
        self.with("x-requested-with", "test")
            .with("cookie", reply.header("set-cookie").split(';').next().unwrap())
    }

    pub fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.client.request(method, format!("{}{path}", self.url));
        self.headers.iter().fold(request, |request, (name, value)| request.header(*name, value))
    }

    pub async fn get(&self, path: &str) -> Reply {
        Reply::of(self.request(Method::GET, path)).await
    }

    pub async fn post(&self, path: &str, media_type: &str, body: impl Into<reqwest::Body>) -> Reply {
        Reply::of(self.request(Method::POST, path).header("content-type", media_type).body(body)).await
    }

    /// Calls `Service/Method`.
    pub async fn rpc(&self, name: &str, request: Value) -> Reply {
        self.post(&format!("/millpool.v1.{name}"), "application/json", request.to_string()).await
    }

    pub async fn auth(&self, route: &str, request: Value) -> Reply {
        self.with("x-requested-with", "test")
            .post(&format!("/auth/{route}"), "application/json", request.to_string())
            .await
    }

    pub async fn sign_in(&self, login: &str, password: &str) -> Reply {
        self.auth("sign-in", json!({ "login": login, "password": password })).await
    }
}

/// An order of ten pieces for the mills of `found_alliance`.
pub fn order_json() -> Value {
    json!({
        "quantity": 10, "material": "steel", "size": { "xMm": 100, "yMm": 100, "zMm": 100 }, "massG": 1000,
        "route": [{ "className": "mill", "runSPerPiece": 360 }], "dueS": minutes(7 * 24 * 60),
    })
}
