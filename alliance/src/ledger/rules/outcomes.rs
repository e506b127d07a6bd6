//! Amounts that the rules for fair outcomes need from a bill, and the bill of a lot that is split.

use super::delays::credit_fen;
use super::items::item_of;
use super::payouts::net_fen;
use super::scrap::pieces_after;
use crate::base::id::{BookingId, MemberId};
use crate::base::refusal::Refusal;
use crate::ledger::detail::{ChargeKind, EntryDetail};
use crate::ledger::payout::Payout;
use crate::ledger::*;
use crate::orders::booking::Booking;
use crate::orders::price::{self, div_up};
use crate::state::{BookingRule, State};
use std::sync::Arc;

impl State {
    pub(super) fn lot_bill(&self, lot: BookingId) -> Option<&LotBill> {
        self.ledger.bills.get(&lot.whole())?.lots.get(usize::from(lot.lot()))
    }

    /// The pieces that an operation's time was for.
    pub(super) fn worked_pieces(&self, lot: &Booking, k: u32) -> i64 {
        lot.pieces_for(k) - self.ask_unworked_pieces(lot.id, k)
    }

    /// The shortest time between a person's start and finish that counts as a measurement under the fair rules.
    pub(super) fn measurable_s(&self, lot: &Booking, k: usize, made: i64) -> i64 {
        let station = lot.steps[k].place.as_ref().and_then(|place| self.stations().get(&place.machine));
        let pieces = match lot.steps[k].progress {
            crate::orders::booking::Progress::Finished { pieces_good, .. } if pieces_good > 0 => {
                made.max(pieces_good.into())
            }
            _ => lot.pieces_for(k as u32),
        };
        let planned_s =
            station.map_or(0, |station| price::reckon(&lot.order.route[k], pieces, &station.machine).run_s);
        let least_bp = if self.applies(BookingRule::MinimumDuration, lot.id) {
            self.fulfilment_rules().duration_min_bp
        } else {
            0
        };
        share(planned_s, least_bp.into(), WHOLE_BP)
    }

    /// What the buyer pays for the trip to an operation, and what the promise has cut from that; both without VAT.
    pub(crate) fn trip_earnings(&self, lot: &Booking, k: u32) -> (i64, i64) {
        let trip = self.work(lot.id, k).map(|work| &work.trip);
        trip.and_then(|trip| {
            let short_fen = lot.net_of_vat_fen(trip.quoted_fen) - lot.net_of_vat_fen(trip.full_fen?);
            Some((trip.posted.map_or(0, |posted| net_fen(posted.split)), short_fen))
        })
        .unwrap_or_default()
    }

    /// A lot's trips that are priced but not charged, because their operations have not finished.
    pub(crate) fn uncharged_trips(&self, lot: BookingId) -> Vec<UnchargedTrip> {
        let works = self.lot_bill(lot).into_iter().flat_map(|billed| &billed.works);

        (0..)
            .zip(works)
            .filter(|(_, work)| work.trip.full_fen.is_none() && work.trip.quoted_fen > 0)
            .map(|(operation, work)| UnchargedTrip { operation, fen: work.trip.quoted_fen })
            .collect()
    }

    /// What the scrap rules cost an operation's member for some of the pieces that were lost after it: its pay if it worked on them,
    /// and their share of its credit for the earlier work.
    pub(crate) fn loss_value_fen(&self, lot: &Booking, k: u32, pieces: i64, is_worked: bool) -> i64 {
        let Some(work) = self.work(lot.id, k) else { return 0 };
        let (good, quantity) = (pieces_after(lot, k as usize), lot.order.quantity);
        let own_fen = self.own_price_fen(lot, k, work);
        let full_fen = own_fen.max(work.machining.full_fen.unwrap_or(0));
        let [with, without] =
            [good + pieces, good].map(|pieces| lot.net_pay_fen(share(full_fen, pieces, quantity)));
        let credit_fen = -work.scrap_credit.map_or(0, |posted| net_fen(posted.split));
        let lost = (lot.pieces_for(k) - good).max(pieces);
        let never_came = if k == 0 { self.ask_unworked_pieces(lot.id, 0) } else { 0 };
        let lines_fen = if is_worked || k > 0 { self.refunded_lines_fen(lot, k) } else { 0 };

        share(lines_fen, pieces, (lost - never_came).max(pieces))
            + share(credit_fen, pieces, lost)
            + if is_worked { with - without } else { 0 }
    }

    fn posted_on(&self, lot: &Booking) -> Split {
        self.lot_bill(lot.id).map(LotBill::charged).unwrap_or_default() + self.posted_supplies(lot.id)
    }

    /// What losing a whole lot would cost the member of its last operation.
    pub(crate) fn spent_on_lot_fen(&self, lot: &Booking) -> i64 {
        net_fen(self.posted_on(lot))
    }

