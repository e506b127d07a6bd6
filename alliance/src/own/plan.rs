//! A member's schedule: the place and progress of every own step.

use super::book::{Book, Record};
use super::order::OwnStep;
use super::outside::{Outside, OutsideStage};
use crate::base::id::{BookingId, MemberId};
use crate::base::window::{TICK_S, Window, Windows, floor_tick};
use crate::schedule::line::Station;
use crate::shopfloor::reports::CountSource;
use std::collections::BTreeSet;

/// How far ahead own work is planned.
pub const HORIZON_S: i64 = 180 * 86_400;

/// A member's schedule. Its lists follow those of the member's [`Book`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The member.
    pub member: MemberId,
    /// The steps of all orders, one order after another.
    pub tasks: Vec<Task>,
    /// The unfinished tasks in the order in which machines take them. Each comes after all that it waits for.
    pub sequence: Vec<u32>,
    /// By order.
    pub outlooks: Vec<Outlook>,
    /// By machine.
    pub working: Vec<WorkingTime>,
    /// By tool: its shifts, if it has any. Since format 19.
    pub tool_time: Vec<WorkingTime>,
    /// The bookings that orders wait for, by id.
    pub arrivals: Vec<Arrival>,
    /// When the working time was last extended to the horizon.
    pub rolled_at: i64,
    /// When the passing of time next changes it.
    pub next_due: i64,
    /// The last revision at which an event used up an order's reserve, or made a late order later.
    pub disturbed_revision: u64,
}

/// A machine's shifts, less blocks and outages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WorkingTime {
    /// The windows.
    pub windows: Windows,
    /// The part of them that is overtime for late orders.
    pub overtime: Windows,
}

/// When a booking is complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// The booking.
    pub booking: BookingId,
    /// None if it was cancelled.
    pub at: Option<i64>,
}

/// Where a step stands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stage {
    /// Not started.
    #[default]
    Waiting,
    /// Started.
    Running,
    /// Finished.
    Done,
    /// The pool makes it.
    Bought,
}

/// A step's place and progress. Times and durations are whole minutes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Task {
    /// Where it stands.
    pub stage: Stage,
    /// Its machine's index; None if no machine is eligible.
    pub machine: Option<u32>,
    /// Start of its setup; 0 if it has no place.
    pub start: i64,
    /// Its end; 0 if it is unplanned.
    pub end: i64,
    /// The start to which pool work may push it.
    pub latest_start: i64,
    /// Its end from there.
    pub latest_end: i64,
    /// Setup time on its machine.
    pub setup_s: i64,
    /// Run time of `pieces` on its machine.
    pub run_s: i64,
    /// Pieces to make in this run.
    pub pieces: u32,
    /// Pieces that were done before this run.
    pub pieces_before: u32,
    /// Good pieces reported in this run.
    pub pieces_made: u32,
    /// Pieces scrapped.
    pub pieces_scrapped: u32,
    /// While it runs: the time at which `left_s` of work remained.
    pub left_at: i64,
    /// That work.
    pub left_s: i64,
    /// The time that it had run by then. Since format 19.
    pub worked_s: i64,
    /// The end that its plant has named; 0 for none. Since format 19.
    pub named_end: i64,
    /// The machine that it is pinned to.
    pub pinned_machine: Option<u32>,
    /// The start that it is pinned to; 0 for none.
    pub pinned_start: i64,
    /// It was delayed into pool work, and pauses for it instead of losing its turn.
    pub pauses: bool,
    /// Its stage follows from the plan, not from a report.
    pub is_assumed: bool,
    /// Where the count of its last reported finish comes from. Since format 19.
    pub count_source: CountSource,
    /// The end of the step whose setup it keeps. This and the rest are from format 19.
    pub set_up_since: Option<i64>,
    /// The length of its cycles if they do not pause; otherwise 0.
    pub cycle_s: i64,
    /// The pieces of its sub-lots.
    pub pieces_elsewhere: u32,
    /// Those of them that were scrapped.
    pub scrapped_elsewhere: u32,
    /// A person or an agent has said more of its progress than the exports have.
    pub is_reported: bool,
    /// Those of `pieces_before` that nobody has counted.
    pub pieces_assumed: u32,
    /// Pieces that were scrapped before this run.
    pub scrapped_before: u32,
    /// The outside step after it.
    pub outside: Outside,
    /// It is the sub-lot that makes what its step's first run leaves. Since format 20.
    pub is_rest: bool,
    /// It is a first run with a rest, and its own pieces are at hand. Since format 20.
    pub has_pieces: bool,
}

