//! Masks secrets in a recording. Lengths are kept, so that binary payloads stay readable.

use super::entry::{Body, Entry, Line};
use serde_json::Value as Json;

/// A field whose name contains one of these holds a secret.
const STEMS: [&str; 13] = [
    "password",
    "passwd",
    "passphrase",
    "passcode",
    "pwd",
    "secret",
    "token",
    "credential",
    "authorization",
    "cookie",
    "密码",
    "密钥",
    "口令",
];
/// So does one whose name ends in one of these, apart from digits and punctuation.
const ENDINGS: [&str; 6] = ["key", "pass", "auth", "session", "sessionid", "jwt"];
/// How far a `value` may be from the name that it belongs to, bytes.
const PAIR_BYTES_MAX: usize = 4096;

/// The credentials that the agent itself uses, which a server may echo.
#[derive(Default)]
pub(super) struct Secrets(Vec<String>);

impl Secrets {
    pub fn add(&mut self, secret: &str) {
        if !secret.is_empty() {
            self.0.push(secret.to_owned());
            self.0.push(secret.replace('\\', "\\\\").replace('"', "\\\""));
        }
    }

    /// The line as JSON, without secrets.
    pub(crate) fn masked(&self, mut line: Line) -> serde_json::Result<Json> {
        if let Entry::Reply { body: Body::Binary(bytes), .. }
        | Entry::Message { body: Body::Binary(bytes), .. } = &mut line.entry
        {
            self.mask(bytes);
        }

        let mut json = serde_json::to_value(line)?;
        self.mask_texts(&mut json);
        Ok(json)
    }

    fn mask_texts(&self, json: &mut Json) {
        match json {
            Json::String(text) => {
                let mut bytes = std::mem::take(text).into_bytes();
                self.mask(&mut bytes);
                *text = String::from_utf8_lossy(&bytes).into_owned();
            }
            Json::Array(items) => items.iter_mut().for_each(|item| self.mask_texts(item)),
            Json::Object(members) => members.values_mut().for_each(|member| self.mask_texts(member)),
            _ => {}
        }
    }

    fn mask(&self, bytes: &mut [u8]) {
        let lower_case = bytes.to_ascii_lowercase();
        let own: Vec<_> = self.0.iter().flat_map(|secret| occurrences(bytes, secret)).collect();

        let mut end = 0;
        for word in lower_case.chunk_by(|a, b| is_in_name(*a) == is_in_name(*b)) {
            end += word.len();
            if is_secret_name(word) && !mask_value(&mut bytes[end..]) {
                mask_paired_value(bytes, &lower_case, end);
            }
        }

        for secret in own {
            bytes[secret].fill(b'*');
        }
    }
}

/// A polled value as a recording keeps it. Its line lacks the field's name, which is in `source`.
pub(crate) fn polled_value(setting: &str, source: &str, value: &str) -> String {
    let field = source.split_once('#').map_or("", |(_, field)| field).to_ascii_lowercase();
    let is_secret = field.as_bytes().split(|byte| !is_in_name(*byte)).any(is_secret_name);

    // Replay needs a key switch named `key`, and a count of good pieces named `pass`.
    let is_flag = value.len() == 1 || ["true", "false", "on", "off"].contains(&&*value.to_ascii_lowercase());
    let is_count = setting == "signals.part_count" && value.parse::<f64>().is_ok();

    if is_secret && !is_flag && !is_count { "*".repeat(value.len()) } else { value.to_owned() }
}

fn is_in_name(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || !byte.is_ascii() || b"_-".contains(&byte)
}

fn is_secret_name(name: &[u8]) -> bool {
    let letters: Vec<_> = name.iter().copied().filter(u8::is_ascii_alphabetic).collect();
    STEMS.iter().any(|stem| occurrences(name, stem).next().is_some())
        || ENDINGS.iter().any(|ending| letters.ends_with(ending.as_bytes()))
}

/// Masks the value beside a quoted name, as in `{"name":"password","value":"x"}`, in either order.
fn mask_paired_value(bytes: &mut [u8], lower_case: &[u8], name_end: usize) {
    let (before, after) = lower_case.split_at(name_end);
    // The probe lists such a pair as `items[name=password].value: x`.
    if after.starts_with(b"].") {
        let is_in_path = |byte: &&u8| is_in_name(**byte) || b"].".contains(byte);
        let length = after.iter().take(PAIR_BYTES_MAX).take_while(is_in_path).count();
        mask_value(&mut bytes[name_end + length..]);
    }

    if !matches!(after.first(), Some(b'"' | b'\'')) {
        return;
    }

    let start = name_end - length_within(before.iter().rev(), b"{<");
    let end = name_end + length_within(after.iter(), b"}>");
    for label in ["value", "val", "\"v", "data"] {
        for found in occurrences(&lower_case[start..end], label) {
            mask_value(&mut bytes[start + found.end..]);
        }
    }
    // An XML element has its value after the tag.
    if lower_case.get(end) == Some(&b'>') {
        mask_value(&mut bytes[end..]);
    }
}

