//! The planner: every write passes through it on its way to the log, and it computes quotes.
//!
//! It keeps a **speculative** state, which is the applied state plus the entries in flight, so that
//! concurrent bookings seldom conflict. A booking is placed on the solver's model of that state,
//! applied to it, and submitted. The speculative state refuses what the log would refuse, but the
//! log decides: if it refuses the placement, the booking is placed again within its terms.
//!
//! | Folder | Content |
//! |---|---|
//! | `requests` | The request loop, its queues and its speculative state |
//! | [`pool`] | The solver's model of the state, which it reads through `view` |
//! | `search` | The one search for lots, moves and overtime |
//! | `orders`, [`list`] | Quotes, bookings, amendments, remakes and order lists, which call the search |
//! | [`repair`] | Rescheduling after delays and breakdowns |
//! | [`optimise`], `own` | Better plans for open pool work, and for members' own orders |
//! | `cost`, `bid_prices` | What a change to the plan costs, and what machines' hours are worth |
//! | [`notes`], [`explain`] | Messages for the buyer |
//! | [`quote`] | The search without the request loop, for benchmarks and checks |
//!
//! **Invariant:** only this crate knows both the alliance's types and the solver's.

pub mod bid_prices;
pub mod explain;
pub mod list;
pub mod lost_hours;
pub mod notes;
pub mod optimise;
pub mod own;
pub mod pool;
pub mod quote;
pub mod repair;

mod cost;
mod failure;
mod orders;
mod requests;
mod search;
#[cfg(test)]
mod tests;
mod view;

pub use failure::Failure;
/// Waits for the threads of cancelled searches. Call it before the process exits.
pub use millpool_solver::await_stragglers;
pub use notes::{learned_notes, with_learned_note};
pub use orders::{BookingRequest, Offers, Proposal, amendment, fulfilment, remake};
pub use requests::background::Schedule;
pub use requests::cpu::Starvation;
pub use requests::handle::Handle;
pub use requests::local_quotes::Quotes;
pub use requests::queue::QUEUE_MAX;
pub use requests::slow::Booked;
pub use requests::turns::{TURNS_MAX, Turns, Work};
pub use requests::upgrade;
pub use search::PlacementOption;

use crate::clock::Clock;
use crate::consensus::Offload;
use crate::replica::Replica;
use millpool_scheduler_consensus as consensus;
use millpool_scheduler_store::{clock, injected, operator, replica, wire};
use requests::background;
use requests::planner::Planner;
use std::io;

/// Starts the planner, on its own thread if `offload` has threads, and the background optimiser. Both end when the last handle
/// is dropped.
///
/// # Errors
/// If the thread cannot be started. A node without a planner must not lead.
pub fn start(
    consensus: consensus::Handle<Replica>,
    clock: Clock,
    schedule: Schedule,
    offload: Offload,
) -> io::Result<Handle> {
    let (handle, mut tasks) = Handle::new(clock, offload);
    let mut planner = Planner::new(consensus.clone(), clock, handle.downgrade());
    let plan = async move { planner.run(&mut tasks).await };
    let runtime = tokio::runtime::Handle::current();
    match offload {
        Offload::Inline => drop(tokio::spawn(plan)),
        // Placement takes up to some milliseconds, so it gets its own thread and never delays the runtime's network I/O.
        Offload::Threads => std::thread::Builder::new()
            .name("planner".into())
            .spawn(move || runtime.block_on(plan))
            .map(drop)?,
    }
    tokio::spawn(own::repair_in_background(handle.downgrade(), consensus.clone()));
    tokio::spawn(requests::pricing::keep_prices(handle.downgrade(), consensus.clone()));
    tokio::spawn(background::optimise(handle.downgrade(), consensus, clock, schedule));
    Ok(handle)
}
