//! Changing a step's turn, and deriving the times that follow from it. Only the steps that a change reaches are timed again.

use super::model::{Link, Place, Queues, Undo, Work};
use millpool_alliance::family::Family;
use millpool_alliance::line::Occupation;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, TICK_S, Window};
use std::collections::BTreeSet;

/// Pool work moves forward by at least this, or keeps its start; seconds.
pub(super) const ADVANCE_MIN_S: i64 = 900;
/// Most steps that one change times. This also ends a change in which steps wait for each other.
const TIMED_MAX: usize = 600;
/// Most times in one change that a step which cannot wait passes the delayed one ahead of it.
const PASSES_MAX: usize = 6;
/// Most open windows that are tried for one step.
const WINDOWS_MAX: usize = 40;

/// The steps whose times are to be derived, each after its present start.
type Pending = BTreeSet<(i64, usize)>;

impl Queues<'_> {
    /// Undoes the changes since the journal had this length.
    pub(super) fn undo(&mut self, mark: usize) {
        for undo in self.journal.drain(mark..).rev() {
            match undo {
                Undo::Place { step, place, added_fen } => {
                    self.steps[step].place = place;
                    self.added_fen = added_fen;
                }
                Undo::Inserted { machine, turn } => _ = self.machines[machine].queue.remove(turn),
                Undo::Removed { machine, turn, step } => self.machines[machine].queue.insert(turn, step),
            }
        }
    }

    /// Takes steps off their machines. None if other work cannot follow; the caller then undoes it.
    pub(super) fn lift(&mut self, steps: impl Iterator<Item = usize>) -> Option<()> {
        let mut pending = Pending::new();
        for step in steps {
            self.leave_queue(step, &mut pending);
            self.set_place(step, None);
        }
        self.derive_times(pending, None)
    }

    /// Gives a step a turn on the machine of `place`, counted without the step itself. None if that makes an order late or
    /// moves fixed work; the caller then undoes it.
    pub(super) fn take_turn(&mut self, step: usize, place: Place, turn: usize) -> Option<()> {
        let mut pending = Pending::new();
        self.enter_queue(step, place, turn, &mut pending);
        self.derive_times(pending, Some(step))
    }

    fn enter_queue(&mut self, step: usize, place: Place, turn: usize, pending: &mut Pending) {
        self.leave_queue(step, pending);
        self.set_place(step, Some(place));
        self.machines[place.machine].queue.insert(turn, step);
        self.journal.push(Undo::Inserted { machine: place.machine, turn });

        // A step that moves back is timed after those that it lets pass.
        let ahead = turn
            .checked_sub(1)
            .map_or(0, |ahead| self.steps[self.machines[place.machine].queue[ahead]].start());
        pending.insert((ahead + 1, step));
        self.add_followers(place.machine, turn + 1, pending);
    }

    fn leave_queue(&mut self, step: usize, pending: &mut Pending) {
        let Some((Place { machine, .. }, turn)) = self.steps[step].place.zip(self.turn_of(step)) else {
            return;
        };

        self.machines[machine].queue.remove(turn);
        self.journal.push(Undo::Removed { machine, turn, step });
        self.add_followers(machine, turn, pending);
    }

    /// Adds the steps from a turn on up to the next pool work, whose changeover may differ, and a step that pauses for it.
    fn add_followers(&self, machine: usize, turn: usize, pending: &mut Pending) {
        let behind = &self.machines[machine].queue[turn..];
        let pool = behind.iter().find(|step| !self.steps[**step].is_own());
        let running =
            behind.iter().find(|step| self.steps[**step].is_own()).filter(|it| self.steps[**it].is_running());

        for &step in behind.first().into_iter().chain(pool).chain(running) {
            pending.insert((self.steps[step].start(), step));
        }
    }

    fn set_place(&mut self, step: usize, place: Option<Place>) {
        let old = std::mem::replace(&mut self.steps[step].place, place);
        self.journal.push(Undo::Place { step, place: old, added_fen: self.added_fen });

        let cost_fen = |place: Option<Place>| place.map_or(0, |place| self.cost_fen(step, place));
        self.added_fen += cost_fen(place) - cost_fen(old);
    }

    /// The step directly ahead of one that cannot wait, if it has been delayed and may let that one pass.
    fn yielding_to(&self, step: usize, machine: usize, turn: usize) -> Option<usize> {
        let ahead = *self.machines[machine].queue[..turn].last()?;
        let other = &self.steps[ahead];

        let is_in_the_way = other.end() > self.steps[step].start() && other.order != self.steps[step].order;
        let may_move = !other.is_fixed
            && !other.is_running()
            && (!self.steps[step].is_own() || self.lets_own_steps_pass(ahead));
        (is_in_the_way && may_move).then_some(ahead)
    }

    /// The `chosen` step keeps its turn.
    fn derive_times(&mut self, mut pending: Pending, chosen: Option<usize>) -> Option<()> {
        let mut passes = 0..PASSES_MAX;

        for _ in 0..TIMED_MAX {
            let Some((_, step)) = pending.pop_first() else { return Some(()) };
            let Some((old, turn)) = self.steps[step].place.zip(self.turn_of(step)) else { continue };
            self.effort_left = self.effort_left.checked_sub(1)?;

            let new = self.timed(step, old, turn).filter(|new| new.window.end <= self.steps[step].latest_end);
            let Some(new) = new else {
                let ahead = self.yielding_to(step, old.machine, turn)?;
                passes.next().filter(|_| chosen != Some(ahead) && chosen != Some(step))?;
                self.enter_queue(ahead, self.steps[ahead].place?, turn, &mut pending);
                continue;
            };
            if new == old {
                continue;
            }

            self.set_place(step, Some(new));
            self.add_followers(new.machine, turn + 1, &mut pending);
            pending.extend(self.steps[step].feeds.iter().map(|next| (self.steps[*next].start(), *next)));
        }
        None
    }

    /// When a step's pieces can be at a place's machine.
    pub(super) fn ready_at(&self, step: usize, place: Place) -> i64 {
        place.earliest.unwrap_or_else(|| self.floor(step)).max(self.fed_at(step, place.machine))
    }

    /// When the open steps before a step have passed their pieces on.
    fn fed_at(&self, step: usize, machine: usize) -> i64 {
        let arrives = |link: &Link| {
            let from = self.steps[link.step].place?;
            let trip_s = match self.steps[step].work {
                Work::Pool { .. } => self.trip_s(from.machine, machine),
                Work::Own { .. } => 0,
            };
            Some(ceil_tick(from.window.end + link.lag_s + trip_s))
        };

        self.steps[step].waits_for.iter().filter_map(arrives).max().unwrap_or(0)
    }

    /// When a machine is free for a turn.
    pub(super) fn free_at(&self, machine: usize, turn: usize) -> i64 {
        let machine = &self.machines[machine];
        machine.queue[..turn].last().map_or(0, |ahead| self.steps[*ahead].end()).max(machine.free_from)
    }

    /// The family that a machine is set up for at a turn.
    fn family_at(&self, machine: usize, turn: usize) -> Option<Family> {
        let machine = &self.machines[machine];
        let mut ahead =
            machine.queue[..turn].iter().rev().filter_map(|step| self.steps[*step].place?.occupation);

        let last = ahead.next().filter(|work| work.end > machine.free_from);
        last.map(|work| work.family).or(machine.family)
    }

    /// A step's earliest place at a turn.
    fn timed(&self, step: usize, place: Place, turn: usize) -> Option<Place> {
        let free = self.free_at(place.machine, turn);
        // No work is put ahead of a running step.
        if self.steps[step].is_fixed || self.steps[step].is_running() && turn > 0 {
            return self.holds(step, place, turn).then_some(place);
        }

        let from = free.max(self.ready_at(step, place));
        match self.steps[step].work {
            Work::Own { left_s, setup_s, keeps_setup, .. } => {
                let loses_setup = keeps_setup && self.follows_pool_work(place.machine, turn);
                self.fit_own(place, from, if loses_setup { left_s + setup_s } else { left_s })
            }
            Work::Pool { lot, .. } => {
                let family = self.family_at(place.machine, turn);
                let was =
                    self.steps[step].was.filter(|was| was.machine == place.machine).map(|was| was.window);
                let soonest = self.fit_pool(lot, place, family, from, was)?;

                // Advancing by a few minutes is not worth a new dispatch list.
                let near = was.filter(|was| (1..ADVANCE_MIN_S).contains(&(was.start - soonest.window.start)));
                let kept = near.and_then(|near| self.fit_pool(lot, place, family, near.start, was));
                Some(kept.filter(|kept| Some(kept.window) == was).unwrap_or(soonest))
            }
        }
    }

    fn follows_pool_work(&self, machine: usize, turn: usize) -> bool {
        self.machines[machine].queue[..turn].last().is_some_and(|ahead| !self.steps[*ahead].is_own())
    }

    /// Whether a fixed step can keep its place at a turn.
    fn holds(&self, step: usize, place: Place, turn: usize) -> bool {
        let machine = &self.machines[place.machine];
        let ahead = machine.queue[..turn].last().map(|ahead| &self.steps[*ahead]);
        let is_reached = |at: i64| at <= place.window.start;
        let is_free = ahead
            .is_none_or(|ahead| ahead.place == ahead.was || is_reached(ahead.end()) && !place.has_tooling);

        let keeps_changeover = place.has_tooling
            || place.occupation.is_none_or(|work| {
                let family = self.family_at(place.machine, turn);
                machine.station.machine.changeover_s(family.as_deref(), &work.family) <= work.changeover_s
            });
        is_free && keeps_changeover && is_reached(self.fed_at(step, place.machine))
    }

    fn fit_own(&self, place: Place, from: i64, work_s: i64) -> Option<Place> {
        let working = &self.machines[place.machine].working;
        if work_s < TICK_S {
            return Some(Place { window: Window::new(from, from), ..place });
        }

        let start = working.ending_after(from).first()?.start.max(from);
        Some(Place { window: Window::new(start, working.finish(start, work_s, true)?), ..place })
    }

    /// The first place for pool work from a time on. It may keep the time that it `was` planned in, whatever the notice.
    fn fit_pool(
        &self,
        lot: &Booking,
        place: Place,
        family: Option<Family>,
        mut from: i64,
        was: Option<Window>,
    ) -> Option<Place> {
        let machine = &self.machines[place.machine];
        let station = machine.station;
        let work = place.occupation?;
        let changeover_s = station.machine.changeover_s(family.as_deref(), &work.family);

        for _ in 0..WINDOWS_MAX {
            let open = station.open.ending_after(from).first()?;
            let start = open.start.max(from);
            let end = Occupation { start, ..work }.end_in(&station.open, changeover_s);
            let window =
                end.map(|end| Window::new(start, end)).filter(|window| !station.spans_teardown(*window));
            let Some(window) = window else {
                from = open.end;
                continue;
            };

            let loose = machine
                .calls
                .iter()
                .filter(|call| call.lot.whole() != lot.id.whole() && self.state.now() <= call.firm_at);
            let is_sooner = was.is_none_or(|was| start < was.start) && place.earliest.is_none();
            let unannounced = is_sooner.then(|| station.too_soon(self.state.now())).into_iter().flatten();
            let is_new =
                |barred: &Window| barred.overlaps(&window) && was.is_none_or(|was| !was.overlaps(barred));
            match loose.map(|call| call.window).chain(unannounced).find(is_new) {
                Some(barred) => from = ceil_tick(barred.end),
                None => {
                    let occupation = Some(Occupation { start, end: window.end, changeover_s, ..work });
                    return Some(Place { window, occupation, has_tooling: false, ..place });
                }
            }
        }
        None
    }
}
