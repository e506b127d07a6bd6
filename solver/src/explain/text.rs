//! Text rendering of explanations.

use std::fmt::{Display, Formatter, Result};

use super::{
    Change, Constraint, Ends, Exclusion, Explanation, OpExplained, Outcome, Place, Relaxation, Relaxed,
    Verdict,
};
use crate::format::{Clock, Money, listed};

impl Display for Explanation {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let clock = Clock { tick_seconds: self.tick_seconds };
        self.verdict_line(f, clock)?;
        self.as_is_line(f, clock)?;
        if self.leant_on {
            writeln!(f, "Later work depends on the setup that it leaves, and is assumed not to move.")?;
        }
        for (k, op) in self.ops.iter().enumerate() {
            op_lines(f, clock, op, (k + 1, self.ops.len()), self.verdict)?;
        }
        self.constraint_lines(f, clock)?;
        self.relaxation_lines(f, clock)
    }
}

impl Explanation {
    fn verdict_line(&self, f: &mut Formatter<'_>, clock: Clock) -> Result {
        let job = &self.job;
        match self.verdict {
            Verdict::LeftOut { rejection_cost: None } => {
                writeln!(f, "{job} is promised but not scheduled.")
            }
            Verdict::LeftOut { rejection_cost: Some(cost) } => {
                writeln!(f, "{job} is rejected, at a penalty of {}.", Money(cost))
            }
            Verdict::Late { completion, due } => {
                let (end, due, late) = (clock.at(completion), clock.at(due), clock.span(completion - due));
                writeln!(f, "{job} ends on {end}, {late} late; it is due on {due}.")
            }
            Verdict::InTime { completion, due } => {
                let (end, due) = (clock.at(completion), clock.at(due));
                writeln!(f, "{job} ends on {end}, on time; it is due on {due}.")
            }
        }
    }

    fn as_is_line(&self, f: &mut Formatter<'_>, clock: Clock) -> Result {
        let Some(ends) = self.as_is else {
            return writeln!(f, "With the rest of the plan unchanged, it cannot be scheduled.");
        };
        let Ends { earliest, cheapest } = ends;
        write!(f, "With the rest of the plan unchanged, it could {}", ending(clock, &earliest))?;
        if cheapest != earliest {
            write!(f, " at the earliest, or {} at the lowest cost", ending(clock, &cheapest))?;
        }
        match (self.verdict, self.as_is_suffices) {
            (Verdict::LeftOut { rejection_cost: Some(_) }, false) => {
                writeln!(f, ", which exceeds its rejection penalty.")
            }
            (Verdict::LeftOut { .. }, true) => writeln!(f, ", so the plan has capacity for it."),
            (Verdict::Late { .. }, true) => writeln!(f, ", so it could be on time."),
            _ => writeln!(f, "."),
        }
    }

    fn constraint_lines(&self, f: &mut Formatter<'_>, clock: Clock) -> Result {
        let (helping, idle): (Vec<&Relaxed>, Vec<&Relaxed>) = self.relaxed.iter().partition(|r| r.helps);
        if let Some(binding) = self.binding() {
            writeln!(f, "Tightest constraint: {}.", binding.constraint.name())?;
        }
        let others = helping.iter().find(|r| r.constraint == Constraint::OptionalWork).map(|r| r.ends);
        for relaxed in helping {
            // Where promised work adds nothing, it is not in the way.
            if relaxed.constraint == Constraint::Capacity && others == Some(relaxed.ends) {
                continue;
            }
            let Some(ends) = &relaxed.ends else { continue };
            let Ends { earliest, cheapest } = ends;
            write!(f, "  {}, it could {}", without(relaxed.constraint), ending(clock, earliest))?;
            if cheapest != earliest {
                write!(f, ", or {}", ending(clock, cheapest))?;
            }
            writeln!(f, ".")?;
        }
        if !idle.is_empty() {
            let all_work = idle.iter().any(|r| r.constraint == Constraint::Capacity);
            let names = idle.iter().filter(|r| !all_work || r.constraint != Constraint::OptionalWork);
            let names: Vec<&str> = names
                .map(
                    |r| if r.constraint == Constraint::Capacity { "other work" } else { r.constraint.name() },
                )
                .collect();
            writeln!(f, "No gain from relaxing only {}.", listed(&names, "or"))?;
        }
        Ok(())
    }

