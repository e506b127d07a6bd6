//! Running drafts beside the planner, committing them, and repairing own plans after disturbances.

use super::catch_up::{self, CatchUp, Remedies};
use super::rebase::{self, Base};
use super::search::{Candidate, Effort, Search};
use super::{Draft, OwnRequest, REPAIR_EVERY_S, breaks_preview, room, sequence};
use crate::consensus::{self, Offload};
use crate::list::{Control, acquire};
use crate::requests::handle::{Handle, WeakHandle};
use crate::view::View;
use crate::{Failure, operator};
use millpool_alliance::command::Request;
use millpool_alliance::own::Edit;
use millpool_alliance::{Caller, Command, MemberId, Outcome, Refusal, State};
use millpool_scheduler_store::replica::Replica;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// The effort of an automatic repair, and of every search in a simulation.
const SHORT: Effort = Effort::Iterations(200);
/// The longest search of a replan that names no time.
const REPLAN: Duration = Duration::from_secs(4);
/// How often the leader looks for disturbed plans.
const POLL: Duration = Duration::from_secs(1);

/// A draft, with the states without and with it.
pub struct Preview {
    /// The draft.
    pub draft: Draft,
    /// The state that it was planned on.
    pub before: State,
    /// That state with the draft's schedules.
    pub after: State,
}

/// The time limit of a search: `seconds`, or a time that suits the size of the change if that is 0.
pub fn search_time(request: &OwnRequest, seconds: u32) -> Duration {
    match seconds {
        0 => {
            let orders = request.change.orders.len() as u64;
            let time =
                Duration::from_millis(600 + 15 * orders.min(250) + 2 * orders.saturating_sub(250).min(8000));
            if request.is_replan() { time.max(REPLAN) } else { time }
        }
        _ => Duration::from_secs(seconds.into()),
    }
}

impl Handle {
    /// Plans a change for at most `seconds`, or for a time that suits its size if that is 0. None if it was cancelled.
    pub async fn plan_own_work(
        &self,
        caller: &Caller,
        request: OwnRequest,
        seconds: u32,
        control: &Control,
    ) -> Result<Option<Preview>, Failure> {
        let time = search_time(&request, seconds);
        // Short searches have their own queue, so that one company's import does not hold up another's planning board.
        let permits = if time.as_secs() == 0 { &self.lists.own_short } else { &self.lists.own_long };
        let Some(_permit) = acquire(permits, control).await else { return Ok(None) };
        let effort = if self.offload == Offload::Inline { SHORT } else { Effort::Time(time) };
        let (before, control) = (self.state(Some(caller.clone()), 0).await?, control.clone());
        self.beside(move || {
            let draft = super::plan(&before, &request, effort, &control)?;
            let after = before.with_own_edit(&draft.edit)?;
            Ok((!control.is_cancelled()).then_some(Preview { draft, before, after }))
        })
        .await
    }

    /// Searches for the packages that improve on a `replan`. None if it was cancelled.
    pub async fn catch_up(
        &self,
        replan: Arc<Preview>,
        remedies: Remedies,
        time: Duration,
        control: &Control,
    ) -> Result<Option<CatchUp>, Failure> {
        let Some(_permit) = acquire(&self.lists.own_long, control).await else { return Ok(None) };
        let effort = if self.offload == Offload::Inline { SHORT } else { Effort::Time(time) };
        let control = control.clone();

        self.beside(move || {
            let found = catch_up::plan(&replan.before, &replan.draft.edit, &remedies, effort, &control)?;
            Ok((!control.is_cancelled()).then_some(found))
        })
        .await
    }

    /// Commits a draft, unless it would now make an order late that its preview shows on time.
    pub async fn apply_own_work(
        &self,
        caller: Caller,
        request: Request,
        preview: Arc<Preview>,
    ) -> Result<Arc<Outcome>, Failure> {
        let state = self.state(Some(caller.clone()), 0).await?;
        let edit = match state.answered(&caller, Some(&request)) {
            Some(_) => preview.draft.edit.clone(),
            None => self.beside(move || preview.edit_for(&state)).await?,
        };

        self.commit_own_edit(caller, Some(request), edit).await
    }

