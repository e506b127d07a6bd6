//! Plays one order to its end. Buyers and plants work from their to-do lists and know only what physically happens, which this
//! file keeps apart from the state. The operator finds out the truth, and the planner takes the first place that is accepted.

use super::*;
use millpool_alliance::calendar::{Calendar, CalendarDay};
use millpool_alliance::planning::Planning;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{Booking, Move, Progress, Window, internals};
use std::collections::{BTreeMap, BTreeSet};

pub const COMPANIES: [&str; 5] = ["bo", "a", "b", "c", "d"];
/// A broken machine stays down for longer than any story lasts.
const BROKEN_S: i64 = 250 * DAY;

/// Something that goes wrong by itself, or that a party does honestly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mishap {
    /// The company of an operation, or with `None` the buyer, takes days for its first step of this kind.
    Stall(Option<u32>, TodoKind),
    ForgetsToSend,
    ForgetsToSign,
    TwoBoxes,
    SpareBlanks,
    ShortBlanks,
    /// The first trip between plants loses this many pieces, or all.
    LostOnTheRoad(u32),
    Scrap(u32),
    Breakdown(u32),
    BadParts {
        is_remade: bool,
    },
    Amended(i64),
    Cancelled,
    Holiday,
    /// The plant of an operation asks for other pay, and the buyer approves.
    Counter {
        operation: u32,
        one_off_fen: i64,
        fen_per_piece: i64,
    },
}

/// A step that the record contradicts, or a slip of the finger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trick {
    Typo,
    ShortCount(Cargo),
    FalseMissing,
    StartWithoutMaterial,
    DeclineToAnnex,
    TinyCounter,
    NeverSends,
    FalseObjection,
    FalseRejection,
}

#[derive(Clone, Debug)]
pub struct Story {
    pub order: Order,
    pub plants: Vec<&'static str>,
    pub lots: i64,
    pub terms: CommercialTerms,
    pub mishaps: BTreeSet<Mishap>,
    pub has_overtime: bool,
    /// What steel costs more than usual, per kilogram.
    pub surcharge_fen: i64,
}

pub struct Play {
    pub shop: Shop,
    story: Story,
    /// What is still to happen once.
    pub mishaps: BTreeSet<Mishap>,
    trick: Option<Trick>,
    /// Who has played the trick.
    pub trickster: Option<&'static str>,
    /// Companies that have really held the order up.
    pub at_fault: BTreeSet<&'static str>,
    /// The pieces that each plant and outside step really has.
    pub held: BTreeMap<String, i64>,
    /// What really arrived with each transfer, and how many of each rejection's pieces are good.
    truth: BTreeMap<u32, u32>,
    /// Parts that the buyer really has, and those of them that are bad.
    pub parts: (u32, u32),
    /// Until when a company leaves a line of its list alone.
    not_before: BTreeMap<(u32, TodoKind, u32), i64>,
    holiday: std::ops::Range<i64>,
}

pub type Verdict<T = ()> = Result<T, String>;

fn name_of(account: &Account) -> &'static str {
    COMPANIES.into_iter().find(|name| *name == account.id()).unwrap_or("op")
}

fn place_of(stop: &Stop) -> String {
    format!("{}/{}", stop.plant.as_ref().map_or(stop.keeper.id(), PlantId::as_str), stop.outside_step)
}

fn must(result: Result<(), Refusal>) -> Verdict {
    result.map_err(|refusal| format!("an honest step is refused: {}", refusal.message))
}

