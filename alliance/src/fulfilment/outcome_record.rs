//! The outcome record: what the rules for fair outcomes record about a booking, beside its traveller.
//!
//! The traveller's types are released and cannot grow. A booking follows the fair rules exactly if it has an outcome record.

use super::action::Action;
use super::job::Remedy;
use super::transfer::Stop;
use crate::base::id::{BookingId, MemberId};
use crate::ledger::{Account, Slot};

/// What a disagreement is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum DisagreementKind {
    Count,
    Unsent,
    Quality,
    FirstArticle,
    Finished,
    Damages,
    SentEarlier,
}

/// Two parties' records of one subject contradict each other. Pieces are those that arrived, or that are good.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disagreement {
    /// The transfer, rejection or job.
    pub subject: u32,
    /// The lot.
    pub lot: BookingId,
    /// What it is about.
    pub kind: DisagreementKind,
    /// Who says that the pieces arrived, or are good.
    pub supplier: Account,
    /// Its count.
    pub supplier_pieces: u32,
    /// Who says otherwise.
    pub objector: Account,
    /// Its count.
    pub objector_pieces: u32,
    /// When it was opened.
    pub opened_at: i64,
    /// When it becomes the operator's turn.
    pub answer_by: i64,
    /// It is the operator's turn.
    pub is_escalated: bool,
    /// When it was settled; 0 while it is open.
    pub settled_at: i64,
    /// The settled count.
    pub settled_pieces: u32,
    /// Who bears the missing pieces and the delay.
    pub liable: Option<Account>,
}

/// A demand that takes effect once the other party concedes or an operator rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartyClaim {
    /// The transfer, rejection or job.
    pub subject: u32,
    /// The lot.
    pub lot: BookingId,
    /// Damages, or an earlier sending.
    pub kind: DisagreementKind,
    /// Who claims.
    pub claimant: Account,
    /// Who is asked to concede.
    pub respondent: Account,
    /// The claimed damages.
    pub fen: i64,
    /// The claimed time of a sending.
    pub sent_at: i64,
    /// When it was made.
    pub opened_at: i64,
    /// When it becomes the operator's turn.
    pub answer_by: i64,
    /// It is the operator's turn.
    pub is_escalated: bool,
    /// When it was settled; 0 while it is open.
    pub settled_at: i64,
    /// The damages that were paid.
    pub awarded_fen: i64,
    /// Who bears it, if it was granted.
    pub liable: Option<Account>,
}

/// Pieces that are written off after an operation. A later ruling or count replaces it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The transfer or rejection; the job, for blanks that never came.
    pub subject: u32,
    /// The lot.
    pub lot: BookingId,
    /// The last operation that had the pieces.
    pub operation: u32,
    /// How many.
    pub pieces: u32,
    /// Who bears what was spent on them.
    pub payer: Account,
    /// They are blanks that never came, so nobody worked on them.
    pub is_unworked: bool,
}

/// How a count of pieces changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum MovementKind {
    Sent,
    Received,
    Made,
    Scrapped,
    Lost,
    Rejected,
    Returned,
}

/// One line of a lot's account of pieces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Movement {
    /// The lot.
    pub lot: BookingId,
    /// When it was recorded.
    pub at: i64,
    /// What happened.
    pub kind: MovementKind,
    /// Where.
    pub stop: Stop,
    /// How many; negative in a counter-entry.
    pub pieces: i64,
    /// The transfer, job or rejection.
    pub subject: u32,
    /// For made and scrapped pieces: index in the route.
    pub operation: u32,
    /// It is about material that the lot no longer uses, and cannot be corrected.
    pub is_final: bool,
}

/// What a lot waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum WaitReason {
    Material,
    Answer,
    NewPlace,
    Start,
    Finish,
    Trip,
    OutsideStep,
    Delivery,
    Disagreement,
}

/// Whom a lot waits for, from some time until the next turn begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    /// Its beginning.
    pub from: i64,
    /// The party; the fee account for the alliance.
    pub party: Account,
    /// What for.
    pub reason: WaitReason,
    /// The next operation.
    pub operation: u32,
    /// The subject whose disagreement decides the party; 0 for none.
    pub disputed: u32,
    /// The time is beyond the party's allowance.
    pub is_overdue: bool,
}

/// Time that is recorded against a party.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delay {
    /// The party; the fee account for the alliance, and while a disagreement is open.
    pub party: Account,
    /// What the lot waited for.
    pub reason: WaitReason,
    /// The next operation at that time.
    pub operation: u32,
    /// The subject whose disagreement decides the party; 0 for none.
    pub disputed: u32,
    /// How long.
    pub seconds: i64,
}

/// A lot has lost its place in the plan. The time from each old start to the new one is the party's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setback {
    /// Who caused it.
    pub party: Account,
    /// The subject whose disagreement decides the party; 0 for none.
    pub disputed: u32,
    /// The start of each operation before; 0 for one that had no place.
    pub starts: Vec<i64>,
}

