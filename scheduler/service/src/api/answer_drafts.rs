//! The answer that a plant starts from: its present or last one, the rest of another plant's route,
//! or else the buyer's order.

use super::answer_times::clear_times;
use crate::wire::{Mapped as _, booking as wire, narrow};
use millpool_alliance::parts::terms::AnswerTerms;
use millpool_alliance::parts::{AskedPlant, Enquiry, EnquiryStage, nearby_quantities, part_key};
use millpool_alliance::registry::Machine;
use millpool_alliance::supplies::PriceList;
use millpool_alliance::{BookingId, Order, PlantId, State};
use millpool_proto::v1;

const DAY_S: i64 = 86_400;
/// How long a renewed price holds, and the most that any can.
const VALID_DAYS: u32 = 7;
const VALID_DAYS_MAX: i64 = 14;
/// The classes that a blank most likely goes to first.
const ROUND_CLASSES: [&str; 4] = ["lathe", "turn-mill", "mill", "five-axis"];
const BLOCK_CLASSES: [&str; 4] = ["mill", "five-axis", "turn-mill", "lathe"];

/// An answer that a plant has given.
pub(super) struct Given<'a> {
    pub(super) order: &'a Order,
    pub(super) fen_per_piece: i64,
    pub(super) terms: Option<&'a AnswerTerms>,
    rates: Option<&'a PriceList>,
    text: &'a str,
    /// Its one-off cost has been paid.
    is_booked: bool,
}

impl<'a> Given<'a> {
    pub(super) fn in_enquiry(state: &'a State, enquiry: &'a Enquiry, plant: &PlantId) -> Option<Given<'a>> {
        let asked = enquiry.plants.iter().find(|asked| asked.plant == *plant)?;

        let booking = enquiry.booking.filter(|_| asked.stage == EnquiryStage::Booked);
        let agreed_fen = booking.and_then(|id| agreed_fen_per_piece(state, id, plant));

