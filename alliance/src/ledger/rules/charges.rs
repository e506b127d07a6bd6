//! Charges: bringing a booking's bill up to date, and posting the difference.

use super::items::{gross_fen, item_of};
use super::scrap::{last_loss, pieces_after};
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::registry::MachineClass;
use crate::ledger::detail::EntryDetail;
use crate::ledger::*;
use crate::orders::agreement::{AgreedRate, Agreement};
use crate::orders::booking::{Booking, Progress, Status};
use crate::orders::lots::Whole;
use crate::orders::price::{self, div_up};
use crate::orders::retention::FORGOTTEN_MAX;
use crate::state::{BookingRule, Regime, State};
use crate::supplies::PricedSupplies;
use millpool_messages::msg;
use std::sync::Arc;

/// What the charges for work may add up to. After scrap, its credit keeps the limit, so that other members are paid in full.
pub(super) fn room_fen(whole: Whole<'_>, most_fen: i64) -> i64 {
    if last_loss(whole.lots).is_some() { i64::MAX } else { most_fen }
}

pub(super) fn promised(whole: Whole<'_>, with_drawings: bool, is_fair: bool) -> Promised {
    let details = whole.first.order.details.iter().filter(|_| with_drawings);
    Promised {
        drawings: details
            .flat_map(|details| &details.drawings)
            .map(|drawing| drawing.sha256.to_string())
            .collect(),
        booking: whole.first.id,
        buyer: whole.first.buyer.clone(),
        by: whole
            .current()
            .filter(|lot| !(is_fair && lot.is_remake))
            .map(|lot| lot.promise.by)
            .fold(0, i64::max),
        price_fen: whole.ordered().map(|lot| lot.promise.price.total_fen()).sum(),
        quantity: whole.quantity(),
        terms: whole.first.terms.as_deref().copied().unwrap_or_default(),
    }
}

/// One pass over a booking's lots.
pub(super) struct Pass<'a> {
    pub(super) promise: &'a Promised,
    /// What the remaining charges may add up to.
    pub(super) room_fen: i64,
    /// The correction that caused it.
    pub(super) correction: Option<&'a Correction>,
}

impl Pass<'_> {
    /// What a finished charge comes to for these pieces.
    fn due_fen(&mut self, charge: &Charge, pieces: i64, quantity: i64) -> Option<i64> {
        let fen = share(charge.full_fen?, pieces, quantity).min(self.room_fen);
        self.room_fen -= fen;
        Some((fen - charge.waived_fen).max(0))
    }
}

impl State {
    /// Settles the bookings that this entry has changed; those above `known` are new. Refuses a higher price than the buyer has
    /// credit for.
    pub(crate) fn settle_changes(&mut self, known: u64) -> Result<(), Refusal> {
        if !self.has(Feature::Ledger) {
            return Ok(());
        }
        let mut changed: Vec<BookingId> = self.changes.bookings.keys().map(|id| id.whole()).collect();
        let with_other_overtime =
            self.changed_overtime().filter(|id| self.applies(BookingRule::OvertimeLines, *id));
        changed.extend(with_other_overtime);
        changed.dedup();
        for id in changed {
            let was_fen = self.ledger.bills.get(&id).map(|bill| bill.promise.price_fen);
            if was_fen.is_some() || id.0 > known {
                self.settle(&id, None);
                self.check_credit(&id, was_fen.unwrap_or(0))?;
            }
        }
        Ok(())
    }

    fn check_credit(&self, id: &BookingId, was_fen: i64) -> Result<(), Refusal> {
        let Some(bill) = self.ledger.bills.get(id).filter(|bill| bill.promise.price_fen > was_fen) else {
            return Ok(());
        };
        self.check_credit_for(&bill.promise.buyer, 0)
    }

    /// Refuses a buyer whose balance, open bookings and `more_fen` exceed its limit.
    pub(crate) fn check_credit_for(
        &self,
        buyer: &crate::base::id::PrincipalId,
        more_fen: i64,
    ) -> Result<(), Refusal> {
        let Some(limit) = self.policy.commercial.limit_fen(buyer) else { return Ok(()) };
        let balance = self.ledger.totals(&Account::Buyer(buyer.clone()), self.open_month()).closing_fen();
        let owed = balance.saturating_add(self.ledger.committed_fen(buyer)).saturating_add(more_fen);
        if owed <= limit {
            return Ok(());
        }
        let accepted = msg!(
            "accepted-credit-limit",
            "at most {limit}, the credit limit; make a payment, or ask the operator to raise it",
            limit
        );
        Err(Refusal::of_field(Reason::CreditLimit, "balance and open bookings (fen)", owed, accepted))
    }

