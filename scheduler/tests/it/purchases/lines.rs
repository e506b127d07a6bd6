//! An order line books once, by whichever way.

use super::refusal;
use super::shop::{Shop, answer, timed, untimed};
use crate::harness::*;
use millpool_proto::v1;
use millpool_proto::v1::amendment_service_client::AmendmentServiceClient;
use millpool_proto::v1::event_service_client::EventServiceClient;
use millpool_proto::v1::order_list_service_client::OrderListServiceClient;
use tonic::Status;

fn line_10(part: &str) -> v1::Order {
    let details = v1::OrderDetails {
        line: "10".into(),
        part: part.into(),
        note: "deburr".into(),
        ..Default::default()
    };
    v1::Order { reference: "PO-7".into(), details: Some(details), ..timed(1).order.unwrap() }
}

async fn book_once(shop: &Shop, order: v1::Order) -> Result<v1::Booking, Status> {
    let request = v1::BookRequest {
        request_id: fresh(),
        order: Some(order),
        unique_reference: true,
        ..Default::default()
    };
    Ok(shop.buyer().booking().book(request).await?.into_inner().booking.unwrap())
}

async fn book(shop: &Shop, order: v1::Order) -> Result<v1::Booking, Status> {
    let request = v1::BookRequest { request_id: fresh(), order: Some(order), ..Default::default() };
    Ok(shop.buyer().booking().book(request).await?.into_inner().booking.unwrap())
}

