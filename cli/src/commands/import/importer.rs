//! The calls of an order import: planning and booking new lines as one list, and amending changed ones.

use super::outcome::{State, obstructed};
use crate::client::{Client, ClientError, ErrorKind, LIST_ORDERS_MAX};
use crate::display;
use crate::failure::Failure;
use crate::output::Output;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{
    AmendBookingRequest, BookOrderListRequest, CancelOrderListRequest, GetBookingRequest, ListedOrder,
    Objective, OrderList, OrderListRow, PlanOrderListRequest, Terms,
};
use millpool_tables::orders::TableOrder;
use millpool_tables::values::Clock;
use prost::Message as _;
use std::cell::RefCell;
use tonic::Code;

/// The orders of one list take at most this many bytes, which leaves room for their ids within the limit of 3 MiB.
const LIST_BYTES_MAX: usize = 5 << 19;
/// How often a list is planned if changes of leader lose its preview.
const ATTEMPTS_MAX: usize = 5;

pub(super) struct Importer<'a> {
    pub(crate) client: &'a Client,
    pub(crate) clock: &'a Clock,
    pub(crate) objective: Objective,
    pub(crate) name: String,
    pub(crate) orders: &'a [TableOrder],
    /// The id of the latest list, and the indices of its orders.
    pub(crate) list: RefCell<Option<(String, Vec<usize>)>>,
}

