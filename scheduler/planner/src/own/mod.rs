//! Planning a member's own work: a change becomes a [`Draft`], which is previewed and then committed.
//!
//! The solver chooses machines and sequence (`problem`), and the state machine derives the times, so every candidate is judged
//! on a copy of the state (`search`). If orders are still late, their steps run on several machines (`splits`), and pool work gives way
//! within its promises (`room`), as do running steps (`stops`). What is left costs money ([`catch_up`]).
//!
//! Only a replan uses the solver. Any other change moves the orders that it is about (`focus`) one by one (`local`, `fit`).

pub mod catch_up;
mod commit;
pub mod delivery;
mod fit;
mod focus;
mod local;
mod problem;
mod rebase;
mod room;
mod search;
mod sequence;
mod splits;
mod stops;
#[cfg(test)]
mod tests;

pub(crate) use commit::repair_in_background;
pub use commit::{Preview, search_time};
pub use search::Effort;

use crate::list::Control;
use crate::view::View;
use focus::Focus;
use millpool_alliance::own::{Edit, OwnChange, OwnPlan, OwnStatus};
use millpool_alliance::{MemberId, Refusal, State};
use search::{Candidate, Search};
use std::collections::BTreeSet;

/// The longest search that a member may ask for, seconds.
pub const SECONDS_MAX: u32 = 120;
/// The least time between two automatic repairs of one member's plan, seconds.
pub const REPAIR_EVERY_S: i64 = 900;

/// What a member wants planned.
#[derive(Clone, Debug)]
pub struct OwnRequest {
    /// The member.
    pub member: MemberId,
    /// Its change; an empty one only replans.
    pub change: OwnChange,
    /// Pool work that cannot move within its promise may be displaced.
    pub take_back: bool,
    /// All orders may get other turns, and not only those that the change is about.
    pub replans: bool,
}

impl OwnRequest {
    fn is_replan(&self) -> bool {
        self.replans || self.change == OwnChange::default()
    }
}

/// A planned change.
#[derive(Clone, Debug)]
pub struct Draft {
    /// What to commit.
    pub edit: Edit,
    /// The proven gap of its weighted lateness with the pool work fixed, basis points.
    pub gap_bp: u32,
    /// Taking back lent time would reduce lateness, or let a pin hold.
    pub take_back_would_help: bool,
    /// Committing it would have no effect.
    pub changes_nothing: bool,
    /// Why it cannot be committed: one of its pins does not hold.
    pub refusal: Option<Refusal>,
}

/// Plans a change. An invalid one is refused before any search.
pub fn plan(
    state: &State,
    request: &OwnRequest,
    effort: Effort,
    control: &Control,
) -> Result<Draft, Refusal> {
    let state = View::of(state);
    draft(&Search::new(state, effort, control), request)
}

/// A replan after a disturbance, if it clearly reduces lateness or restores reserves, and makes no order late.
pub fn repair(state: &State, member: &MemberId, effort: Effort) -> Option<Edit> {
    let state = View::of(state);
    let control = Control::default();
    let search = Search::new(state, effort, &control);
    let present = search.judge(state.own_edit(member, OwnChange::default()).ok()?).ok()?;
    let best = room::by_waiting(&search, search.resequence(present.clone(), (0, 99)));

    is_worthwhile(&present, &best).then_some(best.edit)
}

/// Refuses a repair that no longer helps, because hours or other work changed during its search.
fn confirm_repair(state: View<'_>, edit: Edit, effort: Effort) -> Result<Edit, Refusal> {
    let control = Control::default();
    let search = Search::new(state, effort, &control);
    let present = search.judge(state.own_edit(&edit.member, OwnChange::default())?)?;
    let repaired = search.judge(edit)?;

    is_worthwhile(&present, &repaired).then_some(repaired.edit).ok_or_else(Edit::outdated)
}

fn is_worthwhile(present: &Candidate, repaired: &Candidate) -> bool {
    repaired.score.is_clearly_below(present.score) && !makes_late(&present.own(), &repaired.own())
}

fn draft(search: &Search<'_>, request: &OwnRequest) -> Result<Draft, Refusal> {
    let appended = search.judge(search.state.own_edit(&request.member, request.change.clone())?)?;
    let has_same_book = search.state.own_plan(&request.member).is_some_and(|before| {
        let (old, new) = (before.book, appended.own().book);
        (&old.orders, &old.machines, &old.tools) == (&new.orders, &new.machines, &new.tools)
            && request.change.plants.iter().all(|it| old.assumes_progress(&it.plant) != it.reports_progress)
    });
    let is_repeated = request.change.is_import
        && !request.replans
        && has_same_book
        && request.change.pins.is_empty()
        && request.change.interruptions.is_empty()
        && request.change.outside_reports.is_empty();
    let (best, take_back_would_help) =
        if is_repeated { (appended, false) } else { choose(search, appended, request) };
    let Candidate { edit, after, gap_bp, .. } = best;
    let changes_nothing = is_repeated
        || edit.is_replan() && edit.seats.is_empty() && edit.moves.is_empty() && edit.waits.is_empty();
    Ok(Draft {
        refusal: after.view().check_pins(&edit).err(),
        edit,
        gap_bp,
        take_back_would_help,
        changes_nothing,
    })
}

