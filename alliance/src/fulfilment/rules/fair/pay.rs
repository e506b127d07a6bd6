//! Money between members and the alliance. Each member has one amount for each job, trip and cause, and any change of it is
//! posted with that cause.

use super::*;
use crate::base::id::MemberId;
use crate::ledger::detail::ChargeKind;
use crate::ledger::{Kind, UnchargedTrip};
use std::collections::BTreeMap;

/// Amounts by operation, cause and account. Each has the figure that explains it: pieces, seconds or basis points.
#[derive(Default)]
struct Due(BTreeMap<(u32, PaymentCause, Account), (i64, i64)>);

impl Due {
    /// The alliance is the other side of every payment, and a buyer pays nothing above its promise unasked.
    fn add(&mut self, operation: u32, cause: PaymentCause, account: &Account, fen: i64, figure: i64) {
        if fen != 0 && matches!(account, Account::Member(_) | Account::Transport) {
            let sum = self.0.entry((operation, cause, account.clone())).or_default();
            *sum = (sum.0 + fen, sum.1.max(figure));
        }
    }

    fn payments(&self, lot: BookingId) -> Vec<CausedPayment> {
        let mut all = Vec::new();
        for ((operation, cause, account), (fen, _)) in &self.0 {
            all.push(CausedPayment {
                lot,
                operation: *operation,
                cause: *cause,
                account: account.clone(),
                fen: *fen,
            });
        }
        all
    }
}

/// The cause of a payment for its ledger line, which statements show in both languages.
fn note(lot: &Booking, paid: &CausedPayment, figure: i64) -> String {
    let (step, percent, hours) = (paid.operation + 1, figure / 100, (figure + 1800) / 3600);
    match paid.cause {
        _ if figure == 0 => "冲回此前的款项 Takes back an earlier amount".to_owned(),
        PaymentCause::OwnRates => {
            format!("第 {step} 道工序补足至本厂费率 Brings operation {step} up to the plant's own rates")
        }
        PaymentCause::ExtraCost if lot.is_remake => {
            format!(
                "承担补做超出原价部分的 {percent}% Bears {percent}% of what the remake costs above the price"
            )
        }
        PaymentCause::ExtraCost => {
            format!(
                "退单后承担替代方差价的 {percent}% Bears {percent}% of what the stand-in costs above the promise"
            )
        }
        PaymentCause::Trip => format!("运往第 {step} 道工序 Trip to operation {step}"),
        PaymentCause::Detour => {
            format!("第 {step} 道工序改厂后的转运 Extra trip after operation {step} moved")
        }
        PaymentCause::Loss => {
            format!("{figure} 件丢失或不合格工件的加工费 Work on {figure} lost or rejected pieces")
        }
        PaymentCause::Delay => {
            format!("延误 {hours} 小时，分摊延期赔付 Share of the late credit for {hours} h of delay")
        }
    }
}

fn charge_kind(lot: &Booking, cause: PaymentCause) -> ChargeKind {
    match cause {
        PaymentCause::OwnRates => ChargeKind::OwnRates,
        PaymentCause::ExtraCost if lot.is_remake => ChargeKind::Remake,
        PaymentCause::ExtraCost => ChargeKind::StandIn,
        PaymentCause::Trip => ChargeKind::Trip,
        PaymentCause::Detour => ChargeKind::Detour,
        PaymentCause::Loss => ChargeKind::LostPieces,
        PaymentCause::Delay => ChargeKind::LateShare,
    }
}

impl State {
    pub(super) fn post_caused(&mut self, lot: &Booking, paid: &CausedPayment, figure: i64) {
        let is_trip = matches!(paid.cause, PaymentCause::Trip | PaymentCause::Detour);
        let is_carried = paid.cause == PaymentCause::Trip && paid.account != Account::Transport;
        let payer = if is_carried { Account::Transport } else { Account::Fee };
        let kind = if is_trip { Kind::Carriage } else { Kind::Compensation };
        if !paid.account.is_buyer() {
            let payout =
                Payout { kind, operation: paid.operation, payer, payee: paid.account.clone(), fen: paid.fen };
            self.pay_out_for(lot, payout, Some(charge_kind(lot, paid.cause)), note(lot, paid, figure));
        }
    }

    /// Posts what has changed in a lot's payments.
    pub(in crate::fulfilment) fn post_payments(&mut self, t: &mut Traveller, lot: &Booking) {
        if !self.applies(BookingRule::OneOffLines, lot.id) {
            self.charge_extras(t, lot);
        }

        let Some(mut due) = self.payments_due(t, lot) else { return };
        let all = due.payments(lot.id);
        let posted = || self.record_of(lot.id).payments.iter().filter(|paid| paid.lot == lot.id);
        if posted().eq(&all) {
            return;
        }

        for paid in posted() {
            due.0.entry((paid.operation, paid.cause, paid.account.clone())).or_default().0 -= paid.fen;
        }
        for ((operation, cause, account), (fen, figure)) in due.0 {
            self.post_caused(lot, &CausedPayment { lot: lot.id, operation, cause, account, fen }, figure);
        }
        self.record_payments(lot.id, all);
    }

