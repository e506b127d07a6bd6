//! The closing report and its number formats.

use crate::market::Tally;
use crate::observe::Seen;
use crate::outage::Outage;
use comfy_table::{Cell, CellAlignment, Table, presets};
use hdrhistogram::Histogram;
use jiff::{Timestamp, tz::TimeZone};
use millpool_demo::alliance::{Alliance, TIME_ZONE};
use millpool_demo::checks::Fault;
use millpool_demo::checks::evidence::Evidence;
use millpool_demo::checks::promises::Promises;
use millpool_demo::everyday::own;
use millpool_proto::v1::{
    Action, Booking, BookingStatus, ComparePlanResponse, Fulfilment, JobStage, OwnTotals, PlanMeasures,
    PlanSummary, Settlement, Window,
};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Faults that are told one by one.
const FAULTS_SHOWN: usize = 12;

/// What the run came to.
pub(crate) struct Report {
    pub(crate) alliance: Alliance,
    pub(crate) tally: Tally,
    pub(crate) seen: Seen,
    pub(crate) evidence: Evidence,
    pub(crate) fulfilments: Vec<Fulfilment>,
    pub(crate) promises: Promises,
    pub(crate) own: own::Summary,
    pub(crate) comparison: ComparePlanResponse,
    pub(crate) outage: Option<Outage>,
    pub(crate) faults: Vec<Fault>,
    /// Requests that were repeated.
    pub(crate) repeated: usize,
    /// The revision at which all nodes had one hash.
    pub(crate) agreed_at: Option<u64>,
    pub(crate) settlement: Settlement,
    pub(crate) drawing: PathBuf,
    /// Prepared tasks that still wait for a visitor.
    pub(crate) tasks_waiting: usize,
}

/// The closing table.
pub(crate) fn table(report: &Report) -> String {
    let mut table = Table::new();
    table.load_style(presets::UTF8_HORIZONTAL_ONLY);
    let mut section = |rows: Vec<(&str, String)>| {
        let names: Vec<&str> = rows.iter().map(|(name, _)| *name).collect();
        let texts: Vec<&str> = rows.iter().map(|(_, text)| text.as_str()).collect();
        let name = Cell::new(names.join("\n")).set_alignment(CellAlignment::Left);
        table.add_row(vec![name, Cell::new(texts.join("\n"))]);
    };
    section(bookings(&report.tally));
    section(kept(report));
    section(fulfilment(&report.fulfilments));
    section(pool(report));
    section(comparison(&report.comparison));
    section(optimisation(report));
    section(times(report));
    section(checks(report));
    table.to_string()
}

/// Says what broke, and answers with how much did.
pub(crate) fn verdict(report: &Report) -> usize {
    println!("the plan is drawn in {}", report.drawing.display());
    for fault in report.faults.iter().take(FAULTS_SHOWN) {
        eprintln!("BROKEN  {fault}");
    }
    match report.faults.len() {
        0 => println!("every promise and every invariant held"),
        count if count > FAULTS_SHOWN => eprintln!("{count} violations, of which {FAULTS_SHOWN} are shown"),
        _ => {}
    }
    report.faults.len()
}

fn bookings(tally: &Tally) -> Vec<(&'static str, String)> {
    let refused: u64 = tally.refused.values().sum();
    let mut reasons: Vec<(&String, &u64)> = tally.refused.iter().collect();
    reasons.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
    let reasons: Vec<String> = reasons.iter().map(|(reason, count)| format!("{count} {reason}")).collect();
    let mut rows = vec![
        ("booking requests", tally.asked.to_string()),
        (
            "promised",
            format!(
                "{}, of which {} were held first and {} were cancelled",
                tally.promised, tally.confirmed_holds, tally.cancelled
            ),
        ),
        ("refused", if refused == 0 { "0".to_owned() } else { format!("{refused}: {}", reasons.join(", ")) }),
    ];
    if tally.unanswered > 0 {
        rows.push(("timed out", tally.unanswered.to_string()));
    }
    rows
}

fn kept(report: &Report) -> Vec<(&'static str, String)> {
    let Promises { kept, late_with_cause, on_time, at_risk_with_cause, broken, disturbances } =
        report.promises;
    vec![
        ("promises kept", format!("{kept} completed on time, {on_time} open and on schedule")),
        (
            "disturbed",
            format!(
                "{late_with_cause} completed late, {at_risk_with_cause} at risk, from {disturbances} recorded disturbances"
            ),
        ),
        ("broken without cause", broken.to_string()),
    ]
}