async fn save(shop: &Shop, order: v1::Order, unique_number: bool) -> Result<v1::Purchase, Status> {
    let rows = vec![v1::PurchaseRow { id: 1, order: Some(order), ..Default::default() }];
    let purchase = Some(v1::Purchase { number: "PO-7".into(), rows, ..Default::default() });

    let request = v1::SavePurchaseRequest { request_id: fresh(), purchase, unique_number };
    Ok(shop.api().save_purchase(request).await?.into_inner().purchase.unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_row_is_booked_once_by_book_and_is_free_again_after_its_hold_is_given_up() {
    let shop = Shop::start(1).await;
    let purchase = save(&shop, line_10("shaft"), false).await.unwrap();
    let book = async |order: v1::Order, hold_s| {
        let request =
            v1::BookRequest { request_id: fresh(), order: Some(order), hold_s, ..Default::default() };
        shop.buyer().booking().book(request).await
    };

    let booking_id = book(line_10("shaft"), 600).await.unwrap().into_inner().booking.unwrap().id;
    let cancel = v1::CancelBookingRequest { request_id: fresh(), booking_id, reason: String::new() };
    shop.buyer().booking().cancel_booking(cancel).await.unwrap();
    assert!(shop.book(shop.offers(&purchase.id, vec![]).await).await.unwrap()[0].booking.is_some());

    // The order of an enquiry has the row's key as its line.
    let mut answered = line_10("shaft");
    answered.details.as_mut().unwrap().line = format!("{}/1", purchase.id);
    for order in [line_10("shaft"), answered] {
        assert_eq!(refusal(book(order, 0).await), "ALREADY_EXISTS order.details.line");
    }

    let more = save(&shop, v1::Order { quantity: 50, ..line_10("shaft") }, false).await.unwrap();
    assert_eq!(more.rows[0].booking, None);
}

#[tokio::test(start_paused = true)]
async fn a_purchase_keeps_the_buyers_line_and_no_other_way_books_it_again() {
    let shop = Shop::start(1).await;
    let mut order = untimed(1).order.unwrap();
    order.details.as_mut().unwrap().line = "10".into();
    let id = save(&shop, order.clone(), true).await.unwrap().id;
    shop.answer(answer(&shop.ask(&id, &[]).await.rows[0], 10, "p-1", 5000)).await.unwrap();
    shop.book(shop.offers(&id, vec![]).await).await.unwrap();

    assert_eq!(refusal(book_once(&shop, line_10("part 1")).await), "ALREADY_EXISTS order.reference");
    assert_eq!(refusal(save(&shop, order.clone(), true).await), "ALREADY_EXISTS purchase.number");
    assert_eq!(save(&shop, order, false).await.unwrap().rows[0].stage(), v1::RowStage::Booked);

    let other_part = save(&shop, line_10("other"), false).await.unwrap();
    let results = shop.book(shop.offers(&other_part.id, vec![]).await).await.unwrap();
    assert!(results[0].refusal.as_ref().unwrap().message.contains("order.details.line"), "{results:?}");
    assert_eq!(shop.bookings().await.len(), 1);

    let events =
        EventServiceClient::new(shop.buyer().line()).list_events(v1::ListEventsRequest::default()).await;
    let booked =
        events.unwrap().into_inner().events.into_iter().rfind(|it| !it.booking_id.is_empty()).unwrap();
    assert_eq!([booked.reference, booked.line, booked.part], ["PO-7", "10", "part 1"]);
}

#[tokio::test(start_paused = true)]
async fn a_purchase_is_found_by_its_number_and_keeps_a_line_that_a_save_leaves_out() {
    let shop = Shop::start(1).await;
    shop.create(vec![timed(1)]).await;
    let mut purchase = save(&shop, line_10("shaft"), false).await.unwrap();

    let request = v1::ListPurchasesRequest { number: "PO-7".into(), ..Default::default() };
    let found = shop.api().list_purchases(request).await.unwrap().into_inner().purchases;
    assert_eq!(found.into_iter().map(|it| it.id).collect::<Vec<_>>(), [purchase.id.clone()]);

    purchase.rows[0].order.as_mut().unwrap().details.as_mut().unwrap().line.clear();
    let mut saved = shop.save(&purchase).await.unwrap();
    assert_eq!(saved.rows[0].order.as_ref().unwrap().details.as_ref().unwrap().line, "10");

    saved.rows.push(v1::PurchaseRow { id: 2, ..saved.rows[0].clone() });
    let rows = shop.save(&saved).await.unwrap().rows;
    let lines: Vec<_> = rows.into_iter().map(|row| row.order.unwrap().details.unwrap().line).collect();
    assert_eq!(lines, ["10".to_owned(), format!("{}/2", saved.id)]);
}

#[tokio::test(start_paused = true)]
async fn a_booked_line_is_refused_in_a_new_row_and_in_a_list_until_it_is_cancelled() {
    let shop = Shop::start(1).await;
    let mut purchase = save(&shop, line_10("shaft"), false).await.unwrap();
    let booked = shop.book(shop.offers(&purchase.id, vec![]).await).await.unwrap().remove(0).booking.unwrap();

    purchase.revision = shop.get(&purchase.id).await.revision;
    purchase.rows[0].id = 2;
    shop.save(&purchase).await.unwrap();
    let results = shop.book(shop.offers(&purchase.id, vec![]).await).await.unwrap();
    assert!(results[0].refusal.as_ref().unwrap().message.contains(&booked.booking_id), "{results:?}");

    let mut lists = OrderListServiceClient::new(shop.buyer().line());
    let orders = vec![v1::ListedOrder { request_id: fresh(), order: Some(line_10("shaft")) }];
    let plan = v1::PlanOrderListRequest { list_id: "l".into(), orders, ..Default::default() };
    lists.plan_order_list(plan).await.unwrap();
    let read =
        v1::GetOrderListRequest { list_id: "l".into(), wait_ms: 2000, page: Some(v1::Page::default()) };
    let row = lists.get_order_list(read).await.unwrap().into_inner().rows.remove(0);
    assert!(row.refusal.unwrap().message.contains(&booked.booking_id));

    let cancel = v1::CancelBookingRequest {
        request_id: fresh(),
        booking_id: booked.booking_id,
        reason: String::new(),
    };
    shop.buyer().booking().cancel_booking(cancel).await.unwrap();
    book(&shop, line_10("shaft")).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_row_keeps_its_booking_through_an_amendment() {
    let shop = Shop::start(1).await;
    let id = save(&shop, line_10("shaft"), false).await.unwrap().id;
    let booking_id = book(&shop, line_10("shaft")).await.unwrap().id;

    let order = Some(v1::Order { quantity: 3, ..line_10("shaft") });
    let request = v1::AmendBookingRequest { request_id: fresh(), booking_id, order, ..Default::default() };
    AmendmentServiceClient::new(shop.buyer().line()).amend_booking(request).await.unwrap();

    assert_eq!(shop.get(&id).await.rows[0].booking.as_ref().unwrap().quantity, 3);
    assert_eq!(refusal(book(&shop, line_10("shaft")).await), "ALREADY_EXISTS order.details.line");
}

#[tokio::test(start_paused = true)]
async fn a_list_refuses_a_line_that_was_booked_after_its_preview() {
    let shop = Shop::start(1).await;
    let mut lists = OrderListServiceClient::new(shop.buyer().line());
    let orders = vec![v1::ListedOrder { request_id: fresh(), order: Some(line_10("shaft")) }];
    let plan = v1::PlanOrderListRequest {
        list_id: "l".into(),
        orders,
        unique_reference: true,
        ..Default::default()
    };
    let page = Some(v1::Page::default());
    let read = v1::GetOrderListRequest { list_id: "l".into(), wait_ms: 2000, page };

    lists.plan_order_list(plan).await.unwrap();
    while lists.get_order_list(read.clone()).await.unwrap().into_inner().rows[0].option.is_none() {}
    book_once(&shop, line_10("shaft")).await.unwrap();
    lists.book_order_list(v1::BookOrderListRequest { list_id: "l".into() }).await.unwrap();
    while lists.get_order_list(read.clone()).await.unwrap().into_inner().rows[0].option.is_some() {}

    assert_eq!(shop.bookings().await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn an_amendment_keeps_the_details_that_it_does_not_mention() {
    let shop = Shop::start(1).await;
    let booked = book_once(&shop, line_10("shaft")).await.unwrap();
    let amend = async |order: v1::Order, base_order: Option<v1::Order>| {
        let request = v1::AmendBookingRequest {
            request_id: fresh(),
            booking_id: booked.id.clone(),
            order: Some(order),
            base_order,
            ..Default::default()
        };
        let amended = AmendmentServiceClient::new(shop.buyer().line()).amend_booking(request).await;
        amended.unwrap().into_inner().booking.unwrap().order.unwrap()
    };

    let bare = v1::Order { quantity: 2, ..timed(1).order.unwrap() };
    let kept = amend(v1::Order { reference: String::new(), details: None, ..bare.clone() }, None).await;
    assert_eq!((kept.reference.as_str(), &kept.details), ("PO-7", &line_10("shaft").details));

    let renamed = Some(v1::OrderDetails { part: "pin".into(), ..Default::default() });
    let named = amend(v1::Order { details: renamed.clone(), ..kept }, None).await;
    assert_eq!(named.details, line_10("pin").details);

    let cleared = amend(v1::Order { details: renamed, ..named.clone() }, Some(named)).await.details.unwrap();
    assert_eq!([cleared.line, cleared.note], ["10", ""]);
}
