//! Who sees what, and who may take which step now. Views and commands share these rules.

use super::*;
use crate::capacity::registry::Role;

/// A caller in relation to one booking.
#[derive(Clone, Debug)]
pub struct Party {
    /// Its company; the fee account for an operator or auditor, unless the booking is the operator's own.
    pub account: Account,
    /// An agent's plant, or the one that a member's person is limited to.
    plant: Option<PlantId>,
    pub(super) role: Role,
}

impl Party {
    /// Whether it sees every subject, as the buyer, operators and auditors do.
    pub fn sees_all(&self) -> bool {
        !matches!(self.account, Account::Member(_))
    }

    fn is_among(&self, members: &[crate::base::id::MemberId]) -> bool {
        self.sees_all() || members.iter().any(|member| member.as_str() == self.account.id())
    }

    /// Whether it sees a lot, job, transfer, rejection or held report.
    pub fn sees(&self, t: &Traveller, subject: u32) -> bool {
        self.sees_all() || self.is_among(&t.members_of(subject)) && self.covers(t, subject)
    }

    /// Whether a subject is not just another plant's, for a party that is limited to one.
    pub fn covers(&self, t: &Traveller, subject: u32) -> bool {
        let Some(plant) = &self.plant else { return true };
        let job = match t.subject(subject) {
            Some(Subject::Transfer(x)) => {
                return self.is_at(&t.transfers[x].from) || self.is_at(&t.transfers[x].to);
            }
            Some(Subject::Rejection(r)) => t.rejections[r].job,
            Some(Subject::HeldReport(h)) => t.held[h].job,
            _ => subject,
        };
        t.job(job).is_none_or(|job| job.plant == *plant)
    }

    /// The plants of a company that take part in a booking, and cover a subject.
    pub(super) fn plants_covering(t: &Traveller, account: &Account, subject: u32) -> Vec<PlantId> {
        let own = t.jobs.iter().filter(|job| job.account() == *account);
        let mut plants: Vec<PlantId> = own.map(|job| job.plant.clone()).collect();
        plants.sort();
        plants.dedup();

        plants.retain(|plant| {
            Party { account: account.clone(), plant: Some(plant.clone()), role: Role::Member }
                .covers(t, subject)
        });
        plants
    }

    /// Whether it answers for a stop. One outside the plants is the business of the whole company that keeps the parts.
    pub fn is_at(&self, stop: &Stop) -> bool {
        stop.keeper == self.account
            && (self.plant.is_none() || stop.plant.is_none() || stop.plant == self.plant)
    }

    /// Whether it sees an event. Messages stay between their two companies.
    pub fn sees_event(&self, event: &TimelineEvent) -> bool {
        self.is_among(&event.members)
            && (self.account != Account::Fee || event.action != Some(Action::Message))
    }

    /// Its own jobs, if it is a plant.
    pub fn jobs<'a>(&'a self, t: &'a Traveller) -> impl Iterator<Item = &'a Job> {
        t.jobs.iter().filter(|job| {
            job.account() == self.account && self.plant.as_ref().is_none_or(|plant| *plant == job.plant)
        })
    }

    /// Whether it sees the buyer and the order's details.
    pub fn knows_buyer(&self, t: &Traveller) -> bool {
        self.sees_all() || self.jobs(t).any(|job| job.was_offered)
    }

    /// The job that lets a plant read the drawings.
    pub fn job_with_drawings<'a>(&'a self, t: &'a Traveller) -> Option<&'a Job> {
        self.jobs(t).find(|job| job.was_offered && job.is_current())
    }

    pub(super) fn acts_for(&self, account: &Account) -> Result<(), Denial> {
        require(self.role == Role::Operator || self.account == *account, Denial::OtherParty)
    }
}

/// Why a step is refused.
#[derive(Clone, Copy)]
pub(super) enum Denial {
    Unknown,
    OtherSubject,
    OtherParty,
    TooEarly,
    Closed,
    Ended,
}

pub(super) fn require(holds: bool, denial: Denial) -> Result<(), Denial> {
    if holds { Ok(()) } else { Err(denial) }
}

