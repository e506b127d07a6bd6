//! The end of a run: everything stops, and every promise and invariant is checked on the slow clock.

use crate::outage::Outage;
use crate::pace::{self, NO_SEARCH};
use crate::report::{self, Report};
use crate::stage::{REQUEST_ID_KEEP_S, Stage};
use crate::{month_end, shaft, visitor};
use anyhow::{Context as _, ensure};
use millpool_cli::client::Client;
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::checks::evidence::{self, Evidence};
use millpool_demo::checks::{Fault, agreement, custody, logs, plan, promises, said};
use millpool_demo::cluster::Cluster;
use millpool_demo::everyday::own;
use millpool_demo::ledger::Standing;
use millpool_demo::patience::{PATIENCE, eventually};
use millpool_demo::spreadsheets;
use millpool_proto::v1::{Action, Booking, BookingStatus, DisturbanceCause, Fulfilment};
use std::path::{Path, PathBuf};
use std::time::Instant;

/// Acknowledged requests that are repeated.
const REPEATED_MAX: usize = 400;

/// Ends everything, and checks everything.
pub(crate) async fn close(stage: Stage, outage: Option<Outage>) -> anyhow::Result<Report> {
    let Stage { args, bin_dir, alliance, pace, mut cluster, operator, market, observer, imported, .. } =
        stage;
    let mut faults = stage.staff.await?;
    faults.extend(stage.estimators.await?);
    let mut planners = stage.planners.await?;
    faults.extend(planners.refusal.take().filter(|_| args.seconds.is_some()));
    let witness = args.data.join("agents").join(&alliance.plants[0].id);
    eventually("waiting for an agent's audit checkpoint", async || month_end::checkpoints(&witness)).await?;
    stage.agents.stop_within(PATIENCE).await?;
    // Without the optimiser and the fast clock's timeouts, the state stays still for as long as it takes to read it.
    let clock = pace::change(&mut cluster, NO_SEARCH, |now_s| pace.slow(now_s)).await?;

    let clients = |buyer: &str| market.client_of(buyer);
    let in_doubt = said::settle_doubts(&clients, &market.ledger).await;
    // In a long run, the first request ids have expired.
    let kept_from_s = clock.now_s() - i64::from(REQUEST_ID_KEEP_S) + DAY_S;
    let remembered = market.tally().booked_at_s.iter().rev().take_while(|at_s| **at_s > kept_from_s).count();
    let (retry_faults, repeated) = said::repeat(&clients, &market.ledger, remembered.min(REPEATED_MAX)).await;
    faults.extend(retry_faults);
    let evidence = stable_evidence(&operator, &alliance).await.context("reading the bookings")?;
    if !evidence.at_one_revision {
        faults.push(Fault::new("the state becomes stable", "it changed during every read"));
    }
    if in_doubt > 0 {
        faults
            .push(Fault::new("every request eventually gets a response", format!("{in_doubt} are in doubt")));
    }
    let fulfilments = custody::gather(&operator, &evidence.bookings).await.context("reading the jobs")?;
    faults.extend(fulfilments.iter().flat_map(custody::judge));
    let own = planners.review(&operator, &mut faults).await.context("reading the own work")?;
    let comparison =
        eventually("comparing the plan", async || Ok(operator.compare_plan(Default::default()).await?))
            .await?;
    let is_visitor = |buyer: &str| {
        buyer == visitor::BUYER || alliance.members.iter().any(|member| buyer == own::buyer_of(&member.id))
    };
    let mut by_hand = Vec::new();
    for (booking, fulfilment) in evidence.bookings.iter().zip(&fulfilments) {
        let lacked_material = has_lacked_material(booking, fulfilment);
        for ledger in [&market.ledger, &imported].into_iter().filter(|_| lacked_material) {
            ledger.postponed(&booking.id, fulfilment.promised_by_s);
            // An order whose material is missing again and again is cancelled.
            if booking.status() == BookingStatus::Cancelled {
                ledger.now_stands(&booking.id, Standing::Cancelled);
            }
        }
        by_hand.extend((lacked_material || is_visitor(&booking.buyer)).then_some(booking.id.as_str()));
    }
    // Only the visitor knows what they have booked and amended.
    let simulated = evidence.bookings.iter().filter(|booking| !is_visitor(&booking.buyer));
    let (from_table, others): (Vec<_>, Vec<_>) =
        simulated.cloned().partition(|booking| booking.buyer == spreadsheets::BUYER);
    faults.extend(said::judge(&market.ledger, &others));
    faults.extend(said::judge(&imported, &from_table));
    let edited = visitor::as_edited(&operator, &alliance).await?;
    let registry = if args.seconds.is_some() { &alliance } else { &edited };
    faults.extend(plan::judge(registry, &evidence.policy, &evidence.plan, &evidence.bookings));
    let (promises, broken) = promises::judge(&evidence.bookings);
    faults.extend(broken);
    let settlement = month_end::close(&operator, &evidence.bookings, &by_hand, &mut faults)
        .await
        .context("closing the month")?;
    faults.extend(month_end::audit(&operator, &settlement, &witness).await?);
    let agreed = agreement::compare(&cluster, PATIENCE).await;
    let agreed_at = agreed.map_err(|fault| faults.push(fault)).ok();
    let drawing = draw(&bin_dir, &cluster, &alliance, &args.data).await?;
    let tally = market.tally().clone();
    let tasks_waiting = visitor::waiting_tasks(&cluster).await?.len();
    let mut seen = observer.seen();
    drop(observer);
    // The observer samples, and may have missed that optimisation.
    seen.moved = seen.moved.max(stage.moved.unwrap_or(0));
    if let Some(lost) = outage.map(|outage| outage.bookings_lost).filter(|lost| *lost > 0) {
        faults.push(Fault::new("a failover loses nothing", format!("{lost} bookings were missing after it")));
    }
    if stage.moved == Some(0) {
        faults.push(Fault::new("the plan improves in the background", "no optimisation moved anything"));
    }
    cluster.stop().await?;
    faults.extend(logs::judge(&args.data.join("logs")).context("reading the logs")?);
    if !args.keep {
        tidy(&args.data)?;
    }
    Ok(Report {
        alliance,
        tally,
        seen,
        evidence,
        fulfilments,
        promises,
        own,
        comparison,
        outage,
        faults,
        repeated,
        agreed_at,
        settlement,
        drawing,
        tasks_waiting,
    })
}

