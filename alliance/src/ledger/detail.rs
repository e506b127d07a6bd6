//! What an entry's released `Item` has no room for. Since format 19.
//!
//! A detail is a record of its own, directly before its entry and with the same readers. It is stored as a change record, which
//! every released verifier accepts.

use super::changes::{ChangeRecord, ChangedField};
use super::record::{Body, Item, Record};
use crate::orders::agreement::LineKind;
use std::sync::Arc;

const ACTION: &str = "price-line";

/// The detail of one entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct EntryDetail {
    /// The kind of price line that it charges, credits or reverses.
    pub kind: LineKind,
}

/// These names are part of the storage formats.
fn name(kind: LineKind) -> &'static str {
    match kind {
        LineKind::Machining => "machining",
        LineKind::Setup => "setup",
        LineKind::Trip => "trip",
        LineKind::Material => "material",
        LineKind::OutsideStep => "outside-step",
        LineKind::Delivery => "delivery",
        LineKind::Overtime => "overtime",
        LineKind::OneOff => "one-off",
    }
}

impl EntryDetail {
    /// The detail that a record holds for the next one.
    pub fn of(record: &Record) -> Option<EntryDetail> {
        let Body::Change(change) = &record.body else { return None };
        let field = change.fields.first().filter(|_| change.action == ACTION)?;

        LineKind::ALL.into_iter().find(|kind| name(*kind) == field.after).map(|kind| EntryDetail { kind })
    }

    pub(super) fn record(self, item: &Item) -> Body {
        Body::Change(Arc::new(ChangeRecord {
            action: ACTION.to_owned(),
            subject: item.booking.map(|id| id.to_string()).unwrap_or_default(),
            buyer: item.buyer.clone(),
            member: item.member.clone(),
            fields: vec![ChangedField {
                name: "kind".to_owned(),
                before: String::new(),
                after: name(self.kind).to_owned(),
            }],
        }))
    }
}
