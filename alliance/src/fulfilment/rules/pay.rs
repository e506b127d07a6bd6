//! Agreed rates, one-off costs, and who owes what a lot costs above its promise.

use super::*;
use crate::capacity::registry::Machine;
use crate::ledger::Rates;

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

    /// Attributes a rise of a lot's cost above its promise.
    pub(super) fn assign_debt(&self, t: &mut Traveller, lot: &Booking, gap_fen: i64) {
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
        if let Some(loss) = self.outcome_record(t.booking).and_then(|outcome| outcome.losses.last()) {
            return Some(loss.payer.clone());
        }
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
}
