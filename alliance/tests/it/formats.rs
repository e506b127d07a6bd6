//! Commands that a format introduces, and the format before it refuses.

use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_alliance::registry::Policy;
use millpool_alliance::sample::*;
use millpool_alliance::{Command, Entry, Format, State};

fn is_accepted_in(to: Format, command: &Command) -> bool {
    let entry = |command| Entry { at: MONDAY, caller: operator(), request: None, command };
    let mut state = State::default();
    state.apply(1, &entry(Command::RaiseFormat { to })).result.unwrap();

    state.apply(2, &entry(command.clone())).result.is_ok()
}

#[test]
fn each_kind_of_document_needs_its_format() {
    for (kind, formats) in [
        (DocumentKind::OrderList, [Format::V16, Format::V17]),
        (DocumentKind::Quotation, [Format::V17, Format::V18]),
        (DocumentKind::Purchase, [Format::V18, Format::V19]),
    ] {
        let key = DocumentKey::new(kind, buyer("bo"), "shafts".into(), 0);
        let put = Command::PutDocument(Document::new(key, vec![1]));

        assert_eq!(formats.map(|format| is_accepted_in(format, &put)), [false, true], "{kind:?}");
    }
}

#[test]
fn two_step_sign_in_for_operators_needs_format_17() {
    let policy = Policy { operators_need_totp: true, ..policy() };
    let put = Command::PutPolicy { policy, expected_revision: 0 };

    assert_eq!([Format::V16, Format::V17].map(|format| is_accepted_in(format, &put)), [false, true]);
}
