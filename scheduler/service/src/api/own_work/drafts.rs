//! A draft's life cycle: planning, polling, applying and cancelling.
//!
//! A draft lives only in the leader's memory. Its id is the request id of its commit, so the next
//! leader knows whether it was applied.

use super::registry::{self, Draft, Drafts, Phase, Planned};
use super::scope::Scope;
use super::{catch_up, preview};
use crate::api::background::{detached, patiently, spawn};
use crate::api::status::{failure, refused};
use crate::api::{Core, path};
use crate::planner::own::{OwnRequest, SECONDS_MAX, search_time};
use crate::planner::{Failure, Work};
use crate::wire::Mapped as _;
use millpool_alliance::command::Request;
use millpool_alliance::encoding::checksum;
use millpool_alliance::own::OwnChange;
use millpool_alliance::refusal::within;
use millpool_alliance::{Caller, MemberId, Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::v1;
use prost::Message as _;
use std::sync::{Arc, MutexGuard};
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

/// How long `PlanOwnWork` waits for the preview.
const PLAN_WAIT: Duration = Duration::from_secs(1);
/// How long `GetOwnDraft` does.
const POLL_WAIT: Duration = Duration::from_millis(250);
const MAINTAIN_EVERY: Duration = Duration::from_secs(2);
/// The search time of catching up, and the part of it for the replan that costs nothing.
const CATCH_UP_SECONDS: u32 = 10;
const REPLAN_PARTS: u32 = 4;

/// A checked request.
struct Wanted {
    change: OwnRequest,
    catch_up: Option<catch_up::Wanted>,
    seconds: u32,
}

impl Core {
    /// The drafts of this node's present term as leader.
    pub(super) fn drafts(&self) -> MutexGuard<'_, Drafts> {
        let leadership = self.consensus.leadership();
        self.own_drafts.current(leadership.is_ready.then_some(leadership.term))
    }
}

/// Starts the task that frees old drafts, and stops a former leader's searches.
pub(in crate::api) fn maintain(core: Core) {
    spawn(&core.clone(), async move {
        loop {
            tokio::time::sleep(MAINTAIN_EVERY).await;
            drop(core.drafts());
        }
    });
}

pub(in crate::api) async fn plan(
    core: Core,
    caller: Caller,
    request: v1::PlanOwnWorkRequest,
) -> Result<v1::PlanOwnWorkResponse, Status> {
    let known = find(&core, &caller, &request.draft_id).await?;
    if known.is_none() && committed_at(&core, &caller, &request.draft_id, 0) != Ok(None) {
        return Err(refused(&registry::reused(&request.draft_id)));
    }
    let reader = core.clone();
    let member = caller.clone();
    let checked =
        core.planner.turns.run(Work::Report, caller.clone(), move || read(&reader, &member, request));
    let (new, wanted) = checked.await.map_err(failure)?.map_err(|refusal| refused(&refusal))?;
    let draft = core.drafts().add(new.clone()).map_err(failure)?;
    if Arc::ptr_eq(&draft, &new) {
        spawn(&core, run(core.clone(), caller, new, wanted));
    }
    let summary = draft.summary(PLAN_WAIT).await.ok_or_else(|| failure(Failure::Unknown))?;
    Ok(v1::PlanOwnWorkResponse { header: header(&core), draft: Some(summary) })
}

fn read(
    core: &Core,
    caller: &Caller,
    request: v1::PlanOwnWorkRequest,
) -> Result<(Arc<Draft>, Wanted), Refusal> {
    let state = &core.applied().as_of(core.clock.now_s());
    let scope = Scope::of(caller, &core.rights());
    within("seconds", request.seconds.into(), 0, SECONDS_MAX.into())?;
    let fingerprint = checksum(&request.encode_to_vec());
    let change = OwnChange::read(request.change.unwrap_or_default())?;
    scope.check(state, &change)?;

    if request.catch_up.is_some() && (request.take_back || change != OwnChange::default()) {
        let message = msg!(
            "own-catch-up-alone",
            "catching up cannot be combined with a change or with taking back time; apply that first"
        );
        return Err(Refusal { field: "catch_up".into(), ..Refusal::new(Reason::InvalidField, message) });
    }
    let catch_up =
        request.catch_up.map(|options| catch_up::read(core, state, caller, options)).transpose()?;
    let seconds = if catch_up.is_some() && request.seconds == 0 { CATCH_UP_SECONDS } else { request.seconds };

    let change = OwnRequest {
        member: scope.member.clone(),
        change,
        take_back: request.take_back,
        replans: request.replan,
    };
    Ok((Arc::new(Draft::new(request.draft_id, scope, fingerprint)), Wanted { change, catch_up, seconds }))
}

