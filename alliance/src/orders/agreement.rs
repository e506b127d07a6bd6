//! What a buyer and the pool have agreed for a booking.

mod fixed;
mod fixed_rules;
mod lines;
mod rules;

pub use fixed::{FixedPrice, LotPrices, OfferTerms, OfferedPrice, ProposedPrice};
pub(crate) use fixed::{divided, not_fixable};
pub use lines::{Cancelled, Earned, Late, Line, LineKind, LossCredit, Lost, PriceLines, Rule, by_kind};

use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::capacity::registry::Machine;
use crate::orders::order::Objective;
use crate::supplies::Supplies;
use std::sync::Arc;

/// The agreement of one booking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Agreement {
    /// The booking.
    pub booking: BookingId,
    /// What the buyer wants most.
    pub objective: Objective,
    /// The promise for the ordered pieces. A remake has its own.
    pub promised_by: i64,
    /// No promise is later than this.
    pub deadline: Option<i64>,
    /// The accepted rates of its machines.
    pub rates: Vec<AgreedRate>,
    /// What the price includes besides machining.
    pub supplies: Supplies,
    /// Its price. None if its bill was final before format 21, and had no lines.
    pub price_lines: Option<Arc<PriceLines>>,
    /// The shared deliveries whose minimum its price includes.
    pub deliveries: Vec<SharedDelivery>,
    /// The other bookings whose deliveries it has joined.
    pub delivered_with: Vec<BookingId>,
    /// Its promise is for when the parts can leave, although its price includes delivery. Releases before 0.3.0 promised that.
    pub is_ex_works: bool,
    /// Its one-off costs are not part of its maximum price, because it had no lines when one was agreed.
    pub has_one_offs_on_top: bool,
}

/// One trip for several orders of a purchase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedDelivery {
    /// The plant that drives.
    pub plant: PlantId,
    /// The minimum in the payer's price.
    pub minimum_fen: i64,
    /// The earliest of the orders' promises, which are all for one day.
    pub due: i64,
    /// The bookings that have joined, in the order of their ids. It carries their lots that still end at the plant.
    pub orders: Vec<BookingId>,
}

/// A machine's rates as they were accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgreedRate {
    /// The machine.
    pub machine: MachineId,
    /// For setups.
    pub setup_fen_per_hour: i64,
    /// For run time.
    pub run_fen_per_hour: i64,
}

impl Agreement {
    /// An agreement with no terms yet.
    pub fn new(booking: BookingId) -> Agreement {
        Agreement {
            booking,
            objective: Objective::Cheapest,
            promised_by: 0,
            deadline: None,
            rates: Vec::new(),
            supplies: Supplies::default(),
            price_lines: None,
            deliveries: Vec::new(),
            delivered_with: Vec::new(),
            is_ex_works: false,
            has_one_offs_on_top: false,
        }
    }

    /// A machine at its accepted rates, unless it has none or has lowered them.
    pub(crate) fn rated(&self, machine: &Arc<Machine>) -> Arc<Machine> {
        let Some(rate) = self.rates.iter().find(|rate| rate.machine == machine.id) else {
            return machine.clone();
        };

        Arc::new(Machine {
            setup_rate_fen_per_hour: rate.setup_fen_per_hour.min(machine.setup_rate_fen_per_hour),
            rate_fen_per_hour: rate.run_fen_per_hour.min(machine.rate_fen_per_hour),
            ..Machine::clone(machine)
        })
    }

    /// The nearest promise to `by` that does not pass the deadline.
    pub(crate) fn within_deadline(&self, by: i64) -> i64 {
        self.deadline.map_or(by, |deadline| by.min(deadline))
    }
}

tables! {
    /// The table as a plain list, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct AgreementImage;
    pub(crate) struct Tables {
        /// One for each booking.
        agreements: Table<BookingId, Arc<Agreement>> = key(|row| row.booking),
        /// The lots that have fixed prices.
        fixed: Table<BookingId, Arc<LotPrices>> = key(|row| row.lot),
        /// The enquiries whose answers have some.
        offered: Table<String, Arc<OfferedPrice>> = key(|row| row.enquiry.clone()),
    }
}

impl Tables {
    /// Drops the agreement of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        self.agreements.take(id);
        self.fixed.take(id);
    }
}