/// What the outcome record knows of one lot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct LotRecord {
    /// Whom it waits for until something happens, earliest first.
    pub turns: Vec<Turn>,
    /// Until when `delays` are counted.
    pub counted_until: i64,
    /// Time beyond allowances.
    pub delays: Vec<Delay>,
    /// Oldest first.
    pub setbacks: Vec<Setback>,
    /// The promise that the delays count against.
    pub promised_by: i64,
    /// The start of the running operation; 0 if none runs.
    pub running_since: i64,
    /// The end of its allowance.
    pub finish_by: i64,
    /// What the first operation had scrapped when the lot last started again with new material.
    pub scrapped_before: u32,
    /// The parts that the buyer had when it last accepted or rejected some.
    pub inspected: u32,
    /// The parts were accepted by silence.
    pub is_acceptance_assumed: bool,
    /// The buyer has stopped the running operation, whose plant can state its count until then; else 0.
    pub stop_by: i64,
}

/// Why money passes between a member and the alliance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PaymentCause {
    /// A plant is brought up to its own rates.
    OwnRates,
    /// The share of a party at fault in what a lot costs above its promise.
    ExtraCost,
    /// A trip on the route.
    Trip,
    /// A trip that a move added.
    Detour,
    /// Work on pieces that another party lost or spoiled.
    Loss,
    /// A share of the late credit.
    Delay,
}

/// What the alliance has paid an account for one cause; negative if the account has paid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CausedPayment {
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Why.
    pub cause: PaymentCause,
    /// A member, or the transport account.
    pub account: Account,
    /// The amount, without VAT.
    pub fen: i64,
}

/// The most that a member earns for an operation that it has given up once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PayLimit {
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// The member.
    pub member: MemberId,
    /// Its price at that time.
    pub fen: i64,
}

/// A fee for freed time that the buyer pays only if it turns out to be at fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeferredFee {
    /// The transfer in disagreement, or the lot that the buyer's exclusion has left without a plant.
    pub subject: u32,
    /// The time and its fee.
    pub slot: Slot,
}

/// A fact about a job or a rejection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    /// Job: it has made an early counter that was not approved.
    EarlyCounter,
    /// Job: it is so far behind that the buyer may stop it.
    Stalled,
    /// Job: its last first article was rejected.
    FirstArticleRejected,
    /// Rejection: silence granted the credit.
    CreditAssumed,
    /// Rejection: its pieces go back with the transfer `other`.
    Returned,
    /// Rejection: the pieces that were good after all return to the buyer with the transfer `other`.
    Redelivered,
    /// Job: the buyer cancelled while its operation `other` ran, so its plant can claim finished pieces.
    Interrupted,
    /// Rejection: a ruling on its dispute has reduced the price of its pieces.
    Discounted,
    /// Rejection: the next remake is for its `other` pieces alone. The buyer decides about other missing ones.
    RemakeAlone,
    /// Rejection: the buyer needs the pieces.
    WantsRemake,
    /// Rejection: the buyer does not need them.
    WantsCredit,
    /// Job: its plant had bought `other` blanks when an amendment asked it again.
    BoughtBlanks,
}

/// A fact about a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The subject.
    pub subject: u32,
    /// The fact.
    pub kind: MarkKind,
    /// A second subject; 0 for none.
    pub other: u32,
}

/// The company that does an outside step.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Processor {
    /// Its name.
    pub name: String,
    /// Its address.
    pub address: String,
    /// Whom to ask.
    pub contact_name: String,
    /// Their phone number.
    pub contact_phone: String,
}

/// An outside step with its company.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedStop {
    /// The step, and who answers for it.
    pub stop: Stop,
    /// The company.
    pub processor: Processor,
}

/// The step behind a timeline event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TakenStep {
    /// The event's number.
    pub event: u32,
    /// The step.
    pub action: Action,
}

/// The record of one booking under the fair rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutcomeRecord {
    /// The whole booking.
    pub booking: BookingId,
    /// One per lot.
    pub lots: Vec<LotRecord>,
    /// The latest of each subject.
    pub disagreements: Vec<Disagreement>,
    /// Oldest first.
    pub losses: Vec<Loss>,
    /// Oldest first.
    pub movements: Vec<Movement>,
    /// What is posted besides the booking's charges.
    pub payments: Vec<CausedPayment>,
    /// Limits for members that gave work up.
    pub pay_limits: Vec<PayLimit>,
    /// Fees that wait for a decision.
    pub fees: Vec<DeferredFee>,
    /// Facts about jobs and rejections.
    pub marks: Vec<Mark>,
    /// Named outside steps.
    pub processors: Vec<NamedStop>,
    /// Oldest first.
    pub claims: Vec<PartyClaim>,
    /// The timeline's steps that only the fair rules have. From format 19.
    pub steps: Vec<TakenStep>,
}

impl Disagreement {
    /// Whether it waits for a concession or a ruling.
    pub fn is_open(&self) -> bool {
        self.settled_at == 0
    }

    /// Whether the two counts differ and nothing has settled that.
    pub fn is_about_pieces(&self) -> bool {
        self.is_open() && self.supplier_pieces != self.objector_pieces
    }
}

