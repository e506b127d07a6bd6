//! Payouts between two accounts, without a cause.

use super::*;
use crate::fulfilment::waypoint::Waypoint;
use std::collections::BTreeMap;

/// Amounts by kind, operation, payer and payee.
type Amounts = BTreeMap<(Kind, u32, Account, Account), i64>;

impl State {
    pub(super) fn post_basic_payouts(&mut self, t: &mut Traveller, lot: &Booking) {
        self.assert_replay();
        self.charge_one_offs(t, lot);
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

    fn payouts_due(&self, t: &Traveller, lot: &Booking) -> Amounts {
        let (debts, mut due) = (&t.lots[usize::from(lot.id.lot())].debts, Amounts::new());
        let mut add = |kind, k, payer: &Account, payee: &Account, fen| {
            if fen != 0 && payer != payee {
                *due.entry((kind, k, payer.clone(), payee.clone())).or_default() += fen;
            }
        };
        for k in 0..lot.steps.len() as u32 {
            let Some(earned) = self.earnings(lot, k) else { continue };
            let leg = t.route(lot.id).find(|leg| leg.leads_to(k) && leg.sent_at != 0);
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

    /// Under fair outcomes, charges a lot's one-off costs, and an outside step that its cancelled blanks have left for.
    pub(in crate::fulfilment) fn charge_extras(&mut self, t: &mut Traveller, lot: &Booking) {
        self.assert_replay();
        if !self.withholds_charges(lot.id) {
            self.charge_one_offs(t, lot);
        }

        let is_cancelled = |job: &&Job| job.covers(lot.id, 0) && job.end_cause == Some(EndCause::Cancelled);
        if let Some(job) =
            t.jobs.iter().find(is_cancelled).filter(|_| lot.steps[0].is_planned() && !lot.is_remake)
            && t.route(lot.id).any(|leg| {
                leg.waypoint() == Waypoint::StepBefore(0)
                    && leg.sent_at != 0
                    && leg.from.keeper == job.account()
            })
        {
            self.charge_step_before(lot, job.member.clone());
        }
    }

    /// Charges the one-off costs of a lot's jobs that are finished, or that the buyer has dropped, unless they are price lines.
    fn charge_one_offs(&mut self, t: &mut Traveller, lot: &Booking) {
        if self.applies(BookingRule::OneOffLines, lot.id) {
            return;
        }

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
    }
}