    /// Records what is due for a lot as paid, because earlier rules have settled it.
    pub(super) fn assume_paid(&mut self, t: &mut Traveller, lot: &Booking) {
        if let Some(due) = self.payments_due(t, lot) {
            self.record_payments(lot.id, due.payments(lot.id));
        }
    }

    fn record_payments(&mut self, lot: BookingId, all: Vec<CausedPayment>) {
        let payments = &mut self.record_mut(lot).payments;
        payments.retain(|paid| paid.lot != lot);
        payments.extend(all);
    }

    /// None without a bill, because nothing changes any more.
    fn payments_due(&mut self, t: &mut Traveller, lot: &Booking) -> Option<Due> {
        let gap_fen = self.price_gap_fen(lot)?;
        self.assign_debt(t, lot, gap_fen);

        let mut due = Due::default();
        self.add_work(t, lot, &mut due);
        self.add_losses(lot, &mut due);
        self.add_setups(lot, &mut due);
        if lot.id == t.booking {
            self.add_late_credit(t, &mut due);
        }
        Some(due)
    }

    /// Work and trips that were done are paid at their own rates, and whoever made them cost more bears that.
    fn add_work(&self, t: &Traveller, lot: &Booking, due: &mut Due) {
        let debts = &t.lots[usize::from(lot.id.lot())].debts;
        let all_fen: i64 = debts.iter().map(|debt| debt.fen).sum();
        for k in 0..lot.steps.len() as u32 {
            let earned = self.earnings(lot, k);
            let (trip_fen, trip_short_fen) = self.trip_earnings(lot, k);
            let short_fen = earned.as_ref().map_or(0, |earned| earned.machining_short_fen);
            // Without a debt, nobody has made the work cost more.
            let [short_fen, trip_short_fen] =
                [short_fen, trip_short_fen].map(|fen| if all_fen > 0 { fen } else { 0 });
            let (member, mut own_fen) = (earned.map(|earned| earned.member), short_fen);
            let leg = t.route(lot.id).find(|leg| leg.leads_to(k) && leg.sent_at != 0 && leg.arriving() > 0);
            let arranger = leg.map_or(Account::Transport, Transfer::arranger);
            if arranger != Account::Transport {
                due.add(k, PaymentCause::Trip, &arranger, trip_fen + trip_short_fen, 1);
            }
            due.add(k, PaymentCause::Trip, &Account::Transport, trip_short_fen, 1);
            let (mut left_fen, mut weight) = (short_fen + trip_short_fen, all_fen);
            for debt in debts {
                let fen = share(left_fen, debt.fen, weight);
                (left_fen, weight) = (left_fen - fen, weight - debt.fen);
                // A plant does not pay itself.
                let kept_fen = if member.as_ref() == Some(&debt.payer) { fen.min(own_fen) } else { 0 };
                own_fen -= kept_fen;
                due.add(
                    k,
                    PaymentCause::ExtraCost,
                    &debt.payer,
                    kept_fen - fen,
                    share(WHOLE_BP, debt.fen, all_fen),
                );
            }
            due.add(k, PaymentCause::OwnRates, &member.unwrap_or(Account::Fee), own_fen, 1);
        }
        let mut detours: Vec<&Transfer> =
            t.route(lot.id).filter(|leg| leg.payer.is_some() && leg.pieces_received > 0).collect();
        // Several boxes on one way are one trip.
        detours.dedup_by_key(|leg| (leg.waypoint(), leg.from.clone(), leg.to.clone()));
        for leg in detours {
            let fen = lot.net_of_vat_fen(leg.price_fen);
            due.add(leg.operation(), PaymentCause::Detour, &leg.arranger(), fen, 1);
            due.add(
                leg.operation(),
                PaymentCause::Detour,
                leg.payer.as_ref().unwrap_or(&Account::Fee),
                -fen,
                1,
            );
        }
        due.0.retain(|_, (fen, _)| *fen != 0);
    }

