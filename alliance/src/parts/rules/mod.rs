//! The rules for libraries and enquiries.

mod answers;
mod enquiries;
mod library;

use crate::base::format::Format;
use crate::base::id::{BookingId, PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::{Caller, Reply};
use crate::orders::details::Drawing;
use crate::orders::order::{Operation, Order};
use crate::parts::*;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    pub(crate) fn change_parts(&mut self, caller: &Caller, command: PartCommand) -> Result<Reply, Refusal> {
        self.require_format(Format::V17, "the part library or an enquiry")?;
        match command {
            PartCommand::Save(order) => self.save_part(&caller.id, &order)?,
            PartCommand::Remove(name) => self.remove_part(&caller.id, &name)?,
            PartCommand::Ask(new) => self.open_enquiry(&caller.id, new)?,
            PartCommand::Answer(answer) => self.answer_enquiry(caller, answer)?,
            PartCommand::Close(id) => self.withdraw_enquiry(&caller.id, &id)?,
        }
        Ok(Reply::Stored)
    }

    /// Brings enquiries and libraries up to date after an entry. Bookings above `known` are new.
    pub(crate) fn follow_parts(&mut self, known: u64) -> Result<(), Refusal> {
        if self.bookings_given > known {
            self.book_answer(BookingId::numbered(self.bookings_given))?;
        }
        self.follow_library();
        Ok(())
    }

    /// The files of all libraries and enquiries, each with its owner.
    pub fn part_files(&self) -> impl Iterator<Item = (&PrincipalId, &Drawing)> {
        let saved = self.parts.library.values().map(|part| (&part.buyer, &part.order));
        let asked = self.parts.enquiries.values().map(|enquiry| (&enquiry.buyer, &enquiry.order));
        saved.chain(asked).flat_map(|(buyer, order)| drawings(order).iter().map(move |file| (buyer, file)))
    }
}

fn drawings(order: &Order) -> &[Drawing] {
    order.details.as_ref().map_or(&[][..], |details| &details.drawings[..])
}

/// An order's route without the time for first-article approval.
fn stated_route(order: &Order) -> Vec<Operation> {
    let mut route = order.route.clone();
    if let (Some(options), Some(last)) = (&order.options, route.last_mut()) {
        last.setup_s = (last.setup_s - i64::from(options.first_article_s)).max(0);
    }
    route
}
