//! A member's VAT on its statement, in the settlement and in the journal. `acme` earns 386.29 CNY net for its work, and 57.52 for the trip.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn every_document_has_the_gross_amount_before_and_after_the_close() {
    let books = Books::open().await;
    books.ok(MEMBER, "audit checkpoint @kept").await;
    shows(&books.ok(MEMBER, "billing details --vat 13%").await, &["13", "since 2027-01"]);
    shows(&books.ok(MEMBER, "billing details --bank 渝北支行").await, &["since 2027-01"]);
    shows(&books.ok(MEMBER, "audit records").await, &["vat-rate-added"]);
    for is_closed in [false, true] {
        if is_closed {
            books.close().await;
        }
        let totals =
            ["Net income 443.81", "VAT on income 57.70", "To invoice 501.51", "Balance receivable 501.51"];
        let statement = books.ok(MEMBER, "statement --month 2027-01").await.replace(" CNY", "");
        shows(&statement, &totals);
        shows(&statement, &["The alliance pays 501.51", "13% × 443.81 = 57.70"]);
        for name in ["s.html", "s.csv"] {
            books.ok(MEMBER, &format!("statement --month 2027-01 --lang zh --output @{name}")).await;
        }
        shows(&books.read("s.html"), &["应开票金额", "57.70", "伍佰零壹元伍角壹分"]);
        assert_eq!(books.read("s.csv").matches("开票税额,,13%,57.7,").count(), 1);
        shows(&books.ok(OPERATOR, "billing settlement --month 2027-01").await, &["501.51"]);
        shows(&books.ok(OPERATOR, "billing ageing").await, &["Member acme ACME -501.51"]);
    }
    assert!(books.json("member:beta", "statement --month 2027-01").await["invoice"].is_null());

    books.ok(MEMBER, "audit export @s.json --checkpoint @kept --month 2027-01").await;
    shows(&books.ok(MEMBER, "audit verify @s.json --checkpoint @kept").await, &["To invoice", "501.51"]);
    books.ok(OPERATOR, "billing journal --month 2027-01 --output @a.journal").await;
    shows(&books.read("a.journal"), &["liabilities:tax:input 57.70 CNY liabilities:members:acme -57.70 CNY"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn likely_typing_errors_in_the_details_need_confirmation() {
    let books = Books::open().await;
    books.ok(OPERATOR, "policy preset recommended").await;
    for (flags, words) in [
        ("--tax-number 91350100M000100Y44", "last character"),
        ("--tax-number 91350100MOOO1OOY43", "letter O"),
        ("--vat 31%", "31%"),
    ] {
        shows(&books.run(MEMBER, &format!("billing details {flags}"), 1).await, &[words, "confirm"]);
        books.ok(MEMBER, &format!("billing details {flags} --confirm")).await;
    }
    books.ok(MEMBER, "billing details --tax-number 91350100M000100Y43 --vat 1% --vat-from 2027-01").await;
    shows(
        &books.run(MEMBER, "billing details --vat 3% --vat-from 2027-02", 1).await,
        &["2027-01 at the latest"],
    );
    shows(&books.run(BUYER, "billing details --vat 13%", 1).await, &["only a member"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn vat_that_is_posted_after_the_months_end_belongs_to_that_month_alone() {
    let mut books = Books::open().await;
    books.ok(MEMBER, "audit checkpoint @kept").await;
    books.ok(MEMBER, "billing details --vat 13%").await;
    books.restart_after(20).await;
    books.ok(MEMBER, "billing details --vat 1%").await;
    books.ok(MEMBER, "billing correct b000001/0 --setup 0s --run 30m --reason typo").await;
    books.restart_after(21).await;
    // February takes January's charge back at 13 %, and charges 154.52 at 1 %.
    let february =
        ["Opening balance 501.51", "1% × 154.52 = 1.55; 13% × -386.29 = -50.22", "The alliance pays 221.07"];
    shows(&books.ok(MEMBER, "statement").await, &february);
    books.ok(OPERATOR, "billing close --month 2027-01").await;
    shows(&books.ok(MEMBER, "statement").await, &february);

    for (month, amounts, vat_entries) in
        [("2027-01", &[38_629, 5752, 5770][..], 1), ("2027-02", &[-38_629, 15_452], 0)]
    {
        let statement = books.json(MEMBER, &format!("statement --month {month}")).await;
        let lines = statement["lines"].as_array().unwrap().iter();
        assert_eq!(Vec::from_iter(lines.map(|line| line["amount_fen"].as_i64().unwrap())), amounts);
        books.ok(MEMBER, &format!("audit export @{month}.json --checkpoint @kept --month {month}")).await;
        books.ok(MEMBER, &format!("audit verify @{month}.json --checkpoint @kept")).await;
        books.ok(OPERATOR, &format!("billing journal --month {month} --output @{month}.journal")).await;
        assert_eq!(books.read(&format!("{month}.journal")).matches("VAT on income").count(), vat_entries);
    }
}
