//! Data of release 297c7f1: jobs, transfers, roles, tokens, slots, enquiries, parts, learned times and retired audit keys.

use super::listing::read_listing;
use super::{Site, difference, output, words};
use serde_json::{Value, json};

const RECORDED_AT_MS: i64 = 1_797_823_764_000;
const BUYERS: [&str; 2] = ["buyer:bolt", "buyer:tern"];

fn site(archive: &str) -> Site {
    let site = Site::new(RECORDED_AT_MS);
    site.unpack(archive);
    site.unpack("format-17/kept.tgz");
    site
}

/// The current value of one part of the recorded listing.
fn current(site: &Site, part: &str) -> Result<Value, String> {
    let operator = |line: &str| site.ask(&words(line));
    let buyer = |id: &str, line: &str| site.ask_as(&format!("buyer:{id}"), line);
    Ok(match words(part)[..] {
        ["hourly"] => operator("slots machines")?["machines"].take(),
        ["policy"] => operator("policy get")?[part].take(),
        ["orders" | "bookings"] => site.bookings()?,
        ["times" | "promises" | "lost-hours"] => operator(&format!("insights {part}"))?,
        ["settlement"] => operator("billing settlement --month 2026-12")?,
        ["settings", party] => operator(&format!("company show --{party}"))?["company"].take(),
        ["statement", party] => operator(&format!("statement --month 2026-12 --{party}"))?,
        ["parts", id] => buyer(id, "parts list")?["parts"].take(),
        ["enquiries", id] => buyer(id, "enquiry list")?["enquiries"].take(),
        ["audit", id] => buyer(id, "audit records --month 2026-12")?,
        ["todo", token] => {
            let mut todos = site.ask_as(token, "todo")?["todos"].take();
            let key = |todo: &Value| {
                ["booking_id", "is_waiting", "kind", "subject_id"].map(|name| todo[name].to_string())
            };
            todos.as_array_mut().unwrap().sort_by_key(key);
            todos
        }
        [id] if id.starts_with("b0") => {
            let line = format!("track {id}");
            buyer("bolt", &line).or_else(|_| buyer("tern", &line))?["fulfilment"].take()
        }
        _ => operator(&format!("{part} list"))?[part].take(),
    })
}

/// The recorded listing. Today an unsent delivery is due when its parts are ready, and has no planned arrival.
fn expected() -> Value {
    let mut listing = read_listing("format-17/expected.json.gz");
    let parts = listing["passing"].as_object_mut().unwrap().values_mut();

    for transfers in parts.filter_map(|part| part.get_mut("transfers")?.as_array_mut()) {
        let is_unsent_delivery = |leg: &&mut Value| leg["cargo"] == "CARGO_PARTS" && leg["sent_at_s"] == 0;
        transfers.iter_mut().filter(is_unsent_delivery).for_each(|leg| leg["due_s"] = 0.into());
    }
    listing
}

fn assert_whole(site: &Site) {
    site.wait_until_none(|| site.listing().err());
    let recorded = expected();
    for (part, old) in ["lasting", "passing"].iter().flat_map(|kind| recorded[kind].as_object().unwrap()) {
        // No command lists saved mappings and order lists. The repeated import below depends on them.
        if !part.starts_with("mapping ") && !part.starts_with("lists ") {
            assert_eq!(difference(old, &current(site, part).unwrap()), None, "{part}");
        }
    }
    let bookings = site.bookings().unwrap();
    let read = |file: String| std::fs::read(site.folder.path().join(file)).unwrap();
    for token in BUYERS {
        let buyer = token.trim_start_matches("buyer:");
        let is_made = |booking: &&Value| booking["order"]["reference"] == format!("{buyer}-made");
        let made = bookings.as_array().unwrap().iter().find(is_made).unwrap()["id"].as_str().unwrap();
        let checkpoint = format!("--checkpoint kept/{buyer}-checkpoint.txt");
        for line in [
            format!("drawings get {made} --all --output {buyer}"),
            format!("audit verify kept/{buyer}-statement.json {checkpoint}"),
            format!("audit export {buyer}.json --month 2026-12 {checkpoint}"),
            format!("audit verify {buyer}.json {checkpoint}"),
            format!("import orders kept/{buyer}.csv --book"),
        ] {
            site.run_as(token, &line).unwrap();
        }
        for name in ["drawing", "photo"] {
            assert_eq!(read(format!("{buyer}/{buyer}-{name}.pdf")), read(format!("kept/{buyer}-{name}.pdf")));
        }
        let statement = |name: &str| {
            let token = String::from_utf8(read(format!("kept/{buyer}-{name}.token"))).unwrap();
            site.run_as(token.trim(), "statement --month 2026-12")
        };
        statement("finance").unwrap();
        assert!(statement("revoked").unwrap_err().contains("revoked"));
    }
    assert_eq!(site.bookings().unwrap().as_array().unwrap().len(), 25, "the import booked its lines again");
}

#[test]
fn a_backup_is_restored_whole() {
    let mut site = site("format-17/backup.tgz");
    output(&mut site.scheduler(&words("restore pool.backup --reason test --cluster-id restored"))).unwrap();
    site.start(site.scheduler(&words("--cluster-id restored --silent-after-s 86400")));
    assert_whole(&site);
}

#[test]
fn a_killed_coordinator_opens_and_holds_the_pending_report_once() {
    let mut site = site("format-17/killed-node-and-agent.tgz");
    site.start(site.scheduler(&words("--silent-after-s 86400")));
    assert_whole(&site);
    site.start_agent();
    site.confirm_report("member:forge", "b000025");
    // The minimum, a fifth of the planned hour at 120.00, of which 13/113 is VAT.
    let charged = json!({ "lines": [{ "amount_fen": 2400, "tax_fen": 276 }] });
    assert_eq!(difference(&charged, &site.ask(&["charges", "b000025"]).unwrap()), None);
}
