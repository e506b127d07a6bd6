//! Terms, charges, the close, payments, disputes and the value of sharing.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_month_is_corrected_closed_paid_and_disputed() {
    let books = Books::open().await;
    shows(
        &books.ok(BUYER, "charges b000001").await,
        &["planned time", "run 1 h at 360.00/h", "Total 785.00 CNY"],
    );
    books.ok(MEMBER, "billing correct b000001/0 --setup 30m --run 30m --reason typo").await;
    shows(&books.ok(BUYER, "show b000001").await, &["Charged 605.00 CNY"]);
    shows(
        &books.ok(BUYER, "statement").await,
        &["(provisional)", "-450.00", "Charges 605.00 CNY", "not a tax invoice"],
    );
    // 270.00 less 31.06 of VAT and 7.16 of fee, which is rounded down.
    let transfers = ["Buyer bo Alliance bo 605.00", "Alliance Member beta", "231.78"];
    shows(&books.ok(OPERATOR, "billing settlement").await, &transfers);
    shows(&books.close().await, &transfers);
    let january = books.json(OPERATOR, "statement --month 2027-01 --buyer bo").await;
    assert_eq!((&january["total_fen"], &january["provisional"]), (&json!(60_500), &json!(false)));

    books.ok(OPERATOR, "billing pay --buyer bo --amount 6,050 --reference R1 --confirm").await;
    books.ok(OPERATOR, "billing reverse --buyer bo --reference R1 --reason typo").await;
    books.ok(OPERATOR, "billing pay --buyer bo --amount 605 --reference R1").await;
    shows(&books.ok(OPERATOR, "billing settlement --month 2027年1月").await, &["bo 605.00 0.00"]);
    let entry = &january["lines"].as_array().unwrap().last().unwrap()["entry_id"];
    books.ok(BUYER, &format!("disputes open {entry} --reason 工时不符")).await;
    shows(&books.ok(OPERATOR, "disputes list --open").await, &["open 工时不符"]);
    books.ok(OPERATOR, &format!("disputes resolve {entry} --buyer bo --credit 20 --reason agreed")).await;
    shows(&books.ok(BUYER, "billing months").await, &["2027-02 open -20.00 CNY", "balance -20.00 CNY"]);
    books.ok(OPERATOR, "billing pay --buyer bo --amount 20 --refund --reference R2").await;
    assert_eq!(books.json(BUYER, "statement").await["closing_fen"], 0);
    assert_eq!(books.json(BUYER, "statement --month 2027-01").await, january);
    shows(&books.ok(OPERATOR, "billing earlier --since 2026-01-01 --post").await, &["Billed 0 bookings"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_input_is_explained_and_posts_nothing() {
    let books = Books::open().await;
    books.close().await;
    let pay = "billing pay --buyer bo --amount 5 --reference R1 --request-id first";
    let paid = books.ok(OPERATOR, pay).await;
    let log = books.json(OPERATOR, "audit checkpoint @kept").await;
    assert_eq!(books.ok(OPERATOR, pay).await, paid);
    for (token, line, exit_code, reason) in [
        (OPERATOR, "billing pay --buyer bo --amount 5 --reference ｒ１", 1, "reference"),
        (OPERATOR, "billing close --month 2027-01", 1, "closed"),
        (OPERATOR, "billing pay --buyer bo --amount -5 --reference R2", 2, "use --refund"),
        (OPERATOR, "billing pay --buyer bo --amount 99999999999999999999 --reference R2", 2, "--amount"),
        (OPERATOR, "billing pay --buyer bo --amount 92233720368547758.07 --reference R2", 1, "amount"),
        (OPERATOR, "billing pay --buyer ob --amount 5 --reference R2", 1, "ob"),
        (OPERATOR, "billing pay --amount 5 --reference R2", 2, "--buyer ID"),
        (OPERATOR, "terms --vat 0.13", 2, "e.g. 13%"),
        (OPERATOR, "statement", 2, "--buyer ID"),
        (BUYER, "statement --month 2027-13", 2, "e.g. 2027-01"),
        (BUYER, "statement --output @a.pdf", 2, ".html, .xlsx or .csv"),
        (BUYER, "statement --member acme", 1, "NOT_ALLOWED"),
        (MEMBER, "statement --member beta", 1, "NOT_ALLOWED"),
        ("buyer:other", "audit export @s.json --checkpoint @kept --buyer bo", 1, "NOT_ALLOWED"),
        (BUYER, "audit export @kept --checkpoint @kept", 2, "another name"),
        (BUYER, "audit checkpoint @order.json", 2, "not a valid checkpoint file"),
        (BUYER, "audit verify @order.json --checkpoint @kept", 2, "not a statement"),
        (BUYER, "billing pay --buyer bo --amount 5 --reference R2", 1, "NOT_ALLOWED"),
    ] {
        shows(&books.run(token, line, exit_code).await, &[reason]);
    }
    assert_eq!(books.json(OPERATOR, "audit checkpoint @kept").await, log);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quote_shows_the_terms_that_then_apply() {
    let books = Books::open().await;
    books.ok(OPERATOR, "terms --cancellation-fee 10% --cancellation-window 0 --buyer-limit bo=1,000").await;
    shows(
        &books.ok(BUYER, "quote --order @order.json --save @quote.json").await,
        &["VAT 13 %", "cancellation 10 %"],
    );
    shows(&books.run(BUYER, "book --quote @quote.json --option 1", 1).await, &["CREDIT_LIMIT"]);
    books.ok(OPERATOR, "terms --buyer-limit bo=default").await;
    books.ok(BUYER, "book --quote @quote.json --option 1").await;
    shows(&books.ok(BUYER, "charges b000002").await, &["Cancelling now would cost 72.00 CNY"]);
    shows(&books.ok(BUYER, "cancel b000002").await, &["Charged 72.00 CNY"]);
    shows(&books.ok(OPERATOR, "terms --fee 0 --vat 0 --cancellation-fee 0").await, &["are off"]);
    assert!(books.json(OPERATOR, "policy get").await["policy"]["commercial"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_value_of_sharing_follows_from_the_charges_and_assumptions() {
    let books = Books::open().await;
    shows(&books.ok(MEMBER, "value income").await, &["386.29 CNY 1.5"]);
    let line = "value ownership --purchase 100万 --years 10 --residual 0 --interest 0 --maintenance 0 --fixed 0 --running 100 --hours 200 1,000";
    shows(
        &books.ok(BUYER, line).await,
        &[
            "300.00 CNY a shared hour",
            "200 600.00 50.0 % less",
            "1,000 200.00 50.0 % more",
            "even at 500 hours",
        ],
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_amendment_shows_its_fee_and_needs_it_accepted() {
    let books = Books::open().await;
    books.ok(OPERATOR, "terms --cancellation-fee 10% --cancellation-window 0").await;
    let mut order: Value = serde_json::from_str(&books.read("order.json")).unwrap();
    (order["releaseS"], order["route"]) = ((START_S + 86_400).into(), json!([order["route"][0]]));
    books.write("order.json", order.to_string());
    books.ok(BUYER, "book --order @order.json").await;
    // Moving to this machine would save 5 CNY, and cost the whole fee of 45.
    let cheaper = v1::Machine {
        class: v1::MachineClass::FiveAxis.into(),
        axes: 5,
        changeover_default_s: 0,
        rate_fen_per_hour: 35_000,
        ..mill("cheaper", "beta")
    };
    let mut capacity = books.cluster.operator(0).capacity();
    capacity.put_machine(put_machine(cheaper)).await.unwrap();
    capacity
        .create_offer(create_offer(offer("cheaper", "cheaper", START_S, START_S + WEEK_S)))
        .await
        .unwrap();

    let amend = "amend b000002 --quantity 5";
    shows(&books.ok(BUYER, &format!("{amend} --dry-run")).await, &["costs 15.00 CNY", "--fee-at-most 15.00"]);
    shows(&books.run(BUYER, amend, 1).await, &["at least 15.00 CNY", "--fee-at-most"]);
    for _ in 0..2 {
        books.ok(BUYER, &format!("{amend} --fee-at-most 15 --request-id once")).await;
    }
    shows(&books.ok(BUYER, "charges b000002").await, &["Amendment fee", "Total 15.00 CNY"]);
    shows(&books.ok(BUYER, "list").await, &["CHARGED", "15.00 CNY"]);
    books.ok(BUYER, "export bookings @bookings.csv").await;
    shows(&books.read("bookings.csv"), &["charged (CNY)", ",270,,,15,,54"]);
}
