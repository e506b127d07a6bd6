//! Counting rules for machine time.

use super::*;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::injected::{Bug, planted};
use crate::base::table::Table;
use crate::base::window::{LATEST, Windows};
use crate::command::{Event, Happening};
use crate::orders::booking::{Progress, Step};
use crate::orders::price;
use crate::schedule::line::MachineState;
use crate::shopfloor::totals::{DAYS_KEEP_S, Grain, UsageTotals};
use crate::state::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How long past lent time is kept at least, seconds.
const LENT_KEEP_S: i64 = 8 * DAY_S;

impl State {
    /// How far each machine's time is counted.
    pub fn accounts(&self) -> &Table<MachineId, Arc<UsageTracker>> {
        &self.shopfloor.accounts
    }

    /// Tallies as far as time is counted.
    pub fn tallies(&self) -> &Table<TallyKey, Arc<Counted>> {
        &self.shopfloor.tallies
    }

    /// A machine's shifts or days that begin in `[from, until)`, the last up to now as it was reported to be last.
    pub fn tallies_of(
        &self,
        machine: &MachineId,
        grain: Grain,
        from: i64,
        until: i64,
    ) -> BTreeMap<i64, Counted> {
        let from = from.max(self.now - grain.keep_s());
        let first = (machine.clone(), grain, from);
        let kept = self
            .tallies()
            .from(first)
            .take_while(|((of, at_grain, start), _)| of == machine && *at_grain == grain && *start < until);
        let mut all: BTreeMap<_, _> =
            kept.map(|((_, _, start), counted)| (*start, Counted::clone(counted))).collect();
        if let (Some(account), Some(station)) = (self.accounts().get(machine), self.stations().get(machine)) {
            // What is known ends where nothing is heard any more.
            let silent =
                self.silences().get(&station.machine.plant).map_or(self.now, |since| (*since).min(self.now));
            let since = |from: i64, state| Stretch {
                since: from.max(account.until),
                state,
                in_hand: account.in_hand,
            };
            let known = account.cut(&self.policy, grain, since(from, station.state), silent);
            let unknown = since(from.max(silent), MachineState::Unknown);
            let open = known.into_iter().chain(account.cut(&self.policy, grain, unknown, self.now));
            for (start, more) in open.filter(|(start, _)| (from..until).contains(start)) {
                let counted = all.entry(start).or_insert(Counted { end: more.end, ..Counted::default() });
                counted.tally += &more.tally;
            }
        }

        let recent = self.ask_uncounted_own_time(machine).map(|time| self.own_tallies(machine, grain, &time));
        for (start, more) in recent.into_iter().flatten().filter(|(start, _)| (from..until).contains(start)) {
            all.entry(start).or_insert(Counted { end: more.end, ..Counted::default() }).tally += &more.tally;
        }
        all
    }

    /// A machine's account, which begins now if there is none.
    pub(crate) fn open_account(&self, machine: &MachineId) -> Arc<UsageTracker> {
        let opened = || {
            // What was ever offered has one.
            let (in_hand, lent, lately) = (None, Arc::default(), Arc::default());
            let (machine, since, until) = (machine.clone(), self.now, self.now);
            Arc::new(UsageTracker { machine, since, until, in_hand, lent, lately, own_until: 0 })
        };
        self.accounts().get(machine).cloned().unwrap_or_else(opened)
    }

    /// From now on the machine is lent at these times. What was lent before now was lent.
    pub(crate) fn note_lent(&mut self, machine: &MachineId, lent: &Windows) {
        let account = self.open_account(machine);
        let past =
            between(&account.lent, self.lent_kept_from(&account).max(self.now - DAYS_KEEP_S), self.now);
        let lent = joined(past.chain(lent.between(self.now, LATEST))).into();
        self.shopfloor
            .accounts
            .put(machine.clone(), Arc::new(UsageTracker { lent, ..UsageTracker::clone(&account) }));
    }

    /// From when a machine's lent time is still needed: for its stretches, for started work, and for backdated reports.
    fn lent_kept_from(&self, account: &UsageTracker) -> i64 {
        if !self.has(Feature::WorkedTime) {
            return account.remembers_from();
        }

        let started =
            self.running_on(&account.machine).filter_map(|(id, k)| self.step_of((*id, *k))?.started_at());
        started.fold(account.remembers_from().min(self.now - LENT_KEEP_S), i64::min)
    }