async fn run(core: Core, caller: Caller, draft: Arc<Draft>, wanted: Wanted) {
    let turns = core.drafts().turns(&draft.scope.member);
    let limit = search_time(&wanted.change, wanted.seconds);
    let queue = if limit.as_secs() == 0 { &turns.short_search } else { &turns.long_search };
    let _turn = tokio::select! {
        biased;
        turn = queue.lock() => turn,
        // A cancelled draft must not hold its change until its turn.
        _ = draft.summary(Duration::MAX) => return,
    };
    draft.advance(Phase::is_planning, Phase::Searching { since: Instant::now(), limit });
    let phase = match search(&core, &caller, &draft, &wanted).await {
        Ok(phase) => phase,
        Err(Failure::Refused(refusal)) => {
            Phase::Refused(Box::new(draft.scope.redact(&core.applied(), refusal)))
        }
        Err(_) => Phase::Lost,
    };
    draft.advance(Phase::is_planning, phase);
}

async fn search(core: &Core, caller: &Caller, draft: &Arc<Draft>, wanted: &Wanted) -> Result<Phase, Failure> {
    let mut scope = draft.scope.clone();
    let mut seconds = wanted.seconds;
    // The replan of catching up is short, and its progress is not the draft's.
    let mut control = draft.control.clone();
    if let Some(catch_up) = &wanted.catch_up {
        scope.plant = Some(catch_up.remedies.plant.clone());
        seconds = seconds.div_ceil(REPLAN_PARTS).min(CATCH_UP_SECONDS);
        control = Default::default();
    }

    let planned = patiently(|| core.planner.plan_own_work(caller, wanted.change.clone(), seconds, &control));
    let Some(planned) = planned.await?.map(Arc::new) else { return Ok(Phase::Cancelled) };
    let member = caller.clone();
    let conclude = move || -> Result<_, Refusal> {
        let planned = if scope.plant.is_some() { Arc::new(scope.confine(&planned)?) } else { planned };
        let take_back_cost = preview::take_back_cost(&member, &planned);
        Ok((v1::OwnDraft { take_back_cost, ..preview::shown(&scope, &planned) }, planned))
    };
    let (mut shown, preview) =
        patiently(|| core.planner.turns.run(Work::Report, caller.clone(), conclude.clone())).await??;

    let mut planned = Planned { preview, offers: Vec::new() };
    if let Some(catch_up) = &wanted.catch_up {
        let time = Duration::from_secs((wanted.seconds - seconds).max(1).into());
        let found =
            core.planner.catch_up(planned.preview.clone(), catch_up.remedies.clone(), time, &draft.control);
        let Some(found) = found.await? else { return Ok(Phase::Cancelled) };

        let (packages, offers) = catch_up.offers(&planned.preview.before, found);
        shown.catch_up = Some(packages);
        planned.offers = offers;
    }

    draft.shown.get_or_init(|| shown);
    planned.preview.draft.refusal.clone().map_or(Ok(Phase::Ready(planned)), |refusal| Err(refusal.into()))
}

pub(in crate::api) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetOwnDraftRequest,
) -> Result<v1::GetOwnDraftResponse, Status> {
    let unknown = || refused(&registry::unknown(&request.draft_id));
    let draft = find(&core, &caller, &request.draft_id).await?.ok_or_else(unknown)?;
    let summary = draft.summary(POLL_WAIT).await.ok_or_else(unknown)?;
    Ok(v1::GetOwnDraftResponse { header: header(&core), draft: Some(summary) })
}

pub(in crate::api) async fn apply(
    core: Core,
    caller: Caller,
    request: v1::ApplyOwnDraftRequest,
) -> Result<v1::ApplyOwnDraftResponse, Status> {
    let id = &request.draft_id;
    let revision = match find(&core, &caller, id).await? {
        Some(draft) => {
            detached(commit(core.clone(), caller, draft, request.package_number)).await?.map_err(failure)?
        }
        None => committed_at(&core, &caller, id, request.package_number)
            .and_then(|at| at.ok_or_else(|| registry::unknown(id)))
            .map_err(|refusal| refused(&refusal))?,
    };
    Ok(v1::ApplyOwnDraftResponse { header: Some(core.header(revision)) })
}

