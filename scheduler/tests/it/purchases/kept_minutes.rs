//! After an answer with a lead time is booked: who sees its minutes, amendments, repeats and notes.

use super::shop::{Shop, answer, untimed};
use crate::harness::*;
use crate::quotations::refusal;
use millpool_proto::v1;
use millpool_proto::v1::enquiry_service_client::EnquiryServiceClient;
use millpool_proto::v1::fulfilment_service_client::FulfilmentServiceClient;
use millpool_proto::v1::part_library_service_client::PartLibraryServiceClient;
use millpool_proto::v1::shop_floor_service_client::ShopFloorServiceClient;

const DAY_S: i64 = 86_400;

fn runs_s(order: Option<&v1::Order>) -> Vec<u32> {
    order.unwrap().route.iter().map(|step| step.run_s_per_piece).collect()
}

async fn add_machine(shop: &Shop, class: v1::MachineClass, plant: &str) {
    let mut capacity = shop.cluster.operator(shop.node).capacity();
    let machine = v1::Machine { class: class.into(), ..mill("added", plant) };
    capacity.put_machine(put_machine(machine)).await.unwrap();

    let open = offer("o-added", "added", minutes(-60), minutes(40 * 24 * 60));
    capacity.create_offer(create_offer(open)).await.unwrap();
}

/// A purchase that is due in two days, for which `p-1` states 10 minutes and 50 CNY a piece.
async fn answered(shop: &Shop, lead_days: u32) -> String {
    let mut row = untimed(1);
    row.order.as_mut().unwrap().due_s = now_s() + 2 * DAY_S;
    let id = shop.create(vec![row]).await.id;

    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    shop.answer(v1::AnswerEnquiryRequest { lead_days, ..answer(&row, 10, "p-1", 5000) }).await.unwrap();
    id
}

async fn book(shop: &Shop, purchase: &str) -> String {
    let mut results = shop.book(shop.offers(purchase, vec![]).await).await.unwrap();
    results.remove(0).booking.unwrap().booking_id
}

async fn booking(shop: &Shop, token: &str, id: &str) -> v1::Booking {
    let request = v1::GetBookingRequest { booking_id: id.into(), consistency: None };
    let found = shop.cluster.client(shop.node, token).booking().get_booking(request).await;
    found.unwrap().into_inner().booking.unwrap()
}

async fn fulfilment(shop: &Shop, token: &str, id: &str) -> v1::Fulfilment {
    let mut api = FulfilmentServiceClient::new(shop.cluster.client(shop.node, token).line());
    let request = v1::GetFulfilmentRequest { booking_id: id.into(), ..Default::default() };
    api.get_fulfilment(request).await.unwrap().into_inner().fulfilment.unwrap()
}

async fn library_order(shop: &Shop) -> v1::Order {
    let mut api = PartLibraryServiceClient::new(shop.buyer().line());
    let mut parts = api.list_parts(v1::ListPartsRequest::default()).await.unwrap().into_inner().parts;
    parts.remove(0).order.unwrap()
}

#[tokio::test(start_paused = true)]
async fn the_buyer_gets_booked_minutes_only_without_a_lead_time() {
    for (lead_days, run_s) in [(9, 0), (0, 600)] {
        let shop = Shop::start(1).await;
        let id = book(&shop, &answered(&shop, lead_days).await).await;

        let own = booking(&shop, "buyer:bo", &id).await;
        let tracked = fulfilment(&shop, "buyer:bo", &id).await;
        let watch = shop.buyer().booking().watch_bookings(v1::WatchBookingsRequest::default()).await;
        let watched = watch.unwrap().into_inner().message().await.unwrap().unwrap().bookings.remove(0);
        let listed = shop.bookings().await.remove(0);
        let part = Some(library_order(&shop).await);

        for order in [&own.order, &tracked.order, &watched.order, &listed.order, &part] {
            assert_eq!(runs_s(order.as_ref()), [run_s]);
        }
        let job = &tracked.jobs[0];
        assert_eq!(job.times.iter().map(|times| times.run_ms_per_piece).sum::<u32>(), 1000 * run_s);
        assert_eq!(job.work_s, 10 * i64::from(run_s));

        let whole = booking(&shop, "operator", &id).await;
        assert_eq!(runs_s(whole.order.as_ref()), [600]);
        assert_eq!(own.assignments, whole.assignments);
        assert_eq!(fulfilment(&shop, "member:acme", &id).await.jobs[0].work_s, 6000);
    }
}

