//! The layout of formats 18 to 20, in which some commands and tables are stored as documents.
//!
//! These functions convert between that layout and today's, so the mapping tables know only one.

use millpool_proto::state::v1::document::Extension;
use millpool_proto::state::v1::entry::Command;
use millpool_proto::state::v1::{self as pb, fulfil, part_command};

fn document(extension: Extension) -> pb::Document {
    pb::Document { extension: Some(extension), ..Default::default() }
}

/// A stored command in today's layout. None if it is incomplete, or holds tables.
pub(super) fn unpack_command(command: Command) -> Option<Command> {
    let Command::PutDocument(pb::Document { extension: Some(extension), .. }) = command else {
        return Some(command);
    };

    Some(match extension {
        Extension::OwnEdit(edit) => Command::OwnEdit(edit),
        Extension::PolicyChange(change) => Command::PolicyChange(change),
        Extension::PutHolidays(holidays) => Command::PutHolidays(holidays),
        Extension::PutVatProfile(profile) => Command::PutVatProfile(profile),
        Extension::ExtendSlot(request) => Command::ExtendSlot(request),
        Extension::LendOvertime(offer) => Command::LendOvertime(offer),
        Extension::ClaimOvertime(change) => Command::ChangePlan(change),
        Extension::PutPrices(prices) => Command::PutPrices(prices),
        Extension::SavePlant(form) => Command::SavePlant(form),
        Extension::MarkRead(read) => Command::MarkRead(read),
        Extension::EnquiryMessage(message) => Command::EnquiryMessage(message),
        Extension::PutBidPrices(prices) => Command::PutBidPrices(prices),
        Extension::FairAct(act) => step(exception(act)),
        Extension::Priced(priced) => with_price(priced)?,
        Extension::CountedReport(pb::CountedReport { plant_id, outbox_id, events, sources }) => {
            Command::Report(pb::Report { plant_id, outbox_id, events, sources })
        }
        _ => return None,
    })
}

fn step(act: pb::Act) -> Command {
    Command::Fulfil(pb::Fulfil { command: Some(fulfil::Command::Act(act)), layout: None })
}

fn exception(act: pb::FairAct) -> pb::Act {
    pb::Act {
        booking: act.booking,
        action: act.action,
        subject: act.subject,
        text: act.text,
        files: act.files,
        count: act.count,
        job: act.job,
        liable: act.liable,
        processor: act.processor,
        damages_fen: act.fen,
        sent_at: act.sent_at,
        wanted: act.wanted,
        ..Default::default()
    }
}

fn with_price(priced: pb::PricedCommand) -> Option<Command> {
    let pb::PricedCommand {
        counter,
        answer,
        fen_per_piece,
        rates,
        valid_days,
        lead_days,
        open_steps,
        derived_steps,
    } = priced;
    if let Some(counter) = counter {
        return Some(step(pb::Act { fen_per_piece, ..counter }));
    }

    let terms = pb::StatedTerms { fen_per_piece, rates, valid_days, lead_days, open_steps, derived_steps };
    let answer = pb::PlantAnswer { terms: Some(terms), ..answer? };
    Some(Command::Parts(pb::PartCommand { command: Some(part_command::Command::Answer(answer)) }))
}

/// A command as the previous release reads it. During a rolling upgrade, a leader logs no other command that differs.
pub(super) fn pack_report(command: Command) -> Command {
    match command {
        Command::Report(pb::Report { plant_id, outbox_id, events, sources }) if !sources.is_empty() => {
            let report = pb::CountedReport { plant_id, outbox_id, events, sources };
            Command::PutDocument(document(Extension::CountedReport(report)))
        }
        other => other,
    }
}

macro_rules! tables {
    ($($field:ident: $variant:ident,)*) => {
        /// Moves a snapshot's tables out of its documents.
        pub(super) fn unpack_tables(state: &mut pb::State) {
            for document in std::mem::take(&mut state.documents) {
                match document.extension {
                    $(Some(Extension::$variant(tables)) => state.$field = Some(tables),)*
                    _ => state.documents.push(document),
                }
            }
        }

        /// The reverse, for the previous release's nodes during a rolling upgrade.
        pub(super) fn pack_tables(state: &mut pb::State) {
            $(state.documents.extend(state.$field.take().map(Extension::$variant).map(document));)*
        }
    };
}

tables! {
    own: OwnTables,
    holidays: HolidayTables,
    vat: VatTables,
    slots: SlotTables,
    outcomes: Dossiers,
    overtime: OvertimeTables,
    risks: RiskTables,
    supplies: SupplyTables,
    reminders: ReminderTables,
    agreements: AgreementTables,
    feeds: FeedTables,
    reports: ReportTables,
    indications: IndicationTables,
    enquiry_terms: AnswerTables,
    bids: BidPriceTables,
}
