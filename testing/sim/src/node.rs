//! A coordinator as a host of the simulation: the shipped code on a simulated disk, clock and network.

use crate::network::{self, PEER_PORT, PUBLIC_PORT};
use crate::world::{Shared, clock, name};
use crate::{echo, quotes};
use millpool_alliance::Format;
use millpool_scheduler_consensus::{Offload, Options, StopReason, Transport};
use millpool_scheduler_planner::Schedule;
use millpool_scheduler_server::config::FirstMember;
use millpool_scheduler_server::serve::{self, Environment};
use millpool_scheduler_service::api::Access;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tower::util::MapRequestLayer;

/// The cluster's name.
pub const CLUSTER: &str = "sim";

/// What a disk says that the storm has filled.
pub const NO_SPACE: &str = "no space left";
/// And one whose write it has torn.
pub const TORN: &str = "the write was torn";

/// What a seed decides about all nodes.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Entries after which a snapshot is written.
    pub snapshot_every: u64,
    /// Entries kept before it.
    pub log_keep: u64,
    /// Tries of an optimisation; none without.
    pub tries: u64,
    /// The first nodes begin as the previous release, which reads only its own format. A node is upgraded when it restarts.
    pub is_upgraded: bool,
    /// The seed of what they hear twice, if they do.
    pub echoes: Option<u64>,
    /// Whether [`Bug::CutAtEcho`](crate::bug::Bug::CutAtEcho) is planted.
    pub cuts_at_echo: bool,
}

/// Where the clients find a node, and where its peers do.
pub fn member(index: usize) -> FirstMember {
    FirstMember {
        node_id: index as u64 + 1,
        peer_address: format!("{}:{PEER_PORT}", name(index)),
        public_address: format!("{}:{PUBLIC_PORT}", name(index)),
    }
}

/// Runs until it stops by itself; a crash just drops it.
pub async fn run(world: Shared, index: usize, setting: Setting) -> turmoil::Result {
    let (disk, first, scale, starts) = {
        let mut world = world.borrow_mut();
        let (first, scale) = (world.first, world.scale);
        let node = &mut world.nodes[index];
        node.starts += 1;
        node.stopped = None;
        node.quotes = Err(format!("{} has not been asked for a quote", name(index)));
        let is_older = setting.is_upgraded && node.starts == 1 && index < first;
        node.reads = if is_older { Format::PREVIOUS } else { Format::NEWEST };
        (node.disk.clone(), first, scale, node.starts)
    };
    let reads = world.borrow().nodes[index].reads;
    let store_id = (index as u64 + 1) << 32 | starts;
    let environment = Environment {
        options: Options {
            snapshot_every_entries: setting.snapshot_every,
            log_keep_entries: setting.log_keep,
            hash_every_entries: 16,
            ..Options::new(CLUSTER, index as u64 + 1, store_id)
        },
        storage: disk.storage(Offload::Inline),
        transport: Transport::new("http", Arc::new(|endpoint| Ok(network::dial(&endpoint)))),
        clock: clock::of(index, scale),
        schedule: Schedule {
            every: Duration::from_millis(2500),
            time_limit: Duration::from_millis(if setting.tries == 0 { 0 } else { 600 }),
            threads: 1,
            tries: Some(setting.tries),
        },
        // Shorter than most of what keeps a plant's agent away.
        silent_after: Duration::from_millis(500),
        reads,
    };
    let core = match serve::assemble(environment, Access { insecure_dev: true }).await {
        Ok(core) => core,
        Err(failed) => {
            let mut world = world.borrow_mut();
            world.wrong.push(format!("{} cannot start: {failed}", name(index)));
            world.nodes[index].stopped = Some("it cannot start".into());
            return Ok(());
        }
    };
    let consensus = core.consensus.clone();
    world.borrow_mut().nodes[index].handle = Some(consensus.clone());
    let (_stopping, stop) = watch::channel(false);
    let quotes = quotes::compare(world.clone(), index, core.clone());
    let (peers, public) = (network::listen(PEER_PORT).await?, network::listen(PUBLIC_PORT).await?);
    let heard = world.borrow().nodes[index].heard.clone();
    let mut tapped = serve::plain_server().layer(MapRequestLayer::new(move |request| heard.tap(request)));
    tokio::spawn(tapped.add_service(consensus.peer_service()).serve_with_incoming(peers));
    if let Some(seed) = setting.echoes {
        tokio::task::spawn_local(echo::resound(
            world.clone(),
            index,
            consensus.clone(),
            seed ^ store_id,
            setting.cuts_at_echo,
        ));
    }
    tokio::spawn(serve::serve_public(core, public, serve::plain_server(), stop));
    if index < first {
        tokio::spawn(serve::form_cluster(consensus.clone(), (0..first).map(member).collect()));
    }
    let reason = tokio::select! {
        reason = consensus.stop_reason() => reason,
        () = quotes => consensus.stop_reason().await,
    };
    let mut world = world.borrow_mut();
    // Nothing else is a reason in a storm.
    if !matches!(&reason, StopReason::Storage(why) if why.contains(NO_SPACE) || why.contains(TORN)) {
        world.wrong.push(format!("{} has stopped: {reason}", name(index)));
    }
    let node = &mut world.nodes[index];
    node.handle = None;
    node.stopped = Some(reason.to_string());
    Ok(())
}
