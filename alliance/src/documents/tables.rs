//! The table of documents.

use crate::base::declare::tables;
use crate::documents::{Document, DocumentKey};
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        documents: Table<DocumentKey, Arc<Document>> = key(|row| row.key.clone()),
    }
}