    /// Drops the bills that can no longer be corrected.
    pub(crate) fn expire_bills(&mut self) {
        for _ in 0..FORGOTTEN_MAX {
            let Some((_, id)) = self.ledger.finals.first().copied().filter(|(at, _)| *at <= self.now) else {
                break;
            };
            self.ledger.forget(&id);
        }
    }

    /// Brings a booking's bill up to date, or starts it. A second call posts nothing.
    pub(super) fn settle(&mut self, id: &BookingId, correction: Option<&Correction>) {
        let lots = self.lots(id);
        let Some(whole) = Whole::of(&lots) else { return };
        let was = self.ledger.bills.get(id).cloned();
        let mut bill = was.as_deref().cloned().unwrap_or_else(|| Bill {
            promise: promised(whole, false, false),
            is_logged: false,
            lots: Vec::with_capacity(lots.len()),
            cancellation_fen: 0,
            committed_fen: 0,
            delayed_by: None,
            late_credit: None,
            broken: None,
            final_at: 0,
        });

        let regime = self.regime(*id);
        match regime {
            Regime::Current | Regime::LinesOnly => {
                self.settle_with_lines(whole, &mut bill, correction, regime)
            }
            Regime::FairOnly | Regime::Basic => {
                self.settle_without_lines(whole, &mut bill, correction, regime)
            }
        }

        let is_open = lots.iter().any(|lot| lot.is_open());
        bill.final_at = match bill.final_at {
            _ if is_open || whole.shortfall().is_ok() || self.ask_awaits_acceptance(*id) => 0,
            0 => self.now + CORRECTABLE_S,
            at => at,
        };
        let has_charged_line =
            self.price_lines(*id).is_some_and(|it| it.lines.iter().any(|line| line.posted.is_some()));
        if !is_open && !whole.has_finished_work() && !has_charged_line {
            self.ledger.forget(id);
        } else if was.as_deref() != Some(&bill) {
            self.ledger.put_bill(Arc::new(bill));
        }
    }

    /// Gives a bill its promise, and logs that if it is new.
    pub(super) fn sign_promise(&mut self, whole: Whole<'_>, bill: &mut Bill, promise: &Promised) {
        let is_promised = whole.status() == Status::Confirmed || whole.has_finished_work();
        if is_promised && (!bill.is_logged || bill.promise != *promise) {
            self.log(Body::Promise(Arc::new(promise.clone())));
            bill.is_logged = true;
        }
        bill.promise = promise.clone();
    }

    /// The agreement whose rates apply, if an amendment has emptied the bill.
    pub(super) fn agreement_to_rate(&self, bill: &Bill) -> Option<Agreement> {
        self.agreement(bill.promise.booking).filter(|_| bill.lots.is_empty()).cloned()
    }

    pub(super) fn rate_lot(&mut self, lot: &Booking, bill: &mut Bill, agreement: Option<&Agreement>) {
        let index = usize::from(lot.id.lot());
        if index == bill.lots.len() {
            // An operation that has no place when the ledger begins keeps an even share until it gets one.
            let quoted_fen = share(lot.promise.price.total_fen(), 1, lot.steps.len() as i64);
            let work = Work { machining: Charge { quoted_fen, ..Charge::default() }, ..Work::default() };
            bill.lots.push(LotBill { works: vec![work; lot.steps.len()] });
        }
        self.fix_rates(lot, &mut bill.lots[index], agreement);
    }

    pub(super) fn charge_lot(&mut self, lot: &Booking, bill: &mut LotBill, pass: &mut Pass<'_>) {
        (0..lot.steps.len()).for_each(|k| self.settle_work(lot, bill, k, pass));
        self.refund_resold(lot);
    }

    /// What the promise allows for a lot's bill. A remake earns what the short delivery left unpaid.
    pub(super) fn lot_budget_fen(&self, lot: &Booking, promise: &Promised) -> i64 {
        match self.price_lines(lot.id) {
            Some(priced) => priced.work_fen(lot.id),
            None if lot.is_remake => share(promise.price_fen, lot.order.quantity, promise.quantity),
            None => lot.promise.price.total_fen(),
        }
    }

