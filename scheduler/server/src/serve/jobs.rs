//! A node's background work: notifications, file copies, certificate renewal and metrics.

use super::listeners::AcmeListener;
use crate::api::Core;
use crate::config::Config;
use crate::mail::Mailer;
use crate::webhooks::{Channels, Paces, Webhooks};
use futures::future::BoxFuture;
use millpool_metrics::{Showing, Shown};
use tokio::task::JoinHandle;

/// The background tasks that are aborted at shutdown.
pub(super) struct Jobs(Vec<JoinHandle<()>>);

impl Jobs {
    pub(super) fn start(
        core: &Core,
        config: &Config,
        file_work: BoxFuture<'static, ()>,
        mailer: Option<Mailer>,
        acme: Option<AcmeListener>,
        webhooks: Option<Webhooks>,
    ) -> Self {
        let paces = Paces::default();
        let mut tasks = Vec::new();

        if !core.is_drill() {
            let web_url = config.web.as_ref().and_then(|web| web.url.clone());
            tasks.push(tokio::spawn(Channels::new(core.clone(), mailer, paces.clone(), web_url).run()));
        }

        tasks.push(tokio::spawn(crate::metrics::watch_disk(config.data_dir.clone())));
        tasks.push(tokio::spawn(file_work));

        if let Some(AcmeListener { client, incoming }) = acme {
            tasks.push(tokio::spawn(client.run(core.clone(), incoming)));
        }
        if let Some(webhooks) = webhooks {
            tasks.push(tokio::spawn(webhooks.run(core.clone(), paces)));
        }
        if let Some(invitation) = config.operator_invitation.clone() {
            tasks.push(tokio::spawn(invitation.store(core.clone())));
        }

        Jobs(tasks)
    }

    pub(super) fn abort(self) {
        self.0.iter().for_each(JoinHandle::abort);
    }
}

/// Starts the metrics export, which refreshes the gauges each time.
pub(super) fn export_metrics(metrics: Shown, core: Core) -> Showing {
    metrics.begin(Box::new(move || crate::metrics::gauges(&core)))
}
