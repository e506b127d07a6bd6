//! One simulation: the alliance is registered, it storms, all is healed, clients are served again, and then every
//! answer that was given is held against the log.

use crate::bug::Bug;
use crate::buyer::{WATCHERS, watcher};
use crate::check::{self, Ending, NotEnded};
use crate::node::{self, Setting};
use crate::plant::{self, PLANTS};
use crate::storm::{self, Storm};
use crate::world::{Cast, Shared, World, clock, name};
use crate::{buyer, link, operator, own, purchaser, staff};
use millpool_scheduler_consensus::seed_this_thread;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use std::cell::RefCell;
use std::io;
use std::path::Path;
use std::rc::Rc;
use std::sync::OnceLock;
use std::time::{Duration, UNIX_EPOCH};
use tempfile::TempDir;
use turmoil::Sim;

/// How often messages arrive and hosts take turns. What one host does by itself goes on in milliseconds. Turns of one
/// millisecond take half as long again to compute, and the clients come to no more.
const TICK: Duration = Duration::from_millis(3);
/// How long it storms; and in one seed of eight, with faults that outlast every patience.
const STORM: Duration = Duration::from_secs(20);
const LONG_STORM: Duration = Duration::from_secs(60);
/// Until the alliance must be registered.
const FOUNDED_BY: Duration = Duration::from_secs(30);
/// After the storm, until every client must have been served again.
const SERVED_WITHIN: Duration = Duration::from_secs(30);
/// After that, until nodes, agents and watchers must know the same.
const AGREED_WITHIN: Duration = Duration::from_secs(30);

/// What a run came to.
pub struct Summary {
    /// Calls that clients made, and how many of them were done.
    pub calls: usize,
    /// See `calls`.
    pub done: usize,
    /// Entries of the log.
    pub revision: u64,
    /// The final state's hash.
    pub hash: u64,
    /// What happened in plants.
    pub events: usize,
    /// How often a plant fell silent.
    pub silences: usize,
    /// Messages that a node answered a second time.
    pub echoes: usize,
    /// Fulfilment steps that were applied.
    pub steps: usize,
    /// What the checks of own work have judged.
    pub own: own::rules::Counts,
    /// Reads that were searched for other companies' own orders.
    pub reads: usize,
}

/// The first panic, and where.
static PANICKED: OnceLock<String> = OnceLock::new();

/// Panics that somebody catches count, too: the planner goes on after one.
fn note_panics() {
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        // Only the first one is kept.
        let _ = PANICKED.set(info.to_string().replace('\n', " "));
        usual(info);
    }));
}

/// Runs a seed; what is wrong, in words, if something is, and the tale of it.
pub fn run(seed: u64, bug: Option<Bug>, tells: bool) -> Result<Summary, (Vec<String>, Shared)> {
    note_panics();
    #[cfg(feature = "injected-bugs")]
    bug.iter().for_each(|bug| bug.plant());
    let mut random = StdRng::seed_from_u64(seed);
    seed_this_thread(random.random());
    let first = if random.random_bool(0.7) { 3 } else { 5 };
    let setting = Setting {
        snapshot_every: if random.random_bool(0.5) { 40 } else { 10_000 },
        log_keep: random.random_range(0..30),
        tries: if random.random_bool(0.7) { 60 } else { 0 },
        is_upgraded: matches!(seed % 8, 0 | 2 | 4),
        echoes: (!seed.is_multiple_of(3)).then_some(seed),
        cuts_at_echo: bug == Some(Bug::CutAtEcho),
    };
    let buyers = random.random_range(2..=5);
    let changes_members = random.random_bool(0.4);
    let nodes = if changes_members { first + 2 } else { first };
    let has_plants = random.random_bool(0.5);
    let (plants, scale) = if has_plants { (PLANTS.len(), 600) } else { (0, 1) };
    let cast = Cast { first, nodes, buyers, plants, scale };
    let folder = folder().expect("the plants need a folder for their disks");
    let world = World::new(cast, folder.path(), bug.and_then(Bug::of_the_disk), tells);
    let world: Shared = Rc::new(RefCell::new(world));
    let links = link::draw(seed);
    world.borrow_mut().tell(Duration::ZERO, format!("{cast:?}, {setting:?}, links: {links:?}"));
    let mut sim = turmoil::Builder::new()
        .rng_seed(random.random())
        .epoch(UNIX_EPOCH + Duration::from_millis(clock::EPOCH_MS as u64))
        .tick_duration(TICK)
        .simulation_duration(Duration::from_secs(3600))
        .max_message_latency(storm::LINE)
        .tcp_capacity(4096)
        .enable_random_order()
        .build();
    people(&mut sim, &world, &mut random, setting, cast);
    // Three seeds in eight; in the even one, the staff work on bookings that the raise has migrated.
    if matches!(seed % 8, 2 | 3 | 7) {
        sim.client("staff", staff::run(world.clone(), seed));
        sim.client("purchaser", purchaser::run(world.clone(), seed));
    }
    // Own work comes with and without the staff, and through an upgrade.
    if matches!(seed % 8, 3..=5) {
        for plant in 0..PLANTS.len() {
            sim.client(format!("planner-{plant}"), own::planner::run(world.clone(), plant, seed));
        }
        sim.client("readers", own::privacy::run(world.clone(), seed));
    }
    let is_long = random.random_bool(0.125);
    let mut storm = Storm::new(world.clone(), random.random(), is_long);
    let ending = weather(&mut sim, &world, &mut storm, if is_long { LONG_STORM } else { STORM });
    // The plants let go of their disks, which are looked at next.
    drop(sim);
    let mut wrong = std::mem::take(&mut world.borrow_mut().wrong);
    wrong.extend(PANICKED.get().cloned());
    if !wrong.is_empty() {
        return Err((wrong, world));
    }
    if !bug.is_some_and(Bug::is_for_the_rules) {
        #[cfg(feature = "injected-bugs")]
        millpool_alliance::injected::plant(&[]);
    }
    ending
        .and_then(|ending| check::everything(&world.borrow(), &ending))
        .map_err(|wrong| (wrong, world.clone()))
}

