//! The whole state as bytes: `millpool.state.v1.State`.
//!
//! A new table needs only its name in `head`. Large tables are left out of that message and appended by [`encode`].

use super::convert::{known_format, or_default, present, unless_default};
use super::{Mapped, answer, legacy};
use crate::encoded::take_field;
use millpool_alliance::fulfilment::{FulfilmentImage, Traveller};
use millpool_alliance::ledger::LedgerImage;
use millpool_alliance::parts::PartsImage;
use millpool_alliance::state::{Agent, Image, Optimisation, Outbox};
use millpool_alliance::{Booking, Feature, Format, PlantId, Reason, Refusal, Restoration};
use millpool_messages::msg;
use millpool_proto::{state::v1 as pb, v1};
use prost::Message as _;
use std::sync::Arc;

/// Rows that are converted at once. The messages of a whole state would take several times the memory of its bytes.
const ROWS_AT_ONCE: usize = 64;

structs! {
    mod head(newest: Format), Image => pb::State {
        bookings as appended, format: version as known_format("snapshot", Format::default()..=newest),
        format_since: format_since_revision, restorations, now: now_s, revision, bookings_given, plan_revision,
        policy as present("policy"), catalogue, optimisation, members, plants, stations as appended, offers,
        principals, agents, answers as appended_answers(&bookings), calendars, plant_zones, people, buyers, documents,
        access as unless_default, learning as unless_default, fulfilment as without_travellers,
        parts as appended_parts, join_tickets, notifications, cursors, warnings, ledger as without_bills,
        sessions_given, sessions, accounts, tallies, silences,
        own as unless_default, holidays as unless_default, vat as unless_default, slots as unless_default,
        outcomes as unless_default, overtime as unless_default, risks as unless_default, supplies as unless_default,
        reminders as unless_default, agreements as unless_default, feeds as unless_default, reports as unless_default,
        indications as unless_default, enquiry_terms as unless_default, bids as unless_default,
    }
}
structs! {
    Optimisation => pb::Optimisation { committed_revision, figures as or_default, moved, at: at_s }
    Agent => pb::Agent { plant: plant_id, agent: agent_id, outbox: outbox_id, applied_seq, earlier }
    Outbox => pb::Outbox { id, applied_seq }
    (plant: PlantId, since: i64) => pb::Silence { plant: plant_id, since: since_s }
}

/// A table that [`encode`] appends.
mod appended {
    use super::*;

    pub(super) fn wire<W, T>(_: &[T]) -> Vec<W> {
        Vec::new()
    }

    pub(super) fn read<W, T: Mapped<W>>(wire: Vec<W>) -> Result<Vec<T>, Refusal> {
        Vec::read(wire)
    }
}

map!(mod appended_parts, PartsImage => Option<pb::PartsImage>, |_| None, |wire| or_default::read(wire));
map! {
    mod appended_answers(bookings: &[Arc<Booking>]), Vec<answer::Row> => Vec<pb::Answer>,
    |_| Vec::new(),
    |wire| {
        let known: answer::Known = bookings.iter().map(|booking| (booking.id, booking.clone())).collect();
        wire.into_iter().map(|row| answer::read(row, &known)).collect()
    }
}
map! {
    mod without_travellers, FulfilmentImage => Option<pb::FulfilmentImage>,
    |own| (!own.companies.is_empty() || !own.hourly.is_empty())
        .then(|| FulfilmentImage { travellers: Vec::new(), ..own.clone() }.wire()),
    |wire| or_default::read(wire)
}
map! {
    mod without_bills, LedgerImage => Option<pb::LedgerImage>,
    |own| (*own != Default::default()).then(|| LedgerImage { bills: Vec::new(), ..own.clone() }.wire()),
    |wire| Ok(wire.map(Mapped::read).transpose()?.unwrap_or_default())
}

functions! {
    /// The record of a restore from a backup, on the wire.
    pub fn restoration(&Restoration) -> v1::Restoration;
}

/// The state's bytes.
pub fn encode(image: &Image) -> Vec<u8> {
    let mut head = head::wire(image);
    if !image.format.has(Feature::FlatLayout) {
        legacy::pack_tables(&mut head);
    }

    let mut bytes = head.encode_to_vec();
    // Protobuf merges concatenated messages, so each chunk is a `State` with only these rows.
    macro_rules! append {
        ($table:ident $(.$inner:ident)?, $write:path) => {
            for rows in image.$table$(.$inner)?.chunks(ROWS_AT_ONCE) {
                let mut chunk = pb::State::default();
                let table = &mut chunk.$table$(.get_or_insert_default().$inner)?;
                *table = rows.iter().map($write).collect();
                bytes.extend(chunk.encode_to_vec());
            }
        };
    }
    append!(stations, Mapped::wire);
    append!(bookings, Mapped::wire);
    append!(ledger.bills, Mapped::wire);
    append!(fulfilment.travellers, Mapped::wire);
    append!(parts.library, Mapped::wire);
    append!(parts.enquiries, Mapped::wire);
    append!(answers, answer::wire);
    bytes
}

/// Reads a state of a format up to `newest`. What is not understood is an error, never a guess.
pub fn decode(mut bytes: &[u8], newest: Format) -> Result<Image, Refusal> {
    // Travellers are most of a state, so each chunk's messages are freed before the next is read.
    let mut state = pb::State::default();
    let mut chunks: Vec<Result<Vec<Arc<Traveller>>, Refusal>> = Vec::new();
    while !bytes.is_empty() {
        state.merge(take_part(&mut bytes)).map_err(broken)?;
        if let Some(tables) = state.fulfilment.as_mut().filter(|tables| !tables.travellers.is_empty()) {
            chunks.push(Vec::read(std::mem::take(&mut tables.travellers)));
        }
    }

    legacy::unpack_tables(&mut state);

    // An unknown format explains a bad chunk, so it is reported first.
    let mut image = head::read(state, newest)?;
    for chunk in chunks {
        image.fulfilment.travellers.extend(chunk?);
    }

    if !image.own.is_consistent() {
        return Err(broken("own plans do not match their orders"));
    }
    Ok(image)
}

fn broken(cause: impl std::fmt::Display) -> Refusal {
    Refusal::new(
        Reason::InvalidField,
        msg!("stored-snapshot-invalid", "snapshot: {e}", e = cause.to_string()),
    )
}

/// Takes the first field off a message, or everything if its end is unknown.
fn take_part<'a>(rest: &mut &'a [u8]) -> &'a [u8] {
    let all = *rest;
    if take_field(rest).is_none() {
        *rest = &[];
    }
    &all[..all.len() - rest.len()]
}
