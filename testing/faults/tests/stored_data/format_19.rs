//! Data of release 0.3.0: price lines, purchases, claims, feeds, own work, logins and recordings.

use super::listing::{assert_listing, call, column, read_listing, restore, serve};
use super::{Site, difference, output, words};
use serde_json::{Value, json};

const RECORDED_AT_MS: i64 = 1_797_830_459_000;
/// The listing has the events up to this time.
const LISTED_AT_S: i64 = 1_797_830_343;
const RECORDED_COORDINATOR: &str = "127.0.0.1:22500";
const RECORDED_CONTROL: &str = "127.0.0.1:22504";

fn site(archive: &str) -> Site {
    let site = Site::new(RECORDED_AT_MS);
    site.unpack(archive);
    site.unpack("format-19/kept.tgz");
    site
}

/// The token of a company, or of a plant's member.
fn token_of(name: &str) -> &str {
    match name {
        "bolt" => "buyer:bolt",
        "tern" => "buyer:tern",
        "works" | "hall" | "hall-cell" => "member:works",
        "forge" | "yard" | "yard-cell" => "member:forge",
        _ => "operator",
    }
}

/// The items of a list, which the JSON of an RPC leaves out if it is empty.
fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn select(list: &Value, keep: impl Fn(&Value) -> bool) -> Value {
    items(list).filter(|item| keep(item)).cloned().collect()
}

fn sorted(mut list: Value, field: &str) -> Value {
    list.as_array_mut().unwrap().sort_by_key(|item| item[field].to_string());
    list
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap_or(0)
}

fn bookings(site: &Site) -> Value {
    let mut bookings = sorted(site.bookings().unwrap(), "id");
    for booking in bookings.as_array_mut().unwrap() {
        booking["begun"] = select(&booking["assignments"], |step| number(&step["started_at_s"]) > 0);
    }
    bookings
}

/// A booking's fulfilment, without what the planner may still change.
fn fulfilment(site: &Site, token: &str, id: &str) -> Value {
    let mut shown = site.ask_as(token, &format!("track {id}")).unwrap()["fulfilment"].take();
    shown["jobs"] = select(&shown["jobs"], |job| job["was_offered"] == true);
    shown["transfers"] = select(&shown["transfers"], |transfer| number(&transfer["sent_at_s"]) > 0);
    shown["timeline"] = select(&shown["timeline"], was_listed);
    shown
}

fn was_listed(event: &Value) -> bool {
    number(&event["at_s"]) <= LISTED_AT_S
}

/// The events that a command prints, up to the time of the listing.
fn events(site: &Site, token: &str, line: &str) -> Vec<Value> {
    let lines = site.run_as(token, &format!("{line} --json")).unwrap();
    serde_json::Deserializer::from_slice(&lines).into_iter().map(Result::unwrap).filter(was_listed).collect()
}

/// The own orders that `recorded` lists, with `shown_step` of each step.
fn own_orders(site: &Site, token: &str, recorded: &Value, shown_step: fn(&Value) -> Value) -> Value {
    let all = call(site, token, "OwnWorkService/ListOwnOrders", &json!({ "statuses": [1, 2, 3, 4, 5] }));
    let mut orders = select(&all["orders"], |order| items(recorded).any(|old| old["id"] == order["id"]));

    for order in orders.as_array_mut().unwrap() {
        order["isSynced"] = (order["isSynced"] == true).into();
        order["isImported"] = (order["isImported"] == true).into();
        order["isHeld"] = (order["status"] == "OWN_ORDER_STATUS_HELD").into();
        order["piecesShort"] = number(&order["piecesShort"]).into();
        order["steps"] = items(&order["steps"]).map(shown_step).collect();
    }
    sorted(orders, "id")
}

fn step_counts(step: &Value) -> Value {
    json!({
        "label": step["label"],
        "done": number(&step["piecesDone"]),
        "scrapped": number(&step["piecesScrapped"]),
        "outside": step["outside"]["status"],
    })
}

fn step_runs(step: &Value) -> Value {
    let mut running = select(&step["runs"], |run| run["status"] == "OWN_STEP_STATUS_RUNNING");
    for run in running.as_array_mut().unwrap() {
        run["start"] = run["window"]["startS"].take();
    }

    let outside = &step["outside"];
    json!({
        "isBought": step["status"] == "OWN_STEP_STATUS_BOUGHT",
        "running": running,
        "pieces": items(&step["runs"]).map(|run| number(&run["pieces"])).sum::<i64>(),
        "outside": { "expectedAtS": outside["expectedAtS"], "sent": outside["window"]["startS"] },
    })
}

