//! Measures the reading of an order list and of own work: `cargo run --release -p millpool-tables --example validate [ROWS]`.
//!
//! Each file is read by a process of its own, so that the peak memory is the reader's alone. Linux only.

use millpool_proto::v1::{Catalogue, CatalogueEntry};
use millpool_tables::values::Clock;
use millpool_tables::write::{Format, Language, Table, Value};
use millpool_tables::{Mapping, Workbook, orders, own, templates};
use std::error::Error;
use std::io::{Read as _, Write as _};
use std::process::{Command, Stdio};
use std::time::Instant;

fn main() -> Result<(), Box<dyn Error>> {
    let argument = std::env::args().nth(1).unwrap_or_else(|| "10000".to_owned());
    if let Some(kind) = argument.strip_prefix("--read-") {
        return measure(kind);
    }
    let most: usize = argument.parse()?;
    for (kind, template) in
        [("orders", templates::orders(Language::Chinese)), ("own", templates::own_work(Language::Chinese))]
    {
        for rows in [most / 10, most] {
            run(kind, &repeated(&template, rows))?;
        }
    }
    Ok(())
}

/// Copies of a template's rows, each with its own order numbers.
fn repeated(template: &Table, rows: usize) -> Table {
    let numbered = |value: &Value, copy: usize| match value {
        Value::Text(text) if text.starts_with("PO-") || text.starts_with("WO-") => {
            format!("{copy}{text}").into()
        }
        value => value.clone(),
    };
    let copies = (0..).flat_map(|copy| {
        template.rows.iter().map(move |row| row.iter().map(|value| numbered(value, copy)).collect())
    });
    Table { rows: copies.take(rows).collect(), ..template.clone() }
}

fn run(kind: &str, table: &Table) -> Result<(), Box<dyn Error>> {
    for format in [Format::Csv, Format::Xlsx] {
        let bytes = table.write(format)?;
        print!("{kind}, {format:?}, {} rows, {} kB: ", table.rows.len(), bytes.len() / 1000);
        std::io::stdout().flush()?;
        let mut reader = Command::new(std::env::current_exe()?)
            .arg(format!("--read-{kind}"))
            .stdin(Stdio::piped())
            .spawn()?;
        reader.stdin.take().ok_or("no pipe")?.write_all(&bytes)?;
        if !reader.wait()?.success() {
            return Err("the reader failed".into());
        }
    }
    Ok(())
}

fn measure(kind: &str) -> Result<(), Box<dyn Error>> {
    let mut bytes = Vec::new();
    std::io::stdin().read_to_end(&mut bytes)?;
    let entry = |id: &str, alias: &str| CatalogueEntry {
        id: id.into(),
        aliases: vec![alias.into()],
        group: String::new(),
    };
    let catalogue = Catalogue {
        classes: vec![entry("mill", "加工中心"), entry("lathe", "数控车床")],
        ..Catalogue::default()
    };
    let clock = Clock { now: jiff::Timestamp::now(), zone: jiff::tz::TimeZone::UTC };

    let started = Instant::now();
    let book = Workbook::read(&bytes).map_err(|problem| problem.to_string())?;
    let count = if kind == "own" {
        let shop =
            own::Shop { plant_id: "hall", machines: &[], orders: &[], catalogue: &catalogue, clock: &clock };
        let review = own::review(&book, shop, &Mapping::default().confirming_layout(true));
        review
            .content
            .and_then(|import| import.change)
            .ok_or_else(|| review.problems[0].to_string())?
            .orders
            .len()
    } else {
        let review = orders::review(&book, &catalogue, &[], &[], &clock, &Mapping::default());
        review.content.ok_or_else(|| review.problems[0].to_string())?.len()
    };
    let took = started.elapsed();

    let status = std::fs::read_to_string("/proc/self/status")?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).ok_or("no peak memory")?;
    println!("{count} orders in {} ms, peak memory {}", took.as_millis(), peak.trim());
    Ok(())
}
