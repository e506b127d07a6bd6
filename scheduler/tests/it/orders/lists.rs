//! Order lists and import mappings.

use super::*;
use crate::simulated::WRITE_TIME;
use v1::OrderListStatus::{Booked, Booking, Cancelled, Planned};
use v1::import_mapping_service_client::ImportMappingServiceClient;
use v1::order_list_service_client::OrderListServiceClient;

/// One list, through one client.
struct List(OrderListServiceClient<Line>, String);

impl List {
    fn of(client: &Client, id: &str) -> List {
        List(OrderListServiceClient::new(client.line()), id.into())
    }

    async fn start(&mut self, orders: &[v1::ListedOrder]) -> Result<(), Status> {
        let request = v1::PlanOrderListRequest {
            list_id: self.1.clone(),
            orders: orders.to_vec(),
            ..Default::default()
        };
        self.0.plan_order_list(request).await.map(drop)
    }

    async fn planned(client: &Client, id: &str, orders: &[v1::ListedOrder]) -> List {
        let mut list = List::of(client, id);
        list.start(orders).await.unwrap();
        list.reaches(Planned).await;
        list
    }

    async fn get(&self, page: Option<v1::Page>) -> Result<v1::GetOrderListResponse, Status> {
        let request = v1::GetOrderListRequest { list_id: self.1.clone(), page, wait_ms: 0 };
        Ok(self.0.clone().get_order_list(request).await?.into_inner())
    }

    async fn reaches(&self, status: v1::OrderListStatus) -> v1::OrderList {
        eventually(status.as_str_name(), || async {
            self.get(None).await.ok()?.list.filter(|list| list.status() == status)
        })
        .await
    }

    async fn rows(&self) -> Vec<v1::OrderListRow> {
        let (mut rows, mut token) = (Vec::new(), String::new());
        loop {
            let page = self.get(Some(v1::Page { size: 32, token })).await.unwrap();
            rows.extend(page.rows);
            token = page.next_page_token;
            if token.is_empty() {
                return rows;
            }
        }
    }

    async fn book(&mut self) -> Result<(), Status> {
        self.0.book_order_list(v1::BookOrderListRequest { list_id: self.1.clone() }).await.map(drop)
    }

    /// Starts booking, and returns as soon as the first rows are booked. In a simulated cluster, each further batch takes
    /// at least `WRITE_TIME`.
    async fn book_some(&mut self) {
        self.book().await.unwrap();
        while self
            .get(None)
            .await
            .unwrap()
            .list
            .is_some_and(|list| list.status() == Booking && list.booked == 0)
        {
            tokio::time::sleep(WRITE_TIME).await;
        }
    }

    async fn cancel(&mut self) -> v1::OrderList {
        self.0.cancel_order_list(v1::CancelOrderListRequest { list_id: self.1.clone() }).await.unwrap();
        self.reaches(Cancelled).await
    }
}

/// Orders of an hour, `per_day` due each day, latest due date first.
fn orders(shop: &Shop, count: i64, per_day: i64) -> Vec<v1::ListedOrder> {
    let listed = |n: i64| v1::ListedOrder {
        request_id: format!("row-{n}"),
        order: Some(v1::Order { reference: format!("PO-{n}"), ..shop.lot(5, 1 + n / per_day) }),
    };
    (0..count).rev().map(listed).collect()
}

async fn bookings(client: &Client) -> usize {
    let request = v1::ListBookingsRequest {
        page: Some(v1::Page { size: 1000, token: String::new() }),
        ..Default::default()
    };
    client.booking().list_bookings(request).await.unwrap().into_inner().bookings.len()
}

