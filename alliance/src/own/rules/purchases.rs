//! A purchase is linked to its own order in the entry that books it, so no failure can leave the steps planned twice. Since
//! format 19. The member's edit that follows adds the delivery time.

use super::orders::mark_bought;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MemberId};
use crate::ledger::Account;
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::own::book::{Book, Purchase};
use crate::own::outside::OVERDUE_WAIT_S;
use crate::own::plan::{Arrival, Plan, Task};
use crate::own::rows::Rows;
use crate::own::view::OwnStatus;
use crate::state::State;
use std::sync::Arc;

/// The purchases in mid-route whose earlier steps are finished.
fn awaited(book: &Book, plan: &Plan) -> Vec<Purchase> {
    let mut found = Vec::new();
    let mut first = 0;

    for record in &book.orders {
        let is_fed =
            |it: &Purchase| !plan.tasks[first..first + it.from_step as usize].iter().any(Task::is_open);
        found.extend(record.mid_route_purchase().filter(|it| record.closed_at == 0 && is_fed(it)));
        first += record.order.steps.len();
    }
    found
}

impl State {
    pub(super) fn is_purchase_made(&self, bought: Purchase) -> bool {
        !self.lots(&bought.booking).iter().any(|lot| lot.is_open())
    }

    /// Whether a booking has work that no plant takes. Work that only waits for its repair does not count.
    pub(in crate::own) fn lacks_plant(&self, id: BookingId) -> bool {
        let is_unplaced = self.traveller(id).is_some_and(|t| t.lots.iter().any(|lot| lot.is_unplaced));
        is_unplaced && self.has(Feature::OwnOrdersFollowBookings)
    }

    /// Whether a plan has a date for a booking that this entry has found to lack a plant.
    pub(super) fn has_lost_booking(&self, plan: &Plan) -> bool {
        self.travellers().changed().any(|(id, ..)| plan.arrival(*id).is_some() && self.lacks_plant(*id))
    }

    /// The good pieces of a purchase that has delivered fewer than were booked.
    pub(super) fn short_purchase(&self, bought: Purchase) -> Option<u32> {
        let lots = self.lots(&bought.booking);
        let whole = Whole::of(&lots)?;
        let delivered = whole.delivery()?.pieces_good;

        (delivered < whole.quantity()).then_some(delivered as u32)
    }

    /// Whether the time has come at which the plan counts on the parts of a purchase in mid-route.
    pub(super) fn is_purchase_due(&self, book: &Book, plan: &Plan) -> bool {
        let is_due = |it: &Purchase| {
            plan.arrival(it.booking).is_some_and(|at| at + i64::from(it.delivery_s) <= self.now)
        };
        awaited(book, plan).iter().any(is_due)
    }

    /// Counts on overdue purchases in mid-route a day later, each day, as on parts at a vendor.
    pub(super) fn postpone_purchases(&self, book: &Book, plan: &Plan, arrivals: &mut [Arrival]) {
        for bought in awaited(book, plan).into_iter().filter(|it| !self.is_purchase_made(*it)) {
            let arrival = arrivals.iter_mut().find(|it| it.booking == bought.booking);
            let Some(at) = arrival.and_then(|it| it.at.as_mut()) else { continue };

            let overdue_s = self.now - *at - i64::from(bought.delivery_s);
            if overdue_s >= 0 {
                *at += (overdue_s / OVERDUE_WAIT_S + 1) * OVERDUE_WAIT_S;
            }
        }
    }

    /// Marks the steps that this entry's bookings make as bought, and returns their members.
    pub(super) fn link_purchases(&mut self) -> Vec<MemberId> {
        let booked = self
            .changes
            .bookings
            .values()
            .filter(|lot| lot.id.lot() == 0 && self.bookings().was(&lot.id).is_none());
        let purchases: Vec<_> = booked.filter_map(|lot| self.purchase_by(lot)).collect();

        purchases
            .into_iter()
            .filter_map(|(member, purchase)| self.link(&member, purchase).map(|()| member))
            .collect()
    }

    /// A purchase has its own order's id as its reference, and excludes the member's plants.
    fn purchase_by(&self, lot: &Booking) -> Option<(MemberId, Purchase)> {
        let number = BookingId::parse_reported(&lot.order.reference).ok()?.own_number()?;
        let buyer = Account::Buyer(lot.buyer.clone());
        let mut excluded = lot.order.options.as_ref()?.excluded_members.iter();
        let member = excluded.find(|it| self.linked(&Account::Member((*it).clone())) == Some(&buyer))?;

        let of = self.own_plan(member)?.numbered(number)?;
        let at_end = of.route.len().checked_sub(lot.order.route.len())? as u32;
        let intent = of
            .record
            .intent
            .filter(|it| it.step_count as usize == lot.order.route.len() && it.from_step < at_end);
        let from_step = intent.map_or(at_end, |it| it.from_step);
        let step_count = intent.map_or(0, |it| it.step_count);
        let is_wanted =
            of.status != OwnStatus::Done && of.record.purchase.is_none() && of.record.sub_lot.is_none();

        (is_wanted && lot.status == Status::Confirmed).then(|| {
            (member.clone(), Purchase { number, booking: lot.id, from_step, delivery_s: 0, step_count })
        })
    }

    fn link(&mut self, member: &MemberId, purchase: Purchase) -> Option<()> {
        let (book, mut plan) = self.own_rows(member)?;
        let mut book = Book::clone(&book);
        let mut rows = Rows::of(&book, &plan);

        mark_bought(&mut rows, book.position(purchase.number)?, purchase);
        rows.sync_sub_lots(self.now);
        rows.store(&mut book, &mut plan);

        self.own.put_book(Arc::new(book));
        self.own.plans.put(member.clone(), Arc::new(plan));
        Some(())
    }
}
