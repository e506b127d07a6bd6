//! When the buyers' orders arrive.

use crate::args::Args;
use crate::market::Appointment;
use millpool_demo::alliance::{Alliance, DAY_S, ZONE_OFFSET_S, wishes};
use millpool_demo::clock::AllianceClock;
use std::ops::Range;
use std::time::{Duration, Instant};

/// Most orders that are booked before the week starts.
const BACKLOG_MAX: usize = 120;
/// Most orders that are placed around the leader's death.
const FAILOVER_MAX: usize = 12;
/// The pause between two of those.
const FAILOVER_PAUSE: Duration = Duration::from_millis(250);
/// Office hours, Monday to Friday, seconds after local midnight.
const OFFICE_S: Range<i64> = 8 * 3600..18 * 3600;
/// Office time between two orders, seconds: 360 orders a week, which fill about 30 % of the staffed hours.
const ORDER_EVERY_S: i64 = 500;

/// The numbers of a run's orders, by when they are placed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Week {
    backlog: Range<usize>,
    failover: Range<usize>,
    arrivals: Range<usize>,
}

impl Week {
    pub(crate) fn new(orders: usize) -> Self {
        let backlog = BACKLOG_MAX.min(orders / 2);
        let arrivals = backlog + FAILOVER_MAX.min(orders / 4);
        Self { backlog: 0..backlog, failover: backlog..arrivals, arrivals: arrivals..orders }
    }

    /// How many orders are booked before the week starts.
    pub(crate) fn backlog_size(&self) -> usize {
        self.backlog.len()
    }

    /// The orders that exist when the week starts.
    pub(crate) fn backlog(&self, alliance: &Alliance) -> Vec<Appointment> {
        appointments(alliance, &self.backlog, |_| (Duration::ZERO, alliance.blueprint.start_s))
    }

    /// Orders in quick succession from `now_s`, so that there are writes before and after the leader's death.
    pub(crate) fn failover(&self, alliance: &Alliance, now_s: i64) -> Vec<Appointment> {
        appointments(alliance, &self.failover, |n| (FAILOVER_PAUSE * n as u32, now_s))
    }

    /// The other orders: in the alliance's office hours, or with `--stress` evenly `within` that wall time.
    pub(crate) fn arrivals(
        &self,
        args: &Args,
        alliance: &Alliance,
        clock: AllianceClock,
        within: Duration,
    ) -> Vec<Appointment> {
        let (now_s, count) = (clock.now_s(), self.arrivals.len() as f64);
        let mut at_s = now_s;
        appointments(alliance, &self.arrivals, |n| {
            if args.stress {
                return (within.mul_f64(n as f64 / count), alliance.blueprint.start_s);
            }
            at_s = office_time(at_s + if n == 0 { 0 } else { ORDER_EVERY_S });
            (Duration::from_secs_f64((at_s - now_s) as f64 / clock.scale as f64), at_s)
        })
    }
}

/// `when` gives the nth order's delay from now, and the time from which its release counts.
fn appointments(
    alliance: &Alliance,
    numbers: &Range<usize>,
    mut when: impl FnMut(usize) -> (Duration, i64),
) -> Vec<Appointment> {
    let began = Instant::now();
    let wishes = wishes(alliance, numbers.end).into_iter().enumerate().skip(numbers.start);
    wishes
        .map(|(number, wish)| {
            let (delay, from_s) = when(number - numbers.start);
            Appointment { at: began + delay, from_s, number, wish }
        })
        .collect()
}

/// The first second in office hours from `at_s` on.
pub(crate) fn office_time(at_s: i64) -> i64 {
    let local_s = at_s + ZONE_OFFSET_S;
    let mut day = local_s.div_euclid(DAY_S) + i64::from(local_s.rem_euclid(DAY_S) >= OFFICE_S.end);
    // Day 4 of the Unix epoch was a Monday.
    while (day - 4).rem_euclid(7) >= 5 {
        day += 1;
    }
    at_s.max(day * DAY_S + OFFICE_S.start - ZONE_OFFSET_S)
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser as _;
    use millpool_demo::alliance::Blueprint;
    use millpool_demo::clock::wall_ms;

    /// A Monday, 06:00 in Shanghai.
    const MONDAY_S: i64 = 1_764_540_000;

    #[test]
    fn every_order_is_placed_once() {
        let alliance = Alliance::new(Blueprint::demo(1, MONDAY_S));
        let args = Args::parse_from(["demo"]);
        for orders in [0, 1, 5, 120, 720] {
            let week = Week::new(orders);
            let all = [
                week.backlog(&alliance),
                week.failover(&alliance, MONDAY_S),
                week.arrivals(&args, &alliance, AllianceClock::wall(), Duration::ZERO),
            ];
            assert!(all.iter().flatten().map(|it| it.number).eq(0..orders), "{orders}");
        }
    }

    #[test]
    fn an_ordinary_week_brings_360_orders_in_office_hours_and_stress_brings_all_in_a_minute() {
        let alliance = Alliance::new(Blueprint::demo(1, MONDAY_S));
        let clock = AllianceClock::reading(MONDAY_S * 1000, wall_ms(), 2);
        let minute = Duration::from_secs(60);
        let arrivals =
            |words: &[&str]| Week::new(720).arrivals(&Args::parse_from(words), &alliance, clock, minute);

        let ordinary = arrivals(&["demo"]);
        let by_day = |day| ordinary.iter().filter(|it| (it.from_s - MONDAY_S) / DAY_S == day).count();
        assert_eq!([0, 1, 2, 3, 4, 5, 6, 7].map(by_day), [72, 72, 72, 72, 72, 0, 0, 72]);
        assert_eq!(ordinary[0].from_s, MONDAY_S + 2 * 3600);
        assert_eq!(ordinary[1].at - ordinary[0].at, Duration::from_secs(250));

        let stress = arrivals(&["demo", "--stress"]);
        assert!(stress[stress.len() - 1].at - stress[0].at < minute);
    }
}