    /// An operation's price for all pieces of its lot, if that is fixed at the plant which has it.
    pub(crate) fn fixed_work_fen(&self, lot: &Booking, k: usize, work: &Work) -> Option<i64> {
        let fen =
            self.fixed_fen(lot, k, &self.stations().get(&work.rates.as_ref()?.owner.machine)?.machine.plant)?;

        Some(match (&lot.steps[k].progress, work.usage.map(|usage| usage.source)) {
            (Progress::Finished { pieces_good, .. }, Some(Source::Interrupted)) => {
                // Interrupted work earns the higher of its counted pieces and its pay by use.
                // The last count can be hours old.
                let by_use_fen = work.rates.as_ref()?.metered_fen(&work.usage?);
                share(fen, (*pieces_good).into(), pieces_after(lot, k)).max(by_use_fen).min(fen)
            }
            _ => fen,
        })
    }

    /// What an operation earns at its plant's own price if the whole lot is delivered.
    pub(super) fn own_price_fen(&self, lot: &Booking, k: u32, work: &Work) -> i64 {
        let metered =
            work.rates.as_ref().zip(work.usage).map_or(0, |(rates, usage)| rates.metered_fen(&usage));
        let by_use = share(metered, lot.order.quantity, self.worked_pieces(lot, k));

        self.fixed_work_fen(lot, k as usize, work)
            .unwrap_or(by_use)
            .saturating_add(self.supplies_with_work(lot, k as usize, work).total_fen())
            .min(work.machining.quoted_fen)
    }

    /// The supplies that an operation's own charge includes.
    fn supplies_with_work(&self, lot: &Booking, k: usize, work: &Work) -> PricedSupplies {
        match self.applies(BookingRule::SupplyLines, lot.id) {
            true => PricedSupplies::default(),
            false => self.earned_supplies(lot, k, work),
        }
    }

    fn machining_item(&self, lot: &Booking, operation: usize, rates: &Rates) -> Item {
        // A line with supplies says nothing about the cost of a five-axis hour.
        let has_supplies = !self.applies(BookingRule::SupplyLines, lot.id)
            && lot.order.supplies_of(&[operation as u32]).any();
        Item {
            five_axis: rates.five_axis && !has_supplies,
            ..item_of(Kind::Machining, lot, operation, Some(&rates.owner))
        }
    }

    /// The rates of each machine that has work of a booking's ordered lots.
    pub(crate) fn accepted_rates(&self, whole: Whole<'_>) -> Vec<AgreedRate> {
        let works = whole.ordered().filter_map(|lot| self.lot_bill(lot.id)).flat_map(|bill| &bill.works);

        let places = || whole.ordered().flat_map(|lot| &lot.steps).flat_map(|step| &step.place);
        let has_work = |rates: &&Rates| places().any(|place| place.machine == rates.owner.machine);

        let mut accepted: Vec<AgreedRate> = Vec::with_capacity(whole.first.steps.len());
        for rates in works.flat_map(|work| &work.rates).filter(has_work) {
            if accepted.iter().all(|known| known.machine != rates.owner.machine) {
                accepted.push(AgreedRate {
                    machine: rates.owner.machine.clone(),
                    setup_fen_per_hour: rates.setup_fen_per_hour,
                    run_fen_per_hour: rates.run_fen_per_hour,
                });
            }
        }
        accepted
    }

    /// A machine with its member.
    pub fn owner_of(&self, machine: &MachineId) -> Option<Owner> {
        let machine = &self.stations().get(machine)?.machine;
        Some(Owner { machine: machine.id.clone(), member: self.plants().get(&machine.plant)?.member.clone() })
    }

