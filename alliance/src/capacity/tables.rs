//! The tables of members, plants and lent time.

use crate::base::declare::tables;
use crate::base::id::{MemberId, OfferId, PlantId};
use crate::capacity::calendar::Calendar;
use crate::capacity::offer::Offer;
use crate::capacity::registry::{Member, Plant};
use crate::capacity::zone::ZoneOffsets;
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        members: Table<MemberId, Arc<Member>> = key(|row| row.id.clone()),
        plants: Table<PlantId, Arc<Plant>> = key(|row| row.id.clone()),
        offers: Table<OfferId, Arc<Offer>> = key(|row| row.id.clone()),
        calendars: Table<PlantId, Arc<Calendar>> = key(|row| row.plant.clone()),
        plant_zones: Table<PlantId, ZoneOffsets> = pairs(),
    }
}
