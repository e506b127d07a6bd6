//! `PlanService.GetIndicators`: machine usage, aggregated by group and period.

use super::Core;
use super::capacity::sees_plant;
use super::status::{failure, refused};
use crate::planner::Work;
use crate::wire::{tally as wire, unknown_enum};
use millpool_alliance::command::Caller;
use millpool_alliance::line::Station;
use millpool_alliance::registry::Role;
use millpool_alliance::totals::MEMBERS_MIN;
use millpool_alliance::totals::{Grain, UsageTotals};
use millpool_alliance::usage::Counted;
use millpool_alliance::{MachineId, MemberId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1::{self, IndicatorGrain, IndicatorGroup};
use std::collections::{BTreeMap, BTreeSet};
use tonic::Status;

/// Without a time the last days are meant.
const SPAN_S: i64 = 7 * 86_400;
/// Most indicators in an answer.
const INDICATORS_MAX: usize = 20_000;

/// O(machines × shifts or days).
pub(super) async fn get_indicators(
    core: Core,
    caller: Caller,
    request: v1::GetIndicatorsRequest,
) -> Result<v1::GetIndicatorsResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = view.state.0.as_of(core.clock.now_s());
    let gathered = core.planner.turns.run(Work::Report, caller.clone(), move || {
        let asked = Asked::read(&state, &caller, &request)?;
        gather(&state, &caller, &request, &asked)
    });
    let indicators = gathered.await.map_err(failure)?.map_err(|refusal| refused(&refusal))?;
    Ok(v1::GetIndicatorsResponse { header: Some(core.header(view.revision)), indicators })
}

struct Asked {
    group: IndicatorGroup,
    grain: IndicatorGrain,
    from: i64,
    until: i64,
    /// A member asks for the alliance as a whole.
    is_whole: bool,
}

impl Asked {
    fn read(state: &State, caller: &Caller, request: &v1::GetIndicatorsRequest) -> Result<Self, Refusal> {
        let group = IndicatorGroup::try_from(request.group)
            .map_err(|_| unknown_enum("group", request.group, "all, member, plant or machine"))?;
        let grain = IndicatorGrain::try_from(request.grain)
            .map_err(|_| unknown_enum("grain", request.grain, "whole, day or shift"))?;
        let from = if request.from_s == 0 { state.now() - SPAN_S } else { request.from_s };
        let from = from.clamp(0, state.now());
        let until = if request.until_s == 0 { state.now() } else { request.until_s };
        // Shifts and days count whole where they begin in it, so that reports which follow each other share none. Of a time
        // that is shorter than one, the one in which it begins does; and of a time up to now, as today is not whole yet.
        let (start, end) = state.policy().span(grain_of(grain), from);
        let has_first = request.until_s == 0 || until.saturating_sub(from) < end - start;
        let from = if has_first { start } else { from };
        if from >= until {
            let accepted = msg!("accepted-after-start", "after from_s ({from})", from);
            return Err(Refusal::of_field(Reason::InvalidField, "until_s", until, accepted));
        }
        let is_coarse = group == IndicatorGroup::All && grain != IndicatorGrain::Shift;
        let names_none =
            [&request.member_id, &request.plant_id, &request.machine_id].iter().all(|f| f.is_empty());
        let is_whole =
            caller.role == Role::Member && is_coarse && names_none && members(state) >= MEMBERS_MIN;
        Ok(Self { group, grain, from, until, is_whole })
    }

    /// Few members may plan own work, so the alliance's total of it would give away another member's load.
    fn visible(&self, mut tally: UsageTotals) -> UsageTotals {
        if self.is_whole {
            tally.own_s = 0;
        }
        tally
    }
}

/// Machines that were taken together in one stretch.
#[derive(Default)]
struct Together<'a> {
    start: i64,
    end: i64,
    machines: u32,
    /// The one that was counted last.
    last: Option<&'a MachineId>,
    tally: UsageTotals,
}

fn gather(
    state: &State,
    caller: &Caller,
    request: &v1::GetIndicatorsRequest,
    asked: &Asked,
) -> Result<Vec<v1::Indicators>, Refusal> {
    let grain = grain_of(asked.grain);
    let told = asked.is_whole.then(|| days_of_many(state, asked));
    let is_told = |day: &i64| told.as_ref().is_none_or(|days| days.contains(day));
    let mut all: BTreeMap<(&str, i64), Together> = BTreeMap::new();
    for station in
        state.stations().values().filter(|station| is_meant(state, caller, request, asked, station))
    {
        let group = group_id(state, station, asked.group);
        let stretches = state.tallies_of(station.id(), grain, asked.from, asked.until);
        for (start, found) in stretches.into_iter().filter(|(start, _)| is_told(start)) {
            let stretch = if asked.grain == IndicatorGrain::Whole { 0 } else { start };
            let first = || Together { start, ..Together::default() };
            let together = all.entry((group, stretch)).or_insert_with(first);
            together.start = together.start.min(start);
            together.end = together.end.max(found.end.min(state.now()));
            together.tally += &found.tally;
            if together.last.replace(station.id()) != Some(station.id()) {
                together.machines += 1;
            }
        }
        if all.len() > INDICATORS_MAX {
            let words = msg!(
                "accepted-indicator-count",
                "fewer than 20,000: group by plant or by day, or choose a shorter period"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "indicators (count)", all.len(), words));
        }
    }
    let shown = |((group, _), t): ((&str, i64), Together)| {
        wire::indicators(group.to_owned(), t.start, t.end, t.machines, &asked.visible(t.tally))
    };
    Ok(all.into_iter().map(shown).collect())
}

