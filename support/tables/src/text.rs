//! Character widths, and the forms in which texts are compared.

use sha2::{Digest as _, Sha256};
use unicode_normalization::UnicodeNormalization;

/// Trims a value, and replaces full-width forms, unit signs (㎏), unusual spaces and dashes by their plain forms.
///
/// This is narrower than NFKC, which would turn `10²` into `102`.
pub fn narrow(text: &str) -> String {
    if text.is_ascii() {
        return text.trim().to_owned();
    }
    let mut plain = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}' => {}
            '\u{2010}'..='\u{2015}' | '\u{2212}' => plain.push('-'),
            '〜' => plain.push('~'),
            '\u{ff00}'..='\u{ffef}' | '\u{3380}'..='\u{33df}' | 'µ' => {
                plain.extend(std::iter::once(c).nfkc())
            }
            c if c.is_whitespace() && !c.is_ascii() => plain.push(' '),
            c => plain.push(c),
        }
    }
    plain.trim().to_owned()
}

/// [`narrow`] in lower case: the form in which names and units are compared.
pub fn fold(text: &str) -> String {
    narrow(text).to_lowercase()
}

/// The letters and digits of a name, folded. Headers and keywords are looked up by this key.
pub fn key(text: &str) -> String {
    fold(text).chars().filter(|c| c.is_alphanumeric()).collect()
}

/// A folded identifier without the leading zeros that Excel drops from numbers.
pub(crate) fn unpadded(text: &str) -> String {
    let words: Vec<String> = fold(text)
        .split(' ')
        .map(|word| word.parse::<u128>().map_or_else(|_| word.to_owned(), |number| number.to_string()))
        .collect();
    words.join(" ")
}

/// A user's text for a message: control characters are escaped, and a long text is shortened.
pub fn excerpt(text: &str) -> String {
    let mut shown = String::new();
    for (index, c) in text.chars().enumerate() {
        match c {
            _ if index == 100 => return shown + "...",
            c if c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}') => {
                shown.extend(c.escape_default());
            }
            c => shown.push(c),
        }
    }
    shown
}

/// The first `length` hexadecimal digits of a text's SHA-256. Ids are made from it, so it must never change.
pub(crate) fn digest(text: &str, length: usize) -> String {
    hex::encode(Sha256::digest(text))[..length].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widths() {
        assert_eq!(narrow("\u{3000}２０㎏，Ａ\u{a0}"), "20kg,A");
        assert_eq!(narrow("10²"), "10²");
    }
}
