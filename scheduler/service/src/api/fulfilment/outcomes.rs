//! A booking's outcome record as one party sees it.

use crate::wire::Mapped;
use millpool_alliance::State;
use millpool_alliance::fulfilment::{
    LotRecord, OutcomeRecord, Party, PartyClaim, Subject, Todo, TodoKind, Traveller,
};
use millpool_alliance::ledger::Account;
use millpool_proto::v1;

/// An outcome record and the party that reads it.
pub(super) struct OutcomeView<'a> {
    pub(super) state: &'a State,
    pub(super) t: &'a Traveller,
    pub(super) outcome: &'a OutcomeRecord,
    pub(super) party: &'a Party,
}

impl OutcomeView<'_> {
    fn knows(&self, account: &Account) -> bool {
        self.party.sees_all() || self.party.account == *account
    }

    /// None if it is between other companies.
    fn claim(&self, claim: &PartyClaim) -> Option<v1::Disagreement> {
        let is_party = self.knows(&claim.claimant) || self.knows(&claim.respondent);
        let name = |account| self.state.company_name(account);
        let shown = |fen| if self.state.viewer().sees_money() { fen } else { 0 };

        (is_party && self.party.covers(self.t, claim.subject)).then(|| v1::Disagreement {
            kind: claim.kind.wire(),
            supplier_name: name(&claim.claimant),
            objector_name: name(&claim.respondent),
            opened_at_s: claim.opened_at,
            answer_by_s: claim.answer_by,
            settled_at_s: claim.settled_at,
            liable_name: claim.liable.as_ref().map(name).unwrap_or_default(),
            subject_id: claim.subject,
            claimed_fen: shown(claim.fen),
            awarded_fen: shown(claim.awarded_fen),
            claimed_sent_at_s: claim.sent_at,
            is_granted: claim.liable.is_some(),
            is_own_claim: claim.claimant == self.party.account,
            ..Default::default()
        })
    }

    pub(super) fn claims(&self) -> Vec<v1::Disagreement> {
        self.outcome.claims.iter().filter_map(|claim| self.claim(claim)).collect()
    }

    pub(super) fn disagreement(&self, subject: u32) -> Option<v1::Disagreement> {
        if let Some(claim) = self.outcome.open_claim(subject).and_then(|claim| self.claim(claim)) {
            return Some(claim);
        }

        let (found, name) = (self.outcome.disagreement(subject)?, |account| self.state.company_name(account));
        Some(v1::Disagreement {
            kind: found.kind.wire(),
            supplier_name: name(&found.supplier),
            supplier_pieces: found.supplier_pieces,
            objector_name: name(&found.objector),
            objector_pieces: found.objector_pieces,
            opened_at_s: found.opened_at,
            answer_by_s: if found.is_escalated {
                found.answer_by.min(self.state.now())
            } else {
                found.answer_by
            },
            settled_at_s: found.settled_at,
            settled_pieces: found.settled_pieces,
            liable_name: found.liable.as_ref().map(name).unwrap_or_default(),
            withholds_charges: self.state.is_withholding(found),
            subject_id: subject,
            ..Default::default()
        })
    }

    /// The lots in which the party has a job, or all of them, with their ids.
    fn lots(&self) -> impl Iterator<Item = (String, &LotRecord)> {
        let lots =
            self.outcome.lots.iter().zip(0..).map(|(record, index)| (self.t.booking.with_lot(index), record));
        lots.filter(|(id, _)| {
            self.party.sees_all() || self.party.jobs(self.t).any(|job| job.lot == *id && job.was_offered)
        })
        .map(|(id, record)| (id.to_string(), record))
    }

    pub(super) fn waits(&self) -> Vec<v1::LotWait> {
        let wait = |(booking_id, record): (String, &LotRecord)| {
            let turn = record.turn_at(self.state.now())?;
            let overdue = record
                .turns
                .iter()
                .find(|later| later.is_overdue && later.from >= turn.from && later.party == turn.party);
            let known = Some(&turn.party).filter(|party| self.knows(party));
            Some(v1::LotWait {
                booking_id,
                account: known.map(Mapped::wire),
                name: known.map(|party| self.state.company_name(party)).unwrap_or_default(),
                reason: turn.reason.wire(),
                allowed_until_s: overdue.map_or(0, |turn| turn.from),
            })
        };
        self.lots().filter_map(wait).collect()
    }

    pub(super) fn delays(&self) -> Vec<v1::LotDelay> {
        let mut all = Vec::<v1::LotDelay>::new();
        for (booking_id, record) in self.lots() {
            for delay in
                record.delays_at(self.state.now()).into_iter().filter(|delay| self.knows(&delay.party))
            {
                let (account, reason) = (delay.party.wire(), delay.reason.wire());
                match all
                    .iter_mut()
                    .find(|it| (&it.booking_id, &it.account, it.reason) == (&booking_id, &account, reason))
                {
                    Some(known) => known.seconds += delay.seconds,
                    None => all.push(v1::LotDelay {
                        booking_id: booking_id.clone(),
                        account,
                        name: self.state.company_name(&delay.party),
                        reason,
                        seconds: delay.seconds,
                    }),
                }
            }
        }
        // Shorter ones cost nobody anything.
        all.retain(|delay| delay.seconds > millpool_alliance::window::STAYS_S);
        all
    }

    pub(super) fn movements(&self) -> Vec<v1::PieceMovement> {
        let lines = self
            .outcome
            .movements
            .iter()
            .filter(|line| self.party.sees_all() || self.party.is_at(&line.stop));
        let shown = lines.map(|line| v1::PieceMovement {
            booking_id: line.lot.to_string(),
            at_s: line.at,
            kind: line.kind.wire(),
            place_name: self.state.stop_name(&line.stop),
            pieces: line.pieces.try_into().unwrap_or_default(),
            subject_id: line.subject,
        });
        shown.collect()
    }

    /// The kind of a line that is stored under a related kind.
    pub(super) fn todo_kind(&self, todo: &Todo) -> Option<v1::TodoKind> {
        match (todo.kind, self.t.subject(todo.subject)?) {
            (TodoKind::DecideUnplaced, Subject::Job(_)) => Some(v1::TodoKind::DecideStop),
            // The dispute of a charge stands for this disagreement.
            (TodoKind::ResolveDispute, Subject::Rejection(r))
                if self.is_disputed(self.t.rejections[r].disputed_entry) =>
            {
                None
            }
            (TodoKind::ResolveDispute, _) if todo.account == Account::Fee => {
                Some(v1::TodoKind::RuleDisagreement)
            }
            (TodoKind::ResolveDispute, _) => Some(v1::TodoKind::AnswerDisagreement),
            _ => None,
        }
    }

    fn is_disputed(&self, entry: u64) -> bool {
        self.state.ledger().buyers_dispute(entry).is_some_and(|dispute| dispute.resolved_at.is_none())
    }
}
