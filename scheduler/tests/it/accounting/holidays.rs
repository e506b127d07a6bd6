//! The alliance's holidays from the command line.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn the_operator_sets_holidays_once_and_each_company_can_differ() {
    let mut books = Books::open().await;
    let festival = "calendar holiday --alliance 2027-02-05..2027-02-06 --name 春节";
    books.run(MEMBER, festival, 1).await;
    books.run(BUYER, festival, 1).await;
    shows(&books.ok(OPERATOR, &format!("{festival} --dry-run")).await, &["2027-02-06 Sat holiday 春节"]);
    shows(&books.ok(BUYER, "calendar show --alliance").await, &["No holidays yet"]);
    books.ok(OPERATOR, festival).await;
    books.ok(MEMBER, "calendar holiday --plant acme 2027-02-06 --undo").await;
    books.ok(BUYER, "calendar holiday --buyer bo 2027-02-08").await;
    books.write("days.csv", "日期,类型,名称\n2027-04-05,放假,清明节\n");
    shows(
        &books.ok(OPERATOR, "import calendar @days.csv --alliance").await,
        &["Calendar of the alliance: updated"],
    );
    books.ok(OPERATOR, "calendar workday --alliance 2027-02-20 --as fri").await;
    books.restart_after(1).await;

    let inherited = [
        "2027-02-05 Fri holiday 春节 alliance",
        "2027-02-20 Sat works as Friday alliance",
        "清明节 alliance",
    ];
    for (token, owner, own) in [
        (MEMBER, "--plant acme", "2027-02-06 Sat ordinary day 春节 own choice"),
        (BUYER, "--buyer bo", "2027-02-08 Mon holiday own choice"),
    ] {
        let calendar = books.ok(token, &format!("calendar show {owner}")).await;
        shows(&calendar, &inherited);
        shows(&calendar, &[own]);
        shows(&books.ok(token, "audit records").await, &["calendar-changed", "2027-02-20"]);
    }
    for token in [MEMBER, "buyer:other"] {
        books.run(token, "calendar show --buyer bo", 1).await;
        books.run(token, "calendar holiday --buyer bo 2027-03-01", 1).await;
    }
    shows(&books.run(OPERATOR, "calendar show --buyer nobody", 1).await, &["nobody"]);
    for line in
        ["calendar show", "calendar holiday 2027-03-01 --plant acme --alliance", "import calendar @days.csv"]
    {
        shows(&books.run(OPERATOR, line, 2).await, &["--plant"]);
    }
}
