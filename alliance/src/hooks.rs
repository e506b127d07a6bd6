//! The only calls from a subject to a higher layer.
//!
//! A subject raises an event (`on_`) or asks a read-only question (`ask_`) in its own terms, and this file says who handles it.
//! Handlers run at once and in the order written, which is part of the storage formats. Add a hook only if the handler needs
//! the state in the middle of a command. Otherwise use one of the passes in `replication/apply.rs`.

use crate::base::id::{BookingId, MachineId, MemberId, PlantId, PrincipalId};
use crate::base::refusal::Refusal;
use crate::base::window::{Window, Windows};
use crate::capacity::lead_time::LeadTime;
use crate::capacity::registry::Machine;
use crate::capacity::registry::Role;
use crate::command::{Caller, Move};
use crate::command::{Command, Entry};
use crate::fulfilment::PolicySwitches;
use crate::ledger::{Account, Body, Dispute, Rates, Slot, Source, Totals, Work};
use crate::orders::agreement::AgreedRate;
use crate::orders::agreement::Line;
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::orders::order::Order;
use crate::overtime::{Call, Payer};
use crate::people::Membership;
use crate::schedule::assumptions::{Assumptions, Breakdowns};
use crate::schedule::line::Station;
use crate::shopfloor::remote::Session;
use crate::shopfloor::usage::OwnTime;
use crate::shopfloor::worked::Outages;
use crate::state::State;
use millpool_messages::Message;

// Events of capacity, orders and the schedule.
impl State {
    /// The policy was replaced.
    pub(crate) fn on_policy_changed(&mut self) {
        self.log(Body::Policy(self.policy.clone()));
    }

    /// A hold has expired and released its time.
    pub(crate) fn on_hold_expired(&mut self, id: &BookingId) {
        self.ledger.forget(id);
        self.reconcile_calls(*id);
        self.feed_expired_hold(*id);
    }

    /// A buyer is cancelling a booking, which still has its planned time.
    pub(crate) fn on_buyer_cancelling(&mut self, id: &BookingId) -> Result<(), Refusal> {
        self.charge_firm_overtime(*id);
        self.charge_cancellation(id);
        self.stop_before_cancelling(id.whole())
    }

    /// A cancellation has ended a running operation.
    pub(crate) fn on_operation_interrupted(&mut self, id: BookingId, operation: u32) {
        self.meter_end(id, operation, Source::Interrupted, 0);
    }

    /// An amendment has taken a booking's lots off their machines, to place `order` instead.
    pub(crate) fn on_lots_vacated(&mut self, old: Whole<'_>, order: &Order) {
        self.reopen_for(old, order);
        self.ledger.reprice(&old.first.id);
    }

    /// An amendment has placed the new lots. It is refused if its fee exceeds `fee_max_fen`.
    pub(crate) fn on_lots_replaced(
        &mut self,
        before: &State,
        caller: &Caller,
        id: &BookingId,
        fee_max_fen: i64,
    ) -> Result<(), Refusal> {
        if caller.role == Role::Buyer {
            self.hand_over_blanks(before, *id);
        }
        self.carry_blanks_over(before, *id);
        self.charge_amendment(before, caller, id, fee_max_fen)
    }

    /// An amendment is complete.
    pub(crate) fn on_booking_amended(&mut self, old: Whole<'_>, keeps_lots: bool) {
        self.keep_broken_promise(old);
        self.note_amendment(old, keeps_lots);
    }

    /// A repair is about to place a lot as several. The handler makes new lots of these sizes, and returns their ids.
    pub(crate) fn on_lot_dividing(
        &mut self,
        id: BookingId,
        sizes: &[i64],
        moves: &[Move],
    ) -> Result<Vec<BookingId>, Refusal> {
        self.divide_lot(id, sizes, moves)
    }

    /// A closed lot was removed from the state.
    pub(crate) fn on_booking_purged(&mut self, id: &BookingId) {
        self.ledger.purge(id);
        self.fulfilment.purge(id);
        self.outcomes.purge(id);
        self.learning.purge(id);
        self.agreements.purge(id);
        self.reports.purge(id);
        self.overtime.purge(id);
        self.supplies.purge(id);
        self.reminders.purge(id);
    }

    /// A shared delivery of these bookings has other lots, or another time.
    pub(crate) fn on_delivery_changed(&mut self, bookings: &[BookingId]) {
        self.touch_travellers(bookings);
    }

