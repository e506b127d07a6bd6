//! Whom a lot waits for. After every entry, its turns say who will be overdue from when if nothing else happens. The next entry
//! counts the time that has passed against them, so no tick is needed.

use super::*;
use crate::schedule::line::Occupation;

/// Most setbacks that a lot keeps; the oldest goes first.
const SETBACKS_MAX: usize = 16;

/// A party's allowance for the next step.
struct Allowance {
    party: Account,
    reason: WaitReason,
    /// 0 if silence has an outcome of its own, so that the party is never overdue.
    until: i64,
}

fn allow(party: Account, reason: WaitReason, until: i64) -> Allowance {
    Allowance { party, reason, until }
}

impl State {
    /// Counts the time since the last entry, and works out the turns from now on.
    pub(super) fn reconcile_waiting(&mut self, t: &Traveller, lot: &Booking) {
        let (now, has_claim) =
            (self.now, self.ledger.bills().get(&t.booking).is_some_and(|bill| bill.broken.is_some()));
        let running = last_started(lot).filter(|_| is_running(lot) && lot.is_open());
        let running_since = running.and_then(|k| lot.steps[k as usize].started_at()).unwrap_or(0);
        let finish_by = running.and_then(|k| self.agreed_end(lot, k)).unwrap_or(0);
        let record = self.record_mut(lot.id).lot_mut(lot.id);
        record.count_until(now);
        if record.running_since != running_since {
            (record.running_since, record.finish_by, record.stop_by) = (running_since, finish_by, 0);
        }
        // A new promise allows for every delay so far, but for those that still earn a credit under the old one.
        if std::mem::replace(&mut record.promised_by, lot.promise.by).clamp(0, lot.promise.by)
            != lot.promise.by
            && !record.turns.is_empty()
        {
            record.delays.retain(|delay| has_claim && !delay.party.is_buyer());
            record.setbacks.clear();
        }
        let turns = self.turns(t, lot);
        self.record_mut(lot.id).lot_mut(lot.id).turns = turns;
    }

    /// When a running operation should end by its agreed times.
    fn agreed_end(&self, lot: &Booking, k: u32) -> Option<i64> {
        let place = lot.steps[k as usize].place.as_ref()?;
        let station = self.stations().get(&place.machine)?;
        let planned = lot.order.planned(k as usize);
        let work = Occupation::of((lot.id, k), &planned, lot.order.quantity, &station.machine, place.start);
        Some(self.expected_end(station, &Occupation { changeover_s: place.changeover_s, ..work }))
    }

    fn turns(&self, t: &Traveller, lot: &Booking) -> Vec<Turn> {
        let (operation, outcome) = (stage_of(lot), self.record_of(lot.id));
        let Some(Allowance { party, reason, until }) = self.allowance(t, lot) else { return Vec::new() };
        let turn = |from, party: &Account, reason, disputed, is_overdue| Turn {
            from,
            party: party.clone(),
            reason,
            operation,
            disputed,
            is_overdue,
        };
        let mut turns = vec![turn(0, &party, reason, 0, false)];
        let place = lot.steps.get(operation as usize).map(|step| step.place.as_ref());
        let start = place.flatten().map_or(LATEST, |place| place.start);
        if place.is_some() && !is_running(lot) {
            let (earliest, end) =
                (earliest_start(lot, operation), if until == 0 { start } else { start.min(until) });
            for setback in outcome.lot(lot.id).into_iter().flat_map(|record| &record.setbacks) {
                let was = setback.starts.get(operation as usize).filter(|was| **was != 0);
                let from = was.map_or(LATEST, |was| earliest.max(*was).max(turns[turns.len() - 1].from));
                if from < end {
                    turns.push(turn(from, &setback.party, WaitReason::NewPlace, setback.disputed, true));
                }
            }
            if turns.len() > 1 && end < LATEST {
                turns.push(turn(end, &party, reason, 0, false));
            }
            // The buyer earns no credit while the plant finds new time for material that came late.
            if operation == 0
                && reason == WaitReason::Start
                && until > start
                && self.is_material_late(t, lot, self.agreed_start(lot, 0).unwrap_or(start))
            {
                turns.push(turn(start, &t.account(), WaitReason::NewPlace, 0, true));
            }
        }
        let mut open =
            outcome.disagreements.iter().filter(|found| found.lot == lot.id && found.is_about_pieces());
        let blocking = open.find(|found| match t.subject(found.subject) {
            Some(Subject::Transfer(x)) => {
                found.kind == DisagreementKind::Count
                    && t.transfers[x].is_in_stage(lot.id, operation)
                    && t.transfers[x].is_on_route
                    && !is_running(lot)
                    && place.is_some()
            }
            _ => found.kind == DisagreementKind::FirstArticle,
        });
        let has_early_counter =
            |job: &Job| job.counter.is_some() && outcome.mark(job.id, MarkKind::EarlyCounter).is_some();
        match blocking {
            Some(found) => {
                let from = if is_running(lot) { 0 } else { start };
                turns.retain(|turn| turn.from < from);
                turns.push(turn(from, &Account::Fee, WaitReason::Disagreement, found.subject, true));
            }
            // The plant has shown early that the order's times are wrong, and the buyer has not answered.
            None if reason == WaitReason::Finish
                && t.job_of(lot.id, operation).is_some_and(has_early_counter) =>
            {
                turns.push(turn(until, &t.account(), WaitReason::Answer, 0, true))
            }
            None if until != 0 => {
                turns.push(turn(until.max(turns[turns.len() - 1].from), &party, reason, 0, true))
            }
            None => {}
        }
        turns
    }

