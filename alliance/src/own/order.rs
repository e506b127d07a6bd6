//! An own order as its member states it.

use super::outside::StatedOutside;
use super::tools::ToolRequirement;
use crate::base::id::{BookingId, PlantId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::rounding::div_up;
use crate::base::window::{TICK_S, ceil_tick, floor_tick};
use crate::orders::order::{OPERATION_MAX_S, WAIT_MAX_S};
use millpool_messages::msg;

/// Most open orders of a member.
pub const OPEN_ORDERS_MAX: usize = 10_000;
/// Most steps of those orders.
pub const OPEN_STEPS_MAX: usize = 60_000;
/// Most steps of an order.
pub const STEPS_MAX: usize = 64;
/// Most machines, groups and classes that a step names.
pub const CHOICES_MAX: usize = 100;
/// Most orders that one order waits for.
pub const LINKS_MAX: usize = 256;
/// Most orders in a chain of links.
pub const LEVELS_MAX: usize = 64;
/// Most transfer batches that are planned for a step. Smaller batches are combined.
pub const BATCHES_MAX: u32 = 64;
/// Most machines that make one step at once.
const RUNS_MAX: i64 = 16;
/// Most tools of a step.
const NEEDS_MAX: i64 = 8;
const QUANTITY_MAX: i64 = 10_000_000;
/// How far a date may be from today, and the longest run of a step.
const SPAN_MAX_S: i64 = 20 * 366 * 86_400;

/// An order that a member makes on its own machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnOrder {
    /// Identifies it within the company.
    pub reference: String,
    /// The plant that makes it.
    pub plant: PlantId,
    /// Pieces.
    pub quantity: u32,
    /// The due date, which may have passed.
    pub due: i64,
    /// Its route.
    pub steps: Vec<OwnStep>,
    /// When its material is there; 0 for now.
    pub release: i64,
    /// The weight of its lateness.
    pub priority: Priority,
    /// The orders that it waits for.
    pub links: Vec<Link>,
    /// A part number or name.
    pub part: String,
    /// The customer.
    pub customer: String,
    /// The material.
    pub material: String,
    /// A note for the machinist.
    pub note: String,
    /// Whether it is on hold. In a change, None keeps that. Since format 19.
    pub hold: Option<bool>,
}

/// The weight of an order's lateness.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    /// In a change: as before, or normal for a new order.
    Unspecified,
    /// Weight 1.
    Low,
    /// Weight 4.
    Normal,
    /// Weight 16.
    High,
}

/// One step of a route.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnStep {
    /// Its name.
    pub name: String,
    /// Its eligible machines.
    pub choices: Vec<Choice>,
    /// Setup time.
    pub setup_s: u32,
    /// Time of one cycle.
    pub cycle_ms: u32,
    /// Pieces that a cycle makes; 0 is 1.
    pub pieces_per_cycle: u32,
    /// Run time of the whole quantity, besides the cycles.
    pub lot_s: u32,
    /// Pieces that are handed on at a time; 0 for all.
    pub transfer_batch: u32,
    /// Time before the next step, or before completion.
    pub wait_s: u32,
    /// What happens in that time.
    pub outside_step: String,
    /// In a change, its progress if that is given. In a stored order, what the last import gave.
    pub progress: Option<Stated>,
    /// It shares its setup with the same step of other orders for its part. This and the rest are from format 19.
    pub shares_setup: bool,
    /// It shares its setup with all steps of this family instead.
    pub setup_family: String,
    /// The most machines that may make it at once; 0 is 1.
    pub machines_max: u32,
    /// The tools that it holds.
    pub needs: Vec<ToolRequirement>,
    /// Its cycles do not pause.
    pub whole_cycles: bool,
    /// The shop's own number for it.
    pub number: String,
    /// It has no work, and only holds the outside step with which a route begins.
    pub is_carrier: bool,
    /// Its wait passes only on the plant's working days. Since format 20.
    pub waits_working_days: bool,
}

