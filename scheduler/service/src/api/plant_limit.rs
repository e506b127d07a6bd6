//! Keeps a person or token that is limited to one plant from changing the company's others.
//!
//! The state machine knows only the company, so requests are checked here. Reads are limited by `State::seen_with`.

use super::row::Target;
use super::status::refused;
use super::{Core, Operation};
use millpool_alliance::{BookingId, Caller, MachineId, OfferId, PlantId, Reason, Refusal, SessionId, State};
use millpool_messages::msg;
use std::any::Any;
use tonic::Status;

impl Target<'_> {
    /// None if it does not exist.
    fn is_at(&self, state: &State, caller: &Caller, plant: &PlantId) -> Option<bool> {
        let is_own =
            |id: &str| Some(state.stations().get(&MachineId::parse(id).ok()?)?.machine.plant == *plant);
        Some(match *self {
            Target::Seen => true,
            Target::Plant(id) => id == plant.as_str(),
            Target::Machine(id) => is_own(id)?,
            Target::Machines(ids) => ids.iter().all(|id| is_own(id) == Some(true)),
            Target::Placed(machine) => {
                machine?.plant_id == plant.as_str() && is_own(&machine?.id) != Some(false)
            }
            Target::Offer(id) => {
                is_own(state.find_offer(caller, &OfferId::parse_qualified(id).ok()?).ok()?.machine.as_str())?
            }
            Target::Session(id) => state.visible_session(caller, &SessionId::parse(id).ok()?).is_ok(),
            Target::Subject(booking, subject) => {
                let traveller = state.traveller(BookingId::parse(booking).ok()?)?;
                state.party(caller, traveller)?.covers(traveller, subject)
            }
            Target::Usage(usage) => {
                let id = BookingId::parse(&usage.booking_id).ok()?;
                let lot = if id.lot() == 0 { id.with_lot(usage.lot.try_into().ok()?) } else { id };
                is_own(state.work(lot, usage.operation)?.rates.as_ref()?.owner.machine.as_str())?
            }
        })
    }
}

/// The refusal of something outside the caller's plant.
pub(super) fn outside(plant: &PlantId) -> Refusal {
    Refusal::new(
        Reason::NotAllowed,
        msg!(
            "access-other-plant",
            "your access is limited to {plant}, and this is not that plant's; ask your company's administrator",
            plant
        ),
    )
}

impl Core {
    /// Refuses a request about anything outside the plant that its caller is limited to.
    pub(super) async fn check_plant(
        &self,
        path: &str,
        caller: &Caller,
        request: &(dyn Any + Sync + 'static),
    ) -> Result<(), Status> {
        let Some(plant) = self.rights().plant else { return Ok(()) };
        let target =
            Operation::of(path).and_then(|operation| operation.target).and_then(|find| find(request));
        let is_inside = match target {
            None => false,
            Some(Target::Seen) => true,
            Some(target) => {
                target.is_at(&Box::pin(self.read(None)).await?.state.0, caller, &plant) == Some(true)
            }
        };
        if is_inside { Ok(()) } else { Err(refused(&outside(&plant))) }
    }
}
