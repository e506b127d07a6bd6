//! The invariants of a lot that travels whole.

use super::*;

/// Every piece is in exactly one place: a lot's legs form one chain, on which it has one position.
pub(in crate::fulfilment) fn check_custody(
    state: &State,
    t: &Traveller,
    lot: &Booking,
    require: &mut impl FnMut(bool, &str),
) {
    state.assert_replay();
    let legs: Vec<&Transfer> = t.route(lot.id).collect();
    for pair in legs.windows(2) {
        require(pair[0].to == pair[1].from, "a transfer leaves from where its pieces are not");
        require(pair[1].sent_at == 0 || pair[0].received_at != 0, "pieces left before they arrived");
    }
    for leg in &legs {
        require(
            leg.pieces_received <= leg.pieces && (leg.received_at == 0 || leg.sent_at != 0),
            "more was received than sent",
        );
        let is_counted = leg.received_at != 0
            && !leg.is_receipt_implied
            && matches!(leg.cargo, Cargo::Workpieces | Cargo::Parts);
        require(!is_counted || good_pieces(lot) <= leg.pieces_received, "it has more pieces than arrived");
    }
    let Whereabouts { location, there, in_transit, lost, rejected } = state.whereabouts(t, lot);
    require(
        i64::from(there + in_transit + lost + rejected) == lot.order.quantity,
        "its pieces do not add up",
    );
    // Reports out of order can leave an earlier operation running after the pieces have moved on.
    let has_moved_on = |k: u32| t.last_sent(lot.id).is_some_and(|leg| leg.operation() > k);
    if let Some(step) = last_started(lot)
        .filter(|k| !has_moved_on(*k))
        .map(|k| &lot.steps[k as usize])
        .filter(|step| !step.is_finished())
    {
        require(
            in_transit == 0 && location.plant.as_ref() == state.plant_of_step(step),
            "it is machined where its pieces are not",
        );
    }
    require(
        lot.is_open() || legs.last().map_or(&location, |leg| &leg.to).is_buyer(),
        "its pieces never reach the buyer",
    );
}
