//! Operator actions under load: rolling restarts, upgrades and replacements.

use crate::check::broken;
use crate::command;
use crate::drawings::Drawings;
use crate::former_agent::FormerAgent;
use crate::stage::{ANSWERS_WITHIN, Account, Run, Stage};
use anyhow::{Context as _, ensure};
use millpool_cli::client::{Client, ErrorKind};
use millpool_demo::cluster::{Cluster, NODES, Version};
use millpool_demo::small::Orders;
use millpool_proto::v1::{
    AddNodeRequest, BookRequest, GetStatusRequest, RemoveNodeRequest, TakeSnapshotRequest,
    TransferLeaderRequest,
};
use std::path::Path;
use std::time::{Duration, Instant};

/// The node that is upgraded last. Until then it leads whenever bookings are expected.
const LAST: usize = NODES - 1;
/// Once the last node is upgraded, the cluster goes on to the new format within this.
const RAISED_WITHIN: Duration = Duration::from_secs(15);
/// How long a snapshot may take on a busy machine. Its speed is not what is checked.
const SNAPSHOT_WAIT: Duration = Duration::from_secs(300);

/// Every node in turn is asked to stop, and is started again once it has.
pub(crate) async fn rolling_restart(run: &Run) -> anyhow::Result<Account> {
    let mut stage = Stage::busy(run).await?;
    for _ in 0..run.rounds {
        for index in 0..NODES {
            restart(&mut stage, index).await?;
        }
    }
    stage.finish().await
}

async fn restart(stage: &mut Stage, index: usize) -> anyhow::Result<()> {
    let began = Instant::now();
    stage.check_alive()?;
    stage.cluster.terminate_node(index).await.map_err(|error| broken(format!("{error:#}")))?;
    stage.cluster.start_node(index)?;
    stage.recovers(began, Instant::now()).await
}

/// Every node in turn is stopped, and started again in the present version. Each then leads those that are not yet
/// upgraded; only when the last one is upgraded may the format rise. Drawings are uploaded at every stage.
pub(crate) async fn rolling_upgrade(run: &Run) -> anyhow::Result<Account> {
    let (program, cli) = (run.args.former.clone().zip(run.args.former_cli.as_deref())).context(
        "give the previous release's millpool-scheduler with --former, and its millpool with --former-cli",
    )?;
    let mut options = run.options();
    options.begins = Version::Binary(program);

    // Only an alliance with the preset can be upgraded node by node.
    let prepare = async |cluster: &Cluster, operator: &Client| {
        raised(operator).await?;
        command::apply_preset(cli, cluster).await
    };
    let mut stage = Stage::set_up_after(run, options, prepare).await?;
    let former = raised(&stage.operator).await?;
    let agent = FormerAgent::start(run, &mut stage).await?;
    stage.go_to_work().await?;
    stage.acquaint(command::BUYER).await?;
    let mut drawings = Drawings::new(&mut stage).await?;
    // The upgraded nodes start from snapshots that the previous release wrote.
    for index in 0..NODES {
        take_snapshot(&stage.operator_at(index)?).await?;
    }
    lead(&mut stage, LAST).await?;

    for index in 0..NODES {
        let status = stage.operator.get_status(GetStatusRequest {}).await;
        let status = status.map_err(|error| broken(error.to_string()))?;
        if status.format != former {
            return Err(broken("the format rose before the last node was upgraded"));
        }

        drawings.upload_to_each_node(&mut stage).await?;
        stage.cluster.upgrade_node(index);
        restart(&mut stage, index).await?;
        if index < LAST {
            lead_older_nodes(&mut stage, index, agent.as_ref()).await?;
        }

        use_former_cli(cli, &mut stage, index).await?;
        if let Some(agent) = &agent {
            agent.reports(&stage).await?;
        }
    }

    let began = Instant::now();
    let (present, took) = (raised(&stage.operator).await?, began.elapsed());
    ensure!(present > former, "--former writes format {former} like this release; name an older one");
    let note =
        format!("format {present} instead of {former} was written within {took:.1?} of the last upgrade");
    stage.account.notes.push(note);
    drawings.are_served_at_once(&stage).await?;
    drawings.upload_to_each_node(&mut stage).await?;
    drawings.survive_each_loss(&mut stage).await?;
    // And on, in the new format, through one more restart of all.
    for index in 0..NODES {
        restart(&mut stage, index).await?;
    }
    use_former_cli(cli, &mut stage, NODES).await?;
    if let Some(agent) = &agent {
        agent.reports(&stage).await?;
        agent.completes_bookings(&mut stage).await?;
    }
    stage.finish().await
}

/// Makes a node the leader.
async fn lead(stage: &mut Stage, index: usize) -> anyhow::Result<()> {
    // From here on the leader changes on purpose.
    stage.was_calm(Instant::now())?;

    let node_id = stage.cluster.as_member(index).id;
    let moved = stage.operator.transfer_leader(TransferLeaderRequest { node_id }).await;
    moved
        .map_err(|error| broken(format!("leadership could not be transferred to node {node_id}: {error}")))?;
    Ok(())
}