    /// Who must take a lot's next step, and by when; None if only its inspection is left.
    fn allowance(&self, t: &Traveller, lot: &Booking) -> Option<Allowance> {
        let (k, buyer) = (stage_of(lot), t.account());
        let unsent = t.route(lot.id).find(|leg| leg.is_in_stage(lot.id, k) && leg.sent_at == 0);
        if lot.status == Status::Cancelled {
            return None;
        }
        if k as usize == lot.steps.len() {
            let leg = unsent?;
            return Some(match leg.arranged_by {
                Arranger::Receiver => allow(buyer, WaitReason::Delivery, 0),
                _ => {
                    let stated = k.checked_sub(1).and_then(|last| self.lead_time_end_in(t, lot, last));
                    allow(leg.from.keeper.clone(), WaitReason::Delivery, leg.send_by.max(stated.unwrap_or(0)))
                }
            });
        }
        let job = t.job_of(lot.id, k);
        let Some((job, place)) = job.zip(lot.steps[k as usize].place.as_ref()) else {
            return Some(allow(Account::Fee, WaitReason::NewPlace, 0));
        };
        let record = self.record_of(lot.id).lot(lot.id)?;
        Some(match unsent.filter(|leg| k > 0 || !leg.from.keeper.is_buyer() || self.must_send(t, lot)) {
            _ if job.first_article == Some(FirstArticle::Submitted) => allow(buyer, WaitReason::Answer, 0),
            _ if is_running(lot) => {
                // A wait for first-article approval is not in the lead time.
                let approved_by = job.first_article.map_or(0, |_| record.finish_by);
                let stated = self.lead_time_end_in(t, lot, k).map(|end| end.max(approved_by));
                allow(job.account(), WaitReason::Finish, stated.unwrap_or(record.finish_by))
            }
            _ if job.counter.is_some() => allow(buyer, WaitReason::Answer, 0),
            _ if job.stage == JobStage::Offered => allow(job.account(), WaitReason::Answer, 0),
            // The plant does not start while a later step has no plant.
            _ if awaits_later_plant(t, lot) => allow(Account::Fee, WaitReason::NewPlace, 0),
            Some(leg) => {
                let reason = match leg.from.outside_step.is_empty() {
                    false => WaitReason::OutsideStep,
                    true if leg.from.is_buyer() => WaitReason::Material,
                    true => WaitReason::Trip,
                };
                allow(leg.from.keeper.clone(), reason, self.sending_due(t, lot, leg))
            }
            None => {
                let arrivals = t.route(lot.id).filter(|leg| leg.ends_stage(lot.id, k) && leg.sent_at != 0);
                let at = arrivals.map(|leg| self.arrival(leg)).fold(earliest_start(lot, k), i64::max);
                let restart_s = self.fulfilment_rules().offer_ahead_s;
                let start = self.agreed_start(lot, k).unwrap_or(place.start);
                let is_late = at > start + STAYS_S;
                let until = if is_late { self.working_after(Some(&job.plant), at, restart_s) } else { start };
                allow(job.account(), WaitReason::Start, self.lead_time_end_in(t, lot, k).unwrap_or(until))
            }
        })
    }

