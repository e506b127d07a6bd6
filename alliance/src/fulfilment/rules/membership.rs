//! What suspending a company, or its leaving, does to its open work.

use super::*;
use crate::base::id::PrincipalId;
use crate::capacity::registry::Role;
use crate::people::{CompanyStatus, Fate, Membership, OpenWork};

impl State {
    /// Whether an operation may be placed at a plant. A leaving member keeps the jobs that it has.
    pub(crate) fn status_admits(&self, lot: BookingId, operation: u32, plant: &PlantId) -> bool {
        let job = || self.traveller(lot)?.job_of(lot, operation);
        self.plant_takes_new_work(plant)
            || job().is_some_and(|job| {
                job.plant == *plant && self.company_status(&job.account()) == CompanyStatus::Leaving
            })
    }

    /// A company's open work on both sides, and what this status would do to it. O(open bookings).
    pub fn open_work(&self, account: &Account, status: CompanyStatus) -> Vec<OpenWork> {
        let (sides, mut all) = (self.both_sides(account), Vec::<OpenWork>::new());
        for lot in self.open_bookings() {
            if sides.contains(&Account::Buyer(lot.buyer.clone())) {
                let fate = match status {
                    CompanyStatus::Active => Fate::Continues,
                    _ if lot.status == Status::Held => Fate::Cancelled,
                    CompanyStatus::Suspended => Fate::NeedsOperator,
                    _ => Fate::Continues,
                };
                all.push(OpenWork { lot: lot.clone(), plant: None, operations: Vec::new(), fate });
            }
            for (step, k) in lot.steps.iter().zip(0..).filter(|(step, _)| !step.is_finished()) {
                let placed = step.place.as_ref().and_then(|place| self.stations().get(&place.machine));
                let plant =
                    placed.map(|station| &station.machine.plant).or_else(|| self.committed_plant(lot.id, k));
                let plant = plant.and_then(|id| self.plants().get(id));
                let Some(plant) =
                    plant.filter(|plant| sides.contains(&Account::Member(plant.member.clone())))
                else {
                    continue;
                };
                let (plant, fate) = (Some(plant.id.clone()), self.fate_of_operation(lot, k, status));
                match all
                    .last_mut()
                    .filter(|last| (last.lot.id, &last.plant, last.fate) == (lot.id, &plant, fate))
                {
                    Some(last) => last.operations.push(k),
                    None => all.push(OpenWork { lot: lot.clone(), plant, operations: vec![k], fate }),
                }
            }
        }
        all
    }

    fn fate_of_operation(&self, lot: &Booking, k: u32, status: CompanyStatus) -> Fate {
        let has_begun = lot.steps[k as usize..].iter().any(|step| !step.is_planned());
        let job = self.traveller(lot.id).and_then(|t| t.job_of(lot.id, k));
        let is_accepted = job.map_or(lot.status != Status::Held, |job| job.stage >= JobStage::Accepted);
        match status {
            CompanyStatus::Active => Fate::Continues,
            CompanyStatus::Suspended if has_begun => Fate::NeedsOperator,
            CompanyStatus::Leaving | CompanyStatus::Left if has_begun || is_accepted => Fate::Continues,
            _ if lot.order.is_slot() => Fate::Cancelled,
            _ => Fate::Moves,
        }
    }

    pub(crate) fn set_status(&mut self, membership: &Membership) -> Result<(), Refusal> {
        let Membership { account, status, reason, .. } = membership;
        text("reason", reason, 0, 200)?;
        if !self.knows_company(account) {
            return Err(Refusal::unknown("account.id", account.id()));
        }
        let work = self.open_work(account, *status);
        if *status == CompanyStatus::Left {
            self.check_finished(account, &work)?;
        }
        let (company, name) = (self.company_name(account), format!("{status:?}").to_lowercase());
        let news = msg!("event-company-status", "{company} is now {status}", company, status = name);
        self.alert(&Account::Fee, &news, |alert| alert.text.clone_from(reason));
        for account in self.both_sides(account) {
            // Only a company with access gets alerts, and it is to get this one.
            self.clear_status(&account);
            self.alert(&account, &news, |alert| alert.text.clone_from(reason));
            self.store_status(Membership { account, since: self.now, ..membership.clone() })?;
        }
        self.both_sides(account).iter().for_each(|side| self.on_company_changed(side));
        let operator = Caller { role: Role::Operator, id: PrincipalId::trusted("operator") };
        for OpenWork { lot, operations, fate, .. } in work {
            match fate {
                _ if !self.booking(&lot.id)?.is_open() => {}
                Fate::Moves => self.take_from_plant(lot.id, &operations),
                Fate::Cancelled => drop(self.cancel(&operator, &lot.id.whole(), "")?),
                Fate::NeedsOperator => self.note_party_suspended(lot.id),
                Fate::Continues => {}
            }
        }
        (self.changes.plan, self.plan_revision) = (true, self.revision);
        Ok(())
    }

    fn check_finished(&self, account: &Account, work: &[OpenWork]) -> Result<(), Refusal> {
        let sides = self.both_sides(account);
        let todos = sides.iter().flat_map(|side| self.todos(side));
        let owed = todos.filter(|todo| {
            !todo.is_waiting && matches!(todo.kind, TodoKind::Send | TodoKind::AnswerRejection)
        });
        let uninspected = self.travellers().values().filter(|t| {
            (t.todos.iter().any(|todo| todo.kind == TodoKind::InspectParts)
                || self.awaits_acceptance(t.booking))
                && (sides.contains(&t.account())
                    || t.jobs.iter().any(|job| job.is_current() && sides.contains(&job.account())))
        });
        let accepted = work.iter().filter(|work| work.fate == Fate::Continues).map(|work| work.lot.id);
        let Some(booking) =
            accepted.chain(owed.map(|todo| todo.lot)).chain(uninspected.map(|t| t.booking)).next()
        else {
            return Ok(());
        };
        Err(Refusal::new(
            Reason::WrongStatus,
            msg!(
                "company-has-work",
                "the company still has work, parts that are not accepted or a rejection to answer for {booking}; finish or cancel that first",
                booking
            ),
        ))
    }
}
