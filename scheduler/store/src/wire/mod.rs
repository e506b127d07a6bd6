//! Protobuf mapping: messages to `alliance` types and back, one file per subject.
//!
//! Reading checks form (ids, enumerations, presence) and names the field that is wrong; meaning is checked
//! by `alliance` itself. The same functions serve the API, the log and the snapshots, so that there is one
//! mapping of each type.
//!
//! A table names each field once and generates both directions. `macros.rs` describes the notation.

#[macro_use]
mod macros;

mod access;
pub mod agent;
mod agreements;
mod answer;
mod arrange;
mod bid_prices;
pub mod booking;
pub mod catalogue;
pub mod command;
mod convert;
mod documents;
mod feed;
mod fulfilment;
mod indications;
mod join;
mod learning;
pub mod ledger;
mod legacy;
mod mapped;
mod notifications;
mod order;
mod outcomes;
mod overtime;
mod own;
mod own_dispatch;
mod parts;
pub mod people;
pub mod planning;
mod profiles;
pub mod registry;
pub mod remote;
mod reports;
mod slots;
pub mod snapshot;
mod station;
mod stored_order;
pub mod tally;
#[cfg(test)]
mod tests;

pub use mapped::Mapped;
pub use own_dispatch::combined_dispatch_list;

use millpool_alliance::{Format, Reason, Refusal};
use millpool_messages::{Message, msg};
use std::ops::RangeInclusive;

/// A message that must be there.
pub fn required<T>(field: &str, value: Option<T>) -> Result<T, Refusal> {
    value.ok_or_else(|| {
        Refusal::of_field(Reason::InvalidField, field, "absent", msg!("accepted-value", "a value"))
    })
}

/// An enumeration's number, or a refusal that lists the names.
pub fn unknown_enum(field: &str, value: i32, accepted: &str) -> Refusal {
    Refusal::of_field(
        Reason::InvalidField,
        field,
        value,
        msg!("accepted-one-of", "{choices}", choices = accepted),
    )
}

/// The format that `what` says it has, if it is one of these.
fn read_format(what: &str, number: u32, known: RangeInclusive<Format>) -> Result<Format, Refusal> {
    Format::of(number).filter(|format| known.contains(format)).ok_or_else(|| {
        let (oldest, newest) = (Format::OLDEST, known.end());
        let reason = msg!(
            "stored-format-unknown",
            "{what} of format {number}; this node reads formats {oldest} to {newest}",
            what,
            number,
            oldest,
            newest
        );
        Refusal::new(Reason::InvalidField, reason)
    })
}

/// A message for translation, unless its text is empty.
pub fn typed(message: &Message) -> Option<millpool_proto::v1::TypedMessage> {
    (!message.english().is_empty()).then(|| message.into())
}

/// 0 on the wire means none.
pub(crate) fn nonzero(value: i64) -> Option<i64> {
    (value != 0).then_some(value)
}

/// A non-negative number that fits 32 bits on the wire; more is shown as the most.
pub fn narrow(value: i64) -> u32 {
    u32::try_from(value.max(0)).unwrap_or(u32::MAX)
}
