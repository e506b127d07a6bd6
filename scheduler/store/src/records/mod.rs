//! Reading the audit log, whose records are in archive segments and in the state's tail. All reads block.

mod leaf;
mod prover;
pub mod segment;

pub use leaf::Side;
pub use prover::Prover;

use crate::consensus::archive::{Archive, file_name};
use millpool_alliance::BookingId;
use millpool_alliance::ledger::{Account, Body, Ledger, LedgerEntry, Record, SEGMENT_RECORDS};
use segment::{EVERYONE, Row, SUMMARY_BYTES, Summary};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

/// Which records to read.
#[derive(Clone, Copy, Debug)]
pub enum Filter<'a> {
    /// All.
    All,
    /// Those that a buyer or member has a view of; all for any other account.
    Account(&'a Account),
    /// A booking's entries and their annotations.
    Booking(BookingId),
}

impl Filter<'_> {
    fn admits(self, row: &Row<'_>) -> bool {
        let names = |column: &[u8], id: &str| column == id.as_bytes() || column == EVERYONE.as_bytes();
        match self {
            Filter::Account(Account::Buyer(id)) => names(row.buyer_id, id.as_str()),
            Filter::Account(Account::Member(id)) => names(row.member_id, id.as_str()),
            Filter::Booking(id) => row.booking != 0 && row.booking == id.number(),
            Filter::All | Filter::Account(_) => true,
        }
    }
}

/// A node's audit log. Clones share the cached summaries.
#[derive(Clone)]
pub struct Records {
    archive: Archive,
    summaries: Arc<Mutex<BTreeMap<u64, Summary>>>,
}

impl Records {
    /// The log whose segments are in `archive`.
    pub fn new(archive: Archive) -> Self {
        Records { archive, summaries: Arc::default() }
    }

    fn summary(&self, number: u64) -> io::Result<Summary> {
        let mut summaries = self.summaries.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(summary) = summaries.get(&number) {
            return Ok(summary.clone());
        }
        let summary = segment::summary(&self.archive.head(number, SUMMARY_BYTES)?.1);
        let summary = summary.ok_or_else(|| io::Error::other(format!("{} is damaged", file_name(number))))?;
        Ok(summaries.entry(number).or_insert(summary).clone())
    }

    fn sealed(&self, number: u64, range: &Range<u64>, filter: Filter<'_>) -> io::Result<Vec<Record>> {
        if let Filter::Booking(id) = filter
            && !self.summary(number)?.bookings.contains(&id.number())
        {
            return Ok(Vec::new());
        }
        let content = self.archive.content(number)?;
        let rows = (number * SEGMENT_RECORDS..).zip(Row::all(&content)?);
        rows.filter(|(index, row)| range.contains(index) && filter.admits(row))
            .map(|(_, row)| row.decode())
            .collect()
    }

    /// The matching records with indices in `range`, in order. One segment is in memory at a time.
    pub fn scan(
        &self,
        ledger: &Ledger,
        range: Range<u64>,
        filter: Filter<'_>,
    ) -> impl Iterator<Item = io::Result<Record>> {
        let Range { start, end } = range;
        let numbers = start / SEGMENT_RECORDS..end.div_ceil(SEGMENT_RECORDS).min(ledger.head().segments);
        let sealed = numbers.flat_map(move |number| match self.sealed(number, &range, filter) {
            Ok(records) => records.into_iter().map(Ok).collect(),
            Err(error) => vec![Err(error)],
        });
        let tail =
            ledger.tail().from(start).map(|(_, record)| record).take_while(move |record| record.index < end);
        sealed.chain(
            tail.filter(move |record| filter.admits(&Row::of(&segment::keys(record)))).cloned().map(Ok),
        )
    }

    /// The entries and annotations of several bookings, in order.
    pub fn of_bookings(&self, ledger: &Ledger, ids: &BTreeSet<BookingId>) -> io::Result<Vec<Record>> {
        let numbers: BTreeSet<u64> = ids.iter().map(|id| id.number()).filter(|number| *number != 0).collect();
        let mut found = Vec::new();

        for number in 0..ledger.head().segments {
            let wanted: Vec<u64> = numbers.range(self.summary(number)?.bookings).copied().collect();
            if wanted.is_empty() {
                continue;
            }
            let content = self.archive.content(number)?;
            for row in Row::all(&content)?.iter().filter(|row| wanted.binary_search(&row.booking).is_ok()) {
                found.push(row.decode()?);
            }
        }

        let tail = ledger.tail().values();
        found.extend(tail.filter(|record| numbers.contains(&segment::keys(record).booking)).cloned());
        Ok(found)
    }

    /// The ledger entries among those records.
    pub fn entries(
        &self,
        ledger: &Ledger,
        range: Range<u64>,
        filter: Filter<'_>,
    ) -> impl Iterator<Item = io::Result<Arc<LedgerEntry>>> {
        let entry = |record: Record| if let Body::Entry(entry) = record.body { Some(entry) } else { None };
        self.scan(ledger, range, filter).filter_map(move |record| record.map(entry).transpose())
    }
}
