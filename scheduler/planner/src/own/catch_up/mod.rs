//! The cheapest ways for a plant to be on time.
//!
//! The solver's integer program chooses among possible `shifts` and the pool's quotes. Each choice then becomes a `package`: its
//! `purchases` are booked on a copy of the state, and the state machine times the plan, so all figures are those of a real schedule.

mod package;
mod purchases;
mod shifts;
mod trimming;

pub use package::Package;
pub use purchases::{Buyable, Quote};
pub(super) use shifts::evenings_before;

use super::problem::OwnProblem;
use super::search::{Candidate, Effort, Search};
use crate::list::Control;
use crate::view::View;
use millpool_alliance::own::{Edit, OwnStatus};
use millpool_alliance::{MachineId, PlantId, Refusal, State};
use millpool_solver as solver;
use package::{Aim, Packer};
use shifts::Shift;

const PACKAGES_MAX: usize = 3;
const BOTTLENECKS_MAX: usize = 5;

/// What catching up may use.
#[derive(Clone, Debug)]
pub struct Remedies {
    /// The plant.
    pub plant: PlantId,
    /// The most overtime after a day's last shift, seconds.
    pub evening_s: i64,
    /// Machines may work on days off.
    pub uses_days_off: bool,
    /// The cost of an hour of overtime on one machine.
    pub fen_per_hour: i64,
    /// The machines that may work overtime; empty for all.
    pub machines: Vec<MachineId>,
    /// The orders that may be bought.
    pub buyable: Vec<Buyable>,
}

/// Ways to be on time.
#[derive(Default)]
pub struct CatchUp {
    /// Cheapest first.
    pub packages: Vec<Package>,
    /// The names of the machines in each bottleneck, the most important first.
    pub bottlenecks: Vec<Vec<String>>,
    /// The indices of the buyable orders that the pool refuses, with the reasons.
    pub unquoted: Vec<(usize, Refusal)>,
}

/// The packages that improve on a `replan`, which costs nothing.
pub fn plan(
    state: &State,
    replan: &Edit,
    remedies: &Remedies,
    effort: Effort,
    control: &Control,
) -> Result<CatchUp, Refusal> {
    let state = View::of(state);
    let search = Search::new(state, effort, control);
    let free = search.judge(replan.clone())?;
    if late_orders(&free, &remedies.plant) == 0 {
        return Ok(CatchUp::default());
    }

    let (quotes, unquoted) = purchases::quote_each(&search, &remedies.buyable);
    let possible = shifts::possible(&free, remedies);
    let (running, shifts): (Vec<Shift>, Vec<Shift>) =
        possible.iter().cloned().partition(|it| it.is_in_running_step);
    let mut problem = OwnProblem::of(&free.own(), search.state.now(), replan.from, u32::MAX);
    problem.count_only_lateness();

    let quotes: Vec<Quote> =
        quotes.into_iter().filter(|it| !problem.jobs_of(it.buyable.number).is_empty()).collect();
    let chosen = choose(&search, &free, &problem, &shifts, &quotes);

    let groups: Vec<Vec<usize>> =
        chosen.iter().flat_map(|it| &it.bottlenecks).map(|it| it.machines.clone()).collect();
    let choices = chosen.as_ref().map_or(&[][..], |chosen| &chosen.packages);
    let packer = Packer {
        search: &search,
        free: &free,
        remedies,
        more: &running,
        aim: Aim::OnTime,
        bottlenecks: &groups,
    };
    let pack = |choice: Option<&solver::Package>| {
        let overtime =
            choice.iter().flat_map(|it| &it.shifts).map(|shift| shifts[*shift].time.clone()).collect();
        let bought: Vec<&Quote> =
            choice.iter().flat_map(|it| &it.subcontracts).map(|quote| &quotes[*quote]).collect();
        let seats = choice.map(|it| problem.seats(&it.plan, free.own().book.machines.len()));
        packer.pack(overtime, &bought, seats)
    };

    let all = choices.iter().map(Some).chain([None]);
    let mut packages: Vec<Package> = all.filter_map(pack).collect();
    if packages.iter().all(|package| late_orders(&package.plan, &remedies.plant) > 0) {
        let best = packages.iter().min_by_key(|package| packer.rank(&package.plan));
        packages.extend(Packer { more: &possible, aim: Aim::LessLate, ..packer }.extend(best));
    }

    let packages = worth_showing(packages, &free, &remedies.plant);
    let bottlenecks = bottlenecks(&free, &remedies.plant, groups, &packages);
    Ok(CatchUp { packages, bottlenecks, unquoted })
}

