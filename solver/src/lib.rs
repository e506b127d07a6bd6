//! Millpool's scheduling solver: takes an instance and returns a plan with a proven lower bound.
//!
//! Start at [`solve()`] or [`solve_problem`]. `docs/how-it-works/solver.md` describes the methods.
//! Each module imports only those listed before it:
//!
//! - `model`: [`Instance`], [`Problem`], [`Calendar`], [`Objective`] and [`Plan`];
//! - `verify`: the independent plan checker, [`verify()`];
//! - `runtime`: [`Options`], the time limit, threads and random numbers;
//! - `schedule`: the operations on each machine ([`Lines`]) and the resources that they hold;
//! - `format`: JSON, job shop text and Gantt charts;
//! - `place`: the Pareto-optimal placements of one job ([`place()`]), for quotes, construction, repair and search;
//! - `search`: construction, simulated annealing, [`descend`] and [`rebase`];
//! - `list`: list scheduling, for links, overlaps and a plant's own work;
//! - `milp`: the exact integer program;
//! - `bound`: the Lagrangian lower bound, and the [`Prices`] of machine time;
//! - `plant`: the capacity LP of a plant, by column generation;
//! - `makespan`: tabu search and proofs for classic flexible job shops;
//! - `explain`: why a job is rejected or late, and what would help ([`explain()`]);
//! - `conflict`: a minimal set of promises that cannot all be kept ([`Conflict`]);
//! - `solve`: the stages of a solve;
//! - `bid_prices`: what an hour of each machine is worth;
//! - `catch_up`: the overtime and purchases that put late orders on time ([`catch_up()`]);
//! - `exact`: proofs and repairs for parts of a plan ([`Exact`]);
//! - [`generate`]: seeded instances for benchmarks and tests.
//!
//! The verifier shares no code with the search, and this crate imports no other Millpool crate. All times and costs are
//! integers, which [`Instance::check`] bounds so that no sum overflows. A seed and an iteration limit give the same result on
//! every run.

pub mod bench;
mod bid_prices;
mod bound;
mod catch_up;
mod conflict;
mod exact;
mod explain;
mod format;
pub mod generate;
pub mod internals;
mod list;
mod makespan;
mod milp;
mod model;
mod place;
mod plant;
mod runtime;
mod schedule;
mod search;
mod solve;
mod sort;
mod verify;

pub use bid_prices::{Market, bid_prices};
pub use bound::{ClassPrices, Prices};
pub use catch_up::{Bottleneck, CatchUp, ExtraShift, Package, Remedies, Subcontract, catch_up};
pub use conflict::{Conflict, Overload, Short, Shortage};
pub use exact::{Exact, Proof, ProofStatus};
pub use explain::{
    Change, Constraint, Ends, Exclusion, Explanation, ModeFate, OpExplained, Outcome, Overtime, Place,
    Relaxation, Relaxed, Unexplained, Verdict, Wait, explain,
};
pub use format::{
    JobShopFile, Layout, gantt, is_json, printable, read_fjs, read_instance, read_json, write_json,
};
pub use milp::{MilpReport, write_mps};
pub use model::{
    Assignment, Calendar, During, FEN_MAX, Fen, Fixed, Instance, Job, Link, Machine, Malformed, Mode, Need,
    Objective, Op, Overlap, Pause, Pieces, Placement, Plan, Priced, Problem, Resource, SetupMatrix, Shop,
    Step, Tick,
};
pub use place::{Aim, Cost, place, place_best, place_options};
pub use place::{TimePrices, place_priced};
pub use runtime::{Options, Part, Progress, await_stragglers, use_idle_priority};
pub use schedule::{Key, Lines, Occupation, Refusal};
pub use search::{descend, descend_checked, first_come, rebase};
pub use solve::{Solution, SolveError, WarmStart, solve, solve_problem, solve_warm};
pub use verify::{Violation, verify, verify_problem};
