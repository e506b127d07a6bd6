//! Where and when the plan may put a job.

use super::reconcile::part_hash;
use super::*;
use crate::base::encoding::checksum;
use crate::base::id::{MemberId, PrincipalId};
use crate::capacity::registry::Machine;
use crate::command::Move;
use crate::ledger::AMOUNT_MAX_FEN;
use crate::orders::options::admits;
use crate::schedule::rules::conflict;
use std::collections::BTreeSet;

impl State {
    /// Adds a buyer's standing choice of companies to a new order.
    pub fn add_exclusions(&self, buyer: &PrincipalId, order: &mut Order) {
        let company = self.companies().get(&Account::Buyer(buyer.clone()));
        let Some(company) =
            company.filter(|c| !(c.excluded_members.is_empty() && c.allowed_members.is_empty()))
        else {
            return;
        };
        let options = Arc::make_mut(order.options.get_or_insert_default());
        if options.allowed_members.is_empty() {
            options.allowed_members.clone_from(&company.allowed_members);
        }
        let refused = options.allowed_members.iter().filter(|id| !admits(&[], &company.allowed_members, id));
        options.excluded_members.extend(company.excluded_members.iter().chain(refused).cloned());
        options.excluded_members.sort();
        options.excluded_members.dedup();
    }

    /// The buyer's open bookings with this reference, among the newest that have it.
    pub fn open_with_reference<'a>(
        &'a self,
        buyer: &'a PrincipalId,
        reference: &'a str,
    ) -> impl Iterator<Item = &'a Arc<Booking>> {
        const SEARCHED_MAX: usize = 200;
        let key = |number| (checksum(&(buyer, reference)), BookingId::numbered(number));
        let ids = self.fulfilment.references.range(key(0)..key(u64::MAX)).rev().take(SEARCHED_MAX);
        let lots = ids.filter_map(|(_, id)| self.bookings().get(id));
        lots.filter(move |lot| lot.is_open() && lot.buyer == *buyer && lot.order.reference == reference)
    }

    pub(crate) fn buyer_admits(&self, buyer: &PrincipalId, member: &MemberId) -> bool {
        let company = self.companies().get(&Account::Buyer(buyer.clone()));
        company.is_none_or(|company| admits(&company.excluded_members, &company.allowed_members, member))
    }

    /// Whether an order's choice of companies admits a plant, and the plant takes new work.
    pub fn order_admits(&self, order: &Order, plant: &PlantId) -> bool {
        self.plant_takes_new_work(plant) && self.choice_admits(order, plant)
    }

    fn choice_admits(&self, order: &Order, plant: &PlantId) -> bool {
        order.options.as_ref().is_none_or(|options| {
            self.plants().get(plant).is_some_and(|plant| {
                admits(&options.excluded_members, &options.allowed_members, &plant.member)
            })
        })
    }

    /// Whether an operation may be at a plant. A standing exclusion takes no work from a plant that has it.
    pub fn may_work(&self, lot: &Booking, operation: u32, plant: &PlantId) -> bool {
        let jobs = self
            .traveller(lot.id)
            .into_iter()
            .flat_map(|t| &t.jobs)
            .filter(|job| job.plant == *plant && job.covers(lot.id, operation));
        // An amendment makes it a new request.
        let has_declined =
            jobs.max_by_key(|job| job.id).is_some_and(|job| job.bars_plant) && !lot.disturbances.is_empty();
        let is_there = || self.plant_of_step(&lot.steps[operation as usize]) == Some(plant);
        let may_get = self.may_get_more(lot, plant) && self.status_admits(lot.id, operation, plant);
        self.choice_admits(&lot.order, plant)
            && self.supplies_fen_at(lot, operation as usize, plant).is_some()
            && (may_get && !has_declined || is_there())
    }

    /// Whether a plant has a job of this booking, or else is neither excluded by the buyer's settings nor has declined one.
    pub fn may_get_more(&self, lot: &Booking, plant: &PlantId) -> bool {
        let jobs =
            || self.traveller(lot.id).into_iter().flat_map(|t| &t.jobs).filter(|job| job.plant == *plant);
        let is_admitted = self.companies().is_empty()
            || self.plants().get(plant).is_some_and(|plant| self.buyer_admits(&lot.buyer, &plant.member));
        jobs().any(Job::is_current) || is_admitted && !jobs().any(|job| job.bars_plant)
    }

    /// The plant to which an operation is tied by a shared delivery or an offer, or will be by now.
    pub fn committed_plant(&self, lot: BookingId, operation: u32) -> Option<&PlantId> {
        let job = self.traveller(lot)?.job_of(lot, operation)?;
        let is_offered = job.was_offered || (1..=self.now).contains(&job.offer_at);

        (is_offered || self.is_tied_by_delivery(lot, operation)).then_some(&job.plant)
    }

    /// The machine on which an operation is planned, or was last.
    pub fn billed_machine(&self, lot: BookingId, operation: u32) -> Option<&MachineId> {
        Some(&self.work(lot, operation)?.rates.as_ref()?.owner.machine)
    }

    pub(super) fn reviews(
        &self,
        plant: &PlantId,
        pay_fen: impl FnOnce() -> i64,
        is_new: impl FnOnce() -> bool,
    ) -> bool {
        let site = self
            .plants()
            .get(plant)
            .and_then(|known| self.site(&Account::Member(known.member.clone()), Some(plant)));
        site.is_some_and(|site| match site.review {
            None => false,
            Some(ReviewRule::All) => true,
            Some(ReviewRule::NewParts) => is_new(),
            Some(ReviewRule::AboveAmount) => pay_fen() > site.review_above_fen,
        })
    }

    /// When a review of an order would end if it began now; None if the machine's plant would accept by rule. The plan cannot
    /// know the job yet, so it assumes a new part, and the whole route at this machine's rates.
    pub fn review_ends(&self, order: &Order, machine: &Machine) -> Option<i64> {
        let rules = self.policy.fulfilment.as_ref()?;
        let pay_fen = || {
            let work = order
                .route
                .iter()
                .map(|operation| price::reckon(operation, order.quantity, machine).cost_fen);
            work.sum::<i64>() + self.supplies_on(order, order.route.iter().map(|_| &machine.id)).total_fen()
        };

        let is_by_rule = !self.companies().is_empty()
            && !self.ask_has_plant_times(order, &machine.plant)
            && self.reviews(&machine.plant, pay_fen, || true);
        (is_by_rule
            || self.ask_may_have_short_times(order)
            || self.departs_from_fixed_price(order, &machine.plant))
        .then(|| self.working_after(Some(&machine.plant), self.now, rules.review_s))
    }

    /// Whether an order goes to another address than a plant has priced, or repeats by use what it made at a fixed price.
    fn departs_from_fixed_price(&self, order: &Order, plant: &PlantId) -> bool {
        if self.ask_has_plant_times(order, plant) {
            return self.ask_goes_elsewhere(order, plant);
        }

        let was_fixed = |buyer| self.last_made_at_fixed_price(part_hash(buyer, order), plant).is_some();
        order.details.is_some() && self.ask_part_owners(order).any(was_fixed)
    }

    /// When an order's material is ready for its first operation if the buyer can send it from `from` on.
    pub fn material_arrives(&self, order: &Order, from: i64) -> i64 {
        match self.policy.fulfilment.as_ref().filter(|_| buyer_sends(order)) {
            Some(rules) => self.working_after(None, from.max(order.release), rules.material_transit_s),
            None => from,
        }
    }

    /// Whether the buyer is asked for material when a lot's booking needs a remake.
    fn sends_for_remake(&self, lot: &Booking) -> bool {
        self.tracks_floor()
            && self.applies(BookingRule::UrgentRemakes, lot.id)
            && !self.chosen_supplies(lot).material
    }

    /// The release with which a new remake of `lot` starts when its material is due. None if the buyer sends none.
    pub fn remake_release(&self, lot: &Booking) -> Option<i64> {
        let t = self.traveller(lot.id).filter(|_| self.sends_for_remake(lot))?;
        let due = self.buyer_deadline(t, self.now, self.fulfilment_rules().answer_s);

        Some(self.material_leaves(lot, due))
    }

    /// How early a booked remake may be planned at `plant`. None unless the buyer has yet to send its material.
    pub fn remake_from(&self, lot: &Booking, plant: &PlantId) -> Option<i64> {
        if !lot.is_remake || !self.sends_for_remake(lot) {
            return None;
        }

        // For another address, the buyer's time starts again.
        let t = self.traveller(lot.id).filter(|t| t.last_sent(lot.id).is_none())?;
        let leg = t
            .route(lot.id)
            .find(|leg| leg.from.is_buyer() && leg.to.plant.as_ref().is_none_or(|to| to == plant));
        let asked_at = leg.map_or(self.now, |leg| leg.ready_at.max(lot.created_at));

        Some(self.buyer_deadline(t, asked_at, self.fulfilment_rules().answer_s) + lot.order.wait_before_s)
    }

    pub(super) fn material_leaves(&self, lot: &Booking, start: i64) -> i64 {
        let travels = buyer_sends(&lot.order) || lot.is_remake && self.sends_for_remake(lot);

        self.working_before(None, start, if travels { self.fulfilment_rules().material_transit_s } else { 0 })
    }

    /// An operation's charge at a machine's present rates or its plant's fixed price, with the supplies that are part of it.
    pub(super) fn operation_fen(&self, lot: &Booking, k: u32, machine: &Machine) -> i64 {
        let priced = price::reckon(&lot.order.route[k as usize], lot.order.quantity, machine);
        let work_fen = self
            .fixed_fen(lot, k as usize, &machine.plant)
            .unwrap_or(priced.processing_fen + priced.setup_fen);

        work_fen
            + self
                .supplies_fen_at(lot, k as usize, &machine.plant)
                .filter(|_| !self.applies(BookingRule::SupplyLines, lot.id))
                .unwrap_or(0)
    }

    /// The supplies that are lines of their own instead.
    pub(super) fn supply_lines_fen(&self, lot: &Booking, k: u32, machine: &MachineId) -> i64 {
        let station = self.stations().get(machine).filter(|_| self.applies(BookingRule::SupplyLines, lot.id));
        station.and_then(|it| self.supplies_fen_at(lot, k as usize, &it.machine.plant)).unwrap_or(0)
    }

    /// By how much a lot would exceed its price limit with these moves, fen. The limit is the promise, plus the policy's share of
    /// the work that moves, plus what the operator covers.
    pub fn stand_in_excess_fen(&self, lot: &Booking, moves: &[Move]) -> i64 {
        let Some(tracked) = self.traveller(lot.id).and_then(|t| t.lots.get(usize::from(lot.id.lot()))) else {
            return 0;
        };
        let (mut old_fen, mut new_fen, mut moved_fen) = (0, 0, 0);
        let mut previous: Option<(&MachineId, bool)> = None;
        for k in 0..lot.order.route.len() as u32 {
            let Some((work, rates)) =
                self.work(lot.id, k).and_then(|work| Some((work, work.rates.as_ref()?)))
            else {
                return 0;
            };
            let to = moves
                .iter()
                .find(|m| (m.booking, m.operation) == (lot.id, k))
                .map_or(&rates.owner.machine, |m| &m.machine);
            let other = self.stations().get(to).filter(|station| {
                *to != rates.owner.machine && self.agreed_rates(lot.id, k, rates, &station.machine).is_none()
            });
            let priced = other.map(|station| self.operation_fen(lot, k, &station.machine));
            old_fen += work.machining.quoted_fen
                + work.trip.quoted_fen
                + self.supply_lines_fen(lot, k, &rates.owner.machine);
            moved_fen += other.map_or(0, |_| work.machining.quoted_fen);
            let limit_fen = self
                .owner_of(to)
                .filter(|_| self.applies(BookingRule::PayLimits, lot.id))
                .and_then(|owner| {
                    let is_own = owner.member == rates.owner.member && self.has_given_up(lot, &owner.member);
                    self.pay_limit_fen(lot.id, k, &owner.member)
                        .or(is_own.then_some(work.machining.quoted_fen))
                });
            let own_fen = priced.unwrap_or(work.machining.quoted_fen);
            new_fen += own_fen.min(limit_fen.unwrap_or(i64::MAX)) + self.supply_lines_fen(lot, k, to);
            new_fen += match previous.replace((to, other.is_some())) {
                Some((from, has_moved)) if has_moved || other.is_some() => self.trip(from, to).fen,
                _ => work.trip.quoted_fen,
            };
        }
        let limit_fen = self.price_limit_fen(lot, tracked, moved_fen);
        if new_fen <= old_fen { 0 } else { (new_fen - limit_fen).max(0) }
    }

    /// The most that a lot may cost if all of its work moves; None if there is no limit.
    pub fn stand_in_budget_fen(&self, lot: &Booking) -> Option<i64> {
        let tracked = self.traveller(lot.id)?.lots.get(usize::from(lot.id.lot()))?;
        let work_fen = self.price_lines(lot.id).map_or(lot.promise.price.total_fen(), |priced| {
            priced
                .of(lot.id)
                .filter(|line| line.kind.rule().limits_stand_ins)
                .map(|line| line.pay_fen.min(line.most_fen))
                .sum()
        });
        Some(self.price_limit_fen(lot, tracked, work_fen))
    }

    fn price_limit_fen(&self, lot: &Booking, tracked: &TrackedLot, moved_fen: i64) -> i64 {
        let is_buyers_doing = tracked.liable.as_ref().is_some_and(Account::is_buyer);
        let limit_bp = if is_buyers_doing { 0 } else { self.fulfilment_rules().stand_in_limit_bp };
        // Sharing a delivery must not make a stand-in harder to find.
        let saving_fen = if is_buyers_doing { 0 } else { self.delivery_saving_fen(lot).max(0) };

        lot.promise.price.total_fen()
            + saving_fen
            + tracked.covered_fen
            + share(moved_fen, limit_bp.into(), WHOLE_BP)
    }

    /// Refuses moves that take an offered job from its plant without a disturbance, or that need the buyer's consent.
    pub(crate) fn check_job_moves(&self, moves: &[Move], is_repair: bool) -> Result<(), Refusal> {
        let mut priced = BTreeSet::new();
        for m in moves.iter().filter(|m| self.traveller(m.booking).is_some()) {
            let (lot, to) = (self.booking(&m.booking)?, &self.station(&m.machine)?.machine.plant);
            if lot.order.is_slot() {
                return Err(crate::schedule::slots::fixed());
            }
            let is_disturbed = is_repair
                && (lot.at_risk() || lot.steps.iter().any(|step| self.stranded_by(lot, step).is_some()));
            if !is_disturbed && self.committed_plant(m.booking, m.operation).is_some_and(|plant| plant != to)
            {
                return Err(conflict(msg!(
                    "plan-job-committed",
                    "an offered job changes its plant only after a disturbance"
                )));
            }
            if is_repair && priced.insert(m.booking) && self.stand_in_excess_fen(lot, moves) > 0 {
                return Err(conflict(msg!(
                    "plan-stand-in-too-dear",
                    "a stand-in at this price needs the buyer's consent"
                )));
            }
        }
        Ok(())
    }

    /// Whether a lot waits for a plant. Stranded work still has one, so it counts only if a stand-in is on offer.
    pub(super) fn lacks_place(&self, lot: &Booking, extra_fen: i64) -> bool {
        let mut to_come = lot.steps.iter().rev().take_while(|step| step.is_planned());
        lot.is_open()
            && to_come
                .any(|step| step.place.is_none() || extra_fen > 0 && self.stranded_by(lot, step).is_some())
    }

    /// Whether the buyer has yet to be told this about a displaced lot.
    pub fn is_news(&self, Unplaced { lot, extra_fen }: &Unplaced) -> bool {
        let tracked = self.traveller(*lot).and_then(|t| t.lots.get(usize::from(lot.lot())));
        tracked.is_some_and(|known| !known.is_unplaced || known.extra_fen != *extra_fen)
            && self.bookings().get(lot).is_some_and(|lot| self.lacks_place(lot, *extra_fen))
    }

    pub(crate) fn note_unplaced(&mut self, unplaced: &Unplaced) -> Result<(), Refusal> {
        let extra_fen = unplaced.extra_fen;
        within("extra_fen", extra_fen, 0, AMOUNT_MAX_FEN)?;
        if self.is_news(unplaced) {
            self.edit_traveller(unplaced.lot, |state, t| {
                let decide_by = state.buyer_answers_by(t);
                let tracked = t.lot_mut(unplaced.lot);
                (tracked.is_unplaced, tracked.extra_fen, tracked.decide_by) = (true, extra_fen, decide_by);
                let summary = match extra_fen {
                    0 => msg!("event-unplaced", "No plant can take the work now; wait, or cancel free"),
                    _ => msg!(
                        "event-stand-in-dear",
                        "A stand-in costs {extra_fen} fen more; wait, pay more or cancel free",
                        extra_fen
                    ),
                };
                let subject = tracked.id;
                t.log(state.now, subject, summary);
            });
        }
        Ok(())
    }

    /// Applies an answer about an unplaced lot, and has the planner try again.
    pub(super) fn decide_unplaced(
        &mut self,
        t: &mut Traveller,
        id: BookingId,
        act: &Act,
    ) -> Result<(), Refusal> {
        let (mut lot, tracked) = (Booking::clone(self.booking(&id)?), t.lot_mut(id));
        let extra_fen = tracked.extra_fen;
        tracked.decide_by = 0;
        let summary = if act.action == Action::Wait {
            let unanswered = t.jobs.iter_mut().filter(|job| job.lot == id && job.can_be_asked_again());
            unanswered.for_each(|job| job.bars_plant = false);
            msg!("event-waits", "The buyer waits for free time")
        } else {
            check_agreed(act, extra_fen)?;
            (tracked.is_unplaced, tracked.extra_fen) = (false, 0);
            if act.action == Action::Cover {
                tracked.covered_fen += extra_fen;
                msg!("event-covered", "The alliance covers the stand-in")
            } else {
                lot.promise.price.processing_fen += extra_fen;
                msg!("event-pays-more", "The buyer pays {extra_fen} fen more for a stand-in", extra_fen)
            }
        };
        t.log(self.now, act.subject, summary);
        self.put_booking(lot);
        (self.changes.plan, self.plan_revision) = (true, self.revision);
        Ok(())
    }
}

/// Refuses an answer that agrees to less than is asked now.
pub(super) fn check_agreed(act: &Act, extra_fen: i64) -> Result<(), Refusal> {
    if act.amount_fen >= extra_fen {
        return Ok(());
    }
    let accepted =
        msg!("accepted-extra-amount", "at least {extra_fen}, the extra amount that is asked now", extra_fen);
    Err(Refusal::of_field(Reason::PriceAboveTerms, "amount_fen", act.amount_fen, accepted))
}
