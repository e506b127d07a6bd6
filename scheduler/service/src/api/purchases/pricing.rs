//! The prices of a purchase, and its quotations.

use super::rows::{self, Answer, Row};
use super::{cells, choice};
use crate::api::background::detached;
use crate::api::quotations::pricing::{price_cells, totals};
use crate::api::quotations::purchase::Purchase;
use crate::api::quotations::saving::{Draft, issue, saved_by};
use crate::api::quotations::{header, stored};
use crate::api::{Core, key, path};
use crate::planner::list::BasketDates;
use millpool_alliance::command::Caller;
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
    let answers = choice::price_answers(core, &purchase.owner, &rows).await?;

    let chosen = choice::best(core, purchase, &rows, &answers).await?;

    let mut cells = cells::of_rows(purchase, &rows, &chosen);
    let mut lines: Vec<_> = rows.iter().zip(chosen).map(|(row, answer)| line(row, answer)).collect();
    let terms = price_cells(core, &purchase.owner, BasketDates::Quoted, &mut cells).await?;
    let totals = Some(totals(&cells, terms.vat_bp));
    for cell in cells {
        // A quotation keeps the date that it shows for as long as it can be had.
        if cell.price.chosen {
            lines[cell.line].chosen_option = cell.option;
        }
        lines[cell.line].prices.push(cell.price);
    }

    lines.retain(|line| !line.prices.is_empty());
    let basket = v1::PricedBasket { lines, totals, commercial_terms: Some(terms), ..Default::default() };
    Ok(Prices { basket, answers })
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
