//! One order among three plants, and the events that can happen to it.

use super::checker::{Preview, Record};
use super::floor::Mishap;
use super::*;
use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::fulfilment::{Act, Action, Fulfil, Job, JobStage, TodoKind};
use millpool_alliance::ledger::{Account, CommercialTerms};
use millpool_alliance::parts::{NewEnquiry, PartCommand, PlantAnswer, StatedTerms};
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, MemberId, PrincipalId};

/// Each member has a plant, a mill and a lathe. These are their rates, CNY an hour.
pub(super) const MEMBERS: [(&str, i64, i64); 3] = [("ya", 120, 160), ("yb", 140, 100), ("yc", 100, 130)];
const FIXTURE_FEN: i64 = 50_000;

/// How the order is bought. Both have material and delivery.
#[derive(Clone, Copy, Debug)]
pub(super) enum Kind {
    /// The answer of `ya` to an enquiry, with a firm price and a fixture.
    Answered,
    /// Turning and milling by use, at two plants.
    TwoPlants,
}

impl Kind {
    pub(super) const ALL: [Kind; 2] = [Kind::Answered, Kind::TwoPlants];
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Event {
    /// The review time passes.
    Wait,
    Postpone,
    More,
    Fewer,
    /// The last plant asks for a fixture, and the buyer agrees.
    Counter,
    /// The last plant asks for a fixed price, and the buyer agrees.
    FixedPrice,
    Decline,
    Breakdown,
    Overrun,
    Scrap,
    /// The buyer rejects two parts, and they are credited.
    Reject,
    /// The same, but they are remade.
    Remake,
    Cancel,
}

impl Event {
    pub(super) const ALL: [Event; 13] = {
        use Event::*;
        [
            Wait, Postpone, More, Fewer, Counter, FixedPrice, Decline, Breakdown, Overrun, Scrap, Reject,
            Remake, Cancel,
        ]
    };
}

pub(super) struct Play {
    pub(super) alliance: Alliance,
    pub(super) id: BookingId,
    pub(super) record: Record,
    booked: Order,
}

pub(super) fn member_account(name: &str) -> Account {
    Account::Member(MemberId::trusted(name))
}

fn pool_of_three() -> Alliance {
    let mut alliance = plants();
    alliance.ok(operator(), Command::PutMember { member: member("yc"), expected_revision: 0 });
    alliance.plant(plant("yc-1", "yc"));
    configure(&mut alliance, |policy| {
        policy.commercial.terms = CommercialTerms {
            cancellation_fee_bp: 2000,
            cancellation_window_s: 2 * DAY as u32,
            late_credit_bp_per_day: 200,
            late_credit_max_bp: 1000,
            ..CommercialTerms::default()
        }
    });

    for (name, mill_yuan, lathe_yuan) in MEMBERS {
        let plant = format!("{name}-1");
        for (kind, class, yuan) in [("mill", Mill, mill_yuan), ("lathe", Lathe, lathe_yuan)] {
            let machine = rated(&format!("{name}-{kind}"), &plant, class, yuan);
            alliance.lend(Machine { changeover_default_s: 0, ..machine }, &weekdays(8, 17));
        }
        list_supplies(&mut alliance, &plant);
    }
    alliance
}

fn wanted_order(classes: &[MachineClass]) -> Order {
    let drawing =
        Drawing { sha256: millpool_alliance::program::Sha256([1; 32]), name: "z.pdf".into(), bytes: 9 };
    let details = Details { drawings: vec![drawing], ..Details::default() };
    let step =
        |class: &MachineClass| Operation { setup_s: HOUR, run_s_per_piece: 1200, ..hourly(*class, "a") };

    let order = Order {
        route: classes.iter().map(step).collect(),
        release: time(2, 8),
        mass_g: 20_000,
        details: Some(Arc::new(details)),
        ..pieces(10, time(11, 17))
    };
    supplied(order, true, true)
}

/// The order that books the answer of `ya`, once its price is firm.
fn answered_order(alliance: &mut Alliance) -> Order {
    let plant = PlantId::trusted("ya-1");
    let enquiry =
        NewEnquiry { id: "q1".into(), order: wanted_order(&[]).into(), plants: vec![plant.clone()] };
    alliance.ok(buyer("bo"), Command::Parts(PartCommand::Ask(enquiry).into()));

    let work = Some(Arc::new(wanted_order(&[Mill])));
    let terms = Some(StatedTerms { fen_per_piece: 6000, ..StatedTerms::default() }.into());
    let answer = PlantAnswer {
        enquiry: "q1".into(),
        plant,
        work,
        one_off_fen: FIXTURE_FEN,
        text: "jaws".into(),
        terms,
    };
    let member = Caller { role: Role::Member, id: PrincipalId::trusted("ya") };
    alliance.ok(member, Command::Parts(PartCommand::Answer(answer).into()));

    alliance.tick(alliance.now + 2 * HOUR);
    alliance.state.enquiry("q1").unwrap().plants[0].order.as_deref().unwrap().clone()
}

impl Play {
    pub(super) fn new(kind: Kind) -> Play {
        let mut alliance = pool_of_three();
        alliance.tick(time(0, 9));

        let mut order = match kind {
            Kind::Answered => answered_order(&mut alliance),
            Kind::TwoPlants => wanted_order(&[Lathe, Mill]),
        };
        Arc::make_mut(order.options.get_or_insert_default()).fix_plants = true;
        let id = place(&mut alliance, &order, Objective::Cheapest);

        let mut play = Play { alliance, id, record: Record::default(), booked: order };
        play.record.agreed_fen = play.maximum_fen();
        play
    }

