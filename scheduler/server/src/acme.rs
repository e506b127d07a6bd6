//! A web certificate from an ACME authority: obtained, stored, and renewed without a restart.
//!
//! Each node orders a certificate of its own for the host of `web_url`. The nodes share only the account key. That lets any of them
//! respond to another's challenge, so it does not matter which one the authority reaches.

mod authority;
mod challenge;
mod issued;

use crate::api::Core;
use crate::checks::{Check, Depth, Finding, Subject};
use crate::config::AcmeSettings;
use crate::connections;
use crate::failed::Failed;
use authority::{Authority, Refused};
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
use tonic::transport::server::TcpIncoming;

const FIRST_RETRY: Duration = Duration::from_secs(5);
/// The longest pause, between retries and between looks at the clock.
const PAUSE_MAX: Duration = Duration::from_secs(3600);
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
        let _ = tokio::join!(axum::serve(listener, router).into_future(), self.keep_valid());
    }

    async fn keep_valid(&self) {
        let failing = metrics::gauge!("millpool_acme_renewal_failing");
        let (mut failures, mut unsaved) = (0, None);
        loop {
            let failure = self.attempt(&mut unsaved).await.err();
            failing.set(u8::from(failure.is_some()));
            let pause = match &failure {
                Some(Failure { cause, remedy }) => {
                    failures += 1;
                    let pause = retry_pause(failures, getrandom::u32().unwrap_or_default());
                    let (name, retry_in_s) = (&self.settings.name, pause.as_secs());
                    tracing::error!(
                        retry_in_s,
                        "cannot obtain or keep a certificate for {name}: {cause}; {remedy}"
                    );
                    pause
                }
                None => {
                    failures = 0;
                    self.until_renewal().min(PAUSE_MAX)
                }
            };
            self.failure.send_replace(failure);
            tokio::time::sleep(pause).await;
        }
    }

    /// Renews the certificate if that is due, and stores it. One that cannot be stored is served anyway, and not ordered again.
    async fn attempt(&self, unsaved: &mut Option<Issued>) -> Result<(), Failure> {
        let is_due = self.until_renewal().is_zero();
        if is_due {
            let issued = self.order().await?;
            tracing::info!(
                expires_at = issued.expires_at,
                "obtained a certificate for {}",
                self.settings.name
            );
            self.current.send_replace(Some(issued.clone()));
            *unsaved = Some(issued);
        }
        if let Some(issued) = unsaved.clone() {
            self.save(issued).await?;
            *unsaved = None;
        }
        // Without the pause after a failure, a clock that is ahead would order certificates without end.
        if is_due && self.until_renewal().is_zero() {
            let remedy = msg!("certificate-remedy-clock", "correct this node's clock");
            return Err(Failure::new("the new certificate is already due for renewal", remedy));
        }
        Ok(())
    }

    async fn order(&self) -> Result<Issued, Failure> {
        let name = &self.settings.name;
        let ordered = self.authority.order(name).await.and_then(|pem| Ok(Issued::parse(pem)?));
        ordered.map_err(|refused| {
            let remedy = match refused {
                Refused::Validation(_) => validation_remedy(name),
                Refused::Request(_) => msg!(
                    "certificate-remedy-authority",
                    "check that this node can reach {directory}, or wait if the authority names a rate limit. The node retries, \
                     at once if you restart it",
                    directory = self.settings.directory
                ),
            };
            Failure::new(refused, remedy)
        })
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
        Duration::from_secs(renew_at.saturating_sub(UnixTime::now().as_secs()))
    }
}

fn validation_remedy(name: &str) -> Message {
    msg!(
        "certificate-remedy-validation",
        "point {name} only at running nodes with the same acme_key_file, and open their port 80 to the internet; \
         a server in mainland China also needs an ICP filing. The node retries, at once if you restart it",
        name
    )
}

/// Quadruples with each failure, because authorities limit failed validations. Up to a quarter is added at random: an authority may
/// give nodes that ask at the same moment one order, which only one of them can finish.
fn retry_pause(failures: u32, random: u32) -> Duration {
    let pause = FIRST_RETRY.saturating_mul(4_u32.saturating_pow(failures - 1)).min(PAUSE_MAX);
    pause + pause * (random % 250) / 1000
}

impl Check for Acme {
    fn run(&self, _: Depth) -> BoxFuture<'_, Vec<Finding>> {
        let expires_at = self.current.borrow().as_ref().map(|issued| issued.expires_at);
        let found = finding(
            &self.settings.name,
            expires_at,
            self.failure.borrow().clone(),
            UnixTime::now().as_secs(),
        );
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
