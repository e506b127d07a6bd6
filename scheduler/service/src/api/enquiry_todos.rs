//! Enquiries on to-do lists.

use super::enquiry_view::{View, awaited_classes};
use crate::wire::narrow;
use millpool_alliance::ledger::Account;
use millpool_alliance::parts::{AskedPlant, EnquiryStage};
use millpool_alliance::{Caller, PlantId, PrincipalId, State};
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Most parts without a price that an operator is shown.
const UNANSWERED_MAX: usize = 50;

/// A quantity of a purchase's row. It can have several enquiries.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RowQuantity<'a> {
    buyer: &'a PrincipalId,
    line: &'a str,
    quantity: i64,
}

impl<'a> View<'a> {
    /// When the last answer expires.
    fn choose_by(&self) -> i64 {
        let ends = self.plants.iter().map(|asked| self.valid_until(asked));
        ends.filter(|until| *until > self.state.now()).max().unwrap_or(self.enquiry.valid_until())
    }

    /// Whether an answer can be booked, or may still come.
    fn is_live(&self) -> bool {
        let awaits_buyers_reply = |asked: &&AskedPlant| self.state.awaits_buyers_reply(self.enquiry, asked);
        self.answers() > 0 || self.awaits_plant() || self.plants.iter().any(awaits_buyers_reply)
    }

    fn has_expired(&self) -> bool {
        let has_run_out = |asked: &&AskedPlant| {
            asked.stage == EnquiryStage::Answered && self.valid_until(asked) <= self.state.now()
        };
        !self.is_live() && self.plants.iter().any(has_run_out)
    }

    fn is_unanswered(&self) -> bool {
        self.is_buyer && !self.is_live() && !self.has_expired()
    }

    fn row_quantity(&self) -> Option<RowQuantity<'a>> {
        let order = &self.enquiry.order;
        let line = order.details.as_ref()?.line.as_str();
        let row = RowQuantity { buyer: &self.enquiry.buyer, line, quantity: order.quantity };

        (millpool_proto::own_line(line) != line).then_some(row)
    }

    fn buyer_name(&self) -> String {
        self.state.company_name(&Account::Buyer(self.enquiry.buyer.clone()))
    }

    /// The order's reference, or else the name of its first drawing.
    fn title(&self) -> String {
        let order = self.order(&self.enquiry.order);
        let files = order.details.into_iter().flat_map(|details| details.drawings).map(|file| file.name);

        [order.reference].into_iter().chain(files).find(|name| !name.is_empty()).unwrap_or_default()
    }

    fn todo(mut self, plant: Option<&PlantId>) -> Option<v1::EnquiryTodo> {
        let (enquiry, is_buyer) = (self.enquiry, self.is_buyer);
        self.plants.retain(|asked| {
            (is_buyer || asked.takes_part()) && plant.is_none_or(|plant| *plant == asked.plant)
        });

        let has_question = self.has_question();
        let has_expired = self.has_expired();
        let awaits_reply = self.answers() == 0 && self.is_live();
        let is_choosing =
            is_buyer == self.is_own_turn() && !awaits_reply || self.answers() > 0 && has_question;

        (!self.plants.is_empty() && (is_buyer || !has_expired)).then(|| v1::EnquiryTodo {
            has_expired,
            has_question,
            is_unanswered: self.is_unanswered(),
            enquiry_id: enquiry.id.clone(),
            group_id: self.group_id(),
            is_waiting: !self.is_own_turn(),
            due_s: if is_choosing { self.choose_by() } else { enquiry.answer_by },
            part: enquiry.order.part_name().0.to_owned(),
            material: enquiry.order.material.clone(),
            quantity: narrow(enquiry.order.quantity),
            answers: self.answers() as u32,
            buyer_name: if is_buyer { String::new() } else { self.buyer_name() },
            title: self.title(),
        })
    }

    fn for_operator(&self) -> v1::UnansweredEnquiry {
        let enquiry = self.enquiry;
        let silent = self.plants.iter().filter(|asked| asked.stage == EnquiryStage::Unanswered);
        let awaited = self.plants.iter().flat_map(|asked| awaited_classes(self.state, enquiry, asked));

        v1::UnansweredEnquiry {
            enquiry_id: enquiry.id.clone(),
            buyer_name: self.buyer_name(),
            material: enquiry.order.material.clone(),
            quantity: narrow(enquiry.order.quantity),
            asked_at_s: enquiry.asked_at,
            silent_plant_names: silent.map(|asked| self.state.plant_name(&asked.plant)).collect(),
            awaited_class_ids: Vec::from_iter(BTreeSet::from_iter(awaited)),
        }
    }
}

/// A row that went to further plants needs nothing while one of its enquiries is live.
fn drop_replaced(views: &mut Vec<View<'_>>) {
    let live: BTreeSet<_> =
        views.iter().filter(|view| view.is_live()).filter_map(View::row_quantity).collect();
    views.retain(|view| view.is_live() || view.row_quantity().is_none_or(|row| !live.contains(&row)));
}

/// The enquiries on the caller's to-do list: its own turn first, then by time.
pub(super) fn todos(state: &State, caller: &Caller, plant: Option<&PlantId>) -> Vec<v1::EnquiryTodo> {
    let mut open = View::all(state, caller);
    open.retain(|view| view.enquiry.is_open(state.now()));
    open.retain(|view| !view.plants.iter().all(|asked| state.is_drafted_repeat(view.enquiry, asked)));
    drop_replaced(&mut open);

    let mut lines: Vec<_> = open.into_iter().filter_map(|view| view.todo(plant)).collect();
    lines.sort_by_key(|line| (line.is_waiting, line.due_s));
    lines
}

/// All buyers' parts that got no price, newest first.
pub(super) fn unanswered(state: &State) -> Vec<v1::UnansweredEnquiry> {
    let mut open: Vec<_> = state.open_enquiries().map(|enquiry| View::of_buyer(state, enquiry)).collect();
    drop_replaced(&mut open);

    open.retain(View::is_unanswered);
    open.sort_by_key(|view| Reverse(view.enquiry.asked_at));
    open.iter().take(UNANSWERED_MAX).map(View::for_operator).collect()
}