        Some(Given {
            order: asked.order.as_ref()?,
            fen_per_piece: agreed_fen.unwrap_or_else(|| state.answered_fen_per_piece(&enquiry.id, plant)),
            terms: state.answer_terms(&enquiry.id, plant),
            rates: state.offer_terms(&enquiry.id, plant).map(|terms| &terms.rates),
            text: &asked.text,
            is_booked: booking.is_some_and(|id| state.pays_one_off(id, plant)),
        })
    }

    /// The answer that is kept with the part after its enquiry is gone.
    fn in_library(state: &'a State, enquiry: &Enquiry, plant: &PlantId) -> Option<Given<'a>> {
        let last = state.last_price(&enquiry.buyer, enquiry.order.part_name())?;
        let kept = last.answers.iter().find(|kept| kept.offer.plant == *plant)?;

        Some(Given {
            order: &kept.order,
            fen_per_piece: agreed_fen_per_piece(state, last.booking, plant).unwrap_or(kept.fen_per_piece),
            terms: kept.terms.as_ref(),
            rates: Some(&kept.offer.rates),
            text: &kept.text,
            is_booked: state.pays_one_off(last.booking, plant),
        })
    }

    /// The plant's newest answer about the same part in another enquiry, preferably for a nearby quantity.
    pub(super) fn last(state: &'a State, enquiry: &Enquiry, plant: &PlantId) -> Option<Given<'a>> {
        let account = millpool_alliance::ledger::Account::Buyer(enquiry.buyer.clone());
        let others = state.enquiries_of(&account).into_iter().filter(|other| other.id != enquiry.id);

        let given = others.filter_map(|other| Given::in_enquiry(state, other, plant));
        let mut same_part: Vec<_> = given
            .chain(Given::in_library(state, enquiry, plant))
            .filter(|given| is_same_part(given.order, &enquiry.order))
            .collect();

        let is_paid = same_part.iter().any(|given| given.is_booked);
        same_part.sort_by_key(|given| !given.is_near(enquiry.order.quantity));
        same_part.into_iter().next().map(|given| Given { is_booked: is_paid, ..given })
    }

    pub(super) fn quantity(&self) -> i64 {
        self.terms.map_or(self.order.quantity, |terms| terms.quantity)
    }

    pub(super) fn is_near(&self, quantity: i64) -> bool {
        nearby_quantities(self.quantity()).contains(&quantity)
    }

    pub(super) fn open_steps(&self) -> &[u32] {
        self.terms.map_or(&[], |terms| &terms.open_steps)
    }

    pub(super) fn has_derived_times(&self, k: usize) -> bool {
        self.terms.is_some_and(|terms| terms.derived_steps.contains(&(k as u32)))
    }

    /// Whether the buyer's files, note or revision differ now.
    pub(super) fn has_changed(&self, asked: &Order) -> bool {
        let [was, is] = [self.order, asked].map(|order| order.details.clone().unwrap_or_default());
        was.drawings != is.drawings || was.note != is.note || was.part_revision != is.part_revision
    }

    fn request(&self) -> v1::AnswerEnquiryRequest {
        let mut request = with_route_and_blank(self.order);
        for (k, step) in request.route.iter_mut().enumerate() {
            if self.has_derived_times(k) {
                clear_times(step);
                step.set_pause(v1::PauseRule::BetweenPieces);
            }
        }

        let one_off_fen = self.order.booked_answer().map_or(0, |answer| answer.one_off_fen);
        let is_one_off_paid = self.is_booked && one_off_fen > 0;
        v1::AnswerEnquiryRequest {
            fen_per_piece: self.fen_per_piece,
            prices: self.rates.map(|rates| rates.wire()),
            lead_days: self.terms.map_or(0, |terms| terms.lead_days),
            open_steps: self.open_steps().to_vec(),
            one_off_fen: if is_one_off_paid { 0 } else { one_off_fen },
            text: if is_one_off_paid { String::new() } else { self.text.to_owned() },
            ..request
        }
    }
}

/// A plant's fixed price in a booking, which an approved counter may have changed.
pub(super) fn agreed_fen_per_piece(state: &State, booking: BookingId, plant: &PlantId) -> Option<i64> {
    let lot = state.bookings().get(&booking)?;
    let lot_fen: i64 = (0..lot.steps.len()).filter_map(|k| state.fixed_fen(lot, k, plant)).sum();

    lot_fen.checked_div(lot.order.quantity).filter(|fen| *fen > 0)
}

/// A part without a number is known by its files.
fn is_same_part(a: &Order, b: &Order) -> bool {
    let number = part_key(a.part_name().0);
    let files = |order: &Order| order.details.as_ref().map(|details| details.drawings.clone());
    let has_same_files = files(a).is_some_and(|files| !files.is_empty()) && files(a) == files(b);

    a.material == b.material && number == part_key(b.part_name().0) && (!number.is_empty() || has_same_files)
}

fn with_route_and_blank(order: &Order) -> v1::AnswerEnquiryRequest {
    let order = wire::order(order);

    v1::AnswerEnquiryRequest {
        size: order.size.filter(|size| size.x_mm > 0),
        mass_g: order.mass_g,
        diameter_mm: order.details.map_or(0, |details| details.diameter_mm),
        route: order.route,
        wait_before_s: order.wait_before_s,
        outside_step_before: order.outside_step_before,
        ..Default::default()
    }
}

pub(super) fn draft(state: &State, enquiry: &Enquiry, plant: &PlantId) -> v1::AnswerDraft {
    let mut draft = present(state, enquiry, plant)
        .or_else(|| last(state, enquiry, plant))
        .or_else(|| rest_of_route(state, enquiry, plant))
        .unwrap_or_else(|| as_ordered(state, enquiry, plant));

    let answer = draft.answer.get_or_insert_default();
    answer.enquiry_id.clone_from(&enquiry.id);
    answer.plant_id = plant.to_string();
    draft
}

fn drafted(source: v1::DraftSource, answer: v1::AnswerEnquiryRequest) -> v1::AnswerDraft {
    v1::AnswerDraft { source: source.into(), answer: Some(answer), ..Default::default() }
}

fn present(state: &State, enquiry: &Enquiry, plant: &PlantId) -> Option<v1::AnswerDraft> {
    let mut answer = Given::in_enquiry(state, enquiry, plant)?.request();

    if let Some(terms) = state.offer_terms(&enquiry.id, plant) {
        answer.valid_days = match (terms.valid_until - state.now() + DAY_S - 1) / DAY_S {
            ..=0 => VALID_DAYS,
            days @ 1..=VALID_DAYS_MAX => narrow(days),
            _ => 0,
        };
    }
    Some(drafted(v1::DraftSource::PresentAnswer, answer))
}

fn last(state: &State, enquiry: &Enquiry, plant: &PlantId) -> Option<v1::AnswerDraft> {
    let given = Given::last(state, enquiry, plant)?;
    let mut answer = given.request();
    answer.valid_days = if answer.fen_per_piece > 0 { VALID_DAYS } else { 0 };

    // Today's price list applies where it has a rate.
    let unlisted = state.unlisted_supplies(&enquiry.order, plant);
    if let Some(prices) = &mut answer.prices {
        prices.materials.retain(|rate| unlisted.material || rate.fen_per_kg == 0);
        prices.delivery.take_if(|_| !unlisted.delivery);
    }

    // A changed part may need the buyer's new blank.
    let has_changed = given.has_changed(&enquiry.order);
    let ordered = with_route_and_blank(&enquiry.order);
    if has_changed && ordered.size.is_some() {
        answer.size = ordered.size;
        answer.mass_g = ordered.mass_g;
        answer.diameter_mm = ordered.diameter_mm;
    }

    Some(v1::AnswerDraft {
        last_quantity: narrow(given.quantity()),
        has_changed,
        ..drafted(v1::DraftSource::LastAnswer, answer)
    })
}

fn rest_of_route(state: &State, enquiry: &Enquiry, plant: &PlantId) -> Option<v1::AnswerDraft> {
    let answer = enquiry.plants.iter().find_map(|other| completing(state, enquiry, other, plant))?;
    Some(drafted(v1::DraftSource::OtherPlant, answer))
}

/// The route of an `other` plant's answer without its minutes, if `plant` can do steps that it awaits.
fn completing(
    state: &State,
    enquiry: &Enquiry,
    other: &AskedPlant,
    plant: &PlantId,
) -> Option<v1::AnswerEnquiryRequest> {
    let order = other.order.as_ref()?;
    let mut own = state.awaited_steps(enquiry, other);
    own.retain(|k| state.cheapest_machine(order, &order.route[*k as usize], plant).is_some());
    own.first()?;

    let mut answer = with_route_and_blank(order);
    let left_open = state.open_steps_of(&enquiry.id, &other.plant);
    for (_, step) in (0..).zip(&mut answer.route).filter(|(k, _)| !left_open.contains(k)) {
        clear_times(step);
    }

    answer.open_steps = (0..order.route.len() as u32).filter(|k| !own.contains(k)).collect();
    Some(answer)
}

fn as_ordered(state: &State, enquiry: &Enquiry, plant: &PlantId) -> v1::AnswerDraft {
    let order = &enquiry.order;
    let mut answer = with_route_and_blank(order);

    let lacking =
        (0..).zip(&order.route).filter(|(_, step)| state.cheapest_machine(order, step, plant).is_none());
    answer.open_steps = lacking.map(|(k, _)| k).collect();

    if answer.route.is_empty() {
        add_likely_route(state, order, plant, &mut answer);
    }
    drafted(v1::DraftSource::Order, answer)
}

/// The step for which the plant most likely is asked. If it cannot cut the blank's shape and another
/// plant can, that step comes first and is left open, so that its price is not taken for the whole part.
fn add_likely_route(state: &State, order: &Order, plant: &PlantId, answer: &mut v1::AnswerEnquiryRequest) {
    let (usual, cutting) = match answer.diameter_mm > 0 {
        true => (ROUND_CLASSES, &ROUND_CLASSES[..2]),
        false => (BLOCK_CLASSES, &BLOCK_CLASSES[..3]),
    };
    let rank = |name: &&str| usual.iter().position(|class| class == name).unwrap_or(usual.len());
    let likely = |machines: &Vec<&Machine>| {
        machines.iter().map(|it| it.class.name()).min_by_key(rank).map(str::to_owned)
    };

    let plants = state.eligible_plants(order).unwrap_or_default();
    let Some(own) = plants.get(plant).and_then(likely) else { return };
    let can_cut = |class: &String| cutting.contains(&class.as_str());
    let may_share = answer.size.is_some() && !can_cut(&own);
    let first = plants.values().filter_map(likely).filter(|class| may_share && can_cut(class)).min();

    answer.open_steps = Vec::from_iter(first.as_ref().map(|_| 0));
    let step = |class_name| v1::Operation {
        class_name,
        pause: v1::PauseRule::BetweenPieces.into(),
        ..Default::default()
    };
    answer.route = first.into_iter().chain([own]).map(step).collect();
}