    /// Commits an edit in as many parts as it needs.
    pub async fn commit_own_edit(
        &self,
        caller: Caller,
        request: Option<Request>,
        edit: Edit,
    ) -> Result<Arc<Outcome>, Failure> {
        let mut outcome = Err(Failure::Unknown);
        for part in edit.into_parts() {
            let request = request.clone().filter(|_| !part.has_more);
            outcome = Ok(self.execute(caller.clone(), request, Command::OwnEdit(part.into())).await?);
        }
        outcome
    }

    /// Runs `work` at a lower priority than bookings.
    async fn beside<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, Refusal> + Send + 'static,
    ) -> Result<T, Failure> {
        // Both hold whole states. Unboxed, their copies fill the stack of an unoptimised build.
        let work = Box::new(work);
        let done = self.offload.run_low_priority(move || work().map(Box::new)).await;

        Ok(*done.map_err(|_| Failure::Unknown)??)
    }

    async fn repair_own_work(&self, member: MemberId) -> Result<(), Failure> {
        let state = self.state(None, 0).await?;
        let found = self.beside(move || Ok(super::repair(&state, &member, SHORT))).await?;
        let Some(edit) = found else { return Ok(()) };

        let latest = self.state(None, 0).await?;
        let edit = self.beside(move || super::confirm_repair(View::of(&latest), edit, SHORT)).await?;
        self.commit_own_edit(operator(), None, edit).await.map(drop)
    }
}

impl Preview {
    /// The edit that gives what was previewed in a later state. If a repair has moved work since, the edit restores the
    /// previewed sequence, and lets pool work with slack wait for it.
    pub(super) fn edit_for(&self, state: &State) -> Result<Edit, Refusal> {
        let state = View::of(state);
        let control = Control::default();
        let search = Search::new(state, SHORT, &control);
        let previewed = &self.draft.edit;
        let shown = self.after.own_plan(&previewed.member).ok_or_else(Edit::outdated)?;
        let base = Base::of(View::of(&self.before), previewed);
        let holds = |it: &Candidate| {
            !breaks_preview(&it.edit, &shown, state, &it.own())
                && room::keeps_reserves(state, it.after.view(), &it.edit)
        };

        if let Some(same) = search.judge(rebase::onto(state, previewed, &shown, base)?).ok().filter(holds) {
            return Ok(same.edit);
        }

        let plants = previewed.plants(shown.book);
        let mut edit = Edit { moves: Vec::new(), waits: Vec::new(), ..previewed.clone() };
        edit.machines = shown.book.machines.iter().map(|machine| machine.id.clone()).collect();
        edit.seats = sequence::of(&shown)
            .iter()
            .filter(|it| plants.contains(&it.of.order.plant))
            .map(|it| it.seat())
            .collect();

        let restored = search.judge(rebase::onto(state, &edit, &shown, base)?)?;
        if holds(&restored) {
            return Ok(restored.edit);
        }

        let roomier = room::by_waiting(&search, restored);
        holds(&roomier).then_some(roomier.edit).ok_or_else(Edit::outdated)
    }
}

/// Repairs disturbed plans on the leader, until the planner is gone.
pub(crate) async fn repair_in_background(planner: WeakHandle, consensus: consensus::Handle<Replica>) {
    // By member: the disturbance that was last repaired, and when.
    let mut repaired: BTreeMap<MemberId, (u64, i64)> = BTreeMap::new();
    loop {
        tokio::time::sleep(POLL).await;
        let Some(planner) = planner.upgrade() else { return };
        let plans: Vec<_> = consensus.with_view(|view| view.state.0.own_plans().values().cloned().collect());
        for plan in plans.iter().filter(|_| consensus.leadership().is_ready) {
            let (last, now) = (repaired.entry(plan.member.clone()).or_default(), planner.clock.now_s());
            if plan.disturbed_revision > last.0 && now >= last.1 + REPAIR_EVERY_S {
                match planner.repair_own_work(plan.member.clone()).await {
                    Ok(()) => *last = (plan.disturbed_revision, now),
                    Err(failure) => {
                        last.1 = now;
                        tracing::debug!(%failure, member = %plan.member, "own work was not repaired");
                    }
                }
            }
        }
    }
}
