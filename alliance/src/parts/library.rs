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

/// What every spreadsheet's spelling of a word has: its letters and digits, in lower case and without leading zeros.
fn significant(word: &str) -> impl Iterator<Item = char> {
    word.nfkc().flat_map(char::to_lowercase).filter(|c| c.is_alphanumeric()).skip_while(|c| *c == '0')
}

/// What precedes a part's number at the end of a reference.
fn without_part<'a>(reference: &'a str, part: &str) -> Option<&'a str> {
    let mut rest = reference;

    for word in part.split_whitespace().rev() {
        let (head, last) = rest.trim_end().rsplit_once(char::is_whitespace)?;
        if significant(last).ne(significant(word)) {
            return None;
        }
        rest = head;
    }

    (rest != reference).then_some(rest)
}

impl Part {
    pub(super) fn key(&self) -> Key {
        key(&self.buyer, self.order.part_name())
    }
}

impl Order {
    /// Its part's number and revision.
    pub fn part_name(&self) -> (&str, &str) {
        self.details
            .as_ref()
            .map_or(("", ""), |details| (details.part.as_str(), details.part_revision.as_str()))
    }

    /// The number of its purchase. This is its reference, without the ` PART` or ` PART #LINE` that tells the lines of one
    /// spreadsheet order apart.
    pub(crate) fn purchase_number(&self) -> &str {
        let reference = self.reference.trim();
        let Some(details) = &self.details else { return reference };
        let numbered = reference.rsplit_once(" #").filter(|_| !details.line.is_empty());

        // A later import can change the line in the reference, while the details keep the first one.
        let without_line = numbered.and_then(|(head, line)| {
            without_part(head, &details.part).or((line == details.line).then_some(head))
        });
        without_line.or_else(|| without_part(reference, &details.part)).unwrap_or(reference).trim_end()
    }

    pub(crate) fn is_same_purchase(&self, other: &Order) -> bool {
        self.reference.trim() == other.reference.trim() || self.purchase_number() == other.purchase_number()
    }

    /// The plants that it prefers.
    pub fn preferred_plants(&self) -> &[PlantId] {
        self.options.as_ref().map_or(&[][..], |options| &options.preferred_plants[..])
    }
}
