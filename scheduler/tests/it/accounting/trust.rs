//! Disputes, typing errors, payable statements and key rotation, from the command line.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_dispute_is_answered_ruled_on_and_reversed() {
    let books = Books::open().await;
    books.ok(OPERATOR, "policy preset recommended").await;
    let entry = books.json(BUYER, "statement").await["lines"][0]["entry_id"].clone();
    books.ok(BUYER, &format!("disputes open {entry} --reason burrs")).await;
    shows(&books.ok(MEMBER, "todo").await, &["1 to do", "burrs"]);
    shows(&books.ok(OPERATOR, "todo").await, &["0 to do, 1 waiting"]);
    shows(&books.ok("member:beta", "disputes list").await, &["No disputes"]);
    books.ok(MEMBER, &format!("disputes answer {entry} --reason deburred")).await;
    shows(&books.ok(OPERATOR, "todo").await, &["1 to do"]);

    let resolve =
        format!("disputes resolve {entry} --buyer bo --credit 4500 --from-alliance --reason agreed");
    shows(&books.run(OPERATOR, &resolve, 1).await, &["--confirm"]);
    shows(&books.ok(OPERATOR, &format!("{resolve} --confirm")).await, &["deburred"]);
    books.ok(OPERATOR, &format!("disputes reverse {entry} --buyer bo --reason typo")).await;
    assert_eq!(books.json(BUYER, "statement").await["total_fen"], 78_500);

    books.run(MEMBER, "machines put acme --rate 3.60", 1).await;
    books.ok(MEMBER, "machines put acme --rate 3.60 --confirm").await;
    shows(&books.ok(MEMBER, "audit records").await, &["36000 -> 360", "reverse-ruling", "member, acme"]);
    assert!(!books.ok("member:beta", "audit records --json").await.contains("acme"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_statement_can_be_paid_from_and_verifies_across_key_rotations() {
    let books = Books::open().await;
    books.ok(BUYER, "audit checkpoint @kept").await;
    books
        .ok(OPERATOR, "billing details --name <联盟> --bank-account ３１００-0000-1234 --payment-days 10")
        .await;
    books.run(BUYER, "billing details --account bank --bank-account 99999999", 1).await;
    books.ok(BUYER, "billing details --tax-number 91350100m000100y43").await;
    books.ok(OPERATOR, "billing pay --buyer bo --amount 5 --reference R1 --value-date 2027-01-12").await;
    books.close().await;
    books.ok(BUYER, "statement --month 2027-01 --output @s.html").await;
    shows(
        &books.read("s.html"),
        &[
            "&lt;联盟&gt;",
            "310000001234",
            "91350100M000100Y43",
            "2027-01-25",
            "2027-01-12",
            "13%",
            "柒佰捌拾元整",
            "盖章",
        ],
    );
    shows(&books.ok(OPERATOR, "billing ageing").await, &["Buyer bo bo 780.00 780.00 0.00"]);

    for _ in 0..2 {
        books.ok(BUYER, "audit export @old.json --checkpoint @kept --month 2027-01").await;
        books.ok(BUYER, "audit checkpoint @kept").await;
        books.ok(OPERATOR, "audit rotate-key").await;
        books.ok(BUYER, "audit export @new.json --checkpoint @kept --month 2027-01").await;
        books.ok(BUYER, "audit checkpoint @kept").await;
        books.ok(BUYER, "audit verify @old.json --checkpoint @kept").await;
    }
    shows(&books.read("kept"), &["retired"]);
}
