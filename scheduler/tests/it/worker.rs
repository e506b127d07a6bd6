//! The memory limits of the process that analyses files.

use crate::harness::eventually;
use millpool_parts::worker;
use std::fs;
use std::io::Write as _;
use std::process::{Command, Stdio};

const MIB: u64 = 1 << 20;

#[test]
fn a_worker_gets_a_quarter_of_its_control_group() {
    let v1_none = "9223372036854771712";
    for (groups, files, mib) in [
        ("0::/", &[("memory.max", "4294967296")][..], 1024),
        ("0::/", &[("memory.max", "17179869184")], 1536),
        ("0::/a/b", &[("a/b/memory.max", "max"), ("a/memory.max", "1073741824")], 256),
        ("0::/a", &[("a/memory.max", "max")], 1536),
        ("4:memory:/docker/a\n0::/", &[("memory/memory.limit_in_bytes", "2147483648")], 512),
        ("4:memory:/a\n3:cpu:/", &[("memory/a/memory.limit_in_bytes", v1_none)], 1536),
        ("", &[], 1536),
    ] {
        let root = tempfile::tempdir().unwrap();
        let files = files.iter().map(|(name, text)| (format!("sys/fs/cgroup/{name}"), *text));
        for (name, text) in files.chain([("proc/self/cgroup".to_owned(), groups)]) {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, format!("{text}\n")).unwrap();
        }
        assert_eq!(worker::memory_bytes_max_under(root.path()), mib * MIB, "{groups}");
    }
}

#[tokio::test]
async fn a_worker_runs_within_a_limit_on_its_address_space() {
    assert!(worker::intercept().is_none());
    let recipe = worker::command().unwrap();
    let mut child = Command::new(env!("CARGO_BIN_EXE_millpool-scheduler"))
        .args(recipe.get_args())
        .envs(recipe.get_envs().filter_map(|(name, value)| Some((name, value?))))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let number = |file: &str, name: &str| -> Option<u64> {
        let text = fs::read_to_string(format!("/proc/{}/{file}", child.id())).unwrap();
        text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
    };
    let limit = eventually("the limit", async || number("limits", "Max address space")).await;
    let [mapped, data] = ["VmSize:", "VmData:"].map(|name| number("status", name).unwrap() * 1024);
    assert!(data < 100 * MIB, "{data} bytes that were mapped before the limits escape them");
    assert!((limit - (mapped - data)).abs_diff(worker::memory_bytes_max()) < MIB, "{limit} {mapped} {data}");

    let program = format!("G21 G90\n{}M30\n", "G1 X10 F600\nG1 X0\n".repeat(500_000));
    let input = worker::header("a.nc", program.len() as u64, Default::default()) + &program;
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(output.status.success() && text.contains("\"program\""), "{text}");
}
