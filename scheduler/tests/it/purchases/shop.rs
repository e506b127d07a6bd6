//! A buyer and two plants with the recommended settings. Only `p-1` lists steel, at 10 CNY a kilogram, and delivery at 60.

use crate::harness::*;
use millpool_proto::v1;
use millpool_proto::v1::enquiry_service_client::EnquiryServiceClient;
use millpool_proto::v1::fulfilment_service_client::FulfilmentServiceClient;
use millpool_proto::v1::plant_profile_service_client::PlantProfileServiceClient;
use millpool_proto::v1::purchase_service_client::PurchaseServiceClient;
use millpool_proto::v1::quotation_service_client::QuotationServiceClient;
use tonic::Status;

pub struct Shop {
    pub cluster: Cluster,
    pub node: usize,
}

/// Ten steel pieces with neither times, a blank nor a due date.
pub fn untimed(id: u32) -> v1::PurchaseRow {
    let order = v1::Order {
        quantity: 10,
        material: "steel".into(),
        details: Some(v1::OrderDetails {
            part: format!("part {id}"),
            note: "a plate".into(),
            ..Default::default()
        }),
        supplies: Some(v1::Supplies { material: true, ..Default::default() }),
        ..Default::default()
    };
    v1::PurchaseRow { id, order: Some(order), ..Default::default() }
}

/// The same without material, and with delivery.
pub fn delivered(id: u32) -> v1::PurchaseRow {
    let mut row = untimed(id);
    let order = row.order.as_mut().unwrap();
    order.supplies = Some(v1::Supplies { delivery: true, ..Default::default() });

    let details = order.details.as_mut().unwrap();
    details.contact_name = "采购部".into();
    details.contact_phone = "023-05550100".into();
    details.delivery_address = "北门库房".into();
    row
}

pub fn timed(id: u32) -> v1::PurchaseRow {
    v1::PurchaseRow { id, order: Some(order(vec![operation("a", 60)])), ..Default::default() }
}

/// An answer to a row's newest enquiry for this quantity, with a blank of 2 kg.
pub fn answer(
    row: &v1::PurchaseRow,
    quantity: u32,
    plant: &str,
    fen_per_piece: i64,
) -> v1::AnswerEnquiryRequest {
    let enquiry = row.enquiries.iter().find(|it| it.order.as_ref().unwrap().quantity == quantity).unwrap();
    v1::AnswerEnquiryRequest {
        request_id: fresh(),
        enquiry_id: enquiry.id.clone(),
        plant_id: plant.into(),
        route: vec![operation("a", 10)],
        size: Some(v1::Size { x_mm: 100, y_mm: 100, z_mm: 25 }),
        mass_g: 2000,
        fen_per_piece,
        ..Default::default()
    }
}

impl Shop {
    pub async fn start(nodes: usize) -> Shop {
        let mut cluster = Cluster::simulated(nodes).await;
        let node = cluster.leader().await;
        found_alliance(&cluster.operator(node)).await;

        let preset = v1::ApplyPresetRequest { request_id: fresh(), name: "recommended".into() };
        FulfilmentServiceClient::new(cluster.operator(node).line()).apply_preset(preset).await.unwrap();

        let shop = Shop { cluster, node };
        shop.list_steel(1000).await;
        shop
    }

    pub async fn list_steel(&self, fen_per_kg: i64) {
        let mut api = PlantProfileServiceClient::new(self.cluster.client(self.node, "member:acme").line());
        let read = v1::GetPriceListRequest { plant_id: "p-1".into(), ..Default::default() };
        let mut list = api.get_price_list(read).await.unwrap().into_inner().price_list.unwrap_or_default();

        list.delivery = Some(v1::SupplyRate { minimum_fen: 6000, ..Default::default() });
        list.materials = vec![v1::SupplyRate { name: "steel".into(), fen_per_kg, ..Default::default() }];
        let request = v1::PutPriceListRequest {
            request_id: fresh(),
            plant_id: "p-1".into(),
            price_list: Some(list),
            ..Default::default()
        };
        api.put_price_list(request).await.unwrap();
    }

    /// Restarts the only node this long after the test began.
    pub async fn skip_to_hour(&mut self, hours: i64) {
        self.cluster.kill(0);
        self.cluster.set("clock-scale", "2");
        self.cluster.set("clock-epoch-ms", &((now_s() - hours * 3600) * 1000).to_string());
        self.cluster.start_node(0);
        self.cluster.leader().await;
        change_policy(&self.cluster.operator(0), |policy| policy.holds_max_per_buyer += 1).await;
    }

