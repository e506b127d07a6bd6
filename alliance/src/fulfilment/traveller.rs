//! The traveller: the record that accompanies a booking from its confirmation on.

use super::action::{Action, Todo};
use super::job::{HeldReport, Job, Rejection};
use super::transfer::Transfer;
use crate::base::id::{BookingId, MemberId, PlantId, PrincipalId};
use crate::ledger::Account;
use crate::ledger::payout::Payout;
use crate::orders::details::Drawing;
use millpool_messages::Message;
use std::sync::Arc;

/// A party's share of what a lot costs above its promise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Debt {
    /// The party.
    pub payer: Account,
    /// The amount.
    pub fen: i64,
}

/// What a traveller knows of one lot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct TrackedLot {
    /// Its id as a subject.
    pub id: u32,
    /// Who caused its pending rescheduling; the alliance if absent.
    pub liable: Option<Account>,
    /// Who pays what it costs above its promise.
    pub debts: Vec<Debt>,
    /// What is posted besides its charges.
    pub payouts: Vec<Payout>,
    /// What the operator has agreed to pay for a stand-in.
    pub covered_fen: i64,
    /// No plant takes it within the price limit.
    pub is_unplaced: bool,
    /// By how much the cheapest stand-in exceeds the limit; 0 if there is none.
    pub extra_fen: i64,
    /// When silence means waiting; 0 once the buyer waits.
    pub decide_by: i64,
    /// The latest new promise, which is given once it is scheduled again; 0 if none is due.
    pub repromise_by: i64,
    /// How often its material was missing.
    pub material_missed: u32,
    /// The buyer was told that it is late.
    pub is_late: bool,
    /// When silence accepts its parts; 0 before the receipt.
    pub accept_by: i64,
    /// When the buyer accepted or rejected them; 0 until then.
    pub accepted_at: i64,
    /// Its first material is lost or returned, so the buyer sends more.
    pub is_restarted: bool,
}

/// The drawings of an order from some time on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawingRevision {
    /// From 1.
    pub number: u32,
    /// When, seconds since the Unix epoch.
    pub at: i64,
    /// The files.
    pub drawings: Vec<Drawing>,
}

/// A plant's first download of a drawing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawingReader {
    /// The plant.
    pub plant: PlantId,
    /// Its company.
    pub member: MemberId,
    /// The file.
    pub drawing: Drawing,
    /// When.
    pub at: i64,
}

/// Something that happened to a booking. Its buyer sees all of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineEvent {
    /// Rises within the booking.
    pub number: u32,
    /// When.
    pub at: i64,
    /// What it is about; 0 for the order.
    pub subject: u32,
    /// The members that see it.
    pub members: Vec<MemberId>,
    /// What happened.
    pub summary: Message,
    /// The step that a person took.
    pub action: Option<Action>,
    /// Who took it.
    pub author: Option<Account>,
    /// The owner of its files in the object store.
    pub uploader: Option<PrincipalId>,
    /// The author's own words.
    pub text: String,
    /// Photos and reports.
    pub files: Vec<Drawing>,
}

/// The jobs, transfers and timeline of one booking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Traveller {
    /// The whole booking.
    pub booking: BookingId,
    /// Its buyer.
    pub buyer: PrincipalId,
    /// The order's reference.
    pub reference: String,
    /// A checksum that identifies the buyer's part.
    pub part: u64,
    /// The last id of a subject.
    pub subjects_given: u32,
    /// The last number of an event.
    pub events_given: u32,
    /// One per lot.
    pub lots: Vec<TrackedLot>,
    /// Current and ended jobs.
    pub jobs: Vec<Job>,
    /// Each lot's are in the order of travel.
    pub transfers: Vec<Transfer>,
    /// Rejections.
    pub rejections: Vec<Rejection>,
    /// Held reports, oldest first.
    pub held: Vec<HeldReport>,
    /// The last is current.
    pub revisions: Vec<DrawingRevision>,
    /// Who has opened the drawings.
    pub readers: Vec<DrawingReader>,
    /// Oldest first.
    pub timeline: Vec<Arc<TimelineEvent>>,
    /// The buyer has caused a delay.
    pub forfeits_late_credit: bool,
    /// Every party's to-do lines, sorted.
    pub todos: Vec<Todo>,
    /// When something times out next; 0 for never.
    pub next_timeout: i64,
    /// When the raise to format 21 derived it, for a booking that had none; otherwise 0.
    pub derived_at: i64,
}

impl TimelineEvent {
    /// The bytes that count against its author's quota.
    pub(super) fn content_bytes(&self) -> usize {
        const OVERHEAD: usize = 128;
        let bytes = self.text.len() + self.files.iter().map(|file| file.name.len() + OVERHEAD).sum::<usize>();
        if bytes == 0 { 0 } else { bytes + OVERHEAD }
    }
}

impl Traveller {
    pub(super) fn new(booking: BookingId, buyer: PrincipalId) -> Traveller {
        Traveller {
            booking,
            buyer,
            reference: String::new(),
            part: 0,
            subjects_given: 0,
            events_given: 0,
            lots: Vec::new(),
            jobs: Vec::new(),
            transfers: Vec::new(),
            rejections: Vec::new(),
            held: Vec::new(),
            revisions: Vec::new(),
            readers: Vec::new(),
            timeline: Vec::new(),
            forfeits_late_credit: false,
            todos: Vec::new(),
            next_timeout: 0,
            derived_at: 0,
        }
    }