    fn relaxation_lines(&self, f: &mut Formatter<'_>, clock: Clock) -> Result {
        if self.as_is_suffices || matches!(self.verdict, Verdict::InTime { .. }) {
            return Ok(());
        }
        if self.relaxations.is_empty() {
            return writeln!(f, "No change to its terms, to opening hours or to other work is enough.");
        }
        writeln!(f, "Changes that would be enough, cheapest first:")?;
        for Relaxation { changes, outcome } in &self.relaxations {
            let told: Vec<String> = changes.iter().map(|change| told(change, clock)).collect();
            writeln!(f, "  {}: it would {}.", told.join(" and "), ending(clock, outcome))?;
        }
        Ok(())
    }
}

impl Constraint {
    /// What it is called in a sentence.
    pub fn name(self) -> &'static str {
        match self {
            Constraint::Freeze => "its frozen operations",
            Constraint::Deadline => "its deadline",
            Constraint::Budget => "its budget",
            Constraint::Release => "its release",
            Constraint::Earliest => "the machines' notice periods",
            Constraint::Pausing => "the rule that it may not pause",
            Constraint::Calendar => "the machines' opening hours",
            Constraint::Setup => "changeovers",
            Constraint::Transport => "transport",
            Constraint::Resources => "its additional resources",
            Constraint::OptionalWork => "other work that is not promised",
            Constraint::Capacity => "other work, promised work included",
        }
    }
}

fn op_lines(
    f: &mut Formatter<'_>,
    clock: Clock,
    op: &OpExplained,
    (number, of): (usize, usize),
    verdict: Verdict,
) -> Result {
    let machines = counted(op.modes.len(), "machine");
    write!(f, "Operation {number} of {of}: {machines} eligible")?;
    let mut reasons: Vec<Exclusion> = op.modes.iter().filter_map(|mode| mode.excluded).collect();
    reasons.sort_unstable();
    let mut parts = Vec::new();
    for group in reasons.chunk_by(|a, b| a == b) {
        parts.push(format!("{} {}", group.len(), excluded(group[0], group.len() == 1)));
    }
    let usable = op.modes.len() - reasons.len();
    let (when, parts) =
        (if matches!(verdict, Verdict::Late { .. }) { "to be on time, " } else { "" }, parts.join(", "));
    match (parts.is_empty(), usable) {
        (true, _) => writeln!(f, ", none ruled out.")?,
        (false, 0) => writeln!(f, "; {when}{parts}; none is left.")?,
        (false, _) => writeln!(f, "; {when}{parts}; {usable} left.")?,
    }
    match &op.place {
        Some(place) => place_line(f, clock, place, matches!(verdict, Verdict::LeftOut { .. })),
        None => Ok(()),
    }
}

fn place_line(f: &mut Formatter<'_>, clock: Clock, place: &Place, left_out: bool) -> Result {
    let verb = if left_out { "would run" } else { "runs" };
    let (machine, start, end) = (&place.machine, clock.at(place.start), clock.at(place.end));
    write!(f, "  It {verb} on {machine} from {start} to {end}")?;
    let w = &place.wait;
    let causes = [
        (w.required, "of required wait after the previous operation"),
        (w.travel, "in transport"),
        (w.not_before, "for the machine's notice period"),
        (w.occupied, "while the machine does other work"),
        (w.closed, "while the machine is closed"),
        (w.too_short, "in gaps that are too short"),
        (w.lacking, "while a required resource is unavailable"),
        (w.unused, "while the machine is idle"),
        (w.changeover, "of changeover"),
    ];
    let told = causes.into_iter().filter(|cause| cause.0 > 0);
    let told: Vec<String> = told.map(|(time, cause)| format!("{} {cause}", clock.span(time))).collect();
    match told.is_empty() {
        true => writeln!(f, ", without waiting."),
        false => writeln!(f, ", after waiting {}: {}.", clock.span(w.total()), told.join(", ")),
    }
}

