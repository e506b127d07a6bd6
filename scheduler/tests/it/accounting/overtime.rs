//! Overtime from the command line: the offer, the quote, the evening to staff and the statement.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn overtime_is_offered_quoted_staffed_and_paid() {
    let mut books = Books::open().await;
    // The lent week ends at 08:00.
    let offer = "offers create late --machine acme --window 2027-01-22T08:00Z..+2h --notice 25h --premium";
    shows(&books.run(MEMBER, &format!("{offer} 500%"), 1).await, &["--confirm"]);
    books.ok(MEMBER, &format!("{offer} 50%")).await;
    shows(&books.ok(MEMBER, "offers list").await, &["50 %"]);

    let mut order = order_json();
    (order["releaseS"], order["dueS"]) = ((START_S + WEEK_S - 1800).into(), (START_S + 2 * WEEK_S).into());
    order["route"] = json!([{ "className": "five-axis", "setupS": 1800, "runSPerPiece": 360 }]);
    order["machinesMax"] = 1.into();
    books.write("late.json", order.to_string());
    shows(
        &books.ok(BUYER, "quote --order @late.json --save @quote.json").await,
        &["630.00", "180.00 included"],
    );
    books.ok(BUYER, "book --quote @quote.json --fastest").await;
    books.ok(BUYER, "cancel b000002 --reason early").await;
    shows(&books.ok(MEMBER, "overtime").await, &["No overtime is planned."]);

    books.ok(BUYER, "book --order @late.json --cheapest").await;
    shows(&books.ok(BUYER, "show b000003").await, &["630.00", "overtime premium 180.00"]);
    shows(&books.ok(MEMBER, "overtime").await, &["b000003", "180.00", "planned; firm from"]);
    for token in ["member:beta", "buyer:other"] {
        shows(&books.ok(token, "overtime").await, &["No overtime is planned."]);
    }
    books.run("member:beta", "overtime --plant acme", 1).await;
    books.run("buyer:other", "overtime --booking b000003", 1).await;

    books.restart_after(6).await;
    assert_eq!(books.json(MEMBER, "overtime").await["overtime"][0]["is_firm"], true);
    books.ok(BUYER, "cancel b000003 --reason late").await;
    assert_eq!(books.json(MEMBER, "overtime").await["overtime"][0]["is_idle"], true);
    shows(&books.ok(BUYER, "statement --month 2027-01").await, &["180.00", "Overtime premium"]);
    // Without 13 % of VAT and the fee of 3 %.
    shows(&books.ok(MEMBER, "statement --month 2027-01").await, &["154.52", "Overtime premium"]);
}
