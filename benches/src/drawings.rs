//! A large drawing on three nodes with their default stores: the time until it is acknowledged, the memory that it takes, and
//! its effect on bookings.

use crate::args::Args;
use crate::calls::book_during;
use crate::report::{Results, median};
use crate::stage::{Stage, memory_bytes};
use crate::targets;
use anyhow::{Context as _, ensure};
use millpool_cli::client::drawings::is_content_of;
use millpool_demo::cluster::{Cluster, NODES};
use millpool_demo::setup;
use millpool_proto::v1::UploadDrawingRequest;
use millpool_proto::v1::drawing_service_client::DrawingServiceClient;
use prost::bytes::Bytes;
use rand::{Rng as _, SeedableRng as _, rngs::StdRng};
use std::time::{Duration, Instant};

const OWNER: &str = "designer";
/// Size of one message of an upload, as in the client library.
const PART_BYTES: usize = 256 << 10;
const BUYERS: usize = 2;
/// Between a buyer's bookings, so that they leave most of the processors to the upload.
const PAUSE: Duration = Duration::from_millis(20);
const FORMAT_WAIT: Duration = Duration::from_secs(30);
/// How long nodes may go on copying a drawing after its acknowledgement.
const COPIES_WAIT: Duration = Duration::from_secs(150);

struct Measured {
    /// The median over the nodes that took an upload.
    upload_s: f64,
    /// Of the node that needed most.
    extra_mb: f64,
    slowest_booking_ms: f64,
    failed_bookings: u64,
}

pub(crate) async fn run(args: &Args, megabytes: usize, results: &mut Results) -> anyhow::Result<()> {
    let baseline = match args.for_baseline() {
        Some(baseline) => Some(measure(&baseline, megabytes, "baseline: ", results).await?),
        None => None,
    };
    let measured = measure(args, megabytes, "", results).await?;
    if let Some(baseline) = baseline {
        results.check(&targets::DRAWING_TIME, measured.upload_s / baseline.upload_s);
    }
    results.check(&targets::DRAWING_MEMORY, measured.extra_mb);
    results.check(&targets::BESIDE_DRAWING, measured.slowest_booking_ms);
    results.check(&targets::IN_VAIN, measured.failed_bookings as f64);
    Ok(())
}

async fn measure(
    args: &Args,
    megabytes: usize,
    prefix: &str,
    results: &mut Results,
) -> anyhow::Result<Measured> {
    let stage = Stage::set_up(args).await?;
    setup::wait_for_format(&stage.client("operator:load", 0)?, FORMAT_WAIT).await?;
    let cluster = stage.own.as_ref().context("this workload needs a cluster started by millpool-load")?;
    let (seed, bytes) = (args.seed, megabytes << 20);
    let files = tokio::task::spawn_blocking(move || files(seed, bytes)).await?;
    let (alone, beside) = files.split_at(NODES);

    let before = reset_peaks(cluster)?;
    let seconds = upload_to_each_node(cluster, alone).await?;
    let extra_mb = extra_mb(cluster, &before)?;
    results.note(format!(
        "{prefix}{megabytes} MB acknowledged by each node in {seconds:.2?} s; extra peak memory {extra_mb:.1?} MB"
    ));

    let buyers = stage.buyers(BUYERS)?;
    let idle = async {
        tokio::time::sleep(Duration::from_secs(args.seconds)).await;
        Ok(())
    };
    let (without, ()) = book_during(&buyers, PAUSE, idle).await?;
    results.add(&format!("{prefix}book without uploads"), BUYERS, &without);
    let (during, _) = book_during(&buyers, PAUSE, upload_to_each_node(cluster, beside)).await?;
    results.add(&format!("{prefix}book during uploads"), BUYERS, &during);
    stage.tear_down().await?;
    Ok(Measured {
        upload_s: median(seconds),
        extra_mb: extra_mb.into_iter().fold(0.0, f64::max),
        slowest_booking_ms: during.ms(1.0),
        failed_bookings: during.told().map(|(_, count)| count).sum(),
    })
}

