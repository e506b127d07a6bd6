//! The replicated copy of a list that was accepted for booking. Formats before 17 have none, so there a change of leader stops
//! a list, and planning it again books the rest.

use super::list::List;
use super::rows;
use crate::api::{Core, operator};
use crate::planner::Failure;
use crate::planner::list::Item;
use crate::wire::booking as wire;
use millpool_alliance::arrange::Lot;
use millpool_alliance::command::Caller;
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_alliance::{Command, MachineId, State};
use millpool_proto::state::v1::{OrderListBody, OrderListHead, OrderListItem};
use millpool_proto::v1::{self, OrderListStatus};
use prost::Message as _;
use std::sync::Arc;

const HEAD: u32 = 0;
const PART_BYTES: usize = 192 << 10;

fn key(list: &List, part: u32) -> DocumentKey {
    DocumentKey::new(DocumentKind::OrderList, list.owner.clone(), list.id.clone(), part)
}

/// The parts of all lists, each list's in order.
fn parts(state: &State) -> impl Iterator<Item = &Arc<Document>> {
    state.documents().values().filter(|part| part.key.kind == DocumentKind::OrderList)
}

async fn put(core: &Core, key: DocumentKey, content: Vec<u8>) -> Result<(), Failure> {
    core.planner.execute(operator(), None, Command::PutDocument(Document::new(key, content))).await.map(drop)
}

/// Deletes the lists that `is_obsolete` selects by owner and id, head first.
pub(super) async fn delete(core: &Core, is_obsolete: impl Fn(&Caller, &str) -> bool) -> Result<(), Failure> {
    let keys: Vec<DocumentKey> =
        core.consensus.with_view(|view| parts(&view.state.0).map(|part| part.key.clone()).collect());
    for key in keys {
        if is_obsolete(&key.owner, &key.name) {
            put(core, key, Vec::new()).await?;
        }
    }
    Ok(())
}

/// Stores a planned list as being booked.
pub(super) async fn save(core: &Core, list: &List) -> Result<(), Failure> {
    delete(core, |owner, id| *owner == list.owner && id == list.id).await?;
    let (head, body) = {
        let content = list.content();
        let head = v1::OrderList { status: OrderListStatus::Booking.into(), ..content.head.clone() };
        (
            head,
            OrderListBody { rows: content.rows.clone(), items: content.items.iter().map(item).collect() }
                .encode_to_vec(),
        )
    };
    for (part, bytes) in (HEAD + 1..).zip(body.chunks(PART_BYTES)) {
        put(core, key(list, part), bytes.to_vec()).await?;
    }
    let head =
        OrderListHead { list: Some(head), fingerprint: list.fingerprint, accepted_at_s: core.clock.now_s() };
    put(core, key(list, HEAD), head.encode_to_vec()).await
}

/// Changes the status of the stored copy, if there is one.
pub(super) async fn set_status(core: &Core, list: &List, status: OrderListStatus) -> Result<(), Failure> {
    let stored = core.applied().documents().get(&key(list, HEAD)).cloned();
    let Some(Ok(mut head)) = stored.map(|head| OrderListHead::decode(&head.content[..])) else {
        return Ok(());
    };
    head.list.iter_mut().for_each(|list| list.set_status(status));
    put(core, key(list, HEAD), head.encode_to_vec()).await
}

/// The stored lists, with the rows that have been booked.
pub(super) fn load(state: &State, now: i64) -> Vec<Arc<List>> {
    let heads = parts(state).filter(|part| part.key.part == HEAD);
    heads
        .filter_map(|head| {
            let list = load_one(state, head, now);
            if list.is_none() {
                tracing::warn!(
                    list = head.key.name,
                    "a stored order list has expired or cannot be read, and is dropped"
                );
            }
            list.map(Arc::new)
        })
        .collect()
}

fn load_one(state: &State, head: &Document, now: i64) -> Option<List> {
    let DocumentKey { owner, name, .. } = &head.key;
    let OrderListHead { list, fingerprint, accepted_at_s } = OrderListHead::decode(&head.content[..]).ok()?;
    // Without its idempotency records, the booked rows would be booked again.
    let list = list.filter(|_| now < accepted_at_s + state.policy().request_id_keep_s)?;
    let body = parts(state)
        .filter(|part| part.key.owner == *owner && part.key.name == *name && part.key.part != HEAD);
    let bytes = body.map(|part| &part.content[..]).collect::<Vec<_>>().concat();
    let mut body = OrderListBody::decode(&bytes[..]).ok()?;
    let mut items = Vec::new();
    for stored in body.items {
        let row = body.rows.get_mut(stored.row as usize)?;
        let item = read_item(stored, row.option.as_ref()?)?;
        match state.answered(owner, Some(&item.request)) {
            Some(first) => rows::conclude(state, row, first.as_ref().map(|(reply, _)| reply)),
            None if list.status() == OrderListStatus::Booked => {
                rows::conclude(state, row, Err(&rows::not_booked()))
            }
            None => items.push(item),
        }
    }
    Some(List::new(owner.clone(), list, fingerprint, body.rows, items))
}

fn item(item: &Item) -> OrderListItem {
    OrderListItem {
        row: item.row as u32,
        request_id: item.request.id.clone(),
        fingerprint: item.request.fingerprint,
        order: Some(wire::order(&item.order)),
        terms: Some(wire::terms(&item.terms)),
    }
}

/// The moves of other work are not stored: an order that needs some is searched again.
fn read_item(stored: OrderListItem, option: &v1::Option) -> Option<Item> {
    let order = wire::read_order(stored.order?).ok()?;
    let lot = |assignments: &[v1::Assignment]| {
        let placement = assignments.iter().map(|a| Some((MachineId::parse(&a.machine_id).ok()?, a.start_s)));
        let quantity = Some(assignments[0].sub_lot_quantity.into())
            .filter(|pieces| *pieces > 0)
            .unwrap_or(order.quantity);
        Some(Lot { quantity, placement: placement.collect::<Option<_>>()? })
    };
    let lots = option.assignments.chunk_by(|a, b| a.sub_lot == b.sub_lot).map(lot).collect::<Option<_>>()?;
    let (request, terms) =
        (rows::key(stored.request_id, stored.fingerprint), wire::read_terms(stored.terms).ok()?);
    let claims = crate::wire::Mapped::read(option.overtime.clone()).ok()?;
    Some(Item::new(stored.row as usize, request, Arc::new(order), terms, lots).with_overtime(claims))
}
