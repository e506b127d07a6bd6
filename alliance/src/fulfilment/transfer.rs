//! Transfers of material and parts.

use crate::base::id::{BookingId, PlantId};
use crate::ledger::Account;

/// Who arranges a transfer, and is paid if it is priced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Arranger {
    /// The sender.
    Sender,
    /// The receiver.
    Receiver,
    /// A carrier of the alliance.
    Alliance,
}

/// What a transfer carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cargo {
    /// Raw material.
    Material,
    /// Partly machined pieces.
    Workpieces,
    /// Finished parts.
    Parts,
    /// What goes back after a cancellation or an amendment.
    Return,
}

/// One end of a transfer: a plant, an outside step, or else the buyer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stop {
    /// The plant, if it is one.
    pub plant: Option<PlantId>,
    /// The outside step, if it is one.
    pub outside_step: String,
    /// The company that answers for the pieces there.
    pub keeper: Account,
}

/// One leg of a lot's way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    /// Its id as a subject.
    pub id: u32,
    /// The lot.
    pub lot: BookingId,
    /// It carries the lot's present pieces. Others carry lost, surplus or additional ones.
    pub is_on_route: bool,
    /// Its destination on the route: 2k + 1 is operation k, and 2k the outside step before it. The buyer comes last.
    pub position: u32,
    /// What it carries.
    pub cargo: Cargo,
    /// The sender.
    pub from: Stop,
    /// The receiver.
    pub to: Stop,
    /// Pieces sent, or to send.
    pub pieces: u32,
    /// Pieces received.
    pub pieces_received: u32,
    /// Since when the pieces can leave; 0 until then.
    pub ready_at: i64,
    /// When it should leave; 0 while unscheduled.
    pub send_by: i64,
    /// When it should arrive; 0 while unscheduled.
    pub due: i64,
    /// When it left; 0 until then.
    pub sent_at: i64,
    /// When it arrived; 0 until then.
    pub received_at: i64,
    /// Nobody reported that it left.
    pub is_sending_implied: bool,
    /// Nobody signed for it.
    pub is_receipt_implied: bool,
    /// Who arranges it.
    pub arranged_by: Arranger,
    /// The carrier.
    pub carrier: String,
    /// Its tracking number.
    pub tracking_number: String,
    /// Its price.
    pub price_fen: i64,
    /// Who pays for it, if a move added it to the route.
    pub payer: Option<Account>,
}

impl Stop {
    /// Whether it is the buyer's own address.
    pub fn is_buyer(&self) -> bool {
        self.plant.is_none() && self.outside_step.is_empty()
    }
}

impl Transfer {
    pub(super) fn new(id: u32, lot: BookingId, cargo: Cargo, from: Stop, to: Stop) -> Transfer {
        Transfer {
            id,
            lot,
            is_on_route: true,
            position: 0,
            cargo,
            from,
            to,
            pieces: 0,
            pieces_received: 0,
            ready_at: 0,
            send_by: 0,
            due: 0,
            sent_at: 0,
            received_at: 0,
            is_sending_implied: false,
            is_receipt_implied: false,
            arranged_by: Arranger::Sender,
            carrier: String::new(),
            tracking_number: String::new(),
            price_fen: 0,
            payer: None,
        }
    }

    /// The account that is paid for it.
    pub(super) fn arranger(&self) -> Account {
        match self.arranged_by {
            Arranger::Sender => self.from.keeper.clone(),
            Arranger::Receiver => self.to.keeper.clone(),
            Arranger::Alliance => Account::Transport,
        }
    }

    /// Marks it as sent and received: in full, unless somebody has signed for a part.
    pub(super) fn imply_receipt(&mut self, now: i64) {
        if self.sent_at == 0 {
            (self.sent_at, self.is_sending_implied) = (now, true);
        }
        if self.received_at == 0 && self.pieces_received > 0 {
            self.received_at = now;
        } else if self.received_at == 0 {
            (self.received_at, self.pieces_received, self.is_receipt_implied) = (now, self.pieces, true);
        }
    }
}