    /// The premium for a call is due.
    pub(crate) fn on_overtime_settled(&mut self, lot: &Booking, call: &Call) {
        self.post_overtime(lot, call);
    }

    /// A machine has more or less overtime to staff.
    pub(crate) fn on_overtime_changed(&mut self, machine: &MachineId, summary: &Message) {
        if let Some(owner) = self.owner_of(machine) {
            self.alert(&Account::Member(owner.member), summary, |_| {});
        }
    }

    /// An optimised plan was committed.
    pub(crate) fn on_plan_optimised(&mut self) {
        self.record_plan();
    }
}

// Events of the shop floor.
impl State {
    /// A started operation is about to occupy its machine.
    pub(crate) fn on_operation_starting(&mut self, machine: &MachineId, at: i64) {
        self.interrupt_slots(machine, at);
    }

    /// A remote command was given, or has a new outcome.
    pub(crate) fn on_remote_command_changed(&mut self, session: &Session, nonce: u32) {
        self.log_command(session, nonce);
    }
}

// Events of the ledger, people and fulfilment.
impl State {
    /// An operation's actual times were recorded, corrected or withdrawn.
    pub(crate) fn on_times_measured(&mut self, id: BookingId, operation: u32) {
        self.observe_times(id, operation);
        self.record_measured_lot(id);
    }

    /// An operator is ruling on a dispute. Returns whether the handler posts the credit itself.
    pub(crate) fn on_ruling(&mut self, dispute: &Dispute, from_alliance: bool) -> Result<bool, Refusal> {
        self.rule_by_credit(dispute, from_alliance)
    }

    /// A ruling is being taken back. Returns whether the handler takes the credit back itself.
    pub(crate) fn on_ruling_reversed(&mut self, dispute: &Dispute) -> Result<bool, Refusal> {
        self.reopen_rejection(dispute)
    }

    /// An account's month was closed.
    pub(crate) fn on_statement_ready(&mut self, totals: &Totals) {
        self.notify_statement(totals);
    }

    /// A company must be told of a dispute, or of changed bank details.
    pub(crate) fn on_billing_notice(
        &mut self,
        to: &Account,
        summary: &Message,
        booking: Option<BookingId>,
        text: &str,
    ) {
        self.alert(to, summary, |alert| (alert.booking, alert.text) = (booking, text.to_owned()));
    }

    /// A company's status is to change. The handler stores it and deals with the open work, or refuses.
    pub(crate) fn on_status_requested(&mut self, membership: &Membership) -> Result<(), Refusal> {
        self.set_status(membership)
    }

    /// A company's status or settings have changed.
    pub(crate) fn on_company_changed(&mut self, account: &Account) {
        self.review_enquiries(account);
    }
}

// Questions of the plan's subjects.
impl State {
    /// Refuses a buyer that may not place orders.
    pub(crate) fn ask_may_order(&self, buyer: &PrincipalId) -> Result<(), Refusal> {
        self.check_may_order(buyer)
    }

    /// The rates at which a booking's machines are paid.
    pub(crate) fn ask_accepted_rates(&self, whole: Whole<'_>) -> Vec<AgreedRate> {
        self.accepted_rates(whole)
    }

    /// Refuses moves that break an agreement with a plant or a buyer.
    pub(crate) fn ask_may_move(&self, moves: &[Move], is_repair: bool) -> Result<(), Refusal> {
        self.check_job_moves(moves, is_repair)
    }

    /// Whether an operation may be placed at a plant.
    pub(crate) fn ask_may_work(&self, lot: &Booking, operation: u32, plant: &PlantId) -> bool {
        self.may_work(lot, operation, plant)
    }

    /// Whether the buyer may cancel at any stage.
    pub(crate) fn ask_may_cancel(&self, id: BookingId) -> bool {
        self.awaits_buyer(id) || self.may_end_work(id)
    }

    /// The switches of a policy before format 21.
    pub(crate) fn ask_policy_switches(&self) -> PolicySwitches {
        self.policy_switches()
    }

    /// What a job's one-off cost has been charged.
    pub(crate) fn ask_charged_one_off_fen(&self, lot: BookingId, job: u32) -> i64 {
        self.traveller(lot).and_then(|t| t.job(job)).map_or(0, |job| job.one_off_charged_fen)
    }

    /// Whether an amendment can change only where a booking's parts go.
    pub(crate) fn ask_is_readdressable(&self, id: BookingId) -> bool {
        self.is_readdressable(id)
    }