    pub(super) fn happen(&mut self, event: Event) {
        let before = self.jobs();
        let is_open = self.alliance.state.lots(&self.id).iter().any(|lot| lot.is_open());
        let failure = &mut None;

        let has_happened = match event {
            Event::Reject | Event::Remake => self.reject(event == Event::Remake, failure),
            _ if !is_open => None,
            Event::Wait => self.wait(),
            Event::Postpone => self.amend(|order| order.release += 5 * DAY),
            Event::More => self.amend(|order| order.quantity += 2),
            Event::Fewer => self.amend(|order| order.quantity -= 2),
            Event::Counter => self.counter(FIXTURE_FEN, 0),
            Event::FixedPrice => self.counter(0, 5500),
            Event::Decline => self.decline(failure),
            Event::Breakdown => self.break_down(failure),
            Event::Overrun => self.work(Mishap::Overrun).map(|member| *failure = Some(member)),
            Event::Scrap => self.work(Mishap::Scrap).map(|member| *failure = Some(member)),
            Event::Cancel => self.cancel(),
        };
        self.replan();

        self.note_lost_fixtures(&before);
        self.record.events.push(has_happened.map(|()| event));
        self.record.failures.push(failure.take());
    }

    /// Amends the order back to what was booked.
    pub(super) fn restore(&mut self) {
        let Order { release, quantity, .. } = self.booked;
        self.amend(|order| (order.release, order.quantity) = (release, quantity)).unwrap();
    }

    pub(super) fn finish(&mut self) {
        self.deliver();
        self.answer_all(TodoKind::InspectParts, Action::AcceptParts);

        self.record.buyer_fen = self.buyer_fen();
        for (name, ..) in MEMBERS {
            self.record.earned_fen.insert(name.into(), self.balance_fen(&member_account(name)));
        }
    }

    pub(super) fn balance_fen(&self, account: &Account) -> i64 {
        self.alliance.state.ledger().totals(account, self.alliance.state.open_month()).closing_fen()
    }

    pub(super) fn buyer_fen(&self) -> i64 {
        self.balance_fen(&Account::Buyer(PrincipalId::trusted("bo")))
    }

    pub(super) fn maximum_fen(&self) -> i64 {
        self.alliance.state.maximum_fen(Whole::of(&self.alliance.state.lots(&self.id)).unwrap())
    }

    /// The jobs that are yet to start.
    pub(super) fn jobs(&self) -> Vec<Job> {
        let mut jobs = self.alliance.state.traveller(self.id).unwrap().jobs.clone();
        jobs.retain(|job| job.stage < JobStage::Running);
        jobs.sort_by_key(|job| (job.lot, job.first()));
        jobs
    }

    pub(super) fn act(&mut self, action: Action, subject: u32, edit: impl FnOnce(&mut Act)) -> Option<()> {
        let mut act = Act { text: "because".into(), ..Act::new(self.id, action, subject) };
        edit(&mut act);

        let command = Command::Fulfil(Fulfil::Act(act, Default::default()).into());
        self.alliance.try_do(operator(), command).ok().map(drop)
    }

