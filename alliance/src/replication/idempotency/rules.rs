//! Storing, finding and expiring idempotency records.

use super::*;
use crate::base::features::Feature;
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal};
use crate::command::{Caller, Command, Reply, Request};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// How many answers are remembered.
    pub fn answers_len(&self) -> usize {
        self.idempotency.answers.len()
    }

    /// What the large answers take of the caller who has most, bytes. O(callers who have any).
    pub fn large_answer_bytes(&self) -> usize {
        self.idempotency.large_answers.values().copied().max().unwrap_or(0)
    }

    /// The first answer to a request and the revision at which it was done, or the refusal of its id; None if it is new.
    /// O(log n).
    pub fn answered(
        &self,
        caller: &Caller,
        request: Option<&Request>,
    ) -> Option<Result<(Reply, u64), Refusal>> {
        request.and_then(|request| self.answer_to(&Asked::of(caller, request), request))
    }

    pub(crate) fn answer_to(
        &self,
        asked: &Asked,
        request: &Request,
    ) -> Option<Result<(Reply, u64), Refusal>> {
        let answer = self.idempotency.answers.get(asked)?;
        if answer.fingerprint == request.fingerprint || planted(Bug::AnyBodyAnswered) {
            return Some(Ok((answer.reply.clone(), answer.revision)));
        }
        let accepted = match answer.reply {
            Reply::Done => msg!(
                "accepted-request-id-not-refused",
                "a new request id: the first request with this one was refused, and that is final"
            ),
            _ if !answer.reply.lots().is_empty() => msg!(
                "accepted-request-id-has-booking",
                "the first request unchanged: this id was used with another body for booking {booking_id}, so \
                 read that booking before you try a new id",
                booking_id = answer.reply.lots()[0].id.whole()
            ),
            _ => msg!(
                "accepted-request-id-not-reused",
                "a new request id for a new request: this one was used with another body"
            ),
        };
        Some(Err(Refusal::of_field(Reason::RequestIdReused, "request_id", &request.id, accepted)))
    }

    /// Remembers the answer to `command`, or refuses that where its caller has no room for it.
    pub(crate) fn remember(
        &mut self,
        command: &Command,
        asked: Asked,
        fingerprint: u64,
        reply: Reply,
    ) -> Result<(), Refusal> {
        // Nobody is kept from these, and each is done once to something that has had its room.
        let is_free = matches!(
            command,
            Command::Confirm { .. } | Command::Cancel { .. } | Command::WithdrawOffer { .. }
        );
        let is_limited = !is_free && self.has(Feature::IdempotencyQuota);
        let expires_at = self.now + self.policy.request_id_keep_s;
        let answer = Answer { fingerprint, revision: self.revision, expires_at, reply };
        let taken = self.idempotency.keep_answer(asked, Arc::new(answer));
        if let Some(bytes) = taken.filter(|bytes| is_limited && *bytes > LARGE_BYTES_MAX) {
            let keep_s = self.policy.request_id_keep_s;
            let accepted = msg!(
                "accepted-idempotency-bytes",
                "at most {large_bytes_max}; each record expires {keep_s} s after its request",
                large_bytes_max = LARGE_BYTES_MAX,
                keep_s
            );
            let field = "large idempotency records of this caller (bytes)";
            return Err(Refusal::of_field(Reason::TooMuchRemembered, field, bytes, accepted));
        }
        self.forget_answers(ANSWERS_MAX);
        Ok(())
    }

    /// Forgets the answers whose time is up, and the oldest of those above `most`.
    pub(crate) fn forget_answers(&mut self, most: usize) {
        while let Some(oldest) = self.idempotency.answers_by_expiry.first().cloned() {
            if oldest.0 > self.now && self.idempotency.answers.len() <= most {
                break;
            }
            self.idempotency.answers_by_expiry.take(&oldest);
            self.forget_answer(&oldest.2);
        }
    }

    fn forget_answer(&mut self, asked: &Asked) {
        let (caller, answer) = (&asked.key.caller, self.idempotency.answers.take(asked));
        let Some((taken, answer)) = self.idempotency.large_answers.get(caller).zip(answer) else { return };
        match taken - answer.large_bytes() {
            0 => self.idempotency.large_answers.take(caller),
            left => self.idempotency.large_answers.put(caller.clone(), left),
        }
    }
}
