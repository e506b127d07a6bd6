//! Baskets and quotations: prices, numbers, privacy, and that no line is booked twice.

use crate::harness::*;
use crate::http::{Http, order_json};
use crate::simulated::WRITE_TIME;
use millpool_proto::v1::{self, quotation_service_client::QuotationServiceClient};
use serde_json::json;
use std::time::Duration;
use tokio::time::sleep;
use tonic::Status;

const DAY: i64 = 86_400;

struct Buyer(Client);

impl Buyer {
    fn at(cluster: &Cluster, node: usize) -> Buyer {
        Buyer(cluster.client(node, "buyer:bo"))
    }

    fn api(&self) -> QuotationServiceClient<Line> {
        QuotationServiceClient::new(self.0.line())
    }

    async fn price(&self, basket: v1::Basket) -> Result<v1::PricedBasket, Status> {
        let request = v1::PriceBasketRequest { basket: Some(basket) };
        Ok(self.api().price_basket(request).await?.into_inner().basket.unwrap())
    }

    async fn save_as(&self, id: &str, basket: v1::Basket) -> Result<v1::Quotation, Status> {
        let request =
            v1::SaveQuotationRequest { request_id: id.into(), basket: Some(basket), ..Default::default() };
        Ok(self.api().save_quotation(request).await?.into_inner().quotation.unwrap())
    }

    async fn save(&self, basket: v1::Basket) -> String {
        self.save_as(&fresh(), basket).await.unwrap().number
    }

    async fn get(&self, number: &str) -> Result<v1::Quotation, Status> {
        let request = v1::GetQuotationRequest { number: number.into(), consistency: None };
        Ok(self.api().get_quotation(request).await?.into_inner().quotation.unwrap())
    }

    async fn delete(&self, number: &str) {
        self.api().delete_quotation(v1::DeleteQuotationRequest { number: number.into() }).await.unwrap();
    }

    /// All numbers, read in pages of one.
    async fn numbers(&self) -> Vec<String> {
        let (mut numbers, mut token) = (Vec::new(), String::new());
        loop {
            let request =
                v1::ListQuotationsRequest { page: Some(v1::Page { size: 1, token }), consistency: None };
            let page = self.api().list_quotations(request).await.unwrap().into_inner();
            numbers.extend(page.quotations.into_iter().map(|summary| summary.number));
            token = page.next_page_token;
            if token.is_empty() {
                return numbers;
            }
        }
    }

    /// Each choice is a line's index and a quantity.
    async fn reprice(
        &self,
        number: &str,
        choices: &[(u32, u32)],
    ) -> Result<v1::RepriceQuotationResponse, Status> {
        let choices =
            choices.iter().map(|&(index, quantity)| v1::LineChoice { index, quantity, due_s: 0 }).collect();
        let request = v1::RepriceQuotationRequest { number: number.into(), choices };
        Ok(self.api().reprice_quotation(request).await?.into_inner())
    }

    async fn offers(&self, number: &str, choices: &[(u32, u32)]) -> v1::BookQuotationRequest {
        let lines = self.reprice(number, choices).await.unwrap().lines;
        let offers = lines.into_iter().filter_map(|line| line.offer).collect();
        v1::BookQuotationRequest { number: number.into(), offers, ..Default::default() }
    }

    async fn book(&self, request: &v1::BookQuotationRequest) -> Result<Vec<v1::LineResult>, Status> {
        Ok(self.api().book_quotation(request.clone()).await?.into_inner().results)
    }

    async fn bookings(&self) -> Vec<v1::Booking> {
        self.0
            .booking()
            .list_bookings(v1::ListBookingsRequest::default())
            .await
            .unwrap()
            .into_inner()
            .bookings
    }
}

async fn start(nodes: usize) -> (Cluster, Buyer) {
    let mut cluster = Cluster::simulated(nodes).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let buyer = Buyer::at(&cluster, leader);
    (cluster, buyer)
}