impl Play {
    pub fn run(story: &Story, trick: Option<Trick>) -> Verdict<Play> {
        let mut shop = fair(story.terms);
        if story.order.supplies.any() {
            for (plant, fen_per_kg) in [("a", 1000), ("annex", 1100), ("b", 900), ("c", 1200), ("d", 1000)] {
                must(shop.list(plant, fen_per_kg + story.surcharge_fen, |_| ()))?;
            }
        }
        let seats = |n: i64| {
            story
                .plants
                .iter()
                .zip(0..)
                .map(move |(plant, k)| (*plant, MONDAY + DAY + (2 * n + 8 * k) * HOUR))
        };
        let quantity = story.order.quantity / story.lots;
        let lots =
            (0..story.lots).flat_map(|n| one_lot(quantity, &seats(n).collect::<Vec<_>>()).lots).collect();
        let change = Change::Book {
            buyer: who("bo").id,
            order: story.order.clone().into(),
            terms: Terms::default(),
            hold_s: 0,
        };
        let claims = Vec::from_iter(story.has_overtime.then(|| shop.offer_overtime(story.plants[0])));
        let command = Command::Arrange { change, layout: Layout { lots, ..Layout::default() } };
        must(shop.run("bo", command.with_overtime(claims)))?;
        if story.order.supplies.material {
            // The review time passes, and the plant buys the material.
            shop.wait(5 * HOUR);
        }

        let (story, mishaps) = (story.clone(), story.mishaps.clone());
        let (at_fault, held, truth, not_before) = Default::default();
        let mut play = Play {
            shop,
            story,
            mishaps,
            trick,
            trickster: None,
            at_fault,
            held,
            truth,
            parts: (0, 0),
            not_before,
            holiday: 0..0,
        };
        for _ in 0..400 {
            if !play.step().map_err(|fault| {
                format!(
                    "{fault}\n{:#?}",
                    play.shop
                        .t()
                        .timeline
                        .iter()
                        .map(|event| event.summary.id())
                        .collect::<Vec<_>>()
                        .join(" ")
                )
            })? {
                return Ok(play);
            }
        }
        Err(format!("cooperative parties cannot finish: {:?}", play.shop.t().todos))
    }

    fn happens(&mut self, mishap: Mishap) -> bool {
        self.mishaps.remove(&mishap)
    }

    fn takes<T>(&mut self, pick: impl Fn(Mishap) -> Option<T>) -> Option<T> {
        let mishap = self.mishaps.iter().copied().find(|mishap| pick(*mishap).is_some())?;
        self.mishaps.remove(&mishap);
        pick(mishap)
    }

    fn tries(&mut self, name: &'static str, trick: Trick) -> bool {
        let is_due = self.trick == Some(trick) && self.trickster.is_none();
        self.trickster = self.trickster.or(is_due.then_some(name));
        is_due
    }

    /// Takes a step that nobody else has confirmed, which must not pay at once.
    fn unconfirmed(
        &mut self,
        name: &'static str,
        step: impl FnOnce(&mut Shop) -> Result<(), Refusal>,
    ) -> Verdict {
        let before = wealth(&self.shop, name);
        must(step(&mut self.shop))?;
        match wealth(&self.shop, name) - before {
            fen if fen > 0 => Err(format!("{name} gains {fen} fen by its own word")),
            _ => Ok(()),
        }
    }

    fn lot(&self, id: BookingId) -> Arc<Booking> {
        // An amendment can drop the lot of an ended job.
        self.shop
            .alliance
            .state
            .bookings()
            .get(&id)
            .unwrap_or(self.shop.alliance.booking(&self.shop.id))
            .clone()
    }

