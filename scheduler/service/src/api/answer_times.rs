//! A plant's minutes stay with the plant. Its buyer gets the answer's order without them, and
//! they are filled in again when that order is quoted or booked.

use crate::wire::booking as wire;
use millpool_alliance::parts::{Enquiry, WholeAnswer};
use millpool_alliance::{Order, State};
use millpool_proto::v1;
use std::sync::Arc;

pub(super) fn is_timed(step: &v1::Operation) -> bool {
    step.run_s_per_piece > 0 || step.run_ms_per_piece > 0 || step.run_s_per_lot > 0
}

pub(super) fn clear_times(step: &mut v1::Operation) {
    step.setup_s = 0;
    step.run_s_per_piece = 0;
    step.run_ms_per_piece = 0;
    step.run_s_per_lot = 0;
}

/// Whether a plant's answer is a fixed price and a lead time. Pay by use needs the minutes.
pub(super) fn keeps_minutes(state: &State, enquiry: &Enquiry, whole: &WholeAnswer) -> bool {
    whole.plants().into_iter().all(|plant| {
        state.answer_terms(&enquiry.id, plant).is_some() && state.offer_terms(&enquiry.id, plant).is_some()
    })
}

/// An answer's order as its buyer sees it.
pub(super) fn buyers_order(state: &State, enquiry: &Enquiry, whole: &WholeAnswer) -> v1::Order {
    let mut order = wire::order(&whole.order);
    if keeps_minutes(state, enquiry, whole) {
        let answered = order.route.iter_mut().zip(&whole.makers).filter(|(_, maker)| maker.is_some());
        answered.for_each(|(step, _)| clear_times(step));
    }
    order
}

/// Gives an order without times the route of the answer that it names. Returns that answer's order.
pub(super) fn restore_route(state: &State, order: &mut v1::Order) -> Option<Arc<Order>> {
    let named = order.options.as_ref()?.answer.as_ref()?;
    let enquiry = state.enquiry(&named.enquiry_id)?;
    let first = enquiry.plants.iter().find(|asked| asked.plant.as_str() == named.plant_id)?;

    let is_named = |whole: &WholeAnswer| {
        whole.order.booked_answer().is_some_and(|answer| answer.one_off_fen == named.one_off_fen)
    };
    let whole = state.whole_answers(enquiry, first).into_iter().find(is_named)?;

    if !order.route.iter().all(is_timed) && keeps_minutes(state, enquiry, &whole) {
        order.route = wire::order(&whole.order).route;
    }
    Some(whole.order)
}