impl Denial {
    /// The refusal, with the names of the steps that the party can take `instead`, if they are known.
    pub(super) fn refusal(self, subject: u32, instead: Option<Vec<String>>) -> Refusal {
        let (reason, message) = match self {
            Denial::Unknown => return Refusal::unknown("subject_id", subject),
            Denial::OtherSubject => (
                Reason::InvalidField,
                msg!("step-other-subject", "this action does not apply to subject {subject}", subject),
            ),
            Denial::OtherParty => {
                (Reason::NotAllowed, msg!("step-other-party", "this step is another party's to take"))
            }
            Denial::TooEarly => (
                Reason::WrongStatus,
                msg!("step-too-early", "this step is not due yet; an earlier one must be reported first"),
            ),
            Denial::Closed => (
                Reason::WrongStatus,
                msg!(
                    "step-closed",
                    "this step is not open: it was already taken, has timed out or is not needed; see the timeline"
                ),
            ),
            Denial::Ended => (
                Reason::WrongStatus,
                msg!("step-job-ended", "this job has left the plant or was cancelled; see the timeline"),
            ),
        };
        let name = |name: &String| msg!("step-name", "{name}", name);
        let message = match instead {
            None => message,
            Some(steps) if steps.is_empty() => {
                msg!(
                    "step-none-instead",
                    "{why}; you have nothing to do here, and your to-do list shows what is open",
                    why = message
                )
            }
            Some(steps) => {
                let steps = millpool_messages::List::new(steps.iter().map(name), ", ");
                msg!("step-instead", "{why}; instead you can: {steps}", why = message, steps)
            }
        };
        Refusal::new(reason, message)
    }
}

impl State {
    /// The caller as a party to a booking; None if it has no part in it.
    pub fn party(&self, caller: &Caller, t: &Traveller) -> Option<Party> {
        let plant = (caller.role == Role::Agent).then(|| PlantId::trusted(caller.id.as_str()));
        let account = match caller.role {
            Role::Buyer | Role::Operator if caller.id == t.buyer => t.account(),
            Role::Buyer => return None,
            Role::Operator | Role::Auditor => Account::Fee,
            Role::Member => Account::of(caller)?,
            Role::Agent => Account::Member(self.plants().get(plant.as_ref()?)?.member.clone()),
        };
        let party =
            Party { account, plant: plant.or_else(|| self.viewer().plant.clone()), role: caller.role };
        let takes_part = party.sees_all()
            || party.jobs(t).next().is_some()
            || t.transfers.iter().any(|leg| party.is_at(&leg.from));
        takes_part.then_some(party)
    }

    /// What a party can do with a subject now.
    pub fn actions(&self, t: &Traveller, party: &Party, id: u32) -> Vec<Action> {
        let Some(subject) = t.subject(id).filter(|_| party.sees(t, id)) else { return Vec::new() };

        let is_open = |action: &Action| {
            let verdict = match action.is_exception() {
                true => self.permit_exception(t, party, *action, (subject, id)),
                false => self.permit(t, party, *action, subject),
            };
            *action != Action::OpenDrawing && self.viewer().allow(action.duties()) && verdict.is_ok()
        };
        Action::ALL.iter().copied().filter(is_open).collect()
    }

    pub(super) fn permit(
        &self,
        t: &Traveller,
        party: &Party,
        action: Action,
        subject: Subject,
    ) -> Result<(), Denial> {
        require(
            party.role != Role::Auditor && (party.role != Role::Agent || action == Action::OpenDrawing),
            Denial::OtherParty,
        )?;
        let suits_slot = matches!(
            action,
            Action::DeclineJob | Action::Acknowledge | Action::Message | Action::OpenDrawing
        );
        require(suits_slot || !self.is_slot(&t.booking), Denial::OtherSubject)?;
        if let Some(verdict) = self.permit_fair(t, party, action, subject) {
            return verdict;
        }
        let member = |job| t.job(job).map(Job::account).ok_or(Denial::Unknown);
        match (subject, action) {
            (Subject::Job(j), _) => self.permit_on_job(t, party, action, &t.jobs[j]),
            (Subject::Lot(id), _) => self.permit_on_lot(t, party, action, id),
            (Subject::Transfer(x), Action::Send | Action::Receive) => {
                let leg = &t.transfers[x];
                let (end, done_at) = if action == Action::Send {
                    (&leg.from, leg.sent_at)
                } else {
                    (&leg.to, leg.received_at)
                };
                party.acts_for(&end.keeper)?;
                require(done_at == 0, Denial::Closed)?;
                require(leg.ready_at != 0, Denial::TooEarly)
            }
            (Subject::Rejection(r), Action::Remake | Action::Credit | Action::Object) => {
                party.acts_for(&member(t.rejections[r].job)?)?;
                require(t.rejections[r].remedy.is_none(), Denial::Closed)
            }
            (Subject::HeldReport(_), Action::DiscardReport) if party.account.is_buyer() => Ok(()),
            (Subject::HeldReport(h), Action::ConfirmReport)
                if !t.held[h].plant_may_confirm || party.account.is_buyer() =>
            {
                party.acts_for(&t.account())
            }
            (Subject::HeldReport(h), Action::ConfirmReport | Action::DiscardReport) => {
                party.acts_for(&member(t.held[h].job)?)
            }
            _ => Err(Denial::OtherSubject),
        }
    }

