//! What statements show beyond an entry's released `Item`. Since format 19.
//!
//! An annotation is a record of its own, so it outlives its booking. It is stored as a change record, which every released
//! verifier accepts. The names in this file are part of the storage formats.

use super::changes::{ChangeRecord, ChangedField};
use super::record::{Account, Body, Record};
use crate::base::id::BookingId;
use crate::orders::agreement::LineKind;
use std::str::FromStr;
use std::sync::Arc;

/// What an amount is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChargeKind {
    /// Machine time, or good pieces at a fixed price.
    Machining,
    /// The rest of a setup, because blanks were missing.
    Setup,
    /// A trip between plants.
    Trip,
    /// Blanks that a plant supplies.
    Material,
    /// An outside step.
    OutsideStep,
    /// Delivery of the parts.
    Delivery,
    /// The premium for overtime that the buyer pays.
    Overtime,
    /// An agreed cost such as a fixture.
    OneOff,
    /// The cancellation fee for blanks that a plant had ordered.
    MaterialFee,
    /// Bought blanks that an amendment leaves unused. They belong to the buyer.
    BoughtBlanks,
    /// Pieces that were finished before a cancellation.
    FinishedPieces,
    /// Work on pieces that did not come back after a cancellation.
    UnreturnedPieces,
    /// Overtime to keep a promise, which the member at fault or the alliance pays.
    RescueOvertime,
    /// Overtime that a delay made useless, which the member at fault or the alliance pays.
    MissedOvertime,
    /// Brings a plant's pay up to its own rates.
    OwnRates,
    /// What a stand-in costs above the promise.
    StandIn,
    /// What a remake costs above the price.
    Remake,
    /// An extra trip after an operation moved.
    Detour,
    /// Work on lost or rejected pieces.
    LostPieces,
    /// A member's share of a late credit.
    LateShare,
    /// Damages for a wrong count, or for the buyer's material.
    Damages,
}

impl ChargeKind {
    const ALL: [Self; 21] = [
        Self::Machining,
        Self::Setup,
        Self::Trip,
        Self::Material,
        Self::OutsideStep,
        Self::Delivery,
        Self::Overtime,
        Self::OneOff,
        Self::MaterialFee,
        Self::BoughtBlanks,
        Self::FinishedPieces,
        Self::UnreturnedPieces,
        Self::RescueOvertime,
        Self::MissedOvertime,
        Self::OwnRates,
        Self::StandIn,
        Self::Remake,
        Self::Detour,
        Self::LostPieces,
        Self::LateShare,
        Self::Damages,
    ];

    fn name(self) -> &'static str {
        match self {
            Self::Machining => "machining",
            Self::Setup => "setup",
            Self::Trip => "trip",
            Self::Material => "material",
            Self::OutsideStep => "outside-step",
            Self::Delivery => "delivery",
            Self::Overtime => "overtime",
            Self::OneOff => "one-off",
            Self::MaterialFee => "material-fee",
            Self::BoughtBlanks => "bought-blanks",
            Self::FinishedPieces => "finished-pieces",
            Self::UnreturnedPieces => "unreturned-pieces",
            Self::RescueOvertime => "rescue-overtime",
            Self::MissedOvertime => "missed-overtime",
            Self::OwnRates => "own-rates",
            Self::StandIn => "stand-in",
            Self::Remake => "remake",
            Self::Detour => "detour",
            Self::LostPieces => "lost-pieces",
            Self::LateShare => "late-share",
            Self::Damages => "damages",
        }
    }
}

impl From<LineKind> for ChargeKind {
    fn from(kind: LineKind) -> Self {
        match kind {
            LineKind::Machining => Self::Machining,
            LineKind::Setup => Self::Setup,
            LineKind::Trip => Self::Trip,
            LineKind::Material => Self::Material,
            LineKind::OutsideStep => Self::OutsideStep,
            LineKind::Delivery => Self::Delivery,
            LineKind::Overtime => Self::Overtime,
            LineKind::OneOff => Self::OneOff,
        }
    }
}

/// The detail of the entry in the next record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryDetail {
    /// It charges, credits or reverses a price line. That is within the maximum price, and not part of the bill.
    Line(ChargeKind),
    /// It is a fee, a claim or a payout.
    Cause(ChargeKind),
    /// It charges machining at a fixed price.
    FixedPrice,
}

