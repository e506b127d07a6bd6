//! The pass after every command: own work follows the pool's work, the machines and the clock.
//!
//! A booking, an optimisation or a repair is a choice. It is refused if it would move frozen or pinned own work, use an order's
//! reserve, or make a late order later. Anything else is a fact: own work gives way, and the member is told what became late.
//! So is a repair that saves a promise after a breakdown, for the member whose machine broke down, and one that leaves
//! overtime in which other work runs, for the member who lent it. A repair of whole queues may also move frozen own work and use
//! reserves, but makes no order late or later, and interrupts no step.

use crate::base::features::Feature;
use crate::base::id::{BookingId, MemberId};
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::{LATEST, TICK_S, ceil_tick};
use crate::command::{Command, Move, PlanKind};
use crate::ledger::Account;
use crate::orders::booking::{Booking, DisturbanceKind, Status};
use crate::orders::lots::Whole;
use crate::own::book::Book;
use crate::own::edit::Edit;
use crate::own::plan::{Arrival, Outlook, Plan, Stage, Task};
use crate::own::reach::Reach;
use crate::own::rows::Rows;
use crate::own::timing::{ROLL_S, Timing, Trigger};
use crate::schedule::line::{Occupation, Phase, Station};
use crate::state::State;
use millpool_messages::msg;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How much of a member's plan an entry outdates. Each level includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    Times,
    WorkingTime,
    /// Which orders and machines there are.
    Everything,
}

/// How far a command may push own work.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Push {
    WithinReserves,
    WithinDueDates,
    /// The command is a fact.
    Unlimited,
}

impl State {
    pub(crate) fn reconcile_own_work(&mut self, command: &Command) -> Result<(), Refusal> {
        if self.own.books.is_empty() {
            return Ok(());
        }
        if let Command::OwnEdit(edit) = command {
            return self.reconcile_own_edit(edit);
        }

        let push = push_of(command);
        let command = command.base();
        let mut impacts = self.impacts_of(command);
        if let Command::CommitPlan { kind: PlanKind::Repair, moves, .. } = command {
            let saved = moves.iter().filter(|m| {
                push == Push::WithinReserves
                    && self.bookings().get(&m.booking).is_some_and(|lot| !lot.at_risk())
            });
            let members = saved.filter_map(|m| self.member_with_breakdown(self.bookings().was(&m.booking)?));
            members.for_each(|member| raise(&mut impacts, member, Impact::WorkingTime));
            self.absorb_dropped_overtime(moves, push, &mut impacts);
        }
        self.apply_impacts(impacts, push)?;

        if self.has(Feature::OwnPurchaseLinks) {
            for member in self.link_purchases() {
                self.retime_member(&member, Impact::Everything);
            }
        }
        Ok(())
    }

    /// Lets pool work wait for the running own steps that a fact has prolonged. A choice cannot
    /// prolong them, and a member's edit has its own preview.
    pub(crate) fn finish_running_own_steps(&mut self, command: &Command) {
        let is_fact = push_of(command) == Push::Unlimited && !matches!(command, Command::OwnEdit(_));
        if self.own.books.is_empty() || !is_fact || !self.has(Feature::OwnStepsFinish) {
            return;
        }

        for (member, impact) in self.impacts_of(command.base()) {
            self.let_running_steps_finish(&member, impact, command);
        }
    }

    /// The members whose plans a command has outdated.
    fn impacts_of(&self, command: &Command) -> BTreeMap<MemberId, Impact> {
        let mut impacts = self.machine_impacts();
        let mut raise = |member: &MemberId, impact: Impact| raise(&mut impacts, member, impact);
        self.own.plans.changed().for_each(|(member, ..)| raise(member, Impact::Times));
        for plant in self.changed_calendars().filter_map(|id| self.plants().get(id)) {
            raise(&plant.member, Impact::WorkingTime);
        }
        for member in self.changed_supplies().filter_map(|id| self.owner_of_station(self.stations().get(id)?))
        {
            raise(member, Impact::Everything);
        }
        for plan in self.own.plans.values() {
            match command {
                _ if command.puts_policy() || command.puts_plant() => raise(&plan.member, Impact::Everything),
                Command::Tick if plan.rolled_at + ROLL_S <= self.now => {
                    raise(&plan.member, Impact::Everything)
                }
                Command::Tick if plan.next_due <= self.now => raise(&plan.member, Impact::Times),
                _ => {}
            }
        }
        impacts
    }

