//! A plant's record of promises kept and pieces rejected. It is computed on request, and is not part of a storage format.

use super::*;
use crate::base::window::STAYS_S;
use crate::capacity::registry::Plant;
use crate::shopfloor::totals::DAY_S;
use std::collections::BTreeSet;

/// A plant's work of the last year, for other companies than its own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PlantRecord {
    /// The buyers that it has worked for.
    pub buyers: u32,
    /// Its finished jobs.
    pub jobs: u32,
    /// Those that it did not make late.
    pub jobs_on_time: u32,
    /// The pieces of those jobs.
    pub pieces: u64,
    /// Those that were rightly rejected.
    pub pieces_rejected: u64,
    /// The jobs that it gave back after accepting them.
    pub jobs_given_back: u32,
}

impl PlantRecord {
    /// Fewer jobs say little.
    pub const JOBS_MIN: u32 = 10;
    /// With fewer buyers, one of them could work out another's figures.
    pub const BUYERS_MIN: u32 = 3;

    /// Whether it may be shown.
    pub fn is_meaningful(&self) -> bool {
        self.jobs >= Self::JOBS_MIN && self.buyers >= Self::BUYERS_MIN
    }
}

impl State {
    /// O(bookings).
    pub fn plant_record(&self, plant: &Plant) -> PlantRecord {
        let (mut record, mut buyers) = (PlantRecord::default(), BTreeSet::new());
        let (own, since) = (self.both_sides(&Account::Member(plant.member.clone())), self.now - 365 * DAY_S);
        let jobs = self.travellers().values().flat_map(|t| t.jobs.iter().map(move |job| (t, job)));
        for (t, job) in jobs.filter(|(t, job)| job.plant == plant.id && !own.contains(&t.account())) {
            let lot = self.bookings().get(&job.lot).filter(|lot| lot.is_open() || lot.over_at >= since);
            let Some(lot) = lot.filter(|lot| !lot.order.is_slot()) else { continue };
            record.jobs_given_back += u32::from(job.end_cause == Some(EndCause::TakenBack));
            let upheld = |it: &Rejection| match self.outcome_record(lot.id) {
                Some(_) if it.remedy.is_none() => 0,
                Some(outcome) if outcome.open_disagreement(it.id).is_some() => 0,
                Some(_) => it.pieces - self.overruled(it),
                None => it.pieces * u32::from(matches!(it.remedy, Some(Remedy::Remake | Remedy::Credit))),
            };
            let rejected: u32 = t.rejections.iter().filter(|it| it.job == job.id).map(upheld).sum();
            if rejected > 0 || job.stage == JobStage::Finished && lot.status == Status::Completed {
                buyers.insert(&t.buyer);
                record.jobs += 1;
                record.jobs_on_time += u32::from(!self.has_made_late(lot, job));
                record.pieces += (lot.pieces_for(job.first()) as u64).max(rejected.into());
                record.pieces_rejected += u64::from(rejected);
            }
        }
        PlantRecord { buyers: buyers.len() as u32, ..record }
    }

    /// Without recorded delays, a late lot counts against each of its plants.
    fn has_made_late(&self, lot: &Booking, job: &Job) -> bool {
        let Some(record) = self.outcome_record(lot.id).and_then(|outcome| outcome.lot(lot.id)) else {
            return lot.lateness_s() > Some(0);
        };
        let own = record.delays.iter().filter(|delay| delay.party == job.account());
        self.creditable_late_s(lot) > 0 && own.map(|delay| delay.seconds).sum::<i64>() > STAYS_S
    }
}
