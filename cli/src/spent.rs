//! Chart of lent machine time by reported state, as a self-contained SVG with one bar per row.

use crate::display;
use crate::svg::{Canvas, escaped, fitting};
use millpool_proto::v1::{Indicators, MachineState, StateTime};
use millpool_tables::values::Clock;

const WIDTH: f64 = 1200.0;
const MARGIN: f64 = 32.0;
/// Where the names end and the bars begin.
const LEFT: f64 = 330.0;
/// Where the bars end and the figures begin.
const RIGHT: f64 = 930.0;
/// Where each figure ends.
const FIGURES: [(f64, &str); 3] = [(1004.0, "ALLOCATION"), (1098.0, "AVAILABILITY"), (WIDTH - MARGIN, "OEE")];
const TOP: f64 = 116.0;
const ROW: f64 = 26.0;
const LEGEND: f64 = 60.0;

/// The states from left to right, and their colours: first what the pool is for, last what nobody knows.
const STATES: [(MachineState, &str); 8] = [
    (MachineState::Producing, "#2f8f5b"),
    (MachineState::Setup, "#3f74c6"),
    (MachineState::Held, "#e0a63a"),
    (MachineState::Blocked, "#c62f3b"),
    (MachineState::Idle, "#c3cbd7"),
    (MachineState::Maintenance, "#7d5ba6"),
    (MachineState::Off, "#667085"),
    (MachineState::Unknown, "url(#unknown)"),
];

const PATTERNS: &str = "\
<pattern id=\"unknown\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
<rect width=\"6\" height=\"6\" fill=\"#fff\"/><rect width=\"2\" height=\"6\" fill=\"#8591a3\"/></pattern>";

/// Draws them, a row each in their order. `grouped` is whether they are of one member, plant or machine each.
pub fn svg(rows: &[Indicators], grouped: bool, clock: &Clock) -> String {
    let bottom = TOP + ROW * rows.len() as f64;
    let mut canvas = Canvas::new("Machine time by state", (WIDTH, bottom + LEGEND), PATTERNS);
    canvas.text("h1", MARGIN, 44.0, "Lent machine time by state");
    let (from_s, until_s) = rows.iter().fold((i64::MAX, i64::MIN), |(from_s, until_s), row| {
        (from_s.min(row.start_s), until_s.max(row.end_s))
    });
    let span = format!("{} to {}", display::time(from_s, clock), display::time(until_s, clock));
    canvas.text("sub", MARGIN, 66.0, &span);
    for (end, name) in FIGURES {
        canvas.text_end("k", end, TOP - 10.0, name);
    }
    for (row, at) in rows.iter().zip(0..) {
        self::row(&mut canvas, row, grouped, TOP + ROW * f64::from(at), clock);
    }
    legend(&mut canvas, bottom + 22.0);
    canvas.finish()
}

fn row(canvas: &mut Canvas, row: &Indicators, grouped: bool, top: f64, clock: &Clock) {
    let line = top + 17.0;
    if grouped {
        canvas.text("group", MARGIN, line, &fitting(&row.group_id, 22));
    }
    canvas.text_end("note", LEFT - 12.0, line, &format!("from {}", display::time(row.start_s, clock)));
    let lent_s: i64 = row.states.iter().map(|state| state.lent_s).sum();
    let of = |state: MachineState| row.states.iter().find(|time| time.state() == state);
    let mut before_s = 0;
    for (time, fill) in STATES.iter().filter_map(|(state, fill)| Some((of(*state)?, *fill))) {
        part(canvas, row, time, (before_s, lent_s), (top + 4.0, fill));
        before_s += time.lent_s;
    }
    if lent_s == 0 {
        canvas.text("note", LEFT, line, "not lent");
    }
    let figures = [row.allocation, row.availability, row.oee];
    for ((end, _), share) in FIGURES.into_iter().zip(figures) {
        canvas.text_end("row", end, line, &display::ratio(share));
    }
}

/// One state's part of a bar: behind what comes before it, of all the time lent.
fn part(
    canvas: &mut Canvas,
    row: &Indicators,
    time: &StateTime,
    (before_s, lent_s): (i64, i64),
    (top, fill): (f64, &str),
) {
    if time.lent_s == 0 {
        return;
    }
    let x = |seconds: i64| LEFT + (RIGHT - LEFT) * seconds as f64 / lent_s as f64;
    let told = format!(
        "{} {}: {} of {} lent ({})",
        row.group_id,
        display::machine_state(time.state()),
        display::duration(time.lent_s),
        display::duration(lent_s),
        display::share(time.lent_s, lent_s)
    );
    canvas.put(format_args!("<g><title>{}</title>", escaped(told.trim_start())));
    let (start, end) = (x(before_s), x(before_s + time.lent_s));
    canvas.rect((start, top), (end - start, ROW - 8.0), &format!("fill=\"{fill}\""));
    canvas.put(format_args!("</g>"));
}

fn legend(canvas: &mut Canvas, top: f64) {
    let mut x = LEFT;
    for (state, fill) in STATES {
        let name = display::machine_state(state);
        canvas.rect((x, top), (16.0, 14.0), &format!("fill=\"{fill}\" stroke=\"#c3cbd7\""));
        canvas.text("sub", x + 22.0, top + 11.5, name);
        x += 22.0 + 18.0 + name.chars().count() as f64 * 6.9;
    }
}