/// The plan for a change, and whether taking back time would give a better one.
fn choose(search: &Search<'_>, appended: Candidate, request: &OwnRequest) -> (Candidate, bool) {
    let before = search.state.own_plan(&request.member).filter(|_| !request.is_replan());
    let Some(before) = before else { return with_remedies(search, appended, request.take_back) };

    if !focus::is_mostly_new(&before, &appended.edit, &appended.own()) {
        let (repaired, would_help) = repaired_locally(search, &before, &appended, request.take_back);
        if repaired.after.view().check_pins(&repaired.edit).is_ok() {
            return (repaired, would_help);
        }
    }

    let (searched, would_help) = with_remedies(search, appended.clone(), request.take_back);
    (local::with_todays_lists(search, &appended, searched), would_help)
}

fn repaired_locally(
    search: &Search<'_>,
    before: &OwnPlan<'_>,
    appended: &Candidate,
    take_back: bool,
) -> (Candidate, bool) {
    let focus = Focus::of(before, &appended.edit.change, &appended.own());
    let local = Search { focus: Some(&focus), ..*search };
    if focus.is_empty() {
        return (local.resequence(appended.clone(), (0, 99)), false);
    }

    let start = local.judge(appended.edit.clone()).unwrap_or_else(|_| appended.clone());
    with_remedies(&local, start, take_back)
}

/// The best plan with splits, pool work that gives way, and interruptions.
fn with_remedies(search: &Search<'_>, appended: Candidate, take_back: bool) -> (Candidate, bool) {
    let (searched, would_help) = improve(search, splits::choose(search, appended.clone()), take_back);
    let searched = stops::choose(search, searched);

    let estimated =
        adds_lateness(search, &searched).then(|| delivery::as_estimated(search, &appended, &searched));
    (estimated.flatten().unwrap_or(searched), would_help)
}

/// Whether an order is late that is new, or was less late.
fn adds_lateness(search: &Search<'_>, plan: &Candidate) -> bool {
    let Some(before) = search.state.own_plan(&plan.edit.member) else { return false };
    let own = plan.own();

    own.delayed_since(&before).next().is_some()
        || own
            .orders()
            .any(|of| of.status < OwnStatus::OnTime && of.record.number > before.book.numbers_given)
}

/// The best plan found from `start`, and whether taking back time would give a better one.
fn improve(search: &Search<'_>, start: Candidate, take_back: bool) -> (Candidate, bool) {
    let mut stations = start.own().book.machines.iter().filter_map(|it| search.state.stations().get(&it.id));
    if stations.all(|station| station.line.is_empty()) {
        return (search.resequence(start, (0, 99)), false);
    }
    let alone = room::by_waiting(search, search.resequence(start, (0, 60)));
    let (within_promises, beyond) = room::make(search, &alone, (60, 80));
    let would_help = beyond.is_some() && !take_back;
    match beyond.filter(|_| take_back).or(within_promises) {
        Some(roomier) => (search.resequence(roomier, (80, 99)), would_help),
        // Pool work has waited, so the bound is out of date.
        None if alone.gap_bp == problem::UNPROVEN_BP && search.focus.is_none() => {
            (search.resequence(alone, (80, 99)), would_help)
        }
        None => (alone, would_help),
    }
}

/// Whether an order that is on time `before` is late or unplanned `after`.
fn makes_late(before: &OwnPlan<'_>, after: &OwnPlan<'_>) -> bool {
    let mut late = after.orders().filter(|order| order.status < OwnStatus::OnTime);
    late.any(|order| before.numbered(order.record.number).is_some_and(|was| was.status == OwnStatus::OnTime))
}

/// Whether an edit now makes an order late that its preview has `shown` on time. Other plants' orders may be late `without` it.
fn breaks_preview(edit: &Edit, shown: &OwnPlan<'_>, without: View<'_>, now: &OwnPlan<'_>) -> bool {
    let on_time: BTreeSet<&String> =
        shown.orders().filter(|of| of.status == OwnStatus::OnTime).map(|of| &of.order.reference).collect();
    let plants = edit.plants(now.book);
    let without = without.own_plan(&edit.member);
    let was_late = |number| {
        without.as_ref().and_then(|own| own.numbered(number)).is_some_and(|it| it.status < OwnStatus::OnTime)
    };

    let mut newly_late =
        now.orders().filter(|of| of.status < OwnStatus::OnTime && on_time.contains(&of.order.reference));
    newly_late.any(|of| plants.contains(&of.order.plant) || !was_late(of.record.number))
}
