//! What the API shows of the fair rules.

use super::*;

/// How far an order is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum OrderStage {
    InProduction,
    InDelivery,
    ToInspect,
    ToResolve,
    Remaking,
    Accepted,
    Cancelled,
}

impl State {
    /// How far a booking is; None without a traveller, and for a slot.
    pub fn order_stage(&self, id: BookingId) -> Option<OrderStage> {
        let (t, lots) = (self.traveller(id).filter(|_| !self.is_slot(&id))?, self.lots(&id));
        let asks = |kinds: &[TodoKind]| t.todos.iter().any(|todo| kinds.contains(&todo.kind));
        let is_open = |is_remake| lots.iter().any(|lot| lot.is_open() && lot.is_remake == is_remake);
        Some(match () {
            () if is_open(false) => OrderStage::InProduction,
            () if asks(&[TodoKind::InspectParts]) => OrderStage::ToInspect,
            () if asks(&[TodoKind::AnswerRejection, TodoKind::ResolveDispute]) => OrderStage::ToResolve,
            () if is_open(true) || t.rejections.iter().any(|it| self.is_remake_owed(it)) => {
                OrderStage::Remaking
            }
            () if t.transfers.iter().any(|leg| leg.cargo == Cargo::Parts && leg.received_at == 0) => {
                OrderStage::InDelivery
            }
            () if asks(&[TodoKind::ResolveShort]) => OrderStage::ToResolve,
            () if Whole::of(&lots)?.status() == Status::Cancelled => OrderStage::Cancelled,
            () => OrderStage::Accepted,
        })
    }

    /// The promise that the buyer is shown. A remake has its own date and leaves it alone.
    pub fn promised_by(&self, whole: Whole<'_>) -> i64 {
        let lots = whole.current().filter(|lot| !lot.is_remake);
        lots.map(|lot| lot.promise.by).fold(0, i64::max)
    }

    /// Counts a lot's pieces by where they are.
    pub(in crate::fulfilment) fn fair_whereabouts(&self, t: &Traveller, lot: &Booking) -> Whereabouts {
        let (good, outcome) = (good_pieces(lot), self.record_of(lot.id));
        let rejections = || t.rejections.iter().filter(|rejection| rejection.lot == lot.id);
        let written_off: u32 = rejections().map(|rejection| outcome.lost(rejection.id)).sum();
        let is_undecided =
            |it: &&Rejection| it.remedy.is_none() || outcome.open_disagreement(it.id).is_some();
        let contested: u32 =
            rejections().filter(is_undecided).map(|it| it.pieces - outcome.lost(it.id)).sum();
        let legs =
            t.transfers.iter().filter(|leg| leg.is_in_stage(lot.id, stage_of(lot)) && leg.sent_at != 0);
        let on_the_road: u32 = legs.map(|leg| self.leaving(leg) - leg.pieces_received).sum();
        let (contested, quantity) = (contested.min(good), lot.order.quantity as u32);
        let (in_transit, written_off) = (on_the_road.min(good - contested), written_off.min(quantity - good));
        let returned = t
            .transfers
            .iter()
            .rfind(|leg| leg.lot == lot.id && leg.sent_at != 0 && lot.status == Status::Cancelled);
        Whereabouts {
            location: returned.map_or_else(|| self.location(t, lot), |leg| leg.to.clone()),
            there: good - contested - in_transit,
            in_transit,
            lost: quantity - good - written_off,
            rejected: contested + written_off,
        }
    }

    /// The pieces that an operation is to make: the lot's, or fewer if its plant has counted fewer.
    pub fn pieces_to_work(&self, t: &Traveller, lot: &Booking, k: u32) -> u32 {
        let (Regime::Current | Regime::FairOnly) = self.regime(lot.id) else { return pieces_to(lot, k) };

        let job = t.job_of(lot.id, k).filter(|_| stage_of(lot) == k);
        let held = job.map(|job| self.held_at(t, lot, k, &plant_stop(&job.plant, &job.member)));
        pieces_to(lot, k).min(held.filter(|held| *held > 0).unwrap_or(u32::MAX))
    }

