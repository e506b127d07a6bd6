//! Disputes: the member's answer, the ruling, and their protection from corrections.

use super::explained;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::capacity::registry::Role;
use crate::command::Caller;
use crate::ledger::*;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::sync::Arc;

/// Most unresolved disputes of one party.
const OPEN_DISPUTES_MAX: i64 = 100;

fn check_open(dispute: &Dispute) -> Result<(), Refusal> {
    let accepted = msg!("accepted-open-dispute", "an open dispute; this one is already resolved");
    match dispute.resolved_at {
        None => Ok(()),
        Some(_) => Err(Refusal::of_field(Reason::WrongStatus, "entry_id", dispute.entry.id, accepted)),
    }
}

impl State {
    /// When the answer to a dispute is due. From format 19, it follows the holidays of the plant that did the work.
    fn hearing_ends(&self, dispute: &Dispute) -> i64 {
        let item = &dispute.entry.item;
        let station = item.machine.as_ref().and_then(|machine| self.stations().get(machine));
        let any_plant = || self.plants().values().find(|plant| Some(&plant.member) == item.member.as_ref());
        let plant = station.map(|station| &station.machine.plant).or_else(|| Some(&any_plant()?.id));

        self.answer_by(plant.filter(|_| self.has(Feature::PlantHearingHours) && dispute.account.is_buyer()))
    }

    pub(crate) fn open_dispute(
        &mut self,
        account: Account,
        entry: Arc<LedgerEntry>,
        reason: String,
    ) -> Result<(), Refusal> {
        if account.id().is_empty() || entry.posting(&account).is_none() {
            return Err(Refusal::unknown("entry_id", entry.id));
        }
        explained("reason", &reason)?;
        let disputes = &self.ledger.disputes;
        if disputes.get(&(entry.id, account.clone())).is_some() {
            return Err(Refusal::of_field(
                Reason::AlreadyExists,
                "entry_id",
                entry.id,
                msg!("accepted-undisputed-line", "a line that you have not disputed before"),
            ));
        }
        let open =
            disputes.values().filter(|dispute| dispute.account == account && dispute.resolved_at.is_none());
        within("open disputes (count)", open.count() as i64 + 1, 0, OPEN_DISPUTES_MAX)?;
        let (opened_at, resolution) = (self.now, String::new());
        let dispute =
            Dispute { account, entry, reason, opened_at, resolved_at: None, credit_fen: 0, resolution };
        let hearing = Hearing { answer_by: self.hearing_ends(&dispute), ..self.ledger.hearing(&dispute) };
        let summary = msg!("event-dispute-opened", "Entry {entry} is disputed", entry = dispute.entry.id);
        self.update_dispute(&dispute, hearing, &summary, &dispute.reason);
        Ok(())
    }

    /// Stores a dispute, and notifies those of its parties and the operators who did not make the change.
    fn update_dispute(&mut self, dispute: &Dispute, hearing: Hearing, summary: &Message, text: &str) {
        self.ledger.put_dispute(Arc::new(dispute.clone()));
        if !self.has(Feature::Accounting) {
            return;
        }
        self.ledger.accounting.put_hearing(hearing);
        let author = self.actor().and_then(|actor| Account::of(&actor.caller)).unwrap_or(Account::Fee);
        let readers = [dispute.account.clone(), Account::Fee]
            .into_iter()
            .chain(dispute.respondent().cloned().map(Account::Member));
        for reader in readers.filter(|reader| *reader != author) {
            self.on_billing_notice(&reader, summary, dispute.entry.item.booking, text);
        }
    }

    fn dispute(&self, entry: u64, account: Account) -> Result<Dispute, Refusal> {
        let dispute = self.ledger.disputes.get(&(entry, account));
        dispute.map(|dispute| Dispute::clone(dispute)).ok_or_else(|| Refusal::unknown("entry_id", entry))
    }

    pub(super) fn answer_dispute(&mut self, caller: &Caller, answer: DisputeAnswer) -> Result<(), Refusal> {
        let may_answer = |dispute: &&Arc<Dispute>| {
            let member = dispute.respondent().cloned().map(Account::Member);
            member.is_some() && (caller.role == Role::Operator || Account::of(caller) == member)
        };
        let dispute = self.ledger.buyers_dispute(answer.entry).filter(may_answer);
        check_open(dispute.ok_or_else(|| Refusal::unknown("entry_id", answer.entry))?)?;
        explained("answer", &answer.text)?;
        self.note_answer(answer.entry, answer.text);
        Ok(())
    }

    /// Stores the member's answer to a buyer's dispute.
    pub(crate) fn note_answer(&mut self, entry: u64, answer: String) {
        if let Some(dispute) = self.ledger.buyers_dispute(entry).cloned() {
            let hearing =
                Hearing { answer: answer.clone(), answered_at: self.now, ..self.ledger.hearing(&dispute) };
            let summary =
                msg!("event-dispute-answered", "The member answered the dispute of entry {entry}", entry);
            self.update_dispute(&dispute, hearing, &summary, &answer);
        }
    }