impl Importer<'_> {
    /// The new orders as lists within the limits, the earliest due dates first.
    pub(crate) fn batches(&self, states: &[State]) -> Vec<Vec<usize>> {
        let mut new: Vec<usize> = (0..states.len()).filter(|at| states[*at].request_id().is_some()).collect();
        new.sort_by_key(|at| (self.orders[*at].order.due_s, &self.orders[*at].order.reference));
        let (mut batches, mut batch, mut bytes) = (Vec::new(), Vec::new(), 0);
        for at in new {
            let size = self.orders[at].order.encoded_len();
            if batch.len() == LIST_ORDERS_MAX || bytes + size > LIST_BYTES_MAX {
                batches.push(std::mem::take(&mut batch));
                bytes = 0;
            }
            batch.push(at);
            bytes += size;
        }
        batches.extend((!batch.is_empty()).then_some(batch));
        batches.iter_mut().for_each(|batch| batch.sort_unstable());
        batches
    }

    /// Plans a batch unless the latest list is its plan, and books it if `book` is set.
    pub(crate) async fn submit(
        &self,
        batch: &[usize],
        book: bool,
        states: &mut [State],
        output: &mut Output<'_>,
    ) -> Result<(), Failure> {
        let mut attempts = 1;
        loop {
            match self.as_list(batch, book, states, output).await {
                Err(error) if error.reason() == "UNKNOWN_ID" && attempts < ATTEMPTS_MAX => self.list.take(),
                result => return Ok(result?),
            };
            attempts += 1;
        }
    }

    async fn as_list(
        &self,
        batch: &[usize],
        book: bool,
        states: &mut [State],
        output: &mut Output<'_>,
    ) -> Result<(), ClientError> {
        let (listed, orders): (Vec<usize>, Vec<_>) = batch
            .iter()
            .filter_map(|at| {
                Some((
                    *at,
                    ListedOrder {
                        request_id: states[*at].request_id()?.to_owned(),
                        order: Some(self.orders[*at].order.clone()),
                    },
                ))
            })
            .unzip();
        let Some(first) = listed.first() else { return Ok(()) };
        let planned = self.list.borrow().clone().filter(|(_, planned)| planned.contains(first));
        let (list_id, listed) = match planned {
            Some(planned) => planned,
            None => {
                let list_id = self.client.fresh_request_id();
                let request = PlanOrderListRequest {
                    list_id: list_id.clone(),
                    name: self.name.clone(),
                    orders,
                    objective: self.objective.into(),
                    unique_reference: false,
                };
                self.client.plan_order_list(request).await?;
                self.list.replace(Some((list_id.clone(), listed.clone())));
                self.client.await_order_list(&list_id, progress("Planning", output)).await?;
                (list_id, listed)
            }
        };
        if book {
            self.client.book_order_list(BookOrderListRequest { list_id: list_id.clone() }).await?;
            self.client.await_order_list(&list_id, progress("Booking", output)).await?;
        }
        for (at, row) in listed.into_iter().zip(self.client.order_list_rows(&list_id).await?) {
            if let Some(request_id) = states[at].request_id() {
                states[at] = self.state(&self.orders[at], row, (!book).then(|| request_id.to_owned()));
            }
        }
        Ok(())
    }

    /// `request_id` is None once the row should have been booked.
    fn state(&self, order: &TableOrder, row: OrderListRow, request_id: Option<String>) -> State {
        match (row.booking, row.refusal, row.option.zip(request_id)) {
            (Some(booking), ..) if row.already_booked => State::Existing(booking),
            (Some(booking), ..) => State::Booked(booking, row.notes),
            (_, Some(refusal), _) => match refusal.obstacles.first() {
                Some(obstacle) => State::Refused(obstructed(order, obstacle)),
                None => self.refusal(
                    order,
                    &refusal.field,
                    &refusal.reason,
                    &refusal.message,
                    refusal.typed_message.and_then(|typed| typed.to_message()),
                ),
            },
            (.., Some((option, request_id))) => State::Quoted { option, notes: row.notes, request_id },
            _ => State::Refused(
                order
                    .problem("", msg!("table-cli-cancelled", "the list was cancelled; run the import again")),
            ),
        }
    }

    /// Stops the latest list. Returns whether nothing more will be booked.
    pub(crate) async fn cancel(&self) -> bool {
        let Some((list_id, _)) = self.list.take() else { return true };
        self.client.cancel_order_list(CancelOrderListRequest { list_id: list_id.clone() }).await.is_ok()
            && self.client.await_order_list(&list_id, |_| {}).await.is_ok()
    }

    /// Previews or applies the amendment of a changed order.
    pub(crate) async fn amend(
        &self,
        order: &TableOrder,
        request: AmendBookingRequest,
    ) -> Result<State, Failure> {
        let terms = Some(Terms { objective: self.objective.into(), ..Terms::default() });
        let (applied, fee_max_fen) = (!request.preview, request.fee_max_fen);
        match self.client.amend_booking(AmendBookingRequest { terms, ..request }).await {
            Ok(answer) if answer.fee_fen > fee_max_fen => {
                let message = msg!(
                    "table-cli-fee",
                    "the change has a fee of {fee} CNY; accept it with --fee-at-most",
                    fee = display::amount(answer.fee_fen)
                );
                Ok(State::Refused(order.problem("reference", message)))
            }
            Ok(answer) => Ok(State::Amended {
                booking: answer.booking.unwrap_or_default(),
                notes: answer.notes,
                applied,
            }),
            Err(error) => self.refused(order, error),
        }
    }

    /// Reads the amended bookings again, because one amendment can lower another's share of a delivery.
    pub(crate) async fn refresh_amended(&self, states: &mut [State]) -> Result<(), Failure> {
        for state in states {
            if let State::Amended { booking, .. } = state {
                let request = GetBookingRequest { booking_id: booking.id.clone(), consistency: None };
                *booking = self.client.get_booking(request).await?.booking.unwrap_or_default();
            }
        }
        Ok(())
    }

    /// A refusal of the order as its state. Any other error ends the import.
    fn refused(&self, order: &TableOrder, error: ClientError) -> Result<State, Failure> {
        if error.kind != ErrorKind::Refused
            || matches!(error.details.code, Code::PermissionDenied | Code::Unauthenticated)
        {
            return Err(error.into());
        }
        Ok(self.refusal(
            order,
            error.metadata("field").unwrap_or_default(),
            error.reason(),
            &error.details.message,
            error.typed_message(),
        ))
    }

    fn refusal(
        &self,
        order: &TableOrder,
        field: &str,
        reason: &str,
        text: &str,
        typed: Option<Message>,
    ) -> State {
        let text = format!("{} ({reason})", display::legible(text, field, self.clock));
        State::Refused(
            order.problem(field, typed.map_or_else(|| Message::verbatim(&text), |typed| typed.worded(&text))),
        )
    }
}

/// Reports each further tenth of a list's progress.
fn progress(activity: &str, output: &mut Output) -> impl FnMut(&OrderList) {
    let mut shown = 0;
    move |list| {
        if !output.json && (shown + 10..100).contains(&list.progress_percent) {
            shown = list.progress_percent;
            // Progress that cannot be shown does not stop the import.
            let _unwritten = output.notice(format!("{activity} {} orders: {shown} %", list.orders));
        }
    }
}
