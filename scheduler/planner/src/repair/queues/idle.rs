//! Using time that has become free: a step that is ready starts instead of leaving its machine idle.

use super::model::Queues;
use super::timing::ADVANCE_MIN_S;
use crate::cost::prices::IDLE_FEN_PER_HOUR;

/// The first turns of a queue, before which idle time is filled from behind.
const FRONT_TURNS: usize = 5;
/// Most steps of a queue that are examined.
const STEPS_MAX: usize = 24;

/// A step that can start in idle time.
struct Filler {
    step: usize,
    gain_fen: i64,
}

impl Queues<'_> {
    pub(super) fn use_idle_time(&mut self, machines: &[usize]) {
        for &machine in machines {
            for turn in 0..self.machines[machine].queue.len().min(STEPS_MAX) {
                self.close_up(machine, turn);
                if turn < FRONT_TURNS {
                    self.fill_gap(machine, turn);
                }
            }
        }
    }

    /// Starts a step as early as its turn allows.
    fn close_up(&mut self, machine: usize, turn: usize) -> Option<()> {
        let step = self.machines[machine].queue[turn];
        let place =
            self.steps[step].place.filter(|_| !self.steps[step].is_own() && !self.steps[step].is_fixed)?;
        if self.free_at(machine, turn).max(self.ready_at(step, place)) + ADVANCE_MIN_S > place.window.start {
            return None;
        }

        let (mark, before_fen) = (self.journal.len(), self.added_fen);
        let is_sooner =
            self.take_turn(step, place, turn).is_some() && self.steps[step].end() < place.window.end;
        if !is_sooner || self.added_fen - before_fen > IDLE_FEN_PER_HOUR / 2 {
            self.undo(mark);
        }
        Some(())
    }

    /// Lets a later step use the idle time before a turn, if that gains more than it costs the others.
    fn fill_gap(&mut self, machine: usize, turn: usize) -> Option<()> {
        let queue = &self.machines[machine].queue;
        let idle_until = self.steps[queue[turn]].start();
        if self.free_at(machine, turn).max(self.from) + ADVANCE_MIN_S > idle_until {
            return None;
        }

        let later: Vec<usize> = queue[turn + 1..].iter().copied().take(STEPS_MAX).collect();
        let fillers = later.into_iter().filter_map(|step| self.try_filler(step, turn, idle_until));
        let best = fillers.filter(|filler| filler.gain_fen > 0).min_by_key(|filler| -filler.gain_fen)?;

        let mark = self.journal.len();
        if self.take_turn(best.step, self.steps[best.step].place?, turn).is_none() {
            self.undo(mark);
        }
        Some(())
    }

    fn try_filler(&mut self, step: usize, turn: usize, idle_until: i64) -> Option<Filler> {
        let place = self.steps[step].place?;
        if self.ready_at(step, place) + ADVANCE_MIN_S > idle_until
            || !self.sooner_turns(step, place).contains(&turn)
        {
            return None;
        }

        let (mark, before_fen) = (self.journal.len(), self.added_fen);
        let moved = self.take_turn(step, place, turn).and(self.steps[step].place);
        let cost_fen = self.added_fen - before_fen;
        self.undo(mark);

        let machine = &self.machines[place.machine];
        let open = if self.steps[step].is_own() { &machine.working } else { &machine.station.open };
        let window = moved?.window;
        let used_s = open.work_between(window.start, window.end.min(idle_until));
        (used_s >= ADVANCE_MIN_S)
            .then(|| Filler { step, gain_fen: used_s * IDLE_FEN_PER_HOUR / 3600 - cost_fen })
    }
}