fn fulfilment(bookings: &[Fulfilment]) -> Vec<(&'static str, String)> {
    let jobs = |stage| bookings.iter().flat_map(|it| &it.jobs).filter(|job| job.stage() == stage).count();
    let steps =
        |action| bookings.iter().flat_map(|it| &it.timeline).filter(|event| event.action() == action).count();
    let [provisional, offered, accepted, running, finished] =
        [JobStage::Provisional, JobStage::Offered, JobStage::Accepted, JobStage::Running, JobStage::Finished]
            .map(jobs);
    let [agreed, declined, sent, received, good, bad] = [
        Action::AcceptJob,
        Action::DeclineJob,
        Action::Send,
        Action::Receive,
        Action::AcceptParts,
        Action::RejectParts,
    ]
    .map(steps);
    vec![
        (
            "jobs",
            format!(
                "{provisional} provisional, {offered} offered, {accepted} accepted, {running} running, {finished} finished"
            ),
        ),
        ("reviews", format!("{agreed} accepted, {declined} declined")),
        ("transfers", format!("{sent} sent, {received} signed for")),
        ("inspections", format!("{good} lots accepted, {bad} with rejected pieces")),
    ]
}

fn pool(report: &Report) -> Vec<(&'static str, String)> {
    let own::Summary { plants, added, totals: OwnTotals { on_time, late, unplanned, .. }, load } = report.own;
    let (lent_s, booked_s) = lent_and_booked(&report.evidence, report.alliance.span());
    vec![
        (
            "own orders",
            format!(
                "{on_time} on time, {late} late and {unplanned} unplanned at {plants} plants; {added} came during the run"
            ),
        ),
        (
            "their utilisation",
            format!(
                "{} without the pool, {} with it, of {} working hours planned for the next seven days",
                share(load.own_s, load.working_s),
                share(load.own_s + load.pool_s, load.working_s),
                load.working_s / 3600
            ),
        ),
        (
            "lent time",
            format!("{} booked ({} of {} h)", share(booked_s, lent_s), booked_s / 3600, lent_s / 3600),
        ),
    ]
}

/// Machine time lent, and the booked part of it, within `span`, seconds. Standing offers and late work reach beyond it.
fn lent_and_booked(evidence: &Evidence, span: Window) -> (i64, i64) {
    let open: BTreeMap<&str, &[Window]> = evidence
        .plan
        .rows
        .iter()
        .filter(|row| row.machine_id != crate::hourly::MACHINE)
        .map(|row| (row.machine_id.as_str(), row.open.as_slice()))
        .collect();
    let counts = |booking: &&Booking| {
        matches!(booking.status(), BookingStatus::Held | BookingStatus::Confirmed | BookingStatus::Completed)
    };
    let places = evidence.bookings.iter().filter(counts).flat_map(|booking| &booking.assignments);
    let inside = |start_s: i64, end_s: i64, windows: &[Window]| -> i64 {
        let (start_s, end_s) = (start_s.max(span.start_s), end_s.min(span.end_s));
        windows.iter().map(|w| (end_s.min(w.end_s) - start_s.max(w.start_s)).max(0)).sum()
    };
    let lent_s = open.values().map(|windows| inside(span.start_s, span.end_s, windows)).sum();
    let booked_s = places
        .map(|place| {
            inside(
                place.start_s,
                place.end_s,
                open.get(place.machine_id.as_str()).copied().unwrap_or_default(),
            )
        })
        .sum();
    (lent_s, booked_s)
}

fn optimisation(report: &Report) -> Vec<(&'static str, String)> {
    let summary = report.evidence.plan.summary.unwrap_or_default();
    let mut rows = Vec::new();
    match &summary.last_optimisation {
        Some(last) => rows.push((
            "last optimisation",
            format!(
                "objective {} before, {} after; bound {}; gap {}",
                last.cost_before_fen / 100,
                last.cost_fen / 100,
                last.bound_fen / 100,
                share(last.cost_fen - last.bound_fen, last.cost_fen)
            ),
        )),
        None => rows.push(("last optimisation", "none".to_owned())),
    }
    let seen = &report.seen;
    rows.push((
        "all optimisations",
        format!("{} improved plans, {} operations moved", seen.optimisations, seen.moved),
    ));
    rows
}

fn comparison(compared: &ComparePlanResponse) -> Vec<(&'static str, String)> {
    let describe = |measures: Option<PlanMeasures>| {
        let measures = measures.unwrap_or_default();
        format!(
            "{} late for their buyers, by {} h in all; {} h to finish one; {} h of changeovers; cost {}",
            measures.orders_after_due,
            measures.after_due_s / 3600,
            measures.flow_s / 3600 / i64::from((compared.orders - compared.orders_unplaced).max(1)),
            measures.changeover_s / 3600,
            money(measures.cost_fen)
        )
    };

    vec![
        (
            "open orders compared",
            format!("{} of {}", compared.orders - compared.orders_unplaced, compared.orders),
        ),
        ("as planned", describe(compared.planned)),
        ("first come, first served", describe(compared.first_come)),
    ]
}

fn times(report: &Report) -> Vec<(&'static str, String)> {
    let mut rows = vec![
        ("quote latency", latency(&report.tally.quote_us)),
        ("booking latency", latency(&report.tally.book_us)),
    ];
    if let Some(cost) = &report.outage {
        rows.push(("failover", outage(cost)));
    }
    rows
}

