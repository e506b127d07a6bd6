//! Metering: the chargeable setup and run time of an operation, from its reports and its machine's states.

use super::explained;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{TICK_S, Window};
use crate::capacity::registry::Role;
use crate::command::{Caller, Event, Happening};
use crate::ledger::*;
use crate::orders::booking::{Booking, Place, Progress};
use crate::orders::price;
use crate::orders::runs::Run;
use crate::schedule::line::MachineState;
use crate::schedule::slots::handover;
use crate::shopfloor::progress::MEASURED_MAX_S;
use crate::shopfloor::worked::Cutoff;
use crate::state::{BookingRule, State};
use millpool_messages::msg;
use std::sync::Arc;

/// Most breakdowns of an operation whose times are kept. Of further ones, only the length is.
const OUTAGES_MAX: usize = 64;

/// A machine's time during an operation, by its reported states.
#[derive(Default)]
struct Observed {
    known_s: i64,
    unknown_s: i64,
    setup_s: i64,
    down_s: i64,
    /// Closed hours, and other work.
    away_s: i64,
}

fn overlap_s(a: Window, b: Window) -> i64 {
    (a.end.min(b.end) - a.start.max(b.start)).max(0)
}

/// The seconds of a period in which an operation was not paused.
fn runs_s(runs: &[Run], period: Window) -> i64 {
    runs.iter().map(|run| overlap_s(run.window, period)).sum()
}

fn was_started(before: &State, id: BookingId, operation: u32) -> bool {
    before.bookings().get(&id).is_none_or(|lot| !lot.steps[operation as usize].is_planned())
}

impl State {
    pub(crate) fn edit_work(&mut self, lot: BookingId, operation: u32, edit: impl FnOnce(&mut Work)) {
        let bill = self.ledger.bills.get_mut(&lot.whole());
        if let Some(work) = bill.and_then(|bill| Arc::make_mut(bill).work_mut(lot.lot().into(), operation)) {
            edit(work);
        }
    }

    /// What the bill knows of an operation.
    pub fn work(&self, lot: BookingId, operation: u32) -> Option<&Work> {
        self.ledger.bills.get(&lot.whole())?.lots.get(usize::from(lot.lot()))?.works.get(operation as usize)
    }

    /// Notes what an accepted event means for charges.
    pub(crate) fn meter(&mut self, before: &State, event: &Event) {
        if let Happening::Scrapped { booking, operation, pieces_scrapped, .. } = event.what
            && let Some(was) = before.bookings().get(&booking)
            && i64::from(pieces_scrapped) >= was.pieces_at(operation)
        {
            self.write_off_lot(was, operation as usize, &event.machine);
        }
        match event.what {
            Happening::Started { booking, operation } if was_started(before, booking, operation) => {}
            Happening::Started { booking, operation } | Happening::Scrapped { booking, operation, .. } => {
                self.edit_work(booking, operation, Work::start_again);
            }
            Happening::Finished {
                booking,
                operation,
                pieces_good,
                pieces_scrapped,
                measured_s,
                by_hand,
                ..
            } => {
                let made =
                    if pieces_scrapped > 0 { i64::from(pieces_good) + i64::from(pieces_scrapped) } else { 0 };
                let lacks_start = !was_started(before, booking, operation);
                let source = match by_hand {
                    _ if lacks_start && measured_s == 0 => Source::Planned,
                    true => Source::Manual,
                    false => Source::Measured,
                };
                self.meter_end(booking, operation, source, made);
                self.on_times_measured(booking, operation);
            }
            Happening::Progress { booking, operation, pieces_good, .. } => {
                self.count_overtime(booking, operation, pieces_good, event.at)
            }
            Happening::Down { .. } | Happening::Up | Happening::Gap { .. } => self.meter_outage(event),
            _ => {}
        }
    }

    /// Notes a breakdown or a gap on the operations that are running.
    pub(crate) fn meter_outage(&mut self, event: &Event) {
        let running: Vec<_> = self.running_on(&event.machine).map(|(id, k)| (*id, *k)).collect();
        for (id, k) in running {
            let Some(step) = self.bookings().get(&id).map(|lot| &lot.steps[k as usize]) else { continue };
            let Some(started_at) = step.started_at() else { continue };
            let at = event.at.min(self.now).max(started_at);
            let runs = step.runs(at);
            let known = self.bookings().get(&id).zip(self.work(id, k));
            let down_s = known.map_or(0, |(lot, work)| self.outage_s(lot, k as usize, work, at));
            let keeps_windows = !self.is_slot(&id) && self.has(Feature::WorkedTime);
            self.edit_work(id, k, |work| match event.what {
                Happening::Gap { seconds } => {
                    work.has_gap |= runs_s(&runs, Window::new(at.saturating_sub(seconds), at)) > TICK_S
                }
                Happening::Down { .. } if work.down_since == 0 => work.down_since = at,
                Happening::Up
                    if work.down_since != 0 && keeps_windows && work.outages.len() < OUTAGES_MAX =>
                {
                    let since = std::mem::take(&mut work.down_since);
                    work.outages.extend((since < at).then_some(Window::new(since, at)));
                }
                Happening::Up if work.down_since != 0 => {
                    (work.down_s, work.down_since) = (work.down_s + down_s, 0)
                }
                _ => {}
            });
        }
    }

