//! The prices of a purchase. Each answer is priced alone, so that a row can choose one. Then the rows are planned together.

use super::rows::{self, Answer, Row};
use crate::api::background::detached;
use crate::api::quotations::pricing::{Cell, price_cells, totals};
use crate::api::quotations::purchase::Purchase;
use crate::api::quotations::row_enquiries::quantities;
use crate::api::quotations::saving::{Draft, issue, saved_by};
use crate::api::quotations::{header, stored};
use crate::api::{Core, key, order, path};
use crate::planner::list::BasketDates;
use millpool_alliance::command::Caller;
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::v1;
use tonic::Status;

struct Prices {
    basket: v1::PricedBasket,
    answers: Vec<v1::PricedAnswer>,
}

pub(in crate::api) async fn price(
    core: Core,
    caller: Caller,
    request: v1::PricePurchaseRequest,
) -> Result<v1::PricePurchaseResponse, Status> {
    core.linearize().await?;
    let purchase = Purchase::load(&core.applied(), &caller, &request.id)?;

    let Prices { basket, answers } = prices(&core, &purchase).await?;
    let v1::PricedBasket { lines, totals, commercial_terms, .. } = basket;
    Ok(v1::PricePurchaseResponse { header: header(&core), lines, totals, commercial_terms, answers })
}

pub(in crate::api) async fn quote(
    core: Core,
    caller: Caller,
    mut request: v1::QuotePurchaseRequest,
) -> Result<v1::QuotePurchaseResponse, Status> {
    let key = key(path::QuotePurchase, &std::mem::take(&mut request.request_id), &request)?;
    let lock = stored::lock(&core, &caller).await?;

    detached(async move {
        let _lock = lock;
        let earlier = saved_by(&core.applied(), &caller, &key)?;
        let quotation = match earlier {
            Some(quotation) => quotation,
            None => issue(&core, &caller, &key, draft(&core, &caller, &request.id).await?).await?,
        };
        Ok(v1::QuotePurchaseResponse { header: header(&core), quotation: Some(quotation) })
    })
    .await?
}

async fn draft(core: &Core, buyer: &Caller, id: &str) -> Result<Draft, Status> {
    let purchase = Purchase::load(&core.applied(), buyer, id)?;
    let mut basket = prices(core, &purchase).await?.basket;
    basket.lines.retain(|line| line.prices.iter().any(|it| it.price.is_some()));

    let v1::Purchase { id, number, note, .. } = purchase.content;
    Ok(Draft { title: number, note, purchase_id: id, basket })
}

async fn prices(core: &Core, purchase: &Purchase) -> Result<Prices, Status> {
    let state = rows::current(core);
    let mut rows = Row::all(&state, purchase);
    rows.retain(|row| row.saved.booking.is_none());
    let answers = price_answers(core, &purchase.owner, &rows).await?;

    let mut lines = Vec::new();
    let mut cells = Vec::new();
    for row in &rows {
        let answer = chosen_answer(row, &answers);
        match &answer {
            Some(answer) => cells.extend(answered_cells(lines.len(), row, answer)),
            None if row.has_times() => cells.extend(timed_cells(lines.len(), row, &purchase.head.drawings)),
            None => continue,
        }
        lines.push(line(row, answer));
    }

    let terms = price_cells(core, &purchase.owner, BasketDates::Quoted, &mut cells).await?;
    let totals = Some(totals(&cells, terms.vat_bp));
    for cell in cells {
        // A quotation keeps the date that it shows for as long as it can be had.
        if cell.price.chosen {
            lines[cell.line].chosen_option = cell.option;
        }
        lines[cell.line].prices.push(cell.price);
    }

    let basket = v1::PricedBasket { lines, totals, commercial_terms: Some(terms), ..Default::default() };
    Ok(Prices { basket, answers })
}

