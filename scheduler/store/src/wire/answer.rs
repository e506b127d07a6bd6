//! Idempotency records, as snapshots store them.

use super::convert::english;
use super::convert::present;
use super::{Mapped, required};
use millpool_alliance::command::RefusedEvent;
use millpool_alliance::command::Reply;
use millpool_alliance::idempotency::{Answer, AnswerKey};
use millpool_alliance::{Booking, BookingId, Refusal, SessionId};
use millpool_proto::state::v1::{self as pb, answer::Reply as Wire};
use millpool_proto::v1;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) type Row = (Arc<AnswerKey>, Arc<Answer>);

/// The snapshot's current bookings.
pub(super) type Known = BTreeMap<BookingId, Arc<Booking>>;

oneof! {
    mod reply(known: &Known), "answer.reply", Reply => Wire {
        Member, Plant, Machine, Catalogue, Planned, Policy, Principal, Plan, Posted,
        Done => pb::Tick {},
        Stored => pb::Tick {},
        Booking as shared(known),
        Lots(lots) => pb::Lots { lots as all_shared(known) },
        Offer(offer, disturbed) => pb::OfferReply { offer as present("answer.offer"), disturbed },
        Remote(session, nonce) => pb::RemoteReply { session as number, nonce },
        Applied(seq, refused) => pb::AppliedReply { seq, refused },
        Billed(bookings, total_fen, remaining) => v1::BillEarlierBookingsResponse {
            bookings, total_fen, remaining; header
        },
    }
}
structs! { RefusedEvent => v1::RefusedEvent { seq, reason as english } }
map!(mod number, SessionId => u64, |own| own.number(), |wire| Ok(SessionId::numbered(wire)));

// Bookings take most of the records' memory. A reply usually equals the current booking, so the two share what is equal.
map! {
    mod shared(known: &Known), Arc<Booking> => pb::Booking,
    |own| own.wire(),
    |wire| {
        let then = Booking::read(wire)?;
        Ok(match known.get(&then.id) {
            Some(now) if **now == then => now.clone(),
            Some(now) if now.order == then.order => Arc::new(Booking { order: now.order.clone(), ..then }),
            _ => Arc::new(then),
        })
    }
}
map! {
    mod all_shared(known: &Known), Vec<Arc<Booking>> => Vec<pb::Booking>,
    |own| own.wire(),
    |wire| wire.into_iter().map(|lot| shared::read(lot, known)).collect()
}

pub(super) fn wire((key, answer): &Row) -> pb::Answer {
    let Answer { fingerprint, revision, expires_at, ref reply } = **answer;
    pb::Answer {
        caller: present::wire(&key.caller),
        request: Some(pb::Request { id: key.id.clone(), method: key.method.clone(), fingerprint }),
        revision,
        expires_at_s: expires_at,
        reply: reply::wire(reply),
    }
}

pub(super) fn read(wire: pb::Answer, known: &Known) -> Result<Row, Refusal> {
    let pb::Request { id, method, fingerprint } = required("answer.request", wire.request)?;
    let reply = reply::read(wire.reply, known)?;
    let key = AnswerKey { caller: present::read(wire.caller, "answer.caller")?, method, id };
    let answer = Answer { fingerprint, revision: wire.revision, expires_at: wire.expires_at_s, reply };
    Ok((Arc::new(key), Arc::new(answer)))
}
