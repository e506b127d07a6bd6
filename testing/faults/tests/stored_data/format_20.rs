//! Data of release 0.4.0, in two alliances: `recommended` has the preset, and `earlier` has open bookings under the
//! rules before it, which the raise migrates.

use super::listing::{call, serve};
use super::{Site, difference, gunzip, output, words};
use serde_json::{Value, json};

const RECORDED_COORDINATOR: &str = "127.0.0.1:21130";

#[derive(Clone, Copy)]
struct Alliance {
    name: &'static str,
    killed_at_s: i64,
    /// The listing has the events up to this time.
    listed_at_s: i64,
}

const RECOMMENDED: Alliance =
    Alliance { name: "recommended", killed_at_s: 1_796_090_190, listed_at_s: 1_796_089_856 };
const EARLIER: Alliance =
    Alliance { name: "earlier", killed_at_s: 1_796_087_060, listed_at_s: 1_796_086_873 };

fn site(alliance: Alliance, archive: &str) -> Site {
    let site = Site::new(alliance.killed_at_s * 1000);
    site.unpack(archive);
    site.unpack("format-20/kept.tgz");
    site
}

fn restored(alliance: Alliance) -> Site {
    let mut site = site(alliance, "format-20/backup.tgz");
    let restore = format!("restore {}.backup --reason test --cluster-id restored", alliance.name);
    output(&mut site.scheduler(&words(&restore))).unwrap();

    serve(&mut site, "restored");
    site
}

fn restarted(alliance: Alliance) -> Site {
    let mut site = site(alliance, "format-20/killed-node-and-agent.tgz");
    std::fs::rename(site.folder.path().join(alliance.name), site.folder.path().join("data")).unwrap();

    serve(&mut site, "millpool");
    site
}

