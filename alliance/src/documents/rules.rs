//! Storing and deleting documents. The service decides who may.

use super::{DOCUMENT_BYTES_MAX, Document, DocumentKey};
use crate::base::features::Feature;
use crate::base::refusal::{Refusal, text, within};
use crate::base::table::Table;
use crate::command::Reply;
use crate::state::State;
use std::sync::Arc;

/// Most documents of one kind in the alliance.
const DOCUMENTS_MAX: i64 = 4096;
const QUOTATIONS_MAX: i64 = 20_000;
const PART_MAX: i64 = 127;

impl State {
    /// The documents.
    pub fn documents(&self) -> &Table<DocumentKey, Arc<Document>> {
        &self.documents.documents
    }

    pub(crate) fn put_document(&mut self, document: Document) -> Result<Reply, Refusal> {
        self.require(Feature::Documents, "a saved mapping or an order list")?;
        let key = &document.key;
        let is_quotation = key.kind == super::DocumentKind::Quotation;
        if is_quotation {
            self.require(Feature::Quotations, "a quotation")?;
        }
        let is_purchase = key.kind == super::DocumentKind::Purchase;
        if is_purchase {
            self.require(Feature::Purchases, "a purchase")?;
        }
        text("document.name", &key.name, 1, 64)?;
        within("document.part", key.part.into(), 0, PART_MAX)?;
        within("request (bytes)", document.content.len() as i64, 0, DOCUMENT_BYTES_MAX as i64)?;
        if document.content.is_empty() {
            self.documents.documents.take(key);
            return Ok(Reply::Stored);
        }
        let others =
            self.documents.documents.values().filter(|other| other.key.kind == key.kind && other.key != *key);
        within(
            "documents (count)",
            others.count() as i64 + 1,
            1,
            if is_quotation || is_purchase { QUOTATIONS_MAX } else { DOCUMENTS_MAX },
        )?;
        self.documents.documents.put(key.clone(), Arc::new(document));
        Ok(Reply::Stored)
    }
}
