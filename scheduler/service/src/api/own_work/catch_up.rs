//! Catching up: reading the options, showing the packages, and applying one.

use super::orders::{plant_filter, totals};
use super::scope::Scope;
use super::{preview, purchase};
use crate::api::background::patiently;
use crate::api::order::{read_new, shown_refusal};
use crate::api::plant_limit::outside;
use crate::api::{Core, quote};
use crate::planner::own::catch_up::{Buyable, CatchUp, Package, Quote, Remedies};
use crate::planner::{Failure, Work};
use crate::wire::registry::window;
use millpool_alliance::command::Request;
use millpool_alliance::own::{ExtraTime, OwnStatus};
use millpool_alliance::refusal::within;
use millpool_alliance::window::floor_tick;
use millpool_alliance::{Caller, MachineId, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const EVENING_S: u32 = 3 * 3600;
const EVENING_MAX_S: i64 = 8 * 3600;
const FEN_PER_HOUR: u32 = 6000;
const FEN_PER_HOUR_MAX: i64 = 10_000_000;
/// Most orders that are quoted.
const QUOTES_MAX: usize = 24;

/// A checked request.
#[derive(Clone)]
pub(super) struct Wanted {
    pub(super) remedies: Remedies,
    /// By own order: the request that buys it, without an option.
    requests: BTreeMap<u32, v1::BuyOwnOrderRequest>,
    unquoted: Vec<v1::OwnUnquoted>,
    /// The open orders that late orders wait for.
    awaited: BTreeSet<u32>,
}

/// A package, with the requests that make its purchases.
pub(super) struct Offer {
    package: Package,
    requests: Vec<v1::BuyOwnOrderRequest>,
}

pub(super) fn read(
    core: &Core,
    state: &State,
    caller: &Caller,
    options: v1::OwnCatchUpOptions,
) -> Result<Wanted, Refusal> {
    let plant =
        plant_filter(state, caller, &options.plant_id)?.ok_or_else(|| Refusal::unknown("plant_id", ""))?;
    let evening_s = options.evening_s.unwrap_or(EVENING_S).into();
    let fen_per_hour = options.overtime_fen_per_hour.unwrap_or(FEN_PER_HOUR).into();
    within("catch_up.evening_s", evening_s, 0, EVENING_MAX_S)?;
    within("catch_up.overtime_fen_per_hour", fen_per_hour, 0, FEN_PER_HOUR_MAX)?;
    within("catch_up.purchases (count)", options.purchases.len() as i64, 0, QUOTES_MAX as i64)?;

    let machines =
        options.machines.iter().map(|name| machine(state, &plant, name)).collect::<Result<_, _>>()?;
    let scope = Scope::of(caller, state.viewer());
    let purchases = purchases(state, &scope, &plant, &options)?;
    let remedies = Remedies {
        plant,
        evening_s: floor_tick(evening_s),
        uses_days_off: options.uses_days_off,
        fen_per_hour,
        machines,
        buyable: Vec::new(),
    };

    let mut wanted =
        Wanted { remedies, requests: BTreeMap::new(), unquoted: Vec::new(), awaited: awaited(state, &scope) };
    for (number, purchase) in purchases {
        let reference = purchase.reference.clone();
        if let Err(refusal) = wanted.add(core, state, caller, number, purchase) {
            wanted.unquoted.push(v1::OwnUnquoted { reference, refusal: Some(shown_refusal(&refusal)) });
        }
    }
    Ok(wanted)
}

fn machine(state: &State, plant: &PlantId, name: &str) -> Result<MachineId, Refusal> {
    let mut here = state.stations().values().map(|station| &station.machine).filter(|it| it.plant == *plant);
    let found = here.find(|machine| machine.id.as_str() == name || machine.name == name);

    found.map(|machine| machine.id.clone()).ok_or_else(|| Refusal::unknown("catch_up.machines", name))
}

fn awaited(state: &State, scope: &Scope) -> BTreeSet<u32> {
    let mut awaited = BTreeSet::new();
    let Some(own) = state.own_plan(&scope.member) else { return awaited };

    let mut pending: Vec<_> = own.orders().filter(|of| of.status < OwnStatus::OnTime).collect();
    while let Some(of) = pending.pop() {
        let before = own.book.predecessors(of.index).map(|(other, _)| own.order(other));
        pending.extend(before.filter(|it| it.status != OwnStatus::Done && awaited.insert(it.record.number)));
    }
    awaited
}

/// By number, the orders that were named, and then the latest others.
fn purchases(
    state: &State,
    scope: &Scope,
    plant: &PlantId,
    options: &v1::OwnCatchUpOptions,
) -> Result<BTreeMap<u32, v1::OwnPurchase>, Refusal> {
    let mut all = BTreeMap::new();
    if options.purchases.is_empty() && options.any_late_order.is_none() {
        return Ok(all);
    }
    if scope.plant.is_some() {
        return Err(outside(plant));
    }
    purchase::buyer_of(state, &scope.member)?;

    let scope = Scope { plant: Some(plant.clone()), ..scope.clone() };
    for purchase in &options.purchases {
        within("purchase.step_count", purchase.step_count.into(), 0, 0)?;
        let (_, of) = scope.find(state, "purchase.reference", &purchase.reference)?;
        all.insert(
            of.record.number,
            v1::OwnPurchase { reference: of.order.reference.clone(), ..purchase.clone() },
        );
    }
    let Some(any) = &options.any_late_order else { return Ok(all) };

    let awaited = awaited(state, &scope);
    let mut late = scope.orders(state.own_plan(&scope.member).as_ref());
    late.retain(|of| {
        (of.status < OwnStatus::OnTime || awaited.contains(&of.record.number))
            && of.record.purchase.is_none()
            && !all.contains_key(&of.record.number)
    });
    late.sort_by_key(|of| {
        of.outlook.completes_at.map(|end| (of.order.due - end) * of.order.priority.weight())
    });

    for of in late.into_iter().take(QUOTES_MAX - all.len()) {
        let material = if of.order.material.is_empty() { &any.material } else { &of.order.material }.clone();
        let reference = of.order.reference.clone();
        all.insert(
            of.record.number,
            v1::OwnPurchase {
                reference,
                material,
                from_step: 0,
                step_count: 0,
                class_names: Vec::new(),
                ..any.clone()
            },
        );
    }
    Ok(all)
}

impl Wanted {
    fn add(
        &mut self,
        core: &Core,
        state: &State,
        caller: &Caller,
        number: u32,
        purchase: v1::OwnPurchase,
    ) -> Result<(), Refusal> {
        let (buyer, quote) = purchase::prepare(state, caller, &purchase)?;
        let order = Arc::new(read_new(core, &buyer, quote.order.clone())?);
        self.remedies.buyable.push(Buyable {
            number,
            buyer,
            order,
            delivery_s: purchase.delivery_s,
            is_awaited: self.awaited.contains(&number),
        });

        let request = v1::BuyOwnOrderRequest {
            purchase: Some(v1::OwnPurchase { from_step: quote.from_step, ..purchase }),
            order: quote.order,
            commercial_terms: quote.commercial_terms,
            ..Default::default()
        };
        self.requests.insert(number, request);
        Ok(())
    }

    /// The answer for the caller, and the packages to keep with the draft.
    pub(super) fn offers(&self, state: &State, found: CatchUp) -> (v1::OwnCatchUp, Vec<Arc<Offer>>) {
        let request = |quote: &Quote| v1::BuyOwnOrderRequest {
            option: Some(quote::option(state, state.now(), &quote.buyable.order, &quote.option)),
            ..self.requests[&quote.buyable.number].clone()
        };
        let offer = |package: Package| {
            Arc::new(Offer { requests: package.purchases.iter().map(request).collect(), package })
        };
        let offers: Vec<_> = found.packages.into_iter().map(offer).collect();

        let refused = found.unquoted.iter().map(|(index, refusal)| {
            let purchase = self.requests[&self.remedies.buyable[*index].number].purchase.clone();
            v1::OwnUnquoted {
                reference: purchase.unwrap_or_default().reference,
                refusal: Some(shown_refusal(refusal)),
            }
        });
        let shown = v1::OwnCatchUp {
            packages: offers.iter().map(|offer| offer.shown(state, &self.remedies.plant)).collect(),
            bottlenecks: found
                .bottlenecks
                .into_iter()
                .map(|machine_names| v1::OwnBottleneck { machine_names })
                .collect(),
            unquoted: self.unquoted.iter().cloned().chain(refused).collect(),
            commercial_terms: self.requests.values().next().and_then(|request| request.commercial_terms),
        };
        (shown, offers)
    }
}

impl Offer {
    fn shown(&self, state: &State, plant: &PlantId) -> v1::OwnPackage {
        let package = &self.package;
        let own = package.own();
        let orders: Vec<_> = own.orders().filter(|of| of.order.plant == *plant).collect();
        let (orders_newly_late, late_orders) = preview::late_orders(state, &own, &orders);

        let mut overtime: Vec<_> = package.edit().change.overtime.iter().collect();
        overtime.sort_by_key(|extra| extra.window);
        v1::OwnPackage {
            total_fen: package.total_fen(),
            overtime_fen: package.overtime_fen,
            purchases_fen: package.total_fen() - package.overtime_fen,
            overtime: overtime.into_iter().map(|extra| shown_overtime(state, extra)).collect(),
            purchases: package
                .purchases
                .iter()
                .zip(&self.requests)
                .map(|(quote, request)| shown_purchase(quote, request))
                .collect(),
            after: Some(totals(Some(&own), &orders)),
            late_orders,
            orders_newly_late,
        }
    }

    /// Makes the purchases, and then commits the overtime and the sequence under `key`. Returns that revision.
    pub(super) async fn apply(
        self: Arc<Self>,
        core: &Core,
        caller: &Caller,
        key: Request,
    ) -> Result<u64, Failure> {
        let state = core.applied().as_of(core.clock.now_s());
        let offer = self.clone();
        let edit = core
            .planner
            .turns
            .run(Work::Report, caller.clone(), move || offer.package.check_still_holds(&state))
            .await??;

        for (bought, request) in self.requests.iter().enumerate() {
            let key = Request { id: format!("{}/{bought}", key.id), ..key.clone() };
            Box::pin(purchase::book_and_link(core, caller, &key, request.clone()))
                .await
                .map_err(|_| interrupted(bought))?;
        }

        let planner = core.planner.with_doubt(false);
        match patiently(|| planner.commit_own_edit(caller.clone(), Some(key.clone()), edit.clone())).await {
            Err(Failure::Refused(_)) if !self.requests.is_empty() => {
                Err(interrupted(self.requests.len()).into())
            }
            committed => Ok(committed?.revision),
        }
    }
}

pub(super) fn shown_overtime(state: &State, extra: &ExtraTime) -> v1::OwnPackageOvertime {
    let station = state.stations().get(&MachineId::trusted(&extra.machine));

    v1::OwnPackageOvertime {
        machine_id: extra.machine.clone(),
        machine_name: station.map(|it| it.machine.name.clone()).unwrap_or_default(),
        window: Some(window(&extra.window)),
    }
}

fn shown_purchase(quote: &Quote, request: &v1::BuyOwnOrderRequest) -> v1::OwnPackagePurchase {
    let purchase = request.purchase.clone().unwrap_or_default();

    v1::OwnPackagePurchase {
        reference: purchase.reference,
        from_step: purchase.from_step,
        order: request.order.clone(),
        price_fen: quote.option.price_fen(),
        promised_by_s: quote.option.promised_by,
    }
}

fn interrupted(bought: usize) -> Refusal {
    let message = msg!(
        "own-package-interrupted",
        "the package was interrupted after {bought} confirmed purchases; catch up again, which buys no order twice",
        bought
    );
    Refusal::new(Reason::RevisionMismatch, message)
}
