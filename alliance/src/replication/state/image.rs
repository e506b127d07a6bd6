//! The state as plain lists, for snapshots.

use super::{Agent, Optimisation, State};
use crate::orders::booking::Booking;
use crate::capacity::calendar::Calendar;
use crate::capacity::catalogue::Catalogue;
use crate::documents::Document;
use crate::replication::format::Format;
use crate::fulfilment::{FulfilmentImage, Tables};
use crate::base::id::PlantId;
use crate::replication::idempotency::{Answer, AnswerKey};
use crate::learning::{LearningImage, LearningTables};
use crate::ledger::{Ledger, LedgerImage};
use crate::schedule::line::Station;
use crate::notifications::{Cursor, Notification, Warning};
use crate::capacity::offer::Offer;
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Person};
use crate::capacity::registry::{Member, Plant, Policy, Principal};
use crate::shopfloor::remote::Session;
use crate::replication::restoration::Restoration;
use crate::base::table::Table;
use crate::shopfloor::usage::{Counted, TallyKey, UsageTracker};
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
    /// Import mappings and order lists.
    pub documents: Vec<Arc<Document>>,
    /// Travellers and companies' settings.
    pub fulfilment: FulfilmentImage,
    /// Part libraries and enquiries.
    pub parts: crate::parts::PartsImage,
    /// Roles, API tokens and companies' status.
    pub access: crate::people::AccessImage,
    /// Learned times and histories.
    pub learning: LearningImage,
}

impl State {
    /// Everything as plain lists.
    pub fn image(&self) -> Image {
        fn all<K: Ord + Clone, V: Clone>(table: &Table<K, V>) -> Vec<V> {
            table.values().cloned().collect()
        }
        Image {
            format: self.format,
            format_since: self.format_since,
            restorations: self.restorations.clone(),
            now: self.now,
            revision: self.revision,
            bookings_given: self.bookings_given,
            plan_revision: self.plan_revision,
            policy: Policy::clone(&self.policy),
            catalogue: self.catalogue.clone(),
            optimisation: self.optimisation,
            members: all(&self.members),
            plants: all(&self.plants),
            stations: all(&self.stations),
            offers: all(&self.offers),
            principals: all(&self.principals),
            bookings: all(&self.bookings),
            agents: all(&self.agents),
            answers: self.answers.iter().map(|(asked, answer)| (asked.key.clone(), answer.clone())).collect(),
            sessions_given: self.sessions_given,
            sessions: all(&self.sessions),
            calendars: all(&self.calendars),
            people: all(&self.people),
            buyers: all(&self.buyers),
            ledger: self.ledger.image(),
            join_tickets: all(&self.join_tickets),
            notifications: all(&self.notifications),
            cursors: all(&self.cursors),
            warnings: all(&self.warnings),
            documents: all(&self.documents),
            fulfilment: self.fulfilment.image(),
            parts: self.parts.image(),
            access: self.access.image(),
            learning: self.learning.image(),
            accounts: all(&self.accounts),
            tallies: self.tallies.iter().map(|(key, counted)| (key.clone(), counted.clone())).collect(),
            silences: self.silences.iter().map(|(plant, since)| (plant.clone(), *since)).collect(),
        }
    }

    /// The state that an image was taken of.
    pub fn from_image(image: Image) -> State {
        let mut state = State {
            format: image.format,
            format_since: image.format_since,
            restorations: image.restorations,
            now: image.now,
            revision: image.revision,
            bookings_given: image.bookings_given,
            plan_revision: image.plan_revision,
            policy: Arc::new(image.policy),
            catalogue: image.catalogue,
            optimisation: image.optimisation,
            sessions_given: image.sessions_given,
            ledger: Ledger::from_image(image.ledger),
            fulfilment: Tables::from_image(image.fulfilment),
            parts: crate::parts::Tables::from_image(image.parts),
            access: crate::people::Tables::from_image(image.access),
            learning: LearningTables::from_image(image.learning),
            ..State::default()
        };
        image.members.into_iter().for_each(|m| state.members.put(m.id.clone(), m));
        image.plants.into_iter().for_each(|p| state.plants.put(p.id.clone(), p));
        image.stations.into_iter().for_each(|s| state.stations.put(s.id().clone(), s));
        image.offers.into_iter().for_each(|o| state.offers.put(o.id.clone(), o));
        image.calendars.into_iter().for_each(|c| state.calendars.put(c.plant.clone(), c));
        image.agents.into_iter().for_each(|a| state.agents.put(a.plant.clone(), a));
        image.people.into_iter().for_each(|person| state.keep_person(person));
        image.buyers.into_iter().for_each(|b| state.buyers.put(b.id.clone(), b));
        image.join_tickets.into_iter().for_each(|row| state.join_tickets.put(row.plant.clone(), row));
        image.notifications.into_iter().for_each(|row| state.notifications.put(row.seq, row));
        image.cursors.into_iter().for_each(|row| state.cursors.put(row.webhook.clone(), row));
        image.warnings.into_iter().for_each(|row| state.warnings.put(row.booking, row));
        image.documents.into_iter().for_each(|row| state.documents.put(row.key.clone(), row));
        for principal in image.principals {
            let key = (principal.role, principal.id.clone());
            state.tokens.put(principal.token_sha256, key.clone());
            state.principals.put(key, principal);
        }
        for booking in image.bookings {
            state.index(None, &booking);
            state.bookings.put(booking.id, booking);
        }
        for session in image.sessions {
            state.index_session(&session);
            state.sessions.put(session.id, session);
        }
        image.accounts.into_iter().for_each(|a| state.accounts.put(a.machine.clone(), a));
        image.tallies.into_iter().for_each(|(key, counted)| state.tallies.put(key, counted));
        image.silences.into_iter().for_each(|(plant, since)| state.silences.put(plant, since));
        for (key, answer) in image.answers {
            state.keep_answer(key.into(), answer);
        }
        state.keep();
        state
    }
}
