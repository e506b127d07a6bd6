//! Text output of the console.

use super::{ItemListing, Listing, MachineListing};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_agent_core::context::Visibility;
use millpool_agent_core::dispatch::Changeover;
use millpool_agent_core::fault::printable;
use millpool_agent_core::health::Line;
use millpool_agent_remote::quarantine::Waiting;
use std::fmt::Write as _;

/// Items of a machine that are shown unless it is asked for by name.
const ITEMS_SHOWN: usize = 5;
/// Shown in place of an operation's name.
const CHANGEOVER: &str = "changeover";

/// The plant, or one machine of it, as text. `zone` is the reader's.
pub fn listing(listing: &Listing, machine: Option<&str>, zone: &TimeZone) -> String {
    let mut words = String::new();
    let at = |at_ms| time(at_ms, listing.now_ms, zone);
    // Writing to a string does not fail.
    let _ = write!(words, "{}: the time is {}", listing.plant_id, at(listing.now_ms));
    let _ = match listing.revision {
        0 => writeln!(words, ", no dispatch list received yet"),
        revision => writeln!(words, ", dispatch list {revision} received {}", at(listing.since_ms)),
    };
    let _ = writeln!(words, "{}", line(listing));
    for refused in &listing.refused {
        let _ = writeln!(words, "the coordinator rejected event {}", in_local_time(refused, &at));
    }
    for fault in &listing.faults {
        let _ = writeln!(words, "fault: {}", printable(&fault.to_string()));
    }
    let shown = listing.machines.iter().filter(|own| machine.is_none_or(|id| id == own.id));
    let items_max = if machine.is_some() { usize::MAX } else { ITEMS_SHOWN };
    for machine in shown {
        words.push_str(&self::machine(machine, listing, items_max, &at));
    }
    words
}

/// What waits in quarantine, as text.
pub fn programs(waiting: &[Waiting], zone: &TimeZone) -> String {
    if waiting.is_empty() {
        return "no programs are in quarantine\n".to_owned();
    }
    let mut words = String::new();
    for Waiting { machine_id, program, bytes, job, holder, since_ms } in waiting {
        let since = zone.to_datetime(Timestamp::from_millisecond(*since_ms).unwrap_or_default());
        let since = since.strftime("%Y-%m-%d %H:%M");
        // Writing to a string does not fail.
        let _ = writeln!(words, "{machine_id}  {}  {bytes} bytes, since {since}", program.name);
        let _ = writeln!(words, "  for {job} of {holder}; SHA-256 {}", program.sha256);
    }
    words
}

fn line(listing: &Listing) -> String {
    let unsent = match listing.unsent {
        0 => String::new(),
        unsent => format!("; {unsent} stored events are not acknowledged yet"),
    };
    let line = match &listing.line {
        Line::Starting => "connecting to the coordinator".to_owned(),
        Line::Connecting { to } => format!("connecting to {to}"),
        Line::Connected { to, .. } => format!("connected to {to}"),
        Line::Waiting { tried, why } => {
            format!("disconnected from the coordinator ({tried}: {why}); the stored list still applies")
        }
        Line::Refused { by, reason, why } => format!("rejected by {by}: {reason} {why}"),
    };
    line + &unsent
}

fn machine(
    machine: &MachineListing,
    listing: &Listing,
    items_max: usize,
    at: &dyn Fn(i64) -> String,
) -> String {
    let MachineListing {
        id,
        adapter,
        adapter_state,
        state,
        at_hand,
        session,
        trouble,
        faults,
        items,
        changeovers,
        more,
    } = machine;
    // The JSON output keeps this value, which scripts may compare with.
    let adapter_state =
        if adapter_state == Visibility::Told.name() { "reported at the console" } else { adapter_state };
    let mut words = format!("\n{id}  {state}  ({adapter}, {adapter_state})");
    if let Some(at_hand) = at_hand {
        let _ = write!(words, "  in progress: {at_hand}");
    }
    words.push('\n');
    if let Some(session) = session {
        let _ = writeln!(words, "  remote operation: session {session}");
    }
    for fault in faults {
        let _ = writeln!(words, "  fault: {}", printable(&fault.to_string()));
    }
    if let Some(trouble) = trouble.as_ref().filter(|_| faults.is_empty()) {
        let _ = writeln!(words, "  fault: {}", printable(trouble));
    }
    let labels = items.iter().map(|item| item.name.as_str()).chain(changeovers.first().map(|_| CHANGEOVER));
    let names = labels.map(str::len).max().unwrap_or(0);
    let of_changeovers =
        changeovers.iter().map(|one| ((false, one.start_s), changeover_row(one, names, at), Vec::new()));
    let of_items = items.iter().map(|item| {
        let row = row(item, &listing.subject_of(item), names, at_hand.as_ref() == Some(&item.name), at);
        ((item.over, item.start_s), row, listing.notices_of(&item.name))
    });
    let mut rows: Vec<_> = of_changeovers.chain(of_items).collect();
    rows.sort_by_key(|(order, ..)| *order);
    for (_, row, notices) in rows.iter().take(items_max) {
        let _ = writeln!(words, "{}", printable(row));
        for notice in notices {
            let _ = writeln!(words, "      ! {notice}");
        }
    }
    match rows.len().saturating_sub(items_max) + more {
        0 if rows.is_empty() => words.push_str("  no work scheduled\n"),
        0 => {}
        rest => {
            let _ = writeln!(words, "    and {rest} more");
        }
    }
    words
}

