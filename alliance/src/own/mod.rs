//! Members' own orders, planned on their machines around the pool's work. Since format 18.
//!
//! The planner chooses each step's machine and the sequence. The times are derived here after every entry that affects them:
//! each step starts as early as it can (`forward`), and also gets the latest place that keeps every order on time (`slack`). Pool
//! work that avoids those latest places is always accepted, and pushes own work aside. Anything that would push it further is
//! refused (`rules/reconcile.rs`). No step makes pieces that it has not received (`supply`).
//!
//! Own orders have their own tables, so no view of bookings, the ledger or the audit log can show them. Times are seconds since
//! the Unix epoch. These types are shared with the coordinator's other crates, and are not a stable interface.

mod book;
mod delays;
mod disruption;
mod edit;
mod facts;
mod fleet;
mod forward;
mod hours;
mod inflow;
mod merge;
mod news;
mod obstacles;
mod order;
mod outside;
mod pieces;
mod plan;
mod positions;
mod reach;
mod routes;
mod rows;
mod rules;
mod runs;
mod setups;
mod slack;
mod spells;
mod startable;
mod sub_lots;
mod supply;
mod tables;
mod timing;
mod tools;
mod usage;
mod vendors;
mod view;

pub use book::{Book, Intent, Purchase, Record, Resource, Site, SubLot};
pub use delays::{Delay, DelayKind};
pub use disruption::{Disruption, LISTS_S};
pub use edit::{
    Edit, ExtraTime, Interruption, MachineSettings, OutsideReport, OwnChange, Pin, PlantSettings, PoolMove,
    Seat, Split, StandIn, Stop, TakenBack,
};
pub use merge::matching;
pub use obstacles::{Obstacle, RunningLot};
pub use order::{
    BATCHES_MAX, CHOICES_MAX, Choice, ChoiceKind, LEVELS_MAX, LINKS_MAX, Link, OPEN_ORDERS_MAX,
    OPEN_STEPS_MAX, OwnOrder, OwnStep, Priority, STEPS_MAX, Stated,
};
pub use outside::{Outside, OutsideStage, StatedOutside};
pub use pieces::Pieces;
pub use plan::{Arrival, HORIZON_S, Held, Outlook, Plan, Stage, Task, WorkingTime, held_time};
pub(crate) use rules::check;
pub use setups::Setup;
pub use tables::OwnImage;
pub(crate) use tables::{Stored, Tables};
pub use tools::{Tool, ToolRequirement};
pub use vendors::OutsideView;
pub use view::{Load, OrderView, OwnPlan, OwnStatus};
