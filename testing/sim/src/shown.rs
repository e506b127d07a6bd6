//! Bookings as clients must have been shown them, made from their lots.

use millpool_alliance::lots::Whole;
use millpool_alliance::{Booking, State};
use millpool_proto::v1;
use millpool_scheduler_store::wire;
use std::sync::Arc;

/// The bookings of these lots, which are sorted by id.
pub fn all_shown<'a>(state: &State, lots: impl Iterator<Item = &'a Arc<Booking>>) -> Vec<v1::Booking> {
    let lots: Vec<Arc<Booking>> = lots.cloned().collect();
    let bookings = lots.chunk_by(|a, b| a.id.whole() == b.id.whole()).filter_map(Whole::of);
    bookings.map(|whole| wire::booking::whole(state, whole)).collect()
}

/// Whether a booking was shown as its lots were.
pub fn is_as_it_was(shown: &v1::Booking, lots: &[Arc<Booking>], state: &State) -> Result<(), String> {
    let was = all_shown(state, lots.iter());
    match std::slice::from_ref(shown) == was {
        true => Ok(()),
        false => Err(format!("it was {was:?} at that revision, not {shown:?}")),
    }
}

/// Checks the lateness, the price lines and the sources of counts, which only a read has, and returns the booking without them.
pub fn without_read_facts(
    read: &v1::Booking,
    lots: &[Arc<Booking>],
    state: &State,
) -> Result<v1::Booking, String> {
    let whole = Whole::of(lots).ok_or("it has no lots")?;
    let planned = wire::booking::whole_by(state, whole, 0);

    // The reader's clock can only add lateness.
    let mut legs = state.traveller(whole.first.id).into_iter().flat_map(|t| &t.transfers);
    let awaits_delivery =
        whole.first.order.supplies.delivery && legs.any(|leg| leg.to.is_buyer() && leg.sent_at == 0);
    let can_be_late = awaits_delivery || lots.iter().any(|lot| lot.is_open());
    if read.late_s < planned.late_s || read.late_s > 0 && !can_be_late {
        return Err(format!("it was {} s late by the plan, not {} s", planned.late_s, read.late_s));
    }
    if read.assignments != planned.assignments {
        return Err(format!("its steps were {:?}, not {:?}", planned.assignments, read.assignments));
    }

    if read.price_lines != planned.price_lines {
        return Err(format!("its price was {:?}, not {:?}", planned.price_lines, read.price_lines));
    }

    let mut rest = v1::Booking { late_s: 0, price_lines: Vec::new(), is_ex_works: false, ..read.clone() };
    rest.assignments.iter_mut().for_each(|step| step.count_source = 0);
    Ok(rest)
}

/// Whether a watch or a write has shown a change as it was. These have the current overtime, one-off costs and supplies,
/// which only a read has as of its revision.
pub fn is_same_change(shown: &[v1::Booking], was: &[v1::Booking]) -> bool {
    let is_same = |(a, b): (&v1::Booking, &v1::Booking)| {
        a == b || (has_extras(a) || has_extras(b)) && without_extras(a) == without_extras(b)
    };
    shown.len() == was.len() && shown.iter().zip(was).all(is_same)
}

fn has_extras(booking: &v1::Booking) -> bool {
    without_extras(booking).promise != booking.promise
}

fn without_extras(booking: &v1::Booking) -> v1::Booking {
    let mut rest = booking.clone();
    if let Some(price) = rest.promise.as_mut().and_then(|promise| promise.price.as_mut()) {
        let fen = std::mem::take(&mut price.overtime_fen) + std::mem::take(&mut price.one_off_fen);
        price.processing_fen -= fen;
        price.total_fen -= fen;
        price.supplies = None;
    }

    rest.delivery.iter_mut().for_each(|delivery| delivery.amount_due_fen = 0);
    rest
}