/// Reads the bookings and the plan until both are of one revision.
async fn stable_evidence(operator: &Client, alliance: &Alliance) -> anyhow::Result<Evidence> {
    let began = Instant::now();
    loop {
        // The shaft was made before the start.
        let evidence = evidence::gather(operator, alliance.blueprint.start_s - shaft::HEAD_START_S).await?;
        if evidence.at_one_revision || began.elapsed() > PATIENCE {
            return Ok(evidence);
        }
    }
}

/// Whether a booking got a new promise for lack of material. A visitor can report that, and it times out when the
/// simulated staff fall days behind the fast clock.
fn has_lacked_material(booking: &Booking, fulfilment: &Fulfilment) -> bool {
    booking.disturbances.iter().any(|it| it.cause() == DisturbanceCause::MaterialMissing)
        || fulfilment.timeline.iter().any(|event| event.action() == Action::ReportMaterialMissing)
}

/// Draws the plan through the command that everybody has.
async fn draw(
    bin_dir: &Path,
    cluster: &Cluster,
    alliance: &Alliance,
    data: &Path,
) -> anyhow::Result<PathBuf> {
    let drawing = data.join("plan.svg");
    let span = alliance.span();
    let output = tokio::process::Command::new(bin_dir.join("millpool"))
        .args(["--timeout", &format!("{}s", PATIENCE.as_secs())])
        .args(["--endpoints", &cluster.endpoints().join(","), "plan", "--group", "plant"])
        .args(["--from", &report::instant(span.start_s), "--until", &report::instant(span.end_s)])
        .arg("--svg")
        .arg(&drawing)
        .env("MILLPOOL_TOKEN", "operator:demo")
        .output()
        .await
        .context("starting millpool plan")?;
    ensure!(output.status.success(), "millpool plan: {}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(drawing)
}

/// Leaves the logs and the drawing.
fn tidy(data: &Path) -> anyhow::Result<()> {
    for folder in ["node-1", "node-2", "node-3", "agents"] {
        let folder = data.join(folder);
        if folder.exists() {
            std::fs::remove_dir_all(&folder).with_context(|| format!("removing {}", folder.display()))?;
        }
    }
    Ok(())
}