/// An upgraded node leads a cluster of the previous format. It serves reads, takes reports and a snapshot, and tells a
/// buyer to retry. The same request then succeeds under a leader of the previous release.
async fn lead_older_nodes(
    stage: &mut Stage,
    index: usize,
    agent: Option<&FormerAgent>,
) -> anyhow::Result<()> {
    let blueprint = &stage.alliance.blueprint;
    let request =
        Orders::new(blueprint.seed, index, blueprint.start_s, &format!("upgrade-{index}")).request();
    let buyer = stage.cluster.client(&format!("buyer:{}", command::BUYER), index)?;

    lead(stage, index).await?;
    is_told_to_retry(&buyer.at(&stage.cluster.endpoints()[index])?, &request).await?;
    stage.serves(index).await?;
    take_snapshot(&stage.operator_at(index)?).await?;
    if let Some(agent) = agent {
        agent.reports(stage).await?;
    }

    lead(stage, LAST).await?;
    let answer =
        buyer.book(request.clone()).await.map_err(|error| broken(format!("the retry failed: {error}")))?;
    stage.book().ledger.booked(command::BUYER, request, &answer.booking.unwrap_or_default());
    stage.answers_after(Instant::now()).await?;
    Ok(())
}

/// Breaks unless the booking fails as unavailable because of the upgrade.
async fn is_told_to_retry(buyer: &Client, request: &BookRequest) -> anyhow::Result<()> {
    let (buyer, began) = (buyer.with_attempts(1)?, Instant::now());
    loop {
        let Err(error) = buyer.book(request.clone()).await else {
            return Err(broken("an upgraded leader took a booking in the previous format"));
        };
        if error.kind == ErrorKind::Unavailable && error.reason() == "UPGRADING" {
            return Ok(());
        }
        if error.kind == ErrorKind::Refused || began.elapsed() > ANSWERS_WITHIN {
            return Err(broken(format!("an upgraded leader did not tell a buyer to retry: {error}")));
        }

        // The new leader is not ready yet.
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

async fn take_snapshot(operator: &Client) -> anyhow::Result<()> {
    let patient = operator.with_patience(SNAPSHOT_WAIT, SNAPSHOT_WAIT);
    patient.take_snapshot(TakeSnapshotRequest {}).await.map(drop).context("taking a snapshot")
}

/// Books and lists with the previous release's command line.
async fn use_former_cli(program: &Path, stage: &mut Stage, round: usize) -> anyhow::Result<()> {
    let (id, _) = command::book_and_list(program, stage, round).await?;
    let upgraded = NODES.min(round + 1);
    stage
        .account
        .notes
        .push(format!("the previous CLI booked and listed {id} with {upgraded} nodes upgraded"));
    Ok(())
}

/// Waits until the cluster writes the newest format that all its nodes read, and returns that format.
async fn raised(operator: &Client) -> anyhow::Result<u32> {
    let began = Instant::now();
    loop {
        let status =
            operator.get_status(GetStatusRequest {}).await.map_err(|error| broken(error.to_string()))?;
        let (format, newest) = (status.format, status.format_max);
        if format == newest {
            return Ok(format);
        }
        if began.elapsed() > RAISED_WITHIN {
            return Err(broken(format!("the format is {format} and not {newest} after {RAISED_WITHIN:?}")));
        }

        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// A node dies with its disk, the leader first; it is removed, and a new one under a new id takes its place.
pub(crate) async fn replace_node(run: &Run) -> anyhow::Result<Account> {
    let mut stage = Stage::busy(run).await?;
    for round in 0..run.rounds {
        let index = if round == 0 { stage.leader().await? } else { round % NODES };
        let began = Instant::now();
        stage.check_alive()?;
        stage.cluster.kill_node(index).await?;
        std::fs::remove_dir_all(stage.cluster.folder(index)).context("losing a disk")?;
        stage.leader().await?;
        let node_id = stage.cluster.replace_node(index)?;
        let removed = stage.operator.remove_node(RemoveNodeRequest { node_id }).await;
        removed.map_err(|error| broken(format!("node {node_id} could not be removed: {error}")))?;
        stage.cluster.start_node(index)?;
        join(&stage, index).await?;
        stage.recovers(began, Instant::now()).await?;
    }
    stage.finish().await
}

/// Adds a node that has just been started.
pub(crate) async fn join(stage: &Stage, index: usize) -> anyhow::Result<()> {
    let began = Instant::now();
    let node = stage.cluster.as_member(index);
    loop {
        let request = AddNodeRequest { node: Some(node.clone()) };
        match stage.operator.add_node(request).await {
            Ok(_) => return Ok(()),
            // It is not up yet.
            Err(error) if began.elapsed() > ANSWERS_WITHIN => {
                return Err(broken(format!("node {} could not be added: {error}", node.id)));
            }
            Err(_) => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
}
