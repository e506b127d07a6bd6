//! Bookings: order, promise, steps and disturbances.

use crate::base::id::{BookingId, MachineId, PlantId, PrincipalId};
#[cfg(doc)]
use crate::base::window::LATEST;
use crate::base::window::Window;
use crate::capacity::commercial::CommercialTerms;
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::order::Order;
use crate::orders::pause::Pause;
use crate::orders::price::{Carbon, Price};
use millpool_messages::{Arg, Message, ToArg};
use std::sync::Arc;

/// Most disturbances that are kept of one booking; the oldest go first, and lost pieces last.
pub const DISTURBANCES_MAX: usize = 32;

/// Most plants that an operation is remembered to have left; the one that it left first goes first.
pub const PLANTS_LEFT_MAX: usize = 8;

/// Where a booking stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// Capacity is kept until the hold expires.
    Held,
    /// Promised.
    Confirmed,
    /// Every operation is finished. It is confirmed again if no piece of it turns out to be good.
    Completed,
    /// Cancelled, by the buyer or an operator. What was made by then stays on record.
    Cancelled,
    /// The hold ran out.
    Expired,
}

impl ToArg for Status {
    fn to_arg(&self) -> Arg {
        Arg::Text(format!("{self:?}").to_lowercase())
    }
}

/// What a confirmed booking is owed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Promise {
    /// Done by this, seconds since the Unix epoch.
    pub by: i64,
    /// At no more than this. A premium for overtime is not part of it; the API adds that.
    pub price: Price,
    /// As quoted, with the grid factors of that time.
    pub carbon: Carbon,
}

/// An operation's place in the plan. Times in seconds since the Unix epoch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Place {
    /// The machine.
    pub machine: MachineId,
    /// Start of the setup.
    pub start: i64,
    /// End of the work.
    pub end: i64,
    /// Changeover at the beginning, seconds.
    pub changeover_s: i64,
}

/// How far an operation is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Progress {
    /// Waits for its turn.
    Planned,
    /// Begun.
    Running {
        /// When, seconds since the Unix epoch.
        started_at: i64,
        /// Pieces finished well so far.
        pieces_good: u32,
    },
    /// Done.
    Finished {
        /// When it began, seconds since the Unix epoch.
        started_at: i64,
        /// When it was done, seconds since the Unix epoch.
        finished_at: i64,
        /// Pieces finished well.
        pieces_good: u32,
        /// Time that the machine was occupied, seconds.
        measured_s: i64,
        /// Energy, Wh.
        energy_wh: u64,
        /// Measured, not modelled.
        energy_measured: bool,
    },
}

/// One operation of a booking's route: its place and how far it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// Where and when; None while a disturbance has left it without.
    pub place: Option<Place>,
    /// How far.
    pub progress: Progress,
    /// Pieces scrapped, over all attempts.
    pub pieces_scrapped: u32,
    /// Plants where it had a place before, and which may not have heard that it has moved.
    pub left: Vec<PlantId>,
    /// Since when the plant where it stands has it to do, seconds since the Unix epoch; 0 while it is held or has no place.
    pub listed_at: i64,
    /// When the plant's list lacked it last, as something before it had no place: to [`LATEST`] while it does.
    pub unlisted: Option<Window>,
    /// Its pauses, the latest last. After one, `place` has the times of the rest, and the first changeover.
    pub pauses: Vec<Pause>,
}

impl Step {
    /// Nothing done, and no place yet.
    pub fn waiting() -> Self {
        Step {
            place: None,
            progress: Progress::Planned,
            pieces_scrapped: 0,
            left: Vec::new(),
            listed_at: 0,
            unlisted: None,
            pauses: Vec::new(),
        }
    }

    /// When it began, seconds since the Unix epoch, if it has.
    pub fn started_at(&self) -> Option<i64> {
        match self.progress {
            Progress::Planned => None,
            Progress::Running { started_at, .. } | Progress::Finished { started_at, .. } => Some(started_at),
        }
    }

    /// Remembers that it had a place in `plant`.
    pub(crate) fn leave(&mut self, plant: &PlantId) {
        self.left.retain(|known| known != plant);
        if self.left.len() == PLANTS_LEFT_MAX {
            self.left.remove(0);
        }
        self.left.push(plant.clone());
    }

