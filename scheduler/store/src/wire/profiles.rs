//! Supplies, the plant form and unread messages.

use super::Mapped;
use super::convert::{or_default, present};
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::reminders::*;
use millpool_alliance::supplies::*;
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

structs! {
    Supplies => v1::Supplies { material, outside_steps, delivery }
    SupplyRate => v1::SupplyRate { name, id, fen_per_kg, fen_per_piece, minimum_fen, lead_days }
    PriceList => v1::PriceList { materials, outside_steps, delivery, revision }
    PlantPrices => pb::PlantPrices { plant: plant_id, list as or_default }
    PricedSupplies => pb::PricedSupplies { quantity, material_fen, step_before_fen, step_after_fen, delivery_fen }
    AgreedSupplies => pb::AgreedSupplies { plant: plant_id, priced as or_default, rates as or_default }
    LotSupplies => pb::LotSupplies { lot: lot_id, promised as or_default, operations, material_at: material_at_s }
    SupplyImage => pb::SupplyImage { lists, lots }
    SavePlant => pb::SavePlant { plant as present("plant"), site as or_default }
    DraftPlant => pb::DraftPlant { plant: plant_id }
    Unread => pb::Unread { reader, booking: booking_id, job, events }
    MarkRead => pb::MarkRead { booking: booking_id, job, last_event }
    ReminderImage => pb::ReminderImage { drafts, unread }
}
