//! Purchases: rows without times, answers that hold, and that no row is booked twice.

mod changes;
mod choice;
mod kept_minutes;
mod lead_times;
mod limits;
mod lines;
mod shop;
mod shown;

use crate::harness::*;
use crate::quotations::refusal;
use millpool_proto::v1::purchase_service_client::PurchaseServiceClient;
use millpool_proto::v1::{self, RowStage::*};
use shop::{Shop, answer, timed, untimed};

fn booked_fen(results: &[v1::LineResult]) -> Vec<i64> {
    results.iter().map(|line| line.booking.as_ref().unwrap_or_else(|| panic!("{line:?}")).total_fen).collect()
}

#[tokio::test(start_paused = true)]
async fn rows_without_times_are_asked_once_priced_by_answers_and_booked_under_one_number() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1), untimed(2), timed(3)]).await.id;
    assert_eq!(shop.stages(&id).await, [NeedsTimes, NeedsTimes, Timed]);

    let first = shop.ask(&id, &["p-1"]).await;
    shop.save(&v1::Purchase { number: "CG-6".into(), ..first }).await.unwrap();
    let rows = shop.ask(&id, &[]).await.rows;
    let open = shop.open_enquiries().await;
    let asked: Vec<_> = open.iter().flat_map(|it| &it.plants).map(|it| &it.plant_id).collect();
    assert_eq!(asked, ["p-1", "p-1"], "only it lists the material");
    assert_eq!(open[0].group_id, open[1].group_id);

    let without_blank = v1::AnswerEnquiryRequest { size: None, ..answer(&rows[0], 10, "p-1", 5000) };
    assert_eq!(refusal(shop.answer(without_blank).await), "INVALID_FIELD size");
    shop.answer(answer(&rows[0], 10, "p-1", 5000)).await.unwrap();
    assert_eq!(shop.stages(&id).await, [Answered, Asked, Timed]);
    let with_fixture = v1::AnswerEnquiryRequest {
        one_off_fen: 9000,
        text: "jaws".into(),
        ..answer(&rows[1], 10, "p-1", 6000)
    };
    shop.answer(with_fixture).await.unwrap();

    let confirmed: Vec<_> =
        shop.price(&id).await.lines.iter().map(|line| line.confirmed_until_s > 0).collect();
    assert_eq!(confirmed, [true, true, false]);
    let request = v1::BookQuotationRequest { reference: "CG-7".into(), ..shop.offers(&id, vec![]).await };
    assert_eq!(booked_fen(&shop.book(request).await.unwrap())[..2], [70_000, 89_000]);

    let references: Vec<_> =
        shop.bookings().await.into_iter().map(|it| it.order.unwrap().reference).collect();
    assert_eq!(references, ["CG-7"; 3]);
    let renamed = v1::Purchase { number: "CG-8".into(), ..shop.get(&id).await };
    assert_eq!(refusal(shop.save(&renamed).await), "INVALID_FIELD purchase.number");
    shop.save(&v1::Purchase { rows: vec![], ..shop.get(&id).await }).await.unwrap();
    assert_eq!(shop.stages(&id).await, [Booked; 3]);
}

#[tokio::test(start_paused = true)]
async fn the_cheapest_whole_price_is_chosen_and_a_plant_can_price_unlisted_material() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    shop.answer(answer(&shop.ask(&id, &[]).await.rows[0], 10, "p-1", 5000)).await.unwrap();

    shop.ask(&id, &["p-1", "p-2"]).await;
    let mut row = shop.get(&id).await.rows.remove(0);
    row.enquiries.retain(|it| it.plants[0].plant_id == "p-2");
    let materials = vec![v1::SupplyRate { fen_per_piece: 800, ..Default::default() }];
    let prices = Some(v1::PriceList { materials, ..Default::default() });
    shop.answer(v1::AnswerEnquiryRequest { prices, ..answer(&row, 10, "p-2", 5500) }).await.unwrap();
    assert_eq!(shop.total_fen(&id).await, 63_000);
    let cheapest = shop.offers(&id, vec![]).await;

    let mut purchase = shop.get(&id).await;
    purchase.rows[0].chosen_plant_id = "p-1".into();
    shop.save(&purchase).await.unwrap();
    assert_eq!(shop.total_fen(&id).await, 70_000);

    assert_eq!(booked_fen(&shop.book(cheapest).await.unwrap()), [63_000]);
    assert_eq!(shop.open_enquiries().await, []);
}

