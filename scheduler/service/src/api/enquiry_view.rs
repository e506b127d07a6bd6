//! Who sees what of an enquiry, and of the files in a library.

use super::capacity::sees_plant;
use super::quotations::purchase::Purchase;
use super::quotations::stored::PURCHASE_PREFIX;
use super::{answer_drafts, answer_times};
use crate::wire::{Mapped as _, booking as wire, narrow};
use millpool_alliance::details::Drawing;
use millpool_alliance::encoding::checksum;
use millpool_alliance::ledger::Account;
use millpool_alliance::parts::{AskedPlant, Enquiry, EnquiryStage, WholeAnswer};
use millpool_alliance::people::Duties;
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Order, PlantId, PrincipalId, Refusal, State};
use millpool_proto::v1;

/// An enquiry's id starts with this, and no booking's does.
pub(super) const ID_PREFIX: char = 'q';
/// Stands for the caller's library in place of a booking id.
const LIBRARY: &str = "parts";

/// An enquiry as its buyer or an asked member sees it. Operators see only their own.
pub(super) struct View<'a> {
    pub(super) state: &'a State,
    pub(super) enquiry: &'a Enquiry,
    pub(super) is_buyer: bool,
    /// Those that the caller sees.
    pub(super) plants: Vec<&'a AskedPlant>,
}

fn buys(caller: &Caller) -> bool {
    matches!(caller.role, Role::Buyer | Role::Operator)
}

impl<'a> View<'a> {
    pub(super) fn new(state: &'a State, caller: &Caller, enquiry: &'a Enquiry) -> Option<Self> {
        let is_buyer = buys(caller) && caller.id == enquiry.buyer;
        let is_own = |asked: &AskedPlant| {
            caller.role == Role::Member
                && state.viewer().allow(Duties::PLANNER)
                && sees_plant(state, caller, &asked.plant)
                && !state.is_drafted_repeat(enquiry, asked)
        };
        let plants: Vec<&AskedPlant> =
            enquiry.plants.iter().filter(|asked| is_buyer || is_own(asked)).collect();
        (!plants.is_empty()).then_some(View { state, enquiry, is_buyer, plants })
    }

    /// As its buyer sees it.
    pub(super) fn of_buyer(state: &'a State, enquiry: &'a Enquiry) -> Self {
        View { state, enquiry, is_buyer: true, plants: enquiry.plants.iter().collect() }
    }

    pub(super) fn of(state: &'a State, caller: &Caller, id: &str) -> Result<Self, Refusal> {
        state
            .enquiry(id)
            .and_then(|enquiry| View::new(state, caller, enquiry))
            .ok_or_else(|| Refusal::unknown("enquiry_id", id))
    }

    /// The caller's enquiries, newest first.
    pub(super) fn all(state: &'a State, caller: &Caller) -> Vec<Self> {
        let account = Account::of(caller).unwrap_or_else(|| Account::Buyer(caller.id.clone()));
        state
            .enquiries_of(&account)
            .into_iter()
            .filter_map(|enquiry| View::new(state, caller, enquiry))
            .collect()
    }

    fn may_answer(&self, asked: &AskedPlant) -> bool {
        self.enquiry.may_answer(asked, self.state.now())
    }

    fn reads_drawings(&self) -> bool {
        self.is_buyer || self.plants.iter().any(|asked| self.may_answer(asked))
    }

    /// The answers that the buyer can book, or that a plant has given.
    pub(super) fn answers(&self) -> usize {
        let is_valid = |asked: &AskedPlant| {
            asked.stage == EnquiryStage::Answered && self.state.now() < self.valid_until(asked)
        };
        let counts =
            |asked: &&&AskedPlant| is_valid(asked) && (!self.is_buyer || self.whole(asked).is_some());

        self.plants.iter().filter(counts).count()
    }

    pub(super) fn valid_until(&self, asked: &AskedPlant) -> i64 {
        asked.order.as_ref().map_or(0, |_| self.state.answer_valid_until(self.enquiry, &asked.plant))
    }

    /// For the buyer: the best whole answer that begins at a plant.
    fn whole(&self, asked: &AskedPlant) -> Option<WholeAnswer> {
        self.is_buyer.then(|| self.state.whole_answers(self.enquiry, asked).into_iter().next())?
    }

    /// Whether the other side waits for the caller's reply.
    pub(super) fn has_question(&self) -> bool {
        self.plants.iter().any(|asked| match self.is_buyer {
            true => self.state.awaits_buyers_reply(self.enquiry, asked),
            false => {
                let question = self.state.open_question(&self.enquiry.id, &asked.plant);
                question.is_some_and(|it| it.is_from_buyer) && asked.takes_part() && self.is_open()
            }
        })
    }

    fn is_open(&self) -> bool {
        self.enquiry.is_open(self.state.now())
    }

