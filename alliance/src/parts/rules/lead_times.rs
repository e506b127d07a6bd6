//! An answer's lead time. No promise is earlier, and its fixed price holds for nearby quantities.

use super::*;
use crate::capacity::lead_time::LeadTime;
use crate::orders::booking::Booking;
use crate::parts::terms::{AnswerTerms, EnquiryTerms};
use std::ops::RangeInclusive;

/// The longest lead time, days.
pub const LEAD_DAYS_MAX: u32 = 180;
/// A price holds for one such share of the pieces more or fewer.
const NEARBY_SHARE: i64 = 5;

/// The quantities for which a price holds that was stated for this one.
pub fn nearby_quantities(quantity: i64) -> RangeInclusive<i64> {
    let margin = quantity / NEARBY_SHARE;
    quantity - margin..=quantity + margin
}

impl State {
    /// The terms of a plant's answer, if it has a lead time.
    pub fn answer_terms(&self, enquiry: &str, plant: &PlantId) -> Option<&AnswerTerms> {
        self.answers.terms.get(enquiry)?.answers.iter().find(|terms| terms.plant == *plant)
    }

    /// Replaces or removes those terms.
    pub(super) fn set_answer_terms(&mut self, enquiry: &String, plant: &PlantId, terms: Option<AnswerTerms>) {
        let mut answers = self.answers.terms.take(enquiry).map_or_else(Vec::new, |row| row.answers.clone());
        answers.retain(|other| other.plant != *plant);
        answers.extend(terms);

        if !answers.is_empty() {
            let row = EnquiryTerms { enquiry: enquiry.clone(), answers };
            self.answers.terms.put(enquiry.clone(), Arc::new(row));
        }
    }

    /// Questions a lead time that is shorter than the plant's plan allows. `plan_days` is None if
    /// the plan has no room at all.
    pub fn question_lead_days(lead_days: u32, plan_days: Option<u32>) -> Result<(), Refusal> {
        let accepted = match plan_days {
            Some(days) if days <= lead_days => return Ok(()),
            Some(days) => msg!(
                "accepted-if-confirmed-lead-days",
                "at least the {days} days that your plan needs, or this lead time if you confirm it",
                days; lead_days
            ),
            None => msg!(
                "accepted-if-confirmed-no-room",
                "this lead time only if you confirm it, because your lent time has no room for the work"; lead_days
            ),
        };
        Err(Refusal::of_field(Reason::InvalidField, "lead_days", lead_days, accepted.confirmable()))
    }

    /// The terms in a command; None if it states no lead time.
    pub(super) fn checked_terms(
        &self,
        plant: &PlantId,
        work: &Order,
        quantity: i64,
        stated: &StatedTerms,
    ) -> Result<Option<AnswerTerms>, Refusal> {
        if stated.lead_days == 0 && stated.open_steps.is_empty() {
            return Ok(None);
        }
        self.require(Feature::LeadTimes, "lead_days")?;
        within("lead_days", stated.lead_days.into(), 1, LEAD_DAYS_MAX.into())?;

        let steps = 0..work.route.len() as u32;
        Ok(Some(AnswerTerms {
            plant: plant.clone(),
            lead_days: stated.lead_days,
            open_steps: open_steps::checked(work, stated)?,
            derived_steps: steps.filter(|k| stated.derived_steps.contains(k)).collect(),
            quantity,
            is_repeat: false,
            ends_at: Vec::new(),
        }))
    }

    /// The quantities for which a plant's answer holds. An answer without a lead time was given
    /// by a client that does not show its plant the range.
    pub fn answered_quantities(&self, enquiry: &Enquiry, plant: &PlantId) -> RangeInclusive<i64> {
        match self.answer_terms(&enquiry.id, plant) {
            Some(terms) => nearby_quantities(terms.quantity),
            None => enquiry.order.quantity..=enquiry.order.quantity,
        }
    }

    pub(crate) fn is_nearby_quantity(&self, order: &Order, plant: &PlantId) -> bool {
        let terms = order.booked_answer().and_then(|answer| self.answer_terms(&answer.enquiry, plant));
        terms.is_some_and(|terms| nearby_quantities(terms.quantity).contains(&order.quantity))
    }

    /// When the lead time of an order's first plant begins if it is booked now.
    pub fn lead_time_begins(&self, order: &Order) -> i64 {
        self.material_arrives(order, self.now.max(order.release))
    }

    /// When each operation's lead time ends if the first begins at `from`. A plant's consecutive
    /// operations share one, and an operation that the pool has priced takes its stated time.
    fn lead_time_ends(&self, enquiry: &str, whole: &WholeAnswer, order: &Order, from: i64) -> Vec<i64> {
        let trip_s = self.fulfilment_rules().material_transit_s;
        let mut ends: Vec<i64> = Vec::new();

        for (k, maker) in whole.makers.iter().enumerate() {
            let begins = match ends.last() {
                Some(end) if maker.is_some() && *maker == whole.makers[k - 1] => {
                    ends.push(*end);
                    continue;
                }
                Some(end) => self.working_after(None, *end, trip_s),
                None => from,
            };

            let terms = maker.as_ref().and_then(|plant| self.answer_terms(enquiry, plant));
            let operation = &whole.order.route[k];
            let work_s = u32::try_from(operation.lot_time_s(order.quantity)).unwrap_or(0);
            ends.push(match terms {
                Some(terms) => self.closing_time_after(&terms.plant, begins, terms.lead_days),
                None => self.working_after(None, begins, work_s) + operation.wait_s,
            });
        }
        ends
    }

