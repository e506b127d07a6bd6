//! Escaping of user text for terminals and charts.

/// The text with each character that a terminal would act on, or that XML forbids, written as `\uXXXX`: control
/// characters, line separators and overrides of the writing direction. Inside a JSON string that keeps the value.
pub fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control()
            || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}')
        {
            shown.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            shown.push(c);
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_control_characters_are_escaped() {
        assert_eq!(super::printable("五轴 <a>\\b"), "五轴 <a>\\b");
        assert_eq!(super::printable("\0\n\u{9b}\u{202e}\u{ffff}"), r"\u0000\u000a\u009b\u202e\uffff");
    }
}
