//! Creating and changing a purchase. Its orders are checked in full only when they are priced or sent, so that unfinished rows are kept.

use super::{asking, rows, unfinished};
use crate::api::background::detached;
use crate::api::quotations::pricing::read_objective;
use crate::api::quotations::purchase::Purchase;
use crate::api::quotations::row_enquiries::quantities;
use crate::api::quotations::saving::{BYTES_MAX, check_note};
use crate::api::quotations::{DAY_S, LINES_MAX, QUANTITIES_MAX, header, stored};
use crate::api::status::refused;
use crate::api::{Core, key, path};
use crate::wire::{Mapped as _, required};
use millpool_alliance::command::Caller;
use millpool_alliance::details::{DRAWINGS_MAX, Drawing};
use millpool_alliance::documents::DocumentKind;
use millpool_alliance::refusal::{text, within};
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::state::v1::QuotationHead;
use millpool_proto::v1;
use prost::Message as _;
use tonic::Status;

/// Most purchases of one company.
const PURCHASES_MAX: usize = 500;
const FORM_BYTES_MAX: i64 = 16 << 10;
const NUMBER_LENGTH_MAX: usize = 100;
const PART_LENGTH_MAX: usize = 100;
const PLANT_ID_LENGTH_MAX: usize = 40;
const DEFAULT_DUE_S: i64 = 14 * DAY_S;

pub(in crate::api) async fn save(
    core: Core,
    caller: Caller,
    request: v1::SavePurchaseRequest,
) -> Result<v1::SavePurchaseResponse, Status> {
    let sent =
        required("purchase", request.purchase).and_then(checked).map_err(|refusal| refused(&refusal))?;
    let lock = stored::lock(&core, &caller).await?;

    detached(async move {
        let _lock = lock;
        let is_unique = request.unique_number;
        let id = if sent.id.is_empty() {
            create(&core, &caller, &request.request_id, sent, is_unique).await?
        } else {
            let old = Purchase::load(&core.applied(), &caller, &sent.id)?;
            if is_unique {
                check_unique_number(&core, &caller, &sent)?;
            }
            replace(&core, &old, sent).await?;
            old.content.id
        };

        asking::repeat_last_prices(&core, &caller, &id).await?;
        let purchase = rows::shown(&rows::current(&core), &caller, &id)?;
        Ok(v1::SavePurchaseResponse { header: header(&core), purchase: Some(purchase) })
    })
    .await?
}

/// A purchase within its limits, without what only the server sets.
fn checked(mut sent: v1::Purchase) -> Result<v1::Purchase, Refusal> {
    text("purchase.number", &sent.number, 0, NUMBER_LENGTH_MAX)?;
    check_note("purchase.note", &sent.note)?;
    within("purchase.rows (count)", sent.rows.len() as i64, 0, LINES_MAX as i64)?;

    sent.rows.iter_mut().for_each(clear_server_fields);
    for (index, row) in sent.rows.iter().enumerate() {
        check_row(&format!("purchase.rows[{index}]"), row, &sent.rows[..index])?;
    }

    let listed_bytes: usize = sent.rows.iter().flat_map(files).map(|file| file.encoded_len()).sum();
    within("purchase (bytes)", (sent.encoded_len() + listed_bytes) as i64, 0, BYTES_MAX as i64)?;
    Ok(sent)
}

fn clear_server_fields(row: &mut v1::PurchaseRow) {
    row.stage = 0;
    row.enquiries.clear();
    row.booking = None;
    row.has_outdated_enquiry = false;
    row.answer_expired_at_s = 0;
    row.last_price = None;

    if let Some(options) = &mut row.order.get_or_insert_default().options {
        options.answer = None;
    }
    if matches!(row.times_source(), v1::TimesSource::Unspecified | v1::TimesSource::Plant) {
        row.set_times_source(v1::TimesSource::Buyer);
    }
}