fn row(item: &ItemListing, subject: &str, names: usize, at_hand: bool, at: &dyn Fn(i64) -> String) -> String {
    let ItemListing { name, start_s, end_s, setup_s, quantity, setup_family, .. } = item;
    let mark = if at_hand { '>' } else { ' ' };
    let standing = match item {
        ItemListing { over: true, .. } => "closed, not acknowledged yet",
        ItemListing { overtaken: true, .. } => "started; report its result",
        ItemListing { paused: true, .. } if at_hand => "resumed, not acknowledged yet",
        ItemListing { paused: true, pieces_made: 0, .. } => "paused",
        ItemListing { paused: true, pieces_made, .. } => &format!("paused, {pieces_made} made"),
        ItemListing { running: true, .. } => "started",
        ItemListing { frozen: true, .. } => "frozen",
        _ => "",
    };
    let (from, until) = (at(start_s.saturating_mul(1000)), at(end_s.saturating_mul(1000)));
    let minutes = setup_s.div_ceil(60);
    let family = if setup_family.is_empty() { String::new() } else { format!(", {setup_family}") };
    let pauses = if item.pauses_between_pieces { ", pauses between pieces" } else { "" };
    let then = match (item.outside_step.as_str(), item.wait_s) {
        ("", 0) => String::new(),
        ("", wait_s) => format!(", then wait {}", duration(wait_s)),
        (step, 0) => format!(", then {step}"),
        (step, wait_s) => format!(", then {step} ({})", duration(wait_s)),
    };
    let row = format!(
        "  {mark} {name:names$}  {from:>12} to {until:>12}  {quantity:>5} pcs  {subject}{family}, setup {minutes} \
         min{pauses}{then}  {standing}"
    );
    row.trim_end().to_owned()
}

fn changeover_row(changeover: &Changeover, names: usize, at: &dyn Fn(i64) -> String) -> String {
    let Changeover { start_s, end_s, setup_family, changeover_s } = changeover;
    let (from, until) = (at(start_s.saturating_mul(1000)), at(end_s.saturating_mul(1000)));
    let family = if setup_family.is_empty() { String::new() } else { format!("to family {setup_family}, ") };
    format!("    {CHANGEOVER:names$}  {from:>12} to {until:>12}  {family}{} min", changeover_s.div_ceil(60))
}

fn duration(seconds: u32) -> String {
    match seconds.div_ceil(60) {
        minutes if minutes % 60 == 0 => format!("{} h", minutes / 60),
        minutes => format!("{minutes} min"),
    }
}

/// A coordinator's text, with its RFC 3339 times as `at` shows them.
fn in_local_time(text: &str, at: &dyn Fn(i64) -> String) -> String {
    let local = |word: &str| {
        let bare = word.trim_matches(|c: char| !c.is_alphanumeric());
        bare.parse::<Timestamp>()
            .map_or_else(|_| word.to_owned(), |time| word.replace(bare, &at(time.as_millisecond())))
    };
    text.split_inclusive(' ').map(local).collect()
}

