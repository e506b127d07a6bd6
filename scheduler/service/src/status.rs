//! Refusals and failures as gRPC statuses with machine-readable details.
//!
//! Always ErrorInfo (reason, domain, metadata `field`, `value`, `accepted`); BadRequest where a field is at
//! fault; PreconditionFailure with one violation an obstacle; RetryInfo where trying again helps.

use crate::planner::Failure;
use millpool_alliance::{Reason, Refusal};
use millpool_locales::dated;
use millpool_messages::{Arg, Message, msg};
use std::collections::HashMap;
use std::time::Duration;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, PreconditionViolation, StatusExt as _};

/// The domain of every reason.
pub const DOMAIN: &str = "millpool";

/// A reason that is not the business's, by its name on the wire.
pub mod reasons {
    /// This node does not lead; metadata `leader` has the public address of the one that does.
    pub const NOT_LEADER: &str = "NOT_LEADER";
    /// Nobody leads at the moment.
    pub const NO_LEADER: &str = "NO_LEADER";
    /// More is asked than can be done; try again after the delay.
    pub const OVERLOADED: &str = "OVERLOADED";
    /// It may or may not have been done; repeat it with the same request id.
    pub const OUTCOME_UNKNOWN: &str = "OUTCOME_UNKNOWN";
    /// The node is going down.
    pub const STOPPING: &str = "STOPPING";
    /// The cluster takes only reports until every node is upgraded; repeat it with the same request id.
    pub const UPGRADING: &str = "UPGRADING";
    /// No token, or one that is not good.
    pub const UNAUTHENTICATED: &str = "UNAUTHENTICATED";
    /// The watch's start is no longer kept; metadata `compacted_revision` is the oldest that is.
    pub const COMPACTED: &str = "COMPACTED";
    /// The watcher was too slow; metadata `last_revision` is the last that it was given.
    pub const WATCHER_TOO_SLOW: &str = "WATCHER_TOO_SLOW";
    /// An agent's clock is off.
    pub const CLOCK_SKEW: &str = "CLOCK_SKEW";
    /// A stream's message came out of its order.
    pub const OUT_OF_ORDER: &str = "OUT_OF_ORDER";
    /// The login, password or invitation is wrong.
    pub const SIGN_IN_FAILED: &str = "SIGN_IN_FAILED";
    /// An operator has not approved the application yet.
    pub const NOT_APPROVED: &str = "NOT_APPROVED";
    /// The person is disabled.
    pub const DISABLED: &str = "DISABLED";
    /// Too many attempts or bytes; metadata `retry_after_s` says how long to wait.
    pub const THROTTLED: &str = "THROTTLED";
    /// The object store cannot be reached, or lacks a drawing.
    pub const STORAGE_UNAVAILABLE: &str = "STORAGE_UNAVAILABLE";
    /// The node is a drill copy, or belongs to another cluster than an agent expects.
    pub const WRONG_CLUSTER: &str = "WRONG_CLUSTER";
}

fn code(reason: Reason) -> Code {
    match reason {
        Reason::InvalidField | Reason::RequestIdReused => Code::InvalidArgument,
        Reason::UnknownId => Code::NotFound,
        Reason::AlreadyExists | Reason::AgentAlreadyConnected => Code::AlreadyExists,
        Reason::NotAllowed => Code::PermissionDenied,
        Reason::TooManyHolds | Reason::TooManyBookings | Reason::TooMuchRemembered => Code::ResourceExhausted,
        Reason::EventGap => Code::OutOfRange,
        Reason::RevisionMismatch
        | Reason::NoEligibleMachine
        | Reason::NoCapacity
        | Reason::PlacementConflict
        | Reason::PriceAboveTerms
        | Reason::LaterThanTerms
        | Reason::PlanOutdated
        | Reason::PromiseWorsened
        | Reason::FrozenMoved
        | Reason::HoldExpired
        | Reason::WrongStatus
        | Reason::CreditLimit
        | Reason::WouldDisturb => Code::FailedPrecondition,
    }
}

