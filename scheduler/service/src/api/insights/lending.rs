//! What lending means for the plants: their planned revenue, and their own orders' punctuality.

use millpool_alliance::own::OwnStatus;
use millpool_alliance::{PlantId, State, price};
use millpool_proto::v1;
use std::collections::BTreeMap;

const WEEK_S: i64 = 7 * 86_400;
/// A sum over fewer members would show the operator a member's private plan.
const MEMBERS_MIN: usize = 3;

/// Each lending plant's revenue in the seven days from `now_s`.
pub(super) fn earnings(state: &State, now_s: i64) -> Vec<v1::PlantEarnings> {
    let offers = state.offers().values().filter(|offer| !offer.withdrawn);
    let lent = offers.filter_map(|offer| state.stations().get(&offer.machine));
    let mut by_plant: BTreeMap<&PlantId, i64> = lent.map(|station| (&station.machine.plant, 0)).collect();

    for lot in state.bookings().values().filter(|lot| lot.is_open()) {
        for (operation, step) in lot.order.route.iter().zip(lot.steps.iter()) {
            let Some(place) = &step.place else { continue };
            let Some(station) = state.stations().get(&place.machine) else { continue };
            let inside_s = place.end.min(now_s + WEEK_S) - place.start.max(now_s);
            if inside_s <= 0 {
                continue;
            }

            let gross_fen = price::reckon(operation, lot.order.quantity, &station.machine).cost_fen;
            let share_fen =
                i128::from(gross_fen) * i128::from(inside_s) / i128::from(place.end - place.start);
            *by_plant.entry(&station.machine.plant).or_default() += lot.net_pay_fen(share_fen as i64);
        }
    }

    let message =
        |(plant, net_fen): (&PlantId, i64)| v1::PlantEarnings { plant_id: plant.to_string(), net_fen };
    by_plant.into_iter().map(message).collect()
}

/// The sum over all members; None if too few of them have open own orders.
pub(super) fn own_punctuality(state: &State) -> Option<v1::OwnPunctuality> {
    let mut total = v1::OwnPunctuality::default();
    let mut members = 0;

    for own in state.members().values().filter_map(|member| state.own_plan(&member.id)) {
        let count = |status: OwnStatus| own.orders().filter(|order| order.status == status).count() as u32;
        let on_time = count(OwnStatus::OnTime);
        let behind = count(OwnStatus::Late) + count(OwnStatus::Unplanned);

        total.orders += on_time + behind;
        total.on_time += on_time;
        total.members_behind += u32::from(behind > 0);
        members += usize::from(on_time + behind > 0);
    }
    (members >= MEMBERS_MIN).then_some(total)
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::registry::MachineClass;
    use millpool_alliance::sample::*;

    #[test]
    fn an_operation_earns_by_its_share_in_the_week() {
        let start = EIGHT + DAY;
        let mut alliance = Alliance::with(Vec::new());
        alliance.lend(machine("mill", "ya-1", MachineClass::Mill), &[(start, start + DAY)]);
        alliance.book_mill("a", 120, "mill", start);

        // The mill costs 360 CNY an hour.
        let earned_from =
            |now_s| -> Vec<i64> { earnings(&alliance.state, now_s).iter().map(|it| it.net_fen).collect() };
        assert_eq!(earned_from(start), [72_000]);
        assert_eq!(earned_from(start + 90 * MINUTE), [18_000]);
        assert_eq!(earned_from(start + HOUR - WEEK_S), [36_000]);
        assert_eq!(earned_from(start - WEEK_S), [0]);
    }
}
