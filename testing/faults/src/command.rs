//! The `millpool` command during failovers: it books, lists and watches, and its user must not notice them.

use crate::check::broken;
use crate::stage::{Account, OPERATOR, Run, Stage};
use anyhow::{Context as _, ensure};
use jiff::{Timestamp, tz::TimeZone};
use millpool_cli::{Clock, json};
use millpool_demo::cluster::Cluster;
use millpool_proto::v1::{BookRequest, BookResponse, Booking, Objective, Order, Terms};
use rand::RngExt as _;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Output, Stdio};
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};

/// Who types.
pub(crate) const BUYER: &str = "commander";
/// A command is done within this, whoever has died.
const DONE_WITHIN: Duration = Duration::from_secs(5);
/// The watch has told everything within this.
const TOLD_WITHIN: Duration = Duration::from_secs(10);

/// A node dies, mostly the leader, a command is typed at once, and the node comes back. All the while a watch runs.
pub(crate) async fn run(run: &Run) -> anyhow::Result<Account> {
    let mut stage = Stage::busy(run).await?;
    let mut random = run.random();
    stage.acquaint(BUYER).await?;
    let program = run.bin_dir.join("millpool");
    let (mut watch, told) = watch(&program, &stage).await?;
    let (mut booked, mut longest) = (BTreeSet::new(), Duration::ZERO);
    for round in 0..run.rounds {
        let victim = if round % 3 == 2 { random.random_range(0..3) } else { stage.leader().await? };
        let began = Instant::now();
        stage.cluster.kill_node(victim).await?;
        let (id, booked_at) = book_and_list(&program, &stage, round).await?;
        longest = longest.max(booked_at - began);
        booked.insert(id);
        stage.cluster.start_node(victim)?;
        stage.recovers(began, Instant::now()).await?;
    }
    let seen = told.until_all(&booked).await?;
    if let Some(ended) = watch.try_wait()? {
        return Err(broken(format!("the watch has ended: {ended}")));
    }
    watch.kill().await?;
    let commands = 2 * run.rounds;
    stage.account.notes.push(format!(
        "{commands} commands all ended with exit code 0, a booking at most {:.2} s after the kill; the watch reported {} of \
         {} bookings",
        longest.as_secs_f64(),
        booked.intersection(&seen).count(),
        booked.len()
    ));
    stage.finish().await
}

/// Books with `program` as [`BUYER`] and finds the booking in its list. Returns the booking's id and when it was booked.
pub(crate) async fn book_and_list(
    program: &Path,
    stage: &Stage,
    round: usize,
) -> anyhow::Result<(String, Instant)> {
    let (request_id, reference) = (format!("typed-{round}"), format!("commander-{round}"));
    let booking = book(program, stage, &request_id, &reference).await?;
    let booked_at = Instant::now();
    let id = booking.id.clone();
    let terms = Some(Terms { objective: Objective::Cheapest.into(), ..Terms::default() });
    // The server has added the material ids.
    let order = booking.order.clone().map(|order| Order { material_ids: Vec::new(), ..order });
    let request = BookRequest { request_id, order, terms, ..BookRequest::default() };
    stage.book().ledger.booked(BUYER, request, &booking);
    let listed = done(program, stage, &["list"]).await?;
    let bookings = listed["bookings"].as_array().map_or(&[][..], Vec::as_slice);
    if !bookings.iter().any(|booking| booking["id"] == *id) {
        return Err(broken(format!("{id} was booked, and is not in the list right after it")));
    }
    Ok((id, booked_at))
}

/// Types a booking. Answers with what was booked.
async fn book(program: &Path, stage: &Stage, request_id: &str, reference: &str) -> anyhow::Result<Booking> {
    let what = "book --quantity 1 --material steel --size 120x80x40 --mass 2kg --due +30d --cheapest --op";
    let mut words: Vec<&str> = what.split(' ').collect();
    // The checks retry with the order as booked. That equals the order as sent only if the server chooses no pause rule.
    words.push("cmm family=F2 setup=5m run=3m splittable");
    words.extend(["--request-id", request_id, "--reference", reference]);
    let answer = done(program, stage, &words).await?;
    let clock = Clock { now: Timestamp::now(), zone: TimeZone::UTC };
    let answer: BookResponse = json::read("BookResponse", answer, &clock).map_err(anyhow::Error::msg)?;
    answer.booking.context("what was booked")
}

/// Applies the recommended preset as the operator.
pub(crate) async fn apply_preset(program: &Path, cluster: &Cluster) -> anyhow::Result<()> {
    let mut command = command(program, cluster, &["policy", "preset", "recommended"]);
    let said = command.env("MILLPOOL_TOKEN", OPERATOR).output().await;
    let said = said.with_context(|| format!("running {}", program.display()))?;

    ensure!(said.status.success(), "applying the preset: {}", String::from_utf8_lossy(&said.stderr));
    Ok(())
}

fn command(program: &Path, cluster: &Cluster, words: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(words).arg("--json").arg("--endpoints").arg(cluster.endpoints().join(","));
    command.env("MILLPOOL_TOKEN", format!("buyer:{BUYER}")).stdin(Stdio::null()).kill_on_drop(true);
    command
}

/// Runs a command, which must do what it is told. Answers with what it said.
async fn done(program: &Path, stage: &Stage, words: &[&str]) -> anyhow::Result<Value> {
    let mut command = command(program, &stage.cluster, words);
    let said: Output = tokio::time::timeout(DONE_WITHIN, command.output())
        .await
        .map_err(|_| broken(format!("millpool {} was not done within {DONE_WITHIN:?}", words[0])))??;
    if said.status.code() != Some(0) {
        let notices = String::from_utf8_lossy(&said.stderr).into_owned();
        return Err(broken(format!("millpool {} ended with {}: {notices}", words[0], said.status)));
    }
    serde_json::from_slice(&said.stdout).context("the command's JSON")
}

/// What a watch has told so far.
struct Told(tokio::sync::watch::Receiver<BTreeSet<String>>);

impl Told {
    /// Breaks unless all of these have been told soon.
    async fn until_all(mut self, booked: &BTreeSet<String>) -> anyhow::Result<BTreeSet<String>> {
        let all = self.0.wait_for(|told| booked.is_subset(told));
        if let Ok(Ok(told)) = tokio::time::timeout(TOLD_WITHIN, all).await {
            return Ok(told.clone());
        }
        let missing: Vec<String> = booked.difference(&self.0.borrow()).cloned().collect();
        Err(broken(format!("the watch has not reported {}", missing.join(", "))))
    }
}

/// `millpool watch`, and the bookings that it tells of.
async fn watch(program: &Path, stage: &Stage) -> anyhow::Result<(Child, Told)> {
    let mut watch = command(program, &stage.cluster, &["watch"]);
    let mut process = watch.stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let mut lines = BufReader::new(process.stdout.take().context("the watch's output")?).lines();
    let (to, told) = tokio::sync::watch::channel(BTreeSet::new());
    tokio::spawn(async move {
        while let Ok(Some(line)) = lines.next_line().await {
            let Ok(message) = serde_json::from_str::<Value>(&line) else { continue };
            let ids = message["bookings"].as_array().into_iter().flatten().filter_map(|b| b["id"].as_str());
            let ids: Vec<String> = ids.map(str::to_owned).collect();
            to.send_modify(|told: &mut BTreeSet<String>| told.extend(ids));
        }
    });
    Ok((process, Told(told)))
}