    pub fn buyer(&self) -> Client {
        self.cluster.client(self.node, "buyer:bo")
    }

    pub fn api(&self) -> PurchaseServiceClient<Line> {
        PurchaseServiceClient::new(self.buyer().line())
    }

    pub async fn save(&self, purchase: &v1::Purchase) -> Result<v1::Purchase, Status> {
        let request = v1::SavePurchaseRequest {
            request_id: "first".into(),
            purchase: Some(purchase.clone()),
            unique_number: false,
        };
        Ok(self.api().save_purchase(request).await?.into_inner().purchase.unwrap())
    }

    pub async fn create(&self, rows: Vec<v1::PurchaseRow>) -> v1::Purchase {
        self.save(&v1::Purchase { rows, ..Default::default() }).await.unwrap()
    }

    pub async fn get(&self, id: &str) -> v1::Purchase {
        let request = v1::GetPurchaseRequest { id: id.into(), consistency: None };
        self.api().get_purchase(request).await.unwrap().into_inner().purchase.unwrap()
    }

    pub async fn stages(&self, id: &str) -> Vec<v1::RowStage> {
        self.get(id).await.rows.iter().map(v1::PurchaseRow::stage).collect()
    }

    /// Asks these plants about the first row, or else the preselected ones about all.
    pub async fn ask(&self, id: &str, plants: &[&str]) -> v1::Purchase {
        let named =
            v1::RowQuestion { row_id: 1, plant_ids: plants.iter().map(|it| it.to_string()).collect() };
        let rows = Vec::from_iter((!plants.is_empty()).then_some(named));
        let sent = self
            .api()
            .ask_plants(v1::AskPlantsRequest { id: id.into(), rows, preview: false })
            .await
            .unwrap()
            .into_inner();

        assert_eq!(sent.rows.iter().find_map(|row| row.refusal.as_ref()), None);
        sent.purchase.unwrap()
    }

    pub async fn answer(&self, request: v1::AnswerEnquiryRequest) -> Result<(), Status> {
        let member = if request.plant_id == "p-1" { "member:acme" } else { "member:beta" };
        EnquiryServiceClient::new(self.cluster.client(self.node, member).line())
            .answer_enquiry(request)
            .await
            .map(drop)
    }

    pub async fn open_enquiries(&self) -> Vec<v1::Enquiry> {
        let all = EnquiryServiceClient::new(self.buyer().line())
            .list_enquiries(v1::ListEnquiriesRequest::default())
            .await;
        all.unwrap().into_inner().enquiries.into_iter().filter(|it| it.is_open).collect()
    }

    pub async fn price(&self, id: &str) -> v1::PricePurchaseResponse {
        self.api().price_purchase(v1::PricePurchaseRequest { id: id.into() }).await.unwrap().into_inner()
    }

    pub async fn total_fen(&self, id: &str) -> i64 {
        self.price(id).await.totals.unwrap().total_fen
    }

    /// The offers of a new quotation.
    pub async fn offers(&self, id: &str, choices: Vec<v1::LineChoice>) -> v1::BookQuotationRequest {
        let quoted =
            self.api().quote_purchase(v1::QuotePurchaseRequest { request_id: fresh(), id: id.into() }).await;
        let number = quoted.unwrap().into_inner().quotation.unwrap().number;

        let request = v1::RepriceQuotationRequest { number: number.clone(), choices };
        let current = QuotationServiceClient::new(self.buyer().line())
            .reprice_quotation(request)
            .await
            .unwrap()
            .into_inner();
        let offers = current.lines.into_iter().map(|line| line.offer.unwrap()).collect();
        v1::BookQuotationRequest { number, offers, ..Default::default() }
    }

    pub async fn book(&self, request: v1::BookQuotationRequest) -> Result<Vec<v1::LineResult>, Status> {
        Ok(QuotationServiceClient::new(self.buyer().line())
            .book_quotation(request)
            .await?
            .into_inner()
            .results)
    }

    pub async fn bookings(&self) -> Vec<v1::Booking> {
        self.buyer()
            .booking()
            .list_bookings(v1::ListBookingsRequest::default())
            .await
            .unwrap()
            .into_inner()
            .bookings
    }
}