fn check_row(field: &str, row: &v1::PurchaseRow, earlier: &[v1::PurchaseRow]) -> Result<(), Refusal> {
    if row.id == 0 || earlier.iter().any(|other| other.id == row.id) {
        let accepted = msg!("accepted-purchase-row-id", "a number from 1 that no other row has");
        return Err(Refusal::of_field(Reason::InvalidField, &format!("{field}.id"), row.id, accepted));
    }

    within(format!("{field}.quantities (count)"), quantities(row).len() as i64, 0, QUANTITIES_MAX as i64)?;
    within(
        format!("{field}.order.details.drawings (count)"),
        files(row).len() as i64,
        0,
        DRAWINGS_MAX as i64,
    )?;
    within(format!("{field}.form (bytes)"), row.form.len() as i64, 0, FORM_BYTES_MAX)?;
    text(format_args!("{field}.chosen_plant_id"), &row.chosen_plant_id, 0, PLANT_ID_LENGTH_MAX)?;

    let in_row = |refusal: Refusal| Refusal { field: format!("{field}.{}", refusal.field), ..refusal };
    row.order.iter().try_for_each(unfinished::check).map_err(in_row)?;
    read_objective(row.objective).map(drop)
}

fn buyers_line(row: &v1::PurchaseRow) -> &str {
    let details = row.order.as_ref().and_then(|order| order.details.as_ref());
    details.map_or("", |details| millpool_proto::own_line(details.line.trim()))
}

fn files(row: &v1::PurchaseRow) -> &[v1::Drawing] {
    row.order.as_ref().and_then(|order| order.details.as_ref()).map_or(&[], |details| &details.drawings)
}

/// Returns the id of the purchase that this request has created, now or before.
async fn create(
    core: &Core,
    buyer: &Caller,
    request_id: &str,
    sent: v1::Purchase,
    is_unique: bool,
) -> Result<String, Status> {
    let request_id = key(path::SavePurchase, request_id, &sent)?.id;
    let state = core.applied();
    let earlier = stored::heads_of(&state, DocumentKind::Purchase, buyer)
        .find(|(_, head)| head.request_id == request_id);
    if let Some((key, _)) = earlier {
        return Ok(key.name.clone());
    }

    if is_unique {
        check_unique_number(core, buyer, &sent)?;
    }

    make_room(core, buyer).await?;
    let id = stored::take_number(core, DocumentKind::Purchase, buyer, core.clock.now_s()).await?;
    let empty = Purchase {
        owner: buyer.clone(),
        head: QuotationHead { request_id, ..Default::default() },
        content: v1::Purchase { id: id.clone(), ..Default::default() },
    };

    store_next_revision(core, merged(core, &empty, sent)?).await?;
    Ok(id)
}

fn check_unique_number(core: &Core, buyer: &Caller, sent: &v1::Purchase) -> Result<(), Status> {
    text("purchase.number", sent.number.trim(), 1, NUMBER_LENGTH_MAX).map_err(|refusal| refused(&refusal))?;

    let mut found = Purchase::with_number(&core.applied(), buyer, &sent.number).into_iter();
    let Some(purchase_id) = found.find(|id| *id != sent.id) else { return Ok(()) };

    let accepted = msg!(
        "accepted-purchase-number-unique",
        "a number that no other purchase has; this one is purchase {purchase_id}",
        purchase_id
    );
    Err(refused(&Refusal::of_field(Reason::AlreadyExists, "purchase.number", &sent.number, accepted)))
}

/// At the limit, deletes the oldest purchase that has nothing left to book.
async fn make_room(core: &Core, buyer: &Caller) -> Result<(), Status> {
    let state = core.applied();
    let ids: Vec<_> =
        stored::heads_of(&state, DocumentKind::Purchase, buyer).map(|(key, _)| &key.name).collect();
    if ids.len() < PURCHASES_MAX {
        return Ok(());
    }

    for id in ids {
        let purchase = Purchase::load(&state, buyer, id)?;
        if purchase.content.rows.iter().all(|row| row.booking.is_some()) {
            return purchase.delete(core).await;
        }
    }

    let message = msg!(
        "purchases-too-many",
        "your company has {most} unfinished purchases, which is the limit; delete one first",
        most = PURCHASES_MAX
    );
    Err(refused(&Refusal::new(Reason::WrongStatus, message)))
}