    /// Work that a repair leaves without its overtime ends later. That is a fact for a member whose own work cannot be pushed.
    fn absorb_dropped_overtime(
        &mut self,
        moves: &[Move],
        push: Push,
        impacts: &mut BTreeMap<MemberId, Impact>,
    ) {
        let mut members = BTreeSet::new();
        for (_, old, new) in self.stations().changed() {
            let closed = old.zip(new).filter(|(old, new)| has_closed_under_work(old, new, moves, self.now));
            members.extend(closed.and_then(|(_, station)| self.owner_of_station(station)).cloned());
        }

        for member in &members {
            let may_push = self.has(Feature::OwnLocalRetiming)
                && impacts.get(member).is_none_or(|it| *it == Impact::Times);
            if may_push && self.push_own_work(member, push).is_ok() {
                impacts.remove(member);
            } else {
                raise(impacts, member, Impact::WorkingTime);
            }
        }
    }

    /// The member of each own order that a repair has brought back on time.
    pub(crate) fn own_orders_saved(&self, command: &Command) -> Vec<MemberId> {
        let mut saved = Vec::new();
        if !matches!(command, Command::CommitPlan { kind: PlanKind::Repair, .. }) {
            return saved;
        }

        for (member, old, new) in self.own.plans.changed() {
            let plans = old.zip(new).filter(|(old, new)| old.outlooks.len() == new.outlooks.len());
            let Some(((old, new), book)) = plans.zip(self.own.books.get(member)) else { continue };
            for (index, record) in book.orders.iter().enumerate().filter(|(_, it)| it.sub_lot.is_none()) {
                let due = record.order.due;
                if old.outlooks[index].ends_after(due) && !new.outlooks[index].ends_after(due) {
                    saved.push(member.clone());
                }
            }
        }
        saved
    }

    /// The member whose breakdown has put a lot's promise at risk. Its own work gives way to save that promise.
    fn member_with_breakdown(&self, lot: &Booking) -> Option<&MemberId> {
        let last = lot.disturbances.last().filter(|_| lot.at_risk())?;
        let breakdown =
            lot.disturbances.iter().rfind(|it| (it.at, it.kind) == (last.at, DisturbanceKind::Breakdown))?;
        self.owner_of_station(self.stations().get(&breakdown.machine)?)
    }

    /// A member's edit can move pool work to other members' machines. It has timed the member's own work, but the passes
    /// after it can change pool work again.
    pub(super) fn reconcile_own_edit(&mut self, edit: &Edit) -> Result<(), Refusal> {
        let member = &edit.member;
        let mut impacts = self.machine_impacts();
        if impacts.remove(member).is_some() && self.is_own_work_delayed(member) {
            raise(&mut impacts, member, Impact::WorkingTime);
        }
        self.apply_impacts(
            impacts,
            if edit.waits.is_empty() { Push::WithinReserves } else { Push::WithinDueDates },
        )
    }

    /// Whether pool work keeps a step from ending when its plan says.
    fn is_own_work_delayed(&self, member: &MemberId) -> bool {
        self.own_rows(member).is_some_and(|(book, before)| {
            let mut plan = before.clone();
            self.own_timing(&book, &plan).forward(&mut plan, Trigger::Pool, LATEST);
            plan.tasks.iter().zip(&before.tasks).any(|(new, old)| ends_later(new, old))
        })
    }

    fn machine_impacts(&self) -> BTreeMap<MemberId, Impact> {
        let mut impacts = BTreeMap::new();
        for (_, old, new) in self.stations().changed() {
            let impact =
                old.zip(new).map_or(Some(Impact::Everything), |(old, new)| impact_of(self, old, new));
            for member in old.into_iter().chain(new).filter_map(|station| self.owner_of_station(station)) {
                impact.into_iter().for_each(|impact| raise(&mut impacts, member, impact));
            }
        }
        impacts
    }

    fn apply_impacts(&mut self, mut impacts: BTreeMap<MemberId, Impact>, push: Push) -> Result<(), Refusal> {
        if push != Push::Unlimited {
            let pushed = impacts.iter().filter(|(_, impact)| **impact == Impact::Times);
            pushed.map(|(member, _)| member).try_for_each(|member| self.push_own_work(member, push))?;
            impacts.retain(|_, impact| *impact != Impact::Times);
        }
        for plan in self.own.plans.values().filter(|plan| !plan.arrivals.is_empty()) {
            let is_awaited = |id: &BookingId| plan.arrivals.binary_search_by_key(id, |it| it.booking).is_ok();
            let mut awaited = self.changes.bookings.keys().map(|id| id.whole()).filter(is_awaited);
            let terms = |lot: Option<&Arc<Booking>>| lot.map(|lot| (lot.order.release, lot.status));
            let is_amended =
                |id: &BookingId| terms(self.bookings().was(id)) != terms(self.bookings().get(id));
            if awaited.any(|id| self.arrival_of(id, plan) != plan.arrival(id) || is_amended(&id))
                || self.has_lost_booking(plan)
            {
                raise(&mut impacts, &plan.member, Impact::Everything);
            }
        }
        impacts.iter().for_each(|(member, impact)| self.retime_member(member, *impact));
        Ok(())
    }

