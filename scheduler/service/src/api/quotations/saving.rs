//! Saving a basket as a numbered quotation.

use super::stored::{self, Saved};
use super::{DAY_S, booked, header, pricing};
use crate::api::background::detached;
use crate::api::status::refused;
use crate::api::{Core, key, order, path};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::documents::{DOCUMENT_BYTES_MAX, DocumentKind};
use millpool_alliance::ledger::Account;
use millpool_alliance::refusal::text;
use millpool_alliance::{Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::state::v1::QuotationHead;
use millpool_proto::v1;
use prost::Message as _;
use tonic::Status;

/// Most quotations of one company.
const QUOTATIONS_MAX: usize = 200;
const KEEP_S: i64 = 90 * DAY_S;
/// Largest new quotation. The rest of its document is for its number and its lines' bookings.
pub(in crate::api) const BYTES_MAX: usize = DOCUMENT_BYTES_MAX - (10 << 10);
const TITLE_LENGTH_MAX: usize = 100;
const NOTE_LENGTH_MAX: usize = 1000;

pub(in crate::api) async fn save(
    core: Core,
    caller: Caller,
    mut request: v1::SaveQuotationRequest,
) -> Result<v1::SaveQuotationResponse, Status> {
    let request_id = std::mem::take(&mut request.request_id);
    let key = key(path::SaveQuotation, &request_id, &request)?;
    let lock = stored::lock(&core, &caller).await?;
    detached(async move {
        let _lock = lock;
        let earlier = saved_by(&core.applied(), &caller, &key)?;
        if earlier.is_some() {
            return Ok(v1::SaveQuotationResponse { header: header(&core), quotation: earlier });
        }

        let draft = prepare(&core, &caller, request).await?;
        let quotation = issue(&core, &caller, &key, draft).await?;
        Ok(v1::SaveQuotationResponse { header: header(&core), quotation: Some(quotation) })
    })
    .await?
}

/// The quotation that this request has saved.
pub(in crate::api) fn saved_by(
    state: &State,
    owner: &Caller,
    request: &Request,
) -> Result<Option<v1::Quotation>, Status> {
    let found = stored::heads_of(state, DocumentKind::Quotation, owner)
        .find(|(_, head)| head.request_id == request.id);
    match found {
        Some((key, head)) if head.fingerprint == request.fingerprint => {
            Ok(Some(booked::shown(state, Saved::load(state, owner, &key.name)?)))
        }
        None if state.answered(owner, Some(request)).is_none() => Ok(None),
        _ => Err(reused(request)),
    }
}

fn reused(request: &Request) -> Status {
    let accepted = msg!(
        "accepted-quotation-request-id",
        "a new request id: this one was used for another basket, or its quotation no longer exists"
    );
    refused(&Refusal::of_field(Reason::RequestIdReused, "request_id", &request.id, accepted))
}

/// What a new quotation says.
pub(in crate::api) struct Draft {
    pub(in crate::api) title: String,
    pub(in crate::api) note: String,
    pub(in crate::api) purchase_id: String,
    pub(in crate::api) basket: v1::PricedBasket,
}

pub(in crate::api) fn check_note(field: &str, note: &str) -> Result<(), Refusal> {
    text(field, &note.replace(['\r', '\n', '\t'], " "), 0, NOTE_LENGTH_MAX)
}

/// Checks and prices a basket.
async fn prepare(core: &Core, buyer: &Caller, request: v1::SaveQuotationRequest) -> Result<Draft, Status> {
    let v1::SaveQuotationRequest { basket, title, note, .. } = request;
    let basket = basket.unwrap_or_default();
    text("title", &title, 0, TITLE_LENGTH_MAX)
        .and_then(|()| check_note("note", &note))
        .and_then(|()| quotation_to_drop(&core.applied(), buyer))
        .map_err(|refusal| refused(&refusal))?;
    pricing::check_limits(&basket).map_err(|refusal| refused(&refusal))?;
    check_orders(core, buyer, &basket).await?;
    let basket = pricing::price_basket(core, buyer, basket).await?;
    Ok(Draft { title, note, purchase_id: String::new(), basket })
}

/// Stores a draft under the next number.
pub(in crate::api) async fn issue(
    core: &Core,
    buyer: &Caller,
    key: &Request,
    draft: Draft,
) -> Result<v1::Quotation, Status> {
    let mut saved = complete(core, buyer, key, draft)?;
    let dropped = quotation_to_drop(&core.applied(), buyer).map_err(|refusal| refused(&refusal))?;
    if let Some(number) = dropped {
        stored::delete(core, DocumentKind::Quotation, buyer, &number).await?;
    }

    saved.quotation.number =
        stored::take_number(core, DocumentKind::Quotation, buyer, saved.quotation.created_at_s).await?;
    saved.store(core, Some(key.clone())).await?;

    // An earlier attempt that was still in flight may have saved it under another number.
    core.linearize().await?;
    saved_by(&core.applied(), buyer, key)?.ok_or_else(|| reused(key))
}

/// A draft with its dates and parties, but no number yet.
fn complete(core: &Core, buyer: &Caller, key: &Request, draft: Draft) -> Result<Saved, Status> {
    let Draft { title, note, purchase_id, basket } = draft;
    if basket.lines.iter().flat_map(|line| &line.prices).all(|cell| cell.price.is_none()) {
        let message = msg!("quotation-without-prices", "no line has a price; price the basket to see why");
        return Err(refused(&Refusal::new(Reason::NoCapacity, message)));
    }

    let (state, now) = (core.applied(), core.clock.now_s());
    let details = basket.lines.iter().filter_map(|line| line.order.as_ref()?.details.as_ref());
    let head = QuotationHead {
        request_id: key.id.clone(),
        fingerprint: key.fingerprint,
        kept_until_s: now + KEEP_S,
        is_booking: false,
        purchase_id: purchase_id.clone(),
        drawings: details.flat_map(|details| details.drawings.clone()).collect(),
    };
    let (account, issuer) = (Account::Buyer(buyer.id.clone()), state.billing_profile(&Account::Bank));
    let legal_name = state.statement_profile(&account).legal_name;
    let quotation = v1::Quotation {
        number: String::new(),
        created_at_s: now,
        kept_until_s: head.kept_until_s,
        title,
        note,
        buyer_name: if legal_name.is_empty() { state.company_name(&account) } else { legal_name },
        issuer_name: issuer.legal_name,
        issuer_tax_id: issuer.tax_number,
        issuer_address: issuer.address,
        payment_days: state.payment_days() as u32,
        purchase_id,
        basket: Some(basket),
    };
    let bytes = head.encoded_len() + quotation.encoded_len();
    if bytes > BYTES_MAX {
        let accepted = msg!("accepted-quotation-size", "at most {most}; split the basket", most = BYTES_MAX);
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "basket (bytes)", bytes, accepted)));
    }
    Ok(Saved { owner: buyer.clone(), head, quotation })
}

