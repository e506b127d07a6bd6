//! The plants and the buyer do what their to-do lists say, at the planned times.

use super::play::{MEMBERS, Play, member_account};
use super::*;
use millpool_alliance::command::Happening;
use millpool_alliance::fulfilment::{Action, Cargo, Todo, TodoKind};
use millpool_alliance::ledger::Account;
use millpool_alliance::{Booking, PrincipalId};

const OVERRUN_S: i64 = 14 * DAY;
const SCRAPPED: u32 = 3;

/// What goes wrong in an operation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mishap {
    None,
    Overrun,
    Scrap,
}

impl Play {
    /// Does what the leader does after a change.
    pub(super) fn replan(&mut self) {
        repair_all(&mut self.alliance);

        if self.alliance.state.owed_remakes().contains(&self.id)
            && let Ok(proposal) = orders::remake(&self.alliance.state, &operator(), self.id)
        {
            self.alliance.ok(operator(), proposal.command);
        }
    }

    pub(super) fn until(&mut self, at: i64) {
        self.alliance.tick(at.max(self.alliance.now));
    }

    /// Takes a step on every line of this kind that is somebody's turn.
    pub(super) fn answer_all(&mut self, kind: TodoKind, action: Action) {
        let members = MEMBERS.map(|(name, ..)| member_account(name));

        for account in members.into_iter().chain([Account::Buyer(PrincipalId::trusted("bo"))]) {
            let is_due = |todo: &&Todo| todo.kind == kind && !todo.is_waiting && todo.lot.whole() == self.id;
            let subjects: Vec<u32> =
                self.alliance.state.todos(&account).filter(is_due).map(|it| it.subject).collect();

            for subject in subjects {
                self.act(action, subject, |_| ());
            }
        }
    }

    /// Makes the remaining operations, and hands the parts over.
    pub(super) fn deliver(&mut self) {
        while self.work(Mishap::None).is_some() {}

        let traveller = self.alliance.state.traveller(self.id).unwrap();
        let parts = || traveller.transfers.iter().filter(|leg| leg.cargo == Cargo::Parts);
        if parts().next().is_some() && parts().all(|leg| leg.sent_at == 0) && self.is_made() {
            self.record.undelivered_fen = self.buyer_fen() - self.record.stated_fees_fen;
        }
        self.move_pieces();
    }

    fn is_made(&self) -> bool {
        self.alliance.state.lots(&self.id).iter().all(|lot| lot.steps.iter().all(|step| step.is_finished()))
    }

    fn move_pieces(&mut self) {
        self.answer_all(TodoKind::Send, Action::Send);
        self.answer_all(TodoKind::Receive, Action::Receive);
    }

    /// The next operation that has a place.
    fn next_operation(&self) -> Option<(Arc<Booking>, usize)> {
        let next = |lot: Arc<Booking>| {
            let k = lot.steps.iter().position(|step| !step.is_finished())?;
            Some((lot.steps[k].place.as_ref()?.start, lot, k))
        };
        let open = self.alliance.state.lots(&self.id).into_iter().filter(|lot| lot.is_open());

        open.filter_map(next).min_by_key(|(start, ..)| *start).map(|(_, lot, k)| (lot, k))
    }

    /// Makes the next operation. Returns its member.
    pub(super) fn work(&mut self, mishap: Mishap) -> Option<String> {
        self.replan();
        self.answer_all(TodoKind::ReviewJob, Action::AcceptJob);
        if self.next_operation()?.1 > 0 {
            self.move_pieces();
        }

        let (lot, k) = self.next_operation()?;
        let (machine, start, end) = self.alliance.place(&lot.id, k)?;
        self.until(start);
        self.answer_all(TodoKind::ReviewJob, Action::AcceptJob);
        self.report(&machine, started(&lot.id, k as u32));
        let member = self.note_pay(&lot, k as u32);

        let arrived = lot.pieces_for(k as u32) as u32;
        let scrapped = if mishap == Mishap::Scrap { SCRAPPED.min(arrived - 1) } else { 0 };
        let mut finish = finished(&lot.id, k as u32);
        if let Happening::Finished { pieces_good, pieces_scrapped, measured_s, .. } = &mut finish {
            (*pieces_good, *pieces_scrapped, *measured_s) = (arrived - scrapped, scrapped, 0);
        }

        self.until(if mishap == Mishap::Overrun { end + OVERRUN_S } else { end });
        self.report(&machine, finish);
        Some(member)
    }

    fn report(&mut self, machine: &str, what: Happening) {
        assert_eq!(self.alliance.happens(machine, what), None);
    }

    /// Notes what a job's page shows as its pay, for the pieces that have come. The setup is paid in full.
    fn note_pay(&mut self, lot: &Booking, k: u32) -> String {
        let job = self.alliance.state.traveller(self.id).unwrap().job_of(lot.id, k).unwrap().clone();
        let machine = &self.alliance.station(&self.alliance.place(&lot.id, k as usize).unwrap().0).machine;

        let setup_fen = lot.order.route[k as usize].setup_s * machine.setup_rate_fen_per_hour / HOUR;
        let whole_fen = job.one_off_fen + setup_fen;
        let pieces_fen = (job.pay_fen - whole_fen) * lot.pieces_for(k) / lot.order.quantity;

        let member = job.member.to_string();
        if k == job.first() {
            *self.record.worked_fen.entry(member.clone()).or_default() += whole_fen + pieces_fen;
        }
        member
    }
}
