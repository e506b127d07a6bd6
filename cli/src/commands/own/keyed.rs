//! Flag values of the form `SUBJECT key=value key=value`.

/// The subject and each `key=value`. The subject and the values may have several words.
pub(super) fn split(text: &str) -> (String, Vec<String>) {
    let text = text.replace('＝', "=");
    let words: Vec<&str> = text.split_whitespace().collect();
    let mut parts = words.chunk_by(|_, next| !next.contains('=')).map(|words| words.join(" ")).peekable();

    let subject = parts.next_if(|first| !first.contains('=')).unwrap_or_default();
    (unquoted(&subject).to_owned(), parts.map(setting).collect())
}

fn setting(part: String) -> String {
    match part.split_once('=') {
        Some((key, value)) => format!("{key}={}", unquoted(value)),
        None => part,
    }
}

fn unquoted(text: &str) -> &str {
    let mut quotes = [('"', '"'), ('\'', '\''), ('“', '”'), ('‘', '’')].into_iter();
    quotes.find_map(|(open, close)| text.strip_prefix(open)?.strip_suffix(close)).unwrap_or(text)
}
