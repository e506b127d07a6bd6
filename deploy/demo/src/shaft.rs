//! One order from booking to inspected parts: a shaft that is turned at one plant and milled at another, with a decline,
//! a counter, a new drawing revision and two rejected pieces. It is reported by hand in the week before the demo's, and the
//! clock skips from one step to the next.

use crate::pace::Pace;
use crate::week::office_time;
use crate::{drawings, names};
use anyhow::{Context as _, ensure};
use millpool_cli::client::Client;
use millpool_cli::display::money;
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::cluster::Cluster;
use millpool_demo::patience::PATIENCE;
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, ActRequest, Action, Fulfilment, MachineClass, PlantJob, Todo, TodoKind};
use std::time::{Duration, Instant};

/// How long before the demo's week the shaft is ordered.
pub(crate) const HEAD_START_S: i64 = 7 * DAY_S;
/// Each operation runs this much ahead of the plan.
const EARLY_S: i64 = 300;
/// From the end of the work to the buyer's inspection, at least.
const DELIVERY_S: i64 = 3 * 3600;
const PIECES: u32 = 20;
const REJECTED: u32 = 2;
const FIXTURE_FEN: i64 = 18_000;

/// One company's part in the order.
pub(crate) struct Party {
    client: Client,
    booking_id: String,
}

impl Party {
    async fn read(&self) -> anyhow::Result<Fulfilment> {
        let request = v1::GetFulfilmentRequest { booking_id: self.booking_id.clone(), ..Default::default() };
        Ok(self.client.get_fulfilment(request).await?.fulfilment.unwrap_or_default())
    }

    async fn todo(&self, kind: TodoKind) -> anyhow::Result<Todo> {
        let mut todos = self.read().await?.todos.into_iter();
        todos
            .find(|todo| todo.kind() == kind && !todo.is_waiting)
            .with_context(|| format!("{kind:?} is not on the to-do list"))
    }

    async fn act(&self, subject_id: u32, action: Action, details: ActRequest) -> anyhow::Result<()> {
        let request =
            ActRequest { booking_id: self.booking_id.clone(), subject_id, action: action.into(), ..details };
        self.client.act(request).await.map(drop).with_context(|| format!("{action:?}"))
    }

    async fn answer(&self, kind: TodoKind, action: Action, details: ActRequest) -> anyhow::Result<()> {
        self.act(self.todo(kind).await?.subject_id, action, details).await
    }

    async fn send(&self) -> anyhow::Result<()> {
        let by_van = ActRequest { carrier: "厂车".into(), ..Default::default() };
        self.answer(TodoKind::Send, Action::Send, by_van).await
    }

    async fn receive(&self) -> anyhow::Result<()> {
        self.answer(TodoKind::Receive, Action::Receive, ActRequest::default()).await
    }

    /// Receives the pieces and machines them at the planned times.
    async fn make(&self, cluster: &mut Cluster, pace: Pace, planned: &v1::Assignment) -> anyhow::Result<()> {
        pace.skip_to(cluster, planned.start_s - EARLY_S).await?;
        self.receive().await?;

        let Todo { booking_id, operation, machine_id, pieces, .. } = self.todo(TodoKind::Start).await?;
        let report = |report| {
            let machine_id = machine_id.clone();
            let request = v1::ReportWorkRequest {
                machine_id,
                report: Some(report),
                confirmed: true,
                ..Default::default()
            };
            self.client.report_work(request)
        };
        let started = v1::OperationStarted { booking_id: booking_id.clone(), operation };
        report(Report::Started(started)).await?;

        pace.skip_to(cluster, planned.end_s - EARLY_S).await?;
        let finished =
            v1::OperationFinished { booking_id, operation, pieces_good: pieces, ..Default::default() };
        report(Report::Finished(finished)).await?;
        Ok(())
    }

