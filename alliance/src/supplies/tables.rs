//! The tables of supplies.

use super::types::{Earlier, LotSupplies, PlantPrices};
use crate::base::declare::tables;
use crate::base::id::{BookingId, PlantId};
use std::sync::Arc;

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct SupplyImage;
    pub(crate) struct Tables {
        /// Plants' price lists.
        lists: Table<PlantId, Arc<PlantPrices>> = key(|row| row.plant.clone()),
        /// The lots whose order has supplies.
        lots: Table<BookingId, Arc<LotSupplies>> = key(|row| row.lot),
    }
    fields {
        /// Set only while an amendment or a remake is being placed.
        earlier: Option<Arc<Earlier>>,
    }
}

impl Tables {
    /// Drops a purged lot.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        self.lots.take(id);
    }
}