    fn permit_on_lot(
        &self,
        t: &Traveller,
        party: &Party,
        action: Action,
        id: BookingId,
    ) -> Result<(), Denial> {
        let (lot, tracked) =
            (self.bookings().get(&id).ok_or(Denial::Unknown)?, &t.lots[usize::from(id.lot())]);
        party.acts_for(&if action == Action::Cover { Account::Fee } else { t.account() })?;
        let is_open = match action {
            Action::Wait => {
                tracked.decide_by != 0
                    || tracked.is_unplaced
                        && t.jobs.iter().any(|job| job.lot == id && job.can_be_asked_again())
            }
            Action::PayMore => tracked.extra_fen > 0 && !lot.is_remake,
            Action::Cover => tracked.extra_fen > 0,
            Action::AcceptParts | Action::RejectParts => {
                require(!lot.is_open(), Denial::TooEarly)?;
                lot.status == Status::Completed && tracked.accepted_at == 0
            }
            _ => return Err(Denial::OtherSubject),
        };
        require(is_open, Denial::Closed)
    }

    fn permit_on_job(&self, t: &Traveller, party: &Party, action: Action, job: &Job) -> Result<(), Denial> {
        use Action::*;
        match action {
            Message => require(party.account != Account::Fee, Denial::OtherParty)?,
            OpenDrawing => require(party.account == job.account(), Denial::OtherParty)?,
            ApproveCounter | RefuseCounter | FixPlant | ApproveFirstArticle | RejectFirstArticle => {
                party.acts_for(&t.account())?
            }
            AcceptJob
            | DeclineJob
            | Counter
            | Acknowledge
            | ReportMaterialMissing
            | WithdrawReport
            | AttachInspection
            | SubmitFirstArticle => {
                party.acts_for(&job.account())?;
            }
            _ => return Err(Denial::OtherSubject),
        }
        if !job.is_current() {
            return require(
                action == Message && job.was_offered || action == Acknowledge && job.acknowledge_by != 0,
                Denial::Ended,
            );
        }
        require(job.was_offered || matches!(action, DeclineJob | FixPlant), Denial::TooEarly)?;
        require(
            job.stage >= JobStage::Running || !matches!(action, AttachInspection | SubmitFirstArticle),
            Denial::TooEarly,
        )?;
        let lot = self.bookings().get(&job.lot).ok_or(Denial::Unknown)?;
        // Once a later operation has started, this job must have been done.
        let is_untouched = last_started(lot) < Some(job.first());
        let is_open = match action {
            AcceptJob => job.stage == JobStage::Offered,
            DeclineJob => is_untouched,
            Counter => {
                (is_untouched || job.stage == JobStage::Running) && job.counter.is_none() && !lot.is_remake
            }
            ApproveCounter | RefuseCounter => job.counter.is_some(),
            FixPlant => job.stage == JobStage::Provisional,
            Acknowledge => job.stage < JobStage::Finished && job.drawing_revision < t.drawing_revision(),
            ReportMaterialMissing => {
                let due = self.material_due(t, lot).filter(|_| job.first() == 0).ok_or(Denial::Closed)?;
                return require(due <= self.now, Denial::TooEarly);
            }
            WithdrawReport => self.withdrawable(t, lot, job).is_some(),
            SubmitFirstArticle => {
                job.first_article == Some(FirstArticle::Required) && job.stage == JobStage::Running
            }
            ApproveFirstArticle | RejectFirstArticle => job.first_article == Some(FirstArticle::Submitted),
            _ => true,
        };
        require(is_open, Denial::Closed)
    }
}
