//! Private steps of the state machine, for the tests in `tests/it`. Not a stable interface.
//!
//! A unit test that applied an entry would compile the whole crate a second time.

#![expect(missing_docs, reason = "each item forwards to a documented private one")]

#[cfg(feature = "planted")]
pub use crate::base::injected::gates::{Gate, invert_gate, take_asked_gates};
#[cfg(feature = "planted")]
pub use crate::fulfilment::faults::{Fault, inject};

use crate::base::encoding::{self, Encode};
use crate::base::format::Format;
use crate::base::id::{BookingId, MachineId, MemberId, PrincipalId};
use crate::base::refusal::Refusal;
use crate::command::Changes;
use crate::fulfilment::Traveller;
use crate::ledger::Body;
use crate::orders::booking::{Booking, Status};
use crate::own::Plan;
use crate::replication::idempotency;
use crate::state::State;

pub const UNTOLD: Format = Format::UNTOLD;
pub const SMALL_BYTES: usize = idempotency::SMALL_BYTES;

pub fn bytes_of(value: &impl Encode) -> usize {
    encoding::bytes_of(value)
}

pub fn enter(state: &mut State, revision: u64, at: i64) {
    state.enter(revision, at);
}

pub fn pass_time(state: &mut State, revision: u64, at: i64) -> Changes {
    state.enter(revision, at);
    state.keep();
    std::mem::take(&mut state.changes)
}

pub fn status_before_entry(state: &State, id: &BookingId) -> Option<Status> {
    state.bookings().was(id).map(|booking| booking.status)
}

pub fn release(state: &mut State, id: &BookingId, status: Status) {
    state.release(id, status);
}

pub fn settle_all(state: &mut State) {
    let billed: Vec<BookingId> = state.ledger.bills().iter().map(|(id, _)| *id).collect();
    billed.iter().for_each(|id| state.settle_now(*id));
    state.touch_travellers(&billed);
    state.reconcile_travellers();
}

pub fn log(state: &mut State, body: Body) {
    state.log(body);
}

pub fn forget_answers(state: &mut State, most: usize) {
    state.forget_answers(most);
}

pub fn forget_bookings(state: &mut State, most: usize) {
    state.forget_bookings(most);
}

pub fn count_as_open(state: &mut State, ids: impl IntoIterator<Item = BookingId>) {
    ids.into_iter().for_each(|id| state.count_as_open(id));
    state.keep();
}

pub fn retimed_in_full(state: &State, member: &MemberId) -> Option<Plan> {
    state.retimed_in_full(member)
}

pub fn check_room(state: &State) -> Result<(), Refusal> {
    state.check_room()
}

pub fn working_after(state: &State, from: i64, seconds: u32) -> i64 {
    state.working_after(None, from, seconds)
}

pub fn working_before(state: &State, from: i64, seconds: u32) -> i64 {
    state.working_before(None, from, seconds)
}

pub fn buyer_working_after(state: &State, buyer: &PrincipalId, from: i64, seconds: u32) -> i64 {
    state.buyer_working_after(buyer, from, seconds)
}

pub fn in_work(lot: &Booking) -> impl Iterator<Item = (&MachineId, u32)> {
    lot.in_work()
}

pub fn pieces_delivered(lot: &Booking) -> i64 {
    lot.pieces_delivered()
}

pub fn inspectable(state: &State, traveller: &Traveller, lot: &Booking) -> u32 {
    state.inspectable(traveller, lot)
}

pub fn pay_limit_fen(state: &State, lot: BookingId, operation: u32, member: &MemberId) -> Option<i64> {
    state.pay_limit_fen(lot, operation, member)
}
