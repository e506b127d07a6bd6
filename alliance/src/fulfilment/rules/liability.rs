//! The two questions behind every fee, credit and compensation: whether a job binds both sides,
//! and who has caused a loss.

use super::*;
use crate::orders::booking::Disturbance;
use crate::orders::disturbance::DisturbanceCause;
use crate::overtime::Payer;
use std::collections::BTreeMap;

/// An operation that has lost its place counts as delayed by this long, seconds.
const UNPLACED_S: i64 = 7 * 86_400;

/// Who is behind a delay.
#[derive(Clone)]
pub(super) struct Blame {
    /// Where it began. This party gains nothing by it, and bears its own losses.
    pub(super) origin: Account,
    /// Who bears the losses of others. That is the alliance after a breakdown or a free decline.
    pub(super) payer: Account,
}

impl Blame {
    fn of(party: Account) -> Blame {
        Blame { origin: party.clone(), payer: party }
    }

    fn excused(origin: Account) -> Blame {
        Blame { origin, payer: Account::Fee }
    }
}

impl State {
    /// Whether a job binds both sides. Until then its plant can decline it free of charge, and its
    /// buyer owes no fixture and no blanks.
    pub(super) fn binds(&self, job: &Job) -> bool {
        match job.stage {
            JobStage::Provisional | JobStage::Offered | JobStage::Ended => false,
            JobStage::Accepted => self.now >= job.review_by,
            JobStage::Running | JobStage::Finished => true,
        }
    }

    /// When a job that is offered now will bind. The review time ends early if its price is firm.
    pub(super) fn binds_from(&self, job: &Job, review_ends: i64) -> i64 {
        let lot = self.bookings().get(&job.lot).filter(|lot| !lot.is_remake && !job.was_offered);
        let answered = lot.filter(|lot| self.ask_has_plant_times(&lot.order, &job.plant));
        let terms =
            answered.and_then(|lot| self.offer_terms(&lot.order.booked_answer()?.enquiry, &job.plant));

        match terms.filter(|_| self.has(Feature::CausesPay)) {
            Some(terms) if terms.firm_from <= self.now => 0,
            Some(terms) => terms.firm_from.min(review_ends),
            None => review_ends,
        }
    }

    /// Who bears the overtime that makes up for a lot's latest delay. The member whose machine is
    /// `selling` it earns no premium by a delay of its own.
    pub(crate) fn who_delayed(&self, lot: &Booking, selling: Option<&MachineId>) -> Payer {
        let Blame { origin, payer } = self.latest_cause(lot);
        let is_seller = selling.is_some_and(|machine| self.account_of(machine) == origin);

        match if is_seller { origin } else { payer } {
            Account::Buyer(_) => Payer::Buyer,
            Account::Member(member) => Payer::Member(member),
            _ => Payer::Alliance,
        }
    }

    /// Who has delayed a lot most, by the time that has passed or by the plan.
    pub(super) fn main_cause(&self, lot: &Booking) -> Blame {
        let Some(record) = self.outcome_record(lot.id).and_then(|outcome| outcome.lot(lot.id)) else {
            return self.latest_cause(lot);
        };

        let mut delays_s = BTreeMap::<Account, i64>::new();
        for delay in record.delays_at(self.now) {
            *delays_s.entry(delay.party).or_default() += delay.seconds;
        }
        for (party, planned_s) in planned_delays_s(lot, &record.setbacks) {
            let delay_s = delays_s.entry(party).or_default();
            *delay_s = planned_s.max(*delay_s);
        }

        match delays_s.into_iter().filter(|(_, seconds)| *seconds > 0).max_by_key(|(_, seconds)| *seconds) {
            Some((party, _)) if self.has_broken_down(lot, &party) => Blame::excused(party),
            Some((party, _)) => Blame::of(party),
            None => self.latest_cause(lot),
        }
    }

    fn latest_cause(&self, lot: &Booking) -> Blame {
        let record = self.outcome_record(lot.id).and_then(|outcome| outcome.lot(lot.id));
        let delays = record.into_iter().flat_map(|record| record.delays_at(self.now));
        let longest = delays.max_by_key(|delay| delay.seconds).map(|delay| delay.party);
        let Some(last) = lot.disturbances.last() else { return Blame::of(longest.unwrap_or(Account::Fee)) };

        let traveller = self.traveller(lot.id);
        let liable = traveller.and_then(|t| t.lots.get(usize::from(lot.id.lot()))?.liable.clone());
        let buyer = Account::Buyer(lot.buyer.clone());
        let member = self.account_of(&last.machine);
        // A plant's word that material is missing does not count against the buyer's record of sending it.
        let is_sent = traveller.is_some_and(|t| t.route(lot.id).any(|leg| leg.sent_at != 0));

        match last.cause {
            Some(DisturbanceCause::NewTimes) => Blame::of(buyer),
            Some(DisturbanceCause::MaterialMissing) if !is_sent => Blame::of(buyer),
            Some(DisturbanceCause::JobDeclined) => liable.map_or(Blame::excused(member), Blame::of),
            _ if last.is_blameless() => Blame::of(liable.unwrap_or(Account::Fee)),
            _ if self.is_breakdown(lot, last) => Blame::excused(member),
            // A plant that starts late because the pieces came late passes that delay on.
            _ if last.kind == DisturbanceKind::LatePart => Blame::of(longest.unwrap_or(member)),
            _ if last.kind == DisturbanceKind::Overrun => {
                Blame::of(longest.filter(Account::is_buyer).unwrap_or(member))
            }
            _ => Blame::of(member),
        }
    }

    fn is_breakdown(&self, lot: &Booking, disturbance: &Disturbance) -> bool {
        let down = self.stations().get(&disturbance.machine).and_then(|station| station.down.as_ref());
        let is_reported = |it: &Disturbance| (it.at, it.kind) == (disturbance.at, DisturbanceKind::Breakdown);

        down.is_some_and(|down| down.since <= disturbance.at) || lot.disturbances.iter().any(is_reported)
    }

    /// Whether a party's latest disturbance of a lot was a breakdown.
    fn has_broken_down(&self, lot: &Booking, party: &Account) -> bool {
        let latest = lot.disturbances.iter().rfind(|it| self.account_of(&it.machine) == *party);
        latest.is_some_and(|latest| self.is_breakdown(lot, latest))
    }

    fn account_of(&self, machine: &MachineId) -> Account {
        self.owner_of(machine).map_or(Account::Fee, |owner| Account::Member(owner.member))
    }

    /// Whether a lot has no place only because its buyer has held it up. No plant loses a job for that.
    pub fn is_held_up_by_buyer(&self, lot: &Booking) -> bool {
        self.has(Feature::CausesPay) && self.main_cause(lot).origin.is_buyer()
    }
}

/// By how much each party's setbacks have moved a lot's operations.
fn planned_delays_s(lot: &Booking, setbacks: &[Setback]) -> BTreeMap<Account, i64> {
    let mut delays_s = BTreeMap::new();

    for (index, setback) in setbacks.iter().enumerate() {
        let mut longest_s = 0;
        for (k, (step, was)) in lot.steps.iter().zip(&setback.starts).enumerate() {
            let later = setbacks[index + 1..].iter().filter_map(|next| next.starts.get(k).copied());
            let mut starts = later.chain(step.place.as_ref().map(|place| place.start));
            let slip_s = starts.find(|start| *start != 0).map_or(UNPLACED_S, |start| start - was);

            longest_s = longest_s.max(if *was == 0 { 0 } else { slip_s });
        }
        *delays_s.entry(setback.party.clone()).or_default() += longest_s;
    }
    delays_s
}
