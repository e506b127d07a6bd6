//! Orders, routes and booking terms.

use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::id::PlantId;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::rounding::div_up;
use crate::base::window::ceil_tick;
use crate::capacity::registry::{MachineClass, Size};
use crate::orders::details::{Details, file_of_format_18};
use crate::orders::nc_program::{self, NcProgram};
use crate::orders::options::{HourlySlot, OrderOptions};
use crate::supplies::Supplies;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

/// Most operations of a route.
pub const ROUTE_MAX: usize = 16;
/// Most pieces of an order.
pub const QUANTITY_MAX: i64 = 1_000_000;
/// Longest that one operation may take at speed 1000, seconds.
pub const OPERATION_MAX_S: i64 = 30 * 86_400;
/// How far ahead anything may lie, seconds.
pub const AHEAD_MAX_S: i64 = 366 * 86_400;
/// Most sub-lots that an order is split into.
pub const LOTS_MAX: u32 = 32;
/// Longest wait before or after an operation, seconds.
pub const WAIT_MAX_S: i64 = 90 * 86_400;

/// One step of a route, and what it requires of a machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    /// Class of machine.
    pub class: MachineClass,
    /// Fewest axes; 0 is any.
    pub axes_min: u32,
    /// The machine's tolerance must be at most this, µm; 0 is any.
    pub tolerance_um: u32,
    /// Certificates that the machine must hold.
    pub certificates: BTreeSet<String>,
    /// Setup family; empty for none.
    pub setup_family: String,
    /// Own setup besides the changeover, seconds.
    pub setup_s: i64,
    /// Run time of one piece at speed 1000, seconds.
    pub run_s_per_piece: i64,
    /// May pause, while the machine is closed or for other work.
    pub splittable: bool,
    /// With `splittable`: it pauses only during setup and between pieces.
    pub between_pieces: bool,
    /// Without `splittable`: its order says so explicitly. Until format 21, it also followed from saying nothing.
    pub forbids_pauses: bool,
    /// Run time of one piece where that is not whole seconds, ms; else 0. `run_s_per_piece` is this, rounded up.
    pub run_ms_per_piece: i64,
    /// Run time of a lot, whatever its quantity and the machine's speed, seconds.
    pub run_s_per_lot: i64,
    /// Minimum time after it before the next operation starts or the order is complete, seconds.
    pub wait_s: i64,
    /// The outside step done in that time; empty for none.
    pub outside_step: String,
}

/// What a buyer wants made. The default is empty, and serves only to fill in the optional fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Order {
    /// The buyer's own reference.
    pub reference: String,
    /// Pieces.
    pub quantity: i64,
    /// Material.
    pub material: String,
    /// The catalogue ids of `material` when the order arrived, most specific first; none before format 16.
    /// Entries that start with a control character say what the plants supply; keep them as they are.
    pub material_ids: Vec<String>,
    /// What its price includes besides machining.
    pub supplies: Supplies,
    /// Outer size of the raw workpiece.
    pub size: Size,
    /// Mass of the raw workpiece, g.
    pub mass_g: u64,
    /// Operations in sequence.
    pub route: Vec<Operation>,
    /// Earliest start, seconds since the Unix epoch; 0 is now.
    pub release: i64,
    /// Wanted by, seconds since the Unix epoch.
    pub due: i64,
    /// No use later than this.
    pub deadline: Option<i64>,
    /// Most that it may cost, fen.
    pub budget_fen: Option<i64>,
    /// Plants that shall not make it.
    pub excluded_plants: BTreeSet<PlantId>,
    /// Most sub-lots; 0 is 1.
    pub machines_max: u32,
    /// Minimum time between the release and the first operation, seconds.
    pub wait_before_s: i64,
    /// The outside step done in that time; empty for none.
    pub outside_step_before: String,
    /// Drawings, contact and delivery address, if there are any.
    pub details: Option<Arc<Details>>,
    /// Material, delivery, first article and choice of companies, if any is given.
    pub options: Option<Arc<OrderOptions>>,
}

impl Order {
    /// Most sub-lots that it may be split into, at least 1.
    pub fn lots_max(&self) -> i64 {
        i64::from(self.machines_max).min(self.quantity).max(1)
    }

    /// Its machine and time, if it is booked by the hour.
    pub fn slot(&self) -> Option<&HourlySlot> {
        self.options.as_ref()?.slot.as_ref()
    }

    /// Whether it is booked by the hour. Its quantity, size and mass are then placeholders.
    pub fn is_slot(&self) -> bool {
        self.slot().is_some()
    }

    /// The order for one of its sub-lots.
    pub fn lot_of(&self, quantity: i64) -> Order {
        Order { quantity, ..self.clone() }
    }

    /// Most pieces that one lot can have, given [`OPERATION_MAX_S`].
    pub fn lot_size_max(&self) -> i64 {
        let most = |op: &Operation| {
            let left_ms = (OPERATION_MAX_S - op.setup_s - op.run_s_per_lot) * 1000;
            left_ms.checked_div(op.piece_ms()).unwrap_or(QUANTITY_MAX)
        };
        self.route.iter().map(most).fold(QUANTITY_MAX, i64::min)
    }

