//! A web certificate from an ACME authority: obtained, stored, and renewed without a restart.
//!
//! Each node orders a certificate of its own for the host of `web_url`. The nodes share only the account key. That lets any of them
//! respond to another's challenge, so it does not matter which one the authority reaches.

mod authority;
mod backoff;
mod challenge;
mod issued;
mod renewal;

use crate::api::Core;
use crate::backoff::pause_after;
use crate::checks::{Check, Depth, Finding, Subject};
use crate::config::AcmeSettings;
use crate::connections;
use crate::failed::Failed;
use authority::{Authority, Refused};
use backoff::Backoff;
use backon::ExponentialBuilder;
use futures::future::BoxFuture;
use issued::{Issued, Store};
use millpool_messages::{Message, msg, printable};
use rustls::pki_types::UnixTime;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;
use tonic::transport::server::TcpIncoming;

/// The first pause after a failure that did not reach the authority.
const FIRST_RETRY: Duration = Duration::from_secs(5);
/// The longest pause, between retries and between looks at the clock.
const PAUSE_MAX: Duration = Duration::from_secs(3600);
const ADVICE_EVERY: Duration = Duration::from_secs(6 * 3600);
/// Let's Encrypt allows one more certificate for a name in this time.
const CERTIFICATE_REFILL_S: u64 = 34 * 3600;
const CAUSE_CHARS_MAX: usize = 500;

/// The certificate of one node.
pub(crate) struct Acme {
    settings: AcmeSettings,
    authority: Authority,
    store: Store,
    current: watch::Sender<Option<Issued>>,
    /// Why the last attempt failed.
    failure: watch::Sender<Option<Failure>>,
}

/// What the renewal carries from one attempt to the next.
struct Progress {
    backoff: Backoff,
    /// A certificate that is served but not stored.
    unsaved: Option<Issued>,
    advice_due: Instant,
}

#[derive(Clone)]
struct Failure {
    cause: String,
    remedy: Message,
}

impl Failure {
    fn new(cause: impl ToString, remedy: Message) -> Self {
        Failure {
            cause: printable(&String::from_iter(cause.to_string().chars().take(CAUSE_CHARS_MAX))),
            remedy,
        }
    }
}

impl Acme {
    /// Reads the account key and the stored certificate, and contacts nobody.
    pub(crate) fn open(settings: &AcmeSettings, data_dir: &Path) -> Result<Arc<Self>, Failed> {
        let store = Store::new(settings, data_dir);
        Ok(Arc::new(Acme {
            settings: settings.clone(),
            authority: Authority::of(settings)?,
            current: watch::Sender::new(store.read()),
            failure: watch::Sender::new(None),
            store,
        }))
    }

    /// Serves the certificate to clients that ask for its name, once there is one, and otherwise that of `fallback`.
    pub(crate) fn resolver(&self, fallback: Arc<dyn ResolvesServerCert>) -> Arc<dyn ResolvesServerCert> {
        Arc::new(Resolver { name: self.settings.name.clone(), current: self.current.subscribe(), fallback })
    }

    /// Responds to challenges and keeps the certificate valid, until the task is aborted.
    pub(crate) async fn run(self: Arc<Self>, core: Core, incoming: TcpIncoming) {
        if core.is_drill() {
            return tracing::info!("a drill copy does not contact the ACME authority");
        }
        core.checks.add(self.clone());
        let router = challenge::router(self.authority.thumbprint(), self.settings.web_url.clone());
        let listener = connections::Http::limited(incoming, connections::CHALLENGES);
        let _ = tokio::join!(axum::serve(listener, router).into_future(), self.keep_valid(&core));
    }

    async fn keep_valid(&self, core: &Core) {
        let failing = metrics::gauge!("millpool_acme_renewal_failing");
        let nodes = || core.consensus.status().members.len() as u64;
        let mut progress =
            Progress { backoff: self.store.read_backoff(), unsaved: None, advice_due: Instant::now() };
        let mut failures = 0;

        loop {
            let failure = self.attempt(&mut progress, nodes()).await.err();
            failing.set(u8::from(failure.is_some()));
            failures = if failure.is_some() { failures + 1 } else { 0 };

            let pause = match progress.backoff.retry_at(nodes()).saturating_sub(now_s()) {
                _ if failure.is_none() => self.until_renewal(),
                0 => retry_pause(failures, random()),
                wait_s => Duration::from_secs(wait_s),
            };
            if let Some(Failure { cause, remedy }) = &failure {
                let name = &self.settings.name;
                tracing::error!(
                    retry_in_s = pause.as_secs(),
                    "cannot obtain or keep a certificate for {name}: {cause}; {remedy}"
                );
            }

            self.failure.send_replace(failure);
            tokio::time::sleep(pause.min(PAUSE_MAX)).await;
        }
    }

