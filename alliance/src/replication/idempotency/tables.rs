//! The table of idempotency records, and its indexes.

use crate::base::declare::tables;
use crate::base::table::Index;
use crate::command::Caller;
use crate::replication::idempotency::{Answer, Asked};
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        answers: Table<Asked, Arc<Answer>> = pairs(|asked| asked.key.clone(), Self::keep_answer),
    }
    indexes {
        answers_by_expiry: Index<(i64, u64, Asked)>,
        large_answers: Index<Caller, usize>,
    }
}

impl Tables {
    /// Stores and indexes a record. For a large one, returns the bytes of all its caller's large records.
    pub(super) fn keep_answer(&mut self, asked: Asked, answer: Arc<Answer>) -> Option<usize> {
        let (caller, bytes) = (&asked.key.caller, answer.large_bytes());
        let taken = (bytes > 0).then(|| self.large_answers.get(caller).unwrap_or(&0) + bytes);
        if let Some(taken) = taken {
            self.large_answers.put(caller.clone(), taken);
        }
        self.answers_by_expiry.add((answer.expires_at, answer.revision, asked.clone()));
        self.answers.put(asked, answer);
        taken
    }
}
