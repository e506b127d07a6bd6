//! Bringing travellers up to date after an entry.

use super::*;
use crate::base::encoding::checksum;
use crate::base::id::PrincipalId;
use crate::command::Command;
use crate::ledger::{AccountingCommand, Billing, Resolution, RulingReversal};
use std::collections::BTreeSet;

/// Most events without a person's text or files. Like the limits below, it drops the oldest.
const PLAIN_EVENTS_MAX: usize = 200;
const ENDED_JOBS_MAX: usize = 64;
const REVISIONS_MAX: usize = 20;
const READERS_MAX: usize = 500;
const RECEIVED_PER_LOT_MAX: usize = 64;

/// Drops the oldest of the items that `counts` accepts, until `most` of them are left.
fn trim<T>(items: &mut Vec<T>, most: usize, counts: impl Fn(&T) -> bool) {
    let mut excess = items.iter().filter(|item| counts(item)).count().saturating_sub(most);
    items.retain(|item| {
        let goes = excess > 0 && counts(item);
        excess -= usize::from(goes);
        !goes
    });
}

/// Drops the oldest of the received transfers that `is_history` accepts, beyond the limit for a lot.
pub(super) fn trim_transfers(t: &mut Traveller, is_history: impl Fn(&Transfer) -> bool) {
    trim(&mut t.transfers, RECEIVED_PER_LOT_MAX, is_history);
}

/// Equal for a buyer's orders of the same part.
pub(super) fn part_hash(buyer: &PrincipalId, order: &Order) -> u64 {
    let (part, drawings) = order
        .details
        .as_ref()
        .map_or(("", &[][..]), |details| (details.part.as_str(), &details.drawings[..]));
    checksum(&((buyer, part, drawings), &order.material, order.size))
}

impl State {
    fn changed_travellers(&self) -> BTreeSet<BookingId> {
        let changed = self.changes.bookings.keys().map(|id| id.whole());
        changed
            .chain(self.fulfilment.touched.iter().copied())
            .filter(|id| self.traveller(*id).is_some())
            .collect()
    }

    /// The bookings whose travellers this entry has edited.
    pub(crate) fn touched_travellers(&self) -> impl Iterator<Item = BookingId> {
        self.fulfilment.touched.iter().copied()
    }

    /// Has this entry follow some bookings, although their lots have not changed.
    pub(crate) fn touch_travellers(&mut self, bookings: &[BookingId]) {
        self.fulfilment.touched.extend(bookings);
    }

    /// The part that may change bookings, and so precedes billing. Bookings above `known` are new.
    pub(crate) fn prepare_travellers(&mut self, command: &Command, known: u64) {
        if !self.has_fulfilment_rules() && self.travellers().is_empty() {
            return;
        }
        for id in self.changed_travellers() {
            if self
                .traveller(id)
                .is_some_and(|t| !t.held.is_empty() || t.lots.iter().any(|lot| lot.repromise_by != 0))
            {
                self.edit_traveller(id, |state, t| {
                    state.release_reports(t);
                    state.renew_promise(t);
                });
            }
        }
        self.restore_changeovers();
        match command {
            Command::Confirm { booking } => self.open_traveller(booking.whole()),
            Command::Billing(billing) => {
                let billed = match &**billing {
                    Billing::Correct(correction) => Some(correction.booking.whole()),
                    Billing::Resolve(Resolution { entry, account, .. })
                    | Billing::Accounting(AccountingCommand::ReverseRuling(RulingReversal {
                        entry,
                        account,
                        ..
                    })) => {
                        let dispute = self.ledger.disputes().get(&(*entry, account.clone()));
                        dispute.and_then(|dispute| dispute.entry.item.booking)
                    }
                    _ => None,
                };
                self.fulfilment.touched.extend(billed);
            }
            _ if self.bookings_given > known => self.open_traveller(BookingId::numbered(self.bookings_given)),
            _ => {}
        }
        for id in self.changed_travellers() {
            if let Regime::Current | Regime::FairOnly = self.regime(id) {
                self.edit_traveller(id, State::prepare_outcome_record);
                // Billing follows changed bookings, and an outcome record can change what an unchanged one costs.
                if !self.changes.bookings.contains_key(&id) {
                    self.settle_now(id);
                }
            }
        }
    }

    fn open_traveller(&mut self, id: BookingId) {
        if let Some(lot) = self
            .bookings()
            .get(&id)
            .filter(|lot| self.has_fulfilment_rules() && lot.status == Status::Confirmed)
        {
            self.fulfilment.put(Arc::new(Traveller::new(id, lot.buyer.clone())));
            if !self.is_slot(&id) || self.has(Feature::OneRuleSet) {
                self.open_outcome_record(id);
            }
        }
    }

    /// The part that follows billing.
    pub(crate) fn reconcile_travellers(&mut self) {
        if !self.travellers().is_empty() {
            for id in self.changed_travellers() {
                self.edit_traveller(id, State::reconcile);
                self.order_material_by_rule(id);
                // One-off costs and proposed prices follow the jobs, which follow the bill.
                if self.promised_one_offs_fen(id) > 0
                    || self.price_lines(id).is_some_and(|it| !it.proposed.is_empty())
                {
                    self.settle_now(id);
                }
            }
        }
    }

