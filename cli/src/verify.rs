//! Offline verification of an exported statement against kept checkpoints.
//!
//! The chain is: kept checkpoint, the export's checkpoint, each line's record, the visible lines, their sums. The signed totals, and
//! for a closed month the logged ones, show that no line is missing. Company names and the time zone are not in the log.

use millpool_audit::{Checkpoint, Continuity, Error, History, Signed, hashes, leaf_hash, verify_inclusion};
use millpool_proto::v1::audit_record::Body;
use millpool_proto::v1::{
    Account, AccountKind, AccountTotals, AuditRecord, ExportStatementResponse, ProvenRecord, Statement,
};
use prost::Message as _;
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// A statement that passed.
#[derive(Clone, Debug)]
pub struct Verified<'a> {
    /// The statement.
    pub statement: &'a Statement,
    /// The export's checkpoint.
    pub head: Checkpoint,
    /// The size of the kept checkpoint that the log was checked against.
    pub kept_size: u64,
    /// The lines that this kept checkpoint already covers.
    pub lines_witnessed: usize,
}

/// Why a statement did not pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unverified {
    /// The file or the log was changed.
    Mismatch(String),
    /// The export has no proof for the kept checkpoint, so nothing can be said.
    NoProof(String),
}

impl From<String> for Unverified {
    fn from(what: String) -> Self {
        Self::Mismatch(what)
    }
}

impl From<Error> for Unverified {
    fn from(error: Error) -> Self {
        Self::Mismatch(error.to_string())
    }
}

fn require(holds: bool, otherwise: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

/// Verifies an export.
pub fn statement<'a>(
    export: &'a ExportStatementResponse,
    kept: &History,
) -> Result<Verified<'a>, Unverified> {
    let statement = export.statement.as_ref().ok_or(Error::Malformed("exported statement"))?;
    let head = Signed::open(&export.checkpoint)?;
    check_lines(statement, &export.records, &head.checkpoint)?;
    require(statement.advice.is_none(), "it has payment details, which no proof covers")?;
    require(statement.parts.is_empty(), "it has part lines, which no proof covers")?;
    check_sums(statement)?;
    check_totals(statement, export, &head)?;
    let kept_size = check_continuity(export, &head, kept)?;
    let lines_witnessed = export.records.iter().filter(|record| record.index < kept_size).count();
    Ok(Verified { statement, head: head.checkpoint, kept_size, lines_witnessed })
}

/// Decodes a record, and checks that it is in the log.
pub(crate) fn record(proven: &ProvenRecord, head: &Checkpoint) -> Result<AuditRecord, String> {
    let record = AuditRecord::decode(proven.record.clone()).map_err(|_| "its record is unreadable")?;
    let slots = match record.account.as_ref().map(Account::kind) {
        Some(AccountKind::Buyer) => 32..64,
        Some(AccountKind::Member) => 64..96,
        _ => 0..96,
    };
    let digest = Sha256::digest(&proven.record);
    let is_in_leaf =
        proven.leaf.get(slots).is_some_and(|slots| slots.chunks(32).any(|slot| *slot == digest[..]));
    let proof = hashes(&proven.inclusion).map_err(|error| error.to_string())?;
    let is_in_log = verify_inclusion(proven.index, &leaf_hash(&proven.leaf), head.size, &head.root, &proof);
    require(is_in_leaf && is_in_log && record.index == proven.index, "its record is not in the log")?;
    Ok(record)
}

/// The kept checkpoint is chosen here: an export that could choose an older one could hide a later change.
fn check_continuity(
    export: &ExportStatementResponse,
    head: &Signed,
    kept: &History,
) -> Result<u64, Unverified> {
    let no_proof = |why: &str| Unverified::NoProof(why.to_owned());
    let newest = kept.newest().ok_or_else(|| no_proof("no checkpoint is kept"))?;
    if !head.succeeds(newest) && !newest.succeeds(head) {
        return Err(Error::OtherKey.into());
    }
    let Some(anchor) = kept.anchor(&head.checkpoint) else {
        return Err(no_proof(match head.checkpoint.declares(&newest.checkpoint)? {
            Continuity::Extends => "the export is older than the kept checkpoint",
            Continuity::Forked { .. } => {
                "the log declares a fork, from a backup older than the kept checkpoint"
            }
        }));
    };
    let proof = match anchor.checkpoint.size {
        size if size == 0 || size == head.checkpoint.size => Vec::new(),
        size if size == export.since_size => hashes(&export.consistency_proof)?,
        size => {
            return Err(no_proof(&format!(
                "the export has no proof for the kept checkpoint of {size} records"
            )));
        }
    };
    head.follows(anchor, &proof)?;
    Ok(anchor.checkpoint.size)
}

