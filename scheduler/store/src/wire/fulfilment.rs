//! Fulfilment records and commands as messages.

use super::convert::or_default;
use super::{Mapped, required};
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::*;
use millpool_messages::Message;
use millpool_proto::state::v1::{self as pb, fulfil::Command};
use millpool_proto::v1;

structs! {
    Position => v1::Position { latitude_e6, longitude_e6 }
    Rules => v1::FulfilmentRules {
        enabled, workdays, workday_start_s, workday_end_s, offer_ahead_s, review_s, answer_s, material_transit_s,
        first_article_s, receipt_s, acceptance_s, backdate_s, timeline_keep_s, stand_in_limit_bp,
        early_overrun_bp, duration_min_bp, plant_change_fen, assumed_power_w, grid_origin, webhook_origins,
        service_level_bp, time_spread_bp, learn_times, own_work_breaks_setup, overtime_limit_fen as unless_zero;
        fair_outcomes, adaptive_reserves
    }
    OrderOptions => v1::OrderOptions {
        preferred_plants: preferred_plant_ids, answer,
        material_supply, material_plant: material_plant_id, handover, slot, fix_plants, first_article, first_article_s, programs,
        excluded_members, allowed_members, planned_permille,
    }
    HourlySlot => v1::HourlySlot { machine: machine_id, start: start_s, end: end_s, allows_remote }
    HourlyMachine => v1::HourlyMachine { machine: machine_id, enabled, allows_remote, note }
    SlotRequest => v1::SlotRequest {
        machine: machine_id, start: start_s, length_s, reference, material, details, price_max_fen,
        replaces: replaces_booking_id,
    }
    Site => v1::Site {
        plant: plant_id, address, contact_name, contact_phone, position, review, review_above_fen,
    }
    Channel => v1::NotificationChannel { name, kind, target, secret, language, delivered, last_error }
    Company => v1::Company { account, sites, excluded_members, allowed_members, channels, revision }
    Alert => pb::Alert { account, number, at, booking, enquiry, reference, summary, text }
    OperationTimes => v1::OperationTimes { operation, setup_s, run_ms_per_piece }
    Counter => v1::Counter { times, one_off_fen, extra_fen, reason, answer_by: answer_by_s; fen_per_piece }
    Job => pb::Job {
        id, lot, plant, member, operations, stage, offer_at, was_offered, review_by, pay_fen, counter,
        counter_fen, has_overrun, one_off_fen, one_off_charged_fen, first_article, first_article_by,
        drawing_revision, is_taken_back, end_cause, acknowledge_by, bars_plant,
    }
    Rejection => pb::Rejection { id, job, lot, pieces, reason, answer_by, remedy, disputed_entry }
    HeldReport => pb::HeldReport {
        id, job, operation, event, doubt, plant_may_confirm, is_confirmed, decide_by,
    }
    Stop => pb::Stop { plant, outside_step, keeper }
    Transfer => pb::Transfer {
        id, lot, is_on_route, position, cargo, from, to, pieces, pieces_received, ready_at, send_by, due,
        sent_at, received_at, is_sending_implied, is_receipt_implied, arranged_by, carrier, tracking_number,
        price_fen, payer,
    }
    Todo => pb::Todo { account, is_waiting, due, lot, kind, subject, operation, plant }
    Debt => pb::Debt { payer, fen }
    Payout => pb::Payout { kind, operation, payer, payee, fen }
    TrackedLot => pb::TrackedLot {
        id, liable, debts, payouts, covered_fen, is_unplaced, extra_fen, decide_by, repromise_by,
        material_missed, is_late, accept_by, accepted_at, is_restarted,
    }
    DrawingRevision => v1::DrawingRevision { number, at: at_s, drawings }
    DrawingReader => pb::DrawingReader { plant, member, drawing, at }
    TimelineEvent => pb::TimelineEvent {
        number, at, subject, members, summary, action, author, uploader, text, files,
    }
    Traveller => pb::Traveller {
        booking, buyer, reference, part, subjects_given, events_given, lots, jobs, transfers, rejections, held,
        revisions, readers, timeline, forfeits_late_credit, todos, next_timeout, derived_at,
    }
    Act => pb::Act {
        booking, action, subject, text, files, pieces, amount_fen, times, promised_by, drawing_revision, job,
        carrier, tracking_number, arranged_by, entry, count, liable, processor, damages_fen, sent_at, wanted,
        fen_per_piece,
    }
    DatedReport => pb::DatedReport { event, started_at, is_confirmed }
    Unplaced => pb::Unplaced { lot, extra_fen }
    Delivered => pb::Delivered { account, channel, number, error }
    FulfilmentImage => pb::FulfilmentImage { travellers, companies, alerts, hourly }
}

