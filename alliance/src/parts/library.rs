//! A part in a buyer's library.

use crate::base::id::{BookingId, PlantId, PrincipalId};
use crate::orders::order::Order;
use std::sync::Arc;
use unicode_normalization::UnicodeNormalization as _;

/// The buyer, and the keys of the number and the revision.
pub(super) type Key = (PrincipalId, String, String);

/// One revision of a buyer's part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// Its buyer.
    pub buyer: PrincipalId,
    /// What stays the same from order to order.
    pub order: Arc<Order>,
    /// The booking that it was taken from; None if the buyer saved it.
    pub follows: Option<BookingId>,
    /// The booking before that one, to which a cancellation returns it.
    pub previous: Option<BookingId>,
    /// When `order` was last set.
    pub updated_at: i64,
    /// Its last finished lots, oldest first.
    pub lots: Vec<MadeLot>,
}

/// A finished lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MadeLot {
    /// The lot.
    pub lot: BookingId,
    /// The plants that made it.
    pub plants: Vec<PlantId>,
    /// Good pieces.
    pub pieces: u32,
    /// When it was reported as finished.
    pub finished_at: i64,
}

/// The form in which part numbers are compared. Hyphens count: `1-12` and `11-2` are different parts.
pub fn part_key(number: &str) -> String {
    if number.is_ascii() {
        return number.trim().to_ascii_lowercase();
    }
    number.nfkc().collect::<String>().trim().to_ascii_lowercase()
}

/// Pads the numbers in a revision, so that keys sort as people count: `A`, `A2`, `A10`, `B`.
fn revision_key(revision: &str) -> String {
    let letters: Vec<char> = part_key(revision).chars().collect();
    let padded = |run: &[char]| match String::from_iter(run) {
        digits if run[0].is_ascii_digit() => format!("{digits:0>8}"),
        other => other,
    };
    letters.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()).map(padded).collect()
}

pub(super) fn key(buyer: &PrincipalId, (number, revision): (&str, &str)) -> Key {
    (buyer.clone(), part_key(number), revision_key(revision))
}

impl Part {
    pub(super) fn key(&self) -> Key {
        key(&self.buyer, self.order.part_name())
    }
}

impl Order {
    /// Its part's number and revision.
    #[doc(hidden)]
    pub fn part_name(&self) -> (&str, &str) {
        self.details
            .as_ref()
            .map_or(("", ""), |details| (details.part.as_str(), details.part_revision.as_str()))
    }

    /// The number of its purchase. This is its reference, without the ` PART` or ` PART #LINE` that tells the lines of one
    /// spreadsheet order apart.
    #[doc(hidden)]
    pub fn purchase_number(&self) -> &str {
        let mut number = self.reference.trim();
        let Some(details) = &self.details else { return number };

        for (separator, name) in [(" #", &details.line), (" ", &details.part)] {
            let head = number.strip_suffix(name.as_str()).and_then(|head| head.strip_suffix(separator));
            number = head.filter(|_| !name.is_empty()).unwrap_or(number);
        }
        number.trim_end()
    }

    /// The plants that it prefers.
    #[doc(hidden)]
    pub fn preferred_plants(&self) -> &[PlantId] {
        self.options.as_ref().map_or(&[][..], |options| &options.preferred_plants[..])
    }
}
