//! Log entries as bytes: `millpool.state.v1.Entry`.

use super::arrange::arrangement;
use super::convert::{boxed, known_format, or_default, present, unsigned};
use super::order::booked;
use super::{Mapped, legacy, read_format};
use millpool_alliance::command::{Command, Entry, Event, Happening, PlanFigures, PlanKind, Request};
use millpool_alliance::ledger::Actor;
use millpool_alliance::overtime::PlanChange;
use millpool_alliance::{Feature, Format, MachineId, Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::state::v1::{self as pb, entry::Command as Wire};
use millpool_proto::v1;
use prost::Message as _;

structs! {
    mod body, Entry => pb::Entry {
        at: at_s, caller as present("entry.caller"), request, command as any_command; version, actor
    }
}
structs! {
    Request => pb::Request { id, method, fingerprint }
    PlanFigures => pb::PlanFigures { base_revision, cost_before_fen, cost_fen, bound_fen, took_ms }
}

oneof! {
    mod any_command, "entry.command", Command => Wire {
        Tick => pb::Tick {},
        PutMember => v1::PutMemberRequest { member as present("member"), expected_revision; request_id },
        PutPlant => v1::PutPlantRequest { plant as present("plant"), expected_revision; request_id },
        PutMachine => v1::PutMachineRequest { machine as present("machine"), expected_revision; request_id, confirmed },
        CreateOffer,
        Planning as boxed,
        WithdrawOffer => v1::WithdrawOfferRequest { offer: offer_id, accept_disturbance; request_id, preview },
        PutPolicy => v1::PutPolicyRequest { policy as present("policy"), expected_revision; request_id },
        PutCatalogue => v1::PutCatalogueRequest { catalogue as present("catalogue"), expected_revision; request_id },
        PutPrincipal,
        RevokePrincipal => v1::RevokePrincipalRequest { role, id; request_id },
        Book => pb::Book { buyer, order as booked("order"), terms as or_default, placement, hold_s as unsigned },
        Arrange { change, layout } => change & layout as arrangement,
        AcceptShort => pb::BookingRef { booking: booking_id },
        Confirm => v1::ConfirmBookingRequest { booking: booking_id; request_id },
        Cancel => v1::CancelBookingRequest { booking: booking_id, reason; request_id },
        CommitPlan => pb::CommitPlan { kind: repair as is_repair, base_revision, moves, figures as or_default },
        RaiseFormat => pb::RaiseFormat { to as known_format("raise_format", Format::OLDEST..=Format::NEWEST) },
        AttachAgent => pb::AttachAgent { plant: plant_id, agent: agent_id, outbox: outbox_id },
        NoteSilence => pb::NoteSilence { plant: plant_id, since: since_s },
        Report => pb::Report { plant: plant_id, outbox: outbox_id, events, sources },
        ReportManually { machine, what } => machine & what as manual_report,
        OpenSession => v1::OpenSessionRequest { booking: booking_id, operation; request_id },
        CloseSession => v1::CloseSessionRequest { session: session_id, because; request_id },
        Operate,
        PutPerson as boxed,
        RemovePerson(login) => pb::RemovePerson { login },
        PutBuyer,
        Billing as boxed,
        PutJoinTicket,
        Join => pb::Join { ticket: ticket_sha256, token: token_sha256 },
        SetWebhooks(names) => pb::SetWebhooks { names },
        AdvanceCursor,
        Warn(booking_ids) => pb::Warn { booking_ids },
        Fulfil as boxed,
        Parts as boxed,
        PutDocument,
        Access as boxed,
        RecordDemand as boxed,
        OwnEdit,
        PolicyChange,
        PutHolidays,
        PutVatProfile,
        ExtendSlot,
        LendOvertime,
        ChangePlan,
        PutPrices,
        SavePlant,
        MarkRead,
        EnquiryMessage,
        PutBidPrices,
    }
}

structs! {
    PlanChange => pb::ClaimOvertime { command: book & arrange & repair as placing, claims, rescued: rescued_id, sub_lots, times_queues }
}
map! {
    mod placing, Command => (Option<pb::Book>, Option<pb::Arrange>, Option<pb::CommitPlan>),
    |own| match any_command::wire(own) {
        Some(Wire::Book(book)) => (Some(book), None, None),
        Some(Wire::Arrange(arrange)) => (None, Some(arrange), None),
        Some(Wire::CommitPlan(repair)) => (None, None, Some(repair)),
        _ => (None, None, None),
    },
    |(book, arrange, repair)| {
        any_command::read(book.map(Wire::Book).or(arrange.map(Wire::Arrange)).or(repair.map(Wire::CommitPlan)))
    }
}
map! {
    mod is_repair, PlanKind => bool,
    |own| *own == PlanKind::Repair,
    |repair| Ok(if repair { PlanKind::Repair } else { PlanKind::Optimisation })
}
map! {
    mod manual_report, MachineId, Happening => v1::AgentEvent,
    |machine, what| Event { seq: 0, at: 0, machine: machine.clone(), what: what.clone() }.wire(),
    |wire| Event::read(wire).map(|event| (event.machine, event.what))
}

/// An entry's bytes.
pub fn encode(entry: &Entry, format: Format) -> Vec<u8> {
    encode_by(entry, None, format)
}

/// The bytes of an entry and its actor, which formats before 17 leave out.
pub fn encode_by(entry: &Entry, actor: Option<&Actor>, format: Format) -> Vec<u8> {
    let mut wire = body::wire(entry);
    wire.actor = actor.filter(|_| format.has(Feature::ChangeLog)).map(|actor| actor.wire());
    wire.version = format.max(Format::OLDEST).number();
    if !format.has(Feature::FlatLayout) {
        wire.command = wire.command.map(legacy::pack_report);
    }

    wire.encode_to_vec()
}

/// Reads an entry of a format up to `newest`. What is not understood is an error, never a guess.
pub fn decode(bytes: &[u8], newest: Format) -> Result<Entry, Refusal> {
    decode_by(bytes, newest).map(|(entry, _)| entry)
}

/// [`decode`] with the entry's actor, which a replay needs to arrive at the same audit log.
pub(crate) fn decode_by(bytes: &[u8], newest: Format) -> Result<(Entry, Option<Actor>), Refusal> {
    let broken = |e: prost::DecodeError| {
        Refusal::new(Reason::InvalidField, msg!("stored-entry-invalid", "log entry: {e}", e))
    };
    let mut wire = pb::Entry::decode(bytes).map_err(broken)?;
    read_format("log entry", wire.version, Format::OLDEST..=newest)?;

    wire.command = wire.command.and_then(legacy::unpack_command);
    let actor = wire.actor.take();
    Ok((body::read(wire)?, Mapped::read(actor)?))
}