fn assert_booked_as_previewed(preview: &[v1::OrderListRow], rows: &[v1::OrderListRow]) {
    assert_eq!(preview.len(), rows.len());
    for (shown, row) in preview.iter().zip(rows) {
        let promise = row.booking.as_ref().and_then(|booking| booking.promise.as_ref());
        let option = shown.option.as_ref().map(|option| (option.promised_by_s, option.price));
        assert_eq!(promise.map(|promise| (promise.by_s, promise.price)), option, "{row:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_list_is_booked_on_time_as_previewed_and_once() {
    let shop = Shop::on(Cluster::start(1).await, 1, &ONE_SHIFT, |_| {}).await;
    let mut orders = orders(&shop, 41, 8);
    orders[0].order.as_mut().unwrap().quantity = 0;
    let mut list = List::planned(&shop.buyer, "first", &orders).await;
    let mut rival = List::planned(&shop.buyer, "second tab", &orders).await;
    let preview = list.rows().await;
    assert_eq!(preview[0].refusal.as_ref().unwrap().field, "order.quantity");
    assert_eq!(bookings(&shop.buyer).await, 0);
    for _ in 0..2 {
        list.book().await.unwrap();
        rival.book().await.unwrap();
    }
    for list in [list, rival] {
        let done = list.reaches(Booked).await;
        assert_eq!((done.booked, done.on_time, done.refused, done.progress_percent), (40, 40, 1, 100));
        assert_booked_as_previewed(&preview, &list.rows().await);
    }
    let again = List::planned(&shop.buyer, "again", &orders).await;
    assert!(again.rows().await[1..].iter().all(|row| row.already_booked));
    assert_eq!(bookings(&shop.buyer).await, 40);

    // One row becomes another order line, and another row's booking does.
    let details = Some(v1::OrderDetails { line: "20".into(), ..Default::default() });
    orders[1].order.as_mut().unwrap().details = details.clone();
    let booked = again.rows().await.remove(2).booking.unwrap();
    shop.amend(amendment(&booked.id, v1::Order { details, ..booked.order.unwrap() })).await.unwrap();
    for row in List::planned(&shop.buyer, "other lines", &orders[1..3]).await.rows().await {
        assert_eq!(row.refusal.unwrap().reason, "REQUEST_ID_REUSED");
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_finishes_a_list_without_its_client() {
    let mut shop = Shop::on(Cluster::simulated(3).await, 4, &ONE_SHIFT, |_| {}).await;
    let leader = shop.cluster.leader().await;
    let buyer = shop.cluster.client((leader + 1) % 3, "buyer:bolt");
    let orders = orders(&shop, 600, 30);
    let unbooked = List::planned(&buyer, "preview", &orders[..1]).await;
    let mut list = List::planned(&buyer, "list", &orders).await;
    let preview = list.rows().await;
    list.book_some().await;
    assert!((1..600).contains(&bookings(&buyer).await));
    shop.cluster.kill(leader);
    let next = shop.cluster.leader().await;
    let node = &shop.cluster.simulation().core(next).consensus;
    eventually("all rows", || async { (node.state().state.0.bookings().len() >= 600).then_some(()) }).await;
    assert!(shop.cluster.log(next).contains("resuming an order list"));
    assert_eq!((list.reaches(Booked).await.on_time, bookings(&buyer).await), (600, 600));
    assert_booked_as_previewed(&preview, &list.rows().await);
    assert_eq!(said(&unbooked.get(None).await.unwrap_err()).reason, "UNKNOWN_ID");
    shop.cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn single_bookings_go_on_beside_a_list() {
    let shop = Shop::on(Cluster::start(1).await, 2, &ONE_SHIFT, |_| {}).await;
    let other = shop.cluster.client(0, "buyer:other");
    let mut list = List::planned(&shop.buyer, "list", &orders(&shop, 200, 16)).await;
    let preview = list.rows().await;
    for n in 0..12 {
        if n == 4 {
            list.book().await.unwrap();
        }
        other.booking().book(booking(shop.lot(5, 27))).await.unwrap();
    }
    assert_eq!(list.reaches(Booked).await.on_time, 200);
    assert_booked_as_previewed(&preview, &list.rows().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_that_is_cancelled_before_it_is_booked_books_nothing() {
    let shop = Shop::on(Cluster::start(1).await, 4, &ONE_SHIFT, |_| {}).await;
    let orders = orders(&shop, 600, 30);
    let mut early = List::of(&shop.buyer, "early");
    early.start(&orders).await.unwrap();
    assert_eq!(early.cancel().await.booked, 0);
    assert_eq!(said(&early.book().await.unwrap_err()).reason, "WRONG_STATUS");
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_list_stays_stopped_and_a_new_one_books_the_rest() {
    let mut shop = Shop::with(4, &ONE_SHIFT, |_| {}).await;
    let orders = orders(&shop, 600, 30);
    let mut list = List::planned(&shop.buyer, "list", &orders).await;
    list.book_some().await;
    let booked = list.cancel().await.booked;
    assert!((1..600).contains(&booked), "{booked}");
    shop.cluster.kill(0);
    shop.cluster.start_node(0);
    shop.cluster.leader().await;
    assert_eq!(
        (list.reaches(Cancelled).await.booked, bookings(&shop.buyer).await),
        (booked, booked as usize)
    );

    let mut rest = List::planned(&shop.buyer, "rest", &orders).await;
    rest.book().await.unwrap();
    assert_eq!((rest.reaches(Booked).await.on_time, bookings(&shop.buyer).await), (600, 600));
}

#[tokio::test(start_paused = true)]
async fn lists_are_private_and_limited() {
    let shop = Shop::with(1, &ONE_SHIFT, |_| {}).await;
    let many = orders(&shop, 5001, 5001);
    let mut list = List::planned(&shop.buyer, "list", &many[..1]).await;
    list.start(&many[..1]).await.expect("a retry");
    let twice = [many[0].clone(), many[0].clone()];
    for (orders, field) in [
        (&many[..], "orders (count)"),
        (&[], "orders (count)"),
        (&twice, "orders[1].request_id"),
        (&many[..2], "list_id"),
    ] {
        assert_eq!(said(&list.start(orders).await.unwrap_err()).field, field);
    }
    let mut foreign = List::of(&shop.cluster.client(0, "buyer:other"), "list");
    assert_eq!(said(&foreign.book().await.unwrap_err()).reason, "UNKNOWN_ID");
    for id in ["a", "b", "c", "d"] {
        List::planned(&shop.buyer, id, &many[..1]).await;
    }
    let kept = list.0.list_order_lists(v1::ListOrderListsRequest {}).await.unwrap().into_inner().lists;
    assert_eq!(Vec::from_iter(kept.iter().map(|list| &list.id)), ["d", "c", "b", "a"]);
}

#[tokio::test(start_paused = true)]
async fn a_single_booking_moves_other_work_to_be_promised_on_time() {
    let shop = Shop::with(1, &ONE_SHIFT, |_| {}).await;
    shop.book(booking(shop.lot(30, 20))).await.unwrap();
    // Behind that lot it would end at 15:00, and be promised for 19:00.
    let order = v1::Order { due_s: shop.day + 16 * HOUR, ..shop.lot(5, 1) };
    assert!(shop.quote(order.clone()).await.unwrap().options[0].promised_by_s <= order.due_s);
    let booked = shop.book(booking(order.clone())).await.unwrap().booking.unwrap();
    assert_eq!(booked.promise.unwrap().by_s, order.due_s);
}

#[tokio::test(start_paused = true)]
async fn a_mapping_belongs_to_one_company_and_kind() {
    let cluster = Cluster::simulated(1).await;
    let service = |token: &str| ImportMappingServiceClient::new(cluster.client(0, token).line());
    let put = async |token: &str, company: &str, json: &str| {
        let request = v1::PutImportMappingRequest {
            request_id: fresh(),
            kind: "orders".into(),
            company_id: company.into(),
            mapping_json: json.into(),
            ..Default::default()
        };
        service(token).put_import_mapping(request).await.map(drop).map_err(|status| said(&status).field)
    };
    let get = async |token: &str, company: &str, kind: &str| {
        let request = v1::GetImportMappingRequest {
            kind: kind.into(),
            company_id: company.into(),
            ..Default::default()
        };
        let response = service(token).get_import_mapping(request).await;
        response.map(|response| response.into_inner().mapping_json).map_err(|status| said(&status).field)
    };
    let json = r#"{"粗车": "lathe"}"#;
    put("buyer:bolt", "", json).await.unwrap();
    assert_eq!(get("operator:x", "bolt", "orders").await.unwrap(), json);
    for (token, kind) in [("buyer:other", "orders"), ("member:bolt", "orders"), ("buyer:bolt", "machines")] {
        assert_eq!(get(token, "", kind).await.unwrap(), "");
    }
    assert_eq!(get("buyer:other", "bolt", "orders").await.unwrap_err(), "company_id");
    assert_eq!(put("buyer:other", "bolt", "{}").await.unwrap_err(), "company_id");
    assert_eq!(get("buyer:bolt", "", "invoices").await.unwrap_err(), "kind");
    assert_eq!(put("buyer:bolt", "", &" ".repeat(300_000)).await.unwrap_err(), "mapping_json (bytes)");
    assert_eq!(get("buyer:bolt", "", "orders").await.unwrap(), json);
    put("operator:x", "bolt", "").await.unwrap();
    assert_eq!(get("buyer:bolt", "", "orders").await.unwrap(), "");
}
