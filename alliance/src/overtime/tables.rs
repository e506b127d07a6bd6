//! The tables of overtime.

use super::types::{Call, OvertimeOffer, OvertimePurchase, OvertimeTerms, Supply};
use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId, OfferId};
use crate::base::table::Index;
use std::sync::Arc;

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct OvertimeImage;
    pub(crate) struct Tables {
        /// The offers that are overtime.
        offers: Table<OfferId, OvertimeOffer> = key(|row| row.offer.clone()),
        /// What they come to, for the machines that have any.
        supplies: Table<MachineId, Arc<Supply>> = key(|row| row.machine.clone()),
        /// What was bought.
        purchases: Table<BookingId, Arc<OvertimePurchase>> = insert(Self::put_purchase),
    }
    indexes {
        /// Calls by machine and end.
        calls: Index<(MachineId, i64), Call>,
    }
}

impl Tables {
    /// Makes an offer overtime, or an ordinary one.
    pub(crate) fn set_terms(&mut self, offer: &OfferId, terms: Option<OvertimeTerms>) {
        match terms {
            Some(terms) => self.offers.put(offer.clone(), OvertimeOffer { offer: offer.clone(), terms }),
            None => drop(self.offers.take(offer)),
        }
    }

    /// Drops a booking's overtime.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        for call in self.purchases.take(id).iter().flat_map(|purchase| &purchase.calls) {
            self.calls.take(&(call.machine.clone(), call.window.end));
        }
    }

    fn put_purchase(&mut self, purchase: Arc<OvertimePurchase>) {
        self.purge(&purchase.booking);
        for call in &purchase.calls {
            self.calls.put((call.machine.clone(), call.window.end), call.clone());
        }
        self.purchases.put(purchase.booking, purchase);
    }

    /// Edits the overtime of a lot's booking.
    pub(super) fn edit(&mut self, lot: BookingId, edit: impl FnOnce(&mut OvertimePurchase)) {
        let (booking, old) = (lot.whole(), self.purchases.get(&lot.whole()).map(|old| &**old));
        let mut purchase =
            old.cloned().unwrap_or(OvertimePurchase { booking, agreed_fen: 0, calls: Vec::new() });
        edit(&mut purchase);
        if old != Some(&purchase) {
            self.put_purchase(Arc::new(purchase));
        }
    }
}
