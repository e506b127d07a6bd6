//! Answers with a price and a lead time: alone, joined with another plant's, and repeated.

use super::booked_fen;
use super::shop::{Shop, answer, untimed};
use crate::harness::*;
use crate::quotations::refusal;
use millpool_proto::v1::enquiry_message_service_client::EnquiryMessageServiceClient;
use millpool_proto::v1::enquiry_service_client::EnquiryServiceClient;
use millpool_proto::v1::fulfilment_service_client::FulfilmentServiceClient;
use millpool_proto::v1::{self, RowStage::*};
use tonic::Status;

const DAY_S: i64 = 86_400;

fn api(shop: &Shop, token: &str) -> EnquiryServiceClient<Line> {
    EnquiryServiceClient::new(shop.cluster.client(shop.node, token).line())
}

fn step(class: v1::MachineClass) -> v1::Operation {
    v1::Operation { class: class.into(), ..Default::default() }
}

/// An answer without a route or minutes.
fn priced(row: &v1::PurchaseRow, plant: &str, fen: i64, lead_days: u32) -> v1::AnswerEnquiryRequest {
    let quantity = row.enquiries[0].order.as_ref().unwrap().quantity;
    v1::AnswerEnquiryRequest { route: Vec::new(), lead_days, ..answer(row, quantity, plant, fen) }
}

/// `p-1` turns for 12 CNY in 5 days, and leaves the milling to others.
fn turning(row: &v1::PurchaseRow) -> v1::AnswerEnquiryRequest {
    v1::AnswerEnquiryRequest {
        route: vec![step(v1::MachineClass::Lathe), step(v1::MachineClass::Mill)],
        open_steps: vec![1],
        ..priced(row, "p-1", 1200, 5)
    }
}

async fn shop_with_lathe() -> Shop {
    let shop = Shop::start(1).await;
    let mut capacity = shop.cluster.operator(shop.node).capacity();
    let lathe = v1::Machine { class: v1::MachineClass::Lathe.into(), ..mill("lathe-1", "p-1") };

    capacity.put_machine(put_machine(lathe)).await.unwrap();
    let open = offer("o-lathe", "lathe-1", minutes(-60), minutes(40 * 24 * 60));
    capacity.create_offer(create_offer(open)).await.unwrap();
    shop
}

/// A new purchase of the first row's part.
async fn again(shop: &Shop, quantity: u32) -> v1::Purchase {
    let mut row = untimed(1);
    row.order.as_mut().unwrap().quantity = quantity;

    let purchase = Some(v1::Purchase { rows: vec![row], ..Default::default() });
    let request = v1::SavePurchaseRequest { request_id: fresh(), purchase, unique_number: false };
    shop.api().save_purchase(request).await.unwrap().into_inner().purchase.unwrap()
}

async fn set_quantity(shop: &Shop, id: &str, quantity: u32) {
    let mut purchase = shop.get(id).await;
    purchase.rows[0].order.as_mut().unwrap().quantity = quantity;
    shop.save(&purchase).await.unwrap();
}

async fn seen_by(shop: &Shop, token: &str, row: &v1::PurchaseRow) -> v1::AskedPlant {
    let request = v1::GetEnquiryRequest { enquiry_id: row.enquiries[0].id.clone(), consistency: None };
    api(shop, token).get_enquiry(request).await.unwrap().into_inner().enquiry.unwrap().plants.remove(0)
}

async fn say(shop: &Shop, token: &str, row: &v1::PurchaseRow, text: &str) -> Result<(), Status> {
    let request = v1::SendEnquiryMessageRequest {
        request_id: fresh(),
        enquiry_id: row.enquiries[0].id.clone(),
        plant_id: "p-1".into(),
        text: text.into(),
    };
    let line = shop.cluster.client(shop.node, token).line();

    EnquiryMessageServiceClient::new(line).send_enquiry_message(request).await.map(drop)
}

async fn todos(shop: &Shop, token: &str) -> v1::ListTodosResponse {
    let mut api = FulfilmentServiceClient::new(shop.cluster.client(shop.node, token).line());
    api.list_todos(v1::ListTodosRequest::default()).await.unwrap().into_inner()
}