/// Parts of ten minutes a piece that only `mill-3` may make, at 5, 10 (chosen), 20 and 40 pieces.
fn basket(parts: usize) -> v1::Basket {
    let line = |n: usize| v1::BasketLine {
        order: Some(v1::Order {
            reference: format!("PO-{n}"),
            quantity: 10,
            excluded_plants: vec!["p-1".into()],
            ..order(vec![operation("a", 10)])
        }),
        quantities: vec![40, 5, 20],
    };
    v1::Basket { lines: (0..parts).map(line).collect(), ..Default::default() }
}

/// A basket whose first order is edited.
fn edited(parts: usize, edit: impl FnOnce(&mut v1::Order)) -> v1::Basket {
    let mut basket = basket(parts);
    edit(basket.lines[0].order.as_mut().unwrap());
    basket
}

pub(crate) fn refusal<T: std::fmt::Debug>(result: Result<T, Status>) -> String {
    let Said { reason, field, .. } = said(&result.unwrap_err());
    format!("{reason} {field}").trim().to_owned()
}

fn assert_booked_as_offered(request: &v1::BookQuotationRequest, results: &[v1::LineResult]) {
    assert_eq!(request.offers.len(), results.len());
    for (offer, result) in request.offers.iter().zip(results) {
        let option = offer.option.as_ref().unwrap();
        assert_eq!(
            result.booking.as_ref().map(|booking| (
                booking.quantity,
                booking.total_fen,
                booking.promised_by_s
            )),
            Some((offer.choice.unwrap().quantity, option.price.unwrap().total_fen, option.promised_by_s)),
            "{result:?}"
        );
    }
}

async fn charge_vat(cluster: &Cluster) {
    change_policy(&cluster.operator(0), |policy| {
        policy.commercial.get_or_insert_default().terms.get_or_insert_default().vat_bp = 1300;
    })
    .await;
}

/// Restarts the only node with its clock ahead by about `days`.
async fn restart_after(cluster: &mut Cluster, days: i64) -> Buyer {
    cluster.kill(0);
    cluster.set("clock-scale", "2");
    cluster.set("clock-epoch-ms", &((now_s() - days * DAY) * 1000).to_string());
    cluster.start_node(0);
    cluster.leader().await;
    // Idempotency records expire when an entry is applied.
    change_policy(&cluster.operator(0), |policy| policy.holds_max_per_buyer += 1).await;
    Buyer::at(cluster, 0)
}

/// Starts booking, and returns when the leader has a booking that the quotation does not record yet.
async fn book_some(cluster: &Cluster, leader: usize, request: &v1::BookQuotationRequest) {
    cluster.simulation().set_write_time(10 * WRITE_TIME);
    let (mut api, request) = (Buyer::at(cluster, leader).api(), request.clone());
    let call = tokio::spawn(async move { api.book_quotation(request).await });
    while cluster.simulation().core(leader).consensus.state().state.0.bookings().is_empty() {
        sleep(WRITE_TIME).await;
        assert!(!call.is_finished());
    }
    call.abort();
}

