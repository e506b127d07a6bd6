//! Probes a Modbus device. Modbus has no names or types, so the probe shows which values change while it polls.

use crate::connection::{Connection, Endpoint, ReadError, Timing, URL_FORM};
use crate::point::Endian::{Big, Little};
use crate::point::{FORM, Kind, Order, Point, Table};
use millpool_agent_core::probe::{Report, Request, quoted};
use std::time::Duration;
use tokio::time::Instant;

/// Addresses of each table that are read by default.
const SCANNED: u16 = 16;
/// Successive values that are shown for one point.
const SHOWN_MAX: usize = 8;
/// The first reading of each value leaves a pause that suits slow devices too.
const TIMING: Timing = Timing { timeout: Duration::from_secs(2), pause: Duration::from_millis(50) };
const INTERVAL: Duration = Duration::from_millis(200);

/// A readable point with its successive values.
struct Trace {
    source: String,
    point: Point,
    values: Vec<Vec<u16>>,
}

pub(crate) async fn probe(request: &Request, report: &mut Report) -> Result<(), String> {
    let (request, unit) = (request, request.unit_id.unwrap_or(1));
    let endpoint =
        Endpoint::parse(&request.url).ok_or(format!("URL = {:?}: expected {URL_FORM}", request.url))?;
    if request.user.is_some() || request.ca_file.is_some() {
        return Err("Modbus has no users or certificates; leave out --user and --ca-file".to_owned());
    }
    let (first, last) = endpoint.units();
    if !(first..=last).contains(&unit) {
        return Err(format!("--unit-id = {unit}: expected {first} to {last}"));
    }
    let mut timing = Timing { pause: Duration::from_millis(endpoint.pause_ms()), ..TIMING };
    let mut connection = Connection::new(endpoint);
    report.note(format!("Modbus unit {unit} at {}; values during {} s:", request.url, request.seconds));
    let mut traces = scan(&mut connection, unit, &request.register, report).await?;
    let until = Instant::now() + Duration::from_secs(request.seconds);
    while Instant::now() < until {
        tokio::time::sleep(INTERVAL).await;
        for trace in
            traces.iter_mut().filter(|trace| trace.values.len() < SHOWN_MAX && Instant::now() < until)
        {
            match connection.read(unit, trace.point.block, timing).await {
                Ok(words) => trace.values.push(words),
                Err(_) => timing = TIMING,
            }
            trace.values.dedup();
        }
    }
    traces.iter().for_each(|trace| describe(trace, report));
    report.machine("machine", "modbus", request);
    report.set("url", &request.url);
    report.line(format!("unit_id = {unit}"));
    if timing.pause == TIMING.pause {
        report.line(format!(
            "pause_ms = {}  # a request failed with a shorter pause",
            timing.pause.as_millis()
        ));
    }
    suggest(&traces, report);
    Ok(())
}

/// Reads each source once, and returns the readable ones; there is at least one.
async fn scan(
    connection: &mut Connection,
    unit: u8,
    named: &[String],
    report: &mut Report,
) -> Result<Vec<Trace>, String> {
    let defaults =
        Table::ALL.into_iter().flat_map(|table| (0..SCANNED).map(move |at| format!("{}:{at}", table.name())));
    let sources: Vec<_> = if named.is_empty() { defaults.collect() } else { named.to_vec() };
    let (mut traces, mut silent_table, mut last_fault) = (Vec::new(), None, String::new());
    for source in sources {
        let point = Point::parse(&source).ok_or(format!("--register = {source:?}: expected {FORM}"))?;
        // Some devices do not respond to an address that they lack.
        if named.is_empty() && silent_table == Some(point.block.table) {
            continue;
        }
        let read = connection.read(unit, point.block, TIMING).await;
        silent_table = matches!(read, Err(ReadError::Failed(_))).then_some(point.block.table);
        match read {
            Ok(words) => traces.push(Trace { source, point, values: vec![words] }),
            Err(ReadError::Rejected(fault) | ReadError::Failed(fault)) => {
                if !named.is_empty() {
                    report.note(format!("  {source}: {}", fault.message));
                }
                last_fault = fault.to_string();
            }
        }
    }
    if traces.is_empty() {
        Err(format!("{last_fault}. Use --register to read other addresses"))
    } else {
        Ok(traces)
    }
}

fn describe(Trace { source, point, values }: &Trace, report: &mut Report) {
    let shown = |bytes, words| {
        let each = values.iter().map(|read| point.decode(read, Order { bytes, words }));
        each.map(|value| value.unwrap_or(f64::NAN).to_string()).collect::<Vec<_>>().join(", ")
    };
    report.note(format!("  {source}: {}", shown(Big, Big)));
    if point.block.count > 1 {
        report.note(format!("    with word_order = \"little\": {}", shown(Big, Little)));
        report.note(format!("    with byte_order = \"little\": {}", shown(Little, Big)));
        report.note(format!("    with both: {}", shown(Little, Little)));
    }
}

/// Prints a mapping whose states are all unknown, because a guess about the wiring could be billed as work.
fn suggest(traces: &[Trace], report: &mut Report) {
    let mut lamps: Vec<_> =
        traces.iter().filter(|trace| matches!(trace.point.kind, Kind::Flag | Kind::Bit(_))).collect();
    lamps.sort_by_key(|trace| trace.values.len() == 1);
    if lamps.is_empty() {
        report.note("Set the register that holds the state, and the state that each of its values means.");
        let source = quoted(&traces[0].source);
        report.line(format!("signals.state = {{ register = {source}, values = {{ \"0\" = \"unknown\" }} }}"));
        return;
    }
    report.note(
        "Match the inputs to the wiring, then replace each \"unknown\". The first rule that matches wins.",
    );
    let mut rules = String::new();
    for ((lamp, usual), trace) in
        [("red", "blocked"), ("green", "producing"), ("yellow", "idle")].into_iter().zip(lamps)
    {
        report.set(&format!("inputs.{lamp}"), &trace.source);
        rules += &format!("  {{ when = {{ {lamp} = true }}, state = \"unknown\" }},  # usually {usual}\n");
    }
    report.line(format!("hold_ms = 1500\nrules = [\n{rules}  {{ state = \"unknown\" }},  # usually off\n]"));
}
