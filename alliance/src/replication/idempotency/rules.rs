//! Storing, finding and expiring idempotency records.

use super::*;
use crate::base::format::Format;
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
        let is_limited = !is_free && self.format >= Format::V15;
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::id::PlantId;
    use crate::capacity::registry::{Changeover, Machine, MachineClass};
    use crate::command::{Entry, Outcome};
    use crate::scenes::build::*;
    use std::collections::BTreeSet;

    /// Registers `m1` once more, with changeovers between all of so many families.
    fn put_again(alliance: &mut Alliance, caller: Caller, families: usize) -> (Entry, Outcome) {
        let known = Machine::clone(&alliance.station("m1").machine);
        let names: Vec<String> = (0..families).map(|n| format!("family-{n}")).collect();
        let pairs = names.iter().flat_map(|from| names.iter().map(|to| (from.clone(), to.clone())));
        let changeovers = pairs.map(|(from, to)| Changeover { from, to, seconds: 60 }).collect();
        let expected_revision = known.revision;
        let setup_families = names.iter().cloned().collect();
        let machine = Machine { setup_families, changeovers, initial_family: None, ..known };
        ask(alliance, caller, Command::PutMachine { machine, expected_revision })
    }

    /// Under a new request id.
    fn ask(alliance: &mut Alliance, caller: Caller, command: Command) -> (Entry, Outcome) {
        let request = Request { id: alliance.revision.to_string(), method: "Any".into(), fingerprint: 0 };
        let entry = Entry { request: Some(request), ..alliance.entry(caller, command) };
        let outcome = alliance.apply(&entry);
        (entry, outcome)
    }

    #[test]
    fn who_has_many_large_answers_gets_no_more_until_they_go_and_nobody_else_minds() {
        let mut alliance = Alliance::mills(&["m1"]);
        let (first, answered) = put_again(&mut alliance, operator(), 32);
        let each = alliance.state.large_answer_bytes();
        assert!((64 << 10..128 << 10).contains(&each), "a thousand changeovers are {each} bytes");
        for _ in 1..LARGE_BYTES_MAX / each {
            put_again(&mut alliance, operator(), 32).1.result.expect("there is room");
        }
        let was = alliance.station("m1").machine.revision;
        let refusal = put_again(&mut alliance, operator(), 32).1.result.unwrap_err();
        assert_eq!(
            (refusal.reason, alliance.station("m1").machine.revision),
            (Reason::TooMuchRemembered, was)
        );
        assert_eq!(alliance.apply(&first).revision, answered.revision, "none has gone for it");
        put_again(&mut alliance, operator(), 2).1.result.expect("a small one");
        let member = Caller { role: crate::capacity::registry::Role::Member, ..buyer("ya") };
        put_again(&mut alliance, member, 32).1.result.expect("another's");
        alliance.tick(alliance.now + alliance.state.policy().request_id_keep_s);
        assert_eq!(alliance.state.large_answer_bytes(), 0);
        put_again(&mut alliance, operator(), 32).1.result.expect("there is room again");
    }

    #[test]
    fn who_has_no_room_for_large_answers_takes_a_large_offer_back_all_the_same() {
        let mut alliance = Alliance::mills(&["m1"]);
        let hours = (0..500).map(|n| MONDAY + 11 * DAY + 2 * n * HOUR);
        let windows: Vec<_> = hours.map(|start| (start, start + HOUR)).collect();
        let lend = |id| Command::CreateOffer(offer(id, "m1", &windows));
        ask(&mut alliance, operator(), lend("first")).1.result.expect("there is room");
        for families in [32, 12] {
            assert!((0..100).any(|_| put_again(&mut alliance, operator(), families).1.result.is_err()));
        }
        let refusal = ask(&mut alliance, operator(), lend("second")).1.result.unwrap_err();
        assert_eq!(refusal.reason, Reason::TooMuchRemembered);
        let withdraw = Command::WithdrawOffer {
            offer: crate::base::id::OfferId::trusted("first"),
            accept_disturbance: false,
        };
        ask(&mut alliance, operator(), withdraw).1.result.expect("it is taken back");
    }

    #[test]
    fn a_booking_of_some_operations_is_a_small_answer() {
        let mut alliance = Alliance::mills(&["m1"]);
        let route = vec![operation(MachineClass::Mill, "a", 30); 3];
        let id = alliance.book(order(route), &[8, 10, 12].map(|hour| ("m1", MONDAY + hour * HOUR)));
        let bytes = bytes_of(alliance.booking(&id));
        assert!((SMALL_BYTES / 8..SMALL_BYTES / 2).contains(&bytes), "{bytes}");
    }

    #[test]
    fn of_those_that_expire_together_the_first_that_was_done_goes() {
        let mut alliance = Alliance::mills(&["m1"]);
        let plant = PlantId::trusted("ya-1");
        for id in ["c", "b", "e", "a", "d"] {
            let attach = Command::AttachAgent { plant: plant.clone(), agent: "a".into(), outbox: id.into() };
            alliance.request(id, 7, attach).result.expect("attached");
        }
        alliance.state.forget_answers(3);
        let remembered = alliance.state.idempotency.answers.iter().map(|(asked, _)| asked.key.id.as_str());
        assert_eq!(remembered.collect::<BTreeSet<_>>(), ["a", "d", "e"].into());
    }

    #[test]
    fn requests_whose_hashes_are_the_same_are_told_apart() {
        let key =
            |id: &str| Arc::new(AnswerKey { caller: buyer("bo"), method: "Book".into(), id: id.into() });
        let [one, other] = ["x", "y"].map(|id| Asked { hash: 1, key: key(id) });
        assert!(one != other && one < other);
        let hash = |asked: &Asked| checksum(asked);
        assert_eq!(hash(&one), checksum(&key("x")), "the state's hash is as it was");
    }
}
