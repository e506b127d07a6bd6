//! State shared by a simulation's hosts and its driver: each node's disk and status, the clocks, the clients' history and the
//! event trace.

use crate::echo::Heard;
use crate::history::{Answer, Call, History, Operation};
use crate::plant::PLANTS;
use millpool_agent_core::outbox;
use millpool_alliance::Format;
use millpool_scheduler_consensus::Handle;
use millpool_scheduler_consensus::disk::memory::{Archive, Bug as DiskBug, MemoryDisk};
use millpool_scheduler_store::replica::Replica;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::watch;

/// Coordinators that a simulation has at most, those included that join later.
pub const NODES_MAX: usize = 7;

/// Shared among the hosts, which all run on one thread.
pub type Shared = Rc<RefCell<World>>;

/// A coordinator's part that outlives its crashes, and what it has last said.
pub struct Node {
    /// Its disks.
    pub disk: MemoryDisk,
    /// What its peers have told it.
    pub heard: Heard,
    /// Its consensus room while it runs.
    pub handle: Option<Handle<Replica>>,
    /// That it stopped by itself, and why.
    pub stopped: Option<String>,
    /// How often it was started.
    pub starts: u64,
    /// The newest format that its version reads.
    pub reads: Format,
    /// Whether it quotes, as the leader, what its state gives; if not, how.
    pub quotes: Result<(), String>,
}

/// A plant's part that outlives its crashes, and what its agent last knew.
pub struct Plant {
    /// Its disk: a folder on a real one.
    pub data_dir: PathBuf,
    /// How often its agent was started.
    pub starts: u64,
    /// How its outbox stands.
    pub outbox: Option<watch::Receiver<outbox::Status>>,
}

/// What a simulation is made of.
#[derive(Clone, Copy, Debug)]
pub struct Cast {
    /// Coordinators that form the cluster.
    pub first: usize,
    /// Coordinators with those that may join later, if members change.
    pub nodes: usize,
    /// Buyers.
    pub buyers: usize,
    /// Plants with an agent.
    pub plants: usize,
    /// Seconds of the alliance in a simulated second.
    pub scale: i64,
}

/// See the module.
pub struct World {
    /// The coordinators, `n1` first.
    pub nodes: Vec<Node>,
    /// How many of them form the cluster at first.
    pub first: usize,
    /// How many buyers there are.
    pub buyers: usize,
    /// The plants with an agent.
    pub plants: Vec<Plant>,
    /// Seconds of the alliance in a simulated second.
    pub scale: i64,
    /// What purges have taken from the logs.
    pub archive: Archive,
    /// What clients did.
    pub history: History,
    /// Messages that a node answered a second time.
    pub echoes: usize,
    /// The alliance is registered.
    pub founded: bool,
    /// The format is this release's. Until then the alliance has no jobs or transfers, and the raise migrates its bookings.
    pub is_raised: bool,
    /// Every plant has a price list.
    pub has_supplies: bool,
    /// The terms in which an upgraded node led in the previous format, each with an index after which all entries are that
    /// node's. A node that restarts may lead on in the term of its older release.
    pub upgrading_terms: BTreeMap<u64, u64>,
    /// The faults are over.
    pub healed: bool,
    /// After that, every client has been served again.
    pub served: bool,
    /// What must not happen, and has.
    pub wrong: Vec<String>,
    /// The newest change of a booking when all clients had been served: watchers must come to know of it.
    pub newest_change: u64,
    /// See [`World::latest_s`].
    latest_s: i64,
    /// What has happened, for whom a seed fails.
    pub tale: Vec<(Duration, String)>,
    told: bool,
}

impl World {
    /// A world in which nothing has happened; plants have their folders below one.
    pub fn new(cast: Cast, folder: &Path, bug: Option<DiskBug>, told: bool) -> World {
        let archive = Archive::default();
        let node = |_| {
            let disk = MemoryDisk::archiving(archive.clone());
            bug.iter().for_each(|bug| disk.inject(*bug));
            Node {
                disk,
                heard: Heard::default(),
                handle: None,
                stopped: None,
                starts: 0,
                reads: Format::NEWEST,
                quotes: Ok(()),
            }
        };
        let nodes = (0..cast.nodes).map(node).collect();
        let plant = |at: usize| Plant { data_dir: folder.join(PLANTS[at]), starts: 0, outbox: None };
        let plants = (0..cast.plants).map(plant).collect();
        World {
            nodes,
            first: cast.first,
            buyers: cast.buyers,
            plants,
            scale: cast.scale,
            archive: archive.clone(),
            history: History::default(),
            echoes: 0,
            founded: false,
            is_raised: false,
            has_supplies: false,
            upgrading_terms: BTreeMap::new(),
            healed: false,
            served: false,
            wrong: Vec::new(),
            newest_change: 0,
            latest_s: 0,
            tale: Vec::new(),
            told,
        }
    }

    /// Takes down a call that has just been answered.
    pub fn note(&mut self, who: &str, call: Call, began: Duration, answer: Answer) {
        let (who, ended) = (who.to_owned(), turmoil::elapsed());
        let latest_s = self.latest_s(ended);
        self.history.operations.push(Operation { who, call, began, ended, latest_s, answer });
    }

    /// The latest time of the alliance that a node can know by then, seconds since the Unix epoch: it does not go back with
    /// the clock that was ahead.
    pub fn latest_s(&mut self, at: Duration) -> i64 {
        self.latest_s = self.latest_s.max(clock::latest_s(at, self.scale));
        self.latest_s
    }

