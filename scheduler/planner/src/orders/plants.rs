//! More or other work for a booking. It goes to the plants that have its jobs, unless others are needed to be on time.

use super::booking::{Planned, is_accepted};
use crate::pool::Pool;
use crate::search::{self, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::lots::Whole;
use millpool_alliance::{Caller, Command, PlantId, Reason, Refusal, State};
use millpool_messages::msg;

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
    /// Widens the choice of plants until an option is on time. A plant that declined the old work
    /// is asked last.
    pub(super) fn best(&self, request: PlacementRequest<'_>) -> Result<PlacementOption, Refusal> {
        let confirmed = self.planned.as_of(self.whole.first.hold_expires_at);
        let planned = View::of(&confirmed);
        let pool = Pool::new(planned, self.state.now());

        let mut best: Option<PlacementOption> = None;
        let mut refusal = only_barred_plants();
        for excluded in self.exclusions() {
            match self.without(planned, &pool, request, excluded) {
                Ok(option) if search::is_on_time(planned, &request, &option.forecast) => return Ok(option),
                Ok(option) if best.as_ref().is_none_or(|best| request.prefers(planned, &option, best)) => {
                    best = Some(option)
                }
                Ok(_) => {}
                Err(last) => refusal = last,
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

    /// The plants to leave out in each attempt.
    fn exclusions(&self) -> Vec<Vec<PlantId>> {
        let first = self.whole.first;
        let all_but = |is_allowed: &dyn Fn(&PlantId) -> bool| -> Vec<PlantId> {
            self.state.plants().values().map(|plant| plant.id.clone()).filter(|id| !is_allowed(id)).collect()
        };
        let jobs =
            self.state.traveller(first.id).into_iter().flat_map(|it| &it.jobs).filter(|job| job.is_current());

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
        let is_valid = |option: &PlacementOption| {
            is_accepted(View::of(self.state), self.caller, (self.command)(option), option)
        };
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