impl PartyClaim {
    /// Whether it waits for a concession or a ruling.
    pub fn is_open(&self) -> bool {
        self.settled_at == 0
    }
}

impl LotRecord {
    /// The turn at a time.
    pub fn turn_at(&self, at: i64) -> Option<&Turn> {
        self.turns.iter().rfind(|turn| turn.from <= at)
    }

    /// Adds time to a party's record.
    pub(super) fn record(&mut self, delay: Delay) {
        let is_same = |known: &&mut Delay| **known == Delay { seconds: known.seconds, ..delay.clone() };
        match self.delays.iter_mut().find(is_same) {
            _ if delay.seconds <= 0 => {}
            Some(known) => known.seconds += delay.seconds,
            None => self.delays.push(delay),
        }
    }

    /// Counts the turns until `now`.
    pub(super) fn count_until(&mut self, now: i64) {
        let ends = self.turns.iter().skip(1).map(|next| next.from).chain([now]);
        for (turn, end) in self.turns.clone().into_iter().zip(ends.collect::<Vec<_>>()) {
            let Turn { from, party, reason, operation, disputed, is_overdue } = turn;
            let seconds = (end.min(now) - from.max(self.counted_until)).max(0);
            if matches!(reason, WaitReason::Answer | WaitReason::Disagreement) && self.running_since != 0 {
                self.finish_by += seconds;
            }
            // Late dispatch is recorded when the parts leave, because many plants never report it.
            if is_overdue && reason != WaitReason::Delivery {
                self.record(Delay { party, reason, operation, disputed, seconds });
            }
        }
        self.counted_until = self.counted_until.max(now);
    }

    /// The delays until `now`, with those that no entry has counted yet.
    pub fn delays_at(&self, now: i64) -> Vec<Delay> {
        let mut record = self.clone();
        record.count_until(now);
        record.delays
    }
}

impl OutcomeRecord {
    pub(super) fn new(booking: BookingId) -> OutcomeRecord {
        OutcomeRecord {
            booking,
            lots: Vec::new(),
            disagreements: Vec::new(),
            losses: Vec::new(),
            movements: Vec::new(),
            payments: Vec::new(),
            pay_limits: Vec::new(),
            fees: Vec::new(),
            marks: Vec::new(),
            processors: Vec::new(),
            claims: Vec::new(),
            steps: Vec::new(),
        }
    }

    /// A lot's record, unless the lot is new in the present entry.
    pub fn lot(&self, lot: BookingId) -> Option<&LotRecord> {
        self.lots.get(usize::from(lot.lot()))
    }

    pub(super) fn lot_mut(&mut self, lot: BookingId) -> &mut LotRecord {
        let index = usize::from(lot.lot());
        self.lots.resize(self.lots.len().max(index + 1), LotRecord::default());
        &mut self.lots[index]
    }

    /// A subject's latest disagreement.
    pub fn disagreement(&self, subject: u32) -> Option<&Disagreement> {
        self.disagreements.iter().find(|found| found.subject == subject)
    }

    /// The same, if it is open.
    pub fn open_disagreement(&self, subject: u32) -> Option<&Disagreement> {
        self.disagreement(subject).filter(|found| found.is_open())
    }

    pub(super) fn disagreement_mut(&mut self, subject: u32) -> Option<&mut Disagreement> {
        self.disagreements.iter_mut().find(|found| found.subject == subject)
    }

    /// A subject's open claim. An open disagreement about the subject is settled first, and hides it.
    pub fn open_claim(&self, subject: u32) -> Option<&PartyClaim> {
        let open = self.claims.iter().find(|claim| claim.subject == subject && claim.is_open());
        open.filter(|_| self.open_disagreement(subject).is_none())
    }

    /// What the buyer has asked for with a rejection.
    pub fn wanted_remedy(&self, rejection: u32) -> Option<Remedy> {
        let remake = self.mark(rejection, MarkKind::WantsRemake).map(|_| Remedy::Remake);
        remake.or(self.mark(rejection, MarkKind::WantsCredit).map(|_| Remedy::Credit))
    }

    /// The pieces that are written off for a subject.
    pub fn lost(&self, subject: u32) -> u32 {
        self.losses.iter().filter(|loss| loss.subject == subject).map(|loss| loss.pieces).sum()
    }

    pub(super) fn mark(&self, subject: u32, kind: MarkKind) -> Option<&Mark> {
        self.marks.iter().find(|mark| (mark.subject, mark.kind) == (subject, kind))
    }

    pub(super) fn set_mark(&mut self, subject: u32, kind: MarkKind, other: u32) {
        self.clear_mark(subject, kind);
        self.marks.push(Mark { subject, kind, other });
    }

    pub(super) fn clear_mark(&mut self, subject: u32, kind: MarkKind) {
        self.marks.retain(|mark| (mark.subject, mark.kind) != (subject, kind));
    }

    /// The company that does an outside step, if it is named.
    pub fn processor(&self, stop: &Stop) -> Option<&Processor> {
        self.processors.iter().find(|named| named.stop == *stop).map(|named| &named.processor)
    }
}
