//! Analysis in a child process, so that no file can slow or stop a server.
//!
//! The child is the server's own executable. It reads files from standard input, each after a [`header`], and writes lines of JSON:
//! any number of `{"progress": SHARE}`, then `{"findings": [...]}`. A finding has the `file` name and a `program`, a `model` with its
//! `preview`, or an `error`.

use crate::{File, Progress, Warning, cgroup, nc, step};
use rustix::process::{Resource, Rlimit, getrlimit, setpriority_process, setrlimit};
use serde_json::{Value, json};
use std::io::{self, BufRead, Read as _, Write};
use std::path::Path;
use std::process::{Command, ExitCode};
use std::sync::atomic::{AtomicBool, Ordering};

/// The processor time that a worker may use, seconds.
pub const CPU_MAX_S: u64 = 60;
/// The memory that a worker may use, unless a control group leaves it less.
const MEMORY_BYTES_MAX: u64 = 1536 << 20;
/// A worker gets at most a quarter of its control group's memory, so a server's two workers leave it half.
const GROUP_MEMORY_DIVISOR: u64 = 4;
const ARGUMENT: &str = "inspection-worker";

static CAN_START: AtomicBool = AtomicBool::new(false);

/// Call this first in `main`. In a worker, it does the work and returns the exit code; otherwise it enables [`command`].
pub fn intercept() -> Option<ExitCode> {
    if std::env::args_os().nth(1).is_none_or(|argument| argument != ARGUMENT) {
        CAN_START.store(true, Ordering::Relaxed);
        return None;
    }
    let served = confine().and_then(|()| serve(io::stdin().lock(), io::stdout().lock()));
    Some(if served.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The command that starts a worker, if this executable has called [`intercept`].
pub fn command() -> Option<Command> {
    // The link stays valid when an upgrade replaces the file.
    let program =
        if cfg!(target_os = "linux") { "/proc/self/exe".into() } else { std::env::current_exe().ok()? };
    let mut command = Command::new(program);
    // By default mimalloc maps 1 GiB at start-up, before the limits are set, and could fill it whatever they say.
    command.arg(ARGUMENT).env_clear().env("MIMALLOC_ARENA_RESERVE", "0");
    CAN_START.load(Ordering::Relaxed).then_some(command)
}

/// The line that precedes a file's content. Only a program has use for the `reading`.
pub fn header(name: &str, bytes: u64, reading: nc::Reading) -> String {
    format!("{}\n", json!([name, bytes, reading]))
}

#[derive(serde::Deserialize)]
struct Header(String, u64, nc::Reading);

/// The memory that a worker of this process may use. Kubernetes ends the whole container when it runs out of memory.
pub fn memory_bytes_max() -> u64 {
    memory_bytes_max_under(Path::new("/"))
}

/// The same, with another root of the file system.
pub fn memory_bytes_max_under(root: &Path) -> u64 {
    cgroup::memory_limit(root)
        .map_or(MEMORY_BYTES_MAX, |limit| MEMORY_BYTES_MAX.min(limit / GROUP_MEMORY_DIVISOR))
}

/// The bytes that are mapped but are not data, such as code; None without Linux's `/proc`.
fn mapped_besides_data() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let kib = |name| {
        let value = status.lines().find_map(|line| line.strip_prefix(name))?;
        value.trim().strip_suffix(" kB")?.parse::<u64>().ok()
    };
    Some(kib("VmSize:")?.saturating_sub(kib("VmData:")?) * 1024)
}

fn confine() -> io::Result<()> {
    setpriority_process(None, 19)?;
    let memory = memory_bytes_max();
    // Before Linux 4.7, the data limit does not cover mmap, which the allocator uses.
    let address_space = mapped_besides_data().map(|mapped| (Resource::As, mapped + memory));
    let limits = [(Resource::Cpu, CPU_MAX_S), (Resource::Data, memory), (Resource::Core, 0)];
    for (resource, most) in limits.into_iter().chain(address_space) {
        let most = Some(getrlimit(resource).current.map_or(most, |current| current.min(most)));
        setrlimit(resource, Rlimit { current: most, maximum: most })?;
    }
    // If the host runs out of memory first, Linux then ends this process and not the server.
    let _unsupported = std::fs::write("/proc/self/oom_score_adj", "1000");
    Ok(())
}

/// The worker's protocol on any pair of streams.
pub fn serve(mut input: impl BufRead, mut output: impl Write) -> io::Result<()> {
    let (mut files, mut readings) = (Vec::new(), Vec::new());
    while let Some(line) = input.by_ref().lines().next() {
        let Header(name, length, reading) = serde_json::from_str(&line?)?;
        crate::check_length(length).map_err(io::Error::other)?;
        let mut bytes = Vec::with_capacity(length as usize);
        if input.by_ref().take(length).read_to_end(&mut bytes)? as u64 != length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        files.push(File::new(name, bytes));
        readings.push(reading);
    }
    let (mut findings, mut reported) = (Vec::new(), 0.0);
    for (index, reading) in readings.into_iter().enumerate() {
        findings.push(finding(&files, index, reading, &mut |share| {
            let share = (index as f64 + share) / files.len() as f64;
            if share >= reported + 0.02 {
                reported = share;
                let _reported_below = writeln!(output, "{{\"progress\":{share:.2}}}");
            }
        }));
    }
    writeln!(output, "{}", json!({ "findings": findings }))
}

fn finding(files: &[File], index: usize, reading: nc::Reading, progress: Progress) -> Value {
    let file = &files[index];
    let found = if file.is_step() {
        step::measure(file, progress)
            .map(|model| json!({ "file": file.name, "model": model, "preview": model.preview }))
    } else {
        nc::estimate(file, files, reading, progress)
            .map(|program| json!({ "file": file.name, "program": program }))
    };
    found.unwrap_or_else(|error| json!({ "file": file.name, "error": Warning::new(&file.name, None, error) }))
}
