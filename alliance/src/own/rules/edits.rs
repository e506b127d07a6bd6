//! A member's edit: its settings and orders, the pool work that makes room, and the new sequence. All of it applies, or nothing.

use super::orders::Editor;
use crate::base::features::Feature;
use crate::base::id::MemberId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{LATEST, Window, floor_tick};
use crate::capacity::registry::Role;
use crate::capacity::zone::ZoneOffsets;
use crate::command::{Caller, Move, PlanFigures, PlanKind, Reply};
use crate::orders::booking::DisturbanceKind;
use crate::orders::disturbance::DisturbanceCause;
use crate::own::book::Book;
use crate::own::edit::{Edit, OwnChange, PoolMove, TakenBack};
use crate::own::plan::{Plan, Stage};
use crate::own::rows::Rows;
use crate::own::timing::Trigger;
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The oldest preview from which stated progress is dated.
const PREVIEW_MAX_S: i64 = 3600;
/// Most parts of an edit.
const PARTS_MAX: i64 = 512;
/// How far ahead time zones are resolved, so that the plan keeps rolling without another edit.
const ZONE_REACH_S: i64 = 10 * 366 * 86_400;

impl PoolMove {
    /// The same as a move of the plan.
    pub fn to_move(&self) -> Move {
        let PoolMove { booking, operation, machine, start } = self.clone();
        Move { booking, operation, machine, start }
    }

    /// The reverse.
    pub fn of(Move { booking, operation, machine, start }: Move) -> PoolMove {
        PoolMove { booking, operation, machine, start }
    }
}

impl Edit {
    /// Its moves of pool work.
    pub fn pool_moves(&self) -> Vec<Move> {
        self.moves.iter().map(PoolMove::to_move).collect()
    }

    /// Its waits, as moves.
    pub fn pool_waits(&self) -> Vec<Move> {
        self.waits.iter().map(PoolMove::to_move).collect()
    }

    /// The refusal of an edit whose preview no longer holds.
    pub fn outdated() -> Refusal {
        let message =
            msg!("own-draft-outdated", "the plan has changed since this preview; plan the change again");
        Refusal::new(Reason::RevisionMismatch, message)
    }
}

impl State {
    /// The edit for a change, with new steps at the end of their queues. Reads the time zone database, so it is called before
    /// the edit enters the log.
    pub fn own_edit(&self, member: &MemberId, mut change: OwnChange) -> Result<Edit, Refusal> {
        if !self.follows_own_pieces() {
            change.limit_to_format_19();
        }

        let plants = self.plants().values().filter(|plant| plant.member == *member);
        let names: BTreeSet<&str> = plants.map(|plant| plant.time_zone.as_str()).collect();
        let resolve = |name| ZoneOffsets::resolve(name, [Window::new(self.now, self.now + ZONE_REACH_S)]);
        let zones = names.into_iter().map(resolve).collect::<Result<_, _>>()?;
        let from = self.now + self.policy.lead_s;
        Ok(Edit { zones, change, ..Edit::empty(member.clone(), self.revision, from) })
    }

    /// A copy with the schedules that a whole edit would give. Its pins may be broken, and bills and jobs are not updated.
    pub fn with_own_edit(&self, edit: &Edit) -> Result<State, Refusal> {
        self.check_own_format(edit)?;
        let mut state = self.seen_at(self.revision + 1);
        state.apply_own_edit(edit, true)?;
        state.reconcile_own_edit(edit)?;
        state.keep();
        Ok(state)
    }

    pub(crate) fn edit_own_work(&mut self, caller: &Caller, part: &Arc<Edit>) -> Result<Reply, Refusal> {
        self.require(Feature::OwnWork, "own work")?;
        let is_allowed = match caller.role {
            Role::Member => caller.id.as_str() == part.member.as_str(),
            role => role == Role::Operator && part.is_replan(),
        };
        if !is_allowed {
            return Err(Refusal::unknown("member_id", &part.member));
        }
        self.check_own_format(part)?;
        within("document.part", part.part.into(), 0, PARTS_MAX)?;
        let mut edit = part.clone();
        if part.part > 0 {
            let staged = self.own.staged.take(&part.member);
            edit = staged
                .filter(|it| (it.batch, it.part + 1) == (part.batch, part.part))
                .ok_or_else(Edit::outdated)?;
            Arc::make_mut(&mut edit).append(part);
        }
        if edit.has_more {
            self.own.staged.put(edit.member.clone(), edit);
        } else {
            self.apply_own_edit(&edit, caller.role == Role::Member)?;
            self.check_pins(&edit)?;
        }
        Ok(Reply::Stored)
    }

    fn check_own_format(&self, edit: &Edit) -> Result<(), Refusal> {
        let feature = if edit.needs_format_20() {
            Feature::OwnPieces
        } else if edit.needs_format_19() {
            Feature::OwnShopModel
        } else {
            Feature::OwnWork
        };
        self.require(feature, "own work")
    }

