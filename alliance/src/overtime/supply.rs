//! What overtime is on offer, and in which pieces it is sold.

use super::types::{Call, Claim, LendOvertime, OvertimeTerms, Period, Supply};
use crate::base::features::Feature;
use crate::base::id::{MachineId, OfferId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::rounding::div_up;
use crate::base::window::{LATEST, Window, Windows, ceil_tick, floor_tick};
use crate::capacity::offer::Offer;
use crate::command::{Caller, Reply};
use crate::schedule::line::Station;
use crate::state::State;
use millpool_messages::msg;
use std::cmp::Reverse;
use std::sync::Arc;

const PREMIUM_MAX_BP: i64 = 100_000;
/// Overtime is sold in steps of this length, seconds.
pub(crate) const STEP_S: i64 = 1800;
/// Work that starts less than this into a period pays from its start, because the machinist waits, seconds.
const PAID_WAIT_S: i64 = 2 * 3600;

/// The part of a free period that is sold for work during `used`.
fn sold(period: Period, used: Window) -> Period {
    let Window { start, end } = period.window;
    let start = if used.start < start + PAID_WAIT_S { start } else { floor_tick(used.start) };
    let end = end.min(start + div_up(used.end.min(end) - start, STEP_S) * STEP_S);
    Period { window: Window::new(start, end), ..period }
}

impl State {
    /// Whether any machine offers overtime.
    pub fn has_overtime(&self) -> bool {
        !self.overtime.supplies.is_empty()
    }

    /// An offer's terms, if it is overtime.
    pub fn overtime_terms(&self, offer: &OfferId) -> Option<OvertimeTerms> {
        self.overtime.offers.get(offer).map(|row| row.terms)
    }

    /// A machine's periods that overlap a window, bought or not.
    pub(crate) fn overtime_periods(&self, machine: &MachineId, during: Window) -> &[Period] {
        let periods = self.overtime.supplies.get(machine).map_or(&[][..], |supply| &supply.periods);
        let periods = &periods[periods.partition_point(|period| period.window.end <= during.start)..];
        &periods[..periods.partition_point(|period| period.window.start < during.end)]
    }

    /// A machine's calls that end after a time, in order.
    pub fn overtime_calls(&self, machine: &MachineId, after: i64) -> Vec<&Call> {
        let calls = &self.overtime.calls;
        let keys = calls.range((machine.clone(), after + 1)..(machine.clone(), i64::MAX));
        keys.filter_map(|key| calls.get(key)).collect()
    }

    /// The periods that overlap a window, less calls and outages.
    fn free_overtime(&self, station: &Station, during: Window) -> Vec<Period> {
        let periods = self.overtime_periods(station.id(), during);
        let Some(first) = periods.first() else { return Vec::new() };
        let calls = self.overtime_calls(station.id(), first.window.start).into_iter().map(|call| call.window);
        let taken: Vec<Window> =
            calls.chain(station.down.iter().map(|down| Window::new(down.since, down.until))).collect();
        let mut free = Vec::new();
        for period in periods {
            let notice_s = period.notice_s.max(self.policy.lead_s);
            if taken.is_empty() && period.window.is_on_ticks() {
                free.extend(period.window.overlaps(&during).then_some(Period { notice_s, ..*period }));
                continue;
            }

            let rest = Windows::union([period.window]).without(taken.iter().copied());
            free.extend(rest.iter().filter(|it| it.overlaps(&during)).map(|&window| Period {
                window,
                notice_s,
                ..*period
            }));
        }
        free
    }

    /// The overtime that starts before `until` and can still be bought.
    pub fn available_overtime(&self, station: &Station, until: i64) -> Vec<Period> {
        let mut free = self.free_overtime(station, Window::new(self.now, until));
        for period in free.iter_mut().filter(|period| period.firm_at() < self.now) {
            period.window.start =
                ceil_tick(self.now + period.notice_s).max(period.window.start + PAID_WAIT_S);
        }
        free.retain(|period| period.window.start < period.window.end.min(until));
        free
    }

    /// What must be bought for work that lies in one free period; None if that is not on offer, or no longer.
    pub fn overtime_for(&self, used: &Claim) -> Option<Period> {
        let (station, Window { start, end }) = (self.stations().get(&used.machine)?, used.window);
        let period = self.free_overtime(station, used.window).pop()?;
        let is_inside = period.window.start <= start && start < end && end <= period.window.end;
        is_inside.then(|| sold(period, used.window)).filter(|sold| self.now <= sold.firm_at())
    }

    /// A copy in which these times are open, for forecasts.
    pub fn with_open_overtime(&self, claims: &[Claim]) -> State {
        let mut state = self.clone();
        for claim in claims {
            if let Some(station) = state.station_mut(&claim.machine) {
                station.open = Windows::union(station.open.iter().copied().chain([claim.window]));
            }
        }
        state
    }

    /// A machine's open time from now on, without overtime.
    pub(crate) fn regular_time(&self, station: &Station) -> Windows {
        let ahead = Window::new(floor_tick(self.now), LATEST);
        let overtime = self.overtime_periods(station.id(), ahead).iter().map(|period| period.window);
        Windows::union(station.open.between(ahead.start, ahead.end)).without(overtime)
    }

    /// The machines whose supply this entry has changed.
    pub(crate) fn changed_supplies(&self) -> impl Iterator<Item = &MachineId> {
        self.overtime.supplies.changed().map(|(machine, ..)| machine)
    }

    pub(crate) fn lend_overtime(&mut self, caller: &Caller, lent: &LendOvertime) -> Result<Reply, Refusal> {
        self.require(Feature::Overtime, "overtime")?;
        within("offer.overtime.premium_bp", lent.terms.premium_bp.into(), 0, PREMIUM_MAX_BP)?;
        let reply = self.lend(caller, lent.offer.clone(), &lent.zone, Some(lent.terms))?;
        if let Reply::Offer(offer, _) = &reply
            && offer.open.iter().all(|window| self.overtime_periods(&offer.machine, *window).is_empty())
        {
            let message = msg!(
                "overtime-already-lent",
                "all of this time on {machine} is lent without a premium, or is blocked; offer hours outside the lent shifts",
                machine = offer.machine
            );
            return Err(Refusal {
                field: "offer.shifts".into(),
                ..Refusal::new(Reason::InvalidField, message)
            });
        }
        Ok(reply)
    }

    /// Derives a machine's supply from its `offers` of overtime, without the time that is `taken` otherwise. Where offers overlap,
    /// the higher premium applies. Returns the overtime that stays open.
    pub(crate) fn supply_overtime(
        &mut self,
        machine: &MachineId,
        offers: &[Arc<Offer>],
        taken: impl Iterator<Item = Window>,
    ) -> Vec<Window> {
        if offers.is_empty() && self.overtime.supplies.get(machine).is_none() {
            return Vec::new();
        }
        let mut offers: Vec<_> =
            offers.iter().filter_map(|it| Some((self.overtime_terms(&it.id)?, it))).collect();
        offers.sort_by_key(|(terms, offer)| Reverse((terms.premium_bp, offer.notice_s)));
        let blocks = self.stations().get(machine).into_iter().flat_map(|station| station.blocks.iter());
        let (mut taken, mut periods) =
            (taken.chain(blocks.map(|block| block.window)).collect::<Vec<_>>(), Vec::new());
        for (terms, offer) in offers {
            let rest = offer.open.without(taken.iter().copied());
            periods.extend(rest.ending_after(self.now).iter().map(|&window| Period {
                window,
                notice_s: offer.notice_s,
                terms,
            }));
            taken.extend(rest.iter());
        }
        periods.sort_by_key(|period| period.window);
        let offered = Windows::union(periods.iter().map(|period| period.window));
        if periods.is_empty() {
            self.overtime.supplies.take(machine);
        } else if self.overtime_periods(machine, Window::new(self.now, LATEST)) != periods {
            self.overtime
                .supplies
                .put(machine.clone(), Arc::new(Supply { machine: machine.clone(), periods }));
        }
        self.trim_calls(machine, &offered)
    }

    /// Cuts the time that is no longer `offered`, or is down, out of a machine's calls, with its share of their premium. Returns
    /// what is left from now on.
    fn trim_calls(&mut self, machine: &MachineId, offered: &Windows) -> Vec<Window> {
        let (now, mut open) = (floor_tick(self.now), Vec::new());
        let down = self.stations().get(machine).and_then(|station| station.down.as_ref());
        let down = down.map(|down| Window::new(down.since, down.until));
        for call in self.overtime_calls(machine, now).into_iter().cloned().collect::<Vec<_>>() {
            let Window { start, end } = call.window;
            let left =
                Windows::union(offered.between(start, end).chain([Window::new(start, now)])).without(down);
            open.extend(left.between(now, end));
            if left.total() < end - start && !call.is_settled {
                let fen = |part: &Window| {
                    (i128::from(call.fen) * i128::from(part.length()) / i128::from(end - start)) as i64
                };
                self.overtime.edit(call.lot, |purchase| {
                    purchase.calls.retain(|other| *other != call);
                    purchase.calls.extend(left.iter().map(|part| Call {
                        window: *part,
                        fen: fen(part),
                        ..call.clone()
                    }));
                });
            }
        }
        open
    }
}
