//! Answers are chosen for the whole purchase.

use super::shop::{Shop, answer, delivered, untimed};
use crate::harness::*;
use millpool_proto::v1;

#[tokio::test(start_paused = true)]
async fn a_small_saving_does_not_add_a_delivery_and_the_rows_arrive_together() {
    let shop = Shop::start(1).await;
    let id = shop.create(vec![delivered(1), delivered(2)]).await.id;
    shop.ask(&id, &["p-1", "p-2"]).await;
    let rows = shop.ask(&id, &[]).await.rows;
    for row in &rows {
        shop.answer(answer(row, 10, "p-1", 5000)).await.unwrap();
    }

    let delivery = Some(v1::SupplyRate { minimum_fen: 6000, ..Default::default() });
    let prices = Some(v1::PriceList { delivery, ..Default::default() });
    shop.answer(v1::AnswerEnquiryRequest { prices, ..answer(&rows[0], 10, "p-2", 4900) }).await.unwrap();

    let priced = shop.price(&id).await;
    assert_eq!(priced.totals.unwrap().total_fen, 106_000);
    assert_eq!(priced.lines[0].prices[0].promised_by_s, priced.lines[1].prices[0].promised_by_s);
}

#[tokio::test(start_paused = true)]
async fn a_row_takes_the_second_answer_if_the_cheapest_plant_is_full() {
    let shop = Shop::start(1).await;
    let mut rows = vec![untimed(1), untimed(2), untimed(3)];
    rows.iter_mut().for_each(|row| row.order.as_mut().unwrap().supplies = None);
    let id = shop.create(rows).await.id;

    for row in shop.ask(&id, &[]).await.rows {
        for (plant, fen) in [("p-1", 410_000), ("p-2", 400_000)] {
            shop.answer(v1::AnswerEnquiryRequest {
                route: vec![operation("a", 700)],
                ..answer(&row, 10, plant, fen)
            })
            .await
            .unwrap();
        }
    }

    let lines = shop.price(&id).await.lines;
    assert_eq!([0, 2].map(|k| &lines[k].prices[0].plants[0].id), ["p-2", "p-1"]);
    assert!(lines.iter().all(|line| line.prices[0].promised_by_s <= line.order.as_ref().unwrap().due_s));
}

#[tokio::test(start_paused = true)]
async fn a_finished_part_includes_the_outside_step_that_its_plant_adds() {
    let shop = Shop::start(1).await;
    let mut suggested = untimed(1);
    suggested.order.as_mut().unwrap().route = vec![operation("a", 0)];
    let id = shop.create(vec![suggested]).await.id;
    let mut request = answer(&shop.ask(&id, &[]).await.rows[0], 10, "p-1", 5000);

    request.route[0].outside_step = "发黑".into();
    request.route[0].wait_s = 86_400;
    let outside_steps =
        vec![v1::SupplyRate { name: "发黑".into(), fen_per_piece: 300, ..Default::default() }];
    request.prices = Some(v1::PriceList { outside_steps, ..Default::default() });
    shop.answer(request).await.unwrap();

    assert_eq!(super::booked_fen(&shop.book(shop.offers(&id, vec![]).await).await.unwrap()), [73_000]);
}