fn excluded(why: Exclusion, one: bool) -> &'static str {
    match (why, one) {
        (Exclusion::Frozen, _) => "ruled out because it is frozen",
        (Exclusion::NoWindow, true) => "has no open window that is long enough",
        (Exclusion::NoWindow, false) => "have no open window that is long enough",
        (Exclusion::OverBudget, true) => "is over budget",
        (Exclusion::OverBudget, false) => "are over budget",
        (Exclusion::NotReached, _) => "unreachable, because no machine is left for the previous operation",
        (Exclusion::NotBefore, true) => "needs too much notice",
        (Exclusion::NotBefore, false) => "need too much notice",
        (Exclusion::TooLate, true) => "would finish too late, even with no other work",
        (Exclusion::TooLate, false) => "would finish too late, even with no other work",
        (Exclusion::Lacking, _) => "without a required resource in time",
        (Exclusion::Taken, true) => "is occupied by other work",
        (Exclusion::Taken, false) => "are occupied by other work",
    }
}

fn without(constraint: Constraint) -> &'static str {
    match constraint {
        Constraint::Freeze => "If none of it were frozen",
        Constraint::Deadline => "Without a deadline",
        Constraint::Budget => "Without a budget",
        Constraint::Release => "If it could start immediately",
        Constraint::Earliest => "Without notice periods",
        Constraint::Pausing => "If it could pause while machines are closed",
        Constraint::Calendar => "If machines were always open",
        Constraint::Setup => "Without changeovers",
        Constraint::Transport => "Without transport times",
        Constraint::Resources => "Without its additional resources",
        Constraint::OptionalWork => "With only promised work in the plan",
        Constraint::Capacity => "With no other work in the plan",
    }
}

fn told(change: &Change, clock: Clock) -> String {
    match change {
        Change::DeadlineLater(by) => format!("a deadline {} later", clock.span(*by)),
        Change::BudgetMore(by) => format!("a budget {} higher", Money(*by)),
        Change::ReleaseEarlier(by) => format!("a release {} earlier", clock.span(*by)),
        Change::MachinesEarlier(by) => format!("machines available {} earlier", clock.span(*by)),
        Change::MayPause(ops) => {
            let numbers: Vec<String> = ops.iter().map(|k| (k + 1).to_string()).collect();
            let numbers: Vec<&str> = numbers.iter().map(String::as_str).collect();
            let noun = if ops.len() == 1 { "operation" } else { "operations" };
            format!("{noun} {} pausing while the machine is closed", listed(&numbers, "and"))
        }
        Change::Thaw => "unfreezing its operations".into(),
        Change::Overtime(spans) => {
            let span = |s: &super::Overtime| {
                format!("{} open from {} to {}", s.name, clock.at(s.from), clock.at(s.until))
            };
            spans.iter().map(span).collect::<Vec<_>>().join(" and ")
        }
        Change::OthersGiveWay { jobs, promised: 0 } => {
            format!("displacing {}, none of them promised", counted(*jobs, "other job"))
        }
        Change::OthersGiveWay { jobs, promised } => {
            format!("displacing {}, {promised} of them promised", counted(*jobs, "other job"))
        }
        Change::WorthMore(by) => format!("a rejection penalty {} higher", Money(*by)),
    }
}

fn counted(n: usize, noun: &str) -> String {
    if n == 1 { format!("1 {noun}") } else { format!("{n} {noun}s") }
}

fn ending(clock: Clock, outcome: &Outcome) -> String {
    format!("end on {} for {}", clock.at(outcome.completion), Money(outcome.cost))
}
