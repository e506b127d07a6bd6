//! `OwnSyncService`: an import of some orders, which is planned and committed in one call.

use super::orders::plant_filter;
use super::preview;
use super::scope::Scope;
use super::sync_rows::Rows;
use crate::api::background::detached;
use crate::api::status::{failure, refused};
use crate::api::{Core, key, path};
use crate::planner::list::Control;
use crate::planner::own::{OwnRequest, Preview, search_time};
use crate::planner::{Failure, Work};
use futures::future::BoxFuture;
use millpool_alliance::command::Request;
use millpool_alliance::own::OwnChange;
use millpool_alliance::refusal::within;
use millpool_alliance::{Caller, PlantId, Reason, Refusal, State};
use millpool_messages::{List, msg};
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

/// Most orders of a request, and most references to finish.
pub(in crate::api) const ORDERS_MAX: usize = 1000;
/// The longest search, so that the response comes within a client's usual timeout.
const SEARCH_MAX_S: u32 = 2;
/// How often a request is planned again because the plan has changed meanwhile.
const RETRIES_MAX: u32 = 2;

/// A checked request.
struct Import {
    core: Core,
    caller: Caller,
    key: Request,
    /// Limited to `plant`.
    scope: Scope,
    plant: PlantId,
    request: v1::SyncOwnOrdersRequest,
}

pub(in crate::api) async fn sync(
    core: Core,
    caller: Caller,
    mut request: v1::SyncOwnOrdersRequest,
) -> Result<v1::SyncOwnOrdersResponse, Status> {
    let key = key(path::SyncOwnOrders, &std::mem::take(&mut request.request_id), &request)?;
    core.linearize().await?;
    let plant = check(&core.applied(), &caller, &request).map_err(|refusal| refused(&refusal))?;
    let scope = Scope { plant: Some(plant.clone()), ..Scope::of(&caller, &core.rights()) };

    // A member's commits take turns, so a retry waits for its first attempt.
    let turns = core.drafts().turns(&scope.member);
    let import = Arc::new(Import { core, caller, key, scope, plant, request });
    let (is_awaited, _waiting) = tokio::sync::oneshot::channel::<()>();
    let done = detached(async move {
        let _turn = turns.commit.lock().await;
        if is_awaited.is_closed() {
            return Err(Failure::Unknown);
        }
        import.run().await
    });
    done.await?.map_err(failure)
}

/// Checks what concerns the whole request, and returns its plant.
fn check(state: &State, caller: &Caller, request: &v1::SyncOwnOrdersRequest) -> Result<PlantId, Refusal> {
    within("orders (count)", request.orders.len() as i64, 0, ORDERS_MAX as i64)?;
    within("finish (count)", request.finish.len() as i64, 0, ORDERS_MAX as i64)?;

    let named = plant_filter(state, caller, &request.plant_id)?;
    let own = state.plants().values().filter(|it| it.member.as_str() == caller.id.as_str());
    let plants: Vec<&PlantId> = own
        .map(|it| &it.id)
        .filter(|id| state.viewer().cover(Some(id)) && named.as_ref().is_none_or(|named| named == *id))
        .collect();

    match plants[..] {
        [only] => Ok(only.clone()),
        _ => {
            let choices = List::new(plants.iter().map(|id| id.to_string()), ", ");
            let accepted = msg!("accepted-one-of", "{choices}", choices);
            Err(Refusal::of_field(Reason::InvalidField, "plant_id", &request.plant_id, accepted))
        }
    }
}

impl Import {
    async fn run(self: &Arc<Self>) -> Result<v1::SyncOwnOrdersResponse, Failure> {
        for _ in 0..RETRIES_MAX {
            match self.attempt().await {
                Err(Failure::Refused(refusal)) if refusal.reason == Reason::RevisionMismatch => {}
                outcome => return outcome,
            }
        }
        self.attempt().await
    }

    async fn attempt(self: &Arc<Self>) -> Result<v1::SyncOwnOrdersResponse, Failure> {
        let is_repeated = self.core.applied().answered(&self.caller, Some(&self.key)).transpose()?.is_some();
        let rows =
            self.off_runtime(|it| Rows::checked(&it.state(), &it.scope, &it.plant, &it.request)).await??;

        let change = rows.change();
        let is_empty = change.orders.is_empty() && change.finish.is_empty();
        let planned = if is_repeated || is_empty { None } else { Some(self.commit(change).await?) };

        // The change may be stored by now, so a failure must not say that nothing was done.
        self.off_runtime(move |it| it.response(&rows, planned.as_deref())).await.map_err(|_| Failure::Unknown)
    }

    /// Its steps are boxed, because each holds several states.
    async fn commit(self: &Arc<Self>, change: OwnChange) -> Result<Arc<Preview>, Failure> {
        let found = self.search(change).await?.ok_or(Failure::Stopped)?;
        let planned = self.off_runtime(move |it| it.scope.confine(&found).map(Arc::new)).await??;

        if !planned.draft.changes_nothing {
            self.store(planned.clone()).await?;
        }
        Ok(planned)
    }

    fn search(&self, change: OwnChange) -> BoxFuture<'_, Result<Option<Arc<Preview>>, Failure>> {
        let wanted =
            OwnRequest { member: self.scope.member.clone(), change, take_back: false, replans: false };
        let is_small = search_time(&wanted, 0).as_secs() < u64::from(SEARCH_MAX_S);
        let seconds = if is_small { 0 } else { SEARCH_MAX_S };

        Box::pin(async move {
            let found =
                self.core.planner.plan_own_work(&self.caller, wanted, seconds, &Control::default()).await;
            found.map(|preview| preview.map(Arc::new))
        })
    }

    fn store(&self, planned: Arc<Preview>) -> BoxFuture<'_, Result<(), Failure>> {
        // A refusal must not use up the request id, because the next attempt needs it.
        let planner = self.core.planner.with_doubt(false);
        Box::pin(async move {
            planner.apply_own_work(self.caller.clone(), self.key.clone(), planned).await.map(drop)
        })
    }

    fn response(&self, rows: &Rows, planned: Option<&Preview>) -> v1::SyncOwnOrdersResponse {
        let state = self.state();
        let draft = planned.map(|planned| preview::shown(&self.scope, planned)).unwrap_or_default();

        v1::SyncOwnOrdersResponse {
            header: Some(self.core.header(state.revision())),
            results: rows.results(&state, &self.scope, planned),
            orders_newly_late: draft.orders_newly_late,
            notes: [draft.overruled, draft.doubts].concat(),
        }
    }

    fn state(&self) -> State {
        self.core.applied().as_of(self.core.clock.now_s())
    }

    async fn off_runtime<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Import) -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let import = self.clone();
        self.core.planner.turns.run(Work::Report, self.caller.clone(), move || work(&import)).await
    }
}
