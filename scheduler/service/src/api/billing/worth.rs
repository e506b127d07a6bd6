//! What sharing is worth to a member and to a buyer.

use super::*;
use crate::wire::narrow;
use millpool_alliance::ledger::ownership::{Assumptions, YEAR_HOURS};
use millpool_alliance::ledger::{AMOUNT_MAX_FEN, Kind, Totals, WHOLE_BP, share};
use millpool_alliance::line::{MachineState, Station};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::totals::{Grain, Spent, UsageTotals};
use std::collections::BTreeMap;

/// The yearly hours of the default curve.
const HOURS: [u32; 14] = [50, 100, 200, 300, 400, 500, 750, 1000, 1500, 2000, 3000, 4000, 5000, 6000];
/// Most points of a curve.
const POINTS_MAX: i64 = 200;

fn named(kind: v1::AccountKind, id: String) -> Option<v1::Account> {
    (!id.is_empty()).then_some(v1::Account { kind: kind.into(), id })
}

/// Adds a machine's hours and utilisation to its charges.
fn add_utilisation(income: &mut v1::MachineIncome, state: &State, station: &Station, month: Month) {
    let (time, mut usage) = (month.window(state.policy().commercial.offset_s()), UsageTotals::default());
    let days = state.tallies_of(station.id(), Grain::Day, time.start, time.end);
    days.values().for_each(|day| usage += &day.tally);

    // Without an agent, states are only derived from reports on pool work.
    let has_agent = state.agents().get(&station.machine.plant).is_some();
    let is_on = |spent: Spent| has_agent && !matches!(spent.state, MachineState::Off | MachineState::Unknown);
    let works =
        |spent: Spent| has_agent && matches!(spent.state, MachineState::Setup | MachineState::Producing);
    let unlent_s = usage.seconds_of(|spent| !spent.lent && is_on(spent)).max(usage.unlent_s);
    let own_s = usage.seconds_of(|spent| !spent.in_hand && works(spent)).max(usage.own_s);

    income.shared_s = income.charged_s.max(0);
    income.available_s = (usage.seconds_of(|spent| spent.lent) + unlent_s).max(income.shared_s);
    income.own_s = own_s.min(income.available_s - income.shared_s);
    income.own_utilisation_bp = narrow(share(WHOLE_BP, income.own_s, income.available_s));
    income.gained_utilisation_bp = narrow(share(WHOLE_BP, income.shared_s, income.available_s));
}

pub(crate) async fn get_machine_income(
    core: Core,
    caller: Caller,
    request: v1::GetMachineIncomeRequest,
) -> Result<v1::GetMachineIncomeResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let (state, ledger, month) = (&books.state, books.state.ledger(), books.month(&request.month)?);
        let account = books.account(named(v1::AccountKind::Member, request.member_id))?;
        let seen = state.stations().iter().filter(|(_, s)| state.viewer().cover(Some(&s.machine.plant)));
        let owners = seen.filter_map(|(id, _)| state.owner_of(id));
        let own = owners.filter(|owner| owner.member.as_str() == account.id()).map(|owner| owner.machine);
        let mut machines: BTreeMap<_, _> = own.map(|id| (id, v1::MachineIncome::default())).collect();
        let mut net_fen = ledger.totals(&account, month).total_fen;
        for entry in books.entries_of(month, 0, Filter::Account(&account)) {
            let (_, entry) = entry?;
            if let Some(vat) = entry.posting(&account).filter(|_| entry.item.kind == Kind::InputVat) {
                net_fen += vat.amount_fen;
            }
            let machine = entry.item.machine.as_ref().and_then(|id| machines.get_mut(id));
            if let Some((machine, posting)) = machine.zip(entry.posting(&account)) {
                machine.income_fen -= posting.amount_fen;
                machine.charged_s += entry.item.machine_s;
            }
        }
        for (id, income) in &mut machines {
            let Some(station) = state.stations().get(id) else { continue };
            income.machine_id = id.to_string();
            income.name.clone_from(&station.machine.name);
            add_utilisation(income, state, station, month);
        }
        Ok(v1::GetMachineIncomeResponse {
            header: books.header(),
            month: month.to_string(),
            total_fen: match state.viewer().cover(None) {
                true => net_fen,
                false => machines.values().map(|machine| machine.income_fen).sum(),
            },
            machines: machines.into_values().collect(),
        })
    })
    .await
}

fn list_rate(state: &State) -> (i64, v1::RateSource) {
    let five_axis =
        state.stations().values().filter(|station| station.machine.class == MachineClass::FiveAxis);
    let rates: Vec<i64> = five_axis.map(|station| station.machine.rate_fen_per_hour).collect();
    let mean = rates.iter().sum::<i64>().checked_div(rates.len() as i64);
    mean.map_or((0, v1::RateSource::Unspecified), |fen| (fen, v1::RateSource::List))
}

/// A buyer's last 12 months, from the first with five-axis work on.
fn months_used(state: &State, buyer: &Account) -> Vec<Totals> {
    let months = (-11..=0).map(|back| state.ledger().totals(buyer, state.open_month().plus(back)));
    months.skip_while(|totals| totals.five_axis_s <= 0).collect()
}