fn grain_of(grain: IndicatorGrain) -> Grain {
    match grain {
        IndicatorGrain::Shift => Grain::Shift,
        IndicatorGrain::Day | IndicatorGrain::Whole => Grain::Day,
    }
}

/// Members that have machines for the pool.
fn members(state: &State) -> usize {
    let lendable = state.stations().values().filter(|station| !station.machine.has_only_a_name());
    let plants = lendable.filter_map(|station| state.plants().get(&station.machine.plant));
    plants.map(|plant| &plant.member).collect::<BTreeSet<_>>().len()
}

/// The days on which so many members worked for the alliance that none can reckon what one other did. Who only has
/// machines hides nobody.
fn days_of_many(state: &State, asked: &Asked) -> BTreeSet<i64> {
    let mut worked: BTreeMap<i64, BTreeSet<&MemberId>> = BTreeMap::new();
    for station in state.stations().values() {
        let Some(plant) = state.plants().get(&station.machine.plant) else { continue };
        for (day, Counted { tally, .. }) in
            state.tallies_of(station.id(), Grain::Day, asked.from, asked.until)
        {
            let pieces = tally.pieces_good + tally.pieces_scrapped;
            if pieces > 0 || tally.seconds_of(|spent| spent.in_hand) > 0 {
                worked.entry(day).or_default().insert(&plant.member);
            }
        }
    }
    worked.into_iter().filter(|(_, members)| members.len() >= MEMBERS_MIN).map(|(day, _)| day).collect()
}

/// Whether a machine is asked for, by somebody who may know. The alliance as a whole is known to all its members.
fn is_meant(
    state: &State,
    caller: &Caller,
    request: &v1::GetIndicatorsRequest,
    asked: &Asked,
    station: &Station,
) -> bool {
    let plant = &station.machine.plant;
    let member = state.plants().get(plant).map(|plant| plant.member.as_str());
    let named = |filter: &str, is: Option<&str>| filter.is_empty() || is == Some(filter);
    named(&request.member_id, member)
        && named(&request.plant_id, Some(plant.as_str()))
        && named(&request.machine_id, Some(station.id().as_str()))
        && if asked.is_whole { !station.machine.has_only_a_name() } else { sees_plant(state, caller, plant) }
}

fn group_id<'a>(state: &'a State, station: &'a Station, group: IndicatorGroup) -> &'a str {
    let plant = &station.machine.plant;
    match group {
        IndicatorGroup::All => "",
        IndicatorGroup::Member => state.plants().get(plant).map_or("", |plant| plant.member.as_str()),
        IndicatorGroup::Plant => plant.as_str(),
        IndicatorGroup::Machine => station.id().as_str(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::operator;

    const DAY_S: i64 = 86_400;

    #[test]
    fn the_alliances_totals_hide_own_work_from_a_member() {
        let state = State::default().as_of(400 * DAY_S);
        let asked = Asked::read(&state, &operator(), &v1::GetIndicatorsRequest::default()).unwrap();
        let mut tally = UsageTotals::default();
        tally.own_s = 3600;

        assert_eq!(asked.visible(tally.clone()).own_s, 3600);
        assert_eq!(Asked { is_whole: true, ..asked }.visible(tally).own_s, 0);
    }

    #[test]
    fn reports_that_follow_each_other_share_no_day() {
        let state = State::default().as_of(400 * DAY_S);
        let days = |from_s: i64, until_s: i64| {
            let request = v1::GetIndicatorsRequest { from_s, until_s, ..Default::default() };
            let asked = Asked::read(&state, &operator(), &request).unwrap();
            (1..400).map(|day| day * DAY_S).filter(|day| (asked.from..asked.until).contains(day)).count()
        };
        let midnight_in_china = |day: i64| day * DAY_S - 8 * 3600;
        for (from, until) in [(1, 31), (31, 62), (62, 63)] {
            let expected = (until - from) as usize;
            assert_eq!(days(midnight_in_china(from), midnight_in_china(until)), expected);
        }
        assert_eq!(days(5 * DAY_S + 3600, 5 * DAY_S + 7200), 1, "an hour has the day in which it lies");
    }
}
