//! Commands for libraries and enquiries.

use crate::base::id::PlantId;
use crate::orders::order::Order;
use crate::supplies::PriceList;
use std::sync::Arc;

/// A change to a part library or an enquiry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartCommand {
    /// Saves an order's part in the caller's library.
    Save(Arc<Order>),
    /// Removes a part from it.
    Remove(PartName),
    /// Opens an enquiry.
    Ask(NewEnquiry),
    /// Answers or declines one.
    Answer(PlantAnswer),
    /// Closes the enquiry with this id.
    Close(String),
}

/// Names one of the caller's parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartName {
    /// Its number.
    pub number: String,
    /// Its revision.
    pub revision: String,
}

/// A buyer's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewEnquiry {
    /// An unused id.
    pub id: String,
    /// The order, whose route may be empty or lack times.
    pub order: Arc<Order>,
    /// The plants to ask.
    pub plants: Vec<PlantId>,
}

/// A plant's response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlantAnswer {
    /// The enquiry.
    pub enquiry: String,
    /// The plant.
    pub plant: PlantId,
    /// An order of which only the route, the outside step before it and, since format 19, the blank are read.
    /// None declines.
    pub work: Option<Arc<Order>>,
    /// A cost such as a fixture.
    pub one_off_fen: i64,
    /// A remark or a reason.
    pub text: String,
    /// Its price and lead time. Without them, the plant is paid by use.
    pub terms: Option<Arc<StatedTerms>>,
}

/// The price and the lead time that a plant states in an answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StatedTerms {
    /// For each good piece. With a lead time it can be 0, which is pay by use.
    pub fen_per_piece: i64,
    /// Its own rates of supplies.
    pub rates: PriceList,
    /// How many days it holds; 0 for as long as its enquiry.
    pub valid_days: u32,
    /// The lead time; 0 for none.
    pub lead_days: u32,
    /// The operations that it leaves to other plants.
    pub open_steps: Vec<u32>,
    /// The operations whose times were derived from its price.
    pub derived_steps: Vec<u32>,
}

impl StatedTerms {
    /// Whether they state only a lead time.
    pub(super) fn is_by_use(&self) -> bool {
        self.fen_per_piece == 0 && self.lead_days > 0
    }
}
