//! Imports with a mapping, by HTTP and on the command line.

use crate::harness::*;
use crate::http::*;
use base64::Engine as _;
use serde_json::{Value, json};

const ORDERS: &str =
    "order,part,qty,material,size,due\nA,P-1,4,aluminium,9x9x9,+9d\nA,P-2,6,aluminium,9x9x9,+9d";
const ROUTINGS: &str = "part,process,run (min)\nP-1,Mill Rework,5\nP-2,铣键槽,2";

/// The exit code and output of `millpool --json`.
async fn millpool(cluster: &Cluster, token: &str, words: &[&str]) -> (u8, Value) {
    let endpoint = format!("127.0.0.1:{}", cluster.ports(0).0);
    let words = [&["millpool", "--json", "--endpoints", &endpoint], words].concat();
    let (mut answers, mut notices) = (Vec::new(), Vec::new());
    let around = millpool_cli::Surroundings {
        answers: &mut answers,
        notices: &mut notices,
        clock: millpool_cli::Clock { now: jiff::Timestamp::now(), zone: jiff::tz::TimeZone::UTC },
        environment: millpool_cli::connection::Environment {
            token: Some(token.to_owned()),
            ..Default::default()
        },
        terminal: None,
        interrupted: Box::pin(std::future::pending()),
        follows_simulated_clock: false,
    };
    let code = millpool_cli::run(words.into_iter().map(str::to_owned).collect(), around).await;
    (
        code,
        serde_json::from_slice(&answers).unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&notices))),
    )
}

