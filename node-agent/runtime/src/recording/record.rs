//! `probe --record`: records the probe, and then one machine's adapter.

use super::scratch::Scratch;
use super::settings;
use crate::protocols::{self, Machine};
use anyhow::{Context as _, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use millpool_agent_core::context::{AdapterContext, Running};
use millpool_agent_core::probe::{CERTIFICATES, Report, Request};
use millpool_agent_core::protocol::Host;
use millpool_agent_core::recording::{BYTES_MAX, Entry, MACHINE, Recorder};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Writes the recording to `path`, and returns the probe's report. A failed probe is recorded too.
pub(crate) async fn record(
    request: &Request,
    path: &Path,
    probe: impl Future<Output = Result<String, String>>,
) -> anyhow::Result<String> {
    let name = path.display();
    let file =
        std::fs::File::create_new(path).with_context(|| format!("--record = {name}: expected a new file"))?;
    let recorder = Recorder::new(file, BYTES_MAX);
    let recorded = probe_and_watch(request, &recorder, probe).await;

    let summary = match recorder.finish() {
        Ok(()) => format!("The recording is in {name}. Read it before you send it"),
        Err(error) if error.kind() == ErrorKind::FileTooLarge => {
            format!("The recording in {name} ended early, at its limit of {} MiB", BYTES_MAX >> 20)
        }
        Err(error) => return Err(error).context(format!("cannot write {name}")),
    };
    let mut report = recorded.map_err(|error| anyhow!("{error:#}. {summary}"))?;
    report.note(format!("{summary}."));
    Ok(report.text)
}

async fn probe_and_watch(
    request: &Request,
    recorder: &Recorder,
    probe: impl Future<Output = Result<String, String>>,
) -> anyhow::Result<Report> {
    let configured = settings::configured(request);
    hide_credentials(recorder, Some(&request.url), request.user.as_deref(), request.password_file.as_deref());
    if let Some(machine) = &configured {
        let text = |key| settings::text(machine, key);
        hide_credentials(recorder, text("url"), text("user"), text("password_file").map(Path::new));
    }

    let probed = recorder.record(probe).await.context("the probe was cut short")?;
    recorder.add(Entry::Probe(probed.as_deref().map_or_else(String::clone, findings)));
    let mut report = Report::default();
    match probed {
        Ok(text) => report.text = text,
        Err(why) if configured.is_some() => report.note(why),
        Err(why) => return Err(anyhow!(why)),
    }

    let machine =
        configured.map_or_else(|| settings::probed(&report.text, request.machine.as_deref()), Ok)?;
    let adapter = settings::adapter(machine.clone())?;
    recorder.add(Entry::Machine(settings::shareable(&machine)));
    watch(request, recorder, &Machine { id: MACHINE.to_owned(), adapter, remote: None }).await?;
    Ok(report)
}

/// A report's comments. Its settings name the user and the files.
fn findings(report: &str) -> String {
    report.split_inclusive('\n').filter(|line| line.starts_with('#')).collect()
}

fn hide_credentials(
    recorder: &Recorder,
    url: Option<&str>,
    user: Option<&str>,
    password_file: Option<&Path>,
) {
    // The URL is split as typed, because an error also quotes one that does not parse.
    let in_url = url.and_then(|url| url.split_once("://")?.1.rsplit_once('@')?.0.split_once(':'));
    let password = password_file.and_then(|path| millpool_files::text(path).ok());
    for (user, password) in user.zip(password.as_deref().map(str::trim)).into_iter().chain(in_url) {
        recorder.hide(password);
        recorder.hide(&STANDARD.encode(format!("{user}:{password}")));
    }
}

/// Runs the machine's adapter until the time is up, the file is full or the user presses Ctrl-C.
async fn watch(request: &Request, recorder: &Recorder, machine: &Machine) -> anyhow::Result<()> {
    let wanted = request.plant.as_ref();
    let plant = request.folders.iter().find(|(plant, _)| wanted.is_none_or(|wanted| wanted == plant));
    let mut host = RecordingHost {
        plant,
        scratch: Scratch::open()?,
        stop: CancellationToken::new(),
        adapters: Vec::new(),
    };
    protocols::start(&[machine], &mut host).map_err(|error| anyhow!(error))?;

    // The adapter ends by itself after the stop, so that it closes its session.
    let timer = async {
        tokio::select! {
            () = tokio::time::sleep(Duration::from_secs(request.seconds)) => {}
            Ok(()) = tokio::signal::ctrl_c() => {}
        }
        host.stop.cancel();
        std::future::pending().await
    };
    let ended = tokio::select! {
        ended = recorder.record(futures::future::try_join_all(host.adapters)) => ended,
        never = timer => never,
    };

    host.scratch.close().await;
    ended.transpose()?;
    Ok(())
}

/// Collects the adapter, which must run in the recorded task.
struct RecordingHost<'a> {
    /// The configured plant, with its folder.
    plant: Option<&'a (String, PathBuf)>,
    scratch: Scratch,
    stop: CancellationToken,
    adapters: Vec<Running>,
}

impl Host for RecordingHost<'_> {
    fn plant(&self) -> (&str, &Path) {
        (self.plant.map_or("probe", |(id, _)| id), self.scratch.folder.path())
    }

    fn certificates(&self) -> PathBuf {
        self.plant.map_or_else(|| CERTIFICATES.into(), |(_, folder)| folder.join("opcua"))
    }

    fn context(&mut self, _machine_ids: &[&str], _commands: bool) -> AdapterContext {
        self.scratch.context(Arc::default())
    }

    fn stop(&self) -> CancellationToken {
        self.stop.clone()
    }

    fn spawn(&mut self, adapter: Running) {
        self.adapters.push(adapter);
    }
}