    /// Renews the certificate if that is due, and stores it. One that cannot be stored is served anyway, and not ordered again.
    async fn attempt(&self, progress: &mut Progress, nodes: u64) -> Result<(), Failure> {
        if progress.advice_due <= Instant::now() {
            progress.advice_due = Instant::now() + ADVICE_EVERY;
            self.apply_renewal_advice().await;
        }

        progress.backoff.clamp_to_clock(now_s());
        let is_due = self.until_renewal().is_zero();
        if is_due && progress.backoff.retry_at(nodes) <= now_s() {
            let reached = self.authority.reach().await;
            reached.map_err(|error| Failure::new(format!("{error:#}"), self.authority_remedy()))?;
            self.renew(progress).await;
        }

        if let Some(issued) = progress.unsaved.clone() {
            self.save(issued).await?;
            progress.unsaved = None;
        }
        if is_due && progress.backoff != Backoff::default() {
            return Err(self.failure_of(&progress.backoff));
        }
        Ok(())
    }

    async fn apply_renewal_advice(&self) {
        let Some(mut issued) = self.current.borrow().clone() else { return };
        let Some(id) = issued.identifier() else { return };

        if let Some(window) = self.authority.renewal_window(&id).await {
            issued.apply_renewal_advice(window, random());
            self.current.send_replace(Some(issued));
        }
    }

    /// Places one order, and records its outcome.
    async fn renew(&self, progress: &mut Progress) {
        // It is stored as failed first, so that a node that keeps crashing does not keep ordering.
        let mut interrupted = progress.backoff.after_failure(now_s(), random());
        interrupted.other_error = Some("the last order was interrupted".to_owned());
        self.save_backoff(interrupted).await;

        let name = &self.settings.name;
        let replaces = self.current.borrow().as_ref().and_then(Issued::identifier);
        let ordered = self.authority.order(name, replaces).await.and_then(|pem| Ok(Issued::parse(pem)?));

        let failed = progress.backoff.after_failure(now_s(), random());
        progress.backoff = backoff_after(&ordered, failed);
        if let Ok(issued) = ordered {
            tracing::info!(expires_at = issued.expires_at, "obtained a certificate for {name}");
            self.current.send_replace(Some(issued.clone()));
            progress.unsaved = Some(issued);
        }
        self.save_backoff(progress.backoff.clone()).await;
    }

    fn failure_of(&self, backoff: &Backoff) -> Failure {
        let remedy = validation_remedy(&self.settings.name);
        match (&backoff.validation_error, &backoff.other_error) {
            (Some(cause), None) => Failure::new(cause, remedy),
            (Some(cause), Some(later)) => Failure::new(format!("{cause}; {later}"), remedy),
            (None, Some(cause)) => Failure::new(cause, self.authority_remedy()),
            (None, None) => Failure::new(
                "the new certificate is already due for renewal",
                msg!("certificate-remedy-clock", "correct this node's clock"),
            ),
        }
    }

    fn authority_remedy(&self) -> Message {
        msg!(
            "certificate-remedy-authority",
            "check that this node can reach {directory}, or wait if the authority names a rate limit. \
             The node retries by itself",
            directory = self.settings.directory
        )
    }

    async fn save_backoff(&self, backoff: Backoff) {
        let store = self.store.clone();
        if let Ok(Err(cause)) = tokio::task::spawn_blocking(move || store.write_backoff(&backoff)).await {
            tracing::warn!(%cause, "a restart will forget the failed orders for a certificate");
        }
    }

    async fn save(&self, issued: Issued) -> Result<(), Failure> {
        let store = self.store.clone();
        let written = tokio::task::spawn_blocking(move || store.write(&issued)).await;
        written.unwrap_or_else(|error| Err(error.into())).map_err(|error| {
            let folder = self.store.folder.display();
            Failure::new(
                error,
                msg!("certificate-remedy-folder", "let the service write to {folder}", folder),
            )
        })
    }

    fn until_renewal(&self) -> Duration {
        let renew_at = self.current.borrow().as_ref().map_or(0, |issued| issued.renew_at);
        Duration::from_secs(renew_at.saturating_sub(now_s()))
    }
}

fn now_s() -> u64 {
    UnixTime::now().as_secs()
}

fn random() -> u32 {
    getrandom::u32().unwrap_or_default()
}

/// The backoff that follows an order. `failed` already counts it as a failure.
fn backoff_after(ordered: &Result<Issued, Refused>, mut failed: Backoff) -> Backoff {
    match ordered {
        Ok(issued) if issued.renew_at > now_s() => return Backoff::default(),
        // A clock that is ahead would otherwise use up the week's certificates.
        Ok(issued) => {
            failed.validation_error = None;
            failed.retry_after_s = CERTIFICATE_REFILL_S.min(issued.expires_at - issued.renew_at);
        }
        Err(Refused::Validation(cause)) => failed.validation_error = Some(cause.clone()),
        Err(Refused::Limited { cause, retry_after_s }) => {
            failed.other_error = Some(cause.clone());
            failed.retry_after_s = *retry_after_s;
        }
        Err(other) => failed.other_error = Some(other.to_string()),
    }
    failed
}

