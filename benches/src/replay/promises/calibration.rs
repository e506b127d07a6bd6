//! Finds the flat reserve at which first come, first served promises a given mean lead time.

use crate::args::RESERVE_MAX_MINUTES;
use crate::replay::numeric::invert;

/// Mean lead times this close count as equal, seconds.
pub(super) const TOLERANCE_S: f64 = 900.0;
const RUNS_MAX: usize = 3;

/// The dates of an order when it was booked, in seconds from then.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dates {
    pub(super) planned_s: i64,
    pub(super) promised_s: i64,
    pub(super) due_s: i64,
    pub(super) deadline_s: Option<i64>,
}

impl Dates {
    fn promise_with(&self, reserve_s: i64) -> i64 {
        (self.planned_s + reserve_s).max(self.due_s).min(self.deadline_s.unwrap_or(i64::MAX))
    }
}

struct Trial<T> {
    minutes: u32,
    excess_s: f64,
    result: T,
}

/// Calls `run` with up to three reserves in minutes, and returns the result whose mean lead time is closest to the reference's.
///
/// The first reserve is estimated from the reference's bookings, and the second from the first run's. The third is a secant step,
/// which allows for the effect of the reserve on placement.
pub(super) fn calibrate<T>(
    reference: &[Dates],
    mut run: impl FnMut(u32) -> anyhow::Result<T>,
    dates: impl Fn(&T) -> &[Dates],
) -> anyhow::Result<T> {
    let target_s = mean(reference, |it| it.promised_s);
    let mut attempt = |minutes: u32| {
        let result = run(minutes)?;
        anyhow::Ok(Trial { minutes, excess_s: mean(dates(&result), |it| it.promised_s) - target_s, result })
    };
    let (mut best, mut other) = (attempt(estimate(reference, target_s))?, None::<Trial<T>>);
    for _ in 1..RUNS_MAX {
        let minutes = other
            .as_ref()
            .map_or_else(|| estimate(dates(&best.result), target_s), |other| secant(&best, other));
        if best.excess_s.abs() <= TOLERANCE_S || minutes == best.minutes {
            break;
        }
        let mut trial = attempt(minutes)?;
        if trial.excess_s.abs() < best.excess_s.abs() {
            std::mem::swap(&mut trial, &mut best);
        }
        other = Some(trial);
    }
    Ok(best.result)
}

/// The reserve that would give these bookings a mean lead time of `target_s` if none of them moved, minutes.
fn estimate(orders: &[Dates], target_s: f64) -> u32 {
    let lead_s = |minutes: f64| mean(orders, |it| it.promise_with((60.0 * minutes) as i64));
    invert(lead_s, target_s, 0.0..f64::from(RESERVE_MAX_MINUTES)).round() as u32
}

fn secant<T>(best: &Trial<T>, other: &Trial<T>) -> u32 {
    let slope = (other.excess_s - best.excess_s) / (f64::from(other.minutes) - f64::from(best.minutes));
    // Noise can hide the slope. A minute of reserve adds at most a minute to a promise.
    let step = best.excess_s / if slope > 0.0 { slope } else { 60.0 };
    (f64::from(best.minutes) - step).clamp(0.0, f64::from(RESERVE_MAX_MINUTES)).round() as u32
}

fn mean(orders: &[Dates], value: impl Fn(&Dates) -> i64) -> f64 {
    orders.iter().map(value).sum::<i64>() as f64 / orders.len().max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::{Dates, calibrate, estimate};

    const HOUR: i64 = 3600;
    const ORDER: Dates = Dates { planned_s: 30 * HOUR, promised_s: 40 * HOUR, due_s: 0, deadline_s: None };

    #[test]
    fn the_estimate_allows_for_due_dates_and_deadlines() {
        let orders =
            [ORDER, Dates { due_s: 50 * HOUR, ..ORDER }, Dates { deadline_s: Some(32 * HOUR), ..ORDER }];
        assert_eq!(estimate(&orders, 40.0 * 3600.0), 8 * 60);
    }

    #[test]
    fn runs_are_repeated_only_if_the_reserve_changes_the_plan() {
        for (sooner_s_per_minute, expected) in [(0, vec![600]), (30, vec![600, 900, 1200])] {
            let mut tried = Vec::new();
            let run = |minutes: u32| {
                tried.push(minutes);
                let planned_s = ORDER.planned_s - sooner_s_per_minute * i64::from(minutes);
                anyhow::Ok(vec![Dates {
                    planned_s,
                    promised_s: planned_s + 60 * i64::from(minutes),
                    ..ORDER
                }])
            };
            let found = calibrate(&[ORDER], run, Vec::as_slice).unwrap();
            assert_eq!((found[0].promised_s, tried), (ORDER.promised_s, expected));
        }
    }
}
