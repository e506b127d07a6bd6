//! The order of the tables in the state hash. It and the tags are part of the storage formats.
//!
//! A new table goes under an unused tag, and encodes to nothing while it is empty.

use crate::base::encoding::{Encode, Sink, TAG, Unset, assert_distinct, encode, later};
use crate::base::features::Feature;
use crate::base::table::Table;
use crate::ledger::Ledger;
use crate::replication::idempotency;
use crate::state::State;
use crate::{
    capacity, documents, fulfilment, learning, ledger, notifications, orders, own, parts, people, schedule,
    shopfloor,
};

/// Writes `later` fields. With `=> [..]`, several tables share a tag, and are written unless all the listed ones are empty.
macro_rules! tagged {
    (@one $sink:ident $tag:literal $value:expr) => { later($tag, $value, $sink) };
    (@one $sink:ident $tag:literal $value:expr, $($deciding:expr),+) => {
        if !($(Unset::is_unset($deciding))&&+) {
            (TAG | $tag, $value).encode($sink);
        }
    };
    ($sink:ident, $($tag:literal: $value:expr $(=> [$($deciding:expr),+])?),* $(,)?) => {
        const { assert_distinct(&[$($tag),*]) };
        $(tagged!(@one $sink $tag $value $($(, $deciding)+)?);)*
    };
}

encode! {
    struct State { now, bookings_given, plan_revision, policy, optimisation }
    with |sink,
        holidays, vat, slots, overtime, risks, supplies, reminders, agreements, reports, indications, bids,
        format, format_since, restorations, sessions_given, catalogue, capacity, orders, schedule, shopfloor, ledger, people,
        access, fulfilment, outcomes, parts, learning, documents, notifications, idempotency, own, feeds, answers,
    | {
        let capacity::tables::Stored { members, plants, offers, calendars, plant_zones } = capacity.stored();
        let capacity::holidays::Stored { holidays } = holidays.stored();
        let ledger::vat::Stored { rates, adjustments } = vat.stored();
        let fulfilment::slot::Stored { watched } = slots.stored();
        let crate::supplies::Stored { lists: price_lists, lots: lot_supplies, earlier: _ } = supplies.stored();
        let fulfilment::reminders::Stored { drafts, unread } = reminders.stored();
        let crate::overtime::Stored { offers: overtime_offers, supplies, purchases } = overtime.stored();
        let learning::risks::Stored { pool: pool_risks, outages } = risks.stored();
        let learning::indication::Stored { parts: indicated_parts, factor: price_factor } = indications.stored();
        let learning::bid_prices::Stored { latest: bid_prices } = bids.stored();
        let orders::tables::Stored { bookings } = orders.stored();
        let orders::agreement::Stored { agreements, fixed, offered } = agreements.stored();
        let shopfloor::reports::Stored { counts, pending_counts, refused_reports, aftermath, step_times } = reports.stored();
        let schedule::tables::Stored { stations } = schedule.stored();
        let shopfloor::tables::Stored { agents, sessions, accounts, tallies, silences } = shopfloor.stored();
        let people::tables::Stored { principals, people, buyers, join_tickets } = people.stored();
        let people::access::Stored { profiles, tokens, issuers, memberships, links, viewer: _ } = access.stored();
        let fulfilment::Stored { travellers, companies, alerts, hourly } = fulfilment.stored();
        let fulfilment::StoredOutcomes { records, policy: policy_extension } = outcomes.stored();
        let fulfilment::feed::Stored { feeds, items: feed_items } = feeds.stored();
        let parts::Stored { library, enquiries } = parts.stored();
        let parts::terms::Stored { terms: answer_terms, conversations, last_prices } = answers.stored();
        let learning::Stored { series, promises, days, plans, refused, hours, cursor } = learning.stored();
        let notifications::Stored { notifications, cursors, warnings } = notifications.stored();
        let own::Stored { books, plans: own_plans, staged } = own.stored();
        let documents::Stored { documents } = documents.stored();
        let idempotency::Stored { answers } = idempotency.stored();

        // The first eight tables are encoded as a list.
        sink.word(8);
        ((members, plants, stations, offers), (principals, bookings, agents, answers)).encode(sink);
        ((format, restorations, sessions_given, sessions), (accounts, tallies, silences)).encode(sink);
        if format.has(Feature::FormatSinceHashed) {
            format_since.encode(sink);
        }
        tagged! { sink,
            40: calendars, 41: plant_zones, 50: catalogue, 60: people, 61: buyers,
            190: holidays, 191: rates, 192: adjustments, 193: watched,
            200: overtime_offers, 201: supplies, 202: purchases, 203: pool_risks, 204: outages,
            210: price_lists, 211: lot_supplies, 212: drafts, 213: unread, 220: agreements,
            221: fixed, 222: offered,
            230: counts, 231: pending_counts, 232: refused_reports, 233: aftermath, 234: step_times,
            280: feeds, 281: feed_items, 310: indicated_parts, 311: price_factor,
            320: answer_terms, 321: conversations, 322: last_prices, 330: bid_prices,
            // A ledger begins with a record.
            70: ledger => [&ledger.head()],
            80: join_tickets, 81: notifications, 82: cursors, 83: warnings, 90: documents,
            130: ((profiles, tokens, issuers), (memberships, links)) => [profiles, tokens, issuers, memberships, links],
            100: (travellers, companies, alerts, hourly) => [travellers, companies, hourly],
            // Refused demand and members' hours arrive with a cursor.
            110: ((series, promises, days, plans), (refused, hours, cursor)) => [series, promises, days, plans, cursor],
            180: (records, policy_extension) => [records, policy_extension],
            160: (library, enquiries) => [library, enquiries],
            170: (books, own_plans, staged) => [books, staged],
        }
    }
    // The revision also moves with entries that change nothing.
    skip { revision, changes }
}

impl Encode for Ledger {
    #[rustfmt::skip]
    fn encode<S: Sink>(&self, sink: &mut S) {
        let ledger::Stored { head, forks, tail, periods, totals, bills, slots, payments, disputes, unbilled, charged, accounting } =
            self.stored();
        ((head, forks, tail, periods), (totals, bills, slots, payments), (disputes, unbilled, charged)).encode(sink);
        let ledger::StoredAccounting { hearings, profiles, closings, keys } = accounting.stored();
        tagged! { sink, 140: (hearings, profiles, closings, keys) => [hearings, profiles, closings, keys] }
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
