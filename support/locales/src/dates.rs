//! Dates in the API's English text.
//!
//! The state machine writes times as seconds since the Unix epoch, and some of its texts are stored, so they cannot change.
//! Responses replace those numbers. The catalogue says which arguments are times, so a user's own number stays as it is.

use crate::locale::Locale;
use crate::translator::Translator;
use jiff::Timestamp;
use millpool_messages::{Arg, Message};
use std::sync::LazyLock;

/// Precedes each time that [`MARKER`] renders.
const MARK: char = '\u{1}';
/// A smaller number is no real time, such as 0 for none.
const TIME_MIN_S: i64 = 1_000_000_000;
/// The unit that some texts name after their times.
const UNIT: &str = ", seconds since the Unix epoch";

/// Renders only the times of a message.
static MARKER: LazyLock<Translator> = LazyLock::new(|| {
    Translator::showing(Locale::English, |function, value| match function {
        "TIME" => format!("{MARK}{value} "),
        _ => String::new(),
    })
});

/// A message's English text, with its times in RFC 3339 and UTC: `2026-11-25T02:30:00Z`.
pub fn dated(message: &Message) -> String {
    let mut marked = MARKER.translate(message).unwrap_or_default();
    mark_refused_values(message, &mut marked);
    let times: Vec<&str> = marked.split(MARK).skip(1).filter_map(|rest| rest.split(' ').next()).collect();
    if times.is_empty() {
        return message.english().to_owned();
    }
    let is_separator = |c: char| !c.is_ascii_alphanumeric() && c != '-';
    let date = |word: &str| {
        let seconds = word.parse().ok().filter(|seconds| *seconds >= TIME_MIN_S && times.contains(&word))?;
        Some(Timestamp::from_second(seconds).ok()?.to_string())
    };
    let shown = |piece: &str| {
        let word = piece.trim_end_matches(is_separator);
        date(word).map_or_else(|| piece.to_owned(), |date| date + &piece[word.len()..])
    };
    message.english().replace(UNIT, "").split_inclusive(is_separator).map(shown).collect()
}

/// Adds the values of refused time fields, which the English text quotes even if the catalogue does not.
fn mark_refused_values(message: &Message, marked: &mut String) {
    if let (Some(Arg::Text(path)), Some(Arg::Text(value))) =
        (message.arg("field_path"), message.arg("field_value"))
    {
        marked.extend(MARKER.in_unit(path, value));
    }
    for (_, value) in message.args() {
        if let Arg::Message(nested) = value {
            mark_refused_values(nested, marked);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_messages::msg;

    const AT_S: i64 = 1_795_573_800;

    fn refused(field_path: &str, field_value: &str) -> Message {
        let english = format!("{field_path} is {field_value:?}; accepted: after {AT_S}, or 0");
        msg!("accepted-future-time", ""; now = AT_S, field_path, field_value).worded(english)
    }

    #[test]
    fn times_become_dates_and_other_numbers_stay() {
        for (field, value, shown) in [
            ("order.due_s", "1795570200", "2026-11-25T01:30:00Z"),
            ("started_at_s", "1795570200", "2026-11-25T01:30:00Z"),
            ("at_s", "1795570201", "2026-11-25T01:30:01Z"),
            ("order.due_s", "0", "0"),
            ("order.due_s", "-1795570200", "-1795570200"),
            ("order.due_s", "1795570200000", "1795570200000"),
            ("order.reference", "1795570200", "1795570200"),
            ("order.budget_fen", "1795570200", "1795570200"),
        ] {
            let expected = format!("{field} is {shown:?}; accepted: after 2026-11-25T02:30:00Z, or 0");
            assert_eq!(dated(&refused(field, value)), expected);
        }
    }

    #[test]
    fn nested_messages_are_dated() {
        let refusal = refused("order.due_s", "1795570200");
        let held = msg!("refusal-after-hold", "{refusal}; {hold_s} s", refusal, hold_s = 60);
        let expected =
            r#"order.due_s is "2026-11-25T01:30:00Z"; accepted: after 2026-11-25T02:30:00Z, or 0; 60 s"#;
        assert_eq!(dated(&held), expected);
    }

    #[test]
    fn the_unit_goes_with_the_numbers() {
        let outside = msg!(
            "session-outside-window",
            "it is {now}; from {start} to {end}, seconds since the Unix epoch",
            now = AT_S, start = AT_S + 60, end = AT_S + 120;
            operation = 0, id = "b000001", machine = "m"
        );
        let expected = "it is 2026-11-25T02:30:00Z; from 2026-11-25T02:31:00Z to 2026-11-25T02:32:00Z";
        assert_eq!(dated(&outside), expected);
    }

    #[test]
    fn a_users_text_stays() {
        assert_eq!(dated(&Message::verbatim("PO 1795573800")), "PO 1795573800");
    }
}