    pub(super) fn own_rows(&self, member: &MemberId) -> Option<(Arc<Book>, Plan)> {
        Some((self.own.books.get(member)?.clone(), Plan::clone(self.own.plans.get(member)?)))
    }

    /// Moves a member's work aside for new or moved pool work, or refuses.
    fn push_own_work(&mut self, member: &MemberId, push: Push) -> Result<(), Refusal> {
        let Some(((book, mut plan), before)) = self.own_rows(member).zip(self.own.plans.get(member)) else {
            return Ok(());
        };
        let keeps_reserves = push == Push::WithinReserves;
        let from = ceil_tick(self.now + if keeps_reserves { self.policy.freeze_s + 1 } else { 0 });
        let timing = Timing { is_repair: !keeps_reserves, ..self.own_timing(&book, &plan) };
        let mut reach = self.reach_of_pool_work(&timing);
        timing.forward_within(&mut plan, Trigger::Pool, from, &mut reach);

        let is_displaced = |t: usize| {
            let old = &before.tasks[t];
            ends_later(&plan.tasks[t], old)
                && match keeps_reserves {
                    true => old.start < from || timing.is_fixed(before, t),
                    false => timing.is_anchored(before, t) || self.must_finish(old),
                }
        };
        let is_later = |order: usize| {
            let limit = before.outlooks[order].completes_at.map(|end| end.max(book.orders[order].order.due));
            limit.is_some_and(|limit| plan.outlooks[order].ends_after(limit))
        };
        let uses_reserve =
            plan.outlooks.iter().zip(&before.outlooks).any(|(new, old)| new.is_worse_than(old));
        let moved_orders =
            (0..book.orders.len()).filter(|order| reach.has_order(timing.positions.whole_order(*order)));
        if moved_orders.flat_map(|order| timing.positions.route(order)).any(is_displaced)
            || uses_reserve && (keeps_reserves || (0..book.orders.len()).any(is_later))
        {
            return Err(Refusal::new(
                Reason::PlacementConflict,
                msg!("placement-machine-taken", "the machine is taken"),
            ));
        }

        if uses_reserve {
            plan.disturbed_revision = self.revision;
        }
        timing.backward(&mut plan, &mut reach);
        plan.next_due = plan.next_due.min(before.next_due);
        self.changes.machines.extend(self.own.put_reached_plan(Arc::new(plan), &reach));
        Ok(())
    }

    /// Whether no repair may interrupt a task.
    fn must_finish(&self, task: &Task) -> bool {
        task.stage == Stage::Running && self.has(Feature::OwnStepsFinish)
    }