    fn reconcile(&mut self, t: &mut Traveller) {
        let lots = self.lots(&t.booking);
        let Some(whole) = Whole::of(&lots) else { return };
        if t.events_given == 0 && !whole.first.order.is_slot() {
            t.log(self.now, 0, msg!("event-booked", "Booked, and promised by {by}", by = whole.promise().by));
        }
        self.copy_order_details(t, &whole.first.order);

        let regime = self.regime(t.booking);
        for lot in &lots {
            t.lot_mut(lot.id);
            self.reconcile_jobs(t, lot);
            self.log_pauses(t, lot);
            if let Some(slot) = lot.order.slot() {
                self.reconcile_slot(t, lot, slot);
                if regime.has_fair_outcomes() {
                    self.share_slot_delay(t, lot);
                }
                continue;
            }
            match regime {
                Regime::Current | Regime::FairOnly => self.reconcile_fair_lot(t, lot),
                Regime::LinesOnly | Regime::Basic => self.reconcile_basic_lot(t, lot),
            }
            self.update_lot_status(t, lot);
        }

        let is_cited = |id| {
            t.held.iter().any(|held| held.job == id)
                || t.rejections.iter().any(|rejection| rejection.job == id)
        };
        trim(&mut t.jobs, ENDED_JOBS_MAX, |job| {
            !job.is_current() && !job.bars_plant && job.one_off_fen == 0 && !is_cited(job.id)
        });
        trim(&mut t.revisions, REVISIONS_MAX, |_| true);
        trim(&mut t.readers, READERS_MAX, |_| true);
        self.derive_todos(t, whole);
        trim(&mut t.timeline, PLAIN_EVENTS_MAX, |event| event.content_bytes() == 0);
        t.next_timeout = self.next_timeout(t);
    }

    pub(super) fn copy_order_details(&self, t: &mut Traveller, order: &Order) {
        let drawings = order.details.as_ref().map_or(&[][..], |details| &details.drawings[..]);
        t.reference.clone_from(&order.reference);
        t.part = part_hash(&t.buyer, order);
        if t.revisions.last().map_or(&[][..], |revision| &revision.drawings) != drawings {
            let number = t.drawing_revision() + 1;
            t.revisions.push(DrawingRevision { number, at: self.now, drawings: drawings.to_vec() });
            for job in t.jobs.iter_mut().filter(|job| job.stage < JobStage::Finished) {
                job.first_article = job.first_article.and(Some(FirstArticle::Required));
            }
            if !t.jobs.is_empty() {
                t.log(
                    self.now,
                    0,
                    msg!("event-drawing-revised", "Drawing revision {number} was issued", number),
                );
            }
        }
    }

    fn update_lot_status(&self, t: &mut Traveller, lot: &Booking) {
        let is_taken_back = t.jobs.iter().any(|job| job.lot == lot.id && job.is_taken_back);
        let tracked = t.lot_mut(lot.id);
        let end = lot.completes_at();
        if tracked.is_unplaced && !self.lacks_place(lot, tracked.extra_fen) {
            (tracked.is_unplaced, tracked.extra_fen, tracked.decide_by) = (false, 0, 0);
        }
        if end.is_some() && !is_taken_back {
            tracked.liable = None;
        }
        if !lot.at_risk() {
            tracked.is_late = false;
        } else if let Some(end) = end.filter(|_| !tracked.is_late) {
            tracked.is_late = true;
            let subject = tracked.id;
            t.log(
                self.now,
                subject,
                msg!("event-late", "It is now expected at {end}, after its promise", end),
            );
        }
    }

    /// Gives the new promise that a counter or missing material has made due, once the lot is scheduled again.
    fn renew_promise(&mut self, t: &mut Traveller) {
        for lot in self.lots(&t.booking) {
            if lot.completes_at().is_none() || t.lot_mut(lot.id).repromise_by == 0 {
                continue;
            }
            let Some(forecast) = self.forecast(std::slice::from_ref(&lot)) else { continue };
            let accepted = std::mem::take(&mut t.lot_mut(lot.id).repromise_by).min(forecast.safe_at);
            let agreement = self.agreement(lot.id).filter(|_| !lot.is_remake);
            let by = agreement.map_or(accepted, |agreement| agreement.within_deadline(accepted));
            // The buyer has accepted or caused the delay past its deadline, so it earns no credit for it. A preview says so.
            let has_claim = self.ledger.bills().get(&t.booking).is_some_and(|bill| bill.broken.is_some());
            t.forfeits_late_credit |= by < accepted.min(forecast.planned_at) && !has_claim;

            let mut sharing = self.lots(&lot.id);
            sharing.retain(|other| {
                other.promise.by < by && (other.id == lot.id || !(lot.is_remake || other.is_remake))
            });
            for other in &sharing {
                let mut other = Booking::clone(other);
                other.promise.by = by;
                self.put_booking(other);
            }
            if !sharing.is_empty() {
                t.log(self.now, 0, msg!("event-repromised", "It is now promised by {by}", by));
            }
        }
    }
}
