//! Plants' answers, and booking one.

use super::enquiries::closed;
use super::*;
use crate::base::features::Feature;
use crate::ledger::Account;
use crate::orders::booking::{Booking, Status};
use crate::orders::eligibility::eligible;
use crate::orders::lots::Whole;
use crate::orders::options::{BookedAnswer, OrderOptions};
use crate::orders::price;
use crate::schedule::rules::before_lead_time;
use crate::state::BookingRule;

const ONE_OFF_MAX_FEN: i64 = 1_000_000_000;

impl State {
    /// Whether this plant has stated the order's times itself. It then needs no review, and bears an overrun.
    pub(crate) fn has_plant_times(&self, order: &Order, plant: &PlantId) -> bool {
        self.answer_in(order).is_some_and(|answer| answer.makers.iter().flatten().any(|maker| maker == plant))
    }

    /// The plant at which an order must be booked, because it books that plant's answer. Amendments follow the usual rules.
    pub(crate) fn answering_plant<'a>(&self, order: &'a Order) -> Option<&'a PlantId> {
        let answer = order.booked_answer()?;
        self.enquiry(&answer.enquiry).filter(|enquiry| !enquiry.is_closed).map(|_| &answer.plant)
    }

    /// The price (fen) and time (s) of an order on a plant's cheapest machines; refused if it has none for an operation.
    /// It leaves out the steps that the plant's answer leaves to others.
    pub fn lowest_price_at(&self, order: &Order, plant: &PlantId) -> Result<(i64, i64), Refusal> {
        let open = order.booked_answer().map_or(&[][..], |answer| self.open_steps_of(&answer.enquiry, plant));
        let (mut total_fen, mut total_s) = (0, 0);

        for (k, operation) in order.route.iter().enumerate().filter(|(k, _)| !open.contains(&(*k as u32))) {
            let machines = self
                .machines_with_time()
                .filter(|machine| machine.plant == *plant && eligible(order, operation, machine));
            let prices = machines.map(|machine| price::reckon(operation, order.quantity, machine));
            let (fen, work_s) = prices.map(|price| (price.processing_fen + price.setup_fen, price.work_s)).min().ok_or_else(|| {
                let accepted = msg!("accepted-own-class", "an operation for which your plant has lent a suitable machine; enter other work as an outside step");
                Refusal::of_field(Reason::InvalidField, &format!("order.route[{k}].class_name"), operation.class.name(), accepted)
            })?;
            let supplies = self.listed_supplies(order, k, plant).ok_or_else(|| {
                let message = msg!("enquiry-unsupplied", "the buyer wants material, outside steps or delivery included; add them to your price list, allow their days in the route, or decline");
                Refusal::new(Reason::InvalidField, message)
            })?;
            let fen = self.offered_fen_per_piece(order, k, plant).map_or(fen, |each| each * order.quantity);
            (total_fen, total_s) = (total_fen + fen + supplies.total_fen(), total_s + work_s);
        }
        Ok((total_fen, total_s))
    }

    pub(super) fn answer_enquiry(&mut self, caller: &Caller, answer: PlantAnswer) -> Result<(), Refusal> {
        if let Some(terms) = &answer.terms {
            self.require(Feature::FixedPrices, "fen_per_piece")?;
            if !self.prices_by_lines() && !terms.is_by_use() {
                return Err(not_fixable(terms.fen_per_piece));
            }
        }

        let unknown = || Refusal::unknown("enquiry_id", &answer.enquiry);
        let mut enquiry = Enquiry::clone(self.enquiry(&answer.enquiry).ok_or_else(unknown)?);
        let is_own = |asked: &AskedPlant| {
            asked.plant == answer.plant && Account::of(caller) == Some(Account::Member(asked.member.clone()))
        };
        let index = enquiry.plants.iter().position(is_own).ok_or_else(unknown)?;
        let firm = self.firm_offer(&enquiry.id, &answer.plant);

        let asked = &enquiry.plants[index];
        let order = match &answer.work {
            Some(work) if enquiry.may_answer(asked, self.now) => {
                Some(self.store_terms(&enquiry, &answer, work)?)
            }
            None if enquiry.is_open(self.now) && asked.takes_part() => {
                self.set_answer_terms(&enquiry.id, &answer.plant, None);
                self.offer_prices(&enquiry.id, &answer.plant, Vec::new(), None);
                None
            }
            _ => return Err(closed()),
        };

        let words = answer.text.trim();
        let needs_reason = order.is_none() || answer.one_off_fen > 0;
        text("text", &words.replace(['\r', '\n', '\t'], " "), needs_reason.into(), 500)?;

        let asked = &mut enquiry.plants[index];
        asked.stage = if order.is_some() { EnquiryStage::Answered } else { EnquiryStage::Declined };
        asked.order = order.map(Arc::new);
        asked.text = words.to_owned();

        self.check_outside_steps(&enquiry, &enquiry.plants[index])?;
        self.settle_question(&enquiry.id, &answer.plant);
        self.alert_of_answer(&enquiry, &enquiry.plants[index]);
        self.ask_about_open_steps(&mut enquiry);
        self.parts.put_enquiry(Arc::new(enquiry));

        firm.map_or(Ok(()), |firm| self.check_offer_kept(&answer, &firm))
    }

    /// Stores an answer's lead time and price, and returns its order.
    fn store_terms(
        &mut self,
        enquiry: &Enquiry,
        answer: &PlantAnswer,
        work: &Order,
    ) -> Result<Order, Refusal> {
        let (plant, stated) = (&answer.plant, answer.terms.as_deref());
        let checked = stated.map(|stated| self.checked_terms(plant, work, enquiry.order.quantity, stated));
        let terms = checked.transpose()?.flatten();

        let open = terms.as_ref().map_or(&[][..], |terms| &terms.open_steps);
        let order = self.answered_order(enquiry, answer, work, open)?;
        self.check_open_steps(&order, open, plant)?;

        self.set_answer_terms(&enquiry.id, plant, terms);
        match stated.filter(|stated| !stated.is_by_use()) {
            Some(stated) => self.fix_offer(enquiry, plant, &order, stated)?,
            None => self.offer_prices(&enquiry.id, plant, Vec::new(), None),
        }

        self.lowest_price_at(&order, plant)?;
        Ok(order)
    }

    /// The operations that a plant's answer covers.
    pub(super) fn own_steps(&self, enquiry: &str, order: &Order, plant: &PlantId) -> Vec<u32> {
        let open = self.open_steps_of(enquiry, plant);
        (0..order.route.len() as u32).filter(|k| !open.contains(k)).collect()
    }

    fn alert_of_answer(&mut self, enquiry: &Enquiry, asked: &AskedPlant) {
        let plant = self.plant_name(&asked.plant);
        let is_partial = !self.open_steps_of(&enquiry.id, &asked.plant).is_empty();

        let summary = match asked.stage {
            EnquiryStage::Answered if is_partial && !self.is_in_whole_answer(enquiry, asked) => msg!(
                "event-enquiry-answered-in-part",
                "{plant} has priced its part of the route; the other steps await a price",
                plant
            ),
            EnquiryStage::Answered => msg!(
                "event-enquiry-answered",
                "{plant} has stated a route and times; you can book them until {until}",
                plant,
                until = self.answer_valid_until(enquiry, &asked.plant)
            ),
            _ => msg!("event-enquiry-declined", "{plant} declined your enquiry", plant),
        };
        self.alert_of_enquiry(
            enquiry,
            &asked.plant,
            &Account::Buyer(enquiry.buyer.clone()),
            &summary,
            &asked.text,
        );
    }

    /// The order that books an answer. Its `open` steps need no times.
    pub(super) fn answered_order(
        &self,
        enquiry: &Enquiry,
        answer: &PlantAnswer,
        work: &Order,
        open: &[u32],
    ) -> Result<Order, Refusal> {
        within("one_off_fen", answer.one_off_fen, 0, ONE_OFF_MAX_FEN)?;
        self.check_one_off_chargeable(answer.one_off_fen)?;
        let booked = BookedAnswer {
            enquiry: enquiry.id.clone(),
            plant: answer.plant.clone(),
            one_off_fen: answer.one_off_fen,
        };
        let asked = enquiry.order.options.as_deref().cloned().unwrap_or_default();
        let mut order = Order {
            route: work.route.clone(),
            wait_before_s: work.wait_before_s,
            outside_step_before: work.outside_step_before.clone(),
            options: Some(Arc::new(OrderOptions {
                fix_plants: true,
                answer: Some(booked),
                programs: Vec::new(),
                ..asked
            })),
            ..Order::clone(&enquiry.order)
        };
        if self.has(Feature::PlantsChooseBlanks) {
            order.size = work.size;
            order.mass_g = work.mass_g;
            Arc::make_mut(order.details.get_or_insert_default()).diameter_mm =
                work.details.as_ref().map_or(0, |details| details.diameter_mm);
        }

        let mut timed = order.clone();
        for k in open {
            let step = &mut timed.route[*k as usize];
            step.run_s_per_lot = step.run_s_per_lot.max(1);
        }
        self.check_order(&timed)?;
        Ok(order)
    }

    /// One-off costs belong to jobs, which only the fulfilment rules create.
    fn check_one_off_chargeable(&self, fen: i64) -> Result<(), Refusal> {
        if fen == 0 || self.has_fulfilment_rules() {
            return Ok(());
        }
        let accepted = msg!(
            "accepted-no-one-off",
            "0, until the operator turns on the fulfilment rules; add it to the setup time"
        );
        Err(Refusal::of_field(Reason::InvalidField, "one_off_fen", fen, accepted))
    }

    /// Refuses a new order that names an answer which its buyer cannot book.
    pub fn check_booked_answer(&self, buyer: &PrincipalId, order: &Order) -> Result<(), Refusal> {
        let Some(answer) = order.booked_answer() else { return Ok(()) };
        let enquiry = self.own_enquiry(buyer, &answer.enquiry)?;
        let until = self.answer_valid_until(&enquiry, &answer.plant);
        if self.now >= until {
            let message =
                msg!("enquiry-price-expired", "the plant's price held until {until}; ask it again", until);
            return Err(Refusal::new(Reason::WrongStatus, message));
        }

        let whole = self.answer_in(order);
        if whole.is_some_and(|whole| self.whole_quantities(&enquiry, &whole).contains(&order.quantity)) {
            self.check_deadline(order)?;
            return self.check_one_off_chargeable(answer.one_off_fen);
        }

        let message = msg!(
            "enquiry-answer-differs",
            "the order differs from the plant's current answer; open the enquiry again"
        );
        Err(Refusal {
            field: "order.options.answer".into(),
            ..Refusal::new(Reason::RevisionMismatch, message)
        })
    }

    fn check_deadline(&self, order: &Order) -> Result<(), Refusal> {
        match order.deadline.zip(self.earliest_promise(order)) {
            Some((deadline, earliest)) if deadline < earliest => {
                Err(before_lead_time("order.deadline_s", deadline, earliest))
            }
            _ => Ok(()),
        }
    }

    /// Whether each operation of a lot is at the plant that has answered for it.
    fn is_placed_as_answered(&self, lot: &Booking, answer: &WholeAnswer) -> bool {
        lot.steps.iter().zip(&answer.makers).all(|(step, maker)| {
            let Some((place, maker)) = step.place.as_ref().zip(maker.as_ref()) else { return true };
            self.station(&place.machine).is_ok_and(|station| station.machine.plant == *maker)
        })
    }

    /// Closes the enquiry whose answer a new booking takes.
    pub(super) fn book_answer(&mut self, id: BookingId) -> Result<(), Refusal> {
        let Some(answer) = self.bookings().get(&id).and_then(|lot| lot.order.booked_answer()).cloned() else {
            return Ok(());
        };
        let lots = self.lots(&id);
        let Some(whole) = Whole::of(&lots) else { return Ok(()) };
        let buyer = &whole.first.buyer;
        let order = whole.order();
        self.check_booked_answer(buyer, &order)?;

        let booked = self.answer_in(&order).ok_or_else(closed)?;
        if whole.status() == Status::Held || !lots.iter().all(|lot| self.is_placed_as_answered(lot, &booked))
        {
            let message =
                msg!("enquiry-booked-otherwise", "an answer is booked at its own plant, and without a hold");
            return Err(Refusal::new(Reason::InvalidField, message));
        }
        self.check_credit_for(
            buyer,
            if self.applies(BookingRule::OneOffLines, id) { 0 } else { answer.one_off_fen },
        )?;
        let mut enquiry = self.own_enquiry(buyer, &answer.enquiry)?;
        for asked in enquiry.plants.iter_mut().filter(|asked| booked.plants().contains(&&asked.plant)) {
            asked.stage = EnquiryStage::Booked;
        }

        self.start_lead_times(&enquiry.id, &booked, &order);
        self.close_enquiry(Enquiry { booking: Some(id), ..enquiry });
        Ok(())
    }
}