    /// What the present breakdown has cost an operation until a time. From format 18, that leaves out the closed hours in which
    /// it pauses anyway, because they are deducted too.
    fn outage_s(&self, lot: &Booking, k: usize, work: &Work, until: i64) -> i64 {
        let outage =
            Window::new(if work.down_since == 0 { until } else { work.down_since.min(until) }, until);
        let account = lot.steps[k].place.as_ref().and_then(|place| self.accounts().get(&place.machine));
        let pausing =
            account.filter(|_| self.has(Feature::OutagesInOpenTime) && lot.order.route[k].splittable);
        let pairs = pausing.into_iter().flat_map(|account| account.lent.windows(2));
        outage.length()
            - pairs.map(|pair| overlap_s(Window::new(pair[0].end, pair[1].start), outage)).sum::<i64>()
    }

    /// Fixes the usage of an operation that has just ended. `made` counts good and scrapped pieces, or is 0.
    pub(crate) fn meter_end(&mut self, id: BookingId, operation: u32, source: Source, made: i64) {
        let known = self.bookings().get(&id).zip(self.work(id, operation));
        let usage = known.and_then(|(lot, work)| self.metered(lot, operation as usize, work, source, made));
        self.edit_work(id, operation, |work| {
            (work.usage, work.machining.full_fen) = (usage, None);
            (work.down_since, work.down_s, work.has_gap) = (0, 0, false);
        });
    }

    /// The usage of an operation; None unless it is finished.
    pub(super) fn metered(
        &self,
        lot: &Booking,
        k: usize,
        work: &Work,
        source: Source,
        made: i64,
    ) -> Option<Usage> {
        let Progress::Finished { started_at, finished_at, measured_s, pieces_good, .. } =
            lot.steps[k].progress
        else {
            return None;
        };
        let (place, wanted, pieces) =
            (lot.steps[k].place.as_ref()?, &lot.order.route[k], lot.pieces_for(k as u32));
        if lot.order.is_slot() {
            return self.slot_usage(place, finished_at, work, source);
        }
        let (span, planned_setup_s) =
            (Window::new(started_at, finished_at), wanted.setup_s + place.changeover_s);
        let seen = self.observed(&place.machine, lot, k, span, source);
        let is_timed_by_reports = match source {
            Source::Manual => measured_s == 0,
            // An agent may have missed the runs before a pause.
            Source::Measured => !lot.steps[k].pauses.is_empty(),
            _ => false,
        };
        let reported_s = if is_timed_by_reports { span.length() } else { measured_s };
        let pays_entered_time =
            source == Source::Manual && self.applies(BookingRule::PaysEnteredTime, lot.id);
        let lacks_evidence = match source {
            // An agent that reports no states at all has no gap in them.
            Source::Measured => {
                reported_s == 0 || work.has_gap || (seen.known_s > 0 && seen.unknown_s > TICK_S)
            }
            // The plant has confirmed a time that is implausibly short. At a fixed price, it is not asked.
            Source::Manual if pays_entered_time => {
                reported_s < TICK_S && self.fixed_work_fen(lot, k, work).is_some()
            }
            Source::Manual => reported_s < self.measurable_s(lot, k, made).max(TICK_S),
            Source::Planned => true,
            Source::Corrected | Source::Interrupted => false,
        };
        if lacks_evidence {
            let run_s = price::reckon(wanted, pieces, &self.stations().get(&place.machine)?.machine).run_s;
            return Some(Usage { source: Source::Planned, setup_s: planned_setup_s, run_s, excluded_s: 0 });
        }
        let lost_s = if self.has(Feature::WorkedTime) {
            let counted = if made > 0 { made } else { pieces };
            let cutoff = match source {
                Source::Interrupted => Cutoff::cancellation(finished_at, pieces_good.into()),
                _ => Cutoff::finish(finished_at, counted, source == Source::Manual),
            };
            span.length() - self.worked_s(lot, k, cutoff)
        } else {
            let seen_down_s = if source == Source::Manual { 0 } else { seen.down_s };
            seen_down_s.max(work.down_s + self.outage_s(lot, k, work, finished_at)) + seen.away_s
        };
        // A report that is shorter than the elapsed time has left pauses out already.
        let worked_s = (span.length().max(reported_s) - lost_s).clamp(0, reported_s.min(MEASURED_MAX_S));
        let least_s = if pays_entered_time { self.measurable_s(lot, k, made) } else { 0 };
        let worked_s = worked_s.max(least_s);

        // The states of a paused operation's machine also show its repeated setups.
        let is_setup_seen = seen.setup_s > 0 && lot.steps[k].pauses.is_empty();
        let setup_s = worked_s.min(if is_setup_seen { seen.setup_s } else { planned_setup_s });
        let run_s = share(worked_s - setup_s, pieces, made.max(pieces));
        Some(Usage { source, setup_s, run_s, excluded_s: (reported_s - setup_s - run_s).max(0) })
    }

