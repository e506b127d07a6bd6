//! A buyer's ERP that buys by purchases: it asks a plant, takes its fixed price, and books the
//! quotation. It repeats each purchase order by another way, and no line may be booked twice.

use crate::buyer::{self, client, options};
use crate::plant::{MEMBERS, PLANTS};
use crate::world::Shared;
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use std::time::Duration;

const PAUSE_MAX_MS: u64 = 1500;
/// Tells its random numbers from the staff's.
const SEED_MASK: u64 = 0x5075_7263;

/// The buyer, whose lines the replay checks.
pub const BUYER: &str = "purchaser";

struct Purchaser {
    world: Shared,
    buyer: Client,
    /// The owner of each plant.
    members: Vec<Client>,
    random: StdRng,
}

/// Works until the faults are over. A failed call only ends its purchase.
pub async fn run(world: Shared, seed: u64) -> turmoil::Result {
    let nodes = world.borrow().nodes.len();
    let mut random = StdRng::seed_from_u64(seed ^ SEED_MASK);
    let buyer = client(options(&format!("buyer:{BUYER}"), random.random()), nodes, 0)?;

    let mut members = Vec::new();
    for member in MEMBERS {
        members.push(client(options(&format!("member:{member}"), random.random()), nodes, 1)?);
    }

    let mut purchaser = Purchaser { world: world.clone(), buyer, members, random };
    for number in 1.. {
        tokio::time::sleep(Duration::from_millis(purchaser.random.random_range(0..PAUSE_MAX_MS))).await;
        if world.borrow().healed {
            break;
        }

        if world.borrow().has_supplies {
            let outcome = purchaser.buy(format!("PO-{number}")).await;
            world.borrow_mut().tell(turmoil::elapsed(), format!("purchase PO-{number}: {outcome:?}"));
        }
    }
    Ok(())
}

impl Purchaser {
    /// Returns whether the row was booked.
    async fn buy(&mut self, number: String) -> Result<bool, ClientError> {
        let order = self.order(&number);
        let id = self.save(&number, &order).await?;
        self.get_answer(&id, order.route.clone()).await?;

        let again = v1::BookRequest { order: Some(order), unique_reference: true, ..Default::default() };
        let races = self.random.random_bool(0.5);
        let by_book = async { if races { self.buyer.book(again).await.ok() } else { None } };

        tokio::join!(self.book(id), by_book).0
    }

    fn order(&mut self, number: &str) -> v1::Order {
        let details = v1::OrderDetails {
            line: "10".into(),
            part: "bracket".into(),
            note: "as drawn".into(),
            contact_name: "Goods in".into(),
            contact_phone: "023 0000 0000".into(),
            delivery_address: "Gate 2".into(),
            ..Default::default()
        };
        let supplies =
            v1::Supplies { material: true, delivery: self.random.random_bool(0.7), outside_steps: false };
        let scale = self.world.borrow().scale;

        v1::Order {
            details: Some(details),
            supplies: Some(supplies),
            ..buyer::order(&mut self.random, number.to_owned(), scale)
        }
    }

    async fn save(&self, number: &str, order: &v1::Order) -> Result<String, ClientError> {
        let untimed = v1::Order { route: Vec::new(), ..order.clone() };
        let rows = vec![v1::PurchaseRow { id: 1, order: Some(untimed), ..Default::default() }];
        let purchase = Some(v1::Purchase { number: number.to_owned(), rows, ..Default::default() });

        let saved =
            self.buyer.save_purchase(v1::SavePurchaseRequest { purchase, ..Default::default() }).await?;
        Ok(saved.purchase.unwrap_or_default().id)
    }

    async fn get_answer(&mut self, id: &str, route: Vec<v1::Operation>) -> Result<(), ClientError> {
        let plant = self.random.random_range(0..PLANTS.len());
        let plant_id = PLANTS[plant].to_owned();
        let rows = vec![v1::RowQuestion { row_id: 1, plant_ids: vec![plant_id.clone()] }];
        let asked =
            self.buyer.ask_plants(v1::AskPlantsRequest { id: id.to_owned(), rows, preview: false }).await?;

        let rows = asked.purchase.unwrap_or_default().rows;
        let Some(enquiry) = rows.first().and_then(|row| row.enquiries.first()) else { return Ok(()) };

        let answer = v1::AnswerEnquiryRequest {
            enquiry_id: enquiry.id.clone(),
            plant_id,
            route,
            fen_per_piece: self.random.random_range(30_000..150_000),
            one_off_fen: self.random.random_range(0..2) * 20_000,
            text: "soft jaws".into(),
            ..Default::default()
        };
        if self.random.random_bool(0.5) {
            return self.members[plant].answer_enquiry(answer).await.map(drop);
        }

        self.ask_about_drawing(plant, &enquiry.id).await?;
        self.answer_with_lead_time(plant, answer).await
    }

    async fn ask_about_drawing(&self, plant: usize, enquiry_id: &str) -> Result<(), ClientError> {
        for (sender, text) in [(&self.members[plant], "which chamfer?"), (&self.buyer, "C1")] {
            let message = v1::SendEnquiryMessageRequest {
                enquiry_id: enquiry_id.to_owned(),
                plant_id: PLANTS[plant].to_owned(),
                text: text.into(),
                ..Default::default()
            };
            sender.send_enquiry_message(message).await?;
        }
        Ok(())
    }

    /// The plant leaves all operations but the first to the next plant, which the pool asks.
    async fn answer_with_lead_time(
        &mut self,
        plant: usize,
        mut answer: v1::AnswerEnquiryRequest,
    ) -> Result<(), ClientError> {
        answer.lead_days = self.random.random_range(1..4);
        answer.lead_days_confirmed = true;
        answer.confirmed = true;

        let mut first = v1::AnswerEnquiryRequest {
            open_steps: (1..answer.route.len() as u32).collect(),
            ..answer.clone()
        };
        for step in &mut first.route[1..] {
            (step.run_s_per_piece, step.run_ms_per_piece, step.run_s_per_lot) = (0, 0, 0);
        }
        self.members[plant].answer_enquiry(first).await?;
        if answer.route.len() == 1 {
            return Ok(());
        }

        let next = (plant + 1) % PLANTS.len();
        let rest =
            v1::AnswerEnquiryRequest { plant_id: PLANTS[next].to_owned(), open_steps: vec![0], ..answer };
        self.members[next].answer_enquiry(rest).await.map(drop)
    }

    async fn book(&self, id: String) -> Result<bool, ClientError> {
        let quoted = self.buyer.quote_purchase(v1::QuotePurchaseRequest { id, ..Default::default() }).await?;
        let number = quoted.quotation.unwrap_or_default().number;

        let request = v1::RepriceQuotationRequest { number: number.clone(), choices: Vec::new() };
        let lines = self.buyer.reprice_quotation(request).await?.lines;
        let offers = lines.into_iter().filter_map(|line| line.offer).collect();

        let booked = self
            .buyer
            .book_quotation(v1::BookQuotationRequest { number, offers, ..Default::default() })
            .await?;
        Ok(booked.results.iter().any(|line| line.booking.is_some()))
    }
}