/// Two distinct PDF files for each node. They are overlapping parts of one buffer.
fn files(seed: u64, bytes: usize) -> Vec<Bytes> {
    const MAGIC: &[u8] = b"%PDF-1.7";
    let mut all = vec![0; bytes + 2 * NODES * MAGIC.len()];
    StdRng::seed_from_u64(seed).fill_bytes(&mut all);
    all.chunks_mut(MAGIC.len()).take(2 * NODES).for_each(|start| start.copy_from_slice(MAGIC));
    let all = Bytes::from(all);
    (0..2 * NODES).map(|number| all.slice(number * MAGIC.len()..).slice(..bytes)).collect()
}

/// Returns the time of each upload, seconds. The next begins when the nodes have finished copying the last.
async fn upload_to_each_node(cluster: &Cluster, files: &[Bytes]) -> anyhow::Result<Vec<f64>> {
    let mut seconds = Vec::new();
    for (address, content) in cluster.endpoints().into_iter().zip(files) {
        let (took, sha256) = tokio::spawn(upload(address, content.clone())).await??;
        seconds.push(took.as_secs_f64());
        let copies = || {
            let has =
                |index: &usize| cluster.folder(*index).join("drawings").join(OWNER).join(&sha256).exists();
            (0..NODES).filter(has).count()
        };
        let began = Instant::now();
        // A release that does not replicate keeps one copy.
        while ![1, NODES].contains(&copies()) {
            ensure!(
                began.elapsed() < COPIES_WAIT,
                "{} nodes have the drawing after {COPIES_WAIT:?}",
                copies()
            );
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(seconds)
}

/// Returns the time until the acknowledgement, and the hash. The client library would add the time of its own hashing.
async fn upload(address: String, content: Bytes) -> anyhow::Result<(Duration, String)> {
    let mut client = DrawingServiceClient::connect(format!("http://{address}")).await?;
    let part = |start: usize| UploadDrawingRequest {
        name: "part.pdf".into(),
        part: content.slice(start..content.len().min(start + PART_BYTES)),
    };
    let parts: Vec<_> = (0..content.len()).step_by(PART_BYTES).map(part).collect();
    let mut request = tonic::Request::new(futures::stream::iter(parts));
    request.metadata_mut().insert("authorization", format!("Bearer buyer:{OWNER}").parse()?);
    let began = Instant::now();
    let response = client.upload_drawing(request).await.context("uploading a drawing")?;
    let (took, drawing) = (began.elapsed(), response.into_inner().drawing.unwrap_or_default());
    let sha256 = drawing.sha256.clone();
    let is_whole = tokio::task::spawn_blocking(move || is_content_of(&drawing, &content)).await?;
    ensure!(is_whole, "the acknowledged drawing differs from the upload");
    Ok((took, sha256))
}

/// Makes the kernel forget each node's peak memory, and returns its resident memory, bytes.
fn reset_peaks(cluster: &Cluster) -> anyhow::Result<Vec<u64>> {
    let reset = |index| {
        let process = cluster.process_id(index).context("a node has stopped")?;
        std::fs::write(format!("/proc/{process}/clear_refs"), "5")
            .context("resetting a node's peak memory")?;
        memory_bytes(process, "VmRSS:").context("reading a node's memory")
    };
    (0..NODES).map(reset).collect()
}

fn extra_mb(cluster: &Cluster, before: &[u64]) -> anyhow::Result<Vec<f64>> {
    let extra = |(index, before): (usize, &u64)| {
        let peak = cluster.process_id(index).and_then(|process| memory_bytes(process, "VmHWM:"));
        Ok(peak.context("reading a node's peak memory")?.saturating_sub(*before) as f64 / 1e6)
    };
    before.iter().enumerate().map(extra).collect()
}