/// Machines that can do a step, with their times if those differ from the step's.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// A machine, a group or a class. A stored order has the id of a machine or a class.
    pub name: String,
    /// Which of these it is.
    pub kind: ChoiceKind,
    /// Setup time.
    pub setup_s: Option<u32>,
    /// Time of one cycle.
    pub cycle_ms: Option<u32>,
    /// Pieces that a cycle makes.
    pub pieces_per_cycle: Option<u32>,
}

/// What a choice names, most specific first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChoiceKind {
    /// In a change: the first of the others that has this name.
    #[default]
    Unspecified,
    /// One machine.
    Machine,
    /// A group of the plant's machines.
    Group,
    /// The plant's machines of a class.
    Class,
}

/// Work in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stated {
    /// Pieces that have passed the step.
    pub pieces_done: u32,
    /// It is set up and running.
    pub is_running: bool,
    /// The id or name of its machine; empty for an eligible one.
    pub machine: String,
    /// Pieces that the step has scrapped. This and the rest are from format 19.
    pub pieces_scrapped: u32,
    /// The step is closed, whatever the counts say.
    pub is_done: bool,
    /// `pieces_done` is current, and not only a minimum. None means that any count above 0 is.
    pub is_counted: Option<bool>,
    /// The export cannot say whether it has started.
    pub may_be_running: bool,
    /// The outside step after it.
    pub outside: Option<StatedOutside>,
    /// The run time that it has left, if the export says so. This and the rest are from format 20.
    pub run_left_s: Option<u32>,
    /// Of several vendors in a row, those that are still ahead.
    pub outside_step_left: String,
}

impl Stated {
    /// The current count, if it has one.
    pub(super) fn count(&self) -> Option<u32> {
        self.is_counted.unwrap_or(self.pieces_done > 0).then_some(self.pieces_done)
    }

    /// The good pieces of a closed step. A count of 0 only says that nobody has entered one.
    pub(super) fn final_count(&self) -> Option<u32> {
        self.count().filter(|count| self.is_done && *count > 0)
    }

    /// Whether nothing is left to do of the pieces that reach the step.
    pub(super) fn closes(&self, arriving: u32) -> bool {
        self.is_done || self.pieces_done + self.pieces_scrapped >= arriving
    }

    fn needs_format_19(&self) -> bool {
        self.pieces_scrapped > 0
            || self.is_done
            || self.is_counted.is_some()
            || self.may_be_running
            || self.outside.is_some()
    }

    /// The same without what format 20 has added.
    pub(super) fn in_format_19(&self) -> Stated {
        Stated {
            outside: self.outside.map(StatedOutside::in_format_19),
            run_left_s: None,
            outside_step_left: String::new(),
            ..self.clone()
        }
    }
}

/// An order that must be complete first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// Another own order; empty with a booking.
    pub reference: String,
    /// A booking of the company's buyer account.
    pub booking: Option<BookingId>,
    /// Time after its completion.
    pub lag_s: u32,
}

impl Priority {
    /// The weight of a minute of lateness.
    pub fn weight(self) -> i64 {
        match self {
            Priority::Low => 1,
            Priority::Unspecified | Priority::Normal => 4,
            Priority::High => 16,
        }
    }
}

impl OwnOrder {
    /// An order with only the required fields.
    pub fn new(reference: &str, plant: PlantId, quantity: u32, due: i64, steps: Vec<OwnStep>) -> OwnOrder {
        let (part, customer, material, note, links) = Default::default();
        let (reference, priority) = (reference.to_owned(), Priority::Unspecified);
        OwnOrder {
            reference,
            plant,
            quantity,
            due,
            steps,
            release: 0,
            priority,
            links,
            part,
            customer,
            material,
            note,
            hold: None,
        }
    }

    /// Whether it takes no machine time.
    pub fn is_held(&self) -> bool {
        self.hold == Some(true)
    }

    /// The shop's number of step `k`, or else its position from 1.
    pub fn step_number(&self, k: usize) -> String {
        match self.steps[k].number.as_str() {
            "" => (k + 1).to_string(),
            number => number.to_owned(),
        }
    }

