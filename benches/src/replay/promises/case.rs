//! What a row simulates: a setting, which gives the scenario, and a policy.

use crate::args::{Condition, Contender, DueDates, OwnWork, PaidOvertime, Promises, Reports};
use crate::direct;
use crate::replay::scenario::Scenario;
use crate::replay::simulation::{Policy, Simulation};
use crate::replay::time_errors::TimeErrors;
use crate::replay::{due_dates, reality};
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::Rules;
use millpool_demo::alliance::DAY_S;
use serde::Serialize;

/// What the compared policies have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Setting {
    pub(super) demand: u32,
    pub(super) condition: Condition,
    /// The free overrun.
    pub(super) overtime_hours: u8,
    pub(super) paid_overtime: PaidOvertime,
    /// 0 for no breakdowns.
    pub(super) breakdown_days: u32,
    pub(super) own_work: OwnWork,
    pub(super) due_dates: DueDates,
    pub(super) reports: Reports,
}

#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Case {
    #[serde(flatten)]
    pub(super) setting: Setting,
    pub(super) policy: Contender,
    /// The flat reserve, if it is not the default.
    pub(super) reserve_minutes: Option<u32>,
}

impl Setting {
    pub(super) fn scenario(
        self,
        args: &Promises,
        errors: &TimeErrors,
        seed: u64,
    ) -> Result<Scenario, Refusal> {
        let mut scenario =
            Scenario::new(seed, args.replay.machines, args.warm_up + args.replay.weeks, self.demand)?;
        scenario.measured.start += 7 * args.warm_up * DAY_S;
        scenario.redraw_breakdowns(self.breakdown_days);
        scenario.free_overrun_s = 3600 * i64::from(self.overtime_hours);
        scenario.reports = self.reports;
        if self.due_dates == DueDates::Mixed {
            due_dates::mix(&mut scenario.orders, seed);
        }
        scenario.fates = reality::draw(&mut scenario.orders, self.condition, errors, seed);
        if self.own_work != OwnWork::Fixed {
            scenario.announce_own_work(self.own_work, errors)?;
        }
        if self.paid_overtime == PaidOvertime::On {
            scenario.offer_overtime()?;
        }
        Ok(scenario)
    }
}

impl Case {
    /// The simulation before its first event.
    pub(super) fn simulation<'a>(
        self,
        args: &Promises,
        scenario: &'a Scenario,
    ) -> Result<Simulation<'a>, Refusal> {
        let mut state = scenario.empty.clone();
        let reserve_s =
            self.reserve_minutes.map_or(state.policy().promise_slack_s, |minutes| 60 * i64::from(minutes));

        direct::set_rules(&mut state, self.rules(args), reserve_s)?;
        Ok(Simulation::new(scenario, state, self.planning(args)))
    }

    fn rules(self, args: &Promises) -> Rules {
        let recommended = Rules::recommended();
        let plant_change_fen = args.plant_change.unwrap_or(recommended.plant_change_fen);

        match self.policy {
            Contender::FirstCome | Contender::Matched | Contender::Flat => {
                Rules { plant_change_fen, ..direct::flat_rules() }
            }
            Contender::Reserves | Contender::Search | Contender::Millpool => Rules {
                service_level_bp: args.service_level.unwrap_or(recommended.service_level_bp),
                plant_change_fen,
                ..recommended
            },
        }
    }

    fn planning(self, args: &Promises) -> Policy {
        match self.policy {
            Contender::FirstCome | Contender::Matched | Contender::Reserves => Policy::FirstCome,
            Contender::Flat | Contender::Search | Contender::Millpool => Policy::Millpool {
                iterations: args.replay.effort,
                prove_every: args.prove_every,
                uses_milp: self.policy != Contender::Search,
            },
        }
    }
}
