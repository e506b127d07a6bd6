//! Protobuf mapping of machine usage: as it is stored, and as indicators of ISO 22400-2.

use super::Mapped;
use super::registry::{machine_state, read_machine_state};
use millpool_alliance::line::MachineState;
use millpool_alliance::totals::{COUNT_MAX, DAY_S, Grain, Spent, UsageTotals};
use millpool_alliance::usage::{Counted, STRETCHES_MAX, Stretch, TallyKey, UsageTracker};
use millpool_alliance::window::LATEST;
use millpool_alliance::{BookingId, MachineId, Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::{state::v1 as pb, v1};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Kinds of time that there are: states, with work in hand or not, lent or not.
const KINDS_MAX: usize = 8 * 2 * 2;

structs! { Stretch => pb::Stretch { since: since_s, state, in_hand: booking_id & operation as current_operation } }
structs! {
    mod unchecked, UsageTracker => pb::Account {
        lately, machine: machine_id, since: since_s, until: until_s,
        in_hand: booking_id & operation as current_operation, lent, own_until: own_until_s,
    }
}

map!(UsageTracker => pb::Account, |own| unchecked::wire(own), |wire| read_account(wire));
map!((TallyKey, Arc<Counted>) => pb::Tally, |own| tally(own), |wire| read_tally(wire));
map! {
    mod current_operation, Option<(BookingId, u32)> => (String, u32),
    |own| own.map_or_else(Default::default, |(booking, operation)| (booking.wire(), operation)),
    |(booking, operation)| Ok(Option::<BookingId>::read(booking)?.map(|booking| (booking, operation)))
}

/// Maps the counters of `UsageTotals`, which `structs!` cannot build because it has a private field.
macro_rules! counters {
    ($($name:ident),*) => {
        fn counters(totals: &UsageTotals) -> pb::Tally {
            pb::Tally { $($name: totals.$name,)* ..Default::default() }
        }

        /// Copies the counters into `totals`; `None` if one is out of range.
        fn read_counters(wire: &pb::Tally, mut totals: UsageTotals) -> Option<UsageTotals> {
            $(totals.$name = wire.$name;)*
            [$(wire.$name),*].iter().all(|count| (0..=COUNT_MAX).contains(count)).then_some(totals)
        }
    };
}
counters! {
    pieces_good, pieces_scrapped, run_planned_s, run_planned_good_s, energy_measured_wh, energy_modelled_wh, carbon_g,
    own_s, unlent_s
}

functions! {
    /// An account as it is stored.
    pub fn account(&UsageTracker) -> pb::Account;
}

/// Whether a stretch lies in times that can be.
fn times_are(start: i64, end: i64) -> bool {
    0 <= start && start <= end && end <= LATEST
}

/// Reads an account.
pub(crate) fn read_account(a: pb::Account) -> Result<UsageTracker, Refusal> {
    let account = unchecked::read(a)?;
    let is_lent_soundly = account.lent.windows(2).all(|pair| pair[0].end <= pair[1].start)
        && account.lent.iter().all(|w| w.start < w.end && times_are(w.start, w.end));
    let is_remembered_soundly = account.lately.len() <= STRETCHES_MAX
        && account.stretches().all(|(s, end)| s.since < end && times_are(s.since, end));
    if !is_lent_soundly || !is_remembered_soundly || !times_are(account.since, account.until) {
        let machine_id = account.machine.to_string();
        let words = msg!("stored-usage-invalid", "the usage record of {machine_id} is invalid", machine_id);
        return Err(Refusal::new(Reason::InvalidField, words));
    }
    Ok(account)
}

/// A tally as it is stored.
pub fn tally(((machine, grain, start), counted): &(TallyKey, Arc<Counted>)) -> pb::Tally {
    let Counted { end, tally } = &**counted;
    let spent = tally.seconds().map(|(spent, seconds)| pb::Spent {
        state: machine_state(spent.state).into(),
        in_hand: spent.in_hand,
        lent: spent.lent,
        seconds,
    });
    pb::Tally {
        machine_id: machine.to_string(),
        day: *grain == Grain::Day,
        start_s: *start,
        end_s: *end,
        spent: spent.collect(),
        ..counters(tally)
    }
}

/// Reads a tally.
pub(crate) fn read_tally(t: pb::Tally) -> Result<(TallyKey, Arc<Counted>), Refusal> {
    let length = t.end_s.saturating_sub(t.start_s);
    let spent_sound = t.spent.len() <= KINDS_MAX && t.spent.iter().all(|s| (1..=length).contains(&s.seconds));
    // The day that now is has begun before now, and ends after it.
    let times_sound = -DAY_S <= t.start_s && t.start_s < t.end_s && t.end_s <= LATEST + DAY_S;
    let spent = t.spent.iter().map(|s| {
        let state = read_machine_state(s.state);
        (Spent { state, in_hand: s.in_hand, lent: s.lent }, s.seconds)
    });
    let tally = (times_sound && spent_sound).then(|| UsageTotals::of_seconds(spent));
    let Some(tally) = tally.and_then(|tally| read_counters(&t, tally)) else {
        let machine_id = t.machine_id;
        let words = msg!("stored-totals-invalid", "the usage totals of {machine_id} are invalid", machine_id);
        return Err(Refusal::new(Reason::InvalidField, words));
    };
    let grain = if t.day { Grain::Day } else { Grain::Shift };
    Ok(((MachineId::parse(&t.machine_id)?, grain, t.start_s), Arc::new(Counted { end: t.end_s, tally })))
}

/// What `machines` did together from `start` to `end`, and what it comes to.
pub fn indicators(
    group_id: String,
    start: i64,
    end: i64,
    machines: u32,
    tally: &UsageTotals,
) -> v1::Indicators {
    let (planned, busy, production, setup) =
        (tally.planned_busy_s(), tally.busy_s(), tally.production_s(), tally.setup_s());
    v1::Indicators {
        group_id,
        start_s: start,
        end_s: end,
        machines,
        planned_busy_s: planned,
        busy_s: busy,
        production_s: production,
        setup_s: setup,
        unknown_s: tally.unknown_s(),
        states: states(tally),
        pieces_good: tally.pieces_good,
        pieces_scrapped: tally.pieces_scrapped,
        run_planned_s: tally.run_planned_s,
        energy_measured_wh: tally.energy_measured_wh,
        energy_modelled_wh: tally.energy_modelled_wh,
        carbon_g: tally.carbon_g,
        busy_besides_s: tally.busy_besides_s(),
        own_s: tally.own_s,
        allocation: share(busy, planned),
        utilisation: share(production, busy),
        availability: share(production, planned),
        effectiveness: share(tally.run_planned_s, production),
        quality: share(tally.pieces_good, tally.pieces_good + tally.pieces_scrapped),
        oee: share(tally.run_planned_good_s, planned),
        setup_ratio: share(setup, production + setup),
    }
}

fn share(part: i64, whole: i64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

fn states(tally: &UsageTotals) -> Vec<v1::StateTime> {
    let mut states: BTreeMap<MachineState, v1::StateTime> = BTreeMap::new();
    for (spent, seconds) in tally.seconds() {
        let time = states.entry(spent.state).or_default();
        time.state = machine_state(spent.state).into();
        time.seconds += seconds;
        time.lent_s += if spent.lent { seconds } else { 0 };
        time.in_hand_s += if spent.in_hand { seconds } else { 0 };
    }
    states.into_values().collect()
}