fn checks(report: &Report) -> Vec<(&'static str, String)> {
    let agreed = match report.agreed_at {
        Some(revision) => format!("one state hash on three nodes at revision {revision}"),
        None => "the three nodes do not agree".to_owned(),
    };
    let bookings = report.evidence.bookings.len();
    vec![
        ("checked", format!("{bookings} bookings and {} occupations", report.evidence.plan.entries.len())),
        ("prepared tasks", format!("{} still waiting", report.tasks_waiting)),
        ("requests retried", report.repeated.to_string()),
        ("replicas", agreed),
        ("violations", report.faults.len().to_string()),
    ]
}

/// What the leader's death cost, in a sentence.
pub(crate) fn outage(cost: &Outage) -> String {
    let without = match cost.without_writes {
        Some(gap) => format!("{:.2} s without an acknowledged write", gap.as_secs_f64()),
        None => "no writes were attempted around it".to_owned(),
    };
    format!(
        "leader {} was killed, node {} took over: {without}; {} of {} bookings lost",
        cost.died, cost.leads, cost.bookings_lost, cost.bookings
    )
}

/// The plan's figures in a few words.
pub(crate) fn plan_in_brief(summary: &PlanSummary) -> String {
    let gap = match &summary.last_optimisation {
        Some(last) => format!(", last round's gap {}", share(last.cost_fen - last.bound_fen, last.cost_fen)),
        None => String::new(),
    };
    format!(
        "{} open bookings, {} machine hours{gap}, {} at risk",
        summary.bookings_open,
        summary.booked_s / 3600,
        summary.bookings_at_risk
    )
}

/// Commands to paste, while it runs.
pub(crate) fn invitation(endpoints: &[String], bin_dir: &Path) -> String {
    let millpool = shortest(&bin_dir.join("millpool"));
    let millpool = format!("{millpool} --endpoints {}", endpoints.join(","));
    format!(
        "buyers, machines and optimisation keep running until Ctrl-C. Try, in another terminal:\n\
         \n  {millpool} status\
         \n  {millpool} plan --until +1d --bars\
         \n  MILLPOOL_TOKEN=buyer:heron {millpool} list\
         \n  MILLPOOL_TOKEN=buyer:visitor {millpool} todo\
         \n  MILLPOOL_TOKEN=buyer:visitor {millpool} timeline b000001\
         \n  MILLPOOL_TOKEN=buyer:heron {millpool} quote --quantity 20 --material aluminium \\\
         \n      --size 200x120x60 --mass 3kg --op \"five-axis family=F1 setup=20m run=6m tol=20\" \\\
         \n      --op \"cmm family=F2 run=90s\" --due +5d --details\
         \n  MILLPOOL_TOKEN=buyer:heron {millpool} watch\n"
    )
}

/// A path relative to where we are, if it lies below.
fn shortest(path: &Path) -> String {
    let here = std::env::current_dir().ok();
    let below = here.as_deref().and_then(|here| path.strip_prefix(here).ok());
    below.unwrap_or(path).display().to_string()
}

fn latency(histogram: &Histogram<u64>) -> String {
    if histogram.is_empty() {
        return "none".to_owned();
    }
    let ms = |quantile: f64| histogram.value_at_quantile(quantile) as f64 / 1000.0;
    format!("p50 {:.1} ms, p99 {:.1} ms, {} samples, failover included", ms(0.5), ms(0.99), histogram.len())
}

/// Parts of a whole in percent.
pub(crate) fn share(part: i64, whole: i64) -> String {
    if whole <= 0 {
        return "0 %".to_owned();
    }
    format!("{:.1} %", part as f64 * 100.0 / whole as f64)
}

/// Fen as CNY with thousands apart.
fn money(fen: i64) -> String {
    let whole = (fen / 100).abs().to_string();
    let mut text = String::new();
    for (at, digit) in whole.chars().enumerate() {
        if at > 0 && (whole.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    format!("{}{text} CNY", if fen < 0 { "-" } else { "" })
}

/// A time of the alliance, for people.
pub(crate) fn time(s: i64) -> String {
    written(s, "%a %d %b %H:%M")
}

/// A time of the alliance, as commands read it.
pub(crate) fn instant(s: i64) -> String {
    written(s, "%Y-%m-%dT%H:%M:%S%:z")
}

fn written(s: i64, form: &str) -> String {
    let at = Timestamp::from_second(s).ok().zip(TimeZone::get(TIME_ZONE).ok());
    at.map_or_else(|| s.to_string(), |(at, zone)| at.to_zoned_datetime(zone).strftime(form).to_string())
}

/// What became of an imported order list.
pub(crate) fn imported(bookings: &[Booking]) -> String {
    let split = bookings.iter().filter(|booking| booking.assignments.iter().any(|at| at.sub_lot > 0)).count();
    let orders = || bookings.iter().filter_map(|booking| Some((booking, booking.order.as_ref()?)));
    let outside = orders().filter(|(_, order)| order.route.iter().any(|step| step.wait_s > 0)).count();
    let in_time = orders().filter(|(booking, order)| booking.completes_at_s <= order.due_s).count();
    format!(
        "a buyer booked {} orders from a spreadsheet: {in_time} on time, {split} split across machines, {outside} with outside steps",
        bookings.len()
    )
}
