//! `LearningService`.

use super::Core;
use super::booked_times::kept_steps_of_part;
use super::booking::{read_id, visible};
use super::capacity::sees_plant;
use super::status::refused;
use millpool_alliance::learning::{HOURS_KEEP_DAYS, PromiseDay, Series, SeriesKind};
use millpool_alliance::lots::Whole;
use millpool_alliance::parts::part_key;
use millpool_alliance::refusal::within;
use millpool_alliance::registry::Role;
use millpool_alliance::totals::Grain;
use millpool_alliance::{Booking, Caller, MemberId, PrincipalId, Refusal, State};
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tonic::Status;

const DAYS_DEFAULT: i64 = 30;

/// The company of `role` that a request is about: the caller's own, or the one that an operator or auditor names.
fn company<'a>(
    caller: &'a Caller,
    role: Role,
    field: &str,
    named: &'a str,
) -> Result<Option<&'a str>, Refusal> {
    let (own, named) =
        ((caller.role == role).then_some(caller.id.as_str()), Some(named).filter(|id| !id.is_empty()));
    match named {
        _ if matches!(caller.role, Role::Operator | Role::Auditor) => Ok(named),
        Some(id) if own != named => Err(Refusal::unknown(field, PrincipalId::parse(id)?)),
        _ => Ok(own),
    }
}

/// When a booking is likely to be complete, and how sure its promise is.
#[derive(Default)]
struct Outlook {
    likely_by_s: i64,
    confidence_bp: u32,
}

/// None unless the booking has planned work. Overdue work has only its earliest possible date.
fn outlook(state: &State, lots: &[Arc<Booking>]) -> Option<Outlook> {
    let whole = Whole::of(lots).filter(|whole| !whole.first.order.is_slot())?;
    let open: Vec<_> = lots.iter().filter(|lot| lot.is_open()).collect();
    let forecast = state.forecast(lots).filter(|_| !open.is_empty())?;

    if forecast.planned_at < state.now() || open.iter().any(|lot| lot.is_unbegun(state.now())) {
        let ready_at = open.iter().filter_map(|lot| state.earliest_completion(lot)).max()?;
        let likely_by_s = state.handed_over_at(&whole.first.order, Some(whole.first.id), ready_at);
        return Some(Outlook { likely_by_s, confidence_bp: 0 });
    }

    state.service_level_bp()?;
    Some(Outlook {
        likely_by_s: forecast.likely_at,
        confidence_bp: forecast.confidence_bp(whole.promise().by),
    })
}

pub(super) async fn forecast(
    core: Core,
    caller: Caller,
    request: v1::GetForecastRequest,
) -> Result<v1::GetForecastResponse, Status> {
    let view = core.read(None).await?;
    let state = &view.state.0.as_of(core.clock.now_s());
    let id = visible(state, &caller, &read_id(&request.booking_id)?)?.id;
    let lots = state.lots(&id);

    let Outlook { likely_by_s, confidence_bp } = outlook(state, &lots).unwrap_or_default();
    Ok(v1::GetForecastResponse {
        header: Some(core.header(view.revision)),
        likely_by_s,
        stated_confidence_bp: state.stated_confidence_bp(id),
        confidence_bp,
    })
}

fn ratios<'a>(all: impl IntoIterator<Item = &'a Series>) -> Vec<v1::TimeRatio> {
    let ratio = |series: &Series| v1::TimeRatio {
        subject: if series.kind == SeriesKind::Part { &series.part } else { &series.owner }.clone(),
        operations: series.samples.len() as u32,
        ratio_permille: series.estimate_permille as u32,
        operation: series.operation,
        class_name: series.class.clone(),
    };
    let mut rows: Vec<_> = all.into_iter().map(ratio).collect();
    rows.sort_by_cached_key(|row| (Reverse(row.ratio_permille), row.subject.clone(), row.operation));
    rows
}

