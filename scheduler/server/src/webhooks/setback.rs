//! What a company's channel does after a failed attempt.

use super::pace::retry_pause;
use super::send::{Failure, Kind};
use crate::mail::{Fault, Undelivered};
use millpool_locales::Translator;
use millpool_messages::msg;
use std::time::Duration;

/// About a day of retries. Email has no such limit.
const REQUEST_ATTEMPTS: u32 = 150;
/// After this many unexplained refusals of an email's content, about nine minutes, its minimal text is tried.
const FULL_EMAIL_ATTEMPTS: u32 = 10;

#[derive(Debug, PartialEq)]
pub(super) enum Next {
    /// Send it again after this pause.
    Retry(Duration),
    /// Send it again when the mail queue allows.
    Requeue,
    /// Send its events one by one, without users' text and links.
    Shorten,
    /// Give it up.
    Drop,
}

/// A failed attempt. The company sees its cause.
pub(super) struct Setback {
    pub(super) next: Next,
    pub(super) cause: String,
}

/// How far a message has come.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// Counts from 1.
    pub(super) number: u32,
    pub(super) is_minimal: bool,
}

impl Setback {
    pub(super) fn of_request(Failure { kind, cause }: Failure, attempt: Attempt) -> Self {
        let next = match kind {
            Kind::Content if !attempt.is_minimal => Next::Shorten,
            Kind::Temporary(_) if attempt.number < REQUEST_ATTEMPTS => {
                Next::Retry(retry_pause(attempt.number))
            }
            _ => Next::Drop,
        };
        Setback { next, cause }
    }

    pub(super) fn of_email(error: Undelivered, attempt: Attempt, translator: &Translator) -> Self {
        let next = match error.fault {
            Fault::Recipient => Next::Drop,
            fault if fault.affects_all() => Next::Requeue,
            Fault::Text if !attempt.is_minimal => Next::Shorten,
            Fault::Data if !attempt.is_minimal && attempt.number >= FULL_EMAIL_ATTEMPTS => Next::Shorten,
            _ => Next::Retry(retry_pause(attempt.number)),
        };
        let cause = error.cause;
        let shown = match next {
            Next::Drop => msg!("mail-channel-refused", "the address was refused: {cause}", cause),
            Next::Requeue => {
                msg!(
                    "mail-channel-server",
                    "the operator's mail server fails, so notices wait: {cause}",
                    cause
                )
            }
            _ => msg!("mail-channel-retry", "not sent yet, and will be retried: {cause}", cause),
        };
        Setback { next, cause: translator.text(&shown) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_locales::Locale;
    use millpool_messages::Message;

    #[test]
    fn an_email_is_dropped_only_for_its_recipient() {
        let longest = || Next::Retry(Duration::from_secs(600));
        for (fault, number, is_minimal, next) in [
            (Fault::Recipient, 1, false, Next::Drop),
            (Fault::Login, u32::MAX, false, Next::Requeue),
            (Fault::RateLimit, u32::MAX, true, Next::Requeue),
            (Fault::Address, u32::MAX, false, longest()),
            (Fault::Text, 1, false, Next::Shorten),
            (Fault::Text, u32::MAX, true, longest()),
            (Fault::Data, 1, false, Next::Retry(Duration::from_secs(1))),
            (Fault::Data, FULL_EMAIL_ATTEMPTS, false, Next::Shorten),
            (Fault::Data, u32::MAX, true, longest()),
        ] {
            let (error, attempt) =
                (Undelivered::new(fault, Message::verbatim("550")), Attempt { number, is_minimal });
            let setback = Setback::of_email(error, attempt, Translator::of(Locale::English));
            assert_eq!(setback.next, next, "{fault:?} at attempt {number}");
        }
    }
}
