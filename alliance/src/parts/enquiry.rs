//! An enquiry and its answers.

use crate::base::id::{BookingId, MemberId, PlantId, PrincipalId};
use crate::orders::options::BookedAnswer;
use crate::orders::order::Order;
use crate::shopfloor::totals::DAY_S;
use std::sync::Arc;

/// Most plants that one enquiry asks.
pub const PLANTS_MAX: usize = 3;
/// How long answers can be booked after the time to answer has ended, seconds.
const VALID_S: i64 = 14 * DAY_S;

/// How a plant has responded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EnquiryStage {
    /// It is the plant's turn.
    Asked,
    /// It has stated a route and times.
    Answered,
    /// It has declined, or withdrawn its answer.
    Declined,
    /// Its time to answer ended, the enquiry was closed first, or it can no longer get the order.
    Unanswered,
    /// The buyer has booked its answer.
    Booked,
}

/// A plant in an enquiry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AskedPlant {
    /// The plant.
    pub plant: PlantId,
    /// Its company.
    pub member: MemberId,
    /// Its response.
    pub stage: EnquiryStage,
    /// Its answer, as the order that books it.
    pub order: Option<Arc<Order>>,
    /// Its remark or reason.
    pub text: String,
}

/// A request for a route and times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enquiry {
    /// Its id.
    pub id: String,
    /// Who asks.
    pub buyer: PrincipalId,
    /// The order. Its route is a suggestion.
    pub order: Arc<Order>,
    /// Who is asked.
    pub plants: Vec<AskedPlant>,
    /// When it was opened.
    pub asked_at: i64,
    /// When the time to answer ends.
    pub answer_by: i64,
    /// It was booked or closed, or has expired.
    pub is_closed: bool,
    /// The booking of one of its answers.
    pub booking: Option<BookingId>,
    /// When the time to answer ends, it or its last answer expires, or it is purged.
    pub next_timeout: i64,
}

impl AskedPlant {
    /// A plant that has yet to respond.
    pub(super) fn new(plant: PlantId, member: MemberId) -> AskedPlant {
        AskedPlant { plant, member, stage: EnquiryStage::Asked, order: None, text: String::new() }
    }

    /// Whether the plant can still get the order, provided that the enquiry is open.
    pub fn takes_part(&self) -> bool {
        matches!(self.stage, EnquiryStage::Asked | EnquiryStage::Answered)
    }
}

impl Enquiry {
    /// When its answers expire.
    pub fn valid_until(&self) -> i64 {
        self.answer_by + VALID_S
    }

    /// Whether an answer can be booked at `now`.
    pub fn is_open(&self, now: i64) -> bool {
        !self.is_closed && now < self.valid_until()
    }

    /// Whether a plant can answer or change its answer at `now`, and so may read the drawings.
    pub fn may_answer(&self, asked: &AskedPlant, now: i64) -> bool {
        !self.is_closed && now < self.answer_by && asked.takes_part()
    }
}

impl Order {
    /// The plant's answer that it books.
    pub fn booked_answer(&self) -> Option<&BookedAnswer> {
        self.options.as_ref()?.answer.as_ref()
    }
}