/// The operations of a buyer's parts whose minutes stay with a plant, by part key.
fn kept_operations(state: &State, buyer: &PrincipalId) -> BTreeSet<(String, usize)> {
    let mut kept = BTreeSet::new();

    for part in state.library(buyer) {
        let key = part_key(part.order.part_name().0);
        kept.extend(kept_steps_of_part(state, part).into_iter().map(|k| (key.clone(), k)));
    }
    kept
}

pub(super) async fn times(
    core: Core,
    caller: Caller,
    request: v1::GetLearnedTimesRequest,
) -> Result<v1::GetLearnedTimesResponse, Status> {
    let buyer = company(&caller, Role::Buyer, "buyer_id", &request.buyer_id)
        .and_then(|id| id.map(PrincipalId::parse).transpose())
        .map_err(|refusal| refused(&refusal))?;
    let view = core.read(None).await?;
    let state = &view.state.0;
    let mut response = v1::GetLearnedTimesResponse {
        header: Some(core.header(view.revision)),
        is_applied: state.fulfilment_rules().learn_times,
        ..Default::default()
    };
    if let Some(buyer) = buyer {
        let kept = if caller.role == Role::Buyer { kept_operations(state, &buyer) } else { BTreeSet::new() };
        let is_kept = |series: &Series| kept.contains(&(part_key(&series.part), series.operation as usize));

        response.buyers = ratios(state.time_series(SeriesKind::Buyer, buyer.as_str()));
        response.programs = ratios(state.time_series(SeriesKind::Programs, buyer.as_str())).pop();
        response.parts = ratios(state.part_series(&buyer).filter(|series| !is_kept(series)));
        return Ok(response);
    }
    let own = state.stations().values().filter(|station| sees_plant(state, &caller, &station.machine.plant));
    response.machines =
        ratios(own.filter_map(|station| state.time_series(SeriesKind::Machine, station.id().as_str())));
    if caller.role != Role::Member {
        response.buyers = ratios(state.buyer_series());
    }
    Ok(response)
}

fn count(days: &[PromiseDay]) -> v1::PromiseCount {
    let sum = |of: fn(&PromiseDay) -> i64| days.iter().map(of).sum::<i64>();
    v1::PromiseCount {
        day_s: days.first().map_or(0, |first| first.day),
        decided: sum(|day| day.decided) as u32,
        kept: sum(|day| day.kept) as u32,
        stated_confidence_bp: (sum(|day| day.confidence_sum_bp) / sum(|day| day.stated).max(1)) as u32,
    }
}

pub(super) async fn promises(
    core: Core,
    _caller: Caller,
    _request: v1::GetPromiseHistoryRequest,
) -> Result<v1::GetPromiseHistoryResponse, Status> {
    let view = core.read(None).await?;
    let (state, now) = (&view.state.0, core.clock.now_s());
    let days: Vec<PromiseDay> = state.promise_days().copied().collect();
    let overdue =
        state.awaited_lots().filter(|lot| lot.promise.by < now && !lot.is_remake && !lot.order.is_slot());
    Ok(v1::GetPromiseHistoryResponse {
        header: Some(core.header(view.revision)),
        days: days.chunks(1).map(count).collect(),
        total: Some(count(&days)),
        overdue: overdue.map(|lot| lot.id.whole()).collect::<BTreeSet<_>>().len() as u32,
        service_level_bp: state.service_level_bp().unwrap_or(0),
        spread_permille: state.forecast_spread_permille() as u32,
        risks: state.learned_risks().map(|risks| v1::LearnedRisks {
            tail_permille: risks.tail_permille as u32,
            breakdown_interval_s: risks.breakdown_interval_s,
            breakdown_s: risks.breakdown_s,
            correction_permille: risks.correction_permille as u32,
        }),
    })
}

