//! What rows, lists and to-dos say about a purchase.

use super::shop::{Shop, answer, delivered, timed, untimed};
use crate::harness::*;
use millpool_proto::v1::enquiry_service_client::EnquiryServiceClient;
use millpool_proto::v1::fulfilment_service_client::FulfilmentServiceClient;
use millpool_proto::v1::{self, OrderStage};

async fn summary(shop: &Shop) -> v1::PurchaseSummary {
    let listed = shop.api().list_purchases(v1::ListPurchasesRequest::default()).await;
    listed.unwrap().into_inner().purchases.remove(0)
}

/// Each enquiry's part, and whether it has expired.
async fn todos(shop: &Shop, caller: &str) -> Vec<(String, bool)> {
    let mut api = FulfilmentServiceClient::new(shop.cluster.client(0, caller).line());
    let listed = api.list_todos(v1::ListTodosRequest::default()).await.unwrap().into_inner();

    let mut parts: Vec<_> = listed.enquiries.into_iter().map(|it| (it.part, it.has_expired)).collect();
    parts.sort();
    parts
}

fn expiries(purchase: v1::Purchase) -> Vec<i64> {
    purchase.rows.iter().map(|row| row.answer_expired_at_s).collect()
}

#[tokio::test(start_paused = true)]
async fn an_expired_answer_shows_until_its_row_is_asked_about_again() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1), untimed(2)]).await.id;
    for (row, valid_days) in shop.ask(&id, &[]).await.rows.iter().zip([3, 0]) {
        shop.answer(v1::AnswerEnquiryRequest { valid_days, ..answer(row, 10, "p-1", 5000) }).await.unwrap();
    }
    let ends: Vec<_> = shop.price(&id).await.lines.iter().map(|line| line.confirmed_until_s).collect();

    shop.skip_to_hour(75).await;
    assert_eq!(expiries(shop.get(&id).await), [ends[0], 0]);
    assert_eq!(todos(&shop, "buyer:bo").await, [("part 1".into(), true), ("part 2".into(), false)]);
    assert_eq!(todos(&shop, "member:acme").await, [("part 2".into(), false)]);

    shop.skip_to_hour(19 * 24).await;
    let mut purchase = shop.get(&id).await;
    assert_eq!(expiries(purchase.clone()), ends);
    assert_eq!(summary(&shop).await.expired_rows, 2);

    purchase.rows[0].order.as_mut().unwrap().due_s = 0;
    shop.save(&purchase).await.unwrap();
    assert_eq!(expiries(shop.ask(&id, &["p-1"]).await), [0, ends[1]]);
}

#[tokio::test(start_paused = true)]
async fn the_list_has_each_orders_stage_and_the_longest_delay() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![timed(1), timed(2), untimed(3)]).await.id;
    let booked = shop.book(shop.offers(&id, vec![]).await).await.unwrap();
    let booking_id = booked[1].booking.clone().unwrap().booking_id;
    let cancel = v1::CancelBookingRequest { request_id: fresh(), booking_id, ..Default::default() };
    shop.buyer().booking().cancel_booking(cancel).await.unwrap();

    let on_time = summary(&shop).await;
    assert_eq!(Vec::from_iter(on_time.order_stages()), [OrderStage::InProduction, OrderStage::Cancelled]);
    assert_eq!((on_time.late_s, on_time.at_risk), (0, false));

    shop.skip_to_hour(10 * 24).await;
    eventually("the order's delay", || async {
        let late_s = shop.bookings().await.iter().map(|it| it.late_s).max()?;
        (late_s > 86_400 && summary(&shop).await.late_s == late_s).then_some(())
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_plant_lists_one_purchases_answers_with_the_delivery_apart() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![delivered(1)]).await.id;
    let row = shop.ask(&id, &[]).await.rows.remove(0);
    shop.answer(answer(&row, 10, "p-1", 5000)).await.unwrap();
    let order = untimed(2).order.map(|order| v1::Order { due_s: minutes(7 * 24 * 60), ..order });
    let other = v1::OpenEnquiryRequest { request_id: fresh(), order, plant_ids: vec!["p-1".into()] };
    EnquiryServiceClient::new(shop.buyer().line()).open_enquiry(other).await.unwrap();

    let request =
        v1::ListEnquiriesRequest { group_id: row.enquiries[0].group_id.clone(), ..Default::default() };
    let mut plant = EnquiryServiceClient::new(shop.cluster.client(0, "member:acme").line());
    let listed = plant.list_enquiries(request).await.unwrap().into_inner().enquiries;

    let answers = listed.iter().flat_map(|it| &it.plants);
    let amounts: Vec<_> = answers.map(|it| (it.estimate_fen, it.delivery_fen, it.lacks_vat_rate)).collect();
    assert_eq!(amounts, [(56_000, 6000, true)]);
    assert!(!row.enquiries[0].plants[0].lacks_vat_rate, "the buyer is not told");
}

#[tokio::test(start_paused = true)]
async fn a_first_article_is_shown_at_what_it_adds() {
    let shop = Shop::start(1).await;
    let mut purchase = shop.create(vec![timed(1)]).await;
    let without_fen = shop.total_fen(&purchase.id).await;

    purchase.rows[0].order.as_mut().unwrap().options.get_or_insert_default().first_article = true;
    shop.save(&purchase).await.unwrap();
    let priced = shop.price(&purchase.id).await.lines.remove(0).prices.remove(0);
    assert!(priced.first_article_fen > 0);
    assert_eq!(priced.price.unwrap().total_fen - priced.first_article_fen, without_fen);
}
