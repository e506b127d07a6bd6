//! Ordering a part again. Its last price answers a new enquiry for as long as it holds.

use super::*;
use crate::orders::booking::Status;
use crate::orders::lots::Whole;
use crate::parts::library::key;
use crate::parts::terms::{AnswerTerms, KeptAnswer, LastPrice};
use std::collections::BTreeSet;

/// Whether two operations ask the same of a machine, and are followed by the same outside step.
fn has_same_needs(a: &Operation, b: &Operation) -> bool {
    (a.class, a.axes_min, a.tolerance_um) == (b.class, b.axes_min, b.tolerance_um)
        && a.certificates == b.certificates
        && a.outside_step == b.outside_step
}

impl LastPrice {
    /// Its plants, in the order of the route.
    pub fn plants(&self) -> impl Iterator<Item = &PlantId> {
        self.answers.iter().map(|kept| &kept.offer.plant)
    }

    /// Whether an order asks for the same work. It may name the blank and the route as they were
    /// asked about or as they were answered, or leave them out.
    fn is_for(&self, order: &Order) -> bool {
        let known = || self.answers.iter().map(|kept| &kept.order).chain([&self.asked]);
        let has_blank = |other: &Arc<Order>| {
            [Default::default(), other.size].contains(&order.size)
                && [0, other.mass_g].contains(&order.mass_g)
        };
        let has_step_before = |other: &Arc<Order>| other.outside_step_before == order.outside_step_before;
        let has_route = |other: &Arc<Order>| {
            other.route.len() == order.route.len()
                && other.route.iter().zip(&order.route).all(|(a, b)| has_same_needs(a, b))
        };

        let files = |order: &Order| drawings(order).iter().map(|file| file.sha256).collect::<BTreeSet<_>>();
        let [was, is] = [&*self.asked, order].map(|it| it.details.clone().unwrap_or_default());
        let [old, new] = [&*self.asked, order].map(|it| it.options.clone().unwrap_or_default());

        known().any(has_blank)
            && known().any(has_step_before)
            && (order.route.is_empty() || known().any(has_route))
            && order.material == self.asked.material
            && order.supplies == self.asked.supplies
            && files(order) == files(&self.asked)
            && is.note == was.note
            && (!order.supplies.delivery || is.delivery_address.trim() == was.delivery_address.trim())
            && (!new.first_article || old.first_article)
            && new.handover == old.handover
    }
}

impl State {
    /// The fixed price at which a buyer last booked a part.
    pub fn last_price(&self, buyer: &PrincipalId, name: (&str, &str)) -> Option<&Arc<LastPrice>> {
        self.answers.last_prices.get(&key(buyer, name))
    }

    /// Until when a last price can be booked again. None if a plant gave no lead time, and so has
    /// not agreed to repeats, or if a counter or a change of plant has ended its price.
    pub fn repeats_until(&self, last: &LastPrice) -> Option<i64> {
        let lot = self.bookings().get(&last.booking)?;
        let mut until = i64::MAX;

        for kept in &last.answers {
            let plant = &kept.offer.plant;
            let prices = self.fixed_prices(lot.id).iter().filter(|price| price.plant == *plant);
            let is_kept = prices.map(|price| price.fen_per_piece).sum::<i64>() == kept.fen_per_piece;
            let has_declined = self
                .traveller(lot.id)
                .is_some_and(|t| t.jobs.iter().any(|job| job.bars_plant && job.plant == *plant));

            kept.terms.as_ref().filter(|_| is_kept && !has_declined)?;
            until = until.min(kept.offer.valid_until);
        }
        Some(until)
    }

    /// The last price that an enquiry about this order would be answered with.
    fn holding_price(&self, buyer: &PrincipalId, order: &Order) -> Option<&Arc<LastPrice>> {
        let last = self.last_price(buyer, order.part_name())?;
        let mut terms = last.answers.iter().flat_map(|kept| &kept.terms);

        let holds = self.now < self.repeats_until(last)?
            && terms.all(|terms| nearby_quantities(terms.quantity).contains(&order.quantity))
            && last.is_for(order);
        holds.then_some(last)
    }

    /// The plants whose last price would answer an enquiry about this order; empty if none does.
    pub fn repeating_plants(&self, buyer: &PrincipalId, order: &Order) -> Vec<PlantId> {
        let Some(last) = self.holding_price(buyer, order) else { return Vec::new() };
        let can_repeat = last.answers.iter().all(|kept| self.has_machines_for(kept));

        last.plants().filter(|_| can_repeat).cloned().collect()
    }

    fn has_machines_for(&self, kept: &KeptAnswer) -> bool {
        let is_open = |k: &u32| kept.terms.as_ref().is_some_and(|terms| terms.open_steps.contains(k));
        let mut own = (0..).zip(&kept.order.route).filter(|(k, _)| !is_open(k));

        own.all(|(_, step)| self.cheapest_machine(&kept.order, step, &kept.offer.plant).is_some())
    }

    /// Whether a plant is in an enquiry only through its last price. That is the buyer's draft, of
    /// which nobody is told until it is booked or the buyer writes to the plant.
    pub fn is_drafted_repeat(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        asked.stage != EnquiryStage::Booked
            && self.answer_terms(&enquiry.id, &asked.plant).is_some_and(|terms| terms.is_repeat)
            && self.enquiry_messages(&enquiry.id, &asked.plant).next().is_none()
    }