fn late_orders(plan: &Candidate, plant: &PlantId) -> usize {
    plan.own().orders().filter(|of| of.order.plant == *plant && of.status < OwnStatus::OnTime).count()
}

/// The integer program's choices; None if no step waits, or the solver fails.
fn choose(
    search: &Search<'_>,
    free: &Candidate,
    problem: &OwnProblem,
    shifts: &[Shift],
    quotes: &[Quote],
) -> Option<solver::CatchUp> {
    problem.problem.instance.jobs.first()?;
    let own = free.own();

    let extra = |shift: &Shift| {
        let window = shift.time.window;
        solver::ExtraShift {
            machine: shift.machine,
            from: problem.tick(window.start),
            until: problem.tick(window.end),
            cost: shift.fen,
        }
    };
    let subcontract = |quote: &Quote| {
        let number = quote.buyable.number;
        let wait_s = own.numbered(number).map_or(0, |of| of.final_wait_s());
        let arrives = problem.tick(quote.option.promised_by + i64::from(quote.buyable.delivery_s) - wait_s);
        solver::Subcontract {
            jobs: problem.jobs_of(number),
            arrives: arrives.clamp(0, problem.problem.instance.horizon),
            cost: quote.option.price_fen(),
        }
    };

    let remedies = solver::Remedies {
        shifts: shifts.iter().map(extra).collect(),
        subcontracts: quotes.iter().map(subcontract).collect(),
    };
    let options = search.options(problem.incumbent.clone(), (0, 85));
    search.checked(solver::catch_up(&problem.problem, &remedies, &options))
}

/// The groups with the highest prices. Machines whose overtime only shortens a long step have no price, and follow them.
fn bottlenecks(
    free: &Candidate,
    plant: &PlantId,
    mut groups: Vec<Vec<usize>>,
    packages: &[Package],
) -> Vec<Vec<String>> {
    let own = free.own();
    for extra in packages.iter().flat_map(|package| &package.edit().change.overtime) {
        let machine = trimming::machine_of(&own, extra);
        groups.extend(machine.filter(|m| !groups.concat().contains(m)).map(|m| vec![m]));
    }

    groups
        .iter()
        .map(|group| names(free, plant, group))
        .filter(|names| !names.is_empty())
        .take(BOTTLENECKS_MAX)
        .collect()
}

fn names(free: &Candidate, plant: &PlantId, machines: &[usize]) -> Vec<String> {
    let own = free.own();
    let real =
        machines.iter().filter(|m| **m < own.book.machines.len()).filter_map(|m| own.station(*m as u32));

    real.filter(|it| it.machine.plant == *plant).map(|it| it.machine.name.clone()).collect()
}

/// By cost, the packages that each have fewer late orders than the cheaper ones, or as many and clearly less lateness.
fn worth_showing(mut packages: Vec<Package>, free: &Candidate, plant: &PlantId) -> Vec<Package> {
    packages.retain(|package| package.plan.score.without_reserves() <= free.score.without_reserves());
    packages.sort_by_cached_key(|package| {
        (package.total_fen(), late_orders(&package.plan, plant), package.plan.score)
    });

    let mut shown: Vec<Package> = Vec::new();
    for package in packages {
        let cheaper = shown.last().map_or(free, |it| &it.plan);
        let is_less_late =
            package.plan.score.without_reserves().is_clearly_below(cheaper.score.without_reserves());
        if late_orders(&package.plan, plant) < late_orders(cheaper, plant) + usize::from(is_less_late) {
            shown.push(package);
        }
    }

    while shown.len() > PACKAGES_MAX {
        shown.remove(1);
    }
    shown
}
