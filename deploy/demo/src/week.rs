//! When the buyers' orders arrive.
//!
//! Their material becomes ready during office hours, at a rate that fills 40 % of the staffed hours.
//! Buyers book a week before that, except in a rush. So the first week's orders are known at the start.

use crate::args::Args;
use crate::market::Appointment;
use millpool_demo::alliance::{Alliance, DAY_S, ShopWish, ZONE_OFFSET_S, shop_wishes};
use millpool_demo::clock::AllianceClock;
use std::ops::Range;
use std::time::{Duration, Instant};

/// The pool's demand in the main benchmark, as a share of the staffed hours.
const DEMAND_PERCENT: i64 = 40;
/// Most orders of the past week.
const PAST_MAX: usize = 48;
/// Most orders that are placed around one death of the leader.
const FAILOVER_MAX: usize = 8;
/// The pause between two of those.
const FAILOVER_PAUSE: Duration = Duration::from_millis(250);
/// Office hours, Monday to Friday, seconds after local midnight.
const OFFICE_S: Range<i64> = 8 * 3600..18 * 3600;
const OFFICE_DAY_S: i64 = OFFICE_S.end - OFFICE_S.start;
const OFFICE_WEEK_S: i64 = 5 * OFFICE_DAY_S;
/// The office time whose orders are left over from last week, as this week's last ones will be.
const CARRIED_OVER_S: i64 = 3 * OFFICE_DAY_S / 2;
const NOTICE_S: i64 = 7 * DAY_S;

/// The numbers of a run's orders, by when they are placed.
pub(crate) struct Week {
    alliance: Alliance,
    past: Range<usize>,
    backlog: Range<usize>,
    arrivals: Range<usize>,
    /// Those of the next failover.
    failover: Range<usize>,
}

impl Week {
    pub(crate) fn new(alliance: &Alliance, orders: usize) -> Self {
        let past = PAST_MAX.min(orders / 8);
        let failover = orders - FAILOVER_MAX.min(orders / 4);

        let first_week =
            paced(alliance, past).take_while(|(after_s, _)| *after_s < CARRIED_OVER_S + OFFICE_WEEK_S);
        let backlog = past + first_week.take(orders / 2).count();

        Self {
            alliance: alliance.clone(),
            past: 0..past,
            backlog: past..backlog,
            arrivals: backlog..failover,
            failover: failover..orders,
        }
    }

    /// How many orders are booked before the week starts.
    pub(crate) fn backlog_size(&self) -> usize {
        self.backlog.len()
    }

    /// The orders of a quiet week that starts at `from_s`. Their material is ready within two days.
    pub(crate) fn past(&self, from_s: i64) -> Vec<Appointment> {
        let step_s = 2 * OFFICE_DAY_S / PAST_MAX as i64;
        self.appointments(&self.past, |n, _, _| {
            (Duration::ZERO, after_office_time(from_s, n as i64 * step_s))
        })
    }

    /// The orders that exist when the week starts.
    pub(crate) fn backlog(&self) -> Vec<Appointment> {
        let start_s = self.alliance.blueprint.start_s;
        self.appointments(&self.backlog, |_, after_s, _| {
            (Duration::ZERO, after_office_time(start_s, (after_s - CARRIED_OVER_S).max(0)))
        })
    }

    /// New orders in quick succession, so that there are writes before and after the leader's death.
    pub(crate) fn failover(&mut self, now_s: i64) -> Vec<Appointment> {
        let next = self.failover.end..self.failover.end + self.failover.len();
        let numbers = std::mem::replace(&mut self.failover, next);
        self.appointments(&numbers, |n, _, wish| (FAILOVER_PAUSE * n as u32, release_s(wish, now_s)))
    }

    /// The other orders: in the alliance's office hours, or with `--stress` evenly `within` that wall time.
    pub(crate) fn arrivals(&self, args: &Args, clock: AllianceClock, within: Duration) -> Vec<Appointment> {
        let now_s = clock.now_s();
        let count = self.arrivals.len() as f64;

        self.appointments(&self.arrivals, |n, after_s, wish| {
            if args.stress {
                return (within.mul_f64(n as f64 / count), now_s);
            }
            let at_s = after_office_time(now_s, after_s);
            (Duration::from_secs_f64((at_s - now_s) as f64 / clock.scale as f64), release_s(wish, at_s))
        })
    }

