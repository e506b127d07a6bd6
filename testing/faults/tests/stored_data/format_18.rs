//! Data of release 0.2.0: own orders, import layouts, disagreements, overtime, supplies, quotations, VAT and holidays.

use super::listing::{assert_listing, call, column, read_listing, restore, serve};
use super::{Site, difference, words};
use serde_json::{Value, json};

const RECORDED_AT_MS: i64 = 1_797_828_787_000;

fn site(archive: &str) -> Site {
    let site = Site::new(RECORDED_AT_MS);
    site.unpack(archive);
    site.unpack("format-18/kept.tgz");
    site
}

/// The own orders that `recorded` lists, in its shape.
fn own_orders(site: &Site, token: &str, recorded: &Value) -> Value {
    let mut response =
        call(site, token, "OwnWorkService/ListOwnOrders", &json!({ "statuses": [1, 2, 3, 4] }));
    let orders = response["orders"].as_array_mut().unwrap();
    let ids = column(recorded, "id");
    orders.retain(|order| ids.as_array().unwrap().contains(&order["id"]));
    orders.sort_by_key(|order| order["id"].to_string());

    for order in orders {
        order["done"] = column(&order["steps"], "piecesDone");
        for step in order["steps"].as_array_mut().unwrap() {
            step["pinIsBroken"] = (step["pinIsBroken"] == true).into();
        }
    }
    response["orders"].take()
}

/// A booking's jobs and transfers, without the waits that grow with the clock.
fn fulfilment(site: &Site, id: &str) -> Value {
    let line = format!("track {id}");
    let mut response =
        site.ask_as("buyer:bolt", &line).or_else(|_| site.ask_as("buyer:tern", &line)).unwrap();

    response["fulfilment"]["delays"].as_array_mut().unwrap().retain(|delay| {
        let reason = delay["reason"].as_str().unwrap();
        reason.contains("NEW_PLACE") || reason.contains("DISAGREEMENT")
    });
    response["fulfilment"].take()
}

/// The current value of a part of the listing that one company reads.
fn of_company(site: &Site, token: &str, part: &str, recorded: &Value) -> Value {
    let plant = json!({ "plantId": if token == "member:works" { "hall" } else { "yard" } });
    let get = |rpc: &str, request: Value| call(site, token, rpc, &request);

    match part {
        "vat" => get("AccountingService/GetBillingProfile", json!({}))["profile"].take(),
        "prices" => get("PlantProfileService/GetPriceList", plant)["priceList"].take(),
        "overtime" => get("OvertimeService/ListOvertime", json!({}))[part].take(),
        "pay" => get("FulfilmentService/ListJobs", json!({}))["jobs"].take(),
        "unread" => get("FulfilmentService/ListTodos", json!({}))[part].take(),
        "quotations" => get("QuotationService/ListQuotations", json!({}))[part].take(),
        "quotation" => {
            get("QuotationService/GetQuotation", json!({ "number": "Q20261221-001" }))[part].take()
        }
        "layout" => {
            let saved = get("ImportMappingService/GetImportMapping", json!({ "kind": "own" }));
            serde_json::from_str(saved["mappingJson"].as_str().unwrap()).unwrap()
        }
        "own machines" => {
            let board = get("OwnWorkService/GetPlanningBoard", plant);
            json!({ "plant": board["plant"], "machines": column(&board["machines"], "machine") })
        }
        "own orders" | "own plan" => own_orders(site, token, recorded),
        _ => panic!("the listing has an unknown part: {part}"),
    }
}

/// The current value of one part of the recorded listing.
fn current(site: &Site, part: &str, recorded: &Value) -> Value {
    let operator = |line: &str| site.ask(&words(line)).unwrap();

    match part.rsplit_once(' ').unwrap_or((part, "")) {
        ("policy", _) => operator("policy get")[part].take(),
        ("orders" | "bookings", _) => site.bookings().unwrap(),
        ("promises", _) => operator("insights promises"),
        ("settlement", _) => operator("billing settlement --month 2026-12"),
        ("statement", party) => operator(&format!("statement --month 2026-12 --{party}")),
        ("holidays", buyer) => {
            let request = json!({ "buyerId": buyer });
            call(site, "operator", "HolidayService/GetHolidays", &request)["holidays"]["days"].take()
        }
        ("drafts", _) => {
            let mut todos = call(site, "operator", "FulfilmentService/ListTodos", &json!({}));
            todos["incompletePlants"].as_array_mut().unwrap().retain(|plant| plant["isDraft"] == true);
            column(&todos["incompletePlants"], "plantId")
        }
        (id, "") if id.starts_with("b0") => fulfilment(site, id),
        (_, "") => operator(&format!("{part} list"))[part].take(),
        (part, token) => of_company(site, token, part, recorded),
    }
}

/// The recorded listing, with the two bookings that the migration has given fair outcomes.
fn expected() -> Value {
    let mut listing = read_listing("format-18/expected.json.gz");
    for id in ["b000007", "b000017"] {
        listing["passing"][id]["has_fair_outcomes"] = true.into();
    }
    listing
}

fn assert_whole(site: &Site) {
    assert_listing(site, &expected(), current);

    site.run_as("buyer:bolt", "drawings get b000001 --output bolt").unwrap();
    assert_eq!(site.bytes("bolt/bolt.dwg"), site.bytes("kept/bolt.dwg"));

    for line in ["verify kept/works-statement.json", "export new.json --month 2026-12", "verify new.json"] {
        site.run_as("member:works", &format!("audit {line} --checkpoint kept/works-checkpoint.txt")).unwrap();
    }
}

#[test]
fn a_backup_is_restored_whole_and_its_layout_reads_the_next_export() {
    let mut site = site("format-18/backup.tgz");
    restore(&mut site);
    assert_whole(&site);

    let export = site.folder.path().join("kept/works.csv");
    let rows = std::fs::read_to_string(&export).unwrap();
    std::fs::write(export, rows + "IM-3,10,2027-01-26,下料,锯床,200,0\n").unwrap();
    site.run_as("member:works", "own import kept/works.csv --plant hall").unwrap();

    // The layout reads 200 as minutes for 100 pieces.
    let imported = site.ask_as("member:works", "own show IM-3").unwrap();
    assert_eq!(imported["order"]["steps"][0]["work_s"], 1200);
}

#[test]
fn a_killed_coordinator_opens_and_its_agent_reports_to_the_cached_address() {
    let mut site = site("format-18/killed-node-and-agent.tgz");
    serve(&mut site, "millpool");
    assert_whole(&site);

    // The agent is configured with the metrics port, so only its cache leads to the coordinator.
    site.replace("agent.toml", "127.0.0.1:21110", &site.addresses[2]);
    site.replace("agent/yard/coordinators.json", "127.0.0.1:22430", &site.addresses[2]);
    site.replace("agent/yard/coordinators.json", "127.0.0.1:22430", &site.addresses[0]);
    site.start_agent();

    site.wait_until_none(|| {
        let shown = site.ask_as("member:forge", "own show WO-agent").unwrap();
        difference(&json!(7), &shown["order"]["steps"][0]["pieces_done"])
    });
}