/// What a booking makes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BilledPart {
    /// The part number.
    pub name: String,
    /// The length of its route; 0 for an hourly slot, which makes no pieces.
    pub operations: u32,
    /// Its pieces travel with delivery notes.
    pub is_tracked: bool,
}

/// Pieces that a member has sent to another company. It replaces an earlier note of the same transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeliveryNote {
    /// The transfer's id.
    pub transfer: u32,
    /// The operation that they go to; the route's length for finished parts.
    pub operation: u32,
    /// How many; 0 if the report was withdrawn.
    pub pieces: u32,
    /// When they left.
    pub sent_at: i64,
}

/// What an annotation states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fact {
    /// The next entry's detail.
    Entry(EntryDetail),
    /// The booking's part.
    Part(BilledPart),
    /// A delivery note.
    Delivery(DeliveryNote),
}

/// A fact about a booking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Annotation {
    /// The booking, or for a delivery note its lot.
    pub lot: BookingId,
    /// At most one buyer and one member.
    pub readers: Vec<Account>,
    /// The fact.
    pub fact: Fact,
}

fn field(name: &str, value: impl ToString) -> ChangedField {
    ChangedField { name: name.to_owned(), before: String::new(), after: value.to_string() }
}

fn value<T: FromStr>(change: &ChangeRecord, name: &str) -> Option<T> {
    change.fields.iter().find(|field| field.name == name)?.after.parse().ok()
}

fn kind(change: &ChangeRecord) -> Option<ChargeKind> {
    let name: String = value(change, "kind")?;
    ChargeKind::ALL.into_iter().find(|kind| kind.name() == name)
}

impl Annotation {
    /// The annotation that a record holds.
    pub fn of(record: &Record) -> Option<Annotation> {
        let Body::Change(change) = &record.body else { return None };
        let fact = match change.action.as_str() {
            "price-line" => Fact::Entry(EntryDetail::Line(kind(change)?)),
            "entry-cause" => Fact::Entry(EntryDetail::Cause(kind(change)?)),
            "entry-at-fixed-price" => Fact::Entry(EntryDetail::FixedPrice),
            "billed-part" => Fact::Part(BilledPart {
                name: value(change, "part")?,
                operations: value(change, "operations")?,
                is_tracked: value(change, "tracked")?,
            }),
            "delivery-note" => Fact::Delivery(DeliveryNote {
                transfer: value(change, "transfer")?,
                operation: value(change, "operation")?,
                pieces: value(change, "pieces")?,
                sent_at: value(change, "sent_at_s")?,
            }),
            _ => return None,
        };

        let readers = [change.buyer.clone().map(Account::Buyer), change.member.clone().map(Account::Member)];
        Some(Annotation {
            lot: BookingId::parse(&change.subject).ok()?,
            readers: readers.into_iter().flatten().collect(),
            fact,
        })
    }

    pub(super) fn record(self) -> Body {
        let (action, fields) = match self.fact {
            Fact::Entry(EntryDetail::Line(kind)) => ("price-line", vec![field("kind", kind.name())]),
            Fact::Entry(EntryDetail::Cause(kind)) => ("entry-cause", vec![field("kind", kind.name())]),
            Fact::Entry(EntryDetail::FixedPrice) => ("entry-at-fixed-price", Vec::new()),
            Fact::Part(part) => (
                "billed-part",
                vec![
                    field("part", part.name),
                    field("operations", part.operations),
                    field("tracked", part.is_tracked),
                ],
            ),
            Fact::Delivery(note) => (
                "delivery-note",
                vec![
                    field("transfer", note.transfer),
                    field("operation", note.operation),
                    field("pieces", note.pieces),
                    field("sent_at_s", note.sent_at),
                ],
            ),
        };

        let mut change = ChangeRecord {
            action: action.to_owned(),
            subject: self.lot.to_string(),
            buyer: None,
            member: None,
            fields,
        };
        for reader in self.readers {
            match reader {
                Account::Buyer(id) => change.buyer = Some(id),
                Account::Member(id) => change.member = Some(id),
                _ => {}
            }
        }
        Body::Change(Arc::new(change))
    }
}

impl EntryDetail {
    /// The detail that a record holds for the next one.
    pub fn of(record: &Record) -> Option<EntryDetail> {
        match Annotation::of(record)?.fact {
            Fact::Entry(detail) => Some(detail),
            Fact::Part(_) | Fact::Delivery(_) => None,
        }
    }
}
