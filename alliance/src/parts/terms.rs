//! What format 20 adds to an enquiry: lead times, open steps and messages, and each part's last price.

use super::library::{Key, key};
use crate::base::declare::tables;
use crate::base::id::{BookingId, PlantId, PrincipalId};
use crate::orders::agreement::OfferTerms;
use crate::orders::order::Order;
use std::sync::Arc;

/// What a plant states beside its route and price.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnswerTerms {
    /// The plant.
    pub plant: PlantId,
    /// Calendar days from the booking, or from the arrival of the pieces.
    pub lead_days: u32,
    /// The operations that it leaves to other plants, in ascending order.
    pub open_steps: Vec<u32>,
    /// The operations whose times were derived from its price.
    pub derived_steps: Vec<u32>,
    /// The quantity that it was asked about. A repeat keeps that of the first enquiry.
    pub quantity: i64,
    /// It was copied from the part's last price.
    pub is_repeat: bool,
    /// Once it is booked: when the lead time of each operation of the route ends.
    pub ends_at: Vec<i64>,
}

/// The terms of an enquiry's answers that have a lead time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnquiryTerms {
    /// The enquiry.
    pub enquiry: String,
    /// One for each such plant.
    pub answers: Vec<AnswerTerms>,
}

/// A question or a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnquiryMessage {
    /// The plant that wrote it, or that it is for.
    pub plant: PlantId,
    /// The buyer wrote it.
    pub is_from_buyer: bool,
    /// It replies to nothing, and the other side has not responded yet.
    pub awaits_reply: bool,
    /// The text.
    pub text: String,
    /// When it was sent.
    pub sent_at: i64,
}

/// An enquiry's messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conversation {
    /// The enquiry.
    pub enquiry: String,
    /// With all plants, oldest first.
    pub messages: Vec<EnquiryMessage>,
}

/// The command that sends a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewMessage {
    /// The enquiry.
    pub enquiry: String,
    /// The plant that writes, or is written to.
    pub plant: PlantId,
    /// The text.
    pub text: String,
}

/// One plant's share of a last price.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeptAnswer {
    /// Its answer.
    pub order: Arc<Order>,
    /// Its price for a good piece.
    pub fen_per_piece: i64,
    /// The plant, and what holds with that price.
    pub offer: OfferTerms,
    /// None if it stated no lead time.
    pub terms: Option<AnswerTerms>,
    /// Its remark.
    pub text: String,
}

/// The answers with which a library's part was last booked at a fixed price.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastPrice {
    /// The buyer.
    pub buyer: PrincipalId,
    /// What it asked about.
    pub asked: Arc<Order>,
    /// In the order of the route.
    pub answers: Vec<KeptAnswer>,
    /// The booking.
    pub booking: BookingId,
    /// When it was made.
    pub booked_at: i64,
    /// What a piece cost without freight and one-off costs.
    pub unit_price_fen: i64,
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct AnswerImage;
    pub(crate) struct Tables {
        /// The enquiries that have an answer with a lead time.
        terms: Table<String, Arc<EnquiryTerms>> = key(|row| row.enquiry.clone()),
        /// The enquiries that have messages.
        conversations: Table<String, Arc<Conversation>> = key(|row| row.enquiry.clone()),
        /// At most one for each part in a library.
        last_prices: Table<Key, Arc<LastPrice>> = key(|row| key(&row.buyer, row.asked.part_name())),
    }
}
