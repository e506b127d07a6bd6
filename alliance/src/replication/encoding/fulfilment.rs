//! The encoding of the fulfilment types. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::command::{Event, Happening, Left};
use crate::fulfilment::*;
use crate::orders::nc_program::NcProgram;

encode! { struct Position { latitude_e6, longitude_e6 } }
encode! {
    struct Rules {
        enabled, workdays, workday_start_s, workday_end_s, offer_ahead_s, review_s, answer_s, material_transit_s,
        first_article_s, receipt_s, acceptance_s, backdate_s, timeline_keep_s, stand_in_limit_bp,
        early_overrun_bp, duration_min_bp, plant_change_fen, assumed_power_w, grid_origin, webhook_origins,
        service_level_bp, time_spread_bp, learn_times, own_work_breaks_setup,
    }
    later { 1: overtime_limit_fen }
}
encode! { enum MaterialSupply { BuyerSends = 1, AtPlant = 2 } }
encode! { enum Handover { Deliver = 1, Collect = 2 } }
encode! {
    struct OrderOptions {
        preferred_plants, answer,
        material_supply, material_plant, handover, slot, fix_plants, first_article, first_article_s, programs, excluded_members,
        allowed_members, planned_permille,
    }
}
encode! { struct HourlySlot { machine, start, end, allows_remote } }
encode! { struct HourlyMachine { machine, enabled, allows_remote, note } }
encode! { struct NcProgram { operation, name, cycle_ms, travel } }
encode! { enum ReviewRule { All = 1, NewParts = 2, AboveAmount = 3 } }
encode! { enum ChannelKind { Wecom = 1, Dingtalk = 2, Signed = 3, Email = 4, Feishu = 5 } }
encode! { struct Site { plant, address, contact_name, contact_phone, position, review, review_above_fen } }
encode! { struct Channel { name, kind, target, secret, language, delivered, last_error } }
encode! { struct Company { account, sites, excluded_members, allowed_members, channels, revision } }
encode! { struct Alert { account, number, at, booking, enquiry, reference, summary, text } }
encode! { enum JobStage { Provisional = 1, Offered = 2, Accepted = 3, Running = 4, Finished = 5, Ended = 6 } }
encode! {
    enum EndCause {
        Replanned = 1, Declined = 2, Unanswered = 3, CounterRefused = 4, TakenBack = 5, Disturbed = 6,
        Amended = 7, Cancelled = 8,
    }
}
encode! { enum FirstArticle { Required = 1, Submitted = 2, Approved = 3 } }
encode! { enum Remedy { Remake = 1, Credit = 2, Dispute = 3 } }
encode! { struct OperationTimes { operation, setup_s, run_ms_per_piece } }
encode! { struct Counter { times, one_off_fen, extra_fen, reason, answer_by } }
encode! {
    struct Job {
        id, lot, plant, member, operations, stage, offer_at, was_offered, review_by, pay_fen, counter,
        counter_fen, has_overrun, one_off_fen, one_off_charged_fen, first_article, first_article_by,
        drawing_revision, is_taken_back, end_cause, acknowledge_by, bars_plant,
    }
}
encode! { struct Rejection { id, job, lot, pieces, reason, answer_by, remedy, disputed_entry } }
encode! { struct HeldReport { id, job, operation, event, doubt, plant_may_confirm, is_confirmed, decide_by } }
encode! { enum Arranger { Sender = 1, Receiver = 2, Alliance = 3 } }
encode! { enum Cargo { Material = 1, Workpieces = 2, Parts = 3, Return = 4 } }
encode! { struct Stop { plant, outside_step, keeper } }
encode! {
    struct Transfer {
        id, lot, is_on_route, position, cargo, from, to, pieces, pieces_received, ready_at, send_by, due,
        sent_at, received_at, is_sending_implied, is_receipt_implied, arranged_by, carrier, tracking_number,
        price_fen, payer,
    }
}
encode! {
    enum Action {
        AcceptJob = 1, DeclineJob = 2, Counter = 3, ApproveCounter = 4, RefuseCounter = 5, FixPlant = 6,
        Acknowledge = 7, ReportMaterialMissing = 8, WithdrawReport = 9, AttachInspection = 10,
        SubmitFirstArticle = 11, ApproveFirstArticle = 12, RejectFirstArticle = 13, Message = 14, Send = 15,
        Receive = 16, Wait = 17, PayMore = 18, Cover = 19, AcceptParts = 20, RejectParts = 21, Remake = 22,
        Credit = 23, Object = 24, ConfirmReport = 25, DiscardReport = 26, OpenDrawing = 27,
        ReportNotReceived = 28, CorrectCount = 29, ReportLost = 30, Concede = 31, Rule = 32, StopJob = 33,
        DropRemake = 34, RequestReturn = 35, NameProcessor = 36, ClaimDamages = 37, BackdateSending = 38,
        FinishRest = 39,
    }
}
encode! {
    enum TodoKind {
        ReviewJob = 1, AnswerCounter = 2, Start = 3, Finish = 4, Send = 5, Receive = 6, AcknowledgeDrawing = 7,
        AcknowledgeEnd = 8, SubmitFirstArticle = 9, ApproveFirstArticle = 10, DecideUnplaced = 11,
        InspectParts = 12, AnswerRejection = 13, ResolveShort = 14, ConfirmReport = 15, ResolveDispute = 16,
    }
}
encode! { struct Todo { account, is_waiting, due, lot, kind, subject, operation, plant } }
encode! { struct Debt { payer, fen } }
encode! { struct Payout { kind, operation, payer, payee, fen } }
encode! {
    struct TrackedLot {
        id, liable, debts, payouts, covered_fen, is_unplaced, extra_fen, decide_by, repromise_by,
        material_missed, is_late, accept_by, accepted_at, is_restarted,
    }
}
encode! { struct DrawingRevision { number, at, drawings } }
encode! { struct DrawingReader { plant, member, drawing, at } }
encode! {
    struct TimelineEvent {
        number, at, subject, members, summary, action, author, uploader, text, files,
    }
}
encode! {
    struct Traveller {
        booking, buyer, reference, part, subjects_given, events_given, lots, jobs, transfers, rejections, held,
        revisions, readers, timeline, forfeits_late_credit, todos, next_timeout,
    } later { 1: derived_at }
}

