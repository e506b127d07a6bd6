//! The check that the certificates in use do not expire soon. `acme` reports on its own.

use crate::checks::{Check, Depth, Finding, Subject};
use crate::config::Config;
use crate::tls::{NodeTls, Renewable};
use futures::future::BoxFuture;
use millpool_messages::{Message, msg};
use rustls::pki_types::UnixTime;
use std::sync::Arc;

const WARNING_DAYS: u64 = 30;

/// The certificates that a node reads from files.
pub(crate) struct Expiry {
    node: Option<Arc<Renewable>>,
    ca_expires_at: Option<u64>,
    web: Option<Arc<Renewable>>,
}

impl Expiry {
    pub(crate) fn check(
        config: &Config,
        node: Option<&NodeTls>,
        web: Option<Arc<Renewable>>,
    ) -> Arc<dyn Check> {
        let web_file = config.web.as_ref().and_then(|web| web.tls.as_ref()).map(|(cert, _)| cert);
        Arc::new(Expiry {
            node: node.map(|node| node.own.clone()),
            ca_expires_at: node.and_then(NodeTls::ca_expires_at),
            web: web.filter(|_| web_file != config.tls.as_ref().map(|tls| &tls.cert)),
        })
    }

    fn findings(&self, now: u64) -> Vec<Finding> {
        let end_of = |certificate: &Option<Arc<Renewable>>| certificate.as_ref()?.expires_at();
        let certificates = [
            (
                "tls_cert",
                end_of(&self.node),
                msg!(
                    "certificate-remedy-node",
                    "run millpool-scheduler renew on the folder that init created, or ask your own CA, and replace the node's \
                     file; no restart is needed"
                ),
            ),
            (
                "peer_ca",
                self.ca_expires_at,
                msg!(
                    "certificate-remedy-ca",
                    "trust a new CA on all nodes, agents and clients, issue new certificates, and remove the old CA; see \
                     docs/operators/install.md"
                ),
            ),
            (
                "web_tls_cert",
                end_of(&self.web),
                msg!(
                    "certificate-remedy-web",
                    "get a new certificate from its issuer, and replace the files of web_tls_cert and web_tls_key; no restart \
                     is needed"
                ),
            ),
        ];
        certificates
            .into_iter()
            .filter_map(|(setting, at, remedy)| Some(finding(setting, at?, now, remedy)))
            .collect()
    }
}

impl Check for Expiry {
    fn run(&self, _: Depth) -> BoxFuture<'_, Vec<Finding>> {
        Box::pin(std::future::ready(self.findings(UnixTime::now().as_secs())))
    }
}

fn finding(setting: &str, expires_at: u64, now: u64, remedy: Message) -> Finding {
    let subject = Subject::Certificates;
    let Some(days) = expires_at.checked_sub(now).map(|left_s| left_s / 86_400) else {
        let what = msg!("certificate-expired", "the certificate in {setting} has expired", setting);
        return Finding::error(subject, what, remedy);
    };
    let what =
        msg!("certificate-expires", "the certificate in {setting} expires in {days} days", setting, days);
    if days < WARNING_DAYS { Finding::warning(subject, what, remedy) } else { Finding::ok(subject, what) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::Level;

    #[test]
    fn a_certificate_is_reported_30_days_before_it_expires() {
        let end = 100 * 86_400;
        let expiry = Expiry { node: None, ca_expires_at: Some(end), web: None };
        let levels = [end - 30 * 86_400, end - 30 * 86_400 + 1, end, end + 1]
            .map(|now| Vec::from_iter(expiry.findings(now).iter().map(|finding| finding.level)));
        assert_eq!(levels, [[Level::Ok], [Level::Warning], [Level::Warning], [Level::Error]]);
    }
}