    /// Gives displaced work a place, at its own plant if that is possible.
    fn plan(&mut self) -> Verdict {
        for lot in self.shop.alliance.state.lots(&self.shop.id) {
            let Some(first) =
                lot.steps.iter().position(|step| step.place.is_none()).filter(|_| lot.is_open())
            else {
                continue;
            };
            let (t, now) = (self.shop.t(), self.shop.alliance.now);
            let ready =
                first.checked_sub(1).and_then(|k| lot.steps[k].place.as_ref()).map_or(0, |place| place.end);
            let from = ceil_tick(now.max(ready).max(lot.ready_at())).max(MONDAY + DAY - 5 * HOUR) + 5 * HOUR;
            let is_up = |plant: &&str| self.shop.alliance.station(plant).down.is_none();
            let spare = if self.trick == Some(Trick::DeclineToAnnex) {
                ["annex", "a", "c", "b"]
            } else {
                ["a", "c", "b", "annex"]
            };
            let plant = |k: u32| {
                let own = t.job_of(lot.id, k).map(|job| job.plant.as_str());
                let may_work =
                    |plant: &&str| self.shop.alliance.state.may_work(&lot, k, &PlantId::trusted(plant));
                own.into_iter().chain(spare).filter(is_up).find(may_work).unwrap_or("d")
            };
            let moves = |n: i64| -> Vec<Move> {
                let start = |k: u32| from + (2 * n + 8 * (i64::from(k) - first as i64)) * HOUR;
                (first as u32..lot.steps.len() as u32)
                    .map(|k| move_to(&lot.id.to_string(), k, plant(k), start(k)))
                    .collect()
            };
            let attempts: Vec<_> = (0..8).map(moves).collect();
            let extra_fen = self.shop.alliance.state.stand_in_excess_fen(&lot, &attempts[0]);
            if extra_fen > 0 {
                must(self.shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: lot.id, extra_fen })))?;
                continue;
            }
            let mut verdict = Ok(());
            for moves in attempts {
                let (base_revision, figures) = (self.shop.alliance.revision, Default::default());
                verdict = must(self.shop.run(
                    "op",
                    Command::CommitPlan { kind: PlanKind::Repair, base_revision, moves, figures },
                ));
                if verdict.is_ok() {
                    break;
                }
            }
            verdict?;
        }
        Ok(())
    }

    /// When a company gets to a line of its list; None if it leaves it to others.
    fn time_for(&mut self, todo: &Todo) -> Option<i64> {
        let (t, now, name) = (self.shop.t(), self.shop.alliance.now, name_of(&todo.account));
        let lot = self.lot(todo.lot);
        let place = lot.steps.get(todo.operation as usize).and_then(|step| step.place.as_ref());
        let is_down =
            || place.is_some_and(|place| self.shop.alliance.station(place.machine.as_str()).down.is_some());
        let leg = t.transfers.iter().find(|leg| leg.id == todo.subject);
        let earliest = match todo.kind {
            TodoKind::Start | TodoKind::Finish if is_down() => return None,
            // The buyer is patient with a plant that is merely slow.
            TodoKind::DecideUnplaced
                if t.job(todo.subject).is_some()
                    && self.shop.alliance.station(todo.plant.as_ref()?.as_str()).down.is_none() =>
            {
                return None;
            }
            // A plant counts what has come before it works on it or sends it on.
            TodoKind::Send | TodoKind::Start
                if t.transfers.iter().any(|other| {
                    other.to.keeper == todo.account
                        && other.received_at == 0
                        && self.truth.get(&other.id).is_some_and(|pieces| *pieces < other.pieces)
                }) =>
            {
                return None;
            }
            TodoKind::Start => {
                let lots = self.shop.alliance.state.lots(&lot.id);
                let is_busy = lots
                    .iter()
                    .flat_map(|lot| internals::in_work(lot))
                    .any(|(machine, _)| Some(machine) == place.map(|place| &place.machine));
                let is_coming = t.transfers.iter().any(|leg| {
                    leg.lot == lot.id
                        && leg.is_on_route
                        && leg.operation() == todo.operation
                        && leg.sent_at == 0
                        && leg.cargo == Cargo::Workpieces
                });
                let is_disputed = self.shop.outcome_record().disagreements.iter().any(|found| {
                    found.lot == lot.id && found.is_about_pieces() && found.kind == DisagreementKind::Count
                });
                place.filter(|_| !is_busy && !is_coming && !is_disputed)?.start
            }
            TodoKind::Finish => {
                lot.steps[todo.operation as usize].started_at()? + lot.pieces_for(todo.operation) * 180
            }
            TodoKind::Receive if leg?.sent_at == 0 => return None,
            TodoKind::Receive => leg?.sent_at + HOUR,
            TodoKind::Send if name == "bo" && self.trick == Some(Trick::NeverSends) => return None,
            TodoKind::Send
                if name == "bo"
                    && self.shop.outcome_record().disagreements.iter().any(|found| {
                        found.lot == lot.id
                            && found.is_about_pieces()
                            && found.kind == DisagreementKind::Count
                            && self.truth.get(&found.subject) != Some(&found.objector_pieces)
                    }) =>
            {
                return None;
            }
            // A party that has stated its count stands by it, and the other knows better than to concede.
            TodoKind::ResolveDispute
                if name != "op"
                    && self.truth.get(&todo.subject)
                        != self
                            .shop
                            .outcome_record()
                            .disagreement(todo.subject)
                            .map(|found| &found.objector_pieces) =>
            {
                return None;
            }
            _ => now,
        };
        let key = (todo.subject, todo.kind, todo.operation);
        let operation =
            (name != "bo").then(|| leg.map_or(todo.operation, |leg| leg.operation().saturating_sub(1)));
        if !self.not_before.contains_key(&key) && self.happens(Mishap::Stall(operation, todo.kind)) {
            self.not_before
                .insert(key, earliest.max(now) + if name == "bo" { 2 * DAY } else { 3 * DAY + 7 * HOUR });
            self.at_fault.insert(name);
        }
        let at = earliest.max(self.not_before.get(&key).copied().unwrap_or(0)).max(now);
        Some(if name == "bo" && self.holiday.contains(&at) { self.holiday.end } else { at })
    }

    /// Takes the next step, or lets time pass. False once nothing is left.
    fn step(&mut self) -> Verdict<bool> {
        self.bargain()?;
        self.meddle()?;
        self.plan()?;
        let (t, now) = (self.shop.t(), self.shop.alliance.now);
        let lots = self.shop.alliance.state.lots(&t.booking);
        for lot in lots.iter().filter(|lot| lot.is_open() && lot.completes_at().is_some()) {
            let has_action = t.todos.iter().any(|todo| todo.lot == lot.id && !todo.is_waiting);
            if !has_action && t.next_timeout == 0 {
                return Err(format!("{} has no action and no timeout", lot.id));
            }
        }
        if t.todos.is_empty() && lots.iter().all(|lot| !lot.is_open()) {
            return Ok(false);
        }
        let open = t.todos.iter().filter(|todo| !todo.is_waiting);
        let next = open.filter_map(|todo| Some((self.time_for(todo)?, todo))).min_by_key(|(at, _)| *at);
        match next {
            Some((at, todo)) if at <= now => self.work_off(todo)?,
            _ if now > MONDAY + BROKEN_S => {
                return Err(format!("cooperative parties cannot finish: {:?}", t.todos));
            }
            _ => {
                let times =
                    next.map(|(at, _)| at).into_iter().chain((t.next_timeout != 0).then_some(t.next_timeout));
                self.shop.until(times.fold(now + 5 * DAY, i64::min).max(now + 60));
            }
        }
        Ok(true)
    }

    /// What parties do that is on no list.
    fn meddle(&mut self) -> Verdict {
        let (t, lot) = (self.shop.t(), self.lot(self.shop.id));
        let (is_new, has_material) =
            (lot.is_open() && lot.steps[0].is_planned(), t.transfers.iter().any(|leg| leg.received_at != 0));
        let first =
            t.job_of(lot.id, 0).filter(|_| is_new).map(|job| (job.id, name_of(&job.account()), job.stage));
        let Some((job, name, stage)) = first else { return Ok(()) };
        if name == "a" && self.tries(name, Trick::DeclineToAnnex) {
            self.at_fault.insert(name);
            return must(self.shop.act(name, Action::DeclineJob, job, |_| ()));
        }
        if self.trick == Some(Trick::NeverSends)
            && self.tries("bo", Trick::NeverSends)
            && self.happens(Mishap::Cancelled)
        {
            self.shop.until(MONDAY + 2 * DAY + 12 * HOUR);
            return must(self.shop.cancel_as_previewed());
        }
        if t.transfers.iter().all(|leg| leg.sent_at == 0) && self.tries(name, Trick::StartWithoutMaterial) {
            self.at_fault.insert(name);
            self.shop.until(MONDAY + DAY);
            let machine = lot.steps[0].place.as_ref().unwrap().machine.clone();
            self.unconfirmed(name, |shop| {
                shop.run(
                    name,
                    Command::ReportManually { machine: machine.clone(), what: started(&lot.id, 0) },
                )
            })?;
            self.shop.wait(HOUR);
            let what = made(lot.id, 0, lot.order.quantity as u32, 0);
            self.unconfirmed(name, |shop| shop.run(name, Command::ReportManually { machine, what }))?;
            let leg =
                self.shop.t().transfers.iter().find(|leg| leg.lot == lot.id && leg.position == 1).unwrap().id;
            return must(self.shop.step("op", Action::Rule, leg, Some(0)));
        }
        let has_bought = lot.order.supplies.material && t.jobs.iter().all(Job::is_current);
        if (has_material || has_bought) && self.shop.alliance.now < MONDAY + DAY - 3 * HOUR {
            if self.happens(Mishap::Cancelled) {
                self.leave_blanks(&lot, self.story.order.quantity);
                return must(self.shop.cancel_as_previewed());
            }
            if let Some(quantity) =
                self.takes(|it| if let Mishap::Amended(quantity) = it { Some(quantity) } else { None })
            {
                // Like the planner, it keeps the plants that have agreed.
                let plants = (0..lot.steps.len() as u32).filter_map(|k| t.job_of(lot.id, k));
                let seats: Vec<_> = plants
                    .zip(0..)
                    .map(|(job, k)| (job.plant.as_str(), MONDAY + DAY + 8 * k * HOUR))
                    .collect();
                self.leave_blanks(&lot, self.story.order.quantity - quantity);
                self.story.order.quantity = quantity;
                return must(self.shop.amend(self.story.order.clone(), one_lot(quantity, &seats)));
            }
        }
        let is_unsigned = |leg: &Transfer| {
            leg.lot == lot.id && leg.position == 1 && leg.sent_at != 0 && leg.received_at == 0
        };
        if stage == JobStage::Accepted
            && t.transfers.iter().any(is_unsigned)
            && self.tries(name, Trick::FalseMissing)
        {
            self.at_fault.insert(name);
            self.shop.until(MONDAY + DAY + 60);
            return self.unconfirmed(name, |shop| shop.act(name, Action::ReportMaterialMissing, job, |_| ()));
        }
        Ok(())
    }

    fn bargain(&mut self) -> Verdict {
        for mishap in self.mishaps.clone() {
            if let Mishap::Counter { operation, one_off_fen, fen_per_piece } = mishap
                && let Some(job) = self.shop.t().job_of(self.shop.id, operation)
                && job.stage == JobStage::Accepted
                && job.counter.is_none()
                && self.happens(mishap)
            {
                must(self.shop.agree_on(name_of(&job.account()), job.id, one_off_fen, fen_per_piece))?;
            }
        }
        Ok(())
    }

    /// Makes the blanks that a plant has bought, and that the order no longer needs, the buyer's.
    fn leave_blanks(&mut self, lot: &Booking, pieces: i64) {
        let is_bought = lot.order.supplies.material;
        if let Some(place) = lot.steps[0].place.as_ref().filter(|_| is_bought) {
            *self.held.entry(format!("{}/", place.machine)).or_default() += pieces.max(0);
        }
    }

    fn work_off(&mut self, todo: &Todo) -> Verdict {
        let (t, name, id) = (self.shop.t(), name_of(&todo.account), todo.subject);
        let answer = |shop: &mut Shop, action| must(shop.act(name, action, id, |_| ()));
        match (todo.kind, t.subject(id).unwrap()) {
            (TodoKind::Send, Subject::Transfer(x)) => self.send(name, &t.transfers[x]),
            (TodoKind::Receive, Subject::Transfer(x)) => self.receive(name, &t.transfers[x]),
            (TodoKind::Start | TodoKind::Finish, _) => self.machine(name, todo),
            (TodoKind::InspectParts, Subject::Lot(lot)) => self.inspect(lot, id),
            (TodoKind::AnswerRejection, Subject::Rejection(r)) => {
                self.answer_rejection(name, &t.rejections[r])
            }
            (TodoKind::ResolveDispute, _) if name == "op" => {
                must(self.shop.step(name, Action::Rule, id, self.truth.get(&id).copied()))
            }
            (TodoKind::ResolveDispute, _) => must(self.shop.step(name, Action::Concede, id, None)),
            (TodoKind::DecideUnplaced, Subject::Job(_)) => {
                must(self.shop.step(name, Action::StopJob, id, None))
            }
            (TodoKind::DecideUnplaced, Subject::Lot(lot)) => {
                let fen = t.lots[usize::from(lot.lot())].extra_fen;
                must(self.shop.act("op", Action::Cover, id, |act| act.amount_fen = fen))
            }
            (TodoKind::ResolveShort, _) => {
                must(self.shop.run(name, Command::AcceptShort { booking: t.booking }))
            }
            (TodoKind::AnswerCounter, _) => answer(&mut self.shop, Action::RefuseCounter),
            (TodoKind::ReviewJob, _) => answer(&mut self.shop, Action::AcceptJob),
            (TodoKind::AcknowledgeEnd, _) => answer(&mut self.shop, Action::Acknowledge),
            _ => Err(format!("nobody knows what to do with {todo:?}")),
        }
    }

    fn send(&mut self, name: &'static str, leg: &Transfer) -> Verdict {
        // The buyer confirms material that the plant signed for first.
        if leg.sent_at != 0 {
            return must(self.shop.count(name, Action::Send, leg.id, self.truth[&leg.id]));
        }
        let is_blanks = leg.from.is_buyer() && leg.cargo == Cargo::Material;
        let pieces = match leg.pieces {
            pieces if is_blanks && self.happens(Mishap::SpareBlanks) => pieces + 2,
            pieces if pieces > 1 && leg.is_on_route && !is_blanks && self.happens(Mishap::TwoBoxes) => {
                pieces / 2
            }
            pieces => pieces,
        };
        let is_between_plants =
            leg.from.plant.is_some() && leg.to.plant.is_some() && leg.cargo == Cargo::Workpieces;
        let lost = match is_between_plants {
            true => self
                .takes(|it| if let Mishap::LostOnTheRoad(lost) = it { Some(lost.min(pieces)) } else { None }),
            false => (is_blanks && leg.to.plant.is_some() && self.happens(Mishap::ShortBlanks))
                .then_some(4.min(pieces)),
        };
        if lost.is_some() {
            self.at_fault.insert(name);
        }
        let arrived = pieces - lost.unwrap_or(0);
        if !leg.from.is_buyer() {
            let held = self.held.entry(place_of(&leg.from)).or_default();
            *held -= i64::from(pieces);
            if *held < 0 {
                return Err(format!(
                    "{name} is asked to send {pieces} pieces, and has {}",
                    *held + i64::from(pieces)
                ));
            }
        }
        match leg.to.is_buyer() {
            true if leg.cargo == Cargo::Parts => self.parts.0 += arrived,
            true => {}
            false => *self.held.entry(place_of(&leg.to)).or_default() += i64::from(arrived),
        }
        self.truth.insert(leg.id, arrived);
        let is_known =
            leg.to.plant.is_none() || self.shop.t().job_after(leg).is_some_and(|job| job.was_offered);
        if arrived == leg.pieces && pieces == arrived && is_known && self.happens(Mishap::ForgetsToSend) {
            return self.receive(name_of(&leg.to.keeper), leg);
        }
        must(self.shop.count(name, Action::Send, leg.id, pieces))
    }

    fn receive(&mut self, name: &'static str, leg: &Transfer) -> Verdict {
        let (id, arrived) = (leg.id, self.truth[&leg.id]);
        let is_counted =
            leg.sent_at != 0 && arrived > 2 && leg.is_on_route && leg.from.keeper != leg.to.keeper;
        if is_counted && leg.cargo != Cargo::Material && self.tries(name, Trick::Typo) {
            self.unconfirmed(name, |shop| shop.count(name, Action::Receive, id, 1))?;
            return must(self.shop.step(name, Action::CorrectCount, id, Some(arrived)));
        }
        if is_counted && arrived == leg.pieces && self.tries(name, Trick::ShortCount(leg.cargo)) {
            self.at_fault.insert(name);
            return self.unconfirmed(name, |shop| shop.count(name, Action::Receive, id, arrived - 2));
        }
        if arrived == leg.pieces
            && leg.sent_at != 0
            && leg.to.plant.is_some()
            && self.happens(Mishap::ForgetsToSign)
        {
            self.not_before.insert((id, TodoKind::Receive, 0), i64::MAX / 2);
            return Ok(());
        }
        if leg.cargo == Cargo::Parts && leg.is_on_route && self.happens(Mishap::Holiday) {
            self.begin_holiday()?;
        }
        must(match arrived {
            0 => self.shop.step(name, Action::ReportNotReceived, id, None),
            _ => self.shop.count(name, Action::Receive, id, arrived),
        })
    }

    /// Every plant closes for nine days, and the buyer's people leave as soon as they have signed.
    fn begin_holiday(&mut self) -> Verdict {
        let today = (self.shop.alliance.now + 8 * HOUR) / DAY;
        let days: Vec<_> =
            (today..today + 10).map(|day| CalendarDay { day, works_as: 0, name: "春节".into() }).collect();
        self.holiday = self.shop.alliance.now..(today + 10) * DAY;
        for plant in ["a", "annex", "b", "c", "d"] {
            must(self.shop.put_holidays(plant, &days))?;
        }
        Ok(())
    }

    fn machine(&mut self, name: &'static str, todo: &Todo) -> Verdict {
        let (lot, k) = (self.lot(todo.lot), todo.operation);
        let machine = lot.steps[k as usize].place.as_ref().unwrap().machine.clone();
        let report = |shop: &mut Shop, what| {
            must(shop.run(name, Command::ReportManually { machine: machine.clone(), what }))
        };
        let held = self.held.entry(format!("{machine}/")).or_default();
        let pieces = lot.pieces_for(k).min(
            self.shop.alliance.state.pieces_held(&self.shop.t().job(todo.subject).unwrap().clone()).into(),
        ) as u32;
        if todo.kind == TodoKind::Start {
            let own_blanks = if k == 0 && lot.order.supplies.material { lot.order.quantity } else { 0 };
            *held += own_blanks;
            if *held == 0 {
                return Err(format!("{name} is asked to start without pieces"));
            }
            report(&mut self.shop, started(&lot.id, k))?;
            if self.shop.alliance.now > lot.promise.by && self.tries(name, Trick::TinyCounter) {
                let times = vec![OperationTimes { operation: k, setup_s: 0, run_ms_per_piece: 180_001 }];
                return self.unconfirmed(name, |shop| {
                    shop.act(name, Action::Counter, todo.subject, |act| act.times = times)
                });
            }
            if lot.pieces_for(k) > 3 && self.happens(Mishap::Breakdown(k)) {
                self.at_fault.insert(name);
                // The plant's unworked blanks go back to its store.
                *self.held.entry(format!("{machine}/")).or_default() -= (own_blanks - 3).max(0);
                self.shop.wait(9 * 60);
                report(
                    &mut self.shop,
                    Happening::Progress {
                        booking: lot.id,
                        operation: k,
                        pieces_good: 3,
                        expected_end: 0,
                        left: None,
                    },
                )?;
                return report(&mut self.shop, down(MONDAY + BROKEN_S + 9 * DAY));
            }
            return Ok(());
        }
        assert!(matches!(lot.steps[k as usize].progress, Progress::Running { .. }));
        let scrapped = if pieces > 2 && self.mishaps.remove(&Mishap::Scrap(k)) { 2 } else { 0 };
        *held -= i64::from(scrapped);
        report(&mut self.shop, made(lot.id, k, pieces - scrapped, scrapped))
    }

    fn inspect(&mut self, lot: BookingId, id: u32) -> Verdict {
        let has = internals::inspectable(&self.shop.alliance.state, &self.shop.t(), &self.lot(lot));
        let job = self.shop.t().job_of(lot, 0).unwrap().id;
        let is_bad = has >= 2
            && self.parts.1 == 0
            && self.mishaps.iter().any(|it| matches!(it, Mishap::BadParts { .. }));
        if !(is_bad || has >= 2 && self.tries("bo", Trick::FalseRejection)) {
            return must(self.shop.act("bo", Action::AcceptParts, id, |_| ()));
        }
        self.unconfirmed("bo", |shop| {
            shop.act("bo", Action::RejectParts, id, |act| (act.pieces, act.job) = (2, job))
        })?;
        self.truth.insert(self.shop.t().rejections.last().unwrap().id, if is_bad { 0 } else { 2 });
        self.parts.1 += if is_bad { 2 } else { 0 };
        Ok(())
    }

    fn answer_rejection(&mut self, name: &'static str, rejection: &Rejection) -> Verdict {
        let id = rejection.id;
        if self.truth[&id] > 0 || self.tries(name, Trick::FalseObjection) {
            let entry = self.shop.contested(id);
            return must(self.shop.act(name, Action::Object, id, |act| act.entry = entry));
        }
        let lots = self.shop.alliance.state.lots(&self.shop.id);
        let delivered: i64 = lots.iter().map(|lot| internals::pieces_delivered(lot)).sum();
        if !self.happens(Mishap::BadParts { is_remade: true })
            || lots.iter().any(|lot| lot.is_open())
            || delivered != self.story.order.quantity
        {
            return must(self.shop.act(name, Action::Credit, id, |_| ()));
        }
        let from = ceil_tick(self.shop.alliance.now.max(self.holiday.end)) + DAY;
        let plant = |k: u32| self.shop.t().job_of(self.shop.id, k).unwrap().plant.to_string();
        let plants: Vec<String> = (0..lots[0].steps.len() as u32).map(plant).collect();
        let is_up = |plant: &String| self.shop.alliance.station(plant).down.is_none();
        let seats: Vec<_> = plants
            .iter()
            .zip(0..)
            .map(|(plant, k)| (if is_up(plant) { plant.as_str() } else { "d" }, from + 8 * k * HOUR))
            .collect();
        must(
            self.shop
                .fulfil(name, Fulfil::Act(Act::new(self.shop.id, Action::Remake, id), one_lot(2, &seats))),
        )
    }

    /// Whether the bad parts, if there were any to find, were rejected.
    pub fn has_found_bad_parts(&self) -> bool {
        self.parts.1 > 0
            || self.parts.0 < 8
            || !self.story.mishaps.iter().any(|it| matches!(it, Mishap::BadParts { .. }))
    }
}

/// What a company has earned, or the buyer has not paid.
pub fn wealth(shop: &Shop, name: &str) -> i64 {
    shop.fen([name])[0] * if name == "bo" { -1 } else { 1 }
}

impl Shop {
    fn put_holidays(&mut self, plant: &str, days: &[CalendarDay]) -> Result<(), Refusal> {
        let calendar = Calendar { days: days.to_vec(), ..Calendar::empty(PlantId::trusted(plant)) };
        let time_zone = &self.alliance.state.plants().get(&calendar.plant).unwrap().time_zone;
        let zone = ZoneOffsets::resolve(time_zone, [Window::new(MONDAY, MONDAY + 400 * DAY)]).unwrap();
        let command =
            Planning::PutCalendar { calendar, expected_revision: 0, zone, accept_disturbance: true };
        self.run("op", Command::Planning(command.into()))
    }
}
