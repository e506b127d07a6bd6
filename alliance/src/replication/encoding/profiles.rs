//! The encoding of supplies, draft plants and unread messages. The order of fields is part of the storage formats.

use crate::base::encoding::encode;
use crate::fulfilment::reminders::{DraftPlant, Unread};
use crate::supplies::{AgreedSupplies, LotSupplies, PlantPrices, PriceList, PricedSupplies, SupplyRate};

encode! { struct SupplyRate { name, id, fen_per_kg, fen_per_piece, minimum_fen, lead_days } }
encode! { struct PriceList { materials, outside_steps, delivery, revision } }
encode! { struct PlantPrices { plant, list } }
encode! { struct PricedSupplies { quantity, material_fen, step_before_fen, step_after_fen, delivery_fen } }
encode! { struct AgreedSupplies { plant, priced, rates } }
encode! { struct LotSupplies { lot, promised, operations, material_at } }
encode! { struct DraftPlant { plant } }
encode! { struct Unread { reader, booking, job, events } }
