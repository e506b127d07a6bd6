//! What a plant need not work out itself: a price from its rates, minutes from its price, and a
//! lead time from its plan.

use crate::api::Core;
use crate::api::answer_drafts::Given;
use crate::api::status::failure;
use millpool_alliance::fulfilment::{MaterialSupply, OrderOptions};
use millpool_alliance::learning::indication::Blank;
use millpool_alliance::order::OPERATION_MAX_S;
use millpool_alliance::parts::{Enquiry, LEAD_DAYS_MAX};
use millpool_alliance::registry::Machine;
use millpool_alliance::{Caller, Operation, Order, PlantId, State, price};
use std::sync::Arc;
use tonic::Status;

const HOUR_S: i64 = 3600;
const DAY_S: i64 = 86_400;
/// The rate at which a price indication counts time. It also stands in for a rate of 0.
const NOMINAL_FEN_PER_HOUR: i64 = 12_000;
/// A derived time has this setup, or a quarter of the whole if that is less.
const SETUP_S: i64 = 20 * 60;
/// What a suggested lead time adds to the plan's, for programs, tools and mishaps.
const MARGIN_DAYS: u32 = 2;
/// How far ahead the plan is searched.
const HORIZON_S: i64 = 360 * DAY_S;

/// A plant's route for an enquiry, as it was typed.
pub(super) struct Route<'a> {
    pub(super) state: &'a State,
    pub(super) enquiry: &'a Enquiry,
    pub(super) plant: &'a PlantId,
    pub(super) work: &'a Order,
    pub(super) open_steps: &'a [u32],
}

/// A suggested price for a piece.
#[derive(Clone, Copy)]
pub(super) struct SuggestedPrice {
    pub(super) fen: i64,
    pub(super) is_rough: bool,
}

fn is_timed(step: &Operation) -> bool {
    step.piece_ms() > 0 || step.run_s_per_lot > 0
}

fn has_same_times(a: &Operation, b: &Operation) -> bool {
    (a.setup_s, a.piece_ms(), a.run_s_per_lot) == (b.setup_s, b.piece_ms(), b.run_s_per_lot)
}

fn rate_fen_per_hour(machine: &Machine) -> i64 {
    if machine.rate_fen_per_hour > 0 { machine.rate_fen_per_hour } else { NOMINAL_FEN_PER_HOUR }
}

