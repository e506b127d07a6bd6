//! Fault injection: the seed decides what breaks next and when it recovers.

use crate::buyer::{self, WATCHERS, watcher};
use crate::node::{NO_SPACE, TORN};
use crate::plant::PLANTS;
use crate::world::{Shared, clock, name};
use millpool_alliance::Format;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use std::time::Duration;
use turmoil::Sim;

/// Pause between two faults, at most.
const PAUSE_MAX_MS: u64 = 3000;
/// How long a fault lasts, at most; and in a long storm, longer than anybody waits for anything.
const LASTS_MAX_MS: u64 = 4000;
const LASTS_LONG_MS: u64 = 20_000;
/// Pause before the next node is upgraded, at most, while the leader takes only reports.
const UPGRADE_PAUSE_MAX_MS: u64 = 1500;
/// Furthest that a clock jumps.
const JUMP_MAX_S: i64 = 600;
/// Slowest that a message travels on a slow line.
const SLOW_LINE: Duration = Duration::from_millis(250);
/// Slowest that a message travels on any other.
pub const LINE: Duration = Duration::from_millis(4);
/// Longest write of a disk, and of a slow one.
const WRITE_MAX_US: u64 = 3000;
const SLOW_WRITE_MAX_US: u64 = 400_000;

/// What breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// A node loses power, and comes back.
    Crash(usize),
    /// All of them do.
    CrashAll,
    /// Lines suffer.
    Lines(Lines, Trouble),
    /// A node's disk is slow.
    SlowDisk(usize),
    /// A node's disk is full: it stops, and is started again once there is room.
    FullDisk(usize),
    /// A node's next write is its last, and a part of it stays on the disk.
    TornWrite(usize),
    /// A node's clock is off, ms of the simulation.
    ClockOff(usize, i64),
    /// A plant's agent dies, and comes back.
    AgentDies(usize),
    /// A plant's clock is off, ms of the simulation.
    PlantClockOff(usize, i64),
}

/// Lines that suffer together, from one host to others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lines {
    /// From a node to all other nodes.
    Peers(usize),
    /// From one node to another.
    Pair(usize, usize),
    /// From a node to buyers, watchers and plants.
    Clients(usize),
    /// From a plant's agent to all nodes.
    Plant(usize),
    /// From somebody who watches to all nodes.
    Watcher(usize),
}

/// What befalls a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trouble {
    /// Nothing gets through.
    Cut,
    /// The one host is heard, and hears nothing.
    Deaf,
    /// It hears, and is not heard.
    Mute,
    /// What both tell each other comes late, all at once.
    Held,
    /// It comes slowly.
    Slow,
}

const TROUBLES: [Trouble; 5] = [Trouble::Cut, Trouble::Deaf, Trouble::Mute, Trouble::Held, Trouble::Slow];

impl Trouble {
    fn begin(self, sim: &Sim<'_>, one: &str, other: &str) {
        match self {
            Trouble::Cut => sim.partition(one, other),
            Trouble::Deaf => sim.partition_oneway(other, one),
            Trouble::Mute => sim.partition_oneway(one, other),
            Trouble::Held => sim.hold(one, other),
            Trouble::Slow => sim.set_link_max_message_latency(one, other, SLOW_LINE),
        }
    }

    fn end(self, sim: &Sim<'_>, one: &str, other: &str) {
        match self {
            Trouble::Cut => sim.repair(one, other),
            Trouble::Deaf => sim.repair_oneway(other, one),
            Trouble::Mute => sim.repair_oneway(one, other),
            Trouble::Held => sim.release(one, other),
            Trouble::Slow => sim.set_link_max_message_latency(one, other, LINE),
        }
    }
}

/// Faults that have begun.
pub struct Storm {
    world: Shared,
    random: StdRng,
    next: Duration,
    /// How long a fault lasts, at most.
    lasts_max_ms: u64,
    going_on: Vec<(Duration, Fault)>,
    /// When the next node is upgraded.
    next_upgrade: Option<Duration>,
    /// When nodes that are down come back.
    back: Vec<Option<Duration>>,
    /// When plants' agents that are down come back.
    back_plants: Vec<Option<Duration>>,
}

impl Storm {
    /// A storm that begins now; all disks have their everyday pace.
    pub fn new(world: Shared, seed: u64, is_long: bool) -> Storm {
        let mut random = StdRng::seed_from_u64(seed);
        let (nodes, plants) = (world.borrow().nodes.len(), world.borrow().plants.len());
        (0..nodes).for_each(|index| pace(&world, index, random.random(), WRITE_MAX_US));
        let (back, back_plants) = (vec![None; nodes], vec![None; plants]);
        let (next, lasts_max_ms) = (Duration::ZERO, if is_long { LASTS_LONG_MS } else { LASTS_MAX_MS });
        Storm {
            world,
            random,
            next,
            lasts_max_ms,
            going_on: Vec::new(),
            next_upgrade: None,
            back,
            back_plants,
        }
    }

