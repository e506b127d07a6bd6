//! Damages for what the account of pieces cannot put right: the buyer's own material, whose value the alliance does not know,
//! and a wrong count whose pieces are already being replaced.

use super::party_claims::Sides;
use super::*;
use crate::ledger::AMOUNT_MAX_FEN;

/// Pieces that a subject has cost somebody.
struct Harm {
    lot: BookingId,
    /// Who bears them.
    bearer: Account,
    /// Whom the bearer can ask for its cost, once the count can no longer be corrected.
    recourse: Option<Account>,
}

impl State {
    fn harm(&self, t: &Traveller, id: u32) -> Option<Harm> {
        let outcome = self.record_of(t.booking);

        match t.subject(id)? {
            Subject::Transfer(x) => {
                let leg = &t.transfers[x];
                let bearer =
                    outcome.disagreement(id).filter(|_| leg.pieces_received < leg.pieces)?.liable.clone()?;
                let other = if bearer == leg.from.keeper { &leg.to.keeper } else { &leg.from.keeper };
                let is_final = leg.is_off_account() || self.has_begun_remake(leg.lot);
                Some(Harm { lot: leg.lot, bearer, recourse: is_final.then(|| other.clone()) })
            }
            Subject::Rejection(_) => {
                let loss = outcome.losses.iter().find(|loss| loss.subject == id)?;
                let recourse = self.has_begun_remake(loss.lot).then(|| t.account());
                Some(Harm { lot: loss.lot, bearer: loss.payer.clone(), recourse })
            }
            Subject::Job(j) => {
                let job = &t.jobs[j];
                let scrap = outcome.movements.iter().filter(|line| {
                    (line.lot, line.kind) == (job.lot, MovementKind::Scrapped)
                        && line.stop.plant.as_ref() == Some(&job.plant)
                });
                let pieces: i64 = scrap.map(|line| line.pieces).sum();
                (pieces > 0).then(|| Harm { lot: job.lot, bearer: job.account(), recourse: None })
            }
            Subject::Lot(_) | Subject::HeldReport(_) => None,
        }
    }

    /// The sides of a company's claim to damages; None if it has no ground for one.
    pub(super) fn damages_sides(&self, t: &Traveller, claimant: &Account, id: u32) -> Option<Sides> {
        let Harm { lot, bearer, recourse } = self.harm(t, id)?;
        let is_buyers_material =
            !self.chosen_supplies(self.bookings().get(&lot)?).material || self.buyer_owns_blanks(lot);

        let respondent = match claimant {
            Account::Buyer(_) if is_buyers_material => bearer,
            // A buyer pays nothing above its maximum price, so the alliance answers for it.
            Account::Member(_) if *claimant == bearer => {
                recourse.map(|other| if other.is_buyer() { Account::Fee } else { other })?
            }
            _ => return None,
        };
        let sides = Sides { lot, claimant: claimant.clone(), respondent };
        self.admits_claim(id, DisagreementKind::Damages, &sides).then_some(sides)
    }

    pub(super) fn claim_damages(
        &mut self,
        t: &mut Traveller,
        claimant: &Account,
        act: &Act,
    ) -> Result<(), Refusal> {
        within("amount_fen", act.damages_fen.unwrap_or(0), 1, AMOUNT_MAX_FEN)?;

        if let Some(sides) = self.damages_sides(t, claimant, act.subject) {
            self.open_claim(t, act, DisagreementKind::Damages, sides);
        }
        Ok(())
    }

    /// Takes back the buyer's damages for pieces that were `found`, or are good after all. `loss` has the remaining ones.
    pub(super) fn reduce_damages(&mut self, loss: &Loss, found: i64) -> Result<(), Refusal> {
        for (index, claim) in self.record_of(loss.lot).claims.clone().iter().enumerate() {
            if claim.subject == loss.subject && claim.claimant.is_buyer() && claim.awarded_fen > 0 {
                let fen = share(claim.awarded_fen, found, found + i64::from(loss.pieces));
                self.pay_damages(claim, -fen)?;
                self.record_mut(loss.lot).claims[index].awarded_fen -= fen;
            }
        }
        Ok(())
    }

    /// Posts a granted claim, or takes it back if `fen` is negative.
    pub(super) fn pay_damages(&mut self, claim: &PartyClaim, fen: i64) -> Result<(), Refusal> {
        if let Some(payer) = &claim.liable {
            let lot = self.booking(&claim.lot)?.clone();
            self.post_damages(&lot, payer, &claim.claimant, fen);
        }
        Ok(())
    }
}
