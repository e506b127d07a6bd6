//! The command line. The doc comments of the flags are the text of `--help`.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use anyhow::Context;
use clap::Parser;
use millpool_solver::{Instance, Layout, Objective, Options, Part, Plan};

use super::{explain, input};

const AFTER_HELP: &str = "\
Ctrl-C or SIGTERM stops the search and writes the best plan so far. A second signal exits immediately.

The last line of standard output is JSON with: instance, status (optimal, time limit, iteration limit, cancelled), \
objective, bound, gap, seconds, found_by, iterations, accepted, rejected, late, and rejection_reasons for jobs \
that fit nowhere. With --explain, the explanation and \
machine time prices come before it. The log and the progress bar go to standard error.

Exit codes:
  0  a plan was found and written
  1  the promised jobs cannot all be scheduled; the conflicting jobs are listed and nothing is written
  2  usage error
  3  a file cannot be read, is malformed, or cannot be written
  4  internal solver error
  5  cancelled by a signal; the best plan so far is written if it schedules every promised job";

/// Schedule an alliance instance (JSON) or a job shop (text), and prove a lower bound.
#[derive(Parser)]
#[command(version, after_help = AFTER_HELP)]
pub(crate) struct Arguments {
    /// The instance: an alliance in JSON, or a job shop in .fjs, OR-Library, Taillard or assembly text,
    /// for which the makespan is minimised.
    pub(crate) instance: PathBuf,
    /// The layout of job shop text: flexible, job-shop or taillard. By default it is recognised from the
    /// content.
    #[arg(long)]
    pub(crate) layout: Option<Layout>,
    /// The instance to solve from a text file of several: its name or, if it has none, its position from 1.
    #[arg(long, value_name = "NAME")]
    pub(crate) pick: Option<String>,
    /// Time limit in seconds. If it is too short to build a first plan, some jobs are left out.
    #[arg(long, default_value_t = 10.0, value_parser = seconds)]
    pub(crate) seconds: f64,
    /// Number of threads.
    #[arg(long, default_value_t = 1, value_parser = clap::builder::RangedU64ValueParser::<usize>::new().range(1..=1024))]
    pub(crate) threads: usize,
    /// Random seed.
    #[arg(long, default_value_t = 1)]
    pub(crate) seed: u64,
    /// Stop after this many search iterations. The result is deterministic unless the time limit is reached
    /// first.
    #[arg(long)]
    pub(crate) iterations: Option<u64>,
    /// A starting plan, as written by --out. Constraint violations in it are reported and repaired.
    #[arg(long)]
    pub(crate) hint: Option<PathBuf>,
    /// Write the plan to this file as JSON.
    #[arg(long)]
    pub(crate) out: Option<PathBuf>,
    /// Write a Gantt chart to this file as SVG.
    #[arg(long)]
    pub(crate) gantt: Option<PathBuf>,
    /// Write the plan to this file as CSV, one row per operation.
    #[arg(long)]
    pub(crate) csv: Option<PathBuf>,
    /// Write the exact mixed-integer program to this file in MPS format, before solving.
    #[arg(long, value_name = "FILE.mps")]
    pub(crate) write_model: Option<PathBuf>,
    /// Override the instance's objective with weighted measures, e.g. `makespan=10,late=500`. Measures: cost,
    /// tardiness and rejection in fen, makespan and setup in ticks, late in jobs, carbon in grams. Omitted
    /// measures have weight 0, except rejection, which has weight 1.
    #[arg(long, value_name = "NAME=WEIGHT,...")]
    pub(crate) objective: Option<Objective>,
    /// Penalty in fen for each operation that differs from the hint.
    #[arg(long, default_value_t = 0)]
    pub(crate) stability: i64,
    /// Minimum saving in fen for moving an operation away from the hint.
    #[arg(long, default_value_t = 0)]
    pub(crate) worth: i64,
    /// Explain why the job with this id is rejected, late or scheduled as it is, and what would help. With
    /// --hint, explains the hint without solving.
    #[arg(long, value_name = "JOB")]
    pub(crate) explain: Option<String>,
    /// Use list scheduling, as for a plant's own work, if only lateness and changeovers cost anything. Links
    /// and overlaps imply it.
    #[arg(long)]
    pub(crate) plant: bool,
    /// Run at the lowest scheduling priority.
    #[arg(long)]
    pub(crate) idle: bool,
    /// Disable one component, for ablation: search, milp (also called master) or bound.
    #[arg(long, value_name = "PART", value_parser = part)]
    pub(crate) without: Option<Part>,
    /// Log each improvement of the plan or bound, and a summary, to standard error.
    #[arg(long)]
    pub(crate) log: bool,
}

impl Arguments {
    /// The solver's options. This reads the file of `--hint`.
    pub(crate) fn options(&self, instance: &Instance, cancel: &Arc<AtomicBool>) -> anyhow::Result<Options> {
        let incumbent = self.hint.as_deref().map(|path| read_hint(path, instance)).transpose()?;

        Ok(Options {
            time_limit: Duration::from_secs_f64(self.seconds),
            iterations: self.iterations,
            threads: self.threads,
            seed: self.seed,
            incumbent,
            stability: self.stability.clamp(0, millpool_solver::FEN_MAX >> 20),
            worth: self.worth,
            idle_priority: self.idle,
            without: self.without,
            cancel: cancel.clone(),
            ..Options::default()
        })
    }

    /// The index of the job that `--explain` names.
    pub(crate) fn job_to_explain(&self, instance: &Instance) -> anyhow::Result<Option<usize>> {
        self.explain.as_ref().map(|id| explain::job_named(instance, id)).transpose()
    }
}

fn read_hint(path: &Path, instance: &Instance) -> anyhow::Result<Plan> {
    let text = input::read_text(path)?;
    Plan::read_json(instance, &text)
        .with_context(|| format!("{} is not a valid plan for {}", path.display(), instance.name))
}

fn seconds(text: &str) -> Result<f64, String> {
    let time = text.parse().ok().filter(|time| (0.0..=1e9).contains(time));
    time.ok_or_else(|| "expected a number of seconds from 0 to 1e9".to_owned())
}

fn part(text: &str) -> Result<Part, String> {
    match text {
        "search" => Ok(Part::Search),
        "milp" | "master" => Ok(Part::Master),
        "bound" => Ok(Part::Bound),
        _ => Err("expected search, milp or bound".to_owned()),
    }
}