pub(super) async fn lost_hours(
    core: Core,
    caller: Caller,
    request: v1::GetLostHoursRequest,
) -> Result<v1::GetLostHoursResponse, Status> {
    let days = if request.days == 0 { DAYS_DEFAULT } else { request.days.into() };
    let member = within("days", days, 1, HOURS_KEEP_DAYS)
        .and_then(|()| company(&caller, Role::Member, "member_id", &request.member_id))
        .and_then(|id| id.map(MemberId::parse).transpose())
        .map_err(|refusal| refused(&refusal))?;
    drop(core.report_demand().await);
    let view = core.read(None).await?;
    let state = &view.state.0;
    if let Some(unknown) = member.as_ref().filter(|id| state.members().get(*id).is_none()) {
        return Err(refused(&Refusal::unknown("member_id", unknown)));
    }
    let since_s = state.policy().span(Grain::Day, core.clock.now_s() - (days - 1) * 86_400).0;
    let mut sums = BTreeMap::new();
    for row in state.member_hours(since_s).filter(|row| member.as_ref().is_none_or(|id| *id == row.member)) {
        let sum =
            sums.entry((&row.member, &row.class, &row.outcome, &row.requirement)).or_insert_with(|| {
                v1::LostHours {
                    member_id: row.member.to_string(),
                    class_name: row.class.clone(),
                    outcome: row.outcome.clone(),
                    requirement: row.requirement.clone(),
                    ..Default::default()
                }
            });
        sum.operations += row.operations as u32;
        sum.work_s += row.work_s;
    }
    let mut rows: Vec<_> = sums.into_values().collect();
    rows.sort_by_cached_key(|row| (row.member_id.clone(), Reverse(row.work_s)));

    let scarce_machines = scarce_machines(&state.as_of(core.clock.now_s()), member.as_ref());
    Ok(v1::GetLostHoursResponse { header: Some(core.header(view.revision)), since_s, rows, scarce_machines })
}

/// The machines with a bid price, of one member or of all. A member gets no amounts, because they
/// are the differences to other members' rates.
fn scarce_machines(state: &State, member: Option<&MemberId>) -> Vec<v1::ScarceMachine> {
    let mut machines = Vec::new();

    for price in state.bid_prices().into_iter().flat_map(|latest| &latest.prices) {
        let Some(machine) = state.stations().get(&price.machine).map(|it| &it.machine) else { continue };
        let Some(plant) = state.plants().get(&machine.plant) else { continue };
        if member.is_some_and(|id| *id != plant.member) {
            continue;
        }

        machines.push(v1::ScarceMachine {
            machine_id: machine.id.to_string(),
            machine_name: machine.name.clone(),
            plant_id: plant.id.to_string(),
            plant_name: plant.name.clone(),
            class_name: machine.class.name().to_owned(),
            bid_fen_per_hour: if member.is_some() { 0 } else { price.fen_per_hour },
        });
    }

    machines.sort_by_key(|machine| Reverse(machine.bid_fen_per_hour));
    machines
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::Command;
    use millpool_alliance::learning::bid_prices::{BidPrice, BidPrices};
    use millpool_alliance::registry::MachineClass::Mill;
    use millpool_alliance::sample::*;

    #[test]
    fn a_member_sees_only_its_own_scarce_machines() {
        let mut alliance = Alliance::mills(&["ours", "spare"]);
        alliance.ok(operator(), Command::PutMember { member: member("yb"), expected_revision: 0 });
        alliance.plant(plant("yb-1", "yb"));
        alliance.lend(machine("theirs", "yb-1", Mill), &[(EIGHT, EIGHT + DAY)]);

        let prices = [("ours", 600), ("theirs", 1200)]
            .map(|(id, fen_per_hour)| BidPrice { machine: machine_id(id), fen_per_hour });
        let prices = BidPrices { at: alliance.now, prices: prices.into() };
        alliance.ok(operator(), Command::PutBidPrices(prices.into()));

        let shown = |member: Option<&MemberId>| -> Vec<String> {
            scarce_machines(&alliance.state, member).into_iter().map(|row| row.machine_id).collect()
        };
        assert_eq!(shown(None), ["theirs", "ours"]);
        assert_eq!(shown(Some(&MemberId::trusted("ya"))), ["ours"]);
        assert_eq!(scarce_machines(&alliance.state, Some(&MemberId::trusted("ya")))[0].bid_fen_per_hour, 0);
    }
}