    /// Refunds the buyer of a cancelled lot for the work on `pieces` of `all` that never came back, at the payer's cost.
    pub(crate) fn refund_lost_work(&mut self, lot: &Booking, (pieces, all): (u32, u32), payer: &Account) {
        let mut posted = self.posted_on(lot);
        let mut refund = posted.take(share(posted.gross_fen, pieces.min(all).into(), all.into()));
        let member = match payer {
            Account::Member(member) => Some(member.clone()),
            _ => None,
        };
        if member.is_none() {
            refund.fee_fen = 0;
        }
        if refund.gross_fen > 0 {
            let note = format!("{pieces} 件工件未退回 {pieces} pieces were not returned");
            let item = Item { member, note, ..item_of(Kind::LostLotCredit, lot, 0, None) };
            self.log_detail(EntryDetail::Cause(ChargeKind::UnreturnedPieces), &item);
            self.charge(item.clone(), item.payee(), -refund);
        }
    }

    /// Pays damages, without a fee. A buyer's include VAT, like its other credits.
    pub(crate) fn post_damages(&mut self, lot: &Booking, payer: &Account, payee: &Account, fen: i64) {
        if !payee.is_buyer() {
            let payout = Payout {
                kind: Kind::Compensation,
                operation: 0,
                payer: payer.clone(),
                payee: payee.clone(),
                fen,
            };
            return self.pay_out_for(
                lot,
                payout,
                Some(ChargeKind::Damages),
                "数量有误的赔偿 Damages for a wrong count".to_owned(),
            );
        }

        let member = match payer {
            Account::Member(member) => Some(member.clone()),
            _ => None,
        };
        let note = "来料损失赔偿 Damages for the buyer's material".to_owned();
        let item = Item { member, note, ..item_of(Kind::LostLotCredit, lot, 0, None) };
        let split = Split { fee_fen: 0, ..lot.split(fen.abs()) };
        self.log_detail(EntryDetail::Cause(ChargeKind::Damages), &item);
        self.charge(item, payer.clone(), if fen > 0 { -split } else { split });
    }

    /// Pays a plant for the fixture and the blanks of a job that another party has cost it.
    pub(crate) fn post_outlay(
        &mut self,
        lot: &Booking,
        operation: u32,
        payer: Account,
        payee: Account,
        fen: i64,
    ) {
        let payout = Payout { kind: Kind::Compensation, operation, payer, payee, fen: lot.net_pay_fen(fen) };
        let note =
            "任务未能生产，补偿工装和已购毛坯 The fixture and blanks of a job that was not made".to_owned();

        self.pay_out_for(lot, payout, Some(ChargeKind::Damages), note);
    }

    /// Charges a cancelled lot's buyer for pieces that an operation had finished.
    pub(crate) fn charge_claim(
        &mut self,
        lot: &Booking,
        (k, member): (u32, MemberId),
        pieces: u32,
        fen: i64,
    ) {
        if fen > 0 {
            let note =
                format!("取消前已完成 {pieces} 件 {pieces} pieces were finished before the cancellation");
            let item =
                Item { member: Some(member), note, ..item_of(Kind::OneOffCost, lot, k as usize, None) };
            self.log_detail(EntryDetail::Cause(ChargeKind::FinishedPieces), &item);
            self.charge(item.clone(), item.payee(), lot.split(fen));
        }
    }

    /// Makes a lot's work that is not charged yet free of charge.
    pub(crate) fn waive_lot(&mut self, lot: &Booking) {
        let lines = self.price_lines_mut(lot.id).into_iter().flat_map(|priced| &mut priced.lines);
        lines
            .filter(|line| line.lot == lot.id && line.posted.is_none())
            .for_each(|line| line.waived_fen = line.pay_fen);

        for k in 0..lot.steps.len() as u32 {
            self.edit_work(lot.id, k, |work| {
                for charge in
                    [&mut work.machining, &mut work.trip].into_iter().filter(|it| it.posted.is_none())
                {
                    charge.quoted_fen = 0;
                }
            });
        }
    }

    /// What a lot's share of the promise leaves for the work that is not charged yet.
    pub(crate) fn uncharged_fen(&self, lot: &Booking) -> i64 {
        let Some((bill, billed)) = self.ledger.bills.get(&lot.id.whole()).zip(self.lot_bill(lot.id)) else {
            return 0;
        };
        let open = billed.charges().filter(|charge| charge.posted.is_none());
        let taken: i64 = billed.charges().filter_map(|charge| charge.full_fen).sum();
        let fen = open
            .map(|charge| charge.quoted_fen)
            .sum::<i64>()
            .min(self.lot_budget_fen(lot, &bill.promise) - taken)
            .max(0);
        share(fen, pieces_after(lot, lot.steps.len() - 1), lot.order.quantity)
    }

    /// The late credit that the alliance has paid for a booking, without VAT, and whether an earlier promise still counts.
    pub(crate) fn shared_late_credit(&self, id: BookingId) -> Option<(i64, bool)> {
        let bill = self.ledger.bills.get(&id).filter(|bill| bill.delayed_by.is_none())?;
        Some((-net_fen(bill.late_credit?.split), bill.broken.is_some()))
    }

