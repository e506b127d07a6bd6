//! A response's id, and its error in the caller's language.

use super::Core;
use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use http_body_util::BodyExt as _;
use jiff::tz::{TimeZone, offset};
use millpool_alliance::encoding::checksum;
use millpool_locales::{Locale, Translator};
use millpool_messages::Message;
use prost::Message as _;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, LazyLock};
use tonic::Status;
use tonic_types::StatusExt as _;

const RESPONSE_ID: &str = "millpool-response-id";
/// Most errors that a node logs in a second, so that no client fills its disk.
const LOGGED_MAX: u64 = 10;
const PATH_LENGTH_MAX: usize = 100;
/// Most languages of a header that count. The library can panic when it sorts over 20, if a weight is `NaN`.
const LANGUAGES_MAX: usize = 16;
/// A longer translation could exceed a gRPC client's limit of 8 KiB for headers.
const TRANSLATION_BYTES_MAX: usize = 900;

/// Its texts name no zone, so it shows China Standard Time.
static CHINESE: LazyLock<Translator> =
    LazyLock::new(|| Translator::new(Locale::Chinese, TimeZone::fixed(offset(8))));

/// A node's counts of responses and logged errors.
#[derive(Default)]
pub(super) struct Exchanges {
    begun: AtomicU64,
    second: AtomicI64,
    errors_in_second: AtomicU64,
}

impl Exchanges {
    fn is_log_full(&self, at: i64) -> bool {
        self.second.load(Relaxed) >= at && self.errors_in_second.load(Relaxed) >= LOGGED_MAX
    }

    fn may_log(&self, at: i64) -> bool {
        if self.second.fetch_max(at, Relaxed) < at {
            self.errors_in_second.store(0, Relaxed);
        }
        self.errors_in_second.fetch_add(1, Relaxed) < LOGGED_MAX
    }
}

/// One request and its response.
#[derive(Clone)]
pub struct Exchange {
    id: String,
    path: String,
    wants_chinese: bool,
    clock: crate::clock::Clock,
    all: Arc<Exchanges>,
}

impl Exchange {
    /// Gives a request an id, which begins with the node and the time.
    pub fn begin(core: &Core, request: &axum::extract::Request) -> Exchange {
        let now = core.clock.now_s();
        let serial = checksum(&(now, core.exchanges.begun.fetch_add(1, Relaxed))) as u32;
        let languages = request.headers().get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());

        Exchange {
            id: format!("{}-{now}-{serial:08x}", core.consensus.node_id()),
            path: request.uri().path().chars().take(PATH_LENGTH_MAX).collect(),
            wants_chinese: languages.is_some_and(prefers_chinese),
            clock: core.clock,
            all: core.exchanges.clone(),
        }
    }

    /// Adds the id to a response's headers.
    pub fn identify(&self, headers: &mut HeaderMap) {
        if let Ok(id) = HeaderValue::from_str(&self.id) {
            headers.insert(RESPONSE_ID, id);
        }
    }

    /// Logs an error without the request's values. Returns its translation, if the caller wants one.
    pub fn report(&self, status: &Status) -> Option<Status> {
        if self.all.may_log(self.clock.now_s()) {
            let info = status.get_details_error_info();
            tracing::info!(
                response_id = self.id.as_str(),
                path = self.path.as_str(),
                code = ?status.code(),
                reason = info.as_ref().map(|info| info.reason.as_str()),
                message_id = info.as_ref().and_then(|info| info.metadata.get("message_id")).map(String::as_str),
                "a request was not served"
            );
        }

        self.wants_chinese.then(|| in_chinese(status)).flatten()
    }

    /// Does both for a gRPC response, whose status is in its headers or its trailers.
    pub fn finish_grpc(self, mut response: Response) -> Response {
        self.identify(response.headers_mut());
        if response.headers().contains_key("grpc-status") {
            self.report_in(response.headers_mut());
            return response;
        }

        response.map(|body| {
            Body::new(body.map_frame(move |mut frame| {
                if let Some(trailers) = frame.trailers_mut() {
                    self.report_in(trailers);
                }
                frame
            }))
        })
    }

    fn report_in(&self, headers: &mut HeaderMap) {
        if headers.get("grpc-status").is_none_or(|code| code == "0") {
            return;
        }
        self.identify(headers);

        // Most refusals of an overloaded node need no decoding.
        if !self.wants_chinese && self.all.is_log_full(self.clock.now_s()) {
            return;
        }
        if let Some(translated) = Status::from_header_map(headers).and_then(|status| self.report(&status)) {
            // If this fails, the English text stays.
            let _ = translated.add_header(headers);
        }
    }
}

fn in_chinese(status: &Status) -> Option<Status> {
    let info = status.get_details_error_info()?;
    let typed = Message::from_metadata(|key| info.metadata.get(key), status.message())?;
    let text = CHINESE.text(&typed);

    // Clients check that the details repeat the message.
    let details =
        tonic_types::Status { message: text.clone(), ..tonic_types::Status::decode(status.details()).ok()? };
    (text.len() <= TRANSLATION_BYTES_MAX)
        .then(|| Status::with_details(status.code(), text, details.encode_to_vec().into()))
}

/// Whether an `Accept-Language` header ranks Chinese above English.
fn prefers_chinese(header: &str) -> bool {
    let ranges: Vec<&str> = header.split(',').take(LANGUAGES_MAX).collect();
    let ranked = accept_language::parse_with_quality(&ranges.join(",").to_ascii_lowercase());

    let accepted = ranked.iter().filter(|(_, weight)| *weight > 0.0);
    let mut languages = accepted.filter_map(|(tag, _)| tag.split(['-', '_']).next());
    languages.find(|language| ["zh", "en"].contains(language)) == Some("zh")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_best_known_language_counts() {
        for header in ["zh-CN", "ZH", "zh_CN", "de, zh-Hans;q=0.5", "en;q=0.3, zh; q=0.9", "zh,en"] {
            assert!(prefers_chinese(header), "{header}");
        }
        for header in ["", "*", "en-GB,zh", "zh;q=0", "zh;q=x", "zha"] {
            assert!(!prefers_chinese(header), "{header}");
        }
    }

    #[test]
    fn a_long_header_with_weights_that_are_no_numbers_is_read() {
        let others: String = (0..500).map(|k| format!(",de;q=0.{},fr;q=NaN", k * 7 % 10)).collect();
        assert!(prefers_chinese(&format!("zh{others}")));
    }

    #[test]
    fn ten_errors_a_second_are_logged() {
        let all = Exchanges::default();
        assert_eq!([1, 2].map(|at| (0..50).filter(|_| all.may_log(at)).count()), [10, 10]);
        assert_eq!([2, 3].map(|at| all.is_log_full(at)), [true, false]);
    }
}
