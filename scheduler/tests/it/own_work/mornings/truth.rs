//! A checker that knows the floor's true state. It shares no code with the plan.
//!
//! A date is possible if the pieces that are left could be made by then at the routing's speed, on
//! machines that have nothing else to do. Of those pieces, it counts only what the export has shown.

use super::export::Detail;
use super::floor::{Floor, Job, Lists, Step, is_shift};
use super::office::Orders;
use super::{DAY, morning_s};
use millpool_proto::v1::{OwnOrderView, OwnOutsideStatus, OwnStepView};

/// Exports and plans round to a piece and a few minutes.
const ROUNDING_S: i64 = 30 * 60;

pub struct Truth<'a> {
    pub floor: &'a Floor,
    pub day: i64,
}

/// When work that begins at a time ends.
fn end_of_work(mut at_s: i64, mut work_s: i64) -> i64 {
    while work_s > 0 {
        work_s -= if is_shift(at_s) { 60 } else { 0 };
        at_s += 60;
    }
    at_s
}

fn end_s(shown: &OwnStepView) -> i64 {
    shown.window.map_or(0, |window| window.end_s)
}

impl Truth<'_> {
    /// The dates that are impossible, and the guesses that look like facts.
    pub fn faults(&self, orders: &Orders, lists: &Lists) -> Vec<String> {
        let mut faults = self.misprinted(lists);

        for (reference, view) in orders {
            let job = &self.floor.jobs[reference];
            if job.is_open() {
                let found = [self.impossible_dates(job, view), self.false_facts(job, view)].concat();
                faults.extend(found.iter().map(|fault| format!("{reference}: {fault}")));
            }
        }
        faults
    }

    /// The pieces that the export shows a step to have left.
    fn pieces_left(&self, job: &Job, index: usize) -> u32 {
        let step = &job.steps[index];
        let left = job.quantity - step.pieces_done(job.quantity);

        match self.floor.detail {
            Detail::Counts | Detail::OpenHours => left,
            Detail::Statuses if !step.is_started => left,
            // Some systems reduce an open quantity only when the order is complete.
            Detail::OpenQuantity if index + 1 == job.steps.len() && left < job.quantity => left,
            _ => 0,
        }
    }

    /// The soonest return from a vendor, of parts that are ready at a time.
    fn soonest_return(&self, vendor: &Step, ready_s: i64) -> i64 {
        let now_s = morning_s(self.day);

        match vendor {
            Step { is_done: true, .. } => 0,
            _ if ready_s > now_s => ready_s + vendor.routed_s,
            _ if !self.floor.detail.has_statuses() => 0,
            Step { is_started: false, .. } => now_s + vendor.routed_s,
            // The export shows only on which day they have left.
            _ => now_s.max(now_s + vendor.routed_s - vendor.worked_s - DAY),
        }
    }

    fn impossible_dates(&self, job: &Job, view: &OwnOrderView) -> Vec<String> {
        let now_s = morning_s(self.day);
        let mut faults = Vec::new();
        let mut ready_s = 0;

        for (index, step) in job.steps.iter().enumerate() {
            if step.is_outside() {
                ready_s = self.soonest_return(step, ready_s);
                continue;
            }

            let shown = view.steps.iter().find(|shown| job.find(&shown.label) == index).unwrap();
            let left_s = step.routed_s * i64::from(self.pieces_left(job, index)) / i64::from(job.quantity);
            let worked_s = if left_s > ROUNDING_S { end_of_work(now_s, left_s - ROUNDING_S) } else { 0 };
            let soonest_s = worked_s.max(ready_s);
            if end_s(shown) < soonest_s && soonest_s > now_s {
                faults.push(format!("{} cannot end before {soonest_s}, but is {shown:?}", shown.label));
            }
            ready_s = end_s(shown);
        }

        if view.completes_at_s < ready_s.max(now_s) {
            faults.push(format!("it cannot be complete before {ready_s}, but is {view:?}"));
        }
        faults
    }

    fn false_facts(&self, job: &Job, view: &OwnOrderView) -> Vec<String> {
        let mut faults = Vec::new();
        let mut handed_on = job.quantity;

        for shown in &view.steps {
            let index = job.find(&shown.label);
            let made = job.steps[index].pieces_done(job.quantity);
            let pieces = shown.pieces.unwrap();
            let is_away = job.steps.get(index + 1).is_some_and(|next| next.is_outside() && !next.is_done);
            let is_shown_back = shown
                .outside
                .as_ref()
                .is_some_and(|it| it.status() == OwnOutsideStatus::Returned && !it.is_assumed);

            if pieces.done_known > made || pieces.done > made && !pieces.is_assumed {
                faults.push(format!("{} has made {made} pieces, but has {pieces:?}", shown.label));
            }
            if pieces.done > handed_on.max(pieces.done_known) {
                faults.push(format!("{} has received {handed_on} pieces, but has {pieces:?}", shown.label));
            }
            if is_away && is_shown_back {
                faults.push(format!("the parts are not back, but are {:?}", shown.outside));
            }
            handed_on = pieces.done - pieces.at_vendor;
        }
        faults
    }

    /// A sheet may leave out pieces only if they are made, or if it says that they are assumed.
    fn misprinted(&self, lists: &Lists) -> Vec<String> {
        let mut faults = Vec::new();

        for bar in lists.values().flatten().filter(|bar| bar.run == 0) {
            let job = &self.floor.jobs[&bar.reference];
            let left = job.quantity - job.steps[job.find(&bar.step_label)].pieces_done(job.quantity);
            if bar.pieces + bar.pieces_uncounted < left {
                faults.push(format!("{left} pieces are left, but the sheet has {bar:?}"));
            }
        }
        faults
    }

    /// The steps that are shown to have made pieces since `yesterday`, on a machine that was down.
    pub fn made_while_down(&self, yesterday: &Orders, orders: &Orders) -> Vec<String> {
        let mut faults = Vec::new();

        for (reference, view) in orders {
            let job = &self.floor.jobs[reference];
            for (shown, was) in view.steps.iter().zip(&yesterday[reference].steps) {
                let step = &job.steps[job.find(&shown.label)];
                let most = was.pieces.unwrap().done.max(step.pieces_done(job.quantity));
                if self.floor.broken.as_ref() == Some(&step.machine) && shown.pieces.unwrap().done > most {
                    faults.push(format!("{reference}: {} is down, but has made {shown:?}", step.machine));
                }
            }
        }
        faults
    }
}
