//! Quotations, purchases and their numbers as documents. Documents have no compare-and-set, so the leader changes a company's only under
//! that company's lock.

use super::DAY_S;
use crate::api::status::{failure, refused};
use crate::api::{Core, operator};
use millpool_alliance::calendar::format_day;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_alliance::{Command, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::state::v1::{QuotationCounter, QuotationHead, StoredQuotation, StoredQuotationHead};
use millpool_proto::v1;
use prost::Message as _;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard};
use tonic::Status;

/// A purchase's id starts with this.
pub(in crate::api) const PURCHASE_PREFIX: char = 'P';
pub(super) const MAIN_PART: u32 = 0;
/// The counter has a part of its own, so that no number in a request can name it.
const COUNTER_PART: u32 = 1;

/// The companies' locks.
#[derive(Default)]
pub(in crate::api) struct Locks(Mutex<BTreeMap<Caller, Arc<Mutex<()>>>>);

/// Takes a company's lock, and waits until this node has applied all acknowledged writes.
pub(in crate::api) async fn lock(core: &Core, owner: &Caller) -> Result<OwnedMutexGuard<()>, Status> {
    let lock = {
        let mut locks = core.quotation_locks.0.lock().await;
        locks.retain(|_, lock| Arc::strong_count(lock) > 1);
        locks.entry(owner.clone()).or_default().clone()
    };
    let guard = lock.lock_owned().await;
    core.linearize().await?;
    core.must_lead()?;
    Ok(guard)
}

/// A decoded quotation.
pub(super) struct Saved {
    pub(super) owner: Caller,
    pub(super) head: QuotationHead,
    pub(super) quotation: v1::Quotation,
}

impl Saved {
    pub(super) fn load(state: &State, owner: &Caller, number: &str) -> Result<Saved, Status> {
        let document = state.documents().get(&key(DocumentKind::Quotation, owner, number, MAIN_PART));
        let stored = document.and_then(|document| StoredQuotation::decode(&document.content[..]).ok());
        let Some(StoredQuotation { head: Some(head), quotation: Some(quotation) }) = stored else {
            let accepted = msg!("accepted-quotation-number", "the number of one of your saved quotations");
            return Err(refused(&Refusal::of_field(Reason::UnknownId, "number", number, accepted)));
        };
        Ok(Saved { owner: owner.clone(), head, quotation })
    }

    pub(super) async fn store(&self, core: &Core, request: Option<Request>) -> Result<(), Status> {
        let stored =
            StoredQuotation { head: Some(self.head.clone()), quotation: Some(self.quotation.clone()) };
        put(
            core,
            key(DocumentKind::Quotation, &self.owner, &self.quotation.number, MAIN_PART),
            stored.encode_to_vec(),
            request,
        )
        .await
    }
}

pub(super) fn key(kind: DocumentKind, owner: &Caller, name: &str, part: u32) -> DocumentKey {
    DocumentKey::new(kind, owner.clone(), name.to_owned(), part)
}

pub(super) async fn put(
    core: &Core,
    key: DocumentKey,
    content: Vec<u8>,
    request: Option<Request>,
) -> Result<(), Status> {
    // An idempotency record belongs to the entry's caller.
    let caller = if request.is_some() { key.owner.clone() } else { operator() };
    let command = Command::PutDocument(Document::new(key, content));
    core.planner.execute(caller, request, command).await.map(drop).map_err(failure)
}

pub(super) async fn delete(
    core: &Core,
    kind: DocumentKind,
    owner: &Caller,
    number: &str,
) -> Result<(), Status> {
    let key = key(kind, owner, number, MAIN_PART);
    if core.applied().documents().get(&key).is_none() {
        return Ok(());
    }
    put(core, key, Vec::new(), None).await
}

fn head_of(document: &Document) -> Option<(&DocumentKey, QuotationHead)> {
    if !matches!(document.key.kind, DocumentKind::Quotation | DocumentKind::Purchase)
        || document.key.part != MAIN_PART
    {
        return None;
    }
    Some((&document.key, StoredQuotationHead::decode(&document.content[..]).ok()?.head?))
}

/// The heads of all quotations and purchases.
pub(super) fn heads(state: &State) -> impl Iterator<Item = (&DocumentKey, QuotationHead)> {
    state.documents().values().filter_map(|document| head_of(document))
}

/// The heads of one company's quotations or purchases.
pub(in crate::api) fn heads_of<'a>(
    state: &'a State,
    kind: DocumentKind,
    owner: &'a Caller,
) -> impl Iterator<Item = (&'a DocumentKey, QuotationHead)> {
    let rest = state.documents().from(key(kind, owner, "", MAIN_PART));
    rest.take_while(move |(key, _)| key.kind == kind && key.owner == *owner)
        .filter_map(|(_, document)| head_of(document))
}

/// Uses up a company's next number. Numbers never repeat, even if the time zone changes, because they identify lines' bookings.
pub(in crate::api) async fn take_number(
    core: &Core,
    kind: DocumentKind,
    owner: &Caller,
    now: i64,
) -> Result<String, Status> {
    let (state, key) = (core.applied(), key(kind, owner, "counter", COUNTER_PART));
    let last = state.documents().get(&key).and_then(|last| QuotationCounter::decode(&last.content[..]).ok());
    let day = (now + i64::from(state.policy().commercial.offset_s())).div_euclid(DAY_S);
    let date: u32 = format_day(day).replace('-', "").parse().unwrap_or(0);
    let next = match last {
        Some(last) if last.date >= date => QuotationCounter { count: last.count + 1, ..last },
        _ => QuotationCounter { date, count: 1 },
    };
    put(core, key, next.encode_to_vec(), None).await?;

    let letter = if kind == DocumentKind::Purchase { PURCHASE_PREFIX } else { 'Q' };
    Ok(format!("{letter}{}-{:03}", next.date, next.count))
}

/// A sort key and page token that puts later numbers first.
pub(in crate::api) fn newest_first(number: &str) -> String {
    let (date, count) = number.trim_start_matches([PURCHASE_PREFIX, 'Q']).split_once('-').unwrap_or_default();
    let [date, count] = [date, count].map(|digits| u32::MAX - digits.parse::<u32>().unwrap_or(0));
    format!("{date:08x}{count:08x}")
}

#[cfg(test)]
mod tests {
    use super::newest_first;

    #[test]
    fn numbers_sort_by_date_and_then_by_count() {
        let numbers = ["Q20270101-001", "Q20261231-1000", "Q20261231-999", "Q20261231-001"];
        assert!(numbers.map(newest_first).is_sorted());
    }
}