    /// A purchase's number can change between two enquiries, but its id cannot.
    pub(super) fn group_id(&self) -> String {
        let Enquiry { id, buyer, order, .. } = self.enquiry;
        let line = order.details.as_ref().map_or("", |details| &details.line);
        let name = match line.split_once('/') {
            Some((purchase, _)) if millpool_proto::own_line(line).is_empty() => purchase.to_owned(),
            _ => order.reference.clone(),
        };

        if name.is_empty() { id.clone() } else { format!("g{:016x}", checksum(&(buyer, &name))) }
    }

    pub(super) fn awaits_plant(&self) -> bool {
        self.plants.iter().any(|asked| {
            asked.stage == EnquiryStage::Asked
                && self.may_answer(asked)
                && !self.state.awaits_buyers_reply(self.enquiry, asked)
        })
    }

    /// A buyer that has got no answer must ask other plants, or close the enquiry.
    pub(super) fn is_own_turn(&self) -> bool {
        self.has_question()
            || match self.is_buyer {
                true => self.is_open() && (self.answers() > 0 || !self.awaits_plant()),
                false => self.awaits_plant(),
            }
    }

    pub(super) fn order(&self, order: &Order) -> v1::Order {
        let mut shown = wire::order(order);
        if self.is_buyer {
            return shown;
        }
        (shown.budget_fen, shown.excluded_plants) = Default::default();
        if let Some(options) = &mut shown.options {
            (options.excluded_members, options.allowed_members) = Default::default();
        }
        if !self.reads_drawings() {
            shown.details =
                shown.details.map(|v1::OrderDetails { part, part_revision, line, diameter_mm, .. }| {
                    v1::OrderDetails { part, part_revision, line, diameter_mm, ..Default::default() }
                });
        }
        shown
    }

    fn plant(&self, asked: &AskedPlant, with_answers: bool) -> v1::AskedPlant {
        let (state, enquiry, plant) = (self.state, self.enquiry, &asked.plant);
        let offer = asked.order.as_ref().and(state.offer_terms(&enquiry.id, plant));
        let terms = asked.order.as_ref().and(state.answer_terms(&enquiry.id, plant));
        let quantities = asked.order.as_ref().map_or(0..=0, |_| state.answered_quantities(enquiry, plant));
        let may_draft = with_answers && !self.is_buyer && self.may_answer(asked);

        let messages = state.enquiry_messages(&enquiry.id, plant).map(|message| v1::EnquiryMessage {
            is_from_buyer: message.is_from_buyer,
            text: message.text.clone(),
            sent_at_s: message.sent_at,
        });

        v1::AskedPlant {
            plant_id: plant.to_string(),
            plant_name: state.plant_name(plant),
            stage: asked.stage.wire(),
            text: asked.text.clone(),
            may_answer: self.may_answer(asked),
            lacks_vat_rate: !self.is_buyer
                && state.member_vat_rate(&asked.member, state.open_month()).is_none(),
            valid_until_s: self.valid_until(asked),
            firm_from_s: offer.map_or(0, |offer| offer.firm_from),
            prices: offer.filter(|_| !self.is_buyer).map(|offer| offer.rates.wire()),
            unlisted: unlisted(state, &enquiry.order, plant),
            lead_days: terms.map_or(0, |terms| terms.lead_days),
            open_steps: terms.map_or_else(Vec::new, |terms| terms.open_steps.clone()),
            is_repeat: terms.is_some_and(|terms| terms.is_repeat),
            awaited_class_ids: awaited_classes(state, enquiry, asked),
            quantity_min: narrow(*quantities.start()),
            quantity_max: narrow(*quantities.end()),
            messages: if with_answers { messages.collect() } else { Vec::new() },
            draft: may_draft.then(|| answer_drafts::draft(state, enquiry, plant)),
            ..self.priced_answer(asked, with_answers)
        }
    }

    /// An answer's order and amounts: for the buyer those of the whole answer, and for a plant its own.
    fn priced_answer(&self, asked: &AskedPlant, with_answers: bool) -> v1::AskedPlant {
        let whole = self.whole(asked);
        let Some(order) = whole.as_ref().map(|whole| &whole.order).or(asked.order.as_ref()) else {
            return v1::AskedPlant::default();
        };
        let plants = whole.as_ref().map_or_else(|| vec![&asked.plant], WholeAnswer::plants);

        let mut shown = v1::AskedPlant {
            one_off_fen: order.booked_answer().map_or(0, |answer| answer.one_off_fen),
            fen_per_piece: plants
                .iter()
                .map(|plant| self.state.answered_fen_per_piece(&self.enquiry.id, plant))
                .sum(),
            whole: whole.as_ref().map(|whole| self.whole_terms(whole)),
            ..Default::default()
        };
        if !with_answers || self.is_buyer && whole.is_none() {
            return shown;
        }

        let lowest: Result<Vec<_>, _> =
            plants.iter().map(|plant| self.state.lowest_price_at(order, plant)).collect();
        if let Ok(lowest) = lowest {
            shown.estimate_fen = shown.one_off_fen + lowest.iter().map(|(fen, _)| fen).sum::<i64>();
            shown.estimate_s = lowest.iter().map(|(_, seconds)| seconds).sum();
            shown.delivery_fen = plants.iter().filter_map(|plant| self.delivery_fen(order, plant)).sum();
        }

        shown.order = Some(match &whole {
            Some(whole) => answer_times::buyers_order(self.state, self.enquiry, whole),
            None => self.order(order),
        });
        if whole.is_some_and(|whole| answer_times::keeps_minutes(self.state, self.enquiry, &whole)) {
            shown.estimate_s = 0;
        }
        shown
    }