    /// Pays the carriers of a lot that operation `k` has lost, for the trips that only its write-off has charged.
    pub(super) fn pay_lost_trips(&mut self, t: &Traveller, was: &Booking, k: u32, trips: &[UnchargedTrip]) {
        let reached = last_started(was).map_or(k, |last| last.max(k));

        for trip in trips.iter().filter(|trip| trip.operation <= reached) {
            let legs = t.route(was.id).filter(|leg| leg.leads_to(trip.operation));
            let carrier = legs.max_by_key(|leg| leg.sent_at).map(Transfer::arranger);
            let Some(account @ Account::Member(_)) = carrier else { continue };

            if self.has(Feature::LostLotsPayTrips) {
                let (operation, fen) = (trip.operation, was.net_of_vat_fen(trip.fen));
                let paid = CausedPayment { lot: was.id, operation, cause: PaymentCause::Trip, account, fen };
                self.post_caused(was, &paid, 1);
            }
        }
    }

    /// The scrap rules charge the member of the last operation. If another party is at fault, that party refunds it.
    fn add_losses(&self, lot: &Booking, due: &mut Due) {
        for loss in self.record_of(lot.id).losses.iter().filter(|loss| loss.lot == lot.id) {
            let Some(member) = self.earnings(lot, loss.operation).map(|earned| earned.member) else {
                continue;
            };
            if member != loss.payer {
                let fen = self.loss_value_fen(lot, loss.operation, loss.pieces.into(), !loss.is_unworked);
                due.add(loss.operation, PaymentCause::Loss, &member, fen, loss.pieces.into());
                due.add(loss.operation, PaymentCause::Loss, &loss.payer, -fen, loss.pieces.into());
            }
        }
    }

    fn add_setups(&self, lot: &Booking, due: &mut Due) {
        for k in (1..lot.steps.len() as u32).filter(|_| self.has_outlays(lot.id)) {
            let Some(earned) = self.earnings(lot, k) else { continue };

            for owed in self.setup_shares(lot, k).into_iter().filter(|owed| owed.payer != earned.member) {
                due.add(k, PaymentCause::Loss, &earned.member, owed.fen, owed.pieces);
                due.add(k, PaymentCause::Loss, &owed.payer, -owed.fen, owed.pieces);
            }
        }
    }

    /// Shares the late credit out by the recorded delays. No member pays more than its own delay would have earned the buyer, and
    /// the alliance bears the rest.
    fn add_late_credit(&self, t: &Traveller, due: &mut Due) {
        let Some((credit_fen, has_claim)) = self.shared_late_credit(t.booking) else { return };
        let mut delays = BTreeMap::<Account, i64>::new();
        for lot in self.lots(&t.booking).iter().filter(|lot| has_claim || self.creditable_late_s(lot) > 0) {
            let mut own = BTreeMap::<Account, i64>::new();
            let record = self.record_of(lot.id).lot(lot.id).into_iter().flat_map(|record| &record.delays);
            for delay in record.filter(|delay| matches!(delay.party, Account::Member(_))) {
                *own.entry(delay.party.clone()).or_default() += delay.seconds;
            }
            // Sub-lots wait side by side, so their delays do not add up.
            // A member that has delayed a lot by 15 minutes or less pays no share.
            for (party, seconds) in own.into_iter().filter(|(_, seconds)| *seconds > STAYS_S) {
                let longest = delays.entry(party).or_default();
                *longest = seconds.max(*longest);
            }
            if let Some(job) =
                t.job_of(lot.id, lot.steps.len() as u32 - 1).filter(|_| fault(Fault::LastPlantPaysDelay))
            {
                delays = [(job.account(), self.creditable_late_s(lot))].into();
            }
        }
        let all_s: i64 = delays.values().sum();
        for (party, seconds) in &delays {
            let fen = share(credit_fen, *seconds, all_s).min(self.late_credit_for_fen(t.booking, *seconds));
            due.add(0, PaymentCause::Delay, party, -fen, *seconds);
        }
    }

    fn has_disturbed(&self, lot: &Booking, member: &MemberId, kind: DisturbanceKind) -> bool {
        let is_own = |machine| self.owner_of(machine).is_some_and(|owner| owner.member == *member);
        lot.disturbances.iter().any(|it| it.kind == kind && is_own(&it.machine))
    }

    /// Whether a member has declined a lot's work, taken back its time or reported a breakdown under it.
    pub(in crate::fulfilment) fn has_given_up(&self, lot: &Booking, member: &MemberId) -> bool {
        [DisturbanceKind::OfferWithdrawn, DisturbanceKind::Breakdown]
            .into_iter()
            .any(|kind| self.has_disturbed(lot, member, kind))
    }