/// A time of day; with its date, where that is another than now's.
fn time(at_ms: i64, now_ms: i64, zone: &TimeZone) -> String {
    let zoned =
        |at_ms| Timestamp::from_millisecond(at_ms).unwrap_or_default().to_zoned_datetime(zone.clone());
    let (at, now) = (zoned(at_ms), zoned(now_ms));
    at.strftime(if at.date() == now.date() { "%H:%M" } else { "%m-%d %H:%M" }).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn item(name: &str, start_s: i64) -> ItemListing {
        ItemListing {
            name: name.to_owned(),
            start_s,
            end_s: start_s + 7_200,
            setup_s: 1_500,
            quantity: 12,
            material: "6061".to_owned(),
            setup_family: "vise".to_owned(),
            running: start_s == 0,
            paused: false,
            pieces_made: 0,
            overtaken: name == "b-1/0",
            frozen: true,
            over: name == "b-3/0",
            wait_s: 0,
            outside_step: String::new(),
            pauses_between_pieces: false,
        }
    }

    #[test]
    fn the_list_is_one_look() {
        let plant = Listing {
            plant_id: "cq-yubei-1".to_owned(),
            now_ms: 3_600_000,
            line: Line::Waiting { tried: "10.0.0.5:7070".to_owned(), why: "timed out".to_owned() },
            revision: 42,
            since_ms: 1_800_000,
            unsent: 3,
            refused: vec!["17: operation 0 of b-1 is finished already".to_owned()],
            faults: Vec::new(),
            machines: vec![MachineListing {
                id: "lathe-3".to_owned(),
                adapter: "manual".to_owned(),
                adapter_state: "told at the console".to_owned(),
                state: "producing".to_owned(),
                at_hand: Some("b-2/0".to_owned()),
                session: Some("s000007 of bo, for b-2/0".to_owned()),
                trouble: None,
                faults: Vec::new(),
                items: vec![item("b-1/0", 0), item("b-2/0", 0), item("b-17/1", 86_400), item("b-3/0", 0)],
                changeovers: Vec::new(),
                more: 2,
            }],
            ..Listing::default()
        };
        let expected = "\
cq-yubei-1: the time is 01:00, dispatch list 42 received 00:30
disconnected from the coordinator (10.0.0.5:7070: timed out); the stored list still applies; 3 stored events are not acknowledged yet
the coordinator rejected event 17: operation 0 of b-1 is finished already

lathe-3  producing  (manual, reported at the console)  in progress: b-2/0
  remote operation: session s000007 of bo, for b-2/0
    b-1/0          00:00 to        02:00     12 pcs  6061, vise, setup 25 min  started; report its result
  > b-2/0          00:00 to        02:00     12 pcs  6061, vise, setup 25 min  started
    b-17/1   01-02 00:00 to  01-02 02:00     12 pcs  6061, vise, setup 25 min  frozen
    b-3/0          00:00 to        02:00     12 pcs  6061, vise, setup 25 min  closed, not acknowledged yet
    and 2 more
";
        assert_eq!(listing(&plant, None, &TimeZone::UTC), expected);
    }

    #[test]
    fn a_paused_item_shows_its_count() {
        let paused = ItemListing { paused: true, pieces_made: 4, ..item("b-2/0", 3_600) };
        let shown = row(&paused, "6061", 5, false, &|at_ms| time(at_ms, 0, &TimeZone::UTC));

        assert!(shown.ends_with("  paused, 4 made"), "{shown}");
    }

    #[test]
    fn a_coordinators_times_are_shown_in_the_plants_zone() {
        let zone = TimeZone::fixed(jiff::tz::offset(8));
        let said = "7: until_s is \"1970-01-01T01:00:00Z\"; accepted: after 1970-01-02T02:00:00Z, or 0";
        let shown = in_local_time(said, &|at_ms| time(at_ms, 0, &zone));
        assert_eq!(shown, "7: until_s is \"09:00\"; accepted: after 01-02 10:00, or 0");
    }

    #[test]
    fn changeovers_are_listed_in_order_and_outside_steps_stay_text() {
        let outside = ItemListing {
            wait_s: 172_800,
            outside_step: "热处理\x1b[2J".into(),
            ..item("b000042-2/0", 10_800)
        };
        let mill = MachineListing {
            id: "m".into(),
            adapter: "manual".into(),
            adapter_state: "told at the console".into(),
            state: "idle".into(),
            at_hand: None,
            session: None,
            trouble: None,
            faults: Vec::new(),
            items: vec![ItemListing { wait_s: 5_400, ..item("b000042/0", 0) }, outside],
            changeovers: vec![Changeover {
                start_s: 7_200,
                end_s: 10_800,
                setup_family: "B".into(),
                changeover_s: 3_600,
            }],
            more: 0,
        };
        let expected = r"
m  idle  (manual, reported at the console)
    b000042/0           00:00 to        02:00     12 pcs  6061, vise, setup 25 min, then wait 90 min  started
    changeover          02:00 to        03:00  to family B, 60 min
    b000042-2/0         03:00 to        05:00     12 pcs  6061, vise, setup 25 min, then 热处理\u{1b}[2J (48 h)  frozen
";
        assert_eq!(machine(&mill, &Listing::default(), 5, &|at_ms| time(at_ms, 0, &TimeZone::UTC)), expected);
    }
}
