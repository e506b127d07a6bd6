//! `millpool-solve`: reads an instance file and writes a verified plan with its lower bound.
//!
//! [`Arguments`] defines the command line, and [`exit`] the exit codes. The library starts at [`solve()`].

mod command;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::Parser as _;
use command::arguments::Arguments;
use command::exit::{self, Failure};
use command::hint::Hint;
use command::log::Log;
use command::{explain, input, output, signals};
use millpool_solver::{Options, Problem, Solution, SolveError, solve, solve_problem};

/// The same allocator as the coordinator's. `MIMALLOC_ALLOW_THP=1` turns on huge pages.
#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    let arguments = Arguments::parse();
    let cancel = Arc::default();

    let code = match signals::install(&cancel).and_then(|()| run(&arguments, &cancel)) {
        Ok(()) if cancel.load(Ordering::Relaxed) => exit::CANCELLED,
        Ok(()) => exit::SOLVED,
        Err(failure) => failure.report(),
    };

    exit::immediately(code)
}

/// Reads the problem, solves it, and writes the results.
fn run(arguments: &Arguments, cancel: &Arc<AtomicBool>) -> Result<(), Failure> {
    let problem = read_problem(arguments).map_err(Failure::File)?;
    let instance = &problem.instance;
    if let Some(path) = &arguments.write_model {
        output::write_model(&problem, path).map_err(Failure::File)?;
    }

    let options = arguments.options(instance, cancel).map_err(Failure::File)?;
    let job_to_explain = arguments.job_to_explain(instance).map_err(Failure::Arguments)?;
    if let (Some(job), Some(hint)) = (job_to_explain, &options.incumbent) {
        return explain::print(&problem, hint, job).map_err(Failure::File);
    }

    let mut log = Log::new(arguments.log, options.time_limit);
    let solved = solve_with_log(&problem, &options, arguments.plant, &mut log);
    if let (Some(job), Err(SolveError::Unkeepable { plan, .. })) = (job_to_explain, &solved) {
        explain::print(&problem, plan, job).map_err(Failure::File)?;
    }
    let solution = solved?;

    solution.solver_errors.iter().for_each(|error| log.say(&format!("warning: {error}")));
    let status = output::status(&options, &solution);
    log.summary(&problem, &options, &solution, status);

    if let Some(job) = job_to_explain {
        explain::print(&problem, &solution.plan, job).map_err(Failure::File)?;
        explain::print_prices(instance, &solution.prices, job).map_err(Failure::File)?;
    }
    output::write_solution(arguments, &problem, &solution, status).map_err(Failure::File)
}

fn read_problem(arguments: &Arguments) -> anyhow::Result<Problem> {
    let mut problem = input::load(&arguments.instance, arguments.layout, arguments.pick.as_deref())?;
    problem.instance.objective = arguments.objective.unwrap_or(problem.instance.objective);
    Ok(problem)
}

/// Solves the problem, and logs the hint's violations and each improvement.
fn solve_with_log(
    problem: &Problem,
    options: &Options,
    as_plant: bool,
    log: &mut Log,
) -> Result<Solution, SolveError> {
    log.head(&problem.instance, options);
    let mut hint = options.incumbent.as_ref().map(|plan| Hint::new(problem, plan));
    hint.iter().flat_map(Hint::faults).for_each(|line| log.say(&line));

    let on_progress = |progress| {
        if let Some(line) = hint.as_mut().and_then(|hint| hint.start(&progress)) {
            log.say(&line);
        }
        log.progress(&progress);
    };
    let solved = if problem.is_plain() && !as_plant {
        solve(&problem.instance, options, on_progress)
    } else {
        solve_problem(problem, options, on_progress)
    };

    log.end();
    solved
}
