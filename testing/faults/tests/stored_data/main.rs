//! Data that earlier releases stored opens whole in this release's coordinator, agent and command line.
//!
//! The binaries must be built beside `millpool-faults`; `cargo build --bins` does that.

#![allow(clippy::unwrap_used)] // In a test's helpers an unwrap is an assertion.

mod format_16;
mod format_17;
mod format_18;
mod format_19;
mod format_20;
mod listing;

use millpool_demo::clock::wall_ms;
use millpool_demo::ports::free_ports;
use serde_json::{Value, json};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

/// When format 15 was recorded. The coordinator's clock starts here, or it would forget cancelled bookings as they age.
const RECORDED_AT_MS: i64 = 1_798_362_870_000;
const PATIENCE: Duration = Duration::from_secs(60);

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scheduler/tests/fixtures").join(name)
}

fn output(command: &mut Command) -> Result<Vec<u8>, String> {
    let output = command.output().unwrap();
    match output.status.success() {
        true => Ok(output.stdout),
        false => Err(format!("{command:?}: {}", String::from_utf8_lossy(&output.stderr))),
    }
}

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

fn gunzip(name: &str) -> Vec<u8> {
    output(Command::new("gzip").arg("-dc").arg(fixture(name))).unwrap()
}

/// The first value of `old` that `new` lacks or has changed. New fields in objects are allowed.
fn difference(old: &Value, new: &Value) -> Option<String> {
    match (old, new) {
        (Value::Object(old), Value::Object(_)) => {
            old.iter().find_map(|(key, old)| Some(format!(".{key}{}", difference(old, &new[key])?)))
        }
        (Value::Array(old), Value::Array(new)) if old.len() != new.len() => {
            Some(format!(" had {} items and has {}", old.len(), new.len()))
        }
        (Value::Array(old), Value::Array(new)) => {
            let mut pairs = old.iter().zip(new).enumerate();
            pairs.find_map(|(at, (old, new))| Some(format!("[{at}]{}", difference(old, new)?)))
        }
        _ => (old != new).then(|| format!(" was {old} and is {new}")),
    }
}

/// A folder, and the processes that run in it.
struct Site {
    folder: tempfile::TempDir,
    addresses: Vec<String>,
    /// At twice the speed from this epoch, the clocks showed the time of the recording when the site was made.
    epoch_ms: String,
    processes: Vec<Child>,
}

impl Site {
    fn new(recorded_at_ms: i64) -> Self {
        let addresses = free_ports(4).unwrap().iter().map(|port| format!("127.0.0.1:{port}")).collect();
        Site {
            folder: tempfile::tempdir().unwrap(),
            addresses,
            epoch_ms: (2 * wall_ms() - recorded_at_ms).to_string(),
            processes: Vec::new(),
        }
    }

    fn command(&self, name: &str) -> Command {
        let program = Path::new(env!("CARGO_BIN_EXE_millpool-faults")).with_file_name(name);
        assert!(program.exists(), "{} is missing; build the workspace's binaries first", program.display());
        let mut command = Command::new(program);
        command.current_dir(self.folder.path()).env_clear().env("HOME", self.folder.path());
        command
    }

    fn scheduler(&self, words: &[&str]) -> Command {
        let mut command = self.command("millpool-scheduler");
        command.args(words).args([
            "--single",
            "--insecure-dev",
            "--optimise-for-ms",
            "0",
            "--data-dir",
            "data",
        ]);
        for (flag, address) in
            ["--public-listen", "--peer-listen", "--metrics-listen"].iter().zip(&self.addresses)
        {
            command.arg(flag).arg(address);
        }
        command.args(["--clock-scale", "2", "--clock-epoch-ms", &self.epoch_ms]);
        command
    }

    fn start(&mut self, mut command: Command) {
        let log = File::options().create(true).append(true).open(self.folder.path().join("log")).unwrap();
        self.processes.push(command.stderr(log).spawn().unwrap());
    }

    fn start_agent(&mut self) {
        let settings = self.folder.path().join("agent.toml");
        let text = std::fs::read_to_string(&settings).unwrap().replace("127.0.0.1:21110", &self.addresses[0]);
        std::fs::write(settings, text).unwrap();
        let mut agent = self.command("millpool-node-agent");
        agent.args(["-c", "agent.toml", "--clock-scale", "2", "--clock-epoch", &self.epoch_ms]);
        self.start(agent);
    }

    fn unpack(&self, name: &str) {
        let mut tar = Command::new("tar");
        output(tar.args(["--no-same-owner", "-xzf"]).arg(fixture(name)).current_dir(self.folder.path()))
            .unwrap();
    }

    fn bytes(&self, file: &str) -> Vec<u8> {
        std::fs::read(self.folder.path().join(file)).unwrap()
    }

