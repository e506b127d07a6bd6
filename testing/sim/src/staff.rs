//! The companies' staff: they set up their plants, and then take random fulfilment steps. The replay checks
//! custody, the causes of plant changes and the ledger after every entry.

use crate::buyer::{client, options};
use crate::history::{Answer, Call};
use crate::operator::machines_of;
use crate::plant::PLANTS;
use crate::world::{Shared, clock};
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, Action, OperationState};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use std::time::Duration;

const PAUSE_MAX_MS: u64 = 120;
/// Most steps in a row on one booking: enough to reach its inspection.
const STEPS_MAX: u32 = 20;

struct Staff {
    world: Shared,
    /// It may act for either party.
    operator: Client,
    /// The member that reviews its jobs. It also tries steps that are not its own.
    member: Client,
    random: StdRng,
}

/// Works until the faults are over.
pub async fn run(world: Shared, seed: u64) -> turmoil::Result {
    let (nodes, mut random) = (world.borrow().nodes.len(), StdRng::seed_from_u64(!seed));
    let operator = client(options("operator:staff", random.random()), nodes, 1)?;
    let member = client(options("member:beta", random.random()), nodes, 2)?;
    let mut staff = Staff { world: world.clone(), operator, member, random };

    let mut is_set_up = false;
    while !world.borrow().healed {
        tokio::time::sleep(Duration::from_millis(20)).await;
        if is_set_up {
            staff.advance_booking().await;
        } else if world.borrow().is_raised {
            is_set_up = staff.set_up().await;
        }
    }
    Ok(())
}

impl Staff {
    /// Sends a write and records its outcome. Returns whether it was applied.
    async fn write(&self, send: impl AsyncFnOnce(String) -> Result<Option<v1::Header>, ClientError>) -> bool {
        let (request_id, began) = (self.operator.fresh_request_id(), turmoil::elapsed());
        let result = send(request_id.clone()).await.map(|header| (header, None));
        let is_done = result.is_ok();
        self.world.borrow_mut().note("staff", Call::Operate { request_id }, began, Answer::of(result));
        is_done
    }

    /// Sets how one plant reviews its jobs, and has both offer supplies and overtime. Returns false if no node has answered.
    async fn set_up(&mut self) -> bool {
        // Each write is tried only once, so they wait for a leader.
        if self.operator.get_policy(v1::GetPolicyRequest::default()).await.is_err() {
            return false;
        }

        let review = self.random.random_range(0..3);
        let sites = vec![v1::Site { plant_id: PLANTS[1].into(), review, ..Default::default() }];
        let company = Some(v1::Company { sites, ..Default::default() });
        self.write(async |request_id| {
            Ok(self.member.put_company(v1::PutCompanyRequest { request_id, company }).await?.header)
        })
        .await;

        let mut has_supplies = true;
        for plant in 0..PLANTS.len() {
            has_supplies &= self.list_supplies(plant).await;
            self.offer_overtime(plant).await;
        }
        self.world.borrow_mut().has_supplies = has_supplies;
        true
    }

    async fn list_supplies(&mut self, plant: usize) -> bool {
        let fen_per_kg = self.random.random_range(500..5000);
        let rate = |name: &str| v1::SupplyRate {
            name: name.into(),
            fen_per_kg,
            minimum_fen: 3000,
            ..Default::default()
        };
        let price_list = Some(v1::PriceList {
            materials: vec![rate("steel")],
            outside_steps: vec![rate("oven")],
            delivery: Some(rate("")),
            revision: 0,
        });

        self.write(async |request_id| {
            let request = v1::PutPriceListRequest {
                request_id,
                plant_id: PLANTS[plant].into(),
                price_list,
                confirmed: true,
            };
            Ok(self.operator.put_price_list(request).await?.header)
        })
        .await
    }

    /// Offers all closed hours of the plant's first machine.
    async fn offer_overtime(&mut self, plant: usize) {
        let start_s = clock::now_s(self.world.borrow().scale) / 3600 * 3600;
        let offer = machines_of(plant).next().map(|machine_id| v1::Offer {
            id: format!("late-{machine_id}"),
            machine_id,
            windows: vec![v1::Window { start_s, end_s: start_s + 3 * 86_400 }],
            notice_s: self.random.random_range(1..10) * 3600,
            overtime: Some(v1::OvertimeTerms { premium_bp: 5000, for_own_orders: false }),
            ..Default::default()
        });

        self.write(async |request_id| {
            Ok(self
                .operator
                .create_offer(v1::CreateOfferRequest { request_id, offer, confirmed: true })
                .await?
                .header)
        })
        .await;
    }

    /// Takes steps on a booking from a member's to-do list.
    async fn advance_booking(&mut self) -> Option<()> {
        let id = (*["acme", "beta"].choose(&mut self.random)?).to_owned();
        let account = Some(v1::Account { kind: v1::AccountKind::Member.into(), id });
        let list =
            self.operator.list_todos(v1::ListTodosRequest { account, ..Default::default() }).await.ok()?;
        let booking_id = &list.todos.choose(&mut self.random)?.booking_id;
        for _ in 0..self.random.random_range(1..=STEPS_MAX) {
            if self.world.borrow().healed {
                break;
            }
            let request = v1::GetFulfilmentRequest { booking_id: booking_id.clone(), ..Default::default() };
            let booking = self.operator.get_fulfilment(request).await.ok()?.fulfilment?;
            tokio::time::sleep(Duration::from_millis(self.random.random_range(0..PAUSE_MAX_MS))).await;
            let by_hand = self.world.borrow().plants.is_empty() && self.random.random_bool(0.5);
            if !by_hand || self.report(&booking).await.is_none() {
                self.act(&booking).await?;
            }
        }
        Some(())
    }

