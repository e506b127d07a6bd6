//! Saving a basket as a numbered quotation.

use super::stored::{self, Saved};
use super::{DAY_S, booked, header, pricing};
use crate::api::background::detached;
use crate::api::status::refused;
use crate::api::{Core, key, order, path};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::documents::DOCUMENT_BYTES_MAX;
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
const BYTES_MAX: usize = DOCUMENT_BYTES_MAX - (10 << 10);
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
        let mut saved = prepare(&core, &caller, &key, request).await?;
        saved.quotation.number = stored::take_number(&core, &caller, saved.quotation.created_at_s).await?;
        saved.store(&core, Some(key.clone())).await?;
        // An earlier attempt that was still in flight may have saved it under another number.
        core.linearize().await?;
        let quotation = saved_by(&core.applied(), &caller, &key)?.ok_or_else(|| reused(&key))?;
        Ok(v1::SaveQuotationResponse { header: header(&core), quotation: Some(quotation) })
    })
    .await?
}

/// The quotation that this request has saved.
fn saved_by(state: &State, owner: &Caller, request: &Request) -> Result<Option<v1::Quotation>, Status> {
    let found = stored::heads_of(state, owner).find(|(_, head)| head.request_id == request.id);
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

/// Checks and prices a quotation, which has no number yet.
async fn prepare(
    core: &Core,
    buyer: &Caller,
    key: &Request,
    request: v1::SaveQuotationRequest,
) -> Result<Saved, Status> {
    let v1::SaveQuotationRequest { basket, title, note, .. } = request;
    let basket = basket.unwrap_or_default();
    text("title", &title, 0, TITLE_LENGTH_MAX)
        .and_then(|()| text("note", &note.replace(['\r', '\n', '\t'], " "), 0, NOTE_LENGTH_MAX))
        .and_then(|()| check_room(&core.applied(), buyer))
        .map_err(|refusal| refused(&refusal))?;
    pricing::check(core, &basket).await?;
    check_orders(core, buyer, &basket).await?;
    let basket = pricing::price_basket(core, buyer, basket).await?;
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
        basket: Some(basket),
    };
    let bytes = head.encoded_len() + quotation.encoded_len();
    if bytes > BYTES_MAX {
        let accepted = msg!("accepted-quotation-size", "at most {most}; split the basket", most = BYTES_MAX);
        return Err(refused(&Refusal::of_field(Reason::InvalidField, "basket (bytes)", bytes, accepted)));
    }
    Ok(Saved { owner: buyer.clone(), head, quotation })
}

fn check_room(state: &State, buyer: &Caller) -> Result<(), Refusal> {
    if stored::heads_of(state, buyer).count() < QUOTATIONS_MAX {
        return Ok(());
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
