//! Who sees what of an enquiry, and of the files in a library.

use super::capacity::sees_plant;
use super::quotations::purchase::Purchase;
use super::quotations::stored::PURCHASE_PREFIX;
use crate::wire::{Mapped as _, booking as wire, narrow};
use millpool_alliance::details::Drawing;
use millpool_alliance::encoding::checksum;
use millpool_alliance::ledger::Account;
use millpool_alliance::parts::{AskedPlant, Enquiry, EnquiryStage};
use millpool_alliance::people::Duties;
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Order, PlantId, PrincipalId, Refusal, State};
use millpool_proto::v1;
use std::collections::BTreeSet;

/// An enquiry's id starts with this, and no booking's does.
pub(super) const ID_PREFIX: char = 'q';
/// Stands for the caller's library in place of a booking id.
const LIBRARY: &str = "parts";

/// An enquiry as its buyer or an asked member sees it. Operators see only their own.
pub(super) struct View<'a> {
    state: &'a State,
    pub(super) enquiry: &'a Enquiry,
    is_buyer: bool,
    /// Those that the caller sees.
    plants: Vec<&'a AskedPlant>,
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
        };
        let plants: Vec<&AskedPlant> =
            enquiry.plants.iter().filter(|asked| is_buyer || is_own(asked)).collect();
        (!plants.is_empty()).then_some(View { state, enquiry, is_buyer, plants })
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

    fn answers(&self) -> usize {
        self.plants
            .iter()
            .filter(|asked| {
                asked.stage == EnquiryStage::Answered && self.state.now() < self.valid_until(asked)
            })
            .count()
    }

    fn valid_until(&self, asked: &AskedPlant) -> i64 {
        asked.order.as_ref().map_or(0, |_| self.state.answer_valid_until(self.enquiry, &asked.plant))
    }

    /// When the last answer expires.
    fn choose_by(&self) -> i64 {
        let ends = self.plants.iter().map(|asked| self.valid_until(asked));
        ends.filter(|until| *until > self.state.now()).max().unwrap_or(self.enquiry.valid_until())
    }

    /// Whether an answer can be booked, or may still come.
    fn is_live(&self) -> bool {
        self.answers() > 0 || self.awaits_plant()
    }

    fn has_expired(&self) -> bool {
        !self.is_live() && self.plants.iter().any(|asked| asked.stage == EnquiryStage::Answered)
    }

    /// The row of a purchase and the quantity that it is for.
    fn question(&self) -> Option<(&'a str, i64)> {
        let order = &self.enquiry.order;
        let line = order.details.as_ref()?.line.as_str();
        (millpool_proto::own_line(line) != line).then_some((line, order.quantity))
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

    fn awaits_plant(&self) -> bool {
        self.plants.iter().any(|asked| asked.stage == EnquiryStage::Asked && self.may_answer(asked))
    }

    /// A buyer that has got no answer must ask other plants, or close the enquiry.
    fn is_own_turn(&self) -> bool {
        match self.is_buyer {
            true => self.enquiry.is_open(self.state.now()) && (self.answers() > 0 || !self.awaits_plant()),
            false => self.awaits_plant(),
        }
    }

    fn order(&self, order: &Order) -> v1::Order {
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
        let one_off_fen = asked
            .order
            .as_ref()
            .and_then(|order| order.booked_answer())
            .map_or(0, |answer| answer.one_off_fen);
        let order = asked.order.as_deref().filter(|_| with_answers);
        let lowest = order.and_then(|order| self.state.lowest_price_at(order, &asked.plant).ok());
        let piece_fen = |order: &Order| {
            (0..order.route.len())
                .filter_map(|k| self.state.offered_fen_per_piece(order, k, &asked.plant))
                .sum()
        };
        let terms = asked.order.as_ref().and(self.state.offer_terms(&self.enquiry.id, &asked.plant));
        let last_supplies =
            order.and_then(|order| self.state.listed_supplies(order, order.route.len() - 1, &asked.plant));
        let vat_rate = self.state.member_vat_rate(&asked.member, self.state.open_month());

        v1::AskedPlant {
            delivery_fen: lowest.and(last_supplies).map_or(0, |supplies| supplies.delivery_fen),
            lacks_vat_rate: !self.is_buyer && vat_rate.is_none(),
            valid_until_s: self.valid_until(asked),
            firm_from_s: terms.map_or(0, |terms| terms.firm_from),
            prices: terms.filter(|_| !self.is_buyer).map(|terms| terms.rates.wire()),
            unlisted: unlisted(self.state, &self.enquiry.order, &asked.plant),
            fen_per_piece: asked.order.as_deref().map_or(0, piece_fen),
            plant_id: asked.plant.to_string(),
            plant_name: self.state.plant_name(&asked.plant),
            stage: asked.stage.wire(),
            order: order.map(|order| self.order(order)),
            one_off_fen,
            estimate_fen: lowest.map_or(0, |(fen, _)| fen + one_off_fen),
            estimate_s: lowest.map_or(0, |(_, seconds)| seconds),
            text: asked.text.clone(),
            may_answer: self.may_answer(asked),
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

    fn todo(mut self, plant: Option<&PlantId>) -> Option<v1::EnquiryTodo> {
        let (enquiry, is_buyer) = (self.enquiry, self.is_buyer);
        self.plants.retain(|asked| {
            (is_buyer || asked.takes_part()) && plant.is_none_or(|plant| *plant == asked.plant)
        });
        let is_choosing = is_buyer == self.is_own_turn();
        let has_expired = self.has_expired();

        (!self.plants.is_empty() && (is_buyer || !has_expired)).then(|| v1::EnquiryTodo {
            has_expired,
            enquiry_id: enquiry.id.clone(),
            group_id: self.group_id(),
            is_waiting: !self.is_own_turn(),
            due_s: if is_choosing { self.choose_by() } else { enquiry.answer_by },
            part: enquiry.order.part_name().0.to_owned(),
            material: enquiry.order.material.clone(),
            quantity: narrow(enquiry.order.quantity),
            answers: self.answers() as u32,
            buyer_name: if is_buyer {
                String::new()
            } else {
                self.state.company_name(&Account::Buyer(enquiry.buyer.clone()))
            },
            title: {
                let order = self.order(&enquiry.order);
                let files =
                    order.details.into_iter().flat_map(|details| details.drawings).map(|file| file.name);
                [order.reference].into_iter().chain(files).find(|name| !name.is_empty()).unwrap_or_default()
            },
        })
    }
}

/// What an order wants supplied and a plant has no price for; None if it lacks nothing.
pub(super) fn unlisted(state: &State, order: &Order, plant: &PlantId) -> Option<v1::Supplies> {
    Some(state.unlisted_supplies(order, plant)).filter(|it| it.any()).wire()
}

/// The enquiries on the caller's to-do list: its own turn first, then by time.
pub(super) fn todos(state: &State, caller: &Caller, plant: Option<&PlantId>) -> Vec<v1::EnquiryTodo> {
    let mut open = View::all(state, caller);
    open.retain(|view| view.enquiry.is_open(state.now()));

    // A row that went to further plants needs nothing while one of its enquiries is live.
    let live: BTreeSet<_> = open.iter().filter(|view| view.is_live()).filter_map(View::question).collect();
    open.retain(|view| view.is_live() || view.question().is_none_or(|question| !live.contains(&question)));

    let mut lines: Vec<_> = open.into_iter().filter_map(|view| view.todo(plant)).collect();
    lines.sort_by_key(|line| (line.is_waiting, line.due_s));
    lines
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
