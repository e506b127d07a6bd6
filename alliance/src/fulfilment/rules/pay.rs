//! Who pays: plants are brought up to their own rates by whoever caused the difference, and arrangers are paid for their trips.

use super::*;
use crate::capacity::registry::Machine;
use crate::ledger::{Kind, Rates};
use std::collections::BTreeMap;

/// Amounts by kind, operation, payer and payee.
type Amounts = BTreeMap<(Kind, u32, Account, Account), i64>;

impl State {
    /// The setup and run rates of an accepted operation that moves to another machine of its plant. The run rate follows the
    /// machine's speed, so that the pay stays. None if the rates are not locked.
    pub(crate) fn agreed_rates(
        &self,
        lot: BookingId,
        operation: u32,
        old: &Rates,
        to: &Machine,
    ) -> Option<(i64, i64)> {
        let job = self
            .traveller(lot)?
            .job_of(lot, operation)
            .filter(|job| job.stage >= JobStage::Accepted && job.plant == to.plant)?;
        let from = &self.stations().get(&old.owner.machine)?.machine;
        (from.plant == job.plant).then(|| {
            (
                old.setup_fen_per_hour,
                price::div_up(old.run_fen_per_hour * to.speed_permille, from.speed_permille),
            )
        })
    }

    pub(super) fn follow_pay(&mut self, t: &mut Traveller, lot: &Booking) {
        for job in
            t.jobs.iter_mut().filter(|job| job.lot == lot.id && job.one_off_fen > job.one_off_charged_fen)
        {
            let is_dropped_by_buyer = matches!(job.end_cause, Some(EndCause::Cancelled | EndCause::Amended));
            if job.stage == JobStage::Finished || is_dropped_by_buyer {
                self.charge_one_off(
                    lot,
                    job.first(),
                    job.member.clone(),
                    job.one_off_fen - job.one_off_charged_fen,
                );
                job.one_off_charged_fen = job.one_off_fen;
            }
        }
        // Without a bill, nothing changes any more.
        let Some(gap_fen) = self.price_gap_fen(lot) else { return };
        self.assign_debt(t, lot, gap_fen);
        let due = self.payouts_due(t, lot);
        let (mut changes, tracked) = (due.clone(), t.lot_mut(lot.id));
        for Payout { kind, operation, payer, payee, fen } in tracked.payouts.drain(..) {
            *changes.entry((kind, operation, payer, payee)).or_default() -= fen;
        }
        let payout = |((kind, operation, payer, payee), fen)| Payout { kind, operation, payer, payee, fen };
        changes.into_iter().map(payout).for_each(|change| self.pay_out(lot, change));
        tracked.payouts = due.into_iter().map(payout).collect();
    }

    /// Attributes a rise of a lot's cost above its promise.
    fn assign_debt(&self, t: &mut Traveller, lot: &Booking, gap_fen: i64) {
        let rise_fen = gap_fen - t.lot_mut(lot.id).debts.iter().map(|debt| debt.fen).sum::<i64>();
        if rise_fen <= 0 {
            return;
        }
        let is_new_remake = lot.is_remake && lot.disturbances.is_empty();
        let at_fault = is_new_remake.then(|| self.last_at_fault(t)).flatten();
        let tracked = t.lot_mut(lot.id);
        let payer =
            tracked.liable.clone().or(at_fault).filter(|payer| !payer.is_buyer()).unwrap_or(Account::Fee);
        let covered_fen = std::mem::take(&mut tracked.covered_fen).min(rise_fen);
        for (payer, fen) in [(Account::Fee, covered_fen), (payer, rise_fen - covered_fen)] {
            match tracked.debts.iter_mut().find(|debt| debt.payer == payer) {
                Some(debt) => debt.fen += fen,
                None => tracked.debts.push(Debt { payer, fen }),
            }
        }
    }

    /// The member whose pieces were last rejected, or else scrapped.
    fn last_at_fault(&self, t: &Traveller) -> Option<Account> {
        let rejected = t
            .rejections
            .iter()
            .rfind(|rejection| matches!(rejection.remedy, Some(Remedy::Remake | Remedy::Credit)));
        let scrapped = || {
            let lots = self.lots(&t.booking);
            let short = lots.iter().rfind(|lot| i64::from(good_pieces(lot)) < lot.order.quantity)?;
            let k = short
                .steps
                .iter()
                .rposition(|step| step.pieces_scrapped > 0)
                .unwrap_or(short.steps.len() - 1);
            t.job_of(short.id, k as u32)
        };
        rejected.and_then(|rejection| t.job(rejection.job)).or_else(scrapped).map(Job::account)
    }

    fn payouts_due(&self, t: &Traveller, lot: &Booking) -> Amounts {
        let (debts, mut due) = (&t.lots[usize::from(lot.id.lot())].debts, Amounts::new());
        let mut add = |kind, k, payer: &Account, payee: &Account, fen| {
            if fen != 0 && payer != payee {
                *due.entry((kind, k, payer.clone(), payee.clone())).or_default() += fen;
            }
        };
        for k in 0..lot.steps.len() as u32 {
            let Some(earned) = self.earnings(lot, k) else { continue };
            let leg = t.route(lot.id).find(|leg| leg.position == 2 * k + 1 && leg.sent_at != 0);
            let arranger = leg.map_or(Account::Transport, Transfer::arranger);
            add(Kind::Carriage, k, &Account::Transport, &arranger, earned.trip_fen);
            for (payee, mut left_fen) in
                [(&earned.member, earned.machining_short_fen), (&arranger, earned.trip_short_fen)]
            {
                let mut weight: i64 = debts.iter().map(|debt| debt.fen).sum();
                for debt in debts {
                    let fen = share(left_fen, debt.fen, weight);
                    (left_fen, weight) = (left_fen - fen, weight - debt.fen);
                    add(Kind::Compensation, k, &debt.payer, payee, fen);
                }
            }
        }
        for leg in t.route(lot.id).filter(|leg| leg.received_at != 0) {
            if let Some(payer) = &leg.payer {
                // The buyer pays nothing above its promise unasked.
                let payer = if payer.is_buyer() { &Account::Fee } else { payer };
                add(
                    Kind::Carriage,
                    leg.operation(),
                    payer,
                    &leg.arranger(),
                    lot.net_of_vat_fen(leg.price_fen),
                );
            }
        }
        due
    }
}
