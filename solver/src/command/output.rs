//! The output files, and the JSON summary on standard output.

use std::io::Write;
use std::path::Path;
use std::sync::atomic::Ordering;

use anyhow::Context;
use millpool_solver::{Options, Problem, Solution};

use super::arguments::Arguments;
use super::csv;

/// Why the search ended.
pub(crate) fn status(options: &Options, solution: &Solution) -> &'static str {
    if solution.bound == solution.cost {
        "optimal"
    } else if options.cancel.load(Ordering::Relaxed) {
        "cancelled"
    } else if options.iterations.is_some_and(|iterations| solution.iterations >= iterations) {
        "iteration limit"
    } else {
        "time limit"
    }
}

/// Writes the integer program in MPS format.
pub(crate) fn write_model(problem: &Problem, path: &Path) -> anyhow::Result<()> {
    let model = problem.write_mps().with_context(|| format!("cannot write {}", path.display()))?;
    write_file(path, model)
}

/// Writes the files that the flags name, and then prints the summary.
pub(crate) fn write_solution(
    arguments: &Arguments,
    problem: &Problem,
    solution: &Solution,
    status: &str,
) -> anyhow::Result<()> {
    if let Some(path) = &arguments.out {
        write_file(path, problem.write_plan(&solution.plan))?;
    }
    if let Some(path) = &arguments.csv {
        write_file(path, csv::write(&problem.instance, &solution.plan))?;
    }
    if let Some(path) = &arguments.gantt {
        write_file(path, millpool_solver::gantt(&problem.instance, &solution.plan))?;
    }

    print_summary(problem, solution, status)
}

fn write_file(path: &Path, content: impl AsRef<[u8]>) -> anyhow::Result<()> {
    std::fs::write(path, content).with_context(|| format!("cannot write {}", path.display()))
}

fn print_summary(problem: &Problem, solution: &Solution, status: &str) -> anyhow::Result<()> {
    let mut line = serde_json::json!({
        "instance": problem.instance.name,
        "status": status,
        "objective": solution.cost,
        "bound": solution.bound,
        "gap": (solution.gap() * 1e5).round() / 1e5,
        "seconds": (solution.elapsed.as_secs_f64() * 1e3).round() / 1e3,
        "found_by": solution.found_by,
        "iterations": solution.iterations,
        "accepted": solution.priced.accepted,
        "rejected": solution.plan.rejected.len(),
        "late": solution.priced.late,
    });

    let reasons = problem.rejection_reasons(&solution.plan);
    if !reasons.is_empty() {
        line["rejection_reasons"] = serde_json::json!(reasons);
    }

    let line = millpool_solver::printable(&line.to_string());
    let mut stdout = std::io::stdout();
    writeln!(stdout, "{line}").and_then(|()| stdout.flush()).context("cannot write to standard output")
}
