//! The state as plain lists, for snapshots.

use crate::base::format::Format;
use crate::base::id::PlantId;
use crate::base::restoration::Restoration;
use crate::capacity::calendar::Calendar;
use crate::capacity::catalogue::Catalogue;
use crate::capacity::offer::Offer;
use crate::capacity::registry::{Member, Plant, Policy, Principal};
use crate::documents::Document;
use crate::documents::Extension;
use crate::fulfilment::FulfilmentImage;
use crate::learning::LearningImage;
use crate::ledger::{Ledger, LedgerImage};
use crate::notifications::{Cursor, Notification, Warning};
use crate::orders::booking::Booking;
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Person};
use crate::replication::idempotency;
use crate::replication::idempotency::{Answer, AnswerKey};
use crate::schedule::line::Station;
use crate::shopfloor::agent::Agent;
use crate::shopfloor::remote::Session;
use crate::shopfloor::usage::{Counted, TallyKey, UsageTracker};
use crate::state::{Optimisation, State};
use crate::{
    capacity, documents, fulfilment, learning, notifications, orders, own, parts, people, schedule, shopfloor,
};
use std::sync::Arc;

/// The whole state as plain lists, for snapshots. Everything that is derived is left out.
#[derive(Clone, Debug, Default)]
pub struct Image {
    /// The format in which the cluster writes.
    pub format: Format,
    /// The revision since which it does.
    pub format_since: u64,
    /// What the alliance was restored from, the latest last.
    pub restorations: Vec<Restoration>,
    /// The alliance's clock, seconds since the Unix epoch.
    pub now: i64,
    /// Revision of the last entry.
    pub revision: u64,
    /// Bookings given out so far.
    pub bookings_given: u64,
    /// Revision of the last change to the plan.
    pub plan_revision: u64,
    /// The policy.
    pub policy: Policy,
    /// The catalogue; None for the default set.
    pub catalogue: Option<Arc<Catalogue>>,
    /// The last optimisation.
    pub optimisation: Option<Optimisation>,
    /// Members.
    pub members: Vec<Arc<Member>>,
    /// Plants.
    pub plants: Vec<Arc<Plant>>,
    /// Machines with their lines.
    pub stations: Vec<Arc<Station>>,
    /// Offers.
    pub offers: Vec<Arc<Offer>>,
    /// Principals.
    pub principals: Vec<Arc<Principal>>,
    /// Bookings.
    pub bookings: Vec<Arc<Booking>>,
    /// Agents.
    pub agents: Vec<Arc<Agent>>,
    /// Remembered answers.
    pub answers: Vec<(Arc<AnswerKey>, Arc<Answer>)>,
    /// Sessions given out so far.
    pub sessions_given: u64,
    /// Sessions.
    pub sessions: Vec<Arc<Session>>,
    /// How far machines' time is counted.
    pub accounts: Vec<Arc<UsageTracker>>,
    /// What it was counted as.
    pub tallies: Vec<(TallyKey, Arc<Counted>)>,
    /// Plants that are not heard, and since when, seconds since the Unix epoch.
    pub silences: Vec<(PlantId, i64)>,
    /// Plant calendars.
    pub calendars: Vec<Arc<Calendar>>,
    /// People who sign in.
    pub people: Vec<Arc<Person>>,
    /// Buyer companies.
    pub buyers: Vec<Arc<Buyer>>,
    /// The ledger, without its sealed records.
    pub ledger: LedgerImage,
    /// Join tokens.
    pub join_tickets: Vec<JoinTicket>,
    /// Events that wait for webhooks.
    pub notifications: Vec<Arc<Notification>>,
    /// How far each webhook has come.
    pub cursors: Vec<Cursor>,
    /// Promises that were reported as at risk.
    pub warnings: Vec<Warning>,
    /// Import mappings and order lists, and then the tables of format 18 and later, as documents of the kind `Extension`.
    pub documents: Vec<Arc<Document>>,
    /// Travellers and companies' settings.
    pub fulfilment: FulfilmentImage,
    /// Part libraries and enquiries.
    pub parts: parts::PartsImage,
    /// Roles, API tokens and companies' status.
    pub access: people::AccessImage,
    /// Learned times and histories.
    pub learning: LearningImage,
}

/// A subject's tables of format 18 or later, if they have rows.
fn unless_empty<T: Default + PartialEq>(tables: T) -> Option<T> {
    (tables != T::default()).then_some(tables)
}

