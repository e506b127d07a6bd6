//! The tables of members, plants and lent time.

use crate::base::declare::tables;
use crate::base::id::{MemberId, OfferId, PlantId};
use crate::base::refusal::Refusal;
use crate::base::table::Table;
use crate::capacity::calendar::Calendar;
use crate::capacity::offer::Offer;
use crate::capacity::registry::{Member, Plant};
use crate::state::{Image, State};
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        members: Table<MemberId, Arc<Member>> = key(|row| row.id.clone()),
        plants: Table<PlantId, Arc<Plant>> = key(|row| row.id.clone()),
        offers: Table<OfferId, Arc<Offer>> = key(|row| row.id.clone()),
        calendars: Table<PlantId, Arc<Calendar>> = key(|row| row.plant.clone()),
    }
}

impl State {
    /// Members by id.
    pub fn members(&self) -> &Table<MemberId, Arc<Member>> {
        &self.capacity.members
    }

    /// Refuses a list with an unknown member, which would exclude nobody.
    pub(crate) fn check_members(&self, field: &str, members: &[MemberId]) -> Result<(), Refusal> {
        members
            .iter()
            .find(|id| self.members().get(*id).is_none())
            .map_or(Ok(()), |id| Err(Refusal::unknown(field, id)))
    }

    /// Plants by id.
    pub fn plants(&self) -> &Table<PlantId, Arc<Plant>> {
        &self.capacity.plants
    }

    pub(crate) fn plant(&self, id: &PlantId) -> Result<&Arc<Plant>, Refusal> {
        self.plants().get(id).ok_or_else(|| Refusal::unknown("plant_id", id))
    }

    /// Offers by id.
    pub fn offers(&self) -> &Table<OfferId, Arc<Offer>> {
        &self.capacity.offers
    }
}
