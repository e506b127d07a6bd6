//! Offers: the time that a machine is lent. Shifts repeat every week in the plant's local time. The time zone database is read
//! **before** an offer enters the log ([`Offer::expand`], [`crate::zone`]), so that nodes with different databases never
//! disagree about what was lent.

use super::shift::{check_shifts, check_standing_shifts, shift_windows};
use crate::base::id::{MachineId, OfferId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{LATEST, TICK_S, Window, Windows, ceil_tick, floor_tick};
use crate::capacity::calendar::Calendar;
use crate::capacity::zone::ZoneOffsets;
use millpool_messages::msg;
use std::sync::Arc;

pub use super::shift::{Shift, WEEKLY_SHIFTS_MAX};
pub use crate::capacity::zone::zone;

/// Longest stretch that an offer's shifts cover, seconds: the days of a quarter, which are longer by an hour or two where
/// clocks are put back.
pub const OFFER_SPAN_MAX_S: i64 = 92 * 86_400 + 2 * 3600;
/// Most windows of an offer.
pub const OFFER_WINDOWS_MAX: usize = 512;
/// How far ahead the windows of a standing offer reach, seconds.
pub const STANDING_REACH_S: i64 = 92 * 86_400;
/// Longest notice, seconds.
pub const NOTICE_MAX_S: i64 = 31 * 86_400;

/// Windows of a machine, lent to the alliance.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Offer {
    /// Its id.
    pub id: OfferId,
    /// The machine.
    pub machine: MachineId,
    /// Weekly shifts.
    pub shifts: Vec<Shift>,
    /// First second that they cover, seconds since the Unix epoch.
    pub from: i64,
    /// First second that they no longer cover.
    pub until: i64,
    /// Single windows besides.
    pub windows: Vec<Window>,
    /// Taken out: own work, maintenance.
    pub except: Vec<Window>,
    /// Notice, seconds.
    pub notice_s: i64,
    /// What all that comes to.
    pub open: Windows,
    /// Withdrawn.
    pub withdrawn: bool,
    /// Revision of the last change.
    pub revision: u64,
    /// It has no end: `until` is moved forward daily. Without `shifts` it lends the plant's. Since format 16.
    pub standing: bool,
}

impl Offer {
    /// Works `open` out from shifts, windows and exceptions, in the time zone given. A local time that a
    /// change of clocks skips is taken as the same distance after midnight's offset (the later reading);
    /// one that comes twice is taken the first time, so that a shift is never lost and never doubled.
    pub fn expand(&mut self, time_zone: &str) -> Result<(), Refusal> {
        let zone = zone(time_zone)?;
        self.check()?;
        let mut lent = self.windows.clone();
        for shift in &self.shifts {
            lent.extend(shift_windows(shift, &zone, self.from, self.until)?);
        }
        self.open = Windows::union(lent).without(self.except.iter().copied());
        self.check_open()
    }

    /// Calculates `open` from `since` on, following the plant's calendar, and keeps what is before that.
    pub(crate) fn recalculate(
        &mut self,
        since: i64,
        calendar: &Calendar,
        zone: &ZoneOffsets,
    ) -> Result<(), Refusal> {
        let shifts = if self.standing && self.shifts.is_empty() { &calendar.shifts } else { &self.shifts };
        let shifts = calendar.windows(shifts, Window::new(self.from.max(since), self.until), zone)?;
        let lent =
            Windows::union(shifts.iter().chain(&self.windows).copied()).without(self.except.iter().copied());
        self.open = Windows::union(self.open.between(0, since).chain(lent.between(since, LATEST)));
        Ok(())
    }

    /// How far a standing offer should reach at `now`, seconds since the Unix epoch.
    pub fn reach(&self, now: i64) -> i64 {
        floor_tick(self.from.max(now).saturating_add(STANDING_REACH_S).min(LATEST))
    }