    pub(super) fn resolve_dispute(&mut self, resolution: Resolution) -> Result<(), Refusal> {
        let Resolution { account, entry, credit_fen, from_alliance, remaining_fen, text } = resolution;
        within("credit_fen", credit_fen, 0, AMOUNT_MAX_FEN)?;
        explained("resolution", &text)?;
        let dispute = self.dispute(entry, account)?;
        check_open(&dispute)?;
        let dispute =
            Dispute { resolved_at: Some(self.now), credit_fen, resolution: text.clone(), ..dispute };
        let item = Item { note: text, ..dispute.entry.item.follow_up(Kind::DisputeCredit, entry) };
        let mut hearing = self.ledger.hearing(&dispute);
        hearing.credit_entry = if self.on_ruling(&dispute, from_alliance)? || credit_fen == 0 {
            0
        } else if from_alliance || !dispute.is_of_charge() {
            hearing.alliance_fen += credit_fen;
            self.credit_from_alliance(&dispute, item, remaining_fen)
        } else {
            self.waive(&dispute.entry, item, credit_fen, remaining_fen)?
        };
        let summary = msg!(
            "event-dispute-ruled",
            "Entry {entry} was ruled on, with a credit of {credit_fen} fen",
            entry,
            credit_fen
        );
        self.update_dispute(&dispute, hearing, &summary, &dispute.resolution);
        Ok(())
    }

    /// Whether a party's dispute of an entry is open.
    pub(crate) fn is_disputed(&self, entry: u64, account: &Account) -> bool {
        self.ledger
            .disputes
            .get(&(entry, account.clone()))
            .is_some_and(|dispute| dispute.resolved_at.is_none())
    }

    /// Ends a dispute that stands for a rejection. The scrap rules post its credit.
    pub(crate) fn end_dispute(&mut self, entry: u64, account: &Account, credit_fen: i64, why: &str) {
        if let Ok(dispute) = self.dispute(entry, account.clone()) {
            let resolution = why.replace(['\r', '\n', '\t'], " ");
            self.ledger.put_dispute(Arc::new(Dispute {
                resolved_at: Some(self.now),
                credit_fen,
                resolution,
                ..dispute
            }));
        }
    }

    pub(super) fn reverse_ruling(&mut self, reversal: RulingReversal) -> Result<(), Refusal> {
        let RulingReversal { account, entry, credit, reason } = reversal;
        explained("reason", &reason)?;
        let dispute = self.dispute(entry, account)?;
        let mut hearing = self.ledger.hearing(&dispute);
        // Another ruling may have come since the leader read the credit. One from before format 17 does not know its entry.
        let credit =
            credit.filter(|credit| dispute.credit_fen > 0 && [0, credit.id].contains(&hearing.credit_entry));
        let is_taken_back = dispute.resolved_at.is_some() && self.on_ruling_reversed(&dispute)?;
        let credit = credit.filter(|_| !is_taken_back);
        if dispute.resolved_at.is_none() || dispute.credit_fen > 0 && credit.is_none() && !is_taken_back {
            let accepted = msg!(
                "accepted-resolved-dispute",
                "a resolved dispute; this one is open, or has just changed"
            );
            return Err(Refusal::of_field(Reason::WrongStatus, "entry_id", entry, accepted));
        }
        if let Some(credit) = credit
            && self.reverse_credit(&dispute, &credit, reason.clone())?
        {
            hearing.alliance_fen = (hearing.alliance_fen - dispute.credit_fen).max(0);
        }
        let dispute = Dispute { resolved_at: None, credit_fen: 0, resolution: String::new(), ..dispute };
        let summary = msg!(
            "event-ruling-reversed",
            "The ruling on entry {entry} was taken back; the dispute is open again",
            entry
        );
        self.update_dispute(
            &dispute,
            Hearing { credit_entry: 0, answer_by: self.hearing_ends(&dispute), ..hearing },
            &summary,
            &reason,
        );
        Ok(())
    }

    /// The disputes that bind an operation's charge: the buyer's, and those that gave the member a credit.
    pub(crate) fn disputes_of(&self, lot: BookingId, operation: u32) -> impl Iterator<Item = &Arc<Dispute>> {
        let charge = (Kind::Machining, Some(lot.whole()), u32::from(lot.lot()), operation);
        self.ledger.disputes.values().filter(move |dispute| {
            let item = &dispute.entry.item;
            (item.kind, item.booking, item.lot, item.operation) == charge
                && !self.is_of_line(&dispute.entry)
                && (dispute.account.is_buyer() || dispute.credit_fen > 0)
        })
    }

    /// What is posted for an operation's time, less the credits that its member has paid.
    pub(super) fn machining_fen(&self, lot: BookingId, operation: u32) -> i64 {
        self.work(lot, operation)
            .and_then(|work| work.machining.posted)
            .map_or(0, |posted| posted.split.gross_fen)
    }

    /// Under the fulfilment rules, refuses a correction that has just changed a disputed charge or gone against a ruling.
    pub(super) fn check_correction(
        &self,
        lot: BookingId,
        operation: u32,
        was_fen: i64,
    ) -> Result<(), Refusal> {
        let fen = self.machining_fen(lot, operation);
        for dispute in self.disputes_of(lot, operation).filter(|_| self.has_fulfilment_rules()) {
            let entry = dispute.entry.id;
            let refunded_fen =
                if dispute.account.is_buyer() { self.ledger.hearing(dispute).alliance_fen } else { 0 };
            let accepted = if dispute.resolved_at.is_none() {
                msg!(
                    "accepted-undisputed-operation",
                    "an operation without an open dispute; give the right times in your answer to the dispute of entry {entry}",
                    entry
                )
            } else if fen > was_fen || fen < refunded_fen.min(was_fen) {
                msg!(
                    "accepted-within-ruling",
                    "times that leave the ruling on entry {entry} intact; only the operator can take that ruling back",
                    entry
                )
            } else {
                continue;
            };
            return Err(Refusal::of_field(Reason::WrongStatus, "booking_id", lot, accepted));
        }
        Ok(())
    }
}