impl State {
    /// Everything as plain lists.
    pub fn image(&self) -> Image {
        let image = Image {
            format: self.format,
            format_since: self.format_since,
            now: self.now,
            revision: self.revision,
            bookings_given: self.bookings_given,
            sessions_given: self.sessions_given,
            plan_revision: self.plan_revision,
            optimisation: self.optimisation,
            restorations: self.restorations.clone(),
            policy: Policy::clone(&self.policy),
            catalogue: self.catalogue.clone(),
            ledger: self.ledger.image(),
            access: self.access.image(),
            fulfilment: self.fulfilment.image(),
            parts: self.parts.image(),
            learning: self.learning.image(),
            ..Image::default()
        };
        let image = self.capacity.save(image);
        let image = self.orders.save(image);
        let image = self.schedule.save(image);
        let image = self.shopfloor.save(image);
        let image = self.people.save(image);
        let mut image = self.documents.save(image);
        let own = Some(self.own.image()).filter(|own| *own != Default::default());
        image.documents.extend(own.map(|own| Arc::new(Document::carrying(Extension::OwnTables(own)))));
        let later = [
            unless_empty(self.holidays.image()).map(Extension::HolidayTables),
            unless_empty(self.vat.image()).map(Extension::VatTables),
            unless_empty(self.slots.image()).map(Extension::SlotTables),
            unless_empty(self.outcomes.image()).map(Extension::OutcomeTables),
            unless_empty(self.overtime.image()).map(Extension::OvertimeTables),
            unless_empty(self.risks.image()).map(Extension::RiskTables),
            unless_empty(self.supplies.image()).map(Extension::SupplyTables),
            unless_empty(self.reminders.image()).map(Extension::ReminderTables),
            unless_empty(self.agreements.image()).map(Extension::AgreementTables),
            unless_empty(self.feeds.image()).map(Extension::FeedTables),
            unless_empty(self.reports.image()).map(Extension::ReportTables),
            unless_empty(self.indications.image()).map(Extension::IndicationTables),
            unless_empty(self.answers.image()).map(Extension::AnswerTables),
            unless_empty(self.bids.image()).map(Extension::BidPriceTables),
        ];
        image
            .documents
            .extend(later.into_iter().flatten().map(|tables| Arc::new(Document::carrying(tables))));
        let image = self.notifications.save(image);
        self.idempotency.save(image)
    }

    /// The state that an image was taken of.
    pub fn from_image(mut image: Image) -> State {
        let (mut holidays, mut vat, mut slots, mut outcomes, mut overtime, mut risks) = Default::default();
        let (mut supplies, mut reminders) = Default::default();
        let mut agreements = Default::default();
        let mut feeds = Default::default();
        let mut indications = Default::default();
        let mut answers = Default::default();
        let mut reports = Default::default();
        let mut bids = Default::default();
        for extension in image.documents.iter().filter_map(|document| document.extension()) {
            match extension {
                Extension::HolidayTables(tables) => holidays = tables.clone(),
                Extension::VatTables(tables) => vat = tables.clone(),
                Extension::SlotTables(tables) => slots = tables.clone(),
                Extension::OutcomeTables(tables) => outcomes = tables.clone(),
                Extension::OvertimeTables(tables) => overtime = tables.clone(),
                Extension::RiskTables(tables) => risks = tables.clone(),
                Extension::SupplyTables(tables) => supplies = tables.clone(),
                Extension::ReminderTables(tables) => reminders = tables.clone(),
                Extension::AgreementTables(tables) => agreements = tables.clone(),
                Extension::FeedTables(tables) => feeds = tables.clone(),
                Extension::ReportTables(tables) => reports = tables.clone(),
                Extension::IndicationTables(tables) => indications = tables.clone(),
                Extension::AnswerTables(tables) => answers = tables.clone(),
                Extension::BidPriceTables(tables) => bids = tables.clone(),
                _ => {}
            }
        }
        let mut own = own::OwnImage::default();
        image.documents.retain(|document| {
            if let Some(Extension::OwnTables(tables)) = document.extension() {
                own.clone_from(tables);
            }
            document.extension().is_none()
        });
        let mut state = State {
            own: own::Tables::load(&mut own),
            capacity: capacity::tables::Tables::load(&mut image),
            holidays: capacity::holidays::Tables::load(&mut holidays),
            vat: crate::ledger::vat::Tables::load(&mut vat),
            slots: fulfilment::slot::Tables::load(&mut slots),
            orders: orders::tables::Tables::load(&mut image),
            agreements: orders::agreement::Tables::load(&mut agreements),
            schedule: schedule::tables::Tables::load(&mut image),
            shopfloor: shopfloor::tables::Tables::load(&mut image),
            reports: shopfloor::reports::Tables::load(&mut reports),
            people: people::tables::Tables::load(&mut image),
            documents: documents::Tables::load(&mut image),
            notifications: notifications::Tables::load(&mut image),
            idempotency: idempotency::Tables::load(&mut image),
            access: people::access::Tables::load(&mut image.access),
            fulfilment: fulfilment::Tables::load(&mut image.fulfilment),
            outcomes: fulfilment::OutcomeTables::load(&mut outcomes),
            overtime: crate::overtime::Tables::load(&mut overtime),
            indications: learning::indication::Tables::load(&mut indications),
            bids: learning::bid_prices::Tables::load(&mut bids),
            risks: learning::risks::Tables::load(&mut risks),
            supplies: crate::supplies::Tables::load(&mut supplies),
            reminders: fulfilment::reminders::Tables::load(&mut reminders),
            feeds: fulfilment::feed::Tables::load(&mut feeds),
            parts: parts::Tables::load(&mut image.parts),
            answers: parts::terms::Tables::load(&mut answers),
            learning: learning::Tables::load(&mut image.learning),
            ledger: Ledger::from_image(image.ledger),
            format: image.format,
            format_since: image.format_since,
            now: image.now,
            revision: image.revision,
            bookings_given: image.bookings_given,
            sessions_given: image.sessions_given,
            plan_revision: image.plan_revision,
            optimisation: image.optimisation,
            restorations: image.restorations,
            catalogue: image.catalogue,
            policy: Arc::new(image.policy),
            changes: Default::default(),
        };
        state.keep();
        state
    }
}
