//! Claims: demands that no count expresses. Like a disagreement, a claim changes nothing until the other party concedes or an
//! operator rules. `damages` and `backdating` say who may claim what, and apply it.

use super::super::todos::Lines;
use super::shipments::{check_count, counted};
use super::*;

/// Most claims of one company about one subject. It can withdraw a mistyped one and claim again.
const CLAIMS_MAX: usize = 3;

/// The lot and the two companies of a claim.
pub(super) struct Sides {
    pub(super) lot: BookingId,
    pub(super) claimant: Account,
    pub(super) respondent: Account,
}

/// A company's plant in a subject.
pub(super) fn plant_in<'a>(t: &'a Traveller, subject: u32, account: &Account) -> Option<&'a PlantId> {
    match t.subject(subject)? {
        Subject::Transfer(x) => {
            let ends = [&t.transfers[x].from, &t.transfers[x].to];
            ends.into_iter().find(|stop| stop.keeper == *account)?.plant.as_ref()
        }
        Subject::Rejection(r) => Some(&t.job(t.rejections[r].job)?.plant),
        _ => Some(&t.job(subject)?.plant),
    }
}

impl State {
    /// Whether a lot's money can still change. A cancelled booking without charges has no bill.
    fn hears_claims(&self, lot: BookingId) -> bool {
        self.applies(BookingRule::Claims, lot)
            && (self.ledger.bills().get(&lot.whole()).is_some()
                || self.bookings().get(&lot).is_some_and(|lot| lot.status == Status::Cancelled))
    }

    /// Whether a subject has nothing open, and this claim has not been granted before.
    pub(super) fn admits_claim(&self, subject: u32, kind: DisagreementKind, sides: &Sides) -> bool {
        let outcome = self.record_of(sides.lot);
        let mut earlier = outcome
            .claims
            .iter()
            .filter(|claim| (claim.subject, claim.kind, &claim.claimant) == (subject, kind, &sides.claimant));

        self.hears_claims(sides.lot)
            && sides.claimant != sides.respondent
            && outcome.open_disagreement(subject).is_none()
            && outcome.open_claim(subject).is_none()
            && earlier.clone().count() < CLAIMS_MAX
            && earlier.all(|claim| claim.liable.is_none())
    }

    pub(super) fn open_claim(&mut self, t: &mut Traveller, act: &Act, kind: DisagreementKind, sides: Sides) {
        let Sides { lot, claimant, respondent } = sides;
        let is_escalated = respondent == Account::Fee;
        let plant = plant_in(t, act.subject, &respondent);
        let answer_by = self.deadline(&respondent, plant, self.now, self.fulfilment_rules().answer_s);
        let is_damages = kind == DisagreementKind::Damages;
        let claim = PartyClaim {
            subject: act.subject,
            lot,
            kind,
            claimant,
            respondent,
            fen: act.damages_fen.filter(|_| is_damages).unwrap_or(0),
            sent_at: if is_damages { 0 } else { act.sent_at },
            opened_at: self.now,
            answer_by: if is_escalated { self.now } else { answer_by },
            is_escalated,
            settled_at: 0,
            awarded_fen: 0,
            liable: None,
        };

        let company = self.company_name(&claim.claimant);
        let summary = match is_damages {
            true => msg!("event-damages-claimed", "{company} claims damages", company),
            false => msg!(
                "event-sending-backdated",
                "{company} says that the pieces left at {at}",
                company,
                at = claim.sent_at
            ),
        };
        self.log_claim(t, &claim, summary);
        self.record_mut(lot).claims.push(claim);
    }

    /// Adds an event that other plants do not see.
    fn log_claim(&self, t: &mut Traveller, claim: &PartyClaim, summary: Message) {
        let sides = [&claim.claimant, &claim.respondent];
        t.log(self.now, claim.subject, summary)
            .members
            .retain(|member| sides.contains(&&Account::Member(member.clone())));
    }

    /// The index of the claim that a step answers: the open one, or the last damages if a ruling states an amount.
    pub(super) fn answered_claim(&self, act: &Act) -> Option<usize> {
        let outcome = self.record_of(act.booking);

        match (act.action, outcome.open_claim(act.subject)) {
            (Action::Concede | Action::Rule, Some(open)) => {
                outcome.claims.iter().position(|claim| claim == open)
            }
            (Action::Rule, None) if act.damages_fen.is_some() => {
                self.correctable_claim(act.booking, act.subject)
            }
            _ => None,
        }
    }