#[tokio::test(start_paused = true)]
async fn a_fixed_price_holds_with_its_material_for_the_stated_days() {
    let mut shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let row = shop.ask(&id, &[]).await.rows.remove(0);
    let offer =
        |fen| v1::AnswerEnquiryRequest { valid_days: 3, text: "busy".into(), ..answer(&row, 10, "p-1", fen) };
    shop.answer(offer(4000)).await.unwrap();
    shop.answer(offer(5000)).await.unwrap();

    shop.skip_to_hour(2).await;
    for worse in [
        offer(5001),
        offer(0),
        v1::AnswerEnquiryRequest { wait_before_s: 864_000, ..offer(5000) },
        v1::AnswerEnquiryRequest { decline: true, ..offer(0) },
    ] {
        assert_eq!(
            refusal(shop.answer(v1::AnswerEnquiryRequest { valid_days: 0, ..worse }).await),
            "WRONG_STATUS"
        );
    }
    shop.answer(offer(4900)).await.unwrap();
    shop.list_steel(1500).await;
    assert_eq!(shop.total_fen(&id).await, 69_000);
    let request = shop.offers(&id, vec![]).await;

    shop.skip_to_hour(75).await;
    assert_eq!(shop.stages(&id).await, [NeedsTimes]);
    assert_eq!(shop.book(request).await.unwrap()[0].refusal.as_ref().unwrap().reason, "WRONG_STATUS");
    assert_eq!(shop.ask(&id, &[]).await.rows[0].stage(), Asked);
    assert_eq!(shop.open_enquiries().await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn each_quantity_has_its_own_answer() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![v1::PurchaseRow { quantities: vec![40], ..untimed(1) }]).await.id;
    let row = shop.ask(&id, &[]).await.rows.remove(0);
    shop.answer(answer(&row, 10, "p-1", 5000)).await.unwrap();
    shop.answer(answer(&row, 40, "p-1", 4000)).await.unwrap();

    let request = shop.offers(&id, vec![v1::LineChoice { quantity: 40, ..Default::default() }]).await;
    assert_eq!(booked_fen(&shop.book(request).await.unwrap()), [240_000]);
    assert_eq!(shop.open_enquiries().await, []);
}

#[tokio::test(start_paused = true)]
async fn a_changed_row_loses_its_answer_and_its_quotation_until_the_change_is_undone() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1)]).await.id;
    let mut purchase = shop.ask(&id, &[]).await;
    shop.answer(answer(&purchase.rows[0], 10, "p-1", 5000)).await.unwrap();
    let request = shop.offers(&id, vec![]).await;

    purchase.rows[0].order.as_mut().unwrap().material = "aluminium".into();
    let changed = shop.save(&purchase).await.unwrap();
    assert_eq!((changed.rows[0].stage(), changed.rows[0].has_outdated_enquiry), (NeedsTimes, true));
    assert_eq!(shop.book(request).await.unwrap()[0].refusal.as_ref().unwrap().reason, "REVISION_MISMATCH");

    let undone = shop.save(&v1::Purchase { rows: vec![untimed(1)], ..changed }).await.unwrap();
    assert_eq!(undone.rows[0].stage(), Answered);
    shop.save(&v1::Purchase { rows: vec![], ..undone }).await.unwrap();
    assert_eq!(shop.open_enquiries().await, []);
}

#[tokio::test(start_paused = true)]
async fn a_row_keeps_the_date_of_its_card() {
    let shop = Shop::start(1).await;
    let mut purchase = shop.create(vec![timed(1), timed(2)]).await;
    let request = v1::QuoteRequest { order: purchase.rows[0].order.clone(), ..Default::default() };
    let options = shop.buyer().booking().quote(request).await.unwrap().into_inner().options;
    let card = options.into_iter().min_by_key(|it| it.promised_by_s).unwrap();

    purchase.rows[0].chosen_option = Some(card.clone());
    shop.save(&purchase).await.unwrap();
    let request = shop.offers(&purchase.id, vec![]).await;
    tokio::time::sleep(std::time::Duration::from_secs(120)).await;

    let booked: Vec<_> =
        shop.book(request).await.unwrap().into_iter().map(|it| it.booking.unwrap()).collect();
    assert_eq!(
        (booked[0].promised_by_s, booked[0].total_fen),
        (card.promised_by_s, card.price.unwrap().total_fen)
    );
    assert!(booked[1].promised_by_s < timed(2).order.unwrap().due_s);
}

