//! Applying what the planner's search has chosen: lots, moves and overtime in one entry.

use super::claims::no_rescue;
use super::types::{CLAIMS_MAX, Claim, PlanChange};
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Refusal, within};
use crate::base::window::Window;
use crate::command::{Caller, Command, Move, PlanFigures, PlanKind, Reply};
use crate::orders::arrange::{Change, Layout};
use crate::schedule::rules::unchanged;
use crate::state::State;

impl State {
    pub(crate) fn apply_plan_change(
        &mut self,
        caller: &Caller,
        planned: &PlanChange,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::Overtime, "overtime")?;
        // Format 18 has only overtime for one lot, with nothing moved out of it.
        let is_combined = self.has(Feature::CombinedOvertime);
        within(
            "option.overtime (count)",
            planned.claims.len() as i64,
            (!is_combined).into(),
            CLAIMS_MAX as i64,
        )?;

        match (&planned.command, planned.rescued) {
            (Command::Book { buyer, order, terms, placement, hold_s }, None) => {
                let id = BookingId::numbered(self.bookings_given + 1);
                self.buy_overtime(id, &planned.claims, *hold_s, &[])?;
                let reply = self.book(buyer.clone(), order.clone(), terms, placement, *hold_s)?;
                self.check_used(id, &planned.claims).map(|()| reply)
            }
            (Command::Arrange { change, layout }, None) if is_combined => {
                self.arrange_with_overtime(caller, change, layout, &planned.claims)
            }
            (Command::CommitPlan { kind: PlanKind::Repair, base_revision, moves, .. }, None)
                if planned.times_queues =>
            {
                self.commit_queues(*base_revision, moves)
            }
            (Command::CommitPlan { kind: PlanKind::Repair, base_revision, moves, figures }, Some(id)) => {
                unchanged(&id, self.plan_revision, *base_revision)?;
                self.repair_lot(id, planned, moves, *figures)
            }
            _ => Err(no_rescue()),
        }
    }

    /// Books or amends. The claims of an amendment that replaces the lots also replace their overtime that is not firm.
    fn arrange_with_overtime(
        &mut self,
        caller: &Caller,
        change: &Change,
        layout: &Layout,
        claims: &[Claim],
    ) -> Result<Reply, Refusal> {
        let before = self.clone();
        let mut leaving = operations_of(&layout.moves);

        let id = match change {
            Change::Book { hold_s, .. } => {
                let id = BookingId::numbered(self.bookings_given + 1);
                self.buy_overtime(id, claims, *hold_s, &leaving)?;
                id
            }
            Change::Amend { booking, keeps_lots, .. } => {
                let lots = self.lots_to_amend(caller, booking)?;
                if !keeps_lots {
                    self.drop_loose_calls(*booking);
                    leaving
                        .extend(lots.iter().flat_map(|lot| (0..lot.steps.len() as u32).map(|k| (lot.id, k))));
                }
                let hold_s = (self.booking(booking)?.hold_expires_at - self.now).max(0);
                self.buy_overtime(booking.whole(), claims, hold_s, &leaving)?;
                booking.whole()
            }
            // Nobody has agreed to pay for it.
            Change::Remake { .. } => return Err(no_rescue()),
        };

        let reply = self.arrange_after(&before, caller, change, layout)?;
        self.check_used(id, claims)?;
        self.check_clear_of_overtime(&layout.moves)?;
        Ok(reply)
    }

    fn repair_lot(
        &mut self,
        id: BookingId,
        planned: &PlanChange,
        moves: &[Move],
        figures: PlanFigures,
    ) -> Result<Reply, Refusal> {
        let mut leaving = operations_of(moves);
        leaving.retain(|(lot, _)| self.has(Feature::CombinedOvertime) && *lot != id);
        let is_paid_by_others = self.open_for_rescue(id, &planned.claims, &leaving)?;

        let mut lots = vec![id];
        if !planned.sub_lots.is_empty() {
            self.require(Feature::CombinedOvertime, "splitting a displaced lot")?;
            lots.extend(self.on_lot_dividing(id, &planned.sub_lots, moves)?);
        }
        let reply = self.commit_plan(PlanKind::Repair, self.revision, moves, figures)?;

        let is_at_risk = |id: &BookingId| self.bookings().get(id).is_some_and(|lot| lot.at_risk());
        if is_paid_by_others && lots.iter().any(is_at_risk) {
            return Err(no_rescue());
        }
        self.check_used(id, &planned.claims).map(|()| reply)
    }

    /// Opens overtime, and adds its premium to what the buyer has accepted. A plant learns of a hold only when it is confirmed.
    fn buy_overtime(
        &mut self,
        id: BookingId,
        claims: &[Claim],
        hold_s: i64,
        leaving: &[(BookingId, u32)],
    ) -> Result<(), Refusal> {
        for call in self.open_claims(id, claims, hold_s, None, leaving)? {
            self.overtime.edit(id, |purchase| purchase.agreed_fen += call.fen);
        }
        Ok(())
    }

    /// Drops a booking's calls that are not firm. Their work must leave its machines next.
    pub(crate) fn drop_loose_calls(&mut self, id: BookingId) {
        for call in self.overtime_of(id).to_vec() {
            if self.now <= call.firm_at {
                self.overtime.edit(id, |purchase| purchase.calls.retain(|other| *other != call));
                self.recompute_open(&call.machine);
            }
        }
    }

    fn check_clear_of_overtime(&self, moves: &[Move]) -> Result<(), Refusal> {
        for moved in moves {
            if let Some(place) = &self.booking(&moved.booking)?.steps[moved.operation as usize].place {
                self.check_others_overtime(
                    moved.booking,
                    &place.machine,
                    Window::new(place.start, place.end),
                )?;
            }
        }
        Ok(())
    }
}

fn operations_of(moves: &[Move]) -> Vec<(BookingId, u32)> {
    moves.iter().map(|moved| (moved.booking, moved.operation)).collect()
}