/// An order's forecast.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outlook {
    /// Planned or actual completion; None if a step is unplanned.
    pub completes_at: Option<i64>,
    /// The due date less the reserve.
    pub target: i64,
    /// The member has seen that it is late, or was told.
    pub is_known_late: bool,
}

/// An unfinished task on its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Held {
    /// Its index.
    pub task: u32,
    /// Its place.
    pub planned: Window,
    /// The latest place to which pool work may push it.
    pub latest: Window,
    /// From when its planned place needs the machine, which is sooner if it keeps a setup.
    pub since: i64,
}

/// Time on a machine that pool work can leave to own work: the planned places of the steps that start before `cut`, and the latest
/// places of the others. With the same `cut` on all machines, these form a valid schedule that keeps every reserve.
pub fn held_time(line: &[Held], station: &Station, cut: i64) -> Windows {
    let places = line.iter().map(|held| {
        let stays = held.planned.start < cut || held.latest == held.planned;
        if stays { Window::new(held.since, held.planned.end) } else { held.latest }
    });
    Windows::union(places).without(station.line.iter().map(|o| o.window()))
}

impl Task {
    /// Whether the plant has yet to finish it.
    pub fn is_open(&self) -> bool {
        matches!(self.stage, Stage::Waiting | Stage::Running)
    }

    /// Its time, if it has a place.
    pub fn window(&self) -> Option<Window> {
        (self.start != 0).then(|| Window::new(self.start, self.end))
    }

    /// The setup that it begins with.
    pub fn first_setup_s(&self) -> i64 {
        if self.set_up_since.is_some() { 0 } else { self.setup_s }
    }

    /// That setup and its run time.
    pub fn work_s(&self) -> i64 {
        self.first_setup_s() + self.run_s
    }

    /// The pieces that its step has scrapped, on all machines.
    pub fn pieces_lost(&self) -> u32 {
        self.scrapped_before + self.pieces_scrapped + self.scrapped_elsewhere
    }

    /// The lead time of the vendors and waits after it that are not over.
    pub(super) fn lead_s(&self, step: &OwnStep) -> i64 {
        self.lead_left_s(step.wait_after_s())
    }

    fn lead_left_s(&self, wait_after_s: i64) -> i64 {
        let passed_s = if self.is_open() { 0 } else { self.outside.passed_s };
        (wait_after_s - passed_s).max(0)
    }

    /// That lead time on the calendar.
    pub fn wait_s(&self, step: &OwnStep) -> i64 {
        self.lead_s(step) + self.outside.days_off_s
    }

    /// When its pieces should be back from the wait after it, once it is finished.
    pub(super) fn due_back(&self, step: &OwnStep) -> i64 {
        self.outside.due(self.end, self.wait_s(step))
    }

    /// When its pieces are ready for the next step, if it is planned.
    pub fn ready_at(&self, step: &OwnStep) -> i64 {
        self.ready_after(step.wait_after_s())
    }

    /// The same, given its step's [`OwnStep::wait_after_s`].
    pub(super) fn ready_after(&self, wait_after_s: i64) -> i64 {
        let wait_s = self.lead_left_s(wait_after_s) + self.outside.days_off_s;
        let due_back = || self.outside.due(self.end, wait_s);

        match self.outside.back_at {
            _ if self.stage != Stage::Done => (self.end + wait_s).max(self.outside.expected_at),
            0 => due_back().max(self.end),
            // An import finds parts overdue before their days off are counted.
            back_at if self.outside.days_off_s > 0 && self.outside.is_away() => back_at.max(due_back()),
            back_at => back_at,
        }
    }

