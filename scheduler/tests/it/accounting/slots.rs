//! Extended and occupied slots, from the command line.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn an_extension_is_previewed_capped_and_safe_to_repeat() {
    let books = Books::open().await;
    books.ok(MEMBER, "slots enable acme").await;
    let booked = books.json(BUYER, "slots book acme --start 2027-01-17T02:00Z --length 2h").await;
    let price = |booked: &Value| booked["booking"]["promise"]["price"]["total_fen"].as_i64().unwrap();
    shows(&books.ok(BUYER, "slots extend b000002").await, &["by up to 22"]);
    let preview = books.json(BUYER, "slots extend b000002 --by 1h --dry-run").await;
    assert_eq!(
        (preview["added_fen"].as_i64(), price(&preview)),
        (Some(price(&booked) / 2), price(&booked) / 2 * 3)
    );
    books.run(BUYER, "slots extend b000002 --by 1h --at-most 1", 1).await;
    shows(&books.run(BUYER, "slots extend b000002 --by 45m", 1).await, &["30 minutes"]);
    books.run("buyer:other", "slots extend b000002", 1).await;
    for _ in 0..2 {
        let extended = books.json(BUYER, "slots extend b000002 --by 1h --request-id once").await;
        assert_eq!((price(&extended), &extended["end_s"]), (price(&preview), &preview["end_s"]));
    }
    shows(&books.ok(MEMBER, "timeline b000002").await, &["extended until"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slot_behind_unfinished_work_is_charged_once_that_is_reported_as_finished_in_time() {
    let mut books = Books::open().await;
    books.ok(OPERATOR, "policy preset recommended").await;
    books.ok(MEMBER, "slots enable acme").await;
    books.ok(BUYER, "book --order @order.json --fastest").await;
    let report = async |books: &Books, what: Value| {
        let mut report = json!({ "requestId": fresh(), "machineId": "acme", "confirmed": true });
        report.as_object_mut().unwrap().extend(what.as_object().unwrap().clone());
        books.http(MEMBER).rpc("ShopFloorService/ReportWork", report).await.ok();
    };
    report(&books, json!({ "started": { "bookingId": "b000002" } })).await;
    books.ok(BUYER, "slots book acme --start 2027-01-15T14:00Z --length 2h").await;
    books.restart_after(1).await;
    eventually("the slot's end", || async {
        books.ok(BUYER, "timeline b000003").await.contains("120 minutes of the slot").then_some(())
    })
    .await;
    let charged =
        async |books: &Books| books.json(BUYER, "charges b000003").await["total_fen"].as_i64().unwrap_or(0);
    assert_eq!(charged(&books).await, 0);

    books.restart_after(2).await;
    report(
        &books,
        json!({ "finished": { "bookingId": "b000002", "piecesGood": 10 }, "atS": START_S + 7200 }),
    )
    .await;
    assert_eq!(charged(&books).await, 72_000);
}
