//! What `status`, the operator's to-do list and `doctor` say about email.

use super::failure::Undelivered;
use super::queue::{Mailer, blocking, counter};
use super::server::{Email, Server};
use crate::api::Core;
use crate::checks::{Check, Depth, Finding, Subject};
use futures::future::BoxFuture;
use millpool_alliance::State;
use millpool_alliance::fulfilment::ChannelKind;
use millpool_locales::{Locale, Translator};
use millpool_messages::{Message, msg, printable};
use std::sync::Arc;
use std::time::Duration;

/// The limit of a whole session that the operator has asked for.
const DEADLINE: Duration = Duration::from_secs(15);

struct MailCheck {
    core: Core,
    mailer: Option<Mailer>,
}

/// The check of a node's email. `mailer` is None without `smtp_file`, and in a drill.
pub(crate) fn check(core: Core, mailer: Option<Mailer>) -> Arc<dyn Check> {
    // An alert on a counter's increase misses the first one unless the counter starts at zero.
    counter("failed").increment(0);
    Arc::new(MailCheck { core, mailer })
}

/// The notices that wait for email channels. It comes from replicated state, so followers know it too.
#[derive(Default)]
struct Backlog {
    channels: usize,
    notices: usize,
    /// A channel whose notices wait after a failed attempt.
    stuck: Option<Message>,
}

impl Backlog {
    fn of(state: &State) -> Self {
        let mut backlog = Backlog::default();
        for company in state.companies().values() {
            for channel in company.channels.iter().filter(|channel| channel.kind == ChannelKind::Email) {
                let notices = state.alerts_after(&company.account, channel.delivered).count();
                backlog.channels += 1;
                backlog.notices += notices;
                if notices > 0 && !channel.last_error.is_empty() {
                    backlog.stuck.get_or_insert_with(|| {
                        msg!(
                            "mail-channel-error",
                            "the channel \"{channel}\" of \"{company}\" reports: {error}",
                            channel = printable(&channel.name),
                            company = company.account.id(),
                            error = printable(&channel.last_error)
                        )
                    });
                }
            }
        }
        backlog
    }
}

/// Runs one session outside the queue, so that the operator need not wait for the backoff.
async fn at_once(
    mailer: &Mailer,
    session: impl FnOnce(&Server) -> Result<(), Undelivered> + Send + 'static,
) -> Result<(), Undelivered> {
    let server = mailer.server.clone();
    let outcome = tokio::time::timeout(DEADLINE, blocking(move || session(&server))).await;
    outcome.unwrap_or_else(|_| Err(Undelivered::timed_out()))
}

fn test_email(to: &str) -> Email {
    let both = |message: Message, separator| {
        [Locale::Chinese, Locale::English].map(|locale| Translator::of(locale).text(&message)).join(separator)
    };
    Email {
        id: jiff::Timestamp::now().to_string(),
        to: to.to_owned(),
        subject: format!("[Millpool] {}", both(msg!("mail-test-subject", "Test email"), " / ")),
        text: both(msg!("mail-test-text", "This test shows that Millpool can send email to you."), "\n"),
    }
}

fn turn_on() -> Message {
    msg!("mail-remedy-off", "set smtp_file on every node, and restart them")
}

impl MailCheck {
    fn off(&self) -> Message {
        if self.core.is_drill() {
            msg!("mail-off-in-drill", "email is off, because this is a drill copy")
        } else {
            msg!("mail-off", "email is off, because smtp_file is not set")
        }
    }

    fn findings_when_off(&self) -> Vec<Finding> {
        let mut findings = vec![Finding::ok(Subject::Mail, self.off())];
        let channels = Backlog::of(&self.core.consensus.state().state.0).channels;
        if channels > 0 && !self.core.is_drill() {
            let what = msg!(
                "mail-off-with-channels",
                "notices are dropped while a node without smtp_file leads (email channels: {channels})",
                channels
            );
            findings.push(Finding::warning(Subject::Mail, what, turn_on()));
        }
        findings
    }

    async fn findings(&self, depth: Depth) -> Vec<Finding> {
        let Some(mailer) = &self.mailer else { return self.findings_when_off() };
        let probed = if depth == Depth::Probe {
            Some(at_once(mailer, |server| server.probe(DEADLINE)).await)
        } else {
            None
        };
        let Backlog { notices, stuck, .. } = Backlog::of(&self.core.consensus.state().state.0);
        let host = &mailer.server.host;
        // A probe stops before the recipient, so it does not disprove a rate limit.
        let failure = probed.clone().and_then(Result::err).or_else(|| mailer.failure());
        vec![match (failure, stuck) {
            (Some(Undelivered { fault, cause, .. }), _) => {
                let what = msg!(
                    "mail-failing",
                    "email through {host} fails: {cause} (waiting notices: {notices})",
                    host,
                    cause,
                    notices
                );
                Finding::error(Subject::Mail, what, fault.remedy())
            }
            (None, Some(example)) => {
                let what = msg!(
                    "mail-delayed",
                    "email is delayed (waiting notices: {notices}); {example}",
                    notices,
                    example
                );
                let remedy = msg!(
                    "mail-remedy-delayed",
                    "test the mail server with millpool doctor --mail-to ADDRESS, and check that channel's address"
                );
                Finding::warning(Subject::Mail, what, remedy)
            }
            (None, None) if probed.is_some() => Finding::ok(
                Subject::Mail,
                msg!(
                    "mail-ready",
                    "{host} accepts this node as a sender (waiting notices: {notices})",
                    host,
                    notices
                ),
            ),
            (None, None) => Finding::ok(
                Subject::Mail,
                msg!("mail-on", "email goes through {host} (waiting notices: {notices})", host, notices),
            ),
        }]
    }

    async fn test(&self, to: &str) -> Finding {
        let Some(mailer) = &self.mailer else {
            let remedy = if self.core.is_drill() {
                msg!("mail-remedy-drill", "send the test from the live cluster")
            } else {
                turn_on()
            };
            return Finding::error(Subject::Mail, self.off(), remedy);
        };
        let (email, host, to) = (test_email(to), &mailer.server.host, printable(to));
        match at_once(mailer, move |server| server.send(&email, DEADLINE)).await {
            Ok(()) => Finding::ok(
                Subject::Mail,
                msg!("mail-test-sent", "{host} accepted a test email for {to}", host, to),
            ),
            Err(Undelivered { fault, cause, .. }) => Finding::error(
                Subject::Mail,
                msg!("mail-test-failed", "the test email through {host} failed: {cause}", host, cause),
                fault.remedy(),
            ),
        }
    }
}

impl Check for MailCheck {
    fn run(&self, depth: Depth) -> BoxFuture<'_, Vec<Finding>> {
        Box::pin(self.findings(depth))
    }

    fn send_test_mail<'a>(&'a self, to: &'a str) -> BoxFuture<'a, Vec<Finding>> {
        Box::pin(async move { vec![self.test(to).await] })
    }
}
