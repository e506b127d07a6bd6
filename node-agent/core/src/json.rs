//! JSON field selectors for MQTT payloads and HTTP responses.
//!
//! | selector | selects |
//! |---|---|
//! | `values.run` | a member of a member; a key that itself contains dots matches too |
//! | `tags[0].v` | an array's element by position |
//! | `values[id=Line1.Cnc.Run].v` | the array's elements whose `id` has this value |
//! | `/values/run` | a JSON pointer (RFC 6901) |

use serde_json::Value as Json;

/// The first selected part of a document.
pub fn select<'a>(json: &'a Json, selector: &str) -> Option<&'a Json> {
    select_all(json, selector).next()
}

/// Every selected part of a document, whatever its quality.
pub fn select_all<'a>(json: &'a Json, selector: &str) -> impl Iterator<Item = &'a Json> {
    matches(json, selector).into_iter().filter_map(|found| found.value)
}

/// Every value of a field in a document, in order. A value that the gateway marks as unreadable is `None`:
///
/// - its name is in an `errors` object or array beside its parent, as in `{"values":{},"errors":{"run":3002}}`;
/// - its tag object has a `q` or `quality` that means bad;
/// - it is missing, and its tag object has an `error` other than zero.
pub fn values(json: &Json, selector: &str) -> Vec<Option<String>> {
    let each = matches(json, selector).into_iter();
    each.map(|found| found.value.filter(|_| !found.is_bad).and_then(text)).collect()
}

/// A selected value, or the gateway's statement that there is none.
struct Match<'a> {
    value: Option<&'a Json>,
    is_bad: bool,
}

fn matches<'a>(json: &'a Json, selector: &str) -> Vec<Match<'a>> {
    // Everything below a null is null.
    if selector.is_empty() || json.is_null() {
        return vec![Match { value: Some(json), is_bad: false }];
    }
    if let Some(pointer) = selector.strip_prefix('/') {
        let (step, rest) = selector.split_at(pointer.find('/').map_or(selector.len(), |at| at + 1));
        return member(json, json.pointer(step), rest);
    }
    if let Some(inside) = selector.strip_prefix('[') {
        let (Some((test, rest)), Some(elements)) = (inside.split_once(']'), json.as_array()) else {
            return Vec::new();
        };
        let chosen = elements.iter().enumerate().filter(|(at, one)| match test.split_once('=') {
            Some((key, wanted)) => one.get(key).and_then(text).is_some_and(|id| id == wanted),
            None => test.parse() == Ok(*at),
        });
        return chosen.flat_map(|(_, one)| matches(one, rest.strip_prefix('.').unwrap_or(rest))).collect();
    }
    let ends = selector.match_indices(['.', '[']).map(|(at, _)| at).chain([selector.len()]);
    let mut splits = ends.map(|end| {
        let (key, rest) = selector.split_at(end);
        member(json, json.get(key), rest.strip_prefix('.').unwrap_or(rest))
    });
    splits.find(|found| !found.is_empty()).unwrap_or_default()
}

/// The matches of `rest` in a member of `parent`, with what the parent says about their quality.
fn member<'a>(parent: &'a Json, child: Option<&'a Json>, rest: &str) -> Vec<Match<'a>> {
    let mut found = child.map(|child| matches(child, rest)).unwrap_or_default();
    let is_bad = if rest.is_empty() {
        // Beside a value, `error` may be the machine's own alarm code.
        let has_failed = child.is_none() && parent.get("error").is_some_and(is_error);
        is_tag(parent)
            && (has_failed || ["q", "quality"].iter().filter_map(|key| parent.get(key)).any(is_bad_quality))
    } else {
        let errors =
            parent.get("errors").filter(|errors| child.is_none_or(|child| !std::ptr::eq(child, *errors)));
        let is_listed = |errors: &Json| match errors.as_array() {
            Some(names) => names.iter().any(|name| name == rest.trim_start_matches('/')),
            None => select(errors, rest).is_some_and(is_error),
        };
        errors.is_some_and(is_listed)
            || (found.is_empty()
                && child.and_then(|child| child.get("error")).is_some_and(is_error)
                && ["v", "value"].contains(&rest.trim_start_matches('/')))
    };
    if is_bad && found.is_empty() {
        found.push(Match { value: None, is_bad });
    }
    found.iter_mut().for_each(|found| found.is_bad |= is_bad);
    found
}

/// Whether an object describes one tag, rather than a whole machine.
fn is_tag(json: &Json) -> bool {
    ["v", "value", "name", "id", "tag"].iter().any(|key| json.get(key).is_some())
}

/// Whether a document has a non-empty `error` or `errors` at its top level.
pub fn reports_error(json: &Json) -> bool {
    ["error", "errors"].iter().filter_map(|key| json.get(key)).any(is_error)
}

fn is_error(code: &Json) -> bool {
    text(code).is_some_and(|code| !["", "0", "false", "{}", "[]"].contains(&code.as_str()))
}

/// Numeric codes are not interpreted, because 0 is bad in OPC DA and good in OPC UA.
fn is_bad_quality(quality: &Json) -> bool {
    let quality = text(quality).unwrap_or_default().to_ascii_lowercase();
    ["false", "bad", "uncertain", "stale"].iter().any(|word| quality.starts_with(word))
}

/// A value as text; `None` for null.
pub fn text(json: &Json) -> Option<String> {
    match json {
        Json::Null => None,
        Json::String(text) => Some(text.clone()),
        other => Some(other.to_string()),
    }
}

/// Decodes a payload. Invalid bytes spoil only their own value.
pub fn parse(payload: &[u8]) -> Result<Json, serde_json::Error> {
    serde_json::from_str(&encoding_rs::UTF_8.decode(payload).0)
}

/// The selector and value of each scalar field, up to `max`.
pub fn fields(json: &Json, max: usize) -> Vec<(String, String)> {
    let (mut found, mut open) = (Vec::new(), std::collections::VecDeque::from([(String::new(), json)]));
    while let Some((path, json)) = open.pop_front().filter(|_| found.len() < max) {
        let dot = if path.is_empty() { "" } else { "." };
        match json {
            Json::Object(members) => {
                open.extend(members.iter().take(max).map(|(key, one)| (format!("{path}{dot}{key}"), one)))
            }
            Json::Array(elements) => open.extend(elements.iter().take(max).enumerate().map(|(at, one)| {
                let named = ["id", "name", "tag"]
                    .into_iter()
                    .find_map(|key| Some(format!("{key}={}", one.get(key)?.as_str()?)));
                (format!("{path}[{}]", named.unwrap_or_else(|| at.to_string())), one)
            })),
            scalar => found.push((path, text(scalar).unwrap_or_default())),
        }
    }
    found
}
