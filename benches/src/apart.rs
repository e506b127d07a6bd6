//! Clients and coordinators on cores of their own: else what it costs to ask is taken from those who answer.

use anyhow::{Context as _, ensure};
use rustix::process::Pid;
use rustix::thread::{CpuSet, sched_getaffinity, sched_setaffinity};

/// What `start` starts has all cores but the last, and this process has that one from then on.
pub(crate) fn start<T>(start: impl FnOnce() -> anyhow::Result<T>) -> anyhow::Result<T> {
    let mut theirs = sched_getaffinity(None).context("asking which cores there are")?;
    let last = (0..CpuSet::MAX_CPU).rfind(|core| theirs.is_set(*core)).unwrap_or(0);
    theirs.unset(last);
    ensure!(theirs.count() > 0, "--apart takes two cores, and there is one");
    // A process has the cores of the thread that starts it.
    sched_setaffinity(None, &theirs).context("choosing the coordinators' cores")?;
    let started = start()?;
    let mut ours = CpuSet::new();
    ours.set(last);
    for thread in std::fs::read_dir("/proc/self/task").context("listing this process's threads")? {
        let id = thread?.file_name().to_string_lossy().parse().ok().and_then(Pid::from_raw);
        sched_setaffinity(id, &ours).context("choosing the clients' core")?;
    }
    Ok(started)
}
