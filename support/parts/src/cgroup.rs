//! The memory limit of a process's control group, as containers and systemd set it.

use std::fs::read_to_string;
use std::path::Path;

/// The lowest limit of this process's group and its ancestors, bytes. `root` is the file system's root.
pub(crate) fn memory_limit(root: &Path) -> Option<u64> {
    let groups = read_to_string(root.join("proc/self/cgroup")).ok()?;
    let limits = groups.lines().filter_map(|line| {
        let (controllers, group) = line.split_once(':')?.1.split_once(':')?;
        let (mount, file) = match controllers {
            "" => ("sys/fs/cgroup", "memory.max"),
            _ if controllers.split(',').any(|name| name == "memory") => {
                ("sys/fs/cgroup/memory", "memory.limit_in_bytes")
            }
            _ => return None,
        };
        // A container may see only its own group, at the mount point, which is the last ancestor. No limit reads as "max".
        let folders = Path::new(group.trim_start_matches('/')).ancestors();
        let limit =
            |folder| read_to_string(root.join(mount).join(folder).join(file)).ok()?.trim().parse().ok();
        folders.filter_map(limit).min()
    });
    limits.min()
}