    /// Counts what has happened to a machine; `before` is the state before it happened.
    pub(crate) fn count(&mut self, before: &State, event: &Event) {
        let machine = &event.machine;
        match &event.what {
            Happening::Started { booking, operation } => {
                let begun = (*booking, *operation);
                let began = self.step_of(begun).and_then(Step::run_started_at).unwrap_or(event.at);
                self.put_in_hand(machine, begun, began);
            }
            Happening::Finished { booking, operation, pieces_scrapped, .. } => {
                let done = (*booking, *operation);
                let Some(Step {
                    place: Some(place),
                    progress: Progress::Finished { started_at: began, finished_at: ended, .. },
                    ..
                }) = self.step_of(done)
                else {
                    return;
                };
                // Whichever machine of the plant tells of it.
                let (machine, began, ended) = (&place.machine.clone(), *began, *ended);
                // Where the start was never told, it is known now. Format 14 looked whether anything was in hand.
                let was_untold = if self.has(Feature::LateUsageReports) {
                    before.step_of(done).is_some_and(Step::is_planned)
                } else {
                    self.accounts().get(machine).is_none_or(|account| account.in_hand.is_none())
                };
                if was_untold {
                    self.put_in_hand(machine, done, began);
                }
                self.put_down(machine, done, ended);
                self.count_output(machine, done, *pieces_scrapped);
            }
            Happening::Scrapped { booking, operation, pieces_scrapped, .. } => {
                self.count_lost(before, (*booking, *operation), event.at, *pieces_scrapped);
            }
            Happening::Progress { booking, operation, .. } => {
                self.count_taken_up((*booking, *operation), event.at);
            }
            Happening::State(_)
            | Happening::Paused { .. }
            | Happening::Down { .. }
            | Happening::Up
            | Happening::Gap { .. }
            | Happening::Operated { .. } => {}
        }
    }

    /// Work that other work was begun after, and that goes on, is in hand again.
    pub(crate) fn count_taken_up(&mut self, (booking, operation): Operation, at: i64) {
        let Some(place) = self.last_in_hand(&booking, operation) else { return };
        let has_none = |account: &Arc<UsageTracker>| account.in_hand.is_none();
        if self.accounts().get(&place.machine).is_some_and(has_none) {
            self.put_in_hand(&place.machine, (booking, operation), at);
        }
    }

    /// Counts a machine's time up to `at`, in which it did what it was last reported to do.
    pub(crate) fn count_until(&mut self, machine: &MachineId, at: i64) {
        let account = self.open_account(machine);
        let state = self.stations().get(machine).map_or(MachineState::Unknown, |station| station.state);
        let at = at.min(self.now).max(account.until);
        let stretch = Stretch { since: account.until, state, in_hand: account.in_hand };
        for grain in Grain::ALL {
            for (start, more) in account.cut(&self.policy, grain, stretch, at) {
                self.add((machine.clone(), grain, start), more.end, &more.tally);
            }
            self.forget_tallies(machine, grain);
        }
        let until = if planted(Bug::TimeCountedTwice) { account.until } else { at };
        let lately = if self.has(Feature::LateUsageReports) {
            account.remembering(state, until)
        } else {
            Arc::default()
        };
        let mut account = UsageTracker { until, lately, ..UsageTracker::clone(&account) };
        // What is over is looked at no more.
        let from = self.lent_kept_from(&account);
        if account.lent.first().is_some_and(|window| window.end <= from) {
            account.lent = between(&account.lent, from, i64::MAX).collect();
        }
        self.shopfloor.accounts.put(machine.clone(), Arc::new(account));
    }

    /// How far an operation is, and where.
    pub(super) fn step_of(&self, (booking, operation): Operation) -> Option<&Step> {
        self.bookings().get(&booking)?.steps.get(operation as usize)
    }

    /// What so many pieces of an operation should run on a machine, seconds.
    fn run_s(&self, machine: &MachineId, (booking, operation): Operation, pieces: i64) -> i64 {
        let wanted =
            self.bookings().get(&booking).and_then(|booking| booking.order.route.get(operation as usize));
        let station = self.stations().get(machine);
        wanted
            .zip(station)
            .map_or(0, |(wanted, station)| price::reckon(wanted, pieces, &station.machine).run_s)
    }

    /// More pieces of an operation than this were not begun on a machine in so many seconds: the others that are lost with
    /// them were never made.
    fn pieces_in(&self, machine: &MachineId, operation: Operation, seconds: i64) -> i64 {
        match self.run_s(machine, operation, 1) {
            0 => i64::MAX,
            piece_s => seconds / piece_s + 1,
        }
    }

    fn believable(&self, booking: &BookingId, pieces: u32) -> i64 {
        let ordered = self.bookings().get(booking).map_or(0, |booking| booking.order.quantity);
        i64::from(pieces).min(ordered * PIECES_TIMES_MAX)
    }

