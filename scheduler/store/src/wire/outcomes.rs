//! Outcome records as messages.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::*;
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

structs! {
    Disagreement => pb::Disagreement {
        subject, lot, kind, supplier, supplier_pieces, objector, objector_pieces, opened_at, answer_by, is_escalated,
        settled_at, settled_pieces, liable,
    }
    PartyClaim => pb::PartyClaim {
        subject, lot, kind, claimant, respondent, fen, sent_at, opened_at, answer_by,
        is_escalated, settled_at, awarded_fen, liable,
    }
    Loss => pb::Loss { subject, lot, operation, pieces, payer, is_unworked }
    Movement => pb::Movement { lot, at, kind, stop, pieces, subject, operation, is_final }
    Turn => pb::Turn { from, party, reason, operation, disputed, is_overdue }
    Delay => pb::Delay { party, reason, operation, disputed, seconds }
    Setback => pb::Setback { party, disputed, starts }
    LotRecord => pb::LotRecord {
        turns, counted_until, delays, setbacks, promised_by, running_since, finish_by, scrapped_before, inspected,
        is_acceptance_assumed, stop_by,
    }
    CausedPayment => pb::CausedPayment { lot, operation, cause, account, fen }
    PayLimit => pb::PayLimit { lot, operation, member, fen }
    DeferredFee => pb::DeferredFee { subject, slot }
    Mark => pb::Mark { subject, kind, other }
    NamedStop => pb::NamedStop { stop, processor }
    OutcomeRecord => pb::Dossier {
        booking, lots, disagreements, losses, movements, payments, pay_limits, fees, marks, processors, claims,
        steps,
    }
    TakenStep => pb::TakenStep { event, action }
    PolicyChange => pb::PolicyChange { policy, switches: extension, expected_revision }
    PolicySwitches => pb::PolicyExtension { fair_outcomes, adaptive_reserves, overtime_limit_fen }
    Processor => v1::Processor { name, address, contact_name, contact_phone }
    OutcomeImage => pb::DossierImage { records: dossiers, policy }
}

variants! {
    DisagreementKind => v1::DisagreementKind { Count, Unsent, Quality, FirstArticle, Finished, Damages, SentEarlier }
}
variants! { MovementKind => v1::MovementKind { Sent, Received, Made, Scrapped, Lost, Rejected, Returned } }
variants! {
    WaitReason => v1::WaitReason { Material, Answer, NewPlace, Start, Finish, Trip, OutsideStep, Delivery, Disagreement }
}
variants! { PaymentCause => pb::PaymentCause { OwnRates, ExtraCost, Trip, Detour, Loss, Delay } }
variants! {
    MarkKind => pb::MarkKind {
        EarlyCounter, Stalled, FirstArticleRejected, CreditAssumed, Returned, Redelivered, Interrupted, Discounted,
        RemakeAlone, WantsRemake, WantsCredit, BoughtBlanks,
    }
}
variants! {
    OrderStage => v1::OrderStage { InProduction, InDelivery, ToInspect, ToResolve, Remaking, Accepted, Cancelled }
}