    /// None for a plant that leaves the last operation to another.
    fn delivery_fen(&self, order: &Order, plant: &PlantId) -> Option<i64> {
        let last = order.route.len() - 1;
        let delivers = !self.state.open_steps_of(&self.enquiry.id, plant).contains(&(last as u32));

        Some(self.state.listed_supplies(order, last, plant).filter(|_| delivers)?.delivery_fen)
    }

    fn whole_terms(&self, whole: &WholeAnswer) -> v1::WholeAnswer {
        let (state, enquiry) = (self.state, self.enquiry);
        let quantities = state.whole_quantities(enquiry, whole);

        v1::WholeAnswer {
            plant_ids: whole.plants().into_iter().map(PlantId::to_string).collect(),
            plant_names: whole.plants().into_iter().map(|plant| state.plant_name(plant)).collect(),
            lead_days: state.whole_lead_days(enquiry, whole),
            valid_until_s: state.whole_valid_until(enquiry, whole),
            quantity_min: narrow(*quantities.start()),
            quantity_max: narrow(*quantities.end()),
            is_fixed: is_fixed(state, enquiry, whole),
        }
    }

    pub(super) fn shown(&self, with_answers: bool) -> v1::Enquiry {
        let enquiry = self.enquiry;
        let booking =
            enquiry.booking.filter(|_| self.plants.iter().any(|asked| asked.stage == EnquiryStage::Booked));
        v1::Enquiry {
            id: enquiry.id.clone(),
            buyer_name: self.state.company_name(&Account::Buyer(enquiry.buyer.clone())),
            order: Some(self.order(&enquiry.order)),
            plants: self.plants.iter().map(|asked| self.plant(asked, with_answers)).collect(),
            asked_at_s: enquiry.asked_at,
            answer_by_s: enquiry.answer_by,
            valid_until_s: enquiry.valid_until(),
            is_open: enquiry.is_open(self.state.now()),
            booking_id: booking.map(|id| id.to_string()).unwrap_or_default(),
            group_id: self.group_id(),
            is_your_turn: self.is_own_turn(),
        }
    }
}

/// Whether every operation of an answer has a fixed price.
pub(super) fn is_fixed(state: &State, enquiry: &Enquiry, whole: &WholeAnswer) -> bool {
    whole
        .makers
        .iter()
        .all(|maker| maker.as_ref().is_some_and(|plant| state.offer_terms(&enquiry.id, plant).is_some()))
}

/// The classes of the steps that keep a plant's answer from being booked.
pub(super) fn awaited_classes(state: &State, enquiry: &Enquiry, asked: &AskedPlant) -> Vec<String> {
    let steps = state.awaited_steps(enquiry, asked).into_iter();
    let classes = steps.filter_map(|k| Some(asked.order.as_ref()?.route[k as usize].class.name().to_owned()));

    let mut classes: Vec<String> = classes.collect();
    classes.dedup();
    classes
}

/// What an order wants supplied and a plant has no price for; None if it lacks nothing.
pub(super) fn unlisted(state: &State, order: &Order, plant: &PlantId) -> Option<v1::Supplies> {
    Some(state.unlisted_supplies(order, plant)).filter(|it| it.any()).wire()
}

/// Whether a download's booking id names an enquiry, a purchase or the library.
pub(super) fn is_file_source(id: &str) -> bool {
    id == LIBRARY || id.starts_with([ID_PREFIX, PURCHASE_PREFIX])
}

/// A file of such a source that the caller may read, with its owner.
pub(super) fn file(
    state: &State,
    caller: &Caller,
    source: &str,
    sha256: Sha256,
) -> Result<(PrincipalId, Drawing), Refusal> {
    let find = |owner: &PrincipalId, order: &Order| {
        let drawing = order.details.as_ref()?.drawings.iter().find(|file| file.sha256 == sha256)?;
        Some((owner.clone(), drawing.clone()))
    };
    let found = if source == LIBRARY {
        state.library(&caller.id).find_map(|part| find(&part.buyer, &part.order)).filter(|_| buys(caller))
    } else if let Ok(purchase) = Purchase::load(state, caller, source) {
        let mut files = purchase.head.drawings.into_iter().filter_map(|file| Drawing::read(file).ok());
        files.find(|file| file.sha256 == sha256).map(|file| (caller.id.clone(), file))
    } else {
        let view = View::of(state, caller, source)?;
        find(&view.enquiry.buyer, &view.enquiry.order).filter(|_| view.reads_drawings())
    };
    found.ok_or_else(|| Refusal::unknown("sha256", sha256))
}