    /// Whether its pieces are at a vendor, and are not assumed back.
    pub(super) fn is_awaited(&self) -> bool {
        self.stage == Stage::Done && self.outside.is_awaited
    }

    /// Pieces that are stated or reported as done.
    pub fn pieces_counted(&self) -> u32 {
        self.pieces_done().saturating_sub(self.pieces_assumed)
    }

    /// The pieces that are done if it has run as planned, with `left_s` of work to go.
    pub(super) fn pieces_by_plan(&self, left_s: i64) -> u32 {
        let made = match self.stage {
            Stage::Running => {
                (i64::from(self.pieces) * (self.run_s - left_s.max(1)).max(0) / self.run_s.max(1)) as u32
            }
            Stage::Done if self.is_assumed => self.pieces,
            _ => 0,
        };
        self.pieces_before + made.max(self.pieces_made)
    }

    /// Pieces that are not planned again.
    pub fn pieces_done(&self) -> u32 {
        self.pieces_before + self.pieces_made
    }

    /// Whether it has a pin that does not hold.
    pub fn pin_is_broken(&self) -> bool {
        self.stage == Stage::Waiting
            && self.pinned_machine.is_some()
            && (self.machine != self.pinned_machine
                || self.pinned_start != 0 && self.start != self.pinned_start)
    }

    /// The run time of the pieces that are not made yet.
    pub(super) fn unmade_s(&self) -> i64 {
        self.run_s * i64::from(self.pieces.saturating_sub(self.pieces_made)) / i64::from(self.pieces.max(1))
    }

    pub(super) fn unplace(&mut self) {
        (self.start, self.end, self.pauses) = (0, 0, false);
        self.set_up_since = None;
    }

    /// Returns it to the queue, with the pieces that are done.
    pub(super) fn interrupt(&mut self) {
        (self.pieces_before, self.pieces_made) = (self.pieces_done(), 0);
        (self.stage, self.is_assumed) = (Stage::Waiting, false);
        self.unplace();
        if self.outside.stage > OutsideStage::Open || self.outside.back_at != 0 {
            self.outside = Outside::default();
        }
    }

    /// Interrupts it if it is running. A plant that assumes progress keeps the cycles that were planned so far.
    pub(super) fn set_aside(&mut self, step: &OwnStep, assumes_progress: bool) {
        if self.stage != Stage::Running {
            return;
        }

        if assumes_progress && self.left_at > self.start {
            let uncounted = self.pieces_by_plan(self.left_s) - self.pieces_done();
            let in_whole_cycles = uncounted - uncounted % step.pieces_per_cycle.max(1);
            self.pieces_made += in_whole_cycles;
            self.pieces_assumed += in_whole_cycles;
        }
        self.interrupt();
    }

    /// Finishes it because its pieces were seen further along the route. Those that nobody has counted are assumed.
    pub(super) fn imply_finish(&mut self, at: i64) {
        if self.is_open() {
            self.finish(at);
        } else if self.is_assumed {
            self.left_s = 0;
        } else {
            return;
        }

        let uncounted = self.pieces.saturating_sub(self.pieces_made);
        self.pieces_made += uncounted;
        self.pieces_assumed += uncounted;
        self.is_assumed = false;
        self.is_reported = true;
    }

    /// Whether its finish is implied, and no export or report has confirmed it.
    pub(super) fn has_implied_finish(&self) -> bool {
        self.stage == Stage::Done && !self.is_assumed && self.pieces_assumed > 0
    }

    /// Returns it to the stage that it had before an implied finish.
    pub(super) fn undo_implied_finish(&mut self, step: &OwnStep, assumes_progress: bool, at: i64) {
        let uncounted = self.pieces_assumed.min(self.pieces_made);
        self.pieces_made -= uncounted;
        self.pieces_assumed -= uncounted;
        self.is_reported = self.pieces_counted() > step.progress.as_ref().map_or(0, |it| it.pieces_done);

        if self.start == 0 {
            self.interrupt();
        } else if self.left_s == 0 && assumes_progress {
            self.is_assumed = true;
        } else {
            self.stage = Stage::Running;
            self.left_at = at;
            self.end = self.end.max(at + TICK_S);
            self.is_assumed = assumes_progress && self.pieces_counted() == 0;
        }
    }

