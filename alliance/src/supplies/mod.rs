//! Material, outside steps and delivery that plants provide. Since format 18.
//!
//! Each supply belongs to one operation and is part of its price: material to the first, an outside step to the one before it,
//! and delivery to the last. The booking's price lines say when each is earned.

mod arrival;
mod choice;
mod deliveries;
mod earlier;
mod joining;
mod lists;
mod pricing;
mod rates;
mod tables;
mod types;

pub use choice::Supplies;
pub(crate) use joining::Placed;
pub use tables::SupplyImage;
pub(crate) use tables::{Stored, Tables};
pub use types::{AgreedSupplies, LotSupplies, PlantPrices, PriceList, PricedSupplies, SupplyRate};
