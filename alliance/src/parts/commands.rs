//! Commands for libraries and enquiries.

use crate::base::id::PlantId;
use crate::orders::order::Order;
use std::sync::Arc;

/// A command of format 17.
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
}