async fn replace(core: &Core, old: &Purchase, sent: v1::Purchase) -> Result<(), Status> {
    let revision = sent.revision;

    match merged(core, old, sent) {
        Ok(new) if new.content == old.content => Ok(()),
        new if revision == old.content.revision => store_next_revision(core, new?).await,
        _ => {
            let accepted = msg!(
                "accepted-purchase-revision",
                "{revision}; someone has changed the purchase, so read it again",
                revision = old.content.revision
            );
            Err(refused(&Refusal::of_field(
                Reason::RevisionMismatch,
                "purchase.revision",
                revision,
                accepted,
            )))
        }
    }
}

/// What was sent, with the booked rows of `old`.
fn merged(core: &Core, old: &Purchase, sent: v1::Purchase) -> Result<Purchase, Status> {
    let mut rows = sent.rows;
    for row in &mut rows {
        // The web app does not send the line that an ERP has set.
        if let Some(saved) = old.row(row.id).filter(|_| buyers_line(row).is_empty()) {
            let details = row.order.get_or_insert_default().details.get_or_insert_default();
            details.line = buyers_line(saved).to_owned();
        }

        let known = old.row(row.id).and_then(|it| it.order.as_ref());
        fill_defaults(
            row.order.get_or_insert_default(),
            known.map_or(core.clock.now_s() + DEFAULT_DUE_S, |it| it.due_s),
        );
    }

    for booked in old.content.rows.iter().filter(|row| row.booking.is_some()) {
        match rows.iter_mut().find(|row| row.id == booked.id) {
            Some(row) => row.clone_from(booked),
            None => rows.push(booked.clone()),
        }
    }

    clear_shared_lines(old, &mut rows);
    let mut new = old.clone();
    new.content.rows = rows;
    new.content.note = sent.note;
    within("purchase.rows (count)", new.content.rows.len() as i64, 0, LINES_MAX as i64)
        .and_then(|()| new.set_number("purchase.number", &sent.number))
        .map_err(|refusal| refused(&refusal))?;
    Ok(new)
}

/// A line that several unbooked rows state stays with the row that had it. The server sets the others'.
fn clear_shared_lines(old: &Purchase, rows: &mut [v1::PurchaseRow]) {
    let unbooked: Vec<_> = rows.iter_mut().filter(|row| row.booking.is_none()).collect();
    let lines: Vec<String> = unbooked.iter().map(|row| buyers_line(row).to_owned()).collect();

    for (row, line) in unbooked.into_iter().zip(&lines) {
        let is_shared = lines.iter().filter(|other| *other == line).count() > 1;
        let is_new = old.row(row.id).is_none_or(|saved| buyers_line(saved) != line);

        if is_shared && is_new {
            row.order.get_or_insert_default().details.get_or_insert_default().line.clear();
        }
    }
}

fn fill_defaults(order: &mut v1::Order, due_s: i64) {
    if order.due_s == 0 {
        order.due_s = due_s;
    }

    let details = order.details.get_or_insert_default();
    if let Some(file) = details.drawings.first().filter(|_| details.part.trim().is_empty()) {
        let stem = file.name.rsplit_once('.').map_or(file.name.as_str(), |(stem, _)| stem);
        details.part = stem.chars().take(PART_LENGTH_MAX).collect();
    }
}

/// Its head lists the files for backups, which fail on one that was never uploaded.
async fn store_next_revision(core: &Core, mut purchase: Purchase) -> Result<(), Status> {
    let known = std::mem::take(&mut purchase.head.drawings);
    for row in &purchase.content.rows {
        for file in files(row) {
            if known.contains(file) || is_uploaded(core, &purchase.owner, file).await? {
                purchase.head.drawings.push(file.clone());
            }
        }
    }

    purchase.content.revision += 1;
    purchase.store(core).await
}

async fn is_uploaded(core: &Core, buyer: &Caller, file: &v1::Drawing) -> Result<bool, Status> {
    let Ok(file) = Drawing::read(file.clone()) else { return Ok(false) };
    Ok(core.missing_file(&buyer.id, "order.details.drawings", &[file]).await?.is_none())
}
