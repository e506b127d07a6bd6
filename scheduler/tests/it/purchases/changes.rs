//! Changes between an answer, a quotation and the work.

use super::refusal;
use super::shop::{Shop, answer, delivered, timed};
use crate::harness::*;
use millpool_proto::v1::fulfilment_service_client::FulfilmentServiceClient;
use millpool_proto::v1::{self, JobStage};

/// Books an answer for this address.
async fn booked_to(address: &str) -> Shop {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![delivered(1)]).await.id;
    shop.answer(answer(&shop.ask(&id, &[]).await.rows[0], 10, "p-1", 5000)).await.unwrap();

    shop.book(v1::BookQuotationRequest {
        delivery_address: address.into(),
        ..shop.offers(&id, vec![]).await
    })
    .await
    .unwrap();
    shop
}

async fn job_stage(shop: &Shop) -> JobStage {
    let request = v1::GetFulfilmentRequest { booking_id: "b000001".into(), ..Default::default() };
    let found = FulfilmentServiceClient::new(shop.buyer().line()).get_fulfilment(request).await;
    found.unwrap().into_inner().fulfilment.unwrap().jobs[0].stage()
}

#[tokio::test(start_paused = true)]
async fn a_plant_reviews_its_fixed_price_for_another_address() {
    assert_eq!(job_stage(&booked_to("乌鲁木齐").await).await, JobStage::Offered);
}

#[tokio::test(start_paused = true)]
async fn a_plant_reviews_its_fixed_price_for_new_requirements() {
    let shop = booked_to("北门库房").await;
    assert_eq!(job_stage(&shop).await, JobStage::Accepted);

    let v1::Booking { id, mut order, .. } = shop.bookings().await.remove(0);
    order.as_mut().unwrap().details.as_mut().unwrap().note = "Ra0.2".into();
    let request =
        v1::AmendBookingRequest { request_id: fresh(), booking_id: id, order, ..Default::default() };
    v1::amendment_service_client::AmendmentServiceClient::new(shop.buyer().line())
        .amend_booking(request)
        .await
        .unwrap();
    assert_eq!(job_stage(&shop).await, JobStage::Offered);
}

#[tokio::test(start_paused = true)]
async fn a_quotation_follows_its_rows_and_no_other_call_books_them_again() {
    let shop = Shop::start(1).await;
    let mut purchase = shop.create(vec![timed(1), timed(2), timed(3)]).await;
    let request = shop.offers(&purchase.id, vec![]).await;

    purchase.rows[0].order.as_mut().unwrap().details.as_mut().unwrap().part = "ZX-1".into();
    purchase.rows[1].order.as_mut().unwrap().quantity = 50;
    purchase.rows[2].order.as_mut().unwrap().excluded_plants = vec!["p-1".into(), "p-2".into()];
    shop.save(&purchase).await.unwrap();
    shop.book(request).await.unwrap();

    let parts: Vec<_> =
        shop.bookings().await.into_iter().map(|it| it.order.unwrap().details.unwrap().part).collect();
    assert_eq!(parts, ["ZX-1"]);
    let again =
        v1::BookRequest { request_id: fresh(), order: purchase.rows.remove(0).order, ..Default::default() };
    assert_eq!(refusal(shop.buyer().booking().book(again).await), "ALREADY_EXISTS order.details.line");
}

#[tokio::test(start_paused = true)]
async fn the_date_for_another_address_leaves_time_for_the_review() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![delivered(1)]).await.id;
    let mut purchase = shop.ask(&id, &[]).await;
    shop.answer(answer(&purchase.rows[0], 10, "p-1", 5000)).await.unwrap();

    purchase.rows[0].order.as_mut().unwrap().details.as_mut().unwrap().delivery_address = "南门".into();
    shop.save(&purchase).await.unwrap();
    let request = shop.offers(&id, vec![]).await;
    let start_s = request.offers[0].option.as_ref().unwrap().assignments[0].start_s;

    assert!(start_s >= purchase.updated_at_s + 4 * 3600, "the rules allow four working hours");
}