async fn price_answers(
    core: &Core,
    buyer: &Caller,
    rows: &[Row<'_>],
) -> Result<Vec<v1::PricedAnswer>, Status> {
    let mut answers = Vec::new();
    let mut cells = Vec::new();
    for row in rows {
        for answer in row.answers(row.order.quantity) {
            cells.push(Cell::new(answers.len(), answer.order, row.saved.objective, false));
            answers.push(v1::PricedAnswer {
                row_id: row.saved.id,
                plant_id: answer.plant.to_string(),
                price: None,
            });
        }
    }

    price_cells(core, buyer, BasketDates::Quoted, &mut cells).await?;
    for cell in cells {
        answers[cell.line].price = Some(cell.price);
    }
    Ok(answers)
}

/// How well an answer suits its row; lower is better.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_not_chosen: bool,
    is_refused: bool,
    /// Dates within the due date are equal, unless the buyer wants the fastest.
    date: i64,
    total_fen: i64,
}

fn rank(row: &Row<'_>, answer: &v1::PricedAnswer) -> Rank {
    let price = answer.price.as_ref().and_then(|it| it.price);
    let promised_by = answer.price.as_ref().map_or(0, |it| it.promised_by_s);
    let is_urgent = row.saved.objective() == v1::Objective::Fastest;

    Rank {
        is_not_chosen: answer.plant_id != row.saved.chosen_plant_id,
        is_refused: price.is_none(),
        date: if is_urgent { promised_by } else { promised_by.max(row.order.due_s) },
        total_fen: price.map_or(0, |price| price.total_fen),
    }
}

/// None if the row has no answer, or the buyer has chosen an option for its own times instead.
fn chosen_answer(row: &Row<'_>, priced: &[v1::PricedAnswer]) -> Option<Answer> {
    let best = priced.iter().filter(|it| it.row_id == row.saved.id).min_by_key(|it| rank(row, it))?;
    if row.has_times() && row.saved.chosen_option.is_some() && best.plant_id != row.saved.chosen_plant_id {
        return None;
    }

    row.answers(row.order.quantity).into_iter().find(|answer| answer.plant.as_str() == best.plant_id)
}

/// The quantities that the chosen plant has answered for.
fn answered_cells(line: usize, row: &Row<'_>, chosen: &Answer) -> Vec<Cell> {
    let mut cells = Vec::new();
    for quantity in quantities(row.saved) {
        let Some(answer) = row.answers(quantity).into_iter().find(|it| it.plant == chosen.plant) else {
            continue;
        };
        let is_chosen = quantity == row.order.quantity;

        let mut cell = Cell::new(line, answer.order.clone(), row.saved.objective, is_chosen);
        cell.price.order = (!is_chosen).then_some(answer.order);
        cells.push(cell);
    }
    cells
}

fn timed_cells(line: usize, row: &Row<'_>, uploaded: &[v1::Drawing]) -> Vec<Cell> {
    let mut files = row.order.details.iter().flat_map(|details| &details.drawings);
    let missing = files.find(|file| !uploaded.contains(file)).map(not_uploaded);

    let mut cells = Vec::new();
    for quantity in quantities(row.saved) {
        let is_chosen = quantity == row.order.quantity;
        let mut cell =
            Cell::new(line, v1::Order { quantity, ..row.order.clone() }, row.saved.objective, is_chosen);
        cell.option_to_keep = row.saved.chosen_option.clone().filter(|_| is_chosen);
        cell.price.refusal.clone_from(&missing);
        cells.push(cell);
    }
    cells
}

fn not_uploaded(file: &v1::Drawing) -> v1::OrderRefusal {
    let accepted =
        msg!("accepted-purchase-file", "a file that you have uploaded; remove it and attach it again");
    order::shown_refusal(&Refusal::of_field(
        Reason::InvalidField,
        "order.details.drawings",
        &file.name,
        accepted,
    ))
}

/// A row's line, without prices.
fn line(row: &Row<'_>, answer: Option<Answer>) -> v1::PricedLine {
    v1::PricedLine {
        row_id: row.saved.id,
        objective: row.saved.objective,
        times_source: if answer.is_some() { v1::TimesSource::Plant.into() } else { row.saved.times_source },
        confirmed_until_s: answer.as_ref().and_then(|it| it.confirmed_until).unwrap_or(0),
        order: Some(answer.map_or_else(|| row.order.clone(), |it| it.order)),
        ..Default::default()
    }
}
