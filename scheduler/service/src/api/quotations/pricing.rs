//! The prices of a basket. A cell is one line at one quantity.

use super::{LINES_MAX, QUANTITIES_MAX, header};
use crate::api::order::{self, Automatic};
use crate::api::status::{failure, refused};
use crate::api::{Core, quote};
use crate::planner::list::{BasketDates, Item, Planned};
use crate::wire::Mapped as _;
use crate::wire::booking::read_terms;
use millpool_alliance::arrange::Lot;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::ledger::share;
use millpool_alliance::refusal::within;
use millpool_alliance::window::LATEST;
use millpool_alliance::{MachineId, Order, Reason, Refusal, State, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::sync::Arc;
use tonic::Status;

const WHOLE_BP: i64 = 10_000;

pub(in crate::api) struct Cell {
    /// Index of its line in the request.
    pub(in crate::api) line: usize,
    order: v1::Order,
    objective: i32,
    /// An earlier option, whose promise and price it keeps if it can.
    pub(in crate::api) option_to_keep: Option<v1::Option>,
    pub(in crate::api) price: v1::QuantityPrice,
    /// Where it is planned, if it has a price.
    pub(in crate::api) option: Option<v1::Option>,
}

impl Cell {
    pub(in crate::api) fn new(line: usize, order: v1::Order, objective: i32, chosen: bool) -> Cell {
        let price = v1::QuantityPrice { quantity: order.quantity, chosen, ..Default::default() };
        Cell { line, order, objective, option_to_keep: None, price, option: None }
    }

    fn item(&self, row: usize, order: Order) -> Result<Item, Refusal> {
        // Nothing is booked under this key.
        let key = Request { id: String::new(), method: String::new(), fingerprint: 0 };
        let mut terms = read_objective(self.objective)?;
        let Some(option) = self.option_to_keep.as_ref().filter(|it| (1..=LATEST).contains(&it.promised_by_s))
        else {
            return Ok(Item::new(row, key, Arc::new(order), terms, Vec::new()));
        };

        terms.promised_by = Some(option.promised_by_s);
        terms.price_max_fen = option.price.map(|price| (price.total_fen - price.one_off_fen).max(1));
        let lots = read_lots(option, &order).unwrap_or_default();
        let claims = crate::wire::Mapped::read(option.overtime.clone()).unwrap_or_default();
        Ok(Item::new(row, key, Arc::new(order), terms, lots).with_overtime(claims))
    }

    fn show(&mut self, core: &Core, state: &State, buyer: &Caller, planned: Planned) {
        let Planned { item, option, placement, mut notes, .. } = planned;
        for station in option.seats.iter().filter_map(|(machine, _)| state.stations().get(machine)) {
            let id = &station.machine.plant;
            let plant = v1::QuotedPlant { id: id.to_string(), name: state.plant_name(id) };
            if !self.price.plants.contains(&plant) {
                self.price.plants.push(plant);
            }
        }
        notes.extend(Automatic::of(Some(&self.order)).notes(&item.order));
        if self.price.chosen {
            notes.extend(crate::planner::fulfilment::notes(
                state,
                buyer,
                &item.order,
                std::slice::from_ref(&placement),
            ));
            notes.extend(crate::planner::learned_notes(state, &buyer.id, &item.order));
        }
        self.price.notes = order::shown(notes);
        self.option = Some(quote::option(state, core.clock.now_s(), &item.order, &placement));
        if let Some(option) = &self.option {
            let total_fen = option.price.map_or(0, |price| price.total_fen);
            let setup_fen = option.price.map_or(0, |price| price.setup_fen);
            self.price.first_article_fen =
                approval_fen(state, &item.order, &placement.layout.lots).min(setup_fen);
            self.price.price = option.price;
            self.price.unit_price_fen = rounded_share(total_fen, 1, self.price.quantity.into());
            self.price.promised_by_s = option.promised_by_s;
            self.price.completes_at_s = option.completes_at_s;
        }
    }
}

/// What the lots' last machines cost while they wait for first-article approval.
fn approval_fen(state: &State, order: &Order, lots: &[Lot]) -> i64 {
    let approval_s = order.options.as_ref().map_or(0, |options| i64::from(options.first_article_s));
    let stations = lots.iter().filter_map(|lot| state.stations().get(&lot.placement.last()?.0));

    stations.map(|station| rounded_share(station.machine.setup_rate_fen_per_hour, approval_s, 3600)).sum()
}

pub(in crate::api) async fn price(
    core: Core,
    caller: Caller,
    request: v1::PriceBasketRequest,
) -> Result<v1::PriceBasketResponse, Status> {
    // A deposed leader must not refuse lines that its successor would price.
    core.linearize().await?;

    let basket = request.basket.unwrap_or_default();
    check_limits(&basket).map_err(|refusal| refused(&refusal))?;
    let basket = Some(price_basket(&core, &caller, basket).await?);
    Ok(v1::PriceBasketResponse { header: header(&core), basket })
}

/// Refuses a basket that is over a limit.
pub(super) fn check_limits(basket: &v1::Basket) -> Result<(), Refusal> {
    within("basket.lines (count)", basket.lines.len() as i64, 1, LINES_MAX as i64)?;
    for (index, line) in basket.lines.iter().enumerate() {
        let field = format!("basket.lines[{index}].quantities (count)");
        within(&field, line.quantities.len() as i64, 0, QUANTITIES_MAX as i64)?;
        let count = quantities(line).len();
        if count > QUANTITIES_MAX {
            let accepted = msg!(
                "accepted-basket-quantities",
                "at most {most}, including the order's own quantity",
                most = QUANTITIES_MAX
            );
            return Err(Refusal::of_field(Reason::InvalidField, &field, count, accepted));
        }
    }
    Ok(())
}

fn quantities(line: &v1::BasketLine) -> BTreeSet<u32> {
    line.quantities.iter().copied().chain([line.order.as_ref().map_or(0, |order| order.quantity)]).collect()
}

/// Prices a basket that has passed [`check`].
pub(super) async fn price_basket(
    core: &Core,
    buyer: &Caller,
    basket: v1::Basket,
) -> Result<v1::PricedBasket, Status> {
    let (mut cells, mut lines) = (Vec::new(), Vec::new());
    for (index, line) in basket.lines.iter().enumerate() {
        let order = line.order.clone().unwrap_or_default();
        for quantity in quantities(line) {
            cells.push(Cell::new(
                index,
                v1::Order { quantity, ..order.clone() },
                basket.objective,
                quantity == order.quantity,
            ));
        }
        lines.push(v1::PricedLine { order: Some(order), ..Default::default() });
    }
    let terms = price_cells(core, buyer, BasketDates::Flexible, &mut cells).await?;
    let totals = Some(totals(&cells, terms.vat_bp));
    for cell in cells {
        lines[cell.line].prices.push(cell.price);
    }
    Ok(v1::PricedBasket { lines, objective: basket.objective, totals, commercial_terms: Some(terms) })
}

/// Gives each cell a price or a refusal, and returns the prices' terms. Only chosen cells count as refused demand.
pub(in crate::api) async fn price_cells(
    core: &Core,
    buyer: &Caller,
    dates: BasketDates,
    cells: &mut [Cell],
) -> Result<v1::CommercialTerms, Status> {
    let (mut chosen, mut alternatives) = (Vec::new(), Vec::new());
    for (row, cell) in cells.iter_mut().enumerate().filter(|(_, cell)| cell.price.refusal.is_none()) {
        tokio::task::yield_now().await;
        match order::read_new(core, buyer, Some(cell.order.clone())) {
            Ok(order) => {
                let items = if cell.price.chosen { &mut chosen } else { &mut alternatives };
                items.push(cell.item(row, order).map_err(|refusal| refused(&refusal))?);
            }
            Err(refusal) => cell.price.refusal = Some(order::shown_refusal(&refusal)),
        }
    }
    let plan = core.planner.plan_basket(buyer, chosen.clone(), alternatives, dates).await.map_err(failure)?;
    for (row, refusal) in plan.refused {
        cells[row].price.refusal = Some(order::shown_refusal(&refusal));
        if let Some(item) = chosen.iter().find(|item| item.row == row) {
            core.insights.count(&buyer.id, &item.order, &refusal.into());
        }
    }
    let state = core.applied();
    for planned in plan.planned {
        tokio::task::yield_now().await;
        let row = planned.item.row;
        cells[row].show(core, &state, buyer, planned);
    }
    Ok(commercial_terms(&state))
}

pub(in crate::api) fn read_objective(objective: i32) -> Result<Terms, Refusal> {
    read_terms(Some(v1::Terms { objective, ..Default::default() }))
}

pub(super) fn commercial_terms(state: &State) -> v1::CommercialTerms {
    state.policy().commercial.terms.wire()
}

pub(in crate::api) fn totals(cells: &[Cell], vat_bp: u32) -> v1::BasketTotals {
    let mut totals = v1::BasketTotals::default();
    for cell in cells.iter().map(|cell| &cell.price).filter(|cell| cell.chosen) {
        totals.total_fen = totals.total_fen.saturating_add(cell.price.map_or(0, |price| price.total_fen));
        totals.promised_by_s = totals.promised_by_s.max(cell.promised_by_s);
        totals.refused_lines += u32::from(cell.price.is_none());
    }
    totals.vat_fen = rounded_share(totals.total_fen, vat_bp.into(), WHOLE_BP + i64::from(vat_bp));
    totals.net_fen = totals.total_fen - totals.vat_fen;
    totals
}

/// `fen * part / whole`, rounded half up as in the ledger.
fn rounded_share(fen: i64, part: i64, whole: i64) -> i64 {
    share(fen, 2 * part, whole).saturating_add(1) / 2
}

/// An option's places; None if they do not match the order, which is then planned again.
pub(super) fn read_lots(option: &v1::Option, order: &Order) -> Option<Vec<Lot>> {
    let place = |assignment: &v1::Assignment| {
        let machine = MachineId::parse(&assignment.machine_id).ok()?;
        (0..=LATEST).contains(&assignment.start_s).then_some((machine, assignment.start_s))
    };
    let lot = |assignments: &[v1::Assignment]| {
        let placement = assignments.iter().map(place).collect::<Option<_>>()?;
        let pieces = i64::from(assignments[0].sub_lot_quantity);
        let quantity = if pieces > 0 { pieces } else { order.quantity };
        (assignments.len() == order.route.len()).then_some(Lot { quantity, placement })
    };
    option.assignments.chunk_by(|a, b| a.sub_lot == b.sub_lot).map(lot).collect()
}
