//! More or other work for a booking. It stays with the plants that have its jobs, unless others are
//! sooner by enough to pay for all that is lost.

use super::booking::{Planned, is_accepted};
use super::proposal::Proposal;
use crate::cost::{self, prices::UNDER_WAY_FACTOR};
use crate::pool::Pool;
use crate::search::{self, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::arrange::Lot;
use millpool_alliance::fulfilment::Job;
use millpool_alliance::lots::Whole;
use millpool_alliance::{Caller, Command, Objective, PlantId, Reason, Refusal, State, TICK_S};
use millpool_messages::msg;
use std::collections::BTreeSet;

pub(super) struct Continuation<'a> {
    pub(super) state: &'a State,
    /// The state as the new lots find it.
    pub(super) planned: &'a State,
    pub(super) caller: &'a Caller,
    pub(super) whole: Whole<'a>,
    /// The command that applies an option.
    pub(super) command: &'a dyn Fn(&PlacementOption) -> Command,
    /// Whether the caller could allow more sub-lots.
    pub(super) gives_advice: bool,
}

impl Continuation<'_> {
    /// Widens the choice of plants until no time is left to gain. A plant that declined the old work
    /// is asked last.
    pub(super) fn best(&self, request: PlacementRequest<'_>) -> Result<PlacementOption, Refusal> {
        let confirmed = self.planned.as_of(self.whole.first.hold_expires_at);
        let planned = View::of(&confirmed);
        let pool = Pool::new(planned, self.state.now());

        let mut best: Option<PlacementOption> = None;
        let mut refusal = only_barred_plants();
        for excluded in self.exclusions() {
            match self.without(planned, &pool, request, excluded) {
                Ok(option) if best.as_ref().is_none_or(|best| self.is_better(&request, &option, best)) => {
                    best = Some(option)
                }
                Ok(_) => {}
                Err(last) => refusal = last,
            }

            if best.as_ref().is_some_and(|best| self.delay_fen(&request, best) == 0) {
                break;
            }
        }

        best.ok_or_else(|| match refusal.reason {
            // It blames `excluded_plants`, which the buyer did not fill.
            Reason::NoEligibleMachine => {
                let own = pool.order_job(planned, request.order, request.terms).err();
                own.filter(|own| own.reason == refusal.reason).unwrap_or_else(only_barred_plants)
            }
            _ => refusal,
        })
    }

    /// The option that keeps these lots on their machines, and their turns there.
    pub(super) fn in_turn(&self, request: PlacementRequest<'_>, lots: Vec<Lot>) -> Option<PlacementOption> {
        let confirmed = self.planned.as_of(self.whole.first.hold_expires_at);
        let planned = View::of(&confirmed);
        let is_valid = |option: &PlacementOption| self.is_accepted(option);
        let request = PlacementRequest { staying: Some(self.whole.first.id), is_valid: &is_valid, ..request };

        search::in_turn(planned, &Pool::new(planned, self.state.now()), &request, lots)
    }

    fn is_accepted(&self, option: &PlacementOption) -> bool {
        is_accepted(View::of(self.state), self.caller, (self.command)(option), option)
    }

    fn is_better(
        &self,
        request: &PlacementRequest<'_>,
        new: &PlacementOption,
        old: &PlacementOption,
    ) -> bool {
        let gain_fen = self.delay_fen(request, old) - self.delay_fen(request, new);
        let added_fen = new.price_fen() + self.lost_fen(new) - old.price_fen() - self.lost_fen(old);

        gain_fen > 0 && gain_fen > added_fen
    }

    /// What an option's time after the due date counts, and the risk that it misses a deadline. If
    /// the fastest option is wanted, all of its time counts.
    fn delay_fen(&self, request: &PlacementRequest<'_>, option: &PlacementOption) -> i64 {
        let from = match request.terms.objective {
            Objective::Fastest => self.state.now(),
            _ => request.order.due.max(request.wanted_by),
        };
        let late_s = (option.forecast.safe_at - from).max(0);
        let tardiness_fen = late_s * self.state.policy().tardiness_fen_per_minute.max(1) / TICK_S;

        let confidence_bp = option.forecast.confidence_bp(option.promised_by);
        let short_bp = self.state.service_level_bp().map_or(0, |level| level.saturating_sub(confidence_bp));
        tardiness_fen + cost::risk_fen(short_bp)
    }

    /// What is lost with an option: its fees for freed time and blanks, and the jobs that it takes
    /// from their plants, with their fixtures.
    fn lost_fen(&self, option: &PlacementOption) -> i64 {
        let fee_fen =
            Proposal::of(self.state, self.caller, (self.command)(option)).map_or(0, |it| it.fee_fen);
        let change_fen = UNDER_WAY_FACTOR * i64::from(self.state.fulfilment_rules().plant_change_fen);

        let stations = option.candidate.seats.iter().filter_map(|(id, _)| self.state.stations().get(id));
        let plants: BTreeSet<&PlantId> = stations.map(|station| &station.machine.plant).collect();
        let left = self.jobs().filter(|job| job.was_offered && !plants.contains(&job.plant));

        fee_fen + left.map(|job| change_fen + job.one_off_fen).sum::<i64>()
    }

    fn jobs(&self) -> impl Iterator<Item = &Job> + Clone {
        let all = self.state.traveller(self.whole.first.id).into_iter().flat_map(|it| &it.jobs);
        all.filter(|job| job.is_current())
    }

    /// The plants to leave out in each attempt.
    fn exclusions(&self) -> Vec<Vec<PlantId>> {
        let first = self.whole.first;
        let all_but = |is_allowed: &dyn Fn(&PlantId) -> bool| -> Vec<PlantId> {
            self.state.plants().values().map(|plant| plant.id.clone()).filter(|id| !is_allowed(id)).collect()
        };
        let jobs = self.jobs();

        let mut attempts = Vec::new();
        if jobs.clone().any(|job| job.was_offered) {
            attempts.push(all_but(&|plant| jobs.clone().any(|job| job.plant == *plant)));
        }
        attempts.push(all_but(&|plant| self.state.may_get_more(first, plant)));
        attempts.push(all_but(&|plant| self.planned.may_get_more(first, plant)));
        attempts.dedup();
        attempts
    }

    fn without(
        &self,
        planned: View<'_>,
        pool: &Pool,
        request: PlacementRequest<'_>,
        excluded: Vec<PlantId>,
    ) -> Result<PlacementOption, Refusal> {
        let mut order = request.order.clone();
        order.excluded_plants.extend(excluded);
        let is_valid = |option: &PlacementOption| self.is_accepted(option);
        let request = PlacementRequest {
            order: &order,
            staying: Some(self.whole.first.id),
            is_valid: &is_valid,
            ..request
        };

        let mut found = Planned::of(search::plan(planned, pool, &request));
        if self.gives_advice && found.options.is_err() {
            found = found.with_advice(planned, pool, &request);
        }
        Ok(found.into_result()?.0.swap_remove(0))
    }
}

fn only_barred_plants() -> Refusal {
    let message = msg!(
        "eligible-plants-declined",
        "the plants that can do this work have declined this order or are excluded in your company's settings; book it as a new order, or allow more companies"
    );
    Refusal::new(Reason::NoCapacity, message)
}