    fn observed(
        &self,
        machine: &MachineId,
        lot: &Booking,
        k: usize,
        span: Window,
        source: Source,
    ) -> Observed {
        let mut seen = Observed::default();
        let Some(account) = self.accounts().get(machine) else { return seen };
        let closed = account.lent.windows(2).map(|pair| Window::new(pair[0].end, pair[1].start));
        let is_pause = |closed: &Window| {
            lot.order.route[k].splittable && span.start <= closed.start && closed.end <= span.end
        };
        let pauses: Vec<Window> = closed.filter(is_pause).collect();
        let runs: Vec<Window> = lot.steps[k].runs(span.end).iter().map(|run| run.window).collect();
        let during_runs = account.stretches().flat_map(|(stretch, end)| {
            Window::new(stretch.since, end).parts_in(&runs).map(move |time| (stretch, time))
        });

        for (stretch, time) in during_runs {
            let is_working = matches!(stretch.state, MachineState::Setup | MachineState::Producing);
            let away_s = match stretch.in_hand {
                Some(other) if other != (lot.id, k as u32) => time.length(),
                _ if is_working && source == Source::Measured => 0,
                _ => pauses.iter().map(|pause| overlap_s(*pause, time)).sum(),
            };
            let seconds = time.length() - away_s;
            seen.away_s += away_s;
            match stretch.state {
                MachineState::Unknown => seen.unknown_s += seconds,
                MachineState::Setup => seen.setup_s += seconds,
                MachineState::Blocked | MachineState::Maintenance | MachineState::Off => {
                    seen.down_s += seconds
                }
                _ => {}
            }
            seen.known_s += if stretch.state == MachineState::Unknown { 0 } else { seconds };
        }
        seen
    }

    pub(super) fn correct_usage(&mut self, caller: &Caller, correction: &Correction) -> Result<(), Refusal> {
        let Correction { booking, operation, setup_s, run_s, ref reason } = *correction;
        within("setup_s", setup_s, 0, MEASURED_MAX_S)?;
        within("run_s", run_s, 0, MEASURED_MAX_S)?;
        explained("reason", reason)?;
        let is_own = |rates: &Rates| {
            caller.role == Role::Operator
                || Account::of(caller) == Some(Account::Member(rates.owner.member.clone()))
        };
        let work = self.work(booking, operation).filter(|work| work.rates.as_ref().is_some_and(is_own));
        let Some(old) = work.and_then(|work| work.usage) else {
            let accepted = msg!(
                "accepted-correctable-booking",
                "a booking with this operation finished on your machine, closed at most 45 days ago; otherwise dispute the line"
            );
            return Err(Refusal::of_field(Reason::UnknownId, "booking_id", booking, accepted));
        };
        let usage = Usage { source: Source::Corrected, setup_s, run_s, excluded_s: 0 };
        if usage != old {
            let was_fen = self.machining_fen(booking, operation);
            self.edit_work(booking, operation, |work| work.usage = Some(usage));
            self.on_times_measured(booking, operation);
            self.settle(&booking.whole(), Some(correction));
            self.check_correction(booking, operation, was_fen)?;
        }
        Ok(())
    }

    /// The chargeable time of a slot that has ended: all of it, used or not, less what the machine was down or not lent.
    fn slot_usage(&self, place: &Place, ended_at: i64, work: &Work, source: Source) -> Option<Usage> {
        let (start, end) = (handover(place), ended_at.min(place.end));
        let booked_s = (end - start).max(0);
        let open_s: i64 =
            self.stations().get(&place.machine)?.open.between(start, end).map(|w| w.length()).sum();
        let down_s = work.down_s + if work.down_since == 0 { 0 } else { (end - work.down_since).max(0) };
        let run_s = open_s.min(booked_s - down_s).max(0);
        let setup_s = if run_s > 0 { place.changeover_s } else { 0 };
        Some(Usage { source, setup_s, run_s, excluded_s: booked_s - run_s })
    }
}