    /// Replaces the first `old` in a file.
    fn replace(&self, file: &str, old: &str, new: &str) {
        let text = String::from_utf8(self.bytes(file)).unwrap();
        std::fs::write(self.folder.path().join(file), text.replacen(old, new, 1)).unwrap();
    }

    fn cli(&self, words: &[&str]) -> Command {
        let mut command = self.command("millpool");
        command.args(words).env("MILLPOOL_ENDPOINTS", &self.addresses[0]);
        command
    }

    fn ask(&self, words: &[&str]) -> Result<Value, String> {
        Ok(serde_json::from_slice(&output(self.cli(words).arg("--json"))?).unwrap())
    }

    fn run_as(&self, token: &str, line: &str) -> Result<Vec<u8>, String> {
        output(self.cli(&words(line)).env("MILLPOOL_TOKEN", token))
    }

    fn ask_as(&self, token: &str, line: &str) -> Result<Value, String> {
        Ok(serde_json::from_slice(&self.run_as(token, &format!("{line} --json"))?).unwrap())
    }

    /// Members, plants, machines and bookings, in the shape of the recorded listings.
    fn listing(&self) -> Result<Value, String> {
        let mut lists = Vec::new();
        for what in ["members", "plants", "machines"] {
            lists.push(self.ask(&[what, "list"])?[what].take());
        }
        lists.push(self.bookings()?);
        Ok(lists.into())
    }

    fn bookings(&self) -> Result<Value, String> {
        let mut bookings = self.ask(&["list", "--limit", "0"])?["bookings"].take();
        for booking in bookings.as_array_mut().unwrap() {
            let assignments = booking["assignments"].as_array().into_iter().flatten();
            booking["done"] =
                assignments.filter(|a| a["finished_at_s"].as_i64() > Some(0)).cloned().collect();
        }
        Ok(bookings)
    }

    fn difference_from(&self, recorded: &str) -> Option<String> {
        let recorded: Value = serde_json::from_slice(&gunzip(recorded)).unwrap();
        self.listing().map_or_else(Some, |listing| difference(&recorded, &listing))
    }

    /// Waits for the agent's report, which is held because the work was too short, and confirms it.
    fn confirm_report(&self, member: &str, booking: &str) {
        let held =
            || Ok(self.ask_as(member, &format!("track {booking}"))?["fulfilment"]["held_reports"].take());
        self.wait_until_none(|| held().map_or_else(Some, |now| difference(&json!([{}]), &now)));

        let report = held().unwrap()[0]["id"].to_string().replace('"', "");
        self.run_as(member, &format!("act confirm-report {booking} {report}")).unwrap();
    }

    fn wait_until_none(&self, problem: impl Fn() -> Option<String>) {
        let began = Instant::now();
        while let Some(problem) = problem() {
            let log = std::fs::read_to_string(self.folder.path().join("log")).unwrap();
            assert!(began.elapsed() < PATIENCE, "{problem}\n{log}");
            std::thread::sleep(Duration::from_millis(200));
        }
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        for process in &mut self.processes {
            let _ = process.kill().and_then(|()| process.wait().map(drop));
        }
    }
}

#[test]
fn a_backup_is_restored_whole() {
    let mut site = Site::new(RECORDED_AT_MS);
    std::fs::write(site.folder.path().join("demo.backup"), gunzip("format-15/demo.backup.gz")).unwrap();
    output(&mut site.scheduler(&[
        "restore",
        "demo.backup",
        "--reason",
        "a test",
        "--cluster-id",
        "restored",
    ]))
    .unwrap();
    site.start(site.scheduler(&["--cluster-id", "restored"]));
    site.wait_until_none(|| site.difference_from("format-15/demo.json.gz"));
}

#[test]
fn a_killed_coordinator_keeps_its_log_tail_and_its_agent_delivers_the_pending_report() {
    let mut site = Site::new(RECORDED_AT_MS);
    site.unpack("format-15/killed-node-and-agent.tgz");
    site.start(site.scheduler(&[]));
    site.wait_until_none(|| site.listing().err());
    assert_eq!(site.listing().unwrap()[3][0]["done"], json!([]), "the report is still in the agent's outbox");

    site.start_agent();
    site.wait_until_none(|| site.difference_from("format-15/killed.json.gz"));
}

#[test]
fn the_comparison_allows_new_fields_and_nothing_else() {
    let old = json!([{ "id": "a", "done": [1] }]);
    assert_eq!(difference(&old, &json!([{ "id": "a", "done": [1], "note": "" }])), None);
    assert_eq!(difference(&old, &json!([{ "id": "a", "done": [2] }])).unwrap(), "[0].done[0] was 1 and is 2");
    assert!(difference(&old, &json!([{ "done": [1] }])).is_some());
    assert!(difference(&old, &json!([])).is_some());
}
