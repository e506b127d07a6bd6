//! Admitting a request, and the `Core` that serves it with its caller's rights.

use super::Core;
use super::access::{self, Grant, Standing};
use super::status::{failed, reasons};
use super::stream::Answers;
use crate::consensus::View;
use crate::replica::Replica;
use futures::{StreamExt as _, stream};
use millpool_alliance::Caller;
use millpool_alliance::ledger::Actor;
use millpool_alliance::people::{Duties, Holder, Rights};
use std::sync::Arc;
use std::time::Duration;
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

/// How often an idle stream's access is checked. It is also checked before every message.
const RECHECK: Duration = Duration::from_secs(1);

impl Core {
    /// The caller, if it may call `path`.
    pub async fn admit(&self, path: &str, metadata: &MetadataMap) -> Result<Caller, Status> {
        let grant = self.grant_for(path, metadata).await?;
        grant.authorise(path).map(|()| grant.identity.caller)
    }

    /// The same, with a core that reads with the caller's rights and writes in its name. It waits for a format upgrade.
    pub async fn enter(&self, path: &str, metadata: &MetadataMap) -> Result<(Core, Caller), Status> {
        let grant = self.grant_for(path, metadata).await?;
        grant.authorise(path)?;
        self.await_format(path).await?;

        let caller = grant.identity.caller.clone();
        Ok((self.clone().serving(grant), caller))
    }

    /// The caller.
    pub async fn caller(&self, metadata: &MetadataMap) -> Result<Caller, Status> {
        self.authenticate(metadata).await.map(|grant| grant.identity.caller)
    }

    /// A token that is not known here may be newer than what this node has applied.
    pub(super) async fn authenticate(&self, metadata: &MetadataMap) -> Result<Grant, Status> {
        let is_first = || {
            access::bearer(metadata).is_some_and(|token| self.first_token.get() == Some(&access::hash(token)))
        };
        let look = || {
            let now = self.clock.now_s();
            self.consensus.with_view(|view| match self.access.grant(metadata, &view.state, now) {
                Err(_) if view.state.0.principals().is_empty() && is_first() => {
                    let message = "the cluster is still forming; if this lasts, read the nodes' logs";
                    Err(failed(Code::Unavailable, reasons::NO_LEADER, message, &[]))
                }
                grant => grant,
            })
        };
        let known = look();
        let is_unknown = known.as_ref().is_err_and(|status| status.code() == Code::Unauthenticated);
        if !is_unknown || !metadata.contains_key("authorization") || self.consensus.leadership().is_ready {
            return known;
        }
        let current = self.consensus.linearize().await;
        current.map_err(|e| failed(Code::Unavailable, reasons::NO_LEADER, e.to_string(), &[]))?;
        look()
    }

    pub(super) fn serving(mut self, grant: Grant) -> Core {
        let named = match &grant.identity.holder {
            Holder::Person(person) => Some((person.login.clone(), person.name.clone(), String::new())),
            Holder::Token(token) => Some((String::new(), String::new(), token.name.clone())),
            Holder::Principal => None,
        };
        if let Some((login, name, token)) = named {
            self.planner = self.planner.acting(Some(Arc::new(Actor::new(
                grant.identity.caller.clone(),
                login,
                name,
                token,
            ))));
        }
        self.grant = Some(Arc::new(grant));
        self
    }

    /// The caller's rights; full for the node's own work.
    pub(super) fn rights(&self) -> Rights {
        self.grant.as_ref().map(|grant| grant.identity.rights.clone()).unwrap_or_default()
    }

    /// The hash of the caller's token or session.
    pub(super) fn token(&self) -> Option<[u8; 32]> {
        self.grant.as_ref()?.token
    }

    /// Refuses a caller who has none of these duties.
    pub(super) fn require(&self, duties: Duties) -> Result<(), Status> {
        access::require(&self.rights(), duties)
    }

    /// The applied state, for the caller's rights.
    pub(super) fn callers_view(&self) -> Arc<View<Replica>> {
        let (view, rights) = (self.consensus.state(), self.rights());
        if rights.are_full() {
            return view;
        }
        let mut view = View::clone(&view);
        view.state.0 = view.state.0.seen_with(&rights);
        Arc::new(view)
    }

    pub(super) fn standing(&self, caller: &Caller) -> Standing {
        Standing { caller: caller.clone(), rights: self.rights(), token: self.token() }
    }

    /// Refuses to go on serving a caller whose access has ended or changed.
    pub(super) fn still_admits(&self, standing: &Standing) -> Result<(), Status> {
        let now = self.clock.now_s();
        self.consensus.with_view(|view| standing.check(&view.state, now))
    }

    /// Ends a stream with an error as soon as the caller's access ends or changes.
    pub fn until_access_ends<T: Send + 'static>(self, answers: Answers<T>) -> Answers<T> {
        let Some(standing) = self.grant.as_ref().map(|grant| self.standing(&grant.identity.caller)) else {
            return answers;
        };
        let checked = stream::unfold(Some((Box::new((self, standing)), answers)), |open| async move {
            let (access, mut answers) = open?;
            loop {
                let next = tokio::time::timeout(RECHECK, answers.next()).await;
                if let Err(ended) = access.0.still_admits(&access.1) {
                    return Some((Err(ended), None));
                }
                if let Ok(answer) = next {
                    return Some((answer?, Some((access, answers))));
                }
            }
        });
        Box::pin(checked.fuse())
    }
}