/// The token of a company, or of a plant's member. The listing names some callers by their token.
fn token_of(name: &str) -> &str {
    match name {
        "bolt" => "buyer:bolt",
        "tern" => "buyer:tern",
        "works" | "hall" => "member:works",
        "forge" | "yard" => "member:forge",
        token if token.contains(':') => token,
        _ => "operator",
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn select(list: &Value, keep: impl Fn(&Value) -> bool) -> Value {
    items(list).filter(|item| keep(item)).cloned().collect()
}

/// The items of a list by their `key`, which each also gets as the text `id`.
fn by(key: &str, list: &Value) -> Value {
    let keyed = |item: &Value| {
        let id = item[key].as_str().map_or_else(|| item[key].to_string(), str::to_owned);
        let mut item = item.clone();
        item["id"] = id.as_str().into();
        (id, item)
    };
    items(list).map(keyed).collect()
}

/// Removes the fields that the release left unset, which a migration may fill.
fn drop_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(drop_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}

fn bookings(site: &Site) -> Value {
    let mut bookings = site.bookings().unwrap();
    for booking in bookings.as_array_mut().unwrap() {
        booking["begun"] = select(&booking["assignments"], |step| step["started_at_s"].as_i64() > Some(0));
    }
    by("id", &bookings)
}

fn charges(site: &Site, token: &str, id: &str) -> Value {
    let mut shown = site.ask_as(token, &format!("charges {id}")).unwrap();
    shown["id"] = id.into();
    shown
}

fn fulfilment(site: &Site, token: &str, id: &str) -> Value {
    let mut shown = site.ask_as(token, &format!("track {id}")).unwrap()["fulfilment"].take();
    shown["id"] = shown["booking_id"].clone();
    for (list, key) in [("jobs", "id"), ("transfers", "id"), ("timeline", "number")] {
        shown[list] = by(key, &shown[list]);
    }
    shown
}

fn own_orders(site: &Site, token: &str) -> Value {
    let mut orders = site.ask_as(token, "own list --limit 0").unwrap()["orders"].take();
    for order in orders.as_array_mut().unwrap() {
        order["is_held"] = (order["status"] == "OWN_ORDER_STATUS_HELD").into();
        for step in order["steps"].as_array_mut().unwrap() {
            step["known"] = step["pieces"]["done_known"].clone();
            step["at_vendor"] = step["pieces"]["at_vendor"].clone();
            step["start_s"] = step["window"]["start_s"].clone();
            step["sent_at_s"] = step["outside"]["window"]["start_s"].clone();
        }
    }
    by("id", &orders)
}

/// Only an enquiry's own page has its messages.
fn enquiries(site: &Site, token: &str) -> Value {
    let show = |enquiry: &Value| {
        let line = format!("enquiry show {}", enquiry["id"].as_str().unwrap());
        site.ask_as(token, &line).unwrap()["enquiry"].take()
    };
    items(&site.ask_as(token, "enquiry list").unwrap()["enquiries"]).map(show).collect()
}

/// The events that a command prints, up to the time of the listing.
fn events(site: &Site, alliance: Alliance, token: &str, line: &str) -> Vec<Value> {
    let lines = site.run_as(token, &format!("{line} --json")).unwrap();
    let events = serde_json::Deserializer::from_slice(&lines).into_iter::<Value>().map(Result::unwrap);
    events.filter(|event| event["at_s"].as_i64() <= Some(alliance.listed_at_s)).collect()
}

/// The current value of one part of the recorded listing.
fn current(site: &Site, alliance: Alliance, part: &str, recorded: &Value) -> Value {
    let ask = |owner: &str, line: &str| site.ask_as(token_of(owner), line).unwrap();
    let each_booking = |owner: &str, show: fn(&Site, &str, &str) -> Value| {
        recorded.as_object().unwrap().keys().map(|id| (id, show(site, token_of(owner), id))).collect()
    };

    match words(part)[..] {
        ["orders" | "bookings"] => bookings(site),
        ["settlement"] => ask("operator", "billing settlement --month 2026-11"),
        [list] => ask("operator", &format!("{list} list"))[list].take(),
        ["statement", account @ ("tax" | "fee")] => {
            ask("operator", &format!("statement --month 2026-11 --account {account}"))
        }
        ["statement", party] => ask("operator", &format!("statement --month 2026-11 --{party}")),
        ["bid", "prices"] => ask("operator", "insights lost-hours")["scarce_machines"].take(),
        ["prices", plant] => ask(plant, &format!("prices show {plant}")),
        ["calendar", plant] => ask(plant, &format!("calendar show --plant {plant}"))["calendar"].take(),
        ["parts", buyer] => ask(buyer, "parts list")["parts"].take(),
        ["audit", buyer] => ask(buyer, "audit records --month 2026-11 --limit 0")["records"].take(),
        ["charges", buyer] => each_booking(buyer, charges),
        ["fulfilment", buyer] => each_booking(buyer, fulfilment),
        ["feed", token] => events(site, alliance, token, "events").into(),
        ["enquiries", token] => enquiries(site, token),
        ["purchase", buyer, id] => {
            call(site, token_of(buyer), "PurchaseService/GetPurchase", &json!({ "id": id }))["purchase"]
                .take()
        }
        ["quotation", buyer, number] => {
            let mut quotation = ask(buyer, &format!("quotations show {number}"))["quotation"].take();
            quotation["totals"] = quotation["basket"]["totals"].take();
            quotation["lines"] = quotation["basket"]["lines"].take();
            quotation
        }
        ["own", "orders" | "pieces", member] => own_orders(site, token_of(member)),
        ["own", "overtime", plant] => {
            ask(plant, &format!("own overtime list --plant {plant}"))["overtime"].take()
        }
        ["firm", "overtime", plant] => select(&ask(plant, "overtime")["overtime"], |claim| {
            claim["is_firm"] == true && claim["booking_id"] != ""
        }),
        _ => panic!("the listing has an unknown part: {part}"),
    }
}

fn assert_whole(site: &Site, alliance: Alliance) {
    let mut all: Value = serde_json::from_slice(&gunzip("format-20/expected.json.gz")).unwrap();
    drop_nulls(&mut all);

    for kind in ["passing", "lasting"] {
        for (part, old) in all[alliance.name][kind].as_object().unwrap() {
            assert_eq!(difference(old, &current(site, alliance, part, old)), None, "{part}");
        }
    }

    // The killed node has the first buyer in its snapshot, and the other in its log.
    for buyer in ["bolt", "tern"] {
        let kept = format!("kept/{}-{buyer}", alliance.name);
        for line in [
            format!("audit verify {kept}-statement.json"),
            format!("audit export {buyer}.json --month 2026-11"),
            format!("audit verify {buyer}.json"),
        ] {
            site.run_as(token_of(buyer), &format!("{line} --checkpoint {kept}-checkpoint.txt")).unwrap();
        }
    }
}

fn assert_drawing_is_kept(site: &Site, buyer: &str, booking: &str) {
    site.run_as(token_of(buyer), &format!("drawings get {booking} --all --output new")).unwrap();
    assert_eq!(site.bytes(&format!("new/{buyer}.pdf")), site.bytes(&format!("kept/{buyer}.pdf")));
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
    let cursor = saved.trim();
    let events = |line: &str| events(site, RECOMMENDED, token_of(buyer), line);

    let all = events("events");
    let last_seen = all.iter().position(|event| event["cursor"] == cursor).unwrap();
    assert_eq!(events(&format!("events --cursor {cursor}")), all[last_seen + 1..]);
}

fn assert_recommended_is_whole(site: &Site) {
    assert_whole(site, RECOMMENDED);

    for (buyer, booking) in [("bolt", "b000001"), ("tern", "b000019")] {
        assert_drawing_is_kept(site, buyer, booking);
        assert_login_works(site, buyer);
        assert_cursor_resumes(site, buyer);
    }
}

#[test]
fn a_backup_is_restored_whole() {
    assert_recommended_is_whole(&restored(RECOMMENDED));
}

#[test]
fn a_killed_coordinator_opens_and_its_agent_delivers_the_pending_report() {
    let mut site = restarted(RECOMMENDED);
    assert_recommended_is_whole(&site);

    // The cache names the coordinator twice.
    for file in ["agent.toml", "agent/yard-cell/coordinators.json", "agent/yard-cell/coordinators.json"] {
        site.replace(file, RECORDED_COORDINATOR, &site.addresses[0]);
    }
    site.start_agent();

    let finished = json!([{ "pieces_good": 2, "pieces_scrapped": 1 }]);
    site.wait_until_none(|| {
        difference(&finished, &site.ask_as("buyer:tern", "show b000037").unwrap()["booking"]["assignments"])
    });
}

#[test]
fn bookings_under_earlier_rules_are_whole_in_a_backup_and_in_a_killed_coordinator() {
    for open in [restored, restarted] {
        let site = open(EARLIER);
        assert_whole(&site, EARLIER);

        assert_drawing_is_kept(&site, "bolt", "b000001");
        assert_drawing_is_kept(&site, "tern", "b000015");
    }
}