    pub(super) fn correctable_claim(&self, booking: BookingId, subject: u32) -> Option<usize> {
        self.record_of(booking).claims.iter().rposition(|claim| {
            claim.subject == subject
                && claim.kind == DisagreementKind::Damages
                && self.hears_claims(claim.lot)
        })
    }

    /// Settles a claim by a concession or a ruling.
    pub(super) fn answer_claim(
        &mut self,
        t: &mut Traveller,
        index: usize,
        party: &Account,
        act: &Act,
    ) -> Result<(), Refusal> {
        let was = self.record_of(t.booking).claims[index].clone();
        let mut claim = PartyClaim { settled_at: self.now, ..was.clone() };
        if act.action == Action::Rule {
            apply_ruling(&mut claim, act)?;
        } else if *party == claim.respondent {
            claim.awarded_fen = claim.fen;
            claim.liable = Some(party.clone());
        }

        let summary = match claim.liable {
            Some(_) => msg!("event-claim-granted", "The claim was granted"),
            None if *party == claim.claimant => msg!("event-claim-withdrawn", "The claim was withdrawn"),
            None => msg!("event-claim-refused", "The operator refused the claim"),
        };
        self.log_claim(t, &claim, summary);

        if claim.kind == DisagreementKind::Damages {
            self.pay_damages(&was, -was.awarded_fen)?;
            self.pay_damages(&claim, claim.awarded_fen)?;
        } else if claim.liable.is_some() {
            self.backdate(t, &claim);
        }
        self.record_mut(t.booking).claims[index] = claim;
        Ok(())
    }

    pub(super) fn escalate_claim(&mut self, t: &mut Traveller, index: usize) {
        self.record_mut(t.booking).claims[index].is_escalated = true;

        let summary = msg!("event-escalated", "The operator rules on the disagreement");
        self.log_claim(t, &self.record_of(t.booking).claims[index], summary);
    }

    /// Drops the open claims whose subject is gone.
    pub(super) fn drop_moot_claims(&mut self, t: &Traveller) {
        self.record_mut(t.booking)
            .claims
            .retain(|claim| !claim.is_open() || t.subject(claim.subject).is_some());
    }

    pub(super) fn claim_todos(&self, t: &Traveller, all: &mut Vec<Todo>) {
        let outcome = self.record_of(t.booking);

        for claim in outcome.claims.iter().filter(|claim| outcome.open_claim(claim.subject) == Some(claim)) {
            let mut lines = Lines { all, lot: claim.lot, subject: claim.subject, operation: 0, plant: None };
            lines.add(&Account::Fee, TodoKind::ResolveDispute, claim.answer_by, !claim.is_escalated);

            for account in [&claim.claimant, &claim.respondent].into_iter().filter(|it| **it != Account::Fee)
            {
                let is_waiting = claim.is_escalated || *account == claim.claimant;
                lines.plant = plant_in(t, claim.subject, account);
                lines.add(account, TodoKind::ResolveDispute, claim.answer_by, is_waiting);
            }
        }
    }
}

fn apply_ruling(claim: &mut PartyClaim, act: &Act) -> Result<(), Refusal> {
    let is_granted = if claim.kind == DisagreementKind::Damages {
        claim.awarded_fen = act.damages_fen.ok_or_else(missing_award)?;
        within("award_fen", claim.awarded_fen, 0, claim.fen)?;
        claim.awarded_fen > 0
    } else {
        check_count("count", counted(act)?, 0, 1)?;
        act.count == Some(1)
    };

    let liable = if act.liable == Some(Arranger::Alliance) { Account::Fee } else { claim.respondent.clone() };
    claim.liable = is_granted.then_some(liable);
    Ok(())
}

pub(super) fn missing_award() -> Refusal {
    let accepted = msg!("accepted-award", "the amount to pay, which may be 0; a ruling on damages needs one");
    Refusal::of_field(Reason::InvalidField, "award_fen", "", accepted)
}