/// The status of a refusal. Its message gives times as dates; the metadata keeps the API's units.
pub fn refused(refusal: &Refusal) -> Status {
    let code = code(refusal.reason);
    let typed = &refusal.message;
    let (message, mut metadata) = (dated(typed), HashMap::from_iter(typed.to_metadata()));
    for (key, value) in
        [("field", &refusal.field), ("value", &refusal.value), ("accepted", &refusal.accepted)]
    {
        if !value.is_empty() {
            metadata.insert(key.to_owned(), value.clone());
        }
    }
    if typed.is_confirmable() || refusal.field == "confirmed" {
        metadata.insert("confirmable".to_owned(), "true".to_owned());
    }

    for name in ["booking_id", "purchase_id"] {
        if let Some(Arg::Text(id)) = typed.arg(name) {
            metadata.insert(name.to_owned(), id.clone());
        }
    }

    let mut details = ErrorDetails::with_error_info(refusal.reason.code(), DOMAIN, metadata);
    if code == Code::InvalidArgument {
        details.add_bad_request_violation(&refusal.field, &message);
    }
    if code == Code::FailedPrecondition {
        let violations: Vec<PreconditionViolation> = refusal
            .obstacles
            .iter()
            .map(|o| {
                PreconditionViolation::new(
                    o.requirement,
                    format!("operation {}", o.operation),
                    format!(
                        "requested: {}; best available: {}; excludes {} of {} machines",
                        o.asked, o.available, o.excluded, o.of_class
                    ),
                )
            })
            .collect();
        if violations.is_empty() {
            details.add_precondition_failure_violation(refusal.reason.code(), &refusal.field, &message);
        } else {
            details.set_precondition_failure(violations);
        }
    }
    Status::with_error_details(code, &message, details)
}

/// A status with a reason of this module and what a program needs to know.
pub fn failed_with(code: Code, reason: &str, message: Message, metadata: &[(&str, String)]) -> Status {
    let metadata: HashMap<String, String> =
        metadata.iter().map(|(k, v)| ((*k).to_owned(), v.clone())).chain(message.to_metadata()).collect();
    let mut details = ErrorDetails::with_error_info(reason, DOMAIN, metadata);
    if matches!(code, Code::Unavailable | Code::ResourceExhausted) {
        details.set_retry_info(Some(Duration::from_millis(200)));
    }
    Status::with_error_details(code, dated(&message), details)
}

/// [`failed_with`] for a text that cannot be translated.
pub fn failed(code: Code, reason: &str, message: impl Into<String>, metadata: &[(&str, String)]) -> Status {
    failed_with(code, reason, Message::verbatim(message.into()), metadata)
}

/// A transport failure. It has no reason, so its ErrorInfo carries only the message.
pub(super) fn interrupted(code: Code, message: Message) -> Status {
    failed_with(code, "", message, &[])
}

/// The status of a planner's failure.
pub fn failure(failure: Failure) -> Status {
    match failure {
        Failure::Refused(refusal) => refused(&refusal),
        Failure::NotLeader { leader } => {
            let address = leader.map(|hint| hint.addresses.public).unwrap_or_default();
            failed_with(
                Code::Unavailable,
                reasons::NOT_LEADER,
                msg!("node-not-leader", "this node is not the leader; the leader is {address:?}", address),
                &[("leader", address)],
            )
        }
        Failure::Overloaded => failed_with(
            Code::ResourceExhausted,
            reasons::OVERLOADED,
            msg!("node-overloaded", "the node is overloaded; retry after the delay"),
            &[],
        ),
        Failure::Upgrading => failed_with(
            Code::Unavailable,
            reasons::UPGRADING,
            msg!(
                "cluster-upgrading",
                "the cluster is being upgraded, and takes only reports until every node runs the new release; \
                 the operator must upgrade the remaining nodes, or remove those that are lost"
            ),
            &[],
        ),
        Failure::Unknown => failed_with(
            Code::DeadlineExceeded,
            reasons::OUTCOME_UNKNOWN,
            msg!(
                "outcome-unknown",
                "the request may or may not have been applied; retry it with the same request id"
            ),
            &[],
        ),
        Failure::Stopped => failed_with(
            Code::Unavailable,
            reasons::STOPPING,
            msg!("node-stopping", "the node is shutting down"),
            &[],
        ),
    }
}

/// The reason in a status, if it has one.
pub fn reason(status: &Status) -> Option<String> {
    status.get_details_error_info().map(|info| info.reason)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upgrade_tells_writers_to_retry() {
        let status = failure(Failure::Upgrading);

        assert_eq!(status.code(), Code::Unavailable);
        assert_eq!(reason(&status).as_deref(), Some(reasons::UPGRADING));
        assert!(status.get_details_retry_info().is_some());
        assert!(status.message().contains("upgrade the remaining nodes"));
    }

    #[test]
    fn a_message_has_dates_and_its_metadata_the_fields_unit() {
        let accepted = msg!("accepted-future-time", "after {now}", now = 1_795_573_800);
        let status = refused(&Refusal::of_field(Reason::InvalidField, "until_s", 1_795_570_200, accepted));
        let message = r#"until_s is "2026-11-25T01:30:00Z"; accepted: after 2026-11-25T02:30:00Z"#;
        assert_eq!(status.message(), message);
        assert_eq!(status.get_details_bad_request().unwrap().field_violations[0].description, message);
        assert_eq!(status.get_details_error_info().unwrap().metadata["value"], "1795570200");
    }
}
