//! Seeded random stories. After every entry, each piece is in one place, an accepted job has changed plant only with a recorded
//! cause, the ledger balances within the promise, and a refusal has changed nothing. `MILLPOOL_PROPTEST_CASES` sets their number.

use super::shop::*;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{Booking, Move, State};
use std::collections::BTreeSet;

struct Story {
    shop: Shop,
    dice: u64,
    /// The names of the steps that were accepted.
    taken: BTreeSet<String>,
}

fn normal_steps() -> Vec<Action> {
    Action::ALL.iter().copied().filter(|action| !action.is_exception()).collect()
}

fn exceptions() -> Vec<Action> {
    Action::ALL.iter().copied().filter(|action| action.is_exception()).collect()
}

impl Story {
    fn below(&mut self, bound: usize) -> usize {
        self.dice = self.dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.dice >> 33) as usize % bound
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    fn plant(&mut self) -> &'static str {
        self.pick(&MEMBERS).0
    }

    fn seats(&mut self, count: usize, from: i64) -> Vec<(&'static str, i64)> {
        let start = ceil_tick(from.max(self.shop.alliance.now)) + self.pick(&[3 * HOUR, 9 * HOUR, 2 * DAY]);
        (0..count as i64).map(|k| (self.plant(), start + k * 6 * HOUR)).collect()
    }

    /// An order in one lot or two.
    fn order(&mut self) -> (Order, Layout) {
        let mut order = Order {
            machines_max: 2,
            quantity: self.pick(&[20, 30]),
            ..with_drawing(shaft(1 + self.below(3)), 1)
        };
        order.route[0].outside_step = self.pick(&["", "", "oven"]).into();
        order.outside_step_before = self.pick(&["", "", "", "saw"]).into();
        let material_supply =
            self.pick(&[None, Some(MaterialSupply::BuyerSends), Some(MaterialSupply::AtPlant)]);
        let material_plant =
            (material_supply == Some(MaterialSupply::AtPlant)).then(|| PlantId::trusted("a"));
        let options = OrderOptions {
            material_supply,
            material_plant,
            first_article: self.below(3) == 0,
            ..Default::default()
        };
        let count = self.pick(&[1, 1, 2]);
        let lots = (0..count)
            .flat_map(|n| {
                one_lot(order.quantity / count, &self.seats(order.route.len(), MONDAY + n * 3 * HOUR)).lots
            })
            .collect();
        (with_options(order, options), Layout { lots, ..Layout::default() })
    }

    fn act(&mut self, lot: &Booking) -> Result<(), Refusal> {
        let (t, state) = (self.shop.t(), &self.shop.alliance.state);
        let mut open = Vec::new();
        for name in ["bo", "op", "a", "b", "c", "d"] {
            let Some(party) = state.party(&who(name), &t) else { continue };
            open.extend((1..=t.subjects_given).flat_map(|id| {
                state
                    .actions(&t, &party, id)
                    .into_iter()
                    .filter(|it| !it.is_exception())
                    .map(move |action| (name, action, id))
            }));
        }
        let blind =
            (self.plant(), self.pick(&normal_steps()), self.below(t.subjects_given as usize + 2) as u32);
        // What a to-do list asks for comes first, so that stories reach their ends.
        if self.below(4) > 0 {
            let is_detour = |action| {
                matches!(
                    action,
                    Action::Message | Action::AttachInspection | Action::DeclineJob | Action::WithdrawReport
                )
            };
            open.retain(|(_, action, id)| {
                !is_detour(*action) && t.todos.iter().any(|todo| todo.subject == *id)
            });
        }
        open.push(blind);
        let (name, action, subject) = self.pick(&open);
        let times = t.job(subject).map(|job| OperationTimes {
            operation: job.first(),
            setup_s: 600,
            run_ms_per_piece: self.pick(&[90_500, 300_000]),
        });
        let act = Act {
            text: "why".into(),
            files: vec![drawing(1)],
            pieces: if action == Action::RejectParts {
                self.pick(&[2, 2, 20])
            } else {
                self.pick(&[0, 0, 0, 9, 99])
            },
            amount_fen: if action == Action::Counter { self.pick(&[0, 777]) } else { 1_000_000 },
            times: times.into_iter().collect(),
            drawing_revision: t.drawing_revision(),
            arranged_by: self.pick(&[None, Some(Arranger::Receiver), Some(Arranger::Alliance)]),
            entry: self.shop.contested(subject),
            ..Act::new(lot.id, action, subject)
        };
        let layout =
            if self.below(3) == 0 { Layout::default() } else { one_lot(2, &self.seats(lot.steps.len(), 0)) };
        self.shop.fulfil(name, Fulfil::Act(act, layout))?;
        self.taken.insert(format!("{action:?}"));
        Ok(())
    }

    fn take_exception(&mut self, lot: &Booking) -> Result<(), Refusal> {
        let (t, state) = (self.shop.t(), &self.shop.alliance.state);
        let mut open = Vec::new();
        for name in ["bo", "op", "a", "b", "c", "d"] {
            let Some(party) = state.party(&who(name), &t) else { continue };
            open.extend((1..=t.subjects_given).flat_map(|id| {
                state
                    .actions(&t, &party, id)
                    .into_iter()
                    .filter(|it| it.is_exception())
                    .map(move |action| (name, action, id))
            }));
        }
        open.push((self.plant(), self.pick(&exceptions()), self.below(t.subjects_given as usize + 2) as u32));
        let (name, action, subject) = self.pick(&open);
        let act = Act {
            text: "why".into(),
            count: self.pick(&[None, Some(0), Some(1), Some(2), Some(9), Some(20)]),
            liable: self.pick(&[None, None, Some(Arranger::Receiver), Some(Arranger::Alliance)]),
            processor: Some(Processor { name: "works".into(), ..Default::default() }),
            damages_fen: matches!(action, Action::ClaimDamages | Action::Rule).then_some(500),
            sent_at: if action == Action::BackdateSending {
                self.shop.t().transfers.iter().find(|leg| leg.id == subject).map_or(0, |leg| leg.ready_at)
            } else {
                0
            },
            ..Act::new(lot.id, action, subject)
        };
        self.shop.run(name, Command::act(act))?;
        self.taken.insert(format!("{action:?}"));
        Ok(())
    }

    fn report(&mut self, lot: &Booking) -> Result<(), Refusal> {
        let (next, any, other) = (
            lot.steps.iter().position(|step| !step.is_finished()),
            self.below(lot.steps.len()),
            self.plant(),
        );
        let k = next.filter(|_| self.below(6) > 0).unwrap_or(any);
        let name = lot.steps[k]
            .place
            .as_ref()
            .filter(|_| self.below(8) > 0)
            .map_or(other, |place| place.machine.as_str());
        let (booking, operation, pieces) = (lot.id, k as u32, lot.pieces_for(k as u32) as u32);
        let what = match self.below(16) {
            0 => Happening::Scrapped {
                booking,
                operation,
                pieces_scrapped: self.pick(&[1, pieces]),
                reason: String::new(),
            },
            1 => progress(&booking, operation, self.shop.alliance.now + 4 * HOUR),
            2 => made(booking, operation, pieces - 1, 1),
            3..=12 if lot.steps[k].is_planned() => started(&booking, operation),
            3 | 4 => Happening::Paused { booking, operation, pieces_good: 1, expected_until: 0 },
            5..=10 if lot.steps[k].pause().is_some() => started(&booking, operation),
            _ => made(booking, operation, pieces, 0),
        };
        if self.below(3) == 0 {
            self.shop.alliance.happens(name, what);
            return self.shop.run("op", Command::Tick);
        }
        let (started_at, is_confirmed) =
            (self.pick(&[0, 0, self.shop.alliance.now - HOUR]), self.below(4) > 0);
        self.shop.report_dated(name, what, (started_at, 0), is_confirmed)
    }

    fn replan(&mut self, lot: &Booking) -> Result<(), Refusal> {
        let first = lot.steps.iter().rposition(|step| !step.is_planned()).map_or(0, |k| k + 1);
        let seats = (first as u32..).zip(self.seats(lot.steps.len() - first, lot.ready_at()));
        let moves: Vec<Move> =
            seats.map(|(k, (machine, start))| move_to(&lot.id.to_string(), k, machine, start)).collect();
        let extra_fen = self.shop.alliance.state.stand_in_excess_fen(lot, &moves);
        let kind = if lot.at_risk() {
            PlanKind::Repair
        } else {
            self.pick(&[PlanKind::Optimisation, PlanKind::Repair])
        };
        let plan = Command::CommitPlan {
            kind,
            base_revision: self.shop.alliance.revision,
            moves,
            figures: Default::default(),
        };
        self.shop
            .run("op", plan)
            .or_else(|_| self.shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: lot.id, extra_fen })))
    }

    fn step(&mut self) -> Result<(), Refusal> {
        let lots = self.shop.alliance.state.lots(&self.shop.id);
        let (lot, plant, now) = (self.pick(&lots), self.plant(), self.shop.alliance.now);
        match self.below(200) {
            0 => self.shop.cancel("op"),
            120 => self.shop.cancel("bo"),
            121..145 => self.take_exception(&lot),
            1 => self.shop.run(
                plant,
                Command::WithdrawOffer {
                    offer: OfferId::trusted(&format!("o-{plant}")),
                    accept_disturbance: true,
                },
            ),
            2..5 => self.shop.report(plant, down(now + DAY)),
            5..8 => {
                let order = with_drawing(
                    lots[0].order.lot_of(lots.iter().map(|lot| lot.order.quantity).sum()),
                    self.pick(&[1, 2]),
                );
                self.shop.amend(order, Layout::default())
            }
            8..18 => {
                let (order, layout) = self.order();
                self.shop.amend(order, layout)
            }
            18..45 => self.replan(&lot),
            45..70 => {
                let wait_s = self.pick(&[71, HOUR, HOUR, 5 * HOUR, DAY, 3 * DAY]);
                self.shop.until(now + wait_s);
                Ok(())
            }
            70..120 => self.report(&lot),
            _ => self.act(&lot),
        }
    }
}