fn check_lines(statement: &Statement, records: &[ProvenRecord], head: &Checkpoint) -> Result<(), String> {
    let (lines, proofs) = (statement.lines.len(), records.len());
    require(lines == proofs, &format!("the statement has {lines} lines, but proofs for {proofs}"))?;
    for ((line, proven), number) in statement.lines.iter().zip(records).zip(1..) {
        let checked = record(proven, head).and_then(|record| {
            require(line.number == number, "it is missing or out of order")?;
            require(
                matches!(&record.body, Some(Body::Line(logged)) if logged == line),
                "it differs from its record in the log",
            )?;
            require(
                record.account == statement.account && line.month == statement.month,
                "it belongs to another statement",
            )
        });
        checked.map_err(|why| format!("line {number}: {why}"))?;
    }
    require(records.is_sorted_by(|a, b| a.index < b.index), "the lines are not in the log's order")
}

fn add<const N: usize>(sums: &mut [i128; N], values: [i64; N]) {
    sums.iter_mut().zip(values).for_each(|(sum, value)| *sum += i128::from(value));
}

fn check_sums(statement: &Statement) -> Result<(), String> {
    let (mut sums, mut factors) = ([0; 6], Vec::new());
    let mut bookings: BTreeMap<&str, ([i128; 4], BTreeSet<&str>)> = BTreeMap::new();
    for line in &statement.lines {
        let item = line.item.as_ref().ok_or("a line has no item")?;
        add(
            &mut sums,
            [line.amount_fen, line.paid_fen, line.tax_fen, line.fee_fen, item.energy_wh, item.carbon_g],
        );
        if !item.booking_id.is_empty() {
            let (sums, references) = bookings.entry(&item.booking_id).or_default();
            add(sums, [line.amount_fen, item.machine_s, item.energy_wh, item.carbon_g]);
            references.insert(&item.reference);
        }
        let factor = item.evidence.as_ref().and_then(|evidence| evidence.grid_factor.as_ref());
        factors.extend(factor.filter(|factor| !factors.contains(factor)));
    }
    let [total, paid, tax, fee, energy, carbon] = sums;
    for (name, shown, sum) in [
        ("total_fen", statement.total_fen, total),
        ("paid_fen", statement.paid_fen, paid),
        ("tax_fen", statement.tax_fen, tax),
        ("fee_fen", statement.fee_fen, fee),
        ("energy_wh", statement.energy_wh, energy),
        ("carbon_g", statement.carbon_g, carbon),
        ("closing_fen", statement.closing_fen, i128::from(statement.opening_fen) + total - paid),
    ] {
        require(i128::from(shown) == sum, &format!("{name} is {shown}, but the lines give {sum}"))?;
    }
    let all_match = statement.bookings.iter().all(|shown| {
        bookings.remove(shown.booking_id.as_str()).is_some_and(|(sums, references)| {
            sums == [shown.amount_fen, shown.machine_s, shown.energy_wh, shown.carbon_g].map(i128::from)
                && references.contains(shown.reference.as_str())
        })
    });
    require(all_match && bookings.is_empty(), "the sums per booking differ from the lines")?;
    require(statement.grid_factors.iter().eq(factors), "the grid factors differ from those in the lines")
}

fn check_totals(
    statement: &Statement,
    export: &ExportStatementResponse,
    head: &Signed,
) -> Result<(), String> {
    let Statement { opening_fen, total_fen, paid_fen, closing_fen, .. } = *statement;
    let (account, month, lines) =
        (statement.account.clone(), statement.month.clone(), statement.lines.len() as u64);
    let totals = AccountTotals { account, month, lines, opening_fen, total_fen, paid_fen, closing_fen };
    let note = Signed::open(&export.totals_note).map_err(|error| format!("totals_note: {error}"))?;
    let is_signed = note.key == head.key
        && note.checkpoint.origin == format!("{}/totals", head.checkpoint.origin)
        && note.checkpoint.size == head.checkpoint.size
        && note.checkpoint.root == Sha256::digest(totals.encode_to_vec())[..];
    require(is_signed, "the number of lines or the totals differ from the signed ones")?;
    require(statement.provisional == (statement.closed_at_s == 0), "provisional contradicts closed_at_s")?;
    let Some(seal) = &export.seal else {
        return require(statement.provisional || lines == 0, "the month is shown as closed without proof");
    };
    let seal = record(seal, &head.checkpoint).map_err(|why| format!("the month's close: {why}"))?;
    require(
        seal.body == Some(Body::Seal(totals)) && seal.at_s == statement.closed_at_s,
        "the statement differs from the logged close of the month",
    )
}