    pub(super) fn retime_member(&mut self, member: &MemberId, impact: Impact) {
        // A plan that this entry has already copied is not copied again. It is out of its table
        // until the end, so the steps below must read it from `plan`.
        let Some(mut book) = self.own.books.get(member).cloned() else { return };
        let Some(mut plan) = self.own.plans.take(member).map(Arc::unwrap_or_clone) else { return };

        self.assume_own_progress(&book, &mut plan);
        if let Some(rows) = self.without_false_starts(&book, &plan) {
            rows.store(Arc::make_mut(&mut book), &mut plan);
        }
        self.settle_pieces(&mut book, &mut plan);

        let is_purchase_due = self.is_purchase_due(&book, &plan);
        let impact = if is_purchase_due { Impact::Everything } else { impact };
        if impact == Impact::Everything {
            self.review_own_orders(Arc::make_mut(&mut book), &mut plan);
            self.own.put_book(book.clone());
        }
        if is_purchase_due {
            // The steps after a purchase that was just received.
            self.assume_own_progress(&book, &mut plan);
        }
        if impact >= Impact::WorkingTime || !self.overdue_repairs(&book).is_empty() {
            self.roll_working_time(&book, &mut plan);
        }
        let (before, broken_pins) = (plan.outlooks.clone(), count_broken_pins(&plan));
        let from = self.first_start_after_events(&book);
        let timing = self.own_timing(&book, &plan);
        let mut reach = self.reach_of_events(&timing, &plan);
        self.retime_within(&timing, &mut plan, Trigger::Events, from, &mut reach);
        self.forget_lateness(&book, &mut plan, &before);

        // A repair of the queues may yet save late orders. So the next tick tells the member of them, and chooses overtime.
        let was_delayed = self.tracks_floor() && self.has_untold_lateness(&book, &before);
        let awaits_repair = self.tracks_floor()
            && impact == Impact::Times
            && !was_delayed
            && self.has_untold_lateness(&book, &plan.outlooks);

        if self.has_overtime()
            && !awaits_repair
            && (impact == Impact::Everything
                || was_delayed
                || self.overtime_needs_review(&book, &plan, &before))
        {
            let is_disturbed = plan.outlooks.iter().zip(&before).any(|(new, old)| new.is_worse_than(old));
            // Another sequence may need less overtime.
            plan.disturbed_revision = if is_disturbed { self.revision } else { plan.disturbed_revision };
            if self.choose_overtime(&book, &mut plan, Trigger::Events, from) {
                self.retime(&book, &mut plan, Trigger::Events, from);
                reach = Reach::total(&timing);
            }
        }
        let pins = count_broken_pins(&plan).saturating_sub(broken_pins);
        if pins > 0 || plan.outlooks.iter().zip(&before).any(|(new, old)| new.is_worse_than(old)) {
            plan.disturbed_revision = self.revision;
        }

        if awaits_repair && pins == 0 {
            plan.next_due = plan.next_due.min(self.now + TICK_S);
        } else {
            self.tell_member(&book, &mut plan, pins);
        }
        self.changes.machines.extend(self.own.put_reached_plan(Arc::new(plan), &reach));
    }

    /// Returns the steps to the front of their queues that were assumed to start while pool work was in fact still running.
    fn without_false_starts(&self, book: &Book, plan: &Plan) -> Option<Rows> {
        let is_false = |task: &Task| {
            let station = task
                .machine
                .filter(|_| task.is_assumed && task.start + ROLL_S > self.now)
                .and_then(|m| self.stations().get(&book.machines[m as usize].id));
            let mut earlier =
                station.into_iter().flat_map(|it| &it.line).take_while(|work| work.start < task.start);
            earlier.any(|work| work.phase == Phase::Running && task.start < work.end)
        };
        if !self.tracks_floor() || !plan.tasks.iter().any(is_false) {
            return None;
        }

        let mut rows = Rows::of(book, plan);
        for row in rows.rows.iter_mut().filter(|row| row.record.closed_at == 0) {
            for (k, task) in row.route.iter_mut().enumerate().filter(|(_, task)| is_false(task)) {
                task.interrupt();
                if !rows.sequence.contains(&(row.record.number, k)) {
                    rows.sequence.insert(0, (row.record.number, k));
                }
            }
        }
        let fleet = self.own_fleet(book);
        self.retract_assumptions(&mut rows, &fleet);
        rows.sync_sub_lots(self.now);
        rows.seat(&fleet, self.now);
        Some(rows)
    }

    /// An unplanned order that is on time again is no longer known to be late, so its next delay is told.
    fn forget_lateness(&self, book: &Book, plan: &mut Plan, before: &[Outlook]) {
        for ((outlook, old), record) in plan.outlooks.iter_mut().zip(before).zip(&book.orders) {
            let is_back = old.completes_at.is_none() && !outlook.ends_after(record.order.due);
            if is_back && outlook.is_known_late && self.has(Feature::OwnOrdersFollowBookings) {
                outlook.is_known_late = false;
            }
        }
    }

    pub(super) fn has_untold_lateness(&self, book: &Book, outlooks: &[Outlook]) -> bool {
        let mut orders = outlooks.iter().zip(&book.orders);
        orders.any(|(outlook, record)| {
            !outlook.is_known_late && outlook.ends_after(record.order.due.max(self.now))
        })
    }

    /// Follows new and changed machines and cancelled purchases, and forgets old orders.
    fn review_own_orders(&self, book: &mut Book, plan: &mut Plan) {
        self.list_own_machines(book);
        plan.arrivals = self.own_arrivals(book, plan);
        let mut rows = Rows::of(book, plan);
        for row in rows.rows.iter_mut().filter(|row| row.record.closed_at == 0) {
            let Some(bought) = row.record.purchase else { continue };
            let is_made = || self.is_purchase_made(bought);

            match plan.arrival(bought.booking).map(|at| at + i64::from(bought.delivery_s)) {
                None if !self.lacks_plant(bought.booking) => row.cancel_purchase(),
                Some(at) if bought.step_count > 0 && at <= self.now && is_made() => {
                    row.receive_purchase(at, self.short_purchase(bought))
                }
                _ => {}
            }
        }
        let forgotten = rows.purge(self.now);
        rows.seat(&self.own_fleet(book), self.now);
        self.remember_routes(book, &forgotten);
        rows.store(book, plan);
    }