    /// Counts what an operation that has ended has made and used.
    pub(crate) fn count_output(&mut self, machine: &MachineId, done: Operation, scrapped: u32) {
        self.count_signed_output(machine, done, scrapped, 1);
    }

    /// Takes that back, before its finish is withdrawn.
    pub(crate) fn uncount_output(&mut self, machine: &MachineId, done: Operation, scrapped: u32) {
        self.count_signed_output(machine, done, scrapped, -1);
    }

    fn count_signed_output(&mut self, machine: &MachineId, done: Operation, scrapped: u32, sign: i64) {
        let progress = self.step_of(done).map(|step| step.progress.clone());
        let Some(Progress::Finished { finished_at, pieces_good, energy_wh, energy_measured, .. }) = progress
        else {
            return;
        };
        let (good, scrapped) = (self.believable(&done.0, pieces_good), self.believable(&done.0, scrapped));
        let energy_wh = energy_wh as i64;
        let plant =
            self.stations().get(machine).and_then(|station| self.plants().get(&station.machine.plant));
        let factor = plant.and_then(|plant| self.policy.grid_factor(&plant.grid_region));
        let output = UsageTotals {
            pieces_good: sign * good,
            pieces_scrapped: sign * scrapped,
            run_planned_s: sign * self.run_s(machine, done, good + scrapped),
            run_planned_good_s: sign * self.run_s(machine, done, good),
            energy_measured_wh: if energy_measured { sign * energy_wh } else { 0 },
            energy_modelled_wh: if energy_measured { 0 } else { sign * energy_wh },
            carbon_g: sign * factor.map_or(0, |factor| price::machine_grams(energy_wh, factor.mg_per_kwh)),
            ..UsageTotals::default()
        };
        self.add_output(machine, finished_at, output);
    }

    /// Counts pieces that were lost, in hand or after their operation had ended.
    fn count_lost(&mut self, before: &State, lost: Operation, at: i64, scrapped: u32) {
        let Some(step) = before.step_of(lost) else { return };
        let Some(machine) = step.place.as_ref().map(|place| &place.machine) else { return };
        if let Progress::Finished { finished_at, pieces_good, .. } = step.progress {
            // They counted as good when it ended.
            let pieces_scrapped = self.believable(&lost.0, scrapped.min(pieces_good));
            let run_planned_good_s = -self.run_s(machine, lost, pieces_scrapped);
            let pieces_good = -pieces_scrapped;
            let lost =
                UsageTotals { pieces_good, pieces_scrapped, run_planned_good_s, ..UsageTotals::default() };
            return self.add_output(machine, finished_at, lost);
        }
        let Progress::Running { started_at: began, pieces_good: made } = step.progress else { return };
        let ended = self.plausible(at, began);
        self.put_down(machine, lost, ended);
        let begun = if self.has(Feature::LateUsageReports) {
            self.pieces_in(machine, lost, ended - began).max(made.into())
        } else {
            i64::MAX
        };
        let pieces_scrapped = self.believable(&lost.0, scrapped).min(begun);
        let run_planned_s = self.run_s(machine, lost, pieces_scrapped);
        self.add_output(
            machine,
            ended,
            UsageTotals { pieces_scrapped, run_planned_s, ..UsageTotals::default() },
        );
    }

    /// Output counts where its operation ended: with its last second.
    fn add_output(&mut self, machine: &MachineId, ended: i64, output: UsageTotals) {
        for grain in Grain::ALL {
            let (start, end) = self.policy.span(grain, ended - 1);
            self.add((machine.clone(), grain, start), end, &output);
        }
    }

    pub(super) fn add(&mut self, key: TallyKey, end: i64, more: &UsageTotals) {
        let mut counted = self.tallies().get(&key).map(|known| Counted::clone(known)).unwrap_or_default();
        // Where the policy's shifts were longer before, what is counted of this one may be longer than one of now.
        counted.end = counted.end.max(end);
        counted.tally += more;
        self.shopfloor.tallies.put(key, Arc::new(counted));
    }

    pub(super) fn forget_tallies(&mut self, machine: &MachineId, grain: Grain) {
        let known_since = self.now - grain.keep_s();
        for _ in 0..FORGOTTEN_MAX {
            let first =
                self.tallies().from((machine.clone(), grain, i64::MIN)).next().map(|(key, _)| key.clone());
            let over = first.filter(|(of, at_grain, _)| of == machine && *at_grain == grain);
            let Some(over) = over.filter(|(_, _, start)| *start < known_since) else { return };
            self.shopfloor.tallies.take(&over);
        }
    }
}