    /// Adds to the tale.
    pub fn tell(&mut self, at: Duration, what: impl Into<String>) {
        let what = what.into();
        if self.told {
            eprintln!("{:9.3} s  {what}", at.as_secs_f64());
        }
        self.tale.push((at, what));
    }

    /// The newest change of a booking that a leader knows of.
    pub fn newest_change(&self) -> u64 {
        let handle = self.leader().and_then(|leader| self.nodes[leader].handle.as_ref());
        let state = handle.map(|handle| handle.state());
        let bookings = state.iter().flat_map(|view| view.state.0.bookings().values());
        bookings.map(|booking| booking.revision).max().unwrap_or(0)
    }

    /// Notes that a node has applied the raise to this release's format.
    pub fn note_raise(&mut self) {
        let mut running = self.nodes.iter().filter_map(|node| node.handle.as_ref());
        self.is_raised = self.is_raised
            || running.any(|handle| handle.with_view(|view| view.state.0.format()) == Format::NEWEST);
    }

    /// Whether an upgraded node leads while the format is still the previous one. Notes where its entries begin.
    pub fn note_upgrading_leader(&mut self) -> bool {
        let leader = self.leader().map(|index| &self.nodes[index]);
        let upgraded = leader.filter(|node| node.reads == Format::NEWEST);
        let Some(handle) = upgraded.and_then(|node| node.handle.as_ref()) else { return false };
        if handle.with_view(|view| view.state.0.format()) == Format::NEWEST {
            return false;
        }

        self.upgrading_terms
            .entry(handle.leadership().term)
            .or_insert_with(|| handle.status().last_log_index);
        true
    }

    /// The newest revision that a running node has applied, or that a client has been told.
    pub fn newest_revision(&self) -> u64 {
        let running = self.nodes.iter().filter_map(|node| node.handle.as_ref());
        let applied = running.map(|handle| handle.with_view(|view| view.revision));
        let answered = self.history.operations.iter().filter_map(|operation| operation.revision());
        applied.chain(answered).max().unwrap_or(0)
    }

    /// The node that leads, by index: of those that take themselves for the leader the one with the newest term. One that was
    /// deposed while it was cut off, and removed, is never told.
    pub fn leader(&self) -> Option<usize> {
        let leadership = |(at, node): (usize, &Node)| Some((node.handle.as_ref()?.leadership(), at));
        let leading =
            self.nodes.iter().enumerate().filter_map(leadership).filter(|(leads, _)| leads.is_ready);
        leading.max_by_key(|(leads, _)| leads.term).map(|(_, at)| at)
    }
}

/// The host name of a coordinator.
pub fn name(index: usize) -> String {
    format!("n{}", index + 1)
}

pub mod clock {
    //! Each host's clock: the simulation's, and how far it is off.

    use super::{NODES_MAX, PLANTS};
    use millpool_scheduler_store::clock::Clock;
    use std::cell::Cell;
    use std::time::Duration;

    /// When all simulations begin: a Monday, ms since the Unix epoch.
    pub const EPOCH_MS: i64 = 1_767_571_200_000;

    /// The nodes' clocks, and then the plants'.
    const CLOCKS: usize = NODES_MAX + PLANTS.len();

    thread_local! {
        static OFF_MS: [Cell<i64>; CLOCKS] = const { [const { Cell::new(0) }; CLOCKS] };
    }

    fn read<const CLOCK: usize>() -> i64 {
        wall_ms() + OFF_MS.with(|off| off[CLOCK].get())
    }

    const READ: [fn() -> i64; CLOCKS] =
        [read::<0>, read::<1>, read::<2>, read::<3>, read::<4>, read::<5>, read::<6>, read::<7>, read::<8>];

    /// The simulation's time, ms since the Unix epoch.
    fn wall_ms() -> i64 {
        turmoil::since_epoch().map_or(0, |since| since.as_millis() as i64)
    }

    /// The alliance's time so long into the simulation, seconds since the Unix epoch.
    pub fn at_s(at: Duration, scale: i64) -> i64 {
        (EPOCH_MS + at.as_millis() as i64 * scale) / 1000
    }

    /// The same now, for a host: the storm and the checks stand outside of time, and have to say when they mean.
    pub fn now_s(scale: i64) -> i64 {
        at_s(turmoil::sim_elapsed().expect("only a host knows the time"), scale)
    }

    /// What the node's clock shows then that is furthest ahead, if any is, seconds since the Unix epoch.
    pub fn latest_s(at: Duration, scale: i64) -> i64 {
        let ahead_ms = OFF_MS.with(|off| off[..NODES_MAX].iter().map(Cell::get).max().unwrap_or(0).max(0));
        at_s(at, scale) + ahead_ms * scale / 1000 + 1
    }

    /// A node's clock.
    pub fn of(index: usize, scale: i64) -> Clock {
        Clock::scaled(EPOCH_MS, scale).read_by(READ[index])
    }

    /// What reads a plant's clock, ms since the Unix epoch.
    pub fn of_plant(plant: usize) -> fn() -> i64 {
        READ[NODES_MAX + plant]
    }

    /// Sets a node's clock off.
    pub fn set_off(index: usize, off_ms: i64) {
        OFF_MS.with(|off| off[index].set(off_ms));
    }

    /// Sets a plant's clock off.
    pub fn set_plant_off(plant: usize, off_ms: i64) {
        set_off(NODES_MAX + plant, off_ms);
    }
}
