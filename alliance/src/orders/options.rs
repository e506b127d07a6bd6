//! An order's options for fulfilment.

use crate::base::id::{MachineId, MemberId, PlantId};
use crate::base::refusal::{Reason, Refusal, within};
use millpool_messages::msg;

/// Most companies in a list of exclusions.
pub(crate) const MEMBERS_MAX: i64 = 200;

/// Who provides the raw material.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MaterialSupply {
    /// The buyer sends it from the release on; the plan adds `material_transit_s`.
    BuyerSends,
    /// It is at `material_plant_id` already, so the first operation is booked there.
    AtPlant,
}

/// How finished parts reach the buyer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Handover {
    /// The same, and booking requires a contact, a phone number and a delivery address.
    Deliver,
    /// The buyer collects them.
    Collect,
}

/// An order's choices about material, plants and quality.
#[derive(Clone, Debug, PartialEq, Eq, Default, Hash)]
pub struct OrderOptions {
    /// Who provides the material.
    pub material_supply: Option<MaterialSupply>,
    /// Where the material is, if it is at a plant.
    pub material_plant: Option<PlantId>,
    /// How the parts reach the buyer.
    pub handover: Option<Handover>,
    /// Offer every job at once, so that optimisation changes no plant.
    pub fix_plants: bool,
    /// The buyer approves the first piece of the last operation.
    pub first_article: bool,
    /// The time for that. The last operation's `setup_s` includes it here, but not on the wire.
    pub first_article_s: u32,
    /// Companies that must not see or make it, at any present or future plant; at most 200.
    pub excluded_members: Vec<MemberId>,
    /// If not empty, only these companies may; at most 200.
    pub allowed_members: Vec<MemberId>,
    /// What was read from the operations' NC programs, in the order of the route.
    pub programs: Vec<crate::orders::nc_program::NcProgram>,
    /// Plants that have made the part; at most 16.
    pub preferred_plants: Vec<PlantId>,
    /// The plant's answer to an enquiry that the order books.
    pub answer: Option<BookedAnswer>,
    /// The machine and time of a booking by the hour.
    pub slot: Option<HourlySlot>,
    /// The planned time of each operation, in thousandths of its stated time; empty if all are as stated.
    pub planned_permille: Vec<u32>,
}

/// A plant's answer to an enquiry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BookedAnswer {
    /// The enquiry.
    pub enquiry: String,
    /// The plant.
    pub plant: PlantId,
    /// A cost on top of the promised price.
    pub one_off_fen: i64,
}

/// The time as it was booked. The machine's changeover precedes it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HourlySlot {
    /// The machine.
    pub machine: MachineId,
    /// When the buyer gets it.
    pub start: i64,
    /// When the buyer gives it back.
    pub end: i64,
    /// The buyer may open a remote session.
    pub allows_remote: bool,
}

/// Whether a pair of lists lets a member have work.
pub(crate) fn admits(excluded: &[MemberId], allowed: &[MemberId], member: &MemberId) -> bool {
    !excluded.contains(member) && (allowed.is_empty() || allowed.contains(member))
}

impl OrderOptions {
    pub(crate) fn check(&self) -> Result<(), Refusal> {
        if let Some(slot) = &self.slot {
            let accepted =
                msg!("accepted-no-slot", "none; book or replace a slot with BookSlot (millpool slots book)");
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "order.options.slot",
                &slot.machine,
                accepted,
            ));
        }
        within("order.options.preferred_plant_ids (count)", self.preferred_plants.len() as i64, 0, 16)?;
        if let Some(answer) = &self.answer {
            crate::base::refusal::text("order.options.answer.enquiry_id", &answer.enquiry, 1, 40)?;
        }
        // The buyer's standing exclusions come on top of the order's own.
        within(
            "order.options.excluded_members (count)",
            self.excluded_members.len() as i64,
            0,
            2 * MEMBERS_MAX,
        )?;
        within("order.options.allowed_members (count)", self.allowed_members.len() as i64, 0, MEMBERS_MAX)?;
        if self.material_plant.is_some() == (self.material_supply == Some(MaterialSupply::AtPlant)) {
            return Ok(());
        }
        let accepted =
            msg!("accepted-material-plant", "a plant if the material is at a plant, and otherwise none");
        let given = self.material_plant.as_ref().map_or("", PlantId::as_str);
        Err(Refusal::of_field(Reason::InvalidField, "order.options.material_plant_id", given, accepted))
    }
}
