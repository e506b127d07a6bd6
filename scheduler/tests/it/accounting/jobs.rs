//! Fulfilment with the `millpool` command, and its traces in exports and statements.

use super::*;

const TURNER: &str = "member:beta";
const SHAFT: &str = "--order @shaft.json --fastest --fix-plants --send-material --handover deliver --contact 采购部 --phone 1 --deliver-to 北门";

/// `b000002` is turned at `beta` and then milled at `acme`, with the recommended settings.
async fn shaft() -> Books {
    let books = Books::open().await;
    shows(
        &books.ok(OPERATOR, "policy preset recommended").await,
        &["Fulfilment rules", "review of an offer 4 h"],
    );
    let mut order: Value = serde_json::from_str(&books.read("order.json")).unwrap();
    order["route"].as_array_mut().unwrap().reverse();
    (order["reference"], order["size"]) = ("PO-77".into(), "Φ60x180".into());
    books.write("shaft.json", order.to_string());
    books.write("a.pdf", "%PDF-1.7\na");
    books.write("b.pdf", "%PDF-1.7\nb");
    books.ok(MEMBER, "company site --address 砺锋路6号 --contact 库房 --review all").await;
    shows(
        &books.ok(BUYER, &format!("book {SHAFT} --drawing @a.pdf")).await,
        &["Φ60 × 180", "raw material sent by the buyer"],
    );
    books
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shaft_goes_from_the_offer_to_a_credit() {
    let books = shaft().await;
    shows(&books.ok(MEMBER, "todo").await, &["review job b000002", "450.00 CNY", "act accept-job"]);
    books.answer(MEMBER, "REVIEW_JOB", "counter --times 1,30m,7m --one-off 50 --reason 夹具").await;
    shows(&books.ok(BUYER, "todo").await, &["run 420 s a piece", "110.00 CNY more"]);
    let job = books.turn(BUYER, "ANSWER_COUNTER").await;
    shows(&books.run(BUYER, &format!("act approve-counter {job} --extra 109"), 1).await, &["110.00 CNY"]);
    shows(
        &books.ok(BUYER, &format!("act approve-counter {job} --extra 110 --dry-run")).await,
        &["895.00 CNY"],
    );
    for _ in 0..2 {
        books.ok(BUYER, &format!("act approve-counter {job} --extra 110 --request-id once")).await;
    }
    books.run(BUYER, &format!("act approve-counter {job} --extra 110"), 1).await;

    for token in [TURNER, OPERATOR] {
        let download = books.http(token).get("/tables/export/plan.csv?plant=beta").await;
        for csv in [
            books.ok(token, "export plan - --plant beta").await,
            String::from_utf8_lossy(&download.bytes).into_owned(),
        ] {
            shows(&csv, &["then,send to,address,contact", "PO-77,1,10,steel,,ACME,砺锋路6号,库房"]);
        }
    }
    books.answer(BUYER, "SEND", "send --carrier 厂车 --tracking T-9").await;
    books.answer(TURNER, "RECEIVE", "receive").await;
    books.ok(TURNER, "report start b000002").await;
    shows(&books.run(TURNER, "report finish b000002 --good 10", 1).await, &["--confirm"]);
    shows(&books.run(OPERATOR, "report finish b000002 --good 10", 2).await, &["0 (on beta), 1 (on acme)"]);
    shows(&books.ok(TURNER, "report finish b000002 --good 10 --confirm").await, &["砺锋路6号", "act send"]);
    books.answer(TURNER, "SEND", "send").await;
    let leg = books.turn(MEMBER, "RECEIVE").await;
    books.run(MEMBER, &format!("act receive {leg} --pieces 11"), 1).await;
    books.run(MEMBER, &format!("act receive {leg} --pieces all"), 2).await;
    books.turn(MEMBER, "START").await;
    books.ok(MEMBER, "report finish b000002 --good 10 --confirm").await;
    books.answer(MEMBER, "SEND", "send").await;
    books.answer(BUYER, "RECEIVE", "receive").await;
    books.answer(BUYER, "INSPECT_PARTS", "reject-parts --pieces 2 --reason 键槽超差 --file @b.pdf").await;
    books.ok(MEMBER, "drawings get b000002 --all --output @got").await;
    assert_eq!(books.read("got/b.pdf"), books.read("b.pdf"));
    books.answer(MEMBER, "ANSWER_REJECTION", "credit").await;

    shows(&books.ok(BUYER, "track b000002").await, &["T-9", "键槽超差 credit", "北门"]);
    shows(&books.ok(MEMBER, "timeline b000002").await, &["> 键槽超差", "file: b.pdf"]);
    assert!(!books.ok(TURNER, "timeline b000002 --lang zh").await.contains("夹具"));
    shows(&books.ok(MEMBER, "jobs po-77 --stage finished").await, &["b000002", "560.00 CNY"]);
    shows(&books.ok(MEMBER, "jobs po-77 --stage running").await, &["No jobs."]);
    books.ok(BUYER, "statement --output @buyer.html").await;
    shows(&books.read("buyer.html"), &["一次性费用", "生态环境部", "Ministry of Ecology"]);
    books.ok(TURNER, "statement --output @beta.csv --lang zh").await;
    shows(&books.read("beta.csv"), &["承运费", "生态环境部"]);
    books.close().await;
    books.ok(BUYER, "audit checkpoint @kept.txt").await;
    for token in [BUYER, TURNER] {
        books.ok(token, "audit export @month.json --month 2027-01 --checkpoint @kept.txt").await;
        books.ok(token, "audit verify @month.json --checkpoint @kept.txt").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn amendments_keep_options_and_refuse_an_outdated_base() {
    let books = shaft().await;
    let base = books.json(BUYER, "show b000002").await["booking"]["order"].take();
    books.write("base.json", base.to_string());
    for _ in 0..2 {
        books.ok(BUYER, "amend b000002 --drawing @b.pdf --handover collect --request-id once").await;
    }
    shows(
        &books.run(BUYER, "amend b000002 --order @base.json --base @base.json --phone 2", 1).await,
        &["has changed"],
    );
    books.answer(TURNER, "ACKNOWLEDGE_DRAWING", "acknowledge --revision 2").await;
    for (flags, diameter_mm) in [
        ("--order @shaft.json", 60),
        ("--size Φ50x180", 50),
        ("--size 180x60x60", 0),
        ("--first-article", 60),
    ] {
        let order =
            books.json(BUYER, &format!("amend b000002 --dry-run {flags}")).await["booking"]["order"].take();
        assert_eq!(order["details"]["diameter_mm"], diameter_mm, "{flags}");
        assert_eq!(order["details"]["drawings"][0]["name"], "b.pdf", "{flags}");
        assert_eq!(order["options"]["handover"], "HANDOVER_COLLECT", "{flags}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn dispatch_lists_name_the_open_steps_of_each_job() {
    let books = shaft().await;
    books.ok(BUYER, "amend b000002 --drawing @b.pdf --first-article").await;
    for command in ["dispatch", "export plan -"] {
        let first = books.ok(TURNER, &format!("{command} --plant beta")).await;
        shows(&first, &["new drawing to acknowledge"]);
        assert!(!first.contains("first article"), "only the last operation waits for it: {first}");
        shows(&books.ok(MEMBER, &format!("{command} --plant acme")).await, &["first article needed"]);
    }
    books.answer(TURNER, "ACKNOWLEDGE_DRAWING", "acknowledge --revision 2").await;
    assert!(!books.ok(TURNER, "dispatch --plant beta").await.contains("new drawing"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_job_stays_listed_and_charges_no_pieces() {
    let books = shaft().await;
    books.answer(BUYER, "SEND", "send").await;
    books.ok(TURNER, "report start b000002 --confirm").await;
    // Only time that has passed is charged.
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    books.ok(OPERATOR, "cancel b000002").await;
    shows(&books.ok(TURNER, "todo").await, &["ended: cancelled; stop work", "北门"]);
    books.ok(TURNER, "statement --output @beta.html").await;
    shows(&books.read("beta.html"), &["interrupted", ">0 / 10<"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn company_settings_change_one_thing_at_a_time() {
    let books = shaft().await;
    shows(
        &books.ok(OPERATOR, "company site acme --member acme --review 500").await,
        &["砺锋路6号 库房 above 500.00 CNY"],
    );
    shows(&books.run(MEMBER, "company site beta --phone 1", 2).await, &["plants: acme"]);
    shows(&books.run(BUYER, "company site --position 106.55,29.56", 2).await, &["latitude first"]);
    books.ok(BUYER, "company site --position 29.56,106.55").await;
    shows(&books.ok(BUYER, "company exclude beta").await, &["29.56,106.55", "beta no: excluded"]);
    books.run(BUYER, &format!("book {SHAFT}"), 1).await;
    books.ok(BUYER, "company exclude beta --remove").await;
    books.run(BUYER, &format!("book {SHAFT} --exclude-member beta"), 1).await;
    books.ok(BUYER, &format!("book {SHAFT} --only-member acme,beta")).await;
    shows(&books.run(BUYER, "company channel desk --kind email", 2).await, &["--target"]);
    books.ok(BUYER, "company channel desk --kind email --target desk@bo.example").await;
    shows(&books.ok(BUYER, "company channel desk --lang en").await, &["desk email desk@bo.example en"]);
    assert!(!books.ok(BUYER, "company channel desk --remove").await.contains("desk"));
}

#[tokio::test(flavor = "multi_thread")]
async fn people_read_a_machine_s_name_and_programs_its_id() {
    let books = shaft().await;
    books.ok(TURNER, "machines put beta --name 一号车床").await;
    books.answer(MEMBER, "REVIEW_JOB", "accept-job").await;
    books.answer(BUYER, "SEND", "send").await;
    shows(&books.answer(TURNER, "RECEIVE", "receive").await, &["op 0 on 一号车床"]);

    for (token, line, expected) in [
        (TURNER, "todo", "op 0 on 一号车床"),
        (TURNER, "jobs", "0 on 一号车床"),
        (TURNER, "statement", "beta 一号车床"),
        (BUYER, "charges b000001", "beta 一号车床"),
        (BUYER, "show b000002", "beta 一号车床"),
        (BUYER, "track b000002", "0 on 一号车床"),
        (BUYER, "quote --order @shaft.json", "一号车床 → acme"),
    ] {
        shows(&books.ok(token, line).await, &[expected]);
        shows(&books.json(token, line).await.to_string(), &[r#""machine_id":"beta""#]);
    }
}
