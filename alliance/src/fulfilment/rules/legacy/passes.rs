//! Where the basic rules begin: a step, a report, and the pass after every entry.

use super::*;

impl State {
    /// Applies a permitted step.
    pub(in crate::fulfilment) fn take_basic_step(
        &mut self,
        t: &mut Traveller,
        subject: Subject,
        act: &Act,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        self.assert_replay();
        match (subject, act.action) {
            (Subject::Transfer(x), Action::Send) => self.send(t, x, act)?,
            (Subject::Transfer(x), _) => self.receive(t, x, act.pieces)?,
            (Subject::Lot(id), Action::AcceptParts) => self.accept_parts(t, id),
            (Subject::Lot(id), Action::RejectParts) => self.reject_parts(t, id, act)?,
            (Subject::Rejection(r), Action::Remake) => self.make_good(t, r, Remedy::Remake, layout)?,
            (Subject::Rejection(r), Action::Credit) => self.make_good(t, r, Remedy::Credit, layout)?,
            (Subject::Rejection(r), _) => self.object(t, r, act)?,
            _ => self.take_step(t, subject, act)?,
        }
        Ok(())
    }

    /// Moves a lot's pieces after a report on operation `k`, in which `lost` were scrapped.
    pub(in crate::fulfilment) fn track_basic_report(
        &self,
        t: &mut Traveller,
        was: &Booking,
        lot: &Booking,
        k: u32,
        lost: u32,
    ) {
        self.assert_replay();
        if lot.steps[k as usize].is_planned() && i64::from(lost) >= was.pieces_at(k) {
            self.restart_lot(t, lot, k);
        }
        self.reconcile_transfers(t, lot);
    }

    pub(in crate::fulfilment) fn reconcile_basic_lot(&mut self, t: &mut Traveller, lot: &Booking) {
        self.assert_replay();
        self.reconcile_transfers(t, lot);
        self.post_basic_payouts(t, lot);
        self.reconcile_acceptance(t, lot);
        reconcile::trim_transfers(t, |leg| leg.lot == lot.id && leg.received_at != 0);
    }

    /// Adds a timeline event for each dispute that has left the to-do list.
    pub(in crate::fulfilment) fn log_resolved_disputes(&self, t: &mut Traveller, old_todos: &[Todo]) {
        self.assert_replay();
        for r in 0..t.rejections.len() {
            let Rejection { id, disputed_entry, .. } = t.rejections[r];
            let asks_for_ruling =
                |todo: &Todo| todo.kind == TodoKind::ResolveDispute && todo.subject == id && !todo.is_waiting;
            if !old_todos.iter().any(asks_for_ruling) || t.todos.iter().any(asks_for_ruling) {
                continue;
            }

            let dispute = self.ledger.disputes().get(&(disputed_entry, t.account()));
            let fen = dispute.map_or(0, |dispute| dispute.credit_fen);
            let summary = msg!(
                "event-dispute-resolved",
                "The operator resolved the dispute with a credit of {fen} fen",
                fen
            );
            t.log(self.now, id, summary);
        }
    }
}