/// The current value of one part of the recorded listing.
fn current(site: &Site, part: &str, recorded: &Value) -> Value {
    let (part, owner) = part.rsplit_once(' ').unwrap_or((part, ""));
    let token = token_of(owner);
    let get = |rpc: &str, request: Value| call(site, token, rpc, &request);

    match part {
        "orders" | "bookings" => bookings(site),
        "statement" => site.ask_as(token, &format!("statement --month 2026-12 --{owner}")).unwrap(),
        "feed" => events(site, owner, "events").into(),
        "indications" => get("IndicationService/GetIndicationAccuracy", json!({})),
        "purchase" => get("PurchaseService/GetPurchase", json!({ "id": recorded["id"] }))[part].take(),
        "quotation" => {
            get("QuotationService/GetQuotation", json!({ "number": recorded["number"] }))[part].take()
        }
        "enquiries" => get("EnquiryService/ListEnquiries", json!({}))[part].take(),
        "open own orders" => own_orders(site, token, recorded, step_counts),
        "own orders" => own_orders(site, token, recorded, step_runs),
        "overtime" => get("OwnWorkService/GetPlanningBoard", json!({ "plantId": owner }))[part].take(),
        "disturbance" => {
            // Only the last one is kept, and running work may have overrun since the start.
            let last = get("PlanService/GetPlan", json!({}))["lastDisturbance"].take();
            let at_s: i64 = last["atS"].as_str().unwrap().parse().unwrap();
            if at_s * 1000 < RECORDED_AT_MS { last } else { recorded.clone() }
        }
        "fulfilment" => {
            recorded.as_object().unwrap().keys().map(|id| (id, fulfilment(site, token, id))).collect()
        }
        "pay" => {
            let listed = get("FulfilmentService/ListJobs", json!({}));
            sorted(select(&listed["jobs"], |job| job["wasOffered"] == true), "bookingId")
        }
        "layout" => {
            let saved =
                get("ImportMappingService/GetImportMapping", json!({ "kind": "own", "plantId": owner }));
            serde_json::from_str(saved["mappingJson"].as_str().unwrap()).unwrap()
        }
        "board" => {
            let mut board = get("OwnWorkService/GetPlanningBoard", json!({ "plantId": owner }));
            board["machines"] = column(&board["machines"], "machine");
            board
        }
        _ => panic!("the listing has an unknown part: {part}"),
    }
}

fn assert_login_works(site: &Site, buyer: &str) {
    let login = format!("kept/{buyer}-login.toml");
    site.replace(&login, RECORDED_COORDINATOR, &site.addresses[0]);
    site.replace(&login, "FOLDER", site.folder.path().join("kept").to_str().unwrap());

    let shown = output(site.command("millpool").args(["whoami", "--json", "--config", &login])).unwrap();
    let caller = serde_json::from_slice(&shown).unwrap();
    assert_eq!(difference(&json!({ "id": buyer, "token_name": "erp" }), &caller), None);
}

fn assert_cursor_resumes(site: &Site, buyer: &str) {
    let saved = String::from_utf8(site.bytes(&format!("kept/{buyer}.cursor"))).unwrap();
    let (cursor, token) = (saved.trim(), token_of(buyer));

    let all = events(site, token, "events");
    let last_seen = all.iter().position(|event| event["cursor"] == cursor).unwrap();
    assert_eq!(events(site, token, &format!("events --cursor {cursor}")), all[last_seen + 1..]);
}

fn assert_whole(site: &Site) {
    assert_listing(site, &read_listing("format-19/expected.json.gz"), current);

    // The killed node has the first two companies in its snapshot, and the others in its log.
    for (buyer, member, booking) in [("bolt", "works", "b000009"), ("tern", "forge", "b000025")] {
        assert_login_works(site, buyer);
        assert_cursor_resumes(site, buyer);

        site.run_as(token_of(buyer), &format!("drawings get {booking} --output new")).unwrap();
        assert_eq!(site.bytes(&format!("new/{buyer}.step")), site.bytes(&format!("kept/{buyer}.step")));

        for line in [
            format!("audit verify kept/{member}-statement.json"),
            format!("audit export {member}.json --month 2026-12"),
            format!("audit verify {member}.json"),
        ] {
            site.run_as(token_of(member), &format!("{line} --checkpoint kept/{member}-checkpoint.txt"))
                .unwrap();
        }
    }
}

#[test]
fn a_backup_is_restored_whole_and_keeps_its_agreed_prices() {
    let mut site = site("format-19/backup.tgz");
    restore(&mut site);
    assert_whole(&site);

    // Nine pieces take 90 minutes at the agreed 120.00 an hour. The machine now costs 150.00.
    site.run_as("buyer:tern", "amend b000022 --quantity 9").unwrap();
    let shown = site.ask_as("buyer:tern", "show b000022").unwrap();
    let machining = select(&shown["booking"]["price_lines"], |line| line["kind"] == "LINE_KIND_MACHINING");
    assert_eq!(column(&machining, "fen"), json!([18_000]));

    // The ERP's order is unchanged, although a planner has edited it since.
    let synced = site.ask_as("member:forge", "own sync kept/forge-sync.json").unwrap();
    assert_eq!(column(&synced["results"], "outcome"), json!(["OWN_SYNC_OUTCOME_UNCHANGED"]));
}

#[test]
fn a_killed_coordinator_opens_and_its_agent_delivers_a_count_with_its_source() {
    let mut site = site("format-19/killed-node-and-agent.tgz");
    serve(&mut site, "millpool");
    assert_whole(&site);

    // The cache names the coordinator twice. The metrics port stands in for a control without data.
    for file in ["agent.toml", "agent/yard-cell/coordinators.json", "agent/yard-cell/coordinators.json"] {
        site.replace(file, RECORDED_COORDINATOR, &site.addresses[0]);
    }
    site.replace("agent.toml", RECORDED_CONTROL, &site.addresses[2]);
    site.start_agent();

    let entered = json!([{ "pieces_good": 2, "pieces_scrapped": 1, "count_source": "COUNT_SOURCE_ENTERED" }]);
    site.wait_until_none(|| {
        difference(&entered, &site.ask_as("buyer:tern", "show b000034").unwrap()["booking"]["assignments"])
    });
}

#[test]
fn a_recording_of_a_control_gives_the_same_count() {
    let site = Site::new(RECORDED_AT_MS);
    site.unpack("format-19/kept.tgz");

    let replay = words("replay kept/recording.jsonl --pieces 3 --piece-s 10");
    let shown = String::from_utf8(output(site.command("millpool-node-agent").args(replay)).unwrap()).unwrap();
    assert!(shown.lines().any(|line| line.contains("3 good") && line.contains("measured")), "{shown}");
}
