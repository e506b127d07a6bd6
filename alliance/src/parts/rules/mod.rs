//! The rules for libraries and enquiries.

mod answers;
mod enquiries;
mod fixed_offers;
mod lead_times;
mod library;
mod messages;
mod open_steps;
mod repeats;
mod whole_answers;

pub use lead_times::{LEAD_DAYS_MAX, nearby_quantities};
pub use whole_answers::WholeAnswer;

use crate::base::features::Feature;
use crate::base::id::{BookingId, PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::{Caller, Reply};
use crate::orders::agreement::{divided, not_fixable};
use crate::orders::details::Drawing;
use crate::orders::order::{Operation, Order};
use crate::parts::commands::{NewEnquiry, PartCommand, PartName, PlantAnswer, StatedTerms};
use crate::parts::enquiry::{AskedPlant, Enquiry, EnquiryStage, PLANTS_MAX};
use crate::parts::library::{MadeLot, Part, part_key};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    pub(crate) fn change_parts(&mut self, caller: &Caller, command: PartCommand) -> Result<Reply, Refusal> {
        self.require(Feature::PartLibrary, "the part library or an enquiry")?;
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
    pub(crate) fn reconcile_parts(&mut self, known: u64) -> Result<(), Refusal> {
        let new = (self.bookings_given > known).then(|| BookingId::numbered(self.bookings_given));
        if let Some(id) = new {
            self.book_answer(id)?;
        }

        self.fit_lead_times_to_plans();
        self.update_library();
        if let Some(id) = new {
            self.record_last_price(id);
        }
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

fn is_timed(operation: &Operation) -> bool {
    operation.piece_ms() > 0 || operation.run_s_per_lot > 0
}

/// The one-off cost of the answer that an order books.
fn one_off_fen(order: &Order) -> i64 {
    order.booked_answer().map_or(0, |answer| answer.one_off_fen)
}

/// An order's route without the time for first-article approval.
fn stated_route(order: &Order) -> Vec<Operation> {
    let mut route = order.route.clone();
    if let (Some(options), Some(last)) = (&order.options, route.last_mut()) {
        last.setup_s = (last.setup_s - i64::from(options.first_article_s)).max(0);
    }
    route
}