async fn book(shop: &Shop, id: &str) -> v1::LineBooking {
    let mut results = shop.book(shop.offers(id, vec![]).await).await.unwrap();
    booked_fen(&results);
    results.remove(0).booking.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_price_and_a_lead_time_are_enough_and_no_promise_is_earlier() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    shop.answer(priced(&row, "p-1", 5000, 9)).await.unwrap();

    let seen = seen_by(&shop, "buyer:bo", &row).await;
    assert_eq!((seen.order.as_ref().unwrap().route[0].run_s_per_piece, seen.estimate_s), (0, 0));
    assert!(seen_by(&shop, "member:acme", &row).await.order.unwrap().route[0].run_s_per_piece > 0);

    let hurried =
        v1::Order { deadline_s: now_s() + 5 * DAY_S, due_s: now_s() + DAY_S, ..seen.order.unwrap() };
    let quoted =
        shop.buyer().booking().quote(v1::QuoteRequest { order: Some(hurried), consistency: None }).await;
    assert_eq!(refusal(quoted), "LATER_THAN_TERMS order.deadline_s");

    let booked = book(&shop, &id).await;
    assert_eq!(booked.total_fen, 70_000);
    assert!((9 * DAY_S..13 * DAY_S).contains(&(booked.promised_by_s - now_s())), "{booked:?}");
}

#[tokio::test(start_paused = true)]
async fn a_price_holds_for_a_fifth_more_or_fewer_pieces() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    shop.answer(priced(&row, "p-1", 5000, 9)).await.unwrap();

    for (quantity, stage) in [(7, NeedsTimes), (8, Answered), (13, NeedsTimes), (12, Answered)] {
        set_quantity(&shop, &id, quantity).await;
        assert_eq!(shop.stages(&id).await, [stage], "{quantity} pieces");
    }
    assert_eq!(book(&shop, &id).await.total_fen, 12 * 7000);
}

#[tokio::test(start_paused = true)]
async fn a_preview_suggests_both_and_a_lead_time_that_the_plan_cannot_meet_is_questioned() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);

    let blank_only = v1::AnswerEnquiryRequest { preview: true, ..priced(&row, "p-1", 0, 0) };
    let preview = api(&shop, "member:acme").answer_enquiry(blank_only).await.unwrap().into_inner();
    assert!(preview.suggested_fen_per_piece > 0 && preview.is_price_rough, "{preview:?}");
    assert_eq!(preview.suggested_lead_days, preview.plan_lead_days + 2);

    // Ten pieces of 20 hours take over eight days.
    let slow = v1::Operation { pause: v1::PauseRule::Anywhere.into(), ..operation("a", 20 * 60) };
    let hasty =
        v1::AnswerEnquiryRequest { route: vec![slow], confirmed: true, ..priced(&row, "p-1", 90_000, 2) };
    assert_eq!(refusal(shop.answer(hasty.clone()).await), "INVALID_FIELD lead_days");

    shop.answer(v1::AnswerEnquiryRequest { lead_days_confirmed: true, ..hasty }).await.unwrap();
    assert!(book(&shop, &id).await.promised_by_s > now_s() + 8 * DAY_S);
}

#[tokio::test(start_paused = true)]
async fn the_pool_asks_for_an_open_step_and_the_buyer_gets_one_price_and_one_date() {
    let shop = shop_with_lathe().await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    shop.answer(turning(&row)).await.unwrap();

    assert_eq!(shop.stages(&id).await, [Asked]);
    assert_eq!(seen_by(&shop, "buyer:bo", &row).await.awaited_class_ids, ["mill"]);

    let draft = seen_by(&shop, "member:beta", &row).await.draft.unwrap();
    assert_eq!(draft.source(), v1::DraftSource::OtherPlant);
    let rest = draft.answer.unwrap();
    assert_eq!((&rest.open_steps[..], rest.route[0].run_s_per_piece), (&[0][..], 0));

    let mut hardened =
        v1::AnswerEnquiryRequest { request_id: fresh(), fen_per_piece: 2500, lead_days: 4, ..rest.clone() };
    hardened.route[0].outside_step = "调质".into();
    hardened.route[0].wait_s = 86_400;
    assert_eq!(refusal(shop.answer(hardened).await), "INVALID_FIELD order.route[0].outside_step");

    let milling = v1::AnswerEnquiryRequest {
        request_id: fresh(),
        fen_per_piece: 2500,
        lead_days: 4,
        one_off_fen: 9000,
        text: "jaws".into(),
        confirmed: true,
        ..rest
    };
    shop.answer(milling).await.unwrap();
    let whole = seen_by(&shop, "buyer:bo", &row).await.whole.unwrap();
    assert_eq!((whole.plant_ids, whole.lead_days), (vec!["p-1".to_owned(), "p-2".to_owned()], 9));

    let price = shop.price(&id).await.answers.remove(0).price.unwrap().price.unwrap();
    assert_eq!(price.total_fen - price.transport_fen, 10 * (1200 + 2500 + 2000) + 9000);
    let booked = book(&shop, &id).await;
    assert_eq!(booked.total_fen, price.total_fen);
    assert!(booked.promised_by_s > now_s() + 9 * DAY_S);

    let milling = shop.bookings().await.remove(0).assignments.remove(1);
    assert!(milling.start_s > now_s() + 5 * DAY_S, "it is planned after the turning's lead time");

    for (member, pay_fen) in [("member:acme", 32_000), ("member:beta", 34_000)] {
        let mut api = FulfilmentServiceClient::new(shop.cluster.client(shop.node, member).line());
        let request =
            v1::GetFulfilmentRequest { booking_id: booked.booking_id.clone(), ..Default::default() };
        let jobs = api.get_fulfilment(request).await.unwrap().into_inner().fulfilment.unwrap().jobs;
        assert_eq!(jobs.iter().map(|job| job.pay_fen).sum::<i64>(), pay_fen, "{member}");
    }

    let repeat = again(&shop, 11).await;
    assert_eq!(repeat.rows[0].stage(), Answered);
    assert_eq!(book(&shop, &repeat.id).await.total_fen, 11 * 5700 + price.transport_fen);
}