    /// What is due at this moment: faults end, nodes come back, and, if it still storms, something breaks.
    pub fn step(&mut self, sim: &mut Sim<'_>, storms: bool) {
        let now = sim.elapsed();
        while let Some(at) = self.going_on.iter().position(|(until, _)| *until <= now || !storms) {
            let (_, fault) = self.going_on.remove(at);
            self.end(sim, fault);
        }
        self.upgrade_nodes(sim, storms);
        for index in 0..self.back.len() {
            let stopped = self.world.borrow().nodes[index].stopped.is_some();
            if stopped && self.back[index].is_none() {
                let reason = self.world.borrow().nodes[index].stopped.clone().unwrap_or_default();
                self.tell(now, format!("{} has stopped: {reason}", name(index)));
                self.back[index] = Some(now + self.a_while());
            }
            if self.back[index].is_some_and(|at| at <= now || !storms) {
                self.back[index] = None;
                self.start(sim, index);
            }
        }
        for (plant, id) in PLANTS.into_iter().enumerate().take(self.back_plants.len()) {
            if self.back_plants[plant].is_some_and(|at| at <= now || !storms) {
                self.back_plants[plant] = None;
                self.tell(now, format!("the agent of {id} starts"));
                sim.bounce(id);
            }
        }
        if storms && now >= self.next {
            self.next = now + Duration::from_millis(self.random.random_range(0..PAUSE_MAX_MS));
            let fault = self.draw();
            self.begin(sim, fault);
            let until = now + self.a_while();
            self.going_on.push((until, fault));
        }
    }

    /// Restarts nodes of the previous release: one at a time once an upgraded node leads, and all when the storm is over.
    fn upgrade_nodes(&mut self, sim: &mut Sim<'_>, storms: bool) {
        let now = sim.elapsed();
        self.world.borrow_mut().note_raise();
        let is_held_back = self.world.borrow_mut().note_upgrading_leader();
        if is_held_back && self.next_upgrade.is_none() {
            let pause_ms = self.random.random_range(0..UPGRADE_PAUSE_MAX_MS);
            self.next_upgrade = Some(now + Duration::from_millis(pause_ms));
        }

        let is_due = self.next_upgrade.take_if(|at| *at <= now).is_some();
        let count = if storms { usize::from(is_due) } else { usize::MAX };
        let is_older = |index: &usize| {
            self.back[*index].is_none() && self.world.borrow().nodes[*index].reads < Format::NEWEST
        };
        let older: Vec<usize> = (0..self.back.len()).filter(is_older).take(count).collect();

        for index in older {
            self.tell(now, format!("{} is upgraded", name(index)));
            self.crash(sim, index);
            self.back[index] = Some(now);
        }
    }

    fn a_while(&mut self) -> Duration {
        Duration::from_millis(self.random.random_range(20..self.lasts_max_ms))
    }

    fn tell(&self, at: Duration, what: String) {
        self.world.borrow_mut().tell(at, what);
    }

    /// A fault at a node that has been started; half of the time at the leader.
    fn draw(&mut self) -> Fault {
        let leader = self.world.borrow().leader().filter(|_| self.random.random_bool(0.5));
        let started: Vec<usize> = {
            let world = self.world.borrow();
            (0..world.nodes.len())
                .filter(|index| *index < world.first || world.nodes[*index].starts > 0)
                .collect()
        };
        let any = |random: &mut StdRng| started[random.random_range(0..started.len())];
        let node = leader.unwrap_or_else(|| any(&mut self.random));
        let (plants, scale) = (self.back_plants.len(), self.world.borrow().scale);
        let trouble = TROUBLES[self.random.random_range(0..TROUBLES.len())];
        let off_ms = self.random.random_range(-JUMP_MAX_S..=JUMP_MAX_S) * 1000 / scale;
        if plants > 0 && self.random.random_bool(0.2) {
            let plant = self.random.random_range(0..plants);
            return match self.random.random_range(0..5) {
                0 | 1 => Fault::AgentDies(plant),
                2 | 3 => Fault::Lines(Lines::Plant(plant), trouble),
                _ => Fault::PlantClockOff(plant, off_ms),
            };
        }
        match self.random.random_range(0..30) {
            0..=4 => Fault::Crash(node),
            5 => Fault::CrashAll,
            6..=15 => Fault::Lines(Lines::Peers(node), trouble),
            16 | 17 => Fault::Lines(Lines::Pair(node, any(&mut self.random)), trouble),
            // A request that comes late is the hardest to get right.
            18 | 19 => Fault::Lines(Lines::Clients(node), Trouble::Held),
            20 | 21 => Fault::Lines(Lines::Clients(node), trouble),
            22 => Fault::Lines(Lines::Watcher(self.random.random_range(0..WATCHERS)), trouble),
            23 | 24 => Fault::SlowDisk(node),
            25 => Fault::FullDisk(node),
            26..=28 => Fault::TornWrite(node),
            _ => Fault::ClockOff(node, off_ms),
        }
    }

