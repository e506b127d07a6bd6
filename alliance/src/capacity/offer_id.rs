//! Offer ids are unique within a member, not within the alliance: a member cannot see the others' offers.
//!
//! An offer is stored under the id that it was given, or under MACHINE/ID if another member's offer has that id. Callers
//! never see which: they use the plain id, and MACHINE/ID where it would name more than one of the offers that they see.

use crate::base::features::Feature;
use crate::base::id::{MachineId, MemberId, OfferId};
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::offer::Offer;
use crate::command::Caller;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl OfferId {
    /// Reads an id that may be written as MACHINE/ID.
    pub fn parse_qualified(text: &str) -> Result<Self, Refusal> {
        let parts = text.split_once('/').map(|(machine, id)| (MachineId::parse(machine), OfferId::parse(id)));
        match parts {
            Some((Ok(machine), Ok(id))) => Ok(id.qualified(&machine)),
            _ => OfferId::parse(text),
        }
    }

    /// The id without its machine.
    pub fn plain(&self) -> &str {
        self.as_str().split_once('/').map_or(self.as_str(), |(_, id)| id)
    }

    /// The id as MACHINE/ID.
    pub fn qualified(&self, machine: &MachineId) -> OfferId {
        OfferId::trusted(&format!("{machine}/{}", self.plain()))
    }
}

impl State {
    /// The offer that a caller means by `id`, among those that it may change. O(offers).
    pub fn find_offer(&self, caller: &Caller, id: &OfferId) -> Result<&Arc<Offer>, Refusal> {
        if !self.has(Feature::OfferIdsByMember) {
            return self.offers().get(id).ok_or_else(|| Refusal::unknown("offer_id", id));
        }
        let is_plain = id.plain() == id.as_str();
        let is_meant = |o: &&Arc<Offer>| {
            let plant = || self.stations().get(&o.machine).map(|station| &station.machine.plant);
            o.id.plain() == id.plain()
                && (is_plain || o.id.qualified(&o.machine) == *id)
                && plant().is_some_and(|plant| self.owns_plant(caller, plant, "offer_id", id).is_ok())
        };
        match self.offers().values().filter(is_meant).collect::<Vec<_>>()[..] {
            [] => Err(Refusal::unknown("offer_id", id)),
            [offer] => Ok(offer),
            ref several => {
                let ids: Vec<String> =
                    several.iter().take(3).map(|o| o.id.qualified(&o.machine).to_string()).collect();
                let accepted = msg!(
                    "accepted-qualified-offer",
                    "MACHINE/ID, as {count} offers have this id: e.g. {ids}",
                    count = several.len(),
                    ids = ids.join(", ")
                );
                Err(Refusal::of_field(Reason::InvalidField, "offer_id", id, accepted))
            }
        }
    }

    /// The key to store a new offer under. Refuses an id that its member has used.
    pub(crate) fn offer_key(&self, offer: &Offer) -> Result<OfferId, Refusal> {
        let used = |accepted| Err(Refusal::of_field(Reason::AlreadyExists, "offer.id", &offer.id, accepted));
        let is_taken = self.offers().get(&offer.id).is_some();
        if !self.has(Feature::OfferIdsByMember) {
            return self.alliance_wide_offer_key(offer);
        }
        let member = self.member_of(&offer.machine);
        let clashes =
            |o: &Arc<Offer>| o.id.plain() == offer.id.as_str() && self.member_of(&o.machine) == member;
        if self.offers().values().any(clashes) {
            return used(msg!("accepted-new-member-offer-id", "an id that none of this member's offers has"));
        }
        let is_imported = offer.id.as_str() == crate::capacity::import::IMPORTED_OFFER;
        Ok(if is_taken || is_imported { offer.id.qualified(&offer.machine) } else { offer.id.clone() })
    }

    fn member_of(&self, machine: &MachineId) -> Option<&MemberId> {
        Some(&self.plants().get(&self.stations().get(machine)?.machine.plant)?.member)
    }
}
