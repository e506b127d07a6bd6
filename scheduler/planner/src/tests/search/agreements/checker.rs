//! Judges a story by what its parties were shown and what they paid. It knows nothing of the rules.

use super::play::Event;
use std::collections::{BTreeMap, BTreeSet};

/// Shares of an amount are rounded down.
pub(super) const ROUNDING_FEN: i64 = 20;

/// What the parties saw of one order. The terms have no VAT and no fee.
#[derive(Debug, Default)]
pub(super) struct Record {
    /// None for an event that was not possible at its turn.
    pub(super) events: Vec<Option<Event>>,
    /// The plant at which each event began, if it was a plant's failure.
    pub(super) failures: Vec<Option<String>>,
    /// The price that the buyer last agreed to, with the one-off costs.
    pub(super) agreed_fen: i64,
    /// The fees that previews announced, and that the buyer accepted.
    pub(super) stated_fees_fen: i64,
    pub(super) previews: Vec<Preview>,
    /// What the buyer was charged beyond those fees before any part had left.
    pub(super) undelivered_fen: i64,
    /// The pay that each plant was shown for the work that it then did, by the pieces that it got.
    pub(super) worked_fen: BTreeMap<String, i64>,
    /// The one-off costs of the jobs that bound each plant, and that it then did not get to make.
    pub(super) fixtures_fen: BTreeMap<String, i64>,
    /// The fees for blanks of an amendment that changed neither the part nor its quantity.
    pub(super) repeated_blanks_fen: i64,
    pub(super) buyer_fen: i64,
    pub(super) earned_fen: BTreeMap<String, i64>,
}

/// An amount that was announced, and the one that was then posted.
#[derive(Debug)]
pub(super) struct Preview {
    pub(super) shown_fen: i64,
    pub(super) posted_fen: i64,
}

impl Record {
    /// The plant whose failure was the last event.
    pub(super) fn last_failure(&self) -> Option<&str> {
        self.failures.last()?.as_deref()
    }
}

pub(super) fn faults(record: &Record) -> Vec<String> {
    let mut faults = Vec::new();
    let mut expect = |holds: bool, fault: String| faults.extend((!holds).then_some(fault));

    let most_fen = record.agreed_fen + record.stated_fees_fen;
    expect(record.buyer_fen <= most_fen, format!("the buyer pays {} of {most_fen}", record.buyer_fen));
    expect(record.undelivered_fen <= 0, format!("{} is billed before delivery", record.undelivered_fen));
    expect(
        record.repeated_blanks_fen == 0,
        format!("blanks for {} are bought twice", record.repeated_blanks_fen),
    );

    for preview in &record.previews {
        expect(preview.shown_fen == preview.posted_fen, format!("{preview:?}"));
    }

    let failed: BTreeSet<&String> = record.failures.iter().flatten().collect();
    for (plant, earned_fen) in record.earned_fen.iter().filter(|(plant, _)| !failed.contains(plant)) {
        let owed = [&record.worked_fen, &record.fixtures_fen].map(|sums| sums.get(plant).unwrap_or(&0));
        let least_fen = owed[0] + owed[1];
        expect(earned_fen + ROUNDING_FEN >= least_fen, format!("{plant} earns {earned_fen} of {least_fen}"));
    }
    faults
}

/// Compares a story that ends with a plant's failure with the same story without it. The plant may
/// earn more only for more work.
pub(super) fn gain_by_failure(plant: &str, failed: &Record, without: &Record) -> Option<String> {
    let worked_fen = |record: &Record| record.worked_fen.get(plant).copied().unwrap_or(0);
    let gain_fen = failed.earned_fen[plant] - without.earned_fen[plant];
    let has_failed_before = without.failures.iter().flatten().any(|earlier| earlier == plant);

    // A plant that has to make good an earlier loss can escape the work, but not pay less than nothing for it.
    let is_fair = gain_fen <= ROUNDING_FEN || has_failed_before && worked_fen(failed) < worked_fen(without);
    (!is_fair).then(|| format!("{plant} gains {gain_fen} by its failure"))
}