    fn apply_own_edit(&mut self, edit: &Edit, by_member: bool) -> Result<(), Refusal> {
        let member = &edit.member;
        self.check_members("member_id", std::slice::from_ref(member))?;
        within("from_s", edit.from, 0, LATEST)?;
        let mut book =
            self.own.books.get(member).map_or_else(|| Book::new(member.clone()), |it| Book::clone(it));
        let mut plan =
            self.own.plans.get(member).map_or_else(|| Plan::new(member.clone()), |it| Plan::clone(it));
        if book.revision > edit.base_revision {
            return Err(Edit::outdated());
        }
        self.assume_own_progress(&book, &mut plan);
        if self.has(Feature::OwnAssumedProgress) {
            self.own_timing(&book, &plan).count_work_done(&mut plan);
        }

        self.put_own_settings(&mut book, edit)?;
        if by_member && self.has(Feature::OwnPlantRevisions) {
            let plants = edit.plants(&book);
            book.sites
                .iter_mut()
                .filter(|site| plants.contains(&site.plant))
                .for_each(|site| site.revision = self.revision);
        }
        super::tools::put(&mut book, &mut plan, &edit.change)?;
        self.put_own_orders(&mut book, &mut plan, edit)?;
        self.let_pool_work_wait(&edit.pool_waits())?;
        self.move_pool_work(&edit.pool_moves())?;
        edit.taken_back.iter().try_for_each(|taken| self.take_back(member, taken))?;
        self.drop_idle_overtime();
        self.roll_working_time(&book, &mut plan);
        plan.arrivals = self.own_arrivals(&book, &plan);
        self.choose_overtime(&book, &mut plan, Trigger::Member, edit.from.max(self.now));
        self.retime(&book, &mut plan, Trigger::Member, edit.from.max(self.now));
        if by_member {
            for (outlook, record) in plan.outlooks.iter_mut().zip(&book.orders) {
                outlook.is_known_late = outlook.completes_at.is_none_or(|end| end > record.order.due);
            }

            book.revision = self.revision;
        } else if self.has(Feature::OwnReplanAlerts) {
            // The leader's replan has no preview, and the floor may have moved since it was searched.
            self.tell_member(&book, &mut plan, 0);
        }

        self.count_interrupted_runs(&book, &plan);
        (self.plan_revision, self.changes.plan) = (self.revision, true);
        self.changes.machines.extend(book.machines.iter().map(|machine| machine.id.clone()));
        self.own.put_book(Arc::new(book));
        self.own.put_plan(Arc::new(plan));
        Ok(())
    }

    fn put_own_orders(&self, book: &mut Book, plan: &mut Plan, edit: &Edit) -> Result<(), Refusal> {
        let fleet = self.own_fleet(book);
        // Progress dates from the preview, so that the time spent reading it does not shift the plan.
        let stated_at = floor_tick(edit.from - self.policy.lead_s)
            .clamp(floor_tick(self.now - PREVIEW_MAX_S), floor_tick(self.now));
        let mut editor = Editor::new(self, book, &fleet, &edit.change, stated_at, Rows::of(book, plan));
        if self.has(Feature::OwnImportsMerge) {
            editor.rows.recall_turns();
        }

        editor.apply()?;
        edit.stops.iter().filter(|stop| stop.rest == 0).for_each(|stop| editor.stop(*stop));
        edit.intent.into_iter().for_each(|intent| editor.intend(intent));
        edit.purchase.map_or(Ok(()), |purchase| editor.buy(purchase))?;
        let mut numbers_given = editor.numbers_given;
        let mut rows = editor.rows;
        self.retract_assumptions(&mut rows, &fleet);

        if self.has(Feature::OwnShopModel) {
            // A started step that must wait for its machine then takes its seat like any other.
            rows.sync_sub_lots(self.now);
            rows.seat(&fleet, stated_at);
            self.retract_assumptions(&mut rows, &fleet);
            for split in &edit.splits {
                rows.split(split, numbers_given);
                numbers_given += split.pieces.len() as u32;
            }
            rows.sync_sub_lots(self.now);
        }
        if self.follows_own_pieces() {
            rows.seat(&fleet, stated_at);
            edit.stops.iter().for_each(|stop| rows.cut_short(*stop, &mut numbers_given));
            rows.hold_back(&fleet, self.now, &mut numbers_given);
        }

        let machines: Vec<Option<u32>> = edit.machines.iter().map(|id| book.machine_index(id)).collect();
        let mut sequence = Vec::new();
        // A step that has started since the search keeps its place.
        for seat in &edit.seats {
            let task =
                rows.position(seat.number).and_then(|at| rows.rows[at].route.get_mut(seat.step as usize));
            let Some(task) = task.filter(|task| task.stage == Stage::Waiting) else { continue };
            let machine = machines.get(seat.machine as usize).copied().flatten();
            if machine != std::mem::replace(&mut task.machine, machine) {
                task.unplace();
            }
            sequence.push((seat.number, seat.step as usize));
        }
        sequence.append(&mut rows.sequence);
        rows.sequence = sequence;
        let forgotten = rows.purge(self.now);
        rows.seat(&fleet, stated_at);
        book.numbers_given = numbers_given;
        self.remember_routes(book, &forgotten);
        rows.store(book, plan);
        Ok(())
    }