    /// When an unsent transfer is overdue: when the plan needs it, but not before its sender has had time.
    pub(super) fn sending_due(&self, t: &Traveller, lot: &Booking, leg: &Transfer) -> i64 {
        let (rules, k) = (self.fulfilment_rules(), leg.operation());
        let after = |from, seconds| self.deadline(&leg.from.keeper, leg.from.plant.as_ref(), from, seconds);
        let planned = if leg.from.is_buyer() { leg.due } else { leg.send_by };
        let brought = t.route(lot.id).filter(|other| other.to == leg.from && other.is_in_stage(lot.id, k));
        let fair = match brought.map(|other| other.sent_at).max().filter(|at| *at != 0) {
            _ if leg.to.is_buyer() => leg.send_by,
            Some(at) if !leg.from.outside_step.is_empty() => {
                let wait_s =
                    k.checked_sub(1).map_or(lot.order.wait_before_s, |k| lot.order.route[k as usize].wait_s);
                at + wait_s
            }
            // The buyer could not expect to send this material when it booked.
            _ if leg.from.is_buyer()
                && (lot.is_remake
                    || leg.ready_at > lot.created_at.max(lot.amended_at)
                        && t.lots[usize::from(lot.id.lot())].is_restarted) =>
            {
                after(leg.ready_at, rules.answer_s)
            }
            _ if leg.from.is_buyer() => 0,
            Some(_) => after(leg.ready_at, rules.material_transit_s),
            None => after(finished_before(lot, k).unwrap_or(leg.ready_at), rules.material_transit_s),
        };

        // A plant that has finished early need not send before its lead time ends.
        let previous = k.checked_sub(1).filter(|_| leg.from.plant.is_some());
        let stated = previous.and_then(|k| self.lead_time_end_in(t, lot, k)).unwrap_or(0);
        planned.max(fair).max(stated)
    }

    /// When a transfer that has left counts as being at its receiver. Not signing for it gains the receiver no time.
    pub(in crate::fulfilment) fn arrival(&self, leg: &Transfer) -> i64 {
        let plant = |stop: &Stop| self.plants().get(stop.plant.as_ref()?);
        let expected = match plant(&leg.from).zip(plant(&leg.to)) {
            Some((from, to)) => leg.sent_at + price::trip(&self.policy.transport, from, to).seconds,
            None => self.working_after(None, leg.sent_at, self.fulfilment_rules().material_transit_s),
        };
        match leg.received_at {
            0 => expected,
            at if self.record_of(leg.lot).disagreement(leg.id).is_some() => at,
            at => at.min(expected),
        }
    }

    /// Whether the buyer's own report shows that its material could not be there at `start`.
    fn is_material_late(&self, t: &Traveller, lot: &Booking, start: i64) -> bool {
        t.route(lot.id).any(|leg| {
            leg.leads_to(0)
                && leg.from.keeper.is_buyer()
                && leg.sent_at != 0
                && self.record_of(lot.id).disagreement(leg.id).is_none()
                && self.arrival(leg) > start
        })
    }

    /// Records that `party` has cost a lot the places that it had as `was`.
    pub(super) fn set_back(&mut self, was: &Booking, party: Account, disputed: u32) {
        let starts: Vec<i64> =
            was.steps.iter().map(|step| step.place.as_ref().map_or(0, |place| place.start)).collect();
        // An entry names one party, but a later one can displace the lot from the same places again.
        let earlier = self.outcomes.records.was(&was.id.whole()).and_then(|record| record.lot(was.id));
        let earlier = earlier
            .and_then(|record| record.setbacks.last())
            .filter(|_| self.has(Feature::CausesPay))
            .cloned();
        let is_repeated =
            |last: &Setback| last.starts == starts && (last.party == party || earlier.as_ref() != Some(last));

        let setbacks = &mut self.record_mut(was.id).lot_mut(was.id).setbacks;
        if !setbacks.last().is_some_and(is_repeated) {
            setbacks.push(Setback { party, disputed, starts });
            setbacks.drain(..setbacks.len().saturating_sub(SETBACKS_MAX));
        }
    }

    /// Records who is behind a disturbance that the present entry has put on a lot.
    pub(super) fn attribute_disturbance(&mut self, t: &Traveller, lot: &Booking) {
        let Some(was) =
            self.bookings().was(&lot.id).filter(|was| was.disturbances != lot.disturbances).cloned()
        else {
            return;
        };
        let has_slipped = was.steps.iter().zip(&lot.steps).any(|(old, new)| {
            let start = |step: &Step| step.place.as_ref().map_or(LATEST, |place| place.start);
            new.is_planned() && start(new) > start(old)
        });
        let Some(last) = lot.disturbances.last().filter(|_| has_slipped && lot.is_open()) else { return };
        let tracked = t.lots.get(usize::from(lot.id.lot()));
        let member = self.owner_of(&last.machine).map(|owner| Account::Member(owner.member));
        let party = match last.kind {
            _ if last.is_blameless() => tracked.and_then(|tracked| tracked.liable.clone()),
            // A plant that starts late because the pieces came late passes that delay on.
            DisturbanceKind::LatePart => {
                let delays = self.record_of(lot.id).lot(lot.id).map(|record| record.delays_at(self.now));
                delays
                    .into_iter()
                    .flatten()
                    .max_by_key(|delay| delay.seconds)
                    .map(|delay| delay.party)
                    .or(member)
            }
            _ => member,
        };

        let party = party.unwrap_or(Account::Fee);
        if !self.is_within_lead_time(t, lot, &party) {
            self.set_back(&was, party, 0);
        }
    }

