//! A plant's planner, who enters, links, pins, replans and reports own orders until the faults are over.

use super::privacy::marker;
use crate::buyer::{client, options};
use crate::history::{Answer, Call, OwnChange};
use crate::operator::machines_of;
use crate::plant::{MEMBERS, PLANTS};
use crate::world::{Shared, clock};
use millpool_cli::client::Client;
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, OwnDraftStatus, OwnStepStatus};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use std::time::Duration;

const PAUSE_MAX_MS: u64 = 1600;
const HOUR_S: i64 = 3600;
const GROUP: &str = "mills";
/// A machine that has only a name.
const BENCH: &str = "bench";

struct Planner {
    world: Shared,
    plant: usize,
    client: Client,
    random: StdRng,
}

pub async fn run(world: Shared, plant: usize, seed: u64) -> turmoil::Result {
    let (nodes, mut random) = (world.borrow().nodes.len(), StdRng::seed_from_u64(seed << 8 | plant as u64));
    let client = client(options(&format!("member:{}", MEMBERS[plant]), random.random()), nodes, plant)?;
    let mut planner = Planner { world: world.clone(), plant, client, random };
    while !world.borrow().healed {
        let mut pause_ms = 20;
        if world.borrow().founded {
            planner.act().await;
            pause_ms += planner.random.random_range(0..PAUSE_MAX_MS);
        }
        tokio::time::sleep(Duration::from_millis(pause_ms)).await;
    }
    Ok(())
}

impl Planner {
    fn now_s(&self) -> i64 {
        clock::now_s(self.world.borrow().scale)
    }

    async fn act(&mut self) -> Option<()> {
        let open = self.client.list_own_orders(Default::default()).await.ok()?.orders;
        let change = match (open.choose(&mut self.random), self.random.random_range(0..10)) {
            (None, _) => {
                v1::OwnChange { orders: (0..3).map(|_| self.order(None)).collect(), ..self.settings() }
            }
            (Some(known), n @ 0..=2) => {
                let order = self.order(known.order.as_ref().filter(|_| n > 0));
                if self.random.random_bool(0.5) {
                    self.constrained(order)
                } else {
                    v1::OwnChange { orders: vec![order], ..Default::default() }
                }
            }
            (Some(known), 3 | 4) => v1::OwnChange { pins: vec![self.pin(known)?], ..Default::default() },
            (Some(_), 5) => v1::OwnChange::default(),
            (Some(known), 8 | 9) => self.remedy(known)?,
            (Some(known), _) => return self.report(known).await,
        };
        self.submit(change).await
    }

    /// The machines work longer than they are lent. The first plant reports its progress, and the second assumes it.
    fn settings(&self) -> v1::OwnChange {
        let plant_id = PLANTS[self.plant].to_owned();
        let machine = |name: String| v1::OwnMachine {
            plant_id: plant_id.clone(),
            groups: (name != BENCH).then(|| GROUP.to_owned()).into_iter().collect(),
            shifts: vec![v1::Shift {
                weekdays: (1..=7).collect(),
                start_minute: 7 * 60,
                end_minute: 21 * 60,
            }],
            name,
            id: String::new(),
        };
        v1::OwnChange {
            machines: machines_of(self.plant).chain([BENCH.to_owned()]).map(machine).collect(),
            plants: vec![v1::OwnPlant { plant_id, reports_progress: self.plant == 0 }],
            ..Default::default()
        }
    }

    /// A new order, with the member's marker in every text.
    fn order(&mut self, waits_for: Option<&v1::OwnOrder>) -> v1::OwnOrder {
        let (marker, now_s, random) = (marker(MEMBERS[self.plant]), self.now_s(), &mut self.random);
        let route = [GROUP, GROUP, BENCH].into_iter().take(random.random_range(1..=3));
        let steps = route.enumerate().map(|(k, name)| v1::OwnStep {
            name: format!("{marker} step {k}"),
            choices: vec![v1::OwnChoice { name: name.into(), ..Default::default() }],
            setup_s: 600,
            cycle_ms: random.random_range(1..10) * 60_000,
            transfer_batch: random.random_range(0..2) * 4,
            ..Default::default()
        });
        let link = |other: &v1::OwnOrder| v1::OwnLink {
            reference: other.reference.clone(),
            lag_s: 600,
            ..Default::default()
        };
        v1::OwnOrder {
            steps: steps.collect(),
            reference: format!("{marker}-{}", random.random::<u32>()),
            plant_id: PLANTS[self.plant].into(),
            quantity: 12,
            release_s: now_s + random.random_range(0..5) * HOUR_S,
            due_s: now_s + [6, 10, 34, 58, 82][random.random_range(0..5)] * HOUR_S,
            priority: random.random_range(1..=3),
            links: waits_for.map(link).into_iter().collect(),
            part: marker.clone(),
            customer: marker.clone(),
            material: marker.clone(),
            note: marker,
            is_held: None,
        }
    }

