//! The plants' simulated estimators, who answer every enquiry at a fixed price. They do not read drawings: their times follow
//! from the blank's size.

use crate::{drawings, names, visitor};
use anyhow::{Context as _, ensure};
use millpool_cli::client::{Client, ClientError, ErrorKind};
use millpool_cli::display::money;
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::checks::Fault;
use millpool_demo::cluster::Cluster;
use millpool_demo::everyday::supplies;
use millpool_demo::patience::eventually;
use millpool_proto::v1::{
    self, AnswerEnquiryRequest, AskedPlant, Enquiry, EnquiryStage, Machine, MachineClass,
};
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// The pause between two estimators' turns.
const PAUSE: Duration = Duration::from_millis(100);
/// The blank that is assumed for an enquiry without one.
const BLANK: v1::Size = v1::Size { x_mm: 100, y_mm: 80, z_mm: 25 };
const SETUP_S: u32 = 2400;
/// What a plant adds to its rates for bearing the risk of a fixed price.
const MARGIN_PERCENT: i64 = 10;
const VALID_DAYS: u32 = 7;

struct Estimator {
    client: Client,
    machines: Vec<Machine>,
}

/// Answers enquiries until `stop` is set, and returns the first unexpected refusal.
pub(crate) fn start(
    cluster: &Cluster,
    alliance: &Alliance,
    stop: watch::Receiver<bool>,
) -> anyhow::Result<JoinHandle<Option<Fault>>> {
    let mut estimators = Vec::new();
    for plant in &alliance.plants {
        let client = cluster.client(&format!("member:{}", plant.member_id), 0)?;
        let machines = alliance.machines_of(&plant.id).cloned().collect();
        estimators.push(Estimator { client, machines });
    }

    Ok(tokio::spawn(async move {
        let mut fault = None;
        for estimator in estimators.iter().cycle() {
            if *stop.borrow() {
                break;
            }

            // A buyer can close an enquiry at any time. The next turn repeats one that a failover interrupts.
            if let Err(error) = estimator.take_turn().await
                && error.kind == ErrorKind::Refused
                && error.reason() != "WRONG_STATUS"
            {
                fault.get_or_insert(Fault::new("an enquiry can be answered", error.to_string()));
            }
            tokio::time::sleep(PAUSE).await;
        }
        fault
    }))
}

/// Takes a visitor's steps in an unattended run: asks for a price from a drawing alone, and says what was answered.
pub(crate) async fn tour(cluster: &Cluster) -> anyhow::Result<String> {
    let buyer = cluster.client(&format!("buyer:{}", visitor::BUYER), 0)?;
    let drawings = vec![drawings::upload(&buyer, "法兰.pdf", &drawings::flange()).await?];
    let order = Some(v1::Order {
        quantity: 20,
        material: "6061".into(),
        due_s: cluster.clock().now_s() + 14 * DAY_S,
        details: Some(v1::OrderDetails { drawings, ..names::details(visitor::BUYER, "法兰 FL-120") }),
        supplies: Some(v1::Supplies { material: true, delivery: true, ..Default::default() }),
        ..Default::default()
    });

    // Plants without a price list come last, and have the most to state.
    let request = v1::ListEligiblePlantsRequest { order: order.clone(), ..Default::default() };
    let eligible = buyer.list_eligible_plants(request).await?.plants;
    let plant = eligible.into_iter().rfind(|plant| plant.class_ids.iter().any(|id| id == "mill"));
    let plant_ids = vec![plant.context("no plant with a mill can be asked")?.plant_id];
    let opened =
        buyer.open_enquiry(v1::OpenEnquiryRequest { order, plant_ids, ..Default::default() }).await?;

    let request =
        v1::GetEnquiryRequest { enquiry_id: opened.enquiry.unwrap_or_default().id, ..Default::default() };
    let asked = eventually("waiting for the answer", async || {
        let mut plants = buyer.get_enquiry(request.clone()).await?.enquiry.unwrap_or_default().plants;
        plants.pop().filter(|asked| asked.stage() != EnquiryStage::Asked).context("there is none")
    })
    .await?;

    ensure!(asked.fen_per_piece > 0, "the plant states no fixed price: {asked:?}");
    Ok(format!(
        "{} priced a flange from its drawing alone, at {} each",
        asked.plant_name,
        money(asked.fen_per_piece)
    ))
}

impl Estimator {
    async fn take_turn(&self) -> Result<(), ClientError> {
        let page = Some(v1::Page { size: 1000, token: String::new() });
        let listed =
            self.client.list_enquiries(v1::ListEnquiriesRequest { page, ..Default::default() }).await?;

        for waiting in listed.enquiries.into_iter().filter(|enquiry| enquiry.is_your_turn) {
            let request = v1::GetEnquiryRequest { enquiry_id: waiting.id, ..Default::default() };
            let enquiry = self.client.get_enquiry(request).await?.enquiry.unwrap_or_default();
            for asked in &enquiry.plants {
                if asked.stage() == EnquiryStage::Asked {
                    self.respond(&enquiry, asked).await?;
                }
            }
        }
        Ok(())
    }