    /// Moves the time for which a plant seemed to wait idly into the disagreement about the pieces that it waited for.
    pub(super) fn dispute_start_delay(&mut self, leg: &Transfer) {
        let (now, is_waiting) = (self.now, self.bookings().get(&leg.lot).is_some_and(|lot| !is_running(lot)));
        let record = self.record_mut(leg.lot).lot_mut(leg.lot);
        record.count_until(now);
        for delay in record.delays.iter_mut().filter(|_| is_waiting && leg.is_on_route) {
            if (delay.reason, delay.operation, &delay.party)
                == (WaitReason::Start, leg.operation(), &leg.to.keeper)
            {
                (delay.party, delay.reason, delay.disputed) =
                    (Account::Fee, WaitReason::Disagreement, leg.id);
            }
        }
    }

    /// The time that is recorded on a lot until now, against the parties that `counts` accepts.
    pub(super) fn delay_s(&self, lot: BookingId, counts: impl Fn(&Delay) -> bool) -> i64 {
        let record = self.outcome_record(lot).and_then(|outcome| outcome.lot(lot));
        record
            .into_iter()
            .flat_map(|record| record.delays_at(self.now))
            .filter(counts)
            .map(|delay| delay.seconds)
            .sum()
    }

    /// The delay that the buyer has caused itself, on a booking's most delayed lot.
    pub(crate) fn buyers_delay_s(&self, id: BookingId) -> i64 {
        self.lots(&id)
            .iter()
            .map(|lot| self.delay_s(lot.id, |delay| delay.party.is_buyer()))
            .max()
            .unwrap_or(0)
    }

    /// How late a lot is for its buyer's credit: its own delays do not count, and an overdue dispatch does.
    pub(crate) fn creditable_late_s(&self, lot: &Booking) -> i64 {
        let has_countered =
            || self.traveller(lot.id).is_some_and(|t| t.jobs.iter().any(|job| job.has_overrun));
        if fault(Fault::CounterWaivesLateCredit) && has_countered() {
            return 0;
        }

        let own_s = self.delay_s(lot.id, |delay| delay.party.is_buyer());
        if lot.status == Status::Completed && self.promises_arrival(&lot.order, Some(lot.id)) {
            return self.arrived_at(lot).map_or(0, |at| (at - own_s - lot.promise.by).max(0));
        }

        let dispatch_s = self.delay_s(lot.id, |delay| delay.reason == WaitReason::Delivery);
        lot.completes_at().map_or(0, |end| (end + dispatch_s - own_s - lot.promise.by).max(0))
    }

    /// Whether the buyer has held up an open lot of its booking more than anybody else, or has left it without a plant.
    pub(super) fn is_buyers_fault(&self, t: &Traveller) -> bool {
        let outcome = self.record_of(t.booking);
        let is_own = |(lot, tracked): (&Arc<Booking>, &TrackedLot)| {
            let [own_s, others_s] =
                [true, false].map(|own| self.delay_s(lot.id, |delay| delay.party.is_buyer() == own));
            let has_held_up = match self.has_outlays(lot.id) {
                true => self.is_held_up_by_buyer(lot),
                false => own_s > others_s,
            };
            lot.is_open() && (has_held_up || outcome.fees.iter().any(|fee| fee.subject == tracked.id))
        };
        !fault(Fault::MissingMaterialCancelsFree) && self.lots(&t.booking).iter().zip(&t.lots).any(is_own)
    }
}

/// Whether an operation after a lot's next one has no plant.
pub(super) fn awaits_later_plant(t: &Traveller, lot: &Booking) -> bool {
    lot.is_open() && (stage_of(lot) + 1..lot.steps.len() as u32).any(|k| t.job_of(lot.id, k).is_none())
}

pub(super) fn finished_before(lot: &Booking, k: u32) -> Option<i64> {
    match lot.steps.get(k.checked_sub(1)? as usize)?.progress {
        Progress::Finished { finished_at, .. } => Some(finished_at),
        _ => None,
    }
}

/// When the work before an operation allowed it to start, without any trip.
fn earliest_start(lot: &Booking, k: u32) -> i64 {
    finished_before(lot, k).map_or(0, |at| at + lot.order.route[k as usize - 1].wait_s)
}