    /// Takes today's rates for each operation that is on another machine than before, unless its rates are locked, and frees
    /// the share of scrapped ones.
    fn fix_rates(&mut self, lot: &Booking, bill: &mut LotBill, agreement: Option<&Agreement>) {
        let mut previous: Option<(&MachineId, bool)> = None;
        for (k, (step, work)) in lot.steps.iter().zip(&mut bill.works).enumerate() {
            if !step.is_finished() {
                (work.usage, work.machining.full_fen, work.trip.full_fen) = (None, None, None);
            }
            let placed = step.place.as_ref().map(|place| &place.machine);
            let moved =
                placed.filter(|to| work.rates.as_ref().is_none_or(|rates| rates.owner.machine != **to));
            let moved =
                moved.and_then(|to| Some((self.owner_of(to)?, self.stations().get(to)?.machine.clone())));
            let has_moved = moved.is_some();
            if let Some((owner, machine)) = moved {
                let machine = agreement.map_or_else(|| machine.clone(), |it| it.rated(&machine));
                if let Some(rates) = work.rates.as_ref() {
                    self.repost(
                        &mut work.scrap_credit,
                        item_of(Kind::ScrapCredit, lot, k, Some(&rates.owner)),
                        None,
                    );
                    self.repost(&mut work.machining.posted, self.machining_item(lot, k, rates), None);
                }
                let agreed = work.rates.as_ref().and_then(|rates| {
                    Some((
                        self.ask_agreed_rates(lot.id, k as u32, rates, &machine)?,
                        work.machining.quoted_fen,
                    ))
                });
                let quoted = price::reckon(&lot.order.route[k], lot.order.quantity, &machine);
                let time_fen = self
                    .fixed_fen(lot, k, &machine.plant)
                    .unwrap_or(quoted.processing_fen + quoted.setup_fen);
                let supplies_fen = self.supplies_in_charge(lot, k).total_fen();
                let own_fen = time_fen + supplies_fen;
                let most_fen =
                    self.ask_pay_limit_fen(lot.id, k as u32, &owner.member).filter(|fen| *fen < own_fen);
                let limited =
                    |rate| most_fen.map_or(rate, |fen| share(rate, (fen - supplies_fen).max(0), time_fen));
                let own = (
                    (limited(machine.setup_rate_fen_per_hour), limited(machine.rate_fen_per_hour)),
                    most_fen.unwrap_or(own_fen),
                );
                let ((setup_fen_per_hour, run_fen_per_hour), quoted_fen) = agreed.unwrap_or(own);
                work.machining = Charge { quoted_fen, ..Charge::default() };
                work.rates = Some(Rates {
                    owner,
                    five_axis: machine.class == MachineClass::FiveAxis,
                    setup_fen_per_hour,
                    run_fen_per_hour,
                });
            }
            let here = work.rates.as_ref().map(|rates| &rates.owner.machine);
            if let (Some((from, from_moved)), Some(to)) = (previous, here)
                && (from_moved || has_moved)
            {
                (work.trip.quoted_fen, work.trip.full_fen) = (self.trip(from, to).fen, None);
            }
            previous = here.map(|machine| (machine, has_moved));
        }
    }

    /// Posts the trip to an operation and its machining, where they differ from what is posted.
    fn settle_work(&mut self, lot: &Booking, bill: &mut LotBill, k: usize, pass: &mut Pass<'_>) {
        let is_finished = lot.steps[k].is_finished();
        let has_come = is_finished || self.ask_has_made_trip(lot, k as u32);
        let is_posted = bill.works[k].machining.posted.is_some() || bill.works[k].trip.posted.is_some();
        if !is_posted && (!has_come || self.ask_withholds_charges(lot.id)) {
            return;
        }
        if !self.applies(BookingRule::SupplyLines, lot.id) {
            self.refund_unused_step(lot, k, &mut bill.works[k]);
        }
        let mut work = bill.works[k].clone();
        let Some(rates) = work.rates.clone() else { return };
        let (quantity, terms) = (lot.order.quantity, pass.promise.terms);
        let budget_fen = self.lot_budget_fen(lot, pass.promise);
        work.usage = work.usage.or_else(|| self.metered(lot, k, &work, Source::Measured, 0));
        let is_new = work.usage.is_some() && work.machining.full_fen.is_none();
        let correction = pass.correction.filter(|c| (c.booking, c.operation as usize) == (lot.id, k));
        let supplies = self.supplies_with_work(lot, k, &work);
        let fixed_fen = self.fixed_work_fen(lot, k, &work);
        // After scrap, the time was for fewer pieces than the lot has.
        let uncapped_fen = work.usage.map_or(0, |usage| {
            let arrived = self.worked_pieces(lot, k as u32).max(1) as u128;
            let by_use =
                i64::try_from((rates.metered_fen(&usage) as u128 * quantity as u128).div_ceil(arrived));
            fixed_fen.unwrap_or(by_use.unwrap_or(i64::MAX)).saturating_add(supplies.total_fen())
        });
        if is_new {
            work.machining.allowance_fen = bill.allowance_fen(&work.machining, budget_fen);
            if self.has(Feature::SeparateAmounts) && !lot.order.is_slot() {
                work.machining.allowance_fen = work.machining.allowance_fen.min(bill.agreed_pay_fen(k));
            }
            work.machining.full_fen = Some(uncapped_fen.min(work.machining.allowance_fen));
        } else if correction.is_some() {
            // Later operations may have used what this one left of its allowance.
            let available_fen = work.machining.full_fen.unwrap_or(0) + bill.spare_fen(budget_fen);
            work.machining.full_fen = Some(uncapped_fen.min(work.machining.allowance_fen).min(available_fen));
        }
        if has_come && work.trip.full_fen.is_none() {
            work.trip.full_fen = Some(work.trip.quoted_fen.min(bill.allowance_fen(&work.trip, budget_fen)));
        }

        let due = pass.due_fen(&work.trip, quantity, quantity).unwrap_or(0);
        if due != gross_fen(work.trip.posted).unwrap_or(0) {
            let item = self.trip_item(lot, bill, k);
            self.repost(&mut work.trip.posted, item, (due > 0).then(|| Split::of(due, terms.vat_bp, 0)));
        }
        let due = pass.due_fen(&work.machining, pieces_after(lot, k), quantity);
        if is_new || correction.is_some() || due != gross_fen(work.machining.posted) {
            let mut item = self.machining_item(lot, k, &rates);
            if let Some(usage) = &work.usage {
                self.attach_evidence(
                    &mut item,
                    lot,
                    &rates,
                    usage,
                    work.machining.full_fen < Some(uncapped_fen),
                );
            }
            if let Some(correction) = correction {
                item.note.clone_from(&correction.reason);
            } else if is_finished && !is_new {
                item.note = self.ask_loss_note(lot, k as u32);
            } else if fixed_fen.is_some() {
                item.note = "按件计价 Fixed price per good piece".into();
            }
            if supplies.total_fen() > 0 || fixed_fen.is_some() {
                // The reversal must not take the new line's supplies or detail.
                let replaced = work.machining.posted.map_or(0, |old| old.entry);
                self.repost(&mut work.machining.posted, item.clone(), None);
                item.refers_to = replaced;
            }
            // The promise cuts a stand-in's time and supplies alike.
            let Charge { allowance_fen, quoted_fen, .. } = work.machining;
            let supplies = supplies.scaled(allowance_fen.min(quoted_fen), quoted_fen);
            super::items::itemise(&mut item, supplies.for_pieces(pieces_after(lot, k)), due.unwrap_or(0));
            if fixed_fen.is_some() && due.is_some() {
                self.log_detail(EntryDetail::FixedPrice, &item);
            }
            self.repost(
                &mut work.machining.posted,
                item,
                due.map(|fen| Split::of(fen, terms.vat_bp, terms.fee_bp)),
            );
        }
        bill.works[k] = work;
    }