    /// The learned spread of actual over planned times, or else the prior.
    pub(crate) fn ask_time_spread_permille(&self, prior_permille: i64) -> i64 {
        self.time_spread_permille(prior_permille)
    }

    /// What forecasts assume, given what the spread alone suggests.
    pub(crate) fn ask_assumptions(&self, prior: Assumptions) -> Assumptions {
        self.learned_assumptions(prior)
    }

    /// How often a machine breaks down, if that is learned.
    pub(crate) fn ask_breakdowns(&self, machine: &MachineId) -> Option<Breakdowns> {
        self.breakdowns_of(machine)
    }

    /// Who is behind a lot's delay, and so bears overtime on the machine that is `selling` it.
    pub(crate) fn ask_who_delayed(&self, lot: &Booking, selling: Option<&MachineId>) -> Payer {
        self.who_delayed(lot, selling)
    }

    /// How long a machine takes, relative to the planned time.
    pub(crate) fn ask_machine_ratio_permille(&self, machine: &MachineId) -> i64 {
        self.machine_ratio_permille(machine)
    }

    /// The end of the own work on a machine that cannot give way until `at`.
    pub(crate) fn ask_own_work_ends(&self, station: &Station, at: i64) -> Option<i64> {
        let line = self.own_line(station)?;
        line[..line.partition_point(|held| held.latest.start < at)].last().map(|held| held.latest.end)
    }

    /// Alternatives for the time on a machine that a slot leaves to overtime and to own work: as late as possible, or as planned.
    pub(crate) fn ask_own_times(&self, station: &Station) -> Vec<Windows> {
        let planned = self.own_line(station).map(|line| crate::own::held_time(line, station, i64::MAX));
        let calls = self.overtime_calls(station.id(), self.now);
        let with_calls =
            |own: Windows| Windows::union(own.iter().copied().chain(calls.iter().map(|call| call.window)));
        [self.own_time(station)].into_iter().chain(planned).map(with_calls).collect()
    }

    /// Whether the rights of this copy's reader cover a plant.
    pub(crate) fn ask_reader_covers(&self, plant: &PlantId) -> bool {
        self.viewer().cover(Some(plant))
    }
}

// Questions of the ledger and fulfilment.
impl State {
    /// The own step that is reported to be running on a machine, with its start.
    pub(crate) fn ask_own_step_running(&self, machine: &MachineId) -> Option<(BookingId, u32, i64)> {
        self.own_step_running(machine)
    }

    /// Whether an own step was reported to start on a machine after a time.
    pub(crate) fn ask_own_step_started_after(&self, station: &Station, at: i64) -> bool {
        self.last_own_start(station) > Some(at)
    }

    /// When the own step that is reported to be running on a machine ends, if paused work waits for it.
    pub(crate) fn ask_own_step_ends(&self, station: &Station) -> Option<i64> {
        self.own_step_ends(station)
    }

    /// The times of the own steps that were reported on a machine.
    pub(crate) fn ask_reported_own_work(&self, station: &Station) -> Vec<Window> {
        self.reported_own_work(station)
    }

    /// A machine's working time by its plant's own plan.
    pub(crate) fn ask_own_shifts(&self, station: &Station) -> Option<Windows> {
        self.own_shifts(station).cloned()
    }

    /// A machine's own time that its tallies do not have yet.
    pub(crate) fn ask_uncounted_own_time(&self, machine: &MachineId) -> Option<OwnTime> {
        self.uncounted_own_time(machine, self.now)
    }

    /// The breakdowns during an operation.
    pub(crate) fn ask_outages(&self, lot: BookingId, operation: u32) -> Outages {
        self.work(lot, operation).map(Work::all_outages).unwrap_or_default()
    }

    /// The wait after an operation, which an early return from an outside step shortens.
    pub(crate) fn ask_actual_wait_s(&self, lot: &Booking, k: usize) -> i64 {
        self.actual_wait_s(lot, k)
    }

    /// Whether a report on an operation waits for confirmation.
    pub(crate) fn ask_has_held_report(&self, id: BookingId, operation: u32) -> bool {
        let mut held = self.traveller(id).into_iter().flat_map(|traveller| &traveller.held);
        held.any(|held| held.operation == operation && held.event.what.booking() == Some(id))
    }