fn used_s(months: &[Totals]) -> i64 {
    months.iter().map(|totals| totals.five_axis_s).sum::<i64>().max(0)
}

/// What a five-axis hour cost in these months; the list rate if they have none.
fn paid_rate(state: &State, months: &[Totals]) -> (i64, v1::RateSource) {
    let fen = months.iter().map(|totals| totals.five_axis_fen).sum::<i64>().max(0);
    match used_s(months) {
        0 => list_rate(state),
        seconds => (share(fen, 3600, seconds), v1::RateSource::Charges),
    }
}

pub(crate) async fn compare_ownership(
    core: Core,
    caller: Caller,
    request: v1::CompareOwnershipRequest,
) -> Result<v1::CompareOwnershipResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let assumptions = request.assumptions.map(Assumptions::read).transpose()?.unwrap_or_default();
        assumptions.check()?;
        within("shared_fen_per_hour", request.shared_fen_per_hour, 0, AMOUNT_MAX_FEN)?;
        within("hours_per_year (count)", request.hours_per_year.len() as i64, 0, POINTS_MAX)?;
        let hours = if request.hours_per_year.is_empty() { &HOURS[..] } else { &request.hours_per_year };
        hours.iter().try_for_each(|hours| within("hours_per_year", (*hours).into(), 1, YEAR_HOURS))?;
        let months = match named(v1::AccountKind::Buyer, request.buyer_id) {
            None if books.own.is_none() => Vec::new(),
            buyer => months_used(&books.state, &books.account(buyer)?),
        };
        let used_s = used_s(&months);
        let (shared_fen_per_hour, source) = match request.shared_fen_per_hour {
            0 => paid_rate(&books.state, &months),
            given => (given, v1::RateSource::Given),
        };
        let point = |hours_per_year: u32| {
            let owned_fen_per_hour = assumptions.fen_per_hour(hours_per_year);
            let saved_fen = if source == v1::RateSource::Unspecified {
                0
            } else {
                owned_fen_per_hour - shared_fen_per_hour
            };
            v1::OwnershipPoint {
                hours_per_year,
                owned_fen_per_hour,
                saving_bp: share(WHOLE_BP, saved_fen, owned_fen_per_hour),
            }
        };
        let yearly_hours = share(used_s, 12, 3600 * months.len() as i64).clamp(1, YEAR_HOURS);
        Ok(v1::CompareOwnershipResponse {
            header: books.header(),
            assumptions: assumptions.wire(),
            shared_fen_per_hour,
            rate_source: source.into(),
            owned_fen_per_year: assumptions.fen_per_year(),
            points: hours.iter().copied().map(point).collect(),
            break_even_hours: assumptions.break_even_hours(shared_fen_per_hour).unwrap_or(0),
            used_s,
            actual: (used_s > 0).then(|| point(narrow(yearly_hours))),
        })
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::command::Happening;
    use millpool_alliance::sample::*;

    #[test]
    fn utilisation_gained_is_the_alliances_share_of_the_available_time() {
        let mut alliance = Alliance::mills(&["m1"]);
        let id = alliance.book_mill("a", 120, "m1", EIGHT);
        for (hours, what) in [
            (0, started(&id, 0)),
            (0, Happening::State(MachineState::Producing)),
            (2, finished(&id, 0)),
            (3, Happening::State(MachineState::Idle)),
            (8, Happening::State(MachineState::Off)),
        ] {
            at(&mut alliance, EIGHT + hours * HOUR, "m1", what);
        }
        let mut shown = v1::MachineIncome { charged_s: 2 * HOUR, ..Default::default() };
        add_utilisation(&mut shown, &alliance.state, alliance.station("m1"), alliance.state.open_month());
        assert_eq!([shown.available_s, shown.own_s, shown.shared_s], [8 * HOUR, HOUR, 2 * HOUR]);
        assert_eq!([shown.own_utilisation_bp, shown.gained_utilisation_bp], [1250, 2500]);
    }

    #[test]
    fn a_buyers_own_rate_counts_five_axis_work_with_its_setup() {
        use MachineClass::{FiveAxis, Mill};
        let five_axis = millpool_alliance::registry::Machine { axes: 5, ..machine("m5", "ya-1", FiveAxis) };
        let mut alliance = Alliance::with(vec![machine("m1", "ya-1", Mill), five_axis]);
        let contour = millpool_alliance::Operation { setup_s: 30 * MINUTE, ..operation(FiveAxis, "a", 90) };
        let id =
            alliance.book(order(vec![operation(Mill, "a", 60), contour]), &[("m1", EIGHT), ("m5", NINE)]);
        at(&mut alliance, NINE, "m1", finished(&id, 0));
        at(&mut alliance, TEN + HOUR, "m5", finished(&id, 1));
        let rate = |name, days: i64| {
            let state = alliance.state.as_of(MONDAY + days * DAY);
            paid_rate(&state, &months_used(&state, &Account::Buyer(buyer(name).id)))
        };
        // 90 CNY of setup and 540 of run time in two hours.
        assert_eq!([rate("bo", 1), rate("bo", 350)], [(31_500, v1::RateSource::Charges); 2]);
        assert_eq!([rate("bi", 1), rate("bo", 370)], [(36_000, v1::RateSource::List); 2]);
    }
}