    /// The pieces of a job's lot that its plant holds by the account.
    pub fn pieces_held(&self, job: &Job) -> u32 {
        let lines = self.outcome_record(job.lot).into_iter().flat_map(|outcome| &outcome.movements);
        let own = lines.filter(|line| line.lot == job.lot && line.stop.plant.as_ref() == Some(&job.plant));
        own.map(Movement::change).sum::<i64>().max(0) as u32
    }

    /// What a company bears of a lot's cost above its promise, without VAT and fee.
    pub fn own_cost_fen(&self, t: &Traveller, lot: &Booking, account: &Account) -> i64 {
        let debts = t.lots.get(usize::from(lot.id.lot())).into_iter().flat_map(|tracked| &tracked.debts);
        let fen = debts
            .filter(|debt| debt.payer == *account && lot.status != Status::Cancelled)
            .map(|debt| debt.fen)
            .sum();
        lot.net_pay_fen(fen)
    }

    /// What a company can expect from a booking beyond what is posted, with the sign of its statement.
    pub fn expected_fen(&self, t: &Traveller, account: &Account) -> i64 {
        let one_off = |job: &Job| {
            if job.is_current() && !self.applies(BookingRule::OneOffLines, job.lot) {
                job.one_off_fen - job.one_off_charged_fen
            } else {
                0
            }
        };
        let lines_fen = |lot: &Arc<Booking>| match account {
            Account::Member(member)
                if t.jobs
                    .iter()
                    .any(|job| job.lot == lot.id && job.member == *member && job.is_current()) =>
            {
                lot.net_pay_fen(self.unposted_lines_fen(lot, Some(member)))
            }
            Account::Buyer(_) => self.unposted_lines_fen(lot, None),
            _ => 0,
        };

        let mut fen = self.lots(&t.booking).iter().map(lines_fen).sum();
        for lot in self.lots(&t.booking).iter().filter(|lot| lot.is_open() || self.withholds_charges(lot.id))
        {
            let jobs = t.jobs.iter().filter(|job| job.lot == lot.id && job.is_current());
            if account.is_buyer() {
                fen += self.uncharged_fen(lot) + jobs.map(one_off).sum::<i64>();
                continue;
            }
            for job in jobs.filter(|job| job.account() == *account) {
                let works = job.operations.iter().filter_map(|k| Some((*k, self.work(lot.id, *k)?)));
                let unpaid = works.filter(|(_, work)| work.machining.posted.is_none());
                let pay = unpaid
                    .map(|(k, work)| share(work.machining.quoted_fen, lot.pieces_for(k), lot.order.quantity));
                fen += lot.net_pay_fen(pay.sum::<i64>() + one_off(job));
            }
            for k in 0..lot.steps.len() as u32 {
                // Several boxes on one way are one trip.
                let leg = t.route(lot.id).find(|leg| leg.leads_to(k) && leg.arriving() > 0);
                let carries = leg.is_some_and(|leg| leg.payer.is_none() && leg.arranger() == *account);
                let trip = self
                    .work(lot.id, k)
                    .map(|work| &work.trip)
                    .filter(|trip| carries && trip.posted.is_none());
                fen += trip.map_or(0, |trip| lot.net_of_vat_fen(trip.quoted_fen));
            }
            let works = || (0..lot.steps.len() as u32).filter_map(|k| self.work(lot.id, k));
            let quoted = |work: &crate::ledger::Work| work.machining.quoted_fen + work.trip.quoted_fen;
            let open_fen = works().filter(|work| work.machining.posted.is_none()).map(quoted).sum();
            fen -= share(self.own_cost_fen(t, lot, account), open_fen, works().map(quoted).sum());
        }
        fen
    }

    /// Whether only the address and contact of a booking can still change: its work is over, and parts have yet to leave.
    pub(crate) fn is_readdressable(&self, id: BookingId) -> bool {
        let Some(t) = self.fair_traveller(id) else { return false };
        let lots = self.lots(&id);
        let is_made = lots.iter().all(|lot| !lot.is_open() || lot.is_remake);
        let is_unsent = |leg: &Transfer| leg.to.is_buyer() && leg.sent_at == 0;

        is_made && (lots.iter().any(|lot| lot.is_open()) || t.transfers.iter().any(is_unsent))
    }
}