    /// Remembers what a member was to earn for an operation that has left its machine through its own doing or its breakdown.
    pub(super) fn limit_pay(&mut self, t: &mut Traveller, lot: &Booking) {
        for (step, k) in lot.steps.iter().zip(0..).filter(|_| !lot.disturbances.is_empty()) {
            let Some((work, rates)) =
                self.work(lot.id, k).and_then(|work| Some((work, work.rates.as_ref()?)))
            else {
                continue;
            };
            let (member, fen) = (rates.owner.member.clone(), work.machining.quoted_fen);
            let Some(place) = step.place.as_ref().filter(|place| place.machine != rates.owner.machine) else {
                continue;
            };
            // A later start and longer trips at its own other plant are its own cost, even after a free decline.
            let is_own = self.owner_of(&place.machine).is_some_and(|owner| owner.member == member);
            if is_own && self.has_disturbed(lot, &member, DisturbanceKind::OfferWithdrawn) {
                let own = Account::Member(member.clone());
                let setbacks = &mut self.record_mut(lot.id).lot_mut(lot.id).setbacks;
                if let Some(last) =
                    setbacks.last_mut().filter(|last| (&last.party, last.disputed) == (&Account::Fee, 0))
                {
                    last.party = own.clone();
                }
                t.lot_mut(lot.id).liable = Some(own);
            }
            if self.has_given_up(lot, &member) && self.pay_limit_fen(lot.id, k, &member).is_none() {
                self.record_mut(lot.id).pay_limits.push(PayLimit { lot: lot.id, operation: k, member, fen });
            }
        }
    }

    /// The most that a member earns for an operation, on any of its machines.
    pub(crate) fn pay_limit_fen(&self, lot: BookingId, operation: u32, member: &MemberId) -> Option<i64> {
        let mut limits =
            self.outcome_record(lot).filter(|_| !fault(Fault::DecliningPaysMore))?.pay_limits.iter();
        limits
            .find(|limit| (limit.lot, limit.operation, &limit.member) == (lot, operation, member))
            .map(|limit| limit.fen)
    }

    /// Keeps the fees for a lot's time that is about to be freed, until it is known whether the buyer is at fault.
    pub(in crate::fulfilment) fn defer_fees(&mut self, lot: BookingId, subject: u32, operations: &[u32]) {
        let mut slots = self.released_slots(lot);
        slots.retain(|slot| operations.contains(&slot.item.operation));
        self.record_mut(lot).fees.extend(slots.into_iter().map(|slot| DeferredFee { subject, slot }));
    }

    /// The fees that a cancellation would add, for time that the buyer's own exclusions have freed.
    pub(crate) fn fees_of_exclusions(&self, id: BookingId) -> Vec<crate::ledger::Slot> {
        let Some((t, outcome)) = self.traveller(id).zip(self.outcome_record(id)) else { return Vec::new() };
        let fees = outcome.fees.iter().filter(|fee| t.lots.iter().any(|lot| lot.id == fee.subject));
        fees.map(|fee| fee.slot.clone()).collect()
    }

    /// Whether a cancelled lot's pieces had left for an operation.
    pub(crate) fn has_made_trip(&self, lot: &Booking, operation: u32) -> bool {
        let has_left = |t: &Arc<Traveller>| {
            t.route(lot.id)
                .any(|leg| leg.ends_stage(lot.id, operation) && leg.sent_at != 0 && leg.arriving() > 0)
        };
        lot.status == Status::Cancelled && self.fair_traveller(lot.id).is_some_and(has_left)
    }

    /// Whether a lot's pieces have left for the outside step after an operation.
    pub(crate) fn has_left_for_step(&self, lot: BookingId, operation: u32) -> bool {
        self.traveller(lot)
            .is_some_and(|t| t.route(lot).any(|leg| leg.operation() > operation && leg.sent_at != 0))
    }

    /// Whether the buyer pays no fee for freeing its time now; None under the basic rules.
    pub(crate) fn waives_fee(&self, id: BookingId) -> Option<bool> {
        let t = self.fair_traveller(id)?;
        let is_doubtful = |lot: &Arc<Booking>| match self.has(Feature::DeliveryDecides) {
            true => self.is_in_doubt(lot, self.now),
            false => lot.is_in_doubt(self.now),
        };
        let is_in_doubt = self.awaits_buyer(id) || self.lots(&id).iter().any(is_doubtful);
        let has_counter = t.jobs.iter().any(|job| job.counter.is_some() && job.stage < JobStage::Finished);
        Some(has_counter || is_in_doubt && !self.is_buyers_fault(t))
    }

    /// Takes the basic rules' payouts as paid. They were the same amounts under other causes.
    pub(super) fn carry_payouts_over(&mut self, t: &Traveller, lot: &Booking, payouts: &[Payout]) {
        let mut due = Due::default();
        if !payouts.is_empty() {
            self.add_work(t, lot, &mut due);
        }
        self.record_mut(lot.id).payments.extend(due.payments(lot.id));
    }
}
