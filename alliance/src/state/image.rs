//! The state as plain lists, for snapshots.

use crate::base::format::Format;
use crate::base::id::PlantId;
use crate::base::restoration::Restoration;
use crate::capacity::calendar::Calendar;
use crate::capacity::catalogue::Catalogue;
use crate::capacity::offer::Offer;
use crate::capacity::registry::{Member, Plant, Policy, Principal};
use crate::capacity::zone::ZoneOffsets;
use crate::documents::Document;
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
    /// Their time zones.
    pub plant_zones: Vec<(PlantId, ZoneOffsets)>,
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
    /// Import mappings, order lists, quotations and purchases.
    pub documents: Vec<Arc<Document>>,
    /// Travellers and companies' settings.
    pub fulfilment: FulfilmentImage,
    /// Part libraries and enquiries.
    pub parts: parts::PartsImage,
    /// Roles, API tokens and companies' status.
    pub access: people::AccessImage,
    /// Learned times and histories.
    pub learning: LearningImage,
    /// Members' own work.
    pub own: own::OwnImage,
    /// Holidays.
    pub holidays: capacity::holidays::HolidayImage,
    /// Members' VAT.
    pub vat: crate::ledger::vat::VatImage,
    /// The other work in hourly slots.
    pub slots: fulfilment::slot::SlotImage,
    /// Outcome records.
    pub outcomes: fulfilment::OutcomeImage,
    /// Overtime.
    pub overtime: crate::overtime::OvertimeImage,
    /// What reserves have learned.
    pub risks: learning::risks::RiskImage,
    /// Price lists, and the supplies of lots.
    pub supplies: crate::supplies::SupplyImage,
    /// Draft plants and unread messages.
    pub reminders: fulfilment::reminders::ReminderImage,
    /// Agreements.
    pub agreements: orders::agreement::AgreementImage,
    /// Companies' events.
    pub feeds: fulfilment::feed::FeedImage,
    /// The sources of counts, and recent refusals.
    pub reports: shopfloor::reports::ReportImage,
    /// Price indications.
    pub indications: learning::indication::IndicationImage,
    /// Lead times, messages and last prices.
    pub enquiry_terms: parts::terms::AnswerImage,
    /// Bid prices.
    pub bids: learning::bid_prices::BidPriceImage,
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
            own: self.own.image(),
            holidays: self.holidays.image(),
            vat: self.vat.image(),
            slots: self.slots.image(),
            outcomes: self.outcomes.image(),
            overtime: self.overtime.image(),
            risks: self.risks.image(),
            supplies: self.supplies.image(),
            reminders: self.reminders.image(),
            agreements: self.agreements.image(),
            feeds: self.feeds.image(),
            reports: self.reports.image(),
            indications: self.indications.image(),
            enquiry_terms: self.answers.image(),
            bids: self.bids.image(),
            ..Image::default()
        };

        let image = self.capacity.save(image);
        let image = self.orders.save(image);
        let image = self.schedule.save(image);
        let image = self.shopfloor.save(image);
        let image = self.people.save(image);
        let image = self.documents.save(image);
        let image = self.notifications.save(image);
        self.idempotency.save(image)
    }

    /// The state that an image was taken of.
    pub fn from_image(mut image: Image) -> State {
        let mut state = State {
            own: own::Tables::load(&mut image.own),
            capacity: capacity::tables::Tables::load(&mut image),
            holidays: capacity::holidays::Tables::load(&mut image.holidays),
            vat: crate::ledger::vat::Tables::load(&mut image.vat),
            slots: fulfilment::slot::Tables::load(&mut image.slots),
            orders: orders::tables::Tables::load(&mut image),
            agreements: orders::agreement::Tables::load(&mut image.agreements),
            schedule: schedule::tables::Tables::load(&mut image),
            shopfloor: shopfloor::tables::Tables::load(&mut image),
            reports: shopfloor::reports::Tables::load(&mut image.reports),
            people: people::tables::Tables::load(&mut image),
            documents: documents::Tables::load(&mut image),
            notifications: notifications::Tables::load(&mut image),
            idempotency: idempotency::Tables::load(&mut image),
            access: people::access::Tables::load(&mut image.access),
            fulfilment: fulfilment::Tables::load(&mut image.fulfilment),
            outcomes: fulfilment::OutcomeTables::load(&mut image.outcomes),
            overtime: crate::overtime::Tables::load(&mut image.overtime),
            indications: learning::indication::Tables::load(&mut image.indications),
            bids: learning::bid_prices::Tables::load(&mut image.bids),
            risks: learning::risks::Tables::load(&mut image.risks),
            supplies: crate::supplies::Tables::load(&mut image.supplies),
            reminders: fulfilment::reminders::Tables::load(&mut image.reminders),
            feeds: fulfilment::feed::Tables::load(&mut image.feeds),
            parts: parts::Tables::load(&mut image.parts),
            answers: parts::terms::Tables::load(&mut image.enquiry_terms),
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