    /// Alerts leave the cluster through other people's servers, so they give only counts.
    pub(super) fn tell_member(&mut self, book: &Book, plan: &mut Plan, pins: usize) {
        let mut orders = 0_u32;
        for (outlook, record) in plan.outlooks.iter_mut().zip(&book.orders) {
            if !outlook.is_known_late && outlook.ends_after(record.order.due.max(self.now)) {
                outlook.is_known_late = true;
                orders += u32::from(record.sub_lot.is_none());
            }
        }
        let account = Account::Member(book.member.clone());
        if orders > 0 {
            let summary = msg!(
                "own-alert-late",
                "Own orders that have become late: {orders}. The planning board shows why",
                orders
            );
            self.alert(&account, &summary, |_| {});
        }
        if pins > 0 {
            let summary = msg!(
                "own-alert-pins",
                "Pins that can no longer hold: {pins}. The planning board shows which",
                pins
            );
            self.alert(&account, &summary, |_| {});
        }
    }

    pub(super) fn own_arrivals(&self, book: &Book, plan: &Plan) -> Vec<Arrival> {
        let bookings: BTreeSet<BookingId> = book.orders.iter().flat_map(|record| record.bookings()).collect();
        let mut arrivals: Vec<Arrival> = bookings
            .into_iter()
            .map(|booking| Arrival { booking, at: self.arrival_of(booking, plan) })
            .collect();

        self.postpone_purchases(book, plan, &mut arrivals);
        arrivals
    }

    /// An open booking counts at its promise, so that moving it within that promise never delays own work.
    fn arrival_of(&self, id: BookingId, plan: &Plan) -> Option<i64> {
        let lots = self.lots(&id);
        let Some(whole) = Whole::of(&lots) else { return plan.arrival(id) };
        match whole.status() {
            Status::Cancelled | Status::Expired => None,
            Status::Completed => whole.completes_at().or(plan.arrival(id)),
            _ if self.lacks_plant(id) => None,
            Status::Held | Status::Confirmed => Some(whole.promise().by).max(whole.completes_at()),
        }
    }
}

fn raise(impacts: &mut BTreeMap<MemberId, Impact>, member: &MemberId, impact: Impact) {
    let known = impacts.entry(member.clone()).or_insert(impact);
    *known = impact.max(*known);
}

fn impact_of(state: &State, old: &Station, new: &Station) -> Option<Impact> {
    // Overtime for the pool is no working time of own work.
    let is_lent_otherwise =
        old.open != new.open && (!state.has_overtime() || state.regular_time(old) != state.regular_time(new));
    if (&old.machine.plant, old.machine.class) != (&new.machine.plant, new.machine.class) {
        Some(Impact::Everything)
    } else if is_lent_otherwise || (&old.blocks, &old.down) != (&new.blocks, &new.down) {
        Some(Impact::WorkingTime)
    } else {
        old.line
            .iter()
            .map(Occupation::window)
            .ne(new.line.iter().map(Occupation::window))
            .then_some(Impact::Times)
    }
}

/// Whether a machine has lost open time during work that `moves` leave in its place.
fn has_closed_under_work(old: &Station, new: &Station, moves: &[Move], now: i64) -> bool {
    let closed = old.open.without(new.open.iter().copied());
    let stays = |o: &&Occupation| moves.iter().all(|m| o.operation() != Some((m.booking, m.operation)));
    let mut ahead = old.line.iter().filter(|o| o.end > now).filter(stays);
    ahead.any(|o| closed.between(o.start.max(now), o.end).next().is_some())
}

fn ends_later(new: &Task, old: &Task) -> bool {
    new.end > old.end || new.end == 0 && old.end != 0
}

fn push_of(command: &Command) -> Push {
    match command {
        Command::ChangePlan(change) if change.times_queues => Push::WithinDueDates,
        _ if command.is_choice() => Push::WithinReserves,
        _ => Push::Unlimited,
    }
}

fn count_broken_pins(plan: &Plan) -> usize {
    plan.tasks.iter().filter(|task| task.pin_is_broken()).count()
}