    /// The wait after the last operation, seconds, whole ticks.
    pub fn final_wait_s(&self) -> i64 {
        self.route.last().map_or(0, Operation::wait_after_s)
    }

    /// The earliest start of its first operation if it is booked at `booked_at`, seconds since the Unix epoch.
    pub fn ready_at(&self, booked_at: i64) -> i64 {
        match self.wait_before_s {
            0 => self.release,
            wait_s => self.release.max(booked_at) + wait_s,
        }
    }

    /// Whether `other` asks for the same work on each piece, so that lots planned for one serve the other.
    pub fn is_same_work(&self, other: &Order) -> bool {
        let commercial = Order {
            reference: self.reference.clone(),
            quantity: self.quantity,
            due: self.due,
            deadline: self.deadline,
            budget_fen: self.budget_fen,
            machines_max: self.machines_max,
            details: self.details.clone(),
            options: self.options.clone(),
            ..other.clone()
        };
        let planned = |order: &Order| OrderOptions {
            handover: None,
            fix_plants: false,
            preferred_plants: Vec::new(),
            answer: None,
            planned_permille: Vec::new(),
            ..order.options.as_deref().cloned().unwrap_or_default()
        };
        commercial == *self && planned(self) == planned(other)
    }

    /// Something in it that formats before 16 do not have, if there is any.
    pub fn feature_of_format_16(&self, now: i64) -> Option<&'static str> {
        let any = |has: fn(&Operation) -> bool| self.route.iter().any(has);
        let features = [
            (self.due <= now, "an overdue order"),
            (self.details.is_some(), "order.details"),
            (self.machines_max != 0, "order.machines_max"),
            (self.wait_before_s != 0 || !self.outside_step_before.is_empty(), "an outside step"),
            (any(|op| op.wait_s != 0 || !op.outside_step.is_empty()), "a wait or an outside step"),
            (any(|op| op.between_pieces), "pausing between pieces"),
            (any(|op| op.run_ms_per_piece != 0), "a cycle time that is not whole seconds"),
            (any(|op| op.run_s_per_lot != 0), "a fixed time per lot"),
            (any(|op| op.setup_family.is_empty()), "an operation without a setup family"),
        ];
        features.into_iter().find(|(is_used, _)| *is_used).map(|(_, name)| name)
    }

    /// The newest feature that it needs, and the part of it that does.
    pub(crate) fn required_feature(&self, now: i64) -> Option<(Feature, &'static str)> {
        if self.supplies.any() {
            return Some((Feature::Supplies, "order.supplies"));
        }
        let files = || self.details.iter().flat_map(|details| &details.drawings);
        if let Some(feature) = files().find_map(|file| file_of_format_18(&file.name)) {
            return Some((Feature::CadFiles, feature));
        }
        if self.details.as_ref().is_some_and(|details| {
            !details.part.is_empty() || !details.line.is_empty() || !details.part_revision.is_empty()
        }) {
            return Some((Feature::OrderOptions, "a part number or an order line"));
        }
        if self.options.is_some() || self.diameter_mm() != 0 {
            return Some((Feature::OrderOptions, "order.options or round stock"));
        }
        if files().any(|file| nc_program::is_program_name(&file.name)) {
            return Some((Feature::OrderOptions, "an NC program"));
        }
        self.feature_of_format_16(now).map(|feature| (Feature::OrderDetails, feature))
    }

    /// Refuses an order that nobody could make at `now`, naming field, value and what is accepted.
    pub fn check(&self, now: i64) -> Result<(), Refusal> {
        self.check_in(Format::NEWEST, now)
    }

    /// The same with the file types of `format`.
    pub(crate) fn check_in(&self, format: Format, now: i64) -> Result<(), Refusal> {
        text("order.reference", &self.reference, 0, 100)?;
        text("order.material", &self.material, 1, 40)?;
        within("order.quantity", self.quantity, 1, QUANTITY_MAX)?;
        within("order.mass_g", i64::try_from(self.mass_g).unwrap_or(i64::MAX), 1, 1_000_000_000)?;
        for (field, edge) in [
            ("order.size.x_mm", self.size.x_mm),
            ("order.size.y_mm", self.size.y_mm),
            ("order.size.z_mm", self.size.z_mm),
        ] {
            within(field, edge.into(), 1, 100_000)?;
        }
        within("order.route (count)", self.route.len() as i64, 1, ROUTE_MAX as i64)?;
        within("order.excluded_plants (count)", self.excluded_plants.len() as i64, 0, 1000)?;
        within("order.machines_max", self.machines_max.into(), 0, LOTS_MAX.into())?;
        within("order.wait_before_s", self.wait_before_s, 0, WAIT_MAX_S)?;
        text("order.outside_step_before", &self.outside_step_before, 0, 100)?;
        for (k, operation) in self.route.iter().enumerate() {
            operation.check(k, div_up(self.quantity, self.lots_max()))?;
        }
        self.details.as_deref().map_or(Ok(()), |details| details.check_in(format))?;
        self.options.as_deref().map_or(Ok(()), OrderOptions::check)?;
        self.check_diameter()?;
        nc_program::check(self.programs())?;
        self.check_times(now)?;
        self.budget_fen.map_or(Ok(()), |fen| within("order.budget_fen", fen, 1, i64::MAX / 4))
    }

    /// What was read from its operations' NC programs.
    pub fn programs(&self) -> &[NcProgram] {
        self.options.as_ref().map_or(&[], |options| &options.programs)
    }

    /// The NC program of operation `k`.
    pub fn program(&self, k: usize) -> Option<&NcProgram> {
        self.programs().iter().find(|program| program.operation as usize == k)
    }

    fn diameter_mm(&self) -> u32 {
        self.details.as_ref().map_or(0, |details| details.diameter_mm)
    }

    fn check_diameter(&self) -> Result<(), Refusal> {
        let (diameter, Size { x_mm, y_mm, z_mm }) = (self.diameter_mm(), self.size);
        if diameter == 0 || [x_mm, y_mm, z_mm].iter().filter(|edge| **edge == diameter).count() >= 2 {
            return Ok(());
        }
        let accepted = msg!("accepted-diameter", "the length of two edges of order.size, or 0 for a block");
        Err(Refusal::of_field(Reason::InvalidField, "order.details.diameter_mm", diameter, accepted))
    }

    fn check_times(&self, now: i64) -> Result<(), Refusal> {
        let ahead = now.saturating_add(AHEAD_MAX_S);
        if self.release != 0 {
            within("order.release_s", self.release, 0, ahead)?;
        }
        // An order may be overdue already, but not due before material that is still to come.
        let (begin, why) = match self.release > now {
            true => (self.release, msg!("due-after-release", "the release")),
            false => (now.saturating_sub(AHEAD_MAX_S).max(0), msg!("due-after-last-year", "a year ago")),
        };
        if self.due <= begin || self.due > ahead {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "order.due_s",
                self.due,
                msg!("accepted-due-time", "after {begin} ({why}) and at most {ahead}", begin, why, ahead),
            ));
        }
        match self.deadline {
            Some(deadline) if deadline < self.due || deadline > ahead => Err(Refusal::of_field(
                Reason::InvalidField,
                "order.deadline_s",
                deadline,
                msg!(
                    "accepted-deadline",
                    "from {due} (due_s) to {ahead}, or 0 for none",
                    due = self.due,
                    ahead
                ),
            )),
            _ => Ok(()),
        }
    }
}