    /// Adds an order with a fixture, shared setups and split steps.
    fn constrained(&mut self, mut order: v1::OwnOrder) -> v1::OwnChange {
        let name = marker(MEMBERS[self.plant]);
        for step in &mut order.steps {
            let need = v1::OwnNeed { resource: name.clone(), is_setup_only: self.random.random() };
            step.needs.extend(self.random.random_bool(0.3).then_some(need));
            step.shares_setup = true;
            step.machines_max = 2;
            step.whole_cycles = self.random.random_bool(0.2);
            step.cycle_ms *= 2;
        }

        let fixture =
            v1::OwnResource { plant_id: order.plant_id.clone(), name, units: 1, ..Default::default() };
        v1::OwnChange { orders: vec![order], resources: vec![fixture], ..Default::default() }
    }

    /// A hold, an interruption or an export.
    fn remedy(&mut self, known: &v1::OwnOrderView) -> Option<v1::OwnChange> {
        let mut order = known.order.clone()?;
        let step = known.steps.iter().position(|step| step.status() != OwnStepStatus::Done)?;
        let mut change = v1::OwnChange::default();

        match self.random.random_range(0..3) {
            0 => change.orders.push(v1::OwnOrder { is_held: Some(!order.is_held()), ..order }),
            1 => change.interruptions.push(v1::OwnInterruption {
                reference: order.reference,
                step: step as u32,
                ..Default::default()
            }),
            _ => {
                order.steps[step].progress = Some(v1::OwnProgress {
                    pieces_done: self.random.random_range(0..order.quantity),
                    pieces_scrapped: 1,
                    is_running: self.random.random(),
                    ..Default::default()
                });
                change.orders.push(order);
                change.is_import = true;
            }
        }
        Some(change)
    }

    /// A pin on an order's last step, which may be impossible.
    fn pin(&mut self, known: &v1::OwnOrderView) -> Option<v1::OwnPin> {
        let last = known.steps.last()?;
        Some(v1::OwnPin {
            adds_machine: false,
            reference: known.order.as_ref()?.reference.clone(),
            step: known.steps.len() as u32 - 1,
            machine: last.eligible_machine_ids.choose(&mut self.random)?.clone(),
            start_s: last.window?.start_s + self.random.random_range(0..2) * HOUR_S,
        })
    }

    async fn submit(&mut self, change: v1::OwnChange) -> Option<()> {
        let take_back = self.random.random_bool(0.4);
        let mut request =
            v1::PlanOwnWorkRequest { change: Some(change.clone()), take_back, ..Default::default() };
        let draft = self.client.await_own_draft(&mut request, |_| {}).await.ok()?;
        if draft.status() != OwnDraftStatus::Ready || draft.changes_nothing {
            return None;
        }
        let revision = self
            .client
            .apply_own_draft(v1::ApplyOwnDraftRequest { draft_id: draft.id, package_number: 0 })
            .await
            .ok()?
            .header?
            .revision;
        let (member, mut world) = (MEMBERS[self.plant], self.world.borrow_mut());
        let (orders, pins, taken) = (change.orders.len(), change.pins.len(), draft.taken_back.len());
        world.tell(
            turmoil::elapsed(),
            format!("{member} plans {orders} own orders and {pins} pins, and takes back {taken} operations"),
        );
        world.history.own_changes.push(OwnChange { member, revision, change, take_back });
        Some(())
    }

    /// Starts or finishes an order's next step, whatever the plan says.
    async fn report(&mut self, known: &v1::OwnOrderView) -> Option<()> {
        let (operation, step) =
            (0..).zip(&known.steps).find(|(_, step)| step.status() != OwnStepStatus::Done)?;
        let (booking_id, pieces_good) = (known.id.clone(), known.order.as_ref()?.quantity);
        let report = Some(match step.status() {
            OwnStepStatus::Waiting => Report::Started(v1::OperationStarted { booking_id, operation }),
            _ => Report::Finished(v1::OperationFinished {
                booking_id,
                operation,
                pieces_good,
                ..Default::default()
            }),
        });
        let (request_id, began, machine_id) =
            (self.client.fresh_request_id(), turmoil::elapsed(), step.machine_id.clone());
        let request = v1::ReportWorkRequest {
            request_id: request_id.clone(),
            machine_id,
            report,
            ..Default::default()
        };
        let answer =
            Answer::of(self.client.report_work(request).await.map(|response| (response.header, None)));
        self.world.borrow_mut().note(MEMBERS[self.plant], Call::Operate { request_id }, began, answer);
        Some(())
    }
}