#[tokio::test(start_paused = true)]
async fn the_pool_prices_an_open_step_that_has_minutes() {
    let shop = shop_with_lathe().await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);

    let mut request = turning(&row);
    request.route[1] = operation("a", 6);
    shop.answer(request).await.unwrap();

    let row = shop.get(&id).await.rows.remove(0);
    assert_eq!((row.stage(), row.enquiries[0].plants.len()), (Answered, 1));
    assert_eq!(shop.price(&id).await.lines[0].confirmed_until_s, 0);
    assert!(book(&shop, &id).await.total_fen > 32_000);
}

#[tokio::test(start_paused = true)]
async fn open_steps_must_be_in_the_route_and_leave_the_plant_some() {
    let shop = shop_with_lathe().await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);

    for open_steps in [vec![2], vec![1, 1], vec![0, 1]] {
        let request = v1::AnswerEnquiryRequest { open_steps, confirmed: true, ..turning(&row) };
        assert_eq!(refusal(shop.answer(request).await), "INVALID_FIELD open_steps");
    }

    let only_lathe = v1::AnswerEnquiryRequest { open_steps: vec![0], confirmed: true, ..turning(&row) };
    assert_eq!(refusal(shop.answer(only_lathe).await), "INVALID_FIELD order.route[0].class_name");
}

#[tokio::test(start_paused = true)]
async fn a_repeat_books_at_the_last_price_while_it_holds_and_then_needs_one_confirmation() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    let first = v1::AnswerEnquiryRequest {
        valid_days: 3,
        one_off_fen: 9000,
        text: "jaws".into(),
        ..priced(&row, "p-1", 5000, 6)
    };
    shop.answer(first).await.unwrap();
    assert_eq!(book(&shop, &id).await.total_fen, 79_000);

    shop.list_steel(1500).await;
    let repeat = again(&shop, 10).await;
    assert_eq!(todos(&shop, "member:acme").await.enquiries, [], "a draft is private");
    assert_eq!(todos(&shop, "buyer:bo").await.enquiries, []);
    assert_eq!(repeat.rows[0].last_price.as_ref().unwrap().unit_price_fen, 7000);
    assert_eq!(
        book(&shop, &repeat.id).await.total_fen,
        70_000,
        "the fixture is paid, and the steel's price holds"
    );
    assert_eq!(again(&shop, 30).await.rows[0].stage(), NeedsTimes);

    shop.skip_to_hour(4 * 24).await;
    let late = again(&shop, 10).await;
    assert_eq!(late.rows[0].stage(), NeedsTimes);

    let row = shop.ask(&late.id, &[]).await.rows.remove(0);
    let draft = seen_by(&shop, "member:acme", &row).await.draft.unwrap().answer.unwrap();
    assert_eq!((draft.fen_per_piece, draft.lead_days, draft.one_off_fen), (5000, 6, 0));
    let slip = v1::AnswerEnquiryRequest { request_id: fresh(), fen_per_piece: 500, ..draft.clone() };
    assert_eq!(refusal(shop.answer(slip).await), "INVALID_FIELD fen_per_piece");

    shop.answer(v1::AnswerEnquiryRequest { request_id: fresh(), ..draft }).await.unwrap();
    assert_eq!(shop.total_fen(&late.id).await, 80_000, "with today's steel");
}