/// A field of an operation by its index in the route. It is put into words only where it is wrong.
struct Field(usize, &'static str);

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "order.route[{}].{}", self.0, self.1)
    }
}

impl Operation {
    /// Run time of one piece at speed 1000, ms.
    pub fn piece_ms(&self) -> i64 {
        match self.run_ms_per_piece {
            0 => self.run_s_per_piece.saturating_mul(1000),
            ms => ms,
        }
    }

    /// The wait after it as it is planned, seconds, whole ticks.
    pub fn wait_after_s(&self) -> i64 {
        ceil_tick(self.wait_s)
    }

    fn check(&self, index: usize, quantity: i64) -> Result<(), Refusal> {
        let field = |name| Field(index, name);
        text(field("setup_family"), &self.setup_family, 0, 40)?;
        within(field("axes_min"), self.axes_min.into(), 0, 9)?;
        within(field("tolerance_um"), self.tolerance_um.into(), 0, 100_000)?;
        within(field("certificates (count)"), self.certificates.len() as i64, 0, 32)?;
        self.certificates.iter().try_for_each(|name| text(field("certificates"), name, 1, 40))?;
        within(field("setup_s"), self.setup_s, 0, OPERATION_MAX_S)?;
        within(field("run_s_per_lot"), self.run_s_per_lot, 0, OPERATION_MAX_S)?;
        within(field("run_ms_per_piece"), self.run_ms_per_piece, 0, OPERATION_MAX_S * 1000)?;
        let least_s = i64::from(self.run_s_per_lot == 0);
        within(field("run_s_per_piece"), self.run_s_per_piece, least_s, OPERATION_MAX_S)?;
        within(field("wait_s"), self.wait_s, 0, WAIT_MAX_S)?;
        text(field("outside_step"), &self.outside_step, 0, 100)?;
        let total = div_up(self.piece_ms() * quantity, 1000) + self.run_s_per_lot + self.setup_s;
        within(field("run_s_per_piece times quantity plus setup_s"), total, 1, OPERATION_MAX_S)
    }
}

/// By which measure an option is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Objective {
    /// Lowest price.
    Cheapest,
    /// Earliest completion.
    Fastest,
    /// Least carbon.
    Greenest,
}

/// The terms of a booking.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Terms {
    /// Which option is wanted.
    pub objective: Objective,
    /// Promise it by this, seconds since the Unix epoch.
    pub promised_by: Option<i64>,
    /// At no more than this, fen.
    pub price_max_fen: Option<i64>,
}

/// The cheapest option, with no limits.
impl Default for Terms {
    fn default() -> Self {
        Terms { objective: Objective::Cheapest, promised_by: None, price_max_fen: None }
    }
}
