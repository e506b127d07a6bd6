//! An event's kind, by the stable id of its summary.
//!
//! Timeline events and alerts store no other kind, so their ids are decoded here, and only here.

use millpool_messages::{Arg, Message};
use millpool_proto::v1::EventKind;

const KINDS: &[(EventKind, &[&str])] = &[
    (EventKind::ActionNeeded, &["event-action-needed"]),
    (EventKind::Held, &["event-held"]),
    (EventKind::HoldExpired, &["event-hold-expired"]),
    (EventKind::Booked, &["event-booked", "event-slot-booked"]),
    (EventKind::Amended, &["event-amended", "event-drawing-revised", "event-slot-extended"]),
    (EventKind::Repromised, &["event-repromised", "event-slot-returned"]),
    (EventKind::AtRisk, &["event-late", "event-job-stalled", "event-slot-delayed", "event-slot-lost"]),
    (EventKind::Completed, &["event-completed"]),
    (EventKind::Cancelled, &["event-cancelled"]),
    (EventKind::JobPlanned, &["event-job-planned"]),
    (EventKind::JobOffered, &["event-job-offered"]),
    (EventKind::JobAccepted, &["event-job-accepted", "event-job-accepted-by-rule"]),
    (
        EventKind::JobEnded,
        &[
            "event-job-replanned",
            "event-job-declined",
            "event-job-unanswered",
            "event-job-taken-back",
            "event-job-disturbed",
            "event-job-amended",
            "event-job-cancelled",
            "event-job-stopped",
            "event-job-counter-refused",
            "event-slot-cancelled",
        ],
    ),
    (EventKind::Countered, &["event-countered"]),
    (EventKind::CounterApproved, &["event-counter-approved"]),
    (EventKind::CounterRefused, &["event-counter-refused"]),
    (EventKind::Message, &["event-message"]),
    (EventKind::ReadyToSend, &["event-ready-to-send"]),
    (EventKind::Sent, &["event-sent"]),
    (EventKind::Received, &["event-received", "event-receipt-assumed"]),
    (EventKind::Started, &["event-started", "event-slot-started"]),
    (
        EventKind::Finished,
        &[
            "event-finished",
            "event-finish-assumed",
            "event-rest-finished",
            "event-slot-ended",
            "event-slot-cut-short",
            "event-slot-unused",
        ],
    ),
    (EventKind::Scrapped, &["event-scrapped", "event-lost", "event-lot-lost"]),
    (EventKind::FirstArticleSubmitted, &["event-first-article"]),
    (EventKind::FirstArticleApproved, &["event-first-article-approved"]),
    (EventKind::FirstArticleRejected, &["event-first-article-rejected"]),
    (EventKind::PartsAccepted, &["event-parts-accepted"]),
    (EventKind::PartsRejected, &["event-parts-rejected"]),
    (
        EventKind::RejectionAnswered,
        &[
            "event-remade",
            "event-remake-credited",
            "event-credited",
            "event-objected",
            "event-remake-pending",
        ],
    ),
    (EventKind::Unplaced, &["event-unplaced", "event-stand-in-dear"]),
    (
        EventKind::DisputeChanged,
        &[
            "event-dispute-opened",
            "event-dispute-answered",
            "event-dispute-ruled",
            "event-dispute-resolved",
            "event-ruling-reversed",
            "event-counts-differ",
            "event-escalated",
            "event-conceded",
            "event-ruled-arrived",
            "event-ruled-good",
            "event-damages-claimed",
            "event-claim-granted",
            "event-claim-withdrawn",
            "event-claim-refused",
        ],
    ),
    (
        EventKind::EnquiryChanged,
        &[
            "event-enquiry-asked",
            "event-enquiry-answered",
            "event-enquiry-answered-in-part",
            "event-enquiry-message",
            "event-enquiry-declined",
            "event-enquiry-closed",
            "event-enquiry-unanswered",
            "event-enquiry-expired",
        ],
    ),
    (EventKind::StatementReady, &["event-statement-ready"]),
    (EventKind::OwnOrdersLate, &["own-alert-late"]),
    (EventKind::TokenExpiring, &["event-token-expiring"]),
];

/// The notices without a kind that need no duty.
const FOR_ALL_STAFF: &[&str] = &[
    "event-channel-test",
    "event-company-status",
    "own-alert-pins",
    "overtime-alert-planned",
    "overtime-alert-dropped",
    "overtime-alert-own",
];

pub(super) fn is_for_all_staff(summary: &Message) -> bool {
    FOR_ALL_STAFF.contains(&summary.id())
}

pub(super) fn of(summary: &Message) -> EventKind {
    let id = outcome(summary).id();
    KINDS.iter().find(|(_, ids)| ids.contains(&id)).map_or(EventKind::Other, |(kind, _)| *kind)
}

/// What a timeout has led to, or else the summary itself.
pub(super) fn outcome(summary: &Message) -> &Message {
    match summary.arg("outcome") {
        Some(Arg::Message(outcome)) if is_timeout(summary) => outcome,
        _ => summary,
    }
}

pub(super) fn is_timeout(summary: &Message) -> bool {
    matches!(
        summary.id(),
        "event-timed-out" | "event-job-unanswered" | "event-enquiry-unanswered" | "event-enquiry-expired"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_id_is_in_the_catalogue() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../support/locales/en");
        let files = std::fs::read_dir(folder).unwrap();
        let catalogue: String =
            files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()).collect();

        for id in KINDS.iter().flat_map(|(_, ids)| *ids).chain(FOR_ALL_STAFF) {
            assert!(catalogue.contains(&format!("\n{id} =")), "{id}");
        }
    }

    #[test]
    fn a_timeout_has_the_kind_of_its_outcome() {
        let accepted = Arg::Message(Message::new("event-parts-accepted", ""));
        assert_eq!(
            of(&Message::new("event-timed-out", "").with("outcome", accepted)),
            EventKind::PartsAccepted
        );
    }
}
