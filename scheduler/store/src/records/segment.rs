//! A segment's content: a summary of fixed length, then `millpool.state.v1.Segment`.
//!
//! The summary is the root of the segment's subtree, the lowest and highest booking number of its entries, and a checksum of
//! these (u64 each, little endian).

use super::leaf::{self, Side};
use crate::encoded::{Value, take_field};
use crate::wire::Mapped;
use bytes::{Buf as _, Bytes};
use millpool_alliance::encoding::checksum;
use millpool_alliance::ledger::detail::Annotation;
use millpool_alliance::ledger::{Body, Record, Segment};
use millpool_audit::{Hash, MemoryTree, leaf_hash};
use millpool_proto::state::v1 as pb;
use prost::Message as _;
use std::io;
use std::ops::RangeInclusive;

pub(super) const SUMMARY_BYTES: usize = 56;
/// Stands for every buyer or member.
pub(super) const EVERYONE: &str = "*";

/// What is kept in memory of a segment.
#[derive(Clone, Debug)]
pub struct Summary {
    pub(super) root: Hash,
    pub(super) bookings: RangeInclusive<u64>,
}

/// A record's row, with only the columns by which it is found.
pub(super) fn keys(record: &Record) -> pb::SegmentRow {
    let id = |side| match leaf::party(record, side) {
        Some(account) => account.id().to_owned().into(),
        None if leaf::is_public(record) => EVERYONE.into(),
        None => Bytes::new(),
    };
    let booking = if let Body::Entry(entry) = &record.body {
        entry.item.booking.map_or(0, |id| id.number())
    } else {
        Annotation::of(record).map_or(0, |it| it.lot.whole().number())
    };
    pb::SegmentRow { buyer_id: id(Side::Buyer), member_id: id(Side::Member), booking, ..Default::default() }
}

/// A segment's content.
pub fn encode(segment: &Segment) -> Vec<u8> {
    let mut tree = MemoryTree::default();
    let row = |record: &Record| {
        let (hash, stored): (_, pb::Record) = (leaf_hash(&leaf::leaf(&segment.key, record)), record.wire());
        tree.push(hash);
        pb::SegmentRow {
            leaf_hash: hash.to_vec().into(),
            record: stored.encode_to_vec().into(),
            ..keys(record)
        }
    };
    let rows: Vec<_> = segment.records.iter().map(row).collect();
    let bookings = || rows.iter().map(|row| row.booking).filter(|number| *number > 0);
    let mut content =
        millpool_audit::root(tree.size(), &tree).expect("a tree in memory is complete").to_vec();
    content.extend(bookings().min().unwrap_or(0).to_le_bytes());
    content.extend(bookings().max().unwrap_or(0).to_le_bytes());
    content.extend(checksum(&content).to_le_bytes());
    content.extend(pb::Segment { rows }.encode_to_vec());
    content
}

/// The summary at the start of a segment's content; None if it is damaged.
pub fn summary(content: &[u8]) -> Option<Summary> {
    let (root, mut rest) = content.get(..SUMMARY_BYTES)?.split_first_chunk()?;
    let summary = Summary { root: *root, bookings: rest.get_u64_le()..=rest.get_u64_le() };
    (rest.get_u64_le() == checksum(&content[..SUMMARY_BYTES - 8])).then_some(summary)
}

/// The rows of a segment's content.
pub fn rows(content: &Bytes) -> io::Result<Vec<pb::SegmentRow>> {
    Ok(pb::Segment::decode(content.slice(SUMMARY_BYTES.min(content.len())..))?.rows)
}

/// A row's record.
pub fn record(row: pb::SegmentRow) -> io::Result<Record> {
    Row::of(&row).decode()
}

/// A `SegmentRow` that borrows its columns. A statement looks at every row of a month, and needs few of them.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Row<'a> {
    pub(super) buyer_id: &'a [u8],
    pub(super) member_id: &'a [u8],
    pub(super) booking: u64,
    record: &'a [u8],
}

impl<'a> Row<'a> {
    pub(super) fn of(row: &'a pb::SegmentRow) -> Self {
        Row { buyer_id: &row.buyer_id, member_id: &row.member_id, booking: row.booking, record: &row.record }
    }

    /// The rows of a segment's content.
    pub(super) fn all(content: &'a [u8]) -> io::Result<Vec<Self>> {
        let damaged = || io::Error::new(io::ErrorKind::InvalidData, "a segment's row is damaged");
        let mut rest = content.get(SUMMARY_BYTES..).unwrap_or_default();
        let mut rows = Vec::new();

        while !rest.is_empty() {
            if let (1, Value::Bytes(row)) = take_field(&mut rest).ok_or_else(damaged)? {
                rows.push(Row::read(row).ok_or_else(damaged)?);
            }
        }
        Ok(rows)
    }

    fn read(mut rest: &'a [u8]) -> Option<Self> {
        let mut row = Row::default();
        while !rest.is_empty() {
            match take_field(&mut rest)? {
                (1, Value::Bytes(id)) => row.buyer_id = id,
                (2, Value::Bytes(id)) => row.member_id = id,
                (3, Value::Number(booking)) => row.booking = booking,
                (5, Value::Bytes(record)) => row.record = record,
                _ => {}
            }
        }
        Some(row)
    }

    pub(super) fn decode(&self) -> io::Result<Record> {
        Record::read(pb::Record::decode(self.record)?).map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn borrowed_rows_follow_the_schema_and_a_cut_is_an_error() {
        let row = pb::SegmentRow {
            buyer_id: "bo".into(),
            member_id: "acme".into(),
            booking: u64::MAX,
            leaf_hash: vec![1; 32].into(),
            record: vec![2; 300].into(),
        };
        let mut content = vec![0; SUMMARY_BYTES];
        content.extend(pb::Segment { rows: vec![row.clone()] }.encode_to_vec());

        assert_eq!(Row::all(&content).unwrap(), [Row::of(&row)]);
        for length in SUMMARY_BYTES + 1..content.len() {
            assert!(Row::all(&content[..length]).is_err(), "{length}");
        }
    }
}