    /// The earliest promise for an order that books, or has booked, an answer with a lead time.
    pub fn earliest_promise(&self, order: &Order) -> Option<i64> {
        let ready_at = *self.stated_ends(order)?.last()?;
        Some(self.handed_over_at(order, None, ready_at))
    }

    /// From when an operation can count on the pieces of another plant that has a lead time. It is
    /// planned no earlier until they are sent, so that it keeps its place if that plant takes its time.
    pub fn pieces_due(&self, order: &Order, k: usize) -> Option<i64> {
        let previous = k.checked_sub(1)?;
        let ends = self.stated_ends(order)?;
        let sent_at = *ends.get(previous).filter(|end| ends.get(k) > Some(end))?;

        Some(self.working_after(None, sent_at, self.fulfilment_rules().material_transit_s))
    }

    fn stated_ends(&self, order: &Order) -> Option<Vec<i64>> {
        let answer = order.booked_answer()?;
        let terms = self.answer_terms(&answer.enquiry, &answer.plant)?;
        if !terms.ends_at.is_empty() {
            return Some(self.booked_ends(order, terms));
        }

        Some(self.lead_time_ends(
            &answer.enquiry,
            &self.answer_in(order)?,
            order,
            self.lead_time_begins(order),
        ))
    }

    /// Records when the lead times of an answer end, as it is booked.
    pub(super) fn start_lead_times(&mut self, enquiry: &String, whole: &WholeAnswer, order: &Order) {
        let ends_at = self.lead_time_ends(enquiry, whole, order, self.lead_time_begins(order));

        for plant in whole.plants() {
            if let Some(terms) = self.answer_terms(enquiry, plant) {
                let started = AnswerTerms { ends_at: ends_at.clone(), ..terms.clone() };
                self.set_answer_terms(enquiry, plant, Some(started));
            }
        }
    }

    /// A lead time ends no sooner than the plan that the buyer was promised, at the booking or at
    /// an amendment. The plant may have confirmed too few days, or been given more pieces.
    pub(super) fn fit_lead_times_to_plans(&mut self) {
        let is_new_order =
            |lot: &&Arc<Booking>| self.bookings().was(&lot.id).is_none_or(|was| was.order != lot.order);
        let answered = self
            .changes
            .bookings
            .values()
            .filter(|lot| lot.order.booked_answer().is_some() && !lot.is_remake);

        for lot in answered.filter(is_new_order).cloned().collect::<Vec<_>>() {
            self.fit_lead_times_to(&lot);
        }
    }

    fn fit_lead_times_to(&mut self, lot: &Booking) -> Option<()> {
        let enquiry = &lot.order.booked_answer()?.enquiry;
        let mut row = EnquiryTerms::clone(self.answers.terms.get(enquiry)?);
        let planned_end = |k: usize| Some(lot.steps.get(k)?.place.as_ref()?.end + lot.order.route[k].wait_s);

        for terms in &mut row.answers {
            let stated = terms.ends_at.clone();
            for (end, stated_end) in terms.ends_at.iter_mut().zip(&stated) {
                let same_visit = (0..stated.len()).filter(|k| stated[*k] == *stated_end);
                *end = same_visit.filter_map(planned_end).fold(*end, i64::max);
            }
        }

        self.answers.terms.put(enquiry.clone(), Arc::new(row));
        Some(())
    }

    /// The ends of a booked order's lead times. An amendment to a later release moves them.
    fn booked_ends(&self, order: &Order, terms: &AnswerTerms) -> Vec<i64> {
        let from_release = self.ends_after_release(order).unwrap_or_default();
        let later = |(k, end): (usize, &i64)| from_release.get(k).map_or(*end, |other| *end.max(other));

        terms.ends_at.iter().enumerate().map(later).collect()
    }

    fn ends_after_release(&self, order: &Order) -> Option<Vec<i64>> {
        let answer = order.booked_answer().filter(|_| order.release > 0)?;
        let enquiry = self.enquiry(&answer.enquiry)?;
        let first = enquiry.plants.iter().find(|asked| asked.plant == answer.plant)?;
        let whole = self.whole_answers(enquiry, first).into_iter().next()?;

        Some(self.lead_time_ends(&enquiry.id, &whole, order, self.material_arrives(order, order.release)))
    }

    pub(crate) fn booked_lead_time(&self, order: &Order, k: u32, plant: &PlantId) -> Option<LeadTime> {
        let terms = self.answer_terms(&order.booked_answer()?.enquiry, plant)?;
        let ends_at =
            *self.booked_ends(order, terms).get(k as usize).filter(|_| !terms.open_steps.contains(&k))?;

        Some(LeadTime { days: terms.lead_days, ends_at })
    }
}