/// Commits a draft once, and returns the revision that has it.
async fn commit(core: Core, caller: Caller, draft: Arc<Draft>, package_number: u32) -> Result<u64, Failure> {
    let turns = core.drafts().turns(&draft.scope.member);
    let _turn = turns.commit.lock().await;
    let not_ready = || {
        let message = msg!(
            "own-draft-not-ready",
            "the draft is cancelled or still being planned; apply one that is ready"
        );
        Failure::from(Refusal::new(Reason::WrongStatus, message))
    };
    let result = match (committed_at(&core, &caller, &draft.id, package_number)?, draft.phase()) {
        (Some(revision), _) => Ok(revision),
        (_, Phase::Ready(planned)) if package_number > 0 || !planned.preview.draft.changes_nothing => {
            within("package_number", package_number.into(), 0, planned.offers.len() as i64)?;
            if !draft.advance(|phase| matches!(phase, Phase::Ready(_)), Phase::Applying(planned.clone())) {
                return Err(not_ready());
            }
            // The draft's phase makes a refusal final, so the request id need not.
            let planner = core.planner.with_doubt(false);
            match package_number.checked_sub(1) {
                Some(index) => {
                    planned.offers[index as usize]
                        .clone()
                        .apply(&core, &caller, key(&draft.id, package_number))
                        .await
                }
                None => planner
                    .apply_own_work(caller, key(&draft.id, 0), planned.preview)
                    .await
                    .map(|outcome| outcome.revision),
            }
        }
        (_, Phase::Applied) if package_number > 0 => return Err(registry::reused(&draft.id).into()),
        (_, Phase::Ready(_) | Phase::Applied) => Ok(core.consensus.revision()),
        (_, Phase::Refused(refusal)) => return Err((*refusal).into()),
        (_, Phase::Lost) => return Err(Failure::Unknown),
        _ => return Err(not_ready()),
    };
    let phase = match (&result, draft.phase()) {
        (Ok(_), _) => Phase::Applied,
        (Err(Failure::Refused(refusal)), _) => Phase::Refused(Box::new(refusal.clone())),
        (_, Phase::Applying(planned)) => Phase::Ready(planned),
        (_, phase) => phase,
    };
    draft.advance(|_| true, phase);
    result
}

pub(in crate::api) async fn cancel(
    core: Core,
    caller: Caller,
    request: v1::CancelOwnDraftRequest,
) -> Result<v1::CancelOwnDraftResponse, Status> {
    if let Some(draft) = find(&core, &caller, &request.draft_id).await? {
        draft.advance(|phase| phase.is_planning() || matches!(phase, Phase::Ready(_)), Phase::Cancelled);
        draft.control.cancel();
    }
    Ok(v1::CancelOwnDraftResponse { header: header(&core) })
}

async fn find(core: &Core, caller: &Caller, id: &str) -> Result<Option<Arc<Draft>>, Status> {
    if MemberId::parse(id).is_err() {
        let accepted = msg!("accepted-id", "1 to 40 lower-case letters, digits and dashes");
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "draft_id", id, accepted)));
    }
    // A deposed leader must not deny a draft that its successor has.
    core.linearize().await?;
    core.must_lead()?;
    Ok(core.drafts().get(&Scope::of(caller, &core.rights()), id))
}

/// The idempotency key of a draft's commit. It depends only on the request, so the next leader finds it.
fn key(id: &str, package_number: u32) -> Request {
    Request { id: id.to_owned(), method: path::ApplyOwnDraft.to_owned(), fingerprint: package_number.into() }
}

/// The revision at which a draft was committed with this package. Refuses if it was with another.
fn committed_at(core: &Core, caller: &Caller, id: &str, package_number: u32) -> Result<Option<u64>, Refusal> {
    match core.consensus.with_view(|view| view.state.0.answered(caller, Some(&key(id, package_number)))) {
        Some(Err(refusal)) if refusal.reason == Reason::RequestIdReused => Err(registry::reused(id)),
        answer => Ok(answer.and_then(Result::ok).map(|(_, revision)| revision)),
    }
}

fn header(core: &Core) -> Option<v1::Header> {
    Some(core.header(core.consensus.revision()))
}