    /// That number with the step's name, which an import begins with the number already.
    pub fn step_label(&self, k: usize) -> String {
        let number = self.step_number(k);
        let name = &self.steps[k].name;

        if name.split(' ').next() == Some(&number) {
            name.clone()
        } else {
            format!("{number} {name}").trim_end().to_owned()
        }
    }

    /// The wait after its last step, in whole minutes.
    pub fn final_wait_s(&self) -> i64 {
        self.steps.last().map_or(0, OwnStep::wait_after_s)
    }

    /// Refuses a field that is out of range.
    pub(super) fn check(&self, now: i64) -> Result<(), Refusal> {
        text("reference", &self.reference, 1, 100)?;
        text("part", &self.part, 0, 200)?;
        text("customer", &self.customer, 0, 200)?;
        text("material", &self.material, 0, 200)?;
        text("note", &self.note.replace(['\r', '\n', '\t'], " "), 0, 1000)?;
        within("quantity", self.quantity.into(), 1, QUANTITY_MAX)?;
        within("due_s", self.due, (now - SPAN_MAX_S).max(1), now + SPAN_MAX_S)?;
        within("release_s", self.release, 0, now + SPAN_MAX_S)?;
        within("steps (count)", self.steps.len() as i64, 1, STEPS_MAX as i64)?;
        within("links (count)", self.links.len() as i64, 0, LINKS_MAX as i64)?;
        for (k, link) in self.links.iter().enumerate() {
            let (least, most) = if link.booking.is_some() { (0, 0) } else { (1, 100) };
            text(format_args!("links[{k}].reference"), &link.reference, least, most)?;
            within(format_args!("links[{k}].lag_s"), link.lag_s.into(), 0, WAIT_MAX_S)?;
        }
        self.steps.iter().enumerate().try_for_each(|(k, step)| step.check(k, self.quantity, now))
    }
}

/// [`OwnStep::batch_of`] for a step with this transfer batch.
pub(super) fn batch_size(transfer_batch: u32, pieces: u32) -> Option<u32> {
    let batch = Some(transfer_batch).filter(|batch| (1..pieces).contains(batch))?;
    Some(batch * pieces.div_ceil(batch).div_ceil(BATCHES_MAX))
}

impl OwnStep {
    /// A step on any of these machines, groups or classes.
    pub fn on(names: &[&str], setup_s: u32, cycle_ms: u32) -> OwnStep {
        let choices =
            names.iter().map(|name| Choice { name: (*name).to_owned(), ..Choice::default() }).collect();
        OwnStep { choices, setup_s, cycle_ms, ..OwnStep::default() }
    }

    /// The wait after it, in whole minutes.
    pub fn wait_after_s(&self) -> i64 {
        ceil_tick(self.wait_s.into())
    }

    /// The setup and run time of `pieces` out of `quantity`, in whole minutes.
    pub fn times_s(&self, choice: &Choice, pieces: u32, quantity: u32) -> (i64, i64) {
        let setup_s = choice.setup_s.unwrap_or(self.setup_s);
        (ceil_tick(setup_s.into()), ceil_tick(self.run_s(choice, pieces, quantity)).clamp(TICK_S, SPAN_MAX_S))
    }

    /// The part of a run that cannot pause, in whole minutes; 0 if it pauses anywhere.
    pub(super) fn whole_cycle_s(&self, choice: &Choice, run_s: i64) -> i64 {
        match choice.cycle_ms.unwrap_or(self.cycle_ms) {
            _ if !self.whole_cycles => 0,
            0 => run_s,
            cycle_ms => floor_tick((cycle_ms / 1000).into()).min(run_s),
        }
    }

    pub(super) fn needs_format_19(&self) -> bool {
        self.shares_setup
            || !self.setup_family.is_empty()
            || self.machines_max > 0
            || !self.needs.is_empty()
            || self.whole_cycles
            || self.is_carrier
            || !self.number.is_empty()
            || self.progress.as_ref().is_some_and(Stated::needs_format_19)
    }

    pub(super) fn needs_format_20(&self) -> bool {
        self.waits_working_days || self.progress.as_ref().is_some_and(|it| *it != it.in_format_19())
    }