    /// Whether a third party bears a part of a booking's price.
    pub(crate) fn ask_has_debts(&self, id: BookingId) -> bool {
        self.traveller(id).is_some_and(|t| t.lots.iter().any(|lot| !lot.debts.is_empty()))
    }

    /// Whether the fulfilment rules apply to a booking.
    pub(crate) fn ask_has_traveller(&self, id: BookingId) -> bool {
        self.traveller(id).is_some()
    }

    /// Whether the buyer pays no fee for freeing a booking's time now.
    pub(crate) fn ask_waives_fee(&self, id: BookingId) -> bool {
        if self.is_returned_slot(id) {
            return true;
        }

        self.waives_fee(id).unwrap_or_else(|| {
            self.awaits_buyer(id) || self.lots(&id).iter().any(|lot| lot.is_in_doubt(self.now))
        })
    }

    /// The fees for time that the buyer has freed before, which it owes if it cancels.
    pub(crate) fn ask_deferred_fees(&self, id: BookingId) -> Vec<Slot> {
        self.fees_of_exclusions(id)
    }

    /// Whether a lot's new charges wait for a disagreement, or for its delivery.
    pub(crate) fn ask_withholds_charges(&self, lot: BookingId) -> bool {
        self.withholds_charges(lot)
    }

    /// Whether a closed booking's bill must stay open.
    pub(crate) fn ask_awaits_acceptance(&self, id: BookingId) -> bool {
        self.awaits_acceptance(id)
    }

    /// The most that a member earns for an operation that it has given up before.
    pub(crate) fn ask_pay_limit_fen(&self, lot: BookingId, operation: u32, member: &MemberId) -> Option<i64> {
        self.pay_limit_fen(lot, operation, member)
    }

    /// The blanks that never reached an operation.
    pub(crate) fn ask_unworked_pieces(&self, lot: BookingId, operation: u32) -> i64 {
        self.unworked_pieces(lot, operation)
    }

    /// The counts behind a charge that has changed with them; empty under the basic rules.
    pub(crate) fn ask_loss_note(&self, lot: &Booking, operation: u32) -> String {
        self.loss_note(lot, operation)
    }

    /// The most pieces of a booking's next remake.
    pub(crate) fn ask_remake_limit(&self, id: BookingId) -> Option<i64> {
        self.remake_limit(id)
    }

    /// Whether a cancelled lot's trip to an operation was made, and is paid.
    pub(crate) fn ask_has_made_trip(&self, lot: &Booking, operation: u32) -> bool {
        self.has_made_trip(lot, operation)
    }

    /// Whether a lot's pieces have left for the outside step after an operation.
    pub(crate) fn ask_has_left_for_step(&self, lot: BookingId, operation: u32) -> bool {
        self.has_left_for_step(lot, operation)
    }

    /// Whether a plant gets no work until its site is complete.
    pub(crate) fn ask_is_draft(&self, plant: &PlantId) -> bool {
        self.is_draft(plant)
    }

    /// How late a lot is for its buyer's credit under the fair rules.
    pub(crate) fn ask_creditable_late_s(&self, lot: &Booking) -> i64 {
        self.creditable_late_s(lot)
    }

    /// The delay that a booking's buyer has caused itself.
    pub(crate) fn ask_buyers_delay_s(&self, id: BookingId) -> i64 {
        self.buyers_delay_s(id)
    }

    /// Whether the buyer has lost the credit for a late delivery.
    pub(crate) fn ask_forfeits_late_credit(&self, id: BookingId) -> bool {
        self.traveller(id).is_some_and(|traveller| traveller.forfeits_late_credit)
    }

    /// The setup and run rates of an operation that changes machine, if its pay is agreed.
    pub(crate) fn ask_agreed_rates(
        &self,
        lot: BookingId,
        operation: u32,
        old: &Rates,
        to: &Machine,
    ) -> Option<(i64, i64)> {
        self.agreed_rates(lot, operation, old, to)
    }

    /// The other account of a company that is both a member and a buyer.
    pub(crate) fn ask_linked_account(&self, account: &Account) -> Option<&Account> {
        self.linked(account)
    }

    /// Whether a buyer or member exists.
    pub(crate) fn ask_knows_company(&self, account: &Account) -> bool {
        self.knows_company(account)
    }

    /// A company's name, or else its id.
    pub(crate) fn ask_company_name(&self, account: &Account) -> String {
        self.company_name(account)
    }