impl Route<'_> {
    fn own_steps(&self) -> impl Iterator<Item = (usize, &Operation)> {
        self.work.route.iter().enumerate().filter(|(k, _)| !self.open_steps.contains(&(*k as u32)))
    }

    /// The plant's own operations that have no run time.
    pub(super) fn untimed_steps(&self) -> Vec<u32> {
        self.own_steps().filter(|(_, step)| !is_timed(step)).map(|(k, _)| k as u32).collect()
    }

    fn machine(&self, step: &Operation) -> Option<&Machine> {
        self.state.cheapest_machine(self.work, step, self.plant)
    }

    /// What the lot's timed operations cost at the plant's rates; None if they are invalid.
    fn timed_fen(&self) -> Option<i64> {
        let route: Vec<_> = self.own_steps().map(|(_, step)| step.clone()).filter(is_timed).collect();
        if route.is_empty() {
            return Some(0);
        }

        let timed = Order { route, ..self.work.clone() }.with_supplies(Default::default());
        self.state.check_order(&timed).ok()?;
        Some(self.state.lowest_price_at(&timed, self.plant).ok()?.0)
    }

    /// What a piece costs at the plant's rates, if it has stated all its times.
    pub(super) fn by_use_fen(&self) -> Option<i64> {
        Some(self.timed_fen().filter(|_| self.untimed_steps().is_empty())? / self.work.quantity)
    }

    /// The plant's present or last answer, if that was for these operations.
    fn earlier(&self) -> Option<Given<'_>> {
        let given = Given::in_enquiry(self.state, self.enquiry, self.plant)
            .or_else(|| Given::last(self.state, self.enquiry, self.plant))?;

        let is_same_step = |(k, step): (usize, &Operation)| {
            let was = given.order.route.get(k);
            was.is_some_and(|was| was.class == step.class && (!is_timed(step) || has_same_times(was, step)))
        };
        let is_same = self.own_steps().all(is_same_step)
            && given.order.route.len() - given.open_steps().len() == self.own_steps().count();
        is_same.then_some(given)
    }

    /// The plant's present or last fixed price for these operations, at any quantity.
    pub(super) fn last_fen(&self) -> Option<i64> {
        self.earlier().map(|given| given.fen_per_piece).filter(|fen| *fen > 0)
    }

    /// The last price, or else the plant's rates for the stated times or for an estimate.
    pub(super) fn suggested_price(&self) -> Option<SuggestedPrice> {
        let by_use = self.by_use_fen().map(|fen| SuggestedPrice { fen, is_rough: false });
        let Some(given) = self.earlier().filter(|given| given.fen_per_piece > 0) else {
            return by_use.or_else(|| self.estimated_price());
        };

        let is_near = given.is_near(self.work.quantity);
        let last = SuggestedPrice {
            fen: given.fen_per_piece,
            is_rough: !is_near || given.has_changed(&self.enquiry.order),
        };
        Some(by_use.filter(|_| !is_near).unwrap_or(last))
    }

    /// Whether nothing can be suggested until the plant states a price or its times.
    pub(super) fn needs_price(&self) -> bool {
        !self.untimed_steps().is_empty() && self.suggested_price().is_none()
    }

    /// The indication's time is shared equally among the route's operations.
    fn estimated_price(&self) -> Option<SuggestedPrice> {
        let order = self.work;
        let blank = Blank {
            material_ids: &order.material_ids,
            size: order.size,
            is_round: order.details.as_ref().is_some_and(|details| details.diameter_mm > 0),
            mass_g: Some(order.mass_g),
        };
        let step_fen = self.state.indicated_fen(&blank.estimate().ok()?, order.quantity)
            / order.route.len().max(1) as i64;

        let mut lot_fen = self.timed_fen()?;
        for k in self.untimed_steps() {
            lot_fen +=
                step_fen * rate_fen_per_hour(self.machine(&order.route[k as usize])?) / NOMINAL_FEN_PER_HOUR;
        }

        // Whole jiao do not pretend to be exact.
        Some(SuggestedPrice { fen: price::div_up(lot_fen, 10 * order.quantity).max(1) * 10, is_rough: true })
    }

    /// The work with times for its untimed operations: what the rest of the price buys at the plant's rates.
    pub(super) fn with_derived_times(&self, fen_per_piece: i64) -> Order {
        let untimed = self.untimed_steps();
        let count = untimed.len().max(1) as i64;
        let lot_fen = fen_per_piece.saturating_mul(self.work.quantity);
        let step_fen = lot_fen.saturating_sub(self.timed_fen().unwrap_or(0)).max(lot_fen / 10) / count;

        let mut work = self.work.clone();
        for k in untimed.into_iter().map(|k| k as usize) {
            let machine = self.machine(&work.route[k]);
            let lot_s =
                step_fen.saturating_mul(HOUR_S) / machine.map_or(NOMINAL_FEN_PER_HOUR, rate_fen_per_hour);
            let speed_permille = machine.map_or(1000, |machine| machine.speed_permille);

            match self.firm_step(k) {
                Some(firm) => copy_times(firm, &mut work.route[k]),
                None => {
                    let stated_s = lot_s.clamp(0, OPERATION_MAX_S) * speed_permille / 1000;
                    set_lot_time(&mut work.route[k], stated_s.min(OPERATION_MAX_S), self.work.quantity);
                }
            }
        }
        work
    }

    /// An operation of the present answer, once that binds the plant. A lower price keeps its times.
    fn firm_step(&self, k: usize) -> Option<&Operation> {
        let terms = self.state.offer_terms(&self.enquiry.id, self.plant)?;
        let given = Given::in_enquiry(self.state, self.enquiry, self.plant)?;

        given.order.route.get(k).filter(|_| (terms.firm_from..terms.valid_until).contains(&self.state.now()))
    }

    /// The last lead time if the plan allows it, or else the plan's with a margin.
    pub(super) fn suggested_lead_days(&self, plan_days: u32) -> u32 {
        let last = self.earlier().and_then(|given| given.terms).map(|terms| terms.lead_days);
        last.filter(|days| *days >= plan_days).unwrap_or(plan_days + MARGIN_DAYS).min(LEAD_DAYS_MAX)
    }
}