/// From the plan alone: an accepted operation that is at another plant now has left an ended job, which its plant was told of.
fn assert_moves_have_causes(before: &Traveller, state: &State) {
    let after = state.traveller(before.booking).unwrap();
    for job in before.jobs.iter().filter(|job| job.is_current() && job.stage >= JobStage::Accepted) {
        for k in &job.operations {
            let place =
                state.bookings().get(&job.lot).and_then(|lot| lot.steps.get(*k as usize)?.place.as_ref());
            if place.is_some_and(|place| place.machine.as_str() != job.plant.as_str()) {
                let told = after.timeline.iter().filter(|event| {
                    event.number > before.events_given && event.members.contains(&job.member)
                });
                let mut ended = told
                    .filter_map(|event| after.job(event.subject))
                    .filter(|ended| ended.operations.contains(k));
                assert!(
                    ended.any(|ended| ended.end_cause.is_some_and(|cause| cause != EndCause::Replanned)),
                    "{job:?}"
                );
            }
        }
    }
}

fn tell(seed: u64) -> BTreeSet<String> {
    let terms = CommercialTerms {
        fee_bp: 300,
        vat_bp: 1300,
        cancellation_fee_bp: 1000,
        late_credit_bp_per_day: 200,
        ..Default::default()
    };
    let mut story = Story { shop: Shop::with_terms(terms), dice: seed, taken: BTreeSet::new() };
    story.shop.review("c", ReviewRule::All);
    let (order, layout) = story.order();
    let change =
        Change::Book { buyer: who("bo").id, order: order.into(), terms: Terms::default(), hold_s: 0 };
    if story.shop.run("bo", Command::Arrange { change, layout }).is_ok() {
        for _ in 0..70 {
            let before = story.shop.t();
            let _ = story.step();
            assert_moves_have_causes(&before, &story.shop.alliance.state);
        }
        story.shop.until(story.shop.alliance.now + 400 * DAY);
        let is_open = story.shop.alliance.state.open_bookings().next().is_some();
        let todos = story.shop.t().todos.clone();
        let awaits_ruling = story.shop.todo("op").contains(&TodoKind::ResolveDispute);
        assert!(
            is_open || todos.iter().all(|todo| todo.kind == TodoKind::ResolveDispute) || awaits_ruling,
            "silence left {todos:?}"
        );
    }
    story.taken
}

#[test]
fn invariants_hold_through_every_action() {
    // Random steps rarely get as far as a remake or late pieces. The tests of the fair rules play those.
    let rare = [Action::DropRemake, Action::FinishRest];
    let common = Action::ALL.iter().filter(|action| !rare.contains(action));
    let actions: Vec<String> = common.map(|action| format!("{action:?}")).collect();

    let cases = std::env::var("MILLPOOL_PROPTEST_CASES").map_or(60, |cases| cases.parse().unwrap());
    let (mut taken, mut failed) = (BTreeSet::new(), Vec::new());
    for seed in 0..cases + 300 {
        if seed >= cases && actions.iter().all(|action| taken.contains(action)) {
            break;
        }
        match std::panic::catch_unwind(|| tell(seed)) {
            Ok(actions) => taken.extend(actions),
            Err(_) => failed.push(seed),
        }
    }
    assert!(failed.is_empty(), "seeds {failed:?}");
    let missed: Vec<_> = actions.iter().filter(|action| !taken.contains(*action)).collect();
    assert!(missed.is_empty(), "never taken: {missed:?}");
}
