//! The order of the tables in the state hash. It and the tags are part of the storage formats.
//!
//! A new table goes under an unused tag, and encodes to nothing while it is empty.

use crate::base::encoding::{Encode, Sink, TAG, Unset, encode, later};
use crate::base::format::Format;
use crate::base::table::Table;
use crate::ledger::Ledger;
use crate::replication::idempotency;
use crate::state::State;
use crate::{
    capacity, documents, fulfilment, learning, ledger, notifications, orders, parts, people, schedule,
    shopfloor,
};

encode! {
    struct State { now, bookings_given, plan_revision, policy, optimisation }
    with |sink,
        format, format_since, restorations, sessions_given, catalogue, capacity, orders, schedule, shopfloor, ledger, people,
        access, fulfilment, parts, learning, documents, notifications, idempotency,
    | {
        let capacity::tables::Stored { members, plants, offers, calendars } = capacity.stored();
        let orders::tables::Stored { bookings } = orders.stored();
        let schedule::tables::Stored { stations } = schedule.stored();
        let shopfloor::tables::Stored { agents, sessions, accounts, tallies, silences } = shopfloor.stored();
        let people::tables::Stored { principals, people, buyers, join_tickets } = people.stored();
        let notifications::Stored { notifications, cursors, warnings } = notifications.stored();
        let documents::Stored { documents } = documents.stored();
        let idempotency::Stored { answers } = idempotency.stored();

        // The first eight tables are encoded as a list.
        sink.word(8);
        ((members, plants, stations, offers), (principals, bookings, agents, answers)).encode(sink);
        ((format, restorations, sessions_given, sessions), (accounts, tallies, silences)).encode(sink);
        if *format >= Format::V15 {
            format_since.encode(sink);
        }
        later(40, calendars, sink);
        later(50, catalogue, sink);
        later(60, people, sink);
        later(61, buyers, sink);
        // A ledger begins with a record.
        group(70, ledger, &[&ledger.head()], sink);
        later(80, join_tickets, sink);
        later(81, notifications, sink);
        later(82, cursors, sink);
        later(83, warnings, sink);
        later(90, documents, sink);

        let people::access::Stored { profiles, tokens, issuers, memberships, links } = access.stored();
        group(130, ((profiles, tokens, issuers), (memberships, links)), &[profiles, tokens, issuers, memberships, links], sink);
        let fulfilment::Stored { travellers, companies, alerts, hourly } = fulfilment.stored();
        group(100, (travellers, companies, alerts, hourly), &[travellers, companies, hourly], sink);
        // Refused demand and members' hours arrive with a cursor.
        let learning::Stored { series, promises, days, plans, refused, hours, cursor } = learning.stored();
        group(110, ((series, promises, days, plans), (refused, hours, cursor)), &[series, promises, days, plans, cursor], sink);
        let parts::Stored { library, enquiries } = parts.stored();
        group(160, (library, enquiries), &[library, enquiries], sink);
    }
    // The revision also moves with entries that change nothing.
    skip { revision, changes }
}

impl Encode for Ledger {
    #[rustfmt::skip]
    fn encode<S: Sink>(&self, sink: &mut S) {
        let ledger::Stored { tail, periods, totals, bills, slots, payments, disputes, unbilled, charged, accounting } = self.stored();
        ((self.head(), self.forks(), tail, periods), (totals, bills, slots, payments), (disputes, unbilled, charged)).encode(sink);
        let ledger::StoredAccounting { hearings, profiles, closings, keys } = accounting.stored();
        group(140, (hearings, profiles, closings, keys), &[hearings, profiles, closings, keys], sink);
    }
}

/// Writes several tables under one tag, unless all of `deciding` are empty.
fn group(tag: u64, tables: impl Encode, deciding: &[&dyn Unset], sink: &mut impl Sink) {
    if !deciding.iter().all(|table| table.is_unset()) {
        sink.word(TAG | tag);
        tables.encode(sink);
    }
}

impl<K: Ord + Clone + Encode, V: Clone + Encode> Encode for Table<K, V> {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.word(self.checksum());
    }
}

impl<K: Ord + Clone, V: Clone> Unset for Table<K, V> {
    fn is_unset(&self) -> bool {
        self.is_empty()
    }
}