fn copy_times(from: &Operation, step: &mut Operation) {
    step.setup_s = from.setup_s;
    step.run_s_per_piece = from.run_s_per_piece;
    step.run_ms_per_piece = from.run_ms_per_piece;
    step.run_s_per_lot = from.run_s_per_lot;
    step.splittable = from.splittable;
    step.between_pieces = from.between_pieces;
    step.forbids_pauses = from.forbids_pauses;
}

/// Keeps a stated setup. A long piece may pause anywhere, so that it need not fit into a shift.
fn set_lot_time(step: &mut Operation, lot_s: i64, quantity: i64) {
    if step.setup_s == 0 {
        step.setup_s = SETUP_S.min(lot_s / 4) / 60 * 60;
    }

    step.run_s_per_piece = ((lot_s - step.setup_s) / quantity).max(1);
    step.splittable = true;
    step.between_pieces = step.run_s_per_piece <= HOUR_S;
    step.forbids_pauses = false;
}

/// The days in which a plant's plan can finish its steps of the answer in `trial`, without
/// overtime or moving other work; None if it has no room.
pub(super) async fn plan_lead_days(
    core: &Core,
    caller: &Caller,
    trial: &State,
    enquiry_id: &str,
    plant: &PlantId,
) -> Result<Option<u32>, Status> {
    let given = trial.enquiry(enquiry_id).and_then(|enquiry| Given::in_enquiry(trial, enquiry, plant));
    let Some(given) = given else { return Ok(None) };
    let begins = trial.lead_time_begins(given.order);
    let Some(order) = own_work(trial, &given, plant, begins) else { return Ok(None) };

    let consensus = core.consensus.clone();
    let (_, offers) =
        core.quotes.offers(caller.clone(), move || consensus.state(), order).await.map_err(failure)?;
    let options = offers.iter().flat_map(|offers| &offers.options).filter(|option| option.claims.is_empty());
    let Some(ready_at) = options.map(|option| option.candidate.completes_at).min() else { return Ok(None) };

    Ok((1..=LEAD_DAYS_MAX).find(|days| trial.closing_time_after(plant, begins, *days) >= ready_at))
}

/// A plant's steps as an order that only it can take, from when it has the material.
fn own_work(state: &State, given: &Given<'_>, plant: &PlantId, begins: i64) -> Option<Order> {
    let member = &state.plants().get(plant)?.member;
    let siblings = state.plants().values().filter(|other| other.member == *member && other.id != *plant);
    let own = (0..).zip(&given.order.route).filter(|(k, _)| !given.open_steps().contains(k));

    let is_first = !given.open_steps().contains(&0);
    let release = if is_first { state.supplied_from(given.order, plant, begins) } else { begins };

    let options = OrderOptions {
        material_supply: Some(MaterialSupply::AtPlant),
        material_plant: Some(plant.clone()),
        allowed_members: vec![member.clone()],
        ..Default::default()
    };
    let order = Order {
        route: own.map(|(_, step)| step.clone()).collect(),
        release,
        due: state.now() + HORIZON_S,
        deadline: None,
        budget_fen: None,
        excluded_plants: siblings.map(|other| other.id.clone()).collect(),
        details: None,
        options: Some(Arc::new(options)),
        ..given.order.clone()
    };
    Some(order.with_supplies(Default::default()))
}