    pub(super) fn assume(&mut self, now: i64) {
        if self.stage == Stage::Waiting {
            self.begin(self.start);
            self.is_assumed = true;
        }
        if self.end <= now {
            self.finish(self.end);
            self.is_assumed = true;
        }
    }

    pub(super) fn begin(&mut self, at: i64) {
        (self.stage, self.start, self.left_at, self.left_s) = (Stage::Running, at, at, self.work_s());
        (self.pinned_start, self.pauses) = (0, false);
        self.worked_s = 0;
        self.named_end = 0;
        self.end = self.end.max(at + TICK_S);
    }

    pub(super) fn finish(&mut self, at: i64) {
        if self.stage != Stage::Running {
            self.unplace();
        }
        (self.stage, self.end) = (Stage::Done, floor_tick(at).max(self.start));
        self.pinned_start = 0;
    }
}

impl Outlook {
    /// The latest completion that pool work may cause.
    pub fn limit(&self) -> Option<i64> {
        self.completes_at.map(|end| end.max(self.target))
    }

    /// Whether it is unplanned, or complete only after a time.
    pub(super) fn ends_after(&self, at: i64) -> bool {
        self.completes_at.is_none_or(|end| end > at)
    }

    /// Whether it has used more of its reserve than `before`, or lost its place.
    pub(super) fn is_worse_than(&self, before: &Outlook) -> bool {
        before.limit().is_some_and(|limit| self.completes_at.is_none_or(|end| end > limit))
    }
}

impl Plan {
    /// Whether it has the same steps, sequence, working time and arrivals as another.
    pub(super) fn has_layout_of(&self, other: &Plan) -> bool {
        self.tasks.len() == other.tasks.len()
            && self.rolled_at == other.rolled_at
            && self.sequence == other.sequence
            && self.working == other.working
            && self.tool_time == other.tool_time
            && self.arrivals == other.arrivals
    }

    pub(super) fn new(member: MemberId) -> Plan {
        let (tasks, sequence, outlooks, working, arrivals) = Default::default();
        Plan {
            member,
            tasks,
            sequence,
            outlooks,
            working,
            arrivals,
            tool_time: Vec::new(),
            rolled_at: 0,
            next_due: 0,
            disturbed_revision: 0,
        }
    }

    /// When a linked booking is complete; None if it was cancelled.
    pub fn arrival(&self, booking: BookingId) -> Option<i64> {
        self.arrivals[self.arrivals.binary_search_by_key(&booking, |arrival| arrival.booking).ok()?].at
    }

    /// Whether some machine runs two steps.
    pub(super) fn has_overlap(&self) -> bool {
        let running = self.tasks.iter().filter(|task| task.stage == Stage::Running);
        let mut taken = BTreeSet::new();
        running.filter_map(|task| task.machine).any(|machine| !taken.insert(machine))
    }

    /// Whether its indexes fit `book`, as they do unless a snapshot is damaged.
    pub(super) fn fits(&self, book: &Book) -> bool {
        let machines = self.tasks.iter().flat_map(|task| [task.machine, task.pinned_machine]).flatten();
        self.member == book.member
            && self.tasks.len() == book.orders.iter().map(|record| record.order.steps.len()).sum::<usize>()
            && (self.outlooks.len(), self.working.len()) == (book.orders.len(), book.machines.len())
            && self.tool_time.len() == book.tools.len()
            && book.orders.iter().all(|record| has_its_whole(book, record))
            && self.sequence.iter().all(|task| (*task as usize) < self.tasks.len())
            && machines.max().is_none_or(|m| (m as usize) < book.machines.len())
    }
}

/// Whether a record is a whole order, or else one step of an earlier one.
fn has_its_whole(book: &Book, record: &Record) -> bool {
    let Some(of) = record.sub_lot else { return true };
    let whole = book.position(of.number).map(|at| &book.orders[at]);

    of.number < record.number
        && record.order.steps.len() == 1
        && whole.is_some_and(|whole| whole.sub_lot.is_none() && (of.step as usize) < whole.order.steps.len())
}
