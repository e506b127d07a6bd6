//! The stores, certificates and other files that the settings name.

use crate::acme::Acme;
use crate::backups::BackupStore;
use crate::config::Config;
use crate::failed::{Failed, unread};
use crate::mail::Mailer;
use crate::tls::NodeTls;
use crate::webhooks::Webhooks;
use crate::{certificate, stores, tokens, web};
use millpool_scheduler_service::drawings::DrawingStore;
use std::io;

/// The resources that a node opens before it starts Raft.
pub(super) struct Resources {
    pub(super) drawings: DrawingStore,
    pub(super) tls: Option<NodeTls>,
    pub(super) backups: Option<BackupStore>,
    pub(super) webhooks: Option<Webhooks>,
    pub(super) mailer: Option<Mailer>,
}

impl Resources {
    pub(super) fn open(config: &Config) -> Result<Self, Failed> {
        let drawings = stores::drawing_store(config)?;
        // Only a new node needs its stores to start. After a power cut, a file server that starts late must
        // not stop bookings.
        if !config.data_dir.join("snapshots").exists() {
            stores::folders::check(config)?;
        }

        if config.insecure_dev {
            tracing::warn!("INSECURE DEVELOPMENT MODE: no certificates, and callers are not authenticated");
        }
        let tls = NodeTls::of(config)?;
        let backups = BackupStore::of(config)?;
        let webhooks = Webhooks::of(config)?;
        let mailer = config.smtp_file.as_deref().map(Mailer::of).transpose()?;

        // This is not fatal: the other nodes' certificates may be the wrong ones, and clients can be served.
        if let Err(error) = certificate::check(config) {
            tracing::error!("{error}");
        }

        Ok(Resources { drawings, tls, backups, webhooks, mailer })
    }
}

/// Reads every file that the settings name, without starting a node.
pub fn check_files(config: &Config) -> Result<(), Failed> {
    config.smtp_file.as_deref().map(Mailer::of).transpose()?;
    config.acme.as_ref().map(|acme| Acme::open(acme, &config.data_dir)).transpose()?;
    NodeTls::of(config)?;
    BackupStore::of(config)?;
    Webhooks::of(config)?;
    crate::metrics::collector(config)?;
    config.web.as_ref().map(|web| web::Prepared::of(web, &[])).transpose()?;
    stores::drawing_store(config)?;
    certificate::check(config).map_err(Failed::Tls)?;

    let Some(file) = &config.operator_token_file else { return Ok(()) };
    match tokens::operator_token(file) {
        Err(e) if e.kind() == io::ErrorKind::NotFound && config.single => Ok(()),
        read => read.map(drop).map_err(|source| unread("operator_token_file", file, source)),
    }
}
