//! Logging delivery notes, which statements show after the traveller is purged.

use super::*;
use crate::ledger::detail::{Annotation, DeliveryNote, Fact};

/// The note of a transfer that has taken a member's work to another company.
fn note_of(leg: &Transfer) -> Option<DeliveryNote> {
    let is_work = matches!(leg.cargo, Cargo::Workpieces | Cargo::Parts);
    let leaves_member = matches!(leg.from.keeper, Account::Member(_)) && leg.from.keeper != leg.to.keeper;

    (leg.sent_at != 0 && is_work && leaves_member).then(|| DeliveryNote {
        transfer: leg.id,
        operation: leg.operation(),
        pieces: leg.pieces,
        sent_at: leg.sent_at,
    })
}

fn annotation(leg: &Transfer, note: DeliveryNote) -> Annotation {
    let buyer = Some(leg.to.keeper.clone()).filter(Account::is_buyer);
    let readers = buyer.into_iter().chain([leg.from.keeper.clone()]).collect();

    Annotation { lot: leg.lot, readers, fact: Fact::Delivery(note) }
}

impl Traveller {
    /// The delivery notes of its present pieces.
    pub fn delivery_notes(&self) -> impl Iterator<Item = Annotation> {
        self.transfers
            .iter()
            .filter(|leg| leg.is_on_route)
            .filter_map(|leg| Some(annotation(leg, note_of(leg)?)))
    }
}

impl State {
    /// Logs the notes that an edit has added, recounted or withdrawn.
    pub(super) fn log_delivery_notes(&mut self, old: &Traveller, new: &Traveller) {
        for leg in &new.transfers {
            let Some(note) = note_of(leg) else { continue };
            let was = old.transfers.iter().find(|it| it.id == leg.id).and_then(note_of);
            if was.is_none_or(|was| was.pieces != note.pieces) {
                self.annotate(annotation(leg, note));
            }
        }

        for leg in &old.transfers {
            let Some(note) = note_of(leg) else { continue };
            // A received transfer that is gone was only trimmed from the history.
            let kept = new.transfers.iter().find(|it| it.id == leg.id);
            if kept.map_or(leg.received_at == 0, |it| it.sent_at == 0) {
                self.annotate(annotation(leg, DeliveryNote { pieces: 0, ..note }));
            }
        }
    }
}