fn each<'a>(list: &'a Value, pointer: &str) -> Vec<&'a Value> {
    list.as_array().expect("a list").iter().filter_map(|item| item.pointer(pointer)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_asks_once_per_company() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let buyer = Http::of(&cluster, 0).token("buyer:bo");
    let files = [("o.csv", ORDERS), ("r.csv", ROUTINGS)].map(
        |(name, text)| json!({ "name": name, "content": base64::prelude::BASE64_STANDARD.encode(text) }),
    );
    let preview = async |caller: &Http, answers: Value| {
        let request = json!({ "files": files, "answers": answers, "drawingNames": ["P-2.pdf"] });
        caller.post("/tables/orders?body=json&lang=zh", "application/json", request.to_string()).await.ok()
    };
    let asked = preview(&buyer, json!([])).await;
    assert_eq!(each(&asked["problems"], "/sheet"), ["r.csv"]);
    assert_eq!(each(&asked["decisions"], "/place/typed/id"), ["table-ask-step"]);
    assert!(asked["orders"].is_null());

    let answered =
        preview(&buyer, json!([{ "topic": "steps", "subject": "Mill Rework", "value": "mill" }])).await;
    assert_eq!(each(&answered["orders"], "/steps/0/totalS"), ["1200", "720"]);
    assert_eq!(answered["orders"][1]["drawingNames"], json!(["P-2.pdf"]));
    let save = json!({ "requestId": "save", "kind": "orders", "mappingJson": answered["mapping"] });
    buyer.rpc("ImportMappingService/PutImportMapping", save).await.ok();
    assert!(preview(&buyer, json!([])).await["problems"].is_null());
    assert_eq!(preview(&buyer.token("buyer:other"), json!([])).await["problemCount"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_command_books_a_list_with_drawings_and_amends_it() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        std::fs::write(folder.path().join(name), text).unwrap();
        folder.path().join(name).display().to_string()
    };
    let (orders, routings, mapping) = (file("o.csv", ORDERS), file("r.csv", ROUTINGS), file("m.toml", ""));
    file("P-1.pdf", "%PDF-1.4");
    let run = async |flags: &[&str]| {
        millpool(&cluster, "buyer:bo", &[&["import", "orders", &orders, &routings], flags].concat()).await
    };
    assert_eq!(run(&["--book"]).await.0, 2);
    assert_eq!(run(&["--write-mapping", &mapping, "--book"]).await.0, 0);
    let (_, booked) =
        run(&["--mapping", &mapping, "--book", "--drawings", folder.path().to_str().unwrap()]).await;
    assert_eq!(each(&booked["orders"], "/outcome"), ["booked", "booked"], "{booked}");

    file("o.csv", &ORDERS.replace(",4,", ",5,").replace("A,P-2", "B,P-2"));
    let (code, again) = run(&[]).await;
    assert_eq!(code, 1);
    assert_eq!(each(&again["orders"], "/outcome"), ["changed", "quoted"]);
    assert_eq!(each(&again["missing"], "/reference"), ["A P-2"]);
    let (_, amended) = run(&["--amend", "--book"]).await;
    assert_eq!(each(&amended["orders"], "/outcome"), ["amended", "booked"], "{amended}");
    assert_eq!(each(&amended["orders"], "/booking/order/quantity"), [5, 6]);
    assert_eq!(each(&amended["orders"], "/booking/order/details/drawings/0/name"), ["P-1.pdf"]);
    assert_eq!(each(&run(&["--book"]).await.1["orders"], "/outcome"), ["already_booked"; 2]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn conformance_of_a_real_shops_tables() {
    let data = std::env::var("MILLPOOL_DATA").expect("MILLPOOL_DATA");
    let (cluster, folder) = (Cluster::start(1).await, tempfile::tempdir().unwrap());
    cluster.operator(0).capacity().put_member(put_member("acme")).await.unwrap();
    cluster.operator(0).capacity().put_plant(put_plant(plant("hall", "acme", 0))).await.unwrap();
    let mapping = folder.path().join("mapping.toml").display().to_string();
    let run = async |token: &str, kind: &str, flags: &[&str]| {
        let file = format!("{data}/machine-shop/{kind}.csv");
        let (code, output) = millpool(&cluster, token, &[&["import", kind, &file], flags].concat()).await;
        assert_eq!(code, 0, "{}", output["errors"]);
        output
    };
    for (token, kind, flag) in [("member:acme", "machines", "--plant=hall"), ("buyer:bo", "orders", "--book")]
    {
        run(token, kind, &[flag, "--write-mapping", &mapping]).await;
        run(token, kind, &[flag, "--mapping", &mapping]).await;
    }
    let again = run("buyer:bo", "orders", &[]).await;
    assert_eq!(each(&again["orders"], "/outcome"), ["already_booked"; 224]);
    for booking in each(&again["orders"], "/booking") {
        assert!(
            booking["promise"]["by_s"].as_i64().unwrap() <= booking["order"]["due_s"].as_i64().unwrap(),
            "{booking}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn own_work_is_imported_daily_and_keeps_its_pins() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let folder = tempfile::tempdir().unwrap();
    let [export, mapping, errors] =
        ["e.csv", "m.toml", "e.xlsx"].map(|name| folder.path().join(name).display().to_string());
    let write = |rows: &str| {
        std::fs::write(&export, format!("job,qty,due,machine,run (min),穴数,完工数\n{rows}")).unwrap()
    };
    let own = async |words: &[&str]| millpool(&cluster, "member:acme", &[&["own"], words].concat()).await;
    let import = async |flags: &[&str]| own(&[&["import", &export], flags].concat()).await;
    write("A,120,+30d,P1/P2,45,6,0\nB,5,+30d,P1,1,1,0\nC,many,+30d,P1,1,1,0");
    assert_eq!(import(&[]).await.0, 2);
    assert_eq!(import(&["--write-mapping", &mapping]).await.0, 0);
    let (code, first) = import(&["--mapping", &mapping, "--write-errors", &errors]).await;
    assert_eq!((code, &first["draft"]["orders_added"]), (0, &json!(2)), "{first}");
    assert_eq!(each(&first["left_out"], "/row"), [4]);
    assert!(std::fs::read(&errors).unwrap().starts_with(b"PK"));
    assert_eq!(own(&["pin", "A", "1", "--machine", "P2"]).await.0, 0);
    assert_eq!(import(&[]).await.1["draft"]["changes_nothing"], true);

    write("A,120,+30d,P1/P2,45,6,60");
    assert_eq!(import(&[]).await.0, 0);
    let (_, list) = own(&["list"]).await;
    assert_eq!(each(&list["orders"], "/steps/0/work_s"), [10 * 45 * 60], "{list}");
    assert_eq!(each(&list["orders"], "/steps/0/machine_name"), ["P2"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs public data: make conformance"]
async fn conformance_two_exports_become_plans() {
    let data = std::env::var("MILLPOOL_DATA").expect("run `make conformance DATA=DIR`");
    for (name, ending, orders) in [("die-casting-plant", "xlsx", 112), ("job-shop", "csv", 257)] {
        let cluster = Cluster::start(1).await;
        found_alliance(&cluster.operator(0)).await;
        let export = format!("{data}/work-orders/{name}.{ending}");
        let mapping = format!("{}/../support/tables/tests/mappings/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        let words = ["own", "import", &export, "--confirm-layout", "--seconds", "1", "--mapping", &mapping];
        let (code, first) = millpool(&cluster, "member:acme", &words).await;
        assert_eq!((code, &first["draft"]["orders_added"]), (0, &json!(orders)), "{name}");
        for order in first["draft"]["orders"].as_array().unwrap() {
            assert!(order["status"] != "OWN_ORDER_STATUS_UNPLANNED" || order["cause"] != "", "{order}");
        }
        assert_eq!(millpool(&cluster, "member:acme", &words[..4]).await.1["draft"]["changes_nothing"], true);
    }
}