    /// The period in which its shifts have to be calculated at `now`; None if it has no shifts.
    pub fn shift_period(&self, now: i64) -> Option<Window> {
        match self.standing {
            true => Some(Window::new(self.from.max(now), self.reach(now))),
            false => (!self.shifts.is_empty()).then(|| Window::new(self.from, self.until)),
        }
    }

    /// Whether it lends weekly shifts after `now`, so that the plant's calendar and time zone matter to it.
    pub fn has_shifts_after(&self, now: i64) -> bool {
        !self.withdrawn && (self.standing || !self.shifts.is_empty() && self.until > now)
    }

    /// When the last of its windows ends, seconds since the Unix epoch; [`LATEST`] for a standing offer.
    pub fn ends_at(&self) -> i64 {
        if self.standing && !self.withdrawn {
            return LATEST;
        }
        self.open.iter().map(|window| window.end).max().unwrap_or(i64::MIN)
    }

    /// Refuses what no offer can be, naming field, value and what is accepted.
    pub fn check(&self) -> Result<(), Refusal> {
        within("offer.notice_s", self.notice_s, 0, NOTICE_MAX_S)?;
        within("offer.windows (count)", self.windows.len() as i64, 0, OFFER_WINDOWS_MAX as i64)?;
        within("offer.except (count)", self.except.len() as i64, 0, OFFER_WINDOWS_MAX as i64)?;
        within("offer.shifts (count)", self.shifts.len() as i64, 0, 32)?;
        for (field, windows) in [("offer.windows", &self.windows), ("offer.except", &self.except)] {
            windows.iter().try_for_each(|w| sane(field, w))?;
        }
        if self.standing {
            within("offer.from_s", self.from, 0, LATEST - STANDING_REACH_S)?;
            return check_standing_shifts("offer.shifts", &self.shifts);
        }
        if self.shifts.is_empty() && self.windows.is_empty() {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "offer.windows",
                "none",
                msg!("accepted-window-or-shift", "at least one window or shift"),
            ));
        }
        if !self.shifts.is_empty() && !(1..=OFFER_SPAN_MAX_S).contains(&self.until.saturating_sub(self.from))
        {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "offer.until_s",
                self.until,
                msg!(
                    "accepted-offer-span",
                    "after from_s ({from}) and at most {offer_span_max_s} s later",
                    from = self.from,
                    offer_span_max_s = OFFER_SPAN_MAX_S
                ),
            ));
        }
        check_shifts("offer.shifts", &self.shifts)
    }

    /// Refuses an offer that lends nothing, too many pieces, or a time that cannot be.
    pub(crate) fn check_open(&self) -> Result<(), Refusal> {
        within("offer.open (count)", self.open.len() as i64, 1, OFFER_WINDOWS_MAX as i64)?;
        self.open.iter().try_for_each(|w| sane("offer.open", w))
    }
}

/// The time that `offers` lend together. Windows are cut inward to whole minutes, so two that meet inside a minute would
/// leave a gap. A gap is closed if the stated end and start are less than a minute apart, and no exception touches it.
pub(crate) fn joined(offers: &[Arc<Offer>]) -> Windows {
    let lent = Windows::union(offers.iter().flat_map(|offer| offer.open.iter().copied()));
    let stated = || {
        let periods = offers
            .iter()
            .filter(|o| o.standing || !o.shifts.is_empty())
            .map(|o| Window::new(o.from, o.until));
        offers.iter().flat_map(|offer| offer.windows.iter().copied()).chain(periods)
    };
    let is_seam = |gap: &Window| {
        let end = stated().map(|w| w.end).filter(|end| (gap.start..gap.start + TICK_S).contains(end)).max();
        let start = stated().map(|w| w.start).filter(|start| ceil_tick(*start) == gap.end).min();
        end.zip(start).is_some_and(|(end, start)| start - end < TICK_S)
            && !offers.iter().flat_map(|offer| &offer.except).any(|except| except.overlaps(gap))
    };
    let gaps =
        lent.iter().zip(lent.iter().skip(1)).map(|(before, after)| Window::new(before.end, after.start));
    let seams = gaps.filter(|gap| gap.length() <= 2 * TICK_S).filter(is_seam);
    Windows::union(lent.iter().copied().chain(seams))
}

