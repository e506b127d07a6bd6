//! A sending that was reported late, or not at all. Once its real time is confirmed, the sender no longer bears the time since.

use super::super::reports::check_time;
use super::party_claims::Sides;
use super::*;

/// Whether a delay is recorded against a transfer's sender because the lot seemed to wait for it.
fn is_for_sending(delay: &Delay, leg: &Transfer) -> bool {
    use WaitReason::*;

    (&delay.party, delay.operation, delay.disputed) == (&leg.from.keeper, leg.operation(), 0)
        && matches!(delay.reason, Material | Trip | OutsideStep | Delivery | NewPlace)
}

impl State {
    /// The sides of a claim that a transfer left earlier; None if that would change nothing.
    pub(super) fn backdating_sides(&self, leg: &Transfer) -> Option<Sides> {
        let sides =
            Sides { lot: leg.lot, claimant: leg.from.keeper.clone(), respondent: leg.to.keeper.clone() };
        let is_open = leg.is_on_route
            && (1..leg.sent_at).contains(&leg.ready_at)
            && leg.arriving() > 0
            && self.delay_s(leg.lot, |delay| is_for_sending(delay, leg)) > STAYS_S
            && self.admits_claim(leg.id, DisagreementKind::SentEarlier, &sides);

        is_open.then_some(sides)
    }

    pub(super) fn claim_sending(&mut self, t: &mut Traveller, x: usize, act: &Act) -> Result<(), Refusal> {
        let leg = &t.transfers[x];
        // The finish may have been reported late too.
        let made_at = waiting::finished_before(self.booking(&leg.lot)?, leg.operation());
        check_time("sent_at_s", act.sent_at, made_at.unwrap_or(leg.ready_at), leg.sent_at - 1)?;

        if let Some(sides) = self.backdating_sides(leg) {
            self.open_claim(t, act, DisagreementKind::SentEarlier, sides);
        }
        Ok(())
    }

    /// Gives a transfer its confirmed time. A plant that had the pieces bears the time beyond its allowance to start.
    pub(super) fn backdate(&mut self, t: &mut Traveller, claim: &PartyClaim) {
        let Some(leg) =
            t.transfers.iter_mut().find(|leg| leg.id == claim.subject && leg.sent_at > claim.sent_at)
        else {
            return;
        };
        let recorded_at = std::mem::replace(&mut leg.sent_at, claim.sent_at);
        leg.is_sending_implied = false;
        let leg = leg.clone();

        // The lot has waited for the last box.
        let now = self.now;
        let boxes =
            t.route(leg.lot).filter(|other| other.waypoint() == leg.waypoint() && other.from == leg.from);
        let left_at = boxes
            .map(|other| if other.sent_at == 0 { now } else { other.sent_at })
            .fold(leg.sent_at, i64::max);
        let start_by = self.working_after(
            leg.to.plant.as_ref(),
            self.arrival(&leg),
            self.fulfilment_rules().offer_ahead_s,
        );

        let record = self.record_mut(leg.lot).lot_mut(leg.lot);
        let mut freed_s = 0;
        record.count_until(now);
        for delay in record.delays.iter_mut().rev().filter(|delay| is_for_sending(delay, &leg)) {
            let seconds = (recorded_at - left_at - freed_s).clamp(0, delay.seconds);
            delay.seconds -= seconds;
            freed_s += seconds;
        }
        record.delays.retain(|delay| delay.seconds > 0);

        if let Some(party) = claim.liable.clone().filter(|_| leg.to.plant.is_some()) {
            let seconds = freed_s.min(recorded_at - start_by);
            record.record(Delay {
                party,
                reason: WaitReason::Start,
                operation: leg.operation(),
                disputed: 0,
                seconds,
            });
        }
    }
}