    /// The hosts at both ends of each line.
    fn ends(&self, lines: Lines) -> Vec<(String, String)> {
        let nodes = || (0..self.back.len()).map(name);
        let (one, others): (String, Vec<String>) = match lines {
            Lines::Peers(node) => (name(node), nodes().collect()),
            Lines::Pair(node, other) => (name(node), vec![name(other)]),
            Lines::Clients(node) => {
                let buyers = (0..self.world.borrow().buyers).map(buyer::name);
                let plants = PLANTS.into_iter().take(self.back_plants.len()).map(str::to_owned);
                (name(node), buyers.chain((0..WATCHERS).map(watcher)).chain(plants).collect())
            }
            Lines::Plant(plant) => (PLANTS[plant].to_owned(), nodes().collect()),
            Lines::Watcher(at) => (watcher(at), nodes().collect()),
        };
        // Nobody has a line to himself.
        others.into_iter().filter(|other| *other != one).map(|other| (one.clone(), other)).collect()
    }

    fn begin(&mut self, sim: &mut Sim<'_>, fault: Fault) {
        self.tell(sim.elapsed(), format!("{fault:?} begins"));
        match fault {
            Fault::Crash(node) => self.crash(sim, node),
            Fault::CrashAll => (0..self.back.len()).for_each(|node| self.crash(sim, node)),
            Fault::Lines(lines, trouble) => {
                self.ends(lines).iter().for_each(|(one, other)| trouble.begin(sim, one, other));
            }
            Fault::SlowDisk(node) => pace(&self.world, node, self.random.random(), SLOW_WRITE_MAX_US),
            Fault::FullDisk(node) => self.world.borrow().nodes[node].disk.fail_writes(NO_SPACE),
            Fault::TornWrite(node) => {
                let chance = self.random.random::<u16>().into();
                self.world.borrow().nodes[node].disk.tear_next_write(chance, TORN);
            }
            Fault::ClockOff(node, off_ms) => clock::set_off(node, off_ms),
            Fault::AgentDies(plant) => {
                if self.back_plants[plant].is_none() && sim.is_host_running(PLANTS[plant]) {
                    sim.crash(PLANTS[plant]);
                    self.back_plants[plant] = Some(sim.elapsed() + self.a_while());
                }
            }
            Fault::PlantClockOff(plant, off_ms) => clock::set_plant_off(plant, off_ms),
        }
    }

    fn end(&mut self, sim: &mut Sim<'_>, fault: Fault) {
        self.tell(sim.elapsed(), format!("{fault:?} ends"));
        match fault {
            // Each comes back at a moment of its own.
            Fault::Crash(_) | Fault::CrashAll | Fault::AgentDies(_) => {}
            Fault::Lines(lines, trouble) => {
                self.ends(lines).iter().for_each(|(one, other)| trouble.end(sim, one, other));
            }
            Fault::SlowDisk(node) => pace(&self.world, node, self.random.random(), WRITE_MAX_US),
            // If nothing was written meanwhile, it has not noticed.
            Fault::FullDisk(node) | Fault::TornWrite(node) => self.crash(sim, node),
            Fault::ClockOff(node, _) => {
                self.world.borrow_mut().latest_s(sim.elapsed());
                clock::set_off(node, 0);
            }
            Fault::PlantClockOff(plant, _) => clock::set_plant_off(plant, 0),
        }
    }

    /// Whatever is not on the disk is lost; the node that dies cannot reach it any more.
    fn crash(&mut self, sim: &mut Sim<'_>, index: usize) {
        if self.back[index].is_some() || !sim.is_host_running(name(index)) {
            return;
        }
        {
            let node = &mut self.world.borrow_mut().nodes[index];
            node.disk = node.disk.after_power_loss();
            node.handle = None;
        }
        sim.crash(name(index));
        self.back[index] = Some(sim.elapsed() + self.a_while());
    }

    fn start(&mut self, sim: &mut Sim<'_>, index: usize) {
        {
            let node = &mut self.world.borrow_mut().nodes[index];
            node.disk = node.disk.after_power_loss();
            node.stopped = None;
        }
        self.tell(sim.elapsed(), format!("{} starts", name(index)));
        sim.bounce(name(index));
    }
}

/// Lets each write of a node's log take up to so many microseconds.
fn pace(world: &Shared, node: usize, seed: u64, most_us: u64) {
    let mut random = StdRng::seed_from_u64(seed);
    let pause = move || Duration::from_micros(random.random_range(0..most_us));
    world.borrow().nodes[node].disk.slow_down(pause);
}
