//! An operator: overtime for an operation that is running.

use super::free_time;
use super::plan::Repair;
use super::remainder::Keep;
use super::selection::price;
use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::overtime::Claim;
use millpool_alliance::{Booking, Window};

/// Most periods that running work gets at once.
const PERIODS_MAX: usize = 5;

/// The fewest evenings during a running operation that save the promise, with the repair of the steps after it.
pub(super) fn with_overtime(state: View<'_>, pool: &mut Pool, lot: &Booking) -> Option<Repair> {
    let k = lot.steps.iter().rposition(|step| !step.is_planned()).filter(|k| !lot.steps[*k].is_finished())?;
    let place = lot.steps[k].place.as_ref().filter(|_| lot.order.route[k].splittable)?;
    let periods =
        state.available_overtime(state.stations().get(&place.machine)?, place.end.min(lot.work_due()));
    let claim = |window| Claim { machine: place.machine.clone(), window };

    (1..=periods.len().min(PERIODS_MAX)).find_map(|count| {
        let mut claims: Vec<Claim> = periods[..count].iter().map(|period| claim(period.window)).collect();
        // The last one is bought only as far as the work reaches.
        let (last, open) = (claims.pop()?.window, &state.stations().get(&place.machine)?.open);
        let left_s = open.work_between(last.start, place.end)
            - claims.iter().map(|it| it.window.length()).sum::<i64>();
        claims.push(claim(
            state.overtime_for(&claim(Window::new(last.start, last.end.min(last.start + left_s))))?.window,
        ));

        let after = state.with_rescue(lot.id, &claims).ok()?;
        let sooner = after.view().bookings().get(&lot.id)?;
        pool.reload(after.view(), &place.machine);
        let mut choices = Keep::choices(state, lot).iter();
        let saving = choices.find_map(|&kept| {
            let rest = free_time::propose(after.view(), pool, sooner, kept, &mut None);
            let repair =
                Repair { claims: claims.clone(), ..rest.unwrap_or_else(|| Repair::of_moves(Vec::new())) };

            price(state, lot, repair.clone())?.keeps_promise.then_some(repair)
        });
        pool.reload(state, &place.machine);
        saving
    })
}
