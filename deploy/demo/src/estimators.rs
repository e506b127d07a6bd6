//! The plants' simulated estimators. They do not read drawings: they complete the draft that their
//! plant is shown with the suggested price and lead time.

use crate::{drawings, names, visitor};
use anyhow::{Context as _, ensure};
use millpool_cli::client::{Client, ClientError, ErrorKind};
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::checks::Fault;
use millpool_demo::cluster::Cluster;
use millpool_demo::everyday::supplies;
use millpool_demo::patience::eventually;
use millpool_proto::v1::{self, AnswerEnquiryRequest, AskedPlant, Enquiry, EnquiryStage};
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// The pause between two estimators' turns.
const PAUSE: Duration = Duration::from_millis(100);
/// The blank that is assumed for an enquiry without one.
const BLANK: v1::Size = v1::Size { x_mm: 100, y_mm: 80, z_mm: 25 };
const VALID_DAYS: u32 = 7;

struct Estimator {
    client: Client,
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
        estimators.push(Estimator { client });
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

/// Takes a visitor's steps in an unattended run: asks a plant without a lathe for a turned and milled
/// part, and says what was answered.
pub(crate) async fn tour(cluster: &Cluster) -> anyhow::Result<String> {
    let buyer = cluster.client(&format!("buyer:{}", visitor::BUYER), 0)?;
    let drawings = vec![drawings::upload(&buyer, "法兰.pdf", &drawings::flange()).await?];
    let order = Some(v1::Order {
        quantity: 20,
        material: "6061".into(),
        route: ["lathe", "mill"]
            .map(|class| v1::Operation { class_name: class.into(), ..Default::default() })
            .into(),
        due_s: cluster.clock().now_s() + 14 * DAY_S,
        details: Some(v1::OrderDetails { drawings, ..names::details(visitor::BUYER, "法兰 FL-120") }),
        supplies: Some(v1::Supplies { material: true, delivery: true, ..Default::default() }),
        ..Default::default()
    });

    // Plants without a price list come last, and have the most to state.
    let request = v1::ListEligiblePlantsRequest { order: order.clone(), ..Default::default() };
    let eligible = buyer.list_eligible_plants(request).await?.plants;
    let has = |plant: &v1::EligiblePlant, class: &str| plant.class_ids.iter().any(|id| id == class);
    let plant = eligible.into_iter().rfind(|plant| has(plant, "mill") && !has(plant, "lathe"));
    let plant_ids = vec![plant.context("no plant with a mill can be asked")?.plant_id];
    let opened =
        buyer.open_enquiry(v1::OpenEnquiryRequest { order, plant_ids, ..Default::default() }).await?;

    let request =
        v1::GetEnquiryRequest { enquiry_id: opened.enquiry.unwrap_or_default().id, ..Default::default() };
    let whole = eventually("waiting for the answers", async || {
        let plants = buyer.get_enquiry(request.clone()).await?.enquiry.unwrap_or_default().plants;
        plants.into_iter().find_map(|asked| asked.whole).context("a step still lacks a price")
    })
    .await?;

    ensure!(
        whole.is_fixed && whole.lead_days > 0,
        "the plants state no fixed price and lead time: {whole:?}"
    );
    Ok(format!(
        "{} priced a flange from its drawing, with a lead time of {} days",
        whole.plant_names.join(" and "),
        whole.lead_days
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

    /// Answers for the steps that its plant can do, or declines.
    async fn respond(&self, enquiry: &Enquiry, asked: &AskedPlant) -> Result<(), ClientError> {
        let mut draft = asked.draft.clone().and_then(|draft| draft.answer).unwrap_or_default();
        draft.enquiry_id.clone_from(&enquiry.id);
        draft.plant_id.clone_from(&asked.plant_id);
        draft.prices = draft.prices.or(asked.unlisted.map(supplies::unlisted_rates));
        assume_blank(&mut draft, &enquiry.order.clone().unwrap_or_default());

        match self.answer(draft.clone()).await {
            Ok(true) => return Ok(()),
            Err(error) if error.kind != ErrorKind::Refused => return Err(error),
            _ => {}
        }

        let AnswerEnquiryRequest { enquiry_id, plant_id, .. } = draft;
        let text = "本厂现有设备和排期无法承接".into();
        let decline =
            AnswerEnquiryRequest { enquiry_id, plant_id, decline: true, text, ..Default::default() };
        self.client.answer_enquiry(decline).await.map(drop)
    }

    /// Sends the draft with the suggestions. Returns false if there is no price, or no room in the plan.
    async fn answer(&self, draft: AnswerEnquiryRequest) -> Result<bool, ClientError> {
        let draft = AnswerEnquiryRequest { lead_days: 0, valid_days: VALID_DAYS, ..draft };
        let preview =
            self.client.answer_enquiry(AnswerEnquiryRequest { preview: true, ..draft.clone() }).await?;
        if preview.suggested_fen_per_piece == 0 || preview.plan_lead_days == 0 {
            return Ok(false);
        }

        let answer = AnswerEnquiryRequest {
            fen_per_piece: preview.suggested_fen_per_piece,
            lead_days: preview.suggested_lead_days.max(preview.plan_lead_days),
            ..draft
        };
        self.client.answer_enquiry(answer).await?;
        Ok(true)
    }
}

/// Completes the blank's size and mass.
fn assume_blank(draft: &mut AnswerEnquiryRequest, order: &v1::Order) {
    let blank = *draft.size.get_or_insert(BLANK);
    let volume_cm3 = (u64::from(blank.x_mm) * u64::from(blank.y_mm) * u64::from(blank.z_mm)).div_ceil(1000);
    let grams_per_cm3 = if order.material_ids.iter().any(|id| id == "aluminium") { 3 } else { 8 };

    if draft.mass_g == 0 {
        draft.mass_g = volume_cm3 * grams_per_cm3;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drawing_alone_gets_a_blank_and_the_buyers_is_kept() {
        let mut draft = AnswerEnquiryRequest::default();
        assume_blank(&mut draft, &v1::Order::default());
        assert_eq!((draft.size, draft.mass_g), (Some(BLANK), 1600));

        let size = Some(v1::Size { x_mm: 30, y_mm: 30, z_mm: 90 });
        let mut draft = AnswerEnquiryRequest { size, mass_g: 500, ..Default::default() };
        assume_blank(&mut draft, &v1::Order::default());
        assert_eq!((draft.size, draft.mass_g), (size, 500));
    }
}