    /// The item for the trip to an operation.
    pub(super) fn trip_item(&self, lot: &Booking, bill: &LotBill, k: usize) -> Item {
        let machine = |k: usize| Some(&bill.works[k].rates.as_ref()?.owner.machine);
        let ends = k.checked_sub(1).and_then(machine).zip(machine(k));
        Item {
            carbon_g: ends.map_or(0, |(from, to)| self.trip(from, to).grams),
            ..item_of(Kind::Transport, lot, k, None)
        }
    }

    fn attach_evidence(&self, item: &mut Item, lot: &Booking, rates: &Rates, usage: &Usage, capped: bool) {
        let step = &lot.steps[item.operation as usize];
        let Progress::Finished { started_at, finished_at, pieces_good, energy_wh, energy_measured, .. } =
            step.progress
        else {
            return;
        };
        let Some(machine) = self.stations().get(&rates.owner.machine).map(|station| &station.machine) else {
            return;
        };
        let factor =
            self.plants().get(&machine.plant).and_then(|plant| self.policy.grid_factor(&plant.grid_region));
        let Usage { source, setup_s, run_s, excluded_s } = *usage;
        let modelled_ws =
            setup_s * i64::from(machine.power.setup_w) + run_s * i64::from(machine.power.cutting_w);
        item.machine_s = setup_s + run_s;
        if lot.order.is_slot() {
            item.note = "按时租用 Booked by the hour".into();
        }
        let is_reported = energy_wh > 0 && (energy_measured || source != Source::Corrected);
        item.energy_wh = if is_reported { energy_wh as i64 } else { div_up(modelled_ws, 3600) };
        item.carbon_g = factor.map_or(0, |factor| price::machine_grams(item.energy_wh, factor.mg_per_kwh));
        item.evidence = Some(Evidence {
            source,
            started_at,
            finished_at,
            setup_s,
            run_s,
            excluded_s,
            setup_rate_fen_per_hour: rates.setup_fen_per_hour,
            rate_fen_per_hour: rates.run_fen_per_hour,
            metered_fen: rates.metered_fen(usage),
            capped,
            pieces_ordered: lot.order.quantity as u32,
            pieces_good,
            pieces_scrapped: step.pieces_scrapped,
            pieces_charged: match source {
                Source::Interrupted if self.has(Feature::InterruptedPieces) => pieces_good,
                _ => pieces_after(lot, item.operation as usize) as u32,
            },
            energy_measured: energy_measured && energy_wh > 0,
            grid_factor: factor.cloned(),
        });
    }
}