pub(crate) fn sane(field: &str, window: &Window) -> Result<(), Refusal> {
    if window.start >= window.end || window.start < 0 || window.end > LATEST {
        return Err(Refusal::of_field(
            Reason::InvalidField,
            field,
            format!("[{}, {})", window.start, window.end),
            msg!("accepted-window", "start_s before end_s, both seconds since 1970, before the year 10000"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::Timestamp;

    fn offer(zone: &str, from: &str, until: &str, start: i64, end: i64) -> Vec<String> {
        let second = |t: &str| t.parse::<Timestamp>().unwrap().as_second();
        let mut offer = Offer {
            id: OfferId::trusted("o"),
            machine: MachineId::trusted("m"),
            shifts: vec![Shift { weekdays: (1..=7).collect(), start_minute: start, end_minute: end }],
            from: second(from),
            until: second(until),
            windows: vec![],
            except: vec![],
            notice_s: 0,
            open: Windows::default(),
            withdrawn: false,
            revision: 0,
            standing: false,
        };
        offer.expand(zone).unwrap();
        let show = |s: i64| Timestamp::from_second(s).unwrap().to_string();
        offer.open.iter().map(|w| format!("{} {}", show(w.start), show(w.end))).collect()
    }

    #[test]
    fn a_shift_keeps_its_local_hours_when_the_clocks_change() {
        assert_eq!(
            offer("Europe/Berlin", "2026-03-28T00:00:00Z", "2026-03-30T00:00:00Z", 480, 960),
            ["2026-03-28T07:00:00Z 2026-03-28T15:00:00Z", "2026-03-29T06:00:00Z 2026-03-29T14:00:00Z"]
        );
    }

    #[test]
    fn a_night_shift_over_the_change_is_an_hour_shorter_or_longer() {
        assert_eq!(
            offer("Europe/Berlin", "2026-03-28T20:00:00Z", "2026-03-29T12:00:00Z", 1320, 360),
            ["2026-03-28T21:00:00Z 2026-03-29T04:00:00Z"]
        );
        assert_eq!(
            offer("Europe/Berlin", "2026-10-24T19:00:00Z", "2026-10-25T12:00:00Z", 1320, 360),
            ["2026-10-24T20:00:00Z 2026-10-25T05:00:00Z"]
        );
    }

    #[test]
    fn a_local_time_that_does_not_exist_is_read_later_and_one_that_comes_twice_once() {
        assert_eq!(
            offer("Europe/Berlin", "2026-03-28T23:00:00Z", "2026-03-29T12:00:00Z", 150, 240),
            ["2026-03-29T01:30:00Z 2026-03-29T02:00:00Z"]
        );
        assert_eq!(
            offer("Europe/Berlin", "2026-10-24T22:00:00Z", "2026-10-25T12:00:00Z", 150, 240),
            ["2026-10-25T00:30:00Z 2026-10-25T03:00:00Z"]
        );
    }

    #[test]
    fn midnight_to_midnight_is_the_whole_day() {
        assert_eq!(
            offer("Asia/Shanghai", "2026-11-23T00:00:00Z", "2026-11-25T00:00:00Z", 0, 1440),
            ["2026-11-23T00:00:00Z 2026-11-25T00:00:00Z"]
        );
    }

    #[test]
    fn shifts_up_to_the_end_of_all_time_come_to_an_end() {
        let last = ["9999-12-30T10:00:00Z 9999-12-30T16:00:00Z"];
        assert_eq!(offer("Asia/Shanghai", "9999-12-30T10:00:00Z", "9999-12-30T16:00:00Z", 0, 1440), last);
    }

    #[test]
    fn an_unknown_zone_is_refused_by_name() {
        assert_eq!(zone("Mars/Olympus").unwrap_err().value, "Mars/Olympus");
    }
}