/// The bytes from inside a quoted name up to the first bracket outside quotes.
fn length_within<'a>(bytes: impl Iterator<Item = &'a u8>, brackets: &[u8]) -> usize {
    let mut is_quoted = true;
    let is_within = |byte: &&u8| {
        is_quoted ^= b"\"'".contains(byte);
        is_quoted || !brackets.contains(byte)
    };
    bytes.take(PAIR_BYTES_MAX).take_while(is_within).count()
}

fn occurrences(bytes: &[u8], text: &str) -> impl Iterator<Item = std::ops::Range<usize>> {
    let found = bytes.windows(text.len()).enumerate().filter(|(_, window)| *window == text.as_bytes());
    found.map(|(start, window)| start..start + window.len())
}

/// Masks the value after a field's name, as in `": "value"`, `=value` or `>value<`.
/// Returns whether a value follows.
fn mask_value(after_name: &mut [u8]) -> bool {
    let is_json = after_name.starts_with(b"\"");
    let is_listed = after_name.starts_with(b": ");
    let [separator @ (b':' | b'=' | b'>'), value @ ..] = skip(after_name, b"\"' ") else { return false };

    match skip(value, b" \t\r\n") {
        [quote @ (b'"' | b'\''), text @ ..] => {
            let mut is_escaped = false;
            for byte in text {
                if byte == quote && !is_escaped {
                    break;
                }
                is_escaped = *byte == b'\\' && !is_escaped;
                *byte = b'*';
            }
        }
        // A number must stay a number.
        number if is_json && *separator == b':' => {
            number.iter_mut().take_while(|byte| byte.is_ascii_digit()).for_each(|byte| *byte = b'9');
        }
        // The probe lists one field on each line, without quotes.
        text if is_listed => {
            text.iter_mut().take_while(|byte| !b"\"<\n".contains(byte)).for_each(|byte| *byte = b'*')
        }
        text => text.iter_mut().take_while(|byte| !b"\"&#<\n".contains(byte)).for_each(|byte| *byte = b'*'),
    }
    true
}

fn skip<'a>(bytes: &'a mut [u8], skipped: &[u8]) -> &'a mut [u8] {
    let length = bytes.iter().take_while(|byte| skipped.contains(byte)).count();
    &mut bytes[length..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_field_is_masked_when_it_is_mapped() {
        for (setting, source, value, kept) in [
            ("signals.state", "/status#accessToken", "abc", "***"),
            ("signals.state", "/status#items[name=pwd].value", "1234", "****"),
            ("signals.state", "/status?token=abc#run", "RUN", "RUN"),
            ("signals.part_count", "/status#pass", "1234", "1234"),
            ("inputs.locked", "/status#key", "true", "true"),
        ] {
            assert_eq!(polled_value(setting, source, value), kept);
        }
    }

    #[test]
    fn own_credentials_and_secret_fields_are_masked() {
        let mut secrets = Secrets::default();
        secrets.add("sesame");
        for (sent, kept) in [
            ("open sesame", "open ******"),
            (
                r#"{"accessToken": "a\"b", "pwd":1234, "run":2}"#,
                r#"{"accessToken": "****", "pwd":9999, "run":2}"#,
            ),
            (r#"{"password":"cut of"#, r#"{"password":"******"#),
            ("/status?api_key=a*c&path=1", "/status?api_key=***&path=1"),
            ("<Password>abc</Password><A secret='x'/>", "<Password>***</Password><A secret='*'/>"),
            (r#"{"privateKey":"a","appKey":"b"}"#, r#"{"privateKey":"*","appKey":"*"}"#),
            ("pass=a&passWord1=b&sessionId=c&passed=4", "pass=*&passWord1=*&sessionId=*&passed=4"),
            (
                r#"{"name":"password","value":"a"},{"value":1}"#,
                r#"{"name":"password","value":"*"},{"value":1}"#,
            ),
            (r#"{"value":"a{","name":"pwd"}"#, r#"{"value":"**","name":"pwd"}"#),
            ("<A name='token' id='1'>a</A>", "<A name='token' id='1'>*</A>"),
            ("items[name=pwd].value: ab\nrun: 1", "items[name=pwd].value: **\nrun: 1"),
            ("#   pwd: a#b&c\n#   run: 1", "#   pwd: *****\n#   run: 1"),
            ("a password is needed", "a password is needed"),
        ] {
            let mut bytes = sent.as_bytes().to_vec();
            secrets.mask(&mut bytes);
            assert_eq!(String::from_utf8(bytes).unwrap(), kept);
        }
    }
}