    /// Answers a new enquiry with its part's last price, if that holds and its plants are asked.
    pub(super) fn repeat_last_price(&mut self, enquiry: &mut Enquiry) -> Result<(), Refusal> {
        let Some(last) = self.holding_price(&enquiry.buyer, &enquiry.order).cloned() else { return Ok(()) };
        let repeated = last.answers.iter().map(|kept| self.repeated_answer(enquiry, kept, last.booking));
        let Some(orders) = repeated.collect::<Option<Vec<Order>>>() else { return Ok(()) };

        for (kept, order) in last.answers.iter().zip(orders) {
            let plant = &kept.offer.plant;
            let terms =
                kept.terms.clone().map(|terms| AnswerTerms { is_repeat: true, ends_at: Vec::new(), ..terms });
            self.set_answer_terms(&enquiry.id, plant, terms);

            let own_steps = self.own_steps(&enquiry.id, &order, plant);
            let prices = divided(&order, &own_steps, plant, kept.fen_per_piece)?;
            self.offer_prices(&enquiry.id, plant, prices, Some(kept.offer.clone()));

            // A remark beside a one-off cost explains that cost.
            let keeps_remark = one_off_fen(&order) == one_off_fen(&kept.order);
            if let Some(asked) = enquiry.plants.iter_mut().find(|asked| asked.plant == *plant) {
                asked.stage = EnquiryStage::Answered;
                asked.order = Some(Arc::new(order));
                asked.text = if keeps_remark { kept.text.clone() } else { String::new() };
            }
        }
        Ok(())
    }

    /// None if the plant is not asked, or can no longer do the work. A fixture is paid once.
    fn repeated_answer(&self, enquiry: &Enquiry, kept: &KeptAnswer, last_order: BookingId) -> Option<Order> {
        let plant = &kept.offer.plant;
        enquiry.plants.iter().find(|asked| asked.plant == *plant)?;

        let answer = PlantAnswer {
            enquiry: enquiry.id.clone(),
            plant: plant.clone(),
            work: None,
            one_off_fen: if self.pays_one_off(last_order, plant) { 0 } else { one_off_fen(&kept.order) },
            text: String::new(),
            terms: None,
        };
        let open = &kept.terms.as_ref()?.open_steps;
        self.answered_order(enquiry, &answer, &kept.order, open).ok().filter(|_| self.has_machines_for(kept))
    }

    /// Whether a booking pays a plant's one-off cost: it stands, or was charged that when it was cancelled.
    pub fn pays_one_off(&self, booking: BookingId, plant: &PlantId) -> bool {
        let is_cancelled = self.bookings().get(&booking).is_some_and(|lot| lot.status == Status::Cancelled);
        let mut jobs = self.traveller(booking).into_iter().flat_map(|t| &t.jobs);

        !is_cancelled || jobs.any(|job| job.plant == *plant && job.one_off_charged_fen > 0)
    }

    /// Keeps the answers that a new booking takes with its part.
    pub(super) fn record_last_price(&mut self, id: BookingId) {
        if let Some(last) = self.price_to_keep(id).filter(|_| self.has(Feature::LeadTimes)) {
            self.answers.last_prices.put(key(&last.buyer, last.asked.part_name()), Arc::new(last));
        }
    }

    fn price_to_keep(&self, id: BookingId) -> Option<LastPrice> {
        let lots = self.lots(&id);
        let whole = Whole::of(&lots).filter(|whole| whole.first.order.booked_answer().is_some())?;
        let order = whole.order();
        let enquiry = self.enquiry(&order.booked_answer()?.enquiry)?;
        self.library_part(&enquiry.buyer, order.part_name())?;

        let mut answers = Vec::new();
        for plant in self.answer_in(&order)?.plants() {
            let asked = enquiry.plants.iter().find(|asked| asked.plant == *plant)?;
            answers.push(KeptAnswer {
                order: asked.order.clone()?,
                fen_per_piece: self.answered_fen_per_piece(&enquiry.id, plant),
                offer: self.offer_terms(&enquiry.id, plant)?.clone(),
                terms: self.answer_terms(&enquiry.id, plant).cloned(),
                text: asked.text.clone(),
            });
        }

        // The buyer may have renamed the part since it asked.
        let mut asked = Order::clone(&enquiry.order);
        let details = Arc::make_mut(asked.details.get_or_insert_default());
        details.part = order.part_name().0.to_owned();
        details.part_revision = order.part_name().1.to_owned();

        let price = whole.promise().price;
        let delivery_fen: i64 = lots.iter().map(|lot| self.promised_supplies(lot).delivery_fen).sum();
        let parts_fen = price.processing_fen + price.setup_fen - delivery_fen;
        Some(LastPrice {
            buyer: enquiry.buyer.clone(),
            asked: Arc::new(asked),
            answers,
            booking: id,
            booked_at: self.now,
            unit_price_fen: (2 * parts_fen + order.quantity) / (2 * order.quantity),
        })
    }
}