// Held reports.
encode! { struct Event { seq, at, machine, what } }
encode! { struct Left { at, work_s } }
encode! {
    enum Happening {
        State(state) = 0,
        Started { booking, operation } = 1,
        Progress { booking, operation, pieces_good, expected_end, left } = 2,
        Finished { booking, operation, pieces_good, pieces_scrapped, measured_s, energy_wh, energy_measured, by_hand } = 3,
        Scrapped { booking, operation, pieces_scrapped, reason } = 4,
        Down { reason, typed_reason, expected_until, is_over } = 5,
        Up = 6,
        Operated { session, nonce, outcome, taken_back } = 7,
        Gap { seconds } = 8,
        Paused { booking, operation, pieces_good, expected_until } = 9,
    }
}

// Outcome records.
encode! { struct PolicySwitches {} later { 1: fair_outcomes, 2: adaptive_reserves, 3: overtime_limit_fen } }
encode! {
    enum DisagreementKind {
        Count = 1, Unsent = 2, Quality = 3, FirstArticle = 4, Finished = 5, Damages = 6, SentEarlier = 7,
    }
}
encode! {
    struct PartyClaim {
        subject, lot, kind, claimant, respondent, fen, sent_at, opened_at, answer_by,
        is_escalated, settled_at, awarded_fen, liable,
    }
}
encode! {
    struct Disagreement {
        subject, lot, kind, supplier, supplier_pieces, objector, objector_pieces, opened_at, answer_by, is_escalated, settled_at,
        settled_pieces, liable,
    }
}
encode! { struct Loss { subject, lot, operation, pieces, payer, is_unworked } }
encode! { enum MovementKind { Sent = 1, Received = 2, Made = 3, Scrapped = 4, Lost = 5, Rejected = 6, Returned = 7 } }
encode! { struct Movement { lot, at, kind, stop, pieces, subject, operation, is_final } }
encode! {
    enum WaitReason {
        Material = 1, Answer = 2, NewPlace = 3, Start = 4, Finish = 5, Trip = 6, OutsideStep = 7, Delivery = 8, Disagreement = 9,
    }
}
encode! { struct Turn { from, party, reason, operation, disputed, is_overdue } }
encode! { struct Delay { party, reason, operation, disputed, seconds } }
encode! { struct Setback { party, disputed, starts } }
encode! {
    struct LotRecord {
        turns, counted_until, delays, setbacks, promised_by, running_since, finish_by, scrapped_before, inspected, is_acceptance_assumed,
        stop_by,
    }
}
encode! { enum PaymentCause { OwnRates = 1, ExtraCost = 2, Trip = 3, Detour = 4, Loss = 5, Delay = 6 } }
encode! { struct CausedPayment { lot, operation, cause, account, fen } }
encode! { struct PayLimit { lot, operation, member, fen } }
encode! { struct DeferredFee { subject, slot } }
encode! {
    enum MarkKind {
        EarlyCounter = 1, Stalled = 2, FirstArticleRejected = 3, CreditAssumed = 4, Returned = 5, Redelivered = 6,
        Interrupted = 7, Discounted = 8, RemakeAlone = 9, WantsRemake = 10, WantsCredit = 11, BoughtBlanks = 12,
    }
}
encode! { struct Mark { subject, kind, other } }
encode! { struct Processor { name, address, contact_name, contact_phone } }
encode! { struct NamedStop { stop, processor } }
encode! {
    struct OutcomeRecord { booking, lots, disagreements, losses, movements, payments, pay_limits, fees, marks, processors }
    later { 1: claims, 2: steps }
}
encode! {
    struct TakenStep { event }
    with |sink, action| {
        // Exceptions are numbered among themselves, from 1.
        let exceptions = Action::ALL.iter().filter(|it| it.is_exception());
        sink.word(exceptions.take_while(|it| *it != action).count() as u64 + 1);
    }
}