    /// Offers the first route that its machines can do, or declines.
    async fn respond(&self, enquiry: &Enquiry, asked: &AskedPlant) -> Result<(), ClientError> {
        let order = enquiry.order.clone().unwrap_or_default();
        let send = |request| {
            let enquiry_id = enquiry.id.clone();
            self.client.answer_enquiry(AnswerEnquiryRequest {
                enquiry_id,
                plant_id: asked.plant_id.clone(),
                ..request
            })
        };

        for route in routes(&order) {
            let Some(answer) = answer(&order, route, &self.machines) else { continue };
            let prices = asked.unlisted.map(supplies::unlisted_rates);
            match send(AnswerEnquiryRequest { prices, ..answer }).await {
                Err(error) if error.kind == ErrorKind::Refused => {}
                result => return result.map(drop),
            }
        }

        let text = "本厂现有设备和工艺无法承接".into();
        send(AnswerEnquiryRequest { decline: true, text, ..Default::default() }).await.map(drop)
    }
}

/// The buyer's route, or else one operation on each class that could cut the blank, the cheapest class first.
fn routes(order: &v1::Order) -> Vec<Vec<v1::Operation>> {
    if !order.route.is_empty() {
        return vec![order.route.clone()];
    }

    let is_round = order.details.as_ref().is_some_and(|details| details.diameter_mm > 0);
    let classes = is_round
        .then_some(MachineClass::Lathe)
        .into_iter()
        .chain([MachineClass::Mill, MachineClass::FiveAxis]);
    classes.map(|class| vec![v1::Operation { class: class.into(), ..Default::default() }]).collect()
}

/// The route with times and a price at the plant's lowest rates; None if the plant lacks one of its classes.
fn answer(
    order: &v1::Order,
    mut route: Vec<v1::Operation>,
    machines: &[Machine],
) -> Option<AnswerEnquiryRequest> {
    let stated = order.size.filter(|size| size.x_mm > 0);
    let blank = stated.unwrap_or(BLANK);
    let volume_cm3 = (u64::from(blank.x_mm) * u64::from(blank.y_mm) * u64::from(blank.z_mm)).div_ceil(1000);
    let piece_s = (180 + 45 * volume_cm3.isqrt() as u32) / route.len() as u32;
    let quantity = i64::from(order.quantity.max(1));

    let mut total_fen = 0;
    for operation in &mut route {
        operation.setup_s = SETUP_S;
        operation.run_s_per_piece = piece_s;
        operation.run_ms_per_piece = 0;
        operation.set_pause(v1::PauseRule::BetweenPieces);

        let of_class = machines.iter().filter(|machine| machine.class == operation.class);
        total_fen += of_class.map(|machine| cost_fen(machine, i64::from(piece_s) * quantity)).min()?;
    }

    let fen_per_piece = total_fen * (100 + MARGIN_PERCENT) / 100 / quantity;
    Some(AnswerEnquiryRequest {
        route,
        wait_before_s: order.wait_before_s,
        outside_step_before: order.outside_step_before.clone(),
        fen_per_piece: (fen_per_piece + 9) / 10 * 10,
        valid_days: VALID_DAYS,
        size: stated.is_none().then_some(BLANK),
        mass_g: if order.mass_g == 0 { volume_cm3 * grams_per_cm3(order) } else { 0 },
        ..Default::default()
    })
}

fn cost_fen(machine: &Machine, run_s: i64) -> i64 {
    let run_s = run_s * 1000 / i64::from(machine.speed_permille);
    (i64::from(SETUP_S) * machine.setup_rate_fen_per_hour + run_s * machine.rate_fen_per_hour) / 3600
}

fn grams_per_cm3(order: &v1::Order) -> u64 {
    if order.material_ids.iter().any(|id| id == "aluminium") { 3 } else { 8 }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer_of(class: MachineClass, order: &v1::Order) -> Option<AnswerEnquiryRequest> {
        let machines = [Machine {
            class: class.into(),
            rate_fen_per_hour: 12_000,
            setup_rate_fen_per_hour: 9000,
            speed_permille: 1000,
            ..Default::default()
        }];
        routes(order).into_iter().find_map(|route| answer(order, route, &machines))
    }

    #[test]
    fn a_drawing_alone_gets_a_blank_and_a_fixed_price() {
        let answer =
            answer_of(MachineClass::Mill, &v1::Order { quantity: 20, ..Default::default() }).unwrap();

        // 13.5 minutes at 120 CNY an hour, a twentieth of 60 CNY for the setup, and the margin.
        assert_eq!((answer.fen_per_piece, answer.size, answer.mass_g), (3300, Some(BLANK), 1600));
    }

    #[test]
    fn a_lathe_takes_only_round_blanks_and_keeps_the_buyers() {
        let mut order = v1::Order { quantity: 1, size: Some(BLANK), mass_g: 500, ..Default::default() };
        assert_eq!(answer_of(MachineClass::Lathe, &order), None);

        order.details.get_or_insert_default().diameter_mm = 80;
        let answer = answer_of(MachineClass::Lathe, &order).unwrap();
        assert_eq!((answer.size, answer.mass_g), (None, 0));
    }
}
