//! Keeps the load generator from taking the coordinators' processor time.

use anyhow::{Context as _, ensure};
use rustix::process::{Pid, setpriority_process};
use std::process::Command;

/// Gives this process the lowest priority. It then sends only as much as the coordinators leave time for.
pub(crate) fn lower_priority() -> anyhow::Result<()> {
    for thread in std::fs::read_dir("/proc/self/task").context("listing this process's threads")? {
        let id = thread?.file_name().to_string_lossy().parse().ok().and_then(Pid::from_raw);
        match setpriority_process(id, 19) {
            // The thread may have ended.
            Ok(()) | Err(rustix::io::Errno::SRCH) => {}
            Err(error) => return Err(error).context("lowering the clients' priority"),
        }
    }
    Ok(())
}

/// Confines this process to one half of its cores, and the coordinators to the other.
pub(crate) fn separate_from(mut coordinators: impl Iterator<Item = u32>) -> anyhow::Result<()> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let list = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed_list:"));
    let cores = expand(list.context("reading this process's cores")?.trim())?;
    ensure!(cores.len() > 1, "--separate-cores needs two cores, and there is one; leave the flag out");

    let (ours, theirs) = cores.split_at(cores.len() / 2);
    confine(std::process::id(), ours)?;
    coordinators.try_for_each(|process| confine(process, theirs))
}

/// The cores in a list such as `0-2,5`.
fn expand(list: &str) -> anyhow::Result<Vec<String>> {
    let mut cores = Vec::new();
    for range in list.split(',') {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        cores.extend((first.parse::<u32>()?..=last.parse()?).map(|core| core.to_string()));
    }
    Ok(cores)
}

fn confine(process: u32, cores: &[String]) -> anyhow::Result<()> {
    let output = Command::new("taskset")
        .args(["--all-tasks", "--pid", "--cpu-list", &cores.join(","), &process.to_string()])
        .output()
        .context("--separate-cores needs taskset; install util-linux")?;

    ensure!(output.status.success(), "taskset: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_list_has_ranges_and_single_cores() {
        assert_eq!(super::expand("0-2,5").unwrap(), ["0", "1", "2", "5"]);
    }
}