#[tokio::test(start_paused = true)]
async fn chosen_quantities_are_planned_together_and_the_others_alone() {
    let (cluster, buyer) = start(1).await;
    charge_vat(&cluster).await;
    let priced = buyer.price(edited(3, |order| order.route[0].axes_min = 5)).await.unwrap();
    let [impossible, first, second] = [0, 1, 2].map(|index| &priced.lines[index].prices);
    assert!(impossible.iter().all(|cell| cell.refusal.as_ref().unwrap().reason == "NO_ELIGIBLE_MACHINE"));
    // A piece costs 60 CNY, and the changeover 90 CNY.
    let cells: Vec<_> = first.iter().map(|cell| (cell.quantity, cell.chosen, cell.unit_price_fen)).collect();
    assert_eq!(cells, [(5, false, 7800), (10, true, 6900), (20, false, 6450), (40, false, 6225)]);
    assert_eq!(first[1].plants, [v1::QuotedPlant { id: "p-2".into(), name: "P-2".into() }]);
    assert!((first[1].completes_at_s - second[1].completes_at_s).abs() >= 6000);
    assert_eq!(first[3].completes_at_s, second[3].completes_at_s);
    let totals = priced.totals.unwrap();
    assert_eq!(
        (totals.total_fen, totals.vat_fen, totals.net_fen, totals.refused_lines),
        (138_000, 15_876, 122_124, 1)
    );
    assert!(buyer.bookings().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_quotation_is_saved_once_for_its_company_and_its_number_is_never_reused() {
    let (cluster, buyer) = start(1).await;
    let two = basket(2);
    let (first, again) = tokio::join!(buyer.save_as("a", two.clone()), buyer.save_as("a", two.clone()));
    let first = first.unwrap();
    assert_eq!(first, again.unwrap());
    assert!(first.number.starts_with("Q20") && first.number.ends_with("-001") && first.number.len() == 13);
    assert_eq!(refusal(buyer.save_as("a", basket(1)).await), "REQUEST_ID_REUSED request_id");

    let other = Buyer(cluster.client(0, "buyer:al"));
    assert_eq!(refusal(other.get(&first.number).await), "UNKNOWN_ID number");
    assert_eq!(refusal(other.reprice(&first.number, &[]).await), "UNKNOWN_ID number");
    assert_eq!(refusal(other.book(&buyer.offers(&first.number, &[]).await).await), "UNKNOWN_ID number");
    assert!(other.numbers().await.is_empty());
    other.delete(&first.number).await;
    assert_eq!(buyer.get(&first.number).await.unwrap(), first);

    let second = buyer.save(basket(1)).await;
    for number in [second.as_str(), second.as_str(), "counter"] {
        buyer.delete(number).await;
    }
    let third = buyer.save(basket(1)).await;
    assert!(third > second);
    assert_eq!(buyer.numbers().await, [third, first.number]);
}

#[tokio::test(start_paused = true)]
async fn two_tabs_book_a_line_once_whatever_its_quantity() {
    let (mut cluster, buyer) = start(1).await;
    let number = buyer.save(basket(3)).await;
    let (some, all) = (buyer.offers(&number, &[(2, 40), (0, 0)]).await, buyer.offers(&number, &[]).await);
    let (click, double_click) = tokio::join!(buyer.book(&some), buyer.book(&some));
    assert_booked_as_offered(&some, &click.unwrap());
    assert_booked_as_offered(&some, &double_click.unwrap());
    assert_eq!(buyer.bookings().await.len(), 2);

    let buyer = restart_after(&mut cluster, 2).await;
    let results = buyer.book(&all).await.unwrap();
    let booked: Vec<_> =
        results.iter().map(|line| (line.already_booked, line.booking.as_ref().unwrap().quantity)).collect();
    assert_eq!(booked, [(true, 10), (false, 10), (true, 40)]);
    let lines = buyer.get(&number).await.unwrap().basket.unwrap().lines;
    assert!(lines.iter().map(|line| &line.booking).eq(results.iter().map(|line| &line.booking)));
    assert!(buyer.offers(&number, &[]).await.offers.is_empty());
    assert_eq!(buyer.bookings().await.len(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_has_the_quotation_and_books_only_the_rest() {
    let (mut cluster, buyer) = start(3).await;
    let (leader, full) = (cluster.leader().await, basket(20));
    let number = buyer.save_as("a", full.clone()).await.unwrap().number;
    let request = buyer.offers(&number, &[]).await;
    book_some(&cluster, leader, &request).await;
    cluster.kill(leader);
    let follower = 3 - leader - cluster.leader().await;
    let buyer = Buyer::at(&cluster, follower);
    assert_eq!(buyer.save_as("a", full).await.unwrap().number, number);
    let results = buyer.book(&request).await.unwrap();
    assert_booked_as_offered(&request, &results);
    assert!(results.iter().any(|line| line.already_booked));
    assert_eq!(buyer.bookings().await.len(), 20);
    cluster.agree().await;
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_booking_is_found_after_its_idempotency_record_has_expired() {
    let (mut cluster, buyer) = start(1).await;
    let request = buyer.offers(&buyer.save(basket(3)).await, &[]).await;
    book_some(&cluster, 0, &request).await;
    let buyer = restart_after(&mut cluster, 2).await;
    assert_booked_as_offered(&request, &buyer.book(&request).await.unwrap());
    assert_eq!(buyer.bookings().await.len(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_line_that_would_be_dearer_or_later_is_refused_and_can_be_tried_again() {
    let (cluster, buyer) = start(1).await;
    let number = buyer.save(basket(3)).await;
    let mut request = buyer.offers(&number, &[]).await;
    request.offers[0].option.as_mut().unwrap().price.as_mut().unwrap().total_fen -= 1;
    request.offers[1].option.as_mut().unwrap().promised_by_s = minutes(30);
    let results = buyer.book(&request).await.unwrap();
    assert_eq!(results.iter().map(|line| line.refusal.is_some()).collect::<Vec<_>>(), [true, true, false]);

    let rest = buyer.offers(&number, &[]).await;
    charge_vat(&cluster).await;
    assert_eq!(refusal(buyer.book(&rest).await), "REVISION_MISMATCH");
    assert!(buyer.reprice(&number, &[]).await.unwrap().terms_changed);
    let rest = buyer.offers(&number, &[]).await;
    assert_booked_as_offered(&rest, &buyer.book(&rest).await.unwrap());
    assert_eq!(buyer.bookings().await.len(), 3);
}

#[tokio::test(start_paused = true)]
async fn only_booking_needs_a_contact() {
    let (_cluster, buyer) = start(1).await;
    let delivered =
        edited(2, |order| order.options.get_or_insert_default().set_handover(v1::Handover::Deliver));
    let request = buyer.offers(&buyer.save(delivered).await, &[(1, 0), (0, 0)]).await;
    assert_eq!(refusal(buyer.book(&request).await), "INVALID_FIELD order.details.contact_name");
    assert!(buyer.bookings().await.is_empty());
    let [contact_name, contact_phone, delivery_address] = ["李工", "023-1234", "重庆"].map(String::from);
    let request = v1::BookQuotationRequest { contact_name, contact_phone, delivery_address, ..request };
    assert_booked_as_offered(&request, &buyer.book(&request).await.unwrap());
    assert_eq!(buyer.bookings().await.remove(0).order.unwrap().details.unwrap().delivery_address, "重庆");
}

#[tokio::test(start_paused = true)]
async fn an_old_quotation_gets_new_dates_and_is_deleted_after_90_days() {
    let (mut cluster, buyer) = start(1).await;
    let due_s = minutes(24 * 60);
    let number = buyer.save(edited(2, |order| (order.due_s, order.deadline_s) = (due_s, due_s))).await;
    sleep(Duration::from_secs(2)).await;
    let buyer = restart_after(&mut cluster, 2).await;
    let lines = buyer.reprice(&number, &[]).await.unwrap().lines;
    assert_eq!((lines[0].due_postponed, lines[1].due_postponed), (true, false));
    let promises = [&lines[0].quoted, &lines[0].current].map(|price| price.as_ref().unwrap().promised_by_s);
    assert_eq!(promises, [due_s, due_s + 3 * DAY]);
    let request = buyer.offers(&number, &[]).await;
    assert_booked_as_offered(&request, &buyer.book(&request).await.unwrap());

    let buyer = restart_after(&mut cluster, 91).await;
    eventually("the deletion", || async { buyer.numbers().await.is_empty().then_some(()) }).await;
}

#[tokio::test(start_paused = true)]
async fn invalid_requests_name_their_field() {
    let (_cluster, buyer) = start(1).await;
    for parts in [0, 21] {
        assert_eq!(refusal(buyer.price(basket(parts)).await), "INVALID_FIELD basket.lines (count)");
    }
    let mut five = basket(1);
    five.lines[0].quantities.push(80);
    assert_eq!(refusal(buyer.price(five).await), "INVALID_FIELD basket.lines[0].quantities (count)");
    let none = edited(1, |order| order.quantity = 0);
    assert_eq!(buyer.price(none.clone()).await.unwrap().totals.unwrap().refused_lines, 1);
    assert_eq!(refusal(buyer.save_as("a", none).await), "INVALID_FIELD basket.lines[0].order.quantity");
    assert_eq!(
        refusal(buyer.save_as("a", edited(1, |order| order.route[0].axes_min = 5)).await),
        "NO_CAPACITY"
    );

    let number = buyer.save(basket(1)).await;
    assert_eq!(refusal(buyer.reprice(&number, &[(1, 0)]).await), "INVALID_FIELD choices[0].index");
    assert_eq!(refusal(buyer.reprice(&number, &[(0, 5), (0, 10)]).await), "INVALID_FIELD choices[1].index");
    assert_eq!(refusal(buyer.reprice(&number, &[(0, 7)]).await), "INVALID_FIELD choices[0].quantity");
    let mut request = buyer.offers(&number, &[]).await;
    let mut option = request.offers[0].option.take().unwrap();
    assert_eq!(refusal(buyer.book(&request).await), "INVALID_FIELD offers.option");
    option.assignments[0].start_s = i64::MIN;
    request.offers[0].option = Some(option);
    assert_booked_as_offered(&request, &buyer.book(&request).await.unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quotations_drawings_are_its_buyers_own_and_are_backed_up() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let drawing = buyer.post("/drawings?name=a.pdf", "application/pdf", "%PDF-1.7\n").await.ok();
    let mut order = order_json();
    order["details"] = json!({ "drawings": [drawing] });
    let request = json!({ "requestId": "a", "basket": { "lines": [{ "order": order }] } });
    assert_eq!(
        buyer.token("buyer:al").rpc("QuotationService/SaveQuotation", request.clone()).await.refusal(),
        "400 INVALID_FIELD basket.lines[0].order.details.drawings[0]"
    );
    buyer.rpc("QuotationService/SaveQuotation", request).await.ok();
    let mut drawings = v1::drawing_service_client::DrawingServiceClient::new(cluster.operator(0).line());
    let mut backup = drawings.backup_drawings(v1::BackupDrawingsRequest {}).await.unwrap().into_inner();
    assert_eq!(backup.message().await.unwrap().unwrap().drawing.unwrap().name, "a.pdf");
}

#[tokio::test(start_paused = true)]
async fn a_line_with_overtime_is_booked_at_its_quoted_price() {
    let (cluster, buyer) = start(1).await;
    let mut capacity = cluster.operator(0).capacity();
    capacity.put_machine(put_machine(v1::Machine { axes: 5, ..mill("mill-4", "p-2") })).await.unwrap();
    let overtime = Some(v1::OvertimeTerms { premium_bp: 5000, for_own_orders: false });
    let evening = v1::Offer { overtime, ..offer("evening", "mill-4", minutes(600), minutes(840)) };
    capacity.create_offer(create_offer(evening)).await.unwrap();

    let number = buyer.save(edited(1, |order| order.route[0].axes_min = 5)).await;
    let request = buyer.offers(&number, &[(0, 10)]).await;
    assert!(!request.offers[0].option.as_ref().unwrap().overtime.is_empty());
    assert_booked_as_offered(&request, &buyer.book(&request).await.unwrap());
}
