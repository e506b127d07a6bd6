//! The rules for libraries and enquiries.

mod answers;
mod enquiries;
mod fixed_offers;
mod library;

use crate::base::features::Feature;
use crate::base::id::{BookingId, PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::command::Command;
use crate::command::{Caller, Reply};
use crate::fulfilment::{Act, Action, Fulfil};
use crate::orders::agreement::{Priced, divided, not_fixable};
use crate::orders::details::Drawing;
use crate::orders::order::{Operation, Order};
use crate::parts::*;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl Priced {
    /// Its step, if it is one.
    pub fn counter(&self) -> Option<&Act> {
        let Command::Fulfil(command) = &self.command else { return None };
        if let Fulfil::Act(act, _) = &**command { Some(act) } else { None }
    }

    /// Its answer, if it is one.
    pub fn answer(&self) -> Option<&PlantAnswer> {
        let Command::Parts(command) = &self.command else { return None };
        if let PartCommand::Answer(answer) = &**command { Some(answer) } else { None }
    }
}

impl State {
    pub(crate) fn change_parts(&mut self, caller: &Caller, command: PartCommand) -> Result<Reply, Refusal> {
        self.require(Feature::PartLibrary, "the part library or an enquiry")?;
        match command {
            PartCommand::Save(order) => self.save_part(&caller.id, &order)?,
            PartCommand::Remove(name) => self.remove_part(&caller.id, &name)?,
            PartCommand::Ask(new) => self.open_enquiry(&caller.id, new)?,
            PartCommand::Answer(answer) => self.answer_enquiry(caller, answer, None)?,
            PartCommand::Close(id) => self.withdraw_enquiry(&caller.id, &id)?,
        }
        Ok(Reply::Stored)
    }

    /// Applies an answer or a counter with a fixed price.
    pub(crate) fn state_price(&mut self, caller: &Caller, priced: &Priced) -> Result<Reply, Refusal> {
        self.require(Feature::FixedPrices, "fen_per_piece")?;

        match (priced.counter(), priced.answer()) {
            (Some(act), _) if act.action == Action::Counter => {
                self.act(caller, act, &Default::default(), Some(priced.fen_per_piece))?
            }
            (_, Some(answer)) if self.prices_by_lines() => {
                self.answer_enquiry(caller, answer.clone(), Some(priced))?
            }
            _ => return Err(not_fixable(priced.fen_per_piece)),
        }
        Ok(Reply::Stored)
    }

    /// Brings enquiries and libraries up to date after an entry. Bookings above `known` are new.
    pub(crate) fn reconcile_parts(&mut self, known: u64) -> Result<(), Refusal> {
        if self.bookings_given > known {
            self.book_answer(BookingId::numbered(self.bookings_given))?;
        }
        self.update_library();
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