#[tokio::test(start_paused = true)]
async fn a_plant_that_waits_for_a_reply_keeps_its_time_to_answer() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);

    say(&shop, "member:acme", &row, "倒角是 C1 吗？").await.unwrap();
    assert_eq!(refusal(say(&shop, "member:beta", &row, "me too").await), "UNKNOWN_ID enquiry_id");
    assert_eq!(refusal(say(&shop, "buyer:bo", &row, " ").await), "INVALID_FIELD text");
    assert!(todos(&shop, "buyer:bo").await.enquiries[0].has_question);
    assert!(todos(&shop, "member:acme").await.enquiries[0].is_waiting);

    shop.skip_to_hour(6 * 24).await;
    assert_eq!(shop.stages(&id).await, [Asked]);
    assert_eq!(todos(&shop, "operator").await.unanswered_enquiries, []);

    say(&shop, "buyer:bo", &row, "是的").await.unwrap();
    let seen = seen_by(&shop, "member:acme", &row).await;
    assert_eq!((seen.may_answer, seen.messages.len()), (true, 2));
    assert!(!todos(&shop, "buyer:bo").await.enquiries[0].has_question);
}

#[tokio::test(start_paused = true)]
async fn after_silence_the_capable_plant_is_named_as_silent_and_the_operator_is_told() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    shop.ask(&id, &[]).await;
    shop.skip_to_hour(6 * 24).await;

    let unanswered = eventually("the enquiry to lapse", || async {
        let listed = todos(&shop, "operator").await.unanswered_enquiries.pop();
        listed.filter(|it| !it.silent_plant_names.is_empty())
    });
    assert_eq!(unanswered.await.quantity, 10);

    let request = v1::AskPlantsRequest { id, rows: Vec::new(), preview: true };
    let row = shop.api().ask_plants(request).await.unwrap().into_inner().rows.remove(0);
    assert_eq!(row.plant_ids, ["p-1"], "p-2 has no steel");
    assert!(row.eligible.iter().all(|plant| plant.was_silent == (plant.plant_id == "p-1")));
}

#[tokio::test(start_paused = true)]
async fn a_price_for_milling_does_not_join_a_much_larger_blank() {
    let shop = shop_with_lathe().await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);
    shop.answer(turning(&row)).await.unwrap();

    let rest = v1::AnswerEnquiryRequest { size: None, mass_g: 0, ..priced(&row, "p-2", 2500, 4) };
    shop.answer(rest).await.unwrap();
    assert_eq!(shop.stages(&id).await, [Answered]);

    shop.answer(v1::AnswerEnquiryRequest { mass_g: 9000, ..turning(&row) }).await.unwrap();
    assert_eq!(shop.stages(&id).await, [NeedsTimes]);
}

#[tokio::test(start_paused = true)]
async fn a_plant_without_a_lathe_starts_from_a_route_that_leaves_the_turning_open() {
    let shop = shop_with_lathe().await;
    let mut round = untimed(1);
    let order = round.order.as_mut().unwrap();
    order.size = Some(v1::Size { x_mm: 60, y_mm: 60, z_mm: 100 });
    order.mass_g = 2200;
    order.details.as_mut().unwrap().diameter_mm = 60;

    let id = shop.create(vec![round]).await.id;
    let row = shop.ask(&id, &["p-2"]).await.rows.remove(0);
    let draft = seen_by(&shop, "member:beta", &row).await.draft.unwrap().answer.unwrap();
    assert_eq!(
        draft.route.iter().map(|step| step.class_name.as_str()).collect::<Vec<_>>(),
        ["lathe", "mill"]
    );
    assert_eq!(draft.open_steps, [0]);
}

#[tokio::test(start_paused = true)]
async fn confirming_a_short_lead_time_does_not_shrink_the_work() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &["p-1"]).await.rows.remove(0);

    let mut plan_days = Vec::new();
    for lead_days_confirmed in [false, true] {
        let request = v1::AnswerEnquiryRequest {
            preview: true,
            lead_days_confirmed,
            ..priced(&row, "p-1", 500_000, 1)
        };
        plan_days.push(
            api(&shop, "member:acme").answer_enquiry(request).await.unwrap().into_inner().plan_lead_days,
        );
    }
    assert!(plan_days[0] > 1 && plan_days[1] == plan_days[0], "{plan_days:?}");
}
