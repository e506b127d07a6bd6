//! The rules for fair outcomes, whose facts are in each booking's [`OutcomeRecord`].
//!
//! | Principle | File |
//! |---|---|
//! | Pieces are an account | `stock`, `shipments`, `progress`, `rejoining`, `journal` |
//! | One party's word cannot take another's money | `disagreements`, `losses`, `party_claims`, `damages` |
//! | Waiting has an owner | `waiting`, `arrivals`, `backdating` |
//! | Nobody gains by backing out | `pay` |
//! | Every state has a way out | `stopping`, `splitting`, `claims`, `steps` |
//! | A remake is a debt | `inspection`, `remakes` |
//! | People see the consequence first | `pay`, `views` |
//!
//! A step changes only the record. `passes` then derives whom each lot waits for, billing posts the charges, and `pay` posts the
//! differences between what each member should have and what it has. So correcting a count corrects the money.

mod arrivals;
mod backdating;
mod claims;
mod damages;
mod disagreements;
pub(crate) mod faults;
mod inspection;
mod invariants;
mod journal;
mod lead_times;
mod losses;
mod migration;
mod party_claims;
mod passes;
mod pay;
mod progress;
mod rejoining;
mod remakes;
mod setups;
mod shipments;
mod splitting;
mod steps;
mod stock;
mod stopping;
mod sub_lots;
mod timeouts;
mod views;
mod waiting;

pub(super) use timeouts::FairTimeout;
pub use views::OrderStage;

use super::amendments::is_same_stock;
use super::transfers::buyer_stop;
use super::*;
use crate::base::window::{STAYS_S, TICK_S};
use crate::fulfilment::waypoint::Waypoint;
use faults::{Fault, fault};

impl State {
    /// The outcome record of a lot's booking.
    pub fn outcome_record(&self, lot: BookingId) -> Option<&Arc<OutcomeRecord>> {
        self.outcomes.records.get(&lot.whole())
    }

    /// Whether a lot's booking follows the rules for fair outcomes.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn is_fair(&self, lot: BookingId) -> bool {
        self.regime(lot).has_fair_outcomes()
    }

    /// The traveller of a booking that follows them, unless it is a slot, which has no pieces.
    #[cfg_attr(feature = "planted", track_caller)]
    fn fair_traveller(&self, lot: BookingId) -> Option<&Arc<Traveller>> {
        self.is_fair(lot).then(|| self.traveller(lot))?.filter(|_| !self.is_slot(&lot))
    }

    /// The outcome record of a booking that follows them.
    fn record_of(&self, lot: BookingId) -> &OutcomeRecord {
        self.outcome_record(lot).expect("only bookings with an outcome record get here")
    }

    /// Unlike a traveller, an outcome record is edited in place.
    pub(super) fn record_mut(&mut self, lot: BookingId) -> &mut OutcomeRecord {
        let outcome = self.outcomes.records.get_mut(&lot.whole());
        Arc::make_mut(outcome.expect("only bookings with an outcome record get here"))
    }

    /// The time that lies `seconds` of a company's working time after `from`.
    fn deadline(&self, company: &Account, plant: Option<&PlantId>, from: i64, seconds: u32) -> i64 {
        match company {
            Account::Buyer(buyer) if !fault(Fault::HolidaysCount) => {
                self.buyer_working_after(buyer, from, seconds)
            }
            Account::Buyer(_) => from + i64::from(seconds),
            _ => self.working_after(plant, from, seconds),
        }
    }

    /// When the buyer must have taken a step for which it has `seconds` of working time.
    pub(super) fn buyer_deadline(&self, t: &Traveller, from: i64, seconds: u32) -> i64 {
        match self.applies(BookingRule::BuyerWorkingTime, t.booking) {
            true => self.deadline(&t.account(), None, from, seconds),
            false => self.working_after(None, from, seconds),
        }
    }

    /// When a question to the buyer that is asked now times out.
    pub(super) fn buyer_answers_by(&self, t: &Traveller) -> i64 {
        self.buyer_deadline(t, self.now, self.fulfilment_rules().answer_s)
    }

    /// The working time in a period that the policy gives in calendar time, such as 50 hours in 7 days.
    pub(super) fn working_share_s(&self, calendar_s: u32) -> u32 {
        let rules = self.fulfilment_rules();
        let week_s = rules.workdays * (rules.workday_end_s - rules.workday_start_s);
        share(calendar_s.into(), week_s.into(), 7 * 86_400).max(1) as u32
    }

    /// The plant at which an operation is or was made.
    pub(super) fn stop_of_step(&self, step: &Step) -> Option<Stop> {
        let plant = self.plants().get(self.plant_of_step(step)?)?;
        Some(plant_stop(&plant.id, &plant.member))
    }
}

fn plant_stop(plant: &PlantId, member: &crate::base::id::MemberId) -> Stop {
    Stop { plant: Some(plant.clone()), outside_step: String::new(), keeper: Account::Member(member.clone()) }
}

/// The operation that a lot's pieces are at or on their way to; the route's length once they are finished.
fn stage_of(lot: &Booking) -> u32 {
    last_started(lot).map_or(0, |k| k + u32::from(lot.steps[k as usize].is_finished()))
}

/// The pieces that reach an operation by the booking, or the buyer after the last.
fn pieces_to(lot: &Booking, k: u32) -> u32 {
    if k as usize == lot.steps.len() { good_pieces(lot) } else { lot.pieces_for(k) as u32 }
}

/// Whether the next operation of a lot has started.
fn is_running(lot: &Booking) -> bool {
    last_started(lot) == Some(stage_of(lot))
}
