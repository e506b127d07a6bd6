//! The paid overtime that the benchmarks put on offer.

use millpool_demo::alliance::Alliance;
use millpool_proto::v1::{Offer, OvertimeTerms, Shift};

const LENGTH_MINUTES: u32 = 120;
const PREMIUM_BP: u32 = 5000;
const NOTICE_S: u32 = 4 * 3600;
const DAY_MINUTES: u32 = 1440;

/// An offer of the two hours after each machine's working day. A machine that works round the clock has none.
pub(crate) fn offers(alliance: &Alliance) -> Vec<Offer> {
    alliance.offers.iter().filter_map(after_shifts).collect()
}

fn after_shifts(regular: &Offer) -> Option<Offer> {
    let last = regular.shifts.iter().max_by_key(|shift| shift.end_minute)?;
    (last.end_minute < DAY_MINUTES).then(|| Offer {
        id: format!("{}-ot", regular.machine_id),
        machine_id: regular.machine_id.clone(),
        shifts: vec![Shift {
            weekdays: last.weekdays.clone(),
            start_minute: last.end_minute,
            end_minute: (last.end_minute + LENGTH_MINUTES) % DAY_MINUTES,
        }],
        from_s: regular.from_s,
        until_s: regular.until_s,
        notice_s: NOTICE_S,
        overtime: Some(OvertimeTerms { premium_bp: PREMIUM_BP, for_own_orders: true }),
        ..Offer::default()
    })
}