    /// Whether the plant where it stands had it on its list at a time, seconds since the Unix epoch.
    pub fn was_listed(&self, at: i64) -> bool {
        let lacked = self.unlisted.is_some_and(|unlisted| (unlisted.start..unlisted.end).contains(&at));
        self.listed_at <= at && !lacked
    }

    /// Neither begun nor done.
    pub fn is_planned(&self) -> bool {
        self.progress == Progress::Planned
    }

    /// Its time has passed, and nobody has told that it began.
    pub fn is_unbegun(&self, now: i64) -> bool {
        self.is_planned() && self.place.as_ref().is_some_and(|place| place.end <= now)
    }

    /// Done.
    pub fn is_finished(&self) -> bool {
        matches!(self.progress, Progress::Finished { .. })
    }
}

/// What happened to the plan from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DisturbanceKind {
    /// A machine failed.
    Breakdown,
    /// An operation took longer.
    Overrun,
    /// Pieces were scrapped.
    Scrap,
    /// A member took back an offer.
    OfferWithdrawn,
    /// The part was not there in time.
    LatePart,
}

/// A disturbance that took an operation's place, had it made anew, or made its booking late.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Disturbance {
    /// What kind.
    pub kind: DisturbanceKind,
    /// When it was recorded, seconds since the Unix epoch.
    pub at: i64,
    /// The machine.
    pub machine: MachineId,
    /// The operation, index in the route.
    pub operation: u32,
    /// In words.
    pub reason: String,
    /// `reason`, for translation.
    pub typed_reason: Option<Message>,
    /// The cause that rules decide by. None for a reported reason, and before format 17.
    pub cause: Option<DisturbanceCause>,
}

impl Disturbance {
    /// The cause to show. It also recognises those that were stored only as English text.
    pub fn shown_cause(&self) -> Option<DisturbanceCause> {
        self.cause.or_else(|| DisturbanceCause::of_english(&self.reason))
    }

    /// Whether the member on whose machine it is recorded did not cause it, and so owes nothing for it.
    pub(crate) fn is_blameless(&self) -> bool {
        use DisturbanceCause::*;
        let blameless =
            [JobDeclined, NewTimes, MaterialMissing, AllianceHolidays, EarlierJobStopped, OvertimeDropped];

        self.cause.is_some_and(|cause| blameless.contains(&cause))
    }
}

/// One lot of a buyer's order. Most bookings are one lot; [`crate::lots`] puts several together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Booking {
    /// Its id.
    pub id: BookingId,
    /// The buyer.
    pub buyer: PrincipalId,
    /// What shall be made.
    pub order: Arc<Order>,
    /// Where it stands.
    pub status: Status,
    /// One an operation.
    pub steps: Vec<Step>,
    /// What it is owed, or would be once the hold is confirmed.
    pub promise: Promise,
    /// When the hold runs out, seconds since the Unix epoch; 0 unless held.
    pub hold_expires_at: i64,
    /// Oldest first.
    pub disturbances: Vec<Disturbance>,
    /// When it was booked, seconds since the Unix epoch.
    pub created_at: i64,
    /// Revision of the last change.
    pub revision: u64,
    /// When it was over, seconds since the Unix epoch; 0 while it is open.
    pub over_at: i64,
    /// It was booked as the way with the least carbon, and no better plan makes it with more.
    pub is_greenest: bool,
    /// Its booking has other lots as well.
    pub is_split: bool,
    /// It replaces pieces that other lots did not deliver, within their price.
    pub is_remake: bool,
    /// On the first lot: the buyer has accepted a short delivery.
    pub accepted_short: bool,
    /// When an amendment last placed it again, seconds since the Unix epoch; 0 if none did.
    pub amended_at: i64,
    /// Its commercial terms; None if all were off when it was booked.
    pub terms: Option<Arc<CommercialTerms>>,
}