fn validation_remedy(name: &str) -> Message {
    msg!(
        "certificate-remedy-validation",
        "point {name} only at running nodes with the same acme_key_file, and open their port 80 to the internet; \
         a server in mainland China also needs an ICP filing. The node retries by itself",
        name
    )
}

/// Quadruples with each failure. Up to a quarter is added at random, so that nodes do not ask together.
fn retry_pause(failures: u32, random: u32) -> Duration {
    let pauses =
        ExponentialBuilder::new().with_min_delay(FIRST_RETRY).with_factor(4.0).with_max_delay(PAUSE_MAX);
    let pause = pause_after(failures, pauses);
    pause + pause * (random % 250) / 1000
}

impl Check for Acme {
    fn run(&self, _: Depth) -> BoxFuture<'_, Vec<Finding>> {
        let expires_at = self.current.borrow().as_ref().map(|issued| issued.expires_at);
        let found = finding(&self.settings.name, expires_at, self.failure.borrow().clone(), now_s());
        Box::pin(std::future::ready(vec![found]))
    }
}

fn finding(name: &str, expires_at: Option<u64>, failure: Option<Failure>, now: u64) -> Finding {
    let subject = Subject::Certificates;
    let days = expires_at.filter(|at| *at > now).map(|at| (at - now) / 86_400);
    match (days, failure) {
        (Some(days), None) => Finding::ok(
            subject,
            msg!(
                "certificate-acme-valid",
                "the certificate for {name} is valid for {days} more days, and renews itself",
                name,
                days
            ),
        ),
        (None, None) => Finding::warning(
            subject,
            msg!("certificate-acme-ordered", "a certificate for {name} is being ordered", name),
            validation_remedy(name),
        ),
        (Some(days), Some(Failure { cause, remedy })) => Finding::warning(
            subject,
            msg!(
                "certificate-acme-failing",
                "the certificate for {name} expires in {days} days, and cannot be renewed or stored: {cause}",
                name,
                days,
                cause
            ),
            remedy,
        ),
        (None, Some(Failure { cause, remedy })) => Finding::error(
            subject,
            msg!(
                "certificate-acme-missing",
                "browsers warn, because there is no valid certificate for {name}: {cause}",
                name,
                cause
            ),
            remedy,
        ),
    }
}

struct Resolver {
    name: String,
    current: watch::Receiver<Option<Issued>>,
    fallback: Arc<dyn ResolvesServerCert>,
}

impl std::fmt::Debug for Resolver {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Resolver").field(&self.name).finish()
    }
}

impl ResolvesServerCert for Resolver {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let is_asked = hello.server_name().is_some_and(|name| name.eq_ignore_ascii_case(&self.name));
        let issued = self.current.borrow().as_ref().filter(|_| is_asked).map(|issued| issued.key.clone());
        issued.or_else(|| self.fallback.resolve(hello))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::Level;

    #[test]
    fn retries_slow_down_to_one_an_hour() {
        let pauses = [1, 2, 3, 4, 5, 6, 1000].map(|failures| retry_pause(failures, 0).as_secs());
        assert_eq!(pauses, [5, 20, 80, 320, 1280, 3600, 3600]);
        assert_eq!(retry_pause(2, 249), Duration::from_millis(24_980));
    }

    #[test]
    fn a_rate_limit_does_not_hide_the_failed_validation() {
        let closed = Err(Refused::Validation("port closed".into()));
        let limited = Err(Refused::Limited { cause: "too many".into(), retry_after_s: 900 });

        let first = backoff_after(&closed, Backoff::default().after_failure(0, 0));
        let second = backoff_after(&limited, first.after_failure(60, 0));
        assert_eq!(second.validation_error.as_deref(), Some("port closed"));
        assert_eq!(second.retry_at(1), 960);
    }

    #[test]
    fn a_certificate_near_its_end_is_reported_only_if_renewal_fails() {
        let failure = || Some(Failure::new("refused", Message::new("id", "remedy")));
        for (expires_at, failure, level) in [
            (Some(1001), None, Level::Ok),
            (None, None, Level::Warning),
            (Some(1001), failure(), Level::Warning),
            (Some(1000), failure(), Level::Error),
            (None, failure(), Level::Error),
        ] {
            assert_eq!(finding("pool.example", expires_at, failure, 1000).level, level, "{expires_at:?}");
        }
    }
}