#[tokio::test(start_paused = true)]
async fn partner_plants_see_only_their_own_minutes() {
    let shop = Shop::start(1).await;
    add_machine(&shop, v1::MachineClass::Lathe, "p-1").await;
    let purchase = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&purchase, &["p-1"]).await.rows.remove(0);

    let route = |turn, mill| {
        vec![
            v1::Operation { class: v1::MachineClass::Lathe.into(), ..operation("", turn) },
            operation("", mill),
        ]
    };
    for (plant, route, open_step) in [("p-1", route(7, 0), 1), ("p-2", route(0, 11), 0)] {
        let request = v1::AnswerEnquiryRequest {
            route,
            open_steps: vec![open_step],
            lead_days: 5,
            confirmed: true,
            ..answer(&row, 10, plant, 2000)
        };
        shop.answer(request).await.unwrap();
    }
    let id = book(&shop, &purchase).await;

    for (token, expected) in [("member:acme", [420, 0]), ("member:beta", [0, 660])] {
        let mut api = ShopFloorServiceClient::new(shop.cluster.client(shop.node, token).line());
        let request = v1::GetJobRequest { booking_id: id.clone(), ..Default::default() };
        let job = api.get_job(request).await.unwrap().into_inner().job.unwrap();

        assert_eq!(runs_s(job.order.as_ref()), expected, "{token}");
        assert_eq!(runs_s(fulfilment(&shop, token, &id).await.order.as_ref()), expected, "{token}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_amendment_keeps_the_minutes_that_its_buyer_does_not_see() {
    let shop = Shop::start(1).await;
    let id = book(&shop, &answered(&shop, 9).await).await;
    let amend = async |order: v1::Order, base_order: Option<v1::Order>| {
        let request = v1::AmendBookingRequest {
            request_id: fresh(),
            booking_id: id.clone(),
            order: Some(order),
            base_order,
            fee_max_fen: 100_000,
            ..Default::default()
        };
        shop.buyer().amendment().amend_booking(request).await.map(|it| it.into_inner().booking.unwrap())
    };

    for (quantity, has_base) in [(11, true), (12, false)] {
        let base = booking(&shop, "buyer:bo", &id).await.order.unwrap();
        let amended = amend(v1::Order { quantity, ..base.clone() }, has_base.then_some(base)).await.unwrap();

        assert_eq!(runs_s(amended.order.as_ref()), [0]);
        assert_eq!(amended.promise.unwrap().price.unwrap().total_fen, i64::from(quantity) * 7000);
        assert_eq!(runs_s(booking(&shop, "operator", &id).await.order.as_ref()), [600]);
    }

    let mut turned = booking(&shop, "buyer:bo", &id).await.order.unwrap();
    turned.route[0].set_class(v1::MachineClass::Lathe);
    turned.route[0].class_name.clear();
    assert_eq!(refusal(amend(turned, None).await), "INVALID_FIELD order.route[0].run_s_per_piece");
}

#[tokio::test(start_paused = true)]
async fn a_priced_part_is_not_booked_by_the_hour_but_asked_about_at_its_last_price() {
    let shop = Shop::start(1).await;
    book(&shop, &answered(&shop, 9).await).await;
    let order = Some(v1::Order { quantity: 10, due_s: now_s() + 20 * DAY_S, ..library_order(&shop).await });

    let direct = v1::BookRequest { request_id: fresh(), order: order.clone(), ..Default::default() };
    assert_eq!(refusal(shop.buyer().booking().book(direct).await), "INVALID_FIELD order.details.part");

    let request = v1::OpenEnquiryRequest { request_id: fresh(), order, plant_ids: Vec::new() };
    let opened = EnquiryServiceClient::new(shop.buyer().line()).open_enquiry(request).await;
    let plants = opened.unwrap().into_inner().enquiry.unwrap().plants;
    assert_eq!((plants.len(), plants[0].is_repeat, plants[0].fen_per_piece), (1, true, 5000));
}

#[tokio::test(start_paused = true)]
async fn a_promise_after_the_due_date_is_put_down_to_the_lead_time() {
    let shop = Shop::start(1).await;
    let purchase = answered(&shop, 9).await;
    let ids = |notes: &[v1::Note]| -> Vec<String> {
        let on_dates =
            notes.iter().filter(|note| ["PROMISE", "LATE", "SPLIT_WOULD_HELP"].contains(&&*note.code));
        on_dates.map(|note| note.typed_text.clone().unwrap().id).collect()
    };
    assert_eq!(ids(&shop.price(&purchase).await.lines[0].prices[0].notes), ["note-lead-time"]);

    let order = shop.get(&purchase).await.rows[0].enquiries[0].plants[0].order.clone();
    let request = v1::QuoteRequest { order: order.clone(), consistency: None };
    let quoted = shop.buyer().booking().quote(request).await.unwrap().into_inner();
    assert_eq!(ids(&quoted.notes), ["note-lead-time"]);

    let request = v1::BookRequest { request_id: fresh(), order, ..Default::default() };
    let booked = shop.buyer().booking().book(request).await.unwrap().into_inner();
    assert_eq!(ids(&booked.notes), ["note-lead-time"]);

    let booking = booked.booking.unwrap();
    let late_h = (booking.promise.unwrap().by_s - booking.order.unwrap().due_s + 59) / 3600;
    let request = v1::ExplainRequest { booking_id: booking.id, order: None };
    let explained = shop.buyer().plan().explain(request).await.unwrap().into_inner();
    let reason = format!(
        "With the plant's lead time, the earliest promise is {} d {} h after the due date.",
        late_h / 24,
        late_h % 24
    );
    assert_eq!((explained.reasons, explained.relaxations), (vec![reason], vec![]));
}

#[tokio::test(start_paused = true)]
async fn a_plant_with_only_a_grinder_is_not_preselected_after_the_mills_have_declined() {
    let shop = Shop::start(1).await;
    let mut capacity = shop.cluster.operator(shop.node).capacity();
    capacity.put_plant(put_plant(plant("p-3", "beta", 0))).await.unwrap();
    add_machine(&shop, v1::MachineClass::Grinder, "p-3").await;

    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1", "p-2"]).await.rows.remove(0);
    for plant in ["p-1", "p-2"] {
        let busy =
            v1::AnswerEnquiryRequest { decline: true, text: "忙".into(), ..answer(&row, 10, plant, 0) };
        shop.answer(busy).await.unwrap();
    }

    let request = v1::AskPlantsRequest { id: id.clone(), rows: Vec::new(), preview: true };
    let row = shop.api().ask_plants(request).await.unwrap().into_inner().rows.remove(0);
    assert_eq!((row.plant_ids.len(), row.eligible.len()), (0, 3));
    assert_eq!(row.refusal.unwrap().typed_message.unwrap().id, "purchase-no-plant-left");

    assert_eq!(shop.ask(&id, &["p-3"]).await.rows[0].stage(), v1::RowStage::Asked);
}