    /// The outside step after it, without the vendors that the last export shows as over.
    pub fn outside_step_left(&self) -> &str {
        let left = self.progress.as_ref().map(|it| it.outside_step_left.as_str());
        left.filter(|name| !name.is_empty()).unwrap_or(&self.outside_step)
    }

    fn check_constraints(&self, k: usize) -> Result<(), Refusal> {
        text(format_args!("steps[{k}].setup_family"), &self.setup_family, 0, 200)?;
        within(format_args!("steps[{k}].machines_max"), self.machines_max.into(), 0, RUNS_MAX)?;
        within(format_args!("steps[{k}].needs (count)"), self.needs.len() as i64, 0, NEEDS_MAX)?;

        for (i, need) in self.needs.iter().enumerate() {
            let field = format!("steps[{k}].needs[{i}].resource");
            text(&field, &need.resource, 1, 100)?;
            if self.needs[..i].iter().any(|earlier| earlier.resource == need.resource) {
                let accepted = msg!("accepted-own-need-once", "each resource once in a step");
                return Err(Refusal::of_field(Reason::InvalidField, &field, &need.resource, accepted));
            }
        }
        Ok(())
    }

    fn run_s(&self, choice: &Choice, pieces: u32, quantity: u32) -> i64 {
        let cycles = pieces.div_ceil(choice.pieces_per_cycle.unwrap_or(self.pieces_per_cycle).max(1));
        let cycles_ms = i64::from(cycles) * i64::from(choice.cycle_ms.unwrap_or(self.cycle_ms));
        div_up(cycles_ms, 1000) + div_up(i64::from(self.lot_s) * i64::from(pieces), quantity.max(1).into())
    }

    /// The size of the batches in which `pieces` are planned to be handed on; None if they move together.
    pub(crate) fn batch_of(&self, pieces: u32) -> Option<u32> {
        batch_size(self.transfer_batch, pieces)
    }

    fn check(&self, k: usize, quantity: u32, now: i64) -> Result<(), Refusal> {
        text(format_args!("steps[{k}].name"), &self.name, 0, 100)?;
        text(format_args!("steps[{k}].outside_step"), &self.outside_step, 0, 100)?;
        within(format_args!("steps[{k}].wait_s"), self.wait_s.into(), 0, WAIT_MAX_S)?;
        within(format_args!("steps[{k}].choices (count)"), self.choices.len() as i64, 1, CHOICES_MAX as i64)?;
        let done = self.progress.as_ref().map_or(0, |progress| progress.pieces_done);
        within(format_args!("steps[{k}].progress.pieces_done"), done.into(), 0, quantity.into())?;
        text(format_args!("steps[{k}].number"), &self.number, 0, 20)?;
        if let Some(progress) = &self.progress {
            within(
                format_args!("steps[{k}].progress.pieces_scrapped"),
                progress.pieces_scrapped.into(),
                0,
                quantity.into(),
            )?;
            text(format_args!("steps[{k}].progress.outside_step_left"), &progress.outside_step_left, 0, 100)?;
            let pieces_back = progress.outside.map_or(0, |it| it.pieces_back);
            within(
                format_args!("steps[{k}].progress.outside.pieces_back"),
                pieces_back.into(),
                0,
                QUANTITY_MAX,
            )?;
            progress
                .outside
                .iter()
                .try_for_each(|it| it.check(&format!("steps[{k}].progress.outside"), now))?;
        }

        let is_closed = self.progress.as_ref().is_some_and(|progress| progress.closes(quantity));
        for choice in &self.choices {
            text(format_args!("steps[{k}].choices"), &choice.name, 1, 100)?;
            let setup_s = choice.setup_s.unwrap_or(self.setup_s).into();
            within(format_args!("steps[{k}].setup_s"), setup_s, 0, OPERATION_MAX_S)?;
            if !is_closed && setup_s + self.run_s(choice, quantity, quantity) == 0 {
                within(format_args!("steps[{k}].cycle_ms"), 0, 1, u32::MAX.into())?;
            }
        }
        self.check_constraints(k)
    }
}
