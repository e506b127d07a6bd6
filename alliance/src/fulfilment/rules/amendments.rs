//! What an amendment or a cancellation means for jobs and for material that has left.

use super::outlays::Leaving;
use super::*;

impl State {
    /// Whether the buyer is asked about a counter or an unplaced lot, and so may cancel free.
    pub(crate) fn awaits_buyer(&self, id: BookingId) -> bool {
        self.traveller(id).is_some_and(|t| {
            t.lots.iter().any(|lot| lot.is_unplaced)
                || t.jobs.iter().any(|job| job.counter.is_some() && job.stage < JobStage::Finished)
        })
    }

    /// A copy in which the plants that declined a booking may be asked again, if `order` changes its work, its
    /// dates or its drawings.
    pub fn reopened_for(&self, was: Whole<'_>, order: &Order) -> State {
        let mut state = self.clone();
        state.reopen_for(was, order);
        state
    }

    pub(crate) fn reopen_for(&mut self, was: Whole<'_>, order: &Order) {
        if !is_same_job(&was.order(), order) || self.is_new_request(&was.first.order, order) {
            self.edit_traveller(was.first.id, |_, t| {
                t.jobs.iter_mut().for_each(|job| job.bars_plant = false)
            });
        }
    }

    /// Whether a plant may answer differently although the work is the same.
    fn is_new_request(&self, old: &Order, new: &Order) -> bool {
        let dates = |order: &Order| (order.release, order.due, order.deadline);
        let drawings =
            |order: &Order| order.details.as_ref().map(|it| it.drawings.clone()).unwrap_or_default();

        self.has(Feature::NewDatesAskAgain) && (dates(old) != dates(new) || drawings(old) != drawings(new))
    }

    pub(crate) fn note_amendment(&mut self, was: Whole<'_>, keeps_lots: bool) {
        if keeps_lots
            && was.completes_at().is_none()
            && let Some(amended) = self.bookings().get(&was.first.id).cloned()
            && self.is_new_request(&was.first.order, &amended.order)
        {
            self.reopen_for(was, &amended.order);
            // The planner then tries the displaced work again.
            self.changes.plan = true;
            self.plan_revision = self.revision;
        }

        self.edit_traveller(was.first.id, |state, t| {
            t.log(state.now, 0, msg!("event-amended", "The order was amended"));
            state.keep_one_offs(t);
            was.lots.iter().for_each(|old| state.review_short_times(t, old));
            if !keeps_lots {
                was.lots.iter().for_each(|old| state.reconcile_replaced_lot(t, old));
                t.lots.truncate(state.lots(&t.booking).len());
                while let Some(held) = t.held.len().checked_sub(1) {
                    state.discard_report(t, held);
                }
            }
        });
    }

    /// Offers a lot's accepted jobs again if an amendment, such as a new model, shows that its times are short.
    fn review_short_times(&self, t: &mut Traveller, old: &Booking) {
        let is_short = self.bookings().get(&old.id).is_some_and(|new| self.ask_has_short_times(new));
        if !is_short || self.ask_has_short_times(old) {
            return;
        }

        for job in t.jobs.iter_mut().filter(|job| job.lot == old.id && job.stage == JobStage::Accepted) {
            job.stage = JobStage::Provisional;
        }
    }

    fn reconcile_replaced_lot(&mut self, t: &mut Traveller, old: &Booking) {
        let new = self.bookings().get(&old.id).cloned();
        let new = new.as_ref();
        let dropped = Booking { steps: Vec::new(), ..old.clone() };
        let replaced = new.map_or(&dropped, |new| &**new);
        for j in 0..t.jobs.len() {
            let job = &t.jobs[j];
            if job.lot == old.id && job.is_current() && self.has_left(replaced, job) {
                self.settle_outlay(t, j, old, Leaving::Amended);
            }
        }
        self.end_moved_jobs(t, replaced, Some(EndCause::Amended));

        let is_same_work = new.is_some_and(|new| is_same_job(&old.order, &new.order));
        for job in t.jobs.iter_mut().filter(|job| job.lot == old.id && !is_same_work) {
            // The plant agreed to other work, so it is asked again.
            job.counter = None;
            if job.is_current() {
                job.stage = JobStage::Provisional;
            }
        }
        let (buyer, tracked) = (t.account(), t.lot_mut(old.id));
        // Whoever bore the extra cost of a stand-in still does.
        let is_same_part = |new: &Arc<Booking>| {
            new.order.is_within(&old.order)
                || self.has(Feature::SeparateAmounts) && old.order.is_within(&new.order)
        };
        let keeps_debts = self.applies(BookingRule::KeepsLiability, old.id) && new.is_some_and(is_same_part);
        *tracked = TrackedLot {
            debts: if keeps_debts { std::mem::take(&mut tracked.debts) } else { Vec::new() },
            id: tracked.id,
            liable: Some(buyer),
            payouts: std::mem::take(&mut tracked.payouts),
            ..TrackedLot::default()
        };

        match self.regime(old.id) {
            Regime::Current | Regime::FairOnly => self.reconcile_amended_stock(t, old),
            Regime::LinesOnly | Regime::Basic => self.reconcile_amended_legs(t, old),
        }
    }
}

pub(super) fn is_same_stock(old: &Order, new: &Order) -> bool {
    (&old.material, old.size, old.supplies.material) == (&new.material, new.size, new.supplies.material)
}

/// Whether a plant's answer to one order also holds for the other.
fn is_same_job(old: &Order, new: &Order) -> bool {
    is_same_stock(old, new)
        && (old.quantity, &old.route, old.supplies) == (new.quantity, &new.route, new.supplies)
        && (!old.supplies.any() || old.mass_g == new.mass_g)
}
