//! Small documents that the coordinator keeps for a company. The state machine does not read their content.

mod rules;
mod tables;

pub(crate) use tables::{Stored, Tables};

use crate::command::Caller;

/// Largest document, bytes.
pub const DOCUMENT_BYTES_MAX: usize = 200 << 10;

/// What a document holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DocumentKind {
    /// How the company's tables are read.
    ImportMapping,
    /// A part of a list of orders that is being booked.
    OrderList,
    /// A buyer's numbered quotation.
    Quotation,
    /// A buyer's purchase.
    Purchase,
}

/// Identifies a document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DocumentKey {
    /// What it holds.
    pub kind: DocumentKind,
    /// The company.
    pub owner: Caller,
    /// Its name, 1 to 64 characters.
    pub name: String,
    /// The number of the part, below 128.
    pub part: u32,
}

impl DocumentKey {
    /// A key.
    pub fn new(kind: DocumentKind, owner: Caller, name: String, part: u32) -> Self {
        DocumentKey { kind, owner, name, part }
    }
}

/// A document.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Document {
    /// Its key.
    pub key: DocumentKey,
    /// Its content. Storing an empty one deletes the document.
    pub content: Vec<u8>,
}

impl Document {
    /// A document.
    pub fn new(key: DocumentKey, content: Vec<u8>) -> Self {
        Document { key, content }
    }
}