#[tokio::test(start_paused = true)]
async fn a_purchase_survives_a_failover_and_two_quotations_book_it_once() {
    let mut shop = Shop::start(3).await;
    let id = shop.create(vec![timed(1), timed(2)]).await.id;
    let first = shop.offers(&id, vec![v1::LineChoice::default()]).await;
    let second = shop.offers(&id, vec![]).await;
    shop.book(first).await.unwrap();

    shop.cluster.kill(shop.node);
    shop.node = 3 - shop.node - shop.cluster.leader().await;
    assert_eq!(shop.create(vec![timed(1), timed(2)]).await.id, id);

    let repeated: Vec<_> = shop.book(second).await.unwrap().iter().map(|it| it.already_booked).collect();
    assert_eq!(repeated, [true, false]);
    assert_eq!(shop.bookings().await.len(), 2);
    shop.cluster.agree().await;
}

#[tokio::test(start_paused = true)]
async fn a_hold_occupies_its_row_until_it_expires() {
    let mut shop = Shop::start(1).await;
    let purchase = shop.create(vec![timed(1)]).await;
    let hold = v1::BookRequest {
        request_id: fresh(),
        order: purchase.rows[0].order.clone(),
        hold_s: 600,
        ..Default::default()
    };
    shop.buyer().booking().book(hold).await.unwrap();

    let noted = shop.save(&v1::Purchase { note: "urgent".into(), ..purchase }).await.unwrap();
    assert_eq!(noted.rows[0].stage(), Booked);

    shop.skip_to_hour(2).await;
    eventually("the expiry", || async { (shop.stages(&noted.id).await == [Timed]).then_some(()) }).await;
}

#[tokio::test(start_paused = true)]
async fn a_save_neither_overwrites_a_colleague_nor_reaches_another_company() {
    let shop = Shop::start(1).await;
    let purchase =
        shop.create(vec![v1::PurchaseRow { id: 1, form: "{}".into(), ..Default::default() }]).await;
    let noted = |note: &str| v1::Purchase { note: note.into(), ..purchase.clone() };

    assert_eq!(shop.save(&noted("mine")).await.unwrap().revision, 2);
    assert_eq!(shop.save(&noted("mine")).await.unwrap().revision, 2);
    assert_eq!(refusal(shop.save(&noted("yours")).await), "REVISION_MISMATCH purchase.revision");
    let twice = v1::Purchase { rows: vec![timed(1), timed(1)], ..noted("") };
    assert_eq!(refusal(shop.save(&twice).await), "INVALID_FIELD purchase.rows[1].id");

    let read = v1::GetPurchaseRequest { id: purchase.id, consistency: None };
    let mut other = PurchaseServiceClient::new(shop.cluster.client(0, "buyer:other").line());
    assert_eq!(refusal(other.get_purchase(read).await), "UNKNOWN_ID id");
}

#[tokio::test(start_paused = true)]
async fn deleting_a_purchase_ends_its_enquiries_and_quotations() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![untimed(1), timed(2)]).await.id;
    shop.ask(&id, &[]).await;
    let request = shop.offers(&id, vec![]).await;

    shop.api().delete_purchase(v1::DeletePurchaseRequest { id }).await.unwrap();
    assert_eq!(shop.open_enquiries().await, []);
    assert_eq!(refusal(shop.book(request).await), "UNKNOWN_ID number");
}

#[tokio::test(start_paused = true)]
async fn a_quick_row_waits_for_its_plants_delivery_unless_it_is_urgent() {
    let shop = Shop::start(1).await;
    let delivered = |id, quantity| {
        let supplies = Some(v1::Supplies { delivery: true, ..Default::default() });
        let order =
            v1::Order { quantity, supplies, due_s: minutes(19 * 24 * 60), ..timed(id).order.unwrap() };
        v1::PurchaseRow { order: Some(order), ..timed(id) }
    };
    let mut purchase = shop.create(vec![delivered(1, 1), delivered(2, 120)]).await;
    let shared_fen = shop.total_fen(&purchase.id).await;
    let request = v1::BookQuotationRequest {
        contact_name: "采购部".into(),
        contact_phone: "023-05550100".into(),
        delivery_address: "北门库房".into(),
        ..shop.offers(&purchase.id, vec![]).await
    };

    purchase.rows[0].set_objective(v1::Objective::Fastest);
    shop.save(&purchase).await.unwrap();
    assert_eq!(shop.total_fen(&purchase.id).await, shared_fen + 6000);
    assert_eq!(booked_fen(&shop.book(request).await.unwrap()).iter().sum::<i64>(), shared_fen);
}
