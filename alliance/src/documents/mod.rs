//! Small documents that the coordinator keeps for a company. The state machine does not read their content.

mod rules;
mod tables;

pub(crate) use tables::{Stored, Tables};

use crate::base::id::PrincipalId;
use crate::capacity::holidays::{HolidayImage, PutHolidays};
use crate::capacity::registry::Role;
use crate::command::Caller;
use crate::fulfilment::feed::FeedImage;
use crate::fulfilment::reminders::{MarkRead, ReminderImage, SavePlant};
use crate::fulfilment::slot::{ExtendSlot, SlotImage};
use crate::fulfilment::{FairAct, OutcomeImage, PolicyChange};
use crate::learning::bid_prices::{BidPriceImage, BidPrices};
use crate::learning::indication::IndicationImage;
use crate::learning::risks::RiskImage;
use crate::ledger::vat::{PutVatProfile, VatImage};
use crate::orders::agreement::{AgreementImage, Priced};
use crate::overtime::{LendOvertime, OvertimeImage, PlanChange};
use crate::own::{Edit, OwnImage};
use crate::parts::terms::{AnswerImage, NewMessage};
use crate::shopfloor::reports::{CountedReport, ReportImage};
use crate::supplies::{PlantPrices, SupplyImage};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// Largest document, bytes.
pub const DOCUMENT_BYTES_MAX: usize = 200 << 10;

/// What a document holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum DocumentKind {
    /// How the company's tables are read.
    ImportMapping,
    /// A part of a list of orders that is being booked.
    OrderList,
    /// A command or tables of format 18 or later, in a form that is not offered to other programs.
    Extension,
    /// A buyer's numbered quotation. Since format 18.
    Quotation,
    /// A buyer's purchase. Since format 19.
    #[doc(hidden)]
    Purchase,
}

/// Identifies a document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct DocumentKey {
    /// What it holds.
    pub kind: DocumentKind,
    /// The company.
    pub owner: Caller,
    /// Its name, 1 to 64 characters.
    pub name: String,
    /// The number of the part, below 128.
    pub part: u32,
}

impl DocumentKey {
    /// A key.
    pub fn new(kind: DocumentKind, owner: Caller, name: String, part: u32) -> Self {
        DocumentKey { kind, owner, name, part }
    }
}

/// A document.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Document {
    /// Its key.
    pub key: DocumentKey,
    /// Its content. Storing an empty one deletes the document.
    pub content: Vec<u8>,
    pub(crate) extension: Option<Extension>,
}

impl Document {
    /// A document.
    pub fn new(key: DocumentKey, content: Vec<u8>) -> Self {
        Document { key, content, extension: None }
    }

    /// The document that carries an extension.
    #[doc(hidden)]
    pub fn carrying(extension: Extension) -> Self {
        let owner = Caller { role: Role::Operator, id: PrincipalId::trusted("") };
        let key = DocumentKey::new(DocumentKind::Extension, owner, String::new(), 0);
        Document { key, content: Vec::new(), extension: Some(extension) }
    }

    /// What it carries, if it is an extension.
    #[doc(hidden)]
    pub fn extension(&self) -> Option<&Extension> {
        self.extension.as_ref()
    }
}

/// Commands and snapshot tables of format 18 and later. The released `Command` and `Image` cannot grow, but both hold documents,
/// so a document carries these. Programs that pass entries and images on therefore lose nothing.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Extension {
    /// In a command: new holidays of the alliance or a buyer.
    PutHolidays(Arc<PutHolidays>),
    /// In an image: all holidays.
    HolidayTables(HolidayImage),
    /// In a command: a member's payment details with its VAT rate.
    PutVatProfile(Arc<PutVatProfile>),
    /// In an image: members' VAT.
    VatTables(VatImage),
    /// In a command: more time for a slot.
    ExtendSlot(ExtendSlot),
    /// In an image: the other work in slots.
    SlotTables(SlotImage),
    /// In a command: a change to a member's own work.
    OwnEdit(Arc<Edit>),
    /// In an image: all own work.
    OwnTables(OwnImage),
    /// In a command: a step of the rules for fair outcomes.
    FairAct(Arc<FairAct>),
    /// In a command: a policy with the fields that the released one lacks.
    PolicyChange(Arc<PolicyChange>),
    /// In an image: the outcome records, and those fields.
    OutcomeTables(OutcomeImage),
    /// In a command: an offer of overtime.
    LendOvertime(Arc<LendOvertime>),
    /// In a command: lots, moves and overtime together. It has the name of its stored message.
    ClaimOvertime(Arc<PlanChange>),
    /// In an image: all overtime.
    OvertimeTables(OvertimeImage),
    /// In an image: what reserves have learned.
    RiskTables(RiskImage),
    /// In a command: a plant's new price list.
    PutPrices(Arc<PlantPrices>),
    /// In an image: price lists, and the supplies of lots.
    SupplyTables(SupplyImage),
    /// In a command: a plant with its site.
    SavePlant(Arc<SavePlant>),
    /// In a command: messages that were read.
    MarkRead(MarkRead),
    /// In an image: draft plants and unread messages.
    ReminderTables(ReminderImage),
    /// In an image: all agreements.
    AgreementTables(AgreementImage),
    /// In a command: an agent's events, with the sources of their counts.
    CountedReport(Arc<CountedReport>),
    /// In an image: the sources of counts, and recent refusals.
    ReportTables(ReportImage),
    /// In a command: a counter or an answer with a fixed price.
    Priced(Arc<Priced>),
    /// In an image: companies' events.
    FeedTables(FeedImage),
    /// In an image: price indications and their factor.
    IndicationTables(IndicationImage),
    /// In a command: a question or a reply about an enquiry.
    EnquiryMessage(Arc<NewMessage>),
    /// In an image: lead times, messages and last prices.
    AnswerTables(AnswerImage),
    /// In a command: new bid prices.
    PutBidPrices(Arc<BidPrices>),
    /// In an image: the latest ones.
    BidPriceTables(BidPriceImage),
}

/// Only for the released `Hash` of [`Document`]. The state hash covers the tables themselves.
impl Hash for Extension {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        std::mem::discriminant(self).hash(hasher);
    }
}
