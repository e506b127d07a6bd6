//! Statements and journals as files.

use super::*;
use calamine::{Data, Reader as _, Xlsx};
use std::collections::BTreeMap;

#[tokio::test(flavor = "multi_thread")]
async fn statements_keep_numbers_dates_and_text() {
    let books = Books::open().await;
    let buyer = books.http(BUYER);
    for name in ["statement.html", "statement.csv"] {
        books.ok(BUYER, &format!("statement --lang zh --output @{name}")).await;
        assert_eq!(buyer.get(&format!("/downloads/{name}?lang=zh")).await.bytes, books.read(name));
    }
    let page = books.read("statement.html");
    shows(
        &page,
        &["&lt;b&gt;法兰", "785.00", "16.000", "CN-CQ", "Provisional", "不是税务发票", "not a tax invoice"],
    );
    assert!(!page.contains(REFERENCE));
    shows(
        &books.read("statement.csv"),
        &["\u{feff}序号,", &format!(",'{REFERENCE},450,51.77,"), "未结账", "不是税务发票"],
    );

    let download = buyer.get("/downloads/statement.xlsx?month=2027-01").await;
    shows(download.header("content-disposition"), &["statement-2027-01-bo.xlsx"]);
    let mut book = Xlsx::new(std::io::Cursor::new(download.bytes)).unwrap();
    let lines = book.worksheet_range("Lines").unwrap();
    assert!(matches!(lines[1][2], Data::DateTime(_)));
    assert_eq!(lines[1][5..8], [Data::String(REFERENCE.into()), Data::Float(450.0), Data::Float(51.77)]);
    assert!(book.worksheet_formula("Lines").unwrap().is_empty());
    assert_eq!(book.worksheet_range("Bookings").unwrap()[1][2..5], [785.0, 9000.0, 16.0].map(Data::Float));

    let list = books.http(OPERATOR).get("/downloads/settlement.csv").await.bytes;
    shows(&String::from_utf8_lossy(&list), &["Buyer bo,Alliance,bo,785,785,2027-01,Provisional"]);
    for (file, status) in [
        ("statement.html?member=acme", 403),
        ("statement.json?buyer=other", 403),
        ("settlement.xlsx", 403),
        ("ledger.journal", 403),
        ("statement.csv?month=soon", 400),
        ("statement.csv?buyer=bo&member=acme", 400),
        ("statement.json?since=-1", 400),
        ("statement.pdf", 400),
    ] {
        assert_eq!(buyer.get(&format!("/downloads/{file}")).await.status, status, "{file}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn hledger_balances_the_journal_to_the_same_totals() {
    let books = Books::open().await;
    books.ok(MEMBER, "billing correct b000001/0 --setup 7m --run 31m --reason typo").await;
    let note = "a    assets:bank  1 CNY ; month:1999-02";
    let account = json!({ "kind": "ACCOUNT_KIND_BUYER", "id": "bo" });
    let payment = json!({ "requestId": fresh(), "account": account, "amountFen": 123_456_789, "reference": "(R1) | x", "note": note, "confirmed": true });
    books.http(OPERATOR).rpc("BillingService/RecordPayment", payment).await.ok();
    books.ok(OPERATOR, "billing journal --output @a.journal").await;
    assert_eq!(books.http(OPERATOR).get("/downloads/ledger.journal").await.bytes, books.read("a.journal"));

    let hledger = |query: &str| -> BTreeMap<String, i64> {
        let ran = std::process::Command::new("hledger")
            .args(["-f", &books.path("a.journal"), "balance", "--strict", "--flat", "--no-total", query])
            .env("LC_ALL", "C.UTF-8")
            .output()
            .expect("hledger is needed; run 'make test-setup'");
        assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
        let text = String::from_utf8(ran.stdout).unwrap();
        let rows = text.lines().filter_map(|line| line.split_once("CNY"));
        rows.map(|(amount, name)| {
            (name.trim().to_owned(), amount.replace([' ', ',', '.'], "").parse().unwrap())
        })
        .collect()
    };
    let mut expected = BTreeMap::new();
    for (name, flag, sign) in [
        ("assets:bank", "--account bank", -1),
        ("assets:buyers:bo", "--buyer bo", 1),
        ("income:fee", "--account fee", -1),
        ("liabilities:members:acme", "--member acme", -1),
        ("liabilities:members:beta", "--member beta", -1),
        ("liabilities:tax", "--account tax", -1),
        ("liabilities:transport", "--account transport", -1),
    ] {
        let statement = books.json(OPERATOR, &format!("statement {flag}")).await;
        expected.insert(name.to_owned(), sign * statement["closing_fen"].as_i64().unwrap());
    }
    // hledger leaves out an account without a balance.
    assert_eq!(expected.remove("liabilities:transport"), Some(0));
    assert_eq!(hledger("tag:month=2027-01"), expected);
    assert!(hledger("tag:month=1999").is_empty(), "the reference is not read as a tag");
}