impl Booking {
    /// A confirmed lot with no place and no promise yet.
    pub(crate) fn unplaced(id: BookingId, buyer: PrincipalId, order: Arc<Order>, now: i64) -> Self {
        Booking {
            id,
            buyer,
            steps: vec![Step::waiting(); order.route.len()],
            order,
            status: Status::Confirmed,
            promise: Promise { by: i64::MAX, price: Price::default(), carbon: Carbon::default() },
            hold_expires_at: 0,
            disturbances: Vec::new(),
            created_at: now,
            revision: 0,
            over_at: 0,
            is_greenest: false,
            is_split: false,
            is_remake: false,
            accepted_short: false,
            amended_at: 0,
            terms: None,
        }
    }

    /// The earliest start of its first operation, seconds since the Unix epoch.
    pub fn ready_at(&self) -> i64 {
        self.order.ready_at(self.created_at.max(self.amended_at))
    }

    /// When its last operation must end to keep the promise, seconds since the Unix epoch.
    pub fn work_due(&self) -> i64 {
        self.promise.by - self.order.final_wait_s()
    }

    /// Has work to come or in hand.
    pub fn is_open(&self) -> bool {
        matches!(self.status, Status::Held | Status::Confirmed)
    }

    /// Planned or real completion, the final wait included, seconds since the Unix epoch; None while a step has no place. The
    /// last step to end need not be the last of the route: a plant may report them out of order.
    pub fn completes_at(&self) -> Option<i64> {
        let ends = self.steps.iter().map(|step| match step.progress {
            Progress::Finished { finished_at, .. } => step.place.as_ref().map(|_| finished_at),
            _ => step.place.as_ref().map(|place| place.end),
        });
        let end = ends.collect::<Option<Vec<i64>>>()?.into_iter().max()?;
        Some(end + self.order.final_wait_s())
    }

    /// Whether something of the route that is to be done before an operation has no place. What a plant has passed over for
    /// a later step is not waited for.
    fn lacks_a_step_before(&self, operation: u32) -> bool {
        let before = self.steps.iter().take(operation as usize).rev();
        before.take_while(|step| step.is_planned()).any(|step| step.place.is_none())
    }

    /// Whether an operation is on the list of the plant where it stands: what is only held is nobody's work yet, and nor is what
    /// waits for one before it that has no place.
    pub fn is_listed(&self, operation: u32) -> bool {
        let waits = |step: &Step| step.is_planned() && self.lacks_a_step_before(operation);
        let step = self.steps.get(operation as usize).filter(|step| step.place.is_some());
        self.status != Status::Held && step.is_some_and(|step| !waits(step))
    }

    /// The operations in work, and where.
    pub(crate) fn in_work(&self) -> impl Iterator<Item = (&MachineId, u32)> {
        let steps = self.steps.iter().zip(0..);
        let running = steps.filter(|(step, _)| matches!(step.progress, Progress::Running { .. }));
        running.filter_map(|(step, operation)| Some((&step.place.as_ref()?.machine, operation)))
    }

    /// Those of them that are paused.
    pub(crate) fn paused(&self) -> impl Iterator<Item = (&MachineId, u32)> {
        self.in_work().filter(|(_, operation)| self.steps[*operation as usize].pause().is_some())
    }

    /// How late against the promise, seconds; 0 in time; None while a step has no place.
    pub fn lateness_s(&self) -> Option<i64> {
        self.completes_at().map(|end| (end - self.promise.by).max(0))
    }

    /// A disturbance has made the promise unkeepable, or has left a step without a place.
    pub fn at_risk(&self) -> bool {
        self.is_open() && self.lateness_s() != Some(0)
    }

    /// The time of something planned has passed, and nobody has told that it began.
    pub fn is_unbegun(&self, now: i64) -> bool {
        self.is_open() && self.steps.iter().any(|step| step.is_unbegun(now))
    }

    /// Its promise is over, and nobody has told that it is done.
    pub fn is_overdue(&self, now: i64) -> bool {
        self.is_open() && self.promise.by < now
    }

    /// Whether a buyer has to fear for the promise by `now`: after a disturbance, or as a time has passed and nobody has told
    /// that the work was begun, or is done.
    pub fn is_in_doubt(&self, now: i64) -> bool {
        self.at_risk() || !self.order.is_slot() && (self.is_unbegun(now) || self.is_overdue(now))
    }
}
