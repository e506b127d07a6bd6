//! Accuracy and speed against the targets: `make bench-parts DATA=DIR`.

#![allow(clippy::unwrap_used)]

#[path = "../tests/it/public.rs"]
mod public;

use millpool_parts::{File, nc};
use public::Figure;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

/// The files that were set aside while constants and tolerances were chosen.
const HELD_OUT: [&str; 15] = [
    "op1",
    "op4",
    "op5",
    "cover",
    "keychain",
    "parallel",
    "end-cap",
    "bearing-sleeve",
    "tube-flange",
    "custom-shaft",
    "ctc-02-asme1-ap242",
    "ctc-03-asme1-rc",
    "ftc-07",
    "plate.step",
    "pulley",
];

/// A finishing pass of short lines, with an arc in every tenth block.
fn million_blocks() -> [Figure; 2] {
    let mut text = Vec::with_capacity(40 << 20);
    text.extend(b"G21 G90 T1 M6\nS9000 M3 F2000.\n");
    for n in 0..1_000_000 {
        let (sin, cos) = (f64::from(n) / 200.0).sin_cos();
        let motion = if n % 10 == 9 { "G3 R90." } else { "G1" };
        writeln!(text, "N{n} {motion} X{:.3} Y{:.3} Z{:.3}", 90.0 * cos, 90.0 * sin, f64::from(-n) / 1e4)
            .unwrap();
    }
    let (file, began) = (format!("{} MB, generated", text.len() / 1_000_000), Instant::now());
    let estimate = nc::estimate(&File::new("", text), &[], nc::Reading::default(), &mut |_| {}).unwrap();
    let seconds = began.elapsed().as_secs_f64();
    assert!(estimate.blocks > 1_000_000 && !estimate.incomplete);
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let peak_kib: f64 =
        status.split_whitespace().skip_while(|word| *word != "VmHWM:").nth(1).unwrap().parse().unwrap();
    [
        Figure { what: "One million blocks, s", file: file.clone(), value: seconds, target: 2.0 },
        Figure { what: "One million blocks, peak MB", file, value: peak_kib * 1024.0 / 1e6, target: 100.0 },
    ]
}

fn worst<'a>(figures: impl Iterator<Item = &'a Figure> + Clone) -> String {
    let worst = figures.clone().max_by(|a, b| a.value.abs().total_cmp(&b.value.abs()));
    worst
        .map(|worst| format!("{:.3} of {} ({})", worst.value, figures.count(), worst.file))
        .unwrap_or_default()
}

fn main() -> ExitCode {
    let data = PathBuf::from(std::env::args_os().nth(1).expect("usage: bench_parts DATA"));
    let mut figures = Vec::from(million_blocks());
    let models = public::models(&data, |file, value| {
        figures.push(Figure { what: "One model, s", file: file.into(), value, target: 10.0 })
    });
    figures.extend(models.into_iter().chain(public::programs(&data)));
    figures.sort_by_key(|figure| figure.what);
    println!("| Figure | Target | Worst held-out case | Worst case |\n|---|---|---|---|");
    for group in figures.chunk_by(|a, b| a.what == b.what) {
        let held_out = group.iter().filter(|figure| HELD_OUT.iter().any(|name| figure.file.contains(name)));
        println!(
            "| {} | {} | {} | {} |",
            group[0].what,
            group[0].target,
            worst(held_out),
            worst(group.iter())
        );
    }
    if figures.iter().all(Figure::is_met) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
