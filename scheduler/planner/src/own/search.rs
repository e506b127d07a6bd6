//! Solving a member's problem, and judging the result by the state machine's times.

use super::problem::{LATE_MINUTES, OwnProblem};
use crate::list::Control;
use crate::view::{Scratch, View};
use millpool_alliance::own::{Edit, OwnPlan, OwnStatus};
use millpool_alliance::{Refusal, TICK_S};
use millpool_solver as solver;
use std::time::Duration;

/// The weighted minutes that justify changing a dispatch list unasked: half an hour of a normal order.
const GAIN_MIN: i64 = 120;

/// The limit of a search.
#[derive(Clone, Copy, Debug)]
pub enum Effort {
    /// Wall-clock time in all.
    Time(Duration),
    /// Iterations of each solve, which makes the result deterministic.
    Iterations(u64),
}

/// How bad a plan is, most important first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Score {
    broken_pins: usize,
    /// Weighted minutes after the due dates.
    lateness: i64,
    /// Minutes of overtime.
    overtime: i64,
    /// Weighted minutes after the start of the reserves.
    reserve_used: i64,
}

impl Score {
    fn of(own: &OwnPlan<'_>) -> Score {
        let mut score = Score {
            lateness: own.weighted_lateness_s() / TICK_S,
            overtime: own.overtime_s() / TICK_S,
            ..Score::default()
        };
        for of in own.orders().filter(|of| of.status != OwnStatus::Done) {
            let end = of.outlook.completes_at.unwrap_or(0);
            let weight = of.order.priority.weight();
            score.broken_pins += of.route.iter().filter(|task| task.pin_is_broken()).count();
            score.reserve_used += weight * (end - of.outlook.target).max(0) / TICK_S;
            if of.status != OwnStatus::OnTime {
                score.lateness += weight * LATE_MINUTES;
            }
        }
        score
    }

    /// The score without overtime and reserves, which never justify breaking a buyer's promise.
    pub(super) fn without_reserves(self) -> Score {
        Score { overtime: 0, reserve_used: 0, ..self }
    }

    pub(super) fn is_clearly_below(self, other: Score) -> bool {
        let saves = |new: i64, old: i64| old - new >= GAIN_MIN.max(old / 100);
        self < other
            && (self.broken_pins < other.broken_pins
                || saves(self.lateness, other.lateness)
                || saves(self.overtime, other.overtime)
                || saves(self.reserve_used, other.reserve_used))
    }
}

/// An edit that the state accepts, and its result.
#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) edit: Edit,
    pub(super) after: Scratch,
    pub(super) score: Score,
    pub(super) gap_bp: u32,
}

impl Candidate {
    pub(super) fn own(&self) -> OwnPlan<'_> {
        self.after.view().own_plan(&self.edit.member).expect("an edit leaves its member a plan")
    }
}

pub(super) struct Search<'a> {
    pub(super) state: View<'a>,
    pub(super) effort: Effort,
    pub(super) control: &'a Control,
}

/// The percentages of a search's time and progress that one stage spans.
pub(super) type Share = (usize, usize);

impl Search<'_> {
    pub(super) fn judge(&self, edit: Edit) -> Result<Candidate, Refusal> {
        let after = self.state.after_own_edit(&edit)?;
        let score = after.view().own_plan(&edit.member).map(|own| Score::of(&own)).unwrap_or_default();
        Ok(Candidate { edit, after, score, gap_bp: if score.lateness == 0 { 0 } else { 10_000 } })
    }

    /// The better of `start` and the solver's plan around the same pool work. A tie moves nothing, unless there is work to fit in.
    pub(super) fn resequence(&self, start: Candidate, share: Share) -> Candidate {
        let change = &start.edit.change;
        let has_new_work =
            start.edit.seats.is_empty() && !(change.orders.is_empty() && change.pins.is_empty());
        if start.score == Score::default() && !has_new_work {
            return start;
        }
        let known = self.state.own_plan(&start.edit.member).map_or(0, |own| own.book.numbers_given);
        let now = self.state.now();
        let mut problem =
            OwnProblem::of(&start.own(), now, start.edit.from, if has_new_work { known } else { u32::MAX });
        if problem.problem.instance.jobs.is_empty() {
            return Candidate { gap_bp: 0, ..start };
        }
        let Some(solution) = self.solve(&mut problem, share) else { return start };
        let machines = start.own().book.machines.iter().map(|machine| machine.id.clone()).collect();
        let found = self.judge(Edit { machines, seats: problem.seats(&solution.plan), ..start.edit.clone() });
        let is_better =
            |found: &Candidate| found.score < start.score || has_new_work && found.score == start.score;
        let best = found.ok().filter(is_better).unwrap_or(start);
        Candidate { gap_bp: best.gap_bp.min((solution.gap() * 10_000.0).ceil() as u32), ..best }
    }

    /// First aims at leaving every order its reserve, and from there at the due dates.
    fn solve(&self, problem: &mut OwnProblem, (from, to): Share) -> Option<solver::Solution> {
        let (middle, incumbent) = (from + (to - from) / 4, problem.incumbent.clone());
        let cautious = self.solve_once(&problem.problem, incumbent, (from, middle))?;
        if cautious.cost == 0 {
            return Some(cautious);
        }
        problem.drop_reserves();
        let incumbent = solver::Plan { objective: None, bound: None, ..cautious.plan };
        self.solve_once(&problem.problem, incumbent, (middle, to))
    }

    fn solve_once(
        &self,
        problem: &solver::Problem,
        incumbent: solver::Plan,
        share: Share,
    ) -> Option<solver::Solution> {
        let (time_limit, iterations) = match self.effort {
            Effort::Time(all) => (all * (share.1 - share.0) as u32 / 100, None),
            Effort::Iterations(count) => (Duration::from_secs(86_400), Some(count)),
        };
        let (incumbent, cancel) = (Some(incumbent), self.control.flag());
        let options = solver::Options { time_limit, iterations, incumbent, cancel, ..Default::default() };
        let millis = |time: Duration| time.min(time_limit).as_millis() as usize;
        let report = |progress: solver::Progress| {
            self.control.report(share, millis(progress.elapsed), millis(time_limit))
        };
        let solved = solver::solve_problem(problem, &options, report);
        self.control.report(share, 1, 1);
        if let Err(error) = &solved
            && !self.control.is_cancelled()
        {
            metrics::counter!("millpool_solver_errors_total").increment(1);
            tracing::warn!(%error, "the solver found no plan for own work, which stays in its sequence");
        }
        solved.ok()
    }
}
