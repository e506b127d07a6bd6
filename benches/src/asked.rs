//! Latency of indicator queries and of the leader's metrics page.

use crate::report::Results;
use crate::sample::{Done, Sample};
use crate::stage::Stage;
use anyhow::{Context as _, ensure};
use millpool_proto::v1::{GetIndicatorsRequest, IndicatorGrain as Grain, IndicatorGroup as Group};
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// Each is asked so often, one after the other.
const TIMES: usize = 20;
/// A page must be here whole within this.
const PATIENCE: Duration = Duration::from_secs(30);

/// Asks for the indicators of the last week, and for the metrics. `plant` is one whose machines are asked for by shift.
pub(crate) async fn run(stage: &Stage, plant: &str, results: &mut Results) -> anyhow::Result<()> {
    let ways = [
        ("the alliance by day", Group::All, Grain::Day, ""),
        ("plants by day", Group::Plant, Grain::Day, ""),
        ("machines in total", Group::Machine, Grain::Whole, ""),
        ("a plant's machines by shift", Group::Machine, Grain::Shift, plant),
    ];
    let client = stage.client("operator:load", 0)?;
    for (what, group, grain, plant_id) in ways {
        let (mut sample, mut rows) = (Sample::new()?, 0);
        for _ in 0..TIMES {
            let request = GetIndicatorsRequest {
                group: group.into(),
                grain: grain.into(),
                plant_id: plant_id.to_owned(),
                ..GetIndicatorsRequest::default()
            };
            let since = Instant::now();
            rows = client.get_indicators(request).await?.indicators.len();
            add(&mut sample, since);
        }
        ensure!(rows > 0, "no indicators of {what}");
        results.add(&format!("indicators of {what}, {rows} rows"), 1, &sample);
    }
    let (mut sample, mut bytes) = (Sample::new()?, 0);
    for _ in 0..TIMES {
        let since = Instant::now();
        bytes = metrics_page(stage).await?.len();
        add(&mut sample, since);
    }
    results.add(&format!("the leader's metrics, {} KiB", bytes >> 10), 1, &sample);
    Ok(())
}

fn add(sample: &mut Sample, since: Instant) {
    sample.count(since.elapsed(), Done::Well);
    sample.elapsed += since.elapsed();
}

/// The leader's metrics.
pub(crate) async fn metrics_page(stage: &Stage) -> anyhow::Result<String> {
    let address =
        stage.metrics_address().context("this workload needs a cluster started by millpool-load")?;
    tokio::time::timeout(PATIENCE, page(address)).await.context("fetching the metrics page")?
}

async fn page(address: &str) -> anyhow::Result<String> {
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(format!("GET /metrics HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes()).await?;
    let mut page = String::new();
    stream.read_to_string(&mut page).await?;
    ensure!(page.contains("millpool_plants_silent"), "unexpected metrics page: {page:.100}");
    Ok(page)
}