map!(mod unless_zero, u32 => Option<u32>, |own| Some(*own).filter(|fen| *fen > 0), |wire| Ok(wire.unwrap_or(0)));

/// Maps enumerations whose unspecified value stands for `None`.
macro_rules! enums {
    ($($own:ident $variants:tt)*) => {$(
        variants! { $own => v1::$own $variants }
        map! {
            Option<$own> => i32,
            |own| own.map_or(0, |own| own.wire()),
            |wire| (wire != 0).then(|| $own::read(wire)).transpose()
        }
    )*};
}

enums! {
    MaterialSupply { BuyerSends, AtPlant }
    Handover { Deliver, Collect }
    ReviewRule { All, NewParts, AboveAmount }
    ChannelKind { Wecom, Dingtalk, Signed, Email, Feishu }
    JobStage { Provisional, Offered, Accepted, Running, Finished, Ended }
    EndCause {
        Replanned, Declined, Unanswered, CounterRefused, TakenBack, Disturbed, Amended, Cancelled,
    }
    FirstArticle { Required, Submitted, Approved }
    Remedy { Remake, Credit, Dispute }
    Arranger { Sender, Receiver, Alliance }
    Cargo { Material, Workpieces, Parts, Return }
    Action {
        AcceptJob, DeclineJob, Counter, ApproveCounter, RefuseCounter, FixPlant, Acknowledge,
        ReportMaterialMissing, WithdrawReport, AttachInspection, SubmitFirstArticle, ApproveFirstArticle,
        RejectFirstArticle, Message, Send, Receive, Wait, PayMore, Cover, AcceptParts, RejectParts, Remake,
        Credit, Object, ConfirmReport, DiscardReport, OpenDrawing, ReportNotReceived, CorrectCount, ReportLost,
        Concede, Rule, StopJob, DropRemake, RequestReturn, NameProcessor, ClaimDamages, BackdateSending, FinishRest,
    }
    TodoKind {
        ReviewJob, AnswerCounter, Start, Finish, Send, Receive, AcknowledgeDrawing, AcknowledgeEnd,
        SubmitFirstArticle, ApproveFirstArticle, DecideUnplaced, InspectParts, AnswerRejection, ResolveShort,
        ConfirmReport, ResolveDispute,
    }
}

map! { Fulfil => pb::Fulfil, |own| command(own), |wire| read_command(wire) }
map! { message "message", Message => v1::TypedMessage, |own| own.into(), |wire| required("message", wire.to_message()) }

fn command(command: &Fulfil) -> pb::Fulfil {
    let (command, layout) = match command {
        Fulfil::Act(act, layout) => (Command::Act(act.wire()), or_default::wire(layout)),
        Fulfil::PutCompany(company) => (Command::PutCompany(company.wire()), None),
        Fulfil::Report(report) => (Command::Report(report.wire()), None),
        Fulfil::Unplaced(unplaced) => (Command::Unplaced(unplaced.wire()), None),
        Fulfil::Delivered(delivered) => (Command::Delivered(delivered.wire()), None),
        Fulfil::BookSlot(request) => (Command::BookSlot(request.wire()), None),
        Fulfil::PutHourly(hourly) => (Command::PutHourly(hourly.wire()), None),
    };
    pb::Fulfil { command: Some(command), layout }
}

fn read_command(wire: pb::Fulfil) -> Result<Fulfil, Refusal> {
    Ok(match required("fulfil.command", wire.command)? {
        Command::Act(act) => Fulfil::Act(Mapped::read(act)?, or_default::read(wire.layout)?),
        Command::PutCompany(company) => Fulfil::PutCompany(Mapped::read(company)?),
        Command::Report(report) => Fulfil::Report(Mapped::read(report)?),
        Command::Unplaced(unplaced) => Fulfil::Unplaced(Mapped::read(unplaced)?),
        Command::Delivered(delivered) => Fulfil::Delivered(Mapped::read(delivered)?),
        Command::BookSlot(request) => Fulfil::BookSlot(Mapped::read(request)?),
        Command::PutHourly(hourly) => Fulfil::PutHourly(Mapped::read(hourly)?),
    })
}