/// All hosts: coordinators, the operator, buyers, plants, and who watches.
fn people(sim: &mut Sim<'_>, world: &Shared, random: &mut StdRng, setting: Setting, cast: Cast) {
    for index in 0..cast.nodes {
        let world = world.clone();
        sim.host(name(index), move || node::run(world.clone(), index, setting));
    }
    sim.client("operator", operator::run(world.clone(), random.random()));
    for buyer in 0..cast.buyers {
        let who = buyer::name(buyer);
        sim.client(who.clone(), buyer::run(world.clone(), who, random.random()));
    }
    for (plant, id) in PLANTS.into_iter().enumerate().take(cast.plants) {
        let seed: u64 = random.random();
        let world = world.clone();
        sim.host(id, move || plant::run(world.clone(), plant, seed));
    }
    for at in 0..WATCHERS {
        let seed: u64 = random.random();
        let world = world.clone();
        let who = watcher(at);
        sim.host(who.clone(), move || buyer::watch(world.clone(), who.clone(), seed));
    }
}

/// A folder in memory, where there is one: fsync is not what a simulation should wait for.
fn folder() -> io::Result<TempDir> {
    let memory = Path::new("/dev/shm");
    let builder = || tempfile::Builder::new();
    match memory.is_dir() {
        true => builder().prefix("millpool-sim-").tempdir_in(memory),
        false => builder().prefix("millpool-sim-").tempdir(),
    }
}

/// From the first moment to the last.
fn weather(
    sim: &mut Sim<'_>,
    world: &Shared,
    storm: &mut Storm,
    lasts: Duration,
) -> Result<Ending, Vec<String>> {
    let wrong = |what: String| vec![what];
    while !world.borrow().founded {
        step(sim)?;
        if sim.elapsed() > FOUNDED_BY {
            return Err(wrong("the alliance could not be registered, though nothing was broken".into()));
        }
    }
    let until = sim.elapsed() + lasts;
    while sim.elapsed() < until {
        storm.step(sim, true);
        step(sim)?;
    }
    storm.step(sim, false);
    world.borrow_mut().healed = true;
    world.borrow_mut().tell(sim.elapsed(), "all faults are healed");
    let healed = sim.elapsed();
    // A node that stops by itself even now is an answer, too: it is started again, and told of.
    while !step(sim)? {
        storm.step(sim, false);
        if sim.elapsed() > healed + SERVED_WITHIN {
            let waited = SERVED_WITHIN.as_secs();
            return Err(wrong(format!(
                "{waited} s after all faults were healed, not every client has been served"
            )));
        }
    }
    world.borrow_mut().tell(sim.elapsed(), "all clients have been served");
    let newest = world.borrow().newest_change();
    world.borrow_mut().newest_change = newest;
    world.borrow_mut().served = true;
    let served = sim.elapsed();
    loop {
        storm.step(sim, false);
        step(sim)?;
        let missing = match Ending::of(&world.borrow(), sim.elapsed()) {
            Ok(ending) => return Ok(ending),
            Err(NotEnded::Wrong(what)) => return Err(wrong(what)),
            Err(NotEnded::Yet(missing)) => missing,
        };
        if sim.elapsed() > served + AGREED_WITHIN {
            let waited = AGREED_WITHIN.as_secs();
            return Err(wrong(format!(
                "{waited} s after all clients were served, the hosts have not converged: {missing}"
            )));
        }
    }
}

/// One tick. True once all clients are done.
fn step(sim: &mut Sim<'_>) -> Result<bool, Vec<String>> {
    sim.step().map_err(|error| vec![format!("a host failed: {error}")])
}
