//! A plant's minutes stay with the plant after its answer is booked. Orders, jobs and library
//! parts are shown without them, and an amendment gets them back.

use super::answer_times::{clear_times, is_timed};
use super::capacity::sees_plant;
use crate::wire::booking as wire;
use millpool_alliance::parts::terms::AnswerTerms;
use millpool_alliance::parts::{EnquiryStage, Part};
use millpool_alliance::{Booking, Caller, Operation, Order, PlantId, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;

/// One plant's answer with a fixed price and a lead time.
struct Answer<'a> {
    order: &'a Order,
    terms: &'a AnswerTerms,
}

impl Answer<'_> {
    /// The operation as the plant stated it, unless it left it to others.
    fn own_step(&self, k: usize) -> Option<&Operation> {
        self.order.route.get(k).filter(|_| !self.terms.open_steps.contains(&(k as u32)))
    }
}

fn has_same_run(a: &Operation, b: &Operation) -> bool {
    (a.class, a.piece_ms(), a.run_s_per_lot) == (b.class, b.piece_ms(), b.run_s_per_lot)
}

/// Those in the last price of an order's part.
fn last_answers<'a>(state: &'a State, buyer: &PrincipalId, order: &Order) -> Vec<Answer<'a>> {
    let all = state.last_price(buyer, order.part_name()).into_iter().flat_map(|last| &last.answers);
    all.filter_map(|kept| Some(Answer { order: &kept.order, terms: kept.terms.as_ref()? })).collect()
}

/// Those that a lot has booked. The part's last price outlives the enquiry.
fn booked_answers<'a>(state: &'a State, lot: &Booking) -> Vec<Answer<'a>> {
    let Some(named) = lot.order.booked_answer() else { return Vec::new() };
    let Some(enquiry) = state.enquiry(&named.enquiry) else {
        return last_answers(state, &lot.buyer, &lot.order);
    };

    let booked = enquiry.plants.iter().filter(|asked| asked.stage == EnquiryStage::Booked);
    let fixed = booked.filter(|asked| state.offer_terms(&enquiry.id, &asked.plant).is_some());
    let answers = fixed.filter_map(|asked| {
        Some(Answer { order: asked.order.as_deref()?, terms: state.answer_terms(&enquiry.id, &asked.plant)? })
    });
    answers.collect()
}

/// The operations of a lot that have a plant's minutes, each with that plant. A counter can change
/// them while the price stays fixed. Times that the buyer has put in their place are its own.
fn keepers<'a>(state: &'a State, lot: &Booking) -> Vec<(usize, &'a PlantId)> {
    let mut keepers = Vec::new();

    for answer in booked_answers(state, lot) {
        let plant = &answer.terms.plant;
        for (k, step) in lot.order.route.iter().enumerate() {
            let Some(stated) = answer.own_step(k) else { continue };
            if has_same_run(stated, step) || state.fixed_fen(lot, k, plant).is_some() {
                keepers.push((k, plant));
            }
        }
    }
    keepers
}

/// The operations of a lot whose minutes its buyer does not see.
pub(super) fn kept_steps(state: &State, lot: &Booking) -> Vec<usize> {
    keepers(state, lot).into_iter().map(|(k, _)| k).collect()
}

/// Those that the caller does not see. A plant that takes a step over is paid by them.
pub(super) fn hidden_steps(state: &State, caller: &Caller, lot: &Booking) -> Vec<usize> {
    let is_placed_with_caller = |k: usize| {
        let place = lot.steps.get(k).and_then(|step| step.place.as_ref());
        let station = place.and_then(|place| state.stations().get(&place.machine));
        station.is_some_and(|station| sees_plant(state, caller, &station.machine.plant))
    };

    let others = keepers(state, lot).into_iter().filter(|(_, plant)| !sees_plant(state, caller, plant));
    others.map(|(k, _)| k).filter(|k| !is_placed_with_caller(*k)).collect()
}

/// The operations of a library part that have a plant's minutes. A saved part has the buyer's.
pub(super) fn kept_steps_of_part(state: &State, part: &Part) -> Vec<usize> {
    let Some(followed) = part.follows else { return Vec::new() };
    let booked = state.bookings().get(&followed).map(|lot| kept_steps(state, lot)).unwrap_or_default();
    let answers = last_answers(state, &part.buyer, &part.order);

    let is_as_answered = |k: usize| {
        let mut stated = answers.iter().filter_map(|answer| answer.own_step(k));
        stated.any(|step| has_same_run(step, &part.order.route[k]))
    };
    (0..part.order.route.len()).filter(|k| booked.contains(k) || is_as_answered(*k)).collect()
}

pub(super) fn clear_steps(order: &mut v1::Order, steps: &[usize]) {
    for (_, step) in order.route.iter_mut().enumerate().filter(|(k, _)| steps.contains(k)) {
        clear_times(step);
    }
}

/// A booking, whose first lot is `lot`, as the caller may see it.
pub(super) fn shown(state: &State, caller: &Caller, lot: &Booking, mut booking: v1::Booking) -> v1::Booking {
    if let Some(order) = &mut booking.order {
        clear_steps(order, &hidden_steps(state, caller, lot));
    }
    booking
}

/// Gives an edited order the booked minutes that its buyer was not shown. A step of another class
/// needs times of its own.
pub(super) fn restore(state: &State, lot: &Booking, edited: &mut v1::Order) {
    let route = wire::order(&lot.order).route;

    for k in kept_steps(state, lot) {
        let Some(step) = edited.route.get_mut(k).filter(|step| !is_timed(step)) else { continue };
        let booked = &route[k];
        let is_same_class = match step.class_name.as_str() {
            "" => step.class == booked.class,
            name => name == lot.order.route[k].class.name(),
        };

        if is_same_class {
            step.setup_s = booked.setup_s;
            step.run_s_per_piece = booked.run_s_per_piece;
            step.run_ms_per_piece = booked.run_ms_per_piece;
            step.run_s_per_lot = booked.run_s_per_lot;
        }
    }
}

/// Refuses to quote or book a library part that came without its plant's minutes.
pub(super) fn check_repeat(state: &State, buyer: &PrincipalId, order: &Order) -> Result<(), Refusal> {
    let lacks_times = order.route.iter().any(|step| step.piece_ms() == 0 && step.run_s_per_lot == 0);
    if !lacks_times || order.booked_answer().is_some() {
        return Ok(());
    }

    let known = state.library_part(buyer, order.part_name());
    if known.is_none_or(|part| kept_steps_of_part(state, part).is_empty()) {
        return Ok(());
    }

    let message = msg!(
        "repeat-needs-purchase",
        "a plant has priced {part}; repeat it in a purchase, or with 'millpool enquiry ask --part', to get its last price or a new one",
        part = order.part_name().0
    );
    Err(Refusal { field: "order.details.part".into(), ..Refusal::new(Reason::InvalidField, message) })
}