    /// The buyer's account.
    pub fn account(&self) -> Account {
        Account::Buyer(self.buyer.clone())
    }

    /// The job with this id.
    pub fn job(&self, id: u32) -> Option<&Job> {
        self.jobs.iter().find(|job| job.id == id)
    }

    /// The current job that has an operation.
    pub fn job_of(&self, lot: BookingId, operation: u32) -> Option<&Job> {
        self.job_index(lot, operation).map(|j| &self.jobs[j])
    }

    pub(super) fn job_index(&self, lot: BookingId, operation: u32) -> Option<usize> {
        self.jobs.iter().position(|job| job.is_current() && job.covers(lot, operation))
    }

    /// The job to which a transfer brings its pieces.
    pub fn job_after(&self, leg: &Transfer) -> Option<&Job> {
        self.job_of(leg.lot, leg.operation()).filter(|job| leg.to.plant.as_ref() == Some(&job.plant))
    }

    /// The transfers of a lot's present pieces, in the order of travel.
    pub fn route(&self, lot: BookingId) -> impl DoubleEndedIterator<Item = &Transfer> {
        self.transfers.iter().filter(move |leg| leg.lot == lot && leg.is_on_route)
    }

    /// The last of them that has left.
    pub(super) fn last_sent(&self, lot: BookingId) -> Option<&Transfer> {
        self.route(lot).rfind(|leg| leg.sent_at != 0)
    }

    /// The number of the current drawing revision; 0 without drawings.
    pub fn drawing_revision(&self) -> u32 {
        self.revisions.last().map_or(0, |revision| revision.number)
    }

    pub(super) fn next_subject(&mut self) -> u32 {
        self.subjects_given += 1;
        self.subjects_given
    }

    /// A lot's record, which begins here if the lot is new.
    pub(super) fn lot_mut(&mut self, lot: BookingId) -> &mut TrackedLot {
        while self.lots.len() <= lot.lot().into() {
            let id = self.next_subject();
            self.lots.push(TrackedLot { id, ..TrackedLot::default() });
        }
        &mut self.lots[usize::from(lot.lot())]
    }

    /// What an id stands for.
    pub fn subject(&self, id: u32) -> Option<Subject> {
        let lot = self.lots.iter().position(|lot| lot.id == id);
        lot.map(|index| Subject::Lot(self.booking.with_lot(index as u8)))
            .or_else(|| self.jobs.iter().position(|job| job.id == id).map(Subject::Job))
            .or_else(|| self.transfers.iter().position(|leg| leg.id == id).map(Subject::Transfer))
            .or_else(|| {
                self.rejections.iter().position(|rejection| rejection.id == id).map(Subject::Rejection)
            })
            .or_else(|| self.held.iter().position(|held| held.id == id).map(Subject::HeldReport))
    }

    /// The members that see a subject. The order itself is seen by all that have been offered a current job.
    pub(super) fn members_of(&self, subject: u32) -> Vec<MemberId> {
        let of_job = |id| self.job(id).map(|job| job.member.clone()).into_iter().collect();
        let mut members: Vec<MemberId> = match self.subject(subject) {
            Some(Subject::Lot(_)) => Vec::new(),
            Some(Subject::Job(_)) => of_job(subject),
            Some(Subject::Rejection(r)) => of_job(self.rejections[r].job),
            Some(Subject::HeldReport(h)) => of_job(self.held[h].job),
            Some(Subject::Transfer(x)) => {
                let leg = &self.transfers[x];
                let knows = |id: &MemberId| {
                    leg.ready_at != 0 && leg.from.keeper == Account::Member(id.clone())
                        || self.was_offered_to(id)
                };
                let ends = [&leg.from.keeper, &leg.to.keeper].into_iter().filter(|keeper| !keeper.is_buyer());
                ends.map(|keeper| MemberId::trusted(keeper.id())).filter(knows).collect()
            }
            None => self
                .jobs
                .iter()
                .filter(|job| job.was_offered && job.is_current())
                .map(|job| job.member.clone())
                .collect(),
        };
        members.sort();
        members.dedup();
        members
    }

    pub(super) fn was_offered_to(&self, member: &MemberId) -> bool {
        self.jobs.iter().any(|job| job.was_offered && job.member == *member)
    }

    /// Adds an event for those who see its subject.
    pub(super) fn log(&mut self, at: i64, subject: u32, summary: Message) -> &mut TimelineEvent {
        self.events_given += 1;
        let index = self.timeline.len();
        self.timeline.push(Arc::new(TimelineEvent {
            number: self.events_given,
            at,
            subject,
            members: self.members_of(subject),
            summary: summary.bare(),
            action: None,
            author: None,
            uploader: None,
            text: String::new(),
            files: Vec::new(),
        }));
        Arc::make_mut(&mut self.timeline[index])
    }
}

/// What a step is about, with its index in the traveller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A lot.
    Lot(BookingId),
    /// A job.
    Job(usize),
    /// A transfer.
    Transfer(usize),
    /// A rejection of parts.
    Rejection(usize),
    /// A report that awaits confirmation.
    HeldReport(usize),
}