    /// Whether a lot's typed times are so short that its plants must review it.
    pub(crate) fn ask_has_short_times(&self, lot: &Booking) -> bool {
        self.short_times(&lot.buyer, &lot.order).is_some()
    }

    /// Whether that can hold for an order whose buyer is unknown.
    pub(crate) fn ask_may_have_short_times(&self, order: &Order) -> bool {
        self.short_times_of_model(order).is_some()
    }

    /// Whether a plant has stated an order's times itself.
    pub(crate) fn ask_has_plant_times(&self, order: &Order, plant: &PlantId) -> bool {
        self.has_plant_times(order, plant)
    }

    /// The earliest promise that the lead times in an order's answer allow.
    pub(crate) fn ask_earliest_promise(&self, order: &Order) -> Option<i64> {
        self.earliest_promise(order)
    }

    /// When an operation should start to keep its plant's lead time.
    pub(crate) fn ask_latest_start(&self, lot: &Booking, operation: u32) -> Option<i64> {
        self.latest_start(lot, operation)
    }

    /// The lead time that a plant has stated for an operation of a booked order.
    pub(crate) fn ask_lead_time(&self, order: &Order, k: u32, plant: &PlantId) -> Option<LeadTime> {
        self.booked_lead_time(order, k, plant)
    }

    /// Whether a lot's production is in doubt, given its plant's lead time.
    pub(crate) fn ask_is_behind(&self, lot: &Booking, now: i64) -> bool {
        self.is_behind(lot, now)
    }

    /// Whether a plant's fixed price holds for an order's quantity without a review.
    pub(crate) fn ask_is_nearby_quantity(&self, order: &Order, plant: &PlantId) -> bool {
        self.is_nearby_quantity(order, plant)
    }

    /// Whether a plant has answered an enquiry for part of the route.
    pub(crate) fn ask_answers_in_part(&self, enquiry: &str, plant: &PlantId) -> bool {
        !self.open_steps_of(enquiry, plant).is_empty()
    }

    /// A plant's own one-off cost in an answer that leaves steps to others. None for any other order.
    pub(crate) fn ask_shared_one_off_fen(&self, order: &Order, plant: &PlantId) -> Option<i64> {
        self.shared_one_off_fen(order, plant)
    }

    /// The buyers for which an order can be a repeat.
    pub(crate) fn ask_part_owners(&self, order: &Order) -> impl Iterator<Item = &PrincipalId> {
        self.parts.owners_of(order)
    }

    /// Whether an order is delivered to another address than a plant has fixed its price for.
    pub(crate) fn ask_goes_elsewhere(&self, order: &Order, plant: &PlantId) -> bool {
        self.goes_elsewhere(order, plant)
    }
}

// Questions of price lines.
impl State {
    /// The lines of a booking's one-off costs.
    pub(crate) fn ask_one_off_lines(&self, whole: Whole<'_>) -> Vec<Line> {
        self.one_off_lines(whole)
    }

    /// Whether all operations of a job are finished.
    pub(crate) fn ask_has_finished_job(&self, lot: &Booking, job: u32) -> bool {
        self.has_finished_job(lot, job)
    }

    /// Whether pieces have left for a line's outside step or delivery.
    pub(crate) fn ask_has_sent(&self, lot: &Booking, line: &Line) -> bool {
        self.has_sent(lot, line)
    }

    /// Whether any of a lot's parts have left for the buyer.
    pub(crate) fn ask_has_left(&self, lot: BookingId) -> bool {
        self.has_left_for_buyer(lot)
    }

    /// How many of a lot's blanks its plant has bought.
    pub(crate) fn ask_bought_blanks(&self, lot: &Booking) -> i64 {
        self.bought_blanks(lot)
    }

    /// Whether a job's counter is open.
    pub(crate) fn ask_has_counter(&self, id: BookingId, job: u32) -> bool {
        self.traveller(id).and_then(|t| t.job(job)).is_some_and(|job| job.counter.is_some())
    }

    /// A copy in which its buyer has cancelled a booking; None if it cannot.
    pub(crate) fn ask_after_cancelling(&self, booking: BookingId) -> Option<State> {
        let caller = Caller { role: Role::Buyer, id: self.bookings().get(&booking)?.buyer.clone() };
        let command = Command::Cancel { booking, reason: String::new() };

        let mut after = self.clone();
        after.attempt(self.revision + 1, &Entry { at: self.now, caller, request: None, command }).ok()?;
        Some(after)
    }
}