    /// As the operator: waits until both operations are scheduled, and covers a stand-in above the price limit.
    async fn jobs(&self) -> anyhow::Result<[PlantJob; 2]> {
        let began = Instant::now();
        loop {
            let Fulfilment { mut jobs, lots, .. } = self.read().await?;
            jobs.retain(|job| job.assignments.iter().any(|at| at.start_s > 0));
            if let Ok(both) = jobs.try_into() {
                return Ok(both);
            }
            if let Some(lot) = lots.iter().find(|lot| lot.stand_in_extra_fen > 0) {
                self.act(
                    lot.id,
                    Action::Cover,
                    ActRequest { amount_fen: lot.stand_in_extra_fen, ..Default::default() },
                )
                .await?;
            }
            ensure!(began.elapsed() < PATIENCE, "the order is still unscheduled after {PATIENCE:?}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    async fn booking(&self) -> anyhow::Result<v1::Booking> {
        let request = v1::GetBookingRequest { booking_id: self.booking_id.clone(), consistency: None };
        Ok(self.client.get_booking(request).await?.booking.unwrap_or_default())
    }

    async fn revise_drawing(&self) -> anyhow::Result<()> {
        let base_order = self.booking().await?.order;
        let mut order = base_order.clone().unwrap_or_default();
        order.details.get_or_insert_default().drawings =
            vec![drawings::upload(&self.client, "传动轴 B版.pdf", &drawings::shaft(50)).await?];
        let request = v1::AmendBookingRequest {
            booking_id: self.booking_id.clone(),
            order: Some(order),
            base_order,
            ..Default::default()
        };
        Ok(self.client.amend_booking(request).await.map(drop)?)
    }
}

fn saying(text: &str) -> ActRequest {
    ActRequest { text: text.into(), ..Default::default() }
}

/// Books the shaft, and returns its buyer.
pub(crate) async fn book(cluster: &Cluster, buyer: &str, alliance: &Alliance) -> anyhow::Result<Party> {
    let client = cluster.client(&format!("buyer:{buyer}"), 0)?;
    let now_s = cluster.clock().now_s();

    let has =
        |plant: &v1::Plant, class| alliance.machines_of(&plant.id).any(|machine| machine.class() == class);
    let specialists = alliance
        .plants
        .iter()
        .filter(|plant| has(plant, MachineClass::Lathe) != has(plant, MachineClass::Mill));
    let operation = |class: MachineClass, run_s_per_piece| v1::Operation {
        class: class.into(),
        setup_s: 1800,
        run_s_per_piece,
        pause: v1::PauseRule::BetweenPieces.into(),
        ..Default::default()
    };
    let order = v1::Order {
        reference: "CG-10231".into(),
        quantity: PIECES,
        material: "40Cr".into(),
        size: Some(v1::Size { x_mm: 180, y_mm: 60, z_mm: 60 }),
        mass_g: 4000,
        route: vec![operation(MachineClass::Lathe, 180), operation(MachineClass::Mill, 360)],
        due_s: now_s + 4 * DAY_S,
        details: Some(v1::OrderDetails {
            diameter_mm: 60,
            drawings: vec![drawings::upload(&client, "传动轴 A版.pdf", &drawings::shaft(40)).await?],
            ..names::details(buyer, "传动轴 CDZ-60")
        }),
        options: Some(v1::OrderOptions {
            material_supply: v1::MaterialSupply::BuyerSends.into(),
            handover: v1::Handover::Deliver.into(),
            fix_plants: true,
            allowed_members: specialists.map(|plant| plant.member_id.clone()).collect(),
            ..Default::default()
        }),
        ..Default::default()
    };

    let option = with_costlier_turning(&client, &order).await?;
    let booked = client.book(v1::BookRequest { order: Some(order), option, ..Default::default() }).await?;
    Ok(Party { client, booking_id: booked.booking.unwrap_or_default().id })
}

/// The cheapest option without the plant that turns most cheaply. That plant can then stand in within the promised price.
async fn with_costlier_turning(buyer: &Client, order: &v1::Order) -> anyhow::Result<Option<v1::Option>> {
    let cheapest = async |excluded_plants| {
        let order = Some(v1::Order { excluded_plants, ..order.clone() });
        let options = buyer.quote(v1::QuoteRequest { order, ..Default::default() }).await?.options;
        anyhow::Ok(
            options.into_iter().min_by_key(|option| option.price.as_ref().map(|price| price.total_fen)),
        )
    };

    let best = cheapest(Vec::new()).await?.context("no plants can make it")?;
    let second = cheapest(vec![best.assignments[0].plant_id.clone()]).await?;
    Ok(second.map(|option| v1::Option { promised_by_s: option.flexible_promised_by_s, ..option }))
}

/// Plays the order through, and returns an account of what happened.
pub(crate) async fn run(cluster: &mut Cluster, buyer: Party, pace: Pace) -> anyhow::Result<String> {
    let party = |token: &str| {
        anyhow::Ok(Party { client: cluster.client(token, 0)?, booking_id: buyer.booking_id.clone() })
    };
    let plant = |job: &PlantJob| party(&format!("member:{}", job.member_id));
    let (operator, promised_fen) = (party("operator:demo")?, buyer.read().await?.price_fen);

    let [declined, _] = operator.jobs().await?;
    plant(&declined)?.act(declined.id, Action::DeclineJob, saying("尾座正在检修，无法加工长轴")).await?;
    let [turning, milling] = operator.jobs().await?;
    ensure!(turning.plant_id != declined.plant_id, "the job returned to the plant that declined it");
    let (turner, miller) = (plant(&turning)?, plant(&milling)?);
    let fixture = |text| ActRequest { amount_fen: FIXTURE_FEN, ..saying(text) };
    miller.act(milling.id, Action::Counter, fixture("铣键槽需要做一套 V 形夹具")).await?;
    buyer
        .answer(TodoKind::AnswerCounter, Action::ApproveCounter, fixture("同意，夹具请保留，后续还有订单"))
        .await?;
    buyer.revise_drawing().await.context("revising the drawing")?;
    buyer.act(milling.id, Action::Message, saying("B 版图纸：键槽长度由 40 改为 50，其余不变")).await?;

    for maker in [&turner, &miller] {
        maker
            .answer(
                TodoKind::AcknowledgeDrawing,
                Action::Acknowledge,
                ActRequest { drawing_revision: 2, ..Default::default() },
            )
            .await?;
    }

    buyer.send().await?;
    for (operation, maker) in [&turner, &miller].into_iter().enumerate() {
        let planned = operator.booking().await?.assignments;
        maker.make(cluster, pace, planned.get(operation).context("an operation is unscheduled")?).await?;
        maker.send().await?;
    }

    let arrives_s = office_time(cluster.clock().now_s() + DELIVERY_S);
    pace.skip_to(cluster, arrives_s).await?;
    buyer.receive().await?;
    buyer
        .answer(
            TodoKind::InspectParts,
            Action::RejectParts,
            ActRequest { pieces: REJECTED, ..saying("2 件键槽宽度超差，实测 14.08") },
        )
        .await?;
    miller
        .answer(TodoKind::AnswerRejection, Action::Credit, saying("已确认是铣刀跳动所致，同意扣款"))
        .await?;

    let request = v1::GetChargesRequest { booking_id: buyer.booking_id.clone(), consistency: None };
    let (charged_fen, good) = (buyer.client.get_charges(request).await?.total_fen, PIECES - REJECTED);
    // Each of the three charges is rounded by itself.
    let most_fen = promised_fen * i64::from(good) / i64::from(PIECES) + FIXTURE_FEN + 3;
    ensure!(
        (FIXTURE_FEN + 1..=most_fen).contains(&charged_fen),
        "{charged_fen} fen are charged, and at most {most_fen} are due"
    );
    ensure!(buyer.read().await?.todos.is_empty(), "the order is still on the buyer's to-do list");
    let story = format!(
        "{}, {PIECES} shafts: {} declined, {} turned them, and {} milled them after a counter and a new drawing; \
         the buyer accepted {good} and pays {}",
        buyer.booking_id,
        declined.plant_name,
        turning.plant_name,
        milling.plant_name,
        money(charged_fen)
    );
    Ok(story)
}