    /// A job binds its plant once the plant's time to decline it free of charge is over.
    fn note_lost_fixtures(&mut self, before: &[Job]) {
        let traveller = self.alliance.state.traveller(self.id).unwrap().clone();
        let is_bound = |job: &&Job| job.stage == JobStage::Accepted && job.review_by <= self.alliance.now;

        for job in before.iter().filter(is_bound).filter(|job| !traveller.job(job.id).unwrap().is_current()) {
            *self.record.fixtures_fen.entry(job.member.to_string()).or_default() += job.one_off_fen;
        }
    }

    fn wait(&mut self) -> Option<()> {
        let until = self.jobs().iter().map(|job| job.review_by).max()?;
        self.until(until);
        Some(())
    }

    fn amend(&mut self, edit: impl FnOnce(&mut Order)) -> Option<()> {
        let old = Whole::of(&self.alliance.state.lots(&self.id))?.order();
        let mut order = old.clone();
        edit(&mut order);

        let is_postponed = order.release > old.release;
        let state = &self.alliance.state;
        let proposal =
            orders::amendment(state, &buyer("bo"), self.id, Arc::new(order), &Terms::default()).ok()?;
        let work_fen = Whole::of(&state.lots(&self.id))?.promise().price.total_fen();

        let before_fen = self.buyer_fen();
        self.alliance.ok(buyer("bo"), proposal.command);
        self.note_fee(proposal.fee_fen, before_fen);
        self.record.agreed_fen = self.maximum_fen();

        if is_postponed {
            self.record.repeated_blanks_fen += (proposal.fee_fen - work_fen / 5).max(0);
        }
        Some(())
    }

    fn note_fee(&mut self, shown_fen: i64, before_fen: i64) {
        // The fee for time that the order takes again is returned in the same step.
        let posted_fen = (self.buyer_fen() - before_fen).max(0);
        self.record.previews.push(Preview { shown_fen, posted_fen });
        self.record.stated_fees_fen += shown_fen;
    }

    fn counter(&mut self, one_off_fen: i64, fen_per_piece: i64) -> Option<()> {
        let job = self.jobs().pop()?;
        let act = Act {
            text: "why".into(),
            amount_fen: one_off_fen,
            fen_per_piece,
            ..Act::new(self.id, Action::Counter, job.id)
        };
        self.alliance.try_do(operator(), Command::act(act)).ok()?;

        let extra_fen = self.alliance.state.traveller(self.id)?.job(job.id)?.counter.as_ref()?.extra_fen;
        self.act(Action::ApproveCounter, job.id, |act| act.amount_fen = extra_fen.max(0)).unwrap();
        self.record.agreed_fen += extra_fen;
        Some(())
    }

    /// The first plant asks for a higher price, and the buyer does not answer.
    pub(super) fn leave_counter_open(&mut self) {
        let act = Act {
            text: "why".into(),
            fen_per_piece: 7000,
            ..Act::new(self.id, Action::Counter, self.jobs()[0].id)
        };
        self.alliance.ok(operator(), Command::act(act));
    }

    fn decline(&mut self, failure: &mut Option<String>) -> Option<()> {
        let job = self.jobs().into_iter().next()?;
        self.act(Action::DeclineJob, job.id, |_| ())?;

        *failure = Some(job.member.to_string());
        Some(())
    }

    fn break_down(&mut self, failure: &mut Option<String>) -> Option<()> {
        let job = self.jobs().into_iter().next()?;
        let (machine, ..) = self.alliance.place(&job.lot, job.first() as usize)?;
        self.alliance.happens(&machine, down(self.alliance.now + 21 * DAY));

        *failure = Some(job.member.to_string());
        Some(())
    }

    fn reject(&mut self, is_remade: bool, failure: &mut Option<String>) -> Option<()> {
        self.deliver();
        let traveller = self.alliance.state.traveller(self.id)?.clone();
        let job = traveller.jobs.iter().rfind(|job| job.stage == JobStage::Finished)?;
        let lot = traveller.lots[usize::from(job.lot.lot())].id;

        self.act(Action::RejectParts, lot, |act| (act.pieces, act.job) = (2, job.id))?;
        self.answer_all(TodoKind::AnswerRejection, if is_remade { Action::Remake } else { Action::Credit });

        *failure = Some(job.member.to_string());
        Some(())
    }

    fn cancel(&mut self) -> Option<()> {
        let shown_fen = self.alliance.state.cancellation_fee_fen(&self.id);
        let before_fen = self.buyer_fen();
        self.alliance
            .try_do(buyer("bo"), Command::Cancel { booking: self.id, reason: String::new() })
            .ok()?;

        self.record.previews.push(Preview { shown_fen, posted_fen: self.buyer_fen() - before_fen });
        Some(())
    }
}
