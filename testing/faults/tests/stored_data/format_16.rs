//! Data of release 20c6791: people, the catalogue, calendars, drawings, the ledger and the audit log.

use super::{Site, difference, gunzip, output, words};
use serde_json::{Value, json};

const RECORDED_AT_MS: i64 = 1_798_522_200_000;

fn site(archive: &str) -> Site {
    let site = Site::new(RECORDED_AT_MS);
    site.unpack(archive);
    site.unpack("format-16/kept.tgz");
    site
}

/// The current value of one part of the recorded listing.
fn current(site: &Site, part: &str) -> Result<Value, String> {
    let ask = |line: &str| site.ask(&words(line));
    match part {
        "members" | "plants" | "machines" | "offers" | "people" | "disputes" => {
            Ok(site.ask(&[part, "list"])?[part].take())
        }
        "bookings" => site.bookings(),
        "policy" => Ok(ask("policy get")?[part].take()),
        "catalogue" => ask("catalogue show"),
        "calendar" => ask("calendar show --plant hall"),
        "settlement" => ask("billing settlement --month 2026-12"),
        "january" => ask("statement --month 2027-01 --member works"),
        party => ask(&format!("statement --month 2026-12 --{party}")),
    }
}

fn assert_whole(site: &Site) {
    site.wait_until_none(|| site.listing().err());
    let recorded: Value = serde_json::from_slice(&gunzip("format-16/expected.json.gz")).unwrap();
    for (part, old) in recorded.as_object().unwrap() {
        assert_eq!(difference(old, &current(site, part).unwrap()), None, "{part}");
    }
    for line in [
        "drawings get b000001 --output drawings",
        "drawings get b000004 --output drawings",
        "audit verify kept/statement.json --checkpoint kept/checkpoint.txt",
        "audit export new.json --month 2026-12 --checkpoint kept/checkpoint.txt",
        "audit verify new.json --checkpoint kept/checkpoint.txt",
        "audit checkpoint kept/checkpoint.txt",
    ] {
        output(site.cli(&words(line)).env("MILLPOOL_TOKEN", "buyer:bolt")).unwrap();
    }
    for name in ["shaft.pdf", "flange.pdf"] {
        let read = |folder| std::fs::read(site.folder.path().join(folder).join(name)).unwrap();
        assert_eq!(read("drawings"), read("kept"));
    }
}

#[test]
fn a_backup_is_restored_whole() {
    let mut site = site("format-16/backup.tgz");
    output(&mut site.scheduler(&words("restore pool.backup --reason test --cluster-id restored"))).unwrap();
    site.start(site.scheduler(&["--cluster-id", "restored"]));
    assert_whole(&site);
}

#[test]
fn a_killed_coordinator_opens_and_charges_the_pending_report_once() {
    let mut site = site("format-16/killed-node-and-agent.tgz");
    site.start(site.scheduler(&[]));
    assert_whole(&site);
    site.start_agent();
    site.confirm_report("member:forge", "b000005");
    // The minimum, a fifth of the planned hour at 180.00, of which 13/113 is VAT.
    let charged = json!({ "lines": [{ "amount_fen": 3600, "tax_fen": 414 }] });
    assert_eq!(difference(&charged, &site.ask(&["charges", "b000005"]).unwrap()), None);
}