    /// `when` gets an order's position and its office time after the first. It returns the order's
    /// delay from now, and its release.
    fn appointments(
        &self,
        numbers: &Range<usize>,
        when: impl Fn(usize, i64, &ShopWish) -> (Duration, i64),
    ) -> Vec<Appointment> {
        let began = Instant::now();
        let numbered = numbers.clone().zip(paced(&self.alliance, numbers.start));

        numbered
            .map(|(number, (after_s, drawn))| {
                let (delay, from_s) = when(number - numbers.start, after_s, &drawn);
                Appointment { at: began + delay, from_s, number, wish: drawn.wish }
            })
            .collect()
    }
}

/// The orders from number `first` on, each with the office time that the demand needs to reach it.
fn paced(alliance: &Alliance, first: usize) -> impl Iterator<Item = (i64, ShopWish)> {
    let weekly_s = alliance.shifts.shift_s * 7 / alliance.blueprint.days * DEMAND_PERCENT / 100;

    shop_wishes(alliance).skip(first).scan(0, move |work_s, wish| {
        let after_s = *work_s * OFFICE_WEEK_S / weekly_s;
        *work_s += wish.work_s;
        Some((after_s, wish))
    })
}

fn release_s(wish: &ShopWish, booked_s: i64) -> i64 {
    if wish.is_rush { booked_s } else { booked_s + NOTICE_S }
}

/// The time at which `office_s` seconds of office hours have passed since `from_s`.
fn after_office_time(from_s: i64, office_s: i64) -> i64 {
    let mut at_s = office_time(from_s);
    let mut left_s = office_s;
    loop {
        let today_s = OFFICE_S.end - (at_s + ZONE_OFFSET_S).rem_euclid(DAY_S);
        if left_s < today_s {
            return at_s + left_s;
        }
        left_s -= today_s;
        at_s = office_time(at_s + today_s);
    }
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
    fn every_order_is_placed_once_and_each_failover_has_new_ones() {
        let alliance = Alliance::of_shops(Blueprint::demo(1, MONDAY_S));
        let args = Args::parse_from(["demo"]);

        for orders in [0, 1, 5, 120, 720] {
            let mut week = Week::new(&alliance, orders);
            let all = [
                week.past(MONDAY_S),
                week.backlog(),
                week.arrivals(&args, AllianceClock::wall(), Duration::ZERO),
                week.failover(MONDAY_S),
            ];
            assert!(all.iter().flatten().map(|it| it.number).eq(0..orders), "{orders}");
            assert!(week.failover(MONDAY_S).iter().all(|it| it.number >= orders));
        }
    }

    #[test]
    fn a_week_fills_two_fifths_of_the_staffed_hours_and_stress_brings_all_in_a_minute() {
        let alliance = Alliance::of_shops(Blueprint::demo(1, MONDAY_S));
        let clock = AllianceClock::reading(MONDAY_S * 1000, wall_ms(), 2);
        let minute = Duration::from_secs(60);
        let arrivals =
            |words: &[&str]| Week::new(&alliance, 720).arrivals(&Args::parse_from(words), clock, minute);

        let ordinary = arrivals(&["demo"]);
        let half_a_week = Duration::from_secs(7 * DAY_S as u64 / 2);
        let in_a_week = ordinary.iter().filter(|it| it.at - ordinary[0].at < half_a_week - minute);
        let work_s: i64 = in_a_week
            .map(|it| it.wish.order(0, 0))
            .flat_map(|order| {
                order.route.into_iter().map(move |it| it.setup_s + it.run_s_per_piece * order.quantity)
            })
            .map(i64::from)
            .sum();
        assert_eq!(100 * work_s / (alliance.shifts.shift_s / 2), 40);
        assert!(ordinary.iter().all(|it| office_time(it.from_s) == it.from_s));

        let stress = arrivals(&["demo", "--stress"]);
        assert!(stress[stress.len() - 1].at - stress[0].at < minute);
    }
}
