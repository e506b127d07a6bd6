//! `millpool-mtconnect-replay`: serves a recorded day as an MTConnect agent.

use anyhow::Context;
use clap::Parser;
use flate2::read::GzDecoder;
use millpool_agent_core::os;
use millpool_agent_mtconnect::replay::{Options, Replay};
use std::fs::File;
use std::io::Read;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How much of a file is read, after unpacking.
const FILE_BYTES_MAX: u64 = 1 << 30;

/// An MTConnect agent that serves a recorded day: probe, current, sample and streaming sample.
///
/// SIGUSR1 simulates a restart of the MTConnect agent: a new instanceId, sequence numbers from 1, and all streams
/// closed. SIGTERM and SIGINT stop it.
#[derive(Debug, Parser)]
#[command(name = "millpool-mtconnect-replay", version)]
struct Flags {
    /// The device model, an MTConnectDevices document; gzipped if its name ends in .gz.
    devices: PathBuf,
    /// The recording, SHDR lines; gzipped if its name ends in .gz.
    recording: PathBuf,
    /// The device's name in the model [default: the recording's file name up to the first dash].
    #[arg(long)]
    device: Option<String>,
    /// Address to listen on.
    #[arg(long, default_value = "127.0.0.1")]
    listen: IpAddr,
    /// Port to listen on.
    #[arg(long, default_value_t = 5000)]
    port: u16,
    /// Recorded seconds per real second.
    #[arg(long, default_value_t = 1.0)]
    speed: f64,
    /// Buffer size, in observations.
    #[arg(long, default_value_t = 16_384)]
    buffer: usize,
    /// Skip gaps in the recording that are longer than this many seconds.
    #[arg(long, default_value_t = 3600)]
    skip_gap_s: u64,
    /// Shift the recording so that it starts at this time, RFC 3339 [default: the recorded times].
    #[arg(long)]
    start_at: Option<String>,
}

#[tokio::main(worker_threads = 2)]
async fn main() -> anyhow::Result<()> {
    tracing_subscriber::fmt().with_writer(std::io::stderr).init();
    let flags = Flags::parse();
    anyhow::ensure!(flags.speed > 0.0, "--speed {}: expected a number greater than 0", flags.speed);
    anyhow::ensure!(flags.buffer > 0, "--buffer 0: expected at least 1");
    let (devices, recording) = (read(&flags.devices)?, read(&flags.recording)?);
    let named =
        flags.recording.file_name().and_then(|name| name.to_str()).and_then(|name| name.split('-').next());
    let device = flags.device.or(named.map(str::to_owned)).context("--device is required")?;
    let start_at =
        flags.start_at.map(|text| text.parse::<jiff::Timestamp>().context("--start-at")).transpose()?;
    let options = Options {
        speed: flags.speed,
        buffer: flags.buffer,
        gap_skipped: Duration::from_secs(flags.skip_gap_s),
        start_at_ms: start_at.map(jiff::Timestamp::as_millisecond),
        ..Options::new(&device)
    };
    let replay = Replay::new(&devices, &recording, options)?;
    let address = SocketAddr::new(flags.listen, flags.port);
    let listener =
        tokio::net::TcpListener::bind(address).await.with_context(|| format!("listening on {address}"))?;
    tracing::info!(%address, device, speed = flags.speed, "serving");
    tokio::spawn(restart_on_signal(replay.clone()));
    let feeding = replay.clone();
    tokio::spawn(async move {
        feeding.feed().await;
        tracing::info!("the recording has ended; serving its last values");
    });
    tokio::select! {
        served = axum::serve(listener, replay.router()) => served.context("serving"),
        stopped = os::stop_requested() => stopped.context("installing signal handlers"),
    }
}

/// Reads a text file, which is gzipped if its name says so.
fn read(path: &Path) -> anyhow::Result<String> {
    let context = || format!("reading {}", path.display());
    let file = File::open(path).with_context(context)?;
    let is_gzipped = path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("gz"));
    let content: Box<dyn Read> = if is_gzipped { Box::new(GzDecoder::new(file)) } else { Box::new(file) };

    let mut bytes = Vec::new();
    content.take(FILE_BYTES_MAX).read_to_end(&mut bytes).with_context(context)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

async fn restart_on_signal(replay: Replay) {
    let Ok(mut restart) = os::user_signals() else { return };
    while restart.recv().await.is_some() {
        replay.restart();
        tracing::info!("restarted with a new instanceId");
    }
}
