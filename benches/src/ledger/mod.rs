//! Ledger workload: statements, month end and memory after a year of charged bookings.
//!
//! The year is restored from a backup, and two nodes join. Added memory is the first node's resident memory after it has served
//! statements, less that of a node with the same bookings and no ledger.
//! Both have the travellers and price lines.

mod history;

use crate::args::Ledger;
use crate::pace::Pace;
use crate::report::Results;
use crate::stage::Stage;
use crate::{calls, targets};
use anyhow::{Context as _, ensure};
use history::History;
use millpool_cli::client::Client;
use millpool_demo::cluster::{Cluster, NODES};
use millpool_proto::v1;
use std::path::Path;
use std::time::{Duration, Instant};

/// How long a node may take.
const PATIENCE: Duration = Duration::from_secs(600);
/// Clients that book while the month closes.
const CLIENTS: usize = 16;

pub(crate) async fn run(stage: &mut Stage, args: &Ledger, results: &mut Results) -> anyhow::Result<()> {
    let bookings = args.bookings;
    let (full, bare) = (stage.folder()?.join("full.backup"), stage.folder()?.join("bare.backup"));
    eprintln!("making a year of {bookings} bookings");
    let end = stage.alliance.blueprint.start_s;
    let (history, month) = tokio::task::spawn_blocking(move || History::of(bookings, end)).await??;
    results.note(format!("ledger on disk: {} MB", history.segments.len() / 1_000_000));
    history.write(&full, &bare)?;

    let operator = stage.cluster()?.client("operator:load", 0)?.with_patience(PATIENCE, PATIENCE);
    restore(stage.cluster()?, "bare", &bare).await?;
    let without = resident_mb(stage, args).await?;
    restore(stage.cluster()?, "full", &full).await?;
    statements(&operator, [month, month.plus(-6)].map(|month| month.to_string()), results).await?;
    let with = resident_mb(stage, args).await?;
    results.note(format!("resident memory: {with:.0} MB, and {without:.0} MB without the ledger"));
    results.check(&targets::LEDGER_MEMORY, with - without);

    let (cluster, began) = (stage.cluster()?, Instant::now());
    for index in 1..NODES {
        cluster.start_node(index)?;
        while cluster.status(index).await.is_none() {
            cluster.check_alive()?;
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        operator.add_node(v1::AddNodeRequest { node: Some(cluster.as_member(index)) }).await?;
    }
    results.note(format!("two nodes joined in {:.1?}", began.elapsed()));
    millpool_demo::setup::create(&operator, &stage.alliance).await?;

    let pace = Pace::of(args.length).at(args.booking_rate.into());
    results.add(&pace.name("book"), CLIENTS, &calls::book(stage, pace, CLIENTS).await?);
    let close = async {
        tokio::time::sleep(pace.lasts() - pace.measured * 3 / 4).await;
        let began = Instant::now();
        operator
            .close_month(v1::CloseMonthRequest { month: month.to_string(), ..Default::default() })
            .await?;
        anyhow::Ok(began.elapsed())
    };
    let (beside, took) = tokio::try_join!(calls::book(stage, pace, CLIENTS), close)?;
    results.add(&pace.name("book while a month closes"), CLIENTS, &beside);
    results.check(&targets::MONTH_CLOSE, took.as_secs_f64());
    results.check(&targets::BESIDE_CLOSE, beside.ms(1.0));
    Ok(())
}

/// Replaces the cluster by one node that starts from a backup.
async fn restore(cluster: &mut Cluster, name: &str, backup: &Path) -> anyhow::Result<()> {
    for index in 0..NODES {
        if cluster.is_up(index) {
            cluster.kill_node(index).await?;
        }
    }
    cluster.begin_again(name)?;
    let output = cluster.perform(0, &["restore", &backup.to_string_lossy(), "--reason", "benchmark"]).await?;
    ensure!(output.status.success(), "restoring: {}", String::from_utf8_lossy(&output.stderr));
    cluster.start_node(0)?;
    cluster.wait_for_leader(PATIENCE).await.map(drop)
}

/// The first node's memory after a rest.
async fn resident_mb(stage: &Stage, args: &Ledger) -> anyhow::Result<f64> {
    tokio::time::sleep(Duration::from_secs(args.length.seconds)).await;
    Ok(*stage.resident_bytes().first().context("reading a node's memory")? as f64 / 1e6)
}

/// Times the statements of the largest buyer and member.
async fn statements(operator: &Client, months: [String; 2], results: &mut Results) -> anyhow::Result<()> {
    operator.list_months(Default::default()).await?;
    let mut slowest = Duration::ZERO;
    for month in months {
        for kind in [v1::AccountKind::Buyer, v1::AccountKind::Member] {
            let (account, began) =
                (Some(v1::Account { kind: kind.into(), id: history::name(0) }), Instant::now());
            let request =
                v1::GetStatementRequest { month: month.clone(), account: account.clone(), consistency: None };
            let lines = operator.get_statement(request).await?.statement.unwrap_or_default().lines.len();
            let took = began.elapsed();
            ensure!(lines > 0, "the statement for {month} is empty");
            operator
                .export_statement(v1::ExportStatementRequest {
                    month: month.clone(),
                    account,
                    ..Default::default()
                })
                .await?;
            results.note(format!(
                "{kind:?} {month}: {lines} lines in {took:.0?}, with proofs in {:.0?}",
                began.elapsed() - took
            ));
            slowest = slowest.max(took);
        }
    }
    results.check(&targets::STATEMENT, slowest.as_secs_f64());
    Ok(())
}
