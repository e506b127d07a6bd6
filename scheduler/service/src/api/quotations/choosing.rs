//! The lines of a quotation as the buyer wants them now.

use super::purchase::Purchase;
use super::row_enquiries::{self, Work};
use super::stored::Saved;
use super::{DAY_S, booked, line_key};
use crate::api::Core;
use crate::api::status::refused;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::refusal::within;
use millpool_alliance::window::LATEST;
use millpool_alliance::{Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use tonic::Status;

/// A chosen line.
pub(super) struct Wanted {
    pub(super) index: usize,
    pub(super) key: Request,
    /// With the chosen quantity and dates.
    pub(super) order: v1::Order,
    pub(super) objective: i32,
    pub(super) quoted: v1::QuantityPrice,
    pub(super) due_postponed: bool,
    pub(super) booking: Option<v1::LineBooking>,
    /// Its row was removed or changed after the quotation.
    pub(super) outdated: Option<Refusal>,
}

/// A quotation with all its bookings.
pub(super) struct Opened {
    pub(super) basket: v1::PricedBasket,
    pub(super) purchase: Option<Purchase>,
    number: String,
    created_at: i64,
    now: i64,
    state: State,
}

impl Opened {
    pub(super) fn load(core: &Core, buyer: &Caller, number: &str) -> Result<Opened, Status> {
        let state = core.applied();
        let quotation = booked::shown(&state, Saved::load(&state, buyer, number)?);

        Ok(Opened {
            basket: quotation.basket.unwrap_or_default(),
            purchase: Purchase::load(&state, buyer, &quotation.purchase_id).ok(),
            number: quotation.number,
            created_at: quotation.created_at_s,
            now: core.clock.now_s(),
            state,
        })
    }

    /// `path` gives the field of the choice at a position.
    pub(super) fn choose(
        &self,
        choices: &[v1::LineChoice],
        path: fn(usize) -> String,
    ) -> Result<Vec<Wanted>, Status> {
        let mut wanted = Vec::new();
        for (position, choice) in choices.iter().enumerate() {
            wanted.push(
                self.wanted(choice, &choices[..position], &path(position))
                    .map_err(|refusal| refused(&refusal))?,
            );
        }
        Ok(wanted)
    }

    fn wanted(
        &self,
        choice: &v1::LineChoice,
        earlier: &[v1::LineChoice],
        field: &str,
    ) -> Result<Wanted, Refusal> {
        let index = choice.index as usize;
        let Some(line) =
            self.basket.lines.get(index).filter(|_| earlier.iter().all(|other| other.index != choice.index))
        else {
            let accepted = msg!(
                "accepted-quotation-line",
                "the index of one of its {count} lines, each once",
                count = self.basket.lines.len()
            );
            return Err(Refusal::of_field(Reason::InvalidField, &format!("{field}.index"), index, accepted));
        };

        let is_wanted = |price: &&v1::QuantityPrice| {
            if choice.quantity == 0 { price.chosen } else { price.quantity == choice.quantity }
        };
        let Some(quoted) = line.prices.iter().find(is_wanted).cloned() else {
            let accepted = msg!("accepted-quotation-quantity", "one of the line's quoted quantities");
            return Err(Refusal::of_field(
                Reason::InvalidField,
                &format!("{field}.quantity"),
                choice.quantity,
                accepted,
            ));
        };
        within(format!("{field}.due_s"), choice.due_s, 0, LATEST)?;

        let mut order = quoted.order.as_ref().or(line.order.as_ref()).cloned().unwrap_or_default();
        order.quantity = quoted.quantity;
        let mut wanted = Wanted {
            index,
            key: line_key::new(&self.number, choice.index + 1),
            due_postponed: false,
            order,
            objective: self.basket.objective,
            quoted,
            booking: line.booking.clone(),
            outdated: None,
        };

        if let Some(purchase) = &self.purchase {
            self.apply_purchase_row(purchase, line, &mut wanted);
        }
        wanted.due_postponed = self.set_dates(&mut wanted.order, choice.due_s);
        Ok(wanted)
    }

    /// Applies a new due date, or postpones one that has passed. Returns whether it was postponed.
    fn set_dates(&self, order: &mut v1::Order, due_s: i64) -> bool {
        let is_postponed = due_s == 0 && (self.created_at..self.now).contains(&order.due_s);
        let delay_s = match due_s {
            0 if is_postponed => (self.now - self.created_at + DAY_S - 1) / DAY_S * DAY_S,
            0 => 0,
            _ => due_s - order.due_s,
        };

        order.due_s += delay_s;
        if order.deadline_s > self.now && order.deadline_s >= due_s {
            order.due_s = order.due_s.min(order.deadline_s);
        } else if order.deadline_s != 0 {
            order.deadline_s += delay_s;
        }
        is_postponed
    }

    /// A purchase's line is booked under its row's key, with the row's present names, dates, address and limits.
    fn apply_purchase_row(&self, purchase: &Purchase, line: &v1::PricedLine, wanted: &mut Wanted) {
        wanted.key = line_key::new(&purchase.content.id, line.row_id);
        wanted.objective = line.objective;

        if let Some(order) = purchase.row(line.row_id).and_then(|row| self.present_order(row, &wanted.order))
        {
            wanted.order = order;
        } else {
            let message = msg!(
                "quotation-row-changed",
                "this part was changed or removed after the quotation; make a new quotation"
            );
            wanted.outdated = Some(Refusal::new(Reason::RevisionMismatch, message));
        }
    }

    /// None if the row no longer asks for the quoted work or quantity.
    fn present_order(&self, row: &v1::PurchaseRow, quoted: &v1::Order) -> Option<v1::Order> {
        let own = row.order.clone().filter(|_| row_enquiries::quantities(row).contains(&quoted.quantity))?;
        let Some(answer) = quoted.options.as_ref().and_then(|options| options.answer.as_ref()) else {
            let is_same = Work::of(&own) == Work::of(quoted) && own.route == quoted.route;
            return is_same.then_some(v1::Order { quantity: quoted.quantity, ..own });
        };

        let is_same = self
            .state
            .enquiry(&answer.enquiry_id)
            .is_none_or(|it| row_enquiries::counts_for(&self.state, it, row));
        is_same.then(|| row_enquiries::with_answer(own, quoted.clone()))
    }
}
