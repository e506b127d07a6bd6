//! Idempotency records: a repeated request gets its first response.
//!
//! So many answers are remembered, and most are small. But a machine that is registered again and again is in each of its
//! answers, with all its changeovers: so each caller has room for large ones, and is refused beyond it. None goes early to make
//! room, as then anybody could have another's booking done twice.

mod rules;
mod tables;

pub use crate::base::limits::REQUEST_ID_LENGTH_MAX;
pub(crate) use tables::{Stored, Tables};

use crate::base::encoding::{bytes_of, checksum};
use crate::command::{Caller, Reply, Request};
use std::sync::Arc;

/// Most request ids that are remembered; above it the oldest go first.
pub const ANSWERS_MAX: usize = 500_000;

/// An answer counts as large by what it has beyond this, bytes. A booking of some operations has less.
pub(crate) const SMALL_BYTES: usize = 4 << 10;
/// The most that one caller's remembered answers may have beyond that, bytes.
pub const LARGE_BYTES_MAX: usize = 128 << 20;

/// A client's request, remembered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AnswerKey {
    /// Who asked.
    pub caller: Caller,
    /// The RPC.
    pub method: String,
    /// The request id.
    pub id: String,
}

/// The first answer to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// Hash of what was asked.
    pub fingerprint: u64,
    /// The revision at which it was done.
    pub revision: u64,
    /// Until when it is remembered, seconds since the Unix epoch.
    pub expires_at: i64,
    /// What was done.
    pub reply: Reply,
}

impl Answer {
    /// What it has beyond a small one, bytes. O(its size).
    fn large_bytes(&self) -> usize {
        bytes_of(&self.reply).saturating_sub(SMALL_BYTES)
    }
}

/// A request as it is looked for: by a hash first, so that few texts are compared where many are remembered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Asked {
    hash: u64,
    pub(crate) key: Arc<AnswerKey>,
}

impl Asked {
    pub(crate) fn of(caller: &Caller, request: &Request) -> Self {
        let (method, id) = (request.method.clone(), request.id.clone());
        Arc::new(AnswerKey { caller: caller.clone(), method, id }).into()
    }
}

impl From<Arc<AnswerKey>> for Asked {
    fn from(key: Arc<AnswerKey>) -> Self {
        Asked { hash: checksum(&key), key }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::id::PrincipalId;
    use crate::capacity::registry::Role;

    #[test]
    fn requests_whose_hashes_are_the_same_are_told_apart() {
        let caller = Caller { role: Role::Buyer, id: PrincipalId::trusted("bo") };
        let key =
            |id: &str| Arc::new(AnswerKey { caller: caller.clone(), method: "Book".into(), id: id.into() });
        let [one, other] = ["x", "y"].map(|id| Asked { hash: 1, key: key(id) });
        assert!(one != other && one < other);
        let hash = |asked: &Asked| checksum(asked);
        assert_eq!(hash(&one), checksum(&key("x")), "the state's hash is as it was");
    }
}