    /// What a delay of a booking would earn its buyer, without VAT.
    pub(crate) fn late_credit_for_fen(&self, id: BookingId, late_s: i64) -> i64 {
        self.ledger.bills.get(&id).map_or(0, |bill| {
            let (terms, mut charged) = (bill.promise.terms, bill.charged());
            let credit = charged.credit(credit_fen(terms, charged.gross_fen, late_s), Some(terms.vat_bp));
            let refund = self.late_refund(bill, late_s);

            credit.gross_fen - credit.tax_fen + refund.gross_fen - refund.tax_fen
        })
    }

    /// The late credit that a booking's plan would earn its buyer, without VAT.
    pub fn planned_late_credit_fen(&self, id: BookingId) -> i64 {
        let lots = self.lots(&id);
        let late_s = lots.iter().filter_map(|lot| lot.lateness_s()).fold(0, i64::max);
        let Some((bill, first)) = self.ledger.bills.get(&id).zip(lots.first()) else { return 0 };

        let base_fen = lots.iter().map(|lot| self.lot_budget_fen(lot, &bill.promise)).sum();
        first.net_of_vat_fen(credit_fen(bill.promise.terms, base_fen, late_s))
    }

    /// What a member is to earn for the operations of a lot that are placed with it, without VAT and fee.
    pub fn planned_pay_fen(&self, lot: &Booking, member: &MemberId) -> i64 {
        let works = self.lot_bill(lot.id).into_iter().flat_map(|bill| bill.works.iter().zip(&lot.steps));
        let own = works.filter(|(work, step)| {
            step.place.is_some() && work.rates.as_ref().is_some_and(|it| it.owner.member == *member)
        });

        let work_fen: i64 = own.map(|(work, _)| work.machining.quoted_fen).sum();
        lot.net_pay_fen(work_fen + if work_fen > 0 { self.unposted_lines_fen(lot, Some(member)) } else { 0 })
    }

    /// Divides the bill of a lot whose `rest` has become a new lot during operation `k`. Work that is done is shared by the pieces,
    /// and work to come is priced again for each lot, with its own setup and trip.
    pub(crate) fn split_bill(
        &mut self,
        was: &Booking,
        rest: BookingId,
        stopped: Option<u32>,
    ) -> Result<(), Refusal> {
        let k = stopped.unwrap_or(0);
        let Some(mut kept) = self.lot_bill(was.id).cloned() else { return Ok(()) };
        let (moved, quantity, k) = (self.booking(&rest)?.order.quantity, was.order.quantity, k as usize);
        let take = |whole: &mut i64, of: i64| {
            let part = share(*whole, moved, of);
            *whole -= part;
            part
        };
        let take_charge = |old: &mut Charge| Charge {
            quoted_fen: take(&mut old.quoted_fen, quantity),
            full_fen: old.full_fen.as_mut().map(|fen| take(fen, quantity)),
            allowance_fen: take(&mut old.allowance_fen, quantity),
            ..Charge::default()
        };
        let mut works = Vec::new();
        for (index, old) in kept.works.iter_mut().enumerate() {
            let run_fen = |pieces| {
                if let Some(fen) = self.fixed_work_fen(was, index, old) {
                    return Some(share(fen, pieces, quantity));
                }
                let rates = old.rates.as_ref()?;
                let machine = &self.stations().get(&rates.owner.machine)?.machine;
                Some(div_up(
                    price::reckon(&was.order.route[index], pieces, machine).run_s * rates.run_fen_per_hour,
                    3600,
                ))
            };
            let supplies = self.supplies_in_charge(was, index);
            // The price less the run time and supplies of the pieces that are not in this lot.
            let without = |pieces| {
                let run_fen = |pieces| run_fen(pieces).unwrap_or(0) + supplies.for_pieces(pieces).total_fen();
                (old.machining.quoted_fen - run_fen(quantity) + run_fen(quantity - pieces)).max(0)
            };
            let (own_fen, rest_fen) = (without(moved), without(quantity - moved));
            let mut new = Work { rates: old.rates.clone(), ..Work::default() };
            new.trip = if index <= k { take_charge(&mut old.trip) } else { old.trip.clone() };
            if index < k {
                let arrived = was.pieces_for(index as u32);
                new.machining = take_charge(&mut old.machining);
                new.usage = old.usage.as_mut().map(|usage| Usage {
                    setup_s: take(&mut usage.setup_s, arrived),
                    run_s: take(&mut usage.run_s, arrived),
                    excluded_s: 0,
                    ..*usage
                });
            } else {
                // The plant that stops earns its pieces' share of the setup.
                let shared_fen = old.machining.quoted_fen - share(old.machining.quoted_fen, moved, quantity);
                (old.machining.quoted_fen, new.machining.quoted_fen) =
                    (if index == k && stopped.is_some() { shared_fen } else { own_fen }, rest_fen);
            }
            works.push(new);
        }
        if let Some(bill) = self.ledger.bills.get_mut(&rest.whole()).map(Arc::make_mut) {
            bill.lots[usize::from(was.id.lot())] = kept;
            bill.lots.push(LotBill { works });
        }
        Ok(())
    }
}
