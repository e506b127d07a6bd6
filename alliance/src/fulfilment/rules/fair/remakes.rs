//! The remedy that a buyer asks for, and remakes that are owed but not booked yet. The planner books those when it can.

use super::super::todos::Lines;
use super::*;
use crate::orders::arrange::Layout;

impl State {
    /// Whether the buyer can say with a rejection which remedy it wants.
    fn allows_wanted_remedy(&self, lot: BookingId) -> bool {
        self.applies(BookingRule::OwedRemakes, lot)
    }

    /// Rejects parts, and binds the plant to one remedy.
    pub(in crate::fulfilment::rules) fn reject_for_remedy(
        &mut self,
        caller: &Caller,
        act: &Act,
    ) -> Result<(), Refusal> {
        self.require(Feature::Claims, "wanted_remedy")?;
        let rejection = Act { pieces: act.count.unwrap_or(act.pieces), ..act.clone() };
        self.take_normal_step(caller, &rejection, &Layout::default())?;

        let kind = match act.wanted.filter(|_| self.allows_wanted_remedy(act.booking)) {
            Some(Remedy::Remake) => MarkKind::WantsRemake,
            Some(Remedy::Credit) => MarkKind::WantsCredit,
            _ => {
                let value = act.wanted.map(|remedy| format!("{remedy:?}").to_lowercase()).unwrap_or_default();
                let accepted = msg!(
                    "accepted-wanted-remedy",
                    "a remake or a credit; leave it out for a booking without price lines"
                );
                return Err(Refusal::of_field(Reason::InvalidField, "wanted_remedy", value, accepted));
            }
        };
        if let Some(id) = self.traveller(act.booking).and_then(|t| t.rejections.last()).map(|it| it.id) {
            self.record_mut(act.booking).set_mark(id, kind, 0);
        }
        Ok(())
    }

    /// Whether a rejection's remake has yet to be booked.
    pub fn is_remake_owed(&self, rejection: &Rejection) -> bool {
        self.applies(BookingRule::OwedRemakes, rejection.lot)
            && rejection.remedy == Some(Remedy::Remake)
            && self.record_of(rejection.lot).mark(rejection.id, MarkKind::RemakeAlone).is_some()
    }

    /// The bookings whose remake waits only for a place in the plan.
    pub fn owed_remakes(&self) -> Vec<BookingId> {
        self.todos(&Account::Fee)
            .filter(|todo| todo.kind == TodoKind::ResolveShort)
            .map(|todo| todo.lot)
            .collect()
    }

    /// Makes a rejection's debt follow its bad pieces, of which there were `bad_before`.
    pub(super) fn owe_remake(&mut self, t: &mut Traveller, r: usize, bad_before: u32) -> Result<(), Refusal> {
        let Rejection { id, lot, .. } = t.rejections[r];
        let outcome = self.record_of(lot);
        let bad = outcome.lost(id);
        let owed_before = outcome.mark(id, MarkKind::RemakeAlone).map_or(0, |mark| mark.other);
        // A lower count has cancelled any remake that was booked.
        let owed = if bad < bad_before { bad } else { owed_before + bad - bad_before };

        if bad > 0 {
            t.rejections[r].remedy = Some(Remedy::Remake);
        }
        if owed == 0 {
            self.record_mut(lot).clear_mark(id, MarkKind::RemakeAlone);
            return Ok(());
        }

        self.record_mut(lot).set_mark(id, MarkKind::RemakeAlone, owed);
        self.reopen_shortfall(t.booking)
    }

    pub(super) fn reopen_shortfall(&mut self, id: BookingId) -> Result<(), Refusal> {
        self.put_booking(Booking { accepted_short: false, ..Booking::clone(self.booking(&id)?) });
        Ok(())
    }

    /// Turns owed remakes into credits once the short delivery is accepted, by the buyer or by its timeout.
    pub(super) fn release_remakes(&mut self, t: &mut Traveller) {
        let is_accepted = self.bookings().get(&t.booking).is_some_and(|first| first.accepted_short);

        for rejection in t.rejections.iter_mut().filter(|_| is_accepted) {
            if self.is_remake_owed(rejection) {
                rejection.remedy = Some(Remedy::Credit);
                self.record_mut(rejection.lot).clear_mark(rejection.id, MarkKind::RemakeAlone);
            }
        }
    }

    /// While a remake is owed, the buyer and the operator wait for it, and nobody has to order it.
    pub(super) fn remake_todos(&self, t: &Traveller, all: &mut Vec<Todo>) {
        let Some(short) = all.iter_mut().find(|todo| todo.kind == TodoKind::ResolveShort) else { return };
        if !t.rejections.iter().any(|rejection| self.is_remake_owed(rejection)) {
            return;
        }

        short.is_waiting = true;
        let Todo { lot, subject, due, .. } = *short;
        Lines { all, lot, subject, operation: 0, plant: None }.add(
            &Account::Fee,
            TodoKind::ResolveShort,
            due,
            true,
        );
    }

    /// The remakes that replace what a lot has lost.
    fn remakes_of(&self, id: BookingId) -> Vec<Arc<Booking>> {
        let mut lots = self.lots(&id);
        lots.retain(|lot| lot.is_remake && lot.id > id && lot.status != Status::Cancelled);
        lots
    }

    pub(super) fn is_remade(&self, id: BookingId) -> bool {
        !self.remakes_of(id).is_empty()
    }

    pub(super) fn has_begun_remake(&self, id: BookingId) -> bool {
        self.remakes_of(id).iter().any(|lot| last_started(lot).is_some())
    }

    /// Cancels a lot's remakes, because pieces that they replace have turned up or are good. Refused once work has begun.
    pub(super) fn recall_remakes(&mut self, t: &mut Traveller, id: BookingId) -> Result<(), Refusal> {
        if !self.applies(BookingRule::OwedRemakes, id) {
            let message = msg!(
                "count-already-remade",
                "a remake replaces these pieces, so the count stands; dispute a charge instead"
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        }
        if self.has_begun_remake(id) {
            return Err(remake_begun());
        }

        for lot in self.remakes_of(id) {
            self.drop_remake(
                t,
                lot.id,
                msg!("event-remake-recalled", "The count was corrected, so the remake is cancelled"),
            )?;
        }
        self.reopen_shortfall(t.booking)
    }
}

pub(super) fn remake_begun() -> Refusal {
    let message = msg!(
        "count-remake-begun",
        "the remake of these pieces has started; the party that bore them can claim damages instead"
    );
    Refusal::new(Reason::WrongStatus, message)
}