/// At the limit, the oldest quotation of a purchase makes room. A basket's quotation is its only record, and stays.
fn quotation_to_drop(state: &State, buyer: &Caller) -> Result<Option<String>, Refusal> {
    let heads: Vec<_> = stored::heads_of(state, DocumentKind::Quotation, buyer).collect();
    if heads.len() < QUOTATIONS_MAX {
        return Ok(None);
    }
    if let Some((key, _)) = heads.iter().find(|(_, head)| !head.purchase_id.is_empty() && !head.is_booking) {
        return Ok(Some(key.name.clone()));
    }

    let message = msg!(
        "quotations-too-many",
        "your company has {most} quotations, which is the limit; delete one first",
        most = QUOTATIONS_MAX
    );
    Err(Refusal::new(Reason::WrongStatus, message))
}

/// Refuses an order that could never be booked, because a quotation cannot be edited.
async fn check_orders(core: &Core, buyer: &Caller, basket: &v1::Basket) -> Result<(), Status> {
    let state = core.applied().as_of(core.clock.now_s());
    for (index, line) in basket.lines.iter().enumerate() {
        let of_line = move |mut refusal: Refusal| {
            refusal.field =
                format!("basket.lines[{index}].{}", refusal.field).trim_end_matches('.').to_owned();
            refused(&refusal)
        };
        let order = order::read_new(core, buyer, line.order.clone()).map_err(of_line)?;
        state.check_order(&order).map_err(of_line)?;
        if let Some(missing) = core.missing_drawing(&buyer.id, &order).await? {
            return Err(of_line(missing));
        }
    }
    Ok(())
}
