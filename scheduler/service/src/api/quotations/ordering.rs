//! Repricing and booking a quotation. The client holds the offers in between, so they survive a change of leader. An offer only
//! proposes places and limits the promise; the state machine checks the places and computes the price.

use super::choosing::{Opened, Wanted};
use super::pricing::{self, Cell};
use super::{LINES_MAX, booked, header, line_key, stored};
use crate::api::background::detached;
use crate::api::status::{failure, refused};
use crate::api::{Core, order};
use crate::planner::Failure;
use crate::planner::list::{BasketDates, Control, Item};
use millpool_alliance::command::Caller;
use millpool_alliance::references::OrderLine;
use millpool_alliance::refusal::within;
use millpool_alliance::window::LATEST;
use millpool_alliance::{Order, Reason, Refusal, Reply, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tonic::Status;

const TERMS_POLL: Duration = Duration::from_millis(20);

/// Refusals by the index of their line.
type Refusals = BTreeMap<usize, Refusal>;

pub(in crate::api) async fn reprice(
    core: Core,
    caller: Caller,
    request: v1::RepriceQuotationRequest,
) -> Result<v1::RepriceQuotationResponse, Status> {
    let mut choices = request.choices;
    within("choices (count)", choices.len() as i64, 0, LINES_MAX as i64)
        .map_err(|refusal| refused(&refusal))?;
    core.linearize().await?;
    let opened = Opened::load(&core, &caller, &request.number)?;
    let basket = &opened.basket;
    if choices.is_empty() {
        choices.extend(
            (0..basket.lines.len() as u32).map(|index| v1::LineChoice { index, ..Default::default() }),
        );
    }

    let mut cells = Vec::new();
    let mut lines = Vec::new();
    for wanted in opened.choose(&choices, |k| format!("choices[{k}]"))? {
        let Wanted { index, order, objective, quoted, due_postponed, booking, outdated, .. } = wanted;
        let choice =
            Some(v1::LineChoice { index: index as u32, quantity: order.quantity, due_s: order.due_s });
        if booking.is_none() {
            let mut cell = Cell::new(lines.len(), order, objective, true);
            cell.option_to_keep = basket.lines[index].chosen_option.clone().filter(|_| quoted.chosen);
            cell.price.refusal = outdated.as_ref().map(order::shown_refusal);
            cells.push(cell);
        }
        let due_postponed = due_postponed && booking.is_none();
        lines.push(v1::RepricedLine {
            choice,
            quoted: Some(quoted),
            due_postponed,
            booking,
            ..Default::default()
        });
    }

    let dates = if opened.purchase.is_some() { BasketDates::Quoted } else { BasketDates::Flexible };
    let terms = pricing::price_cells(&core, &caller, dates, &mut cells).await?;
    let totals = Some(pricing::totals(&cells, terms.vat_bp));
    for cell in cells {
        let line = &mut lines[cell.line];
        line.offer = cell.option.map(|option| v1::LineOffer { choice: line.choice, option: Some(option) });
        line.current = Some(cell.price);
    }
    Ok(v1::RepriceQuotationResponse {
        header: header(&core),
        lines,
        totals,
        commercial_terms: Some(terms),
        terms_changed: basket.commercial_terms != Some(terms),
    })
}

pub(in crate::api) async fn book(
    core: Core,
    caller: Caller,
    request: v1::BookQuotationRequest,
) -> Result<v1::BookQuotationResponse, Status> {
    within("offers (count)", request.offers.len() as i64, 1, LINES_MAX as i64)
        .map_err(|refusal| refused(&refusal))?;
    let lock = stored::lock(&core, &caller).await?;
    detached(async move {
        let _lock = lock;
        book_locked(&core, &caller, &request).await
    })
    .await?
}

async fn book_locked(
    core: &Core,
    buyer: &Caller,
    request: &v1::BookQuotationRequest,
) -> Result<v1::BookQuotationResponse, Status> {
    let opened = Opened::load(core, buyer, &request.number)?;
    let choices: Vec<_> = request.offers.iter().map(|offer| offer.choice.unwrap_or_default()).collect();
    let wanted = opened.choose(&choices, |k| format!("offers[{k}].choice"))?;

    let terms = pricing::commercial_terms(&core.applied());
    let (mut items, mut refusals) = (Vec::new(), Refusals::new());
    for (line, offer) in wanted.iter().zip(&request.offers) {
        if line.booking.is_some() {
            continue;
        }
        if let Some(refusal) = &line.outdated {
            refusals.insert(line.index, refusal.clone());
            continue;
        }

        let option = offer.option.clone().unwrap_or_default();
        let limits = read_limits(&option, line.objective, terms).map_err(|refusal| refused(&refusal))?;
        let key = line.key.clone();
        let stated = line.order.details.as_ref().filter(|_| opened.purchase.is_some());
        let line_id = line_key::line(stated.map_or("", |details| &details.line), &key);
        let is_buyers_line = line_id != key.id;

        match read_order(core, buyer, addressed(line.order.clone(), &line_id, request)).await? {
            Ok(order) => {
                let lots = pricing::read_lots(&option, &order).unwrap_or_default();
                let claims = crate::wire::Mapped::read(option.overtime).unwrap_or_default();
                let unique = is_buyers_line.then(|| OrderLine::of(&order).unless_cancelled());
                let item = Item::new(line.index, key, Arc::new(order), limits, lots);
                items.push(item.with_overtime(claims).booking_once(unique));
            }
            Err(refusal) => _ = refusals.insert(line.index, refusal),
        }
    }

    renumber(core, opened, &request.reference).await?;
    booked::begin(core, buyer, &request.number).await?;
    // Some lines may be booked, so no failure from here on may say that nothing was done.
    refusals.extend(submit(core, buyer, items, terms).await.map_err(|_| failure(Failure::Unknown))?);
    let quotation =
        booked::finish(core, buyer, &request.number).await.map_err(|_| failure(Failure::Unknown))?;

    let mut results = Vec::new();
    for line in wanted {
        let booking =
            quotation.basket.as_ref().and_then(|basket| basket.lines.get(line.index)?.booking.clone());
        // Only a change of terms leaves a line without a result.
        let refusal = booking.is_none().then(|| refusals.remove(&line.index).unwrap_or_else(terms_changed));
        results.push(v1::LineResult {
            index: line.index as u32,
            booking,
            already_booked: line.booking.is_some(),
            refusal: refusal.as_ref().map(order::shown_refusal),
        });
    }
    Ok(v1::BookQuotationResponse { header: header(core), results, quotation: Some(quotation) })
}

/// Gives a quotation's purchase the number under which it is being booked.
async fn renumber(core: &Core, opened: Opened, reference: &str) -> Result<(), Status> {
    let Some(mut purchase) = opened.purchase else { return Ok(()) };
    if ["", &purchase.content.number].contains(&reference.trim()) {
        return Ok(());
    }

    purchase.set_number("reference", reference).map_err(|refusal| refused(&refusal))?;
    purchase.content.revision += 1;
    purchase.store(core).await
}

/// Books the items as a list, and stops if the commercial terms change.
async fn submit(
    core: &Core,
    buyer: &Caller,
    items: Vec<Item>,
    terms: v1::CommercialTerms,
) -> Result<Refusals, Failure> {
    if items.is_empty() {
        return Ok(Refusals::new());
    }
    let (control, refusals) = (Control::default(), Mutex::new(Refusals::new()));
    let report = |index: usize, result: Result<&Reply, &Refusal>| {
        if let Err(refusal) = result {
            refusals.lock().unwrap_or_else(PoisonError::into_inner).insert(index, refusal.clone());
        }
    };
    // The list may wait for its turn behind a long one.
    let watch_terms = async {
        while core.consensus.with_view(|view| pricing::commercial_terms(&view.state.0)) == terms {
            tokio::time::sleep(TERMS_POLL).await;
        }
        control.cancel();
        std::future::pending::<()>().await
    };
    tokio::select! {
        biased;
        () = watch_terms => {}
        result = core.planner.book_list(buyer, items, &control, &report) => result?,
    }
    Ok(refusals.into_inner().unwrap_or_else(PoisonError::into_inner))
}

/// The order with its line's id and the request's reference and contact.
fn addressed(mut order: v1::Order, line_id: &str, request: &v1::BookQuotationRequest) -> v1::Order {
    if !request.reference.trim().is_empty() {
        order.reference = request.reference.trim().to_owned();
    }

    let details = order.details.get_or_insert_default();
    details.line = line_id.to_owned();
    for (saved, given) in [
        (&mut details.contact_name, &request.contact_name),
        (&mut details.contact_phone, &request.contact_phone),
        (&mut details.delivery_address, &request.delivery_address),
    ] {
        if !given.trim().is_empty() {
            saved.clone_from(given);
        }
    }
    order
}

/// The outer error refuses the whole call, and the inner one only this line.
async fn read_order(core: &Core, buyer: &Caller, order: v1::Order) -> Result<Result<Order, Refusal>, Status> {
    let order = match order::read_new(core, buyer, Some(order)) {
        Ok(order) => order,
        Err(refusal) => return Ok(Err(refusal)),
    };
    order::check_contact(&order)
        .and_then(|()| order.details.as_ref().map_or(Ok(()), |details| details.check()))
        .map_err(|refusal| refused(&refusal))?;
    let missing = core.missing_drawing(&buyer.id, &order).await?;
    Ok(missing.map_or(Ok(order), Err))
}

/// The promise and price that the buyer has seen.
fn read_limits(option: &v1::Option, objective: i32, current: v1::CommercialTerms) -> Result<Terms, Refusal> {
    let Some(price) = option.price.filter(|_| (1..=LATEST).contains(&option.promised_by_s)) else {
        let accepted =
            msg!("accepted-quotation-offer", "an option from RepriceQuotation, with its price and promise");
        return Err(Refusal::of_field(Reason::InvalidField, "offers.option", "", accepted));
    };
    if option.commercial_terms.unwrap_or_default() != current {
        return Err(terms_changed());
    }
    Ok(Terms {
        promised_by: Some(option.promised_by_s),
        // The log reads a limit of 0 as none.
        price_max_fen: Some(price.total_fen.max(1)),
        ..pricing::read_objective(objective)?
    })
}

fn terms_changed() -> Refusal {
    let message = msg!(
        "quotation-terms-changed",
        "the commercial terms have changed since these prices; reprice the quotation"
    );
    Refusal::new(Reason::RevisionMismatch, message)
}
