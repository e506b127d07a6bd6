//! The table of scenarios.

use crate::machine::Prerequisite;
use crate::stage::{Account, Run};
use crate::{command, cuts, damage, disks, freeze, kills, operate, recover, slow_links};
use std::pin::Pin;

/// The function that runs a scenario, from set-up to checks.
type Play = for<'a> fn(&'a Run) -> Pin<Box<dyn Future<Output = anyhow::Result<Account>> + 'a>>;

pub(crate) struct Scenario {
    pub(crate) name: &'static str,
    /// The fault or operation.
    pub(crate) does: &'static str,
    /// What must hold, besides what holds after every scenario.
    pub(crate) holds: &'static str,
    /// The default for `--rounds`.
    pub(crate) rounds: usize,
    pub(crate) prerequisites: &'static [Prerequisite],
    pub(crate) play: Play,
}

/// The scenario that needs `--former`.
pub(crate) const ROLLING_UPGRADE: &str = "rolling-upgrade";

const SERVED: &str = "a client is served within 10 s of the fault, and again of its end; all nodes catch up within 30 s, \
    and by then every buyer has been served; a returning node does not depose the current leader";

pub(crate) const SCENARIOS: [Scenario; 19] = [
    Scenario {
        name: "kill-one",
        does: "kill -9 of one node, mostly the leader, and its restart, repeatedly",
        holds: SERVED,
        rounds: 20,
        prerequisites: &[],
        play: |run| Box::pin(kills::one(run)),
    },
    Scenario {
        name: "kill-all",
        does: "kill -9 of all nodes at once, and their restart, repeatedly",
        holds: "a client is served within 10 s of their restart; all nodes catch up within 30 s",
        rounds: 8,
        prerequisites: &[],
        play: |run| Box::pin(kills::all(run)),
    },
    Scenario {
        name: "freeze-leader",
        does: "SIGSTOP of the leader, for moments and for seconds, and SIGCONT",
        holds: "the others keep serving; once resumed, it serves no linearizable read from stale state",
        rounds: 6,
        prerequisites: &[],
        play: |run| Box::pin(freeze::leader(run)),
    },
    Scenario {
        name: "freeze-all",
        does: "SIGSTOP of all nodes, and SIGCONT",
        holds: SERVED,
        rounds: 4,
        prerequisites: &[],
        play: |run| Box::pin(freeze::all(run)),
    },
    Scenario {
        name: "cut-leader",
        does: "the leader cut off from both followers, in network namespaces, and the cut healed",
        holds: "the others keep serving; while cut off, it serves no linearizable read from stale state",
        rounds: 4,
        prerequisites: cuts::PREREQUISITES,
        play: |run| Box::pin(cuts::leader(run)),
    },
    Scenario {
        name: "cut-one-way",
        does: "the leader cut off one way: it cannot send, or cannot receive",
        holds: "the others keep serving; while cut off, it serves no linearizable read from stale state",
        rounds: 4,
        prerequisites: cuts::PREREQUISITES,
        play: |run| Box::pin(cuts::one_way(run)),
    },
    Scenario {
        name: "cut-one-link",
        does: "one follower receives nothing from the leader, while all other links work",
        holds: SERVED,
        rounds: 4,
        prerequisites: cuts::PREREQUISITES,
        play: |run| Box::pin(cuts::one_link(run)),
    },
    Scenario {
        name: "cut-minority",
        does: "one node cut off together with a client that knows no other",
        holds: "nothing is acknowledged to that client meanwhile; all other clients are served, and so is it once the cut \
             is healed",
        rounds: 3,
        prerequisites: cuts::PREREQUISITES,
        play: |run| Box::pin(cuts::minority(run)),
    },
    Scenario {
        name: "slow-links",
        does: "links of 1 Mbit/s with a round trip of 50 ms between the nodes: a node restarts 5,000 entries behind, a \
               new node joins by a snapshot, and the leader is killed",
        holds: "each node catches up without an election, while bookings go on; the others replace a dead leader",
        rounds: 1,
        prerequisites: slow_links::PREREQUISITES,
        play: |run| Box::pin(slow_links::run(run)),
    },
    Scenario {
        name: "disk-full",
        does: "a node's disk is full, the leader's first (ext4 on a loop device)",
        holds: "it stops, reports the cause and the remedy, and refuses to start; with free space it returns. The others \
             keep serving",
        rounds: 3,
        prerequisites: disks::PREREQUISITES,
        play: |run| Box::pin(disks::full(run)),
    },
    Scenario {
        name: "disk-read-only",
        does: "a node's disk turns read-only, the leader's first (ext4 on a loop device)",
        holds: "it stops, reports the cause and the remedy, and refuses to start; once repaired it returns. The others keep \
             serving",
        rounds: 3,
        prerequisites: disks::PREREQUISITES,
        play: |run| Box::pin(disks::read_only(run)),
    },
    Scenario {
        name: "power-loss",
        does: "a node loses power, the leader first, and then all of them do: what they have not synced is gone (ext4 on a \
               loop device)",
        holds: SERVED,
        rounds: 3,
        prerequisites: disks::PREREQUISITES,
        play: |run| Box::pin(disks::power_loss(run)),
    },
    Scenario {
        name: "damage",
        does: "one byte flipped in each file of a stopped node, at many offsets; files truncated to half, and deleted; a \
             tail torn in the middle of a write. The cluster then depends on that node's data",
        holds: "the node refuses to start, and says which file or folder and what to do, or nothing is lost",
        rounds: 4,
        prerequisites: &[],
        play: |run| Box::pin(damage::run(run)),
    },
    Scenario {
        name: "command",
        does: "kill -9 of one node, mostly the leader, immediately followed by millpool book and millpool list",
        holds: "every command succeeds within 5 s; millpool watch reports every booking, whichever node is killed",
        rounds: 6,
        prerequisites: &[],
        play: |run| Box::pin(command::run(run)),
    },
    Scenario {
        name: "rolling-restart",
        does: "every node in turn is asked to stop, and started again",
        holds: SERVED,
        rounds: 3,
        prerequisites: &[],
        play: |run| Box::pin(operate::rolling_restart(run)),
    },
    Scenario {
        name: ROLLING_UPGRADE,
        does: "every node in turn is stopped and started in the current version, which then leads the nodes of the previous \
             one",
        holds: "the format rises when the last node is upgraded, and not before. Until then, an upgraded leader serves reads, \
             takes reports and tells buyers to retry. Afterwards, every drawing survives the loss of any one node",
        rounds: 1,
        prerequisites: &[],
        play: |run| Box::pin(operate::rolling_upgrade(run)),
    },
    Scenario {
        name: "replace-node",
        does: "a node dies with its disk, the leader first; it is removed, and a new one takes its place",
        holds: SERVED,
        rounds: 3,
        prerequisites: &[],
        play: |run| Box::pin(operate::replace_node(run)),
    },
    Scenario {
        name: "restore",
        does: "a backup is taken under load; all nodes are lost with their disks, and a new cluster is restored from a \
             backup",
        holds: "everything that was acknowledged before a backup is in it, and in the new cluster",
        rounds: 2,
        prerequisites: &[],
        play: |run| Box::pin(recover::from_backup(run)),
    },
    Scenario {
        name: "quorum-loss",
        does: "two of three nodes are lost with their disks; a new cluster is restored from the third one's data",
        holds: "everything that the third one had is in the new cluster",
        rounds: 2,
        prerequisites: &[],
        play: |run| Box::pin(recover::from_one_node(run)),
    },
];

/// Prints the table for `--list`.
pub(crate) fn print_list() {
    for scenario in &SCENARIOS {
        println!(
            "{} ({} rounds)\n    {}\n    holds: {}",
            scenario.name, scenario.rounds, scenario.does, scenario.holds
        );
    }
}
