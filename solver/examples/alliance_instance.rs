//! Generates an alliance instance from a seed, in the exchange format.
//!
//! `cargo run --release -p millpool-solver --example alliance_instance -- --machines 60 --seed 1 > week.json`

use clap::Parser;
use millpool_solver::{first_come, generate, write_json};
use std::path::PathBuf;

/// Generate an alliance instance and print it as JSON.
#[derive(Parser)]
struct Arguments {
    /// Number of machines.
    #[arg(long, default_value_t = 60)]
    machines: usize,
    /// Random seed.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of days.
    #[arg(long, default_value_t = 7)]
    days: i64,
    /// Demand, as a percentage of the open time.
    #[arg(long, default_value_t = 60)]
    asked: i64,
    /// Also write a first-come, first-served plan to this file: each order is placed on arrival, and each operation
    /// where it alone is cheapest.
    #[arg(long)]
    first_come: Option<PathBuf>,
}

fn main() -> std::io::Result<()> {
    let arguments = Arguments::parse();
    let instance = generate::alliance(arguments.machines, arguments.seed, arguments.days, arguments.asked);
    println!("{}", write_json(&instance));
    match arguments.first_come {
        Some(path) => std::fs::write(path, first_come(&instance).write_json(&instance)),
        None => Ok(()),
    }
}