    /// Changes the turns of pool work within its promises.
    fn let_pool_work_wait(&mut self, waits: &[Move]) -> Result<(), Refusal> {
        let stays = |m: &Move| {
            self.stations().get(&m.machine).is_some_and(|it| it.find(&m.booking, m.operation).is_some())
        };
        let is_valid =
            waits.is_empty() || waits.iter().all(stays) && self.commit_queues(self.revision, waits).is_ok();

        is_valid.then_some(()).ok_or_else(Edit::outdated)
    }

    /// Moves pool work by the rules of an optimised plan, but leaves its changeovers to the work that follows it.
    fn move_pool_work(&mut self, moves: &[Move]) -> Result<(), Refusal> {
        if moves.is_empty() {
            return Ok(());
        }
        let before = self.clone();
        let is_free = |state: &State, m: &Move| {
            let place = state.bookings().get(&m.booking)?.steps.get(m.operation as usize)?.place.as_ref()?;
            let station = state.stations().get(&place.machine)?;
            Some(
                !state.is_frozen(station, Window::new(place.start, place.end))
                    && place.start >= state.first_start(station),
            )
        };
        // The member must not learn anything about a buyer's order from the refusal.
        let is_valid = self.ask_may_move(moves, false).is_ok()
            && self.commit_plan(PlanKind::Repair, self.revision, moves, PlanFigures::default()).is_ok()
            && moves.iter().all(|m| {
                (is_free(&before, m), is_free(self, m)) == (Some(true), Some(true))
                    && self.check_notice(&m.booking, m.operation as usize).is_ok()
                    && self.must_stay_greenest(&before, &m.booking).is_ok()
            });
        is_valid.then_some(()).ok_or_else(Edit::outdated)
    }

    /// Displaces pool work as a block would, so the member pays in the same way.
    fn take_back(
        &mut self,
        member: &MemberId,
        &TakenBack { booking, operation }: &TakenBack,
    ) -> Result<(), Refusal> {
        let before = self.clone();
        let step = before.bookings().get(&booking).and_then(|lot| lot.steps.get(operation as usize));
        let place = step.filter(|step| step.is_planned()).and_then(|step| step.place.as_ref());
        let station = place.and_then(|place| before.stations().get(&place.machine));
        let machine =
            station.filter(|it| before.owner_of_station(it) == Some(member)).ok_or_else(Edit::outdated)?.id();
        let reason = DisturbanceCause::TimeBlocked.message();
        let cause = Cause {
            kind: DisturbanceKind::OfferWithdrawn,
            machine: machine.clone(),
            reason,
            before: &before,
        };
        self.displace(&booking, operation, &cause);
        self.resolve_conflicts([machine.clone()].into(), [booking].into(), &cause);
        Ok(())
    }

    /// Drops the overtime that pool work has left, before own work is timed: other work that ran in it now ends later.
    fn drop_idle_overtime(&mut self) {
        let changed = |state: &State| Vec::from_iter(state.changes.bookings.keys().map(|id| id.whole()));
        while changed(self).into_iter().any(|id| self.reconcile_calls(id)) {}
    }

    /// Refuses an applied edit if one of its pins does not hold, and says what the step waits for.
    pub fn check_pins(&self, edit: &Edit) -> Result<(), Refusal> {
        let pinned: BTreeSet<(&str, usize)> =
            edit.change.pins.iter().map(|pin| (pin.reference.as_str(), pin.step as usize)).collect();
        let Some(own) = pinned.first().and_then(|_| self.own_plan(&edit.member)) else { return Ok(()) };
        for of in own.orders() {
            let reference = of.order.reference.as_str();
            if let Some(k) = (0..of.route.len())
                .find(|k| of.route[*k].pin_is_broken() && pinned.contains(&(reference, *k)))
            {
                let message = msg!(
                    "own-pin-impossible",
                    "step {number} of {reference} cannot start then, because it waits for {what}; choose another time or machine",
                    number = of.order.step_number(k),
                    reference,
                    what = own.pin_obstacle(of, k)
                );
                let (field, value) = ("change.pins".to_owned(), reference.to_owned());
                return Err(Refusal { field, value, ..Refusal::new(Reason::InvalidField, message) });
            }
        }
        Ok(())
    }
}