    /// Reports the next start, pause or finish, as a plant without an agent does.
    async fn report(&mut self, booking: &v1::Fulfilment) -> Option<()> {
        let mut work = booking
            .jobs
            .iter()
            .flat_map(|job| job.assignments.iter().map(move |at| (job, at)))
            .filter(|(_, at)| at.state() != OperationState::Finished);
        // Some reports come out of order.
        let (job, at) = work.nth(self.random.random_bool(0.1).into())?;
        let (booking_id, operation) = (job.booking_id.clone(), at.operation);
        let is_waiting = at.state() == OperationState::Planned || at.paused_at_s != 0;
        let report = Some(if is_waiting && self.random.random_bool(0.7) {
            Report::Started(v1::OperationStarted { booking_id, operation })
        } else if !is_waiting && self.random.random_bool(0.3) {
            Report::Paused(v1::OperationPaused { booking_id, operation, ..Default::default() })
        } else {
            let pieces_scrapped = self.random.random_bool(0.1).into();
            let pieces_good = job.pieces_arriving.saturating_sub(pieces_scrapped);
            Report::Finished(v1::OperationFinished {
                booking_id,
                operation,
                pieces_good,
                pieces_scrapped,
                ..Default::default()
            })
        });
        let request = v1::ReportWorkRequest {
            machine_id: at.machine_id.clone(),
            report,
            confirmed: true,
            ..Default::default()
        };
        self.write(async |request_id| {
            Ok(self.operator.report_work(v1::ReportWorkRequest { request_id, ..request }).await?.header)
        })
        .await;
        Some(())
    }

    async fn act(&mut self, booking: &v1::Fulfilment) -> Option<()> {
        let (subject_id, action) =
            *open_steps(booking).choose_weighted(&mut self.random, |(_, action)| weight(*action)).ok()?;
        let job = booking.jobs.iter().find(|job| job.id == subject_id);
        let mut request = v1::ActRequest {
            booking_id: booking.booking_id.clone(),
            subject_id,
            action: action.into(),
            text: "simulated".into(),
            ..Default::default()
        };
        match action {
            Action::Counter => {
                let run_ms_per_piece = self.random.random_range(5..60) * 60_000;
                request.times = vec![v1::OperationTimes {
                    operation: *job?.operations.last()?,
                    setup_s: 600,
                    run_ms_per_piece,
                }];
                request.amount_fen = self.random.random_range(0..2) * 5000;
                request.fen_per_piece = self.random.random_range(0..3) * 20_001;
                request.confirmed = self.random.random_bool(0.7);
            }
            Action::ApproveCounter => request.amount_fen = job?.counter.as_ref()?.extra_fen,
            Action::PayMore | Action::Cover => {
                request.amount_fen = booking.lots.iter().find(|lot| lot.id == subject_id)?.stand_in_extra_fen
            }
            Action::Send => request.arranged_by = self.random.random_range(0..4),
            Action::Receive => request.pieces = self.random.random_bool(0.2).into(),
            Action::RejectParts => request.pieces = 1,
            Action::CorrectCount | Action::ReportLost | Action::Rule => {
                request.count = Some(self.random.random_range(0..3))
            }
            _ => {}
        }
        let client = if action == Action::Message || self.random.random_bool(0.15) {
            &self.member
        } else {
            &self.operator
        };
        if self
            .write(async |request_id| Ok(client.act(v1::ActRequest { request_id, ..request }).await?.header))
            .await
        {
            self.world
                .borrow_mut()
                .tell(turmoil::elapsed(), format!("{}: {action:?} on {subject_id}", booking.booking_id));
        }
        Some(())
    }
}

fn open_steps(booking: &v1::Fulfilment) -> Vec<(u32, Action)> {
    let subjects = (booking.jobs.iter().map(|it| (it.id, &it.actions)))
        .chain(booking.transfers.iter().map(|it| (it.id, &it.actions)))
        .chain(booking.lots.iter().map(|it| (it.id, &it.actions)))
        .chain(booking.rejections.iter().map(|it| (it.id, &it.actions)))
        .chain(booking.held_reports.iter().map(|it| (it.id, &it.actions)));
    let open = subjects.flat_map(|(id, actions)| {
        actions.iter().flat_map(move |n| Action::try_from(*n).map(|action| (id, action)))
    });
    let messages =
        booking.jobs.iter().filter(|job| job.member_id == "beta" && job.stage() == v1::JobStage::Accepted);
    open.chain(messages.map(|job| (job.id, Action::Message))).collect()
}

/// Steps that are nearly always open are drawn less often.
fn weight(action: Action) -> u32 {
    match action {
        // The simulation has no file store.
        Action::AttachInspection => 0,
        Action::DeclineJob | Action::Message | Action::WithdrawReport => 1,
        Action::CorrectCount | Action::ReportLost | Action::ReportNotReceived | Action::StopJob => 1,
        Action::Counter => 2,
        _ => 6,
    }
}
