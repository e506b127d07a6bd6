//! Answers with a fixed price. The price and the rates of its supplies hold for a stated period.

use super::*;
use crate::orders::agreement::OfferTerms;
use crate::orders::options::BookedAnswer;
use crate::shopfloor::totals::DAY_S;

/// How long a plant can correct or withdraw a fixed price, seconds.
const CORRECTION_S: i64 = 3600;
const VALID_DAYS_MAX: i64 = 14;

/// An answer that binds its plant.
pub(super) struct FirmOffer {
    order: Arc<Order>,
    fen: i64,
    material_days: u32,
    /// 0 if it states none.
    lead_days: u32,
    open_steps: Vec<u32>,
    valid_until: i64,
}

impl FirmOffer {
    /// Whether a quotation of `earlier` can still be booked, on terms that are no worse.
    fn honours(&self, earlier: &FirmOffer) -> bool {
        self.order == earlier.order
            && self.fen <= earlier.fen
            && self.material_days <= earlier.material_days
            && self.lead_days <= earlier.lead_days
            && (self.lead_days > 0) == (earlier.lead_days > 0)
            && self.open_steps == earlier.open_steps
            && self.valid_until >= earlier.valid_until
    }
}

impl State {
    /// Until when a plant's answer can be booked.
    pub fn answer_valid_until(&self, enquiry: &Enquiry, plant: &PlantId) -> i64 {
        self.offer_terms(&enquiry.id, plant).map_or(enquiry.valid_until(), |terms| terms.valid_until)
    }

    pub(crate) fn goes_elsewhere(&self, order: &Order, plant: &PlantId) -> bool {
        let address = |order: &Order| order.details.as_ref().map(|it| it.delivery_address.trim().to_owned());
        let last = order.route.len().saturating_sub(1) as u32;
        let delivers = |answer: &&BookedAnswer| match self.open_steps_of(&answer.enquiry, plant) {
            [] => answer.plant == *plant,
            open => !open.contains(&last),
        };

        let answer = order.booked_answer().filter(delivers);
        let answer = answer.filter(|it| self.offer_terms(&it.enquiry, plant).is_some());
        let enquiry = answer.and_then(|answer| self.enquiry(&answer.enquiry));

        order.supplies.delivery && enquiry.is_some_and(|it| address(&it.order) != address(order))
    }

    /// Stores an answer's fixed price, with the rates that its supplies have today.
    pub(super) fn fix_offer(
        &mut self,
        enquiry: &Enquiry,
        plant: &PlantId,
        order: &Order,
        stated: &StatedTerms,
    ) -> Result<(), Refusal> {
        within("valid_days", stated.valid_days.into(), 0, VALID_DAYS_MAX)?;
        let own_steps = self.own_steps(&enquiry.id, order, plant);
        let prices = divided(order, &own_steps, plant, stated.fen_per_piece)?;

        let earlier = self.offer_terms(&enquiry.id, plant).filter(|terms| self.now < terms.valid_until);
        let mut terms = OfferTerms {
            plant: plant.clone(),
            rates: self.checked_rates("prices", stated.rates.clone(), 0)?,
            mass_g: order.mass_g,
            firm_from: earlier.map_or(self.now + CORRECTION_S, |terms| terms.firm_from),
            valid_until: match i64::from(stated.valid_days) {
                0 => enquiry.valid_until(),
                days => enquiry.valid_until().min(self.now + days * DAY_S),
            },
        };

        // The answer's own rates are stored first, so that the list fills only their gaps.
        self.offer_prices(&enquiry.id, plant, prices.clone(), Some(terms.clone()));
        terms.rates = self.rates_of_route(order, plant);
        self.offer_prices(&enquiry.id, plant, prices, Some(terms));
        Ok(())
    }

    /// A plant's present answer, if it binds the plant. One for which it has no machine any more does not.
    pub(super) fn firm_offer(&self, enquiry: &str, plant: &PlantId) -> Option<FirmOffer> {
        let terms = self
            .offer_terms(enquiry, plant)
            .filter(|it| (it.firm_from..it.valid_until).contains(&self.now))?;
        let asked = self.enquiry(enquiry)?.plants.iter().find(|asked| asked.plant == *plant)?;
        let order = asked.order.as_ref()?;
        let (fen, _) = self.lowest_price_at(order, plant).ok()?;

        Some(FirmOffer {
            order: order.clone(),
            fen,
            material_days: terms.rates.materials.iter().map(|rate| rate.lead_days).sum(),
            lead_days: self.answer_terms(enquiry, plant).map_or(0, |stated| stated.lead_days),
            open_steps: self.open_steps_of(enquiry, plant).to_vec(),
            valid_until: terms.valid_until,
        })
    }

    /// Refuses the answer that was just stored if it is worse for the buyer than a firm one.
    pub(super) fn check_offer_kept(&self, answer: &PlantAnswer, firm: &FirmOffer) -> Result<(), Refusal> {
        let new = self.firm_offer(&answer.enquiry, &answer.plant);
        if new.is_some_and(|new| new.honours(firm)) {
            return Ok(());
        }

        let message = msg!(
            "enquiry-price-firm",
            "your fixed price holds until {until}; you can lower the price per piece, but not change or withdraw the rest",
            until = firm.valid_until
        );
        Err(Refusal::new(Reason::WrongStatus, message))
    }
}
