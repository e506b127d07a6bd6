//! The problem and its solutions: instances, calendars, objectives and plans, and what follows from an instance alone.

mod ample;
mod calendar;
mod calendar_sets;
mod check;
mod components;
mod dag;
mod heads;
mod instance;
mod objective;
mod overlap;
mod pause;
mod plan;
mod precedence;
mod problem;
mod weighting;
mod windows;

pub(crate) use ample::without_ample_needs;
pub use calendar::Calendar;
pub(crate) use calendar::finish_pieces;
pub(crate) use check::{duplicate_machine, index, within};
pub(crate) use components::connected_components;
pub use dag::Dag;
pub(crate) use dag::Vertex;
pub(crate) use heads::{Head, heads};
pub use instance::{During, Fixed, Instance, Job, Machine, Mode, Need, Op, Resource, SetupMatrix, Shop};
pub use objective::Objective;
pub use overlap::Overlap;
pub(crate) use overlap::Run;
pub use pause::{Pause, Pieces};
pub(crate) use plan::Chain;
pub use plan::{Assignment, Placement, Plan, Priced, Step, chains_of};
pub use problem::{Link, Problem};
pub(crate) use windows::{Tail, Window, arrival, earliest_span, tails, windows};

/// A point or span of time, in ticks of the instance.
pub type Tick = i64;
/// Money, in fen.
pub type Fen = i64;

/// No time in an instance lies beyond this tick.
pub(crate) const TICK_MAX: Tick = 1 << 40;
/// No single cost in an instance is above this.
pub const FEN_MAX: Fen = 1 << 50;

/// An error in an instance, and its location.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{place}: {reason}")]
pub struct Malformed {
    /// The location: a path into the instance (`jobs[3].ops[0]`) or a line of the file.
    pub place: String,
    /// The cause.
    pub reason: String,
}

impl Malformed {
    pub(crate) fn new(place: impl Into<String>, reason: impl Into<String>) -> Malformed {
        Malformed { place: place.into(), reason: reason.into() }
    }
}
