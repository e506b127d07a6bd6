//! Logging the annotations that statements show.

use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::ledger::detail::{Annotation, BilledPart, EntryDetail, Fact};
use crate::ledger::*;
use crate::state::State;

impl State {
    pub(crate) fn annotate(&mut self, annotation: Annotation) {
        if self.has(Feature::Annotations) {
            self.log(annotation.record());
        }
    }

    /// Logs the detail of the charge or credit that is posted next.
    pub(super) fn log_detail(&mut self, detail: EntryDetail, item: &Item) {
        let Some(lot) = item.booking else { return };
        let readers = item.buyer.clone().map(Account::Buyer).into_iter().chain([item.payee()]).collect();

        self.annotate(Annotation { lot, readers, fact: Fact::Entry(detail) });
    }

    /// What a booking makes, unless it is purged.
    pub fn billed_part(&self, id: BookingId) -> Option<BilledPart> {
        let order = &self.bookings().get(&id)?.order;

        Some(BilledPart {
            name: order.details.as_ref().map(|details| details.part.clone()).unwrap_or_default(),
            operations: if order.is_slot() { 0 } else { order.route.len() as u32 },
            is_tracked: self.ask_has_traveller(id),
        })
    }

    /// The part to log with an item that is about to be posted: with a booking's first charge, and with its first operation,
    /// since an amendment may come between them.
    pub(super) fn part_annotation(&self, item: &Item) -> Option<Annotation> {
        let is_first_work = item.evidence.is_some() && item.operation == 0 && item.refers_to == 0;
        let lot = item.booking.filter(|id| is_first_work || self.ledger.charged_fen(id).is_none())?;
        let part = self.billed_part(lot)?;

        // Otherwise the entry says all.
        let adds_facts = part.is_tracked || part.operations != 1 || !part.name.is_empty();
        let readers = vec![Account::Buyer(item.buyer.clone()?)];
        adds_facts.then_some(Annotation { lot, readers, fact: Fact::Part(part) })
    }
}
