//! The webhook outbox and its cursors.

use crate::base::declare::tables;
use crate::base::id::BookingId;
use crate::notifications::{Cursor, Notification, Warning};
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        notifications: Table<u64, Arc<Notification>> = key(|row| row.seq),
        cursors: Table<String, Cursor> = key(|row| row.webhook.clone()),
        warnings: Table<BookingId, Warning> = key(|row| row.booking),
    }
}
