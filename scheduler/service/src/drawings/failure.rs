//! What a client is told when the store fails.

use crate::status::{failed_with, reasons};
use millpool_messages::{List, Message, msg};
use std::error::Error;
use std::fmt::Display;
use std::io;
use tonic::{Code, Status};

/// Whether a full disk is among an error's causes.
pub(crate) fn is_disk_full(error: &io::Error) -> bool {
    let mut causes = std::iter::successors(Some(error as &(dyn Error + 'static)), |error| (*error).source());
    causes.any(|cause| {
        let kind = cause.downcast_ref::<io::Error>().map(io::Error::kind);
        matches!(kind, Some(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded))
    })
}

fn status(message: Message) -> Status {
    failed_with(Code::Unavailable, reasons::STORAGE_UNAVAILABLE, message, &[])
}

/// The cause names paths and servers, so it goes to the log and not to the client.
pub(super) fn unavailable(cause: impl Display) -> Status {
    tracing::error!(%cause, "the store for drawings failed");
    status(msg!(
        "drawing-store-failed",
        "the store for drawings failed; try again, or ask the operator to look at the coordinator's log"
    ))
}

/// The same for a write, which a full disk can refuse.
pub(super) fn unwritten(cause: io::Error) -> Status {
    if !is_disk_full(&cause) {
        return unavailable(cause);
    }
    tracing::error!(%cause, "there is no room for a drawing");
    status(msg!(
        "drawing-disk-full",
        "the file was not stored, because the coordinator's disk is nearly full; ask the operator to add space"
    ))
}

/// The refusal of an upload that only this node has.
pub(super) fn uncopied(causes: List) -> Status {
    status(msg!(
        "drawing-not-copied",
        "the file was not accepted, because no second node could store it: {causes}. Try again, or ask the operator to run `millpool doctor`",
        causes
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_is_recognised_through_the_object_store() {
        let wrapped = |kind: io::ErrorKind| {
            let source = Box::new(io::Error::from(kind));
            io::Error::from(object_store::Error::Generic { store: "test", source })
        };
        assert!(is_disk_full(&wrapped(io::ErrorKind::StorageFull)));
        assert!(!is_disk_full(&wrapped(io::ErrorKind::PermissionDenied)));
    }
}
